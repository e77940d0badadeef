import Checkpoints
import Foundation
import Media
import Tensor
import TestSupport
import Testing

/// `base` is the demo model, and `tuned` a copy with another U-Net.
@Suite("The named checkpoint runs", .slow)
struct NamedCheckpointTests {
    private let project: Project
    private static let file = "diffusion_pytorch_model.safetensors"
    private let dryRun = "sweep set --weights demo --metrics flicker --dry-run --generator-weights "

    init() throws {
        project = try Project()
        try project.put("set/box.png", 1)
        try project.write("box", to: "set/box.txt")
        let demo = try Tool.resources(of: "Generators") + "/Resources/demo"
        for name in ["base", "tuned"] {
            try FileManager.default.copyItem(atPath: demo, toPath: project.path(name))
        }
        try tune("conv_out.bias") { $0 + 0.1 }
    }

    /// Makes the U-Net of `tuned` that of `base` with one changed tensor.
    private func tune(_ name: String, _ change: @Sendable (Float) -> Float) throws {
        let unet = try Checkpoint.open(project.path("base/unet"))
        let entries = try unet.weights.map { weight in
            let tensor = try unet.tensor(weight.name)
            return SafetensorsEntry(weight.name, weight.name == name ? tensor.mapped(change) : tensor)
        }
        try FileManager.default.removeItem(atPath: project.path("tuned/unet/\(Self.file)"))
        try SafetensorsWriter.write(entries, to: project.path("tuned/unet/\(Self.file)"))
    }

    private func copy(_ source: String, to target: String) throws {
        let url = URL(fileURLWithPath: project.path(target))
        try FileManager.default.createDirectory(
            at: url.deletingLastPathComponent(), withIntermediateDirectories: true)
        try FileManager.default.copyItem(atPath: project.path(source), toPath: url.path)
    }

    private func change(_ file: String, _ values: [String: Any]) throws {
        let old =
            try JSONSerialization.jsonObject(with: Data(project.text(file).utf8)) as? [String: Any] ?? [:]
        try project.write(JSONSerialization.data(withJSONObject: old.merging(values) { $1 }), to: file)
    }

    @discardableResult
    private func generate(_ weights: String, status: Int32 = 0) throws -> ChildProcess {
        try project.run(
            line:
                "generate --image set/box.png --prompt box --steps 2 --frames 2 --width 32 --height 32 --text-guidance 1 "
                + "--frame-stride 1 -o out.mkv --weights " + weights, status: status)
    }

    private func video(_ weights: String) throws -> [RGBImage] {
        try generate(weights)
        return try MediaDecoder().frames(at: project.path("out.mkv"))
    }

    @Test func aRunOfOverflowingVideosStopsAndNamesTheRemedy() throws {
        try tune("conv_in.weight") { $0 * 3e38 }
        let result = try project.run(
            [
                "sweep", TinyInputs.samples, "--limit", "12", "--steps", "1", "--frames", "4", "--metrics",
                "flicker", "--generator-weights", "tuned",
            ],
            status: 2)
        let shown = result.output + result.errors
        #expect(shown.contains("use --precision fp32"), "\(shown)")
        #expect(shown.contains("not tried"), "\(shown)")
    }

    @Test func everyWayToNameACheckpointGivesItsVideo() throws {
        let tuned = try video("tuned")
        #expect(try video("base") != tuned)
        try copy("tuned/unet/\(Self.file)", to: "base/unet/ema.safetensors")
        try copy("tuned/unet/\(Self.file)", to: "loose.safetensors")
        try copy("tuned/unet", to: "base/unet_ema")
        try copy("tuned/unet", to: "lone/unet_ema")
        try copy("tuned/unet", to: "lone/checkpoint-500/unet")
        try copy("tuned", to: "run/final_checkpoint")
        for weights in [
            "base/unet/ema.safetensors", "base/unet_ema", "loose.safetensors,base", "lone/unet_ema,base",
            "lone/checkpoint-500,base", "run",
        ] {
            #expect(try video(weights) == tuned, "\(weights)")
        }
        #expect(try generate("lone/checkpoint-500,base").errors.contains("so that of base is used"))
        #expect(try generate("base").errors.contains("name the folder unet_ema"))
    }

