import Checkpoints
import Dispatch
import Downloads
import Foundation
import Planning
import StoredWork

/// The stages of a run.
public enum RunStage: String, Sendable, Codable, CaseIterable {
    case download, firstFrame, generate, score, reference, sets, report
}

/// Receives the progress of a run. Calls come from one thread at a time.
public protocol RunObserver: Sendable {
    /// Called with the plan and its cost before work begins.
    func plan(_ plan: RunPlan, _ estimate: PlanEstimate)
    /// Called when a stage begins, with the number of units that earlier runs have finished in `done`.
    func begin(_ stage: RunStage, total: Int, done: Int)
    /// Called after every video.
    func advance(_ stage: RunStage, done: Int)
    /// Called within long steps. In the stage `download`, it counts the bytes of a file that are hashed.
    func step(_ stage: RunStage, unit: String, step: Int, of steps: Int)
    /// A message to show immediately, such as a failed sample.
    func note(_ text: String)
    /// A message that the report also contains, such as a failed score.
    func detail(_ text: String)
    func end(_ stage: RunStage)
    /// Called while a file of weights is downloaded.
    func download(_ file: OfficialFile, _ event: DownloadEvent)
}

extension RunObserver {
    public func plan(_ plan: RunPlan, _ estimate: PlanEstimate) {}
    public func detail(_ text: String) {}
    public func download(_ file: OfficialFile, _ event: DownloadEvent) {}
}

/// An observer that does nothing.
public struct SilentObserver: RunObserver {
    public init() {}
    public func begin(_ stage: RunStage, total: Int, done: Int) {}
    public func advance(_ stage: RunStage, done: Int) {}
    public func step(_ stage: RunStage, unit: String, step: Int, of steps: Int) {}
    public func note(_ text: String) {}
    public func end(_ stage: RunStage) {}
}

/// The outcome of a run: what is finished, failed and missing.
public struct RunOutcome: Sendable, Hashable, Codable {
    /// Id of the run in the store.
    public var run: Int64
    public var planHash: String
    /// Number of videos that the plan needs.
    public var videos = 0
    /// Number of finished videos.
    public var finishedVideos = 0
    /// Number of videos with every value that they can have; nil in outcomes of earlier versions.
    package var scoredVideos: Int?
    /// The number of finished generated videos, and the number of those that this command has made in any of its processes.
    package var videosOfGenerators: Int?
    package var newVideos: Int?
    /// Number of videos that could not be generated or read.
    public var failedVideos = 0
    /// Number of values that the plan needs and this machine can compute.
    public var scores = 0
    public var finishedScores = 0
    public var failedScores = 0
    /// Number of values without a required input, such as a prompt.
    public var skippedScores = 0
    /// Number of set values that could not be computed.
    public var failedSets = 0
    /// Number of reference videos that could not be used.
    public var failedReferences = 0
    /// Files and folders, perhaps with videos, that could not be opened; also among reference videos.
    public var unopenedFiles = 0
    /// Ids of metrics with missing weights.
    public var unavailableMetrics: [String] = []
    /// True if nothing is missing but values of `DefaultMetrics.added`.
    var lacksOnlyAddedMetrics: Bool?
    /// The work that this process did.
    public var work = Work()
    /// Whether the run was interrupted.
    public var isInterrupted = false

    private enum CodingKeys: String, CodingKey {
        case run, planHash, videos, finishedVideos, scoredVideos, videosOfGenerators, newVideos, failedVideos,
            scores, finishedScores, failedScores, skippedScores, failedSets, failedReferences, unopenedFiles,
            unavailableMetrics, lacksOnlyAddedMetrics, work, isInterrupted
    }

    /// The work of one process; zero if everything was finished before.
    public struct Work: Sendable, Hashable, Codable {
        public var generated = 0
        public var decoded = 0
        public var scored = 0
        /// Number of inputs per network: frames, pairs of frames, clips or prompts.
        public var forwards: [String: Int] = [:]
        /// The number of real clips that are included in `generated`.
        package var realClips = 0

        private enum CodingKeys: String, CodingKey { case generated, decoded, scored, forwards }

        package init(
            generated: Int = 0, decoded: Int = 0, scored: Int = 0, forwards: [String: Int] = [:]
        ) {
            self.generated = generated
            self.decoded = decoded
            self.scored = scored
            self.forwards = forwards
        }

        /// Whether everything was there already.
        public var isEmpty: Bool { self == Self() }
    }

    public init(run: Int64, planHash: String) {
        self.run = run
        self.planHash = planHash
    }

    /// Whether everything requested is finished.
    public var isComplete: Bool {
        finishedVideos == videos && failedScores == 0 && failedSets == 0
            && failedReferences == 0 && unopenedFiles == 0 && unavailableMetrics.isEmpty
            && finishedScores + skippedScores == scores
    }

    /// The exit code: 0, 2 (some samples or metrics are missing), 69 (no metric has its weights) or 130 (interrupted).
    public var exitCode: Int32 {
        if isInterrupted { return 130 }
        if isComplete || lacksOnlyAddedMetrics == true { return 0 }
        if !unavailableMetrics.isEmpty, scores == 0 { return 69 }
        return 2
    }
}

/// Turns SIGINT, SIGTERM and SIGHUP (a closed terminal) into an ``Interruption``. A second Ctrl-C ends the process
/// immediately. Further signals of the other kinds do not: Slurm and job scripts each send their own, and the backup is still to come.
package final class SignalWatch {
    private let sources: [any DispatchSourceSignal]
    private let numbers: [Int32]

    /// - Parameter announce: called, on some thread, at the first signal.
    package init(_ interruption: Interruption, announce: @escaping @Sendable () -> Void) {
        // `nohup` has SIGHUP ignored.
        let hasTerminal = signal(SIGHUP, SIG_IGN) == nil
        numbers = [SIGINT, SIGTERM] + (hasTerminal ? [SIGHUP] : [])
        sources = numbers.map { number in
            signal(number, SIG_IGN)
            let source = DispatchSource.makeSignalSource(
                signal: number, queue: .global(qos: .userInteractive))
            source.setEventHandler {
                // Every finished unit is committed, so leaving without clean-up loses only the one in hand.
                let isFirst = interruption.request() == 0
                if !isFirst, number == SIGINT { _exit(130) }
                if isFirst { announce() }
            }
            source.resume()
            return source
        }
    }

    deinit {
        for source in sources { source.cancel() }
        for number in numbers { signal(number, SIG_DFL) }
    }
}

/// An observer that takes notes and steps as values. Others get their text.
package protocol NoteObserver: RunObserver {
    func receive(_ note: Note)
    func receive(_ progress: StepProgress)
    func receive(_ time: ScoringTime)
}

extension RunObserver {
    package func report(_ note: Note) {
        guard let observer = self as? any NoteObserver else { return self.note(note.line) }
        observer.receive(note)
    }

    package func report(_ progress: StepProgress) {
        if let observer = self as? any NoteObserver { return observer.receive(progress) }
        guard progress.step > 0 else { return }
        step(.generate, unit: progress.label, step: progress.step, of: progress.steps)
    }
}
