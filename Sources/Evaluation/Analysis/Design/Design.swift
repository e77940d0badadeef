/// Something that an experiment varies: a setting, a component of the generator, the training step, or the model.
package struct Factor: Sendable, Hashable {
    package enum Kind: String, Sendable, Codable { case model, component, setting, checkpoint }

    package struct Level: Sendable, Hashable {
        package var name: String
        /// Its position on an axis; nil for a level that is no number.
        package var number: Double?
    }

    package var name: String
    package var kind: Kind
    /// The levels, in numeric order if the factor is ordered, and otherwise in the order of the variants. A component has on,
    /// then off.
    package var levels: [Level]

    package init(name: String, kind: Kind, levels: [Level]) {
        self.name = name
        self.kind = kind
        self.levels = levels
    }

    /// Whether all levels are numbers. The final checkpoint of a training may lack a number, and comes last.
    package var isOrdered: Bool {
        let numbered = kind == .checkpoint && levels.count > 1 ? levels.dropLast() : levels[...]
        return numbered.allSatisfy { $0.number != nil }
    }

    package static let modelName = "model"
}

/// The design of an experiment: the factors in which its variants differ. Tables, charts and planned comparisons follow from
/// it.
///
/// For example, variants that differ in `steps` (10, 50) and in whether FrameInit is on have two factors with two levels each.
/// A factor that is switched on and off is a component. A `Step` is a planned comparison of two variants that differ in one
/// factor. A `Selection` is the user's choice of the variants that a table shows, and of other names for them.
///
/// The design reads what runs have recorded: the model and the settings of each variant.
package struct Design: Sendable {
    /// A variant with its level in each factor.
    package struct DesignedVariant: Sendable {
        /// Id of the variant.
        package var id: String
        package var model: String
        /// The levels by factor name. A factor is missing if the model does not have it, or if it has no effect in this
        /// variant.
        package var levels: [String: String]
        /// Its values of the settings that only other models vary.
        package var fixed: [String: String] = [:]

        package func lacks(_ component: String) -> Bool { ComponentLevel.isOff(levels[component]) }
    }

    /// The variants that compete, in the order of the tables.
    package private(set) var variants: [DesignedVariant]
    /// The factors. The model comes first if there are several models and other factors too; then settings, then components.
    package private(set) var factors: [Factor]
    /// The planned comparisons, by model and factor.
    package private(set) var steps: [Step] = []
    /// The planned comparisons in groups: one for each factor, and one for all components of an ablation.
    package private(set) var families: [[Step]] = []
    /// Every set of variants that has all combinations of two to five components.
    package private(set) var factorials: [Factorial] = []
    /// The names that a selection gives to factors.
    package private(set) var titles: [String: String] = [:]
    /// The names of the factors that a selection gives no column.
    package private(set) var hiddenFactors: Set<String> = []
    private var indicesByID: [String: Int]
    /// Ids of the variants that take part in a planned comparison.
    private var compared: Set<String> = []
    private var stepsByPair: [Comparisons.Pair: Step] = [:]

    package init(_ allVariants: [Variant]) {
        let competing = allVariants.filter(\.competes)
        let reading = LevelReading(competing)
        variants = reading.variants
        factors = reading.factors
        indicesByID = Dictionary(variants.enumerated().map { ($1.id, $0) }) { first, _ in first }
        factorials = Factorial.all(of: variants, allVariants: competing, components: factors.components)
        families = PlannedComparisons(variants, factors, factorials: factorials).families
        steps = Array(families.joined())
        compared = Set(steps.flatMap { [$0.baseline, $0.variant] })
        stepsByPair = Dictionary(steps.map { (Comparisons.Pair($0), $0) }) { first, _ in first }
    }

    /// The selected variants with their levels, and the comparisons that the whole design plans among them.
    package func showing(_ selection: Selection) -> Design {
        var design = self
        design.titles = selection.names.factors
        design.hiddenFactors.formUnion(selection.hiddenFactors)
        design.variants = selection.chosen(variants, by: \.id).map { variant in
            var renamed = variant
            // A model without levels is its only variant.
            let ownName = variant.levels.isEmpty ? selection.names.variants[variant.id] : nil
            renamed.model = ownName ?? selection.names.models[variant.model] ?? variant.model
            for factor in selection.names.levels.keys {
                renamed.levels[factor] = variant.levels[factor].map {
                    selection.names.title(ofLevel: $0, of: factor)
                }
                renamed.fixed[factor] = variant.fixed[factor].map {
                    selection.names.title(ofLevel: $0, of: factor)
                }
            }
            return renamed
        }
        design.indicesByID = Dictionary(design.variants.enumerated().map { ($1.id, $0) }) { first, _ in first
        }
        for (index, factor) in factors.enumerated() {
            let used = design.variants.compactMap { design.level(of: $0.id, in: factor) }.uniqued()
            let levels = factor.levels.map {
                Factor.Level(
                    name: selection.names.title(ofLevel: $0.name, of: factor.name), number: $0.number)
            }
            design.factors[index].levels =
                factor.kind == .model
                ? used.map { Factor.Level(name: $0) } : levels.filter { used.contains($0.name) }
        }
        design.factors.removeAll(where: \.levels.isEmpty)
        design.families = families.map {
            $0.filter { selection.shows($0.baseline) && selection.shows($0.variant) }
        }
        design.steps = Array(design.families.joined())
        return design
    }

    /// The planned comparison of two variants in this direction, if there is one.
    package func step(from baseline: String, to variant: String) -> Step? {
        stepsByPair[Comparisons.Pair(variantID: variant, baseline: baseline)]
    }

    package func variant(_ id: String) -> DesignedVariant? { indicesByID[id].map { variants[$0] } }

    /// The level of a variant in a factor; nil if it has none.
    package func level(of id: String, in factor: Factor) -> String? {
        variant(id).flatMap { factor.kind == .model ? $0.model : $0.levels[factor.name] }
    }

    /// The level, or the value at which the variant's model holds the factor fixed.
    package func printedLevel(of id: String, in factor: Factor) -> String? {
        level(of: id, in: factor) ?? variant(id)?.fixed[factor.name]
    }

    /// For an experiment that ablates one model and also compares it with others, its rivals: the variant of that model with all
    /// components. It is nil unless there are other models and no setting varies.
    package var fullModelAmongRivals: DesignedVariant? {
        let components = factors.filter { $0.kind == .component }.map(\.name)
        let ablated = variants.filter { components.contains(where: $0.lacks) }.map(\.model).uniqued()
        guard ablated.count == 1, variedSettings.isEmpty, variants.contains(where: { $0.model != ablated[0] })
        else { return nil }
        return variants.first { $0.model == ablated[0] && !components.contains(where: $0.lacks) }
    }

    /// Whether it is another variant of the model of `fullModelAmongRivals`.
    package func isAblationAmongRivals(_ id: String) -> Bool {
        guard let full = fullModelAmongRivals else { return false }
        return id != full.id && variant(id)?.model == full.model
    }

    /// Whether a variant belongs to a model with varied components. If no model has any, all variants count.
    package func isInAblation(_ id: String) -> Bool {
        let components = factors.components
        let ablatedModels = variants.filter { components.contains(where: $0.lacks) }.map(\.model)
        return ablatedModels.isEmpty || ablatedModels.contains { $0 == variant(id)?.model }
    }

    /// The settings and training steps that have several levels.
    package var variedSettings: [Factor] {
        factors.filter { [.setting, .checkpoint].contains($0.kind) && $0.levels.count > 1 }
    }

    /// Whether each of these variants takes part in a planned comparison.
    package func covers(_ variantIDs: [String]) -> Bool { variantIDs.allSatisfy(compared.contains) }

    /// Whether reports test all pairs of variants, besides the planned ones. Otherwise they test the best against the rest.
    ///
    /// The pairs of more than 45 variants are so many that none could be significant after the correction. Along an ordered
    /// factor they say little that neighbours do not, so only small designs get them.
    package var testsAllPairs: Bool {
        let mostVariants = variedSettings.contains(where: \.isOrdered) ? 8 : 45
        return variants.count <= mostVariants
    }
}

