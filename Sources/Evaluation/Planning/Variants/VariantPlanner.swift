import Analysis
import Benchmarks
import Checkpoints
import Files
import Generators

/// Turns the models and settings of a run into variants, and names every setting that does not take effect.
///
/// 1. Each model gets the strongest of the values that the test set, the plan and the command line give for each setting.
/// 2. Settings and components that no model has are rejected.
/// 3. `ModelVariants` expands each model into one variant for each combination of varied values.
/// 4. Controls, which are trivial generators such as a repeated still image, come last, because they copy the models' formats.
/// 5. Identical variants are rejected, and unused settings get a warning.
struct VariantPlanner {
    /// A model with the settings that it was given.
    fileprivate struct Model {
        var choice: ChosenGenerator
        var factory: any ModelFactory
        /// Everything that was given for it, the weakest first.
        var givenSettings: [GivenSetting]
        /// The strongest value of each setting, under the name that it was given with.
        var strongestSettings: [GivenSetting]
        var planned = ModelVariants.Planned()

        var isControl: Bool { choice.bundled?.descriptor.isControl == true }
        var title: String {
            planned.variants.first?.variant.model ?? planned.variants.first?.variant.id ?? choice.id
        }

        /// Returns the model's own name for a setting, or nil if it has no such setting.
        func ownName(of setting: GivenSetting) -> String? {
            factory.settingNames.spelt(like: setting.name) ?? factory.setting(withAlias: setting.name)
        }

        /// Returns a key that is equal for a setting and its aliases.
        func key(of setting: GivenSetting) -> Spelling { Spelling(ownName(of: setting) ?? setting.name) }

        /// Decides between a setting and its aliases. The stronger source wins, and in one source the model's own name does.
        mutating func resolveAliases() {
            strongestSettings = givenSettings.grouped(by: key).compactMap { sameSetting in
                let strongest = sameSetting.filter { $0.origin == sameSetting.last?.origin }
                return strongest.last { $0.key == key(of: $0) } ?? strongest.last
            }
        }

        var settings: [GivenSetting] {
            strongestSettings.compactMap { setting in
                var ownSetting = setting
                ownSetting.name = ownName(of: setting) ?? ""
                return ownSetting.name.isEmpty ? nil : ownSetting
            }
        }
    }

    /// The variants, in the order of the models.
    private(set) var variants: [PlannedVariant] = []
    private(set) var warnings: [String] = []
    /// Options of the command line that no video is generated with.
    private(set) var unusedOptions: [GivenSetting] = []

    private let configuration: RunConfiguration
    private let setup: GeneratorSetup
    private let weights: String

    /// - Parameter weights: those of the run, for generators that name none.
    /// - Throws: `RunnerError`, and the errors of generators, with the line of the plan if there is one.
    init(_ configuration: RunConfiguration, testSet: any TestSet, weights: String, _ resolver: PlanResolver)
        throws
    {
        self.configuration = configuration
        self.weights = weights
        setup = Self.setup(for: testSet, configuration, resolver.locator)
        let testSetSettings = TestSetSettings(testSet)
        let settings = SettingResolver(configuration, testSetSettings: testSetSettings.settings)
        var models = try configuration.generators.map { try model($0, settings, resolver) }
        try requireKnownSettings(models)
        try requireComponents(in: models)
        let ofModels = try models.map(variants)
        try Limits.require(
            ofModels.reduce(0) { min($0 + $1.count, .max / 2) }, atMost: Limits.variants, "variants",
            of: "the factors", advice: "Search a coarse grid first, then a fine one around its best point.")
        for index in models.indices where !models[index].isControl {
            try plan(ofModels[index], of: &models[index])
        }
        try nameRepeatedPrograms(&models)
        let sized = models.flatMap(\.planned.variants).filter { $0.size != nil }
        for index in models.indices where models[index].isControl {
            try planControl(&models[index], beside: sized)
        }
        try requireDifferentVariants(models)
        collectVariants(of: models)
        if models.contains(where: { !$0.isControl }) { warnings = testSetSettings.warnings }
        warnings += models.flatMap(\.planned.warnings).uniqued()
        let retrained = RetrainedAblation(
            variants.joiningResumedTrainings(of: configuration.generators).separatingTrainings)
        variants = retrained.variants
        warnings += retrained.warnings
        nameUnusedSettings(of: models)
    }

