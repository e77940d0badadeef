import Foundation

/// Notices requests that were open at the same time and were answered with the same file.
///
/// Two workers that both write `out.mp4` overwrite each other's videos, and the first answer shows no sign of that. So a video
/// outside its request's folder is trusted only once the other open requests have named their files.
package final class OutputPaths: @unchecked Sendable {
    /// The files that the answers to one batch have named; nil until they have been copied.
    fileprivate final class Answers { var paths: Set<String>? }

    /// One batch, from before it is sent until its files are copied.
    package final class Batch: @unchecked Sendable {
        fileprivate let answers = Answers()
        fileprivate var concurrent: [Answers] = []
    }

    /// Guards all batches too. `Mutex` cannot wait for a change.
    private let condition = NSCondition()
    private var unfinishedBatches: [Batch] = []

    package func begin() -> Batch {
        condition.withLock {
            let batch = Batch()
            batch.concurrent = unfinishedBatches.map(\.answers)
            for other in unfinishedBatches { other.concurrent.append(batch.answers) }
            unfinishedBatches.append(batch)
            return batch
        }
    }

    package func end(_ batch: Batch, paths: Set<String>) {
        condition.withLock {
            batch.answers.paths = paths
            unfinishedBatches.removeAll { $0 === batch }
            condition.broadcast()
        }
    }

    /// Waits for the batches that overlapped with a finished one, and returns whether any of them named the same path.
    package func isShared(_ path: String, besides batch: Batch) -> Bool {
        condition.withLock {
            while batch.concurrent.contains(where: { $0.paths == nil }) { condition.wait() }
            return batch.concurrent.contains { $0.paths?.contains(path) == true }
        }
    }
}
