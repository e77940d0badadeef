import Files
import Foundation
import Reports
import Store
import Studies

extension RunReport {
    /// What VBench's scripts read, with the videos under their names.
    func writeVBenchFiles(_ report: Report, to folder: URL) throws {
        let videos = Dictionary(
            units.compactMap { unit in
                unit.file.map { (key(unit), store.absolute($0.path)) }
            }, uniquingKeysWith: { first, _ in first })
        let samples = Dictionary(
            samples.map { ($0.id, $0.sample) }, uniquingKeysWith: { first, _ in first })
        Self.removeVBenchFiles(in: folder)
        let inputs = Dictionary(units.map { ($0.sample, $0.inputs?.values.labels) }) { $0 ?? $1 }
        let names = VBenchFiles(
            report, videos: videos, samples: samples, labels: inputs.compactMapValues(\.self))
        let files = try names.files()
        guard !files.isEmpty else { return }
        for file in files {
            try Report.write(file.text, to: folder.appendingPathComponent(file.path))
        }
        try names.writeSubmissions(to: folder)
        for (path, file) in names.officialNames() {
            let link = folder.appendingPathComponent(path)
            do {
                try FileManager.default.createDirectory(
                    at: link.deletingLastPathComponent(), withIntermediateDirectories: true)
                if (try? FileManager.default.destinationOfSymbolicLink(atPath: link.path)) != nil {
                    try FileManager.default.removeItem(at: link)
                } else if FileManager.default.contentsEqual(atPath: link.path, andPath: file) {
                    // The video itself or a copy of it. Any other file is the user's, and makes the link fail.
                    continue
                }
                try FileManager.default.createSymbolicLink(atPath: link.path, withDestinationPath: file)
            } catch {
                throw ReportError.unwritable(path: link.path, reason: error.systemReason)
            }
        }
    }

    /// Deletes what an earlier export has written, and nothing else: its results, and its links to videos.
    private static func removeVBenchFiles(in folder: URL) {
        let exports = folder.appendingPathComponent("vbench")
        let names = (try? FileManager.default.contentsOfDirectory(atPath: exports.path)) ?? []
        let ending = "_eval_results.json"
        for name in names where name.starts(with: #/[0-9]+-/#) && name.hasSuffix(ending) {
            let system = String(name.dropLast(ending.count))
            let links = exports.appendingPathComponent(system)
            Report.removeFiles(in: exports) {
                [name, "\(system)_full_info.json", "\(system)_submission.zip"].contains($0)
            }
            Report.removeFiles(in: links) { name in
                name.contains(#/-[0-9]+(\.[^.]+)?$/#)
                    && (try? FileManager.default.destinationOfSymbolicLink(atPath: "\(links.path)/\(name)"))
                        != nil
            }
            // Only if it is empty.
            rmdir(links.path)
        }
    }

    /// Writes again what `i2vbench report` has exported beside an earlier report, so that no stale numbers stay.
    func replaceExports(of report: Report, in folder: URL) throws {
        let frames = try? FileHandle(forReadingFrom: folder.appendingPathComponent(FramesCSV.fileName))
        if try frames?.read(upToCount: FramesCSV.header.utf8.count) == Data(FramesCSV.header.utf8) {
            try Self.writeFrames(of: [self], to: folder)
        }
        if PathKind(at: folder.appendingPathComponent("vbench").path) == .folder {
            try writeVBenchFiles(report, to: folder)
        }
        if PathKind(at: folder.appendingPathComponent(StatisticsFiles.folder).path) == .folder {
            _ = try StatisticsFiles(self).write(to: folder)
        }
    }

    /// The report, where a folder has it already: it was written whole, after the last change of the store and of the program.
    /// Studies change by themselves.
    ///
    /// - Parameter withPublished: as for `write`.
    package func written(in folder: URL, withPublished: Bool = false) throws -> Report? {
        let dates = Self.files(in: folder).map(Self.date)
        let changes = [store.path, "/proc/self/exe"].compactMap { Self.date(URL(fileURLWithPath: $0)) }
        guard Set(dates).count == 1, let date = dates[0], changes.allSatisfy({ $0 < date }),
            try Self.studies(store: store, run: record.id).isEmpty,
            let written = WrittenReport.read(in: folder), written.provenance == provenance,
            !written.pictures.isEmpty,
            written.publishedTables == published(all: withPublished)?.tables.map(\.id),
            (["tables"] + written.pictures.map(\.path)).allSatisfy({
                Self.date(folder.appendingPathComponent($0)) != nil
            })
        else { return nil }
        let report = try report(withPublished: withPublished, pictures: written.pictures)
        let lacksEvents = Self.date(folder.appendingPathComponent(EventSummary.fileName)) == nil
        return report.events?.csv != nil && lacksEvents ? nil : report
    }

    /// Gives the files of a report one date, so that a change to any of them shows. Where that fails, the next run writes them again.
    static func markWhole(_ folder: URL) {
        guard let first = files(in: folder).compactMap(date).min() else { return }
        for file in files(in: folder) {
            try? FileManager.default.setAttributes([.modificationDate: first], ofItemAtPath: file.path)
        }
    }

    private static func files(in folder: URL) -> [URL] {
        [
            "scores.csv", "aggregates.csv", "scores.xlsx", "report.json", "report.tex", "report.md",
            "details.md", "report.html",
        ]
        .map { folder.appendingPathComponent($0) }
    }

    private static func date(_ file: URL) -> Date? {
        try? file.resolvingSymlinksInPath().resourceValues(forKeys: [.contentModificationDateKey])
            .contentModificationDate
    }
}

extension RunReport {
    /// Where the study of a run lies, or a link to it.
    package static func studyFolder(store: Store, run: Int64) -> URL {
        URL(fileURLWithPath: store.path).deletingLastPathComponent()
            .appendingPathComponent("study-\(run)", isDirectory: true)
    }

    /// The studies of a run in their usual places: its own, then those of other runs over the same videos.
    package static func studies(store: Store, run: Int64) throws -> [URL] {
        let own = studyFolder(store: store, run: run)
        // Most results have no study, and looking through thousands of videos takes a while.
        let names = try? FileManager.default.contentsOfDirectory(atPath: own.deletingLastPathComponent().path)
        guard names?.contains(where: { $0.hasPrefix("study-") }) == true else { return [] }
        return ([own] + (try store.runs(sharingFilesWith: run)).map { studyFolder(store: store, run: $0) })
            .filter {
                FileManager.default.fileExists(atPath: $0.appendingPathComponent(BlindStudy.fileName).path)
            }
    }

    /// What people said of just these runs' videos, which may have been scored again since; nil where nobody was asked.
    static func people(_ runs: [RunReport], in content: ReportContent) throws -> ReportContent.People? {
        func files(_ runs: [RunReport]) -> Set<String> {
            Set(runs.flatMap { $0.units.compactMap(\.file?.sha256) })
        }
        for folder in try runs.flatMap({ try studies(store: $0.store, run: $0.record.id) }) {
            let folder = folder.resolvingSymlinksInPath()
            let results = try StudyResults(
                StudyStore(path: folder.appendingPathComponent(BlindStudy.fileName).path))
            let judged = results.sources.compactMap { source -> RunReport? in
                let store = URL(fileURLWithPath: source.store, relativeTo: folder).standardizedFileURL.path
                // A run that is gone is none of these.
                return try? RunReport(alone: source.run, in: Store(path: store, access: .readOnly))
            }
            if judged.count == results.sources.count, files(judged) == files(runs) {
                return results.people(in: content)
            }
        }
        return nil
    }
}
