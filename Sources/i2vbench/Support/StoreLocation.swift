import Files
import Foundation
import I2VBenchKit
import Store

/// Finds the database for a path that the user gives. It tries these in order:
///
/// 1. the path itself, or `store.sqlite` in it;
/// 2. `store.sqlite` in the parent folder, if the path is the subfolder of one of its test sets, such as `runs/plan/outdoor`;
/// 3. the database that the folder's report was made from, as for an exported report.
struct StoreLocation {
    /// The path of the database, which need not exist.
    private(set) var file: String
    /// Whether the path is that of the database itself.
    let isFile: Bool
    /// The folder of a test set, below that of the database.
    private(set) var subfolder: String?
    /// A report whose database is elsewhere, and the run that it shows.
    private(set) var reportFolder: URL?
    private(set) var reportedRun: Int64?

    var folder: URL { URL(fileURLWithPath: file).deletingLastPathComponent() }

    /// - Parameter given: the database that the user has named for a report.
    /// - Throws: `ReportError.incomparable` if the database of a report has been replaced with another one.
    init(of path: String, given: String? = nil) throws {
        let kind = PathKind(at: path)
        isFile = kind == .file
        file = kind == .folder ? path + "/store.sqlite" : path
        guard PathKind(at: file) == nil else { return }

        let url = URL(fileURLWithPath: path, isDirectory: true)
        let real = url.standardizedFileURL.resolvingSymlinksInPath()
        let isFreeOfLinks =
            url.lastPathComponent == real.lastPathComponent && !path.parentFolder.isEmpty
            && url.path == real.path
        let parentDatabase = (isFreeOfLinks ? path : real.path).parentFolder + "/store.sqlite"
        if given == nil, try Self.hasTestSet(real.lastPathComponent, in: parentDatabase) {
            file = parentDatabase
            subfolder = real.lastPathComponent
            return
        }

        guard
            let provenance = WrittenReport.read(in: url)?.provenance
                ?? PostponedReport.read(in: url)?.provenance,
            let reference = provenance.reference.flatMap(RunReference.init(argument:)),
            let named = reference.path
        else { return }
        reportFolder = url
        reportedRun = reference.number
        file = try given ?? Self.store(named: named, of: provenance, around: real)
    }

    private static func hasTestSet(_ subfolder: String, in file: String) throws -> Bool {
        guard PathKind(at: file) != nil else { return false }
        let store = try Store(path: file, access: .readOnly)
        if try ExperimentResults(
            in: store, folder: URL(fileURLWithPath: file.parentFolder), subfolder: subfolder) != nil
        {
            return true
        }
        guard try store.lastExperiment()?.testSets.contains(where: { $0.name == subfolder }) == true else {
            return false
        }
        throw ReportError.incomparable(
            what: "the test set \(subfolder)", expected: "results", found: "that it is not run yet",
            advice: "Run the whole plan.")
    }

    /// Finds the database of a report. The report names it relative to the working directory of the run, which is one of the
    /// report's parent folders. That name may belong to another database by now, so only one with the report's run is accepted.
    private static func store(named name: String, of provenance: ReportContent.Provenance, around report: URL)
        throws -> String
    {
        let folders = sequence(first: report.path) { $0 == "/" ? nil : $0.parentFolder }
        let candidates = folders.map { name.hasPrefix("/") ? name : "\($0)/\(name)" }
        let named = candidates.map { PathKind(at: $0) == .folder ? $0 + "/store.sqlite" : $0 }.filter {
            PathKind(at: $0) != nil
        }
        let enclosing = folders.map { $0 + "/store.sqlite" }.filter { PathKind(at: $0) != nil }
        // A database in the report's own folder has moved with it if the folder was renamed or copied.
        let beside = report.appendingPathComponent(URL(fileURLWithPath: name).lastPathComponent).path
        let besideFile = PathKind(at: beside) == .file ? [beside] : []

        for file in (besideFile + enclosing + named).uniqued() {
            let runs = try Store(path: file, access: .readOnly).runs()
            guard let run = runs.first(where: { "\($0.id)" == provenance.run }) else { continue }
            // Reports of earlier versions have only the date.
            let isSame =
                provenance.planHash.map { $0 == run.planHash }
                ?? [run.started, run.finished].contains(provenance.date)
            if isSame { return file }
        }
        guard let other = named.first else {
            return name.hasSuffix(".sqlite") ? name : name + "/store.sqlite"
        }
        throw ReportError.incomparable(
            what: report.path, expected: "the database that this report was made from",
            found: "other results in \(other)",
            advice: "Name the results folder itself, or its database with --store.")
    }
}