extension [Factor] {
    /// The names of the factors that are components.
    package var components: [String] { filter { $0.kind == .component }.map(\.name) }
}

/// The variants of a full factorial design: one for every way to switch some components on and off, so 8 for 3 components.
package struct Factorial: Sendable {
    /// Name of the variant that has all components.
    package var title: String
    var model: String
    /// The ways to choose at least one component: single ones, then pairs, and so on.
    package var combinations: [[String]]
    /// Ids of the variants, by the components that they lack.
    package var variants: [[String]: String]

    package var components: [String] { combinations.last ?? [] }

    fileprivate static func all(
        of variants: [Design.DesignedVariant], allVariants: [Variant], components: [String]
    )
        -> [Factorial]
    {
        guard components.count >= 2 else { return [] }
        // The variants of a group have the same model and settings, and differ only in their components.
        let groups = variants.indices.grouped { index in
            let others = variants[index].levels.filter { !components.contains($0.key) }
            return others.merging([Factor.modelName: variants[index].model]) { $1 }
        }
        return groups.compactMap { group in
            let first = variants[group[0]]
            let varied = components.filter { first.levels[$0] != nil }
            let indexByLackedComponents = Dictionary(group.map { (varied.filter(variants[$0].lacks), $0) }) {
                first, _ in first
            }
            guard (2...ModelComponent.mostInFactorial).contains(varied.count),
                indexByLackedComponents.count == 1 << varied.count, let full = indexByLackedComponents[[]]
            else { return nil }
            return Factorial(
                title: allVariants[full].title, model: first.model,
                combinations: varied.combinations,
                variants: indexByLackedComponents.mapValues { variants[$0].id })
        }
    }
}

