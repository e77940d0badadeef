import ArgumentParser
import Files
import Foundation
import I2VBenchKit
import Store

/// The results that `report` shows, grouped into the reports that its options ask for.
///
/// `--out` and the other options choose among three outputs, each in its own extension: a folder, a single file, or one table or
/// figure. Runs over the same samples are joined into one report. The test sets of a sweep get a report each. Runs on different
/// built-in test sets are shown in the layout of the papers' tables. A bundle is a folder that also has the videos and the
/// database, to be sent to somebody else.
struct ReportExport {
    let results: [ExperimentResults]
    let request: ExcerptRequest
    let options: ReportCommand
    /// The path of `--out`. Without that option, a bundle gets its own folder here, so that its reports are written again.
    let out: String?
    /// Whether the folder is, or becomes, a bundle.
    let isBundle: Bool
    /// Shortens the paths in output that is meant for others. It is nil for the reports of a results folder, and for a list in
    /// a terminal.
    let shortPaths: ShortPaths?

    var allRuns: [ExperimentResults.Run] { results.flatMap(\.runs) }
    /// The results if there is only one experiment, and otherwise nil.
    var onlyExperiment: ExperimentResults? { results.count == 1 ? results[0] : nil }

    init(_ results: [ExperimentResults], request: ExcerptRequest, by options: ReportCommand) throws {
        self.results = results
        self.request = request
        self.options = options

        let runs = results.flatMap(\.runs)
        let bundles = results.map { ResultsBundle(of: $0.store) }
        let isWholeBundle = options.runs.count == 1 && bundles[0] != nil
        let staysInBundle = isWholeBundle && options.out == nil && !options.excerpt.isSingle && !options.paper
        let ownFolder = runs.count == 1 ? runs[0].destination : bundles[0]?.folder
        out = staysInBundle ? ownFolder?.relativePath : options.out
        isBundle = options.bundle || staysInBundle

        let isExport = out != nil || isBundle || options.excerpt.isSingle && !request.options.listsRows
        shortPaths = try isExport ? ShortPaths(of: runs) : nil
    }

    func shown(_ content: ReportContent) -> ReportContent { shortPaths.map(content.shortening) ?? content }

    func read(_ run: ExperimentResults.Run) throws -> (report: StoredRun, home: URL) {
        var report = try run.report()
        try report.judge(with: options.margin.settings)
        return (report, run.home)
    }

    /// The page for all test sets.
    func document(of testSets: [SweepDocument.TestSet]) throws -> SweepDocument {
        let commands = try results.commands()
        return SweepDocument(
            title: onlyExperiment?.title ?? "Results by test set",
            command: shortPaths?.commands(commands) ?? commands,
            testSets,
            paperTables: onlyExperiment?.paperTables ?? [:])
    }

    /// The runs in the layout of the papers' tables, which is also the only one for runs on different test sets.
    func paperDocument(_ testSets: [ExcerptMaker.TestSet]) throws -> Document {
        let reports = testSets.map(\.report)
        guard options.paper || Set(reports.map(\.content.testSet.id)).count > 1 else {
            let samples = reports.map { Set($0.content.scores.map(\.video.sample)) }
            let common = samples.dropFirst().reduce(samples[0]) { $0.intersection($1) }
            let unsharedSamples = samples.reduce(Set()) { $0.union($1) }.subtracting(common).sorted()
            let names =
                unsharedSamples.prefix(3).joined(separator: ", ") + (unsharedSamples.count > 3 ? ", …" : "")
            let problem =
                if names.isEmpty {
                    "others"
                } else if common.isEmpty {
                    "no sample that all experiments have"
                } else {
                    "samples that some experiments lack: \(names)"
                }
            throw RunnerError.option(
                "runs", expected: "experiments over the same samples", found: problem,
                advice: "Score the folders together: `i2vbench score A B` matches their videos.")
        }
        let status = reports.compactMap(\.content.provenance.testSetStatus).first { $0 != .current }
        return PaperDocument(
            try ExcerptMaker(testSets).reports(for: request), withPublished: options.withPublished
        )
        .document.marked(status)
    }

    /// One report for the runs on each test set, so that their models are ranked together; one for each run where they cannot be.
    func testSetsOfPaper(_ runs: [(report: StoredRun, home: URL)]) throws -> [ExcerptMaker.TestSet] {
        try runs.grouped(by: \.report.record.testSet.name).flatMap {
            runsOfTestSet -> [ExcerptMaker.TestSet] in
            do {
                if runsOfTestSet.count > 1, let joined = try JoinedReport(runsOfTestSet, withPublished: true)
                {
                    return [try testSet(joined)]
                }
            } catch let error as ReportError {
                printToStandardError(
                    .routine(
                        "the experiments on \(runsOfTestSet[0].report.record.testSet.name) are not ranked together: \(error)"
                    ))
            }
            return try runsOfTestSet.map {
                try testSet(JoinedReport($0.report, home: $0.home, withPublished: true))
            }
        }
    }

    func testSet(_ joined: JoinedReport, named name: String? = nil) throws -> ExcerptMaker.TestSet {
        ExcerptMaker.TestSet(name ?? joined.testSetName, try Report(shown(joined.content))) { joined }
    }

    /// Whether each test set gets a report or a table of its own.
    func isByTestSet() throws -> Bool {
        if results.contains(where: { $0.testSets.count > 1 }) { return true }
        if results.count == 1 { return false }

        // The papers' tables have no columns for custom test sets.
        let runs = results.flatMap(\.runs)
        let testSets = try runs.map { try $0.store.run($0.id).testSet }
        let areCustom = try runs.allSatisfy { try $0.hasCustomTestSet }
        return areCustom && Set(runs.map(\.name)).count > 1 && Set(testSets.map(\.hash)).count > 1
    }

    /// Joins the runs of one test set into one report.
    func joined(_ runs: [ExperimentResults.Run]) throws -> JoinedReport {
        var stored = try runs.map(read)
        // Statistical tests are corrected for the number of test sets. A single experiment has recorded that number, even if a
        // bundle has only one of them. For several experiments, it is counted here.
        if results.count > 1 {
            let testSetCount = Set(results.flatMap(\.testSets).map(\.name)).count
            for index in stored.indices { stored[index].report.testSetCount = testSetCount }
        }
        guard var joined = try JoinedReport(stored, withPublished: options.withPublished) else {
            throw RunnerError.option(
                "runs", expected: "experiments over the same samples",
                found: "others in the test set \(runs[0].name)",
                advice: "Report the sweeps one by one.")
        }
        joined.content.testSet.name = runs[0].name
        if let note = try results.noteOnOtherWeights(of: runs[0]) { joined.content.add([note]) }
        return joined
    }
}
