import Analysis
import Benchmarks
import Files
import Metrics
import Samples
import Tensor

/// Records how the default metrics were adjusted for a test set of the user's own files.
package struct DefaultMetrics: Sendable, Hashable, Codable {
    /// Ids of the main metrics that the test set's definition does not list, such as FVD. Nobody has asked for them, so they decide
    /// no exit code.
    package var added: [String] = []
    /// The ids of the default metrics that get no value. One note names them all.
    package var leftOut: [String] = []
}

/// Chooses the metrics of a plan, and leaves out the optional ones that its inputs cannot support.
extension PlanResolver {
    /// A plan that lacks only its metrics.
    struct Draft {
        var features: FeatureExtractors
        var complete: ([any Metric]) throws -> ResolvedPlan
    }

    /// A metric that is left out, with the reason.
    private struct Omission {
        var metric: MetricInfo
        var reason: String
    }

    /// A resolved plan, and the metrics that were left out of it.
    private struct SupportedRun {
        var resolved: ResolvedPlan
        var omissions: [Omission]

        var note: String? {
            let groups = omissions.grouped(by: \.reason).map { withSameReason in
                "\(withSameReason.map(\.metric.familyName).uniqued().joined(separator: ", ")) (\(withSameReason[0].reason))"
            }
            return groups.isEmpty ? nil : "left out: " + groups.joined(separator: "; ")
        }

        var withNote: ResolvedPlan {
            guard let note else { return resolved }
            var noted = resolved
            noted.plan.findings.notes.append(.routine(note))
            noted.plan.findings.omittedMetrics = [resolved.plan.findings.omittedMetrics, note].compactMap(
                \.self
            )
            .joined(separator: "; ")
            return noted
        }
    }

    /// Plans the metrics for which the common format of some sample suffices. Named ones stay, and stop the command later.
    func withMetricsOfCommonFormat(_ metrics: [any Metric], names: [String], _ draft: Draft) throws
        -> ResolvedPlan
    {
        let resolved = try draft.complete(metrics)
        let named = MetricRegistry.idsOutsideGroups(in: names)
        let omissions = resolved.plan.metrics.compactMap { metric -> Omission? in
            guard !named.contains(metric.id), let found = resolved.plan.commonShortcoming(for: metric),
                found.areAll
            else { return nil }
            return Omission(metric: metric, reason: found.reason)
        }
        guard !omissions.isEmpty, omissions.count < metrics.count else { return resolved }
        return try plan(metrics, without: omissions, draft).withNote
    }

    /// Plans the main metrics too, as far as the inputs support them.
    func withMainMetrics(beside defaults: [any Metric], _ draft: Draft) throws -> ResolvedPlan {
        let main = try MetricInfo.usualIDs.map(MetricRegistry.metric)
        let all = (main + defaults).uniqued(by: \.descriptor.id)
        let added = main.filter { metric in !defaults.contains { $0.descriptor.id == metric.descriptor.id } }

        var supported = try planSupported(all, optional: added, draft)
        let addedIDs = added.map(\.descriptor.id)
        supported.omissions += Self.emptyColumns(of: supported.resolved)
        var resolved = supported.withNote
        resolved.plan.findings.defaultMetrics = DefaultMetrics(
            added: addedIDs, leftOut: supported.omissions.map(\.metric.id))
        return resolved
    }

    /// Plans the metrics of a built-in test set or a dataset. Like those of a folder, its distribution metrics are left out if they
    /// would fail, as with too few samples.
    ///
    /// - Parameter names: the further metrics and groups that the user has asked for.
    func withMetricsOfTestSet(_ metrics: [any Metric], names: [String], _ draft: Draft) throws -> ResolvedPlan
    {
        let resolved = try draft.complete(metrics)
        let named = MetricRegistry.idsOutsideGroups(in: names)
        let optional = metrics.filter { $0 is any SetMetric && !named.contains($0.descriptor.id) }
        let omissions = try optional.compactMap { metric -> Omission? in
            // A metric that is skipped for want of references keeps its column, and fails nothing.
            if case .none = resolved.reference, metric.descriptor.inputs.contains(.referenceSet) {
                return nil
            }
            return try omission(of: metric, from: resolved)
        }
        guard !omissions.isEmpty, omissions.count < metrics.count else { return resolved }
        return try plan(metrics, without: omissions, draft).withNote
    }

    /// Plans the metrics that the user has chosen. Like the defaults, the group `main` has only those distribution metrics that
    /// the inputs support.
    ///
    /// - Parameter names: the metrics and groups as the user wrote them.
    func withChosenMetrics(_ metrics: [any Metric], names: [String], _ draft: Draft) throws -> ResolvedPlan {
        let otherNames = names.filter { $0.lowercased() != "main" }
        guard otherNames.count < names.count else { return try draft.complete(metrics) }

        let onlyOfGroup = Set(MetricInfo.usualIDs).subtracting(otherNames.flatMap(MetricRegistry.ids))
        let optional = metrics.filter { $0 is any SetMetric && onlyOfGroup.contains($0.descriptor.id) }
        return try planSupported(metrics, optional: optional, draft).withNote
    }

