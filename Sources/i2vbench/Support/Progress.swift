import Checkpoints
import Downloads
import Foundation
import I2VBenchKit
import Synchronization

/// Shows the progress and remaining time of a long job on standard error. A terminal gets a bar that is redrawn, a log gets an
/// occasional line, and `--quiet` gets nothing.
final class ProgressReporter: @unchecked Sendable {
    private enum Style { case bar, lines, silent }

    private let title: String
    private var total: Int
    private let doneAtStart: Int
    private let style: Style
    private let started = ContinuousClock.now
    private let lock = NSLock()
    private var lastShown: ContinuousClock.Instant?
    private var lastDone: Int?
    private var barIsOnScreen = false
    private var scoring = ScoringTime(secondsLeft: 0)

    /// - Parameter doneAtStart: units finished by an earlier run; they count as done, not into the speed.
    init(_ title: String, total: Int, doneAtStart: Int, isQuiet: Bool) {
        (self.title, self.total, self.doneAtStart) = (title, total, doneAtStart)
        style = isQuiet ? .silent : Self.redraws && !MessageRecord.isWanted ? .bar : .lines
    }

    /// Clears the bar, so that an error's text starts on a line of its own.
    deinit { stop() }

    private static let environment = ProcessInfo.processInfo.environment
    /// Whether standard error is a terminal that can draw a line again.
    private static let redraws = isatty(STDERR_FILENO) == 1 && environment["TERM"] != "dumb"

    /// Reports that `done` of all units are finished. May be called from any thread and as often as wanted.
    ///
    /// - Parameters:
    ///   - begun: the work on unfinished units, as a number of whole ones. It counts for the bar and the time left.
    ///   - total: number of all units where it was not known before.
    func update(done: Int, begun: Double = 0, of total: Int? = nil, note: String = "") {
        lock.withLock {
            self.total = total ?? self.total
            guard style != .silent, isDue(done: done) else { return }
            (lastShown, lastDone) = (.now, done)
            let work = min(Double(done) + begun, Double(self.total))
            let left = done < self.total ? remainingSeconds(after: work) : nil
            let text =
                "\(title) \(done)/\(self.total)" + (note.isEmpty ? "" : " " + note)
                + (left.map { ", \(Self.duration($0)) left" } ?? "")
            if style == .bar {
                // Only one line is erased, so the terminal must cut a longer text instead of wrapping it.
                let noWrap = "\u{1B}[?7l"
                let wrap = "\u{1B}[?7h"
                write("\r\u{1B}[2K" + noWrap + bar(after: work) + " " + text + wrap)
                barIsOnScreen = true
            } else {
                let record: JSONObject = [
                    "kind": "progress", "text": text, "done": done, "total": self.total,
                ]
                write((MessageRecord.line(record) ?? text) + "\n")
            }
        }
    }

    /// Includes the scoring of the counted videos in the time left.
    func include(_ time: ScoringTime) {
        lock.withLock { scoring = time }
    }

    /// Prints a line of its own, above the bar where there is one.
    func log(_ line: String) {
        lock.withLock {
            guard style != .silent else { return }
            clearBar()
            write(line.withoutControlCharacters.fitted(to: STDERR_FILENO) + "\n")
        }
    }

    func finish(_ summary: String) {
        lock.withLock {
            guard style != .silent else { return }
            clearBar()
            write("\(title): \(summary) in \(Self.duration(elapsedSeconds))\n")
        }
    }

    func stop() {
        lock.withLock { clearBar() }
    }

    /// Formats a duration, such as `1 min 15 s` for 75 seconds. Below ten seconds it has one decimal.
    static func duration(_ seconds: Double) -> String {
        if seconds < 10 { return String(format: "%.1f s", seconds) }
        let whole = Int(seconds.rounded())
        if whole < 60 { return "\(whole) s" }
        if whole < 3600 { return "\(whole / 60) min \(whole % 60) s" }
        if whole < 172_800 { return "\(whole / 3600) h \(whole % 3600 / 60) min" }
        return "\(whole / 86_400) days \(whole % 86_400 / 3600) h"
    }

