import Foundation
import I2VBenchKit
import Reports
import Statistics

/// The summary of a run for the terminal: a row for each metric, a column for each model, and a legend.
struct SummaryTable {
    private let report: Report
    private let content: ReportContent
    private let marks: WeightMarks
    private let levels: [LevelColumn]

    /// What the table shows. The first layout that fits the line is used.
    private struct Layout {
        var hasIntervals = false
        /// Whether variants are headed by their numbers; the rows of factors then tell them apart.
        var isNumbered = false
    }

    init(_ report: Report) {
        self.report = report
        content = report.shown
        marks = WeightMarks(content)
        levels = LevelColumn.all(content.systems, report.design)
    }

    /// Whether the models are variants that differ in components or settings of the generator.
    var hasFactors: Bool { !levels.isEmpty }

    var text: String {
        let layout = layouts.first { table($0).fitsLine } ?? layouts[layouts.count - 1]
        let legend = legend(layout).flatMap { $0.wrapped() }
        return ([table(layout).text(repeatingLeading: 2, trailing: 1)] + legend).joined(separator: "\n")
    }

    private var layouts: [Layout] {
        var layouts = [Layout()]
        if hasIntervals { layouts.insert(Layout(hasIntervals: true), at: 0) }
        let variants = content.systems.filter { $0.isControl != true }
        let keys = variants.map { system in levels.compactMap { $0.texts[system.id] } }
        if hasFactors, !keys.contains([]), Set(keys).count == keys.count {
            layouts.append(Layout(isNumbered: true))
        }
        return layouts
    }

    private var hasIntervals: Bool { report.aggregates.all.contains { $0.interval != nil } }

    private func table(_ layout: Layout) -> ConsoleTable {
        let systems = content.systems
        var titles = systems.count == 1 ? ["value"] : systems.map(\.title)
        if layout.isNumbered {
            titles = systems.indices.map { systems[$0].isControl == true ? titles[$0] : "\($0 + 1)" }
        }
        var table = ConsoleTable(["metric", "better"], numbers: titles + ["videos"])
        let factors = levels.map { level in
            [level.title, ""] + systems.map { level.texts[$0.id].map { $0 + " " } ?? "" } + [""]
        }
        let columns = systems.map { column(of: $0, layout) }
        table.descriptionRows = factors.count
        table.rows = factors
        for (row, metric) in content.metrics.enumerated() {
            let arrow = metric.direction.arrow.trimmingCharacters(in: .whitespaces)
            table.rows.append([metric.id, arrow] + columns.map { $0[row] } + [videos(metric)])
        }
        return table
    }

    /// One model's cells. Marks and intervals are padded, so that the last digits of the values are aligned.
    private func column(of system: System, _ layout: Layout) -> [String] {
        func padded(_ texts: [String]) -> [String] {
            let width = texts.map(\.count).max() ?? 0
            return texts.map { $0 + String(repeating: " ", count: width - $0.count) }
        }
        let metrics = content.metrics
        let suffixes = padded(metrics.map { suffix(system, $0) })
        let intervals = padded(
            metrics.map { metric in
                guard layout.hasIntervals, let interval = group(system, metric)?.interval else { return "" }
                return " " + NumberFormat.interval(interval, of: metric)
            })
        return metrics.indices.map { row in
            let value = NumberFormat.cell(group(system, metrics[row])?.summary.mean, of: metrics[row])
            return value + suffixes[row] + intervals[row]
        }
    }

    private func group(_ system: System, _ metric: MetricInfo) -> Aggregate? {
        report.aggregates.group(system: system.id, metric: metric.id)
    }

    /// The marks of the weights and of the best, and ` (n=3)` where a model's mean is of fewer videos than it should have.
    private func suffix(_ system: System, _ metric: MetricInfo) -> String {
        guard let group = group(system, metric) else { return "" }
        let weights = marks.mark(metric, system)
        guard let leaders = report.ranking?.leaders[metric.id] else { return weights }
        let rank =
            switch leaders.emphasis(system.id) {
            case .best: "*"
            case .second: "≈"
            case .none: " "
            }
        let isCompared = report.aggregates.common[metric.id]?.limits(system.id) == true
        return weights + rank + (isCompared || group.isComplete ? "" : " (n=\(group.summary.count))")
    }

    /// The number of videos. If several models are ranked, only theirs count; the others show their own.
    private func videos(_ metric: MetricInfo) -> String {
        let ranked = Set(report.aggregates.common[metric.id]?.systems ?? [])
        let systems = content.systems.filter { ranked.count < 2 || ranked.contains($0.id) }
        let counts = Set(systems.compactMap { group($0, metric)?.summary.count }).sorted()
        return [counts.first ?? 0, counts.last ?? 0].uniqued().map(String.init).joined(separator: "–")
    }

    private func legend(_ layout: Layout) -> [String] {
        var symbols: [String] = []
        if report.ranking?.hasLeaders == true { symbols.append("* best, ≈ not significantly worse") }
        if layout.hasIntervals {
            symbols.append("[…] \(NumberFormat.short(report.bootstrap.level * 100)) % confidence interval")
        } else if hasIntervals {
            symbols.append("confidence intervals are in the report")
        }
        let reasons = hasIntervals ? report.reasonsForMissingIntervals : []
        return (symbols.isEmpty ? [] : [symbols.joined(separator: "; ")]) + reasons + rankingNotes
            + marks.legend
    }

    private var rankingNotes: [String] {
        guard let ranking = report.ranking else { return [] }
        let unranked = content.metrics.map(\.id).filter { ranking.unranked[$0] != nil }
        var notes = unranked.grouped { ranking.unranked[$0] }.map { alike in
            "Not ranked (\(ranking.unranked[alike[0]] ?? "")): \(alike.joined(separator: ", "))"
        }
        if let shortage = ranking.shortage { notes.append(shortage) }
        if report.aggregates.common.values.contains(where: \.isPartial) {
            notes.append("Means are over the samples that all ranked models have.")
        }
        return notes
            + ranking.systems.apart.filter(\.isShort).map {
                "\($0.system) is not ranked with the others: it has only \($0.reason)"
            }
    }
}

/// Says which numbers come from demo or random weights: in one line, and in the cells only if kinds of weights are mixed.
struct WeightMarks {
    /// The kinds that need a warning, the most misleading first.
    private let kinds: [Provenance]
    private let marksCells: Bool

    init(_ content: ReportContent) {
        let cells = content.metrics.filter { $0.unavailable == nil }.flatMap { metric in
            content.systems.map { [metric.weights, $0.weights] }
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
