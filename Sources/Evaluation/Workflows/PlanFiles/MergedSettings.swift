import Benchmarks
import Files
import Generators
import Harness
import Yams

/// Writes the settings that models get from a plan and the command line together, for `--print-plan`.
///
/// For example, a plan with `options: { steps: 25 }` and the argument `--steps 50` is printed with `steps: 50`. `PlanFileReader`
/// merges the settings as for a sweep, and `SettingResolver` picks the “winner” among those of one name. This type decides where
/// each goes, so that the printed plan means the same: into the plan's `options`, those of each test set, or those of a model.
struct MergedSettings {
    let reader: PlanFileReader

    func written(into root: Node) throws -> Node {
        let hasSettings = !reader.givenSettings.isEmpty || !reader.givenValues.fixedSettings.isEmpty
        guard hasSettings, var fields = root.mapping else { return root }
        let settings = try reader.readCommonSettings(root)
        guard let plan = reader.draft(root) else { return root }

        let common = settings.filter { !needsEntryOfModel($0, in: plan) }
        let testSetSettings = settingsForTestSets(among: common)
        write(SettingResolver.winners(among: common.filter { !testSetSettings.contains($0) }), into: &fields)
        if !testSetSettings.isEmpty { try write(testSetSettings, intoTestSetsOf: &fields, plan) }
        if common.count < settings.count, let entries = fields["models"]?.sequence {
            fields["models"] = Node(try withOwnSettings(Array(entries), of: plan))
        }
        return .mapping(fields)
    }

    /// Whether a setting must go into the entry of a custom model. That is so if it is meant only for custom models, but a
    /// bundled model of the plan has a setting of that name, and would take it from the common `options`.
    private func needsEntryOfModel(_ setting: GivenSetting, in plan: Plan) -> Bool {
        guard setting.isForCustomModels else { return false }
        return plan.run.generators.contains { $0.bundled?.settingName(like: setting.name) != nil }
    }

    /// Returns the settings that must go into the `options` of each test set.
    ///
    /// Suppose that the plan has `num_inference_steps: 25` and the command line has `--steps 50`. A custom model may treat both
    /// names as one setting, but only its running script can tell. A test set's options override the plan's, so `steps` is
    /// written there and still wins.
    private func settingsForTestSets(among settings: [GivenSetting]) -> [GivenSetting] {
        func hasUsualName(_ setting: GivenSetting) -> Bool {
            GeneratorRegistry.all.contains { $0.settingName(like: setting.name) != nil }
        }
        let ofPlan = settings.filter { $0.origin == .plan }
        let added = settings.filter { ofPlan.map(\.name).spelt(like: $0.name) == nil }
        let mayBeAliases = added.contains(where: hasUsualName) && !ofPlan.allSatisfy(hasUsualName)
        return mayBeAliases ? added : []
    }

    private func write(
        _ settings: [GivenSetting], intoTestSetsOf fields: inout Node.Mapping, _ plan: Plan
    ) throws {
        var entries = fields.testSetEntries
        guard entries.count == plan.testSets.count else {
            throw RunnerError.plan(file: plan.file, problems: reader.problems.list.uniqued())
        }
        for (index, testSet) in plan.testSets.enumerated() {
            var options: Node.Mapping = [:]
            for setting in SettingResolver.winners(among: settings + testSet.settings) {
                options[setting.name] = setting.node
            }
            entries[index].mapping?["options"] = .mapping(options)
        }
        fields["test_sets"] = Node(entries)
    }

    private func write(_ settings: [GivenSetting], into fields: inout Node.Mapping) {
        let optionsWithOwnKey = PlanOption.all.filter { PlanOption.settingNames.contains($0.name) }
        for option in optionsWithOwnKey { fields[option.key] = nil }

        var options: Node.Mapping = [:]
        for setting in settings {
            // Factors stay together, because their order is that of the variants' names.
            let hasOneValue = !setting.isFactor && !setting.values[0].isDefault
            if hasOneValue, let option = optionsWithOwnKey.first(where: { $0.name == setting.name }) {
                fields[option.key] = setting.node
            } else {
                options[setting.name] = setting.node
            }
        }
        fields["options"] = options.isEmpty ? nil : .mapping(options)
    }

    /// Returns the entries of `models`, with the settings that only custom models get added to their `options`.
    private func withOwnSettings(_ entries: [Node], of plan: Plan) throws -> [Node] {
        var customModels = plan.run.generators.filter { $0.bundled == nil }
        return try entries.map { entry in
            var fields = entry.mapping ?? Node.Mapping([(Node("model"), entry)])
            guard let model = customModels.first, let name = fields["model"]?.string,
                reader.program(name) == model.id
            else { return entry }
            customModels.removeFirst()

            var options = fields["options"]?.mapping ?? [:]
            for setting in try ownSettings(of: model, in: plan) { options[setting.name] = setting.node }
            guard !options.isEmpty else { return entry }
            fields["options"] = .mapping(options)
            return .mapping(fields)
        }
    }

    private func ownSettings(of model: ChosenGenerator, in plan: Plan) throws -> [GivenSetting] {
        let byTestSet = try plan.configurations().map { run in
            SettingResolver(run).winners(for: model).filter { needsEntryOfModel($0, in: plan) }
        }
        guard let example = byTestSet.joined().first else { return [] }
        func refusal(_ advice: String) -> RunnerError {
            .option(
                "--print-plan", expected: "options that a plan can express",
                found: "--generator-option \(example.name)=\(example.values[0].text)", advice: advice)
        }
        guard Set(byTestSet).count == 1 else {
            throw refusal("Only some test sets replace it with their own value; print the plan without it.")
        }
        // Such entries are named after their options.
        let isRepeated = plan.run.generators.count { $0.id == model.id && $0.name == model.name } > 1
        guard !isRepeated else { throw refusal("Give each entry of \(model.id.fileName) a “name”.") }
        return byTestSet[0]
    }
}

extension GivenSetting {
    fileprivate var node: Node {
        let nodes = values.map { value -> Node in
            if value.isDefault { return Node("null") }
            return value.parsed.node(writtenAs: value.text)
        }
        return isFactor ? Node(nodes) : nodes[0]
    }
}

extension OptionValue {
    /// Returns a YAML node that is read back as this value.
    fileprivate func node(writtenAs text: String) -> Node {
        switch self {
        case .table(let table):
            let entries = table.sorted { $0.key < $1.key }.map { name, value in
                (Node(name), value.node(writtenAs: value.text))
            }
            return .mapping(Node.Mapping(entries))
        case .text where OptionValue(parsing: text) != self || Node.Scalar(text).isNull:
            return Node(text, .implicit, .singleQuoted)
        default:
            return Node(text)
        }
    }
}
