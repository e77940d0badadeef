import Benchmarks
import Checkpoints
import Foundation
import Generators
import I2VBenchKit
import TestSupport
import Testing

@Suite("Levels as people type them")
struct LevelTests {
    /// The variants of a plan with one variant.
    private func variants(of variantID: String, _ options: String, in folder: PlanFolder) throws -> [Variant]
    {
        try """
        from i2vbench_worker import serve
        serve(lambda request: None, name="Mine", fps=8,
              options={"ema": {"type": "flag", "default": True}, "layers": {"type": "text", "default": "9"}})
        """.write(toFile: folder.folder + "/model.py", atomically: true, encoding: .utf8)
        try """
        test_sets: [{test_set: demo, limit: 1}]
        metrics: flicker
        models: [\(variantID)]
        options: {\(options)}
        """.write(toFile: folder.file, atomically: true, encoding: .utf8)
        let testSetRegistry = try TestSetRegistry()
        let locator = WeightLocator(environment: [:], home: URL(fileURLWithPath: folder.folder))
        let sweep = try Sweep(
            file: folder.file, testSetRegistry: testSetRegistry,
            resolver: PlanResolver(suites: testSetRegistry, locator: locator),
            only: PlanFilter(), threads: 1, command: "i2vbench sweep plan.yaml", directory: "/")
        return sweep.runs[0].resolved.plan.variants.filter { $0.kind == .generated }
    }

    @Test(
        .slow,
        arguments: [
            ("ema", "[True, False]", ["True", "False"], ["true", "false"]),
            ("layers", "[[7, 8, 9], [19]]", ["[7, 8, 9]", "[19]"], ["[7, 8, 9]", "[19]"]),
            ("layers", "[1/2, 3/4]", ["1/2", "3/4"], ["1/2", "3/4"]),
            ("layers", "[/a/one/x, /a/two/x]", ["one", "two"], ["/a/one/x", "/a/two/x"]),
        ])
    func customModel(option: String, written: String, levels: [String], values: [String]) throws {
        let allVariants = try variants(of: "model.py", "\(option): \(written)", in: PlanFolder())
        #expect(allVariants.map(\.id) == levels.map { "Mine (\(option) \($0))" })
        #expect(allVariants.map { $0.generator?.settings[option] } == values)
    }

    @Test func noneLeavesOutAChoiceWithoutADefault() throws {
        let folder = try PlanFolder()
        let allVariants = try variants(of: "consisti2v", "camera: [none, zoom_in]", in: folder)
        #expect(allVariants.map(\.id) == ["ConsistI2V (camera none)", "ConsistI2V (camera zoom_in)"])
        #expect(allVariants.map { $0.generator?.settings["camera"] } == [nil, "zoom_in"])
        #expect(throws: RunnerError.self) { try variants(of: "consisti2v", "tau: [none, 850]", in: folder) }
    }

    @Test(arguments: [
        ("layers=[7,8,9],[19]", ["[7,8,9]", "[19]"]),
        ("size=(256, 256), (512, 320)", ["(256, 256)", "(512, 320)"]),
        ("blocks=up[[1,2],[3]],{a:1,b:2}", ["up[[1,2],[3]]", "{a:1,b:2}"]),
        (#"tag=a\,b,[1\, 2]"#, ["a,b", "[1, 2]"]),
        ("tag=sad :(,calm", ["sad :(", "calm"]),
    ])
    func commasBetweenBracketsSeparateNoLevels(argument: String, levels: [String]) throws {
        #expect(try GivenSetting(varying: argument).values.map(\.text) == levels)
    }

    @Test func aListThatIsNotClosedIsAnError() {
        #expect(throws: RunnerError.self) { try GivenSetting(varying: "layers=[7,8,[19]") }
    }
}
