import ArgumentParser
import Files
import Benchmarks
import Foundation
import Tensor

/// `i2vbench suite`: downloads or checks a dataset, or writes a test set's sample list or inputs.
struct TestSetCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "suite", abstract: "Download or validate a dataset, or write its samples or inputs.",
        subcommands: [Fetch.self, Check.self, Prepare.self, Export.self])

    static let examples = """
        i2vbench suite check ucf-101 --data ucf101
        i2vbench suite prepare ucf-101 --data ucf101 -o ucf-101.json
        """
}

/// The options that name a dataset and its files.
struct DatasetOptions: ParsableArguments {
    @Argument(help: "Id of the test set, such as ucf-101; see `i2vbench list test-sets`.")
    var suite: String

    @Option(help: .value("path", "Folder of the unpacked dataset, or a sample list."))
    var data: String

    static let annotationsHelp = ArgumentHelp.value(
        "file", "Annotation file of the dataset, if it has another name or is in another folder.")

    @Option(help: annotationsHelp, completion: .file())
    var annotations: String?

    @OptionGroup var workers: ThreadOption
    @OptionGroup var testSetOptions: TestSetOptions

    var compute: Compute { Compute(threads: workers.count) }

    /// Returns the definition of the dataset's test set, and the folder of that definition.
    ///
    /// - Throws: `TestSetError` if the test set is no dataset.
    func definition() throws -> (TestSetDefinition, folder: String) {
        let registry = try testSetOptions.registry()
        let definition = try registry.definition(suite)
        guard definition.dataset != nil else { throw TestSetError.notADataset(testSet: suite) }
        return (definition, registry.folder(of: definition))
    }
}

extension DatasetCheck.Depth: ExpressibleByArgument {}

extension TestSetCommand {
    struct Check: ExampleCommand {
        static let configuration = CommandConfiguration(
            abstract: "Check a dataset for missing, extra, corrupt, too short or duplicate files.",
            discussion: """
                With a sample list, only its samples are checked, and changed files are reported, too.

                Exit codes: 0 complete, 2 incomplete, 64 usage, 65 unreadable annotations.
                """)

        static let examples = """
            i2vbench suite check ucf-101 --data ucf101
            i2vbench suite check msr-vtt --data msr-vtt --depth names
            """

        @OptionGroup var dataset: DatasetOptions

        @Option(
            help: """
                What to check: `names` (files exist), `headers` (first frame and declared length), `frames` \
                (decode everything).
                """)
        var depth = DatasetCheck.Depth.frames

        @OptionGroup(title: "Messages") var messages: OutputOptions

        func run() throws {
            let (definition, folder) = try dataset.definition()
            let check = DatasetCheck(definition: definition, testSetFolder: folder, depth: depth)
            let progress = messages.progress("files")
            let report = try Compute.$current.withValue(dataset.compute) {
                try check.report(on: dataset.data, annotations: dataset.annotations) {
                    progress.update(done: $0, of: $1)
                }
            }
            progress.finish("\(report.opened) opened")
            try messages.show(report.json, report.text(all: messages.verbose))
            if !report.isComplete { throw ExitStatus.partial.exit }
        }
    }

    struct Prepare: ExampleCommand {
        static let configuration = CommandConfiguration(
            abstract: "Write a fixed sample list with file hashes.",
            discussion: """
                Use the list in place of the dataset's folder: `i2vbench sweep ID --data LIST`. A different \
                seed or count selects different samples, so the scores are not comparable with those of \
                the standard test set.

                Exit codes: 0 success, 64 usage, 65 unusable annotations or samples.
                """)

        static let examples = """
            i2vbench suite prepare ucf-101 --data ucf101 -o ucf-101.json
            i2vbench suite prepare ucf-101 --data ucf101 --count 256 -o small.json
            """

        @OptionGroup var dataset: DatasetOptions

        @Option(name: .shortAndLong, help: .value("FILE.json", "Output file."))
        var output: String

        @Option(help: "Seed for choosing samples, captions and input frames (default: the test set's).")
        var seed: UInt64?

        @Option(help: .value("n", "Number of samples (default: the test set's)."))
        var count: Int?

        @OptionGroup(title: "Messages") var messages: OutputOptions

        func run() throws {
            var (definition, folder) = try dataset.definition()
            if let seed { definition.dataset?.seed = seed }
            if let count { definition.dataset?.count = count }
            let progress = messages.progress("samples")
            let list = try Compute.$current.withValue(dataset.compute) {
                try FrozenSamples(
                    freezing: dataset.data, of: definition, testSetFolder: folder, for: output,
                    annotations: dataset.annotations
                ) { progress.update(done: $0, of: $1) }
            }
            try list.write(to: output)
            progress.finish("\(list.samples.count) hashed")
            try messages.show(
                ["list": output, "samples": "\(list.samples.count)", "hash": list.hash],
                "\(output): \(CountText.text(list.samples.count, "sample")), test set hash \(list.hash)")
        }
    }
}

extension DatasetCheck.Report {

    /// The report, and how many findings there are of every kind that occurs.
    fileprivate var json: JSONObject {
        [
            "suite": testSet, "version": version, "data": data, "entries": entries, "opened": opened,
            "samples": samples, "findings": findings, "complete": isComplete, "warnings": warnings,
            "counts": Dictionary(grouping: findings, by: \.kind.rawValue).mapValues(\.count),
        ]
    }

    fileprivate func text(all: Bool) -> String {
        var lines = [
            "test set   \(testSet) \(version)", "data       \(data)",
            "entries    \(entries), \(opened) of their files opened", "samples    \(samples)",
            "complete   \(isComplete ? "yes" : "no")",
        ]
        lines += warnings.map { "warning    \($0)" }
        for kind in DatasetFinding.Kind.allCases {
            let found = findings(kind)
            guard !found.isEmpty else { continue }
            let names = found.map { "\($0.path)\($0.detail.isEmpty ? "" : ": \($0.detail)")" }
            lines += [""] + titled(kind.title, names, all: all)
        }
        return lines.joined(separator: "\n")
    }
}

extension TestSetCommand.Prepare: WritingCommand {
    var inputs: [NamedPath] {
        // If the output is a sample list from an earlier command, it may be replaced even if it lies in the dataset's folder.
        let isList = (try? FrozenSamples(file: output)) != nil && PathKind(at: dataset.data) == .folder
        return NamedPath.all(["--data": isList ? nil : dataset.data, "--annotations": dataset.annotations])
    }

    var outputs: [NamedPath] { NamedPath.all(["--output": output]) }
}
