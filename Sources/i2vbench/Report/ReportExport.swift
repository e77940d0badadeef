import ArgumentParser
import Files
import Foundation
import I2VBenchKit
import Store

/// The results that `report` shows, grouped into the reports that its options ask for.
///
/// An *experiment* is what one command has generated or scored. It has a *run* for each of its test sets, and is a *sweep* if
/// there are several. To *join* runs is to merge them into one report that ranks all their models together. That is possible only
/// if they have the same samples. A *bundle* is a report folder that also has the videos and the database, to be sent to others.
///
/// There are three kinds of output, each in its own extension: a folder (`writeFolder`), a single file (`write(to:)`), and one
/// table or figure (`deliverExcerpt`). Each takes the first of these arrangements that applies; `--paper` goes straight to the
/// last:
/// 1. A report for each test set, if `isByTestSet()`.
/// 2. One report, if all runs can be joined.
/// 3. The layout of the papers' tables, which has columns for several built-in test sets (`paperDocument`). Without `--paper`,
///    a single table or figure gets it only if it is one of those tables.
struct ReportExport {
    let results: [ExperimentResults]
    /// The table or figure that is asked for, if any, and the choice of its rows and columns.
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
        // `i2vbench report BUNDLE`, with no other destination or output, writes the reports inside that bundle again.
        let readsOneBundle = options.runs.count == 1 && bundles[0] != nil
        let isWholeReport = !options.excerpt.isSingle && !options.paper
        if readsOneBundle, isWholeReport, options.out == nil {
            let folderInBundle = runs.count == 1 ? runs[0].destination : bundles[0]?.folder
            out = folderInBundle?.relativePath
            isBundle = true
        } else {
            out = options.out
            isBundle = options.bundle
        }

        // A printed table is usually pasted into a document. A printed list is for the user, who needs the videos' real paths.
        let isTableOrFigure = options.excerpt.isSingle && !request.options.listsRows
        let isForOthers = out != nil || isBundle || isTableOrFigure
        shortPaths = try isForOthers ? ShortPaths(of: runs) : nil
    }

    /// Returns the content with shortened paths if the output is meant for others, and otherwise unchanged.
    func shown(_ content: ReportContent) -> ReportContent { shortPaths.map(content.shortening) ?? content }

    /// Reads a run from its database, and applies the command's margins of equivalence to it.
    ///
    /// - Returns: the run, and as `home` the folder that has its input images and pictures.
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

    /// Returns the runs in the layout of the papers' tables, which is also the only one for runs on different test sets.
    ///
    /// Without `--paper`, call this only after joining the runs has failed. If they are all on one test set, the cause must then
    /// be that their samples differ, and this throws an error that says so.
    func paperDocument(_ testSets: [ExcerptMaker.TestSet]) throws -> Document {
        let reports = testSets.map(\.report)
        guard options.paper || Set(reports.map(\.content.testSet.id)).count > 1 else {
            throw Self.errorAboutDifferentSamples(in: reports)
        }
        // If any test set is not current, for example because it is outdated, the whole document is marked with its status.
        let status = reports.compactMap(\.content.provenance.testSetStatus).first { $0 != .current }
        return PaperDocument(
            try ExcerptMaker(testSets).reports(for: request), withPublished: options.withPublished
        )
        .document.marked(status)
    }

    private static func errorAboutDifferentSamples(in reports: [Report]) -> RunnerError {
        let samples = reports.map { Set($0.content.scores.map(\.video.sample)) }
        let common = samples.dropFirst().reduce(samples[0]) { $0.intersection($1) }
        let unsharedSamples = samples.reduce(Set()) { $0.union($1) }.subtracting(common).sorted()
        let names =
            unsharedSamples.prefix(3).joined(separator: ", ") + (unsharedSamples.count > 3 ? ", …" : "")
        let problem =
            if names.isEmpty {
                "others"  // The samples have the same names, but are not the same.
            } else if common.isEmpty {
                "no sample that all experiments have"
            } else {
                "samples that some experiments lack: \(names)"
            }
        return RunnerError.option(
            "runs", expected: "experiments over the same samples", found: problem,
            advice: "Score the folders together: `i2vbench score A B` matches their videos.")
    }

    /// Returns the reports that fill the papers' tables. The runs on one test set are joined, so that their models are ranked
    /// together. If they cannot be joined, each gets a report of its own.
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

    /// Prepares a report as the source of tables and figures.
    func testSet(_ joined: JoinedReport, named name: String? = nil) throws -> ExcerptMaker.TestSet {
        ExcerptMaker.TestSet(name ?? joined.testSetName, try Report(shown(joined.content))) { joined }
    }

    /// Whether each test set gets a report or a table of its own. That is so for a sweep, and for experiments on different custom
    /// test sets.
    func isByTestSet() throws -> Bool {
        if results.contains(where: { $0.testSets.count > 1 }) { return true }
        if results.count == 1 { return false }

        // The papers' tables have no columns for custom test sets.
        let runs = results.flatMap(\.runs)
        let testSets = try runs.map { try $0.store.run($0.id).testSet }
        let areCustom = try runs.allSatisfy { try $0.hasCustomTestSet }
        return areCustom && Set(runs.map(\.name)).count > 1 && Set(testSets.map(\.hash)).count > 1
    }

    /// Joins the runs of one test set into one report, for the arrangement by test set. Throws if their samples differ.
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
