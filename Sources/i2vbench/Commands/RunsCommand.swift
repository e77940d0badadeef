import ArgumentParser
import Foundation
import I2VBenchKit
import Store

struct RunsCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "runs", abstract: "List runs.")

    static let examples = """
        i2vbench demo render --count 1 --out my-videos
        i2vbench score my-videos --weights demo --metrics clipsim
        i2vbench runs
        i2vbench runs runs/my-videos --json
        """

    @Argument(help: .value("folder", "Results folders (default: all in runs/)."))
    var folders: [String] = []

    @Option(help: .value("file", "Path of a results database."))
    var store: String?

    @Flag(help: "Print the result as JSON.")
    var json = false

    func run() throws {
        var table = ConsoleTable(
            ["run", "suite", "state", "started"], numbers: ["videos", "failed", "models", "metrics"])
        var records: [JSONObject] = []
        for path in try stores() {
            let store = try Store(path: path, access: .readOnly)
            let folder = path.hasSuffix("/store.sqlite") ? String(path.dropLast("/store.sqlite".count)) : path
            let runs = try store.runs()
            let current = try Self.current(runs, in: store)
            for run in runs {
                let (reference, units) = ("\(folder):\(run.id)", try store.units(run: run.id))
                let finished = units.count { $0.status == .finished }
                let failed = units.count { $0.status == .failed }
                let systems = Set(units.map(\.system)).count
                let metrics = try RunPlan(stored: run.plan).metrics.count
                records.append([
                    "run": run.id, "reference": reference, "suite": run.suite.name,
                    "suite_version": run.suite.version, "state": run.state.rawValue, "started": run.started,
                    "finished": run.finished, "videos": units.count, "finished_videos": finished,
                    "failed_videos": failed, "variants": systems, "metrics": metrics,
                    "plan_hash": run.planHash, "report_folder": SweepFolder.reportName(of: run),
                    "current": current.contains(run.id),
                ])
                table.rows.append([
                    reference, "\(run.suite.name) \(run.suite.version)", run.state.rawValue, run.started,
                    "\(finished)/\(units.count)", "\(failed)", "\(systems)", "\(metrics)",
                ])
            }
        }
        print(json ? try jsonText(records) : table.text)
    }

    /// The runs that the reports show: the one requested last, or in a sweep the last one of each suite.
    private static func current(_ runs: [RunRecord], in store: Store) throws -> [Int64] {
        let suites = Dictionary(
            uniqueKeysWithValues: runs.map { ($0.id, SweepFolder.reportName(of: $0) ?? "") })
        return try store.runsByRequest().uniqued { suites[$0] }
    }

    private func stores() throws -> [String] {
        if let store { return [store] }
        guard folders.isEmpty else {
            return folders.map {
                $0.hasSuffix(".sqlite") ? $0 : RunReference.store(in: $0).path
            }
        }
        let found = Store.paths(in: "runs")
        guard !found.isEmpty else {
            throw RunnerError.option(
                "folder", expected: "results in runs/", found: "none", advice: "Name a folder or a --store.")
        }
        return found
    }
}

struct ShowCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Print the results of a run.",
        discussion: "`i2vbench runs` lists all runs.")

    static let examples = """
        i2vbench demo render --count 1 --out my-videos
        i2vbench score my-videos --weights demo --metrics clipsim
        i2vbench show runs/my-videos
        i2vbench show runs/my-videos --per-video
        """

    @Argument(help: .value("run", RunReference.help))
    var reference: RunReference

    @Option(help: .value("file", "Results database to use when the run is given by number."))
    var store: String?

    @Flag(help: "Print the result as JSON, in the format of report.json.")
    var json = false

    @Flag(help: "Print JSON in the format of `score --json` and `run --json`, with the run's name and state.")
    var summary = false

    @Flag(help: "Also print the scores of every video.")
    var perVideo = false

    @Flag(help: "Print only the per-frame values of all metrics, as CSV.")
    var perFrame = false

    func validate() throws {
        if perFrame, json || summary || perVideo {
            throw ValidationError("--per-frame prints CSV, so it takes no --json, --summary or --per-video.")
        }
    }

    func run() throws {
        let found = try reference.open(store: store)
        if perFrame {
            let run = try found.report()
            print(FramesCSV.header, terminator: "")
            return try run.writeFrameRows { print($0, terminator: "") }
        }
        let report = try found.report().report()
        if summary {
            var result = JSONResult(report, folder: found.home, perVideo: perVideo)
            result.summary["run"] = "\(found.store.path):\(found.run)"
            result.summary["state"] = try found.store.run(found.run).state.rawValue
            return print(try jsonText(result))
        }
        if json { return print(try JSONRenderer().render(report)) }
        let tables = RunTables(report: report)
        if perVideo { print(tables.perVideo + "\n") }
        print(tables.summary)
    }
}
