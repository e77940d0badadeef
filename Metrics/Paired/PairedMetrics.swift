import Foundation
import Media
import Networks
import Tensor

/// A video against the real continuation of its first frame, frame by frame.
///
/// The value is the mean over frames without the conditioning frames, by default the first; `@with-first` counts all.
/// Source: common_metrics_on_video_quality for PSNR and SSIM, LPIPS 0.1.
package struct PairedMetric: PerVideoMetric {
    package enum Measure: Sendable, CaseIterable {
        case psnr, ssim, lpipsAlex, lpipsVGG
    }

    let measure: Measure
    let countsFirst: Bool
    package let descriptor: MetricDescriptor

    package init(_ measure: Measure, countsFirst: Bool = false) {
        (self.measure, self.countsFirst) = (measure, countsFirst)
        let (id, title, unit, range, direction, decimals):
            (String, String, String, ClosedRange<Double>, Direction, Int) =
                switch measure {
                case .psnr: ("psnr", "PSNR", "dB", 0...100, .higher, 2)
                case .ssim: ("ssim", "SSIM", "1", -1...1, .higher, 4)
                case .lpipsAlex: ("lpips@alex", "LPIPS (AlexNet)", "1", 0...8, .lower, 4)
                case .lpipsVGG: ("lpips@vgg", "LPIPS (VGG)", "1", 0...8, .lower, 4)
                }
        let quantity: MetricTraits.Quantity =
            switch measure {
            case .psnr: .peakSignalToNoise
            case .ssim: .structuralSimilarity
            case .lpipsAlex, .lpipsVGG: .perceptualDistance
            }
        let withFirstSuffix = id.contains("@") ? "-with-first" : "@with-first"
        descriptor = MetricDescriptor(
            id: id + (countsFirst ? withFirstSuffix : ""), version: 1,
            family: .realism, title: title + (countsFirst ? ", with first frame" : ""), unit: unit,
            range: range,
            direction: direction, inputs: [.realClip], features: [measure.key],
            source: measure == .psnr || measure == .ssim ? "common_metrics_on_video_quality" : "LPIPS 0.1",
            scale: 1, decimals: decimals
        ).withTraits(margin: measure == .psnr ? .absolute(0.5) : .points(1), quantity: quantity).withCurve(
            FrameCurve("per_frame", skipsConditioningFrames: !countsFirst), over: .referencePairs)
    }

    package var extractors: [ExtractorRegistration] {
        // Each is registered once, by the first metric that reads it.
        guard !countsFirst else { return [] }
        return switch measure {
        case .psnr: [.pairedPixels]
        case .ssim: []
        case .lpipsAlex: [.lpipsAlex]
        case .lpipsVGG: [.lpipsVGG]
        }
    }

    package func score(_ clip: ClipFeatures) throws -> VideoScore {
        let values = PairedValues.read(try clip.frames(measure.key))
        let allButFirst = 1..<Int.max
        let pairs = countsFirst ? values.indices : clip.scoredPairs ?? allButFirst
        let counted = values[pairs.clamped(to: values.indices)]
        if counted.isEmpty, clip.scoredPairs != nil {
            throw MetricError.unlikeClips(
                expected: "frames to compare besides the conditioning frames",
                found: "none among \(values.count)",
                advice: "lower --conditioning-frames or --last-conditioning-frames")
        }
        guard !counted.isEmpty else {
            throw MetricError.tooFewFrames(
                sample: clip.sampleID, metric: descriptor.id, needed: 2, found: values.count)
        }
        return VideoScore(
            value: counted.reduce(0, +) / Double(counted.count), parts: ["per_frame": values])
    }
}

extension PairedMetric.Measure {
    var key: FeatureKey {
        switch self {
        case .psnr: .pairedPSNR
        case .ssim: .pairedSSIM
        case .lpipsAlex: .pairedLPIPSAlex
        case .lpipsVGG: .pairedLPIPSVGG
        }
    }
}

extension FeatureKey {
    /// PSNR, SSIM and LPIPS of every frame and its real one, `[F, 2]`; see `PairedValues`.
    package static let pairedPSNR = FeatureKey(extractor: "paired_pixels", preprocessing: "psnr")
    package static let pairedSSIM = FeatureKey(extractor: "paired_pixels", preprocessing: "ssim")
    package static let pairedLPIPSAlex = FeatureKey(extractor: LPIPSAlex.name, preprocessing: "pairs")
    package static let pairedLPIPSVGG = FeatureKey(extractor: LPIPSVGG.name, preprocessing: "pairs")

