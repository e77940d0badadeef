import Metrics
import Planning
import Store
import StoredWork

/// Stores distribution metrics over the videos that a run has so far, so that an interrupted run has an FVD, too. Each value
/// records its number of videos, and the final values replace them.
struct PreliminarySets {
    private let run: RecordedRun
    private let references: ReferenceReader
    private let share: SharedWork
    private var nextTime: Double

    /// The least number of seconds before each computation. Runs that end sooner get no preliminary values.
    private static let shortestPause = 3.0
    /// A pause of twenty times their duration keeps them at 5 % of the run's time.
    private static let pauseFactor = 20.0

    init(_ run: RecordedRun, against references: ReferenceReader, _ share: SharedWork) {
        self.run = run
        self.references = references
        self.share = share
        nextTime = share.uptime() + Self.shortestPause
    }

    mutating func saveIfDue() throws {
        guard share.uptime() >= nextTime, !run.part.isShard, !run.wasFinished,
            run.resolved.metrics.contains(where: { $0 is any SetMetric })
        else { return }
        let store = run.store
        // The final values need these features anyway.
        let read = try references.read(scoredOnly: true)
        let begin = share.uptime()
        let evaluation = try SetEvaluation(
            run, against: read, share.interruption, SilentObserver())
        try store.together {
            // Another process may have stored the final values meanwhile.
            guard try store.run(run.id).state == .running else { return }
            // Sets that are still too small have not failed.
            try store.save(evaluation.values, run: run.id)
        }
        let end = share.uptime()
        nextTime = end + max(Self.shortestPause, Self.pauseFactor * (end - begin))
    }
}
