import Foundation
import TestSupport
import Testing

@Suite("Work is reused only for the same model", .slow)
struct ModelIdentityTests {
    private let script: ScriptProject
    private var project: Project { script.project }

    init() throws { script = try ScriptProject(samples: 2) }

    /// - Parameter value: a Python expression that decides the videos.
    private func writeModel(_ path: String, reading value: String) throws {
        try project.write(
            """
            import os, sys
            from pathlib import Path
            sys.path.append(os.getcwd())
            from helpers import *
            from i2vbench_worker import serve
            def make(request):
                here, folder = Path(__file__), Path(request["options"]["folder"])
                pixels = noise(request["seed"], \(value))
                note("video")
                return save(request["output"] + ".npy", pixels)
            serve(make, name="Model", fps=8, options={"folder": "none"})
            """, to: path)
    }

    /// Makes two models with equal scripts, of which the second has all recorded files of the first, or lacks them.
    ///
    /// - Returns: the options that choose each.
    private func twoModels(_ kind: String) throws -> [String] {
        for (name, value) in [("one", "1"), ("two", "2")] {
            switch kind {
            case "copies":
                try writeModel("\(name)/model.py", reading: "next(here.parent.glob('*.pt')).read_text()")
                try project.write(value, to: "\(name)/\(name).pt")
            case "stems":
                try writeModel("\(name).py", reading: "here.with_suffix('.cfg').read_text()")
                try project.write(value, to: "\(name).cfg")
            default:
                try writeModel("model.py", reading: "[file.read_text() for file in sorted(folder.iterdir())]")
                try project.write("1", to: "\(name)/base.pt")
                try project.write("2", to: "two/lora.pt")
            }
        }
        let form = ["copies": "--model NAME/model.py", "stems": "--model NAME.py"][kind]
        return ["one", "two"].map { (form ?? "--generator-option folder=NAME").replacing("NAME", with: $0) }
    }

    @Test(arguments: ["copies", "stems", "folders"])
    func anotherPathIsAnotherModel(kind: String) throws {
        let models = try twoModels(kind)
        #expect(try script.run("sweep plan.yaml \(models[0])").calls == 2)
        let first = try script.videos(in: "runs/plan")

        try project.write(project.text("plan.yaml"), to: "neighbour.yaml")
        #expect(try script.run("sweep neighbour.yaml \(models[1])").calls == 2)
        let second = try script.videos(in: "runs/neighbour")
        #expect(first != second)

        try script.run("sweep plan.yaml \(models[1])")
        for (model, videos) in zip(models, [first, second]) {
            #expect(try script.run("sweep plan.yaml \(model)").calls == 0)
            #expect(try script.videos(in: "runs/plan") == videos)
        }
    }

    @Test func twoCopiesInOnePlanAreTwoModels() throws {
        _ = try twoModels("stems")
        try project.write(
            "{test_sets: [A], metrics: [flicker], models: [{model: one.py, name: One}, {model: two.py, name: Two}]}",
            to: "plan.yaml")
        #expect(try script.sweep().calls == 4)
        #expect(try script.sweep().calls == 0)
    }

    @Test func aRenamedScriptGoesOnAndACopyOnlyOnRequest() throws {
        try script.sweep()
        try project.move("model.py", to: "renamed.py")
        #expect(try script.sweep("--model renamed.py").calls == 0)
        for name in ["kept.py", "copy.py"] { try project.write(project.text("renamed.py"), to: name) }
        #expect(try script.sweep("--model kept.py --keep-videos").calls == 0)
        #expect(try script.sweep("--model kept.py").calls == 0)
        #expect(try script.sweep("--model copy.py").calls == 2)
    }

    @Test func aCheckpointThatTakesThePlaceOfADeletedOneIsAChange() throws {
        let model = try twoModels("copies")[0]
        try script.sweep(model)
        try FileManager.default.removeItem(atPath: project.path("one/one.pt"))
        #expect(try script.sweep(model).calls == 0)
        try project.write("3", to: "one/next.pt")
        #expect(try script.sweep(model).calls == 2)
    }

    @Test func aVariantNeverMixesTwoCheckpoints() throws {
        try writeModel("model.py", reading: "open('latest.pt').read()")
        try project.write("1", to: "latest.pt")
        try script.run("sweep plan.yaml --limit 1")
        try project.write("2", to: "latest.pt")
        try script.run("sweep A --model model.py --metrics flicker")
        try project.move("latest.pt", to: "final.pt")
        try script.run("sweep plan.yaml", status: 2)
        #expect(try script.videos(in: "runs/plan").count == 1)
    }

    @Test func aCopyOfAMetricGetsItsOwnScores() throws {
        try project.put("videos/a.npy", 1)
        for (name, value) in [("one", 1.0), ("two", 2.0)] {
            try project.write("\(value)", to: "\(name).cfg")
            try project.write(
                "from i2vbench_worker import serve\nserve(lambda _: float(open(__file__[:-2] + 'cfg').read()), name='Judge')",
                to: "\(name).py")
            try script.run("score videos --metrics \(name).py")
            #expect(try script.column("SELECT value FROM current_scores", in: "runs/videos") == [value])
        }
    }
}