    /// Whether the feature is one of two clips. Its extractor gets frames that `PairedFrame` has put together.
    package var isPaired: Bool {
        [.pairedPSNR, .pairedSSIM, .pairedLPIPSAlex, .pairedLPIPSVGG].contains(self)
    }
}

/// Features are stored as Float32. To keep more digits, each Double is stored as a row of two: its rounded value and the
/// remainder.
enum PairedValues {
    static func tensor(_ values: [Double]) -> Tensor {
        Tensor([values.count, 2], values.flatMap { [Float($0), Float($0 - Double(Float($0)))] })
    }

    static func read(_ rows: Tensor) -> [Double] {
        let numbers = rows.values
        return stride(from: 0, to: numbers.count, by: 2).map { Double(numbers[$0]) + Double(numbers[$0 + 1]) }
    }
}

/// A generated frame stacked on top of its real one. Extractors take single images, so a pair is passed to them as one image.
package struct PairedFrame: Sendable {
    /// Two images of one size as one of twice the height.
    package static func joined(_ frame: RGBImage, _ real: RGBImage) -> RGBImage {
        RGBImage(width: frame.width, height: 2 * frame.height, pixels: frame.pixels + real.pixels)
    }

    let differences: FrameDifferences

    init(_ joined: RGBImage) { differences = FrameDifferences(halvesOf: joined) }

    /// The structural similarity of the frames (see `FrameDifferences`).
    /// - Throws: `MetricError.unsuitableFrames` for a side below 11 pixels.
    func ssim() throws -> Double {
        let (width, height, least) = (
            differences.width, differences.height, FrameDifferences.similarityWindow
        )
        guard min(width, height) >= least else {
            throw MetricError.unsuitableFrames(
                expected: "frames of at least \(least) pixels a side", found: "\(width)×\(height)")
        }
        return differences.structuralSimilarity
    }
}

private final class PairAccumulator: FeatureAccumulator {
    private let measure: ([PairedFrame], FeatureKey) throws -> [Double]
    private var values: [FeatureKey: [Double]]

    init(_ keys: [FeatureKey], measure: @escaping ([PairedFrame], FeatureKey) throws -> [Double]) {
        self.measure = measure
        values = Dictionary(uniqueKeysWithValues: keys.map { ($0, []) })
    }

    func append(_ frames: [RGBImage]) throws {
        let pairs = frames.map(PairedFrame.init)
        for key in values.keys { values[key, default: []] += try measure(pairs, key) }
    }

    func finish() -> [FeatureKey: Tensor] { values.mapValues(PairedValues.tensor) }
}

extension ExtractorRegistration {
    static let pairedPixels = ExtractorRegistration(
        "paired_pixels", frames: [.pairedPSNR, .pairedSSIM],
        operations: .pixels { clip, keys in
            keys.contains(.pairedSSIM) ? clip.length * 0.24e9 * clip.area : 0
        }
    ) {
        NetworkFeatures { keys, _ in
            PairAccumulator(keys) { pairs, key in
                key == .pairedPSNR
                    ? FrameDifferences.psnr(of: pairs.map(\.differences)) : try pairs.map { try $0.ssim() }
            }
        }
    }
    static let lpipsAlex = lpips(LPIPSAlex.self, .alex, .pairedLPIPSAlex, (pixels: 2.5e9, weights: 0.45e9)) {
        $0.distance
    }
    static let lpipsVGG = lpips(LPIPSVGG.self, .vgg, .pairedLPIPSVGG, (pixels: 32e9, weights: 3.5e9)) {
        $0.distance
    }

    /// - Parameter operations: the estimated cost of one pair of frames: a part that grows with their area, given for 256×256
    ///   pixels, and a fixed part for reading the weights.
    private static func lpips<Net: Network>(
        _ network: Net.Type, _ backbone: LPIPSConfig.Backbone, _ key: FeatureKey,
        _ operations: (pixels: Double, weights: Double),
        distance: @escaping @Sendable (Net) -> LPIPS
    ) -> ExtractorRegistration where Net.Config == LPIPSConfig {
        ExtractorRegistration(
            Net.name, frames: [key],
            operations: FeatureOperations(demo: nil) { clip, _ in
                clip.length * (operations.pixels * clip.area + operations.weights)
            },
            published: LPIPSConfig(backbone), demo: LPIPSConfig(backbone)
        ) { config, weights, _, onForward in
            let measure = distance(try Net.load(config, from: weights))
            return NetworkFeatures { keys, _ in
                PairAccumulator(keys) { pairs, _ in
                    try pairs.map { pair in
                        onForward(2)
                        let (frame, real) = pair.differences.tensors
                        return try measure(frame, real).distance
                    }
                }
            }
        }
    }
}
