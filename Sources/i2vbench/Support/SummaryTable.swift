import Foundation
import I2VBenchKit
import Reports
import Statistics

/// The main table for the terminal, with its legend. Metrics go by the ids that commands take.
struct SummaryTable {
    private let main: MainTable
    private let weights: WeightMarks
    /// The rows and columns of the table.
    private let measures: [MainTable.Measure]
    private let systems: [System]
    /// In a sweep, the measures of suites that have a single model. They are listed as text, which takes far fewer lines.
    private let listed: [MainTable.Measure]

    /// What the table shows. The first layout that fits the line is used.
    private enum Layout {
        case withIntervals
        case named
        /// Variants are headed by their numbers; the rows of factors then tell them apart.
        case numbered
        case variantRows
    }

    init(_ main: MainTable) {
        self.main = main
        weights = WeightMarks(main.measures.map { main.report(of: $0).content })
        let listed = main.measures.filter {
            $0.suite != nil && main.report(of: $0).content.systems.count(where: \.competes) == 1
        }
        let tabled = main.measures.filter { !listed.contains($0) }
        self.listed = listed
        measures = tabled
        systems = main.systems.filter { system in
            listed.isEmpty || tabled.contains { main.result($0, system) != nil }
        }
    }

    /// `ucf-101, 10 videos: fvd ↓ 27.39, fid ↓ 8.30`
    private var listing: [String] {
        listed.grouped(by: \.suite).flatMap { alike -> [String] in
            guard let system = main.report(of: alike[0]).content.systems.first(where: \.competes) else {
                return []
            }
            let values = alike.map { measure in
                let cell = cell(measure, system)
                return "\(measure.metric.id)\(measure.metric.direction.arrow) \(cell.value)\(cell.marks)"
                    .replacing(" ", with: "\u{A0}")
            }
            let counts = alike.compactMap { main.result($0, system)?.videos }
            let model = main.systems.count(where: \.competes) > 1 ? "\(main.labels[system.id]), " : ""
            let line =
                "\(alike[0].suite ?? "") (\(model)\(CountText.text(counts.max() ?? 0, "video"))): "
                + values.joined(separator: ", ")
            return line.wrapped(to: ConsoleTable.lineWidth - 2).enumerated().map {
                ($0 == 0 ? "" : "  ") + $1
            }
        }
    }

    var text: String {
        let lines =
            listing + (measures.isEmpty && !listed.isEmpty ? omitted : tableLines)
            + caveats.joined(separator: " ").wrapped() + weights.legend.flatMap { $0.wrapped() }
        return lines.filter { !$0.isEmpty }.joined(separator: "\n").replacing("\u{A0}", with: " ")
    }

    private var caveats: [String] {
        main.caveats { caveat in
            switch caveat.kind {
            // Commands print these above the table.
            case .status, .unlike, .failed: true
            // The other facts are among their notes.
            case .found(.wrongStart), .found(.assumedStride), .found(.assumedCut): false
            case .found: true
            default: false
            }
        }
    }

    private var omitted: [String] { main.omitted.map { ["\($0) in `i2vbench show`."] } ?? [] }

    private var tableLines: [String] {
        var layouts: [Layout] = hasIntervals ? [.withIntervals, .named] : [.named]
        if main.labels.keysIdentify(systems) { layouts.append(.numbered) }
        let layout = (layouts + [.variantRows]).first { table($0).fitsLine } ?? layouts[layouts.count - 1]
        let text =
            layout == .variantRows ? table(layout).text : table(layout).text(repeatingLeading: 2, trailing: 1)
        return [text] + legend(layout).joined(separator: " ").wrapped()
    }

    private var hasIntervals: Bool {
        measures.contains { measure in systems.contains { main.result(measure, $0)?.interval != nil }
        }
    }

