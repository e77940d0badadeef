import Files
import Generators
import Harness
import Yams

// Reads the settings of generators. Which of them a model gets is decided by `SettingResolver`.
//
// A setting, such as `steps: 25`, may come from the plan, a test set, a model's entry or the command line. A list of values makes
// it a factor, which gives one variant for each value. Bundled models declare their settings, so names and types are checked
// here. A custom model is a user's script, whose settings can be checked only once it runs.
extension PlanFileReader {
    /// The settings for all models: the plan's, unless the command line replaces them, and then those of the command line.
    func commonSettings(_ fields: PlanFileFields, for models: [ChosenGenerator]) -> [GivenSetting] {
        let givenOnCommandLine = commandLineSettings(for: models)
        // Bundled models keep the plan's value of a setting that only custom models are given.
        let replacedNames = givenOnCommandLine.filter { !$0.isForCustomModels }.map(\.name)
        let planSettings = settings(
            in: fields, weightsField: "generator_weights", origin: .plan, for: models,
            except: Set(replacedNames + givenValues.fixedSettings))

        guard !models.isEmpty || givenSettings.isEmpty else {
            problems.add(Self.noModelTakesOptions, at: PlanFileProblem.commandLine)
            return planSettings
        }
        let checkedSettings = givenOnCommandLine.compactMap { setting -> GivenSetting? in
            if setting.isForCustomModels { return setting }
            if let option = Self.option(like: setting.name, of: models) {
                return checked(setting, as: option)
            }
            // A single value that no model takes is reported when the variants are planned.
            if models.hasCustomModel || !setting.isFactor { return setting }
            problems.addUnknown("field", setting.name, models.settingNames, at: PlanFileProblem.commandLine)
            return nil
        }
        let settingsWithOwnKey = PlanOption.all.compactMap { option -> GivenSetting? in
            guard PlanOption.settingNames.contains(option.name), let value = givenValues[option.name] else {
                return nil
            }
            let setting = GivenSetting(option.key, .init(.text(value.text)), origin: .commandLine)
            return checked(setting, as: GeneratorOption(option.name, .text, help: ""))
        }
        return planSettings + checkedSettings + settingsWithOwnKey
    }

    /// Returns the settings of the command line. `--generator-option` is restricted to custom models only if the plan also has
    /// built-in ones.
    private func commandLineSettings(for models: [ChosenGenerator]) -> [GivenSetting] {
        let hasBundledModel = models.contains { $0.bundled?.descriptor.isControl == false }
        if hasBundledModel, models.hasCustomModel { return givenSettings }
        return givenSettings.map { given in
            var setting = given
            setting.isForCustomModels = false
            return setting
        }
    }

    private static let noModelTakesOptions =
        "options: no model takes them, because none generates videos. A folder counts as finished videos unless it has "
        + "final_checkpoint/unet or checkpoints/checkpoint-N/unet"

    /// A setting of the command line under its declared name; nil if a value does not fit.
    private func checked(_ given: GivenSetting, as option: GeneratorOption) -> GivenSetting? {
        var setting = given
        setting.name = option.name
        setting.values = given.values.compactMap { written in
            let text = Placed(value: written.text, line: PlanFileProblem.commandLine)
            return written.isDefault ? written : value(text, of: given.name, option: option)
        }
        return setting.values.count == given.values.count ? setting : nil
    }

    /// The `options`, weights and `negative_prompt` of a plan or of one of its variants.
    func settings(
        in fields: PlanFileFields, weightsField: String, origin: VariantSetting.Origin,
        for models: [ChosenGenerator], except replaced: Set<String> = []
    ) -> [GivenSetting] {
        let named = [weightsField: VariantSetting.weights, "negative_prompt": VariantSetting.negativePrompt]
        let settings = [weightsField, "negative_prompt"].compactMap { field -> GivenSetting? in
            guard let node = fields.node(field), let name = named[field], !replaced.contains(name) else {
                return nil
            }
            return setting(
                name, writtenAs: field, node, option: GeneratorOption(name, .text, help: ""), origin)
        }
        let listed = fields.node("options").map { options($0, origin: origin, for: models, except: replaced) }
        return (listed ?? []) + settings
    }