    private static func setup(
        for testSet: any TestSet, _ configuration: RunConfiguration, _ locator: WeightLocator
    )
        -> GeneratorSetup
    {
        let rules = testSet.definition.protocolSettings
        let sampler = testSet.definition.sampler
        return GeneratorSetup(
            weights: .official, locator: locator,
            size: rules.width <= GeneratorSetup.demoWidth ? .demo : .full,
            format: VideoFormat(
                frames: rules.frames, width: rules.width, height: rules.height,
                framesPerSecond: rules.framesPerSecond),
            prescribed: GeneratorOptionValues([
                "preset": sampler.preset.map { .text($0) }, "steps": sampler.steps.map { .integer($0) },
                "text-guidance": sampler.textGuidance.map { .number($0) },
                "image-guidance": sampler.imageGuidance.map { .number($0) },
                "frame-stride": sampler.frameStride.map { .integer($0) },
            ]), batch: configuration.batch)
    }

    private func model(_ choice: ChosenGenerator, _ settings: SettingResolver, _ resolver: PlanResolver)
        throws
        -> Model
    {
        let strongestSettings = settings.winners(for: choice)
        let factory = try factory(for: choice, settings: strongestSettings, resolver)
        var model = Model(
            choice: choice, factory: factory, givenSettings: settings.all(for: choice),
            strongestSettings: strongestSettings)
        model.resolveAliases()
        return model
    }

    private func factory(for choice: ChosenGenerator, settings: [GivenSetting], _ resolver: PlanResolver)
        throws
        -> any ModelFactory
    {
        guard let type = choice.original else {
            return try CustomFactory(choice, settings: settings, configuration, resolver)
        }
        var bundled = BundledFactory(
            type, setup, weights: weights,
            otherWeights: SettingResolver(configuration).otherWeights(of: choice, before: weights),
            standsInForOfficial: resolver.hasStandInGenerators)
        guard choice.bundled == nil else { return bundled }
        bundled.setup.runsAuthorsCode = true
        let ownSettings = settings.filter { !bundled.settingNames.contains($0.name) }
        return ReferenceFactory(
            bundled: bundled,
            adapter: try CustomFactory(choice, settings: ownSettings, configuration, resolver))
    }

    /// An ablation applies to the models that have its components, but some model has to have each.
    private func requireComponents(in models: [Model]) throws {
        let candidates = models.filter { !$0.isControl }
        guard let rows = configuration.ablations, let first = candidates.first,
            !rows.areCovered(by: candidates.map(\.factory.components))
        else { return }
        for model in candidates.reversed() where !model.factory.components.isEmpty {
            _ = try rows.variants(of: model.factory.components)
        }
        throw RunnerError.notAblatable(generator: first.choice.id)
    }

    private func variants(of model: Model) throws -> ModelVariants {
        try ModelVariants(
            model.choice, settings: model.settings, components: model.factory.components,
            ablations: model.isControl ? nil : configuration.ablations?.limited(to: model.factory.components),
            ablationsOrigin: configuration.ablationsOrigin)
    }

    private func plan(_ variants: ModelVariants, of model: inout Model) throws {
        var factory = model.factory
        let followsTestSet = model.choice.original != nil
        model.planned = try model.choice.placing {
            try variants.plan(with: &factory) { followsTestSet ? origin(ofDefault: $0) : .standard }
        }
    }

    /// Renames plan entries whose scripts give themselves the same name, by adding their settings.
    private func nameRepeatedPrograms(_ models: inout [Model]) throws {
        let owners = Dictionary(grouping: models.flatMap(\.planned.variants), by: \.variant.id)
        for index in models.indices {
            let model = models[index]
            let settings = model.choice.settings.filter { !$0.isFactor }.map { setting in
                let text = setting.values[0].text
                let end = text.split(separator: "/").suffix(2).joined(separator: "/")
                return "\(setting.name) \(text.hasPrefix("/") ? end : text)"
            }
            guard model.choice.bundled == nil, model.choice.name == nil, !settings.isEmpty,
                model.planned.variants.contains(where: { owners[$0.variant.id, default: []].count > 1 })
            else { continue }
            models[index].choice.name = "\(model.title) (\(settings.joined(separator: ", ")))"
            try plan(variants(of: models[index]), of: &models[index])
        }
    }

    /// Returns the origin of a built-in generator's value that was not given as a setting.
    private func origin(ofDefault setting: VariantSetting) -> VariantSetting.Origin {
        if setting.name == VariantSetting.weights {
            return configuration.weights == nil ? .testSet : configuration.weightsOrigin
        }
        let prescribed = setup.prescribed.merging(setup.format?.options ?? [:]) { $1 }
        let isOfTestSet =
            prescribed[setting.name].map { VariantSetting.text(ofNumber: $0.text) } == setting.value
        return isOfTestSet ? .testSet : .standard
    }

