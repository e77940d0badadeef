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
            let suites = try store.currentRuns().suites.map(\.name)
            let current = try Self.current(runs, in: store, suites: suites)
            for run in runs {
                let (reference, units) = ("\(folder):\(run.id)", try store.units(run: run.id))
                let finished = units.count { $0.status == .finished }
                let failed = units.count { $0.status == .failed }
                let systems = Set(units.map(\.system)).count
                let plan = try RunPlan(stored: run.plan)
                let metrics = plan.metrics.count
                let isNamed = plan.suiteName != run.suite.name
                records.append([
                    "run": run.id, "reference": reference, "suite": run.suite.name,
                    "suite_version": run.suite.version, "state": run.state.rawValue, "started": run.started,
                    "finished": run.finished, "videos": units.count, "finished_videos": finished,
                    "failed_videos": failed, "variants": systems, "metrics": metrics,
                    "plan_hash": run.planHash, "report_folder": plan.reportFolder,
                    "current": current.contains(run.id), "name": plan.suiteName,
                    "position": plan.reportFolder.flatMap(suites.firstIndex),
                ])
                table.rows.append([
                    reference, isNamed ? plan.suiteName : "\(run.suite.name) \(run.suite.version)",
                    run.state.rawValue, run.started,
                    "\(finished)/\(units.count)", "\(failed)", "\(systems)", "\(metrics)",
                ])
            }
        }
        print(json ? try jsonText(records) : table.text)
    }

    /// The runs that the reports show: the one requested last, or in a sweep the last one of each suite.
    ///
    /// - Parameter suites: those of the last requested sweep; empty if the last run was none.
    private static func current(_ runs: [RunRecord], in store: Store, suites: [String]) throws -> [Int64] {
        let names = Dictionary(
            uniqueKeysWithValues: runs.map { ($0.id, SweepFolder.reportName(of: $0) ?? "") })
        return try store.runsByRequest().uniqued { names[$0] }.filter {
            suites.isEmpty || (suites + [""]).contains(names[$0] ?? "")
        }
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
        commandName: "show", abstract: "Print the results of a run, or of all suites of a sweep.",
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
        let results = try reference.openAll(store: store, withShards: true)
        if perFrame { return try printFrames(of: results) }
        if json || summary { return try printJSON(of: results) }
        var texts = try results.runs.map { found in
            var screen = ResultScreen(try found.report().report(), isWhole: true, keepsUsualDecimals: true)
            screen.perVideo = perVideo
            return (results.sweep == nil ? "" : found.name.withoutControlCharacters + "\n\n") + screen.text
        }
        texts += results.missingSuites.map { "\($0.withoutControlCharacters): not run yet" }
        print(texts.joined(separator: "\n\n"))
    }

    private func printFrames(of results: RunReference.Results) throws {
        print(results.hasSeveralSuites ? FramesCSV.headerWithSuite : FramesCSV.header, terminator: "")
        for found in results.runs {
            try found.report().writeFrameRows(suite: results.hasSeveralSuites ? found.name : nil) {
                print($0, terminator: "")
            }
        }
    }

    /// Programs rely on the keys of a single run. So a sweep has those of its last requested suite, and all under `suites`.
    private func printJSON(of results: RunReference.Results) throws {
        let reports = try results.runs.map { try $0.report().report() }
        guard summary || results.hasSeveralSuites else { return print(try JSONRenderer().render(reports[0])) }
        let records = try zip(results.runs, reports).map { found, report in
            var result = JSONResult(report, folder: found.home, perVideo: perVideo || !summary)
            if !summary { result.summary = [:] }
            result.summary["run"] = "\(found.path):\(found.run)"
            result.summary["state"] = try found.store.run(found.run).state.rawValue
            result.summary["suite_name"] = found.name
            return result
        }
        var record = records[results.runs.firstIndex { $0.run == results.sweep?.latest } ?? 0]
        if results.hasSeveralSuites {
            record.summary["suites"] = records
            record.summary["missing_suites"] = results.missingSuites
        }
        print(try jsonText(record))
    }
}
