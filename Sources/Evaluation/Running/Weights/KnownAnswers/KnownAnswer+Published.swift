import Checkpoints
import Foundation
import Media
import Metrics
import Statistics
import Tensor

// Checks that a network with its trained weights reproduces values that others have published. Each closure gets a `Bench`, which
// loads the networks and inputs, and returns one measured number for each entry of `expected`.
extension KnownAnswer {
    static let published: [KnownAnswer] = [
        clipExample,
        vbench("background_consistency", .clipVBenchFloat, 0.945495, within: 0.005, hasPassed: true),
        vbench("subject_consistency", .dinoFloat, 0.954957, within: 0.002, hasPassed: true),
        vbench("aesthetic_quality", .aestheticScores, 0.573334, within: 0.01, hasPassed: true),
        vbench("motion_smoothness", .amtMidpoints, 0.989725, within: 0.0002),
        vbench("imaging_quality", .musiqScores, 0.664459, within: 0.01),
        vbench("overall_consistency", .viclipVideo8, 0.310585, within: 0.01, isQuick: true),
        lpipsAlex, musiq, inceptionFID, inceptionScore, i3d, cmmd,
    ]

    private static let clipExample = KnownAnswer(
        name: "readme", subject: .metric(.clipOpenAIPIL), hasPassed: true, source: "README of openai/CLIP",
        inputs: [CheckInputs.diagram],
        expected: [
            .init("p(a diagram)", .near(0.9927937, within: 0.00005)),
            .init("p(a dog)", .near(0.0042107, within: 0.00005)),
            .init("p(a cat)", .near(0.0029957, within: 0.00005)),
        ]
    ) { bench in
        let image = try bench.feature(
            .clipOpenAIPIL, of: [TransparentDiagram.resized(at: bench.path(CheckInputs.diagram))])
        let odds = try ["a diagram", "a dog", "a cat"].map {
            exp(100 * Cosine.of(image, 0, try bench.extractors.feature(.clipText77, ofPrompt: $0), 0))
        }
        return odds.map { $0 / odds.reduce(0, +) }
    }

    /// The result of VBench's own code for one video. It was computed with FFmpeg's plain C colour conversion. That of x86
    /// machines rounds differently, which the tolerances allow for: it lowers the aesthetic quality by about 0.008.
    private static func vbench(
        _ id: String, _ key: FeatureKey, _ value: Double, within tolerance: Double, isQuick: Bool = false,
        hasPassed: Bool = false
    ) -> KnownAnswer {
        KnownAnswer(
            name: "vbench", subject: .metric(key), isQuick: isQuick, hasPassed: hasPassed,
            source: "VBench's result for ltx2.mp4, in hao-ai-lab/FastVideo",
            inputs: [CheckInputs.backyard, CheckInputs.backyardResult],
            expected: [.init(id, .near(value, within: tolerance))]
        ) { bench in
            guard let metric = try MetricRegistry.metric(id) as? any PerVideoMetric else {
                preconditionFailure("\(id) scores single videos")
            }
            let path = try bench.path(CheckInputs.backyard)
            let rate = try MediaDecoder().head(of: path).properties.frameRate?.value ?? 24
            let keys = [metric.descriptor].frameFeatures
            let clip = try bench.features(keys, of: MediaDecoder().frames(at: path), rate: rate)
            let result = try Data(contentsOf: URL(fileURLWithPath: bench.path(CheckInputs.backyardResult)))
            let prompt = try JSONDecoder().decode(FastVideoResult.self, from: result).details.prompt
            let texts = try metric.descriptor.promptFeatures.map {
                ($0, try bench.extractors.feature($0, ofPrompt: prompt))
            }
            let whole = ClipFeatures(
                sampleID: clip.sampleID, metadata: clip.metadata,
                frames: Dictionary(uniqueKeysWithValues: try keys.map { ($0, try clip.frames($0)) }),
                prompt: Dictionary(uniqueKeysWithValues: texts))
            return [try metric.score(whole).value]
        }
    }

    private struct FastVideoResult: Decodable {
        struct Details: Decodable {
            var prompt: String

            private enum CodingKeys: String, CodingKey { case prompt = "text_prompt" }
        }

        var details: Details
    }

    private static let calibration = "calibration table of chaofengc/IQA-PyTorch"

    private static func each(_ name: String, _ values: [Double], within tolerance: Double) -> [Expectation] {
        zip(CheckInputs.calibrationNames, values).map {
            .init("\(name) of \($0)", .near($1, within: tolerance))
        }
    }

    /// Returns the LPIPS of the first `count` calibration images against their originals.
    static func lpips(_ key: FeatureKey, count: Int, on bench: Bench) throws -> [Double] {
        let pairs = try zip(CheckInputs.distorted, CheckInputs.undistorted).prefix(count).map {
            PairedFrame.joined(try bench.image($0), try bench.image($1))
        }
        let rows = try bench.feature(key, of: pairs)
        // A row is one number in two parts.
        return (0..<rows.rows).map { rows[$0..<$0 + 1].doubles.reduce(0, +) }
    }

    private static let lpipsAlex = KnownAnswer(
        name: "calibration", subject: .metric(.pairedLPIPSAlex), hasPassed: true, source: calibration,
        inputs: CheckInputs.distorted + CheckInputs.undistorted,
        expected: each("LPIPS", [0.7237, 0.2572, 0.0508, 0.0521, 0.4253], within: 0.0003)
    ) { try lpips(.pairedLPIPSAlex, count: 5, on: $0) }

