import Checkpoints
import Media
import Tensor

/// Configuration of the Inception v3 of Fréchet inception distance. Defaults are the published network's.
package struct InceptionV3Config: Codable, Hashable, Sendable, NetworkConfig {
    package var network: String { InceptionV3.name }

    @ConfigKey("num_classes") package var classes = 1008
    @ConfigKey("bn_eps") package var batchNormEpsilon = 1e-3
    /// Factor on every channel count.
    @ConfigKey("width_multiplier") package var widthMultiplier = 1.0
    /// Height and width that images are resized to.
    @ConfigKey("image_size") package var imageSize = 299

    package init() {}

    /// A channel count of the published network under the width multiplier.
    func width(_ channels: Int) -> Int { max(1, Int((Double(channels) * widthMultiplier).rounded())) }

    func validate() throws {
        try requirePositive($classes)
        try require($batchNormEpsilon, "between 0 and 1") { $0 > 0 && $0 < 1 }
        try require($widthMultiplier, "above 0, at most 8") { $0 > 0 && $0 <= 8 }
        let smallest = InceptionV3.smallestSide
        try require($imageSize, "at least \(smallest)") { $0 >= smallest }
    }
}

/// 2-D convolution without bias, batch normalisation and ReLU, the normalisation folded into the weights.
struct InceptionUnit: Sendable {
    /// A unit of the published network, under its name in torchvision's state dict.
    struct Plan {
        let name: String
        let output, height, width: Int
        /// Stride 2.
        let halves: Bool
        /// Whether padding keeps the size.
        let isPadded: Bool

        init(
            _ name: String, _ output: Int, _ height: Int = 1, _ width: Int = 1, halves: Bool = false,
            isPadded: Bool = true
        ) {
            (self.name, self.output, self.height, self.width) = (name, output, height, width)
            (self.halves, self.isPadded) = (halves, isPadded && !halves)
        }
    }

    private let convolution: Convolution2D

    /// `conv.weight` `[output, input, h, w]` and the normalisation's tensors under `bn`.
    init(_ scope: WeightScope, _ plan: Plan, input: Int, _ config: InceptionV3Config) throws {
        let own = scope(plan.name)
        let weight = try own("conv").tensor(
            "weight", [config.width(plan.output), input, plan.height, plan.width])
        let folded = try own("bn").batchNormFolded(weight, epsilon: config.batchNormEpsilon)
        convolution = Convolution2D(
            weight: folded.weight, bias: folded.bias, stride: plan.halves ? 2 : 1,
            padding: plan.isPadded ? .even(plan.height / 2, plan.width / 2) : .all(0))
    }

    static func chain(_ scope: WeightScope, _ plans: [Plan], input: Int, _ config: InceptionV3Config) throws
        -> [InceptionUnit]
    {
        try plans.reduce(into: []) { units, plan in
            let width = units.last?.outputChannels ?? input
            units.append(try InceptionUnit(scope, plan, input: width, config))
        }
    }

    var outputChannels: Int { convolution.outputChannels }

    func callAsFunction(_ x: Tensor) -> Tensor { convolution(x, activation: .relu) }

    func callAsFunction(_ x: Tensor, into branches: ConcatenatedBranches) {
        convolution(x, activation: .relu, into: branches)
    }
}

/// Branches over one input, their outputs side by side in order.
struct InceptionBlock: Sendable {
    enum Pool: Sendable {
        /// Mean of the pixels that there are, stride 1.
        case average
        /// Largest value, stride 1, padded.
        case maximum
        /// Largest value, stride 2, not padded.
        case reduction
    }

    /// An optional pool, units one after the other, and optionally a last pair of units side by side.
    struct Plan {
        var pool: Pool?
        var units: [InceptionUnit.Plan] = []
        var split: [InceptionUnit.Plan] = []
    }

    let name: String
    private let branches: [(pool: Pool?, units: [InceptionUnit], last: [InceptionUnit])]
    /// Whether the block halves height and width.
    private let halves: Bool
    let output: Int

