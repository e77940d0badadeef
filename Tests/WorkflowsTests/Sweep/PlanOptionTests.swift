import Benchmarks
import Foundation
import Generators
import I2VBenchKit
import Testing

@Suite("An option means the same as a flag and as a key")
struct PlanOptionTests {
    private let folder: PlanFolder

    /// For the options whose kind does not tell a valid value. `/m` stands for a folder beside the plan.
    private static let examples = [
        "reference": ["/m"], "prompts": ["/m/{category}.txt"], "images": ["/m"], "seeds": ["1..2"],
        "weights": ["demo"], "generator-weights": ["demo"], "fps": ["16", "m=24"], "crop": ["left"],
        "align": ["index"], "reference-fit": ["crop"], "reference-crop": ["top"], "reference-offset": ["-1"],
        "margin": ["2%", "psnr=0.5"], "allow": ["bars", "size"], "categories": ["a", "b"],
        "device": ["cuda:1"],
        "column": ["category=topic"],
    ]

    init() throws {
        folder = try PlanFolder()
        try FileManager.default.createDirectory(
            atPath: folder.folder + "/m", withIntermediateDirectories: true)
    }

    private func example(of option: PlanOption) throws -> PlanValue {
        switch option.kind {
        case .integer: return PlanValue(.integer(2))
        case .number: return PlanValue(.number(2.5))
        case .flag: return PlanValue(.flag(true))
        case .choice(let words): return PlanValue(.text(words[words.count - 1]))
        case .text, .list:
            let texts = Self.examples[option.name] ?? ["2"]
            return try #require(PlanValue(texts: texts.map { $0.hasPrefix("/") ? folder.folder + $0 : $0 }))
        }
    }

    private func source(_ plan: String, _ overrides: PlanOverrides = PlanOverrides()) throws -> PlanSource {
        try plan.write(toFile: folder.file, atomically: true, encoding: .utf8)
        return PlanSource(folder.file, overrides: overrides)
    }

    private func run(_ plan: String, _ overrides: PlanOverrides = PlanOverrides()) throws -> RunConfiguration
    {
        try source(plan, overrides).read(testSetRegistry: TestSetRegistry()).configurations()[0]
    }

    /// Every field but those that say where a value came from.
    private func meaning(of run: RunConfiguration) -> [String] {
        let origins = [
            "planText", "planValues", "request", "weightsOrigin", "settings", "generatorWeights",
            "negativePrompt",
        ]
        let fields = Mirror(reflecting: run).children.filter { !origins.contains($0.label ?? "") }
        let settings = run.generators.flatMap(SettingResolver(run).winners)
        return fields.map { "\($0.label ?? ""): \($0.value)" } + settings.map { "\($0.name): \($0.values)" }
    }

    @Test(arguments: PlanOption.all.map(\.name)) func everyEntry(name: String) throws {
        let option = try #require(PlanOption.all.first { $0.name == name })
        let value = try example(of: option)
        let plan = option.group == .generating ? "models: consisti2v\ntest_sets: demo\n" : "models: m\n"
        let plain = try run(plan)
        var command = plain
        command.apply(checked: [name: value])
        let expected = meaning(of: command)
        #expect(expected != meaning(of: plain))

        var overrides = PlanOverrides()
        overrides.values[name] = value
        #expect(meaning(of: try run(plan, overrides)) == expected)
        #expect(
            meaning(of: try run(source(plan, overrides).text(testSetRegistry: TestSetRegistry()))) == expected
        )

        let texts = value.texts.map { "'\($0.trimmingPrefix(folder.folder + "/"))'" }
        let key = "\(option.key): " + (texts.count == 1 ? texts[0] : "[\(texts.joined(separator: ", "))]")
        #expect(meaning(of: try run(plan + key)) == expected)
        if option.isOfTestSet { #expect(meaning(of: try run(plan + "test_sets: [{\(key)}]")) == expected) }
    }

    @Test func theCommandLineReplacesATestSetsValueAndThatThePlans() throws {
        let plan =
            "{models: m, limit: 1, skip: 1, categories: a, test_sets: [{limit: 2, skip: 2}], weights: gone/x}"
        var overrides = PlanOverrides()
        overrides.limit = 3
        overrides.weights = "demo"
        let run = try run(plan, overrides)
        #expect(run.limit == 3 && run.skip == 2 && run.categories == ["a"] && run.weights == "demo")
    }

    @Test func nullIsTheDefaultOnEveryRoute() throws {
        let plan = "models: consisti2v\ntest_sets: demo\n"
        var overrides = PlanOverrides()
        overrides.vary = ["steps=null,3"]
        let levels = try GivenSetting(varying: overrides.vary[0]).values
        #expect(levels.map(\.isDefault) == [true, false])
        #expect(try run(plan, overrides).settings[0].values == levels)
        #expect(try run(plan + "options: {steps: [null, 3]}").settings[0].values == levels)
    }

