/// Says which components of a model are on. The three of the paper's ablation (FrameInit, T.Cond., S.Cond.) have their own
/// fields.
package struct Ablation: Sendable, Hashable, Codable {
    package var frameInit: Bool
    package var temporalConditioning: Bool
    package var spatialConditioning: Bool
    /// The names of further components that are off; nil for none.
    private var others: [String]?

    package init(
        frameInit: Bool = true, temporalConditioning: Bool = true, spatialConditioning: Bool = true
    ) {
        self.frameInit = frameInit
        self.temporalConditioning = temporalConditioning
        self.spatialConditioning = spatialConditioning
    }

    /// The text that follows the method's name in tables, such as `w/o FrameInit & T.Cond.`, or nil for the full model. Stored
    /// ids of variants contain it, so its words must not change.
    package var label: String? {
        let off = removed.map { name in
            [Component.temporalConditioning, .spatialConditioning].contains { $0.rawValue == name }
                ? name + "." : name
        }
        guard let last = off.last else { return nil }
        return "w/o " + (off.count > 1 ? off.dropLast().joined(separator: ", ") + " & " : "") + last
    }

    /// Returns the name of a method followed by `label`.
    package func title(of method: String) -> String { label.map { "\(method) \($0)" } ?? method }

    /// The rows of the paper's ablation table. Each lacks one more part than the row above.
    package static let paperRows = [
        Ablation(), Ablation(frameInit: false), Ablation(frameInit: false, temporalConditioning: false),
        Ablation(frameInit: false, temporalConditioning: false, spatialConditioning: false),
    ]
}

extension Ablation {
    package init(without names: [String]) {
        self.init()
        for name in names {
            if let component = Component(rawValue: name) {
                self[component] = false
            } else {
                others = (others ?? []) + [name]
            }
        }
    }

    /// The names of the components that are off.
    package var removed: [String] { Component.allCases.filter { !self[$0] }.map(\.rawValue) + (others ?? []) }

    package func has(_ component: ModelComponent) -> Bool { !removed.contains(component.name) }

    /// The paper's three components, which published tables, stored variants and SQL columns know by name.
    package enum Component: String, Sendable, Codable, CaseIterable {
        case frameInit = "FrameInit"
        case temporalConditioning = "T.Cond"
        case spatialConditioning = "S.Cond"
    }

    /// The levels of a component.
    package static func level(isOn: Bool) -> String { isOn ? "on" : "off" }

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

    /// The eight variants of the factorial design of the paper's components, the full model first.
    package static let factorialRows = Component.allCases.map(\.declaration).factorialRows
}

extension Ablation.Component {
    /// The component with its flag. A custom model that has all three of these flags does not need to declare its components.
    package var declaration: ModelComponent {
        switch self {
        case .frameInit: ModelComponent(rawValue, option: "no-frameinit")
        case .temporalConditioning: ModelComponent(rawValue, option: "no-temporal-conditioning")
        case .spatialConditioning: ModelComponent(rawValue, option: "no-spatial-conditioning")
        }
    }
}

/// FrameInit settings of a variant of a stored grid search. Both are nil without FrameInit.
package struct GridPoint: Sendable, Codable, Hashable {
    /// Number of noise steps τ on the static video of the first frame.
    package var steps: Int?
    /// Stop frequency D₀ of the filter in space and time.
    package var stopFrequency: Double?

    package init(steps: Int?, stopFrequency: Double?) {
        self.steps = steps
        self.stopFrequency = stopFrequency
    }
}