    private func table(_ layout: Layout) -> ConsoleTable {
        guard layout != .variantRows else {
            let titles = measures.map {
                ($0.suite.map { $0 + ": " } ?? "") + name($0.metric.shortTitle, of: $0)
                    + $0.metric.direction.arrow
            }
            let columns = measures.map { measure in aligned(systems.map { cell(measure, $0) }) }
            var table = ConsoleTable([main.labels.keys.isEmpty ? "model" : "variant"], numbers: titles)
            table.rows = systems.indices.map { row in [main.labels[systems[row].id]] + columns.map { $0[row] }
            }
            return table
        }
        var titles = systems.count == 1 ? ["value"] : systems.map(main.heading)
        if layout == .numbered {
            titles = systems.indices.map { systems[$0].competes ? "\($0 + 1)" : titles[$0] }
        }
        // The suites of a sweep need the room for their variants.
        let hasSuites = measures.contains { $0.suite != nil }
        var table = ConsoleTable(["metric", hasSuites ? "" : "better"], numbers: titles + ["videos"])
        if layout == .numbered || main.labels.isAblation {
            table.rows = main.labels.keys.map { key in
                [key.title, ""] + systems.map { key.texts[$0.id] ?? "" } + [""]
            }
        }
        table.descriptionRows = table.rows.count
        let columns = systems.map { system in
            aligned(measures.map { cell($0, system, withInterval: layout == .withIntervals) })
        }
        for (row, measure) in measures.enumerated() {
            if let suite = measure.suite, row == 0 || measures[row - 1].suite != suite {
                table.rows.append([suite + ":"] + [String](repeating: "", count: systems.count + 2))
            }
            let arrow = measure.metric.direction.arrow.trimmingCharacters(in: .whitespaces)
            table.rows.append(
                [name(measure.metric.id, of: measure), arrow] + columns.map { $0[row] } + [videos(measure)])
        }
        return table
    }

    private func name(_ text: String, of measure: MainTable.Measure) -> String {
        text + (main.isUntested(measure) ? " °" : "")
    }

    private struct Cell {
        var value: String
        var marks = ""
        var interval = ""
    }

    private func cell(_ measure: MainTable.Measure, _ system: System, withInterval: Bool = false) -> Cell {
        guard let result = main.result(measure, system) else { return Cell(value: NumberFormat.missing) }
        let isBest = main.cell(measure, system).emphasis == .best
        var cell = Cell(value: NumberFormat.cell(result.mean, of: measure.metric))
        cell.marks = weights.mark(measure.metric, system) + (isBest ? "*" : "")
        if !main.isUntested(measure), let mark = main.mark(measure, system) {
            cell.marks += " " + mark.rawValue
        }
        if main.systems.count > 1, result.lacksVideos { cell.marks += " (n=\(result.videos))" }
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
        let ranked = Set(main.report(of: measure).aggregates.common[measure.metric.id]?.systems ?? [])
        let systems = self.systems.filter { ranked.count < 2 || ranked.contains($0.id) }
        let counts = Set(systems.compactMap { main.result(measure, $0)?.videos }).sorted()
        return [counts.first ?? 0, counts.last ?? 0].uniqued().map(String.init).joined(separator: "–")
    }

    private func legend(_ layout: Layout) -> [String] {
        var sentences = main.legend(hasVariantRows: layout == .variantRows)
        if measures.contains(where: { measure in
            systems.contains { main.cell(measure, $0).emphasis == .best }
        }) {
            sentences.append("*\u{A0}Best.")
        }
        if layout == .withIntervals, let report = measures.first.map(main.report) {
            sentences.append("[…] \(NumberFormat.short(report.bootstrap.level * 100)) % confidence interval.")
            sentences += measures.uniqued(by: \.suite).flatMap {
                main.report(of: $0).reasonsForMissingIntervals
            }.uniqued()
        }
        return sentences + omitted
    }
}

/// Says which numbers come from demo or random weights: in one line, and in the cells only if kinds of weights are mixed.
struct WeightMarks {
    /// The kinds that need a warning, the most misleading first.
    private let kinds: [Provenance]
    private let marksCells: Bool

    init(_ contents: [ReportContent]) {
        let cells = contents.flatMap { content in
            content.metrics.filter { $0.unavailable == nil }.flatMap { metric in
                content.systems.map { [metric.weights, $0.weights] }
            }
        }
        // A value that depends on no network, such as flickering of finished videos, is of no kind.
        let found = Set(cells.filter { $0.contains { $0 != nil } }.map(Provenance.warning))
        kinds = [Provenance.synthetic, .demo].filter { found.contains($0) }
        marksCells = found.count > 1
    }

    func mark(_ metric: MetricInfo, _ system: System) -> String {
        marksCells ? Provenance.warning([metric.weights, system.weights])?.mark ?? "" : ""
    }

    var legend: [String] {
        kinds.map { kind in
            let meaning =
                kind == .synthetic
                ? "synthetic weights: they are random, so these numbers are meaningless."
                : "demo weights: these numbers show how i2vbench works, not how good a model is."
            return (marksCells ? "\(kind.mark) " : "Computed with ") + meaning
        }
    }
}
