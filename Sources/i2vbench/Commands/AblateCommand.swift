import ArgumentParser
import Generators
import I2VBenchKit

/// `i2vbench ablate`: runs a sweep in which components of the model are switched off.
struct AblateCommand: ShortHelpCommand {
    private static let components = AblationOptions.components.map(\.name)

    static let configuration = CommandConfiguration(
        commandName: "ablate", abstract: "Run the \(components.joined(separator: " / ")) ablation.",
        discussion: """
            Removes \(components.joined(separator: ", then ")), with the same prompts, first frames and seeds. A custom \
            model declares its own components. For each component and metric, the report says whether removing it is better, worse, equivalent or undecided.

            It takes the test sets, plans and options of `i2vbench sweep`, and writes to runs/NAME-ablation. Repeating it resumes it.
            """)

    static let commonOptions = [
        "--dry-run", "--rows", "--factorial", "--out", "--model", "--limit", "--metrics", "--weights",
        "--seeds",
        "--steps", "--margin", "--device",
    ]

    static let examples = """
        i2vbench ablate demo --limit 2 --steps 2 --metrics clipsim
        i2vbench ablate demo --rows full,scond --dry-run
        i2vbench ablate demo --factorial --dry-run
        """

    @OptionGroup var sweep: SweepArguments

    func run() throws {
        let source = try sweep.options.source.ablated()
        try sweep.run(source, printsList: source.kind != .testSet)
    }
}
