/// Floating-point operations for the features of one video, two per multiply-add. Convolutions that take a shorter way count as
/// many as matrix products do in their time.
package struct FeatureOperations: Sendable {
    package typealias Count = @Sendable (_ clip: VideoMetadata, _ keys: [FeatureKey]) -> Double

    /// Of the published network.
    let published: Count
    /// The part of those that stays on the CPU whatever the device.
    let onCPU: Count
    /// Of the demo's, most of which see frames of at most 64×64; nil where the demo takes about as long.
    let demo: Count?
    /// Whether they are in large matrix products. Other work waits for memory, and is no faster with AVX-512 than with AVX2.
    let isWide: Bool
    /// How many times as many a video may take, by what it shows.
    let spread: @Sendable ([FeatureKey]) -> ClosedRange<Double>

    init(
        isWide: Bool = true,
        spread: @escaping @Sendable ([FeatureKey]) -> ClosedRange<Double> = { _ in 1...1 },
        demo: Count? = { clip, _ in clip.length * 1e8 }, onCPU: @escaping Count = { _, _ in 0 },
        _ published: @escaping Count
    ) {
        self.onCPU = onCPU
        (self.published, self.demo, self.isWide, self.spread) = (published, demo, isWide, spread)
    }

    /// For what takes no network, in the demo as elsewhere.
    package static func pixels(_ count: @escaping Count) -> Self {
        Self(isWide: false, demo: nil, onCPU: count, count)
    }

    /// For networks that see all frames at one size, each once for every feature.
    static func frames(_ each: Double) -> Self {
        Self { clip, keys in clip.length * Double(keys.count) * each }
    }

    /// The same where the demo's network takes large frames, too.
    static func frames(_ each: Double, demo: Double) -> Self {
        Self(demo: frames(demo).published, frames(each).published)
    }

    /// For networks that see as much of every video.
    static func video(_ all: Double) -> Self { Self { _, keys in Double(keys.count) * all } }
}

extension VideoMetadata {
    /// Frames, or as many as most videos have.
    var length: Double { Double(frames ?? 16) }
    /// Pixels of a frame, as a multiple of 256×256.
    var area: Double { Double(width * height) / 65_536 }
}
