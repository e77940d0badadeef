import Generators

/// The variants of one model: every combination of the levels of its factors, and of the rows of an ablation.
///
/// A factor is a setting with several values, its levels. A row says which components an ablation switches off. For example,
/// `--vary steps=10,25` with the rows `full` and `w/o FrameInit` gives four variants.
///
/// `plan` builds a generator for each combination, drops combinations that turn out to be the same, warns of settings without
/// effect, and names the variants.
struct ModelVariants {
    /// One level of a factor.
    private struct Choice: Hashable {
        var factor: String
        var level: SettingLevels.Level
    }

    private struct Combination: Hashable {
        var choices: [Choice]
        var row: Ablation
    }

    /// A variant before it gets its name and its recorded settings.
    private struct VariantDraft {
        var built: BuiltGenerator
        /// The levels of its factors, except those that have no effect in this variant, such as τ without FrameInit.
        var choices: [Choice]
        var values: SettingValues
        /// Which components the ablation switches off.
        var row: Ablation
        /// The settings that it runs with, by name.
        var settings: [String: String]
        var isDefault = false
    }

    private let choice: ChosenGenerator
    /// The settings that the model has, under its own names for them.
    private let given: [GivenSetting]
    private let components: [ModelComponent]
    private let factors: [SettingLevels]
    private let rows: [Ablation]
    private let ablationsOrigin: VariantSetting.Origin

    /// The settings of FrameInit. `ds` and `dt` are the spatial and temporal stop frequency; `stopFrequency` sets both.
    static let frameInitSettings: Set = [
        VariantSetting.noiseStep, "ds", "dt", VariantSetting.stopFrequency, "frameinit-filter",
        "filter-order",
    ]
    /// Options that take effect only together with others. A generator's identity has them only then.
    private static let conditional = frameInitSettings.union(["alpha"])

    /// - Throws: `RunnerError` for a level that is given twice.
    init(
        _ choice: ChosenGenerator, settings: [GivenSetting], components: [ModelComponent],
        ablations: AblationRows?, ablationsOrigin: VariantSetting.Origin
    )
        throws
    {
        var rows = try ablations?.variants(of: components) ?? [Ablation()]
        var factors: [SettingLevels] = []
        for setting in settings where setting.isFactor {
            let levels = try SettingLevels(setting)
            if let component = components.first(where: { $0.option == setting.name }) {
                rows = try Self.rows(rows, varying: component, among: components, setting)
            } else {
                factors.append(levels)
            }
        }
        self.choice = choice
        self.factors = factors
        self.rows = rows
        self.components = components
        self.ablationsOrigin = ablationsOrigin
        given = settings
    }

    /// Crosses the rows with the values of a switch such as `no-frameinit`, because varying a switch is an ablation.
    private static func rows(
        _ rows: [Ablation], varying component: ModelComponent, among components: [ModelComponent],
        _ setting: GivenSetting
    )
        throws -> [Ablation]
    {
        // For each value, whether the component is on.
        let states = try setting.values.map { value in
            if value.isDefault { return true }
            guard
                case .flag(let flag)? = GeneratorOption(setting.name, .flag, help: "").value(of: value.text)
            else {
                throw setting.error(expected: "true or false", found: value.text, advice: "It is a switch.")
            }
            return flag != component.offValue
        }
        // `ablation` takes the components to switch off: those that the row lacks, and the varied one if it is off.
        return [true, false].filter(states.contains).flatMap { isOn in
            rows.map { row in components.ablation { !row.has($0) || ($0 == component && !isOn) } }
        }.uniqued()
    }

    /// How many variants there are at most.
    var count: Int {
        // The cap keeps an absurd number of combinations from overflowing, also when it is multiplied by the rows.
        let combinations = factors.reduce(1) { count, factor in
            let product = count.multipliedReportingOverflow(by: factor.levels.count)
            return product.overflow ? .max / 16 : min(product.partialValue, .max / 16)
        }
        return combinations * rows.count
    }

