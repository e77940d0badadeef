import Foundation
import I2VBenchKit
import Reports
import Statistics

/// The main table for the terminal, with its legend.
///
/// A “measure” is one metric on one test set. Measures are normally the rows, and variants (models with their settings) the
/// columns. Other layouts are tried if that is too wide. A variant “competes” unless it is only there for comparison, like the
/// real clips or a control such as a static video. A “key” is a row that shows each variant's value of one varied setting.
///
/// The table has a short form and a detailed one (`isDetailed`). The short form keeps only the main metrics, and breaks a single
/// model down by category.
struct SummaryTable {
    private let main: MainTable
    /// Whether it has the ids that commands take, the numbers of videos, and all caveats.
    private let isDetailed: Bool
    private let weights: WeightMarks
    /// The rows and columns of the table.
    private let measures: [MainTable.Measure]
    private let variants: [Variant]
    /// In a sweep, the measures of test sets that have a single model. They are listed as text, which takes far fewer lines.
    private let measuresListedAsText: [MainTable.Measure]

    /// The ways to arrange the table. The first that fits the width of a line is used.
    private enum Layout {
        /// These two are for a single model.
        case categoryColumns, categoryRows
        /// Like `named`, with a confidence interval after each value.
        case withIntervals
        /// A column for each variant, headed by its name.
        case named
        /// Variants are headed by their numbers; the rows of factors then tell them apart.
        case numbered
        /// A row for each variant, and a column for each measure.
        case variantRows
    }

    init(_ table: MainTable, isDetailed: Bool) {
        let main = isDetailed ? table : table.withMainDefaults
        self.isDetailed = isDetailed
        self.main = main
        weights = WeightMarks(main.measures.map { main.report(of: $0).content })
        let measuresListedAsText = main.measures.filter {
            $0.testSet != nil && main.report(of: $0).content.variants.count(where: \.competes) == 1
        }
        let tabled = main.measures.filter { !measuresListedAsText.contains($0) }
        self.measuresListedAsText = measuresListedAsText
        measures = tabled
        variants = main.variants.filter { variant in
            measuresListedAsText.isEmpty || tabled.contains { main.result($0, variant) != nil }
        }
    }

    /// The lines for `measuresListedAsText`, such as `ucf-101 (10 videos): FVD ↓ 27.39, FID ↓ 8.30`.
    private var listing: [String] {
        measuresListedAsText.grouped(by: \.testSet).flatMap { measuresOfTestSet -> [String] in
            guard
                let variant = main.report(of: measuresOfTestSet[0]).content.variants.first(where: \.competes)
            else {
                return []
            }
            // Non-breaking spaces keep a metric and its value on one line. `text` turns them back after wrapping.
            let values = measuresOfTestSet.map { measure in
                let cell = cell(measure, variant)
                return "\(measure.metric.title)\(measure.metric.direction.arrow) \(cell.value)\(cell.marks)"
                    .replacing(" ", with: "\u{A0}")
            }
            let counts = measuresOfTestSet.compactMap { main.result($0, variant)?.videos }
            let model = main.variants.count(where: \.competes) > 1 ? "\(main.labels[variant.id]), " : ""
            let line =
                "\(measuresOfTestSet[0].testSet ?? "") (\(model)\(CountText.text(counts.max() ?? 0, "video"))): "
                + values.joined(separator: ", ")
            return line.wrapped(to: ConsoleTable.lineWidth - 2).enumerated().map {
                ($0 == 0 ? "" : "  ") + $1
            }
        }
    }

    var text: String {
        let isAllListedAsText = measures.isEmpty && !measuresListedAsText.isEmpty
        let lines =
            listing + (isAllListedAsText ? omitted : tableLines) + events
            + caveats.joined(separator: " ").wrapped() + weights.legend.flatMap { $0.wrapped() }
        return lines.filter { !$0.isEmpty }.joined(separator: "\n").replacing("\u{A0}", with: " ")
    }

