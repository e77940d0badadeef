import Benchmarks
import Files
import Foundation
import Metrics
import Reports

extension RunReport {
    /// Ids of the metrics that were named, or that the suite has by default. Of `all`, only the suite's own count.
    var mainMetrics: [String] {
        let requested = plan.metrics.filter { $0.carriedFrom == nil }.map(\.id)
        let all = Set(MetricRegistry.ids(named: "all"))
        guard all.isSubset(of: requested) else { return requested }
        // The user's own files and suites have no main metrics.
        let suite = plan.suite.areUserFiles ? nil : try? SuiteRegistry().definition(plan.suite.id)
        let defaults = suite?.metrics ?? []
        let ofSuite = defaults.filter { $0 != "all" }.flatMap(MetricRegistry.ids(named:))
        return (ofSuite.isEmpty ? MetricInfo.usualIDs : ofSuite) + requested.filter { !all.contains($0) }
    }

    /// Writes `report.md`, `report.html`, `report.json`, `scores.csv` and their assets into `folder`.
    ///
    /// - Parameter withPublished: whether every published table with a metric of the run stands beside its numbers.
    /// - Throws: `ReportError.unwritable`, `MediaError.unwritable`.
    @discardableResult
    package func write(
        to folder: URL, resolved: ResolvedPlan, decoded: ShownFrames? = nil, withPublished: Bool = false,
        observer: any RunObserver = SilentObserver()
    ) throws -> Report {
        observer.begin(.report, total: 1, done: 0)
        defer { observer.end(.report) }
        for part in ["", "assets", "assets/inputs", "assets/previews", StatisticsFiles.folder] {
            PartialFile.removeAbandoned(in: folder.appendingPathComponent(part).path)
        }
        let decoder = try GuardedDecoder(store)
        let sheets = ContactSheets(report: self, resolved: resolved, decoded: decoded, decoder: decoder)
        let pictures = try sheets.write(to: folder)
        var report = try report(withPublished: withPublished, pictures: pictures)
        report.worstCasePictures = try WorstCasePictures(runs: [(self, folder)], folder: folder).write(
            report.worstVideos, note: observer.note)
        report.animationPath = try SideBySidePicture(runs: [(self, folder)], folder: folder).write(
            for: report)
        let files = GalleryFiles(report: self, decoder: decoder, folder: folder)
        try files.writeInputs(resolved)
        try report.write(to: folder, gallery: try files.gallery(home: folder))
        try replaceExports(of: report, in: folder)
        Self.markWhole(folder)
        observer.advance(.report, done: 1)
        return report
    }
}
