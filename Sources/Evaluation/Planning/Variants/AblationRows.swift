import Records

/// The variants of an ablation as the user has named them. What they are depends on the components of each model.
public struct AblationRows: Sendable, Hashable {
    private enum Row: Hashable {
        case chain, factorial
        case without([String])
    }

    private var rows: [Row]
    private let text: String

    /// The full model, then each row without one more component.
    package static let standard = "paper"

    /// Reads comma-separated rows. Each names what is switched off, joined by `+`. `full` switches nothing off, and `paper` and
    /// `factorial` stand for several rows. The names that tables print work too, in any letter case: `w/o FrameInit & T.Cond.`.
    public init(_ text: String) {
        self.text = text
        // Commas separate rows, but a printed label such as `w/o A, B & C` has commas of its own. These become `+` first.
        let joined = text.replacing(#/w/o(?:(?!w/o)[^&])*&/#.ignoresCase()) {
            $0.0.replacing(", ", with: "+")
        }
        rows = joined.split(separator: ",", omittingEmptySubsequences: false).map { part in
            let row = part.filter { !$0.isWhitespace }.lowercased()
            switch row {
            case Self.standard: return .chain
            case "factorial": return .factorial
            case "full": return .without([])
            default:
                let names = row.trimmingPrefix("w/o").split(omittingEmptySubsequences: false) {
                    "+&".contains($0)
                }
                return .without(names.map(String.init))
            }
        }
    }

    /// The components that are switched off if there is only one row, and otherwise nil.
    package var single: [String]? {
        guard rows.count == 1, case .without(let names) = rows[0] else { return nil }
        return names
    }

    /// Returns the rows that a model with these components can run. Returns nil if it has none of the named components; the
    /// model then runs once, as a competitor.
    package func limited(to components: [ModelComponent]) -> AblationRows? {
        var ownRows = self
        ownRows.rows = rows.filter { Self.can(run: $0, components) }
        let hasLostRows = ownRows.rows != rows
        let hasOnlyFullModel = ownRows.rows.allSatisfy { $0 == .without([]) }
        if components.isEmpty || (hasLostRows && hasOnlyFullModel) { return nil }
        return ownRows
    }

    /// Whether some of the models can run each row.
    package func areCovered(by models: [[ModelComponent]]) -> Bool {
        rows.allSatisfy { row in models.contains { !$0.isEmpty && Self.can(run: row, $0) } }
    }

    private static func can(run row: Row, _ components: [ModelComponent]) -> Bool {
        guard case .without(let names) = row else { return true }
        return names.allSatisfy { (try? component(called: $0, among: components)) != nil }
    }

    /// - Throws: `RunnerError.option` for a component that is not among these, and for a variant that is there twice.
    package func variants(of components: [ModelComponent]) throws -> [Ablation] {
        let variants = try rows.flatMap { row -> [Ablation] in
            switch row {
            case .chain: return components.chainRows
            case .factorial:
                guard components.count > ModelComponent.mostInFactorial else {
                    return components.factorialRows
                }
                throw RunnerError.option(
                    "--factorial", expected: "at most \(ModelComponent.mostInFactorial) components",
                    found: "\(components.count)", advice: "Choose the variants with --rows.")
            case .without(let names):
                let removed = try names.map { try Self.component(called: $0, among: components) }
                return [components.ablation(without: removed.contains)]
            }
        }
        guard Set(variants).count == variants.count else {
            throw RunnerError.option(
                "--rows", expected: "each variant once", found: text, advice: "Remove the duplicates.")
        }
        return variants
    }

    /// Returns the accepted values for an error message, such as `full, paper, factorial, or frameinit, tcond and scond joined
    /// by +`.
    package static func expected(of components: [ModelComponent]) -> String {
        let names = components.map(word)
        let others = names.dropLast().joined(separator: ", ")
        let list = others.isEmpty ? names.joined() : "\(others) and \(names[names.count - 1]) joined by +"
        return "full, paper, factorial, or \(list)"
    }

    private static func word(for component: ModelComponent) -> String {
        component.name.lowercased().filter { $0.isLetter || $0.isNumber }
    }

    private static func component(called name: String, among components: [ModelComponent]) throws
        -> ModelComponent
    {
        // The paper's tables abbreviate FrameInit.
        let spellings = [Spelling(name)] + (Spelling(name) == Spelling("F.I.") ? [Spelling("FrameInit")] : [])
        if let found = components.first(where: { spellings.contains(Spelling($0.name)) }) { return found }
        let example = components.indices.map { components[...$0].map(word).joined(separator: "+") }
        throw RunnerError.option(
            "--rows", expected: expected(of: components), found: name,
            advice: "For example --rows full,\(example.joined(separator: ",")).")
    }
}
