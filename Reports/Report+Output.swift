import Analysis
import Files
import Foundation

/// The entry points that turn a report into documents, charts and files.
extension Report {
    /// The whole text of the report after its first page, independent of the output format.
    package var document: Document { DetailsPage(context: ReportContext(self)).document }

    /// Every table that `tables/` has, except the first page's.
    package var namedTables: Document { DetailsPage(context: ReportContext(self)).namedTables }

    /// The label of the weights and the table of means, for a run that is still in progress.
    package var overview: [Block] { SummarySection(context: ReportContext(self)).overview }

    /// The charts that the document refers to.
    package var charts: [Chart] { ReportContext(self).charts.inDetails }

    /// The charts that only `--figure` draws.
    package var chartsOnRequest: [Chart] { ReportContext(self).chartsOnRequest }

    /// Writes the report in some formats into a folder, each file whole or not at all, and the charts. What VBench's
    /// scripts read is written by `VBenchFiles`, which knows where the videos are.
    ///
    /// - Parameter gallery: the videos that `report.html` shows.
    ///
    /// Returns: the path of `report.md`, written or not. Throws: ``ReportError/unwritable(path:reason:)``.
    @discardableResult
    package func write(
        to folder: URL, formats: Set<ReportFormat> = ReportFormat.standard, gallery: Gallery? = nil
    ) throws -> URL {
        try ReportFolder.update(folder, replacing: ReportFolder.Group.all(of: formats).union([.charts])) {
            try ReportPages(self).write(to: $0, formats: formats, gallery: gallery)
        }
        return folder.appendingPathComponent(MarkdownRenderer().fileName)
    }

    /// Writes the text of a document in those formats that hold text.
    package static func write(_ document: Document, to folder: URL, formats: Set<ReportFormat>) throws {
        let groups = ReportFolder.Group.all(of: formats.intersection(ReportFormat.text))
        try ReportFolder.update(folder, replacing: groups) { try $0.write(document, formats: formats) }
    }

    /// Writes a text file whole or not at all. Throws: ``ReportError/unwritable(path:reason:)``.
    package static func write(_ text: String, to file: URL) throws { try write(Array(text.utf8), to: file) }

    static func write(_ bytes: [UInt8], to file: URL) throws {
        do {
            try FileManager.default.createDirectory(
                at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
            try PartialFile.write(bytes, to: file.path)
        } catch let failure as PartialFile.Failure {
            throw ReportError.unwritable(path: file.path, reason: failure.reason)
        } catch {
            throw ReportError.unwritable(path: file.path, reason: error.systemReason)
        }
    }
}

/// The output formats of a report.
package enum ReportFormat: String, Sendable, CaseIterable {
    /// `report.md`, `details.md`, and each table as `tables/*.md`
    case markdown
    /// `report.json`
    case json
    /// `scores.csv`, `aggregates.csv` and `events.csv` for programs, `scores.xlsx` for spreadsheets
    case csv
    /// `tables/*.csv` and `tables/*.md`, every table as it is printed
    case tables
    /// `report.tex`, and `tables/*.tex` to `\input`
    case latex
    /// `report.html`, with the videos side by side
    case html
    /// `vbench/*_eval_results.json`, `vbench/*_full_info.json`, `vbench/*_submission.zip`, and links to the videos under VBench's names
    case vbench
    /// `statistics/*.npz`, the means and covariances behind the distribution metrics
    case npz
    /// `frames.csv`, the per-frame values of all metrics
    case frames

    /// The formats that are written after every run.
    package static let standard: Set<ReportFormat> = [.markdown, .json, .csv, .html, .latex]
    /// Formats of a document without scores.
    package static let text: Set<ReportFormat> = [.markdown, .tables, .latex, .html]
}
