import ArgumentParser
import Foundation
import I2VBenchKit
import Store

/// `i2vbench runs`: prints a table with a row for each run, and then lists the experiments with what changed between them.
///
/// A run is the part of an experiment for one test set. A step of `ExperimentHistory` is one experiment.
struct RunsCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "runs", abstract: "List experiments, and what changed between them.",
        discussion:
            "Other commands take an experiment as FOLDER@N, and one of its test sets as FOLDER/TESTSET@N."
    )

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
            ["experiment", "test set", "started"], numbers: ["videos", "variants", "metrics"], ["status"])
        var records: [JSONObject] = []
        var experiments: [String] = []
        for location in try stores().map({ try StoreLocation(of: $0) }) {
            let path = location.file
            let store = try Store(path: path, access: .readOnly).withoutSecrets()
            let folder = path.hasSuffix("/store.sqlite") ? String(path.dropLast("/store.sqlite".count)) : path
            var history = try ExperimentHistory(of: store, folder: location.reportFolder)
            if let last = history.steps.indices.last, let shards = try UnmergedShards(in: folder) {
                printToStandardError(.routine("the shards in \(folder) are not merged yet"))
                try shards.outdate(&history.steps[last].results)
            }

            var rows: [Entry] = []
            for run in try store.runs() {
                let entry = try Entry(run, in: store, folder: folder, history)
                records.append(entry.record)
                rows.append(entry)
            }
            table.rows += rows.sorted { $0.experiment < $1.experiment }.map(\.row)
            // The table says all about a single run.
            if history.steps.count > 1 || history.steps.first?.results.isSweep == true {
                experiments += history.steps.map { Self.text(of: $0, in: folder) }
            }
        }
        let list = experiments.isEmpty ? "" : "\n\nexperiments\n" + experiments.joined(separator: "\n")
        print(
            json
                ? try jsonText(records)
                : table.text(repeatingLeading: 2) + list.withoutControlCharacters.withWrappedLines)
    }

    /// One run, as a JSON record and as a row of the table. Its `state` says whether its work has finished. Its `status` says
    /// how it counts in the folder's last experiment, such as current or outdated, and is nil if it is not part of that.
    private struct Entry {
        let record: JSONObject
        let row: [String]
        /// The number of the run's experiment.
        let experiment: Int64

        init(_ run: RunRecord, in store: Store, folder: String, _ history: ExperimentHistory) throws {
            let reference = "\(folder):\(run.id)"
            let videos = try store.videoCounts(run: run.id)
            let step = history.step(of: run.id)
            let plan = try step?.results.runs.first { $0.id == run.id }?.plan ?? run.decodedPlan()

            let last = history.steps.last(where: \.results.isLastExperiment)?.results
            let status = last?.runs.first { $0.id == run.id }?.status
            let isCurrent = status != nil && status != .outdated
            let position = plan.invocation.reportFolder.flatMap {
                last?.testSets.map(\.name).firstIndex(of: $0)
            }
            let statuses = status == nil ? nil : last?.statusRecords
            let hasOneTestSet = step?.results.testSets.count == 1
            let changes = (step?.testSetChanges ?? []) + (step?.changes[run.id] ?? [])
            record = [
                "run": run.id, "reference": reference, "suite": run.testSet.name,
                "suite_version": run.testSet.version, "state": run.state.rawValue, "started": run.started,
                "finished": run.finished, "videos": videos.all, "finished_videos": videos.finished,
                "failed_videos": videos.failed, "variants": videos.variants, "metrics": plan.metrics.count,
                "plan_hash": run.planHash,
                "report_folder": plan.invocation.reportFolder.map {
                    hasOneTestSet ? "." : SweepDocument.folder(ofTestSet: $0)
                },
                "current": isCurrent, "name": plan.testSetName, "position": position, "suite_status": status,
                "suite_statuses": statuses, "experiment": step?.number, "changes": changes,
            ]

            let name =
                plan.testSetName == run.testSet.name
                ? "\(run.testSet.name) \(run.testSet.version)" : plan.testSetName
            // Most runs are current, and the list of experiments says so.
            let statusSuffix = isCurrent ? "" : ", " + (status?.label ?? "earlier")
            experiment = step?.number ?? .max
            let started = step?.results.experiment?.started ?? run.started
            let minute = started.prefix(16).replacing("T", with: " ")
            row = [
                step.map { "\(folder)@\($0.number)" } ?? reference, name, String(minute),
                "\(videos.finished)/\(videos.all)", "\(videos.variants)", "\(plan.metrics.count)",
                run.state.rawValue + statusSuffix,
            ]
        }
    }

    /// Returns the entry of one experiment in the list below the table.
    private static func text(of step: ExperimentHistory.Step, in folder: String) -> String {
        let isLast = step.results.isLastExperiment
        let testSets = step.results.testSets.map { testSet in
            isLast || testSet.status != .current ? "\(testSet.name) (\(testSet.status.label))" : testSet.name
        }
        let changes = step.allChanges
        let resultsFolder = step.results.experiment?.folder ?? "another folder"
        let started = step.results.experiment.map { ", started \($0.started)" } ?? ""
        return "\(folder)@\(step.number)  \(testSets.joined(separator: ", "))"
            + (resultsFolder == "." ? "" : " in \(resultsFolder)") + started
            + (changes.isEmpty ? "" : "\n  \(changes.summary)")
    }

    private func stores() throws -> [String] {
        if let store { return [store] }
        guard folders.isEmpty else { return folders }
        let found = Store.paths(in: "runs")
        guard !found.isEmpty else {
            throw RunnerError.option(
                "folder", expected: "results in runs/", found: "none", advice: "Name a folder or a --store.")
        }
        return found
    }
}
