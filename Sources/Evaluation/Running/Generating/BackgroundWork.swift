import Foundation
import Hashing
import Synchronization
import Tensor

/// Threads that work towards one result. The first error of any of them asks the others to stop.
final class BackgroundWork: Sendable {
    private let threads = DispatchGroup()
    private let firstError = Mutex<(any Error)?>(nil)

    /// Callers must guard whatever a body shares with other threads.
    private struct Body: @unchecked Sendable { let run: () throws -> Void }

    /// Runs `body` on a new thread, with the settings of the calling one. The threads mostly wait for processes and files, so
    /// they are not taken from the pool that computes.
    func start(in group: DispatchGroup? = nil, _ body: @escaping () throws -> Void) {
        let body = Body(run: body)
        let compute = Compute.current
        let digests = FileDigests.current
        threads.enter()
        group?.enter()
        Thread.detachNewThread { [self] in
            Compute.$current.withValue(compute) {
                FileDigests.$current.withValue(digests) { attempt(body.run) }
            }
            group?.leave()
            threads.leave()
        }
    }

    /// Runs `body` on the calling thread; its error counts like those of the others.
    func attempt(_ body: () throws -> Void) {
        do {
            try body()
        } catch {
            firstError.withLock { $0 = $0 ?? error }
        }
    }

    /// Throws `CancellationError` if any thread has failed.
    func check() throws {
        if firstError.withLock({ $0 != nil }) { throw CancellationError() }
    }

    /// Waits for all threads, and throws the first error.
    func finish() throws {
        threads.wait()
        if let error = firstError.withLock({ $0 }) { throw error }
    }
}

/// Encodes and stores generated videos on several threads, while their generators go on.
///
/// Every job that was added is run, also after an interruption or an error: it holds a video that has cost GPU time.
final class StoringQueue {
    private struct Job {
        var number: Int
        var run: () throws -> Void
    }

    /// How many videos are encoded in parallel. The encoder itself has one thread, so that its bytes are always the same.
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

    /// Waits until at most `backlog` videos have no lane. Generators call this before they begin, which bounds the queue.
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
