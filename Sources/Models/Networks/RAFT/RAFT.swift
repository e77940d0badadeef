import Checkpoints
import Tensor

/// Configuration of RAFT; defaults are the full model's.
package struct RAFTConfig: Codable, Hashable, Sendable, NetworkConfig {
    package var network: String { RAFT.name }

    /// Channels of the encoders' three stages; the stem has those of the first.
    @ConfigKey("stage_dims") package var stageWidths = [64, 96, 128]
    /// Strides of the encoders' three stages; the stem has 2.
    @ConfigKey("stage_strides") package var stageStrides = [1, 2, 2]
    /// Channels of the feature maps that are correlated.
    @ConfigKey("feature_dim") package var featureWidth = 256
    /// Channels of the recurrent state.
    @ConfigKey("hidden_dim") package var hiddenWidth = 128
    /// Channels of the context features, which the recurrent unit sees in every iteration.
    @ConfigKey("context_dim") package var contextWidth = 128
    /// Number of levels of the correlation pyramid.
    @ConfigKey("corr_levels") package var correlationLevels = 4
    /// Radius of the correlation window around each target, in cells.
    @ConfigKey("corr_radius") package var correlationRadius = 4
    /// Channels of the motion encoder's two layers for the correlation.
    @ConfigKey("motion_corr_dims") package var motionCorrelationWidths = [256, 192]
    /// Channels of the motion encoder's two layers for the flow.
    @ConfigKey("motion_flow_dims") package var motionFlowWidths = [128, 64]
    /// Channels of the motion encoder's output, including the flow.
    @ConfigKey("motion_dim") package var motionWidth = 128
    /// Channels inside the flow head and the upsampling head.
    @ConfigKey("head_dim") package var headWidth = 256
    /// Larger frames are resized to this longest side before they are compared; nil for no limit.
    @ConfigKey("longest_side") package var longestSide: Int? = nil
    /// Refinements of the flow that metrics use.
    @ConfigKey("iters") package var iterations: Int = RAFT.iterations

    package init() {}

    /// Frame pixels per cell of a feature map, along each side.
    package var downsampling: Int { stageStrides.reduce(2, *) }

    /// Smallest side of a padded frame. It leaves two cells in the coarsest correlation level.
    package var smallestSide: Int { downsampling * (1 << (correlationLevels - 1)) * 2 }

    /// Values of one correlation lookup.
    var lookupWidth: Int { correlationLevels * (2 * correlationRadius + 1) * (2 * correlationRadius + 1) }

    /// Refuses sizes of which no network can be built.
    func validate() throws {
        if let longestSide, longestSide < smallestSide {
            throw NetworkError.configuration(
                network: network, key: "longest_side", expected: "at least \(smallestSide)",
                found: "\(longestSide)")
        }
        for (widths, count) in [
            ($stageWidths, 3), ($motionCorrelationWidths, 2), ($motionFlowWidths, 2),
        ] {
            try require(widths, "\(count) positive widths") { $0.count == count && $0.allSatisfy { $0 > 0 } }
        }
        try require($stageStrides, "3 strides of 1 or 2") {
            $0.count == 3 && $0.allSatisfy { 1...2 ~= $0 }
        }
        try requirePositive($featureWidth, $hiddenWidth, $contextWidth, $headWidth, $iterations)
        try require($motionWidth, "at least 3, of which 2 are the flow") { $0 > 2 }
        try requirePyramid($correlationLevels, radius: $correlationRadius)
    }
}

extension NetworkConfig {
    func requirePyramid(_ levels: ConfigKey<Int>, radius: ConfigKey<Int>) throws {
        try require(levels, "1 to 8") { 1...8 ~= $0 }
        let largest = CorrelationPyramid.largestRadius
        try require(radius, "1 to \(largest)") { 1...largest ~= $0 }
    }
}

