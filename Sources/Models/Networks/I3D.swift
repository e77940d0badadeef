import Checkpoints
import Tensor

/// Configuration of I3D. Defaults are those of the Kinetics-400 network as TATS and VideoGPT run it.
package struct I3DConfig: Codable, Hashable, Sendable, NetworkConfig {
    package var network: String { I3D.name }

    /// The output that serves as the feature of a clip.
    package enum Feature: String, Codable, Sendable, CaseIterable {
        /// Class scores before the softmax, averaged over time. Fréchet video distance is computed from them.
        case logits
        /// The pooled activations before the classifier, averaged over time.
        case averagePool = "avg_pool"
    }

    /// ε of batch normalisation: 1e-5 in TATS, VideoGPT and cd-fvd; 1e-3 in the original TensorFlow graph.
    @ConfigKey("bn_eps") package var batchNormEpsilon = 1e-5
    /// The output that serves as the feature of a clip.
    @ConfigKey("feature") package var feature = Feature.logits
    @ConfigKey("num_classes") package var classes = 400
    /// Factor on every channel count.
    @ConfigKey("width_multiplier") package var widthMultiplier = 1.0
    /// Window of the last average pool: frames, height, width.
    @ConfigKey("pool_size") package var poolSize = [2, 7, 7]

    package init() {}

    /// The network of the original TensorFlow graph, which StyleGAN-V's port follows.
    package static var tensorFlow: I3DConfig {
        var config = I3DConfig()
        config.batchNormEpsilon = 1e-3
        return config
    }

    /// A channel count of the published network under the width multiplier.
    func width(_ channels: Int) -> Int { max(1, Int((Double(channels) * widthMultiplier).rounded())) }

    func validate() throws {
        try require($batchNormEpsilon, "between 0 and 1") { $0 > 0 && $0 < 1 }
        try requirePositive($classes)
        try require($widthMultiplier, "above 0, at most 8") { $0 > 0 && $0 <= 8 }
        try require($poolSize, "three extents of at least 1 (frames, height, width)") {
            $0.count == 3 && $0.allSatisfy { $0 > 0 }
        }
    }
}

/// 3-D convolution without bias, batch normalisation and ReLU, the normalisation folded into the weights.
struct ConvolutionUnit3D: Sendable {
    private let convolution: Convolution3D

    /// `conv3d.weight` `[output, input, t, h, w]` and the normalisation's tensors under `bn`; SAME padding.
    init(
        _ scope: WeightScope, input: Int, output: Int, kernel: Int, stride: Int = 1, epsilon: Double
    ) throws {
        let weight = try scope("conv3d").tensor("weight", [output, input, kernel, kernel, kernel])
        let folded = try scope("bn").batchNormFolded(weight, epsilon: epsilon)
        convolution = Convolution3D(
            weight: folded.weight, bias: folded.bias, stride: .all(stride), padding: .same)
    }

    func callAsFunction(_ x: Tensor) -> Tensor { convolution(x, activation: .relu) }

    func callAsFunction(_ x: Tensor, into branches: ConcatenatedBranches) {
        convolution(x, activation: .relu, into: branches)
    }
}

/// An inflated inception block: four branches side by side.
///
/// `b0` 1×1×1; `b1a` 1×1×1 then `b1b` 3×3×3; `b2a` 1×1×1 then `b2b` 3×3×3; a 3×3×3 max pool then `b3b` 1×1×1.
struct I3DMixedBlock: Sendable {
    private let b0, b1a, b1b, b2a, b2b, b3b: ConvolutionUnit3D
    let output: Int

    /// - Parameter widths: channels of the six convolutions in the order b0, b1a, b1b, b2a, b2b, b3b.
    init(_ scope: WeightScope, input: Int, _ widths: [Int], epsilon: Double) throws {
        func unit(_ name: String, _ input: Int, _ output: Int, kernel: Int = 1) throws -> ConvolutionUnit3D {
            try ConvolutionUnit3D(scope(name), input: input, output: output, kernel: kernel, epsilon: epsilon)
        }
        b0 = try unit("b0", input, widths[0])
        b1a = try unit("b1a", input, widths[1])
        b1b = try unit("b1b", widths[1], widths[2], kernel: 3)
        b2a = try unit("b2a", input, widths[3])
        b2b = try unit("b2b", widths[3], widths[4], kernel: 3)
        b3b = try unit("b3b", input, widths[5])
        output = widths[0] + widths[2] + widths[4] + widths[5]
    }

