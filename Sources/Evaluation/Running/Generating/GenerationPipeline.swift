import Dispatch
import Generators
import Metrics
import Planning
import Store
import StoredWork
import Tensor

/// Generates, stores and scores the missing videos of a run, so that the generator waits as little as possible.
///
///     custom models (WorkerFeeder) ─┐
///                                   ├─► encoding and storing (VideoIntake) ─► scoring (the calling thread)
///     this process (VideoMaker) ────┘
///
/// The stages run at the same time, except where they need the same device and it has no room for both. Then they take turns:
/// a round of a few samples is generated, then scored, and so on; see `GenerationRounds`. To `rest` a model or metric means to
/// free its memory. The workers are the processes of custom models. A bundled model is a built-in one, which runs in this
/// process.
///
/// Several processes may work on one run. Each claims a video in the database before it works on it, and skips the videos that
/// others hold until it has nothing else to do.
package final class GenerationPipeline {
    private let intake: VideoIntake
    private let maker: VideoMaker
    private let images: InputImages
    private let scorer: VideoScorer
    private let logs: String
    /// The schedule of rounds. It keeps its round size from one call of `complete` to the next.
    private var rounds: GenerationRounds?

    // The state of one call of `complete`.
    /// The videos to generate, by their database id. Two variants may share one video.
    private var addresses: [Int64: [VideoAddress]] = [:]
    /// Videos that exist and may lack scores.
    private var unscored: Set<VideoAddress> = []
    /// Videos that other processes hold are left for the end, so that nobody waits while there is other work.
    private var claimedByOthers: [RunVideo] = []
    /// Stores interim values of the distribution metrics while videos are generated.
    private var sets: PreliminarySets?

    private var run: RecordedRun { intake.run }
    private var share: SharedWork { intake.share }
    private var resolved: ResolvedPlan { run.resolved }

    package init(_ intake: VideoIntake, scorer: VideoScorer, decoder: GuardedDecoder, logs: String) {
        self.intake = intake
        self.scorer = scorer
        self.logs = logs
        maker = VideoMaker(intake, decoder: decoder, logs: logs)
        images = InputImages(run: intake.run, decoder: decoder)
    }

    /// Frees the memory of the generator in this process.
    package func rest() { maker.rest() }

    /// Generates and scores `missing`, and scores `existing`. Whatever ends it, the generated videos are stored first.
    package func complete(_ missing: [RunVideo], existing: [RunVideo], references: ReferenceReader) throws {
        addresses = Dictionary(grouping: missing, by: \.id).mapValues { $0.map(VideoAddress.init) }
        unscored = Set(existing.map(VideoAddress.init))
        claimedByOthers = []
        sets = PreliminarySets(run, against: references, share)
        intake.background.attempt {
            try generateAndScore(missing.uniqued(by: \.id))
            try finishHeldVideos()
        }
        intake.queue.waitForEarlierJobs()
        try intake.background.finish()
    }

    /// Chooses among three schedules, by which stages can run at the same time. `feeder` is nil without videos of custom models.
    private func generateAndScore(_ videos: [RunVideo]) throws {
        let feeder = feeder(for: videos)
        let hasBundledModel = videos.contains { resolved.sources[$0.variantIndex].isBundledModel }
        if let feeder, !hasBundledModel, !freesGPUForScoring {
            // Custom models generate in their own processes, while this one scores.
            _ = feeder.beginTurn(through: videos, endsWorkers: false)
            makeRoom(forBundledModel: false)
            try whileGenerating(feeder.work) { try takeTurns(videos.filter { !isCustom($0) }, feeder: nil) }
        } else if feeder == nil, usesGPU, !resolved.scoringMayNeedGPU || hasBundledModel && hasRoomForBoth {
            // A built-in model generates on the GPU, while the CPU or the same GPU scores.
            if hasBundledModel { makeRoom(forBundledModel: true) }
            var heldByOthers: [RunVideo] = []
            try whileGenerating { [self] in
                try forEachRound(of: videos) { round, _ in
                    heldByOthers += try maker.make(Array(round.joined()), waits: false)
                }
            }
            claimedByOthers += heldByOthers
        } else {
            // Generating and scoring compete for one device.
            try takeTurns(videos, feeder: feeder)
        }
        claimedByOthers += feeder?.heldByOthers ?? []
        try scoreStored()
    }

    private func feeder(for videos: [RunVideo]) -> WorkerFeeder? {
        WorkerFeeder(
            GenerationRounds.order(of: videos, category: category), intake, images: images, logs: logs)
    }

    private func isCustom(_ video: RunVideo) -> Bool { resolved.sources[video.variantIndex].custom != nil }

    private func category(of sample: String) -> String { run.inputs.sampleRecord(sample).category }
}