    /// The settings under `options`. Each has to be one of some of the models; those of custom models are checked later.
    func options(
        _ field: Placed<Node>, origin: VariantSetting.Origin, for models: [ChosenGenerator],
        except replaced: Set<String> = []
    )
        -> [GivenSetting]
    {
        guard !models.isEmpty else {
            problems.add(Self.noModelTakesOptions, at: field.line)
            return []
        }
        guard let mapping = field.value.mapping else {
            problems.add(
                "options: expected fields such as “steps: 25”, found \(field.value.kind)", at: field.line)
            return []
        }
        let written = mapping.keys.compactMap(\.scalar?.string)
        let accepted = written.filter { models.hasCustomModel || Self.option(like: $0, of: models) != nil }
        guard
            let fields = PlanFileFields(
                field.value, "options", known: (models.settingNames + accepted).uniqued(), problems: problems,
                keepsNull: true)
        else { return [] }
        return accepted.filter { !replaced.contains($0) }.compactMap { name in
            let option = Self.option(like: name, of: models)
            return fields.node(name).flatMap {
                setting(option?.name ?? name, writtenAs: name, $0, option: option, origin)
            }
        }
    }

    /// The setting of the bundled models that a name means; nil if only a custom model can have it.
    private static func option(like written: String, of models: [ChosenGenerator]) -> GeneratorOption? {
        // For a custom model, `weights` is an option like any other.
        if models.hasCustomModel, written == "weights" { return nil }
        let types = models.compactMap(\.bundled)
        guard let name = types.compactMap({ $0.settingName(like: written) }).first else { return nil }

        // If several of the models have the setting, use the registry's common declaration. Otherwise the one model's declaration
        // applies.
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
        var setting =
            node.value.sequence == nil
            ? GivenSetting(name, values[0], origin: origin)
            : GivenSetting(name, levels: values, origin: origin)
        setting.place = .init(file: file, line: node.line)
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
        guard let scalar = node.value.scalar, !scalar.isNull || option.name == VariantSetting.negativePrompt
        else {
            problems.add("\(field): expected \(option.expected), found \(node.value.kind)", at: node.line)
            return nil
        }
        return value(Placed(value: scalar.string, line: node.line), of: field, option: option)
    }

    private func value(_ text: Placed<String>, of field: String, option: GeneratorOption) -> GivenSetting
        .Value?
    {
        // Custom models may have an option of this name too, and they get the word itself.
        if option.isLeftUnset(by: text.value) { return .init(.text(text.value)) }
        guard let value = option.value(of: text.value) else {
            problems.add(
                "\(field): expected \(option.expected), found \(Node(text.value).kind)", at: text.line)
            return nil
        }
        if option.name == VariantSetting.weights { return weights(text, field).map { .init(.text($0)) } }
        if option.kind == .path { return .init(.text(path(text.value))) }
        // A custom model may take the same setting, with its own idea of the type.
        return option.kind == .number ? .init(parsing: text.value) : .init(value)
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
                let optionsLine = generator.optionsLine ?? line
                if !problems.list.contains(where: { $0.line == optionsLine }) {
                    problems.add("options: \(error)", at: optionsLine)
                }
            }
        }
    }
}

extension GeneratorOption {
    fileprivate var expected: String { kind == .flag ? "true or false" : "\(kind)" }
}

extension [ChosenGenerator] {
    fileprivate var hasCustomModel: Bool { contains { $0.bundled == nil } }

    /// The names of the settings of the built-in models.
    fileprivate var settingNames: [String] {
        compactMap(\.bundled).flatMap { $0.settings.map(\.name) }.uniqued()
    }
}
