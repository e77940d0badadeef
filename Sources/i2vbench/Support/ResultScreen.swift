import Foundation
import I2VBenchKit

extension OutputOptions {
    /// The tables of a report, and where the whole of it is.
    func text(of report: Report, in folder: URL, perVideo: Bool = false) -> String {
        let tables = RunTables(report: report, listsFailures: verbose)
        return (perVideo ? tables.perVideo + "\n\n" : "") + tables.summary
            + "\nreport: \(folder.appendingPathComponent("report.md").relativePath)"
    }
}

extension OutputOptions {
    /// Prints the tables of every suite of a sweep, then those of the paper.
    func show(_ sweep: SweepReport, perVideo: Bool) throws {
        let suites = zip(sweep.names, sweep.runs).map { name, run in
            (sweep.runs.count > 1 ? name + "\n\n" : "")
                + text(of: run.report, in: run.folder, perVideo: perVideo)
        }
        let paper = sweep.paperTables.map { "\($0)\ntables: \(sweep.folder.path)/table-*.md" }
        let overall =
            sweep.runs.count > 1
            ? "all suites: \(sweep.folder.appendingPathComponent("report.md").path)" : nil
        try show(
            sweep.runs.map { JSONResult($0.report, folder: $0.folder, perVideo: perVideo) },
            (suites + [overall, paper].compactMap(\.self)).joined(separator: "\n\n"))
    }
}
