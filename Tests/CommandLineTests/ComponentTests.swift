import Foundation
import TestSupport
import Testing

@Suite("Checkpoints that were trained without a component", .slow)
struct RetrainedCheckpointTests {
    private let clips: ClipsProject
    private let options = ClipsProject.quick + " --metrics flicker --out out"
    private let toggles =
        "SELECT frameinit || tcond || scond FROM variants JOIN runs USING (run) WHERE is_current ORDER BY position"

    init() throws {
        clips = try ClipsProject(samples: 1)
        try train("full", [:])
        try train("notcond", ["augment_temporal_attention": false])
        try train(
            "neither", ["augment_temporal_attention": false, "first_frame_condition_mode": "input_only"])
    }

    /// Copies the demo model into a folder like those of the authors' train.py.
    private func train(_ name: String, _ changes: [String: Any], noise: String = "pyoco_mixed") throws {
        let demo = URL(fileURLWithPath: #filePath + "/../../../Sources/Models/Generators/Resources/demo")
            .standardized
        try clips.project.write(
            "unet_additional_kwargs:\n  noise_sampling_method: \(noise)\n  noise_alpha: 1.0\n",
            to: "\(name)/config.yaml")
        try FileManager.default.copyItem(
            atPath: demo.path, toPath: clips.project.path("\(name)/final_checkpoint"))

        let file = "\(name)/final_checkpoint/unet/config.json"
        let configuration = try #require(
            try JSONSerialization.jsonObject(with: Data(clips.project.text(file).utf8)) as? [String: Any])
        try clips.project.write(
            JSONSerialization.data(withJSONObject: configuration.merging(changes) { $1 }), to: file)
    }

    private func plan(_ entries: [String]) throws {
        let models = entries.map { "  - {model: consisti2v, weights: \($0)}\n" }.joined()
        try clips.project.write("test_sets: [clips]\nmodels:\n" + models, to: "plan.yaml")
    }

    private func contrasts(_ command: String) throws -> [String] {
        struct Run: Decodable {
            struct Factor: Decodable { var name: String }
            var factors: [Factor]?
        }
        let output = try clips.run(command + " --json").output
        return try JSONDecoder().decode([Run].self, from: Data(output.utf8))[0].factors?.map(\.name) ?? []
    }

    @Test func theyFormAnAblationAsEntriesAndAsLevels() throws {
        let weights = ["full", "notcond", "neither"].map { $0 + "/final_checkpoint" }
        try plan(weights)
        #expect(try contrasts("sweep plan.yaml \(options)") == ["T.Cond", "S.Cond"])
        #expect(try clips.column(toggles, in: "out") == ["111", "101", "100"])
        #expect(
            try clips.column(
                "SELECT variant || ' ' || setting FROM variant_settings WHERE origin = 'checkpoint' AND value = 'off' ORDER BY 1",
                in: "out")
                == [
                    "ConsistI2V (weights neither) S.Cond", "ConsistI2V (weights neither) T.Cond",
                    "ConsistI2V (weights notcond) T.Cond",
                ])
        #expect(!(try clips.run("report out --table ablation").output.contains("retrained")))

