import Analysis
import Statistics

/// The first section of the details: the means of all variants in all metrics, followed by the events.
struct SummarySection: ReportSection {
    let context: ReportContext

    static let title = "Summary"

    var blocks: [Block] {
        let heading = Block.heading(2, Self.title)
        let events = EventSection(context: context)
        guard let means else {
            return [heading, .paragraph(["No metric has a value; see the reasons below."])] + events.blocks
        }
        return [heading, .table(means)] + events.blocks + explanation
    }

    var namedTables: [Block] {
        (means.map { [.table($0)] } ?? []) + EventSection(context: context).namedTables
    }

    /// The label of the weights and the table of means, for a run that is still in progress.
    var overview: [Block] {
        guard var table = means else { return [.paragraph(["None yet."])] }
        table.weightsNote = ""
        table.add(notes: context.caveatSentences())
        return weightsNotice + [.table(table)]
    }

    var weightsNotice: [Block] {
        let label = content.weightsLabel
        return label.isEmpty ? [] : [.notice(label)]
    }

    /// The table of means: a row for each metric, by family, and a column for each variant.
    private var means: Table? {
        let metrics = scoredMetrics
        guard !metrics.isEmpty else { return nil }
        let unranked = report.ranking?.unranked ?? [:]
        let isPartial = metrics.contains { report.aggregates.common[$0.id]?.isPartial == true }
        var table = byVariant(
            "summary", metrics,
            count: isPartial ? { self.comparedSamples($0) } : nil, unranked: unranked
        ) { metric, variant in
            var cell = context.cellWithInterval(metric, variant)
            // The column N already gives this count.
            if context.grid.usesSharedSamples(variant.id, in: metric) { cell.remarks.count = nil }
            return cell
        }
        table.title = [
            .strong(
                "Means over videos"
                    + (content.setValues.isEmpty ? "." : "; distribution metrics have one value per \(noun).")
            )
        ]
        let scaled = metrics.filter { $0.scale != 1 }.grouped(by: \.scale).map { sameScale in
            let names =
                sameScale.count == metrics.count
                ? "all values" : sameScale.map(\.title).joined(separator: ", ")
            return "Multiplied by \(NumberFormat.short(sameScale[0].scale)): \(names)."
        }
        table.explanation = [.text(" \(context.countPhrase).")]
        table.add(
            notes: scaled + [report.ranking?.shortage].compactMap(\.self) + report.reasonsForMissingIntervals)
        if !content.variants.allSatisfy(\.competes) {
            table.add(notes: ["Real videos and controls have no rank."])
        }
        return table.explained(report.emphasisRule)
    }

    /// Samples behind a row of the summary.
    private func comparedSamples(_ metric: MetricInfo) -> Int {
        if let common = report.aggregates.common[metric.id], !common.names.isEmpty {
            return common.names.count
        }
        return content.variants.compactMap { context.grid[$0.id, metric]?.videos }.max() ?? 0
    }

    private var explanation: [Block] {
        let cells = scoredMetrics.flatMap { metric in
            content.variants.compactMap { context.address("summary", $0, metric) }
        }
        guard let cell = cells.first else { return [] }
        return [
            .paragraph([
                "To trace a number to its videos, weights and code, run ",
                .code("i2vbench explain \(ShellText.quoted(cell))"), ".",
            ])
        ]
    }
}

/// Describes the test set, the files and the notes that affect the numbers.
struct SubjectSection: ReportSection {
    let context: ReportContext

    var blocks: [Block] {
        let missing = content.metrics.count - scoredMetrics.count
        let absent = missing == 0 ? "" : " (\(missing) more could not be computed)"
        let failed = content.allFailures.count + content.setGaps.count(where: \.isFailure)
        let failures =
            failed == 0 ? "" : " \(CountText.text(failed, "failure is", "failures are")) listed below."
        let files = (content.files ?? []).flatMap { files -> [[Span]] in
            let subject = files.subject.prefix(1).uppercased() + files.subject.dropFirst()
            return [[.strong("\(subject): "), .text(files.summary + ".")]]
                + files.notes.map { [.text($0 + ".")] }
        }
        return [
            .paragraph([
                .text(CountText.text(content.variants.count, noun) + " on "),
                .strong(content.testSet.title), .text(" ("), .code(content.testSet.id),
                .text(
                    " \(content.testSet.version)), \(CountText.text(scoredMetrics.count, "metric"))\(absent). "
                        + "\(context.countPhraseInFull).\(failures) Scores of single videos are in "),
                .code("scores.csv"), ", all data of this report in ", .code("report.json"),
                ", and each table as a Markdown file in ", .code("tables/"), ".",
            ])
        ] + (files.isEmpty ? [] : [.list(files)])
            + (content.testSet.reading.map { [.paragraph([.text($0)])] } ?? [])
            + noteBlocks
    }

    private var noteBlocks: [Block] {
        func list(_ title: String, _ notes: [Note]) -> [Block] {
            notes.isEmpty ? [] : [.paragraph([.strong(title)]), .list(notes.texts.map { [.text($0 + ".")] })]
        }
        let notes = content.typedNotes
        return list("These affect the numbers:", notes.filter { $0.fact != nil })
            + list("Further notes:", notes.filter { $0.fact == nil })
    }
}

