import Checkpoints
import Media
import Tensor

/// Configuration of MUSIQ, in the names of the reference's constructor. Defaults are those of the published models.
package struct MUSIQConfig: Codable, Hashable, Sendable, NetworkConfig {
    package var network: String { MUSIQ.name }

    @ConfigKey("hidden_size") package var width = 384
    @ConfigKey("mlp_dim") package var mlpWidth = 1152
    @ConfigKey("num_heads") package var heads = 6
    @ConfigKey("num_layers") package var depth = 14

    package init() {}

    /// The small model that the demo uses.
    package static var demo: MUSIQConfig {
        var config = MUSIQConfig()
        (config.width, config.mlpWidth, config.heads, config.depth) = (128, 384, 2, 2)
        return config
    }

    func validate() throws {
        try requirePositive($mlpWidth, $depth, $heads)
        try require($width, "a multiple of \(heads) heads") { $0 > 0 && $0 % heads == 0 }
    }
}

/// The patches of one image at three scales: longer side 224, longer side 384, and the size that it has.
///
/// Each scale is padded with zeros to multiples of 32 on both axes, the smaller half before the image, and cut into
/// patches row by row. Resizing is torch's bicubic without antialias, also when it enlarges.
package struct MultiscalePatches: Sendable {
    package static let side = 32
    /// Longer sides of the resized scales.
    static let longerSides = [224, 384]
    /// Cells of the position table along each axis.
    static let cells = 10

    /// `[N, 32, 32, 3]`, scale after scale.
    let images: Tensor
    /// The cell of the position table for each patch.
    package let positions: [Int]
    /// The scale of each patch.
    package let scales: [Int]

    /// - Parameter image: `[H, W, 3]`, centred at zero.
    /// - Precondition: `sizes(height:width:)` are positive.
    init(_ image: Tensor) {
        var (images, positions, scales): ([Tensor], [Int], [Int]) = ([], [], [])
        for (scale, size) in Self.sizes(height: image.shape[0], width: image.shape[1]).enumerated() {
            let resized = Resize.torchBicubic(image, height: size.height, width: size.width)
            let grid = Self.grid(height: size.height, width: size.width)
            // A window larger than the image pads it.
            let padded = Framing.centreCrop(
                resized, width: grid.columns * Self.side, height: grid.rows * Self.side)
            images.append(
                padded.reshaped([grid.rows, Self.side, grid.columns, Self.side, 3])
                    .transposed([0, 2, 1, 3, 4]).reshaped([-1, Self.side, Self.side, 3]))
            positions += Self.positions(rows: grid.rows, columns: grid.columns)
            scales += Array(repeating: scale, count: grid.rows * grid.columns)
        }
        (self.images, self.positions, self.scales) = (.stacked(images), positions, scales)
    }

    /// Sizes of the scales: `round(H · r) × round(W · r)` with `r = target / max(H, W)`, half to even.
    package static func sizes(height: Int, width: Int) -> [(height: Int, width: Int)] {
        longerSides.map { target in
            let ratio = Double(target) / Double(max(height, width))
            func scaled(_ extent: Int) -> Int { Int((Double(extent) * ratio).rounded(.toNearestOrEven)) }
            return (scaled(height), scaled(width))
        } + [(height, width)]
    }

    package static func grid(height: Int, width: Int) -> (rows: Int, columns: Int) {
        ((height + side - 1) / side, (width + side - 1) / side)
    }

    /// Positions of a grid of patches, row by row: `10 · ⌊10 i / rows⌋ + ⌊10 j / columns⌋`.
    package static func positions(rows: Int, columns: Int) -> [Int] {
        (0..<rows * columns).map { patch in
            cells * (patch / columns * cells / rows) + patch % columns * cells / columns
        }
    }
}

/// A convolution without bias whose kernels have mean 0 and standard deviation 1, and its group normalisation.
private struct StandardizedConvolution: Sendable {
    private let convolution: Convolution2D
    private let norm: GroupNorm

