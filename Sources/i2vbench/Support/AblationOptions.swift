import ArgumentParser
import Files
import Harness

/// Chooses the variants of an ablation.
struct AblationOptions: ParsableArguments {
    @Option(
        help: .value(
            "rows",
            "Variants of the ablation, each with its disabled components (frameinit, tcond, scond) joined by +. For example, "
                + "full,frameinit tests FrameInit alone. paper is short for full,frameinit,frameinit+tcond,frameinit+tcond+scond."
        ))
    var rows: String?

    @Flag(
        help: "Run all combinations of the components, and report main effects and interactions.")
    var factorial = false

    /// nil if neither option was given.
    var chosen: String? { factorial ? "factorial" : rows }

    func validate() throws {
        try require(
            rows == nil || !factorial, "--factorial runs all combinations; remove --rows or --factorial.")
    }

    func warnOfSingleRow(_ messages: OutputOptions) {
        guard let rows, let removed = AblationRows(rows).single else { return }
        let pair = ShellText.quoted("full," + (removed.isEmpty ? "frameinit" : rows))
        messages.note(
            "warning: this is a single variant; to compare one with the full model, use --rows \(pair)")
    }
}