    /// The variants, and what to tell the user about settings that change nothing.
    struct Planned {
        var variants: [PlannedVariant] = []
        /// Names of the given settings that no variant uses, because of its other settings.
        var unused: [String] = []
        var warnings: [String] = []
    }

    /// Builds all variants.
    ///
    /// - Parameter defaults: returns the origin of a value that nobody has given.
    func plan(
        with factory: inout some ModelFactory, defaults: (VariantSetting) -> VariantSetting.Origin
    ) throws -> Planned {
        var variants: [VariantDraft] = []
        var titles: Set<String?> = []
        var warnings: [String] = []
        for combination in combinations {
            let values = values(of: combination)
            let built = try factory.build(values)
            titles.insert(built.generator.abilities.title)
            warnings += built.warnings + built.generator.abilities.warnings
            for row in rows {
                let ablated = try ablate(built, values, row: row, with: &factory)
                variants.append(draft(of: ablated, combination, values, row: row))
            }
        }
        variants = Self.withoutRepetitions(variants)
        // The generators' title names the model, unless it varies with the settings.
        let ownTitle = titles.count == 1 ? nil : choice.bundled?.descriptor.title
        let model = choice.name ?? ownTitle ?? titles.compactMap(\.self).min() ?? choice.id
        var planned = Planned(warnings: warnings.uniqued() + levelsWithoutEffect(in: variants, of: model))
        let defaultIndex = indexOfDefault(among: variants, &factory)
        if let defaultIndex { variants[defaultIndex].isDefault = true }
        // An option may have switched off what a row of the ablation switches off.
        for equalVariants in variants.grouped(by: { Combination(choices: $0.choices, row: ablation(of: $0)) })
        {
            planned.variants.append(variant(equalVariants[0], of: model, defaults))
            planned.warnings += equalVariants.dropFirst().map {
                "the row “\($0.row.label ?? "full")” of “\(model)” is left out: with its options and weights, it is the same "
                    + "as the row “\(equalVariants[0].row.label ?? "full")”"
            }
        }
        planned.unused = given.map(\.name).filter { name in
            let mayBeUnused = isConditional(name) || variants.contains { $0.built.ignored.contains(name) }
            return mayBeUnused && variants.allSatisfy { $0.settings[name] == nil }
        }
        return planned
    }

    /// Removes the drafts that are repeated because a factor does not apply to their row, as τ does not without FrameInit.
    ///
    /// Such a row is kept once instead of once for each level, and is listed after the variants that have all factors.
    private static func withoutRepetitions(_ variants: [VariantDraft]) -> [VariantDraft] {
        let distinct = variants.uniqued { Combination(choices: $0.choices, row: $0.row) }
        let byFactorCount = distinct.grouped(by: \.choices.count)
        return byFactorCount.sorted { $0[0].choices.count > $1[0].choices.count }.flatMap(\.self)
    }

    /// The one variant that the command would run without its factors; nil if the levels do not include it.
    private func indexOfDefault(among variants: [VariantDraft], _ factory: inout some ModelFactory) -> Int? {
        let varied = factors.filter { $0.levels.count > 1 }.map(\.setting.name)
        guard !varied.isEmpty, !varied.contains(VariantSetting.weights), let first = variants.first else {
            return nil
        }
        let unvaried = first.values.filter { !varied.contains($0.key) }
        // Asking a program for its defaults would start it once more. Defaults that contradict the other settings are no variant.
        guard choice.bundled != nil, let standard = try? factory.build(unvaried) else { return nil }
        let equalVariants = variants.indices.filter { index in
            let hasOwnPrompt =
                variants[index].values[VariantSetting.negativePrompt]?.text ?? ""
                != unvaried[VariantSetting.negativePrompt]?.text ?? ""
            return !hasOwnPrompt && variants[index].built.generator.identity == standard.generator.identity
        }
        return equalVariants.count == 1 ? equalVariants[0] : nil
    }

