/// The differences and defects that the user accepts in a comparison.
package struct Allowances: Sendable {
    private var names: Set<String> = []

    package static let known =
        BasisDifference.Kind.allCases.filter { $0 != .cut }.map(\.rawValue)
        + VideoDefect.Kind.allCases.map(\.rawValue)

    package init() {}

    /// nil if a name is neither among ``known`` nor `all`.
    package init?(_ names: [String]) {
        guard names.allSatisfy((Self.known + ["all"]).contains) else { return nil }
        self.names = Set(names.contains("all") ? Self.known : names)
    }

    func contains(_ kind: some RawRepresentable<String>) -> Bool { names.contains(kind.rawValue) }
}

extension BasisDifference {
    /// Values against different references have no blocks in common, so they cannot be tested even on request.
    func preventsTest(despite allowed: Allowances) -> Bool {
        changesQuantity && (kind.isOfReferences || !allowed.contains(kind))
    }
}
