import ArgumentParser
import Files
import Foundation
import I2VBenchKit
import Samples
import Store

/// An argument that names results: a folder, `FOLDER@EXPERIMENT`, `FOLDER:RUN`, or the number of a run in `--store`.
///
/// An experiment is one command as it was run, and has a run for each test set. `runs/demo` is the folder's last experiment,
/// `runs/demo@2` its second, `runs/demo/outdoor` one test set, and `runs/demo:5` the run with the id 5. The folder may also be an
/// exported report, which leads to its database, or a sweep whose shards are not merged yet.
struct RunReference: ExpressibleByArgument, Hashable {
    static let help =
        "A results folder for its last experiment, FOLDER@N for another, or FOLDER/TESTSET for one test set."

    /// Folder of a run or file of a store; nil for the one that `--store` names.
    var path: String?
    var number: Int64?
    var experiment: Int64?
    private var masksSecrets = true

    /// The same reference without masking of secrets. Running a command again needs its signed links.
    var unmasked: RunReference {
        var reference = self
        reference.masksSecrets = false
        return reference
    }

    init(folder: String) { path = folder }

    init?(argument: String) {
        guard !argument.isEmpty else { return nil }
        if let number = Int64(argument) {
            self.number = number
            return
        }
        var path = argument
        number = Self.takeNumber(after: ":", from: &path)
        if number == nil { experiment = Self.takeNumber(after: "@", from: &path) }
        self.path = path
    }

    /// Removes a number from the end of a name, unless a file or folder has that whole name, such as `runs/12:30:05`.
    private static func takeNumber(after separator: Character, from name: inout String) -> Int64? {
        guard PathKind(at: name) == nil, let index = name.lastIndex(of: separator),
            let number = Int64(name[name.index(after: index)...])
        else { return nil }
        name = String(name[..<index])
        return number
    }

    /// Opens a single run. In a sweep with several test sets, it takes the last and says so.
    func open(store option: String?) throws -> ExperimentResults.Run {
        let results = try openAll(store: option)
        let run = results.leadingRun
        if results.runs.count > 1 {
            let names = results.runs.map(\.name).joined(separator: ", ")
            printToStandardError(
                .routine(
                    "\(path ?? "") has the test sets \(names); this is \(run.name). For another, name its folder."
                ))
        }
        run.noteStatus()
        return run
    }

    /// The experiments that it stands for. Only a bundle can have several.
    var experiments: [RunReference] {
        let folders = path.flatMap { ResultsBundle(at: URL(fileURLWithPath: $0)) }?.experiments ?? []
        return folders.isEmpty ? [self] : folders.map(RunReference.init(folder:))
    }

    /// Opens all runs that the reference names.
    ///
    /// - Parameter withShards: whether the results of shards count before they are merged. They can only be read.
    func openAll(store option: String?, withShards: Bool = false) throws -> ExperimentResults {
        guard let named = path ?? option else {
            throw RunnerError.option(
                "run", expected: "FOLDER@N, or a number together with --store", found: "\(number ?? 0)",
                advice: "Add the database, as in --store runs/demo/store.sqlite.")
        }
        guard experiments.count == 1 else {
            throw RunnerError.option(
                "run", expected: "one experiment", found: "a bundle of several",
                advice: "Name one of \(experiments.compactMap(\.path).joined(separator: ", ")).")
        }
        if PathKind(at: named) == nil, let mark = named.lastIndex(of: "@"),
            PathKind(at: named[..<mark] + "/store.sqlite") != nil
        {
            throw TestSetError.unreadable(
                file: named,
                reason:
                    "only an experiment's number follows @, as in FOLDER@1 or FOLDER/TESTSET@1; `i2vbench runs` lists the numbers and dates"
            )
        }
        let location = try StoreLocation(of: named, given: option)
        if PathKind(at: named) == nil, PathKind(at: location.file) == nil,
            let near = NearestNames.nearestPath(to: named),
            PathKind(at: near + "/store.sqlite") != nil
        {
            throw TestSetError.unreadable(file: named, reason: "no such results; did you mean \(near)?")
        }
        let isLast = number == nil && experiment == nil && location.reportedRun == nil
        let shards = try isLast ? UnmergedShards(in: location.folder.path) : nil
        guard let shards else {
            let found = try results(in: Store(path: location.file, access: .readOnly), at: location)
            return ResultsBundle(of: found.store).map(found.placed) ?? found
        }

        if withShards, !location.isFile {
            printToStandardError(.routine(shards.note))
            return try results(in: shards.open(), at: location)
        }
        let problem = "the shards in \(location.folder.relativePath) are not merged yet"
        guard PathKind(at: location.file) != nil else {
            throw RunnerError.shards(
                problem,
                advice:
                    "`i2vbench show` and `i2vbench view` have their results so far; `i2vbench merge PLAN` merges them."
            )
        }
        printToStandardError(.routine(problem))
        var merged = try results(in: Store(path: location.file, access: .readOnly), at: location)
        try shards.outdate(&merged)
        return merged
    }

    private func results(in stored: Store, at location: StoreLocation) throws -> ExperimentResults {
        let store = try masksSecrets ? stored.withoutSecrets() : stored
        // A folder without its own database is either an exported report of one run, or a results folder that was made with
        // `--store`. It is the latter if the database has an experiment of that folder with the reported run.
        let lastOfFolder = try location.reportFolder.flatMap { try store.lastExperiment(in: $0) }
        let isResultsFolder = lastOfFolder?.testSets.contains { $0.run == location.reportedRun } == true
        let folder = isResultsFolder ? location.reportFolder : location.folder

        if let experiment {
            let all = try store.experiments()
            guard let found = all.first(where: { $0.id == experiment }) else {
                throw RunnerError.option(
                    "experiment", expected: "a number from 1 to \(all.count)", found: "\(experiment)",
                    advice: "`i2vbench runs` lists the experiments of a folder.")
            }
            let results = try ExperimentResults(in: store, folder: folder, experiment: found)
            let ofSubfolder = results.runs.first {
                SweepDocument.folder(ofTestSet: $0.name) == location.subfolder
            }
            if location.subfolder != nil, ofSubfolder == nil {
                throw RunnerError.unknownName(
                    kind: "test set of experiment \(experiment)", location.subfolder ?? "",
                    results.runs.map(\.name))
            }
            guard let ofSubfolder else { return results }
            return try ExperimentResults(in: store, folder: folder, run: ofSubfolder.id)
        }
        if isResultsFolder, number == nil { return try ExperimentResults(in: store, folder: folder) }

        if let run = number ?? location.reportedRun {
            var results = try ExperimentResults(in: store, folder: location.folder, run: run)
            if let home = location.reportFolder {
                let isReported = run == location.reportedRun
                results.testSets[0].run?.home = home
                results.testSets[0].run?.destination =
                    isReported ? home : ExperimentResults.folder(ofEarlierRun: run, in: home)
            }
            return results
        }

        let testSet = try location.subfolder.flatMap {
            try ExperimentResults(in: store, folder: location.folder, subfolder: $0)
        }
        // A database stands for its last experiment, as in SQL, whichever folder that has.
        let last = location.isFile ? try store.lastExperiment() : nil
        return try testSet ?? ExperimentResults(in: store, folder: location.folder, experiment: last)
    }
}

extension ExperimentResults.Run {
    /// Prints a note if the test set is not current, for outputs that cannot show that themselves.
    func noteStatus() {
        guard let caution = status.caution else { return }
        printToStandardError(.routine("\(name) is \(status.label): \(caution)"))
    }
}
