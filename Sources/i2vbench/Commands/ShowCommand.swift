import ArgumentParser
import Files
import Foundation
import I2VBenchKit
import Store

/// `i2vbench show`: prints the stored results of an experiment as text, JSON or CSV.
struct ShowCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Print the results of an experiment.",
        discussion: "`i2vbench runs` lists all experiments.")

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

    @Flag(help: "Print JSON in the format of `score --json`, with the run's name and state.")
    var summary = false

    @Flag(help: "Also print the scores of every video.")
    var perVideo = false

    @Flag(help: "Print only the per-frame values of all metrics, as CSV.")
    var perFrame = false

    // The Python package reads through these flags, because its own SQLite may be too old to open the database.

    /// Prints the values of frames and clips behind each score.
    @Flag(help: .private)
    var scoreParts = false

    /// Prints the list `content.scores` of `--json` alone.
    @Flag(help: .private)
    var scores = false

    /// Leaves the tests out of `--summary`.
    @Flag(help: .private)
    var withoutTests = false

    func validate() throws {
        if perFrame, json || summary || perVideo {
            throw ValidationError("--per-frame prints CSV, so it takes no --json, --summary or --per-video.")
        }
    }

    func run() throws {
        let isText = !(scoreParts || scores || perFrame || json || summary)
        let experiments = isText ? reference.experiments : [reference]
        for (index, experiment) in experiments.enumerated() {
            if experiments.count > 1 { print("\(index == 0 ? "" : "\n")\(experiment.path ?? "")\n") }
            try show(experiment)
        }
    }

    private func show(_ reference: RunReference) throws {
        let results = try reference.openAll(store: store, withShards: true)
        if scoreParts {
            let run = results.leadingRun
            for record in try run.store.partRecords(run: run.id) { print(record) }
            return
        }
        if scores { return print(try jsonText(results.leadingRun.report().plainScores)) }
        if perFrame { return try printFrames(of: results) }
        if json || summary { return try printJSON(of: results) }
        var texts = try results.runs.map { run in
            var screen = ResultScreen(try run.report().report(), isWhole: true)
            screen.perVideo = perVideo
            let heading = results.isSweep ? run.name.withoutControlCharacters + "\n\n" : ""
            return heading + screen.text(through: NoteGate())
        }
        texts += results.missingTestSets.map { "\($0.withoutControlCharacters): not run yet" }
        if results.isSweep, results.isLastExperiment {
            texts.append("test sets: \(results.statusText.withoutControlCharacters)")
        }
        print(texts.joined(separator: "\n\n"))
    }

    private func printFrames(of results: ExperimentResults) throws {
        print(results.testSets.count > 1 ? FramesCSV.headerWithTestSet : FramesCSV.header, terminator: "")
        for run in results.runs {
            run.noteStatus()
            try run.report().writeFrameRows(testSet: results.testSets.count > 1 ? run.name : nil) {
                print($0, terminator: "")
            }
        }
    }

    /// Prints the results as JSON. Scripts rely on the keys of a single run, so a sweep has those of its last requested test
    /// set, and all test sets under `suites`.
    private func printJSON(of results: ExperimentResults) throws {
        let reports = try results.runs.map { try $0.report().report() }
        guard summary || results.testSets.count > 1 else {
            return print(try JSONRenderer().render(reports[0]))
        }
        // Unmerged shards are read from a temporary store.
        let file =
            PathKind(at: results.store.path) == nil
            ? results.folder.relativePath + "/store.sqlite" : results.store.path
        let records = try zip(results.runs, reports).map { run, report in
            var result = JSONResult(
                report, folder: run.destination, perVideo: perVideo || !summary, withTests: !withoutTests)
            if !summary { result.summary = [:] }
            result.summary["run"] = "\(file):\(run.id)"
            result.summary["state"] = try run.store.run(run.id).state.rawValue
            result.summary["suite_name"] = run.name
            result.summary["suite_status"] = report.content.provenance.testSetStatus
            return result
        }
        var record = records[results.runs.firstIndex { $0.id == results.leadingRun.id } ?? 0]
        if results.testSets.count > 1 {
            record.summary["suites"] = records
            record.summary["missing_suites"] = results.missingTestSets
            record.summary["suite_statuses"] = results.statusRecords
        }
        print(try jsonText(record))
    }
}
