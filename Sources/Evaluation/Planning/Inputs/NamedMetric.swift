import Analysis
import Benchmarks
import Metrics

/// A name in `--metrics` that is not a group, with the metric ids that it stands for. `fvd`, for example, stands for several.
struct NamedMetric: Sendable {
    var name: String
    var ids: [String]
}

/// A metric that the user has named, and that no sample of a test set can have.
package struct ImpossibleMetric: Sendable {
    /// The name as the user wrote it.
    package var name: String
    /// The missing input, with the option that supplies it if there is one.
    var reason: String

    var error: RunnerError {
        .option(
            "--metrics", expected: "metrics that the samples can be scored with", found: name,
            advice:
                "No sample can have it: \(reason.withoutFullStop). Supply what it needs, or remove the metric."
        )
    }
}

extension [ResolvedPlan] {
    /// Checks that each named metric can be computed on at least one of the test sets that name it.
    ///
    /// - Throws: `RunnerError.option` otherwise.
    package func requireNamedMetrics() throws {
        let possible = flatMap { resolved in
            resolved.namedMetrics.map(\.name).filter { name in
                !resolved.impossibleMetrics.contains { $0.name == name }
            }
        }
        if let impossible = flatMap(\.impossibleMetrics).first(where: { !possible.contains($0.name) }) {
            throw impossible.error
        }
    }
}

extension ResolvedPlan {
    package var impossibleMetrics: [ImpossibleMetric] {
        namedMetrics.compactMap { named in
            // A stopping rule may have replaced a metric, and then says so itself.
            let metrics = plan.metrics.filter { named.ids.contains($0.id) }
            let reasons = metrics.compactMap(obstacleForAllSamples)
            guard reasons.count == metrics.count, let reason = reasons.first else { return nil }
            return ImpossibleMetric(name: named.name, reason: reason)
        }
    }

    /// Why a distribution metric has nothing to compare with; nil for other metrics.
    func missingReference(of metric: MetricInfo) -> Reason? {
        guard metric.neededInputs.contains(.referenceSet) else { return nil }
        switch reference {
        case .none: return .lacks(.referenceSet)
        case .statistics:
            return (try? MetricRegistry.metric(metric.id)) is any FrechetMetric
                ? nil : .plain(.onlyStatistics)
        case .variant, .videos: return nil
        }
    }

    private func obstacleForAllSamples(to metric: MetricInfo) -> String? {
        if let reason = missingReference(of: metric) { return reason.description }
        var first: Reason?
        for sample in samples {
            guard let lack = plan.lack(of: metric, on: sample) else {
                return shortcomingOfAllVideos(for: metric)
            }
            first = first ?? lack
        }
        return testSet.finished == nil ? first?.descriptionForTestSet : first?.description
    }

    /// Returns why all videos will be too short or too small for a metric, or nil. This is known only if all models declare
    /// their size, or with the common protocol.
    private func shortcomingOfAllVideos(for info: MetricInfo) -> String? {
        if let found = plan.commonShortcoming(for: info), found.areAll { return found.reason }
        guard let metric = try? MetricRegistry.metric(info.id) else { return nil }
        let models = sources.filter { $0.variant.kind != .reference }
        let sizes = models.compactMap(\.size)
        guard sizes.count == models.count, let longest = sizes.map(\.frames).max(),
            let largest = sizes.map({ min($0.width, $0.height) }).max()
        else { return nil }

        let demands = metric.demands(framesPerSecond: plan.testSet.settings.framesPerSecond)
        if longest < demands.frames {
            return
                "the videos will have \(CountText.text(longest, "frame")), and at least \(demands.frames) are needed"
        }
        if info.weights != .demo, largest < demands.side {
            return
                "the shorter side of the frames will have \(largest) pixels, and at least \(demands.side) are needed"
        }
        return nil
    }
}