/// Collects the model and the levels of each variant.
private struct LevelReading {
    private struct Entry {
        /// Position in `variants`.
        var variant: Int
        var setting: VariantSetting
    }

    private(set) var variants: [Design.DesignedVariant] = []
    private var kinds: [String: Factor.Kind] = [:]
    /// The names of the factors, in the order of their first occurrence.
    private var names: [String] = []

    init(_ allVariants: [Variant]) {
        variants = allVariants.map { Design.DesignedVariant(id: $0.id, model: $0.modelName, levels: [:]) }
        let entries = allVariants.indices.flatMap { index in
            allVariants[index].factorSettings.map { Entry(variant: index, setting: $0) }
        }
        for entry in entries where entry.setting.level != nil { add(entry) }
        // A setting without a level is a factor of the models in which it varies.
        for modelEntries in entries.grouped(by: { variants[$0.variant].model }) {
            for group in modelEntries.grouped(by: \.setting.name)
            where Set(group.map(\.setting.value)).count > 1 {
                for entry in group where entry.setting.level == nil { add(entry) }
            }
        }
        // A report of several runs may have the same model with the same levels twice. The second counts as a model of its own.
        var seen: Set<[String: String]> = []
        for index in variants.indices {
            let key = variants[index].levels.merging([Factor.modelName: variants[index].model]) { $1 }
            if !seen.insert(key).inserted { variants[index].model = allVariants[index].title }
        }
        addFixedValues(of: allVariants)
    }

    private mutating func addFixedValues(of allVariants: [Variant]) {
        for indices in variants.indices.grouped(by: { variants[$0].model }) {
            // Where a model varies a setting, a variant without a level is one in which it has no effect.
            let varied = Set(indices.flatMap { variants[$0].levels.keys })
            for index in indices {
                for setting in allVariants[index].settings ?? [] {
                    let name = Self.factorName(of: setting)
                    guard kinds[name] == .setting, !varied.contains(name) else { continue }
                    // As in levels, a path goes by its last part.
                    variants[index].fixed[name] = setting.value.split(separator: "/").last.map(String.init)
                }
            }
        }
    }

    /// A custom model may have an option that is called like the factor of models.
    private static func factorName(of setting: VariantSetting) -> String {
        setting.name == Factor.modelName ? "model option" : setting.name
    }

    private mutating func add(_ entry: Entry) {
        let setting = entry.setting
        let name = Self.factorName(of: setting)
        let kind = setting.kind.flatMap { Factor.Kind(rawValue: $0.rawValue) } ?? .setting
        if kinds.updateValue(kind, forKey: name) == nil { names.append(name) }
        variants[entry.variant].levels[name] = setting.level ?? setting.value
    }

    private func levels(of name: String) -> [String] { variants.compactMap { $0.levels[name] }.uniqued() }

    /// The factor of the generator's weights; nil unless its levels are several steps of training.
    private var sweptCheckpoints: Factor? {
        let names = levels(of: VariantSetting.weights)
        let steps = names.compactMap(VariantSetting.position(ofCheckpoint:))
        guard names.count > 1, Set(steps).count == names.count else { return nil }
        let levels = zip(steps, names).sorted { $0.0 < $1.0 }.map { step, name in
            Factor.Level(name: name, number: step.isFinite ? step : nil)
        }
        return Factor(name: VariantSetting.weights, kind: .checkpoint, levels: levels)
    }