    /// Warns of the levels of a factor that are known to give the same videos.
    private func levelsWithoutEffect(in variants: [VariantDraft], of model: String) -> [String] {
        let inactive = variants.map(\.built.generator.abilities.inactiveSettings)
        return factors.map(\.setting.name).compactMap { name -> String? in
            func otherLevels(_ index: Int) -> Combination {
                Combination(
                    choices: variants[index].choices.filter { $0.factor != name }, row: variants[index].row)
            }
            // Groups of variants that differ only in this factor, and whose generators say that it has no effect.
            let unaffected = variants.indices.filter { inactive[$0][name] != nil }
            let identicalGroups = unaffected.grouped(by: otherLevels).filter { $0.count > 1 }
            guard let first = identicalGroups.first, let reason = inactive[first[0]][name] else { return nil }

            let levels = first.flatMap { variants[$0].choices }.filter { $0.factor == name }.map(
                \.level.label)
            let isEverywhere = identicalGroups.count == Set(variants.indices.map(otherLevels)).count
            return "the levels \(levels.joined(separator: ", ")) of \(name) give identical videos in "
                + "\(isEverywhere ? "" : "some variants of ")“\(model)”: \(reason)"
        }
    }

    /// All combinations of the factors' levels. The first factor changes most slowly.
    private var combinations: [[Choice]] {
        factors.reduce([[]]) { combinations, factor in
            combinations.flatMap { choices in
                factor.levels.map { choices + [Choice(factor: factor.setting.name, level: $0)] }
            }
        }
    }

    private func values(of combination: [Choice]) -> SettingValues {
        var values = SettingValues(given.filter { !$0.isFactor }.map { ($0.name, $0.values[0]) }) { $1 }
        for choice in combination { values[choice.factor] = choice.level.value }
        return values.filter { !$0.value.isDefault }
    }

    /// Whether a setting may be without effect. That is known only for the built-in generators, which have an `original`.
    private func isConditional(_ name: String) -> Bool {
        choice.original != nil && Self.conditional.contains(name)
    }

    private func ablation(of variant: VariantDraft) -> Ablation {
        variant.built.generator.currentAblation ?? Ablation()
    }

    private func ablate(
        _ built: BuiltGenerator, _ values: SettingValues, row: Ablation, with factory: inout some ModelFactory
    )
        throws -> BuiltGenerator
    {
        guard row != Ablation(), let current = built.generator.currentAblation else { return built }
        // What an option has switched off stays off in every row.
        return try factory.ablate(built, values, to: components.ablation { !row.has($0) || !current.has($0) })
    }

    /// Makes the draft of a variant, and works out the settings that it really runs with.
    ///
    /// They start from what the generator reports. The user's values then replace or complete these, and each component is
    /// recorded by its name as on or off, in place of its switch.
    private func draft(
        of built: BuiltGenerator, _ combination: [Choice], _ values: SettingValues, row: Ablation
    ) -> VariantDraft {
        let identified = choice.bundled == nil ? [] : built.generator.identity.optionValues
        var settings = Dictionary((identified + built.values).map { ($0.name, $0.value) }) { $1 }
        for (name, value) in values where !components.contains(where: { $0.option == name }) {
            // The generator knows `stopFrequency` only as `ds` and `dt`.
            let nameInGenerator = name == VariantSetting.stopFrequency ? "ds" : name
            let takesEffect = !isConditional(name) || settings[nameInGenerator] != nil
            // A built-in generator's identity may hold a derived value, such as 999 for τ = 1000 or the hash of a layout video,
            // so the given value replaces it. A custom model's own report of a value is kept.
            let showsGivenValue = choice.original != nil || settings[name] == nil
            if takesEffect, showsGivenValue {
                settings[name] = VariantSetting.text(ofNumber: value.text)
            }
        }
        // An option without a default value, such as the camera motion, is still a factor at the level that leaves it out.
        for choice in combination where choice.level.value.isDefault && !isConditional(choice.factor) {
            settings[choice.factor] = settings[choice.factor] ?? choice.level.label
        }
        for name in built.ignored { settings[name] = nil }
        if let current = built.generator.currentAblation {
            for component in components {
                settings[component.option] = nil
                settings[component.name] = Ablation.level(isOn: current.has(component))
            }
        }
        return VariantDraft(
            built: built, choices: combination.filter { settings[$0.factor] != nil }, values: values,
            row: row,
            settings: settings)
    }
}

