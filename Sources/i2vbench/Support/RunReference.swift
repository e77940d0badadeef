import ArgumentParser
import Files
import Foundation
import I2VBenchKit
import Store

/// A run as commands name it: its number in `--store`, or `FOLDER:NUMBER`, or a folder for what was last requested there.
struct RunReference: ExpressibleByArgument, Hashable {
    static let help =
        "A results folder (its last requested run, or all suites of a sweep), FOLDER:NUMBER, or a run number with --store."

    /// Folder of a run or file of a store; nil for the one that `--store` names.
    var path: String?
    var number: Int64?

    init(folder: String) { path = folder }

    init?(argument: String) {
        guard !argument.isEmpty else { return nil }
        if let number = Int64(argument) {
            self.number = number
        } else if let colon = argument.lastIndex(of: ":"),
            let number = Int64(argument[argument.index(after: colon)...])
        {
            (path, self.number) = (String(argument[..<colon]), number)
        } else {
            path = argument
        }
    }

    struct Found {
        var store: Store
        /// Path of the store, also where that is still to be merged.
        var path: String
        var run: Int64
        var folder: URL
        /// Where the run wrote its report: a sweep has a folder for each of its suites.
        var home: URL
        /// What its suite is called.
        var name: String

        func report() throws -> RunReport { try RunReport(store: store, run: run) }
    }

    /// One run, or the runs of all suites of a sweep.
    struct Results {
        /// In the order of the plan; never empty.
        var runs: [Found]
        /// nil unless the reference names the folder of a whole sweep.
        var sweep: CurrentRuns?

        /// The suites of the plan that have not been run yet.
        var missingSuites: [String] { sweep?.suites.filter { $0.run == nil }.map(\.name) ?? [] }
        var hasSeveralSuites: Bool { sweep?.suites.count ?? 0 > 1 }
        var isOneSuiteOfSweep: Bool { sweep == nil && runs[0].home != runs[0].folder }
    }

    /// For commands that take a single run. Of a sweep with several suites, it takes the last and says so.
    func open(store option: String?) throws -> Found {
        let results = try openAll(store: option)
        let found = results.runs.first { $0.run == results.sweep?.latest } ?? results.runs[0]
        if results.runs.count > 1 {
            let names = results.runs.map(\.name).joined(separator: ", ")
            printToStandardError(
                "note: \(path ?? "") has the suites \(names); this is \(found.name). For another, name its folder."
                    .withoutControlCharacters)
        }
        return found
    }

    /// - Parameter withShards: whether the results of shards count before they are merged. They can only be read.
    func openAll(store option: String?, withShards: Bool = false) throws -> Results {
        guard let named = path ?? option else {
            throw RunnerError.option(
                "run", expected: "FOLDER:NUMBER, or a number together with --store", found: "\(number ?? 0)",
                advice: "Add the database, as in --store runs/demo/store.sqlite.")
        }
        var (file, number) = (named, number)
        /// Where the run wrote its report, if its store lies elsewhere.
        var reportFolder: URL?
        if PathKind(at: named) == .folder {
            let found = Self.store(in: named)
            (file, number) = (found.path, number ?? found.run)
            if !found.isInside {
                file = option ?? file
                reportFolder = URL(fileURLWithPath: named, isDirectory: true)
            }
        }
        let shards = try number == nil ? UnmergedShards(in: named) : nil
        if let shards, withShards {
            printToStandardError("note: \(shards.note)")
        } else if shards != nil, !FileManager.default.fileExists(atPath: file) {
            throw RunnerError.shards(
                "the shards in \(named) are not merged yet",
                advice:
                    "`i2vbench show` and `i2vbench view` have their results so far; `i2vbench merge PLAN` merges them."
            )
        }
        let store = try (withShards ? shards?.open() : nil) ?? Store(path: file, access: .readOnly)
        let current = try number == nil ? store.currentRuns() : nil
        guard let run = number ?? current?.latest else {
            throw RunnerError.option(
                "run", expected: "a database that contains a run", found: file,
                advice: "Create one with `i2vbench run` or `i2vbench score`.")
        }
        let folder = URL(fileURLWithPath: file).deletingLastPathComponent()
        func found(_ run: Int64) throws -> Found {
            // Asking for its record tells a number that is not there from one that is.
            let record = try store.run(run)
            let plan = try? record.decodedPlan()
            let home = plan?.reportFolder.map { folder.appendingPathComponent($0, isDirectory: true) }
            return Found(
                store: store, path: file, run: run, folder: folder, home: reportFolder ?? home ?? folder,
                name: plan?.suiteName ?? record.suite.name)
        }
        guard let current, !current.suites.isEmpty else { return Results(runs: [try found(run)]) }
        return Results(runs: try current.suites.compactMap(\.run).map(found), sweep: current)
    }

    /// The store of the results in a folder, and the run that the report there names if the store lies elsewhere.
    static func store(in folder: String) -> (path: String, run: Int64?, isInside: Bool) {
        let own = folder + "/store.sqlite"
        guard !FileManager.default.fileExists(atPath: own), let recorded = recorded(in: folder) else {
            return (own, nil, true)
        }
        return (recorded.path ?? own, recorded.run, false)
    }

    /// The store, also where it is gone by now, and the run that the report in a folder names, for runs that had another `--store`.
    ///
    /// A report names its store from the folder that the run was started in, which is one of those around its own.
    private static func recorded(in folder: String) -> (path: String?, run: Int64?)? {
        let home = URL(fileURLWithPath: folder, isDirectory: true).standardizedFileURL
        guard let reference = WrittenReport.read(in: home)?.provenance.reference,
            let named = RunReference(argument: reference), let path = named.path
        else { return nil }
        var around = home
        while true {
            let place = URL(fileURLWithPath: path, relativeTo: around).standardizedFileURL.path
            let file = PathKind(at: place) == .folder ? place + "/store.sqlite" : place
            if FileManager.default.fileExists(atPath: file) { return (file, named.number) }
            guard around.path != "/" else {
                return (path.hasSuffix(".sqlite") ? path : path + "/store.sqlite", named.number)
            }
            around.deleteLastPathComponent()
        }
    }
}
