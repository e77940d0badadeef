import ArgumentParser
import Files
import Foundation
import I2VBenchKit
import Samples
import Store

struct ReproduceCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "reproduce",
        abstract: "Reproduce an experiment or a single number.",
        discussion: """
            Prints the command that repeats the experiment in a new folder. If its report includes results \
            of earlier experiments, their commands are printed first. For a single number, it prints the command \
            that computed it, restricted to that model and metric. A sweep is repeated with the plan as it was run. With --execute, \
            the inputs are checked, the commands are run, and all numbers and videos are compared with the original ones.

            Exit codes: 0 all numbers are identical, 1 some differ, 64 usage, 65 bad or changed data, or the exit \
            code of the repeated command.
            """)

    static let examples = """
        i2vbench demo render --count 1 --out my-videos
        i2vbench score my-videos --weights demo --metrics clipsim
        i2vbench reproduce runs/my-videos
        i2vbench reproduce runs/my-videos --execute
        """

    @Argument(help: .value("run", "An experiment, or a single number given as " + CellReference.help))
    var target: String

    @Option(help: .value("file", "SQLite database to use when the run is given by number."))
    var store: String?

    @Option(
        help: .value(
            "folder",
            "Folder for the new results (default: reproduced-RUN in the original's results folder, or in "
                + "the current folder if that is read-only). If it has results already, a number is added to its name."
        ))
    var out: String?

    @Flag(help: "Run the command and compare the results.")
    var execute = false

    @Flag(help: "Print the comparison as JSON.")
    var json = false

    @OptionGroup var reports: ReportOption

    func run() throws {
        let cell = CellReference(argument: target)
        guard let reference = cell?.run ?? RunReference(argument: target) else {
            throw ValidationError("expected an experiment or RUN:TABLE:CELL, found “\(target)”.")
        }
        let runs =
            try cell == nil
            ? reference.experiments.flatMap { try $0.openAll(store: store).runs }
            : [reference.open(store: store)]
        let jobs = try runs.flatMap { run in
            if cell == nil { run.noteStatus() }
            let groups =
                try cell.map { try Self.parts(of: $0, run).map { [$0] } } ?? [
                    Reproduction.all(store: run.store, run: run.id)
                ]
            return try groups.map {
                try Job($0, of: run, out: out, isAlone: groups.count == 1, writesReports: !reports.noReport)
            }
        }
        for notice in jobs.flatMap(\.parts).flatMap(\.notices).uniqued() {
            printToStandardError("note: \(notice)")
        }
        guard execute else {
            for job in jobs {
                for part in job.parts { print(try job.command(of: part)) }
            }
            return
        }

        for job in jobs { try job.checkInputs() }
        let checks = try jobs.map { try $0.execute() }
        guard let first = checks.first else { return }
        let check = checks.dropFirst().reduce(first) { $0.adding($1, areOtherVideos: cell == nil) }
        print(json ? try jsonText(check) : Self.text(check))
        if !check.isIdentical { throw ExitStatus.failure.exit }
    }

    /// What repeats a cell of ours, or a group such as `vbench`. A paper's number cannot be made again.
    private static func parts(of cell: CellReference, _ found: ExperimentResults.Run) throws -> [Reproduction]
    {
        var place = (row: "", metrics: [String]())
        for answer in try CellExplainer(store: found.store, run: found.id).explainAll(cell.address) {
            switch answer {
            case .measured(let explanation):
                place.row = explanation.generator.system
                place.metrics.append(explanation.metric.id)
            case .total(let total): place = (total.system, total.terms.map(\.metric))
            case .published(let published):
                throw RunnerError.option(
                    "cell", expected: "a number that the experiment computed",
                    found: "a published number from \(published.citation)",
                    advice: "`i2vbench explain` shows its source.")
            }
        }
        return try Reproduction.all(of: place.metrics, system: place.row, store: found.store, run: found.id)
    }

    private static func text(_ check: ReproductionCheck) -> String {
        let identical = check.values - check.differences.count
        var lines = [
            "identical: \(identical) of \(CountText.text(check.values, "number")), "
                + "\(check.identicalVideos) of \(CountText.text(check.videos, "video"))"
        ]
        if check.isSamePlan == false {
            lines.append("the plans differ: `i2vbench compare` lists the changes")
        }
        lines += check.differences.prefix(20).map { difference in
            let place = [difference.system, difference.metric, difference.sample].compactMap { $0 }
            let found = difference.found.map { "\($0)" } ?? "no value"
            let seed = difference.seed.map { " seed \($0)" } ?? ""
            return "  \(place.joined(separator: "/"))\(seed): expected \(difference.expected), found \(found)"
        }
        let rest = check.differences.count - 20
        return (lines + (rest > 0 ? ["  … and \(rest) more; --json lists them"] : [])).joined(separator: "\n")
    }
}

/// Commands that write into one folder. The results of the last one are compared.
private struct Job {
    let parts: [Reproduction]
    private let last: Reproduction
    private let home: String
    private let folder: String
    private let writesReports: Bool

