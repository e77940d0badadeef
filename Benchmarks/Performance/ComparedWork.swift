import Checkpoints
import Networks
import Statistics
import Tensor

/// A computation that is timed both here and in PyTorch, such as a network at one size or a metric of a set of features.
///
/// `compare_torch.py` has the same cases under the same ids. Both sides derive the weights and inputs from their names, so the
/// outputs can be compared too. Most of this file is the list of cases. Each has an id, a title, the shape of its input, its
/// number of floating-point operations, and a closure that prepares it.
struct ComparedWork: Sendable {
    /// Does the work once; the output lets two implementations be compared.
    typealias Forward = @Sendable () throws -> Tensor

    let id: String
    let title: String
    let shape: String
    /// All matrix products of one forward, two operations per multiply-add, nothing counted twice.
    let operations: Double
    /// Whether it takes gigabytes and many seconds.
    let isSlow: Bool
    /// Creates the network and its inputs, and returns the closure to time.
    let prepare: @Sendable () throws -> Forward

    init(
        _ id: String, _ title: String, _ shape: String, _ operations: Double, isSlow: Bool = false,
        prepare: @escaping @Sendable () throws -> Forward
    ) {
        self.id = id
        self.title = title
        self.shape = shape
        self.operations = operations
        self.isSlow = isSlow
        self.prepare = prepare
    }

    /// A network with one input, `shape` channels-first as files hold it.
    ///
    /// - Parameters:
    ///   - input: name of the input; nil for the id.
    ///   - range: the highest value of a frame; nil for an input of variance one.
    private static func network<Model: Network>(
        _ id: String, _ title: String, _: Model.Type, _ config: Model.Config, _ shape: [Int],
        _ operations: Double, input: String? = nil, range: Float? = nil,
        forward: @escaping @Sendable (Model, Tensor) throws -> Tensor
    ) -> ComparedWork {
        let text = shape.map(String.init).joined(separator: "×")
        return ComparedWork(id, title, text, operations) {
            let network = try Model.load(config, from: SyntheticWeights())
            let input = range.map { frames(input ?? id, shape, range: $0) } ?? draw(input ?? id, shape)
            return { try forward(network, input) }
        }
    }

    static let all: [ComparedWork] = networks + unetBlocks + lookBack + sets + frames

