import Statistics

/// The models of a report that are checkpoints of one training run, such as `step_1000` to `step_20000`.
struct CheckpointSeries {
    struct Checkpoint {
        var system: System
        var step: Int
    }

    /// How the checkpoints stand in one metric.
    struct Standing {
        var metric: MetricInfo
        /// The one with the best mean; the earliest of several.
        var best: Checkpoint
        /// The others that are not significantly worse; nil if the differences could not be tested.
        var tied: [Checkpoint]?
    }

    /// In numeric order.
    let checkpoints: [Checkpoint]
    /// `Step` or `Epoch`.
    let unit: String

    private static let fewest = 3

    /// The largest group of ranked models whose names differ only in a step number; nil if there is none.
    init?(_ report: Report) {
        let named = report.content.systems.filter { report.ranked.contains($0.id) }.compactMap { system in
            Self.Name(system.title).map { (name: $0, checkpoint: Checkpoint(system: system, step: $0.step)) }
        }
        guard let group = named.grouped(by: \.name.pattern).max(by: { $0.count < $1.count }),
            group.count >= Self.fewest,
            Set(group.map(\.name.step)).count == group.count
        else { return nil }
        checkpoints = group.map(\.checkpoint).sorted { $0.step < $1.step }
        unit = group[0].name.isEpoch ? "Epoch" : "Step"
    }

    /// `step_1000`, `run1-checkpoint-500-ema`, `iter20k`, `epoch=3`, `20k_steps` or `1000`.
    private struct Name {
        var step: Int
        /// The name without its number.
        var pattern: String
        var isEpoch: Bool

        init?(_ title: String) {
            let numberLast =
                #/(?i)(?:^|[^a-z])(?:steps?|iter|iteration|ckpt|checkpoint|epoch)[ _=.-]?([0-9]{1,12})(k(?![a-z]))?/#
            let numberAlone = #/(?i)^([0-9]{1,12})(k)?(?:[_-]?(?:steps|iters|epochs))?$/#
            guard let match = title.matches(of: numberLast).last ?? title.firstMatch(of: numberAlone),
                let number = Int(match.1)
            else { return nil }
            step = match.2 == nil ? number : 1000 * number
            pattern = title[..<match.1.startIndex] + "#" + title[(match.2 ?? match.1).endIndex...]
            isEpoch = match.0.lowercased().contains("epoch")
        }
    }

    /// nil for a metric without a better direction, or with values for fewer than two checkpoints.
    func standing(in metric: MetricInfo, of report: Report) -> Standing? {
        let ranked = report.aggregates.common[metric.id]?.systems ?? []
        let candidates = checkpoints.filter { ranked.contains($0.system.id) }
        func merit(_ checkpoint: Checkpoint) -> Double {
            let mean = report.aggregates.group(system: checkpoint.system.id, metric: metric.id)?.summary.mean
            return mean.map { metric.direction == .lower ? -$0 : $0 } ?? -.infinity
        }
        guard metric.direction != .neither, candidates.count > 1,
            let best = candidates.max(by: { merit($0) < merit($1) })
        else { return nil }
        let others = candidates.filter { $0.step != best.step }
        let tests = others.map {
            report.comparisons.assessment(of: best.system.id, against: $0.system.id, in: metric.id)
        }
        guard tests.contains(where: { $0?.isTested == true }) else {
            return Standing(metric: metric, best: best)
        }
        return Standing(
            metric: metric, best: best, tied: zip(others, tests).filter { $1?.lead != 1 }.map(\.0))
    }
}
