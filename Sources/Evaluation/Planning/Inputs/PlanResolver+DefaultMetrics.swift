import Analysis
import Benchmarks
import Files
import Metrics
import Samples
import Tensor

/// What became of the default metrics of the user's own files.
package struct DefaultMetrics: Sendable, Hashable, Codable {
    /// Ids of the main metrics that version 0.5.0 did not compute by default. Scripts of that time do not expect them, so they
    /// decide no exit code. They are not in the test set's definition, which is part of its hash.
    package var added: [String] = []
    /// Ids of those without any value. One note names them all.
    package var leftOut: [String] = []
    package var note: String?
}

extension PlanResolver {
    private struct Omission {
        var metric: MetricInfo
        var reason: String
    }

    private struct SupportedPlan {
        var resolved: ResolvedPlan
        var omissions: [Omission]

        var note: String? {
            let groups = omissions.grouped(by: \.reason).map { alike in
                "\(alike.map(\.metric.familyName).uniqued().joined(separator: ", ")) (\(alike[0].reason))"
            }
            return groups.isEmpty ? nil : "left out: " + groups.joined(separator: "; ")
        }

        var withNote: ResolvedPlan {
            guard let note else { return resolved }
            var noted = resolved
            noted.plan.findings.designNotes?.append(note)
            noted.plan.findings.notices.append(note)
            return noted
        }
    }

    /// Plans the main metrics too, as far as the inputs support them.
    ///
    /// - Parameter plan: completes the plan with some metrics.
    func withMainMetrics(beside defaults: [any Metric], plan: ([any Metric]) throws -> ResolvedPlan) throws
        -> ResolvedPlan
    {
        let main = try MetricInfo.usualIDs.map(MetricRegistry.metric)
        let all = (main + defaults).uniqued(by: \.descriptor.id)
        let added = main.filter { metric in !defaults.contains { $0.descriptor.id == metric.descriptor.id } }

        var supported = try planSupported(all, optional: added, plan: plan)
        let addedIDs = added.map(\.descriptor.id)
        supported.omissions += Self.emptyColumns(of: supported.resolved, added: addedIDs)
        var resolved = supported.withNote
        resolved.plan.findings.defaultMetrics = DefaultMetrics(
            added: addedIDs, leftOut: supported.omissions.map(\.metric.id), note: supported.note)
        return resolved
    }

    /// Plans the metrics that the user has chosen. Like the defaults, the group `main` has only those distribution metrics that
    /// the inputs support.
    ///
    /// - Parameter names: the metrics and groups as the user wrote them.
    func withChosenMetrics(
        _ metrics: [any Metric], names: [String], plan: ([any Metric]) throws -> ResolvedPlan
    ) throws -> ResolvedPlan {
        let otherNames = names.filter { $0.lowercased() != "main" }
        guard otherNames.count < names.count else { return try plan(metrics) }

        let onlyOfGroup = Set(MetricInfo.usualIDs).subtracting(otherNames.flatMap(MetricRegistry.ids))
        let optional = metrics.filter { $0 is any SetMetric && onlyOfGroup.contains($0.descriptor.id) }
        return try planSupported(metrics, optional: optional, plan: plan).withNote
    }

    private func planSupported(
        _ all: [any Metric], optional: [any Metric], plan: ([any Metric]) throws -> ResolvedPlan
    ) throws -> SupportedPlan {
        let omissions: [Omission]
        do {
            let resolved = try plan(all)
            let unsupported = try optional.compactMap { metric in
                try obstacle(to: metric, in: resolved).map {
                    Omission(metric: metric.descriptor.info, reason: $0)
                }
            }
            if unsupported.isEmpty { return SupportedPlan(resolved: resolved, omissions: []) }
            omissions = unsupported
        } catch let error as any UserFacingError {
            // An error that these metrics have not caused comes again without them.
            omissions = optional.map {
                Omission(metric: $0.descriptor.info, reason: "\(error)".withoutFullStop)
            }
        }

        let supported = all.filter { metric in !omissions.contains { $0.metric.id == metric.descriptor.id } }
        return SupportedPlan(resolved: try plan(supported), omissions: omissions)
    }

    /// Why a distribution metric would have no value for some model; nil if nothing is known against it.
    private func obstacle(to metric: any Metric, in resolved: ResolvedPlan) throws -> String? {
        let plan = resolved.plan
        if metric.descriptor.inputs.contains(.referenceSet) {
            if case .none = resolved.reference { return MetricInput.referenceSet.lack }
            if resolved.hasOnlyShortReferences { return "the reference videos are too short" }
        }

        let demands = metric.demands(framesPerSecond: plan.suite.settings.framesPerSecond)
        let side = resolved.planned(metric).weights == .demo ? 0 : demands.side
        var reader = VideoHeader.Reader(guardedDecoder)
        for (position, source) in resolved.sources.enumerated() {
            var vectors = 0
            var reason = "needs \(demands.vectors) videos"
            let videos = FramePlanner.videos(
                of: source, at: position, samples: plan.selection, plan.suite.settings)
            for video in videos where vectors < demands.vectors {
                let stored = try video.path.flatMap {
                    try reader.headerWithLength(of: $0, exactUpTo: demands.frames + 1)
                }
                guard let header = video.expected ?? stored, let frames = header.frames else { continue }
                if frames < demands.frames {
                    reason = "needs \(demands.frames) frames"
                } else if min(header.width, header.height) < side {
                    reason = "needs \(side)×\(side) pixels"
                } else {
                    let seeds = video.path == nil ? max(1, plan.systems[position].seeds.count) : 1
                    vectors += seeds * (metric.descriptor.takesImages ? frames : 1)
                }
            }
            if vectors < demands.vectors { return reason }
        }
        return nil
    }

    /// These stay in the plan: programs expect their keys, and weights may still arrive.
    private static func emptyColumns(of resolved: ResolvedPlan, added: [String]) -> [Omission] {
        let plan = resolved.plan
        return plan.metrics.compactMap { metric in
            if added.contains(metric.id), metric.unavailable != nil {
                return Omission(metric: metric, reason: "no weights yet")
            }
            let lacks = Set(resolved.members.map { plan.lack(of: metric, on: $0) })
            guard plan.hashed.ownInputsHash == nil, lacks.count == 1, case .lacks(let input)?? = lacks.first
            else {
                return nil
            }
            let reason =
                switch input {
                case .objectLabel, .sceneLabel: "no labels"
                case .prompt: "no prompts; add --prompts FILE"
                case .firstFrame where resolved.suite.finished != nil: "no input images; add --images FOLDER"
                default: input.lack
                }
            return Omission(metric: metric, reason: reason)
        }
    }
}