    private static let networks: [ComparedWork] = [
        network("clip_image", "CLIP ViT-B/32", CLIP.self, CLIPConfig(), [8, 3, 224, 224], 70.54e9) {
            try $0.image($1)
        },
        ComparedWork("clip_text", "CLIP ViT-B/32 text", "1×77", 5.96e9) {
            let network = try CLIP.load(CLIPConfig(), from: SyntheticWeights())
            return { try network.text([tokens]) }
        },
        network(
            "dino", "DINO ViT-B/16", DINO.self, DINOConfig(), [8, 3, 224, 224], 281e9, input: "dino_image"
        ) { try $0($1) },
        ComparedWork("text_encoder", "OpenCLIP ViT-H text", "1×77", 45.13e9) {
            let network = try StableDiffusionTextEncoder.load(TextEncoderConfig(), from: SyntheticWeights())
            return { try network([tokens]) }
        },
        network(
            "vae_encode", "VAE encode", AutoencoderEncoder.self, AutoencoderConfig(), [1, 3, 256, 256], 273e9
        ) { try $0($1) },
        network(
            "vae_decode", "VAE decode", AutoencoderDecoder.self, AutoencoderConfig(), [1, 4, 32, 32], 622e9
        ) { try $0($1) },
        network("i3d", "I3D", I3D.self, I3DConfig(), [1, 3, 16, 224, 224], 55.58e9) { try $0($1).logits },
        network(
            "inception", "Inception v3 (FID)", InceptionV3.self, InceptionV3Config(), [16, 3, 299, 299],
            182.76e9
        ) { try $0.features($1) },
        network("c3d", "C3D", C3D.self, C3DConfig(), [1, 3, 16, 112, 112], 77.09e9) { try $0($1).fc8 },
        // The prompt is projected within the forward, as PyTorch's does; a sampler does it once for all steps.
        ComparedWork(
            "unet", "ConsistI2V U-Net", "16×4×32×32",
            UNetCost(ConsistI2VConfig(), height: 32, width: 32).necessary, isSlow: true
        ) {
            let network = try ConsistI2VUNet.load(ConsistI2VConfig(), from: SyntheticWeights())
            let sample = draw("unet_sample", [1, 4, 15, 32, 32])
            let firstFrame = draw("unet_first_frame", [1, 4, 1, 32, 32])
            let text = draw("unet_text", [1, 77, 1024])
            return {
                try network(
                    sample: sample, firstFrame: firstFrame, text: network.prepare(text: text), timestep: 681,
                    frameStride: 3)
            }
        },
        network(
            "tag2text_image", "Tag2Text image and tags", Tag2Text.self, Tag2TextConfig(), [2, 3, 384, 384],
            349.98e9
        ) { try $0.tagLogits($0.image($1)) },
        // Six captions of thirty tokens: what VBench's batch of sixteen frames comes down to.
        ComparedWork("tag2text_caption", "Tag2Text captions", "6 × 3 beams × 26 steps", 205.69e9) {
            let network = try Tag2Text.load(Tag2TextConfig(), from: SyntheticWeights())
            let image = draw("tag2text_tokens", [6, 145, 1024])
            let tags = (0..<6).map { image in
                [30523] + (0..<12).map { Int32(2000 + 7 * image + $0) } + [102]
                    + [Int32](repeating: 0, count: 26)
            }
            return {
                let states = try network.encode(tags, image: image)
                let captions = try network.write(states, prompt: [30522, 1037, 3861, 1997], end: 102)
                let length = Tag2TextConfig().maxLength
                return Tensor(
                    [captions.count, length],
                    captions.flatMap { caption in
                        caption.ids.map(Float.init)
                            + Array(repeating: 0, count: length - caption.ids.count)
                    })
            }
        },
        // Backbone, pyramid and proposal head.
        ComparedWork("grit_features", "GRiT image", "2×3×256×256", 111.28e9) {
            let network = try GRiT.load(GRiTConfig(), from: SyntheticWeights())
            let input = draw("grit_features", [2, 3, 256, 256]).mapped { $0 * 60 + 120 }
            return { Tensor.stacked(try network.proposalMaps(input).map { $0.reshaped([$0.rows, 5]) }) }
        },
        // Eight regions, twelve tokens each.
        ComparedWork("grit_text", "GRiT descriptions", "8 regions × 12 tokens", 133.03e9) {
            let network = try GRiT.load(GRiTConfig(), from: SyntheticWeights())
            let regions = draw("grit_text", [8, 256, 14, 14])
            let prefix = [101] + (0..<11).map { 2000 + 7 * $0 }
            return { try network.textLogits(regions, prefix: prefix) }
        },
        // Two frames, as the published code takes them; within a clip a frame is encoded once for two pairs.
        ComparedWork("raft_pair", "RAFT, 20 iterations", "2×3×256×256", 136.5e9) {
            let network = try RAFT.load(RAFTConfig(), from: BenchmarkWeights.raft)
            let pair = ["raft_first", "raft_second"].map { frames($0, [1, 3, 256, 256], range: 255) }
            return { try network(from: pair[0], to: pair[1]).fine.transposed([0, 3, 1, 2]) }
        },
        ComparedWork("amt_pair", "AMT-S", "2×3×256×256", 12.1e9) {
            let network = try AMT.load(AMTConfig(), from: BenchmarkWeights.amt)
            let pair = ["amt_first", "amt_second"].map { frames($0, [1, 3, 256, 256], range: 1) }
            return { try network(between: pair[0], and: pair[1]).transposed([0, 3, 1, 2]) }
        },
        ComparedWork("viclip_video", "ViCLIP ViT-L/14 video", "1×8×3×224×224", 1652.74e9) {
            let network = try ViCLIP.load(ViCLIPConfig(), from: SyntheticWeights())
            let clip = draw("viclip_video", [1, 8, 3, 224, 224], order: [0, 1, 3, 4, 2])
            return { try network.video(clip) }
        },
        network("clip_large", "CLIP ViT-L/14", CLIPLarge.self, .large(), [2, 3, 224, 224], 324.05e9) {
            try $0.image($1)
        },
        lpips("lpips_alex", "AlexNet", 3.5e9) { try LPIPSAlex.load(LPIPSConfig(.alex), from: $0).distance },
        lpips("lpips_vgg", "VGG-16", 80e9) { try LPIPSVGG.load(LPIPSConfig(.vgg), from: $0).distance },
        network("musiq", "MUSIQ", MUSIQ.self, MUSIQConfig(), [1, 3, 256, 256], 20e9, range: 1) { try $0($1) },
        network("dreamsim", "DreamSim", DreamSim.self, DreamSimConfig(), [1, 3, 224, 224], 105e9, range: 1) {
            try $0($1)
        },
        ComparedWork("cotracker", "CoTracker2, 100 points", "8×3×384×512", 820e9) {
            let network = try CoTracker.load(CoTrackerConfig(), from: BenchmarkWeights.coTracker)
            let clip = frames("cotracker", [8, 3, 384, 512], range: 255)
            let queries = Tensor(
                [100, 2],
                (0..<100).flatMap { (point: Int) -> [Float] in
                    [Float(20 + 51 * (point % 10)), Float(15 + 38 * (point / 10))]
                })
            return {
                let tracks = try network(clip, queries: queries)
                let shape = tracks.visibility.shape + [1]
                return .joined(tracks.positions, tracks.visibility.reshaped(shape))
            }
        },
    ]

