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
        operations: .frames(8.7e9).batched(FeatureOperations.Batches.frames(side: 224, launchesPerCall: 200)),
        published: CLIPConfig(), demo: .demo
    ) { config, weights, _, onForward in
        let network = try CLIP.load(config, from: weights)
        let tokenizer = Shared<CLIPTokenizer>()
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
                for inputsOfFrame in prepared {
                    let first = inputs.count
                    for (key, input) in zip(wanted.map(\.key), inputsOfFrame) {
                        let identicalRow = (first..<inputs.count).first { areEqual(inputs[$0], input) }
                        rows[key, default: []].append(identicalRow ?? inputs.count)
                        if identicalRow == nil { inputs.append(input) }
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
        // `dinoFloat` keeps the frame's shape, so its cost grows with the aspect ratio. The other features crop a square.
        operations: FeatureOperations { clip, keys in
            let sides = [Double(clip.width), Double(clip.height)].sorted()
            let aspectRatio = sides[1] / max(1, sides[0])
            let squaresPerFrame = keys.reduce(0.0) { sum, key in sum + (key == .dinoFloat ? aspectRatio : 1) }
            return clip.length * 33e9 * squaresPerFrame
        }.batched(FeatureOperations.Batches.frames(side: 224, launchesPerCall: 200)),
        published: DINOConfig(), demo: .demo
    ) { config, weights, _, onForward in
        let network = try DINO.load(config, from: weights)
        let side = config.imageSize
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

    /// Extracts the features of FID's Inception v3: the layer pool3 for each of three preprocessings. The logits come from
    /// the same forward pass as the first of them.
    static let inception = ExtractorRegistration(
        InceptionV3.name, frames: inceptionKeys, work: 300,
        // Logits come from the forward of other features.
        operations: FeatureOperations { clip, keys in
            clip.length * Double(max(1, keys.count { $0 != .inceptionLogits })) * 9e9
        }.batched(FeatureOperations.Batches.frames(side: 299, launchesPerCall: 350)),
        published: InceptionV3Config(), demo: .demo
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
                for (outputKeys, prepare) in preparations where outputKeys.contains(where: keys.contains) {
                    onForward(frames.count)
                    let output = try network(prepare(frames))
                    for (key, tensor) in zip(outputKeys, [output.pool3, output.unbiasedLogits])
                    where keys.contains(key) {
                        features[key] = tensor
                    }
                }
                return features
            }
        }
    }
}
