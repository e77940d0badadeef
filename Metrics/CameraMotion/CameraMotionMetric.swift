import Media
import Networks
import Tensor

/// Whether the camera moves as the prompt asks: CoTracker2 follows points from the first frame to the last.
///
/// 1 if the movement is among those that four points near the edges suggest, else 0.
/// Range: 0 or 1, higher is better.
/// Source: VBench-I2V, camera_motion.
package struct CameraMotionMetric: PerVideoMetric {
    package init() {}

    package let descriptor = MetricDescriptor(
        id: "camera_motion", version: 1, family: .text, title: "Camera motion", range: 0...1,
        direction: .higher, inputs: [.cameraMovement], features: [.cameraTracks],
        source: "VBench-I2V camera_motion; CoTracker2 (arXiv 2307.07635)",
        isRate: true
    ).withTraits(margin: .points(8))

    package var extractors: [ExtractorRegistration] { [.coTracker] }

    package func demands(framesPerSecond: Double) -> MetricDemands {
        MetricDemands(frames: CoTracker.fewestFrames)
    }

    package static let displacementsPart = "displacements"

    /// Parts: `displacements` of the top, bottom, left and right point, x and y in pixels.
    /// - Throws: `MetricError.missingInput` where neither prompt nor name asks for a movement.
    package func score(_ clip: ClipFeatures) throws -> VideoScore {
        guard let asked = CameraMovement(requestedBy: clip.labels.request) else {
            throw MetricError.missingInput(sample: clip.sampleID, input: .cameraMovement)
        }
        let tracks = try clip.frames(.cameraTracks)
        let points = tracks.rows / 2
        let found = CameraMotion(
            from: tracks[0..<points], to: tracks[points..<2 * points], height: clip.metadata.height,
            width: clip.metadata.width)
        return VideoScore(
            value: found.movements.contains(asked) ? 1 : 0,
            parts: [Self.displacementsPart: found.displacements.flatMap { [$0.x, $0.y] }])
    }

    /// The movements that a video of this size shows, from the parts of its score; nil for those of another metric.
    package static func movements(
        _ parts: [String: [Double]], height: Int, width: Int
    ) -> [CameraMovement]? {
        guard let numbers = parts[displacementsPart] else { return nil }
        let motion = CameraMotion(
            displacements: stride(from: 0, to: numbers.count, by: 2).map {
                SIMD2(numbers[$0], numbers[$0 + 1])
            },
            shorterSide: min(height, width))
        return CameraMovement.allCases.filter(motion.movements.contains)
    }
}

extension FeatureKey {
    /// A grid of 100 points in the first frame and then in the last one, in pixels, `[200, 2]`.
    package static let cameraTracks = FeatureKey(extractor: CoTracker.name, preprocessing: "grid_10")
}

/// Keeps all frames until the last one has come, then follows a grid of points.
private final class GridTracks: FeatureAccumulator {
    private let network: CoTracker
    private let onForward: (Int) -> Void
    private var frames: [RGBImage] = []

    init(_ network: CoTracker, _ onForward: @escaping (Int) -> Void) {
        (self.network, self.onForward) = (network, onForward)
    }

    func append(_ frames: [RGBImage]) { self.frames += frames }

    func finish() throws -> [FeatureKey: Tensor] {
        guard frames.count >= CoTracker.fewestFrames else {
            throw MetricError.tooShort(
                network: "CoTracker2", needed: CoTracker.fewestFrames, found: frames.count)
        }
        onForward(frames.count)
        let tracks = try network.gridTracks(frames.count) { index in
            let frame = frames[index].tensor
            return frame.reshaped([1] + frame.shape)
        }.positions
        let shape = Array(tracks.shape.dropFirst())
        let ends = [tracks[0..<1], tracks[frames.count - 1..<frames.count]].map { $0.reshaped(shape) }
        return [.cameraTracks: .stacked(ends)]
    }
}

extension ExtractorRegistration {
    static let coTracker = ExtractorRegistration(
        CoTracker.name, frames: [.cameraTracks], operations: .frames(0.115e12, demo: 25e9),
        published: CoTrackerConfig(), demo: .demo
    ) { config, weights, _, onForward in
        let network = try CoTracker.load(config, from: weights)
        return NetworkFeatures(memory: { ($0.frames ?? 0) * $0.width * $0.height * 3 }) { _, _ in
            GridTracks(network, onForward)
        }
    }
}

extension CoTrackerConfig {
    /// A small transformer; the feature network has one size.
    fileprivate static var demo: CoTrackerConfig {
        var config = CoTrackerConfig()
        (config.width, config.heads, config.depth, config.virtualPoints) = (96, 2, 2, 8)
        return config
    }
}
