import Checkpoints
import Downloads
import Foundation
import I2VBenchKit
import Synchronization

/// Shows the progress and messages of a run on standard error.
///
/// A run reports its stages (download, generate, score, …) with `begin`, `advance` and `end`, and each stage normally gets its
/// own progress bar. A long sweep alternates between generating and scoring in rounds. It keeps one bar of generated videos
/// through all rounds, and shows the scoring as a remark on that bar. The command's results are printed here too,
/// so that all notes go through one `NoteGate`.
final class ConsoleObserver: NoteObserver {
    private struct State {
        var reporter: ProgressReporter?
        var done = 0
        var stage: RunStage?
        /// The progress of generating. It is kept after its stage has ended, for the next round.
        var generation: Generation?
        /// The number of videos to score between two rounds of generating. It is nil at other times.
        var videosToScoreBetweenRounds: Int?
        /// The videos in progress, or nil unless a built-in model is generating.
        var currentVideos: CurrentVideos?

        func show(note: String = "") {
            if let total = videosToScoreBetweenRounds, let generation {
                reporter?.update(
                    done: generation.done,
                    note: "(\(stage == .score ? "scoring" : "reading reference") video \(done)/\(total))")
            } else {
                reporter?.update(done: done, begun: currentVideos?.progress.finishedVideos ?? 0, note: note)
            }
        }
    }

    /// The bar that counts generated videos through all rounds. Its estimate of the time left includes the scoring.
    private struct Generation {
        var reporter: ProgressReporter
        var total: Int
        var done: Int
    }

    private struct CurrentVideos {
        var progress: StepProgress
        var reportedAt = ContinuousClock.now
    }

    let messages: OutputOptions
    /// The title of the bar during generation, which counts videos or the steps of a single one.
    private let label: String
    private let endsWithResults: Bool
    private let state = Mutex(State())
    private let gate = NoteGate()

    /// - Parameter endsWithResults: whether the command will list the failed videos with its results. Until then, it
    ///   says only why generating fails, once for each reason.
    init(
        _ messages: OutputOptions, generating label: String = "generating video",
        endsWithResults: Bool = false
    ) {
        self.endsWithResults = endsWithResults
        self.messages = messages
        self.label = label
    }

    var stage: RunStage? { state.withLock(\.stage) }

    /// The estimated time of networks on the CPU, for each plan so far.
    private let secondsOnCPU = Mutex<[Note.Topic: Double]>([:])
    /// The longest that any test set has estimated for generating one video.
    private let secondsPerVideo = Mutex<Double?>(nil)
    /// The estimate for scoring the current test set, which serves until its first video is scored.
    private let estimatedScoring = Mutex(ScoringTime(secondsLeft: 0))

    /// Prints what will be done and how long it takes, once for each test set and its models.
    @Sendable func announce(_ plan: RunPlan, _ estimate: PlanEstimate, awaitsDownload: Bool) {
        var text = DryRunText(plan: plan, estimate: estimate)
        text.awaitsDownload = awaitsDownload
        if let warning = text.emptyAblation { receive(warning) }
        announceHeadline(text)
        if let warning = estimate.memoryWarning() { receive(Note(warning, .warning, about: .memory)) }
    }

    private func announceHeadline(_ text: DryRunText) {
        let plan = text.plan
        // If the official model cannot be downloaded, a list of weights may put a built-in one in its place.
        // The number of these is part of the topic, so that the changed plan is announced again.
        let builtInModels = plan.variants.count { $0.weights == .demo }
        let topic = Note.Topic.plan("\(plan.testSetName) with \(builtInModels) built-in models")
        guard let headline = text.headline else { return }
        receive(Note(headline, about: topic))

        let seconds = secondsOnCPU.withLock { seconds in
            seconds[topic] = text.secondsOfNetworksOnCPU
            return seconds.values.reduce(0, +)
        }
        if let advice = DryRunText.gpuAdvice(secondsOnCPU: seconds, smallModel: text.optionForSmallModel) {
            receive(Note(advice, about: .device))
        }
    }

    func plan(_ plan: RunPlan, _ estimate: PlanEstimate) {
        estimatedScoring.withLock { $0 = ScoringTime(secondsLeft: estimate.scoringSeconds ?? 0) }
        if let seconds = estimate.generationSeconds, estimate.missingVideos > 0 {
            secondsPerVideo.withLock { $0 = max($0 ?? 0, seconds / Double(estimate.missingVideos)) }
        }
        for note in DryRunText(plan: plan, estimate: estimate).notes { receive(note) }
    }

    func begin(_ stage: RunStage, total: Int, done: Int) {
        state.withLock { state in
            let earlier = state.generation
            state = State(done: done, stage: stage)
            // Every downloaded file has its own display.
            guard stage != .download else { return }

            // If videos remain to be generated, this stage may be the next round of generating, or the scoring between two
            // rounds. Both go on with the same bar.
            if let earlier, earlier.done < earlier.total {
                let isNextRound = stage == .generate && total == earlier.total && done >= earlier.done
                let isBetweenRounds = stage == .score || stage == .reference
                if isNextRound || isBetweenRounds { state.generation = earlier }
                if isBetweenRounds { state.videosToScoreBetweenRounds = total }
            }
            let reporter =
                state.generation?.reporter ?? messages.progress(title(stage), total: total, doneAtStart: done)
            if stage == .generate {
                if state.generation == nil { reporter.include(estimatedScoring.withLock(\.self)) }
                state.generation = Generation(reporter: reporter, total: total, done: done)
            }
            state.reporter = reporter
            state.show()
        }
    }

