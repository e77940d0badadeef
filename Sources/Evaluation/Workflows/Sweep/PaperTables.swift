import Foundation
import Reports

/// The tables of the ConsistI2V paper that the test sets of a plan fill, each from its own test sets.
struct PaperTables {
    struct Run {
        /// Number of the table in the paper; nil for a test set that fills none.
        var table: Int?
        var report: Report
    }

    /// The paper's tables of results.
    static let numbers = [1, 2, 3, 5]

    private let documents: [(number: Int, document: Document)]

    /// Returns nil if no table can be filled.
    init?(_ runs: [Run]) {
        documents = Self.numbers.compactMap { number in
            // A cheaper run must not replace the table of an earlier one that followed the paper.
            let reports = runs.filter { $0.table == number }.map(\.report).filter {
                $0.content.followsPublishedProtocols && $0.content.provenance.testSetStatus != .outdated
            }
            guard !reports.isEmpty else { return nil }
            let status = reports.compactMap(\.content.provenance.testSetStatus).first { $0 != .current }
            return (number, PaperDocument(reports).document(ofTable: number).marked(status))
        }
        if documents.isEmpty { return nil }
    }

    var markdown: String { documents.map { MarkdownRenderer().render($0.document) }.joined(separator: "\n") }

    /// Writes `table-N.md` and `table-N.tex`. Tables of earlier experiments keep their files, which are marked as outdated.
    func write(to url: URL, note: @escaping (Note) -> Void) throws {
        try ReportFolder.update(url, replacing: [], subject: ReportFolder(url).subject, note: note) {
            folder in
            for (number, document) in documents {
                try folder.writeIfChanged(
                    MarkdownRenderer().render(document), as: "table-\(number).md", in: .paperTables)
                try folder.writeIfChanged(
                    LaTeXRenderer().render(document), as: "table-\(number).tex", in: .paperTables)
            }
        }
    }
}
