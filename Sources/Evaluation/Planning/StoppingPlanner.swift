import Analysis
import Metrics

/// Turns `--until-decided` into the stopping rule of a plan, and rejects what the rule cannot do soundly.
///
/// With that option, a run takes the samples in random order, and stops as soon as the comparisons between models have verdicts
/// in the named metrics. Distribution metrics such as FVD change with the number of videos, so a kernel distance of the same
/// features decides in their place.
struct StoppingPlanner {
    private static let option = "--until-decided"

    /// The metrics that the run computes.
    private(set) var metrics: [any Metric]
    /// The ids of the metrics whose comparisons have to be decided.
    private var deciding: [String] = []
    /// Ids of the distribution metrics that were asked for.
    private let omitted: [String]

    /// - Parameters:
    ///   - names: as the user gave them.
    ///   - metrics: those that the run would compute without the option.
    ///   - named: finds the metrics that a name stands for.
    init(_ names: [String], among metrics: [any Metric], named: (String) throws -> [any Metric]) throws {
        let ids = metrics.map(\.descriptor.id)
        for name in names {
            // A custom metric is known by its id, too.
            let found = ids.contains(name) ? metrics.filter { $0.descriptor.id == name } : try named(name)
            let usable = found.filter { !($0 is any SetMetric) || UnpairedKernelMetric(for: $0) != nil }
            guard !usable.isEmpty else {
                throw Self.rejection(
                    "metrics with a score for each video, or FVD, FID, KVD, KID or CMMD", found: name,
                    "Its value changes with the number of videos, and there is no sequential test for it. Choose other "
                        + "metrics, or use the whole test set.")
            }
            let computed = usable.filter {
                ids.contains($0.descriptor.id) || ids.contains(Self.decidingID(of: $0))
            }
            guard !computed.isEmpty else {
                throw Self.rejection(
                    "metrics that this experiment computes", found: name,
                    "Add it to --metrics, or choose another.")
            }
            deciding = (deciding + computed.map(Self.decidingID)).uniqued()
        }
        self.metrics = metrics.compactMap { [deciding] metric -> (any Metric)? in
            guard metric is any SetMetric else { return metric }
            return deciding.contains(Self.decidingID(of: metric)) ? UnpairedKernelMetric(for: metric) : nil
        }.uniqued(by: \.descriptor.id)
        omitted = metrics.filter { $0 is any SetMetric && !($0 is UnpairedKernelMetric) }.map(\.descriptor.id)
    }

    /// Returns the id of the metric that decides. For a distribution metric, whose value changes with the number of videos,
    /// that is the kernel distance of its features.
    private static func decidingID(of metric: any Metric) -> String {
        UnpairedKernelMetric(for: metric)?.descriptor.id ?? metric.descriptor.id
    }

    /// Adds the rule to a plan that is otherwise complete.
    func complete(_ resolved: inout ResolvedPlan) throws {
        let plan = resolved.plan
        for metric in plan.metrics where deciding.contains(metric.id) {
            if let base = metric.standsFor, !resolved.hasReferenceVideos {
                throw Self.rejection(
                    "reference videos for \(base)",
                    found: plan.reference == nil ? "none" : "only their statistics",
                    "The kernel distance that decides for it needs the videos. Add --reference FOLDER.")
            }
            let lacks = resolved.samples.compactMap { plan.lack(of: metric, on: $0) }
            guard lacks.count == resolved.samples.count, let lack = lacks.first else { continue }
            throw Self.rejection(
                "a metric that the samples can be scored with", found: metric.id,
                "It would be skipped: \(lack).")
        }
        guard resolved.grouping.groups.isEmpty else {
            throw Self.rejection(
                "independent samples",
                found:
                    "\(resolved.samples.count) samples in \(CountText.text(resolved.independentGroups, "group"))",
                "Samples that share an image, a video or a group would make chance look significant. Without this option, "
                    + "the groups are tested.")
        }
        let variants = zip(plan.variants, resolved.sources).map { variant, source in
            var row = variant
            row.protocols = variant.comparisonProtocols(source.videoForm)
            return row
        }
        let seed = plan.seeds.first ?? 0
        let rule = StoppingRule(
            metrics: plan.metrics.map(\.id).filter(deciding.contains), variants: variants, seed: seed,
            order: SampleOrder.of(resolved.samples.map(\.sample), seed: seed))
        guard !rule.pairs.isEmpty else {
            let models = variants.filter(\.competes).map(\.title)
            throw Self.rejection(
                "at least two models or variants with the same protocol",
                found: models.joined(separator: ", "),
                "Add a model to compare with, or run “\(plan.invocation.reportFolder ?? plan.testSet.id)” without this option."
            )
        }
        resolved.plan.hashed.stopping = rule
        resolved.plan.findings.omittedSetMetrics = omitted.isEmpty ? nil : omitted
    }

    static func rejection(_ expected: String, found: String, _ advice: String) -> RunnerError {
        .option(option, expected: expected, found: found, advice: advice)
    }
}

extension RunPlan {
    /// - Throws: `RunnerError.option` if the stopping rule waits for a metric without weights.
    package func checkStoppingWeights() throws {
        for metric in metrics where hashed.stopping?.metrics.contains(metric.id) == true {
            guard let gap = metric.unavailable else { continue }
            throw StoppingPlanner.rejection(
                "a metric whose weights are available", found: metric.id, "\(gap.reason) \(gap.remedy)")
        }
    }

    /// Says which metrics the stopping rule has left out, without a full stop.
    package var stoppingNote: String? {
        let standIns = metrics.filter { $0.standsFor != nil }.map(\.title)
        let substitute =
            standIns.isEmpty ? "" : "; the verdicts come from the " + standIns.joined(separator: " and the ")
        return findings.omittedSetMetrics.map {
            "\($0.joined(separator: ", ")): not computed with --until-decided, because distribution metrics need the "
                + "whole test set" + substitute
        }
    }
}

extension ResolvedPlan {
    fileprivate var hasReferenceVideos: Bool {
        switch reference {
        case .variant, .videos: true
        case .none, .statistics: false
        }
    }
}

extension RunConfiguration {
    /// - Throws: `RunnerError.option` if the run has a stopping rule.
    package func checkSharding() throws {
        guard !untilDecided.isEmpty else { return }
        throw StoppingPlanner.rejection(
            "one shared database", found: "shards",
            "Shards do not see each other's scores, so none can tell when to stop. Several processes or GPUs of one "
                + "machine can share the work; for shards, use the whole test set.")
    }
}
