import Checkpoints
import Downloads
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
