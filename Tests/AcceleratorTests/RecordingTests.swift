import Accelerator
import Checkpoints
import Foundation
import Networks
import Synchronization
import Tensor
import TestSupport
import Testing

/// Records graphs and answers with zeros.
final class Recorder: GraphRunner {
    struct Zeros: PreparedGraph {
        let shapes: [[Int]]
        func callAsFunction(_ inputs: [Tensor]) -> [Tensor] { shapes.map { Tensor($0, filledWith: 0) } }
    }

    let operations = Mutex<[String]>([])
    let allowedTF32 = Mutex<Set<Bool>>([])
    /// A device that prepares the graphs besides.
    let device: (any GraphRunner)?
    let isFused = true
    let details: String? = nil
    let freeMemory: Int? = nil

    init(_ device: (any GraphRunner)? = nil) { self.device = device }

    func open() throws { try device?.open() }

    func prepare(_ graph: Graph, precision: Precision) throws -> any PreparedGraph {
        operations.withLock { $0 += graph.nodes.map(\.operation) }
        allowedTF32.withLock { _ = $0.insert(graph.allowsTF32) }
        _ = try device?.prepare(graph, precision: precision)
        return Zeros(shapes: graph.outputs.map(\.shape))
    }
}

/// Every network runs on devices. No device is needed to see whether it can be recorded.
@Suite struct RecordingTests {
    /// A small configuration and the shapes of inputs.
    static let networks: [String: (config: String, inputs: [String: [Int]])] = {
        let levels = """
            "block_out_channels": [32, 64], "down_block_types": ["CrossAttnDownBlock2D", "DownBlock2D"],
            "up_block_types": ["UpBlock2D", "CrossAttnUpBlock2D"], "attention_head_dim": [2, 2],
            "cross_attention_dim": 48, "norm_num_groups": 8, "layers_per_block": 1
            """
        let tower = #""transformer_width": 64, "transformer_heads": 2, "transformer_layers": 1"#
        let large = """
            {"embed_dim": 64, "image_resolution": 28, "vision_layers": 2, "vision_width": 64,
             "vision_patch_size": 14, \(tower)}
            """
        let autoencoder = #"{"block_out_channels": [32, 32], "norm_num_groups": 8, "layers_per_block": 1}"#
        return [
            "clip_vit_b32": (
                #"{"embed_dim": 64, "image_resolution": 64, "vision_layers": 2, "vision_width": 64, \#(tower)}"#,
                ["image": [1, 3, 64, 64]]
            ),
            "clip_vit_l14": (large, ["image": [1, 3, 28, 28]]),
            "clip_vit_l14_336": (large, ["image": [1, 3, 28, 28]]),
            "lpips_alex": (#"{"net": "alex"}"#, ["images": [2, 3, 40, 48]]),
            "lpips_vgg": (#"{"net": "vgg"}"#, ["images": [2, 3, 40, 48]]),
            "dino_vitb16": (#"{"embed_dim": 64, "depth": 2, "num_heads": 2}"#, ["image": [1, 3, 70, 90]]),
            "dinov2_vitb14": (#"{"embed_dim": 64, "depth": 2, "num_heads": 2}"#, ["image": [1, 3, 70, 90]]),
            "umt_l16": (
                #"{"img_size": 32, "embed_dim": 64, "depth": 2, "num_heads": 2}"#,
                ["video": [1, 16, 3, 32, 32]]
            ),
            "viclip_l14": (
                #"{"embed_dim": 64, "image_resolution": 28, "vision_layers": 2, "vision_width": 64, \#(tower)}"#,
                ["video": [1, 8, 3, 28, 28]]
            ),
            "raft_things": ("{}", ["image1": [1, 3, 128, 136], "image2": [1, 3, 128, 136]]),
            "cotracker2": (
                #"{"hidden_size": 32, "num_heads": 2, "depth": 2, "num_virtual_tracks": 4}"#,
                ["frames": [5, 3, 64, 72]]
            ),
            "amt_s": ("{}", ["image0": [1, 3, 128, 136], "image1": [1, 3, 128, 136]]),
            "grit_b": (
                """
                {"patch_size": 8, "embed_dim": 64, "depth": 2, "num_heads": 2, "pretrain_img_size": 32,
                 "img_size": 64, "window_size": 3, "global_attn_indexes": [1], "fpn_channels": 32,
                 "num_box_convs": 1, "num_groups": 4, "pooler_resolution": 3, "fc_dim": 48, "hidden_size": 32,
                 "num_layers": 1, "attention_heads": 2, "feedforward_size": 64}
                """, ["image": [1, 3, 50, 70]]
            ),
            "consisti2v_unet": (
                "{\(levels), \"n_temp_heads\": 2}",
                ["sample": [1, 4, 5, 8, 8], "first_frame": [1, 4, 1, 8, 8], "text": [2, 7, 48]]
            ),
            "lookback_unet": ("{\(levels)}", ["sample": [1, 4, 5, 8, 8], "text": [2, 7, 48]]),
            "sd_unet": ("{\(levels)}", ["sample": [1, 4, 8, 8], "text": [2, 7, 48]]),
            "sd_vae_encoder": (autoencoder, ["image": [1, 3, 16, 16]]),
            "sd_vae_decoder": (autoencoder, ["z": [1, 4, 8, 8]]),
            "sd_text_encoder": (
                """
                {"vocab_size": 40, "hidden_size": 32, "intermediate_size": 64, "num_hidden_layers": 2,
                 "num_attention_heads": 2}
                """, ["tokens": [1, 77]]
            ),
            "tag2text_swinb": (
                #"{"image_size": 64, "embed_dim": 16, "depths": [2, 2], "num_heads": [2, 2], "window_size": 4}"#,
                ["image": [1, 3, 64, 64]]
            ),
            "i3d_k400": (#"{"width_multiplier": 0.1}"#, ["x": [1, 3, 16, 224, 224]]),
            "inception_v3_fid": (#"{"width_multiplier": 0.1}"#, ["x": [1, 3, 99, 99]]),
            "c3d_ucf101": (
                #"{"stage_widths": [8, 8, 8, 8, 8], "hidden_width": 16}"#, ["pre": [1, 3, 16, 112, 112]]
            ),
            "musiq_spaq": (
                #"{"hidden_size": 64, "mlp_dim": 96, "num_heads": 2, "num_layers": 2}"#,
                ["image": [1, 3, 50, 70]]
            ),
            "dreamsim": (
                #"{"img_size": 64, "embed_dim": 64, "depth": 2, "num_heads": 2, "proj_dim": 32}"#,
                ["images": [1, 3, 64, 64]]
            ),
        ]
    }()

    /// An operation that reads numbers ends its process, so each network has one of its own.
    @Test(.slow, arguments: NetworkRegistry.all.map(\.id)) func everyNetworkCanBeRecorded(_ id: String) async
    {
        let result = await #expect(processExitsWith: .success) { [id] in
            try Self.recordAll(id)
        }
        guard result == nil else { return }
        let crash = await #expect(processExitsWith: .failure, observing: [\.standardErrorContent]) { [id] in
            try Self.recordAll(id)
        }
        Issue.record("\(id) cannot be recorded:\n\(Self.operations(in: crash))")
    }

    private static func recordAll(_ id: String) throws {
        let recorder = Recorder()
        try record(id, on: recorder, .float32)
        let count = recorder.operations.withLock(\.count)
        #expect(count > 20, "\(id) runs on the processor, whatever device is asked for")
    }

    @Test(.enabled(if: hasBacktraces, "needs SWIFT_BACKTRACE, which scripts/test.sh sets"))
    func whatCannotBeRecordedIsNamed() async {
        let crash = await #expect(processExitsWith: .failure, observing: [\.standardErrorContent]) {
            _ = try Graph(inputs: [[4]]) { [$0[0].mapped { $0 + 1 }] }
        }
        #expect(Self.operations(in: crash).contains("Tensor.mapped"))
    }

    private static let hasBacktraces =
        ProcessInfo.processInfo.environment["SWIFT_BACKTRACE"]?.contains("enable=yes") == true

    /// The last functions before a crash, the innermost first.
    private static func operations(in crash: ExitTest.Result?) -> String {
        let text = String(decoding: crash?.standardErrorContent ?? [], as: UTF8.self)
        return text.split(separator: "\n").filter { $0.contains(" in ") }.prefix(8)
            .joined(separator: "\n")
    }

    /// Runs a small version of a network on a device that records.
    static func record(_ id: String, on recorder: Recorder, _ precision: Precision) throws {
        try run(id, Compute(precision: precision, device: Device(name: "recorder", runner: recorder)))
    }

    static func run(_ id: String, _ compute: Compute) throws {
        let (config, shapes) = try #require(networks[id], "add \(id) here, with a small configuration")
        let network = try NetworkRegistry.network(id)
        var inputs = shapes.mapValues { shape in
            NamedTensors.Value.real(SyntheticWeights.unit("input:\(id)", shape: shape))
        }
        let integers = shapes["tokens"].map { ["tokens": $0] } ?? ["timestep": [1], "frame_stride": [1]]
        for (name, shape) in integers where network.inputs.contains(where: { $0.name == name }) {
            inputs[name] = .integer(shape: shape, values: Array(repeating: 5, count: shape.reduce(1, *)))
        }
        _ = try Compute.$current.withValue(compute) {
            try network.extract(
                configJSON: Data(config.utf8), weights: SyntheticWeights(), inputs: NamedTensors(inputs))
        }
    }
}