    private var caveats: [String] {
        // The closure returns true for the caveats to leave out.
        main.caveats { caveat in
            switch caveat.kind {
            // Commands print these above the table.
            case .status, .failed, .found(.emptyAblation): true
            // A finding below the table or a note above it has these, with their remedies.
            case .doubt, .unequalSets: true
            case .found(.standIn(.demo)): !weights.legend.isEmpty
            case .found(let kind): isPrintedAsNote(kind)
            // This is left to the report.
            case .inferenceOnly: !isDetailed
            case .noise:
                !isDetailed && measures.contains { $0.metric.id == caveat.metric && main.isUntested($0) }
            default: false
            }
        }
    }

    /// Whether a note above the table or before the videos has said it already.
    private func isPrintedAsNote(_ kind: ScoreFact.Kind) -> Bool {
        let facts = main.measures.uniqued(by: \.testSet).flatMap { main.report(of: $0).content.facts }
        return facts.contains { $0.kind == kind && $0.note != nil }
    }

    /// The sentence that says where to find the metrics and variants that the table omits; empty if it has all.
    private var omitted: [String] {
        guard let omitted = main.omitted, let measure = main.measures.first else { return [] }
        let here = FileManager.default.currentDirectoryPath + "/"
        let experiment = main.report(of: measure).content.provenance.reference?.trimmingPrefix(here)
        // A run is referred to by its folder and its number, as in `runs/demo:3`. The advice names only the folder.
        guard let folder = experiment?.replacing(#/:[0-9]+$/#, with: "") else {
            return ["\(omitted) in the report."]
        }
        return ["\(omitted) in `\(ShellWords(["i2vbench", "show", String(folder)]).text)`."]
    }

    /// The page's rows of events. The detailed screen names the videos above the table instead.
    private var eventRows: [MainTable.EventRow] { isDetailed ? [] : main.eventRows }

    /// The rows of events that compare several variants of the table.
    private var tabledEvents: [MainTable.EventRow] {
        eventRows.filter { row in categories.isEmpty && variants.count { row.counts[$0.id] != nil } > 1 }
    }

    /// The events of a single model, whose table has no column for them.
    private var events: [String] {
        eventRows.filter { row in !tabledEvents.contains { $0.title == row.title } }.flatMap { row in
            let counts = main.variants.compactMap { variant in
                row.counts[variant.id].map {
                    main.variants.count == 1 ? $0 : "\($0) (\(main.labels[variant.id]))"
                }
            }
            return "\(row.title): \(counts.joined(separator: ", ")).".wrapped()
        }
    }

    private var tableLines: [String] {
        var layouts: [Layout] = categories.isEmpty ? [] : [.categoryColumns, .categoryRows]
        if hasIntervals, isDetailed || variants.count == 1 { layouts.append(.withIntervals) }
        layouts.append(.named)
        if main.labels.keysIdentify(variants) { layouts.append(.numbered) }
        // If nothing fits, the last layout with variants as columns is split into several tables. Each repeats the columns that
        // describe a row: the metric and, in the detailed form, its direction and the number of videos.
        let layout = (layouts + [.variantRows]).first { table($0).fitsLine } ?? layouts[layouts.count - 1]
        let text =
            layout == .variantRows
            ? table(layout).text
            : table(layout).text(repeatingLeading: isDetailed ? 2 : 1, trailing: isDetailed ? 1 : 0)
        return [text] + legend(layout).joined(separator: " ").wrapped()
    }

    private var hasIntervals: Bool {
        measures.contains { measure in variants.contains { main.result(measure, $0)?.interval != nil }
        }
    }

    private static let mostCategories = 24
    private static let widthOfEventTitles = 30

    /// The categories that get a column or a row. There are none unless there is exactly one model.
    private var categories: [String] {
        guard !isDetailed, variants.count(where: \.competes) == 1,
            let measure = measures.first(where: main.hasVideoScores)
        else { return [] }
        let names = main.report(of: measure).content.testSet.categories.map(\.name)
        return (2...Self.mostCategories).contains(names.count) ? names : []
    }

    /// The values of a variant or of a category, one for each measure.
    private struct Series {
        var title: String
        var cells: [Cell]
    }