    private static let musiq = KnownAnswer(
        name: "calibration", subject: .metric(.musiqScores), source: calibration,
        inputs: CheckInputs.distorted,
        expected: each("score", [17.681, 70.654, 79.037, 79.320, 50.455], within: 0.02)
    ) { bench in
        try bench.feature(.musiqScores, of: CheckInputs.distorted.map(bench.image)).doubles
    }

    private static let inceptionFID = KnownAnswer(
        name: "calibration", subject: .metric(.inceptionPool3), hasPassed: true, source: calibration,
        inputs: CheckInputs.distorted + CheckInputs.undistorted,
        expected: [
            .init("FID (pytorch-fid)", .near(225.3678, within: 0.1)),
            .init("FID (clean-fid)", .near(220.5819, within: 0.1)),
        ]
    ) { bench in
        let keys: [FeatureKey] = [.inceptionPyTorchFID, .inceptionCleanFID]
        let distorted = try bench.features(keys, of: CheckInputs.distorted.map(bench.image))
        let undistorted = try bench.features(keys, of: CheckInputs.undistorted.map(bench.image))
        return try keys.map {
            try FrechetDistance(matrix(distorted, $0), matrix(undistorted, $0), divisor: .countMinusOne).value
        }
    }

    /// A check of its own, because the copy of the weights with which FID has passed lacks the classifier.
    private static let inceptionScore = KnownAnswer(
        name: "classifier", subject: .metric(.inceptionLogits), source: calibration,
        inputs: CheckInputs.distorted, expected: [.init("Inception Score", .near(2.83, within: 0.002))]
    ) { bench in
        let images = try bench.features([.inceptionLogits], of: CheckInputs.distorted.map(bench.image))
        let logits = try matrix(images, .inceptionLogits)
        return [try InceptionScore(logits: logits, form: InceptionScoreForm(splits: 1)).mean]
    }

    private static func matrix(_ clip: ClipFeatures, _ key: FeatureKey) throws -> FeatureMatrix {
        let rows = try clip.frames(key)
        return FeatureMatrix(
            name: key.preprocessing, rows: rows.rows, columns: rows.width, values: rows.values)
    }

    private static let i3d = KnownAnswer(
        name: "black-white", subject: .metric(.i3dTATS), hasPassed: true,
        source: "README of JunyaoHu/common_metrics_on_video_quality",
        expected: [.init("FVD of black and white clips", .near(152.92, within: 1))]
    ) { bench in
        let logits = try [UInt8.min, .max].map { value in
            let frame = RGBImage(
                width: 224, height: 224, pixels: Array(repeating: value, count: 224 * 224 * 3))
            return try bench.feature(.i3dTATS, of: Array(repeating: frame, count: 16)).doubles
        }
        // With one clip in each set, FVD is the squared distance between their features.
        let squares = zip(logits[0], logits[1]).map { black, white in (black - white) * (black - white) }
        return [squares.reduce(0, +)]
    }

    /// The published CMMD of the two images, 7.696, depends on their cosine alone.
    private static let cmmd = cosine(
        "readme", .clipLarge336, 0.6145, within: 0.0005, source: "README of sayakpaul/cmmd-pytorch")

    private static func cosine(
        _ name: String, _ key: FeatureKey, _ value: Double, within tolerance: Double, hasPassed: Bool = false,
        source: String
    ) -> KnownAnswer {
        let inputs = [CheckInputs.glowing1, CheckInputs.glowing2]
        return KnownAnswer(
            name: name, subject: .metric(key), hasPassed: hasPassed, source: source, inputs: inputs,
            expected: [.init("cosine of two images", .near(value, within: tolerance))]
        ) { bench in
            let features = try inputs.map { try bench.feature(key, of: [bench.image($0)]) }
            return [Cosine.of(features[0], 0, features[1], 0)]
        }
    }
}

// Our own values, for networks whose published one is slow to check or does not exist. On real clips, these networks agree with
// their reference code in PyTorch. The inputs are lossless, so the tolerances can be narrow.
extension KnownAnswer {
    static let ownSource = "measured with i2vbench and the official weights on a CPU"

    static let measured: [KnownAnswer] = [
        cosine("images", .dinoFloat, 0.240398, within: 0.0001, hasPassed: true, source: ownSource),
        cosine("images", .dinov2Frame, 0.033985, within: 0.0001, hasPassed: true, source: ownSource),
        KnownAnswer(
            name: "images", subject: .metric(.aestheticScores), hasPassed: true, source: ownSource,
            inputs: [CheckInputs.glowing1],
            expected: [.init("aesthetic score", .near(0.645152, within: 0.0001))]
        ) { try $0.feature(.aestheticScores, of: [$0.image(CheckInputs.glowing1)]).doubles },
        KnownAnswer(
            name: "images", subject: .metric(.pairedLPIPSVGG), hasPassed: true, source: ownSource,
            inputs: [CheckInputs.distorted[0], CheckInputs.undistorted[0]],
            expected: each("LPIPS", [0.761407], within: 0.0001)
        ) { try lpips(.pairedLPIPSVGG, count: 1, on: $0) },
    ]
}