    /// Plans all metrics except the optional ones that cannot be computed. Each is judged separately.
    private func planSupported(_ all: [any Metric], optional: [any Metric], _ draft: Draft) throws
        -> SupportedRun
    {
        // No plan can be made with a metric whose file of weights is damaged, so these go first.
        let unusable = try optional.compactMap { metric -> Omission? in
            do {
                _ = try Self.info(metric, draft.features, in: Compute.current)
                return nil
            } catch let error as any UserFacingError {
                return Omission(metric: metric.descriptor.info, reason: "\(error)".withoutFullStop)
            }
        }
        let first = try plan(all, without: unusable, draft)
        let planned = Set(first.resolved.plan.metrics.map(\.id))
        let unsupported = try optional.filter { planned.contains($0.descriptor.id) }.compactMap {
            try omission(of: $0, from: first.resolved)
        }
        return unsupported.isEmpty ? first : try plan(all, without: unusable + unsupported, draft)
    }

    private func plan(_ all: [any Metric], without omissions: [Omission], _ draft: Draft) throws
        -> SupportedRun
    {
        let omitted = Set(omissions.map(\.metric.id))
        let supported = all.filter { !omitted.contains($0.descriptor.id) }
        return SupportedRun(resolved: try draft.complete(supported), omissions: omissions)
    }

    private func omission(of metric: any Metric, from resolved: ResolvedPlan) throws -> Omission? {
        try obstacle(to: metric, in: resolved).map { Omission(metric: metric.descriptor.info, reason: $0) }
    }

    /// Returns why a distribution metric would have no value for some model, or nil if nothing is known against it.
    ///
    /// Such a metric needs a minimum number of feature vectors from each model. A video that is long and large enough gives one
    /// vector, or one for each frame if the metric reads images. Videos are counted only until the minimum is reached.
    private func obstacle(to metric: any Metric, in resolved: ResolvedPlan) throws -> String? {
        let plan = resolved.plan
        if metric.descriptor.inputs.contains(.referenceSet) {
            if case .none = resolved.reference { return MetricInput.referenceSet.lack }
            if let obstacle = resolved.referenceObstacle { return obstacle }
            if resolved.plan.hasStridesForSeparateSet {
                return
                    "--reference-stride differs between the models, which share one reference set; give one value"
            }
        }

        let demands = metric.demands(framesPerSecond: plan.testSet.settings.framesPerSecond)
        // With demo weights, no minimum size applies.
        let side = resolved.planned(metric).weights == .demo ? 0 : demands.side
        var reader = VideoHeader.Reader(host.guardedDecoder)
        for (position, source) in resolved.sources.enumerated() {
            var vectors = 0
            var reason = "needs \(demands.vectors) videos"
            let videos = FramePlanner.videos(
                of: source, at: position, samples: plan.selection, plan.testSet.settings)
            for video in videos where vectors < demands.vectors {
                let stored = try video.path.flatMap {
                    try reader.headerWithLength(of: $0, exactUpTo: demands.frames + 1)
                }
                guard let header = video.expected ?? stored, let frames = header.frames else { continue }
                var address = video.address
                address.seed = address.seed ?? plan.variants[position].seeds.first?.stored
                let reduction = plan.hashed.frames?.common?[address.key]?.reduction
                if let shortcoming = reduction.flatMap(resolved.planned(metric).shortcoming) {
                    reason = shortcoming
                } else if frames < demands.frames {
                    reason = "needs \(demands.frames) frames"
                } else if min(header.width, header.height) < side {
                    reason = "needs \(side)×\(side) pixels"
                } else {
                    let seeds = video.path == nil ? max(1, plan.variants[position].seeds.count) : 1
                    vectors +=
                        seeds * (metric.descriptor.takesImages ? reduction?.result.frames ?? frames : 1)
                }
            }
            if vectors < demands.vectors { return reason }
        }
        return nil
    }

    /// Returns the metrics for which every sample lacks the same input. They stay in the plan, because scripts expect their
    /// keys.
    private static func emptyColumns(of resolved: ResolvedPlan) -> [Omission] {
        let plan = resolved.plan
        return plan.metrics.compactMap { metric in
            // Each element is a sample's reason, or nil if it lacks nothing. Inputs of single videos may fill a sample's gap.
            let lacks = Set(resolved.samples.map { plan.lack(of: metric, on: $0) })
            guard plan.hashed.ownInputsHash == nil, lacks.count == 1, case .lacks(let input)?? = lacks.first
            else {
                return nil
            }
            let reason =
                switch input {
                case .objectLabel, .sceneLabel: "no labels"
                case .prompt: "no prompts; add --prompts FILE"
                case .firstFrame where resolved.testSet.finished != nil:
                    "no input images; add --images FOLDER"
                default: input.lack
                }
            return Omission(metric: metric, reason: reason)
        }
    }
}