    private var elapsedSeconds: Double { (ContinuousClock.now - started) / .seconds(1) }

    private func remainingSeconds(after work: Double) -> Double? {
        let ownWork = work - Double(doneAtStart)
        guard ownWork > 0 else { return nil }
        return scoring.totalSecondsLeft(
            elapsed: elapsedSeconds, generated: ownWork, remaining: Double(total) - work)
    }

    /// Seconds between two lines, for programs that show the progress themselves, such as the Python package.
    private static let lineSeconds = environment["I2VBENCH_PROGRESS_SECONDS"].flatMap(Double.init)

    /// The titles and times of the lines that all reporters of the process have written to a log.
    private struct Log {
        var titles: Set<String> = []
        var first = ContinuousClock.now
        var last = ContinuousClock.now
    }

    private static let log = Mutex(Log())

    /// A bar redraws at most ten times a second. Programs get the first and the last state, and lines in between.
    private func isDue(done: Int) -> Bool {
        guard style == .bar || MessageRecord.isWanted || Self.lineSeconds != nil else { return isLineDue }
        guard let lastShown, done < total else { return done != lastDone }
        return ContinuousClock.now - lastShown
            >= (style == .bar ? .milliseconds(100) : .seconds(Self.lineSeconds ?? 10))
    }

    /// A log gets a line when a kind of work first begins. Further lines come every half minute, and in a long run up to ten
    /// minutes apart.
    private var isLineDue: Bool {
        Self.log.withLock { log in
            let now = ContinuousClock.now
            let pause = min(.seconds(600), max(.seconds(30), (now - log.first) / 5))
            guard log.titles.insert(title).inserted || now - log.last >= pause else { return false }
            log.last = now
            return true
        }
    }

    private func bar(after work: Double) -> String {
        let cells = 24
        let filled = total > 0 ? Int(work * Double(cells)) / total : cells
        let full = String(repeating: "█", count: filled)
        let empty = String(repeating: "░", count: cells - filled)
        let isPlain = Self.environment["NO_COLOR"]?.isEmpty == false
        return isPlain ? full + empty : "\u{1B}[36m\(full)\u{1B}[2m\(empty)\u{1B}[0m"
    }

    private func clearBar() {
        guard barIsOnScreen else { return }
        write("\r\u{1B}[2K")
        barIsOnScreen = false
    }

    private func write(_ text: String) {
        FileHandle.standardError.write(Data(text.utf8))
    }
}

extension PlanningProgress {
    convenience init(_ messages: OutputOptions) {
        let current = Mutex<ProgressReporter?>(nil)
        self.init { step in
            current.withLock { reporter in
                reporter = step.map {
                    reporter ?? messages.progress($0.title, total: $0.total, doneAtStart: $0.done)
                }
                if let step { reporter?.update(done: step.done) }
            }
        }
    }
}

/// Shows the progress and messages of a run on standard error.
final class ConsoleObserver: NoteObserver {
    private struct State {
        var reporter: ProgressReporter?
        var done = 0
        var stage: RunStage?
        /// The counter of generated videos. It outlasts its stage until all videos are generated.
        var generation: Generation?
        /// The number of videos to score, while the counter of `generation` stands in for theirs.
        var scoredBetweenRounds: Int?
        /// The videos in progress, or nil unless a built-in model is generating.
        var currentVideos: CurrentVideos?

        func show(note: String = "") {
            if let total = scoredBetweenRounds, let generation {
                reporter?.update(
                    done: generation.done,
                    note: "(\(stage == .score ? "scoring" : "reading reference") video \(done)/\(total))")
            } else {
                reporter?.update(done: done, begun: currentVideos?.progress.finishedVideos ?? 0, note: note)
            }
        }
    }

    /// Generating and scoring take turns. One counter runs through all rounds, so that its estimate covers both.
    private struct Generation {
        var reporter: ProgressReporter
        var total: Int
        var done: Int
    }

    private struct CurrentVideos {
        var progress: StepProgress
        var reportedAt = ContinuousClock.now
    }