// Names the variants and records their settings.
extension ModelVariants {
    private func variant(
        _ variant: VariantDraft, of model: String, _ defaults: (VariantSetting) -> VariantSetting.Origin
    ) -> PlannedVariant {
        var planned = PlannedVariant(variant.built.generator)
        planned.model = variant.built.networks
        planned.variant.settings = settings(of: variant, defaults)
        planned.variant.isControl = choice.bundled?.descriptor.isControl == true ? true : nil
        planned.variant.isDefault = variant.isDefault ? true : nil
        if !factors.isEmpty {
            planned.variant.rename(variant.row.title(of: model + Self.suffix(variant.choices)))
            planned.variant.model = model
        } else if let name = choice.name {
            planned.variant.rename(variant.row.title(of: name))
        }
        if rows.count > 1 { planned.variant.model = model }
        let negativePrompt = variant.values.first {
            Spelling($0.key) == Spelling(VariantSetting.negativePrompt)
        }
        return planned.avoiding(negativePrompt?.value.text ?? "")
    }

    /// Returns the end of a variant's name, such as ` (text-guidance 4, steps 10)`.
    private static func suffix(_ choices: [Choice]) -> String {
        let parts = choices.map {
            "\($0.factor == VariantSetting.weights ? "weights" : $0.factor) \($0.level.label)"
        }
        return parts.isEmpty ? "" : " (\(parts.joined(separator: ", ")))"
    }

    /// Returns the settings to record, factors first, each with the origin of its value.
    private func settings(of variant: VariantDraft, _ defaults: (VariantSetting) -> VariantSetting.Origin)
        -> [VariantSetting]
    {
        // The paper's three components are stored with a variant as its toggles. Any others are marked with the kind `component`,
        // by which reports recognise them, and come last, in the model's order.
        let otherComponents = components.map(\.name).filter {
            !components.includesPaperComponents || Ablation.Component(rawValue: $0) == nil
        }
        let others = variant.settings.keys.sorted().filter { !otherComponents.contains($0) }
        return (variant.choices.map(\.factor) + others + otherComponents).uniqued().map { name in
            var setting = VariantSetting(name, variant.settings[name] ?? "", origin: origin(name))
            if name == VariantSetting.weights {
                setting.checkpoint = variant.built.checkpoint
                setting.guessedParts = variant.built.guessedParts
            }
            setting.level = variant.choices.first { $0.factor == name }?.level.label
            if let component = components.first(where: { $0.name == name }) {
                setting.origin = origin(of: component, in: variant)
                setting.level = isFactor(component) ? setting.value : nil
                setting.kind = otherComponents.contains(name) ? .component : nil
            }
            if ["ds", "dt"].contains(name) {
                setting.origin = setting.origin ?? origin(VariantSetting.stopFrequency)
            }
            let trained = variant.built.generator.abilities.trainedOptions[name]
            let isTrained = trained.map { VariantSetting.text(ofNumber: $0.text) } == setting.value
            setting.origin = setting.origin ?? (isTrained ? .checkpoint : defaults(setting))
            return setting
        }
    }

    private func origin(_ name: String) -> VariantSetting.Origin? { given.first { $0.name == name }?.origin }

    private func origin(of component: ModelComponent, in variant: VariantDraft) -> VariantSetting.Origin? {
        if variant.built.generator.abilities.trainedWithout.contains(component) { return .checkpoint }
        let isAblated = rows.contains { !$0.has(component) }
        return origin(component.option) ?? (isAblated ? ablationsOrigin : nil)
    }

    private func isFactor(_ component: ModelComponent) -> Bool {
        if let flag = given.first(where: { $0.name == component.option }) { return flag.isFactor }
        return Set(rows.map { $0.has(component) }).count > 1
    }
}
