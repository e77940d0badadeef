import Analysis
import Files
import Foundation
import Hashing
import Planning
import Reports
import Store
import StoredWork
import Studies

/// Deals with the files that belong to a run: its videos, the export for VBench, and the folders of human studies.
extension StoredRun {
    /// Names the video files that hold something else than what was scored; nil if none does. Deleted files do not count.
    package var replacedVideos: String? {
        let digests = FileDigests(known: Store.digests(at: store.path))
        let replaced = FileDigests.$current.withValue(digests) {
            runVideos.compactMap(\.file).filter {
                WatchedFile(path: $0.path, sha256: $0.sha256).hasChanged(asSeenFrom: store)
            }
        }
        let paths = replaced.map(\.path).uniqued()
        guard !paths.isEmpty else { return nil }
        return "\(CountText.text(paths.count, "video file was", "video files were")) replaced after scoring "
            + "(\(RunWarnings.listed(paths.map(\.fileName))))"
    }

    /// Writes the files that VBench's scripts read, and links to the videos under the names that VBench expects.
    ///
    /// - Parameters:
    ///   - report: the report whose scores are exported.
    ///   - folder: the report's folder.
    ///   - paths: shortens the paths in the JSON files. The links lead to the videos all the same.
    ///   - location: where the export finds a video; relative to the folder in a bundle, and nil if that lacks it.
    func writeVBenchFiles(
        _ report: Report, to folder: ReportFolder, shortening paths: ShortPaths?,
        location: (VideoFile) throws -> String?
    ) throws {
        let videos = Dictionary(
            try runVideos.compactMap { video in try video.file.flatMap(location).map { (key(video), $0) } },
            uniquingKeysWith: { first, _ in first })
        let samples = Dictionary(
            samples.map { ($0.id, $0.sample) }, uniquingKeysWith: { first, _ in first })
        let inputs = Dictionary(runVideos.map { ($0.sample, $0.inputs?.values.labels) }) { $0 ?? $1 }
        func export(of videos: [ReportContent.VideoKey: String]) -> VBenchFiles {
            VBenchFiles(report, videos: videos, samples: samples, labels: inputs.compactMapValues(\.self))
        }
        let names = export(of: videos.mapValues { paths?.path($0) ?? $0 })
        let files = try names.files()
        guard !files.isEmpty else { return }
        for file in files { try folder.write(file.text, as: file.path, in: .vbench) }
        try names.writeSubmissions(to: folder)
        for (path, video) in export(of: videos).officialNames() {
            try folder.link(path, to: video.hasPrefix("/") ? video : folder.file(video).path, in: .vbench)
        }
    }
}

extension StoredRun {
    /// Returns the default folder of a run's study, which may be a link.
    package static func studyFolder(store: Store, run: Int64) -> URL {
        URL(fileURLWithPath: store.path).deletingLastPathComponent()
            .appendingPathComponent("study-\(run)", isDirectory: true)
    }

    /// The studies of a run in their usual places: its own, then those of other runs over the same videos.
    package static func studies(store: Store, run: Int64) throws -> [URL] {
        let defaultFolder = studyFolder(store: store, run: run)
        // Most results have no study, and looking through thousands of videos takes a while.
        let names = try? FileManager.default.contentsOfDirectory(
            atPath: defaultFolder.deletingLastPathComponent().path)
        guard names?.contains(where: { $0.hasPrefix("study-") }) == true else { return [] }
        return
            ([defaultFolder]
            + (try store.runs(sharingFilesWith: run)).map { studyFolder(store: store, run: $0) })
            .filter {
                FileManager.default.fileExists(atPath: $0.appendingPathComponent(BlindStudy.fileName).path)
            }
    }

    /// Returns the results of a human study of exactly these runs' videos, or nil if there is none. The videos may have been
    /// scored again since.
    static func people(_ runs: [StoredRun], in content: ReportContent) throws -> ReportContent.People? {
        func files(_ runs: [StoredRun]) -> Set<String> {
            Set(runs.flatMap { $0.runVideos.compactMap(\.file?.sha256) })
        }
        for folder in try runs.flatMap({ try studies(store: $0.store, run: $0.record.id) }) {
            let folder = folder.resolvingSymlinksInPath()
            let results = try StudyResults(
                StudyStore(path: folder.appendingPathComponent(BlindStudy.fileName).path))
            let judged = results.sources.compactMap { source -> StoredRun? in
                let store = URL(fileURLWithPath: source.store, relativeTo: folder).standardizedFileURL.path
                // A run that can no longer be read cannot be one of the given runs.
                return try? StoredRun(
                    store: Store(path: store, access: .readOnly), run: source.run, status: nil)
            }
            if judged.count == results.sources.count, files(judged) == files(runs) {
                return results.people(in: content)
            }
        }
        return nil
    }
}