    @Test func aCheckpointHasTheScheduleOfItsTrainingRun() throws {
        try copy("tuned/unet", to: "run/checkpoints/checkpoint-500/unet")
        try project.write(
            """
            output_dir: !!python/object/apply:os.getcwd []
            noise_scheduler_kwargs:
              prediction_type: "v_prediction"  # for zero terminal SNR
              rescale_betas_zero_snr: true
              timestep_spacing: trailing
              clip_sample: false
            seed: 42
            """, to: "run/config.yaml")
        let trained = try video("run/checkpoints/checkpoint-500,base")
        #expect(try video("tuned") != trained)
        try change(
            "tuned/scheduler/scheduler_config.json",
            [
                "prediction_type": "v_prediction", "rescale_betas_zero_snr": true,
                "timestep_spacing": "trailing", "beta_start": 0.0001, "beta_end": 0.02, "steps_offset": 0,
            ])
        #expect(try video("tuned") == trained)
    }

    @Test func weightsThatCannotRunAsNamedAreRejected() throws {
        try copy("tuned/unet", to: "run/checkpoint-500/unet")
        try copy("tuned/unet", to: "run/checkpoint-1000/unet")
        #expect(try generate("run/checkpoint-500", status: 65).errors.contains("run/checkpoint-500,MODEL"))
        #expect(try generate("run,base", status: 65).errors.contains("--model run"))
        #expect(try generate("base,run/checkpoint-500", status: 65).errors.contains("supplies nothing"))
        #expect(try generate("base,tuned").errors.contains("tuned supply nothing"))
    }

    @Test func checkpointsAreNamedByWhatTellsThemApart() throws {
        let paths = ["a/checkpoint-500/unet", "b/checkpoint-500/unet", "a/checkpoint-900/unet_ema"]
        for (path, source) in zip(paths, ["base", "tuned", "tuned"]) { try copy("\(source)/unet", to: path) }
        try project.write(
            """
            test_sets: [set]
            metrics: [flicker]
            models:
              - {model: consisti2v, weights: "a/checkpoint-500,base"}
              - {model: consisti2v, weights: "b/checkpoint-500,base"}
              - {model: consisti2v, weights: "a/checkpoint-900/unet_ema,base", options: {steps: 3}}
            """, to: "plan.yaml")
        let shown = try project.run(line: "sweep plan.yaml --dry-run").output
        for name in ["a/checkpoint-500", "b/checkpoint-500", "checkpoint-900/unet_ema"] {
            #expect(shown.contains("weights \(name),base)"))
        }
    }

    @Test func aRowThatRemovesWhatIsNotThereIsLeftOut() throws {
        try change("base/unet/config.json", ["augment_temporal_attention": false])
        let plan = try project.run(line: dryRun + "base --rows paper").output
        #expect(plan.contains("the row “w/o FrameInit & T.Cond.” of “ConsistI2V w/o T.Cond.” is left out"))
    }

    @Test(arguments: [
        ("unet/config.json", "temp_pos_embedding", "\"sinusoidal\""),
        ("unet/config.json", "layers_per_block", "3"),
        ("vae/config.json", "block_out_channels", "[]"),
        ("text_encoder/config.json", "num_hidden_layers", "7"),
        ("scheduler/scheduler_config.json", "prediction_type", "\"flow\""),
    ])
    func theDryRunFindsWhatGeneratingWould(file: String, key: String, value: String) throws {
        try change(
            "base/\(file)",
            [key: JSONSerialization.jsonObject(with: Data(value.utf8), options: .fragmentsAllowed)])
        let found = try project.run(line: dryRun + "base", status: 65).errors
        // A sweep names the full path, and the model that it belongs to.
        let cause = try #require(generate("base", status: 65).errors.components(separatedBy: ": ").last)
        #expect(found.hasSuffix(cause))
    }
}
