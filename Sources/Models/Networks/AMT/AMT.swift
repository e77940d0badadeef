import Checkpoints
import Tensor

/// Configuration of AMT; defaults are the small model's.
package struct AMTConfig: Codable, Hashable, Sendable, NetworkConfig {
    package var network: String { AMT.name }

    /// Channels of the pyramid at 1/2, 1/4, 1/8 and 1/16 of the size.
    @ConfigKey("pyramid_dims") package var pyramidWidths = [20, 32, 44, 56]
    /// Channels of the correlation encoder's three stages; the stem has those of the first.
    @ConfigKey("stage_dims") package var stageWidths = [32, 64, 96]
    /// Channels of the feature maps that are correlated.
    @ConfigKey("feature_dim") package var featureWidth = 84
    @ConfigKey("corr_levels") package var correlationLevels = 4
    @ConfigKey("corr_radius") package var correlationRadius = 3
    /// Number of side channels, which pass through extra convolutions in the decoders' residual blocks.
    @ConfigKey("skip_channels") package var sideWidth = 20
    /// Number of flow fields, masks and residuals from the last decoder.
    @ConfigKey("num_flows") package var fields = 3
    /// Channels of the correlation features in the update blocks.
    @ConfigKey("corr_dim") package var updateCorrelationWidth = 64
    /// Channels of the flow features in the update blocks.
    @ConfigKey("flow_dim") package var updateFlowWidth = 20
    /// Channels of the combined features in the update blocks.
    @ConfigKey("fc_dim") package var updateJointWidth = 68
    /// Hidden channels of the update blocks.
    @ConfigKey("hidden_dim") package var updateWidth = 76

    package init() {}

    /// Frame sides must be multiples of this.
    package static let unit = 16

    /// Smallest side of a padded frame. It leaves two cells in the coarsest correlation level.
    package var smallestSide: Int { max(Self.unit, 8 * (1 << (correlationLevels - 1)) * 2) }

    var lookupWidth: Int { 2 * correlationLevels * (2 * correlationRadius + 1) * (2 * correlationRadius + 1) }

    func validate() throws {
        try require($pyramidWidths, "4 positive widths") { $0.count == 4 && $0.allSatisfy { $0 > 0 } }
        try require($stageWidths, "3 positive multiples of 4") {
            $0.count == 3 && $0.allSatisfy { $0 > 0 && $0 % 4 == 0 }
        }
        try requirePositive(
            $featureWidth, $fields, $updateCorrelationWidth, $updateFlowWidth, $updateJointWidth,
            $updateWidth)
        let narrowest = min(
            3 * pyramidWidths[0], 3 * pyramidWidths[1], 3 * pyramidWidths[2], 2 * pyramidWidths[3])
        try require($sideWidth, "1 to \(narrowest), the narrowest decoder's width") { 1...narrowest ~= $0 }
        try requirePyramid($correlationLevels, radius: $correlationRadius)
    }
}

