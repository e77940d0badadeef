/// A part of a model that an ablation can switch off. A model's list of these decides its rows, their names and its tables.
package struct ModelComponent: Sendable, Hashable {
    package var name: String
    /// The flag that switches it, and the value that switches it off.
    package var option: String
    package var offValue: Bool

    package init(_ name: String, option: String, offValue: Bool = true) {
        self.name = name
        self.option = option
        self.offValue = offValue
    }

    /// A factorial design of more components has at least 64 variants.
    package static let mostInFactorial = 5
}

extension [ModelComponent] {
    /// The full model, then each row without one more component.
    package var chainRows: [Ablation] { (0...count).map { Ablation(without: prefix($0).map(\.name)) } }

    /// Every combination, the full model first.
    package var factorialRows: [Ablation] { ([[]] + map(\.name).combinations).map(Ablation.init(without:)) }

    /// The variant that lacks the components which satisfy a condition.
    package func ablation(without isOff: (ModelComponent) -> Bool) -> Ablation {
        Ablation(without: filter(isOff).map(\.name))
    }

    /// Whether they include the three that stored variants and SQL have columns for.
    package var includesPaperComponents: Bool {
        Ablation.Component.allCases.allSatisfy { known in contains { $0.name == known.rawValue } }
    }
}

extension [String] {
    /// All ways to choose at least one: single ones, then pairs, and so on.
    package var combinations: [[String]] {
        var subsets: [[Int]] = [[]]
        for index in indices { subsets += subsets.map { $0 + [index] } }
        let ordered = subsets.dropFirst().sorted {
            ([$0.count] + $0).lexicographicallyPrecedes([$1.count] + $1)
        }
        return ordered.map { subset in subset.map { self[$0] } }
    }
}
