import Synchronization

/// Shows how far planning is with the user's files, once it has spent some time on them.
package final class PlanningProgress: Sendable {
    package struct Step: Sendable {
        package var title: String
        package var done: Int
        package var total: Int
    }

    @TaskLocal package static var current: PlanningProgress?

    private let show: @Sendable (Step?) -> Void
    /// The time that planning may still take before any progress is shown, so that quick commands print none.
    private let remainingSilence = Mutex(Duration.seconds(1.5))

    /// - Parameter show: gets nil when a kind of work has ended.
    package init(show: @escaping @Sendable (Step?) -> Void) {
        self.show = show
    }

    static func map<Item, Value>(_ items: [Item], _ title: String, _ body: (Item) throws -> Value) rethrows
        -> [Value]
    {
        let counter = Counter(title, total: items.count)
        return try items.map { item in
            defer { counter?.advance() }
            return try body(item)
        }
    }

    /// Counts one kind of work for as long as it lives, from any thread.
    final class Counter: Sendable {
        private let progress: PlanningProgress
        private let step: Mutex<Step>
        private let begin = ContinuousClock.now

        /// Returns nil if no `PlanningProgress` is current.
        init?(_ title: String, total: Int) {
            guard let current = PlanningProgress.current else { return nil }
            progress = current
            step = Mutex(Step(title: title, done: 0, total: total))
        }

        deinit {
            let elapsed = ContinuousClock.now - begin
            progress.remainingSilence.withLock { $0 -= elapsed }
            progress.show(nil)
        }

        func advance() {
            let silence = max(.milliseconds(300), progress.remainingSilence.withLock { $0 })
            step.withLock { step in
                step.done += 1
                if step.done < step.total, ContinuousClock.now - begin > silence { progress.show(step) }
            }
        }
    }
}