// MARK: - Who needs the GPU

extension ResolvedPlan {
    /// Whether scoring may use the GPU. That is assumed for any custom metric.
    fileprivate var scoringMayNeedGPU: Bool {
        (Compute.current.device != .cpu && hasNetworks) || !customMetrics.isEmpty
    }

    /// Whether the processes of custom models have to end before anything is scored.
    package var freesGPUForScoring: Bool {
        scoringMayNeedGPU && customModels.contains(where: \.processes.freesGPU)
    }
}

extension GenerationPipeline {
    private var usesGPU: Bool { Compute.current.device != .cpu }

    private var freesGPUForScoring: Bool { resolved.freesGPUForScoring }

    /// With this much free, a built-in model's largest automatic batch and the networks of metrics fit on a GPU together.
    private static let bytesForBoth = 64 << 30

    /// Whether videos can be scored on the GPU while a built-in model generates there. Nothing is loaded again between rounds
    /// then, and the GPU does not wait while videos are encoded and decoded. The needs of a custom metric are unknown.
    private var hasRoomForBoth: Bool {
        guard resolved.customMetrics.isEmpty, let free = Compute.current.device.runner?.freeMemory else {
            return false
        }
        return free >= Self.bytesForBoth
    }

    /// Unloads other networks before a model generates, so that it has the memory to itself and its measured peak does not
    /// depend on the round.
    private func makeRoom(forBundledModel isBundled: Bool) {
        resolved.features.unload()
        let needsGPUOfCustomMetrics = isBundled ? usesGPU : freesGPUForScoring
        if needsGPUOfCustomMetrics {
            for customMetric in resolved.customMetrics { customMetric.rest() }
        }
        if !isBundled {
            if usesGPU || freesGPUForScoring { maker.rest() }
        } else if usesGPU {
            endWorkers()
        }
    }

    /// Smaller networks fit into the working memory that a full-size model leaves idle, so it need not be loaded again for them.
    private static let largeNetworkBytes = 1 << 30

    /// Unloads the generator before large networks score on a CPU. Loading it again takes seconds, whereas keeping it would add
    /// gigabytes.
    private func makeRoomForScoring() {
        guard !usesGPU else { return }
        let features = resolved.applicableMetrics.flatMap(\.descriptor.allFeatures)
        if resolved.features.memory(of: features) > Self.largeNetworkBytes { maker.rest() }
    }

    /// Ends the processes of all custom models. They share one pool, so `rest` on any of them is enough.
    private func endWorkers() { resolved.customModels.first?.rest() }
}

// MARK: - At the same time

extension GenerationPipeline {
    /// Runs `generate` on another thread. This one runs `meanwhile`, then scores the videos as they are stored.
    ///
    /// - Parameter scores: false to only wait.
    private func whileGenerating(
        scores: Bool = true, _ generate: @escaping () throws -> Void, meanwhile: () throws -> Void = {}
    ) throws {
        let videos = try run.videos().filter { !run.isImported($0) }
        share.pin(.generate, total: videos.count, done: videos.count { $0.status == .finished })
        let generating = DispatchGroup()
        intake.background.start(in: generating) { [intake] in
            intake.background.attempt(generate)
            intake.queue.waitForEarlierJobs()
            intake.share.unpin()
        }
        intake.background.attempt {
            try meanwhile()
            // Each pass reads the state of the whole run. The pause keeps that at a few percent of one core.
            let pause = DispatchTimeInterval.milliseconds(max(250, 2 * videos.count))
            var nextPass = DispatchTime.now()
            while generating.wait(timeout: .now() + 0.1) == .timedOut {
                try intake.check()
                guard scores, DispatchTime.now() >= nextPass, try scoreStored() else { continue }
                try sets?.saveIfDue()
                nextPass = .now() + pause
            }
        }
        generating.wait()
        try intake.check()
    }

    /// Scores the videos that were stored since the last call. Returns whether there were any.
    @discardableResult
    private func scoreStored(waits: Bool = false) throws -> Bool {
        try intake.background.check()
        let wanted = unscored.union(intake.takeSettled().flatMap { addresses[$0] ?? [] })
        guard !wanted.isEmpty else { return false }
        unscored = []
        makeRoomForScoring()
        claimedByOthers += try scorer.scoreMissing(where: { wanted.contains(VideoAddress($0)) }, waits: waits)
        return true
    }
}

