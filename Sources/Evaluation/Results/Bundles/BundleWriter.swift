import Analysis
import Files
import Foundation
import Planning
import Reports
import Store
import StoredWork
import Workers

/// Adds the databases to a bundle whose reports and videos are written, and lists the inputs that stay behind.
package struct BundleWriter {
    static let experimentsFolder = "experiments"
    private static let databaseName = "store.sqlite"

    private let results: [ExperimentResults]
    private let folder: URL
    /// Whether each test set's report is in a subfolder. The folder cannot tell, because it may have those of an earlier bundle.
    private let hasSubfolders: Bool

    package init(_ results: [ExperimentResults], to folder: URL, hasSubfolders: Bool) {
        self.results = results
        self.folder = folder
        self.hasSubfolders = hasSubfolders
    }

    /// False if the folder is that of the results themselves.
    private var needsDatabases: Bool {
        let own = folder.resolvingSymlinksInPath().path + "/"
        return !results.contains { results in
            let home = ResultsBundle(of: results.store)?.folder ?? results.folder
            let homes = [home] + results.runs.map(\.home)
            return homes.contains { $0.resolvingSymlinksInPath().path + "/" == own }
        }
    }

    /// The folder of each database. Reports of several experiments name their models after these.
    private var places: [String] {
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

    /// - Throws: `ReportError.unwritable` if the folder has the database of other results.
    package func checkFolder() throws {
        guard needsDatabases else { return }
        try ReportFolder(folder).requireFree([Self.databaseName, ResultsBundle.Contents.fileName])
    }

    package func write(shortening paths: ShortPaths, note: @escaping (Note) -> Void) throws {
        guard needsDatabases else { return }
        let contents = ResultsBundle.Contents(
            databases: places,
            inputs: try results.flatMap(\.runs).flatMap { try inputs(of: $0, paths) }.uniqued())
        if let earlier = ResultsBundle(at: folder) { try remove(earlier, note: note) }

        try ReportFolder.update(folder, replacing: [], note: note) { files in
            for (results, place) in zip(results, places) {
                var sent = try sentResults(of: results, at: place)
                for plan in try results.runs.map({ try $0.record.decodedPlan() }) {
                    guard let text = plan.invocation.planText, let file = ProjectFolder.planFile(of: plan)
                    else { continue }
                    sent.planTexts[text] = paths.plan(text, at: file)
                }
                let name = place == "." ? Self.databaseName : "\(place)/\(Self.databaseName)"
                try files.makeLasting(name) { file in
                    try results.store.writeCopy(of: sent, to: file.path) { paths.message($0) }
                }
            }
            let text = try CanonicalJSON.text(contents, .readable) + "\n"
            try files.makeLasting(ResultsBundle.Contents.fileName) { try Report.write(text, to: $0) }
        }
    }

    /// Removes what an earlier bundle in the same folder has of other experiments. Copies of the present videos stay, because their
    /// originals may be gone.
    private func remove(_ earlier: ResultsBundle, note: @escaping (Note) -> Void) throws {
        for place in earlier.contents.databases where !places.contains(place) && !place.contains("..") {
            let path = folder.appendingPathComponent(place).path
            unlink("\(path)/\(Self.databaseName)")
            rmdir(path)
        }
        rmdir(folder.appendingPathComponent(Self.experimentsFolder).path)

        let subfolders = try FileManager.default.contentsOfDirectory(atPath: folder.path).map(
            folder.appendingPathComponent)
        for home in [folder] + subfolders {
            let record = ExportRecord(in: home.path)
            guard record.hasReport, !record.isOfResults else { continue }
            let runs = results.flatMap(\.runs).filter { run in
                let place =
                    hasSubfolders ? ExperimentResults.subfolder(ofSuite: run.name, in: folder) : folder
                return place.path == home.path
            }
            try removeMedia(in: home, otherThanThatOf: runs)
            guard runs.isEmpty, home != folder else { continue }
            try ReportFolder.update(home, replacing: Set(ReportFolder.Group.allCases), note: note) { _ in }
            for path in [home.path + "/assets", home.path] { rmdir(path) }
        }
    }

    private func removeMedia(in home: URL, otherThanThatOf runs: [ExperimentResults.Run]) throws {
        let kept = try PictureSource(runs.map { (try $0.report(), $0.home) }, folder: home).mediaNames
        for part in [ExportRecord.inputsFolder, ExportRecord.previewsFolder, ExportRecord.videosFolder] {
            let media = home.appendingPathComponent(part)
            // A link would lead to files that are no part of the bundle.
            guard media.resolvingSymlinksInPath().path.hasPrefix(folder.resolvingSymlinksInPath().path + "/")
            else { continue }
            let names = (try? FileManager.default.contentsOfDirectory(atPath: media.path)) ?? []
            for name in names where !kept.contains(name.prefix(PictureSource.digestLength)) {
                try FileManager.default.removeItem(at: media.appendingPathComponent(name))
            }
            rmdir(media.path)
        }
    }

    private func sentResults(of results: ExperimentResults, at place: String) throws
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
            for (position, system) in stored.rows.enumerated() {
                sent.videoFolders[run.id, default: [:]][position] = system.folder
            }

            let home = ExperimentResults.home(ofSuite: run.name, in: folder)
            let root = place == "." ? "" : "../../"
            let start = root + (home == folder ? "" : home.lastPathComponent + "/")
            for file in stored.units.compactMap(\.file) {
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

        // The command need not name these, as with `sweep .`, or with a table that lists clips.
        let finished = stored.units.filter { stored.plan.systems[$0.system].kind == .imported }
        let files = stored.units.compactMap(\.inputs?.sourcePath) + finished.compactMap(\.file?.path)
        let unnamed = files.map(paths.path).filter { file in !inputs.contains { file.hasPrefix($0 + "/") } }
        return inputs + unnamed.map { String($0.prefix { $0 != "/" }) }.filter { !["", ".."].contains($0) }
    }
}

extension StoredRun {
    /// What the findings in its videos, input images and reference videos are stored under.
    fileprivate var seenContents: [String] {
        get throws {
            let videos = units.flatMap { unit in
                unit.file.map { [$0.sha256, plan.view(of: unit).content($0.sha256)] } ?? []
            }
            let images = samples.compactMap(\.imageHash) + units.compactMap(\.inputs?.values.image)
            let references = try store.references(run: record.id).compactMap(\.sha256)
            return videos + images + references + sets.flatMap { $0.details.reference ?? [] }.map(\.content)
        }
    }
}