    init(
        _ parts: [Reproduction], of run: ExperimentResults.Run, out: String?, isAlone: Bool,
        writesReports: Bool
    ) throws {
        let last = parts[parts.count - 1]
        let results = URL(fileURLWithPath: run.store.path).standardizedFileURL.deletingLastPathComponent()
        let isWritable = FileManager.default.isWritableFile(atPath: results.path)
        let usual =
            isWritable
            ? "\(results.path)/reproduced-\(last.run)" : "reproduced-\(results.lastPathComponent)-\(last.run)"

        self.parts = parts
        self.last = last
        self.writesReports = writesReports
        home = results.path
        let wanted = URL(fileURLWithPath: out.map { isAlone ? $0 : "\($0)/\(last.run)" } ?? usual)
        try require(
            wanted.resolvingSymlinksInPath().path != results.resolvingSymlinksInPath().path,
            "--out: expected another folder than the original's, whose videos would only be reused.")
        folder = try Self.unusedFolder(like: wanted.path)
    }

    /// The folder, or `FOLDER-2` and so on if it has results, which would be reused instead of computed. An interrupted
    /// reproduction goes on.
    private static func unusedFolder(like wanted: String) throws -> String {
        var number = 1
        while true {
            let folder = number == 1 ? wanted : "\(wanted)-\(number)"
            let store = folder + "/store.sqlite"
            guard PathKind(at: store) != nil else { return folder }
            let states = try Store(path: store, access: .readOnly).runs().map(\.state)
            if states.allSatisfy({ $0 == .interrupted }) { return folder }
            number += 1
        }
    }

    private func arguments(of part: Reproduction) throws -> [String] {
        var arguments = try part.arguments(out: folder, home: home)
        if !writesReports { arguments.insert("--no-report", at: 1) }
        return arguments
    }

    func command(of part: Reproduction) throws -> String {
        let change = part.directory.map { "cd \(ShellText.quoted($0)) && " } ?? ""
        return change + ShellWords(["i2vbench"] + (try arguments(of: part))).text
    }

    func checkInputs() throws {
        var arguments = try last.arguments(out: folder, home: home)
        // Importing a table takes no longer than checking it.
        guard arguments[0] != "import-scores" else { return }
        let experiment = try last.store.experiment(with: last.run).map { "@\($0.id)" } ?? ""
        arguments.insert(contentsOf: ["--check-inputs", "\(last.storePath)\(experiment):\(last.run)"], at: 1)

        // A word of the command may only look like an input, so the check decides. Its messages would obscure the cause.
        let missing = ResultsBundle(of: last.store)?.missingInputs ?? []
        let status = try Self.launch(arguments, in: last.directory, isSilent: !missing.isEmpty)
        guard status != 0 else { return }
        guard !missing.isEmpty else { throw ExitCode(status) }
        throw SuiteError.unreadable(
            file: missing.joined(separator: ", "),
            reason: "not in the working directory, and not part of the bundle")
    }

    func execute() throws -> ReproductionCheck {
        var metrics = last.metrics
        for part in parts {
            printToStandardError(try command(of: part))
            var arguments = try arguments(of: part)
            if arguments[0] != "import-scores" {
                arguments.insert(
                    contentsOf: ["--original-store", part.storePath, "--original-run", "\(part.run)"], at: 1)
            }
            let status = try Self.launch(arguments, in: part.directory)
            if status == 0 || status == ExitStatus.partial.rawValue { continue }
            guard part.run != last.run, status != ExitStatus.interrupted.rawValue else {
                throw ExitCode(status)
            }
            printToStandardError(
                "note: run \(part.run) cannot be repeated; only the metrics of run \(last.run) are compared")
            metrics = last.plan.metrics.map(\.id)
        }

        let again = try RunReference(folder: folder).openAll(store: nil).leadingRun
        return try ReproductionCheck(
            of: last.run, in: last.store, against: again.id,
            in: again.store,
            metrics: metrics, row: last.row)
    }

    /// Runs this program again; its report goes to standard error, so that the comparison alone is the result.
    private static func launch(_ arguments: [String], in directory: String?, isSilent: Bool = false) throws
        -> Int32
    {
        let process = Process()
        process.executableURL = URL(fileURLWithPath: try ProgramFile.path())
        process.arguments = arguments
        process.standardOutput = isSilent ? FileHandle.nullDevice : FileHandle.standardError
        if isSilent { process.standardError = FileHandle.nullDevice }
        if let directory { process.currentDirectoryURL = URL(fileURLWithPath: directory, isDirectory: true) }
        try process.run()
        process.waitUntilExit()
        return process.terminationStatus
    }
}

extension RunReference {
    func checkInputs(of driver: EvaluationDriver, _ messages: OutputOptions) throws {
        let run = try openAll(store: nil).leadingRun
        try driver.checkInputs(against: run.id, in: run.store, observer: ConsoleObserver(messages))
    }
}
