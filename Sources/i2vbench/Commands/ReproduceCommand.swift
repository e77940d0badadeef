import ArgumentParser
import Files
import Foundation
import I2VBenchKit
import Samples
import Store

/// `i2vbench reproduce`: prints the command that repeats an experiment or one number, or runs it and compares the results.
struct ReproduceCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "reproduce",
        abstract: "Reproduce an experiment or a single number.",
        discussion: """
            Prints the command that repeats the experiment in a new folder. For a single number, it prints the command \
            that computed it, restricted to that model and metric. A sweep is repeated with the plan as it was run. With --execute, \
            the inputs are checked, the command is run, and all numbers and videos are compared with the original ones.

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
        let references = (cell == nil ? reference.experiments : [reference]).map {
            execute ? $0.unmasked : $0
        }
        let runs = try references.flatMap {
            try cell == nil ? $0.openAll(store: store).runs : [$0.open(store: store)]
        }
        let jobs = try runs.map { run in
            var reproduction = try Reproduction(store: run.store, run: run.id)
            if let cell { try Self.select(cell, in: &reproduction) } else { run.noteStatus() }
            return try Job(reproduction, out: out, writesReports: !reports.noReport)
        }
        for notice in jobs.flatMap(\.reproduction.notices).uniqued() {
            printToStandardError(.routine(notice))
        }
        guard execute else {
            for job in jobs { print(try job.command()) }
            return
        }

        for job in jobs { try job.checkInputs() }
        let checks = try jobs.map { try $0.execute() }
        guard let first = checks.first else { return }
        let check = checks.dropFirst().reduce(first) { $0.adding($1) }
        print(json ? try jsonText(check) : Self.text(check))
        if !check.isIdentical { throw ExitStatus.failure.exit }
    }

    /// Restricts the reproduction to the metrics of a cell, or of a group such as `vbench`. A number from a paper cannot be
    /// reproduced.
    private static func select(_ cell: CellReference, in reproduction: inout Reproduction) throws {
        var selection = (row: "", metrics: [String]())
        for answer in try CellExplainer(store: reproduction.store, run: reproduction.run).explainAll(
            cell.address)
        {
            switch answer {
            case .measured(let explanation):
                selection.row = explanation.generator.variantID
                selection.metrics.append(explanation.metric.id)
            case .total(let total): selection = (total.variantID, total.terms.map(\.metric))
            case .published(let published):
                throw RunnerError.option(
                    "cell", expected: "a number that the experiment computed",
                    found: "a published number from \(published.citation)",
                    advice: "`i2vbench explain` shows its source.")
            }
        }
        try reproduction.select(selection.metrics, of: selection.row)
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
            let address = [difference.variantID, difference.metric, difference.sample].compactMap { $0 }
            let found = difference.found.map { "\($0)" } ?? "no value"
            let seed = difference.seed.map { " seed \($0)" } ?? ""
            return
                "  \(address.joined(separator: "/"))\(seed): expected \(difference.expected), found \(found)"
        }
        let unlistedCount = check.differences.count - 20
        return (lines + (unlistedCount > 0 ? ["  … and \(unlistedCount) more; --json lists them"] : []))
            .joined(separator: "\n")
    }
}

/// The command that repeats a run, with the folder that it writes to.
private struct Job {
    let reproduction: Reproduction
    private let home: String
    private let folder: String
    private let writesReports: Bool

    init(_ reproduction: Reproduction, out: String?, writesReports: Bool) throws {
        let results = URL(fileURLWithPath: reproduction.storePath).deletingLastPathComponent()
        let isWritable = FileManager.default.isWritableFile(atPath: results.path)
        let defaultFolder =
            isWritable
            ? "\(results.path)/reproduced-\(reproduction.run)"
            : "reproduced-\(results.lastPathComponent)-\(reproduction.run)"

        self.reproduction = reproduction
        self.writesReports = writesReports
        home = results.path
        let wanted = URL(fileURLWithPath: out ?? defaultFolder)
        try require(
            wanted.resolvingSymlinksInPath().path != results.resolvingSymlinksInPath().path,
            "--out: expected another folder than the original's, whose videos would only be reused.")
        folder = try Self.unusedFolder(like: wanted.path)
    }

    /// Returns the folder, or `FOLDER-2` and so on if it has results, which would be reused instead of computed. The folder of
    /// an interrupted reproduction is used again.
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

    private func repetition() throws -> RecordedCommand {
        var command = try reproduction.command(out: folder, home: home)
        if !writesReports { command.options.append(.init("--no-report")) }
        return command
    }

    func command() throws -> String {
        let change = reproduction.directory.map { "cd \(ShellText.quoted($0)) && " } ?? ""
        return change + (try repetition().text)
    }

    func checkInputs() throws {
        var check = try reproduction.command(out: folder, home: home)
        // Importing a table takes no longer than checking it.
        guard check.name != "import-scores" else { return }
        check.set("--check-inputs", to: "\(reproduction.storePath):\(reproduction.run)")

        // A bundle lists its missing inputs by guessing from the words of the command, so they are an error only if the check
        // fails. The check then runs silently, because naming the missing inputs is clearer than its own messages.
        let missing = ResultsBundle(of: reproduction.store)?.missingInputs ?? []
        let status = try Self.launch(check, in: reproduction.directory, isSilent: !missing.isEmpty)
        guard status != 0 else { return }
        guard !missing.isEmpty else { throw ExitCode(status) }
        throw TestSetError.unreadable(
            file: missing.joined(separator: ", "),
            reason: "not in the working directory, and not part of the bundle")
    }

    func execute() throws -> ReproductionCheck {
        printToStandardError(try command())
        var repetition = try repetition()
        if repetition.name != "import-scores" {
            repetition.set("--original-store", to: reproduction.storePath)
            repetition.set("--original-run", to: "\(reproduction.run)")
        }
        let status = try Self.launch(repetition, in: reproduction.directory)
        guard status == 0 || status == ExitStatus.partial.rawValue else { throw ExitCode(status) }

        let repeatedRun = try RunReference(folder: folder).unmasked.openAll(store: nil).leadingRun
        return try ReproductionCheck(
            of: reproduction.run, in: reproduction.store, against: repeatedRun.id,
            in: repeatedRun.store,
            metrics: reproduction.metrics, row: reproduction.row)
    }

    /// Runs this program again; its report goes to standard error, so that the comparison alone is the result.
    private static func launch(_ command: RecordedCommand, in directory: String?, isSilent: Bool = false)
        throws
        -> Int32
    {
        let process = Process()
        process.executableURL = URL(fileURLWithPath: try ProgramFile.path())
        process.arguments = command.arguments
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
        let run = try unmasked.openAll(store: nil).leadingRun
        try driver.checkInputs(against: run.id, in: run.store, observer: ConsoleObserver(messages))
    }
}
