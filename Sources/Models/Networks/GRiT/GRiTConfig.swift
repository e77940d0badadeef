/// Configuration of GRiT. Defaults are those of the published ViT-B object detector as VBench runs it.
package struct GRiTConfig: Codable, Hashable, Sendable, NetworkConfig {
    package var network: String { GRiT.name }

    /// Of the red, green and blue channels, on the scale 0…255.
    @ConfigKey("pixel_mean") package var pixelMean: [Float] = [123.675, 116.28, 103.53]
    @ConfigKey("pixel_std") package var pixelDeviation: [Float] = [58.395, 57.12, 57.375]

    @ConfigKey("patch_size") package var patchSize = 16
    @ConfigKey("embed_dim") package var width = 768
    @ConfigKey("depth") package var depth = 12
    @ConfigKey("num_heads") package var heads = 12
    /// Side of the images for which the backbone's position table was trained.
    @ConfigKey("pretrain_img_size") package var positionImageSize = 224
    /// Side of the images for which the relative positions of the global blocks were trained.
    @ConfigKey("img_size") package var imageSize = 1024
    /// Side of the attention windows, in patches.
    @ConfigKey("window_size") package var windowSize = 14
    /// Indices of the blocks that attend to the whole image. The others attend within windows.
    @ConfigKey("global_attn_indexes") package var globalBlocks = [2, 5, 8, 11]

    /// Channels of every pyramid level.
    @ConfigKey("fpn_channels") package var pyramidWidth = 256
    @ConfigKey("num_box_convs") package var proposalConvolutions = 4
    @ConfigKey("num_groups") package var proposalGroups = 32
    /// Minimum heat of a candidate.
    @ConfigKey("inference_th") package var proposalThreshold: Float = 1e-4
    /// Maximum number of candidates per pyramid level.
    @ConfigKey("pre_nms_topk_test") package var proposalsPerLevel = 1000
    /// IoU above which overlapping proposals are removed.
    @ConfigKey("nms_th_test") package var proposalOverlap = 0.9
    /// Number of proposals per image. There are more only if scores are tied.
    @ConfigKey("post_nms_topk_test") package var proposals = 256

    /// Side of the feature grid that is pooled from a box for classification and regression.
    @ConfigKey("pooler_resolution") package var poolSize = 7
    @ConfigKey("fc_dim") package var boxWidth = 1024
    /// Divisors of the box regression, one row per stage of the cascade.
    @ConfigKey("bbox_reg_weights") package var cascadeWeights: [[Float]] = [
        [10, 10, 5, 5], [20, 20, 10, 10], [30, 30, 15, 15],
    ]
    /// Minimum objectness of a detection.
    @ConfigKey("test_score_thresh") package var scoreThreshold: Float = 0.5
    /// IoU above which overlapping detections are removed.
    @ConfigKey("test_nms_thresh") package var detectionOverlap = 0.5
    @ConfigKey("test_topk_per_image") package var detectionsPerImage = 256

    /// Side of the feature grid that is pooled from a box for its description.
    @ConfigKey("object_feat_pooler_resolution") package var textPoolSize = 14
    @ConfigKey("hidden_size") package var textWidth = 768
    @ConfigKey("num_layers") package var textLayers = 6
    @ConfigKey("attention_heads") package var textHeads = 12
    @ConfigKey("feedforward_size") package var textInnerWidth = 3072
    @ConfigKey("vocab_size") package var vocabularySize = 30522
    @ConfigKey("max_position_embeddings") package var textPositions = 1024
    @ConfigKey("begin_token_id") package var beginToken = 101
    @ConfigKey("eos_token_id") package var endToken = 102
    /// Maximum number of tokens of a description, including the begin token.
    @ConfigKey("max_steps") package var maximumTokens = 40
    @ConfigKey("beam_size") package var beams = 1
    /// Number of continuations per beam in each step.
    @ConfigKey("per_node_beam_size") package var candidatesPerBeam = 1

    package init() {}

    func validate() throws {
        try requirePositive(
            $patchSize, $width, $depth, $heads, $windowSize, $pyramidWidth, $proposalGroups,
            $proposalsPerLevel, $proposals, $poolSize, $boxWidth, $detectionsPerImage, $textPoolSize,
            $textWidth, $textLayers, $textHeads, $textInnerWidth, $textPositions, $beams,
            $candidatesPerBeam, $proposalConvolutions)
        try require($textWidth, "a multiple of \(textHeads) heads") { $0 % textHeads == 0 }
        try require($vocabularySize, "more than \(beams) beams") { $0 > beams && $0 >= 2 }
        for token in [$beginToken, $endToken] {
            try require(token, "one of \(vocabularySize) tokens") { 0..<vocabularySize ~= $0 }
        }
        try require($maximumTokens, "2 to \(textPositions)") { 2...max(2, textPositions) ~= $0 }
        try require($pixelMean, "three numbers") { $0.count == 3 }
        try require($pixelDeviation, "three numbers") { $0.count == 3 }
        try require($pixelDeviation, "positive numbers") { $0.allSatisfy { $0 > 0 } }
        try require($globalBlocks, "numbers of the \(depth) blocks") { $0.allSatisfy { 0..<depth ~= $0 } }
        try require($cascadeWeights, "four positive numbers a stage") { stages in
            !stages.isEmpty && stages.allSatisfy { $0.count == 4 && $0.allSatisfy { $0 > 0 } }
        }
        try require($width, "a multiple of \(heads) heads") { $0 % heads == 0 }
        try require($pyramidWidth, "a multiple of \(proposalGroups) groups") { $0 % proposalGroups == 0 }
        try require($patchSize, "a power of two from 2") { $0 >= 2 && $0 & ($0 - 1) == 0 }
        for side in [$positionImageSize, $imageSize] {
            try require(side, "at least one patch of \(patchSize)") { $0 >= patchSize }
        }
    }
}
