import Files
import Generators
import Harness
import Yams

// Reads the settings of generators. Which of them a model gets is decided by `SettingResolver`.
extension SweepPlanReader {
    /// The `options`, weights and `negative_prompt` of a plan or of one of its systems.
    func settings(
        in fields: PlanFields, weightsField: String, origin: VariantSetting.Origin,
        for models: [ChosenGenerator]
    ) -> [GivenSetting] {
        let named = [weightsField: VariantSetting.weights, "negative_prompt": VariantSetting.negativePrompt]
        let own = [weightsField, "negative_prompt"].compactMap { field -> GivenSetting? in
            guard let node = fields.node(field), let name = named[field] else { return nil }
            return setting(
                name, writtenAs: field, node, option: GeneratorOption(name, .text, help: ""), origin)
        }
        let all = (fields.node("options").map { options($0, origin: origin, for: models) } ?? []) + own
        return all.filter { $0.origin != .commandLine } + all.filter { $0.origin == .commandLine }
    }

    /// The settings under `options`. Each has to be one of some of the models; those of custom models are checked later.
    func options(_ field: Placed<Node>, origin: VariantSetting.Origin, for models: [ChosenGenerator])
        -> [GivenSetting]
    {
        guard !models.isEmpty else {
            problems.add("options: no model under “systems” takes them", at: field.line)
            return []
        }
        let types = models.compactMap(\.bundled)
        let hasCustom = types.count < models.count
        guard let mapping = field.value.mapping else {
            problems.add(
                "options: expected fields such as “steps: 25”, found \(field.value.kind)", at: field.line)
            return []
        }
        let written = mapping.keys.compactMap(\.scalar?.string)
        let known = (types.flatMap { $0.settings.map(\.name) }).uniqued()
        let accepted = written.filter { name in
            let isOfCommandLine = mapping[name]?.mark == nil && mapping[name]?.scalar != nil
            return hasCustom || isOfCommandLine || types.contains { $0.settingName(like: name) != nil }
        }
        guard
            let fields = PlanFields(
                field.value, "options", known: (known + accepted).uniqued(), problems: problems,
                keepsNull: true)
        else { return [] }
        return accepted.compactMap { name in
            // For a custom model, `weights` is an option like any other.
            let own =
                hasCustom && name == "weights"
                ? nil : types.lazy.compactMap { $0.settingName(like: name) }.first
            let option = own.flatMap { Self.option($0, of: types) }
            return fields.node(name).flatMap {
                setting(own ?? name, writtenAs: name, $0, option: option, origin)
            }
        }
    }

    /// One generator alone has its own choices.
    private static func option(_ name: String, of types: [any BundledGenerator.Type]) -> GeneratorOption? {
        let declared = types.compactMap { $0.settings.first { $0.name == name } }
        return declared.count > 1
            ? GeneratorRegistry.options.first { $0.option.name == name }?.option ?? declared[0]
            : declared.first
    }

    /// - Parameter option: its declaration; nil if only a custom model can have it.
    private func setting(
        _ name: String, writtenAs field: String, _ node: Placed<Node>, option: GeneratorOption?,
        _ origin: VariantSetting.Origin
    ) -> GivenSetting? {
        let nodes = node.value.sequence.map(Array.init) ?? [node.value]
        if nodes.isEmpty { problems.add("\(field): expected at least one value, found none", at: node.line) }
        let values = nodes.compactMap {
            value(Placed(value: $0, line: $0.mark?.line ?? node.line), of: field, option: option)
        }
        guard !values.isEmpty, values.count == nodes.count else { return nil }
        let origin = node.line == PlanProblem.commandLine ? .commandLine : origin
        var setting =
            node.value.sequence == nil
            ? GivenSetting(name, values[0], origin: origin)
            : GivenSetting(name, levels: values, origin: origin)
        if origin != .commandLine { setting.place = .init(file: file, line: node.line) }
        return setting
    }

    private func value(_ node: Placed<Node>, of field: String, option: GeneratorOption?) -> GivenSetting
        .Value?
    {
        if node.value.scalar?.isWrittenNull == true { return .standard }
        guard let option else {
            if let value = OptionValue(node.value, in: file.parentFolder) {
                return .init(value, written: node.value.scalar?.string)
            }
            problems.add(
                "\(field): expected a number, a text, true or false, or a list or mapping of these, found deeper nesting; "
                    + "put the value in quotes to pass it as text",
                at: node.line)
            return nil
        }
        // Custom models may have an option of this name too, and they get the word itself.
        if let word = node.value.scalar?.string, option.isLeftUnset(by: word) { return .init(.text(word)) }
        let mayBeEmpty = option.name == VariantSetting.negativePrompt && node.value.scalar?.string == ""
        guard case .scalar(let scalar) = node.value, !scalar.isNull || mayBeEmpty,
            let value = option.value(of: scalar.string)
        else {
            let expected = option.kind == .flag ? "true or false" : "\(option.kind)"
            problems.add("\(field): expected \(expected), found \(node.value.kind)", at: node.line)
            return nil
        }
        if option.name == VariantSetting.weights {
            return weights(Placed(value: scalar.string, line: node.line), field).map { .init(.text($0)) }
        }
        if option.kind == .path { return .init(.text(path(scalar.string))) }
        // A custom model may take the same setting, with its own idea of the type.
        return option.kind == .number ? .init(parsing: scalar.string) : .init(value)
    }

    /// Reports the settings of bundled generators that contradict each other.
    ///
    /// - Parameter line: of the options that hold for all.
    func check(_ run: RunConfiguration, _ generators: [NamedGenerator], line: Int) {
        let resolver = SettingResolver(run)
        for generator in generators {
            do {
                try generator.choice.bundled?.check(resolver.winners(for: generator.choice))
            } catch {
                let place = generator.optionsLine ?? line
                if !problems.list.contains(where: { $0.line == place }) {
                    problems.add("options: \(error)", at: place)
                }
            }
        }
    }
}