/// RAFT: optical flow by iterative refinement.
///
/// Frames are encoded one by one, so each frame of a clip is encoded only once although it belongs to two pairs:
/// `features` for every frame, `context` for those that are first in a pair, then `flow` between any two.
/// Shapes: frames `[B, H, W, 3]`, RGB 0…255, sides multiples of `config.downsampling`, 8 as published, and at least
/// `config.smallestSide` (the published code gives NaN below). Entries of a batch are independent.
/// Source: Teed and Deng 2020 (arXiv 2003.12039), the full model trained on FlyingThings.
/// Differs: correlations are read by direct index arithmetic; the context's part of the recurrent unit's convolutions
/// is added as one sum.
package struct RAFT: Network {
    package static let name = "raft_things"
    /// Number of iterations that VBench uses.
    package static let iterations = 20

    package let config: RAFTConfig
    private let featureEncoder, contextEncoder: FrameEncoder
    private let update: RAFTUpdate
    private let featureGraph = DeviceGraph()
    private let contextGraph = DeviceGraph()
    private let flowGraph = DeviceGraph()

    package init(_ config: RAFTConfig, weights: WeightScope) throws {
        try config.validate()
        self.config = config
        featureEncoder = try FrameEncoder(
            weights("fnet"), widths: config.stageWidths, strides: config.stageStrides,
            output: config.featureWidth, normalization: .instance)
        contextEncoder = try FrameEncoder(
            weights("cnet"), widths: config.stageWidths, strides: config.stageStrides,
            output: config.hiddenWidth + config.contextWidth, normalization: .batch)
        update = try RAFTUpdate(weights("update_block"), config)
    }

    /// Features of each frame for the correlation, `[B, H/n, W/n, D]`, n = `config.downsampling`.
    ///
    /// - Throws: `NetworkError.input` for frames whose sides are too small or not multiples of n.
    package func features(_ frames: Tensor) throws -> Tensor {
        try check(frames)
        return try featureGraph(frames) { featureEncoder(Self.normalised($0)) }
    }

    /// Initial state and context features of frames that come first in a pair.
    ///
    /// - Throws: as `features`.
    package func context(_ frames: Tensor) throws -> RAFTContext {
        try check(frames)
        let tensors = try contextGraph([frames]) {
            let both = contextEncoder(Self.normalised($0[0]))
            let hidden = both.columns(0..<config.hiddenWidth).activated(.tanh)
            let context = both.columns(config.hiddenWidth..<both.width).activated(.relu)
            return [hidden, context] + update.unit.contributions(of: context)
        }
        return RAFTContext(tensors: tensors)
    }

    /// Flow from frames with the features `first` and their context to frames with the features `second`.
    ///
    /// Cost: `B · (H·W/n²)²` correlations are kept in memory.
    ///
    /// - Throws: the error of a device that refuses the network.
    package func flow(
        from first: Tensor, _ context: RAFTContext, to second: Tensor, iterations: Int = RAFT.iterations,
        trace: Trace? = nil
    ) throws -> RAFTFlow {
        precondition(iterations > 0, "\(iterations) iterations")
        let outputs = try flowGraph([first, second] + context.tensors, variant: iterations) {
            let flow = iterated(
                from: $0[0], RAFTContext(tensors: Array($0[2...])), to: $0[1], iterations: iterations,
                trace: trace)
            return [flow.coarse, flow.fine]
        }
        return RAFTFlow(coarse: outputs[0], fine: outputs[1])
    }

    /// Correlates every cell of `first` with every cell of `second`, both `[B, H/n, W/n, D]`. Starting from zero flow, each
    /// iteration looks up the correlations around the cells that the flow points to, updates the recurrent state, and corrects
    /// the flow.
    private func iterated(
        from first: Tensor, _ context: RAFTContext, to second: Tensor, iterations: Int, trace: Trace?
    ) -> RAFTFlow {
        let pairs = first.shape[0]
        // Small pairs are computed one on each thread, instead of dividing each operation among the threads.
        if trace == nil && pairs > 1 && runsPairsSideBySide(at: first) {
            let flows = Parallel.map(pairs, lanes: Compute.current.threads) { pair in
                let one = pair..<pair + 1
                return iterated(
                    from: first[one], context[one], to: second[one], iterations: iterations, trace: nil)
            }
            return RAFTFlow(coarse: .stacked(flows.map(\.coarse)), fine: .stacked(flows.map(\.fine)))
        }
        let pyramid = CorrelationPyramid(
            queries: first, targets: second, levels: config.correlationLevels,
            scale: 1 / Float(config.featureWidth).squareRoot())
        trace?.recordStart(first, second, context, pyramid)
        var flow = Tensor(first.shape.dropLast() + [2], filledWith: 0)
        var hidden = context.hidden
        for iteration in 1...iterations {
            let lookup = pyramid.lookup(flow, radius: config.correlationRadius)
            let motion = update.motion(lookup, flow: flow)
            hidden = update.unit(hidden, motion: motion, context.contributions)
            flow = update.flow(hidden, correcting: flow)
            guard let trace else { continue }
            let mask = update.mask(hidden)
            if iteration == 1 { trace.recordFirst(lookup, motion, hidden, mask) }
            trace.recordImages("flow_low.iter\(iteration)", flow)
            trace.recordImages("flow_up.iter\(iteration)", upsampled(flow, mask: mask))
        }
        return RAFTFlow(coarse: flow, fine: upsampled(flow, mask: update.mask(hidden)))
    }

    /// Flow from each frame of `first` to that of `second`.
    ///
    /// - Throws: `NetworkError.input` for frames of different sizes, or as `features`.
    package func callAsFunction(
        from first: Tensor, to second: Tensor, iterations: Int = RAFT.iterations, trace: Trace? = nil
    ) throws -> RAFTFlow {
        try Self.require(
            first.shape == second.shape, "pairs of frames of one size",
            found: "\(first.shape) and \(second.shape) (B, H, W, C)")
        return try flow(
            from: features(first), context(first), to: features(second), iterations: iterations,
            trace: trace)
    }

    /// Whether operations on one pair are too small to be worth sharing out, and its correlations fit a cache.
    private func runsPairsSideBySide(at features: Tensor) -> Bool {
        features.shape[1] * features.shape[2] * config.hiddenWidth * config.hiddenWidth < 1 << 21
    }

    /// Enlarges the flow to the size of the frames. `mask` has the weights with which each pixel mixes the neighbouring cells.
    private func upsampled(_ flow: Tensor, mask: Tensor) -> Tensor {
        flow.upsampledConvexly(by: config.downsampling, mask: mask)
    }

    /// From 0…255 to −1…1.
    private static func normalised(_ frames: Tensor) -> Tensor { frames.divided(by: 127.5, plus: -1) }

    private func check(_ frames: Tensor) throws {
        let (unit, least) = (config.downsampling, config.smallestSide)
        try Self.check(
            frames, "B, H, W, C",
            frames.rank == 4 && frames.shape[0] > 0 && frames.shape[3] == 3
                && frames.shape[1...2].allSatisfy { $0 % unit == 0 && $0 >= least },
            "frames whose padded sides are multiples of \(unit) and at least \(least) pixels "
                + "(\(config.correlationLevels) correlation levels need them), 3 channels")
    }

    /// Whether a tensor of the checkpoint may go unused: the counters of training steps.
    package static func isOptional(_ tensor: String) -> Bool { tensor.hasSuffix("num_batches_tracked") }

    /// Pads frames `[B, H, W, 3]` to supported sides by repeating border pixels.
    package func padded(_ frames: Tensor) -> Tensor {
        frames.replicatePadded(
            .toMultiples(of: config.downsampling, height: frames.shape[1], width: frames.shape[2]))
    }
}