    /// A control has the size and length of the videos beside it, so that its scores compare with theirs.
    private func planControl(_ model: inout Model, beside others: [PlannedVariant]) throws {
        let formats = others.compactMap(\.videoFormat).uniqued()
        guard !formats.isEmpty else { return try plan(variants(of: model), of: &model) }
        var planned = ModelVariants.Planned()
        for format in formats {
            var sized = model
            let inherited = format.options.map { name, value in
                let origin = others.first?.variant.settings?.first { $0.name == name }?.origin
                return GivenSetting(name, .init(value), origin: origin ?? .standard)
            }
            sized.strongestSettings =
                (inherited
                + model.strongestSettings.filter { $0.origin == .model || $0.name == ImageFit.option })
                .grouped(by: \.key)
                .compactMap(\.last)
            if formats.count > 1 {
                let rate = VariantSetting.text(ofNumber: "\(format.framesPerSecond)")
                let form = "\(format.width)×\(format.height), \(format.frames) frames, \(rate) fps"
                sized.choice.name = "\(model.choice.name ?? model.choice.id) (\(form))"
            }
            try plan(variants(of: sized), of: &sized)
            planned.variants += sized.planned.variants
        }
        planned.variants = planned.variants.uniqued(by: \.variant.generator)
        model.planned = planned
    }

    /// The variants of one model share their networks with no other model.
    private mutating func collectVariants(of models: [Model]) {
        for model in models {
            let firstUnusedNumber = variants.compactMap(\.model).max().map { $0 + 1 } ?? 0
            variants += model.planned.variants.map { planned in
                var planned = planned
                planned.model = planned.model.map { firstUnusedNumber + $0 }
                return planned
            }
        }
    }
}

// Checks for settings that cannot take effect.
extension VariantPlanner {
    /// Throws for a setting that no model has, which is probably misspelt. The command line's options of built-in generators
    /// are exempt.
    private func requireKnownSettings(_ models: [Model]) throws {
        let bundled = models.first { $0.choice.bundled != nil && !$0.isControl }
        let givenSettings =
            models.flatMap(\.givenSettings) + configuration.settings.filter(\.isForCustomModels)
        let ofPrograms = configuration.workerOptions.keys.sorted()
        for setting in givenSettings where !models.contains(where: { $0.takes(setting) }) {
            if [VariantSetting.weights, VariantSetting.negativePrompt].contains(setting.name) { continue }
            if setting.isForCustomModels { throw unknownProgramOption(setting.name, models) }
            if setting.isFactor || setting.origin != .commandLine {
                let known = models.flatMap(\.factory.settingNames).uniqued().sorted()
                let near = NearestNames.nearest(to: setting.name, in: known).map { "“\($0)”" }
                let isListedInHelp =
                    known.count > NearestNames.longestList && models.allSatisfy { $0.choice.bundled != nil }
                let all =
                    isListedInHelp
                    ? "`i2vbench sweep --help-hidden` lists them."
                    : "There are: \(known.joined(separator: ", "))."
                throw setting.error(
                    expected:
                        "a setting of \(models.map(\.choice.id.fileName).uniqued().joined(separator: " or "))",
                    found: setting.name,
                    advice: near.isEmpty
                        ? all : "Did you mean \(near.joined(separator: " or "))?")
            }
            if let bundled {
                try GeneratorRegistry.check([setting.name: setting.values[0].parsed], for: bundled.choice.id)
            }
            // Only `--generator-option` can give a name that no bundled model has, so it is misspelt.
            let isUsual = GeneratorRegistry.all.contains { $0.settingName(like: setting.name) != nil }
            if !isUsual { throw unknownProgramOption(setting.name, models) }
        }
        if let option = ofPrograms.first, models.allSatisfy({ $0.choice.bundled != nil }) {
            throw unknownProgramOption(option, models)
        }
    }

    private func unknownProgramOption(_ name: String, _ models: [Model]) -> RunnerError {
        let known = models.filter { $0.choice.bundled == nil }.flatMap(\.factory.settingNames)
            .filter { $0 != VariantSetting.negativePrompt }.uniqued().sorted()
        return .option(
            "--generator-option",
            expected: known.isEmpty
                ? "a program under --model that has options" : "one of \(known.joined(separator: ", "))",
            found: name, advice: "Options of bundled models have names of their own, such as --steps.")
    }