    private func series(_ layout: Layout) -> [Series] {
        let isByCategory = [.categoryColumns, .categoryRows].contains(layout)
        let headings = (isDetailed ? nil : main.headingsOfChain) ?? variants.map(main.heading)
        return variants.enumerated().flatMap { index, variant -> [Series] in
            let cells = measures.map { cell($0, variant, withInterval: layout == .withIntervals) }
            guard isByCategory, variant.competes else {
                let title = layout == .numbered && variant.competes ? "\(index + 1)" : headings[index]
                return [
                    Series(
                        title: variants.count == 1 && layout != .variantRows ? "value" : title, cells: cells)
                ]
            }
            let ofCategories = categories.map { category in
                Series(title: category, cells: measures.map { cell($0, variant, category: category) })
            }
            // Beside a control, the model needs its name.
            let hasControl = variants.contains { $0.isControl == true }
            return [Series(title: hasControl ? headings[index] : "all", cells: cells)] + ofCategories
        }
    }

    private func table(_ layout: Layout) -> ConsoleTable {
        switch layout {
        case .categoryRows: table(withRows: series(layout), headed: "category")
        case .variantRows:
            table(withRows: series(layout), headed: main.labels.keys.isEmpty ? "model" : "variant")
        default:
            table(
                withColumns: series(layout),
                showsLevels: layout == .numbered || main.labels.isAblation && isDetailed)
        }
    }

    private func table(withRows series: [Series], headed heading: String) -> ConsoleTable {
        let titles = measures.map {
            ($0.testSet.map { $0 + ": " } ?? "") + name($0.metric.shortTitle, of: $0)
                + $0.metric.direction.arrow
        }
        let columns = measures.indices.map { column in aligned(series.map(\.cells[column])) }
        let events = tabledEvents
        var table = ConsoleTable([heading], numbers: titles + events.map(\.title))
        table.rows = series.indices.map { row in
            [series[row].title] + columns.map { $0[row] } + events.map { $0.counts[variants[row].id] ?? "" }
        }
        return table
    }

    private func table(withColumns series: [Series], showsLevels: Bool) -> ConsoleTable {
        func row(_ name: String, arrow: String = "", _ cells: [String], videos: String = "") -> [String] {
            isDetailed
                ? [name, arrow.trimmingCharacters(in: .whitespaces)] + cells + [videos]
                : [name + arrow] + cells
        }
        let titles = series.map(\.title)
        var table =
            isDetailed
            ? ConsoleTable(["metric", "better"], numbers: titles + ["videos"])
            : ConsoleTable([corner], numbers: titles)
        if showsLevels {
            table.rows = main.labels.keys.map { key in row(key.title, variants.map { key.texts[$0.id] ?? "" })
            }
        }
        table.descriptionRows = table.rows.count

        let columns = series.map { aligned($0.cells) }
        for (index, measure) in measures.enumerated() {
            if let testSet = measure.testSet, index == 0 || measures[index - 1].testSet != testSet {
                table.rows.append(row("\(testSet) (N=\(videos(measure))):", titles.map { _ in "" }))
            }
            let metric = measure.metric
            table.rows.append(
                row(
                    name(isDetailed ? metric.id : metric.title, of: measure), arrow: metric.direction.arrow,
                    columns.map { $0[index] }, videos: videos(measure)))
        }
        for events in tabledEvents {
            // A long title would push the variants into further tables.
            let lines = events.title.wrapped(
                to: max(Self.widthOfEventTitles, table.rows.map(\.[0].count).max() ?? 0))
            table.rows += lines.indices.map { index in
                row(lines[index], variants.map { index == 0 ? events.counts[$0.id] ?? "" : "" })
            }
        }
        return table
    }

    /// The text of the upper left cell: the number of videos, unless each test set has its own.
    private var corner: String {
        guard let first = measures.first, first.testSet == nil else { return "" }
        let usual = measures.map(videos).grouped(by: \.self).max {
            $0.count < $1.count
        }
        return "N=\(usual?.first ?? videos(first))"
    }

    private func name(_ text: String, of measure: MainTable.Measure) -> String {
        text + (main.isUntested(measure) ? gap + "°" : "")
    }

    /// The space before a mark.
    private var gap: String { isDetailed ? " " : "" }

