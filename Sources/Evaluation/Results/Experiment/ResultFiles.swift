import Analysis
import Benchmarks
import Foundation
import Hashing
import Planning
import Reports
import Store
import StoredWork

/// Keeps the reports in a results folder in agreement with the last experiment of its database.
///
/// Each report's folder records a subject: a text that identifies the results that the report shows. A report whose subject no
/// longer matches is superseded, and is removed or written again.
///
/// A command uses this class in three steps. Before the work, `retire` replaces superseded reports with a page that says “No
/// report yet”. After each test set, `write` writes its report. At the end, `writeOverview` writes the page for all test sets.
///
/// With one test set, the report is in the results folder itself. With several, each has a subfolder, and the results folder has
/// the overview. A `Group` is one kind of file of a report, such as its Markdown pages or its pictures.
package final class ResultFiles {
    private typealias Group = ReportFolder.Group

    private let store: Store
    private let resultsFolder: URL
    private let withPublished: Bool
    /// If false, superseded reports are only removed, and `i2vbench report` writes the new ones.
    private let writesReports: Bool
    private let note: (Note) -> Void
    /// Is called with true before a report is written, and with false afterwards.
    package var onWriting: (Bool) -> Void = { _ in }
    /// The pages that this command has built, by their subjects.
    private var pages: [String: ReportPages] = [:]
    /// The experiment as it was when superseded reports were last removed.
    private var experimentAtLastRetire: ExperimentRecord?

    /// The line that is put above the tables for a paper when they are superseded. They are marked instead of being removed.
    private static let tableMark =
        "Outdated: the experiment of this folder has changed since this table was written."

    /// The groups of files that are removed with a superseded report. Its pictures stay, for the next report to reuse.
    private static let groupsWithNumbers = Set(Group.allCases).subtracting(Group.pictures).subtracting([
        .paperTables, .videoTable,
    ])

    package init(
        of store: Store, in resultsFolder: URL, withPublished: Bool = false, writesReports: Bool = true,
        note: @escaping (Note) -> Void = { _ in }
    ) {
        self.store = store
        self.resultsFolder = resultsFolder
        self.withPublished = withPublished
        self.writesReports = writesReports
        self.note = note
    }

    /// Returns the path at which a results folder keeps a copy of a plan file.
    package static func copy(ofPlan text: String, in folder: URL) -> URL {
        folder.appendingPathComponent("plans/plan-\(SHA256.hex(of: text.utf8).prefix(12)).yaml")
    }

    /// Returns the text that identifies a run's results. A report whose folder records another subject is superseded.
    static func subject(of run: StoredRun) throws -> String {
        try subject(of: run.record, run.status, testSetCount: run.testSetCount)
    }

    private static func subject(of run: RunRecord, _ status: TestSetStatus?, testSetCount: Int) throws
        -> String
    {
        let analysis = try AnalysisSettings(plan: run.plan).digest
        return "run \(run.id) \(run.planHash) \(analysis) \(status?.rawValue ?? "earlier")"
            + (testSetCount > 1 ? " among \(testSetCount) suites" : "")
    }

    private func subject(of run: ExperimentResults.Run) throws -> String {
        try Self.subject(of: run.record, run.status, testSetCount: run.testSetCount ?? 1)
    }

    private func subject(of results: ExperimentResults) throws -> String {
        try results.testSets.map { "\($0.name): \(try $0.run.map(subject) ?? "not run")" }.joined(
            separator: ", ")
    }

    /// Removes or marks all superseded reports. This is done before the work starts, because a killed process cannot do it
    /// afterwards.
    ///
    /// - Parameter pending: the test sets whose reports the command will write when their work is done.
    package func retire(pending: [String?]) throws {
        // This method is called before each test set and reads the reports of all, so it returns early if nothing has changed.
        let last = try store.lastExperiment(in: resultsFolder)
        if let experimentAtLastRetire, experimentAtLastRetire.id == last?.id,
            experimentAtLastRetire.testSets == last?.testSets
        {
            return
        }
        experimentAtLastRetire = last

        let results = try ExperimentResults(in: store.withoutSecrets(), folder: resultsFolder)
        let hasSubfolders = results.testSets.count > 1
        // These reports are renewed first, because they may take their pictures from the folders that are cleared next.
        for run in results.runs where hasSubfolders && !pending.contains(run.name) { try renew(run) }
        try removeLeftovers(beside: results)
        if hasSubfolders { try retire(resultsFolder, unless: subject(of: results), results.statusText) }

        for run in results.runs where !hasSubfolders || pending.contains(run.name) {
            // Only a current run may keep its report.
            let subject = try run.status == .current ? subject(of: run) : nil
            try retire(run.destination, unless: subject, "\(run.name) (\(run.status.label))")
        }
    }

    /// Removes the reports that have no place in the experiment's layout. Files that the user has added or edited stay.
    package func removeLeftovers(beside results: ExperimentResults) throws {
        let hasSubfolders = results.testSets.count > 1
        let current = results.runs.map { SweepDocument.folder(ofTestSet: $0.name) }
        let known = try store.lastRunsOfTestSets().keys.flatMap(ExperimentResults.subfolders)
        for name in Set(known).subtracting(hasSubfolders ? current : []) {
            let folder = resultsFolder.appendingPathComponent(name, isDirectory: true)
            // It may have become the results folder of another command.
            guard !FileManager.default.fileExists(atPath: folder.path + "/store.sqlite"),
                ReportFolder(folder).hasReport
            else { continue }
            try remove(Set(Group.allCases), from: folder)
            // Earlier experiments still need their input images.
            try ReportFolder.moveMedia(from: folder, to: resultsFolder)
            rmdir(folder.path)
        }
        guard hasSubfolders else { return }
        // The results folder itself keeps only the overview, the paper's tables and the plan.
        try remove(
            Set(Group.allCases).subtracting(SweepDocument.groups).subtracting([.paperTables, .plan]),
            from: resultsFolder)
    }

    private func remove(_ groups: Set<Group>, from url: URL) throws {
        let folder = ReportFolder(url)
        guard groups.contains(where: { !folder.paths(in: $0).isEmpty }) else { return }
        try ReportFolder.update(url, replacing: groups, note: note) { _ in }
    }

    /// Replaces a report with a page that says why there is none, unless the report has the given subject. With nil, it is
    /// always replaced.
    private func retire(_ url: URL, unless subject: String?, _ status: String) throws {
        let existing = ReportFolder(url)
        guard existing.hasReport, subject == nil || existing.subject != subject else { return }

        let page = Document([
            .heading(1, "No report yet"), .paragraph([.text("Test sets: \(status).")]),
            .paragraph([
                "The experiment is running or was interrupted; its command resumes it. ",
                .code("i2vbench report"),
                " writes the results so far, and ", .code("i2vbench runs"), " lists earlier ones.",
            ]),
        ])
        try ReportFolder.update(url, replacing: Self.groupsWithNumbers, note: note) { folder in
            try replacePages(in: folder, with: page)
            for path in folder.paths(in: .paperTables) {
                let text = try String(contentsOf: folder.file(path), encoding: .utf8)
                guard !text.contains(Self.tableMark) else { continue }
                let mark = path.hasSuffix(".tex") ? "% \(Self.tableMark)" : "> **\(Self.tableMark)**"
                try folder.write(mark + "\n\n" + text, as: path, in: .paperTables)
            }
        }
    }

    /// Writes a placeholder page, so that links to an earlier report still work. It is skipped if the folder had no report and
    /// will get none.
    private func replacePages(in folder: ReportFolder, with page: Document) throws {
        guard writesReports || !folder.paths(in: .markdown).isEmpty else { return }
        try folder.write(page, formats: [.markdown, .html])
    }

    /// Writes the report of a test set that the command does not work on, if it is superseded or gone.
    private func renew(_ run: ExperimentResults.Run) throws {
        let folder = ReportFolder(run.destination)
        // A report that `--no-report` has postponed is missing only for a command that writes reports.
        let isMissing = Self.isPostponed(run) ? writesReports : folder.paths(in: .markdown).isEmpty
        guard try folder.subject != subject(of: run) || isMissing else { return }
        _ = try write(run.report(), to: run.destination, from: run.home)
    }

    /// Returns the report in a folder if writing it again would give the same files, and nil otherwise.
    package func unchangedReport(_ run: StoredRun, in url: URL) throws -> Report? {
        let folder = ReportFolder(url)
        guard folder.source == Self.source(of: run), folder.isIntact,
            let written = WrittenReport.read(in: url),
            !written.pictures.isEmpty
        else { return nil }

        let report = try run.report(withPublished: withPublished, pictures: written.pictures)
        let built = Self.pages(of: report, in: url)
        let json = JSONRenderer()
        guard try folder.has(json.render(report, page: built.firstPage), as: json.fileName) else {
            return nil
        }
        pages[try Self.subject(of: run)] = built
        return report
    }

    /// Returns a hash of the program version and the videos' paths. They affect the files of a report, but are not compared
    /// through `report.json`.
    private static func source(of run: StoredRun) -> String {
        let paths = run.runVideos.map { $0.file?.path ?? "" }
        return SHA256.hex(of: ([I2VBenchVersion.text] + paths).joined(separator: "\n").utf8)
    }

    /// Writes a run's report in the standard formats, and the exports that were asked for in this folder before.
    ///
    /// `source` is the folder of its earlier report, if that is another folder.
    package func write(
        _ run: StoredRun, to folder: URL, from source: URL? = nil, inputs: ReportWriter.Inputs? = nil
    ) throws -> Report {
        guard writesReports else { return try postpone(run, in: folder, inputs: inputs) }
        onWriting(true)
        defer { onWriting(false) }

        var writer = ReportWriter(formats: ReportFormat.standard.union(ReportFolder(folder).exports))
        // The other formats have no place to say that they are outdated.
        if run.status == .outdated { writer.formats = [.markdown, .html, .json, .latex] }
        let subject = try Self.subject(of: run)
        writer.subject = subject
        writer.source = Self.source(of: run)
        writer.note = note
        let written = try writer.write(
            JoinedReport(run, home: source ?? folder, withPublished: withPublished), to: folder,
            inputs: inputs)

        pages[subject] = written
        return written.report
    }

    /// Writes the table of a run's finished videos, or removes that of an earlier run. It stays if the command has read it.
    package func write(_ table: VideoTable, to url: URL) throws {
        let existing = ReportFolder(url)
        let isInput = FileDigests.current.seen.contains(.current(existing.file(VideoTable.fileName).path))
        guard !isInput, !table.rows.isEmpty || !existing.paths(in: .videoTable).isEmpty else { return }
        try ReportFolder.update(url, replacing: [.videoTable], subject: existing.subject, note: note) {
            folder in
            folder.source = existing.source
            guard !table.rows.isEmpty else { return }
            try folder.writeIfChanged(table.text(in: url.path), as: VideoTable.fileName, in: .videoTable)
        }
    }

    /// Writes the page for all test sets of a sweep, if it has several. Returns the report of each test set by its name.
    package func writeOverview(of results: ExperimentResults) throws -> [String: Report] {
        var reports: [String: Report] = [:]
        let document = try results.document { run in
            try renew(run)
            let built =
                try pages[self.subject(of: run)]
                ?? Self.pages(of: run.report().report(withPublished: withPublished), in: run.destination)
            reports[run.name] = built.report
            return built
        }
        guard results.testSets.count > 1 else { return reports }

        let subject = try self.subject(of: results)
        if writesReports {
            try ReportFolder.update(
                resultsFolder, replacing: SweepDocument.groups, subject: subject, note: note
            ) {
                try document.write(to: $0)
            }
        } else if ReportFolder(resultsFolder).subject != subject
            || results.runs.contains(where: Self.isPostponed)
        {
            try withdrawReport(in: resultsFolder, subject: subject, leaving: nil)
        }
        return reports
    }

    private static func pages(of report: Report, in folder: URL) -> ReportPages {
        let pages = ReportPages(report)
        pages.animationPath = ReportFolder(folder).paths(in: .animation).first
        return pages
    }
}

