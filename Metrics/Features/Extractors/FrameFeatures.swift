import Checkpoints
import Foundation
import Media
import Networks
import Tensor

extension NetworkFeatures {
    /// Creates an extractor that embeds frames and input images, with a separate preprocessing for each feature.
    init(
        _ preparations: KeyValuePairs<FeatureKey, Preprocessing>,
        _ onForward: @escaping ExtractorRegistration.OnForward,
        embed: @escaping @Sendable (Tensor) throws -> Tensor
    ) {
        self.init { keys, _ in
            BatchedAccumulator(keys) { frames in
                var features: [FeatureKey: Tensor] = [:]
                for (key, prepare) in preparations where keys.contains(key) {
                    onForward(frames.count)
                    features[key] = try embed(prepare(frames))
                }
                return features
            }
        }
    }
}

extension ExtractorRegistration {
    /// Extracts CLIP features. Both preprocessings share one forward pass. A frame for which they give the same input, because
    /// neither resizes it, is embedded once.
    static let clip = ExtractorRegistration(
        CLIP.name, frames: [.clipVBenchFloat, .clipOpenAIPIL], prompts: [.clipText77, .clipStyle77],
        operations: .frames(8.7e9),
        published: CLIPConfig(), demo: .demo
    ) { config, weights, _, onForward in
        let (network, tokenizer) = (try CLIP.load(config, from: weights), Shared<CLIPTokenizer>())
        let preparations: KeyValuePairs<FeatureKey, Preprocessing> = [
            .clipVBenchFloat: .vbenchFloat(side: config.imageResolution),
            .clipOpenAIPIL: .openAIPIL(side: config.imageResolution),
        ]
        return NetworkFeatures(prompt: { prompt in
            onForward(1)
            let tokens = try tokenizer.value(CLIPTokenizer.init).tokens(prompt, context: config.contextLength)
            return try network.text([tokens])
        }) { keys, _ in
            BatchedAccumulator(keys) { frames in
                var inputs: [Tensor] = []
                // The row of `inputs` for each frame, by feature.
                var rows: [FeatureKey: [Int]] = [:]
                let wanted = preparations.filter { keys.contains($0.key) }
                let prepared = Parallel.map(frames.count) { index in wanted.map { $0.value(frames[index]) } }
                for versions in prepared {
                    let first = inputs.count
                    for (key, input) in zip(wanted.map(\.key), versions) {
                        let same = (first..<inputs.count).first { areEqual(inputs[$0], input) }
                        rows[key, default: []].append(same ?? inputs.count)
                        if same == nil { inputs.append(input) }
                    }
                }
                onForward(inputs.count)
                let features = try network.image(.stacked(inputs.map { $0.reshaped([1] + $0.shape) }))
                return rows.mapValues { rows in .stacked(rows.map { features[$0..<$0 + 1] }) }
            }
        }
    }

    private static func areEqual(_ left: Tensor, _ right: Tensor) -> Bool {
        left.shape == right.shape
            && left.withElements { a in
                right.withElements { b in memcmp(a.baseAddress!, b.baseAddress!, 4 * a.count) == 0 }
            }
    }

    static let dino = ExtractorRegistration(
        DINO.name, frames: [.dinoFloat, .dinoI2VFrame, .dinoI2VImage],
        // The shorter side has one length; VBench-I2V cuts a square out.
        operations: FeatureOperations { clip, keys in
            let sides = [Double(clip.width), Double(clip.height)].sorted()
            return clip.length * 33e9
                * keys.reduce(0) { $0 + ($1 == .dinoFloat ? sides[1] / max(1, sides[0]) : 1) }
        }, published: DINOConfig(), demo: .demo
    ) { config, weights, _, onForward in
        let (network, side) = (try DINO.load(config, from: weights), config.imageSize)
        return NetworkFeatures(
            [
                .dinoFloat: .dinoFloat(side: side), .dinoI2VFrame: .i2vDinoFrame(side: side),
                .dinoI2VImage: .i2vDinoImage(side: side),
            ], onForward
        ) { try network($0) }
    }

    static let inceptionKeys: [FeatureKey] = [
        .inceptionPool3, .inceptionLogits, .inceptionPyTorchFID, .inceptionCleanFID,
    ]