    @Test func onlyACommonFrameRateExcludesTheFactor() throws {
        let plan = "models: [consisti2v, m]\ntest_sets: demo\n"
        var overrides = PlanOverrides()
        overrides.vary = ["fps=4,8"]
        overrides.values["fps"] = PlanValue(.text("m=16"))
        let varied = try run(plan, overrides)
        #expect(varied.settings.flatMap(\.values).map(\.text) == ["4", "8"])
        #expect(varied.frames.selection(for: ["m"]).rate == 16)

        overrides.values["fps"] = PlanValue(.text("m=16,12"))
        #expect(throws: RunnerError.self) { try run(plan, overrides) }
    }

    @Test(arguments: [false, true]) func aColumnOfTheCommandLineWinsUnderEitherName(isAlias: Bool) throws {
        var overrides = PlanOverrides()
        overrides.values[isAlias ? "prompt-column" : "column"] = PlanValue(
            .text(isAlias ? "de" : "prompt=de"))
        let key = isAlias ? "column: prompt=en" : "prompt_column: en"
        #expect(try run("models: m\n\(key)", overrides).input.promptColumn == "de")
    }

    @Test(arguments: ["baseline", "include", "key-column", "prompts"])
    func anEmptyArgumentIsRejected(name: String) throws {
        var overrides = PlanOverrides()
        overrides.values[name] = PlanValue(.text(""))
        let error = #expect(throws: RunnerError.self) { try run("models: m", overrides) }
        #expect(error?.description.contains("found nothing") == true)
    }

    @Test func valuesOfTheLibraryAreCheckedToo() throws {
        var overrides = PlanOverrides()
        overrides.limit = 0
        overrides.margin = "wide"
        overrides.seeds = "x"
        let error = #expect(throws: RunnerError.self) { try run("models: m", overrides) }
        guard case .plan(_, let problems) = try #require(error) else { throw CancellationError() }
        #expect(problems.map(\.line) == [0, 0, 0])
        #expect(try folder.problems("models: consisti2v\ntest_sets: demo\nimages: m").map(\.first) == ["3"])
    }

    /// The settings of each model, with the factors in their order.
    private func settings(of run: RunConfiguration) -> [[String]] {
        func text(_ setting: GivenSetting) -> String {
            "\(setting.name)=" + setting.values.map(\.text).joined(separator: ",")
        }
        return run.generators.map { model in
            let winners = SettingResolver(run).winners(for: model)
            let fixed = winners.filter { !$0.isFactor }
            return winners.filter(\.isFactor).map(text) + fixed.map(text).sorted()
        }
    }

    @Test(arguments: [
        ("models: [consisti2v, diffusers_i2v]", [[], ["steps=2"]]),
        ("models: [consisti2v, diffusers_i2v], options: {steps: 5}", [["steps=5"], ["steps=2"]]),
        ("models: consisti2v, options: {steps: 5}", [["steps=2"]]),
    ])
    func anOptionOfACustomModelSparesTheBundledOne(fields: String, expected: [[String]]) throws {
        var overrides = PlanOverrides()
        overrides.modelOptions = ["steps=2"]
        #expect(settings(of: try run("{test_sets: demo, \(fields)}", overrides)) == expected)
    }

    @Test(
        arguments: [
            "negative_prompt: x", "negative_prompt: [x, y]", "generator_weights: demo",
            "options: {num_frames: 9}",
            "options: {text_guidance: [1, 2], steps: 5, negative_prompt: 'null'}",
        ],
        [
            "negative-prompt=a,", "negative_prompt=a,b", "text-guidance=3,null",
            "generator-weights=demo,synthetic",
        ])
    func thePrintedPlanHasTheSettingsOfTheCommand(field: String, factor: String) throws {
        let plan = "{test_sets: demo, models: [consisti2v, diffusers_i2v], \(field)}"
        var overrides = PlanOverrides()
        overrides.vary = ["frames=4,8", factor]
        overrides.modelOptions = ["steps=2"]
        let printed = try source(plan, overrides).text(testSetRegistry: TestSetRegistry())
        #expect(try settings(of: run(printed)) == settings(of: run(plan, overrides)))
    }

    @Test func whatNoPlanCanExpressIsNotPrinted() throws {
        let plan =
            "{test_sets: [demo, {test_set: demo, name: b, options: {steps: 3}}], models: [consisti2v, diffusers_i2v]}"
        var overrides = PlanOverrides()
        overrides.modelOptions = ["steps=2"]
        let source = try source(plan, overrides)
        #expect(throws: RunnerError.self) { try source.text(testSetRegistry: TestSetRegistry()) }
        #expect(try SweepEvaluation(plan: folder.file, overrides: overrides).plan.testSets.count == 2)
    }
}
