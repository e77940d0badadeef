import Tensor

/// Estimates the floating-point operations for the features of one video, two per multiply-add, in order to predict run times.
/// A convolution with a faster algorithm counts as the matrix product that would take the same time.
package struct FeatureOperations: Sendable {
    package typealias Count = @Sendable (_ clip: VideoMetadata, _ keys: [FeatureKey]) -> Double

    /// How the published network takes one video on a device.
    struct Batches {
        /// Frames or pairs of frames.
        var entries: Double
        var batch: DeviceBatch
        /// Roughly the kernels of one call, including those of cuDNN and cuBLAS.
        var launchesPerCall: Int

        /// The sizes of the calls on the current device.
        private var calls: [Int] { batch.calls(for: Int(entries.rounded(.up)), on: Compute.current.device) }

        /// The factor by which padding increases the work.
        var padding: Double { Double(calls.reduce(0, +)) / max(1, entries) }
        var launches: Double { Double(calls.count * launchesPerCall) }

        /// The batches of a network that embeds each frame once for each feature.
        static func frames(side: Int, launchesPerCall: Int) -> Batching {
            { clip, keys in
                Batches(
                    entries: clip.length * Double(keys.count), batch: .images(pixels: side * side),
                    launchesPerCall: launchesPerCall)
            }
        }
    }

    typealias Batching = @Sendable (_ clip: VideoMetadata, _ keys: [FeatureKey]) -> Batches

    /// The operations of the published network.
    let published: Count
    /// The part of those that stays on the CPU whatever the device.
    let onCPU: Count
    /// The operations of the demo's network, which mostly sees frames of at most 64×64. It is nil if that takes about as long.
    let demo: Count?
    /// Whether they are in large matrix products. Other work waits for memory, and is no faster with AVX-512 than with AVX2.
    let isWide: Bool
    /// The range of factors by which a video's count may vary with its content.
    let spread: @Sendable ([FeatureKey]) -> ClosedRange<Double>
    /// It is nil for networks that are so large that neither launches nor padding matter.
    private(set) var batching: Batching?

    init(
        isWide: Bool = true,
        spread: @escaping @Sendable ([FeatureKey]) -> ClosedRange<Double> = { _ in 1...1 },
        demo: Count? = { clip, _ in clip.length * 1e8 }, onCPU: @escaping Count = { _, _ in 0 },
        _ published: @escaping Count
    ) {
        self.onCPU = onCPU
        self.published = published
        self.demo = demo
        self.isWide = isWide
        self.spread = spread
    }

    func batched(_ batching: @escaping Batching) -> Self {
        var operations = self
        operations.batching = batching
        return operations
    }

    /// Counts the operations of features that need no network, which are the same in the demo.
    package static func pixels(_ count: @escaping Count) -> Self {
        Self(isWide: false, demo: nil, onCPU: count, count)
    }

    /// Counts `each` operations per frame and feature, for networks that see all frames at one size.
    static func frames(_ each: Double) -> Self {
        Self { clip, keys in clip.length * Double(keys.count) * each }
    }

    /// Counts operations per frame and feature, with a separate figure for the demo's network.
    static func frames(_ each: Double, demo: Double) -> Self {
        Self(demo: frames(demo).published, frames(each).published)
    }

    /// Counts a fixed number of operations per video and feature, whatever the video's size and length.
    static func video(_ all: Double) -> Self { Self { _, keys in Double(keys.count) * all } }
}

extension VideoMetadata {
    /// The number of frames, or the usual 16 if it is unknown.
    var length: Double { Double(frames ?? 16) }
    /// Pixels of a frame, as a multiple of 256×256.
    var area: Double { Double(width * height) / 65_536 }
}
