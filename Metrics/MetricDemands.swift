/// The least that a metric needs of its videos, so that a plan can say what will fail before any video is generated.
package struct MetricDemands: Sendable, Hashable {
    /// Frames of each video.
    package var frames: Int
    /// Pixels of the shorter side, for the published network. Demo networks accept smaller frames.
    package var side: Int
    /// Videos of a distribution metric, or frames where it works on single images.
    package var vectors: Int

    package init(frames: Int = 1, side: Int = 1, vectors: Int = 1) {
        self.frames = frames
        self.side = side
        self.vectors = vectors
    }
}

extension Metric {
    package func demands(framesPerSecond: Double) -> MetricDemands { MetricDemands() }
}
