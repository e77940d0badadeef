import Checkpoints
import Media
import Networks
import Tensor

extension ExtractorRegistration {
    static let viclip = ExtractorRegistration(
        ViCLIP.name, frames: [.viclipVideo8], prompts: [.viclipText32], operations: .video(1.65e12),
        published: ViCLIPConfig(), demo: .demo
    ) { config, weights, _, onForward in
        let (network, tokenizer) = (try ViCLIP.load(config, from: weights), Shared<CLIPTokenizer>())
        let prepare = Preprocessing.vbenchUInt8(side: config.imageResolution)
        return NetworkFeatures(prompt: { prompt in
            onForward(1)
            let tokens = try tokenizer.value(CLIPTokenizer.init).tokens(prompt, context: config.contextLength)
            return try network.text([tokens])
        }) { _, clip in
            ChosenFramesAccumulator(config.frames, of: clip) { frames in
                onForward(1)
                let input = prepare(frames)
                return [.viclipVideo8: try network.video(input.reshaped([1] + input.shape))]
            }
        }
    }

    /// I3D for the first 16 frames of a video, in the forms of TATS and of StyleGAN-V.
    static let i3d = ExtractorRegistration(
        I3D.name, frames: [.i3dTATS, .i3dStyleGANV], work: 300, operations: .video(0.036e12),
        published: I3DConfig(), demo: .demo
    ) { config, weights, _, onForward in
        // StyleGAN-V's port follows the original graph, whose batch normalisation has another ε.
        var original = config
        original.batchNormEpsilon = I3DConfig.tensorFlow.batchNormEpsilon
        // The network halves a side five times before its pool.
        let side = config.poolSize[1] * 32
        let forms: [(key: FeatureKey, network: I3D, prepare: Preprocessing)] = [
            (.i3dTATS, try I3D.load(config, from: weights), .i3dTATS(side: side)),
            (.i3dStyleGANV, try I3D.load(original, from: weights), .i3dStyleGANV(side: side)),
        ]
        return NetworkFeatures { keys, _ in
            LeadingFramesAccumulator(16, for: "I3D") { frames in
                var features: [FeatureKey: Tensor] = [:]
                for (key, network, prepare) in forms where keys.contains(key) {
                    onForward(1)
                    let clip = prepare(frames)
                    features[key] = try network.features(clip.reshaped([1] + clip.shape))
                }
                return features
            }
        }
    }

    /// Class scores of C3D for the first 16 frames of a video, prepared as TGANv2 does.
    static let c3d = ExtractorRegistration(
        C3D.name, frames: [.c3dLogits], companion: C3DMean.fileID, work: 440, operations: .video(0.036e12),
        published: C3DConfig(), demo: .demo
    ) { config, weights, mean, onForward in
        let (network, mean) = (try C3D.load(config, from: weights), try C3DMean(from: mean, config: config))
        let prepare = Preprocessing.c3dTGANv2(side: config.imageSize)
        return NetworkFeatures { _, _ in
            LeadingFramesAccumulator(config.frames, for: "C3D") { frames in
                onForward(1)
                let clip = prepare(frames)
                return [.c3dLogits: try network(mean.subtracted(from: clip.reshaped([1] + clip.shape))).fc8]
            }
        }
    }

    /// Names of what GRiT finds in 16 frames spread over a video.
    static let grit = ExtractorRegistration(
        GRiT.name, frames: [.gritObjects],
        // The frames, and what is found in them.
        operations: FeatureOperations(
            most: { _ in 2 }, { clip, _ in Double(FeatureText.frames) * (75e9 * clip.area + 90e9) }),
        published: GRiTConfig(), demo: .demo, using: GRiT.sparing
    ) { config, weights, _, onForward in
        let detector = try ObjectDetector(network: GRiT.load(config, from: weights))
        return texts([.gritObjects: FeatureText.frames], onForward) { frames in
            try detector.detect(frames).map { Set($0.map(\.text)).sorted().joined(separator: "\n") }
        }
    }

