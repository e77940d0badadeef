import Analysis
import Statistics

/// The answer to “did I reproduce the paper?”: each table of ConsistI2V's paper with our values beside the published ones.
///
/// “Our” values are those that i2vbench has measured. A value matches if its difference from the published one is within the
/// *margin*, the largest that counts as unimportant. That is judged only for a table that is *comparable* (`Comparability`),
/// which it is not if it was computed with demo weights or on a part of the data, for example.
package struct PaperReproduction {
    /// A test set, with the table of the paper that the plan assigns it to.
    struct Entry {
        /// The number of the table in the paper.
        var table: Int
        /// The test set's report, or nil if it has not been run yet.
        var source: MainTable.Source?
    }

    package let tables: [ReproducedTable]

    static let title = "Reproducing the ConsistI2V paper"
    static let paper = "consisti2v"

    /// Returns nil unless some test set has the paper's model on the paper's data.
    init?(_ entries: [Entry]) {
        let published = PublishedResults.bundled.tables.filter { $0.source == Self.paper }
        tables = Set(entries.map(\.table)).sorted().compactMap { number in
            published.first { $0.number == "\(number)" }.map { table in
                ReproducedTable(table, sources: entries.filter { $0.table == number }.compactMap(\.source))
            }
        }
        if tables.allSatisfy(\.measured.isEmpty) { return nil }
    }

    /// Whether the tables show every variant of a test set. Otherwise it needs a table of its own.
    func covers(_ context: ReportContext) -> Bool {
        let shown = tables.flatMap(\.measured).filter { $0.source.context === context }.map(\.variant.id)
        return context.content.variants.allSatisfy { shown.contains($0.id) }
    }

    var finding: Finding {
        let comparable = tables.filter { !$0.measured.isEmpty && $0.comparability.isComparable }
        guard !comparable.isEmpty else {
            return Finding(
                kind: .reproduction, title: "This experiment cannot tell whether the paper is reproduced.",
                text: "Each table says why. The published values are listed for reference only.")
        }

        let values = comparable.flatMap(\.measured)
        var sentences: [String] = []
        let differing = comparable.filter { !$0.measured.allSatisfy(\.isWithinMargin) }
        if !differing.isEmpty { sentences.append("The others are marked in \(Self.names(differing)).") }
        let incomparable = tables.filter { !comparable.map(\.number).contains($0.number) }
        if !incomparable.isEmpty { sentences.append("\(Self.names(incomparable)) cannot be compared.") }
        let uncomputedCount = comparable.flatMap(\.rows).count - values.count
        if uncomputedCount > 0 {
            sentences.append(
                "\(CountText.text(uncomputedCount, "further value was", "further values were")) not computed."
            )
        }
        return Finding(
            kind: .reproduction,
            title:
                "\(values.count(where: \.isWithinMargin)) of \(CountText.text(values.count, "value")) match the paper within their margins.",
            text: sentences.joined(separator: " "))
    }

    /// `Tables 1 and 3`
    private static func names(_ tables: [ReproducedTable]) -> String {
        (tables.count == 1 ? "Table " : "Tables ") + Phrase.list(tables.map(\.number))
    }

    /// Returns the section of the page: each table with its notes, findings and links. A note is printed only the first time.
    ///
    /// - Parameter answers: returns the findings on what each component of the model does, for the test set of a name.
    func blocks(_ links: FirstPage.Links, answers: (String?) -> [Finding]) -> [Block] {
        var blocks: [Block] = []
        var printedNotes: Set<String> = []
        var previous: Comparability?
        for table in tables {
            blocks += table.blocks(
                notes: table.notes.filter { printedNotes.insert($0).inserted }, after: previous)
            previous = table.comparability
            let lines = table.sources.filter { covers($0.context) }.flatMap { answers($0.name) }
            if !lines.isEmpty { blocks.append(.list(lines.map(\.spans))) }
            let further = table.furtherTables(links)
            if !further.isEmpty { blocks.append(.paragraph(further)) }
        }
        return blocks
    }
}