    private static func lpips(
        _ id: String, _ title: String, _ operations: Double,
        _ load: @escaping @Sendable (SyntheticWeights) throws -> LPIPS
    ) -> ComparedWork {
        ComparedWork(id, "LPIPS with \(title)", "2×3×256×256", operations) {
            let network = try load(SyntheticWeights())
            let pair = ["lpips_first", "lpips_second"].map {
                frames($0, [1, 3, 256, 256], range: 255).reshaped([256, 256, 3])
            }
            return { Tensor([5], try network(pair[0], pair[1]).layers.map(Float.init)) }
        }
    }

    /// One forward of the look-back U-Net for videos of growing length: time per frame stays the same.
    ///
    /// A quarter of the full widths, so that it runs on common machines; the full U-Net's weights take 21 GB.
    private static let lookBack: [ComparedWork] = [16, 32, 48, 96].map { frames in
        var config = LookBackConfig()
        config.blockOutChannels = [80, 160, 320, 320]
        config.normNumGroups = 16
        return ComparedWork(
            "lookback_\(frames)", "look-back U-Net, ¼ width", "\(frames)×4×32×32",
            UNetCost(config, height: 32, width: 32, frames: frames).necessary, isSlow: true
        ) { [config] in
            let network = try LookBackUNet.load(config, from: SyntheticWeights())
            let sample = draw("lookback_sample", [1, 4, frames, 32, 32])
            let text = draw("lookback_text", [1, 77, 768])
            return { try network(sample: sample, text: network.prepare(text: text), timestep: 681) }
        }
    }

    /// Distribution metrics. The features are given, so only the statistics are timed.
    private static let sets = [
        set("fid", "FID from features", [4096, 2048], 51.54e9, isSlow: true) {
            [try FrechetDistance($0[0], $0[1], divisor: .countMinusOne).value]
        },
        set("fvd", "FVD from features", [2048, 400], 0.78e9) {
            [try FrechetDistance($0[0], $0[1], divisor: .countMinusOne).value]
        },
        set(
            "kid", "KID from features", [2000, 2048], 819.2e9, shape: "2×2000×2048, 100 subsets of 1000",
            isSlow: true
        ) {
            [try SubsetKernelDistance($0[0], $0[1]).mean]
        },
        set(
            "inception_score", "Inception Score from logits", [5000, 1008], 0.02e9,
            shape: "5000×1008, 10 splits"
        ) {
            [try InceptionScore(logits: $0[0], form: InceptionScoreForm(splits: 10)).mean]
        },
        set("precision_recall", "precision and recall from features", [2000, 2048], 65.54e9) {
            let found = try PrecisionRecall(generated: $0[0], real: $0[1])
            return [found.precision, found.recall]
        },
    ]

