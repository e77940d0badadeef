import Foundation
import Hashing
import Store
import StoredWork
import Tensor

/// A video that one process at a time works on: one of a run's, or a reference video.
protocol Claimable {
    /// The same number in every process that uses the store.
    var claim: Int64 { get }
    /// Reads what other processes have stored about it.
    mutating func refresh(from store: Store) throws
}

extension RunVideo: Claimable {
    var claim: Int64 { id }

    mutating func refresh(from store: Store) throws {
        (status, cause, file) = try store.outcome(video: id)
    }
}

/// Divides videos among the processes that work with one database, and among the threads of this one.
///
/// Before a process works on a video, it claims it: it takes a lock that other processes see. Videos that another process holds
/// are skipped, and tried again at the end. Within the process, several videos are worked on in parallel, each in a lane, which
/// is a share of the threads.
///
/// It also passes progress and messages from all lanes to the observer, one call at a time.
package final class SharedWork {
    private let store: Store
    package let observer: any RunObserver
    package let interruption: Interruption
    /// Seconds of a monotonic clock.
    let uptime: @Sendable () -> Double
    /// The work that this process has done so far.
    package private(set) var done = RunOutcome.Work()
    /// The lock that guards `done` and the observer while several videos are worked on in parallel.
    private let lock = NSRecursiveLock()
    /// The stage whose progress is shown while others go on at the same time.
    private var pinned: (stage: RunStage, done: Int)?
    private var reportedNotes: Set<String> = []
    private var scoringClock = ScoringClock()

    package init(
        _ store: Store, _ observer: any RunObserver, _ interruption: Interruption,
        uptime: @escaping @Sendable () -> Double
    ) {
        self.store = store
        self.observer = observer
        self.interruption = interruption
        self.uptime = uptime
    }

    /// Adds to what was done, from any thread.
    func count(_ body: (inout RunOutcome.Work) -> Void) { lock.withLock { body(&done) } }

    /// Tells the observer something, from any thread.
    package func tell(_ body: (any RunObserver) -> Void) { lock.withLock { body(observer) } }

    /// Reports a note only the first time, because many videos may cause the same one.
    func tellOnce(_ note: Note) {
        lock.withLock { if reportedNotes.insert(note.text).inserted { observer.report(note) } }
    }

    /// Shows the progress of one stage until `unpin`. An observer follows one stage at a time, so `work` shows none meanwhile.
    func pin(_ stage: RunStage, total: Int, done: Int) {
        lock.withLock {
            pinned = (stage, done)
            observer.begin(stage, total: total, done: done)
        }
    }

    /// Counts one more video of the pinned stage, if there is one.
    func advancePinnedStage() {
        lock.withLock {
            pinned?.done += 1
            if let pinned { observer.advance(pinned.stage, done: pinned.done) }
        }
    }

    func unpin() {
        lock.withLock {
            if let pinned { observer.end(pinned.stage) }
            pinned = nil
        }
    }

    /// Works through `videos`. Returns those that other processes hold, unless it waits for them.
    ///
    /// - Parameters:
    ///   - done: how many of the stage's `total` videos were finished before; both only serve to show progress.
    ///   - waits: whether videos that another process holds are retried when it releases them.
    ///   - lanes: how many groups are worked on at once; the threads are divided among them.
    ///   - together: gets the untried videos, and returns how many of the first ones form the next group.
    ///   - remaining: what there is to do for a video; nil for nothing. Called by one thread at a time.
    ///   - attempt: is called with the claims held and must give them up; never without videos.
    func work<Video: Claimable, Task>(
        _ stage: RunStage, _ videos: [Video], done: Int, total: Int, lanes: Int = 1, waits: Bool,
        together: @escaping (ArraySlice<Video>) throws -> Int = { _ in 1 },
        remaining: @escaping (Video) throws -> Task?,
        attempt: @escaping ([(video: Video, task: Task)]) throws -> Void
    ) throws -> [Video] {
        var pending = videos
        var finished = done
        var isShown = false
        // Showing begins late if another stage is pinned at first.
        func show() {
            guard !isShown, pinned == nil else { return }
            isShown = true
            observer.begin(stage, total: total, done: finished)
        }
        lock.withLock(show)
        defer { if isShown { tell { $0.end(stage) } } }
        var waiting = Waiting(since: uptime())
        var lastFinish = uptime()
        // Each iteration tries all pending videos once. Those that other processes hold are the pending ones of the next.
        while !pending.isEmpty {
            var claimedByOthers: [Video] = []
            var untried = pending[...]
            func advance(_ count: Int) {
                show()
                finished += count
                if isShown { observer.advance(stage, done: finished) }
            }
            /// Claims the next videos with something to do; nil after the last.
            func next() throws -> [(video: Video, task: Task)]? {
                while !untried.isEmpty {
                    try interruption.check()
                    let group = untried.prefix(max(try together(untried), 1))
                    untried = untried.dropFirst(group.count)
                    let granted = try claim(group, adding: &claimedByOthers, &waiting)
                    let jobs = try releasing(granted) {
                        try granted.compactMap { video in try remaining(video).map { (video, $0) } }
                    }
                    // A video with nothing left to do is released at once, and counts as finished.
                    let neededClaims = Set(jobs.map { video, _ in video.claim })
                    for video in granted where !neededClaims.contains(video.claim) {
                        store.release(video: video.claim)
                    }
                    advance(granted.count - jobs.count)
                    if !jobs.isEmpty { return jobs }
                }
                return nil
            }
            try inLanes(lanes, next: next) { [self] jobs in
                try releasing(jobs.map(\.video)) { try attempt(jobs) }
                lock.withLock {
                    if stage == .score {
                        let now = uptime()
                        let time = scoringClock.add(
                            videos: jobs.count, seconds: now - lastFinish,
                            unscored: total - finished - jobs.count,
                            overlapsGeneration: pinned != nil)
                        lastFinish = now
                        (observer as? any NoteObserver)?.receive(time)
                    }
                    advance(jobs.count)
                }
            }
            guard waits else { return claimedByOthers }
            let areAllStillHeld = claimedByOthers.count == pending.count
            if areAllStillHeld {
                tell { waiting.announce(at: uptime(), $0) }
                Thread.sleep(forTimeInterval: 0.2)
            } else {
                waiting = Waiting(since: uptime())
            }
            pending = claimedByOthers
        }
        return []
    }

    /// Claims the videos of a group, and returns those that this process has got. The others are added to `claimedByOthers`.
    private func claim<Video: Claimable>(
        _ group: ArraySlice<Video>, adding claimedByOthers: inout [Video], _ waiting: inout Waiting
    ) throws -> [Video] {
        var granted: [Video] = []
        for var video in group {
            switch store.claim(video: video.claim) {
            case .granted:
                // Other processes may have worked on it since it was listed.
                try video.refresh(from: store)
                granted.append(video)
            case .held(let process):
                claimedByOthers.append(video)
                waiting.holders[video.claim] = process
            }
        }
        return granted
    }

    /// Gives up the claims on `videos` if `body` fails.
    private func releasing<Result>(_ videos: [some Claimable], _ body: () throws -> Result) throws -> Result {
        do {
            return try body()
        } catch {
            for video in videos { store.release(video: video.claim) }
            throw error
        }
    }

    /// Works on `count` jobs in parallel, each with its share of the threads. After a failure the others finish what they have
    /// begun.
    ///
    /// - Parameter next: hands out the jobs, nil after the last. Called by one thread at a time.
    private func inLanes<Job>(
        _ count: Int, next: @escaping () throws -> Job?, _ body: @escaping (Job) throws -> Void
    ) throws {
        var hasFailed = false
        let lane = Lane { [lock] in
            do {
                while let job = try lock.withLock({ try hasFailed ? nil : next() }) { try body(job) }
            } catch {
                lock.withLock { hasFailed = true }
                throw error
            }
        }
        let digests = FileDigests.current
        _ = try Parallel.map(count, lanes: count) { _ in
            try FileDigests.$current.withValue(digests, operation: lane.body)
        }
    }

    /// The body of one lane. The state that lanes share is guarded by `lock`.
    private struct Lane: @unchecked Sendable { let body: () throws -> Void }
}

/// Tracks the wait for other processes that have claimed all remaining videos.
private struct Waiting {
    var since: Double
    /// The process that holds each video's claim.
    var holders: [Int64: WorkingProcess] = [:]
    private var announced = ""

    init(since: Double) { self.since = since }

    /// Says after a few seconds whom this process waits for, and again when that changes.
    mutating func announce(at now: Double, _ observer: any RunObserver) {
        defer { holders = [:] }
        let names = Set(holders.values.map(\.description)).sorted().joined(separator: "; ")
        guard now - since > 3, !names.isEmpty, names != announced else { return }
        announced = names
        observer.note("waiting for \(names)")
    }
}
