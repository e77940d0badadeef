import Checkpoints
import Foundation
import Media
import Tensor

/// GRiT: detects objects and describes each in free text.
///
/// A backbone and a feature pyramid turn an image into feature maps at five resolutions, the *levels*. For each cell of these,
/// the proposal head gives five numbers: a *heat*, which says how likely an object is centred there, and the distances to the
/// four sides of its box. A cascade of three stages refines the proposed boxes, and a text decoder describes those that remain.
///
/// Source: Wu et al. 2022 (arXiv 2212.00280), ViT-B, the object detection task, as VBench runs it.
/// Differs: the mask head is not run, because masks are not used.
package struct GRiT: Network {
    package static let name = "grit_b"

    package let config: GRiTConfig
    private let backbone: GridTransformer
    private let pyramid: FeaturePyramid
    private let proposals: ProposalHead
    private let cascade: CascadeHead
    private let assignment: PyramidAssignment
    let decoder: RegionTextDecoder
    private let graph = DeviceGraph()

    /// Pixels that a cell of each pyramid level covers, finest first.
    private var strides: [Int] { (0..<5).map { (config.patchSize / 2) << $0 } }

    /// Levels that boxes are pooled from.
    private static let pooledLevels = 3

    package init(_ config: GRiTConfig, weights scope: WeightScope) throws {
        try config.validate()
        self.config = config
        backbone = try GridTransformer(scope("backbone")("bottom_up"), config)
        pyramid = try FeaturePyramid(scope("backbone"), config)
        proposals = try ProposalHead(scope("proposal_generator")("centernet_head"), config, levels: 5)
        let finest = (config.patchSize / 2).trailingZeroBitCount
        assignment = PyramidAssignment(finest: finest, coarsest: finest + Self.pooledLevels - 1)
        cascade = try CascadeHead(scope("roi_heads"), config, assignment: assignment)
        decoder = try RegionTextDecoder(scope("roi_heads")("text_decoder")("textual"), config)
    }

    /// Whether a tensor of the checkpoint may go unused: masks, an alias of the text decoder, normalisation constants, counters.
    package static func isOptional(_ tensor: String) -> Bool {
        ["roi_heads.mask_head.", "roi_heads.text_decoder_det.", "pixel_mean", "pixel_std"].contains {
            tensor.hasPrefix($0)
        } || ["num_batches_tracked", "position_ids"].contains { tensor.hasSuffix($0) }
    }

    /// Features of images of one size.
    struct Features: Sendable {
        let size: (width: Int, height: Int)
        /// Heat and distances of every level, `[B, H, W, 5]`.
        let proposalMaps: [Tensor]
        /// The maps that boxes are pooled from.
        let pooled: [PyramidLevel]
    }

    /// The pyramid of images `[B, H, W, 3]` of RGB values 0…255.
    func features(_ images: Tensor, trace: Trace? = nil) throws -> Features {
        try Self.check(
            images, "B, H, W, C", images.rank == 4 && images.shape[3] == 3 && images.count > 0,
            "images of at least one pixel, 3 channels")
        // One image has enough tokens to keep a GPU busy, hence `batch: 1`. The graph returns the pooled levels, followed by the
        // proposal maps of all levels.
        let maps = try graph([normalised(images)], batch: 1) { inputs in
            let levels = pyramid(backbone(inputs[0], trace: trace), trace: trace)
            return levels.prefix(Self.pooledLevels) + proposals.outputs(levels, trace: trace)
        }
        return Features(
            size: (images.shape[2], images.shape[1]), proposalMaps: Array(maps[Self.pooledLevels...]),
            pooled: zip(maps, strides).prefix(Self.pooledLevels).map {
                PyramidLevel(features: $0, scale: 1 / Float($1))
            })
    }

    /// `(value - mean) / deviation`, with zeros right and below up to whole cells of every level.
    private func normalised(_ images: Tensor) -> Tensor {
        let unit = 2 * config.patchSize
        let (height, width) = (images.shape[1], images.shape[2])
        let (rows, columns) = ((height + unit - 1) / unit * unit, (width + unit - 1) / unit * unit)
        let result = Tensor([images.shape[0], rows, columns, 3], filledWith: 0)
        let normalised = Normalization(mean: config.pixelMean, standardDeviation: config.pixelDeviation)(
            images, white: 1)
        // Copy each row of pixels into the larger tensor. `line / height` is its image, and `line % height` its row there.
        for line in 0..<images.shape[0] * height {
            (result.pointer + (line / height * rows + line % height) * columns * 3)
                .update(from: normalised.pointer + line * width * 3, count: width * 3)
        }
        return withExtendedLifetime(normalised) { result }
    }

    func proposals(_ features: Features) throws -> [[ProposalHead.Proposal]] {
        try proposals(features.proposalMaps, strides: strides)
    }

    /// What the proposals of images `[B, H, W, 3]` are made from: heat and distances `[B, H, W, 5]` of every level.
    package func proposalMaps(_ images: Tensor) throws -> [Tensor] {
        try features(images).proposalMaps
    }

    /// Logits `[N, T, V]` after every token of a description's beginning, of regions with features `[N, s, s, C]`.
    package func textLogits(_ features: Tensor, prefix: [Int]) throws -> Tensor {
        try decoder.logits(decoder.projected(features), prefix: prefix)
    }

    func refined(_ boxes: [Box], image: Int, _ features: Features, trace: Trace? = nil) throws
        -> [CascadeHead.Refined]
    {
        try cascade(boxes, image: image, pyramid: features.pooled, size: features.size, trace: trace)
    }

    /// What the text decoder sees of boxes: `[N, s, s, C]`.
    func textFeatures(_ boxes: [(box: Box, image: Int)], _ features: Features) -> Tensor {
        regionAlign(
            boxes.map { Region(box: $0.box.corners, level: assignment.index(of: $0.box), image: $0.image) },
            in: features.pooled, bins: config.textPoolSize)
    }

    /// A box that the detector keeps, not yet described.
    struct Candidate: Sendable {
        let box: Box
        let objectness: Float
    }

    /// The begin token of the dense captioning task. The same decoder then writes a phrase instead of a name.
    static let captionToken = 104

    /// Detects objects in images of one size. The objects of each image are sorted by objectness.
    ///
    /// Shapes: images `[B, H, W, 3]` of RGB values 0…255. Results do not depend on the other images.
    /// - Parameter withCaptions: whether each box is described a second time, by a caption.
    /// - Throws: `NetworkError.input` for images of another shape, and for features that are not numbers, so that a
    ///   failed detection is not mistaken for an empty image.
    package func detect(_ images: Tensor, withCaptions: Bool = false) throws -> [[Detection]] {
        let features = try features(images)
        let found = try proposals(features).enumerated().map { image, proposals in
            try candidates(proposals, image: image, features)
        }
        let regions = found.enumerated().flatMap { image, candidates in
            candidates.map { (box: $0.box, image: image) }
        }
        guard !regions.isEmpty else { return found.map { _ in [] } }
        let kept = Array(found.joined())
        var detections = try zip(kept, descriptions(regions, features)).map(detection)
        if withCaptions {
            try config.require(config.$vocabularySize, "more than \(Self.captionToken) tokens for captions") {
                $0 > Self.captionToken
            }
            let captions = try descriptions(regions, features, beginToken: Self.captionToken)
            for index in detections.indices {
                detections[index].captionTokens = try detection(kept[index], captions[index]).tokens
            }
        }
        // Split the flat list by image again.
        var next = 0
        return found.map { candidates in
            defer { next += candidates.count }
            return Array(detections[next..<next + candidates.count])
        }
    }

    /// The boxes of one image that survive score, suppression and the limit on their number, best first.
    func candidates(_ proposals: [ProposalHead.Proposal], image: Int, _ features: Features) throws
        -> [Candidate]
    {
        // Objectness is √(probability · score), and a probability is at most 1. A proposal whose √score is already too low
        // cannot pass, and is not refined.
        let proposals = proposals.filter { $0.score.squareRoot() > config.scoreThreshold }
        let refined = try refined(proposals.map(\.box), image: image, features)
        guard refined.allSatisfy({ $0.box.isFinite && $0.probability.isFinite }) else {
            throw Self.notFinite("boxes that are not numbers; the image or the weights hold such values")
        }
        let scored = zip(refined, proposals).map { refined, proposal in
            Candidate(
                box: refined.box.clipped(width: features.size.width, height: features.size.height),
                objectness: (refined.probability * proposal.score).squareRoot())
        }.filter { $0.objectness > config.scoreThreshold }
        return Suppression.kept(
            scored.map(\.box.corners), scores: scored.map(\.objectness), threshold: config.detectionOverlap
        )
        .prefix(config.detectionsPerImage).map { scored[$0] }.filter { !$0.box.isEmpty }
    }

    static func notFinite(_ found: String) -> NetworkError {
        .input(network: name, expected: "finite features", found: found)
    }

    /// The best description of every region; a few regions are described at once, so that memory stays bounded.
    func descriptions(_ regions: [(box: Box, image: Int)], _ features: Features, beginToken: Int? = nil)
        throws
        -> [RegionTextSearch.Hypothesis]
    {
        let search = RegionTextSearch(
            beginToken: beginToken ?? config.beginToken, endToken: config.endToken,
            maximumTokens: config.maximumTokens,
            beams: config.beams, candidatesPerBeam: config.candidatesPerBeam)
        let group = RegionTextDecoder.regionsAtOnce
        return try stride(from: 0, to: regions.count, by: group).flatMap { start in
            let some = Array(regions[start..<min(start + group, regions.count)])
            return try decoder.describe(textFeatures(some, features), search: search).map { $0[0] }
        }
    }

    private func detection(_ candidate: Candidate, _ description: RegionTextSearch.Hypothesis) throws
        -> Detection
    {
        let mean = description.meanLogProbability
        guard mean.isFinite else {
            throw Self.notFinite(
                "a description without probability; the image or the weights hold values that are not numbers"
            )
        }
        var tokens = description.tokens.dropFirst()
        if description.hasEnded { tokens = tokens.dropLast() }
        return Detection(
            box: candidate.box, objectness: candidate.objectness, tokens: Array(tokens), logProbability: mean,
            score: (candidate.objectness * exp(mean)).squareRoot())
    }

    /// Adjusts synthetic weights so that GRiT finds a few objects per image and names each in a few words, like a
    /// trained model. Other weights are unchanged.
    ///
    /// Plain synthetic weights find hundreds of regions per image and never end a description, so a single video would
    /// take an hour.
    package static func sparing(_ weights: any WeightSource) -> any WeightSource {
        guard weights.identity.provenance == .synthetic else { return weights }
        let config = GRiTConfig()
        // An adjustment is (tensor, index, amount). These favour the class "background", at index 1, and the end token.
        let background = config.cascadeWeights.indices.map { stage -> AdjustedWeights.Adjustment in
            ("roi_heads.box_predictor.\(stage).cls_score.bias", 1, 1.5)
        }
        return AdjustedWeights(
            weights, background + [("roi_heads.text_decoder.textual.output.bias", config.endToken, 3.8)])
    }
}

