/// The differences and defects in spite of which the user wants verdicts.
package struct Allowances: Sendable, Hashable {
    /// In the order of ``known``.
    private var names: [String] = []

    package static let known =
        (ConditionDifference.Kind.allCases.filter { $0 != .cut }.map(\.rawValue)
        + VideoDefect.Kind.allCases.map(\.rawValue)).uniqued()

    package init() {}

    /// nil if a name is neither among ``known`` nor `all`.
    package init?(_ names: [String]) {
        guard names.allSatisfy((Self.known + ["all"]).contains) else { return nil }
        self.names = names.contains("all") ? Self.known : Self.known.filter(names.contains)
    }

    /// As `--allow` takes them.
    package var text: String { names.joined(separator: ",") }

    package func contains(_ kind: some RawRepresentable<String>) -> Bool { names.contains(kind.rawValue) }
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
