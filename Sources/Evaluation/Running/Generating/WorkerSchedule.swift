import Store
import Workers

/// Decides which videos each worker process of the custom models generates next. Results do not depend on the schedule.
///
/// Ideally all variants advance together, sample by sample, so that an interrupted run can compare them. But switching to
/// another checkpoint or script costs loading time. Variants that one loaded process can generate therefore share a queue, and
/// count as one `Model`. A worker stays with its queue until the loading has paid off, and then moves to the unattended queue
/// that is furthest behind.
///
/// A video's position is the rank of its sample and seed in the common order. A turn is a period in which the workers may
/// generate; it ends at a given position.
package struct WorkerSchedule<Model: Hashable> {
    private struct Video {
        /// The position of its sample and seed in the order.
        var position: Int
        var video: RunVideo
    }

    private struct VariantQueue {
        var variantIndex: Int
        var videos: ArraySlice<Video> = []
        var batch: Int

        var position: Int { videos.first?.position ?? .max }
    }

    /// The videos that one loaded model can generate.
    private struct Queue {
        var model: Model
        var variants: [VariantQueue] = []
        var workers: Set<Int> = []
        /// The times of loading and generating that one of its workers last reported.
        var usage: WorkerPool.Usage?

        var position: Int { variants.map(\.position).min() ?? .max }
        var count: Int { variants.reduce(0) { $0 + $1.videos.count } }
        var videosPerWorker: Double { Double(count) / Double(max(workers.count, 1)) }
    }

    private var queues: [Queue] = []
    private var positions: [Int64: Int] = [:]
    /// The variant that each busy worker was last given.
    private var lastVariants: [Int: Int] = [:]
    /// Workers pause once all videos before this position are handed out.
    private var endOfTurn = Int.max
    private var endsWorkers = false

    /// A worker keeps a model until it has generated for this many times its loading time. That keeps loading at 4 % of the
    /// time, and below 5 % with ending the previous process.
    private static var payOffFactor: Double { 24 }

    /// - Parameters:
    ///   - order: the videos of each sample and seed.
    ///   - variant: returns, for a variant's index, the model that a worker has to load and the batch size.
    package init(_ order: [[RunVideo]], variant: (Int) -> (model: Model, batch: Int)) {
        let videos = order.enumerated().flatMap { position, runVideos in
            runVideos.map { Video(position: position, video: $0) }
        }
        for video in videos { positions[video.video.id] = video.position }
        let allVariants = videos.grouped(by: \.video.variantIndex).sorted {
            $0[0].video.variantIndex < $1[0].video.variantIndex
        }
        let variants = allVariants.map { videos in
            let variantIndex = videos[0].video.variantIndex
            return VariantQueue(
                variantIndex: variantIndex, videos: videos[...], batch: variant(variantIndex).batch)
        }
        divide(variants) { variant($0).model }
    }

    /// Divides the remaining videos anew, after a worker has shown that some variants cannot share a process.
    ///
    /// - Parameter model: returns the model for a variant's index.
    package mutating func regroup(model: (Int) -> Model) {
        divide(queues.flatMap(\.variants), model: model)
        for (worker, variantIndex) in lastVariants {
            guard let index = queues.firstIndex(where: { $0.model == model(variantIndex) }) else { continue }
            queues[index].workers.insert(worker)
        }
    }

    private mutating func divide(_ variants: [VariantQueue], model: (Int) -> Model) {
        queues = variants.grouped { model($0.variantIndex) }.map {
            Queue(model: model($0[0].variantIndex), variants: $0)
        }
    }

    /// Begins a turn of the workers.
    ///
    /// - Parameters:
    ///   - videos: the turn lasts at least until these are handed out.
    ///   - endsWorkers: whether the workers are ended afterwards. Then it also lasts until loading has paid off.
    ///   - loaded: what each worker has in memory.
    package mutating func beginTurn(through videos: [RunVideo], endsWorkers: Bool, loaded: [Model?]) {
        endOfTurn = videos.compactMap { positions[$0.id] }.max().map { $0 + 1 } ?? 0
        self.endsWorkers = endsWorkers
        for index in queues.indices {
            queues[index].workers = Set(loaded.indices.filter { loaded[$0] == queues[index].model })
        }
    }

    package var isTurnOver: Bool { queues.allSatisfy { $0.position >= endOfTurn } }

    /// Videos of one variant for a worker; nil if it has nothing more to do in this turn.
    ///
    /// - Parameter usage: of the worker's present process.
    package mutating func next(for worker: Int, usage: WorkerPool.Usage) -> [RunVideo]? {
        let current = queues.firstIndex { $0.workers.contains(worker) }
        if let current, usage.secondsPerVideo != nil { queues[current].usage = usage }
        let chosen = choose(after: current, usage)
        if let current { queues[current].workers.remove(worker) }
        lastVariants[worker] = nil
        guard let chosen else { return nil }
        queues[chosen].workers.insert(worker)

        let position = queues[chosen].position
        guard let index = queues[chosen].variants.firstIndex(where: { $0.position == position }) else {
            return nil
        }
        let variant = queues[chosen].variants[index]
        let batch = variant.videos.prefix(variant.batch)
        lastVariants[worker] = variant.variantIndex
        queues[chosen].variants[index].videos = variant.videos.dropFirst(batch.count)
        return batch.map(\.video)
    }

    /// The videos that a worker and those with the same model will probably get next.
    func upcoming(for worker: Int) -> [RunVideo] {
        guard let queue = queues.first(where: { $0.workers.contains(worker) }),
            let nextVariant = queue.variants.min(by: { $0.position < $1.position })
        else { return [] }
        return nextVariant.videos.prefix(queue.workers.count * nextVariant.batch + 1).map(\.video)
    }

    private func choose(after current: Int?, _ usage: WorkerPool.Usage) -> Int? {
        let unfinished = queues.indices.filter { queues[$0].count > 0 }
        let furthestBehind = unfinished.filter { queues[$0].workers.isEmpty }.min {
            queues[$0].position < queues[$1].position
        }
        guard let current, queues[current].count > 0 else {
            if isTurnOver { return nil }
            return furthestBehind ?? queueToJoin(among: unfinished, usage)
        }
        let mayLeave = mayLeave(queues[current], usage)
        if isTurnOver {
            // A worker that is about to be ended first goes on until its loading has paid off.
            let continues = endsWorkers && !mayLeave
            return continues ? current : nil
        }
        if mayLeave, let furthestBehind, queues[furthestBehind].position < queues[current].position {
            return furthestBehind
        }
        return current
    }

    /// Whether loading has paid off, and enough videos remain for it to pay off once more.
    private func mayLeave(_ queue: Queue, _ usage: WorkerPool.Usage) -> Bool {
        guard let secondsPerVideo = usage.secondsPerVideo else { return false }
        let needed = Self.payOffFactor * usage.loading
        return usage.generating >= needed && queue.videosPerWorker * secondsPerVideo >= needed
    }

    /// The model with the most work left, if its workers would not finish before another one has loaded it.
    private func queueToJoin(among unfinished: [Int], _ ownUsage: WorkerPool.Usage) -> Int? {
        let worthJoining = unfinished.filter { index in
            let usage = queues[index].usage ?? ownUsage
            guard let secondsPerVideo = usage.secondsPerVideo else { return true }
            return queues[index].videosPerWorker * secondsPerVideo > usage.loading
        }
        return worthJoining.max { queues[$0].videosPerWorker < queues[$1].videosPerWorker }
    }
}
