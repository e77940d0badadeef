import Benchmarks
import Dispatch
import Generators
import Hashing
import Planning
import Store
import StoredWork
import Synchronization
import Workers

/// Keeps the workers of custom models busy. A worker is a process that runs the user's script, and its slot is its index.
///
/// Each worker has a thread here, which asks the `WorkerSchedule` for videos, claims them in the database so that no other
/// process generates them, sends the requests, and passes the results to the `VideoIntake`. A turn is a period in which the
/// workers may generate: the whole run, or one round if they share the GPU with other work.
final class WorkerFeeder {
    private let intake: VideoIntake
    private let images: InputImages
    private let logs: String
    /// The custom model of each variant, by its index.
    private let generators: [Int: ExternalGenerator]
    private let pool: WorkerPool
    private let workers: Int
    private let schedule: Mutex<WorkerSchedule<Worker.Model>>
    private let claimedByOthers = Mutex<[RunVideo]>([])

    private var run: RecordedRun { intake.run }

    /// Returns nil if none of the videos belongs to a custom model.
    ///
    /// - Parameter order: the videos of each sample and seed.
    init?(_ order: [[RunVideo]], _ intake: VideoIntake, images: InputImages, logs: String) {
        let sources = intake.run.resolved.sources
        let order = order.map { $0.filter { sources[$0.variantIndex].custom != nil } }
        var generators: [Int: ExternalGenerator] = [:]
        for video in order.joined() { generators[video.variantIndex] = sources[video.variantIndex].custom }
        // All custom models of a run have the same processes.
        guard let anyGenerator = generators.values.first else { return nil }
        self.intake = intake
        self.images = images
        self.logs = logs
        self.generators = generators
        pool = anyGenerator.pool
        workers = anyGenerator.processes.count
        schedule = Mutex(
            WorkerSchedule(order) { [generators] variantIndex in
                let generator = generators[variantIndex] ?? anyGenerator
                return (generator.model, generator.batchSize)
            })
    }

    /// The videos that other processes had claimed when their turn came.
    var heldByOthers: [RunVideo] { claimedByOthers.withLock { $0 } }

    /// Plans a turn that lasts at least until `videos` are generated. Returns false if earlier turns have done them.
    func beginTurn(through videos: [RunVideo], endsWorkers: Bool) -> Bool {
        let loaded = (0..<workers).map(pool.model)
        return schedule.withLock { schedule in
            schedule.beginTurn(through: videos, endsWorkers: endsWorkers, loaded: loaded)
            return !schedule.isTurnOver
        }
    }

    /// Returns when the workers have delivered the videos of the turn. Errors go to the intake's background work.
    func work() {
        let threads = DispatchGroup()
        for slot in 0..<workers {
            intake.background.start(in: threads) { [self] in try feed(slot) }
        }
        threads.wait()
    }

    private func feed(_ slot: Int) throws {
        while true {
            // Workers often answer at the same moment, so each may have two batches in the queue. These are on the disk.
            intake.queue.waitForRoom(backlog: 2 * (generators.values.map(\.videosAtOnce).max() ?? 1))
            try intake.check()
            let usage = pool.usage(of: slot)
            guard let videos = schedule.withLock({ $0.next(for: slot, usage: usage) }),
                let generator = generators[videos[0].variantIndex]
            else { return }
            let model = generator.model
            try generate(videos, with: generator, in: slot)
            if generator.model != model {
                let models = generators.mapValues(\.model)
                schedule.withLock { schedule in schedule.regroup { models[$0] ?? model } }
            }
        }
    }

    private struct Job {
        var video: RunVideo
        var path: String
        var order: ExternalGenerator.Order
    }

    private func generate(_ videos: [RunVideo], with generator: ExternalGenerator, in slot: Int) throws {
        // The claims that this thread still has to give up if it fails. The others have passed to the intake.
        var claimed: Set<Int64> = []
        defer { for video in claimed { run.store.release(video: video) } }
        var jobs: [Job] = []
        for var video in videos {
            guard run.store.claim(video: video.id) == .granted else {
                claimedByOthers.withLock { [video] in $0.append(video) }
                continue
            }
            claimed.insert(video.id)
            // Other processes may have worked on it since it was listed.
            try video.refresh(from: run.store)
            guard try intake.needs(video) else {
                run.store.release(video: video.id)
                claimed.remove(video.id)
                continue
            }
            if let job = try job(for: video, generator) {
                jobs.append(job)
            } else {
                claimed.remove(video.id)
            }
        }
        guard !jobs.isEmpty else { return }

        images.prepare(schedule.withLock { $0.upcoming(for: slot) }, in: intake.background)
        try RunnerError.makeFolder(logs)
        let results = try generator.deliver(
            jobs.map(\.order), in: slot, folder: intake.files.videoRoot,
            log: VideoFolder.log(of: generator, in: logs), check: intake.check)
        // Videos come first, because a failure may end the run.
        for case (let job, .success(let delivered)) in zip(jobs, results) {
            claimed.remove(job.video.id)
            store(delivered, of: job.video, at: job.path, generator)
        }
        for case (let job, .failure(let error)) in zip(jobs, results) {
            try intake.generatorFailed(on: job.video, error)
        }
    }

    /// Prepares the request for a video. Returns nil if none is needed, because an earlier command has left the video or its
    /// input image cannot be read.
    private func job(for video: RunVideo, _ generator: ExternalGenerator) throws -> Job? {
        do {
            let path = try intake.files.path(of: video)
            let folder = intake.files.deliveryFolder(for: path)
            if let delivered = generator.delivery(leftIn: folder) {
                store(delivered, of: video, at: path, generator)
                return nil
            }
            let order = ExternalGenerator.Order(
                sample: video.sample, image: try images.png(of: video),
                prompt: run.sample(video).sample.prompt ?? "",
                negativePrompt: run.resolved.sources[video.variantIndex].negativePrompt,
                seed: SampleSeed.derive(planSeed: video.planSeed, sampleID: video.sample), destination: folder
            )
            return Job(video: video, path: path, order: order)
        } catch {
            try intake.fail(video, error)
            return nil
        }
    }

    private func store(
        _ delivered: DeliveredVideo, of runVideo: RunVideo, at path: String, _ generator: ExternalGenerator
    ) {
        intake.storeLater(runVideo) { [files = intake.files, images] in
            var video = try generator.read(delivered)
            try files.run.store.save(generator.code)
            for assumption in video.assumptions { files.share.tellOnce(.warning(assumption.warning)) }
            video.seconds[ExternalGenerator.id] = delivered.times.generating
            let traits = images.traits(of: video, runVideo)
            try files.keep(
                video, of: runVideo, at: path, times: delivered.times, peakMemory: nil, traits: traits)
        } cleanUp: {
            delivered.remove()
        }
    }
}
