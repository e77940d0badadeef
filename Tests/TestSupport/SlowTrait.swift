import Foundation
import Synchronization
import Testing

/// Marks a test that takes seconds. The test runs on a thread of its own, and its duration is recorded.
///
/// Swift Testing has one thread for each core, so a test that waits for a child process or a timeout would leave a core
/// idle. The durations that it prints include the wait for a thread, and so do not say which test is slow.
package struct SlowTrait: TestTrait, SuiteTrait, TestScoping {
    /// Two more than cores, to fill the gaps of waiting tests without holding many networks in memory.
    private static let places = Places(ProcessInfo.processInfo.activeProcessorCount + 2)
    /// A test may have the trait twice: its own and that of its suite.
    @TaskLocal private static var hasPlace = false

    package var isRecursive: Bool { true }

    package func provideScope(
        for test: Test, testCase: Test.Case?, performing function: @Sendable () async throws -> Void
    ) async throws {
        guard !Self.hasPlace else { return try await function() }
        await Self.places.take()
        defer { Self.places.release() }
        let duration = try await Self.$hasPlace.withValue(true) {
            try await withTaskExecutorPreference(NewThreadExecutor.shared) {
                try await ContinuousClock().measure { try await function() }
            }
        }
        try TestTimes.record(.wall, duration, of: test)
    }
}

/// A semaphore that suspends a task instead of blocking its thread.
private final class Places: Sendable {
    private struct State {
        var free: Int
        var waiting: [CheckedContinuation<Void, Never>] = []
    }

    private let state: Mutex<State>

    init(_ count: Int) { state = Mutex(State(free: count)) }

    func take() async {
        await withCheckedContinuation { continuation in
            state.withLock { state in
                guard state.free > 0 else { return state.waiting.append(continuation) }
                state.free -= 1
                continuation.resume()
            }
        }
    }

    func release() {
        state.withLock { state in
            guard !state.waiting.isEmpty else { return state.free += 1 }
            // The newest goes first. Otherwise, serialised suites would run at the very end, one test at a time.
            state.waiting.removeLast().resume()
        }
    }
}

private final class NewThreadExecutor: TaskExecutor {
    static let shared = NewThreadExecutor()

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        let thread = Thread { job.runSynchronously(on: self.asUnownedTaskExecutor()) }
        thread.stackSize = 8 << 20
        thread.start()
    }
}