    /// Captions of Tag2Text for 16 frames spread over a video, or for those whose captions count.
    static let tag2text = ExtractorRegistration(
        Tag2Text.name, frames: [.tag2textCaptions, .tag2textEarlyCaptions], work: 430,
        operations: FeatureOperations { _, keys in keys.contains(.tag2textCaptions) ? 3.6e12 : 1.6e12 },
        published: Tag2TextConfig(), demo: .demo
    ) { config, weights, _, onForward in
        let captioner = try ImageCaptioner(network: Tag2Text.load(config, from: weights))
        let early = SceneCaptions.vbench.sourceFrames(count: FeatureText.frames).last! + 1
        return texts([.tag2textCaptions: FeatureText.frames, .tag2textEarlyCaptions: early], onForward) {
            try captioner($0).map(\.text)
        }
    }

    /// - Parameter counts: how many of the chosen frames each feature describes.
    private static func texts(
        _ counts: [FeatureKey: Int], _ onForward: @escaping OnForward,
        describe: @escaping @Sendable ([RGBImage]) throws -> [String]
    ) -> any FeatureExtractor {
        NetworkFeatures { keys, clip in
            let counts = counts.filter { keys.contains($0.key) }
            return ChosenFramesAccumulator(FeatureText.frames, of: clip) { frames in
                let needed = frames.prefix(counts.values.max() ?? 0)
                // A short video repeats its last frame, which needs no second description.
                let distinct = needed.prefix(min(needed.count, clip.frames ?? .max))
                onForward(distinct.count)
                let texts = try describe(Array(distinct))
                let all = texts + Array(repeating: texts.last ?? "", count: needed.count - texts.count)
                return counts.mapValues { FeatureText.encode(Array(all.prefix($0))) }
            }
        }
    }
}

/// Keeps n frames spread over the video and makes the feature when all are there.
final class ChosenFramesAccumulator: FeatureAccumulator {
    private let announced: Int?
    /// The chosen frames' places in order; a short video repeats its last one.
    private let chosen: [Int]
    private let embed: ([RGBImage]) throws -> [FeatureKey: Tensor]
    private var kept: [Int: RGBImage] = [:]
    private var seen = 0

    init(
        _ count: Int, of clip: VideoMetadata,
        embed: @escaping ([RGBImage]) throws -> [FeatureKey: Tensor]
    ) {
        self.embed = embed
        announced = clip.frames.flatMap { $0 > 0 ? $0 : nil }
        chosen = announced.map { MiddleFrames.indices(count, of: $0) } ?? []
    }

    func append(_ frames: [RGBImage]) {
        for frame in frames {
            if chosen.contains(seen) { kept[seen] = frame }
            seen += 1
        }
    }

    func finish() throws -> [FeatureKey: Tensor] {
        guard seen == announced else { throw UnexpectedFrameCount(announced: announced, found: seen) }
        return try embed(chosen.compactMap { kept[$0] })
    }
}

/// Selects n frames: the middle one of each of n equal parts of a video.
///
/// With m = min(n, F) and cuts e_k = ⌊k F / m⌋: frame ⌊(e_k + e_{k+1} - 1) / 2⌋ of every stretch; shorter videos
/// repeat the last index until there are n.
/// Source: VBench, “middle” sampling of its video reader.
package enum MiddleFrames {
    package static func indices(_ count: Int, of frames: Int) -> [Int] {
        precondition(frames > 0 && count > 0, "\(count) of \(frames) frames")
        let stretches = min(count, frames)
        let cuts = (0...stretches).map { (cut: Int) -> Int in cut * frames / stretches }
        let middle = zip(cuts, cuts.dropFirst()).map { (start: Int, end: Int) -> Int in (start + end - 1) / 2
        }
        return middle + [Int](repeating: middle[stretches - 1], count: count - stretches)
    }
}

/// Text stored as features: one row per frame, one UTF-8 byte per column, padded with zeros.
package enum FeatureText {
    /// Frames spread over a video that are put into words.
    package static let frames = 16

    package static func encode(_ lines: [String]) -> Tensor {
        let bytes = lines.map { Array($0.utf8) }
        let width = max(1, bytes.map(\.count).max() ?? 1)
        return Tensor(
            [lines.count, width],
            bytes.flatMap { $0.map { Float($0) } + [Float](repeating: 0, count: width - $0.count) })
    }

    package static func decode(_ rows: Tensor) -> [String] {
        let elements = rows.values
        return (0..<rows.rows).map { row in
            let bytes = elements[row * rows.width..<(row + 1) * rows.width].prefix { $0 != 0 }
            return String(decoding: bytes.map { UInt8(clamping: Int($0)) }, as: UTF8.self)
        }
    }
}
