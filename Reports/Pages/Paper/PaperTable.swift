import Analysis
import Foundation
import Statistics

/// Our numbers in the layout and rounding of a paper's table, above the rows that the paper prints.
///
/// Our numbers have the marks of the report that they come from. Numbers of different reports are not ranked with each other,
/// and published numbers are never ranked.
///
/// "Ours" means measured by i2vbench, and a mark is the bold or italics of a best value. A run is the report of one test set, and
/// a *source* is one variant of one run. A row has several sources if its model ran on several test sets.
///
/// There are two layouts. Most tables have a row for each model and a column for each metric (`byModel`). A table about a single
/// metric, for which `table.metric` is set, has a row for each category and a column for each model (`byCategory`).
struct PaperTable {
    let table: PublishedTable
    let results: PublishedResults
    let rows: [PaperRow]
    /// True if no run is on the paper's test set. Our rows from other test sets are then printed in its place. That needs a
    /// table with a column for each metric, because the categories of another test set would differ.
    let usesOtherData: Bool
    private let rule: Report.EmphasisRule
    private let style: TableStyle
    private let selection: Selection
    private let showsPublished: Bool
    /// Ids of the metrics that the table shows.
    private let metrics: [String]

    /// - Parameter withPublished: whether the paper's rows are printed even if no run is on the paper's test set.
    init(
        _ table: PublishedTable, of results: PublishedResults, runs: [Report],
        withPublished: Bool = true
    ) {
        self.table = table
        self.results = results
        rule = runs.first?.emphasisRule ?? .best
        style = runs.first?.style ?? .full
        let selection = runs.first?.selection ?? Selection()
        self.selection = selection
        // A table that names no test sets takes runs on any.
        let runsOnPaperData = runs.filter {
            table.testSets.isEmpty || table.testSets.contains($0.content.testSet.id)
        }
        let usesOtherData = runsOnPaperData.isEmpty && table.testSet != nil && table.metric == nil
        self.usesOtherData = usesOtherData
        showsPublished = withPublished || !runsOnPaperData.isEmpty && !table.testSets.isEmpty
        let metrics = (table.metric.map { [$0] } ?? table.columns.compactMap(\.metric)).filter {
            selection.metrics?.contains($0) ?? true
        }
        self.metrics = metrics
        let hasCosts = !usesOtherData && selection.metrics == nil && table.columns.contains { $0.cost != nil }
        rows = PaperRow.rows(usesOtherData ? runs : runsOnPaperData).filter { row in
            let hasSomethingToShow = row.sources.contains { source in
                let hasValue = metrics.contains { source.result(in: $0) != nil }
                return hasValue || (hasCosts && source.cost != nil) || source.hasFailed(in: metrics)
            }
            // Finished videos have no row in the paper's ablation.
            return hasSomethingToShow
                && (!table.isAblation || row.sources.contains { $0.variant.paperRow != nil })
        }
    }

    /// The table without caveats, for a report that adds them itself.
    var layout: Table {
        var layout = (table.metric.map(byCategory) ?? byModel).explained(rule == .ranks ? rule : nil)
        layout.isPlain = style.isPlain
        layout.scope = ResultScope(variants: rows.flatMap(\.sources).map(\.variant.id), metrics: metrics)
        return layout
    }

    /// The table with the caveats of all its runs.
    var block: Table {
        let runs = rows.flatMap(\.sources).grouped(by: \.index)
        let hasDistinctTestSets = Set(runs.map(\.[0].run.content.testSet.title)).count == runs.count
        let testSets = runs.map { sources -> TestSetSentences in
            let run = sources[0].run
            let testSet = run.content.testSet.id
            let columns = table.columns.filter { usesOtherData || ($0.testSet ?? testSet) == testSet }
            let shown = metrics.filter(([table.metric] + columns.map(\.metric)).contains)
            let scope = ResultScope(variants: sources.map(\.variant.id), metrics: shown)
            return TestSetSentences(
                name: hasDistinctTestSets ? run.content.testSet.title : run.name,
                sentences: ReportContext(run).caveatSentences(scope))
        }
        var block = layout
        block.add(notes: CaveatText.merged(testSets))
        return block
    }

