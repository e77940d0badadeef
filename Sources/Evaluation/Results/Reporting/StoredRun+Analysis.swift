import Analysis
import Planning
import Statistics
import Store
import StoredWork

/// Applies the settings of an analysis to a run, and stores the compared values of its distribution metrics.
extension StoredRun {
    /// Takes the margins and allowances that were given in place of the run's own.
    package mutating func judge(with given: ReportSettings) throws {
        guard given != ReportSettings() else { return }
        try given.margins?.check(against: plan.metrics)
        var settings = plan.hashed.reportSettings ?? ReportSettings()
        settings.margins = given.margins ?? settings.margins
        settings.allowed = given.allowed ?? settings.allowed
        plan.hashed.reportSettings = settings
    }

    /// Stores the values of distribution metrics as reports show them, so that the SQL views give the same numbers.
    ///
    /// If model A has 100 videos and model B only 98, a report shows A's FVD on the 98 shared videos. That value is stored in
    /// addition to the one for all 100.
    package func keepComparedSets() throws {
        // Sets that have all videos of the run's largest variant are compared as they are.
        let largestVideoCount = runVideos.grouped(by: \.variantIndex).map(\.count).max()
        let shown = try sets.contains { $0.score.count != largestVideoCount } ? content().setValues : []
        for (score, _) in sets {
            let value = shown.first {
                $0.variantID == plan.variants[score.variantIndex].id && $0.metric == score.metric
            }?.result
            let compared = value.map { Store.ComparedSet(count: $0.videos, value: $0.value) }
            try store.keep(value?.value == score.value ? nil : compared, for: score, run: record.id)
        }
    }
}

extension SampleGrouping {
    /// Groups the related samples of a run.
    ///
    /// Samples are related if they share an input image or a source video, and tests count such a group as one sample. If
    /// grouping by a source would leave too few groups for any test, that source is ignored. The results then hold only for
    /// further samples from the same sources.
    init(_ run: StoredRun) {
        let samples = run.samples.map { sample in
            var ownSample = sample
            ownSample.imageHash = run.samplesByID[sample.id]?.imageHash ?? sample.imageHash
            return ownSample
        }
        self.init(samples, declared: { run.plan.inputs.declaredGroups?[run.ownNames[$0] ?? $0] })
        guard !groups.isEmpty, var resampling = notes.popLast()?.text else { return }

        if run.plan.metrics.contains(where: { $0.describesSets == true }) {
            resampling +=
                "; the intervals of distribution metrics ignore the groups, and distances such as FVD are tested only if "
                + "each sample has its own reference video"
        }
        notes.append(.routine(resampling))
    }
}
