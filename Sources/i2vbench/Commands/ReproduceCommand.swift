import ArgumentParser
import Foundation
import I2VBenchKit
import Store

struct ReproduceCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "reproduce",
        abstract: "Reproduce a run or a single number.",
        discussion: """
            Prints the command that repeats the run in a new folder. If the run's report includes results \
            of earlier runs, their commands are printed first. For a single number, it prints the command \
            that computed it, restricted to that model and metric. With --execute, the commands are run, \
            and all numbers and videos are compared with the original ones.

            Exit codes: 0 all numbers are identical, 1 some differ, 64 usage, 65 bad data, or the exit \
            code of the repeated run.
            """)

    static let examples = """
        i2vbench demo render --count 1 --out my-videos
        i2vbench score my-videos --weights demo --metrics clipsim
        i2vbench reproduce runs/my-videos
        i2vbench reproduce runs/my-videos --execute
        """

    @Argument(help: .value("run", "A run, or a single number given as " + CellReference.help))
    var target: String

    @Option(help: .value("file", "SQLite database to use when the run is given by number."))
    var store: String?

    @Option(
        help: .value(
            "folder",
            "Folder for the new run (default: reproduced-RUN in the original's results folder, or in "
                + "the current folder if that is read-only)."))
    var out: String?

    @Flag(help: "Run the command and compare the results.")
    var execute = false

    @Flag(help: "Print the comparison as JSON.")
    var json = false

    func run() throws {
        let cell = CellReference(argument: target)
        guard let reference = cell?.run ?? RunReference(argument: target) else {
            throw ValidationError("expected a run or RUN:TABLE:CELL, found “\(target)”.")
        }
        let runs = try cell == nil ? reference.openAll(store: store).runs : [reference.open(store: store)]
        let checks = try runs.flatMap { found in
            let groups =
                try cell.map { try Self.parts(of: $0, found).map { [$0] } }
                ?? [Reproduction.all(store: found.store, run: found.run)]
            return try groups.compactMap { try reproduce($0, of: found, isAlone: groups.count == 1) }
        }
        guard let first = checks.first else { return }
        let check = checks.dropFirst().reduce(first) { $0.adding($1, areOtherVideos: cell == nil) }
        print(json ? try jsonText(check) : Self.text(check))
        if !check.isIdentical { throw ExitStatus.failure.exit }
    }

    /// Runs some commands into one folder and compares the results of the last; nil where they are only printed.
    private func reproduce(_ parts: [Reproduction], of found: RunReference.Found, isAlone: Bool) throws
        -> ReproductionCheck?
    {
        guard let last = parts.last else { return nil }
        let given = out.map { isAlone ? $0 : "\($0)/\(last.run)" }
        let folder = URL(fileURLWithPath: given ?? Self.folder(of: last.run, beside: found))
        for notice in parts.flatMap(\.notices).uniqued() { printToStandardError("note: \(notice)") }
        var (arguments, metrics): ([String], [String]?) = ([], last.metrics)
        for part in parts {
            arguments = try part.arguments(out: folder.path, home: found.folder.standardizedFileURL.path)
            let change = part.plan.directory.map { "cd \(ShellText.quoted($0)) && " } ?? ""
            let command = change + ShellWords(["i2vbench"] + arguments).text
            guard execute else {
                print(command)
                continue
            }
            printToStandardError(command)
            let status = try Self.launch(arguments, in: part.plan.directory)
            if status == 0 || status == ExitStatus.partial.rawValue { continue }
            guard part.run != last.run, status != ExitStatus.interrupted.rawValue else {
                throw ExitCode(status)
            }
            printToStandardError(
                "note: run \(part.run) cannot be repeated; only the metrics of run \(last.run) are compared")
            metrics = last.plan.metrics.map(\.id)
        }
        guard execute else { return nil }
        let all = try RunReference(folder: folder.path).openAll(store: nil).runs
        let again = all.first { $0.name == found.name } ?? all[0]
        return try ReproductionCheck(
            of: last.run, in: found.store,
            against: last.repetition(in: again.store, by: arguments) ?? again.run,
            in: again.store, metrics: metrics, row: last.row)
    }

    /// Beside the store, or here where that folder cannot be written.
    private static func folder(of run: Int64, beside found: RunReference.Found) -> String {
        let isWritable = FileManager.default.isWritableFile(atPath: found.folder.path)
        return isWritable
            ? found.folder.appendingPathComponent("reproduced-\(run)").path
            : "reproduced-\(found.folder.lastPathComponent)-\(run)"
    }

    /// What repeats a cell of ours, or a group such as `vbench`. A paper's number cannot be made again.
    private static func parts(of cell: CellReference, _ found: RunReference.Found) throws -> [Reproduction] {
        var place = (row: "", metrics: [String]())
        for answer in try CellExplainer(store: found.store, run: found.run).explainAll(cell.address) {
            switch answer {
            case .measured(let explanation):
                place.row = explanation.generator.system
                place.metrics.append(explanation.metric.id)
            case .total(let total): place = (total.system, total.terms.map(\.metric))
            case .published(let published):
                throw RunnerError.option(
                    "cell", expected: "a number that the run computed",
                    found: "a published number from \(published.citation)",
                    advice: "`i2vbench explain` shows its source.")
            }
        }
        return try Reproduction.all(of: place.metrics, system: place.row, store: found.store, run: found.run)
    }

    /// Runs this program again; its report goes to standard error, so that the comparison alone is the result.
    private static func launch(_ arguments: [String], in directory: String?) throws -> Int32 {
        let process = Process()
        process.executableURL = URL(fileURLWithPath: try ProgramFile.path())
        process.arguments = arguments
        process.standardOutput = FileHandle.standardError
        if let directory { process.currentDirectoryURL = URL(fileURLWithPath: directory, isDirectory: true) }
        try process.run()
        process.waitUntilExit()
        return process.terminationStatus
    }

    private static func text(_ check: ReproductionCheck) -> String {
        let identical = check.values - check.differences.count
        var lines = [
            "identical: \(identical) of \(CountText.text(check.values, "number")), "
                + "\(check.identicalVideos) of \(CountText.text(check.videos, "video"))"
        ]
        if check.isSamePlan == false {
            lines.append("the plans differ: weights or samples have changed")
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