    /// - Parameter value: computes the metric from two equally large sets of vectors with different distributions.
    private static func set(
        _ id: String, _ title: String, _ size: [Int], _ operations: Double, shape: String? = nil,
        isSlow: Bool = false, value: @escaping @Sendable ([FeatureMatrix]) throws -> [Double]
    ) -> ComparedWork {
        ComparedWork(
            id, title, shape ?? "2×\(size[0])×\(size[1])", operations, isSlow: isSlow
        ) {
            let sets = ["generated", "real"].enumerated().map { setIndex, side in
                let values = draw("\(id)_\(side)", size).mapped {
                    $0 * (1 - 0.2 * Float(setIndex)) + 0.1 * Float(setIndex)
                }.values
                return FeatureMatrix(name: side, rows: size[0], columns: size[1], values: values)
            }
            return {
                let values = try value(sets)
                return Tensor([values.count], values.map(Float.init))
            }
        }
    }

    /// Returns a random input of variance one, which its name determines.
    ///
    /// - Parameter order: the order of the axes; nil puts channels last in images and videos.
    static func draw(_ name: String, _ shape: [Int], order: [Int]? = nil) -> Tensor {
        unit(name, shape, order).mapped { $0 * 1.7320508 }
    }

    /// Frames of RGB values from 0 to `range`.
    private static func frames(_ name: String, _ shape: [Int], range: Float) -> Tensor {
        unit(name, shape).mapped { ($0 + 1) * (range / 2) }
    }

    private static func unit(_ name: String, _ shape: [Int], _ order: [Int]? = nil) -> Tensor {
        let x = SyntheticWeights.unit("input:benchmark/" + name, shape: shape)
        return x.rank < 4 ? x : x.transposed(order ?? [0] + Array(2..<x.rank) + [1])
    }

    /// A short prompt: start, eight words, end, padding.
    private static let tokens: [Int32] =
        [49406] + Array(320..<328) + [49407] + [Int32](repeating: 0, count: 67)
}

/// Synthetic weights of which the last layers are scaled, so that flows stay near the image: far outside of it, two
/// implementations that round differently would not give the same numbers.
struct BenchmarkWeights: WeightSource {
    let factors: [(prefix: String, factor: Float)]
    /// A factor for the slopes of leaky activations.
    var slope: Float?

    static let raft = BenchmarkWeights(factors: [
        ("fnet.conv2.", 0.25), ("cnet.conv2.", 0.0625), ("update_block.flow_head.conv2.", 0.25),
    ])
    /// With these weights, the tracked points hardly move.
    static let coTracker = BenchmarkWeights(factors: [("updateformer.flow_head.", 0.001)])
    static let amt = BenchmarkWeights(
        factors: [
            ("feat_encoder.conv2.", 0.5), ("comb_block.2.", 0.03125), ("decoder1.convblock.2.", 0.0625),
        ]
            + (2...4).flatMap { level in
                ["decoder\(level).convblock", "update\(level).flow_head", "update\(level).feat_head"].map {
                    ($0 + ".2.", 0.125)
                }
            }, slope: 0.25)

    var identity: WeightIdentity { SyntheticWeights().identity }
    var names: Set<String>? { nil }
    func shape(of name: String) -> [Int]? { nil }

    func tensor(_ name: String, shape: [Int]) -> Tensor {
        let tensor = SyntheticWeights().tensor(name, shape: shape)
        let factor = factors.first { name.hasPrefix($0.prefix) }?.factor
        let isSlope = shape.count == 1 && name.hasSuffix(".weight")
        return (factor ?? (isSlope ? slope : nil)).map { tensor * $0 } ?? tensor
    }
}