    func callAsFunction(_ x: Tensor) -> Tensor {
        let branches = ConcatenatedBranches(x.shape.dropLast() + [output])
        b0(x, into: branches)
        b1b(b1a(x), into: branches)
        b2b(b2a(x), into: branches)
        b3b(x.pooled(.maximum, VolumeWindow(kernel: .all(3), padding: .same)), into: branches)
        return branches.result
    }
}

/// I3D, the action recognition network behind Fréchet video distance.
///
/// Units of 3-D convolution, batch normalisation and ReLU with TensorFlow's SAME padding, max pools, nine inception
/// blocks, an average pool and a linear classifier whose scores are averaged over the remaining time steps.
/// Shapes: `[B, T, H, W, 3]` in -1…1 to `[B, classes]` and `[B, D, T']`.
/// Source: Carreira and Zisserman 2017 (arXiv 1705.07750), RGB, Kinetics-400.
/// Differs: max pools pad with minus infinity as in TensorFlow, where the PyTorch ports pad with zeros; what they pool
/// is never negative, so the results are the same.
package struct I3D: Network {
    package static let name = "i3d_k400"

    /// The output for a batch of clips.
    package struct Output: Sendable {
        /// Class scores before the softmax, averaged over time, `[B, classes]`.
        package let logits: Tensor
        /// Pooled activations, `[B, D, T']`.
        package let averagePool: Tensor
    }

    package let config: I3DConfig
    private let stem1a, stem2b, stem2c: ConvolutionUnit3D
    private let blocks: [(name: String, block: I3DMixedBlock)]
    private let classifier: Linear
    private let graph = DeviceGraph()

    /// The blocks in their order and the channels of the published network's.
    private static let blockWidths: KeyValuePairs = [
        "Mixed_3b": [64, 96, 128, 16, 32, 32], "Mixed_3c": [128, 128, 192, 32, 96, 64],
        "Mixed_4b": [192, 96, 208, 16, 48, 64], "Mixed_4c": [160, 112, 224, 24, 64, 64],
        "Mixed_4d": [128, 128, 256, 24, 64, 64], "Mixed_4e": [112, 144, 288, 32, 64, 64],
        "Mixed_4f": [256, 160, 320, 32, 128, 128], "Mixed_5b": [256, 160, 320, 32, 128, 128],
        "Mixed_5c": [384, 192, 384, 48, 128, 128],
    ]

    package init(_ config: I3DConfig, weights scope: WeightScope) throws {
        try config.validate()
        self.config = config
        func stem(_ name: String, _ input: Int, _ output: Int, kernel: Int, stride: Int = 1) throws
            -> ConvolutionUnit3D
        {
            try ConvolutionUnit3D(
                scope(name), input: input, output: output, kernel: kernel, stride: stride,
                epsilon: config.batchNormEpsilon)
        }
        let (first, second) = (config.width(64), config.width(192))
        stem1a = try stem("Conv3d_1a_7x7", 3, first, kernel: 7, stride: 2)
        stem2b = try stem("Conv3d_2b_1x1", first, first, kernel: 1)
        stem2c = try stem("Conv3d_2c_3x3", first, second, kernel: 3)
        var (input, blocks): (Int, [(String, I3DMixedBlock)]) = (second, [])
        for (name, widths) in Self.blockWidths {
            let block = try I3DMixedBlock(
                scope(name), input: input, widths.map(config.width), epsilon: config.batchNormEpsilon)
            blocks.append((name, block))
            input = block.output
        }
        self.blocks = blocks
        let logits = scope("logits")("conv3d")
        classifier = Linear(
            weight: try logits.tensor("weight", [config.classes, input, 1, 1, 1])
                .reshaped([config.classes, input]),
            bias: try logits.tensor("bias", [config.classes]))
    }

    package static func renamed(_ source: any WeightSource, config: I3DConfig) throws -> any WeightSource {
        try boundByStructure(source, config: config)
    }

    /// The configured feature of every clip, averaged over time: `[B, classes]` or `[B, D]`.
    ///
    /// - Throws: `NetworkError.input` for clips of an unsupported size (see `takes`).
    package func features(_ clips: Tensor) throws -> Tensor {
        let output = try self(clips)
        return config.feature == .logits ? output.logits : output.averagePool.meanOfLastAxis()
    }

    /// - Throws: `NetworkError.input` for clips of an unsupported size (see `takes`).
    package func callAsFunction(_ clips: Tensor, trace: Trace? = nil) throws -> Output {
        if clips.rank == 5 { try requirePoolable(Extent3D(clips.shape[1], clips.shape[2], clips.shape[3])) }
        let outputs = try graph([clips]) { classify(try activations($0[0], trace: trace)) }
        return Output(logits: outputs[0], averagePool: outputs[1])
    }

    /// Activations before the last pool, `[B, T', H', W', D]`, for clips of any size.
    package func activations(_ clips: Tensor, trace: Trace? = nil) throws -> Tensor {
        try Self.require(
            clips.rank == 5 && clips.width == 3 && clips.count > 0, "clips B×T×H×W×3",
            found: "shape \(clips.shape)")
        var h = stem1a(clips)
        trace?.recordVideos("Conv3d_1a_7x7", h)
        h = pooled(h, "MaxPool3d_2a_3x3", Extent3D(1, 3, 3), stride: Extent3D(1, 2, 2), trace)
        h = stem2b(h)
        trace?.recordVideos("Conv3d_2b_1x1", h)
        h = stem2c(h)
        trace?.recordVideos("Conv3d_2c_3x3", h)
        h = pooled(h, "MaxPool3d_3a_3x3", Extent3D(1, 3, 3), stride: Extent3D(1, 2, 2), trace)
        for (name, block) in blocks {
            if name == "Mixed_4b" { h = pooled(h, "MaxPool3d_4a_3x3", .all(3), stride: .all(2), trace) }
            if name == "Mixed_5b" { h = pooled(h, "MaxPool3d_5a_2x2", .all(2), stride: .all(2), trace) }
            h = block(h)
            trace?.recordVideos(name, h)
        }
        return h
    }

    /// Whether clips of this size are supported.
    ///
    /// The window of the last pool must have the height and width of the activations, and at most their number of
    /// frames.
    package func takes(_ extent: Extent3D) -> Bool {
        let grid = Self.grid(extent)
        return grid.frames >= config.poolSize[0]
            && [grid.height, grid.width] == Array(config.poolSize[1...])
    }

    /// Extent of the activations before the last pool: five halvings in space, three in time, each rounded up.
    private static func grid(_ extent: Extent3D) -> Extent3D {
        Extent3D((extent.frames + 7) / 8, (extent.height + 31) / 32, (extent.width + 31) / 32)
    }

    private func requirePoolable(_ extent: Extent3D) throws {
        guard takes(extent) else {
            let pool = config.poolSize
            throw NetworkError.input(
                network: Self.name,
                expected: "at least \(8 * (pool[0] - 1) + 1) frames, heights of \(32 * (pool[1] - 1) + 1)"
                    + "…\(32 * pool[1]) and widths of \(32 * (pool[2] - 1) + 1)…\(32 * pool[2]) pixels",
                found: "\(extent.frames) frames of \(extent.height)×\(extent.width)")
        }
    }

    private func classify(_ activations: Tensor) -> [Tensor] {
        let pool = VolumeWindow(kernel: Extent3D(config.poolSize[0], config.poolSize[1], config.poolSize[2]))
        let pooled = activations.pooled(.average, pool)
        let (batch, steps) = (pooled.shape[0], pooled.shape[1])
        let vectors = pooled.reshaped([batch, steps, pooled.width])
        return [classifier(vectors).transposed([0, 2, 1]).meanOfLastAxis(), vectors.transposed([0, 2, 1])]
    }

    private func pooled(_ h: Tensor, _ name: String, _ kernel: Extent3D, stride: Extent3D, _ trace: Trace?)
        -> Tensor
    {
        let result = h.pooled(.maximum, VolumeWindow(kernel: kernel, stride: stride, padding: .same))
        trace?.recordVideos(name, result)
        return result
    }
}

extension NetworkDescriptor {
    static let i3dKinetics400 = NetworkDescriptor(
        I3D.self, title: "I3D, Kinetics-400", parameters: 12_711_824,
        inputs: [NetworkInput("x", "B×3×T×H×W in [-1, 1], floating-point; normally 16×224×224")],
        outputs: ["logits", "avg_pool"], published: I3DConfig()
    ) { config, weights, inputs, trace in
        let clips = try inputs.requiredReal("x", "B×3×T×H×W").transposed([0, 2, 3, 4, 1])
        let network = try I3D.load(config, from: weights)
        let extent = Extent3D(clips.shape[1], clips.shape[2], clips.shape[3])
        // Stages can be had of clips that are too small for the classifier; outputs cannot.
        if let trace, !network.takes(extent) {
            trace.recordVideos("pre_pool", try network.activations(clips, trace: trace))
            return [:]
        }
        let output = try network(clips, trace: trace)
        return ["logits": output.logits, "avg_pool": output.averagePool]
    }
}