    /// `conv.weight` `[output, input, kernel, kernel]`, and the 32 groups' `weight` and `bias` under `norm`.
    init(
        _ conv: WeightScope, norm: WeightScope, input: Int, output: Int, kernel: Int, stride: Int = 1,
        padding: Padding2D = .all(0), epsilon: Float
    ) throws {
        convolution = Convolution2D(
            weight: Self.standardized(try conv.tensor("weight", [output, input, kernel, kernel])), bias: nil,
            stride: stride, padding: padding)
        self.norm = try GroupNorm(norm, groups: 32, channels: output, epsilon: epsilon)
    }

    func callAsFunction(_ x: Tensor, activation: Activation = .none) -> Tensor {
        norm(convolution(x), activation: activation)
    }

    /// `(w - mean) / (std + 1e-5)` for every output channel; the variance has the divisor n - 1.
    private static func standardized(_ weight: Tensor) -> Tensor {
        let channels = weight.shape[0]
        let count = weight.count / channels
        let values = weight.doubles
        let result = Tensor(weight.shape)
        for channel in 0..<channels {
            let kernel = values[channel * count..<(channel + 1) * count]
            let mean = kernel.reduce(0, +) / Double(count)
            let squares = kernel.reduce(0) { $0 + ($1 - mean) * ($1 - mean) }
            let deviation = (squares / Double(count - 1)).squareRoot() + 1e-5
            for index in kernel.indices { result.pointer[index] = Float((values[index] - mean) / deviation) }
        }
        return result
    }
}

/// The convolutional beginning of MUSIQ. Every patch is an image of its own.
///
/// A 7×7 convolution with stride 2, a max pool, and a bottleneck block with a projected shortcut.
/// Shapes: `[N, 32, 32, 3]` to `[N, 8, 8, 256]`.
private struct PatchStem: Sendable {
    static let outputs = 8 * 8 * 256

    private let root, first, second, third, shortcut: StandardizedConvolution

    init(_ scope: WeightScope) throws {
        root = try StandardizedConvolution(
            scope("conv_root"), norm: scope("gn_root"), input: 3, output: 64, kernel: 7, stride: 2,
            padding: Padding2D(top: 2, left: 2, bottom: 3, right: 3), epsilon: 1e-6)
        let block = scope("block1")
        func layer(_ number: String, output: Int, kernel: Int = 1) throws -> StandardizedConvolution {
            try StandardizedConvolution(
                block("conv\(number)"), norm: block("gn\(number)"), input: 64, output: output, kernel: kernel,
                padding: .all(kernel / 2), epsilon: 1e-4)
        }
        first = try layer("1", output: 64)
        second = try layer("2", output: 64, kernel: 3)
        third = try layer("3", output: 256)
        shortcut = try layer("_proj", output: 256)
    }

    func callAsFunction(_ patches: Tensor, trace: Trace?) -> Tensor {
        let convolved = root(patches, activation: .relu)
        // One row and column of padding at the end. Nothing is below zero here, so it does not matter that the
        // reference pads with zeros.
        let window = VolumeWindow(kernel: Extent3D(1, 3, 3), stride: Extent3D(1, 2, 2), padding: .same)
        let pooled = convolved.reshaped([-1, 1, 16, 16, 64]).pooled(.maximum, window)
            .reshaped([-1, 8, 8, 64])
        trace?.recordImages("stem", pooled)
        let h = third(second(first(pooled, activation: .relu), activation: .relu))
        let result = (h + shortcut(pooled)).activated(.relu)
        trace?.recordImages("stage1", result)
        return result
    }
}

