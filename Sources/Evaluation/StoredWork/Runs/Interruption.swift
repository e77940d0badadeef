import Synchronization

/// A request to stop, checked between videos.
public final class Interruption: Sendable {
    private let count = Atomic<Int>(0)

    public init() {}

    /// Whether the run should stop after the current video.
    public var isRequested: Bool { count.load(ordering: .relaxed) > 0 }

    /// Requests a stop. Returns the number of earlier requests.
    @discardableResult
    public func request() -> Int { count.wrappingAdd(1, ordering: .relaxed).oldValue }

    /// Throws `CancellationError` if a stop was requested or the task is cancelled.
    public func check() throws {
        if isRequested || Task.isCancelled { throw CancellationError() }
    }
}
