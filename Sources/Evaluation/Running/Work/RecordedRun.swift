import Benchmarks
import Foundation
import Hashing
import Media
import Metrics
import Planning
import Statistics
import Store
import StoredWork
import Tensor

/// A plan that is registered as a run in the database, with the part of it that this process works on.
package final class RecordedRun {
    package let resolved: ResolvedPlan
    package let assignment: RunAssignment
    package let part: RunPart
    package let store: Store
    package let id: Int64
    /// The run, and what its results are computed with.
    package let origin: Origin
    /// Whether an earlier process finished the run, whose results then stay as they are.
    package let wasFinished: Bool
    let missing: MissingScores
    let inputs: PlannedInputs
    let storedScores: StoredScores

    /// Registers the plan, and gives it the videos and scores that the store has under their keys.
    package init(
        _ resolved: ResolvedPlan, _ assignment: RunAssignment, _ part: RunPart, in store: Store,
        _ environment: RunEnvironment
    )
        throws
    {
        self.resolved = resolved
        self.assignment = assignment
        self.part = part
        self.store = store
        let inputs = PlannedInputs(resolved)
        self.inputs = inputs
        missing = MissingScores(resolved)

        func registerWithVideos() throws -> Int64 {
            let id = try resolved.register(
                in: store, environment, as: assignment.role, borrowedChecks: assignment.borrowedChecks)
            try Reuse(resolved, inputs, run: id, part: part, store: store).takeVideos()
            return id
        }

        try store.saveCode(of: resolved)
        var id = try registerWithVideos()
        // A finished run never changes. If one of its videos was deleted and now exists with other bytes, the run is
        // superseded, and registering again starts a new one.
        if try store.run(id).state == .finished, try store.isSuperseded(run: id) {
            id = try registerWithVideos()
        }
        self.id = id
        origin = Origin(
            run: id, engine: EngineRecord(code: environment.codeVersion, kernels: Compute.current.kernels))
        wasFinished = try store.run(id).state == .finished
        storedScores = StoredScores(store, relatedStores: wasFinished ? [] : assignment.relatedStores)
        if !wasFinished {
            try Reuse(resolved, inputs, run: id, part: part, store: store).takeScores(storedScores)
        }
    }

    /// The videos of this process's part, as the store has them now.
    package func videos() throws -> [RunVideo] { part.videos(try store.videos(run: id)) }

    /// Gives each finished video the values that tables have for it.
    package func saveRatings() throws {
        guard !resolved.ratings.infos.isEmpty else { return }
        try store.together {
            for video in try videos() where video.file != nil {
                for score in resolved.ratings.scores(of: video) {
                    try store.show(score, video: video.id, run: id)
                }
            }
        }
    }

    /// Returns the sets of videos for distribution metrics, as the database has them now.
    func videoSets(_ interruption: Interruption) throws -> VideoSets {
        VideoSets(
            store, resolved.plan, resolved.samples, try store.videos(run: id), try store.scores(run: id),
            interruption: interruption)
    }

    func sample(_ video: RunVideo) -> SampleRecord { inputs.sampleRecord(video.sample) }

    /// Whether a video came finished.
    func isImported(_ video: RunVideo) -> Bool {
        resolved.plan.variants[video.variantIndex].kind == .imported
    }

    func describe(_ video: RunVideo) -> String {
        let variant = resolved.plan.variants[video.variantIndex]
        let seed = variant.kind == .generated ? ", seed \(video.planSeed)" : ""
        return video.sample
            + (resolved.plan.variants.count > 1 ? " (\(variant.shown(variant.id))\(seed))" : "")
    }

    /// Whether the file of a generated video now has other contents. A deleted file has not changed. Imported videos are
    /// identified by their contents anyway.
    func hasChanged(_ video: RunVideo) -> Bool {
        guard !isImported(video), let file = video.file,
            let found = try? FileHash.of(store.absolute(file.path))
        else { return false }
        return found != file.sha256
    }

    package func changedFiles() throws -> [String] {
        guard resolved.makesVideos else { return [] }
        return try videos().filter(hasChanged).compactMap(\.file).map { store.absolute($0.path) }
    }

    /// Counts the finished, failed and missing videos and scores.
    ///
    /// - Parameter ofAllVariants: whether those count that the command has not selected.
    package func outcome(after work: RunOutcome.Work, ofAllVariants: Bool = false) throws -> RunOutcome {
        let videos = try videos().expected.filter {
            ofAllVariants || assignment.selects(variantIndex: $0.variantIndex)
        }
        var outcome = RunOutcome(run: id, planHash: try resolved.plan.hash)
        outcome.videos = videos.count
        outcome.finishedVideos = videos.count { $0.status == .finished }
        outcome.failedVideos = videos.count { $0.status == .failed }
        if wasFinished, resolved.makesVideos {
            // The run keeps the row of a deleted video that could not be generated again.
            let lost = try videos.count { try !isImported($0) && store.lacksFile(of: $0) }
            outcome.finishedVideos -= lost
            outcome.failedVideos += lost
        }
        let scores = try store.countScores(run: id, videos: videos.map(\.id))
        let completed = try store.completedMetrics(run: id, videos: videos.map(\.id))
        let lacking = videos.map { missing.metrics(for: sample($0), $0, completed[$0.id]) }
        let missingCounts = lacking.map(\.count)
        outcome.scoredVideos = zip(videos, missingCounts).count { $0.status == .finished && $1 == 0 }
        outcome.scores = videos.count * (resolved.metrics.count + resolved.ratings.infos.count)
        outcome.finishedScores = scores[.finished] ?? 0
        outcome.failedScores = scores[.failed] ?? 0
        outcome.skippedScores = outcome.scores - outcome.finishedScores - missingCounts.reduce(0, +)
        outcome.failedSets = try store.setFailures(run: id).count {
            !$0.isOmission && (ofAllVariants || assignment.selects(variantIndex: $0.variantIndex))
        }
        outcome.unopenedFiles = [resolved.plan.files, resolved.plan.reference?.counts]
            .reduce(0) { $0 + ($1?.unopened ?? 0) }
        outcome.unavailableMetrics = resolved.plan.metrics.filter { $0.unavailable != nil }.map(\.id)
        if let added = resolved.plan.findings.defaultMetrics?.added {
            // No other default metric has sets or references that could fail.
            let ids = Set(lacking.joined().map(\.descriptor.id)).union(outcome.unavailableMetrics)
            outcome.lacksOnlyAddedMetrics =
                ids.isSubset(of: added) && outcome.finishedVideos == outcome.videos
                && outcome.unopenedFiles == 0
        }
        outcome.work = work
        outcome.work.forwards = resolved.features.forwardCounts
        return outcome
    }
}

/// Tells what a video still lacks: the metrics without a value that its sample can have.
struct MissingScores {
    private let plan: RunPlan
    private let metrics: [(metric: any Metric, info: MetricInfo)]

    init(_ resolved: ResolvedPlan) {
        plan = resolved.plan
        metrics = resolved.metrics.map { ($0, resolved.planned($0)) }
    }

    /// - Parameters:
    ///   - video: nil for a video that the store does not have yet.
    ///   - completed: ids of the metrics with a value, or with a reason in the file to have none. A failure is tried again.
    ///   - isPruned: whether metrics of sets need the video's features again.
    func metrics(
        for sample: SampleRecord, _ video: RunVideo?, _ completed: Set<String>?, isPruned: Bool = false
    )
        -> [any Metric]
    {
        metrics.filter { metric, info in
            let lacksValue = completed?.contains(info.id) != true
            let lacksFeatures = isPruned && metric is any SetMetric
            return (lacksValue || lacksFeatures) && plan.lack(of: info, on: sample, video: video) == nil
        }.map(\.metric)
    }
}