/// MUSIQ: the technical quality of an image, without a reference. With SPAQ weights, 0 is bad and 100 excellent.
///
/// Patches of three scales pass a small convolutional network and a linear layer. Each then gets an embedding of its
/// position and of its scale. A pre-norm transformer with exact GELU reads all of them; its class token gives the score.
/// Shapes: `[B, H, W, 3]` (values 0…1, any size) to `[B]`. Range: not clamped.
/// Source: Ke et al. 2021 (arXiv 2108.05997), as the toolbox pyiqa runs it.
/// Differs: the reference fills up short sequences with masked tokens, which changes nothing.
package struct MUSIQ: Network {
    package static let name = "musiq_spaq"

    package let config: MUSIQConfig
    private let stem: PatchStem
    private let embedding: Linear
    /// `[100, D]`.
    private let positions: Tensor
    /// `[3, D]`.
    private let scales: Tensor
    private let classToken: Tensor
    private let blocks: [PreNormBlock]
    private let norm: LayerNorm
    private let head: Linear
    private let graph = DeviceGraph()

    package init(_ config: MUSIQConfig, weights scope: WeightScope) throws {
        try config.validate()
        self.config = config
        let (width, cells) = (config.width, MultiscalePatches.cells * MultiscalePatches.cells)
        stem = try PatchStem(scope)
        embedding = try Linear(scope("embedding"), input: PatchStem.outputs, output: width)
        let encoder = scope("transformer_encoder")
        positions = try encoder("posembed_input").tensor("position_emb", [1, cells, width]).entry(0)
        scales = try encoder("scaleembed_input").tensor(
            "scale_emb", [MultiscalePatches.longerSides.count + 1, width])
        classToken = try encoder.tensor("cls", [1, 1, width])
        let names = PreNormBlock.Names(
            queryKeyValue: ["attention.query", "attention.key", "attention.value"], output: "attention.out")
        blocks = try (0..<config.depth).map {
            try PreNormBlock(
                encoder("transformer")("encoderblock_\($0)"), names, width: width, inner: config.mlpWidth,
                heads: config.heads)
        }
        norm = try LayerNorm(encoder("encoder_norm"), width: width, epsilon: 1e-6)
        head = try Linear(scope("head"), input: width, output: 1)
    }

    /// The score of every image. The trace records the stages of the first one.
    ///
    /// - Throws: `NetworkError.input` for images so long that nothing is left of their short side at the first scale.
    package func callAsFunction(_ images: Tensor, trace: Trace? = nil) throws -> Tensor {
        let shape = images.shape
        let isImage = shape.count == 4 && shape[3] == 3 && images.count > 0
        let first: (height: Int, width: Int) =
            isImage ? MultiscalePatches.sizes(height: shape[1], width: shape[2])[0] : (0, 0)
        try Self.check(
            images, "B, H, W, C", min(first.height, first.width) > 0,
            "images with 3 channels, at most 447 times as long as wide")
        return .stacked(try (0..<shape[0]).map { try score(images.entry($0), trace: $0 == 0 ? trace : nil) })
    }

    /// `[H, W, 3]` to `[1]`.
    private func score(_ image: Tensor, trace: Trace?) throws -> Tensor {
        let patches = MultiscalePatches(image.divided(by: 0.5, plus: -1))
        trace?.recordImages("patches", patches.images)
        trace?.record("position", Tensor([patches.positions.count], patches.positions.map(Float.init)))
        trace?.record("scale", Tensor([patches.scales.count], patches.scales.map(Float.init)))
        let places = positions.gathered(rows: patches.positions) + scales.gathered(rows: patches.scales)
        return try graph([patches.images, places]) { [encode($0[0], places: $0[1], trace: trace)] }[0]
    }

    /// Patches `[N, 32, 32, 3]` and the embeddings of their places `[N, D]` to the score `[1]`.
    private func encode(_ patches: Tensor, places: Tensor, trace: Trace?) -> Tensor {
        let (count, width) = (patches.shape[0], config.width)
        let embedded = embedding(stem(patches, trace: trace).reshaped([count, PatchStem.outputs]))
        trace?.record("embedding", embedded)
        let tokens = (embedded + places).reshaped([1, count, width]).prepending(token: classToken)
        let summary = norm(classTokens(of: tokens, after: blocks, trace: trace))
        trace?.record("cls", summary.reshaped([width]))
        return head(summary).reshaped([1])
    }
}

extension NetworkDescriptor {
    static let musiqSPAQ = NetworkDescriptor(
        MUSIQ.self, title: "MUSIQ, image quality (SPAQ)", parameters: 27_125_825,
        inputs: [
            NetworkInput(
                "image", "H×W×3 bytes, reduced as VBench does; or B×3×H×W from 0 to 1, used as it is")
        ],
        outputs: ["score"], published: MUSIQConfig()
    ) { config, weights, inputs, trace in
        var images = try inputs.requiredFrames("image")
        if case .integer = inputs.values["image"] { images = Preprocessing.imagingQuality(images.images) }
        trace?.recordImages("input", images)
        return ["score": try MUSIQ.load(config, from: weights)(images, trace: trace)]
    }
}
