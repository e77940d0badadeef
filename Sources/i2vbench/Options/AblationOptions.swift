import ArgumentParser
import Files
import Generators
import Harness

/// Chooses the variants of an ablation.
struct AblationOptions: ParsableArguments {
    /// The components of the built-in model.
    static let components = ConsistI2VGenerator.descriptor.components

    private static var rowsHelp: String {
        let names = components.map { $0.name.lowercased().filter(\.isLetter) }
        let chain = names.indices.map { names[...$0].joined(separator: "+") }
        return
            "Variants of the ablation, each with its disabled components (\(names.joined(separator: ", "))) joined by +. "
            + "For example, full,\(names[0]) tests \(components[0].name) alone. "
            + "paper is short for full,\(chain.joined(separator: ","))."
    }

    @Option(help: .value("rows", rowsHelp))
    var rows: String?

    @Flag(
        help: "Run all combinations of the components, and report main effects and interactions.")
    var factorial = false

    /// The chosen rows, or nil if neither option was given.
    var chosen: String? { factorial ? "factorial" : rows }

    func validate() throws {
        try require(
            rows == nil || !factorial, "--factorial runs all combinations; remove --rows or --factorial.")
    }

    func warnOfSingleRow(_ messages: OutputOptions) {
        guard let rows, let removed = AblationRows(rows).single else { return }
        // The components of a custom model are not known yet.
        let pair = removed.isEmpty ? AblationRows.standard : ShellText.quoted("full," + rows)
        messages.note(
            .warning("this is a single variant; to compare one with the full model, use --rows \(pair)"))
    }
}