    /// The paper's title names its own data. Rows of other data get a title that names theirs.
    private var title: String {
        guard usesOtherData, !rows.isEmpty else { return table.title }
        let data = rows.flatMap(\.sources).map(\.run.content.testSet.title).uniqued().joined(
            separator: " and ")
        return "\(subject) on \(data)"
    }

    private var subject: String { table.isAblation ? "Ablation" : "Video quality and consistency" }

    /// One of our values, with its text in the paper's rounding.
    struct Measured {
        var result: ResultCell
        var metric: MetricInfo
        var source: PaperRow.RowSource
        /// `97.40`
        var text: String
        var margin: Table.Margin?
    }

    /// Returns a source of the report that most values of a row or column come from, or nil if there is a tie. Only the values
    /// of that report are ranked.
    private static func rankedSource(among values: [Measured?]) -> PaperRow.RowSource? {
        let groups = Dictionary(grouping: values.compactMap { $0?.source }, by: \.index).values
            .sorted { $0.count > $1.count }
        guard let most = groups.first, groups.count < 2 || most.count > groups[1].count else { return nil }
        return most[0]
    }
}

// MARK: - A row for each model

extension PaperTable {
    private var byModel: Table {
        // Both arrays are indexed by column, then by row.
        let values = table.columns.map { column in rows.map { measured(column, $0) } }
        let cells = zip(table.columns, values).map { column, values in
            zip(marked(values), rows).map { metricCell, row in metricCell ?? costOrTotal(column, row) }
        }
        let shown = table.columns.indices.filter { column in
            let isSelected = selection.metrics?.contains { $0 == table.columns[column].metric } ?? true
            // Our memory figure is the peak of the whole process, which says nothing about a variant, so that column is dropped.
            let isOurMemory = table.columns[column].cost == .memory && !rows.isEmpty
            return isSelected && !isOurMemory
                && (showsPublished || cells[column].contains { $0.plain != NumberFormat.missing })
        }
        let ours = rows.indices.map { index in
            [Table.Cell(rows[index].title)] + shown.map { cells[$0][index] }
        }
        let publishedRows = showsPublished ? table.rows.map { published($0, columns: shown) } : []
        // A table that names no test sets has a title that says what it measures. If only some of its columns are shown, that
        // title may be wrong, so the columns are listed instead.
        let isPart = table.testSets.isEmpty && !shown.isEmpty && shown.count < table.columns.count
        let caption = isPart ? Phrase.list(shown.map { table.columns[$0].title }) : title
        var result = Table(
            table.fileName, title: [.strong(caption + ".")],
            explanation: explanation(values, subject: "Rows", by: "column"),
            columns: Table.texts("Model") + shown.map { heading(table.columns[$0]) },
            rows: ours + publishedRows,
            groupStarts: ours.isEmpty || publishedRows.isEmpty ? [] : [ours.count], note: rankingNote(values))
        result.keyColumns = 1
        result.rowSources = rows.map(\.source) + publishedRows.map { _ in results.citation(of: table) }
        return result
    }

    private func heading(_ column: PublishedTable.Column) -> Table.Column {
        // The paper measured the memory of its GPU; we measure that of the process.
        let title = column.cost == .memory ? "Peak memory, MB" : column.title
        return Table.Column(
            title + (column.direction?.arrow ?? ""), column.decimals == nil ? .leading : .trailing)
    }

    private func measured(_ column: PublishedTable.Column, _ row: PaperRow) -> Measured? {
        guard let id = column.metric else { return nil }
        let testSet = column.testSet ?? table.testSet
        return row.sources.lazy.filter {
            usesOtherData || testSet == nil || testSet == $0.run.content.testSet.id
        }
        .compactMap {
            measured(
                id, $0, decimals: column.decimals, scale: column.scale ?? 1,
                rounding: column.rounding ?? table.rounding)
        }.first
    }