// MARK: - In turns

extension GenerationPipeline {
    /// - Parameter body: gets the videos of each variant, and whether the round is the last.
    private func forEachRound(of videos: [RunVideo], _ body: ([[RunVideo]], _ isLast: Bool) throws -> Void)
        throws
    {
        guard let first = videos.first else { return }
        var rounds =
            try self.rounds
            ?? GenerationRounds(
                [], category: category,
                referenceVariantIndex: resolved.plan.variants.firstIndex { $0.kind == .reference },
                batch: maker.batchSize(of: first.variantIndex))
        defer { self.rounds = rounds }
        rounds.restart(with: videos, category: category)
        while let round = rounds.next() {
            let begin = share.uptime()
            try body(round, rounds.isFinished)
            rounds.finish(round, seconds: share.uptime() - begin)
        }
    }

    /// Generates round by round, and scores each variant's share of a round right away.
    private func takeTurns(_ runVideos: [RunVideo], feeder: WorkerFeeder?) throws {
        guard !runVideos.isEmpty else { return }
        try scoreStored()
        try forEachRound(of: runVideos) { round, isLast in
            let custom = round.joined().filter(isCustom)
            let parts = GenerationRounds.parts(of: round.filter { !isCustom($0[0]) })
            for (index, videos) in parts.enumerated() {
                try makeInThisProcess(videos, waits: false)
                // On a GPU, scoring need not wait for the encoding of the last batch.
                if usesGPU { try scoreStored() }
                intake.queue.waitForEarlierJobs()
                try scoreStored()
                if !isLast || index < parts.count - 1 { try sets?.saveIfDue() }
            }
            guard let feeder, try giveTurn(to: feeder, through: custom) else { return }
            try scoreStored()
            if !isLast { try sets?.saveIfDue() }
        }
    }

    private func makeInThisProcess(_ videos: [RunVideo], waits: Bool) throws {
        if videos.contains(where: { resolved.sources[$0.variantIndex].isBundledModel }) {
            makeRoom(forBundledModel: true)
        }
        claimedByOthers += try maker.make(videos, waits: waits)
    }

    /// Has the workers generate at least `videos`. Returns false if they have done so before.
    private func giveTurn(to feeder: WorkerFeeder, through videos: [RunVideo]) throws -> Bool {
        let sharesGPU = usesGPU && resolved.sources.contains(where: \.isBundledModel)
        guard feeder.beginTurn(through: videos, endsWorkers: freesGPUForScoring || sharesGPU) else {
            return false
        }
        makeRoom(forBundledModel: false)
        try whileGenerating(scores: !freesGPUForScoring, feeder.work)
        if freesGPUForScoring { endWorkers() }
        return true
    }

    /// Waits for the videos that other processes hold, and does what these leave undone.
    private func finishHeldVideos() throws {
        guard !claimedByOthers.isEmpty else { return }
        let wanted = Set(claimedByOthers.map(VideoAddress.init))
        let toGenerate = wanted.intersection(addresses.values.joined())
        let missing = try intake.missing().filter { toGenerate.contains(VideoAddress($0)) }
        try makeInThisProcess(missing.filter { !isCustom($0) }, waits: true)
        let custom = missing.filter(isCustom)
        if !custom.isEmpty { try generateOnceClaimed(custom) }
        intake.queue.waitForEarlierJobs()
        unscored.formUnion(wanted)
        try scoreStored(waits: true)
    }

    /// Waits until other processes release these videos of custom models, and generates those that are still missing then.
    private func generateOnceClaimed(_ custom: [RunVideo]) throws {
        // `remaining` returns nil for a video that needs no more work. There is nothing else to pass on, hence the empty tuple.
        _ = try share.work(
            .generate, custom, done: addresses.count - custom.count, total: addresses.count, waits: true,
            together: { $0.count }, remaining: { [intake] in try intake.needs($0) ? () : nil },
            attempt: { [self] claimed in
                // The feeder's claims are granted, because this process has them already.
                let videos = claimed.map(\.video)
                guard let feeder = feeder(for: videos), feeder.beginTurn(through: videos, endsWorkers: false)
                else { return }
                makeRoom(forBundledModel: false)
                feeder.work()
                intake.queue.waitForEarlierJobs()
                try intake.check()
            })
        if freesGPUForScoring { endWorkers() }
    }
}