    private struct Cell {
        var value: String
        var marks = ""
        var interval = ""
    }

    private func cell(
        _ measure: MainTable.Measure, _ variant: Variant, category: String? = nil, withInterval: Bool = false
    ) -> Cell {
        if category != nil, !main.hasVideoScores(measure) { return Cell(value: "") }
        guard let result = main.result(measure, variant, category: category) else {
            return Cell(value: NumberFormat.missing)
        }
        let isBest = marksBest && main.cell(measure, variant).emphasis == .best
        var cell = Cell(value: NumberFormat.cell(result.mean, of: measure.metric))
        cell.marks = weights.mark(measure.metric) + (isBest ? "*" : "")
        if !main.isUntested(measure), let mark = main.mark(measure, variant) {
            cell.marks += gap + mark.rawValue
        }
        if main.variants.count > 1 || !isDetailed, result.lacksVideos {
            cell.marks += " (n=\(result.videos))"
        }
        if withInterval, let interval = result.interval {
            cell.interval = " " + NumberFormat.interval(interval, of: measure.metric)
        }
        return cell
    }

    /// Marks and intervals are padded, so that the last digits of the values are aligned.
    private func aligned(_ cells: [Cell]) -> [String] {
        func padded(_ texts: [String]) -> [String] {
            let width = texts.map(\.count).max() ?? 0
            return texts.map { $0 + String(repeating: " ", count: width - $0.count) }
        }
        let marks = padded(cells.map(\.marks))
        let intervals = padded(cells.map(\.interval))
        return cells.indices.map { cells[$0].value + marks[$0] + intervals[$0] }
    }

    /// The number of videos. If several models are ranked, only theirs count; the others show their own.
    private func videos(_ measure: MainTable.Measure) -> String {
        let ranked = Set(main.report(of: measure).aggregates.common[measure.metric.id]?.variantIDs ?? [])
        let variants = self.variants.filter { ranked.count < 2 || ranked.contains($0.id) }
        let counts = Set(variants.compactMap { main.result(measure, $0)?.videos }).sorted()
        return [counts.first ?? 0, counts.last ?? 0].uniqued().map(String.init).joined(separator: "–")
    }

    /// Whether the best value is marked. The short table of an ablation omits that, because it asks what each component does.
    private var marksBest: Bool { isDetailed || !main.labels.isAblation }

    private func legend(_ layout: Layout) -> [String] {
        var sentences = main.legend(hasVariantRows: layout == .variantRows, isBrief: !isDetailed)
        if marksBest,
            measures.contains(where: { measure in
                variants.contains { main.cell(measure, $0).emphasis == .best }
            })
        {
            sentences.append("*\u{A0}Best.")
        }
        if layout == .withIntervals, let report = measures.first.map(main.report) {
            sentences.append("[…] \(NumberFormat.short(report.bootstrap.level * 100)) % confidence interval.")
            sentences += measures.uniqued(by: \.testSet).flatMap {
                main.report(of: $0).reasonsForMissingIntervals
            }.uniqued()
        }
        return sentences + omitted
    }
}

/// Says which metrics' networks had demo or random weights: in one line, and in the cells only if kinds of weights are mixed.
struct WeightMarks {
    /// The kinds that need a warning, the most misleading first.
    private let kinds: [Provenance]
    private let marksCells: Bool

    init(_ contents: [ReportContent]) {
        // A metric without a network, such as flickering, is of no kind.
        let weights = contents.flatMap(\.metrics).filter { $0.unavailable == nil }.compactMap(\.weights)
        let found = Set(weights.map { Provenance.warning([$0]) })
        kinds = Provenance.warnings.filter { found.contains($0) }
        marksCells = found.count > 1
    }

    func mark(_ metric: MetricInfo) -> String { marksCells ? metric.weights?.mark ?? "" : "" }

    var legend: [String] {
        kinds.map { kind in
            let meaning =
                kind == .synthetic
                ? "synthetic weights: they are random, so these numbers are meaningless."
                : "demo weights: not for publication."
            return (marksCells ? "\(kind.mark) " : "Computed with ") + meaning
        }
    }
}
