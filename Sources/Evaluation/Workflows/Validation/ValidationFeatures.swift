import Harness
import Media
import Tensor

/// The features of uncorrupted clips, from which those of corrupted clips are derived where possible.
///
/// Shuffling, freezing and swapping only rearrange frames and prompts, so image networks need not run again for them.
package struct ValidationFeatures {
    /// The features whose row i depends on frame i alone.
    private static let perFrameKeys: Set<FeatureKey> = [
        .clipVBenchFloat, .clipOpenAIPIL, .dinoFloat, .dinoI2VFrame, .inceptionPool3, .inceptionLogits,
    ]

    private struct FramePosition {
        let clip: Int
        let frame: Int
    }

    /// The features of the uncorrupted clips, in their order.
    package let originals: [ClipFeatures]
    private let clips: [ValidationClip]
    private let extractors: FeatureExtractors
    private let positions: [RGBImage: FramePosition]

    package init(of clips: [ValidationClip], for metrics: [any Metric], extractors: FeatureExtractors) throws
    {
        let descriptors = metrics.map(\.descriptor)
        var positions: [RGBImage: FramePosition] = [:]
        for (number, clip) in clips.enumerated() {
            for (index, frame) in clip.frames.enumerated() {
                positions[frame] = FramePosition(clip: number, frame: index)
            }
        }
        self.clips = clips
        self.extractors = extractors
        self.positions = positions
        originals = try clips.map { clip in
            ClipFeatures(
                sampleID: clip.id, metadata: clip.metadata, labels: clip.labels,
                frames: try extractors.features(descriptors.frameFeatures, of: clip.frames, clip.metadata),
                firstFrame: try descriptors.inputImageKeys.tensors {
                    try extractors.feature($0, of: clip.frames[0])
                },
                prompt: try clip.prompt.map { prompt in
                    try descriptors.promptKeys.tensors { try extractors.feature($0, ofPrompt: prompt) }
                })
        }
    }

    /// The features of a clip whose frames or texts are replaced. Its input image stays the original first frame.
    ///
    /// - Parameters:
    ///   - textIndex: the clip that supplies the prompt and the labels.
    ///   - metrics: some of those that the originals were computed for.
    package func features(
        ofClip index: Int, frames: [RGBImage], textIndex: Int, for metrics: [any Metric]
    ) throws -> ClipFeatures {
        let descriptors = metrics.map(\.descriptor)
        var features: [FeatureKey: Tensor] = [:]
        for key in descriptors.frameFeatures {
            features[key] = try knownFeature(key, of: frames, replacingClip: index)
        }
        let missing = descriptors.frameFeatures.filter { features[$0] == nil }
        features.merge(try extractors.features(missing, of: frames, clips[index].metadata)) { $1 }
        return ClipFeatures(
            sampleID: clips[index].id, metadata: clips[index].metadata, labels: clips[textIndex].labels,
            frames: features,
            firstFrame: try descriptors.inputImageKeys.tensors { try originals[index].firstFrame($0) },
            prompt: try descriptors.promptKeys.tensors { try originals[textIndex].prompt($0) })
    }

    /// Returns a feature that can be assembled from those of the uncorrupted clips, or nil if the network has to run.
    private func knownFeature(_ key: FeatureKey, of frames: [RGBImage], replacingClip index: Int) throws
        -> Tensor?
    {
        if frames == clips[index].frames { return try originals[index].frames(key) }
        guard Self.perFrameKeys.contains(key) else { return nil }
        let found = frames.compactMap { positions[$0] }
        guard found.count == frames.count else { return nil }
        return .stacked(try found.map { try originals[$0.clip].frames(key)[$0.frame..<$0.frame + 1] })
    }
}

extension FeatureExtractors {
    fileprivate func features(_ keys: [FeatureKey], of frames: [RGBImage], _ metadata: VideoMetadata) throws
        -> [FeatureKey: Tensor]
    {
        let accumulator = try begin(keys, of: metadata)
        accumulator.append(frames)
        return try accumulator.finish().found.mapValues { try $0.get() }
    }
}

extension [MetricDescriptor] {
    fileprivate var inputImageKeys: Set<FeatureKey> {
        Set(filter { $0.inputs.contains(.firstFrame) }.flatMap(\.allFeatures).filter { !$0.isText })
    }

    fileprivate var promptKeys: Set<FeatureKey> { Set(flatMap(\.promptFeatures)) }
}

extension Set<FeatureKey> {
    fileprivate func tensors(_ tensor: (FeatureKey) throws -> Tensor) rethrows -> [FeatureKey: Tensor] {
        try Dictionary(uniqueKeysWithValues: map { ($0, try tensor($0)) })
    }
}

/// The features of some clips in memory, as a set for distribution metrics.
struct ValidationSet: FeatureSet {
    let name: String
    private let clips: [ClipFeatures]

    init(_ name: String, _ clips: [ClipFeatures]) {
        self.name = name
        self.clips = clips
    }

    var count: Int { clips.count }

    func metadata(of video: Int) -> VideoMetadata { clips[video].metadata }

    /// Returns nil, because both sets are computed here with the same weights.
    func weights(_ key: FeatureKey) -> String? { nil }

    func features(_ key: FeatureKey, of video: Int) throws -> Tensor { try clips[video].frames(key) }

    func prompt(_ key: FeatureKey, of video: Int) throws -> Tensor { try clips[video].prompt(key) }
}
