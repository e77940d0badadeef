import Analysis
import Statistics

/// The table and charts of how each measure changes from the start of the videos to their end.
struct DriftSection: ReportSection {
    let context: ReportContext

    static let title = "Drift over time"

    /// Whether drift is a main result. For clips of a few seconds it is a detail.
    var hasLongVideos: Bool {
        let timelines = content.timelinesOfModels
        let longVideos = timelines.count { $0.seconds >= 3.5 }
        let areMostLong = 2 * longVideos > timelines.count
        return areMostLong
    }

    var blocks: [Block] {
        let tables = namedTables
        return tables.isEmpty ? [] : [.heading(2, Self.title)] + tables + charts.drifts.flatMap(figure)
    }

    var namedTables: [Block] {
        let measures = (report.frameMeasures + [.motion]).filter { measure in
            let id = measure.metric.id
            return report.drifts.contains { $0.metric == id }
                && (id == FrameSeries.motionMetric || content.metrics.contains { $0.id == id })
        }
        guard !measures.isEmpty else { return [] }
        var table = Table(
            "drift", "Drift from start to end.",
            "Start and end are means over the first and the last 15 % of a video's frames. Change is end minus start, and "
                + "contrast the mean of each video's absolute change (FramePack). A frozen video does not drift, so compare the "
                + "motion, too: the mean change of 8-bit pixel values from frame to frame.",
            [context.variantColumn] + Table.numbers("N", "Start", "End", "Change", "Contrast"), [])
        for measure in measures {
            table.groupStarts.append(table.rows.count)
            let empty = [Table.Cell](repeating: "", count: table.columns.count - 1)
            table.rows.append([Table.Cell([.strong(measure.metric.titleWithUnit)])] + empty)
            table.rows += report.drifts.filter { $0.metric == measure.metric.id }.map {
                row($0, measure.metric)
            }
        }
        return [.table(table.explained(nil))]
    }

    private func row(_ drift: Drift, _ metric: MetricInfo) -> [Table.Cell] {
        func cell(_ text: String, _ estimate: Drift.Estimate? = nil) -> Table.Cell {
            var cell = Table.Cell(text, weights: [metric.weights])
            if report.style.hasIntervals, let estimate, let interval = estimate.interval {
                cell.remarks.margin = Table.Margin(interval, around: estimate.mean, of: metric)
            }
            return cell
        }
        return [
            Table.Cell(content.title(of: drift.variant)), "\(drift.change.videos)",
            cell(NumberFormat.cell(drift.start, of: metric)), cell(NumberFormat.cell(drift.end, of: metric)),
            cell(NumberFormat.signed(drift.change.mean, of: metric), drift.change),
            cell(NumberFormat.cell(drift.contrast.mean, of: metric), drift.contrast),
        ]
    }
}