        let varied = "sweep clips --vary generator-weights=\(weights.joined(separator: ",")) \(options)"
        #expect(try contrasts(varied) == ["T.Cond", "S.Cond"])
        #expect(try clips.column("SELECT count(*) FROM video", in: "out") == ["3"])
    }

    @Test func statingTheTruthChangesNoVideo() throws {
        let command = "sweep clips --generator-weights notcond/final_checkpoint \(options)"
        try clips.run(command)
        try clips.run(command + " --no-temporal-conditioning")
        #expect(try clips.column(toggles, in: "out") == ["101"])
        #expect(try clips.column("SELECT count(*) FROM video", in: "out") == ["1"])

        try plan([
            "notcond/final_checkpoint", "notcond/final_checkpoint, options: {no-temporal-conditioning: true}",
        ])
        try clips.run("sweep plan.yaml \(options)", status: 65)
    }

    @Test func onlyWhatIsSwitchedOffAtInferenceIsCalledSo() throws {
        try plan([
            "full/final_checkpoint", "notcond/final_checkpoint",
            "notcond/final_checkpoint, name: Flat, options: {no-spatial-conditioning: true}",
        ])
        try clips.run("sweep plan.yaml \(options)")
        let table = try clips.run("report out --table ablation").output
        #expect(table.contains("S.Cond was switched off at inference in “Flat”,"))
    }

    @Test func aTrainingsSettingsDoNotMakeItARetrainedAblation() throws {
        try clips.run("ablate clips --generator-weights full/final_checkpoint \(options)")
        let fromTraining = "SELECT DISTINCT setting FROM variant_settings WHERE origin = 'checkpoint'"
        #expect(try clips.column(fromTraining, in: "out").contains("noise"))
        let table = try clips.run("report out --table ablation").output
        #expect(table.contains("switched off at inference, without retraining"))
    }

    @Test func theTrainingsSettingsApplyUnlessOptionsAreGiven() throws {
        try train("short", ["n_frames": 3], noise: "pyoco_progressive")
        let command =
            "sweep clips --generator-weights short/final_checkpoint --weights demo --steps 1 --metrics flicker --out out"
        let query =
            "SELECT value || ' ' || origin FROM variant_settings WHERE setting IN ('frames', 'noise') ORDER BY setting"
        try clips.run(command)
        #expect(try clips.column(query, in: "out") == ["3 checkpoint", "progressive checkpoint"])

        try clips.run(command + " --noise progressive --frames 3")
        #expect(try clips.column("SELECT count(*) FROM video", in: "out") == ["1"])
        try clips.run(command + " --noise mixed")
        #expect(try clips.column("SELECT count(*) FROM video", in: "out") == ["2"])
    }
}

@Suite("Components that a custom model declares", .slow)
struct DeclaredComponentTests {
    private let script: ScriptProject

    init() throws { script = try ScriptProject(samples: 1) }

    /// The first flag switches its component on, and the others switch theirs off.
    private func declare(_ count: Int) throws {
        let names = ["Memory", "Refiner", "Depth", "Flow", "Audio"].prefix(count)
        let flags = ["use_memory"] + names.dropFirst().map { "no_" + $0.lowercased() }
        let options = flags.map {
            "'\($0)': {'type': 'flag', 'default': \($0 == "use_memory" ? "True" : "False")}"
        }
        let components = zip(names, flags).map { "'\($0)': '\($1)'" }
        try script.writeModel(
            "print(*sorted(k for k, v in request['options'].items() if v is True), file=open('flags.txt', 'a'), end=';')",
            fields: "restart=[], components={\(components.joined(separator: ", "))}",
            options: options.joined(separator: ", "))
    }

    @Test func theRowsRemoveThemInTheirOrder() throws {
        try declare(2)
        try script.run("ablate A --generator model.py --metrics flicker --out out")
        #expect(
            Set(try script.project.text("flags.txt").components(separatedBy: ";")) == [
                "use_memory", "", "no_refiner",
            ])

        let variants: [String] = try script.column("SELECT variant FROM variants ORDER BY position")
        #expect(variants == ["Model", "Model w/o Memory", "Model w/o Memory & Refiner"])
        let table = try script.project.run(["report", "out", "--table", "ablation", "--formats", "csv"])
            .output
        #expect(table.contains("w/o Memory,✗,✓,"))

        #expect(
            try script.run(
                "sweep A --generator model.py --vary use_memory=true,false --metrics flicker --out out"
            ).calls == 0)
        #expect(
            try script.run("ablate A --generator model.py --rows full,refiner --metrics flicker --out out")
                .calls == 1)
        try script.run("ablate A --generator model.py --rows full,frameinit --out out", status: 64)
    }

    @Test func aFactorialDesignHasEveryCombination() throws {
        try declare(4)
        #expect(
            try script.run("ablate A --generator model.py --factorial --metrics flicker --out out").calls
                == 16)
        let rows: [String] = try script.column(
            "SELECT DISTINCT group_concat(setting || value) FROM variant_settings WHERE is_factor GROUP BY variant"
        )
        #expect(rows.count == 16)
    }

    @Test(arguments: [
        "{'Memory': 'level'}", "{'Memory': 'absent'}", "{'full': 'on'}", "{'A': 'on', 'B': 'on'}",
    ])
    func aDeclarationThatNoAblationCouldFollowIsRejected(_ components: String) throws {
        try script.writeModel(fields: "components=\(components)", options: "'on': {'type': 'flag'}")
        let result = try Tool.run(
            ["ablate", "A", "--generator", "model.py", "--dry-run"], in: script.project.path(""))
        #expect(result.status != 0)
        #expect(result.errors.contains("component"))
    }
}