    /// A mean in the paper's rounding; our own where the paper prints none.
    private func measured(
        _ id: String, _ source: PaperRow.RowSource, category: String? = nil, decimals: Int?, scale: Double,
        rounding: PublishedTable.Rounding?
    ) -> Measured? {
        guard let metric = source.metric(id), let result = source.result(in: id, category: category)
        else { return nil }
        let decimals = decimals ?? metric.decimals
        func text(_ value: Double) -> String {
            rounding == .truncated
                ? NumberFormat.truncated(value, decimals: decimals, scale: scale)
                : NumberFormat.fixed(value, decimals: decimals, scale: scale)
        }
        let margin = source.run.aggregates.interval(
            variantID: source.variant.id, metric: metric, category: category
        ).map {
            Table.Margin($0, around: result.mean, step: pow(10, -Double(decimals)) / scale, text: text)
        }
        return Measured(
            result: result, metric: metric, source: source, text: text(result.mean), margin: margin)
    }

    /// Our numbers of a row or column. Those of the report that supplies most of them get the marks that they have there.
    ///
    /// - Parameter category: nil for all videos.
    private func marked(_ values: [Measured?], category: String? = nil) -> [Table.Cell?] {
        let rankedSource = Self.rankedSource(among: values)
        func isRanked(_ measured: Measured?) -> Bool {
            measured.map { $0.source.index == rankedSource?.index } ?? false
        }
        func text(_ variantID: String) -> String? {
            values.first { isRanked($0) && $0?.source.variant.id == variantID }??.text
        }
        let marks = values.compactMap(\.self).first(where: isRanked).map { first in
            RankMarks(first.source.run, first.metric, category: category, printed: text)
        }
        return values.map { measured in
            measured.map {
                var cell = Table.Cell($0.text)
                if isRanked($0) { marks?.mark(&cell, of: $0.source.variant.id) }
                cell.remarks.margin = style.hasIntervals ? $0.margin : nil
                cell.remarks.weights = [$0.metric.weights].compactMap(\.self)
                cell.remarks.count = $0.result.lacksVideos ? $0.result.videos : nil
                return cell
            }
        }
    }

    /// Returns the note that names the rows which are not ranked, because each report ranks only its own variants.
    ///
    /// - Parameter columns: our numbers that stand against each other, each list in the order of `rows`.
    private func rankingNote(_ columns: [[Measured?]]) -> [Span] {
        let columnsOfSeveralReports = columns.filter { Set($0.compactMap { $0?.source.index }).count > 1 }
        let unrankedRows = rows.indices.filter { row in
            columnsOfSeveralReports.contains { column in
                column[row] != nil && column[row]?.source.index != Self.rankedSource(among: column)?.index
            }
        }
        guard !unrankedRows.isEmpty else { return [] }
        let listed = unrankedRows.map { "“\(rows[$0].title)” (\(rows[$0].sources[0].conditions))" }
        return [
            .text(
                "Not ranked across experiments: \(listed.joined(separator: "; ")). \(CaveatText.rankingRule)")
        ]
    }

    /// The cell for a column that is no metric: a cost of generating, or a total score of VBench. Any other column gets a dash.
    private func costOrTotal(_ column: PublishedTable.Column, _ row: PaperRow) -> Table.Cell {
        guard let source = row.sources.first else { return Table.Cell(NumberFormat.missing) }
        let totals = source.run.totals.first { $0.variantID == source.variant.id }
        let value: Double? =
            switch column.cost {
            case .seconds: source.cost?.secondsPerVideo
            case .memory: nil
            case .tflop: source.cost?.profiledFlopsPerForward.map { $0 / 1e12 }
            case nil: column.total.flatMap(VBenchTotals.Part.init(rawValue:)).flatMap { totals?[$0]?.value }
            }
        return Table.Cell(
            NumberFormat.fixed(value, decimals: column.decimals ?? 2, scale: column.scale ?? 1))
    }