    var factors: [Factor] {
        let settings = names.filter { kinds[$0] != .component }.map { name -> Factor in
            if name == VariantSetting.weights, let checkpoints = sweptCheckpoints { return checkpoints }
            let levels = levels(of: name).map {
                Factor.Level(name: $0, number: VariantSetting.position(of: $0))
            }
            var factor = Factor(name: name, kind: kinds[name] ?? .setting, levels: levels)
            if factor.isOrdered, Set(levels.map(\.number)).count == levels.count {
                factor.levels.sort { $0.number ?? 0 < $1.number ?? 0 }
            } else {
                // Checkpoints of two training runs have no common order.
                factor.levels = levels.map { Factor.Level(name: $0.name) }
            }
            return factor
        }
        let components = names.filter { kinds[$0] == .component }.inOrderOfComponents.map { name in
            let levels = levels(of: name)
            let onFirst = levels.filter { !ComponentLevel.isOff($0) } + levels.filter(ComponentLevel.isOff)
            return Factor(name: name, kind: .component, levels: onFirst.map { Factor.Level(name: $0) })
        }
        let models = variants.map(\.model).uniqued()
        let model = Factor(
            name: Factor.modelName, kind: .model, levels: models.map { Factor.Level(name: $0) })
        return (models.count > 1 && !names.isEmpty ? [model] : []) + settings + components
    }
}

extension Design.DesignedVariant {
    /// Sorts the full model first, then the variants that lack one component, and so on.
    func rank(amongComponents components: [String]) -> [Int] {
        let absent = components.indices.filter { lacks(components[$0]) }
        return [absent.count] + absent
    }
}

extension Array {
    /// Returns the array with checkpoints and variants of finished videos sorted by their levels, whatever the order of their
    /// folders. Other elements keep their positions.
    package func inOrderOfLevels(_ planned: (Element) -> Variant) -> [Element] {
        let variants = map(planned)
        let indicesToSort = indices.filter { variants[$0].settings?.contains { $0.kind != nil } == true }
        let reading = LevelReading(indicesToSort.map { variants[$0] })
        let factors = reading.factors
        let settings = factors.filter { $0.kind == .setting || $0.kind == .checkpoint }
        let positions = settings.map { Dictionary(uniqueKeysWithValues: zip($0.levels.map(\.name), 0...)) }
        // The sort key of a variant: the position of its level in each setting, then the components that it lacks. A variant
        // without a level comes last.
        let ranks = reading.variants.map { variant in
            let levels = zip(settings, positions).map { factor, positionByLevel in
                positionByLevel[variant.levels[factor.name] ?? ""] ?? .max
            }
            return levels + variant.rank(amongComponents: factors.components)
        }

        // The variants of each model are sorted among the positions that they occupy. `indices` count within `indicesToSort`.
        var ordered = self
        for indices in indicesToSort.indices.grouped(by: { reading.variants[$0].model }) {
            let sorted = indices.sorted { ranks[$0].lexicographicallyPrecedes(ranks[$1]) }
            for (position, index) in zip(indices, sorted) {
                ordered[indicesToSort[position]] = self[indicesToSort[index]]
            }
        }
        return ordered
    }
}

/// A factor with the variants of each level, as `report.json` has it.
package struct FactorRecord: Sendable, Codable, Equatable {
    package struct Level: Sendable, Codable, Equatable {
        package var level: String
        package var number: Double?
        package var variants: [String]
    }

    package var name: String
    package var kind: Factor.Kind
    package var isOrdered: Bool
    package var levels: [Level]
}

extension Design {
    package var records: [FactorRecord] {
        factors.map { factor in
            let idsByLevel = Dictionary(grouping: variants.map(\.id)) { level(of: $0, in: factor) }
            return FactorRecord(
                name: factor.name, kind: factor.kind, isOrdered: factor.isOrdered,
                levels: factor.levels.map {
                    .init(level: $0.name, number: $0.number, variants: idsByLevel[$0.name] ?? [])
                })
        }
    }
}

extension Design {
    /// Returns the design with the display names of built-in models. A model keeps its name if only some of its variants are
    /// built in.
    package func withShownNames(of allVariants: [Variant]) -> Design {
        var selection = Selection()
        for group in variants.grouped(by: \.model) {
            let model = group[0].model
            let ids = Set(group.map(\.id))
            let names = Set(allVariants.filter { ids.contains($0.id) }.map { $0.shown(model) })
            if names.count == 1, !names.contains(model) { selection.names.models[model] = names.first }
        }
        guard !selection.names.models.isEmpty else { return self }
        selection.names.factors = titles
        return showing(selection)
    }
}
