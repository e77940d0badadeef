import ArgumentParser
import Benchmarks
import Files
import Foundation
import I2VBenchKit
import Tensor

/// `i2vbench import-scores`: stores a table of scores as a run, with `ScoreImport`.
struct ImportScoresCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "import-scores", abstract: "Import scores from other tools or from human raters.",
        discussion: """
            The table (CSV, JSON or JSONL) has the columns video, metric and value, or a column of numbers for each \
            metric. Two columns are optional: judge names the rater, and model names the model. Without \
            that, the model is the video's folder (SEINE for SEINE/1.mp4), the folder of --suite, or the name of the \
            table. Videos are matched to samples as in `i2vbench import`; --column names this table's columns. If --suite is \
            a pattern of videos with settings, such as 'grid/{sample}_g{guidance}/*.mp4', each row has the variant of its video.

            The videos need not be on this machine. If they are, name the table as a metric instead, as in \
            `i2vbench score A B --metrics flicker,scores.csv`.

            Exit codes: 0 success, 2 some rows match no sample, 64 usage, 65 bad data.
            """)

    static let examples = """
        printf 'video,metric,value,judge\\nSEINE/balls-0000.mp4,Naturalness,4,Ann\\nSEINE/sky-0000.mp4,Naturalness,2,Ann\\n' > scores.csv
        i2vbench import-scores scores.csv --suite demo
        i2vbench import-scores scores.csv --suite demo --lower Naturalness --out runs/other
        """

    @Argument(help: "Table of scores.", completion: .file())
    var file: String

    @Option(help: "Id of the test set, or a folder or manifest of your own files.")
    var suite: String

    @Option(help: .value("path", "Dataset folder or sample list, if the test set needs one."))
    var data: String?

    @Option(help: DatasetOptions.annotationsHelp, completion: .file())
    var annotations: String?

    @Option(help: .value("a,b", "Metrics where lower is better, separated by commas."))
    var lower: String?

    @Option(help: .value("folder", "Output folder."))
    var out: String?

    @OptionGroup var testSetOptions: TestSetOptions
    @OptionGroup(title: TestSetArguments.title) var testSet: TestSetArguments
    @OptionGroup(title: TestSetArguments.title) var prompts: PromptMatchOption
    @OptionGroup var reports: ReportOption
    @OptionGroup(title: "Messages") var messages: OutputOptions

    func run() throws {
        let choice = try testSetOptions.choice(named: suite, data: data)
        let folder = choice.files.map(FieldPattern.root).flatMap {
            PathKind(at: $0) == .folder ? $0.standardizedPath.fileName : nil
        }
        // `--column` describes the table of scores. All other input options select the samples of the test set.
        var options = InputOptions()
        options.columns = testSet.options.columns
        var selection = testSet.options
        selection.columns = [:]
        selection.match = prompts.match
        let lowerMetrics = lower.map(ScoreOptions.list) ?? []
        var registry = try testSetOptions.registry()
        registry.inputOptions = selection
        let scores =
            try ScoreImport(file, options: options, pattern: suite, in: registry, lower: lowerMetrics)
            ?? ScoreImport(
                file, options: options,
                testSet: testSetOptions.open(choice, annotations: annotations, input: selection),
                model: choice.id == "folder" ? folder : nil, lower: lowerMetrics)

        let imported = try scores.run(
            in: out.map { ResultFolder($0) } ?? ResultFolder(name: file.fileName.withoutEnding, for: file),
            command: recorded, writesReport: !reports.noReport,
            note: printToStandardError)
        try messages.show(imported.summary, ConsoleObserver(messages).text(of: imported))
        for stray in scores.strays { printToStandardError("skipped: \(stray.file): \(stray.reason)") }
        if !scores.strays.isEmpty { throw ExitStatus.partial.exit }
    }

    private var recorded: RecordedCommand {
        let given: KeyValuePairs<String, String?> = [
            "--suite": suite, "--data": data, "--annotations": annotations, "--lower": lower, "--out": out,
            "--match": prompts.match?.rawValue,
        ]
        let options = given.flatMap { [RecordedCommand.Option]($0.key, each: [$0.value]) }
        return RecordedCommand(
            "import-scores", [file], options: options + testSetOptions.recorded + testSet.given.options)
    }
}