    private func published(_ row: PublishedTable.Row, columns: [Int]) -> [Table.Cell] {
        let source = row.source.flatMap { id in results.sources.first { $0.id == id }?.reference }
        let title = PublishedSection.published(row.name) + (source.map { " (\($0))" } ?? "")
        return [Table.Cell(title)] + columns.map { published(table.columns[$0], row) }
    }

    /// The number as the paper prints it. A known misprint is followed by the correct value.
    private func published(_ column: PublishedTable.Column, _ row: PublishedTable.Row?) -> Table.Cell {
        guard let row else { return Table.Cell(NumberFormat.missing) }
        var cell = QuotedRow(row, of: table).cell(column.id)
        if let meant = table.meant(column.id, of: row.name) {
            cell.remarks.other =
                " (misprint for \(NumberFormat.fixed(meant, decimals: column.decimals ?? 2)))"
        } else if column.cost == .memory, row.values[column.id] != nil {
            cell.remarks.other = " (GPU)"
        }
        return cell
    }
}

// MARK: - A row for each category

extension PaperTable {
    /// A row for each category and one for all, our variants' columns before the paper's models.
    private func byCategory(_ metric: String) -> Table {
        let sources = rows.compactMap(\.sources.first)
        let names = categories(metric, sources)
        let values = names.map { name in
            sources.map {
                measured(
                    metric, $0, category: name, decimals: table.columns.first?.decimals,
                    scale: table.scale ?? 1, rounding: table.rounding)
            }
        }
        let direction = table.columns.first?.direction
        return Table(
            table.fileName, title: [.strong(title + ".")],
            explanation: explanation(values, subject: "Columns", by: "row"),
            columns: Table.texts("Category") + Table.numbers(rows.map { $0.title + (direction?.arrow ?? "") })
                + Table.numbers(table.columns.map { PublishedSection.published($0.title) }),
            rows: zip(names, values).map { name, values in
                let row = table.rows.first { $0.category == name }
                return [Table.Cell(name ?? PublishedTable.allCategories)]
                    + marked(values, category: name).map {
                        $0 ?? Table.Cell(NumberFormat.missing)
                    }
                    + table.columns.map { published($0, row) }
            }, groupStarts: [names.count - 1], note: rankingNote(values))
    }

    /// The paper's categories in its order, then others of ours, then nil for all of them.
    private func categories(_ metric: String, _ sources: [PaperRow.RowSource]) -> [String?] {
        let ours = sources.flatMap { source in
            source.run.content.testSet.categories.map(\.name).filter {
                source.result(in: metric, category: $0) != nil
            }
        }
        let names: [String] = table.rows.compactMap(\.category) + ours
        return names.uniqued().map(Optional.some) + [nil]
    }
}

extension PublishedTable.Row {
    /// The category, or nil for the row over all categories.
    fileprivate var category: String? { name == PublishedTable.allCategories ? nil : name }
}

// MARK: - Captions

extension PaperTable {
    /// The caption after the title: the numbers of videos, what bold means, and where the published numbers come from.
    ///
    /// - Parameters:
    ///   - subject: what holds the published numbers, "Rows" or "Columns".
    ///   - line: what values are ranked within, "column" or "row".
    private func explanation(_ values: [[Measured?]], subject: String, by line: String) -> [Span] {
        let measured = values.joined().compactMap(\.self)
        /// `N = 32 videos of Toy worlds (version 1.2)`
        let runs = rows.flatMap(\.sources).map { source in
            let testSet = source.run.content.testSet
            let count = CountText.text(source.videos, "video")
            let clips = testSet.protocolSettings.first { $0.name == ReportContent.Setting.referenceClips }
            return "N = \(count) of \(testSet.title) (version \(testSet.version))"
                + source.run.content.subsetPhrase
                + (clips.map { ", \($0.name) \($0.value)" } ?? "")
        }.uniqued()
        let sentences = [
            runs.isEmpty ? nil : runs.joined(separator: "; ") + ".",
            rows.count > 1 && !measured.isEmpty && rule != .ranks
                ? "Bold: best of your models in a \(line)"
                    + (rule == .ties
                        ? ", or not significantly worse." : "; italics: equivalent to it, or undecided.")
                : nil,
            showsPublished ? results.note(on: table, subject: subject) : nil,
        ]
        return [.text(" " + sentences.compactMap(\.self).joined(separator: " "))]
    }
}