/// AMT: interpolates the frame between two frames, using flows refined by all-pairs correlations.
///
/// Both frames are encoded into a pyramid of four levels. From the coarsest to the finest, decoders estimate the flows from the
/// middle frame to each of the two, and update blocks correct them from the correlations. The last decoder gives K such pairs of
/// flows, called *fields*. Each yields a *candidate* for the middle frame, and the result is their mean plus a learned
/// correction.
///
/// Shapes: pairs of frames `[B, H, W, 3]` in [0, 1] to `[B, H, W, 3]` in [0, 1]. Sides (after scaling) are multiples of
/// 16 and at least `config.smallestSide` (the published code gives NaN below). Entries of a batch are independent.
/// Source: Li et al. 2023 (arXiv 2304.09790), AMT-S.
/// Differs: correlations are read by direct index arithmetic. Every pair is encoded separately, because the mean of the
/// pair is subtracted: with zero padding, features of a frame depend on the subtracted mean.
package struct AMT: Network {
    package static let name = "amt_s"

    package let config: AMTConfig
    private let featureEncoder: FrameEncoder
    private let encoder: AMTPyramidEncoder
    /// For the levels 4, 3, 2 and 1.
    private let decoders: [AMTDecoder]
    /// For the levels 4, 3 and 2.
    private let updates: [AMTUpdate]
    private let combination: [Convolution2D]
    private let graph = DeviceGraph()

    package init(_ config: AMTConfig, weights: WeightScope) throws {
        try config.validate()
        self.config = config
        featureEncoder = try FrameEncoder(
            weights("feat_encoder"), widths: config.stageWidths, strides: [1, 2, 2],
            output: config.featureWidth, normalization: .instance, isBottleneck: true)
        encoder = try AMTPyramidEncoder(weights("encoder"), config)
        let (widths, fields) = (config.pyramidWidths, config.fields)
        // The coarsest decoder reads the features of both frames and one channel with the time. Each finer one reads those
        // features, the previous decoder's, and two flows (4 channels). It returns two flows and features, or, at the finest
        // level, 8 channels for each field (see `AMTCandidates`).
        decoders = try [3, 2, 1, 0].map { level in
            let isFirst = level == 3
            return try AMTDecoder(
                weights("decoder\(level + 1)"), input: isFirst ? 2 * widths[3] + 1 : 3 * widths[level] + 4,
                width: (isFirst ? 2 : 3) * widths[level],
                output: level == 0 ? 8 * fields : 4 + widths[level - 1], side: config.sideWidth)
        }
        updates = try [3, 2, 1].map { level in
            try AMTUpdate(
                weights("update\(level + 1)"), config, features: widths[level - 1], factor: 1 << (3 - level))
        }
        let block = weights("comb_block")
        combination = [
            try Convolution2D(leaking: block, input: 3 * fields, output: 6 * fields),
            try Convolution2D(block(2), input: 6 * fields, output: 3),
        ]
    }

    /// Interpolates the frames between those of `first` and `second`.
    ///
    /// - Parameter time: position between the two frames, in (0, 1).
    /// - Parameter scale: size at which flows are estimated, relative to the frames.
    /// - Throws: `NetworkError.input` for frames of different sizes or with unsupported sides.
    package func callAsFunction(
        between first: Tensor, and second: Tensor, time: Float = 0.5, scale: Double = 1, trace: Trace? = nil
    ) throws -> Tensor {
        let (height, width) = try workingSize(first, second, scale: scale)
        precondition(time > 0 && time < 1, "time \(time)")
        return try graph([first, second], variant: [Double(time), scale]) { frames in
            let means = Tensor.means(ofPairs: frames[0], frames[1])
            let centred = frames.map { $0.addingPerSample(means * -1) }
            let middle = interpolated(
                centred[0], centred[1], means: means, size: (height, width), time: time, scale: scale,
                trace: trace)
            return [middle.clampedToUnitRange()]
        }[0]
    }

    /// The middle frame before it is clamped, from centred frames.
    private func interpolated(
        _ first: Tensor, _ second: Tensor, means: Tensor, size: (height: Int, width: Int), time: Float,
        scale: Double,
        trace: Trace?
    ) -> Tensor {
        let (height, width) = size
        var candidates = candidates(
            first.resizedBilinear(height: height, width: width),
            second.resizedBilinear(height: height, width: width), time: time, trace: trace)
        trace?.recordImages("flow0_1", candidates.toFirst)
        trace?.recordImages("mask", candidates.masks)
        trace?.recordImages("img_res", candidates.residuals)
        if height != first.shape[1] || width != first.shape[2] {
            candidates = candidates.resized(
                height: first.shape[1], width: first.shape[2], factor: Float(1 / scale))
        }
        let blended = candidates.blended(first, second, means: means)
        let correction = combination[1](combination[0](blended))
        return Self.mean(of: blended, fields: config.fields, plus: correction)
    }

    /// Runs the encoders and all decoders on centred frames `[B, H, W, 3]`. Both frames go through the encoders as one batch.
    private func candidates(_ first: Tensor, _ second: Tensor, time: Float, trace: Trace?) -> AMTCandidates {
        let batch = first.shape[0]
        let both = Tensor.stacked([first, second])
        let features = featureEncoder(both)
        let correlations = AMTCorrelations(
            features[0..<batch], features[batch..<2 * batch], levels: config.correlationLevels)
        let pyramid = encoder(both)
        trace?.recordImages("fmap", features)
        trace?.recordImages("enc1", pyramid[0])
        trace?.recordImages("enc4", pyramid[3])
        var flows: AMTFlows?
        for (step, level) in [3, 2, 1].enumerated() {
            let (ofFirst, ofSecond) = (pyramid[level][0..<batch], pyramid[level][batch..<2 * batch])
            let input =
                flows.map { Self.decoderInput($0, ofFirst, ofSecond) }
                ?? .joined([ofFirst, ofSecond, Tensor(ofFirst.shape.dropLast() + [1], filledWith: time)])
            let decoded = AMTFlows(decoders[step](input), onto: flows)
            flows = updates[step](decoded, correlations, time: time)
            trace?.recordImages("flow0_\(level + 1)", flows!.toFirst)
            trace?.recordImages("flow1_\(level + 1)", flows!.toSecond)
            trace?.recordImages("ft_\(level)", flows!.features)
        }
        let last = Self.decoderInput(flows!, pyramid[0][0..<batch], pyramid[0][batch..<2 * batch])
        return AMTCandidates(decoders[3](last), fields: config.fields, onto: flows!)
    }

    private static func decoderInput(_ flows: AMTFlows, _ ofFirst: Tensor, _ ofSecond: Tensor) -> Tensor {
        .joined([
            flows.features, ofFirst.warped(by: flows.toFirst), ofSecond.warped(by: flows.toSecond),
            flows.joined,
        ])
    }

    /// The mean of the K candidates `[B, H, W, 3K]` and a correction `[B, H, W, 3]`.
    private static func mean(of candidates: Tensor, fields: Int, plus correction: Tensor) -> Tensor {
        // A device's graph gets the formula in basic operations, and the CPU has one kernel for it.
        if DeviceGraph.isRecording {
            let parts = (0..<fields).map { candidates.columns(3 * $0..<3 * $0 + 3) }
            return parts.dropFirst().reduce(parts[0]) { $0 + $1 } * (1 / Float(fields)) + correction
        }
        return .mean(ofCandidates: candidates, fields, plus: correction)
    }

    private func workingSize(_ first: Tensor, _ second: Tensor, scale: Double) throws -> (Int, Int) {
        guard first.rank == 4, first.shape[0] > 0, first.shape == second.shape, first.shape[3] == 3 else {
            throw NetworkError.input(
                network: Self.name, expected: "pairs of frames of one size, 3 channels",
                found: "\(first.shape) and \(second.shape) (B, H, W, C)")
        }
        let sides = first.shape[1...2].map { Int((Double($0) * scale).rounded(.down)) }
        let (unit, least) = (AMTConfig.unit, config.smallestSide)
        guard scale > 0, sides.allSatisfy({ $0 % unit == 0 && $0 >= least }) else {
            throw NetworkError.input(
                network: Self.name,
                expected: "frames whose padded sides are multiples of \(unit) and at least \(least) pixels "
                    + "(\(config.correlationLevels) correlation levels need them)",
                found: "\(sides[0])×\(sides[1]) pixels "
                    + "(\(first.shape[1])×\(first.shape[2]) at scale \(scale))")
        }
        return (sides[0], sides[1])
    }

    /// Bytes that correlations of pairs of frames take beside everything else.
    package static func correlationBytes(pairs: Int, pixels: Int) -> Int {
        // The correlated feature maps have one cell for 8 × 8 pixels.
        AMTCorrelations.mapBytes(pairs: pairs, places: pixels / 64)
    }

    /// The padding that gives frames supported sides at a scale. It repeats border pixels.
    package static func padding(height: Int, width: Int, scale: Double = 1) -> Padding2D {
        .toMultiples(of: Int(Double(AMTConfig.unit) / scale), height: height, width: width)
    }
}

