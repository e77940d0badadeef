import Checkpoints
import Foundation
import Tensor
import TestSupport
import Testing

/// Trainings in the layout of the authors' script, made from the demo model.
@Suite("A training is a model", .slow, .withReports)
struct TrainingTests {
    let clips: ClipsProject
    let demo: String
    static let file = "diffusion_pytorch_model.safetensors"
    let quick = "--steps 1 --frames 2 --metrics flicker --offline"

    var small: String { "--weights demo --width 32 --height 32 \(quick)" }
    var project: Project { clips.project }

    init() throws {
        clips = try ClipsProject(samples: 1)
        demo = try Tool.resources(of: "Generators") + "/Resources/demo"
    }

    /// Writes a U-Net that differs from those of other steps.
    func save(step: Int, of training: String, in component: String = "unet") throws {
        let folder = "\(training)/checkpoints/checkpoint-\(step)/\(component)"
        try project.write(
            String(contentsOfFile: demo + "/unet/config.json", encoding: .utf8), to: folder + "/config.json")
        let unet = try Checkpoint.open(demo + "/unet")
        let entries = try unet.weights.map { weight in
            let tensor = try unet.tensor(weight.name)
            return SafetensorsEntry(
                weight.name,
                weight.name == "conv_out.bias" ? tensor.mapped { $0 + Float(step) / 1e4 } : tensor)
        }
        try SafetensorsWriter.write(entries, to: project.path("\(folder)/\(Self.file)"))
    }

    func finish(_ training: String) throws {
        try FileManager.default.copyItem(atPath: demo, toPath: project.path("\(training)/final_checkpoint"))
    }

    func levels(in folder: String = "out") throws -> [String] {
        try clips.column(
            """
            SELECT level FROM variant_settings JOIN variants USING (run, variant)
            WHERE setting = 'generator-weights' AND run = (SELECT max(run) FROM variants) ORDER BY position
            """, in: folder)
    }

    @Test func aRepeatedCommandFollowsTheTraining() throws {
        let sweep = "sweep clips --model ft --weights demo \(quick) --out out"
        for step in [1000, 500] { try save(step: step, of: "ft") }
        try project.write(Data(count: 100), to: "ft/checkpoints/checkpoint-1500/unet/\(Self.file)")
        #expect(try clips.run(sweep).errors.contains("checkpoint-1500"))
        #expect(try levels() == ["checkpoint-500", "checkpoint-1000"])

        try save(step: 1500, of: "ft")
        try finish("ft")
        try project.write("max_train_steps: 1700", to: "ft/config.yaml")
        #expect(try clips.run(sweep).errors.contains("Generated 2 videos"))
        #expect(try clips.column("SELECT max(step) FROM variant_settings", in: "out") == ["1700"])
        #expect(try levels() == ["checkpoint-500", "checkpoint-1000", "checkpoint-1500", "final_checkpoint"])

        #expect(try clips.run("report out --table checkpoints").output.contains("final_checkpoint"))
        #expect(try project.text("out/assets/first-page.svg").contains(">final<"))
        try clips.run("report out --out page.md")
        let page = try project.text("page.md")
        #expect(page.contains(#/ft: checkpoint-500 \([0-9a-f]{8}\)/#))
        #expect(!page.contains(project.path("ft")))
    }

    /// The scores of the last run, in the order of its variants.
    func curve(in folder: String = "out") throws -> [String] {
        try clips.column(
            "SELECT value FROM current_scores JOIN variants USING (run, variant) ORDER BY position",
            in: folder)
    }

    /// Saves the demo's VAE in fp32, with its last layer scaled.
    private func replaceVAE(of model: String, scaledBy factor: Float) throws {
        let vae = try Checkpoint.open(demo + "/vae")
        let entries = try vae.weights.map { weight in
            let tensor = try vae.tensor(weight.name)
            return SafetensorsEntry(
                weight.name, weight.name == "decoder.conv_out.weight" ? tensor.mapped { $0 * factor } : tensor
            )
        }
        try FileManager.default.removeItem(atPath: project.path("\(model)/vae/\(Self.file)"))
        try SafetensorsWriter.write(entries, to: project.path("\(model)/vae/\(Self.file)"))
    }

