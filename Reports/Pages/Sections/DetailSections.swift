import Analysis
import Statistics

/// The charts of per-frame curves, for a report without videos.
struct CurveSection: ReportSection {
    let context: ReportContext

    var blocks: [Block] {
        charts.curves.isEmpty ? [] : [.heading(2, "Frame by frame")] + charts.curves.flatMap(figure)
    }
}

/// Contact sheets, and which of their rows were made with which weights.
struct SampleSection: ReportSection {
    let context: ReportContext

    static let title = "Samples"

    var blocks: [Block] {
        guard !content.pictures.isEmpty else { return [] }
        let weights = Provenance.warnings.compactMap { weights -> String? in
            let titles = content.variants.filter { $0.namedWeights == weights }.map(\.title)
            // The top of the report says what holds for all.
            return titles.isEmpty || titles.count == content.variants.count(where: \.competes)
                ? nil : "Made with \(weights.words): \(Phrase.quoted(titles))."
        }
        return [.heading(2, Self.title)]
            + content.pictures.map { picture in
                .figure(
                    path: picture.path, alternative: picture.title,
                    caption: [.strong(picture.title + "."), .text(" " + picture.caption)])
            } + (weights.isEmpty ? [] : [.paragraph([.text(weights.joined(separator: " "))])])
    }
}

/// The values of distribution metrics such as FVD, with their errors, bias corrections and set sizes.
struct DistributionSection: ReportSection {
    let context: ReportContext

    /// The value of a distribution metric for one variant.
    private struct Entry {
        var variant: Variant
        var value: ReportContent.SetValue
    }

    private static let estimateTitles = ["Standard error", "Bias-corrected", "N → ∞", "N", "Reference N"]

    private var metrics: [MetricInfo] {
        content.metrics.filter { metric in content.setValues.contains { $0.metric == metric.id } }
    }

    /// One table for all metrics. The summary has the values themselves.
    var blocks: [Block] {
        guard !metrics.isEmpty else { return [] }
        var table = Table(
            "all-distribution-metrics", "Errors and sizes.", "N: videos, with feature vectors in brackets.",
            Table.texts("Metric") + [context.variantColumn] + Table.numbers(Self.estimateTitles), [])
        for metric in metrics {
            table.groupStarts.append(table.rows.count)
            table.rows += entries(of: metric).map { entry in
                [Table.Cell(metric.titleWithUnit), Table.Cell(entry.variant.title)]
                    + estimates(of: entry, in: metric)
            }
        }
        let all = metrics.flatMap(entries)
        table.add(notes: reasonsForGaps(in: all))
        table.scope.metrics = metrics.map(\.id)

        let reference = content.reference.map { " Reference: \($0)." } ?? ""
        let introduction =
            "These metrics have one value for all videos of a \(noun), which depends on the number of videos N: compare "
            + "only values with the same N, protocol and weights. The standard error is a jackknife over samples. Large "
            + "sets also get a bias-corrected value and the limit for infinitely many videos."
        return [
            .heading(2, "Distribution metrics"), .paragraph([.text(introduction + reference)]), .table(table),
        ]
            + warnings(all.map { ($0.variant, $0.value.result.cautions) })
    }

    var namedTables: [Block] {
        metrics.map { metric in
            let entries = entries(of: metric)
            var table = Table(
                "distribution-metrics", title: [.strong(metric.titleWithUnit), .text(" per \(noun).")],
                explanation: [" N: videos, with feature vectors in brackets."],
                columns: [context.variantColumn] + Table.numbers(["Value"] + Self.estimateTitles),
                rows: entries.map { entry in
                    [Table.Cell(entry.variant.title), context.cellWithInterval(metric, entry.variant)]
                        + estimates(of: entry, in: metric)
                })
            table.add(notes: reasonsForGaps(in: entries))
            table.scope.metrics = [metric.id]
            return .table(table.explained(report.emphasisRule))
        }
    }

    private func entries(of metric: MetricInfo) -> [Entry] {
        content.variants.compactMap { variant in
            content.set(variant.id, metric.id).map { Entry(variant: variant, value: $0) }
        }
    }

