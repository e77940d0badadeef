extension Ablation {
    /// One of the three switches.
    package enum Component: String, Sendable, Codable, CaseIterable {
        case frameInit = "FrameInit"
        case temporalConditioning = "T.Cond"
        case spatialConditioning = "S.Cond"
    }

    package subscript(component: Component) -> Bool {
        get {
            switch component {
            case .frameInit: frameInit
            case .temporalConditioning: temporalConditioning
            case .spatialConditioning: spatialConditioning
            }
        }
        set {
            switch component {
            case .frameInit: frameInit = newValue
            case .temporalConditioning: temporalConditioning = newValue
            case .spatialConditioning: spatialConditioning = newValue
            }
        }
    }

    /// The seven ways to choose at least one component: single ones, pairs, then all three.
    static let combinations: [[Component]] = [
        [.frameInit], [.temporalConditioning], [.spatialConditioning],
        [.frameInit, .temporalConditioning], [.frameInit, .spatialConditioning],
        [.temporalConditioning, .spatialConditioning], Component.allCases,
    ]

    /// The eight variants of the full 2×2×2 design, the full model first.
    package static let factorialRows = ([[]] + combinations).map { removed in
        removed.reduce(into: Ablation()) { $0[$1] = false }
    }
}

/// The variants of one model, and the planned contrasts between them.
package struct AblationDesign: Sendable {
    /// Two variants that differ in exactly one component.
    package struct Step: Sendable, Hashable {
        package var component: Ablation.Component
        /// Ids of the variants.
        package var with: String
        package var without: String
    }

    /// Name of the full model.
    package let model: String
    /// Ids of the variants.
    let variants: [Ablation: String]
    /// By component, then from the full model downwards.
    package let steps: [Step]

    /// The design of every model that has at least one contrast.
    package static func all(in systems: [System]) -> [AblationDesign] {
        let variants = systems.filter { $0.toggles != nil && $0.isReal != true }
        let firstModel = variants.first { $0.toggles == Ablation() }?.title ?? ""
        func model(of system: System) -> String {
            // The title of a variant is that of its model with `w/o …` inserted, or that label alone.
            let label = #/ ?w/o (?:(?:FrameInit|T\.Cond\.?|S\.Cond\.?)(?:, | & )?)+/#
            let name = system.title.replacing(label, with: "")
            return name.isEmpty ? firstModel : name
        }
        return variants.grouped(by: model).map { AblationDesign(model: model(of: $0[0]), $0) }
            .filter { !$0.steps.isEmpty }
    }

    private init(model: String, _ systems: [System]) {
        let entries = systems.compactMap { system in system.toggles.map { ($0, system.id) } }
        let variants = Dictionary(entries) { first, _ in first }
        self.model = model
        self.variants = variants
        steps = Ablation.Component.allCases.flatMap { component in
            Ablation.factorialRows.filter { $0[component] }.compactMap { row -> Step? in
                var reduced = row
                reduced[component] = false
                guard let with = variants[row], let without = variants[reduced] else { return nil }
                return Step(component: component, with: with, without: without)
            }
        }
    }

    /// Whether all eight variants are there.
    package var isFactorial: Bool { variants.count == Ablation.factorialRows.count }

    /// Whether each of these systems takes part in a contrast.
    func covers(_ systems: [String]) -> Bool {
        systems.allSatisfy { system in steps.contains { $0.with == system || $0.without == system } }
    }

    /// The contrasts that are corrected together in each metric.
    ///
    /// In the factorial design the main effects are the planned tests. The four contrasts of a component are its simple
    /// effects, and form a family of their own.
    package var families: [[Step]] { isFactorial ? steps.grouped(by: \.component) : [steps] }
}

/// The effect of removing one component from one variant, in one metric.
package struct Contrast: Sendable, Equatable {
    package var metric: String
    package var step: AblationDesign.Step
    /// Without the component, minus with it.
    package var assessment: Assessment
}

/// In files, the fields of the assessment are listed beside the others.
extension Contrast: Codable {
    private enum CodingKeys: String, CodingKey { case metric, component, variant, baseline }

    package init(from decoder: any Decoder) throws {
        let fields = try decoder.container(keyedBy: CodingKeys.self)
        metric = try fields.decode(String.self, forKey: .metric)
        step = AblationDesign.Step(
            component: try fields.decode(Ablation.Component.self, forKey: .component),
            with: try fields.decode(String.self, forKey: .baseline),
            without: try fields.decode(String.self, forKey: .variant))
        assessment = try Assessment(from: decoder)
    }

    package func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: CodingKeys.self)
        try fields.encode(metric, forKey: .metric)
        try fields.encode(step.component, forKey: .component)
        try fields.encode(step.without, forKey: .variant)
        try fields.encode(step.with, forKey: .baseline)
        try assessment.encode(to: encoder)
    }
}
