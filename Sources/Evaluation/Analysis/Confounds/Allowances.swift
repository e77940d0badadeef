/// The value of `--allow`: the differences and defects in spite of which the user wants verdicts.
package struct Allowances: Sendable, Hashable {
    /// The allowed names, in the order of ``known``.
    private var names: [String] = []

    package static let known = names(with: ConditionDifference.Kind.knownDefects)

    private static func names(with defects: [ConditionDifference.Kind]) -> [String] {
        let kinds = ConditionDifference.Kind.recorded.filter { $0 != .cut } + defects
        return kinds.map(\.rawValue).uniqued() + [GateObjection.lessMotion]
    }

    package init() {}

    /// Returns nil if a name is neither `all` nor that of a difference or defect.
    package init?(
        _ names: [String], defects: [ConditionDifference.Kind] = ConditionDifference.Kind.knownDefects
    ) {
        let known = Self.names(with: defects)
        guard names.allSatisfy((known + ["all"]).contains) else { return nil }
        self.names = names.contains("all") ? known : known.filter(names.contains)
    }

    /// The names in the form that `--allow` accepts.
    package var text: String { names.joined(separator: ",") }

    package func contains(_ kind: ConditionDifference.Kind) -> Bool { contains(name: kind.rawValue) }

    func contains(name: String) -> Bool { names.contains(name) }
}

/// Files hold the text, as it is given on the command line.
extension Allowances: Codable {
    package init(from decoder: any Decoder) throws {
        names = try String(from: decoder).split(separator: ",").map(String.init)
    }

    package func encode(to encoder: any Encoder) throws { try text.encode(to: encoder) }
}

extension ConditionDifference {
    /// Values against different references have no blocks in common, so they cannot be tested even on request.
    func preventsTest(despite allowed: Allowances) -> Bool {
        changesQuantity && (kind.isOfReferences || !allowed.contains(kind))
    }
}
