import Analysis
import Statistics

/// The table that says how much of a difference in consistency remains if both videos have moved equally far.
struct EqualMotionSection: ReportSection {
    let context: ReportContext

    static let tableName = "equal-motion"
    static let title = "At equal motion"

    /// The metrics that store each frame's similarity to the first, if flow is measured too.
    static func metrics(among metrics: [MetricInfo], all: [MetricInfo]) -> [MetricInfo] {
        guard all.contains(where: { $0.id == EqualMotion.flowMetric }) else { return [] }
        return metrics.filter { $0.frameCurve?.part == EqualMotion.similarityPart }
    }

    var blocks: [Block] {
        let testSet = PageTestSet(whole: context)
        let rows = Self.metrics(among: scoredMetrics, all: context.motionMetrics).flatMap { metric in
            pairs(in: metric, testSet).compactMap { row(of: $0, in: metric, testSet) }
        }
        guard !rows.isEmpty else { return [] }
        let table = Table(
            Self.tableName, "Similarity to the first frame, at equal motion.",
            "The \(noun) minus its baseline, with paired \(report.confidence) intervals that are not corrected for their "
                + "number. At equal motion, two videos are compared where they have accumulated equal optical flow, up to the "
                + "lesser total. A gain that only less motion gives vanishes there; one from less detail does not. N: samples.",
            [context.variantColumn] + Table.texts("Baseline", "Metric")
                + Table.numbers("N", "At equal times", "At equal motion"), rows)
        return [.heading(2, Self.title), .table(table.explained(nil))]
    }

    /// The comparisons behind the marks and between models. A confound would change this table too.
    private func pairs(in metric: MetricInfo, _ testSet: PageTestSet) -> [VariantContrast] {
        let ofModels = testSet.testedFactors.filter { $0.kind == .model }.flatMap { testSet.pairs(along: $0) }
        return (testSet.changes(in: metric).map(\.contrast) + ofModels).uniqued {
            Set($0.variants + $0.baselines)
        }
        .filter { testSet.test($0, metric)?.isWithheld == false }
    }

    private func row(of pair: VariantContrast, in metric: MetricInfo, _ testSet: PageTestSet) -> [Table.Cell]?
    {
        guard let found = EqualMotion(pair, in: metric, report) else { return nil }
        func cell(_ difference: EqualMotion.Difference) -> Table.Cell {
            var cell = Table.Cell(NumberFormat.signed(difference.mean, of: metric), weights: [metric.weights])
            cell.remarks.margin = difference.interval.map {
                Table.Margin($0, around: difference.mean, of: metric)
            }
            return cell
        }
        let names = (pair.variants + pair.baselines).map { testSet.name(of: $0) }
        return (names + [metric.titleWithUnit, "\(found.samples)"]).map { Table.Cell($0) }
            + [cell(found.atEqualTimes), cell(found.atEqualMotion)]
    }
}
