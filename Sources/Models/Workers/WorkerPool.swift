import Foundation
import Synchronization

/// The processes of all custom models of a command. Each slot stands for one GPU and holds at most one process.
///
/// A process stays alive until its slot gets a request for another `Worker.Model`, so variants, seeds and test sets share it.
/// Slots may be used in parallel, each by one thread.
package final class WorkerPool: Sendable {
    /// How the process in a slot has spent its time.
    package struct Usage: Sendable, Equatable {
        /// Seconds that are known to be loading.
        private var knownLoading = 0.0
        /// Seconds and videos of first requests, which may include loading.
        private var firstSeconds = 0.0
        private var firstVideos = 0
        private var laterSeconds = 0.0
        private var laterVideos = 0

        package init() {}

        package mutating func add(videos: Int, loading: Double, working: Double, includesLoading: Bool) {
            knownLoading += loading
            if includesLoading {
                firstSeconds += working
                firstVideos += videos
            } else {
                laterSeconds += working
                laterVideos += videos
            }
        }

        /// The mean time per video. It is nil until a video has been timed without loading.
        package var secondsPerVideo: Double? { laterVideos > 0 ? laterSeconds / Double(laterVideos) : nil }

        /// The part of `firstSeconds` that generating the videos would have taken anyway.
        private var firstGenerating: Double {
            min(firstSeconds, Double(firstVideos) * (secondsPerVideo ?? 0))
        }

        package var loading: Double { knownLoading + firstSeconds - firstGenerating }
        package var generating: Double { laterSeconds + firstGenerating }
    }

    private struct Slot {
        var worker: Worker
        var usage: Usage
        var idleSince: ContinuousClock.Instant
    }

    /// The slots that have an idle process.
    private let slots = Mutex<[Int: Slot]>([:])

    package let outputs = OutputPaths()

    package init() {}

    /// Returns the model that a slot's process has loaded, or nil if it has no process.
    package func model(in slot: Int) -> Worker.Model? { slots.withLock { $0[slot]?.worker.model } }

    package func usage(of slot: Int) -> Usage { slots.withLock { $0[slot]?.usage } ?? Usage() }

    /// Sends requests to the process in a slot. One with another model is ended first.
    ///
    /// - Returns: the reply, and the seconds for which the slot had nothing to do before.
    package func send(
        _ requests: [Worker.Request], as worker: Worker, in slot: Int, check: () throws -> Void
    ) -> (reply: Worker.Reply, waiting: Double) {
        var usage = Usage()
        var waiting = 0.0
        if let previous = slots.withLock({ $0.removeValue(forKey: slot) }) {
            if worker.takeProcess(of: previous.worker) { usage = previous.usage }
            waiting = (.now - previous.idleSince) / .seconds(1)
        }
        let reply = worker.send(requests, check: check)
        usage.add(
            videos: reply.answers.values.count { (try? $0.get()) != nil }, loading: reply.loading,
            working: reply.working, includesLoading: reply.includesLoading)
        if worker.isRunning {
            slots.withLock { $0[slot] = Slot(worker: worker, usage: usage, idleSince: .now) }
        }
        return (reply, waiting)
    }

    /// Ends all processes, which frees their memory.
    package func rest() {
        let workers = slots.withLock { slots in
            defer { slots = [:] }
            return slots.values.map(\.worker)
        }
        // A large model takes seconds to exit.
        let stopping = DispatchGroup()
        for worker in workers {
            stopping.enter()
            Thread.detachNewThread {
                worker.rest()
                stopping.leave()
            }
        }
        stopping.wait()
    }
}