extension Trace {
    fileprivate func recordStart(
        _ first: Tensor, _ second: Tensor, _ context: RAFTContext, _ pyramid: CorrelationPyramid
    ) {
        recordImages("fmap1", first)
        recordImages("fmap2", second)
        recordImages("net0", context.hidden)
        recordImages("inp0", context.context)
        for level in 0..<pyramid.levels { record("corr.level\(level)", pyramid.maps(level: level)) }
    }

    fileprivate func recordFirst(_ lookup: Tensor, _ motion: Tensor, _ hidden: Tensor, _ mask: Tensor) {
        recordImages("lookup.zero", lookup)
        recordImages("update.motion", motion)
        recordImages("update.net1", hidden)
        recordImages("update.mask", mask)
    }
}

/// The context features and initial state that RAFT computes from the first frame of a pair.
///
/// Shapes: `[B, H/n, W/n, …]`, n = `config.downsampling`, one entry per frame.
package struct RAFTContext: Sendable {
    /// State, context features, and what these contribute to the recurrent unit.
    let tensors: [Tensor]

    var hidden: Tensor { tensors[0] }
    var context: Tensor { tensors[1] }
    var contributions: ArraySlice<Tensor> { tensors[2...] }

    /// The context of the frames in `range`.
    package subscript(_ range: Range<Int>) -> RAFTContext {
        RAFTContext(tensors: tensors.map { $0[range] })
    }
}

/// Optical flow from one frame to another, horizontal component first.
package struct RAFTFlow: Sendable {
    /// `[B, H/n, W/n, 2]`, n = `config.downsampling`, in cells of that grid.
    package let coarse: Tensor
    /// `[B, H, W, 2]` in pixels of the frame.
    package let fine: Tensor
}

extension NetworkDescriptor {
    static let raftThings = NetworkDescriptor(
        RAFT.self, title: "RAFT optical flow, 20 iterations", parameters: 5_261_312,
        inputs: [
            NetworkInput("image1", "B×3×H×W, RGB 0…255 (or bytes H×W×3), padded to multiples of 8"),
            NetworkInput("image2", "the same for the second frame"),
        ],
        outputs: ["flow_low", "flow_up"], published: RAFTConfig()
    ) { config, weights, inputs, trace in
        let first = try inputs.requiredFrames("image1")
        let second = try inputs.requiredFrames("image2")
        let network = try RAFT.load(config, from: weights)
        let flow = try network(
            from: network.padded(first), to: network.padded(second), iterations: config.iterations,
            trace: trace)
        return [
            "flow_low": flow.coarse.transposed([0, 3, 1, 2]), "flow_up": flow.fine.transposed([0, 3, 1, 2]),
        ]
    }
}