    init(_ scope: WeightScope, _ name: String, _ plans: [Plan], input: Int, _ config: InceptionV3Config)
        throws
    {
        self.name = name
        branches = try plans.map { plan in
            let units = try InceptionUnit.chain(scope(name), plan.units, input: input, config)
            guard !plan.split.isEmpty else {
                return (plan.pool, Array(units.dropLast()), Array(units.suffix(1)))
            }
            let width = units.last?.outputChannels ?? input
            let last = try plan.split.map { try InceptionUnit(scope(name), $0, input: width, config) }
            return (plan.pool, units, last)
        }
        halves = plans.contains { $0.pool == .reduction }
        output = branches.reduce(0) { sum, branch in
            sum + (branch.last.isEmpty ? input : branch.last.reduce(0) { $0 + $1.outputChannels })
        }
    }

    func callAsFunction(_ x: Tensor) -> Tensor {
        let sides = x.shape[1...2].map { halves ? ($0 - 3) / 2 + 1 : $0 }
        let outputs = ConcatenatedBranches([x.shape[0]] + sides + [output])
        for branch in branches {
            if branch.last.isEmpty {
                x.pool(.maximum, kernel: 3, stride: 2, into: outputs)
                continue
            }
            var h = x
            switch branch.pool {
            case .average: h = x.pooled(.average, kernel: 3, stride: 1, padding: 1)
            case .maximum: h = x.pooled(.maximum, kernel: 3, stride: 1, padding: 1)
            case .reduction, nil: break
            }
            for unit in branch.units { h = unit(h) }
            for unit in branch.last { unit(h, into: outputs) }
        }
        return outputs.result
    }
}

/// The kinds of blocks, with the channel counts of the published network.
extension [InceptionBlock.Plan] {
    /// 35×35: 1×1; 5×5; twice 3×3; average pool.
    fileprivate static func a(pool: Int) -> Self {
        [
            .init(units: [.init("branch1x1", 64)]),
            .init(units: [.init("branch5x5_1", 48), .init("branch5x5_2", 64, 5, 5)]),
            .init(units: [
                .init("branch3x3dbl_1", 64), .init("branch3x3dbl_2", 96, 3, 3),
                .init("branch3x3dbl_3", 96, 3, 3),
            ]),
            .init(pool: .average, units: [.init("branch_pool", pool)]),
        ]
    }

    /// From 35×35 to 17×17: 3×3; twice 3×3; max pool.
    fileprivate static var b: Self {
        [
            .init(units: [.init("branch3x3", 384, 3, 3, halves: true)]),
            .init(units: [
                .init("branch3x3dbl_1", 64), .init("branch3x3dbl_2", 96, 3, 3),
                .init("branch3x3dbl_3", 96, 3, 3, halves: true),
            ]),
            .init(pool: .reduction),
        ]
    }

    /// 17×17: 1×1; 1×7 and 7×1; twice both; average pool.
    fileprivate static func c(inner: Int) -> Self {
        [
            .init(units: [.init("branch1x1", 192)]),
            .init(units: [
                .init("branch7x7_1", inner), .init("branch7x7_2", inner, 1, 7),
                .init("branch7x7_3", 192, 7, 1),
            ]),
            .init(units: [
                .init("branch7x7dbl_1", inner), .init("branch7x7dbl_2", inner, 7, 1),
                .init("branch7x7dbl_3", inner, 1, 7), .init("branch7x7dbl_4", inner, 7, 1),
                .init("branch7x7dbl_5", 192, 1, 7),
            ]),
            .init(pool: .average, units: [.init("branch_pool", 192)]),
        ]
    }

    /// From 17×17 to 8×8: 3×3; 1×7, 7×1 and 3×3; max pool.
    fileprivate static var d: Self {
        [
            .init(units: [.init("branch3x3_1", 192), .init("branch3x3_2", 320, 3, 3, halves: true)]),
            .init(units: [
                .init("branch7x7x3_1", 192), .init("branch7x7x3_2", 192, 1, 7),
                .init("branch7x7x3_3", 192, 7, 1), .init("branch7x7x3_4", 192, 3, 3, halves: true),
            ]),
            .init(pool: .reduction),
        ]
    }

