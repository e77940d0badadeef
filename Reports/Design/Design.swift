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
    /// In numeric order if the factor is ordered, otherwise in the order of the variants. A component is on, then off.
    package var levels: [Level]

    package var isOrdered: Bool { levels.allSatisfy { $0.number != nil } }

    package static let modelName = "model"
}

/// What the systems of a report differ in. Tables, charts and the planned comparisons follow from it.
///
/// Runs record the levels of the settings that they vary. Other factors are read from the systems: components from their
/// toggles, τ and D₀ from their grid points, and training steps from names such as `step_1000`.
package struct Design: Sendable {
    package struct Variant: Sendable {
        /// Id of the system.
        package var id: String
        package var model: String
        /// By the name of the factor. A factor is missing if the model does not have it, or if it has no effect in this variant.
        package var levels: [String: String]
    }

    /// The systems that compete, in the order of the tables.
    package let variants: [Variant]
    /// The model first, if there are several beside other factors; then settings, then components.
    package let factors: [Factor]
    /// The planned comparisons, by model and factor.
    package private(set) var steps: [Step] = []
    /// The same, divided into the groups that are corrected together in each metric.
    package private(set) var families: [[Step]] = []
    /// Every set of eight variants that has all combinations of the three components.
    private(set) var factorials: [Factorial] = []
    private let places: [String: Int]
    /// Ids of the variants that take part in a planned comparison.
    private var compared: Set<String> = []
    private var stepsByPair: [Comparisons.Pair: Step] = [:]

    package init(_ systems: [System]) {
        let competing = systems.filter(\.competes)
        let reading = LevelReading(competing)
        variants = reading.variants
        factors = reading.factors
        places = Dictionary(variants.enumerated().map { ($1.id, $0) }) { first, _ in first }
        factorials = Factorial.all(of: variants, systems: competing)
        families = PlannedComparisons(variants, factors, factorials: factorials).families
        steps = Array(families.joined())
        compared = Set(steps.flatMap { [$0.baseline, $0.variant] })
        stepsByPair = Dictionary(steps.map { (Comparisons.Pair($0), $0) }) { first, _ in first }
    }

    /// The planned comparison of two variants in this direction, if there is one.
    func step(from baseline: String, to variant: String) -> Step? {
        stepsByPair[Comparisons.Pair(system: variant, baseline: baseline)]
    }

    package func variant(_ id: String) -> Variant? { places[id].map { variants[$0] } }

    /// The level of a system in a factor; nil if it has none.
    package func level(of id: String, in factor: Factor) -> String? {
        variant(id).flatMap { factor.kind == .model ? $0.model : $0.levels[factor.name] }
    }

    /// The settings and training steps that have several levels.
    package var variedSettings: [Factor] {
        factors.filter { [.setting, .checkpoint].contains($0.kind) && $0.levels.count > 1 }
    }

    /// Whether each of these systems takes part in a planned comparison.
    func covers(_ systems: [String]) -> Bool { systems.allSatisfy(compared.contains) }

    /// Whether reports test all pairs of variants, besides the planned ones. Otherwise they test the best against the rest.
    ///
    /// The pairs of more than 45 variants are so many that none could be significant after the correction. Along an ordered
    /// factor they say little that neighbours do not, so only small designs get them.
    package var testsAllPairs: Bool {
        variants.count <= (variedSettings.contains(where: \.isOrdered) ? 8 : 45)
    }
}

/// The variants of a 2×2×2 design.
struct Factorial: Sendable {
    /// Name of the variant that has all components.
    var title: String
    var model: String
    /// Ids of the variants.
    var variants: [Ablation: String]

    fileprivate static func all(of variants: [Design.Variant], systems: [System]) -> [Factorial] {
        let components = Ablation.Component.allCases.map(\.rawValue)
        let ablated = zip(variants, systems).filter { $1.toggles != nil }
        return ablated.grouped { variant, _ in
            variant.levels.filter { !components.contains($0.key) }.merging([Factor.modelName: variant.model])
            { $1 }
        }.compactMap { alike in
            let rows = Dictionary(alike.compactMap { _, system in system.toggles.map { ($0, system) } }) {
                first, _ in first
            }
            guard rows.count == Ablation.factorialRows.count, let full = rows[Ablation()] else { return nil }
            return Factorial(title: full.title, model: alike[0].0.model, variants: rows.mapValues(\.id))
        }
    }
}

/// Finds the model and the levels of each system.
private struct LevelReading {
    private(set) var variants: [Design.Variant] = []
    private var kinds: [String: Factor.Kind] = [:]
    /// Of the factors, as they were met.
    private var names: [String] = []

    private static let fewestCheckpoints = 3

