import Benchmarks
import Foundation
import Generators
import Hashing
import Media
import Metrics
import Planning
import Reports
import Results
import Running
import Statistics
import Store
import StoredWork
import Tensor
import Workers

/// Runs the plan of one test set: generates the missing videos, scores each soon after, and computes the distribution metrics.
///
/// Several processes can share one plan and one database. A process claims a video, which reserves it, before it works on it,
/// and commits the result afterwards. A failed video is recorded and the run goes on. A failure of the database, the disk or
/// the weights ends the run.
///
/// `complete` has the order of the work, and `run` records how it has ended. The work depends on the role of the process:
///
/// - A process that works alone does everything.
/// - A shard generates and scores a part of the videos. It computes no distribution metrics, which need all videos.
/// - A merge (the part `joined`) finds the videos and scores of all shards in the database, and adds the distribution metrics.
/// - With several GPUs, a coordinator has a `delegate`. Its worker processes generate and score, each with a runner whose
///   `recordsEnd` is false. The coordinator does the rest, either for the whole plan or for one shard.
///
/// In each role, an earlier command may have finished the run already (`wasFinished`). Its scores then stay, and only deleted
/// videos are generated again. If one of them comes out differently, the run is superseded, and a successor run takes over.
package final class Runner {
    private let recorded: RecordedRun
    private let sharedWork: SharedWork
    private let intake: VideoIntake
    private let pipeline: GenerationPipeline
    private let scorer: VideoScorer
    /// Makes other processes generate and score the videos, and calls `poll` while they work. It is nil if this process does
    /// the work.
    var delegate: ((_ poll: () throws -> Void) throws -> Void)?
    /// Whether this process records how the run has ended. The workers of a coordinator leave that to it.
    var recordsEnd = true
    /// The plan that the command runs next. The custom models and metrics that it uses too stay loaded for it.
    var nextPlan: ResolvedPlan?
    private let references: ReferenceReader
    private let cache: URL
    private var hasCheckedReferences = false
    /// Makes another runner with the same arguments, which registers the plan again.
    private let makeSuccessor: () throws -> Runner
    /// The runner of a new run. One is needed if a deleted video of a finished run was generated again with different contents.
    private var successor: Runner?

    /// Records the plan in the store.
    ///
    /// - Parameters:
    ///   - videoRoot: folder for the videos that are made.
    ///   - part: which of the plan's videos are this process's.
    ///   - jobs: how many videos are scored at once; as many as are good for this machine unless told otherwise.
    /// - Throws: `StoreError`.
    package convenience init(
        _ resolved: ResolvedPlan, store: Store, videoRoot: String, part: RunPart = .whole, jobs: Int? = nil,
        interruption: Interruption = Interruption(),
        observer: any RunObserver = SilentObserver(), environment: RunEnvironment = RunEnvironment()
    ) throws {
        try self.init(
            resolved, RunAssignment(role: .alone), store: store, videoRoot: videoRoot, part: part,
            jobs: jobs, interruption: interruption, observer: observer, environment: environment)
    }

    init(
        _ resolved: ResolvedPlan, _ assignment: RunAssignment, store: Store, videoRoot: String, part: RunPart,
        jobs: Int?, interruption: Interruption, observer: any RunObserver, environment: RunEnvironment
    ) throws {
        makeSuccessor = {
            try Runner(
                resolved, assignment, store: store, videoRoot: videoRoot, part: part, jobs: jobs,
                interruption: interruption,
                observer: observer, environment: environment)
        }
        cache = environment.cache
        recorded = try RecordedRun(resolved, assignment, part, in: store, environment)
        sharedWork = SharedWork(store, observer, interruption, uptime: environment.uptime)
        let logs = URL(fileURLWithPath: videoRoot).deletingLastPathComponent().appendingPathComponent("logs")
        let reader = try FeatureReader(
            FeatureCache(store, resolved.plan, engine: recorded.origin.engine), resolved.features,
            environment,
            framesPerSecond: resolved.plan.testSet.settings.framesPerSecond)
        intake = try VideoIntake(run: recorded, share: sharedWork, videoRoot: videoRoot)
        scorer = VideoScorer(
            run: recorded,
            pipeline: VideoPipeline(reader: reader, share: sharedWork, lanes: resolved.lanes(jobs)),
            shown: ShownFrames(resolved.samples), logs: logs.path)
        references = ReferenceReader(recorded, scorer.pipeline)
        pipeline = GenerationPipeline(intake, scorer: scorer, decoder: reader.decoder, logs: logs.path)
        // Saves the file hashes that planning has computed, so that the next process need not read those files again.
        try store.keep(FileDigests.current.takeFresh())
    }

    /// Frames that were decoded for scores and that the report shows.
    package var shown: ShownFrames { successor?.shown ?? scorer.shown }

    /// Computes what is missing and returns the outcome. An interruption is part of the outcome, not an error.
    ///
    /// - Throws: `StoreError`, `RunnerError`, `MediaError.unwritable` and the generator's errors when the run
    ///   cannot go on. Whatever was finished is in the store.
    package func run() throws -> RunOutcome {
        let store = recorded.store
        defer { try? store.keep(FileDigests.current.takeFresh()) }
        // A coordinator generates nothing itself, so it counts the new videos by comparing the database before and after.
        let earlierVideos = delegate == nil ? [] : try videosOfGenerators()
        var outcome: RunOutcome
        do {
            // After an error or an interruption this stays nil, so that all custom models and metrics are ended.
            var stillNeeded: ResolvedPlan?
            defer { endPrograms(except: stillNeeded) }
            try DeviceChecker.checking(cache: cache, tell: sharedWork.tell, record: record, complete)
            stillNeeded = nextPlan
            outcome = try recorded.outcome(after: sharedWork.done)
            outcome.failedReferences = references.latest.failures().count
        } catch is CancellationError {
            outcome = try recorded.outcome(after: sharedWork.done)
            outcome.isInterrupted = true
        } catch {
            // The store itself may be what failed; the first error is the one to report.
            if recordsEnd { try? store.finish(run: recorded.id, state: .interrupted) }
            throw error
        }
        guard recordsEnd else { return outcome }
        let videos = try videosOfGenerators()
        outcome.videosOfGenerators = videos.count
        outcome.newVideos =
            delegate == nil
            ? sharedWork.done.generated - sharedWork.done.realClips : videos.subtracting(earlierVideos).count
        if !outcome.isInterrupted, try isSuperseded { return try runSuccessor(after: outcome) }
        for edit in recorded.resolved.editsSincePlanning { sharedWork.observer.report(.warning(edit)) }
        if !outcome.isInterrupted {
            for program in recorded.resolved.programs { try store.endRun(ofProgram: program.code.key) }
        }
        try store.finish(run: recorded.id, state: state(after: outcome))
        let plan = recorded.resolved.plan
        if !outcome.isInterrupted, plan.variants.count > 1,
            plan.metrics.contains(where: { $0.describesSets == true })
        {
            try StoredRun(store: store, run: recorded.id, status: nil).keepComparedSets()
        }
        return outcome
    }

    /// Returns the ids of the finished generated videos. Reference videos that are written like them do not count.
    private func videosOfGenerators() throws -> Set<Int64> {
        let resolved = recorded.resolved
        guard resolved.makesVideos else { return [] }
        let videos = try recorded.videos().filter { video in
            video.status == .finished && resolved.plan.variants[video.variantIndex].kind == .generated
                && recorded.assignment.selects(variantIndex: video.variantIndex)
        }
        return Set(videos.map(\.id))
    }

    private func record(_ comparison: DeviceComparison) throws {
        try recorded.store.changeMachine(of: recorded.id) { $0.add([comparison]) }
    }

    private var isSuperseded: Bool {
        get throws { try recorded.wasFinished && recorded.store.isSuperseded(run: recorded.id) }
    }

    private func runSuccessor(after firstOutcome: RunOutcome) throws -> RunOutcome {
        let next = try makeSuccessor()
        successor = next
        next.delegate = delegate
        next.nextPlan = nextPlan
        sharedWork.observer.report(
            .routine(
                "deleted videos were generated again with other bytes, so run \(next.recorded.id) has them; "
                    + "run \(recorded.id) keeps its scores"))

        var outcome = try next.run()
        outcome.work.generated += sharedWork.done.generated
        outcome.newVideos? += firstOutcome.newVideos ?? 0
        return outcome
    }

    /// Ends the processes of custom models and metrics, except those that `upcomingPlan` can use. Nil ends all.
    private func endPrograms(except upcomingPlan: ResolvedPlan?) {
        let keepsWorkers = upcomingPlan.map { !$0.customModels.isEmpty && !$0.freesGPUForScoring } ?? false
        // All custom models share one pool of processes, so `rest` on any of them ends the processes of all.
        if !keepsWorkers { recorded.resolved.customModels.first?.rest() }
        for customMetric in recorded.resolved.customMetrics {
            let isNeededNext = upcomingPlan?.customMetrics.contains { $0 === customMetric } ?? false
            if !isNeededNext { customMetric.rest() }
        }
    }

    /// Returns the state to record: `interrupted` while work remains to be tried, `partial` for a shard or a run with gaps, and
    /// otherwise `finished`.
    private func state(after outcome: RunOutcome) throws -> RunRecord.State {
        if outcome.isInterrupted { return .interrupted }
        var isComplete = outcome.isComplete && !recorded.part.isShard

        if recorded.assignment.selectedVariants != nil {
            // Missing work of unselected variants is no failure: it is still to be done.
            let whole = try recorded.outcome(after: sharedWork.done, ofAllVariants: true)
            let ofFailedVideos = whole.failedVideos * recorded.resolved.metrics.count
            let attempted = whole.finishedScores + whole.failedScores + whole.skippedScores + ofFailedVideos
            if attempted < whole.scores { return .interrupted }
            isComplete = isComplete && whole.isComplete
        }
        return isComplete ? .finished : .partial
    }

    /// Generates the missing videos, scores them, and then computes the distribution metrics.
    private func complete() throws {
        if recorded.part == .joined { try reviewMergedShards() } else { try generateAndScore() }
        // The successor does the remaining steps.
        if try isSuperseded { return }
        if recorded.wasFinished { try revisitFinishedRun() } else { try addRatingsAndSetValues() }
    }

    /// Discards the results that a shard has accepted from its own videos, but that the videos of all shards put in doubt.
    private func reviewMergedShards() throws {
        _ = try intake.discardMisreadVideos()
        try scorer.withholdScoresInQuestion()
    }

    /// Generates and scores the videos of this process's part. A coordinator waits for its workers to do that.
    private func generateAndScore() throws {
        intake.files.removeAbandoned()
        defer { pipeline.rest() }
        if let delegate { try follow(delegate) }
        if let rule = recorded.resolved.plan.hashed.stopping, !recorded.wasFinished {
            // A coordinator comes here too: it repeats the workers' tests, reports them and removes the unneeded videos.
            try workUntilDecided(by: rule)
        } else if delegate == nil {
            try work { recorded.assignment.selects(variantIndex: $0.variantIndex) }
        }
        endPrograms(except: nextPlan)
        if !recorded.wasFinished { try intake.files.completeCustomVideos() }
        try scorer.inspectMissing()
    }

    /// Stores the ratings from the user's tables and the distribution metrics. A shard only computes the features of its share
    /// of the reference videos, for the merge to use.
    private func addRatingsAndSetValues() throws {
        try recorded.saveRatings()
        let referenceFeatures = try references.read()
        if !recorded.part.isShard { try evaluateSets(against: referenceFeatures) }
    }

    /// Updates the outdated error estimates of a run that was finished before, and names the files that have changed since.
    private func revisitFinishedRun() throws {
        let hasOutdatedEstimates = try recorded.store.hasUncalibratedSets(
            run: recorded.id, code: recorded.origin.engine?.code, revision: SetValue.currentCalibration)
        if hasOutdatedEstimates { try recalibrateSets() }
        for path in try recorded.changedFiles() {
            sharedWork.observer.report(
                .routine(
                    "\(path) changed after it was scored; the experiment keeps the values of the file as it was"
                ))
        }
    }

    /// Shows the progress of the processes that do the work.
    private func follow(_ delegate: (() throws -> Void) throws -> Void) throws {
        guard try !recorded.wasFinished || !intake.missing().isEmpty else { return }
        let stage: RunStage = recorded.resolved.makesVideos ? .generate : .score
        let earlier = try recorded.outcome(after: sharedWork.done)
        sharedWork.observer.begin(stage, total: earlier.videos, done: earlier.scoredVideos ?? 0)
        defer { sharedWork.observer.end(stage) }
        try delegate {
            sharedWork.observer.advance(
                stage, done: try recorded.outcome(after: sharedWork.done).scoredVideos ?? 0)
        }
    }

    /// Generates and scores the videos for one statistical test after another until the rule stops. It then removes the videos
    /// that were not needed from the run.
    private func workUntilDecided(by rule: StoppingRule) throws {
        var progress = StoppingProgress(rule, of: recorded.resolved.plan)
        while progress.advance() {
            try sharedWork.interruption.check()
            if delegate == nil { try work(on: progress.isNew) }
            let content = try StoredRun(store: recorded.store, run: recorded.id, status: nil).ownContent()
            let messages = try progress.test(
                recorded, content: content, sharedWork.interruption,
                references: { try self.references.read() })
            for message in messages where recordsEnd { sharedWork.observer.report(message) }
        }
        guard recordsEnd else { return }
        try recorded.store.remove(recorded.videos().filter { !progress.includes($0) }, from: recorded.id)
    }

    /// Generates the wanted videos that are missing, and scores all wanted videos. If that reveals videos which were generated
    /// from a misread input, these are discarded and generated once more.
    private func work(on isWanted: (RunVideo) -> Bool) throws {
        _ = try intake.discardMisreadVideos()
        try completeVideos(isWanted)
        if try intake.discardMisreadVideos() { try completeVideos(isWanted) }
    }

    /// Generates the wanted videos that are missing. Unless the run was finished, it also scores those that exist already.
    private func completeVideos(_ isWanted: (RunVideo) -> Bool) throws {
        let missing = try recorded.resolved.makesVideos ? intake.missing().filter(isWanted) : []
        guard !missing.isEmpty else {
            if !recorded.wasFinished { try scorer.scoreMissing(where: isWanted) }
            return
        }
        let addresses = Set(missing.map(VideoAddress.init))
        let existing = try recorded.videos().filter { isWanted($0) && !addresses.contains(VideoAddress($0)) }
        if !hasCheckedReferences, let warning = try references.warningBeforeGenerating() {
            sharedWork.observer.report(.warning(warning))
        }
        hasCheckedReferences = true
        try pipeline.complete(
            missing, existing: recorded.wasFinished ? [] : existing, references: references)
    }

    /// Corrects the error estimates of a run that an earlier program has finished. It keeps its values if any of them cannot be
    /// computed again, for example because their features were pruned.
    private func recalibrateSets() throws {
        guard !recorded.part.isShard else { return }
        let evaluation = try SetEvaluation(
            recorded, against: references.read(), sharedWork.interruption, sharedWork.observer)
        guard evaluation.values.count == (try recorded.store.setScores(run: recorded.id).count) else {
            return
        }
        try recorded.store.save(evaluation.values, failures: evaluation.failures, run: recorded.id)
    }

    /// Computes and stores the distribution metrics. Features that were pruned from the database are computed again for that.
    private func evaluateSets(against references: ReferenceFeatures) throws {
        guard recorded.resolved.metrics.contains(where: { $0 is any SetMetric }) else {
            // Metrics may have lost their weights since the run was begun.
            return try recorded.store.save([], run: recorded.id)
        }
        var evaluation = try SetEvaluation(
            recorded, against: references, isFinal: true, sharedWork.interruption, sharedWork.observer)
        if !evaluation.pruned.isEmpty {
            try scorer.scoreMissing(again: evaluation.pruned)
            evaluation = try SetEvaluation(
                recorded, against: references, after: evaluation, isFinal: true, sharedWork.interruption,
                sharedWork.observer)
        }
        try recorded.store.save(evaluation.values, failures: evaluation.failures, run: recorded.id)
    }
}