// MARK: - Intervals

extension Report {
    /// A sentence for each reason why some value of the summary has no confidence interval.
    package var reasonsForMissingIntervals: [String] {
        shown.metrics.flatMap { metric in
            shown.variants.compactMap { aggregates.missingInterval(variantID: $0.id, metric: metric.id) }
        }.uniqued().map(\.explanation)
    }
}

/// The means of the per-video metrics, with their confidence intervals.
struct IntervalSection: ReportSection {
    let context: ReportContext

    var blocks: [Block] {
        let metrics = videoMetrics
        let hasIntervals = metrics.contains { metric in
            content.variants.contains { context.grid[$0.id, metric]?.interval != nil }
        }
        guard hasIntervals else { return [] }
        let bootstrap = report.bootstrap
        let hasRates = metrics.contains { $0.isRate == true }
        var table = byVariant("intervals", metrics) { metric, variant in
            guard let result = context.grid[variant.id, metric] else {
                return Table.Cell(NumberFormat.missing)
            }
            var cell = context.number(NumberFormat.cell(result.mean, of: metric), metric, variant)
            cell.remarks.margin = result.interval.map { Table.Margin($0, around: result.mean, of: metric) }
            cell.remarks.margin?.showsEnds = true
            return cell
        }
        table.title = [
            .strong("Means with \(report.confidence) confidence intervals.")
        ]
        table.explanation = [
            .text(
                " \(context.countPhrase). Bootstrap-t over samples, \(bootstrap.resamples) resamples, seed "
                    + "\(bootstrap.seed)\(hasRates ? "; Wilson's intervals for rates" : "").")
        ]
        return [.heading(2, "Confidence intervals"), .table(table.explained(nil))]
    }

    /// Means over frames where videos differ in length; VBench's own aggregate of some metrics.
    var meansOverFrames: [Block] {
        let metrics = videoMetrics.filter { metric in
            content.variants.contains { context.group($0, metric)?.termWeightedMean != nil }
        }
        guard !metrics.isEmpty else { return [] }
        var table = byVariant("means-over-frames", metrics) { metric, variant in
            let mean = context.group(variant, metric)?.termWeightedMean
            return mean.map {
                Table.Cell(NumberFormat.cell($0, of: metric), weights: [metric.weights])
            }
                ?? Table.Cell(NumberFormat.missing)
        }
        table.title = [.strong("Means over frames.")]
        table.explanation = [
            .text(
                " The videos differ in length. Here, every frame has the same weight, as in VBench; elsewhere, "
                    + "every video has.")
        ]
        table.scope.metrics = metrics.map(\.id)
        return [.heading(2, "Means over frames"), .table(table.explained(nil))]
    }
}

extension ReportSection {
    /// A table with a row for each metric, under the title of its family, and a column for each variant.
    ///
    /// - Parameters:
    ///   - count: N of a metric, where rows differ in it.
    ///   - unranked: metrics that stand last, with the reason.
    fileprivate func byVariant(
        _ name: String, _ metrics: [MetricInfo], count: ((MetricInfo) -> Int)? = nil,
        unranked: [String: String] = [:], cell: (MetricInfo, Variant) -> Table.Cell
    ) -> Table {
        let ranked = Dictionary(grouping: metrics.filter { unranked[$0.id] == nil }, by: MetricHeading.init)
        let groups =
            (MetricHeading.allCases.map { ($0.rawValue, ranked[$0] ?? []) }
            + [("Not ranked", metrics.filter { unranked[$0.id] != nil })]).filter { _, members in
                !members.isEmpty
            }
        var table = Table(
            name, title: [],
            columns: Table.texts("Metric") + Table.numbers(content.variants.map(\.title))
                + (count == nil ? [] : Table.numbers("N")), rows: [])
        for (title, groupMetrics) in groups {
            if groups.count > 1 || !unranked.isEmpty {
                table.groupStarts.append(table.rows.count)
                let empty = [Table.Cell](repeating: "", count: table.columns.count - 1)
                table.rows.append([Table.Cell([.strong(title)])] + empty)
            }
            for metric in groupMetrics {
                let title = metric.titleWithArrow + (metric.unit == "1" ? "" : " (\(metric.unit))")
                let reason = unranked[metric.id].map { " (\($0))" } ?? ""
                table.rows.append(
                    [Table.Cell(title, suffix: reason)] + content.variants.map { cell(metric, $0) }
                        + (count.map { ["\($0(metric))"] } ?? []))
            }
        }
        return table
    }
}

/// The groups of a table's metrics, in their order.
private enum MetricHeading: String, CaseIterable {
    case realism = "Close to real videos"
    case consistency = "Consistency"
    case inputImage = "Faithful to the input image"
    case motion = "Motion"
    case text = "Text"
    case others = "Others"

    init(_ metric: MetricInfo) {
        self =
            switch metric.family {
            case .realism: .realism
            case .inputImage: metric.inputs?.contains(.firstFrame) == true ? .inputImage : .consistency
            case .motion: .motion
            case .text: .text
            case nil: .others
            }
    }
}
