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