    /// 8×8: 1×1; 1×3 beside 3×1; 3×3 and then 1×3 beside 3×1; a pool.
    fileprivate static func e(_ pool: InceptionBlock.Pool) -> Self {
        [
            .init(units: [.init("branch1x1", 320)]),
            .init(
                units: [.init("branch3x3_1", 384)],
                split: [.init("branch3x3_2a", 384, 1, 3), .init("branch3x3_2b", 384, 3, 1)]),
            .init(
                units: [.init("branch3x3dbl_1", 448), .init("branch3x3dbl_2", 384, 3, 3)],
                split: [.init("branch3x3dbl_3a", 384, 1, 3), .init("branch3x3dbl_3b", 384, 3, 1)]),
            .init(pool: pool, units: [.init("branch_pool", 192)]),
        ]
    }
}

/// The Inception v3 network of FID: the TensorFlow weights of 2015-12-05 under torchvision's names.
///
/// Shapes: `[B, 299, 299, 3]`, about -1…1, to `pool3` `[B, 2048]` and class scores `[B, 1008]`.
/// Source: Szegedy et al. 2016 (arXiv 1512.00567), as pytorch-fid and torch-fidelity run it.
/// Differs from torchvision's network: average pools do not count padding, the last block pools by maximum, there are
/// 1008 classes and no auxiliary head.
package struct InceptionV3: Network {
    package static let name = "inception_v3_fid"
    /// Smaller images leave nothing for the last blocks.
    static let smallestSide = 75

    /// The output for a batch of images.
    package struct Output: Sendable {
        /// The feature of Fréchet inception distance, `[B, 2048]`.
        package let pool3: Tensor
        /// Class scores before the softmax, `[B, 1008]`.
        package let logits: Tensor
        /// Class scores without the classifier's bias, as used for torch-fidelity's Inception Score.
        package let unbiasedLogits: Tensor
    }

    package let config: InceptionV3Config
    /// Units after each of which a 3×3 pool halves the image.
    private let stem: [[InceptionUnit]]
    private let blocks: [InceptionBlock]
    private let classifier: Linear
    private let unbiased: Linear
    private let graph = DeviceGraph()

    package init(_ config: InceptionV3Config, weights scope: WeightScope) throws {
        try config.validate()
        self.config = config
        let first = try InceptionUnit.chain(scope, Self.stem[0], input: 3, config)
        let second = try InceptionUnit.chain(scope, Self.stem[1], input: first[2].outputChannels, config)
        stem = [first, second]
        blocks = try Self.blocks.reduce(into: []) { blocks, plan in
            let input = blocks.last?.output ?? second[1].outputChannels
            blocks.append(try InceptionBlock(scope, plan.key, plan.value, input: input, config))
        }
        let (width, classes) = (blocks[blocks.count - 1].output, config.classes)
        let weight = try scope("fc").tensor("weight", [classes, width])
        classifier = Linear(weight: weight, bias: try scope("fc").tensor("bias", [classes]))
        unbiased = Linear(weight: weight, bias: nil)
    }

    package static func renamed(_ source: any WeightSource, config: InceptionV3Config) throws
        -> any WeightSource
    {
        try boundByStructure(source, config: config)
    }

    private static let stem: [[InceptionUnit.Plan]] = [
        [
            .init("Conv2d_1a_3x3", 32, 3, 3, halves: true), .init("Conv2d_2a_3x3", 32, 3, 3, isPadded: false),
            .init("Conv2d_2b_3x3", 64, 3, 3),
        ], [.init("Conv2d_3b_1x1", 80), .init("Conv2d_4a_3x3", 192, 3, 3, isPadded: false)],
    ]

    private static let blocks: KeyValuePairs<String, [InceptionBlock.Plan]> = [
        "Mixed_5b": .a(pool: 32), "Mixed_5c": .a(pool: 64), "Mixed_5d": .a(pool: 64), "Mixed_6a": .b,
        "Mixed_6b": .c(inner: 128), "Mixed_6c": .c(inner: 160), "Mixed_6d": .c(inner: 160),
        "Mixed_6e": .c(inner: 192), "Mixed_7a": .d, "Mixed_7b": .e(.average), "Mixed_7c": .e(.maximum),
    ]

    /// The features of Fréchet inception distance, `[B, 2048]`.
    ///
    /// - Throws: `NetworkError.input` for images that are too small.
    package func features(_ images: Tensor) throws -> Tensor {
        try check(images)
        return try graph([images], batch: .images(like: images), variant: "pool3") {
            [pool3($0[0], trace: nil)]
        }[0]
    }

    /// - Throws: `NetworkError.input` for images that are too small.
    package func callAsFunction(_ images: Tensor, trace: Trace? = nil) throws -> Output {
        try check(images)
        let outputs = try graph([images], batch: .images(like: images), variant: "logits") {
            let vectors = pool3($0[0], trace: trace)
            return [vectors, classifier(vectors), unbiased(vectors)]
        }
        return Output(pool3: outputs[0], logits: outputs[1], unbiasedLogits: outputs[2])
    }

    private func check(_ images: Tensor) throws {
        let smallest = Self.smallestSide
        try Self.check(
            images, "B, H, W, C",
            images.rank == 4 && images.width == 3 && images.shape[1...2].allSatisfy { $0 >= smallest },
            "images of at least \(smallest)×\(smallest) pixels, 3 channels")
    }

    /// The last blocks have small images and half of all weights, so they take the whole batch.
    private static let batchedBlocks = 2

    private func pool3(_ images: Tensor, trace: Trace?) -> Tensor {
        var h: Tensor
        if trace != nil || DeviceGraph.isRecording || images.shape[0] < 2 {
            h = earlyLayers(images, trace: trace)
        } else {
            // One image stays in the cache from layer to layer, whereas a batch goes through main memory.
            h = .stacked(Parallel.map(images.shape[0]) { earlyLayers(images[$0..<$0 + 1], trace: nil) })
        }
        for block in blocks.suffix(Self.batchedBlocks) {
            h = block(h)
            trace?.recordImages(block.name, h)
        }
        return h.reshaped([h.shape[0], h.shape[1] * h.shape[2], h.width]).transposed([0, 2, 1])
            .meanOfLastAxis()
    }

    private func earlyLayers(_ images: Tensor, trace: Trace?) -> Tensor {
        var h = images
        for (number, units) in stem.enumerated() {
            h = units.reduce(h) { $1($0) }.pooled(.maximum, kernel: 3, stride: 2)
            trace?.recordImages("block\(number)", h)
        }
        for block in blocks.dropLast(Self.batchedBlocks) {
            h = block(h)
            trace?.recordImages(block.name == "Mixed_6e" ? "block2" : block.name, h)
        }
        return h
    }
}

extension NetworkDescriptor {
    static let inceptionV3FID = NetworkDescriptor(
        InceptionV3.self, title: "Inception v3 of Fréchet inception distance", parameters: 23_885_392,
        inputs: [
            NetworkInput("x", "B×3×H×W, resized and scaled to about -1…1, floating-point"),
            NetworkInput("image", "B×3×H×W bytes 0…255, integer; prepared as torch-fidelity does"),
        ],
        outputs: ["pool3", "logits", "logits_unbiased"], published: InceptionV3Config()
    ) { config, weights, inputs, trace in
        let network = try InceptionV3.load(config, from: weights)
        var images = try inputs.real("x", "B×3×H×W")?.transposed([0, 2, 3, 1])
        if images == nil, let frames = try inputs.images("image") {
            images = Preprocessing.inceptionTorchFidelity(side: config.imageSize)(frames)
            trace?.recordImages("resized", images!)
        }
        guard let images else {
            throw inputs.refusal(
                "an input named x or image", found: inputs.values.keys.sorted().joined(separator: ", "))
        }
        let output = try network(images, trace: trace)
        return [
            "pool3": output.pool3, "logits": output.logits, "logits_unbiased": output.unbiasedLogits,
        ]
    }
}
