import Foundation
import Reports

/// The tables of the ConsistI2V paper that the suites of a plan fill, each from its own suites.
struct PaperTables {
    struct Run {
        /// Number of the table in the paper; nil for a suite that fills none.
        var table: Int?
        var report: Report
    }

    /// The paper's tables of results.
    static let numbers = [1, 2, 3, 5]

    private let documents: [(number: Int, document: Document)]

    /// nil where no suite names a table.
    init?(_ runs: [Run]) {
        documents = Self.numbers.compactMap { number in
            // A cheaper run must not replace the table of an earlier one that followed the paper.
            let reports = runs.filter { $0.table == number }.map(\.report).filter {
                $0.content.followsPublishedProtocols
            }
            guard !reports.isEmpty else { return nil }
            return (number, PaperDocument(reports).document(ofTable: number))
        }
        if documents.isEmpty { return nil }
    }

    var markdown: String { documents.map { MarkdownRenderer().render($0.document) }.joined(separator: "\n") }

    /// Writes `table-N.md` and `table-N.tex`. Tables that an earlier command filled keep their files.
    func write(to folder: URL) throws {
        for (number, document) in documents {
            try Report.write(
                MarkdownRenderer().render(document), to: folder.appendingPathComponent("table-\(number).md"))
            try Report.write(
                LaTeXRenderer().render(document), to: folder.appendingPathComponent("table-\(number).tex"))
        }
    }
}
