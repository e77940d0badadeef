import Foundation
import Tensor

/// Encodes and stores generated videos on several threads, while their generators go on.
///
/// Every job that was added is run, also after an interruption or an error: it holds a video that has cost GPU time.
final class StoringQueue {
    private struct Job {
        var number: Int
        var run: () throws -> Void
    }

    /// How many videos are encoded in parallel, each on a thread of its own. The encoder itself is single-threaded, so that its
    /// output is always the same.
    let lanes: Int
    private let background: BackgroundWork
    /// Guards the following. `Mutex` cannot wait for a change.
    private let condition = NSCondition()
    private var waiting: [Job] = []
    private var unfinished: Set<Int> = []
    private var added = 0
    private var threads = 0

    /// Enough for the frames and the encoder of a video of 81 frames in 720p.
    private static let memoryPerLane = 1 << 30

    init(_ background: BackgroundWork) {
        self.background = background
        lanes = max(1, min(Compute.current.threads, ProcessMemory.available / Self.memoryPerLane))
    }

    func add(_ job: @escaping () throws -> Void) {
        condition.withLock {
            waiting.append(Job(number: added, run: job))
            unfinished.insert(added)
            added += 1
            guard threads < lanes else { return }
            threads += 1
            background.start(work)
        }
    }

    private func work() {
        while let job = next() {
            background.attempt(job.run)
            condition.withLock {
                unfinished.remove(job.number)
                condition.broadcast()
            }
        }
    }

    private func next() -> Job? {
        condition.withLock {
            if !waiting.isEmpty { return waiting.removeFirst() }
            threads -= 1
            return nil
        }
    }

    /// Waits until at most `backlog` videos are waiting for a thread. Generators call this before they begin, which bounds the
    /// queue.
    func waitForRoom(backlog: Int) {
        condition.withLock {
            while unfinished.count > lanes + backlog { condition.wait() }
        }
    }

    /// Waits for the jobs that were added before this call.
    func waitForEarlierJobs() {
        condition.withLock {
            let end = added
            while unfinished.contains(where: { $0 < end }) { condition.wait() }
        }
    }
}