/// An object found by GRiT, with its description.
package struct Detection: Sendable, Hashable {
    /// Position in pixels of the given image.
    package let box: Box
    /// Confidence that there is an object, 0…1. It decides which detections are kept.
    package let objectness: Float
    /// Token ids of the description, without begin and end tokens.
    package let tokens: [Int]
    /// Mean log-probability of the description's tokens.
    package let logProbability: Float
    /// `√(objectness · e^logProbability)`.
    package let score: Float
    /// Token ids of the caption, if one was asked for.
    package var captionTokens: [Int]?
}

extension NetworkDescriptor {
    static let gritB = NetworkDescriptor(
        GRiT.self, title: "GRiT ViT-B object detector", parameters: 232_068_439,
        inputs: [
            NetworkInput("image", "3×H×W or 1×3×H×W, RGB values 0…255"),
            NetworkInput("boxes", "N×4, left, top, right, bottom; taken through the cascade and described"),
            NetworkInput("tokens", "1×T ids of a description's beginning, for the boxes"),
        ],
        outputs: ["det.boxes", "det.objectness", "det.token_ids", "det.mean_logprob", "det.final_scores"],
        published: GRiTConfig()
    ) { config, weights, inputs, trace in
        let network = try GRiT.load(config, from: weights)
        let features = try network.features(inputs.requiredImage("image"), trace: trace)
        var outputs = try detections(network, features, trace)
        if let boxes = try inputs.real("boxes", "N×4") {
            guard boxes.shape[1] == 4, boxes.isFinite else {
                throw inputs.refusal("boxes as N×4 finite numbers", found: "shape \(boxes.shape)")
            }
            let prefix = try inputs.tokenRows("tokens")?.first.map { $0.map(Int.init) }
            let texts = try described(network, features, boxes, prefix, inputs, trace)
            outputs.merge(texts) { $1 }
        }
        return outputs
    }

