import ArgumentParser
import Files
import Generators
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
        help: "Run all eight combinations of the three components, and report main effects and interactions.")
    var factorial = false

    static let standard = "paper"

    /// nil if neither option was given.
    var chosen: String? { factorial ? "factorial" : rows }

    func validate() throws {
        try require(
            rows == nil || !factorial, "--factorial runs all eight variants; remove --rows or --factorial.")
    }

    /// Rejects unknown rows, and says how to compare a single one.
    func check(_ messages: OutputOptions) throws {
        guard let rows, case .ablation(let variants) = try Study.ablation(rows), variants.count == 1 else {
            return
        }
        let pair = ShellText.quoted("full," + (variants[0] == Ablation() ? "frameinit" : rows))
        messages.note(
            "warning: this is a single variant; to compare one with the full model, use --rows \(pair)")
    }
}
