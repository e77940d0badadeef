/// How far a built-in model has come with the videos that it generates together.
package struct StepProgress: Sendable, Hashable {
    /// The name of the videos in messages.
    package var label: String
    package var videos = 1
    /// Number of finished steps.
    package var step = 0
    package var steps: Int
    /// Seconds since the videos were begun.
    package var seconds = 0.0
    /// Whether an interruption ends the work after the current step, because finished chunks are kept.
    package var isResumable = false

    package init(label: String, videos: Int = 1, step: Int = 0, steps: Int, seconds: Double = 0) {
        self.label = label
        self.videos = videos
        self.step = step
        self.steps = steps
        self.seconds = seconds
    }

    /// The number of steps plus one, because decoding the frames comes after the last step and takes about as long as one.
    private var stepsWithDecoding: Double { Double(steps + 1) }

    /// The work so far, as a number of whole videos.
    package var finishedVideos: Double { Double(videos * step) / stepsWithDecoding }

    /// Seconds until the videos are finished; nil if nothing tells their speed yet.
    ///
    /// - Parameter estimate: seconds for one video, which count until the first step has been timed.
    package func secondsLeft(estimatePerVideo estimate: Double?) -> Double? {
        guard step > 0 else { return estimate.map { $0 * Double(videos) } }
        return seconds / Double(step) * (stepsWithDecoding - Double(step))
    }
}