// Handles the reports that `--no-report` postpones until `i2vbench report` is called.
extension ResultFiles {
    private static func isPostponed(_ run: ExperimentResults.Run) -> Bool {
        PostponedReport.read(in: run.destination) != nil
    }

    /// Saves what a later `i2vbench report` cannot take from the database, instead of writing the report.
    private func postpone(_ run: StoredRun, in url: URL, inputs: ReportWriter.Inputs?) throws -> Report {
        let built = ReportPages(try run.report(withPublished: withPublished))
        if let inputs { try ReportWriter.keep(inputs, of: run, for: built, in: url) }

        let postponed = PostponedReport(
            provenance: built.report.content.provenance,
            hasContactSheets: inputs != nil || Self.hadContactSheets(run, in: url))
        let subject = try Self.subject(of: run)
        try withdrawReport(in: url, subject: subject, leaving: postponed)
        pages[subject] = built
        return built.report
    }

    private static func hadContactSheets(_ run: StoredRun, in url: URL) -> Bool {
        guard let written = WrittenReport.read(in: url) else {
            return PostponedReport.owesContactSheets(of: run, in: url)
        }
        return run.isShown(by: written.provenance) && !written.pictures.isEmpty
    }

    /// Replaces a report with a page that mentions `--no-report`.
    ///
    /// `retire` is not enough: a run keeps its subject when it gains scores, as when failed videos are tried again.
    private func withdrawReport(in url: URL, subject: String, leaving postponed: PostponedReport?) throws {
        let page = Document([
            .heading(1, "No report yet"),
            .paragraph([
                "The last command was run with ", .code("--no-report"), ". ", .code("i2vbench report"),
                " writes the report of its results.",
            ]),
        ])
        try ReportFolder.update(url, replacing: Self.groupsWithNumbers, subject: subject, note: note) {
            folder in
            try replacePages(in: folder, with: page)
            try postponed?.write(to: folder)
        }
    }
}