    func advance(_ stage: RunStage, done: Int) {
        state.withLock { state in
            state.done = done
            state.currentVideos = nil
            if stage == .generate { state.generation?.done = done }
            state.show()
        }
    }

    func step(_ stage: RunStage, unit: String, step: Int, of steps: Int) {
        // During a download, the steps are the bytes of a file that have been hashed.
        guard stage != .download else { return showHashing(of: unit, bytes: step, total: steps) }
        state.withLock { $0.show(note: "(\(unit), step \(step)/\(steps))") }
    }

    func receive(_ progress: StepProgress) {
        state.withLock { $0.currentVideos = CurrentVideos(progress: progress) }
        step(.generate, unit: progress.label, step: progress.step, of: progress.steps)
    }

    func receive(_ time: ScoringTime) {
        state.withLock { $0.generation?.reporter.include(time) }
    }

    func note(_ text: String) { receive(Note(text)) }

    func receive(_ note: Note) {
        guard !messages.quiet else { return }
        // The results will list all failed videos. Until then, failures in scoring, and repeated ones, need `--verbose`.
        if endsWithResults, note.level == .failure, case .failure = note.topic, stage == .score {
            return detail(note.line)
        }
        if gate.admits(note, groupsFailures: endsWithResults) {
            write(note.line)
        } else if note.level == .failure {
            detail(note.line)
        }
    }

    func text(of screen: ResultScreen) -> String { screen.text(through: gate) }

    private func write(_ text: String) {
        state.withLock { state in
            if let reporter = state.reporter { reporter.log(text) } else { printToStandardError(text) }
        }
    }

    func detail(_ text: String) { if messages.verbose { write(text) } }

    func end(_ stage: RunStage) {
        state.withLock { state in
            state.reporter?.stop()
            state = State(generation: state.generation)
        }
    }

    private func title(_ stage: RunStage) -> String {
        switch stage {
        case .download: "downloading file"
        case .firstFrame: "first frame, step"
        case .generate: label
        case .score: "scoring video"
        case .reference: "reading reference video"
        case .sets: "computing distribution metric"
        case .report: "writing report"
        }
    }
}

extension ConsoleObserver {
    /// Turns Ctrl-C into a request to stop, and says so unless quiet, for as long as the returned value lives.
    func watch(_ interruption: Interruption) -> SignalWatch {
        SignalWatch(interruption) { [self] in
            // A download ends at once.
            guard !messages.quiet, stage != .download else { return }
            printToStandardError(
                "\nstopping after \(workBeforeStopping); press Ctrl-C again to stop immediately")
        }
    }

    /// A phrase for the work that an interruption waits for, with its duration if that is known.
    private var workBeforeStopping: String {
        guard let current = state.withLock(\.currentVideos) else { return "the videos in progress" }
        let progress = current.progress
        if progress.isResumable { return "this step" }

        let videos = progress.videos == 1 ? "the current video" : "the current \(progress.videos) videos"
        let sinceReport = (ContinuousClock.now - current.reportedAt) / .seconds(1)
        guard let remainingSeconds = progress.secondsLeft(estimatePerVideo: secondsPerVideo.withLock(\.self)),
            remainingSeconds > sinceReport
        else { return videos }
        return "\(videos), in about \(ProgressReporter.duration(remainingSeconds - sinceReport))"
    }

    func download(_ file: OfficialFile, _ event: DownloadEvent) {
        if case .received(let bytes, _) = event {
            return state.withLock { $0.reporter?.update(done: Self.megabytes(bytes), note: "MB") }
        }
        show(nil)  // Any other event ends the current bar.
        switch event {
        case .started(let source, let alreadyThere, let total):
            let resumed = alreadyThere > 0 ? ", resuming at \(ByteText.text(alreadyThere))" : ""
            let size = total.map { " \(ByteText.text($0))" } ?? ""
            note("\(file.id):\(size) from \(source)\(resumed) (licence: \(file.licence))")
            show(
                total.map {
                    messages.progress(
                        file.id, total: Self.megabytes($0), doneAtStart: Self.megabytes(alreadyThere))
                })
        case .received: break
        case .retrying(let reason, let seconds):
            note("\(file.id): \(reason); retrying in \(ProgressReporter.duration(seconds))")
        case .waiting: note("\(file.id): waiting for another process that downloads it")
        case .checking: detail("\(file.id): checking")
        case .failed(let attempt):
            let text = "\(file.id): \(attempt.source): \(attempt.reason)"
            // A later message says that there is no connection, so this one is only a detail.
            if attempt.isUnreachable { detail(text) } else { note(text) }
        case .finished(let wasPresent): note("\(file.id): \(wasPresent ? "already present" : "complete")")
        }
    }

    private func showHashing(of file: String, bytes: Int, total: Int) {
        // Smaller files are hashed within a second.
        guard total >= 200_000_000 else { return }
        state.withLock { state in
            let reporter =
                state.reporter
                ?? messages.progress("checking \(file)", total: Self.megabytes(total), doneAtStart: 0)
            state.reporter = reporter
            reporter.update(done: Self.megabytes(bytes), note: "MB")
        }
    }

    private func show(_ reporter: ProgressReporter?) {
        state.withLock { state in
            state.reporter?.stop()
            state.reporter = reporter
        }
    }

    /// Rounds up to whole megabytes, so that a bar has at least one unit.
    private static func megabytes(_ bytes: Int) -> Int { (bytes + 999_999) / 1_000_000 }
}