/// What the last decoder says of the middle frame: K flow pairs, masks and residuals.
///
/// Shapes: flows `[B, H, W, 2K]`, masks (after the sigmoid) `[B, H, W, K]`, residuals `[B, H, W, 3K]`.
struct AMTCandidates: Sendable {
    var toFirst, toSecond, masks, residuals: Tensor

    /// - Parameter output: `[B, H, W, 8K]`, with 2K channels for the flows to each frame, K for the masks and 3K for the
    ///   residuals. Its flows are corrections to those of `coarser`, enlarged to twice their size.
    init(_ output: Tensor, fields: Int, onto coarser: AMTFlows) {
        func flows(_ start: Int, _ flow: Tensor) -> Tensor {
            output.columns(start..<start + 2 * fields)
                + .joined(Array(repeating: flow.enlarged, count: fields))
        }
        toFirst = flows(0, coarser.toFirst)
        toSecond = flows(2 * fields, coarser.toSecond)
        masks = output.columns(4 * fields..<5 * fields).activated(.sigmoid)
        residuals = output.columns(5 * fields..<8 * fields)
    }

    func resized(height: Int, width: Int, factor: Float) -> AMTCandidates {
        var result = self
        result.toFirst = toFirst.resizedBilinear(height: height, width: width, factor: factor)
        result.toSecond = toSecond.resizedBilinear(height: height, width: width, factor: factor)
        result.masks = masks.resizedBilinear(height: height, width: width)
        result.residuals = residuals.resizedBilinear(height: height, width: width)
        return result
    }

