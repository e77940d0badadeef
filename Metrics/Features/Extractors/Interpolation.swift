import Checkpoints
import Media
import Networks
import Tensor

extension ExtractorRegistration {
    /// How far odd frames lie from what AMT-S interpolates between their neighbours.
    static let amt = ExtractorRegistration(
        AMT.name, frames: [.amtMidpoints],
        operations: FeatureOperations(isWide: false, demo: nil) { clip, _ in
            max(1, ((clip.length - 1) / 2).rounded(.down)) * (0.5e9 + (7.7e9 + 0.4e9 * clip.area) * clip.area)
        },
        published: AMTConfig(), demo: .demo
    ) { config, weights, _, onForward in
        let network = try AMT.load(config, from: weights)
        // Beside the maps of correlations; measured up to 3840×2160.
        let bytesPerPixel = 800
        return NetworkFeatures(memory: { clip in
            let pixels = clip.width * clip.height
            let pairs = MidpointAccumulator.pairs(ofPixels: pixels)
            return pairs * pixels * bytesPerPixel + AMT.correlationBytes(pairs: pairs, pixels: pixels)
        }) { _, _ in
            MidpointAccumulator(network, onForward)
        }
    }
}

/// Pairs of even frames wait until there are a few; the odd frame between them waits beside.
private final class MidpointAccumulator: FeatureAccumulator {
    private let network: AMT
    private let onForward: (Int) -> Void
    private var size = FrameSize()
    private var seen = 0
    private var even: RGBImage?
    private var odd: RGBImage?
    private var waiting: [(first: RGBImage, middle: RGBImage, second: RGBImage)] = []
    private var errors: [Float] = []

    /// - Parameter onForward: called with the number of pairs of every forward.
    init(_ network: AMT, _ onForward: @escaping (Int) -> Void) {
        (self.network, self.onForward) = (network, onForward)
    }

    /// Pairs of one forward: fewer where frames are large.
    static func pairs(ofPixels pixels: Int) -> Int { max(1, min(4, (1 << 19) / pixels)) }

    func append(_ frames: [RGBImage]) throws {
        for frame in frames {
            try size.check(frame)
            defer { seen += 1 }
            guard seen % 2 == 0 else {
                odd = frame
                continue
            }
            if let even, let odd { waiting.append((even, odd, frame)) }
            even = frame
            if waiting.count == Self.pairs(ofPixels: frame.width * frame.height) { try flush() }
        }
    }

    func finish() throws -> [FeatureKey: Tensor] {
        if !waiting.isEmpty { try flush() }
        return [.amtMidpoints: Tensor([errors.count, 1], errors)]
    }

    private func flush() throws {
        onForward(waiting.count)
        let found = try interpolated(waiting.map(\.first), waiting.map(\.second))
        for (index, pair) in waiting.enumerated() {
            errors.append(Self.meanDifference(found[index..<index + 1], pair.middle))
        }
        waiting.removeAll()
    }

    /// The frames between those of `firsts` and `seconds`, `[B, H, W, 3]` in 0…1.
    private func interpolated(_ firsts: [RGBImage], _ seconds: [RGBImage]) throws -> Tensor {
        let (width, height) = (firsts[0].width, firsts[0].height)
        let padding = AMT.padding(height: height, width: width)
        let side = min(width + padding.left + padding.right, height + padding.top + padding.bottom)
        guard side >= network.config.smallestSide else {
            throw MetricError.tooSmall(
                expected: "padded sides of at least \(network.config.smallestSide) pixels for AMT-S",
                found: "\(width)×\(height)")
        }
        func prepared(_ images: [RGBImage]) -> Tensor {
            Tensor.stacked(images.map { $0.tensor(dividedBy: 255).reshaped([1, height, width, 3]) })
                .replicatePadded(padding)
        }
        return try network(between: prepared(firsts), and: prepared(seconds)).cropped(padding)
    }

    /// Mean absolute byte difference; the interpolation is truncated to bytes. No number where it holds one.
    private static func meanDifference(_ found: Tensor, _ frame: RGBImage) -> Float {
        guard let sum = frame.absoluteDifference(toFractions: found) else { return .nan }
        return Float(Double(sum) / Double(frame.pixels.count))
    }
}