extension PublishedResults {
    /// Where published numbers come from, and why they are not ranked.
    func note(on table: PublishedTable, subject: String) -> String {
        "\(subject) marked “published” are copied from \(citation(of: table)) (\(table.setting)). They come from "
            + "other videos and machines and are not ranked with those of this experiment."
            + (table.notes ?? []).map { " Note: \($0)." }.joined()
    }
}

/// A model in a paper's table: the variants of that title, at most one of each test set.
struct PaperRow {
    struct RowSource {
        var run: Report
        /// The index of the run among all runs.
        var index: Int
        var variant: Variant

        var cost: ReportContent.Cost? { run.content.costs.first { $0.variantID == variant.id } }
        var videos: Int { run.grid.videoCounts[variant.id] ?? 0 }

        func metric(_ id: String) -> MetricInfo? { run.content.metrics.first { $0.id == id } }

        func result(in id: String, category: String? = nil) -> ResultCell? {
            metric(id).flatMap { run.grid[variant.id, $0, category] }
        }

        func hasFailed(in metrics: [String]) -> Bool {
            run.grid.caveats(in: ResultScope(variants: [variant.id], metrics: metrics)).contains {
                $0.kind == .failed
            }
        }

        /// The weights and protocol settings, in which another experiment may differ.
        var conditions: String {
            let settings = run.content.testSet.protocolSettings.map { "\($0.name) \($0.value)" }
            let weights = variant.weights.map { "made with \($0.words)" }
            return ([weights].compactMap(\.self) + settings).joined(separator: ", ")
        }
    }

    var title: String
    var sources: [RowSource]

    /// `Toy worlds, N = 32, demo weights`
    var source: String {
        sources.map { source in
            let content = source.run.content
            let weights = Provenance.warning([source.variant.namedWeights] + content.metrics.map(\.weights))
            return "\(content.testSet.title), N = \(source.videos)"
                + (weights.map { ", \($0.words)" } ?? "")
        }.joined(separator: "; ")
    }

    /// Returns the rows for the variants of all runs. Runs on different test sets share a row if their variants have the same
    /// title. A second run on a test set gets separate rows, named after the run.
    static func rows(_ runs: [Report]) -> [PaperRow] {
        var rows: [PaperRow] = []
        for (number, run) in runs.enumerated() {
            for variant in run.content.variants {
                let source = RowSource(run: run, index: number, variant: variant)
                let title = variant.withShownTitle.title
                let namesakes = rows.indices.filter {
                    rows[$0].sources[0].variant.withShownTitle.title == title
                }
                let index = namesakes.first { index in
                    !rows[index].sources.contains { $0.run.content.testSet.id == run.content.testSet.id }
                }
                if let index {
                    rows[index].sources.append(source)
                } else {
                    let suffix = namesakes.isEmpty ? "" : " (\(run.name))"
                    rows.append(PaperRow(title: title + suffix, sources: [source]))
                }
            }
        }
        return rows
    }
}

extension Report {
    /// The runs behind it as commands name them, or the number of one.
    var name: String {
        content.runs.isEmpty ? "run \(content.provenance.run ?? "?")" : content.runs.joined(separator: ", ")
    }
}

extension QuotedRow {
    func cell(_ column: String) -> Table.Cell { Table.Cell(values[column] ?? NumberFormat.missing) }
}