/// The paper's values for ConsistI2V in one of its tables, with ours. Times and memory depend on the machine, and are left out.
package struct ReproducedTable {
    /// Our value for one cell of the paper's table.
    struct Value {
        var source: MainTable.Source
        var variant: Variant
        var metric: MetricInfo
        /// Our mean in the units of the paper, like the difference and the margin.
        var mean: Double
        /// Ours minus the published one; nil with demo or random weights.
        var difference: Double?
        var margin: Double
        var comparability: Comparability

        var isWithinMargin: Bool { difference.map { abs($0) <= margin } ?? false }
    }

    struct Row {
        var column: PublishedTable.Column
        var variant: String
        var published: Double
        var ours: Value?
    }

    private let table: PublishedTable
    let sources: [MainTable.Source]
    private(set) var rows: [Row] = []

    private static let model = "ConsistI2V"

    package var number: String { table.number }
    package var comparability: Comparability { Comparability(all: measured.map(\.comparability)) }
    var measured: [Value] { rows.compactMap(\.ours) }

    init(_ table: PublishedTable, sources: [MainTable.Source]) {
        self.table = table
        self.sources = sources
        for column in table.columns where column.metric != nil {
            for row in table.rows where table.isAblation || row.name == Self.model {
                guard let published = row.values[column.id] else { continue }
                let values = sources.compactMap { value(in: $0, row, column, published: published) }
                rows.append(
                    Row(
                        column: column, variant: row.toggles?.label ?? row.name, published: published,
                        ours: values.first))
            }
        }
    }

    /// Returns our value for one cell of the paper, or nil unless this test set has the cell's data, variant and metric.
    private func value(
        in source: MainTable.Source, _ row: PublishedTable.Row, _ column: PublishedTable.Column,
        published: Double
    ) -> Value? {
        let content = source.context.content
        guard content.testSet.id == column.testSet ?? table.testSet, content.followsPublishedProtocols else {
            return nil
        }
        // A row of the ablation is identified by the components that it switches off (`toggles`). Other rows are the full model.
        let candidates = content.variants.filter { variant in
            if table.id == PublishedResults.TableID.textToVideo {
                return variant.isTextToVideo && variant.title.hasPrefix(Self.model)
            }
            return !variant.isTextToVideo && variant.paperRow == row.toggles ?? Ablation()
        }
        // A sweep over settings has several variants for one row of the paper. Take the one with the fewest changed settings.
        let closest = candidates.min {
            Comparability.changedSettings(of: $0).count < Comparability.changedSettings(of: $1).count
        }
        guard let variant = closest, let metric = content.metrics.first(where: { $0.id == column.metric }),
            let cell = source.context.grid[variant.id, metric]
        else { return nil }

        let scale = column.scale ?? 1
        let comparability = Comparability(withPaper: variant, in: metric, source.context.report)
        return Value(
            source: source, variant: variant, metric: metric, mean: cell.mean * scale,
            difference: comparability.hasStandInWeights ? nil : cell.mean * scale - published,
            margin: (content.margins ?? Margins()).margin(of: metric).width(baseline: published / scale)
                * scale,
            comparability: comparability)
    }
}

// MARK: - Layout

extension ReproducedTable {
    private static let mark = "✗"

    fileprivate var notes: [String] {
        var sentences: [String] = []
        if !measured.isEmpty, comparability.isComparable {
            sentences.append("Margin: the largest difference that counts as unimportant.")
            if !measured.allSatisfy(\.isWithinMargin) {
                sentences.append("\(Self.mark)\u{A0}Beyond the margin.")
            }
        }
        for values in measured.grouped(by: \.source.name) {
            let scope = ResultScope(variants: values.map(\.variant.id), metrics: values.map(\.metric.id))
            sentences += values[0].source.context.caveatSentences(scope) { caveat in
                if case .found(let fact) = caveat.kind, fact.isSaidByComparability { return true }
                return FirstPage.isStatedElsewhere(caveat)
            }
        }
        let noisy = measured.filter { $0.source.context.report.isNoise($0.metric) }.map(\.metric).uniqued(
            by: \.id)
        if !noisy.isEmpty {
            sentences.insert(
                "With so few samples, our values of \(Phrase.names(noisy)) are unreliable.", at: 0)
        }
        return sentences + reasonsForGaps
    }