    /// The whole way from proposals to descriptions.
    private static func detections(_ network: GRiT, _ features: GRiT.Features, _ trace: Trace?) throws
        -> [String: Tensor]
    {
        let proposals = try network.proposals(features)[0]
        trace?.record("prop.boxes", Tensor([proposals.count, 4], proposals.flatMap(\.box.coordinates)))
        trace?.record("prop.scores", Tensor([proposals.count], proposals.map(\.score)))
        let found = try network.candidates(proposals, image: 0, features)
        let texts = try network.descriptions(found.map { ($0.box, 0) }, features)
        let length = texts.map(\.tokens.count).max() ?? 1
        let end = Float(network.config.endToken)
        let means = texts.map(\.meanLogProbability)
        let ids = texts.flatMap { text in
            text.tokens.map(Float.init) + Array(repeating: end, count: length - text.tokens.count)
        }
        return [
            "det.boxes": Tensor([found.count, 4], found.flatMap(\.box.coordinates)),
            "det.objectness": Tensor([found.count], found.map(\.objectness)),
            "det.token_ids": Tensor([found.count, length], ids),
            "det.mean_logprob": Tensor([found.count], means),
            "det.final_scores": Tensor(
                [found.count], zip(found, means).map { ($0.objectness * exp($1)).squareRoot() }),
        ]
    }

