import Analysis
import Planning

extension StoredRun {
    /// Takes other margins than the run's own.
    package mutating func judge(with margins: Margins) throws {
        try margins.check(against: plan.metrics)
        var settings = plan.hashed.reportSettings ?? ReportSettings()
        settings.margins = margins
        plan.hashed.reportSettings = settings
    }
}

extension SampleGrouping {
    /// A source that leaves too few groups for any test is taken as fixed, like the categories: the results are then about
    /// further samples of the same groups.
    init(_ run: StoredRun) {
        let samples = run.samples.map { sample in
            var own = sample
            own.imageHash = run.samplesByID[sample.id]?.imageHash ?? sample.imageHash
            return own
        }
        self.init(samples, declared: { run.plan.inputs.declaredGroups?[run.ownNames[$0] ?? $0] })
        guard !groups.isEmpty, var resampling = notes.popLast()?.text else { return }

        if run.plan.metrics.contains(where: { $0.describesSets == true }) {
            resampling +=
                "; the intervals of distribution metrics ignore the groups, and distances such as FVD are tested only if "
                + "each sample has its own reference video"
        }
        if !run.sequences.isEmpty { resampling += "; \(Self.stoppingNote)" }
        notes.append(.routine(resampling))
    }
}