    /// The K candidates side by side, `[B, H, W, 3K]`: `m · first + (1 - m) · second + mean + residual`, the frames
    /// (centred, `[B, H, W, 3]`) sampled along the flows.
    func blended(_ first: Tensor, _ second: Tensor, means: Tensor) -> Tensor {
        let fields = masks.width
        let warps = (0..<fields).map {
            (
                first: first.warped(by: toFirst, from: 2 * $0),
                second: second.warped(by: toSecond, from: 2 * $0)
            )
        }
        if DeviceGraph.isRecording {
            let parts = warps.enumerated().map { field, warp in
                let mask = masks.columns(field..<field + 1)
                return warp.second.mixed(with: warp.first, gate: .joined([mask, mask, mask]), from: 0)
                    .addingPerSample(means) + residuals.columns(3 * field..<3 * field + 3)
            }
            return .joined(parts)
        }
        return .mixtures(of: warps, masks: masks, means: means, residuals: residuals)
    }
}

extension NetworkDescriptor {
    static let amtS = NetworkDescriptor(
        AMT.self, title: "AMT-S frame interpolation", parameters: 2_990_543,
        inputs: [
            NetworkInput("image0", "B×3×H×W, RGB 0…255 (or bytes H×W×3), padded to multiples of 16"),
            NetworkInput("image1", "the same for the second frame"),
        ],
        outputs: ["imgt_pred"], published: AMTConfig()
    ) { config, weights, inputs, trace in
        let first = try inputs.requiredFrames("image0")
        let second = try inputs.requiredFrames("image1")
        let network = try AMT.load(config, from: weights)
        let padding = AMT.padding(height: first.shape[1], width: first.shape[2])
        func prepared(_ frames: Tensor) -> Tensor { frames.divided(by: 255).replicatePadded(padding) }
        let middle = try network(between: prepared(first), and: prepared(second), trace: trace)
        return ["imgt_pred": middle.cropped(padding).transposed([0, 3, 1, 2])]
    }
}
