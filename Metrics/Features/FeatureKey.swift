/// Identifies a kind of feature: the network and the exact preprocessing of its input.
package struct FeatureKey: Sendable, Hashable, Codable, Comparable {
    /// The network's id, such as `clip_vit_b32` or `dino_vitb16`, or `pixels`.
    package var extractor: String
    /// The name of the preprocessing, such as `vbench_float`, `openai_pil`, `text77` or `pair_mae`.
    package var preprocessing: String

    package init(extractor: String, preprocessing: String) {
        self.extractor = extractor
        self.preprocessing = preprocessing
    }

    /// Orders keys by network, then by preprocessing.
    package static func < (left: FeatureKey, right: FeatureKey) -> Bool {
        (left.extractor, left.preprocessing) < (right.extractor, right.preprocessing)
    }
}

// The features that the metrics of this module read.
extension FeatureKey {
    /// CLIP image features of unclamped float frames, as VBench prepares them, `[F, D]`.
    package static let clipVBenchFloat = FeatureKey(extractor: "clip_vit_b32", preprocessing: "vbench_float")
    /// CLIP image features of frames as the CLIP package prepares them, `[F, D]`.
    package static let clipOpenAIPIL = FeatureKey(extractor: "clip_vit_b32", preprocessing: "openai_pil")
    /// CLIP text features of prompts of at most 77 ids, `[1, D]`.
    package static let clipText77 = FeatureKey(extractor: "clip_vit_b32", preprocessing: "text77")
    /// DINO class tokens of whole frames, `[F, D]`.
    package static let dinoFloat = FeatureKey(extractor: "dino_vitb16", preprocessing: "dino_float")
    /// DINO class tokens of frames and of the input image as VBench-I2V prepares them, `[F, D]`.
    package static let dinoI2VFrame = FeatureKey(extractor: "dino_vitb16", preprocessing: "i2v_dino_frame")
    package static let dinoI2VImage = FeatureKey(extractor: "dino_vitb16", preprocessing: "i2v_dino_image")
    /// ViCLIP features of eight frames spread over the video, `[1, D]`.
    package static let viclipVideo8 = FeatureKey(extractor: "viclip_l14", preprocessing: "video_8")
    /// ViCLIP text features of prompts of at most 32 ids, `[1, D]`.
    package static let viclipText32 = FeatureKey(extractor: "viclip_l14", preprocessing: "text32")
    /// RAFT flow of neighbouring frames thinned to about 8 a second, `[pairs, 2]`: mean of the largest 5 % of the
    /// magnitudes, mean of all, in pixels.
    package static let raftFlow8 = FeatureKey(extractor: "raft_things", preprocessing: "flow_8fps")
    /// The first rows of `raftFlow8`: as many as say for certain whether the video moves.
    package static let raftMotion8 = FeatureKey(extractor: "raft_things", preprocessing: "motion_8fps")
    /// RAFT flow of all neighbouring frames, then from first to last and from last to first, `[F + 1, 1]`: mean of
    /// the largest 2 % of the magnitudes, in pixels.
    package static let raftStatic = FeatureKey(extractor: "raft_things", preprocessing: "static_pairs")
    /// `raftStatic`, or those of its first rows that say for certain that the video is not static.
    package static let raftStillness = FeatureKey(extractor: "raft_things", preprocessing: "stillness")
    /// Mean absolute byte difference of odd frames and their AMT-S interpolation, `[frames / 2 - 1, 1]`.
    package static let amtMidpoints = FeatureKey(extractor: "amt_s", preprocessing: "midpoint_mae")
    /// I3D logits of the first 16 frames, stretched to the network's size, `[1, 400]`.
    package static let i3dTATS = FeatureKey(extractor: "i3d_k400", preprocessing: "tats_16")
    /// I3D logits of the first 16 frames, cropped square first, `[1, 400]`.
    package static let i3dStyleGANV = FeatureKey(extractor: "i3d_k400", preprocessing: "styleganv_16")
    /// Inception pool3 of every frame, TF1 bilinear resize, `[F, 2048]`.
    package static let inceptionPool3 = FeatureKey(extractor: "inception_v3_fid", preprocessing: "tf1_pool3")
    /// Inception logits without the bias of every frame, same forward as `inceptionPool3`, `[F, 1008]`.
    package static let inceptionLogits = FeatureKey(
        extractor: "inception_v3_fid", preprocessing: "tf1_logits")
    /// Inception pool3 of every frame, resized and scaled as pytorch-fid does, `[F, 2048]`.
    package static let inceptionPyTorchFID = FeatureKey(
        extractor: "inception_v3_fid", preprocessing: "pytorch_fid_pool3")
    /// Inception pool3 of every frame, resized as clean-fid does, `[F, 2048]`.
    package static let inceptionCleanFID = FeatureKey(
        extractor: "inception_v3_fid", preprocessing: "clean_fid_pool3")
    /// C3D logits of the first 16 frames as TGANv2 prepares them, `[1, 101]`.
    package static let c3dLogits = FeatureKey(extractor: "c3d_ucf101", preprocessing: "tganv2_16")
    /// Names of what GRiT finds in 16 frames spread over the video, as `FeatureText` rows.
    package static let gritObjects = FeatureKey(extractor: "grit_b", preprocessing: "objects_16_float")
    /// Tag2Text's captions of 16 frames spread over the video and scaled from their planes, as `FeatureText` rows.
    package static let tag2textCaptions = FeatureKey(
        extractor: "tag2text_swinb", preprocessing: "captions_16_planes")
    /// The first rows of `tag2textCaptions`: those that the released form of scene consistency reads.
    package static let tag2textEarlyCaptions = FeatureKey(
        extractor: "tag2text_swinb", preprocessing: "early_captions_16_planes")
}

extension FeatureKey {
    /// Whether it is made from a prompt, not from frames: such features are called `text…`.
    package var isText: Bool { preprocessing.hasPrefix("text") }

    /// The input whose text such a feature is made from.
    package var textInput: MetricInput {
        switch self {
        case .clipStyle77: .styleLabel
        case .actionClass: .actionLabel
        default: .prompt
        }
    }

    /// Whether its rows depend on the frame rate. The names of such features end in `fps`.
    package var isTimed: Bool { preprocessing.hasSuffix("fps") }

    /// A larger feature that contains this one. If that is available, this one is not computed.
    package var whole: FeatureKey? {
        switch self {
        case .raftMotion8: .raftFlow8
        case .raftStillness: .raftStatic
        case .tag2textEarlyCaptions: .tag2textCaptions
        case .gritObjects: .gritBoxes
        default: subset.flatMap { withoutSubset.whole?.of($0) }
        }
    }
}
