import Benchmarks
import Checkpoints
import Foundation
import Generators
import I2VBenchKit
import Testing

@Suite("Systems of a plan with options of their own")
struct ModelOptionTests {
    private static func sweep(_ folder: PlanFolder, _ text: String, only part: PlanFilter = .init())
        throws
        -> Sweep
    {
        try text.write(toFile: folder.file, atomically: true, encoding: .utf8)
        let testSetRegistry = try TestSetRegistry()
        return try Sweep(
            file: folder.file, testSetRegistry: testSetRegistry,
            resolver: PlanResolver(
                suites: testSetRegistry,
                locator: .init(environment: [:], home: URL(fileURLWithPath: folder.folder))), only: part,
            threads: 1, command: "i2vbench sweep plan.yaml", directory: "/")
    }

    private static let head = "test_sets: [{test_set: demo, limit: 1}]\nmetrics: temporal_flickering\n"

    @Test("Its options go over the plan's; a flag that is off takes back what holds for all")
    func merged() throws {
        let folder = try PlanFolder()
        try FileManager.default.createDirectory(
            atPath: folder.folder + "/mine", withIntermediateDirectories: true)
        let plan = try folder.read(
            """
            test_sets: demo
            models:
              - consisti2v
              - { model: consisti2v, name: quick, options: { steps: 2, no-temporal-conditioning: false } }
              - model: consisti2v
                options: { tau: 700, text-guidance: 3 }
                weights: mine
                negative_prompt: blur
              - { model: lookback }
            options: { steps: 4, no-temporal-conditioning: true }
            """)
        let generators = plan.run.generators
        #expect(generators.map(\.id) == ["consisti2v", "consisti2v", "consisti2v", "lookback"])
        #expect(
            generators.map(\.name) == [
                nil, "quick",
                "ConsistI2V (text-guidance 3.0, tau 700, weights mine, avoiding “blur”)", nil,
            ])
        let settings = generators.map { generator in
            SettingResolver(plan.run).winners(for: generator).map { "\($0.name)=\($0.values[0].text)" }
                .sorted()
        }
        #expect(settings[0] == ["no-temporal-conditioning=true", "steps=4"])
        #expect(settings[1] == ["no-temporal-conditioning=false", "steps=2"])
        #expect(
            settings[2] == [
                "generator-weights=\(folder.folder)/mine", "negative-prompt=blur",
                "no-temporal-conditioning=true", "steps=4",
                "tau=700", "text-guidance=3",
            ])
        #expect(generators.map(\.place?.line) == [3, 4, 5, 9])
    }

    @Test("Two systems of one generator are rows of their own, with names and addresses of their own")
    func distinct() throws {
        let sweep = try Self.sweep(
            try PlanFolder(),
            Self.head + """
                models:
                  - consisti2v
                  - { model: consisti2v, name: quick, options: { steps: 2 } }
                  - { model: consisti2v, negative_prompt: blur }
                  - { model: consisti2v, weights: synthetic }
                ablations: [full, frameinit+tcond]
                """)
        let resolved = sweep.runs[0].resolved
        let made = resolved.plan.variants.filter { $0.kind == .generated }
        #expect(
            made.map(\.id) == [
                "ConsistI2V", "ConsistI2V w/o FrameInit & T.Cond.", "quick", "quick w/o FrameInit & T.Cond.",
                "ConsistI2V (avoiding “blur”)", "ConsistI2V (avoiding “blur”) w/o FrameInit & T.Cond.",
                "ConsistI2V (weights synthetic)",
                "ConsistI2V (weights synthetic) w/o FrameInit & T.Cond.",
            ])
        let addresses = try resolved.plan.variants.map { try $0.generatorHash(arithmetic: "fp32") }
        #expect(Set(addresses).count == addresses.count)
        #expect(
            made.map { $0.generator?.settings["steps"] } == ["10", "10", "2", "2", "10", "10", "10", "10"])
        #expect(made.map(\.weightsLabel).suffix(2).allSatisfy { $0 == "synthetic weights" })
        #expect(
            resolved.sources.map(\.negativePrompt.isEmpty).prefix(8) == [
                true, true, true, true, false, false, true, true,
            ])
    }

    @Test(
        "What a system cannot have is told with its line",
        arguments: [
            (
                "{model: consisti2v, option: {steps: 3}}",
                "2: unknown field “option”; did you mean “options”?"
            ),
            (
                "{model: consisti2v, options: {stepz: 3}}",
                "2: unknown field “stepz”; did you mean “steps”?"
            ),
            (
                "{model: consist2v, options: {steps: 3}}",
                "2: unknown model “consist2v”; did you mean “consisti2v”?"
            ),
            (
                "[consisti2v,\n  {model: lookback, options: {tau: 3}}]",
                "3: unknown field “tau”;"
            ),
            (
                "{model: consisti2v, options: {steps: many}}",
                "2: steps: expected a whole number, found “many”"
            ),
            (
                "{model: consisti2v,\n  options: {no-frameinit: true, tau: 3}}",
                "3: options: --tau 3 cannot be combined with --no-frameinit."
            ),
            ("{options: {steps: 3}}", "2: models: “model: NAME” is missing"),
            (
                "[[consisti2v]]",
                "2: models: expected a name, a mapping, or a list of these, found a list"
            ),
            (
                "{model: consisti2v, weights: offical}",
                "2: unknown weights “offical”; did you mean “official”?"
            ),
            (
                "[consisti2v,\n  {model: consisti2v}]",
                "3: models: “consisti2v” is also on line 2; remove one"
            ),
            (
                "[{model: consisti2v, name: a, options: {steps: 3}},\n  {model: lookback, name: a}]",
                "3: models: the name “a” is also on line 2; give one of them another “name”"
            ),
            (
                "[SEINE.json,\n  {model: consisti2v, name: SEINE}]",
                "3: models: the name “SEINE” is also on line 2; give one of them another “name”"
            ),
            (
                "{model: SEINE.json,\n  options: {steps: 3}}",
                "3: models: “SEINE.json” is an imported model, which takes no “options”; remove it"
            ),
        ])
    func refused(variants: String, problem: String) throws {
        let folder = try PlanFolder()
        try folder.variant("SEINE", testSet: "demo")
        let found = try folder.problems("test_sets: demo\nmodels: \(variants)\n")
        #expect(found.count == 1 && found[0].hasPrefix(problem), "\(found)")
    }

    @Test("Options that a system contradicts are the plan's too")
    func contradiction() throws {
        #expect(
            try PlanFolder().problems(
                "test_sets: demo\nmodels:\n  - model: consisti2v\n    options: {no-frameinit: true}\noptions: {tau: 5}\n"
            )
                == ["4: options: --tau 5 cannot be combined with --no-frameinit."])
    }

    @Test("Systems that would make the same videos, and values out of range, are refused with their line")
    func same() throws {
        func problem(_ variants: String) throws -> String {
            let folder = try PlanFolder()
            do {
                _ = try Self.sweep(folder, Self.head + "models:\n" + variants)
                return "none"
            } catch { return "\(error)".replacing(folder.file, with: "plan.yaml") }
        }
        #expect(
            try problem("  - consisti2v\n  - {model: consisti2v, name: slow, options: {steps: 10}}\n")
                == "plan.yaml:5: models: “slow” and “ConsistI2V” are identical: same options and weights; change or "
                + "remove one")
        #expect(
            try problem("  - consisti2v\n  - {model: consisti2v, name: odd, options: {steps: 0}}\n")
                .hasPrefix(
                    "plan.yaml:5: models: “odd”: steps: expected "))
    }

    @Test("A category that the suite does not have is told with its line")
    func category() throws {
        let folder = try PlanFolder()
        let error = #expect(throws: RunnerError.self) {
            _ = try Self.sweep(
                folder, "models: consisti2v\ntest_sets:\n  - { test_set: demo, categories: [boat] }\n")
        }
        let text = error.map { "\($0)" } ?? ""
        #expect(
            text.hasPrefix("\(folder.file):3: categories: unknown category “boat”")
                && text.contains("boats"), "\(text)")
    }

    @Test("A plan tells where its videos have another size than the suite asks for")
    func prescribed() throws {
        func plan(_ more: String) throws -> RunPlan {
            let sweep = try Self.sweep(try PlanFolder(), Self.head + "models: consisti2v\n" + more)
            return sweep.runs[0].resolved.plan
        }
        #expect(try plan("").prescribed == nil)
        let other = try plan("options: { width: 96, frames: 8 }\n")
        #expect(other.prescribed?.width == 64 && other.prescribed?.frames == 16)
        #expect(other.testSet.settings.width == 96 && other.testSet.settings.frames == 8)
    }

    @Test("A part of a plan has the plan's numbers and a command of its own")
    func narrowed() throws {
        let folder = try PlanFolder()
        let text = """
            test_sets: [{test_set: demo, limit: 1}, {test_set: demo, name: more, limit: 2}]
            metrics: [temporal_flickering, clipsim]
            models: [consisti2v, {model: consisti2v, name: quick one, options: {steps: 2}}]
            """
        let whole = try Self.sweep(folder, text)
        #expect(
            whole.runs.map(\.resolved.plan.command)
                == ["i2vbench sweep plan.yaml --suite demo", "i2vbench sweep plan.yaml --suite more"])
        let part = try Self.sweep(
            folder, text, only: PlanFilter(suites: ["more"], systems: ["quick one"], metrics: ["clipsim"]))
        #expect(part.runs.map(\.name) == ["more"])
        let plan = part.runs[0].resolved.plan
        #expect(plan.command == "i2vbench sweep plan.yaml --suite more --row 'quick one' --metrics clipsim")
        #expect(
            plan.variants.map(\.id) == ["quick one", "real clips"] && plan.metrics.map(\.id) == ["clipsim"]
        )
        let row = try #require(whole.runs[1].resolved.plan.variants.first { $0.id == "quick one" })
        #expect(plan.variants[0].generator == row.generator)
        #expect(plan.testSet == whole.runs[1].resolved.plan.testSet)
        #expect {
            _ = try Self.sweep(folder, text, only: PlanFilter(suites: ["mor"]))
        } throws: { "\($0)".contains("more") }
        #expect {
            _ = try Self.sweep(folder, text, only: PlanFilter(systems: ["quick"]))
        } throws: { "\($0)".contains("quick one") }
    }
}
