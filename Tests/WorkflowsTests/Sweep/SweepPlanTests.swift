import Benchmarks
import Checkpoints
import Foundation
import Generators
import Media
import HarnessTestSupport
import I2VBenchKit
import Tensor
import Testing

@Suite("Plan files")
struct SweepPlanTests {
    @Test("A plan of two words is a whole plan")
    func short() throws {
        let plan = try PlanFolder().read("test_sets: demo\nmodels: consisti2v\n")
        #expect(plan.name == "plan" && plan.testSets.map(\.id) == ["demo"] && plan.testSets[0].name == "demo")
        let run = plan.run
        #expect(run.generators.map(\.id) == ["consisti2v"] && run.seeds == [0] && run.ablations == nil)
        #expect(run.metrics == nil && run.weights == nil && run.encoding == .standard)
        #expect(plan.compute(threads: 3).generating(isFullSize: true).precision == .int16)
        #expect(plan.compute(threads: 3).scoring.arithmeticLabel == "fp32")
        #expect(plan.compute(threads: 3).threads == 3)
    }

    @Test("Every field is taken, and paths are relative to the plan")
    func long() throws {
        let folder = try PlanFolder()
        try FileManager.default.createDirectory(
            atPath: folder.folder + "/clips", withIntermediateDirectories: true)
        try folder.variant("SEINE", testSet: "folder")
        let plan = try folder.read(
            """
            name: table-6
            test_sets:
              - demo
              - test_set: folder
                name: own
                data: clips
                limit: "3"
                categories: [cats, dogs]
                reference: real
            models: [consisti2v, SEINE.json]
            seeds: [0..1, 7]
            ablations: [full, frameinit+tcond]
            metrics: [fvd, clipsim]
            weights: synthetic:3
            generator_weights: demo
            options: { steps: '4', text-guidance: 2, no-frameinit: FALSE, eta: 0.5 }
            protocol: native
            negative_prompt:\u{a0}blur
            lossless: TRUE
            precision: int16
            exact: true
            """)
        #expect(plan.name == "table-6" && plan.testSets.map(\.name) == ["demo", "own"])
        let own = plan.testSets[1]
        let ofOwn = try plan.configurations()[1]
        #expect(
            own.data == folder.folder + "/clips"
                && ofOwn.reference == [folder.folder + "/real"])
        #expect(
            ofOwn.limit == 3 && ofOwn.categories == ["cats", "dogs"])
        #expect(
            own.importedModels == [folder.folder + "/SEINE.json"] && plan.testSets[0].importedModels.isEmpty)
        let run = plan.run
        #expect(run.seeds == [0, 1, 7])
        #expect(try run.ablations?.ofConsistI2V == AblationRows("full,frameinit+tcond").ofConsistI2V)
        #expect(run.metrics == ["fvd", "clipsim"] && run.weights == "synthetic:3")
        let settings = Dictionary(uniqueKeysWithValues: run.settings.map { ($0.name, $0.values[0].text) })
        #expect(
            settings.keys.sorted() == [
                "eta", "generator-weights", "negative-prompt", "no-frameinit", "steps", "text-guidance",
            ])
        #expect(settings["generator-weights"] == "demo" && settings["negative-prompt"] == "blur")
        #expect(settings["steps"] == "4" && settings["text-guidance"] == "2")
        #expect(run.encoding == .ffv1 && plan.run.comparison == "native")
        let second = try plan.configurations()[1]
        #expect(second.limit == 3 && second.importedModels == own.importedModels && second.seeds == run.seeds)
        #expect(
            plan.compute(threads: 1) == Compute(threads: 1, precision: .int16, allowsWinograd: false))
    }

    @Test("Tabs are named where YAML refuses them")
    func tabs() throws {
        let error = #expect(throws: TestSetError.self) {
            try PlanFolder().read("test_sets: demo\nmodels: consisti2v\noptions:\n\tsteps: 2")
        }
        #expect(error?.description.contains(":4: begins with a tab") == true)
    }

    @Test(
        "Unknown names are answered with the nearest ones and their line",
        arguments: [
            ("test_sets: dmo\nmodels: consisti2v", "1: unknown test set “dmo”; did you mean “demo”?"),
            (
                "test_sets: demo\nmodels:\n  - consist2v",
                "3: unknown model “consist2v”; did you mean “consisti2v”?"
            ),
            (
                "test_sets: demo\nmodels: consisti2v\nmetrics: [isim,\n  clipsm]",
                "4: unknown metric “clipsm”; did you mean “clipsim” or “isim_first”?"
            ),
            (
                "test_sets: demo\nmodels: consisti2v\nmetric: isim",
                "3: unknown field “metric”; did you mean “metrics”?"
            ),
            (
                "test_sets: demo\nmodels: consisti2v\nprotocol: consisti2v",
                "3: unknown protocol “consisti2v”; did you mean “consisti2v-256”?"
            ),
            (
                "test_sets: demo\nmodels: consisti2v\noptions: {step: 3}",
                "3: unknown field “step”; did you mean “steps”?"
            ),
            (
                "test_sets: demo\nmodels: consisti2v\nweights: offical",
                "3: unknown weights “offical”; did you mean “official”?"
            ),
            (
                "test_sets: demo\nmodels: consisti2v\nprecision: fp33",
                "3: unknown precision “fp33”; did you mean “fp32”?"
            ),
            (
                "test_sets: [{test_set: demo, limits: 3}]\nmodels: consisti2v",
                "1: unknown field “limits”; did you mean “limit”?"
            ),
        ])
    func unknown(text: String, problem: String) throws {
        let found = try PlanFolder().problems(text)
        // The metrics' list of neighbours grows with the metrics.
        #expect(found.count == 1)
        #expect(found.first?.hasPrefix(problem.prefix(while: { $0 != ";" })) == true, "\(found)")
        let meant = problem.split(separator: "“").dropFirst(2).compactMap { $0.split(separator: "”").first }
        #expect(found.first?.contains("“\(meant.first ?? "?")”") == true, "\(found)")
    }

    @Test(
        "Wrong types and values name the field, what was expected, and what was found",
        arguments: [
            (
                "test_sets: [{test_set: demo, limit: many}]\nmodels: consisti2v",
                "1: limit: expected a whole number from 1, found “many”"
            ),
            (
                "test_sets: [{test_set: demo, limit: 0}]\nmodels: consisti2v",
                "1: limit: expected a whole number from 1, found “0”"
            ),
            (
                "test_sets: demo\nmodels: consisti2v\nlossless: 1",
                "3: lossless: expected true or false, found “1”"
            ),
            (
                "test_sets: demo\nmodels: consisti2v\ncrf: [10]",
                "3: crf: expected a number from 0.0 to 51.0, found a list"
            ),
            (
                "test_sets: demo\nmodels: consisti2v\noptions:\n  steps: 2.5",
                "4: steps: expected a whole number, found “2.5”"
            ),
            (
                "test_sets: demo\nmodels: consisti2v\noptions: 3",
                "3: options: expected fields such as “"
            ),
            (
                "test_sets: demo\nmodels: {consisti2v: 1}",
                "2: models: “model: NAME” is missing"
            ),
            ("models: consisti2v", "1: test_sets: expected at least one test set, found none"),
            ("{test_sets: demo, models: []}", "1: models: expected at least one model, found none"),
            (
                "test_sets: demo\nmodels: consisti2v\nseeds: two",
                "3: seeds: expected numbers such as 0, 0..2 or [1, 5, 9], found “two”"
            ),
            (
                "test_sets: demo\nmodels: consisti2v\nablations: [full, motion]",
                "3: ablations: expected full, paper, factorial, or frameinit, tcond and scond joined by +, found “motion”"
            ),
            (
                "test_sets: folder\nmodels: consisti2v",
                "1: the test set “folder” needs its files: add “data: PATH”"
            ),
            (
                "test_sets: [{test_set: demo, data: x}]\nmodels: consisti2v",
                "1: the test set “demo” has its own samples; remove “data”"
            ),
            ("- demo", "1: the plan: expected fields such as “name: …”, found a list"),
        ])
    func types(text: String, problem: String) throws {
        let found = try PlanFolder().problems(text)
        #expect(found.contains { $0.hasPrefix(problem) }, "\(found)")
    }

    @Test(
        "What is listed twice is refused",
        arguments: [
            ("test_sets: demo\nmodels: consisti2v\nseeds: [0, 1, 0]", "3: seeds: 0 is listed twice"),
            ("test_sets: demo\nmodels: consisti2v\nseeds: 0..3,2", "3: seeds: 2 is listed twice"),
            (
                "test_sets: demo\nmodels: consisti2v\nseeds:\n  - 0..2\n  - 1",
                "5: seeds: 1 is listed twice, here and on line 4"
            ),
            (
                "test_sets: [demo,\n  demo]\nmodels: consisti2v",
                "2: test_sets: “demo” is also on line 1; give one of them another “name”"
            ),
            (
                "test_sets: demo\nmodels: [consisti2v, consisti2v]",
                "2: models: “consisti2v” is also on line 2; remove one"
            ),
            (
                "test_sets: demo\nmodels: consisti2v\nmetrics: [isim, isim]",
                "3: metrics: “isim” is listed twice"
            ),
            (
                "test_sets: demo\nmodels: consisti2v\nablations: [full, full]",
                "3: ablations: “full” is listed twice"
            ),
            (
                "test_sets: demo\nmodels: consisti2v\nablations: [paper, full]",
                "3: ablations: expected each variant once, found “paper, full”"
            ),
        ])
    func twice(text: String, problem: String) throws {
        #expect(try PlanFolder().problems(text) == [problem])
    }

    @Test("A field that is listed twice is a mistake of the YAML")
    func repeatedField() throws {
        let folder = try PlanFolder()
        #expect {
            _ = try folder.read("test_sets: demo\nmodels: consisti2v\ntest_sets: demo\n")
        } throws: { error in
            "\(error)".contains("plan.yaml:") && "\(error)".contains("“test_sets” occurs twice")
        }
    }

    @Test("All problems of a plan are told at once, in the order of their lines")
    func together() throws {
        let folder = try PlanFolder()
        let text = "metrics: clipsm\ntest_sets: dmo\nmodels: consist2v\nseeds: 1,1\n"
        #expect(try folder.problems(text).map { $0.prefix(2) } == ["1:", "2:", "3:", "4:"])
        #expect {
            _ = try folder.read(text)
        } throws: { error in
            guard let error = error as? RunnerError else { return false }
            return "\(error)".split(separator: "\n").allSatisfy { $0.hasPrefix(folder.file + ":") }
                && error.exitCode == 65
        }
    }

    @Test("Protocols that contradict each other are refused")
    func protocols() throws {
        let folder = try PlanFolder()
        try folder.variant("SEINE", testSet: "demo", protocol: "consisti2v-256")
        try folder.variant("DynamiCrafter", testSet: "demo")
        try folder.variant("Other", testSet: "ucf-101")
        #expect(
            try folder.problems("test_sets: demo\nmodels: [SEINE.json,\n  DynamiCrafter.json]") == [
                "3: contradictory protocols: “SEINE” was imported with consisti2v-256, “DynamiCrafter” with native; "
                    + "import one of them again"
            ])
        #expect(
            try folder.problems("test_sets: demo\nmodels: [SEINE.json]\nprotocol: native") == [
                "2: contradictory protocols: the plan asks for native, “SEINE” was imported with consisti2v-256; "
                    + "import it again with `i2vbench import --protocol native`"
            ])
        #expect(try folder.problems("test_sets: demo\nmodels: SEINE.json\nprotocol: consisti2v-256") == [])
        #expect(
            try folder.problems("test_sets: demo\nmodels: [consisti2v, Other.json]") == [
                "2: models: “Other” was imported for the test set “ucf-101”, which is not in the plan"
            ])
        #expect(
            try folder.problems("test_sets: demo\nmodels: [SEINE.json]\nlossless: true\ncrf: 3") == [
                "4: crf cannot be combined with “lossless: true”; remove one"
            ])
    }

    @Test("Ablations need generators with parts that can be switched off")
    func ablations() throws {
        #expect(try PlanFolder().problems("test_sets: demo\nmodels: [lookback]\nablations: paper").count == 1)
    }

    @Test("Videos of one table have one size and length where a protocol fixes them")
    func forms() throws {
        let folder = try PlanFolder()
        let testSetRegistry = try TestSetRegistry()
        let resolver = PlanResolver(
            suites: testSetRegistry,
            locator: .init(environment: [:], home: URL(fileURLWithPath: folder.folder)))
        let text =
            "test_sets: [{test_set: demo, limit: 1}]\nmodels: consisti2v\nmetrics: temporal_flickering\n"
        func sweep(_ more: String) throws -> Sweep {
            try (text + more).write(toFile: folder.file, atomically: true, encoding: .utf8)
            return try Sweep(
                file: folder.file, testSetRegistry: testSetRegistry, resolver: resolver, threads: 1,
                command: "i2vbench sweep plan.yaml")
        }
        #expect(try sweep("").runs.map(\.resolved.plan.command) == ["i2vbench sweep plan.yaml"])
        #expect {
            _ = try sweep("protocol: consisti2v-256\n")
        } throws: { error in
            "\(error)".hasPrefix(
                "\(folder.file):4: contradictory protocols: consisti2v-256 is 256×256, 16 frames")
        }
    }
}