    /// A sentence for each published value that we lack although its metric was requested, if the reason is known.
    private var reasonsForGaps: [String] {
        guard !measured.isEmpty else { return [] }
        return rows.filter { $0.ours == nil }.compactMap { row in
            let contents = sources.map(\.context.content)
            guard
                let content = contents.first(where: { $0.testSet.id == row.column.testSet ?? table.testSet }),
                let metric = content.metrics.first(where: { $0.id == row.column.metric })
            else { return nil }
            let reason =
                metric.unavailable?.reason ?? content.scores.first { $0.metric == metric.id }?.cause?
                .description
                ?? content.setGaps.first { $0.metric == metric.id }?.cause.description
            return reason.map {
                "\(row.column.title): \(Phrase.start(of: $0, words: 30)).".withSingleFullStops
            }
        }
    }

    fileprivate func blocks(notes: [String], after previous: Comparability?) -> [Block] {
        let heading = Block.heading(2, "Table \(number): \(table.title)")
        guard !measured.isEmpty else {
            let reason =
                sources.isEmpty
                ? "Not run yet." : "None of its values was computed with the paper's model, data and sampler."
            return [heading, .paragraph([.text(reason)])]
        }
        let hasDifferences = measured.contains { $0.difference != nil }
        let comparability = comparability

        var columns = table.isAblation ? Table.texts("Metric", "Variant") : Table.texts("Metric")
        columns += Table.numbers("Ours", "Published")
        if hasDifferences { columns += Table.numbers("Difference") }
        if comparability.isComparable { columns += Table.numbers("Margin") }

        let cells = rows.map { row -> [Table.Cell] in
            var texts = [row.title]
            if table.isAblation { texts.append(row.variant) }
            texts += [row.ourText, row.text(row.published)]
            if hasDifferences {
                let isMarked = comparability.isComparable && row.ours?.isWithinMargin == false
                texts.append(row.differenceText + (isMarked ? "\u{A0}" + Self.mark : ""))
            }
            if comparability.isComparable { texts.append(row.text(row.ours?.margin)) }
            return texts.map { Table.Cell($0) }
        }
        var result = Table(table.fileName, title: [], columns: columns, rows: cells)
        result.add(notes: notes)
        return [
            heading, .paragraph(comparability.line(against: "the paper", after: previous)), .table(result),
        ]
    }

    /// Links to the table in the paper's layout, and to the paper's tables by category.
    fileprivate func furtherTables(_ links: FirstPage.Links) -> [Span] {
        guard !links.isStandalone else { return [] }
        var spans: [Span] = []
        // Outdated results get no such file.
        let isWritten = measured.contains { $0.source.context.content.provenance.testSetStatus != .outdated }
        if links.hasPaperTables, isWritten {
            let addition = table.isAblation ? "times" : "the paper's other models"
            spans += [.reference("Table \(number) with \(addition)", to: "table-\(number).md"), "."]
        }

        let byCategory = PublishedResults.bundled.tables.filter {
            $0.source == table.source && $0.testSet == table.testSet
        }
        let entries = byCategory.compactMap { other -> [Span]? in
            guard let value = measured.first(where: { $0.metric.id == other.metric }) else { return nil }
            let hasPublished = value.source.context.content.published?.table(other.id) != nil
            let address =
                hasPublished
                ? links.publishedTable(value.source.name, other.fileName)
                : links.section(value.source.name, FirstPage.Links.categoriesAnchor)
            return [.reference("\(Phrase.name(value.metric)) (Table \(other.number))", to: address)]
        }
        guard !entries.isEmpty else { return spans }
        return spans + [" By category: "] + entries.joined(separator: [", "]) + ["."]
    }
}

extension ReproducedTable.Row {
    fileprivate var title: String { column.title + (column.direction?.arrow ?? "") }

    fileprivate func text(_ value: Double?) -> String {
        NumberFormat.fixed(value, decimals: column.decimals ?? 2)
    }

    fileprivate var ourText: String {
        guard let ours else { return "not computed" }
        guard column.rounding == .truncated else { return text(ours.mean) }
        return NumberFormat.truncated(ours.mean, decimals: column.decimals ?? 2)
    }

    /// The difference of the two printed numbers, so that a reader's own subtraction agrees.
    fileprivate var differenceText: String {
        guard ours?.difference != nil, let printed = Double(ourText) else { return NumberFormat.missing }
        return (printed > published ? "+" : "") + text(printed - published)
    }
}

extension ScoreFact.Kind {
    /// Whether the line above the table, which says why it is not comparable with the paper, already states this fact.
    fileprivate var isSaidByComparability: Bool {
        switch self {
        case .alteredDataset, .otherReferenceSize, .subset: true
        default: false
        }
    }
}
