import Analysis
import Files
import Foundation
import Planning
import Reports
import Store
import StoredWork
import Workers

/// Completes a bundle, the folder that `report --bundle` writes for sending to others.
///
/// The reports and videos are already in the folder. This adds copies of the databases, and a list of the input files that the
/// bundle does not include.
///
/// A bundle of one experiment has its database at `store.sqlite`. A bundle of several has `experiments/NAME/store.sqlite` for
/// each. The folder may hold an earlier bundle, whose files are removed if this one does not need them.
package struct BundleWriter {
    static let experimentsFolder = "experiments"
    private static let databaseName = "store.sqlite"

    private let results: [ExperimentResults]
    private let folder: URL
    /// Whether each test set's report is in a subfolder. The caller must say so, because subfolders on disk may be left from an
    /// earlier bundle.
    private let hasSubfolders: Bool

    package init(_ results: [ExperimentResults], to folder: URL, hasSubfolders: Bool) {
        self.results = results
        self.folder = folder
        self.hasSubfolders = hasSubfolders
    }

    /// Whether the databases must be copied. It is false if the folder is the results folder itself.
    private var needsDatabases: Bool {
        let target = folder.resolvingSymlinksInPath().path + "/"
        return !results.contains { results in
            let home = ResultsBundle(of: results.store)?.folder ?? results.folder
            let homes = [home] + results.runs.map(\.home)
            return homes.contains { $0.resolvingSymlinksInPath().path + "/" == target }
        }
    }

    /// The folder of each database, relative to the bundle. Reports of several experiments name their models after these folders.
    ///
    /// It is named like the results folder, such as `experiments/demo`. Equal names get the experiment's number (`demo-2`), and
    /// names that are still equal get their position, too (`1-demo-2`).
    private var databaseFolders: [String] {
        guard results.count > 1 else { return ["."] }
        let names = results.map(\.folder.standardizedFileURL.lastPathComponent)
        let numbered = zip(names, results).map { name, results in
            names.count { $0 == name } > 1 ? "\(name)-\(results.experiment?.id ?? results.runs[0].id)" : name
        }
        return numbered.enumerated().map { index, name in
            let isRepeated = numbered.count { $0 == name } > 1
            return "\(Self.experimentsFolder)/\(isRepeated ? "\(index + 1)-" : "")\(name)"
        }
    }

    /// The paths of the databases, relative to the bundle's folder.
    private var databases: [String] {
        databaseFolders.map { $0 == "." ? Self.databaseName : "\($0)/\(Self.databaseName)" }
    }

    /// Checks that writing the bundle would not overwrite another database.
    ///
    /// - Throws: `ReportError.unwritable` if the folder has the database of other results.
    package func checkFolder() throws {
        guard needsDatabases else { return }
        let existing = ReportFolder(folder)
        let needed = ([Self.databaseName] + databases).uniqued()
        try existing.requireFree(needed + [ResultsBundle.Contents.fileName])
        guard let changed = needed.first(where: existing.hasChanged) else { return }
        throw ReportError.unwritable(
            path: existing.file(changed).relativePath,
            reason: "it has changed since it was exported, and may have results of its own")
    }

    /// Writes the copies of the databases and `contents.json`, and removes what an earlier bundle has left.
    package func write(shortening paths: ShortPaths, note: @escaping (Note) -> Void) throws {
        guard needsDatabases else { return }
        let contents = ResultsBundle.Contents(
            databases: databaseFolders,
            inputs: try results.flatMap(\.runs).flatMap { try inputs(of: $0, paths) }.uniqued())
        let subfolders =
            hasSubfolders ? results.flatMap(\.runs).map { home(of: $0).lastPathComponent }.uniqued() : []
        for name in (ReportFolder(folder).bundledSubfolders + subfolders).uniqued() {
            try removeEarlierBundle(from: folder.appendingPathComponent(name), note: note)
        }

        // Lasting files are those that stay when a report is written again, such as the databases.
        try ReportFolder.update(folder, replacing: [], note: note) { files in
            try removeUnusedCopies(in: files)
            try files.removeLasting(named: Self.databaseName, except: databases)
            files.bundledSubfolders = subfolders
            for (results, (databaseFolder, database)) in zip(results, zip(databaseFolders, databases)) {
                var sent = try sentResults(of: results, at: databaseFolder)
                for plan in results.runs.map(\.plan) {
                    guard let text = plan.invocation.planText, let file = ProjectFolder.planFile(of: plan)
                    else { continue }
                    sent.planTexts[text] = paths.plan(text, at: file)
                }
                try files.makeLasting(database) { file in
                    try results.store.writeCopy(of: sent, to: file.path) { paths.message($0) }
                }
            }
            let text = try CanonicalJSON.text(contents, .readable) + "\n"
            try files.makeLasting(ResultsBundle.Contents.fileName) { try Report.write(text, to: $0) }
        }
    }

    /// The folder of a run's report in the bundle.
    private func home(of run: ExperimentResults.Run) -> URL {
        hasSubfolders ? ExperimentResults.subfolder(ofTestSet: run.name, in: folder) : folder
    }

    /// Returns the runs whose reports are in the given folder of the bundle.
    private func runs(in reportFolder: URL) -> [ExperimentResults.Run] {
        results.flatMap(\.runs).filter { home(of: $0).path == reportFolder.path }
    }

    /// Removes what an earlier bundle has left in the subfolder of a test set. These are its unused copies of media, and also
    /// its report if this bundle lacks the test set.
    private func removeEarlierBundle(from subfolder: URL, note: @escaping (Note) -> Void) throws {
        guard PathKind(at: subfolder.path) == .folder, !ReportFolder(subfolder).isOfResults else { return }
        let groups = runs(in: subfolder).isEmpty ? Set(ReportFolder.Group.allCases) : []
        // An edited page keeps the copies that it shows, so the report goes first.
        try ReportFolder.update(subfolder, replacing: groups, note: note) { _ in }
        try ReportFolder.update(subfolder, replacing: [], note: note, removeUnusedCopies)
        rmdir(subfolder.path)
    }

    /// Removes the copies of images and videos that no run of this bundle shows. The others stay, because their originals may
    /// be gone.
    private func removeUnusedCopies(in files: ReportFolder) throws {
        let shown = try runs(in: files.url).map { (try $0.report(), $0.home) }
        let names = try PictureSource(shown, folder: files.url).mediaNames
        try files.removeCopies { names.contains($0.prefix(PictureSource.digestLength)) }
    }

    /// Selects the rows that go into the copy of a database, and gives the paths that the videos have in the bundle.
    private func sentResults(of results: ExperimentResults, at databaseFolder: String) throws
        -> SentResults
    {
        let first = results.runs[0]
        let experiment = try results.experiment ?? first.store.experiment(with: first.id)
        var sent = SentResults(experiment: experiment?.id)
        for run in results.runs {
            let stored = try run.report()
            sent.runs.append(run.id)
            sent.contents.formUnion(try stored.seenContents)
            // This reads the values of sets that its own report needs, so that the copy gets them.
            _ = try stored.content()
            for (position, variant) in stored.rows.enumerated() {
                sent.videoFolders[run.id, default: [:]][position] = variant.folder
            }

            let home = home(of: run)
            // A video's path is relative to the database, which lies in the bundle's folder or in `experiments/NAME`.
            let root = databaseFolder == "." ? "" : "../../"
            let start = root + (home == folder ? "" : home.lastPathComponent + "/")
            for file in stored.runVideos.compactMap(\.file) {
                sent.videoPaths[file.sha256] = GalleryFiles.copy(of: file, in: home).map { start + $0 }
            }
        }
        return sent
    }

    /// The files and folders that a run's command has read, as the bundle's commands name them.
    private func inputs(of run: ExperimentResults.Run, _ paths: ShortPaths) throws -> [String] {
        if let earlier = ResultsBundle(of: run.store) { return earlier.contents.inputs }
        let stored = try StoredRun(store: run.store, run: run.id, status: nil)
        let named = ProjectFolder(of: stored.plan, in: run.store)?.namedFiles(of: stored.plan) ?? []
        var inputs = named.map(paths.path)

        for program in stored.plan.inputs.programs ?? [] {
            let files = try run.store.program(program.key)?.inputs ?? []
            inputs += files.map(\.fullPath).filter { file in
                stored.plan.projectFolders(in: run.store).contains { file.hasPrefix($0 + "/") }
            }.map(paths.path)
        }

        // A command such as `sweep .` reads files that it does not name. For each of these, list the first component of its
        // path: `clips/a.mp4` adds `clips`.
        let importedVideos = stored.runVideos.filter {
            stored.plan.variants[$0.variantIndex].kind == .imported
        }
        let files =
            stored.runVideos.compactMap(\.inputs?.sourcePath) + importedVideos.compactMap(\.file?.path)
        let unlistedFiles = files.map(paths.path).filter { file in
            !inputs.contains { file.hasPrefix($0 + "/") }
        }
        return inputs
            + unlistedFiles.map { String($0.prefix { $0 != "/" }) }.filter { !["", ".."].contains($0) }
    }
}

extension StoredRun {
    /// The content hashes under which the findings in its videos, input images and reference videos are stored.
    fileprivate var seenContents: [String] {
        get throws {
            let videos = runVideos.flatMap { video in
                video.file.map { [$0.sha256, plan.view(of: video).content($0.sha256)] } ?? []
            }
            let images = samples.compactMap(\.imageHash) + runVideos.compactMap(\.inputs?.values.image)
            let references = try store.references(run: record.id).compactMap(\.sha256)
            return videos + images + references + sets.flatMap { $0.details.reference ?? [] }.map(\.content)
        }
    }
}