    @Test func allPointsOfACurveHaveTheSameParts() throws {
        try finish("ft")
        let checkpoint = project.path("ft/checkpoints/checkpoint-500")
        try FileManager.default.createDirectory(atPath: checkpoint, withIntermediateDirectories: true)
        try FileManager.default.copyItem(atPath: demo + "/unet", toPath: checkpoint + "/unet")
        try replaceVAE(of: "ft/final_checkpoint", scaledBy: 0.5)

        let curves = try ["--weights demo", "--generator-weights demo"].map { weights in
            try clips.run("sweep clips --model ft \(weights) \(quick) --no-report --out out")
            return try curve()
        }
        #expect(curves.map { Set($0).count } == [1, 1])
        #expect(curves[0] != curves[1])
    }

    @Test func theFinalModelGivesAResumedTrainingItsSchedule() throws {
        for (step, folder) in [(100, "a"), (200, "b")] { try save(step: step, of: "outputs/\(folder)") }
        try project.write("resume_from_checkpoint: a/checkpoints/checkpoint-100", to: "outputs/b/config.yaml")
        try finish("outputs/b")
        let scheduler = "outputs/b/final_checkpoint/scheduler/scheduler_config.json"
        try FileManager.default.removeItem(atPath: project.path(scheduler))
        try project.write(#"{"prediction_type": "sample"}"#, to: scheduler)
        func schedules() throws -> [String] {
            try clips.run("sweep clips --model outputs \(small) --no-report --out out")
            return try clips.column(
                """
                SELECT DISTINCT json_extract(json_extract(identity, '$.generator.settings.model'), '$.scheduler')
                FROM variant JOIN generator ON generator.id = variant.generator WHERE run = (SELECT max(id) FROM run)
                """, in: "out")
        }
        #expect(try schedules().map { $0.contains(#""sample""#) } == [true])

        // The arguments of the training go before the final model's file.
        let stated = "\nnoise_scheduler_kwargs:\n  prediction_type: v_prediction\n"
        try project.write(stated, to: "outputs/a/config.yaml")
        try project.write(project.text("outputs/b/config.yaml") + stated, to: "outputs/b/config.yaml")
        #expect(try schedules().map { $0.contains("v_prediction") } == [true])
    }

    /// The kinds of differences that have cost a verdict in the last report.
    private func causesOfWithholding() throws -> Set<String> {
        let causes = try project.text("out/report.json").matches(of: #/"causes" ?: ?\[\s*"(?<kind>\w+)"/#)
        return Set(causes.map { String($0.kind) })
    }

    @Test func aCopiedUNetGetsNoVerdictUntilItsScheduleIsNamed() throws {
        try addSamples(1..<8)
        try save(step: 200, of: "own")
        try project.write("noise_scheduler_kwargs:\n  prediction_type: sample\n", to: "own/config.yaml")
        let original = "own/checkpoints/checkpoint-200"
        try FileManager.default.copyItem(atPath: project.path(original), toPath: project.path("kept"))
        let sweep = "sweep clips --model own,kept \(small) --out out"
        #expect(try clips.run(sweep).output.contains("--generator-weights"))
        #expect(try causesOfWithholding() == ["parts"])
        #expect(try Set(curve()).count == 16)

        try clips.run("\(sweep) --generator-weights \(original)")
        #expect(try causesOfWithholding() == [])
        #expect(try Set(curve()).count == 8)
    }

    @Test func aCopiedUNetHasTheSizeAndStrideOfTheCheckpointThatIsNamedForIt() throws {
        try save(step: 200, of: "own")
        let configuration = """
            noise_scheduler_kwargs: {prediction_type: sample}
            train_data: {sample_size: 32, sample_stride: [4, 6]}
            """
        try project.write(configuration, to: "own/config.yaml")
        let original = "own/checkpoints/checkpoint-200"
        try FileManager.default.copyItem(atPath: project.path(original), toPath: project.path("kept"))
        let weights = "--weights demo --generator-weights \(original)"
        try clips.run("sweep clips --model own,kept \(weights) \(quick) --no-report --out out")
        let values: [String] = try clips.column(
            "SELECT DISTINCT value FROM variant_settings WHERE setting IN ('frame-stride', 'width') ORDER BY setting",
            in: "out")
        #expect(values == ["4", "32"])
    }

    @Test(arguments: [Float(1), 0.5])
    func aGuessedVAECountsOnlyIfItsValuesDiffer(factor: Float) throws {
        try save(step: 200, of: "lone")
        try FileManager.default.copyItem(atPath: demo, toPath: project.path("whole"))
        try replaceVAE(of: "whole", scaledBy: factor)
        let file = "lone/checkpoints/checkpoint-200/unet/\(Self.file)"
        try FileManager.default.copyItem(atPath: project.path(file), toPath: project.path("best.safetensors"))
        try clips.run("sweep clips --vary generator-weights=best.safetensors,whole \(small) --out out")
        #expect(try causesOfWithholding() == (factor == 1 ? [] : ["parts"]))
    }

    @Test func aLinkedCheckpointHasTheSizeAndStrideOfItsTraining() throws {
        try save(step: 500, of: "ft")
        try project.write("train_data: {sample_size: 32, sample_stride: [4, 6]}", to: "ft/config.yaml")
        try FileManager.default.createSymbolicLink(
            atPath: project.path("best"), withDestinationPath: "ft/checkpoints/checkpoint-500")
        try clips.run("sweep clips --model best --weights demo \(quick) --no-report --out out")
        let values: [String] = try clips.column(
            "SELECT value FROM variant_settings WHERE setting IN ('frame-stride', 'width') ORDER BY setting",
            in: "out")
        #expect(values == ["4", "32"])
    }

    @Test func aResumedTrainingIsOneCurve() throws {
        for step in [100, 200, 300] { try save(step: step, of: "outputs/a") }
        for step in [300, 400] { try save(step: step, of: "outputs/b") }
        let resumption = "resume_from_checkpoint: /elsewhere/a/checkpoints/checkpoint-200"
        try project.write(resumption, to: "outputs/b/config.yaml")
        try project.write(
            Data(count: 100), to: "outputs/crashed/checkpoints/checkpoint-100/unet/\(Self.file)")
        let sweep = "sweep clips --model outputs --weights demo \(quick) --no-report --out out"
        #expect(try clips.run(sweep).errors.contains("crashed/checkpoints/checkpoint-100"))
        let folders: [String] = try clips.column(
            "SELECT substr(value, -28, 1) FROM variant_settings WHERE is_factor ORDER BY level", in: "out")
        #expect(folders == ["a", "a", "b", "b"])

        try FileManager.default.removeItem(atPath: project.path("outputs/a/checkpoints/checkpoint-300"))
        try save(step: 500, of: "outputs/c")
        try project.write(resumption, to: "outputs/c/config.yaml")
        #expect(try clips.run(sweep + " --dry-run").output.contains("model (a, b, c)"))
    }

    @Test func everyWayToNameCheckpointsSharesTheirVideos() throws {
        for step in [500, 1000, 2000] { try save(step: step, of: "ft") }
        try finish("ft")
        let first = "ft/checkpoints/checkpoint-500"
        let second = "ft/checkpoints/checkpoint-1000"
        try clips.run("sweep clips --model \(second),\(first) \(quick) --out out")
        try project.write(
            "{test_sets: [clips], models: ['ft/checkpoints/checkpoint-[15]*']}", to: "plan.yaml")
        for source in [
            "plan.yaml", "clips --vary generator-weights=\(first),\(second)",
            "clips --vary generator-weights=\(first)\\,ft/final_checkpoint,\(second)\\,ft/final_checkpoint",
        ] {
            #expect(
                try clips.run("sweep \(source) \(quick) --out out").errors.contains("Generated 0 videos"),
                "\(source)")
            #expect(try levels() == ["checkpoint-500", "checkpoint-1000"], "\(source)")
        }
        try clips.run("ablate clips --model \(first) \(quick) --out ablation")
        #expect(try clips.scores(in: "ablation").count == 4)
    }

    @Test func twoTrainingsAreTwoModels() throws {
        for step in [500, 1000] {
            try save(step: step, of: "a")
            try save(step: step + 1, of: "b", in: "unet_ema")
        }
        let listed =
            ["a/checkpoints/checkpoint-500", "a/checkpoints/checkpoint-1000"]
            + [501, 1001].map { "b/checkpoints/checkpoint-\($0)/unet_ema" }
        for models in [
            "--model a,b/checkpoints/*/unet_ema", "--vary generator-weights=" + listed.joined(separator: ","),
        ] {
            let shown = try clips.run("sweep clips \(models) --weights demo \(quick) --dry-run").output
            #expect(shown.contains("model (a, b EMA)"), "\(shown)")
        }
    }

    @Test func theTitleOfAJoinedPageNamesTheAblatedCheckpoint() throws {
        for step in [500, 1000] { try save(step: step, of: "ft") }
        try clips.run("sweep clips --model ft --weights demo \(quick) --out out")
        try clips.run(
            "ablate clips --model ft/checkpoints/checkpoint-1000 --weights demo \(quick) --out ablation")
        try clips.run("report out ablation --out page.md")
        #expect(try project.text("page.md").prefix { !$0.isNewline }.contains("checkpoint-1000"))
    }

    @Test func aFolderOfTrainingsRunsThemAll() throws {
        for step in [500, 1000] {
            try save(step: step, of: "outputs/a")
            try save(step: step + 1, of: "outputs/b")
        }
        let shown = try clips.run("sweep clips --model outputs --weights demo \(quick) --dry-run").output
        #expect(shown.contains("model (a, b)"), "\(shown)")
    }

    @Test func aLoneUNetWithoutAFittingModelSaysWhatToAdd() throws {
        try save(step: 500, of: "ft")
        try FileManager.default.copyItem(atPath: demo, toPath: project.path("base"))
        let sweep = "sweep clips --model ft \(quick) --dry-run"
        #expect(try clips.run(sweep, status: 65).errors.contains("--weights MODEL,official"))
        #expect(try clips.run(sweep + " --weights base,official").output.contains("text encoder from base"))

        let named = try clips.run("sweep clips --model ft --generator-weights base \(quick) --out out")
        #expect(!named.errors.contains("no effect"))
        #expect(try project.text("out/report.md").contains("--generator-weights base"))
    }

    @Test(arguments: [
        ("32", "", "32×32"), ("[32, 64]", "", "64×32"), ("\n  - 32\n  - 64", "", "64×32"),
        ("32", " --width 96", "96×32"),
    ])
    func aCheckpointRunsAtTheSizeOfItsTraining(size: String, options: String, expected: String) throws {
        try save(step: 500, of: "ft")
        try project.write(
            "train_data:\n  sample_size: \(size)\n  sample_n_frames: 16\n", to: "ft/config.yaml")
        let shown = try clips.run("sweep clips --model ft --weights demo \(quick) --dry-run" + options).output
        #expect(shown.contains(expected), "\(shown)")
    }

    @Test func aProtocolThatDiffersFromTheTrainingIsNamed() throws {
        try save(step: 500, of: "ft")
        try project.write("train_data: {sample_size: 32}", to: "ft/config.yaml")
        let sweep = "sweep demo --limit 1 --model ft \(quick) --dry-run"
        let advice = "--width 64 --height 64"
        #expect(try clips.run(sweep).output.contains(advice))
        #expect(try !clips.run("\(sweep) \(advice)").output.contains(advice))
    }

    @Test func theDefaultAmongTheLevelsIsMarked() throws {
        func page(_ levels: String) throws -> String {
            try clips.run("sweep clips --weights demo \(quick) --out out --vary tau=\(levels)")
            return try project.text("out/report.md")
        }
        let marked = try page("700,850")
        #expect(marked.contains("850 (default)") && !marked.contains("700 (default)"))
        #expect(try !page("700,800").contains("(default)"))
    }
}
