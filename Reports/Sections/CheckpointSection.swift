extension ReportSections {
    /// The checkpoints of a training run in numeric order, the best one in each metric, and a chart of each metric.
    var checkpoints: [Block] {
        guard let series = charts.checkpointSeries, !scoredMetrics.isEmpty else { return [] }
        let values = Table(
            Table.Names("checkpoints"), "Checkpoints in the order of training.", "\(countPhrase).",
            Table.texts("Checkpoint") + scoredMetrics.map(Self.heading),
            series.checkpoints.map { checkpoint in
                [Table.Cell(checkpoint.system.title)] + scoredMetrics.map { cell($0, checkpoint.system) }
            })
        let rows = standings(of: series).map { standing in
            let tied = standing.tied.map {
                $0.isEmpty ? "none" : $0.map(\.system.title).joined(separator: ", ")
            }
            return [Self.title(standing.metric), standing.best.system.title, tied ?? "not tested"].map {
                Table.Cell($0)
            }
        }
        let best = Table(
            Table.Names("best-checkpoints"), "The best checkpoint in each metric.",
            "Tied: not significantly worse than it.",
            Table.texts("Metric", "Best value", "Tied"), rows)
        return [.heading(2, "Checkpoints"), .table(values.explained(report.bold))]
            + (rows.isEmpty ? [] : [.table(best)])
            + charts.checkpoints.flatMap(figure)
    }

    private func standings(of series: CheckpointSeries) -> [CheckpointSeries.Standing] {
        scoredMetrics.compactMap { series.standing(in: $0, of: report) }
    }

    /// Names the checkpoint with the best value in most metrics, and those that are not significantly worse in any.
    var checkpointConclusion: [Span]? {
        guard let series = charts.checkpointSeries else { return nil }
        let all = standings(of: series)
        let wins = all.grouped(by: \.best.step)
        guard let most = wins.map(\.count).max() else { return nil }
        let winners = wins.filter { $0.count == most }.map { $0[0].best }.sorted { $0.step < $1.step }
        let share = "the best value in \(most) of \(CountText.text(all.count, "metric"))"
        guard winners.count == 1 else {
            return [
                .strong("No single best checkpoint:"),
                .text(" \(Headline.list(winners.map(\.system.title))) each have \(share)."),
            ]
        }
        let best = winners[0]
        let tests = series.checkpoints.filter { $0.step != best.step }.map { other in
            (
                other,
                all.compactMap {
                    comparisons.assessment(of: best.system.id, against: other.system.id, in: $0.metric.id)
                }
            )
        }
        let tied = tests.filter { !$1.contains { $0.lead > 0 } }.map(\.0.system.title)
        let lost = all.filter { standing in
            comparisons.assessment(
                of: best.system.id, against: standing.best.system.id, in: standing.metric.id)?.lead == -1
        }
        var sentences = [" with \(share)."]
        if !tests.contains(where: { $1.contains(where: \.isTested) }) {
            sentences.append("There are too few samples to test the differences.")
        } else if !tied.isEmpty {
            sentences.append(
                "Tied with it, because not significantly worse in any metric: \(Headline.list(tied)).")
        }
        if !lost.isEmpty {
            sentences.append("Another is significantly better in \(Headline.names(lost.map(\.metric))).")
        }
        return [.strong("Best checkpoint: \(best.system.title),"), .text(sentences.joined(separator: " "))]
    }
}