    /// Throws if two variants with different names would generate the same videos. Two checkpoints may: a training repeats its
    /// last one as the final model, and whether a copy gets the parts of its original depends on the options.
    private func requireDifferentVariants(_ models: [Model]) throws {
        var earlier: [GeneratorIdentity?: Variant] = [:]
        for model in models {
            // Models of a command line or a program may be the same; those of a plan, and the variants of one, may not.
            if model.choice.place == nil { earlier = [:] }
            for variant in model.planned.variants.map(\.variant) {
                guard let same = earlier.updateValue(variant, forKey: variant.generator) else { continue }
                let checkpoints = [variant, same].compactMap(\.weightsSetting).filter { $0.checkpoint != nil }
                if Set(checkpoints.map(\.value)).count == 2 { continue }
                let text =
                    "“\(variant.id)” and “\(same.id)” are identical: same options and weights; change or remove one"
                guard let place = model.choice.place else {
                    throw RunnerError.option(
                        "--vary", expected: "values that differ", found: variant.id, advice: text + ".")
                }
                throw RunnerError.plan(
                    file: place.file, problems: [PlanFileProblem(line: place.line, "models: \(text)")])
            }
        }
    }

    private mutating func nameUnusedSettings(of all: [Model]) {
        // Controls ignore sampler options by design. That gets a warning only if the plan has nothing but controls.
        let models = all.allSatisfy(\.isControl) ? all : all.filter { !$0.isControl }
        let offers = models.flatMap { model in model.givenSettings.map { (model: model, setting: $0) } }
        for sameSetting in offers.grouped(by: { [$0.setting.key, Spelling($0.setting.words)] }) {
            let setting = sameSetting[0].setting
            let reasons = sameSetting.compactMap { offer in
                offer.model.reasonToIgnore(offer.setting).map { (title: offer.model.title, reason: $0) }
            }
            let isUnused = reasons.count == sameSetting.count
            if isUnused, setting.origin == .commandLine, !setting.isFactor { unusedOptions.append(setting) }
            // A plan's common value is a default that single models may override. That gets a warning only if no model uses the
            // value.
            let isDefault = !isUnused && !setting.isFactor && setting.origin != .commandLine
            for group in reasons.grouped(by: \.reason) {
                if case .replaced(let origin) = group[0].reason, isDefault || origin == .commandLine {
                    continue
                }
                let titles = group.map { "“\($0.title)”" }.uniqued().joined(separator: ", ")
                warnings.append("\(setting.words) has no effect on \(titles): \(group[0].reason.text)")
            }
        }
    }
}

/// Why a model does not run with a value that it was given.
private enum IgnoredSetting: Hashable {
    case unknown
    case replaced(by: VariantSetting.Origin)
    case aliasOf(String)
    case inapplicable

    var text: String {
        switch self {
        case .unknown: "it has no such setting"
        case .replaced(.model): "the model sets its own value"
        case .replaced(.testSet): "the test set sets its own value"
        case .replaced(let origin): "the \(origin.rawValue) sets its own value"
        case .aliasOf(let name): "\(name) is given too"
        case .inapplicable: "it does not apply with the other settings"
        }
    }
}

extension VariantPlanner.Model {
    fileprivate func takes(_ setting: GivenSetting) -> Bool {
        givenSettings.contains { $0.key == setting.key } && ownName(of: setting) != nil
    }

    fileprivate func reasonToIgnore(_ setting: GivenSetting) -> IgnoredSetting? {
        guard let name = ownName(of: setting) else { return .unknown }
        // Weights that a checkpoint replaces still supply the parts that it lacks.
        let hasLoneUNet = planned.variants.contains {
            $0.variant.weightsSetting?.checkpoint?.otherParts.isEmpty == false
        }
        if name == VariantSetting.weights, !setting.isFactor, hasLoneUNet { return nil }
        if let winner = strongestSettings.first(where: { key(of: $0) == key(of: setting) }),
            winner.values != setting.values
        {
            return winner.key != setting.key && winner.origin == setting.origin
                ? .aliasOf(name) : .replaced(by: winner.origin)
        }
        guard planned.unused.contains(name) else { return nil }
        return choice.original == nil ? .unknown : .inapplicable
    }
}

extension VideoFormat {
    /// The options that ask a bundled generator for this format.
    fileprivate var options: GeneratorOptionValues {
        [
            "frames": .integer(frames), "width": .integer(width), "height": .integer(height),
            "fps": .number(framesPerSecond),
        ]
    }
}