    private func estimates(of entry: Entry, in metric: MetricInfo) -> [Table.Cell] {
        func count(_ videos: Int?, _ vectors: Int?) -> Table.Cell {
            let parts = [videos.map(String.init), vectors.map { "(\($0))" }].compactMap(\.self)
            return Table.Cell(parts.isEmpty ? NumberFormat.missing : parts.joined(separator: " "))
        }
        let result = entry.value.result
        let estimates = [result.standardError, result.biasCorrected, result.limit]
        return estimates.map { Table.Cell(NumberFormat.cell($0, of: metric)) }
            + [count(result.videos, result.vectors), count(result.referenceVideos, result.referenceVectors)]
    }

    private func reasonsForGaps(in entries: [Entry]) -> [String] {
        entries.flatMap { [$0.value.result.missingError, $0.value.result.missingCorrection] }
            .compactMap { $0?.explanation }.uniqued()
    }

    /// Returns each warning once, preceded by the sets that it is about.
    private func warnings(_ cautionsByVariant: [(variant: Variant, cautions: [SetValue.Caution])]) -> [Block]
    {
        let all = cautionsByVariant.flatMap { set in
            set.cautions.map {
                (subject: $0.subject.map(set.variant.shown) ?? set.variant.title, matter: $0.matter)
            }
        }
        return all.grouped(by: \.matter).map { sameWarning in
            let subjects = Phrase.quoted(sameWarning.map(\.subject).uniqued())
            return .paragraph([.strong("Note."), .text(" \(subjects): \(sameWarning[0].matter)")])
        }
    }
}

/// One row for each video, when there are few.
struct VideoSection: ReportSection {
    let context: ReportContext

    /// Most videos for which single scores are printed; beyond it `scores.csv` has them.
    static let printedVideos = 48

    var blocks: [Block] {
        let categories = content.testSet.categories.map(\.name)
        let variantIDs = content.variants.map(\.id)
        func sortKey(_ key: ReportContent.VideoKey) -> (Int, String, Int, UInt64) {
            (
                categories.firstIndex(of: key.category) ?? 0, key.sample,
                variantIDs.firstIndex(of: key.variantID) ?? 0, key.seed ?? 0
            )
        }
        let keys = Set(content.scores.map(\.video)).filter {
            report.selection.samples?.contains($0.sample) ?? true
        }
        guard !scoredMetrics.isEmpty, !keys.isEmpty, keys.count <= Self.printedVideos else { return [] }
        let hasSeeds = content.variants.contains { $0.seeds.count > 1 }
        let rows = keys.sorted { sortKey($0) < sortKey($1) }.map { key -> [Table.Cell] in
            let variant = content.variants[variantIDs.firstIndex(of: key.variantID) ?? 0]
            let facts =
                [Table.Cell([.code(key.sample)]), Table.Cell(key.category)]
                + (variantIDs.count > 1 ? [Table.Cell(variant.title)] : [])
                + (hasSeeds ? [Table.Cell(key.seed.map(String.init) ?? NumberFormat.missing)] : [])
            return facts
                + scoredMetrics.map { metric in
                    let score = content.scores.first { $0.video == key && $0.metric == metric.id }
                    guard let value = score?.value else { return Table.Cell(NumberFormat.missing) }
                    let text = NumberFormat.cell(value, of: metric, decimals: report.videoDecimals[metric.id])
                    var cell = context.number(text, metric, variant)
                    let sample = content.source(of: variant, metric)?.samples?[key.sample] ?? key.sample
                    cell.address = context.address(
                        "videos", variant, metric, "/\(sample)" + (key.seed.map { "/\($0)" } ?? ""))
                    return cell
                }
        }
        let keyColumns =
            Table.texts("Sample", "Category") + (variantIDs.count > 1 ? [context.variantColumn] : [])
            + (hasSeeds ? Table.numbers("Seed") : [])
        var table = Table(
            "videos",
            "Scores of single videos.",
            "", keyColumns + scoredMetrics.map(\.tableColumn), rows)
        table.keyColumns = keyColumns.count
        return [.heading(2, "Video by video"), .table(table.explained(nil))]
    }
}
