import Analysis
import Statistics

/// Tables in the layout of a paper, filled from one or several runs.
package struct PaperDocument: Sendable {
    private let runs: [Report]
    /// Runs that stop early or use a faster sampler. They are named but not shown.
    private let incomparableRuns: [Report]
    private let results = PublishedResults.bundled
    private let withPublished: Bool

    /// - Parameter withPublished: whether the papers' rows are printed even if no run is on the papers' test sets.
    package init(_ runs: [Report], withPublished: Bool = true) {
        self.runs = runs.filter(\.content.followsPublishedProtocols)
        incomparableRuns = runs.filter { !$0.content.followsPublishedProtocols }
        self.withPublished = withPublished
    }

    package var document: Document {
        let tables = tables
        let hasAblation = runs.contains(where: \.content.variants.variesPaperRows)
        let notes = hasAblation ? runs.compactMap(\.content.testSet.ablationRemark).uniqued() : []
        let blocks: [Block] =
            [.heading(1, "Tables in the layout of published papers"), .list(descriptions)]
            + (tables.isEmpty ? [.paragraph(["None of the tables has a metric of these experiments."])] : [])
        return Document(blocks + tables.map(Block.table) + notes.map { .paragraph([.text($0)]) })
    }

    /// One table of the ConsistI2V paper, by its number there, with the notes of the runs' test sets.
    package func document(ofTable number: Int) -> Document {
        let published = results.tables.filter { $0.source == "consisti2v" && $0.number == "\(number)" }
        let tables = published.map {
            PaperTable($0, of: results, runs: runs)
        }
        let isAblation = published.contains(where: \.isAblation)
        let notes =
            runs.flatMap(\.content.notes)
            + (isAblation ? runs.compactMap(\.content.testSet.ablationRemark) : [])
        return Document(
            [.heading(1, "Table \(number)")] + tables.map { .table($0.block) }
                + [.list(descriptions + notes.uniqued().map { [.text($0)] })]
        )
    }

    /// In the order of the papers.
    package var tables: [Table] {
        func sortKey(_ table: PublishedTable) -> (Int, Int) {
            (results.sources.firstIndex { $0.id == table.source } ?? 0, Int(table.number) ?? 0)
        }
        let relevant = runs.flatMap { run in
            results.relevant(
                toTestSet: run.content.testSet.id, metrics: Set(run.aggregates.all.map(\.metric)))
        }
        return results.tables.filter { relevant.contains($0.id) }.sorted { sortKey($0) < sortKey($1) }
            .map {
                PaperTable(
                    $0, of: results, runs: runs,
                    withPublished: withPublished)
            }
            .filter { !$0.rows.isEmpty }.map(\.block)
    }

    private var descriptions: [[Span]] {
        runs.map(description)
            + incomparableRuns.map { run in
                let isStopped = run.content.stopping != nil
                let reason = isStopped ? "of whole test sets" : "of DDIM"
                return [
                    .strong(run.name),
                    .text(
                        " is left out, because published results are \(reason). Repeat its command without "),
                    .code(isStopped ? "--until-decided" : "--sampler"), ".",
                ]
            }
    }

    private func description(_ run: Report) -> [Span] {
        let content = run.content
        return [
            .strong(run.name),
            .text(
                ": \(content.testSet.title), version \(content.testSet.version), "
                    + "\(CountText.text(content.testSet.samples, "sample")); "),
        ]
            + content.provenance.command.split(separator: "\n").map { [Span.code(String($0))] }
            .joined(separator: [", "])
    }
}

extension ReportContent.TestSet {
    /// The note on ablations without the sentence that is a caveat of their tables.
    var ablationRemark: String? {
        let caveat =
            "T.Cond. and S.Cond. are switched off at inference, in weights that were trained with both."
        let remark = (ablationNote ?? "").replacing(caveat, with: "").drop(while: \.isWhitespace)
        return remark.isEmpty ? nil : String(remark)
    }
}