    /// Given boxes through the cascade, and the first steps of their descriptions.
    private static func described(
        _ network: GRiT, _ features: GRiT.Features, _ boxes: Tensor, _ prefix: [Int]?,
        _ inputs: NamedTensors, _ trace: Trace?
    ) throws -> [String: Tensor] {
        let (values, config) = (boxes.values, network.config)
        let list = (0..<boxes.shape[0]).map { Box(values[4 * $0..<4 * $0 + 4]) }
        for token in prefix ?? [] where !(0..<config.vocabularySize ~= token) {
            throw inputs.refusal("token ids from 0 to \(config.vocabularySize - 1)", found: "id \(token)")
        }
        guard prefix?.count ?? 1 <= config.textPositions else {
            throw inputs.refusal("at most \(config.textPositions) tokens", found: "\(prefix?.count ?? 0)")
        }
        _ = try network.refined(list, image: 0, features, trace: trace)
        let pooled = network.textFeatures(list.map { ($0, 0) }, features)
        trace?.recordImages("roi.pool\(config.textPoolSize)", pooled)
        let tokens = network.decoder.projected(pooled)
        trace?.record("text.proj", tokens)
        let first = try network.decoder.logits(tokens, prefix: [config.beginToken])
        var outputs = ["text.step0": first.reshaped([list.count, config.vocabularySize])]
        if let prefix {
            outputs["text.len\(prefix.count)"] = try network.decoder.logits(tokens, prefix: prefix)
        }
        return outputs
    }
}