    init(_ systems: [System]) {
        let firstModel = systems.first { $0.toggles == Ablation() }?.title ?? ""
        variants = systems.map { system in
            Design.Variant(id: system.id, model: Self.model(of: system) ?? firstModel, levels: [:])
        }
        readCheckpoints()
        for (index, system) in systems.enumerated() { readSettings(of: system, at: index) }
        for group in variants.indices.grouped(by: { variants[$0].model }) {
            readComponents(of: group.map { (index: $0, system: systems[$0]) })
        }
        // Runs that are joined may have the same variant twice. The second is a model of its own.
        var seen: Set<[String: String]> = []
        for index in variants.indices {
            let key = variants[index].levels.merging([Factor.modelName: variants[index].model]) { $1 }
            if !seen.insert(key).inserted { variants[index].model = systems[index].title }
        }
    }

    /// nil for a variant that is called by what it lacks alone.
    private static func model(of system: System) -> String? {
        if let model = system.model { return model }
        if system.gridPoint != nil { return "FrameInit grid" }
        guard system.toggles != nil, system.title.contains("w/o") else { return system.title }
        // The title of a variant is that of its model with `w/o …` inserted, or that label alone.
        let label = #/ ?w/o (?:(?:FrameInit|T\.Cond\.?|S\.Cond\.?)(?:, | & )?)+/#
        let name = system.title.replacing(label, with: "")
        return name.isEmpty ? nil : name
    }

    private mutating func set(_ name: String, _ kind: Factor.Kind, to level: String, at index: Int) {
        if kinds.updateValue(kind, forKey: name) == nil { names.append(name) }
        variants[index].levels[name] = level
    }

    /// Models whose names differ only in a training step are one model with that factor.
    private mutating func readCheckpoints() {
        let models = variants.indices.grouped { variants[$0].model }
        let named = models.compactMap { indices in
            CheckpointName(variants[indices[0]].model).map { (name: $0, indices: indices) }
        }
        for series in named.grouped(by: \.name.pattern)
        where series.count >= Self.fewestCheckpoints && Set(series.map(\.name.step)).count == series.count {
            for (name, indices) in series {
                for index in indices {
                    variants[index].model = name.pattern
                    set(name.isEpoch ? "epoch" : "step", .checkpoint, to: "\(name.step)", at: index)
                }
            }
        }
    }

    private mutating func readSettings(of system: System, at index: Int) {
        if let steps = system.gridPoint?.steps, let stop = system.gridPoint?.stopFrequency {
            set(VariantSetting.noiseStep, .setting, to: "\(steps)", at: index)
            set(VariantSetting.stopFrequency, .setting, to: NumberFormat.short(stop), at: index)
        }
        for setting in system.settings ?? [] where Ablation.Component(rawValue: setting.name) == nil {
            // A custom model may have an option that is called like the factor of models.
            let name = setting.name == Factor.modelName ? "model option" : setting.name
            if let level = setting.level { set(name, .setting, to: level, at: index) }
        }
    }

    /// A component is a factor of a model if some of its variants have it and others do not.
    private mutating func readComponents(of members: [(index: Int, system: System)]) {
        let toggles = members.map { _, system in
            system.toggles ?? system.gridPoint.map { Ablation(frameInit: $0.steps != nil) }
        }
        for component in Ablation.Component.allCases {
            let states = toggles.map { $0?[component] }
            guard states.contains(true), states.contains(false) else { continue }
            for case (let member, let isOn?) in zip(members, states) {
                set(component.rawValue, .component, to: Ablation.level(isOn: isOn), at: member.index)
            }
        }
    }

    var factors: [Factor] {
        let settings = names.filter { kinds[$0] != .component }.map { name in
            let levels = variants.compactMap { $0.levels[name] }.uniqued().map {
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
        let components = Ablation.Component.allCases.filter { kinds[$0.rawValue] == .component }.map {
            component in
            Factor(
                name: component.rawValue, kind: .component,
                levels: [true, false].map { Factor.Level(name: Ablation.level(isOn: $0)) })
        }
        let models = variants.map(\.model).uniqued()
        let model = Factor(
            name: Factor.modelName, kind: .model, levels: models.map { Factor.Level(name: $0) })
        return (models.count > 1 && !names.isEmpty ? [model] : []) + settings + components
    }
}

extension Array {
    /// The same with the checkpoints of each training run in numeric order. Other elements keep their places.
    package func withCheckpointsInOrder(_ system: (Element) -> System) -> [Element] {
        let variants = LevelReading(map(system)).variants
        func step(_ index: Int) -> Int? {
            (variants[index].levels["step"] ?? variants[index].levels["epoch"]).flatMap { Int($0) }
        }
        var ordered = self
        for series in indices.filter({ step($0) != nil }).grouped(by: { variants[$0].model }) {
            for (place, index) in zip(series, series.sorted { step($0) ?? 0 < step($1) ?? 0 }) {
                ordered[place] = self[index]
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
            let members = Dictionary(grouping: variants.map(\.id)) { level(of: $0, in: factor) }
            return FactorRecord(
                name: factor.name, kind: factor.kind, isOrdered: factor.isOrdered,
                levels: factor.levels.map {
                    .init(level: $0.name, number: $0.number, variants: members[$0.name] ?? [])
                })
        }
    }
}