    private let messages: OutputOptions
    /// The title of the counter during generation, which counts videos or the steps of a single one.
    private let label: String
    private let endsWithResults: Bool
    private let state = Mutex(State())
    private let topics = Mutex<Set<Note.Topic>>([])

    /// The topics of the notes that have been printed. Neither further test sets nor the results repeat them.
    var announced: Set<Note.Topic> { topics.withLock(\.self) }

    private func hasAnnounced(_ topic: Note.Topic) -> Bool { topics.withLock { $0.contains(topic) } }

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

    /// The estimated time of networks on the CPU, summed over all test sets so far.
    private let secondsOnCPU = Mutex(0.0)
    /// The longest that any test set has estimated for generating one video.
    private let secondsPerVideo = Mutex<Double?>(nil)
    /// The estimate for scoring the current test set, which serves until its first video is scored.
    private let estimatedScoring = Mutex(ScoringTime(secondsLeft: 0))

    /// Prints what will be done and how long it takes, once for each test set and its models.
    @Sendable func announce(_ plan: RunPlan, _ estimate: PlanEstimate, awaitsDownload: Bool) {
        var text = DryRunText(plan: plan, estimate: estimate)
        text.awaitsDownload = awaitsDownload
        if let warning = text.emptyAblation, !hasAnnounced(warning.topic) { receive(warning) }
        announceHeadline(text)
        if let warning = estimate.memoryWarning(), !hasAnnounced(.memory) {
            receive(Note(warning, .warning, about: .memory))
        }
    }

    private func announceHeadline(_ text: DryRunText) {
        let plan = text.plan
        // If the official model cannot be downloaded, a list of weights may put a built-in one in its place.
        let builtInModels = plan.variants.count { $0.weights == .demo }
        let topic = Note.Topic.plan("\(plan.testSetName) with \(builtInModels) built-in models")
        guard !hasAnnounced(topic), let headline = text.headline else { return }
        receive(Note(headline, about: topic))

        let seconds = secondsOnCPU.withLock { seconds in
            seconds += text.secondsOfNetworksOnCPU
            return seconds
        }
        let advice = DryRunText.gpuAdvice(secondsOnCPU: seconds, smallModel: text.optionForSmallModel)
        guard let advice, !hasAnnounced(.text(advice)) else {
            return
        }
        receive(Note(advice))
    }

    func plan(_ plan: RunPlan, _ estimate: PlanEstimate) {
        estimatedScoring.withLock { $0 = ScoringTime(secondsLeft: estimate.scoringSeconds ?? 0) }
        if let seconds = estimate.generationSeconds, estimate.missingVideos > 0 {
            secondsPerVideo.withLock { $0 = max($0 ?? 0, seconds / Double(estimate.missingVideos)) }
        }
        for note in DryRunText(plan: plan, estimate: estimate).notes where !hasAnnounced(note.topic) {
            receive(note)
        }
    }

    func begin(_ stage: RunStage, total: Int, done: Int) {
        state.withLock { state in
            let earlier = state.generation
            state = State(done: done, stage: stage)
            // Every downloaded file has its own display.
            guard stage != .download else { return }

            if let earlier, earlier.done < earlier.total {
                let isNextRound = stage == .generate && total == earlier.total && done >= earlier.done
                if isNextRound || stage == .score || stage == .reference { state.generation = earlier }
                if stage == .score || stage == .reference { state.scoredBetweenRounds = total }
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
        if endsWithResults, note.level == .failure, case .failure = note.topic,
            stage == .score || hasAnnounced(note.topic)
        {
            return detail(note.line)
        }
        topics.withLock { _ = $0.insert(note.topic) }
        write(note.line)
    }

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
        guard let left = progress.secondsLeft(estimatePerVideo: secondsPerVideo.withLock(\.self)),
            left > sinceReport
        else { return videos }
        return "\(videos), in about \(ProgressReporter.duration(left - sinceReport))"
    }

    func download(_ file: OfficialFile, _ event: DownloadEvent) {
        if case .received(let bytes, _) = event {
            return state.withLock { $0.reporter?.update(done: Self.megabytes(bytes), note: "MB") }
        }
        show(nil)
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
            // What follows says that there is no connection.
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
