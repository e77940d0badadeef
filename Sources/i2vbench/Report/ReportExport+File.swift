import ArgumentParser
import Files
import Foundation
import I2VBenchKit
import Store

// Writes a whole report as one file, such as `results.md`.
extension ReportExport {
    func write(to file: OutputFile) throws {
        let target = ReportFile(file, givenAs: out ?? "", by: "i2vbench report")
        var names = results.flatMap(\.testSets).map(\.name).uniqued()
        // By the name of the test set. One that has not been run yet has a name, but no report.
        var reports: [String: JoinedReport] = [:]
        if !options.paper, try isByTestSet() {
            for runs in allRuns.grouped(by: \.name) { reports[runs[0].name] = try joined(runs) }
        } else if !options.paper {
            names = [allRuns[0].name]
            reports[names[0]] = try JoinedReport(allRuns.map(read), withPublished: options.withPublished)
        }
        guard !reports.isEmpty else {
            // Either `--paper` was given, or the runs have different samples and could not be joined into one report.
            let tables = try file.contents(of: paperDocument(testSetsOfPaper(allRuns.map(read))))
            guard let tables else { throw file.wrongEnding(for: "the papers' tables") }
            return try target.write(Array(tables.utf8))
        }

        let testSets = try names.map { name in
            var report = try reports[name].map { try Report(shown($0.content)) }
            report?.bold = options.bold
            return SweepDocument.TestSet(name, report.map(ReportPages.init))
        }
        try target.write(document(of: testSets), testSets: testSets.compactMap(\.pages), reports: reports)
    }
}