    /// The FID Inception: pool3 for each way of preparing frames, and logits of the first one's forward.
    static let inception = ExtractorRegistration(
        InceptionV3.name, frames: inceptionKeys, work: 300,
        // Logits come from the forward of other features.
        operations: FeatureOperations { clip, keys in
            clip.length * Double(max(1, keys.count { $0 != .inceptionLogits })) * 9e9
        }, published: InceptionV3Config(), demo: .demo
    ) { config, weights, _, onForward in
        let network = try InceptionV3.load(config, from: weights)
        let side = config.imageSize
        let preparations: [([FeatureKey], Preprocessing)] = [
            ([.inceptionPool3, .inceptionLogits], .inceptionTorchFidelity(side: side)),
            ([.inceptionPyTorchFID], .inceptionPyTorchFID(side: side)),
            ([.inceptionCleanFID], .inceptionCleanFID(side: side)),
        ]
        return NetworkFeatures { keys, _ in
            BatchedAccumulator(keys) { frames in
                var features: [FeatureKey: Tensor] = [:]
                for (made, prepare) in preparations where made.contains(where: keys.contains) {
                    onForward(frames.count)
                    let output = try network(prepare(frames))
                    for (key, tensor) in zip(made, [output.pool3, output.unbiasedLogits])
                    where keys.contains(key) {
                        features[key] = tensor
                    }
                }
                return features
            }
        }
    }
}

/// Checks that all frames of a video have the same size.
struct FrameSize {
    private(set) var size: (width: Int, height: Int)?

    /// - Throws: `MetricError.unsuitableFrames` for a frame of another size than the first.
    mutating func check(_ frame: RGBImage) throws {
        let (width, height) = size ?? (frame.width, frame.height)
        guard (width, height) == (frame.width, frame.height) else {
            throw MetricError.unsuitableFrames(
                expected: "frames of one size", found: "\(width)×\(height) and \(frame.width)×\(frame.height)"
            )
        }
        size = (width, height)
    }
}

/// Gathers frames until a batch is full and embeds them together.
///
/// Batches are cut from the video's start whatever the pieces in which its frames arrive.
final class BatchedAccumulator: FeatureAccumulator {
    /// Frames of one forward: enough to keep the matrix products busy, few enough to stay in the caches.
    private static let batch = 16
    /// Frames whose long side is more than this many times the short one would become inputs of absurd size.
    private static let largestAspect = 16

    private let embed: ([RGBImage]) throws -> [FeatureKey: Tensor]
    private let keys: [FeatureKey]
    private var waiting: [RGBImage] = []
    private var size = FrameSize()
    private var parts: [FeatureKey: [Tensor]] = [:]

    /// - Parameter embed: features of up to `batch` frames, `[frames, D]` for every key.
    init(_ keys: [FeatureKey], embed: @escaping ([RGBImage]) throws -> [FeatureKey: Tensor]) {
        (self.keys, self.embed) = (keys, embed)
    }

    func append(_ frames: [RGBImage]) throws {
        for frame in frames {
            try size.check(frame)
            let (short, long) = (min(frame.width, frame.height), max(frame.width, frame.height))
            guard short > 0, long <= short * Self.largestAspect else {
                throw MetricError.unsuitableFrames(
                    expected: "a long side of at most \(Self.largestAspect) times the short one",
                    found: "\(frame.width)×\(frame.height)")
            }
            waiting.append(frame)
            if waiting.count == Self.batch { try flush() }
        }
    }

    func finish() throws -> [FeatureKey: Tensor] {
        if !waiting.isEmpty { try flush() }
        return Dictionary(
            uniqueKeysWithValues: keys.map { key in
                (key, parts[key].map { Tensor.stacked($0) } ?? Tensor([0, 0]))
            })
    }

    private func flush() throws {
        for (key, features) in try embed(waiting) { parts[key, default: []].append(features) }
        waiting.removeAll(keepingCapacity: true)
    }
}

/// Keeps the first n frames and makes the feature from them.
final class LeadingFramesAccumulator: FeatureAccumulator {
    private let count: Int
    private let network: String
    private let embed: ([RGBImage]) throws -> [FeatureKey: Tensor]
    private var size = FrameSize()
    private var kept: [RGBImage] = []
    private var seen = 0

    init(_ count: Int, for network: String, embed: @escaping ([RGBImage]) throws -> [FeatureKey: Tensor]) {
        (self.count, self.network, self.embed) = (count, network, embed)
    }

    func append(_ frames: [RGBImage]) throws {
        for frame in frames { try size.check(frame) }
        kept += frames.prefix(count - kept.count)
        seen += frames.count
    }

    func finish() throws -> [FeatureKey: Tensor] {
        guard seen >= count else {
            throw MetricError.tooShort(network: network, needed: count, found: seen)
        }
        return try embed(kept)
    }
}
