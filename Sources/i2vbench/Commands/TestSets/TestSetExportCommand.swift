import ArgumentParser
import Benchmarks
import Tensor

extension TestSetCommand {
    /// `i2vbench suite export`: writes the input images and prompts of a test set.
    struct Export: ExampleCommand {
        static let configuration = CommandConfiguration(
            abstract: "Write the input images and prompts of a test set, to run a model elsewhere.",
            discussion: """
                Writes images/ID.png for each sample, and prompts.csv with the columns id, category, image and \
                prompt. Name each video after its image, as ID.mp4 or ID-seed0.mp4, and read the videos with \
                `i2vbench import`. For videos that are numbered in the order of the rows, add --match order there.

                Exit codes: 0 success, 1 the folder has other files of these names, 64 usage, 65 bad data.
                """)

        static let examples = """
            i2vbench suite export demo -o inputs
            i2vbench suite export demo -o inputs --json
            """

        @Argument(help: "Id of a test set, or the folder or manifest of your own.")
        var suite: String

        @Option(help: .value("path", "Dataset folder or sample list, if the test set needs one."))
        var data: String?

        @Option(help: DatasetOptions.annotationsHelp, completion: .file())
        var annotations: String?

        @Option(name: [.short, .long, .customLong("out")], help: .value("folder", "Output folder."))
        var output: String

        @OptionGroup var workers: ThreadOption
        @OptionGroup var testSetOptions: TestSetOptions
        @OptionGroup(title: TestSetArguments.title) var testSet: TestSetArguments
        @OptionGroup(title: TestSetArguments.title) var prompts: PromptMatchOption
        @OptionGroup(title: "Messages") var messages: OutputOptions

        func run() throws {
            var input = testSet.options
            input.match = prompts.match
            let opened = try testSetOptions.open(
                testSetOptions.choice(named: suite, data: data), annotations: annotations,
                input: input)
            let progress = messages.progress("images")
            try Compute.$current.withValue(Compute(threads: workers.count)) {
                try InputExport(testSet: opened).write(to: output) { progress.update(done: $0, of: $1) }
            }
            let count = opened.samples.count
            progress.finish("\(count) written")
            let withoutPrompt = opened.samples.filter { $0.prompt == nil }.map(\.id)
            let record: JSONObject = [
                "suite": opened.id, "samples": count, "images": "\(output)/\(InputExport.images)",
                "prompts": "\(output)/\(InputExport.table)", "samples_without_prompt": withoutPrompt,
            ]
            var lines = [
                "\(output): \(CountText.text(count, "input image")) in \(InputExport.images)/, prompts in \(InputExport.table)",
                "Name each video after its image, then read them with `i2vbench import`.",
            ]
            if !withoutPrompt.isEmpty {
                lines += titled("samples without a prompt", withoutPrompt, all: messages.verbose)
            }
            try messages.show(record, lines.joined(separator: "\n"))
        }
    }
}
