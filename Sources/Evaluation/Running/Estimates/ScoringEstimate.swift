import Benchmarks
import Files
import Foundation
import Hashing
import Media
import Metrics
import Planning
import Store
import StoredWork
import Tensor

/// Estimates the time of the missing scores, from the networks, the decoding and the distribution metrics.
struct ScoringEstimate {
    private let resolved: ResolvedPlan
    private let store: Store?
    /// The number of videos that lack scores.
    private let unscored: Double
    /// The metrics that some sample can have.
    private let metrics: [any Metric]
    /// Features of the prompts and input images that the missing scores need.
    private let inputFeatures: [FeatureKey]
    private var scored: Workload
    /// Reference videos and real clips, which may be far larger.
    private var real: Workload?

    /// The length of a typical video.
    var frames: Int { scored.frames }

    /// - Parameters:
    ///   - open: how many videos lack a value, by metric.
    ///   - others: stores whose features a new one would take over.
    ///   - jobs: how many videos the user wants scored at once.
    init(_ resolved: ResolvedPlan, unscored open: [String: Int], store: Store?, others: [Store], jobs: Int?)
        throws
    {
        (self.resolved, self.store, unscored) = (resolved, store, Double(open.values.max() ?? 0))
        metrics = resolved.applicableMetrics
        let unfinished = metrics.map(\.descriptor).filter { open[$0.id] != nil }
        inputFeatures = unfinished.flatMap { $0.promptFeatures + $0.imageFeatures }
        let caches = ([store].compactMap(\.self) + others).map { FeatureCache($0, resolved.plan) }
        let settings = resolved.plan.testSet.settings
        let made = VideoMetadata(
            width: settings.width, height: settings.height, frames: settings.frames,
            framesPerSecond: settings.framesPerSecond)
        let files = resolved.files.map { Workload.File($0.file, $0.sha256) }
        scored = try Workload(files, like: made, looks: !resolved.makesVideos, store)
        let all = metrics.map(\.descriptor).frameFeatures
        let (keys, paired) = (all.filter { !$0.isPaired }, all.filter(\.isPaired))
        try scored.count(keys, caches)
        scored.lanes = resolved.lanes(jobs)
        // Videos that are yet to be made have no content to look features up by, and pairs are not looked up.
        let videos = Double(resolved.plan.videoCount)
        let unmade = resolved.makesVideos ? 1 - Double(files.count) / videos : 0
        for key in all.uniqued(by: \.extractor) {
            let readers = Self.readers(of: key.extractor, among: metrics)
            let share = resolved.share(of: readers)
            let lacking = min(
                share * videos, Double(readers.compactMap { open[$0.descriptor.id] }.max() ?? 0))
            scored.videos[key.extractor] =
                key.isPaired ? lacking : scored.videos[key.extractor, default: 0] * share + lacking * unmade
        }
        scored.decoded = max(scored.decoded, scored.videos.values.max() ?? 0)
        let compared = metrics.map(\.descriptor).filter { $0.inputs.contains(.referenceSet) }.frameFeatures
        guard case .videos(let referenceVideos) = resolved.reference, !(compared + paired).isEmpty
        else { return }
        let references = referenceVideos.compactMap { video in
            // The videos of a dataset that is not here yet will be read, too.
            let content = resolved.testSet is DatasetOutline ? video.path : try? FileHash.of(video.path)
            return content.map { Workload.File(video.path, $0, under: video.clip) }
        }
        var real = try Workload(
            references, like: made, looks: references.allSatisfy { $0.clip == nil }, store)
        try real.count(compared, caches)
        real.lanes = scored.lanes
        // Real clips are read beside their videos, and as far as those go.
        let pairs = paired.compactMap { scored.videos[$0.extractor] }.max() ?? 0
        real.decoded += pairs * min(1, Double(scored.frames) / Double(real.frames))
        self.real = real
    }

    private static func readers(of network: String, among metrics: [any Metric]) -> [any Metric] {
        metrics.filter { $0.descriptor.features.contains { $0.extractor == network } }
    }

    private var workloads: [Workload] { [scored, real].compactMap(\.self) }

    /// Bytes of the networks that will be loaded. They stay in memory together.
    var networkMemory: Int {
        let ofFrames = metrics.map(\.descriptor).frameFeatures.filter { key in
            workloads.contains { $0.videos[key.extractor, default: 0] > 0 }
        }
        return resolved.features.memory(of: ofFrames + inputFeatures)
    }

    /// Seconds of every network with its loading, slowest first.
    ///
    /// Where the store has timed a network, its mean counts; else the operations that the size of the frames asks for.
    func networks(on machine: MachineSpeed) throws -> [PlanEstimate.NetworkCost] {
        let all = metrics.map(\.descriptor).frameFeatures
        let plans = try store?.runs().compactMap { try? $0.decodedPlan() } ?? []
        let means = try store?.meanSeconds(ofStages: "extract.") ?? [:]
        return try all.map(\.extractor).uniqued().map { network in
            let keys = all.filter { $0.extractor == network }
            let readers = Self.readers(of: network, among: metrics)
            let measured = means["extract.\(network)"].flatMap { perVideo($0, of: network, keys, in: plans) }
            var (fewer, further) = (0.0, 0.0)
            var seconds = try workloads.reduce(0.0) { seconds, workload in
                let videos = workload.videos[network, default: 0]
                if workload.form == scored.form, let mean = measured {
                    return seconds + videos * mean
                }
                let operations = resolved.features.operations(of: keys, in: workload.form)
                var compute = resolved.features.precision(of: network).compute(in: Compute.current.scoring)
                compute.releasesFloatWeights = false
                if !operations.isWide { compute.tier = min(compute.tier, .avx2) }
                let onCPU = compute.device == .cpu ? 0 : min(operations.onCPU, operations.count)
                let usual =
                    try machine.seconds(for: videos * (operations.count - onCPU), compute)
                    + machine.seconds(for: videos * onCPU, compute.onCPU)
                fewer += (1 - operations.spread.lowerBound) * usual
                further += (operations.spread.upperBound - 1) * usual
                return seconds + usual
            }
            if seconds > 0 {
                seconds += Double(resolved.features.memory(of: keys)) / Self.loadedBytesPerSecond
            }
            return .init(
                network: network, seconds: seconds, fewerSeconds: fewer > 0 ? fewer : nil,
                furtherSeconds: further > 0 ? further : nil, metrics: readers.map(\.descriptor.id))
        }.sorted { ($0.seconds, $1.network) > ($1.seconds, $0.network) }
    }

    /// Returns the seconds that one video adds, from the mean in earlier plans. Returns nil if the network had other work in
    /// any of them.
    private func perVideo(_ mean: Double, of network: String, _ keys: [FeatureKey], in plans: [RunPlan])
        -> Double?
    {
        var videos = 1
        for plan in plans {
            let known = plan.metrics.filter { $0.unavailable == nil }.compactMap { metric in
                metrics.first { $0.descriptor.id == metric.id } ?? (try? MetricRegistry.metric(metric.id))
            }
            let theirs = known.map(\.descriptor).frameFeatures.filter { $0.extractor == network }
            if theirs.isEmpty { continue }
            guard Set(theirs) == Set(keys), plan.scoresAlike(resolved.plan),
                plan.testSet.hash == resolved.plan.testSet.hash
            else { return nil }
            videos = max(videos, plan.videoCount)
        }
        // Videos that are scored side by side share the threads.
        return mean / Double(min(scored.lanes, videos))
    }

    static let loadedBytesPerSecond = 1e9
    /// The seconds to claim a video and commit its scores.
    private static let storingSeconds = 0.003
    /// The seconds to begin a run and write a small report, with a table and a chart for each metric.
    private var reportSeconds: Double { 0.27 + 0.03 * Double(metrics.count) }

    /// Returns the total seconds of scoring, including those of `networks`.
    func seconds(beside networks: [PlanEstimate.NetworkCost], on machine: MachineSpeed) throws -> Double {
        var computing = networks.reduce(0) { $0 + $1.seconds }
        // Values of sets that no new video changes are there already.
        guard unscored > 0 || workloads.contains(where: { $0.decoded > 0 }) else { return computing }
        computing += try machine.seconds(for: setOperations, Compute.current.scoring.onCPU)
        return try workloads.reduce(computing + unscored * Self.storingSeconds + reportSeconds) {
            try $0 + $1.decodingSeconds(beside: computing, store)
        }
    }

    /// Operations for the values of sets with their errors and curves, which are some fifty distances each. They take a
    /// product of the two sets' vectors and an eigenproblem, in 64-bit floats.
    private var setOperations: Double {
        let variantCount = Double(resolved.plan.variants.count)
        let videos = Double(resolved.plan.videoCount) / max(1, variantCount)
        let others = real.map { Double($0.files.count) } ?? videos
        return metrics.map(\.descriptor).filter { $0.inputs.contains(.referenceSet) }.reduce(0) {
            let (frames, width) = $1.takesImages ? ((frames, real?.frames ?? frames), 2048.0) : ((1, 1), 400)
            let (ours, theirs) = (
                min(videos * Double(frames.0), width), min(others * Double(frames.1), width)
            )
            return $0 + 100 * variantCount * (2 * ours * theirs * width + 10 * pow(min(ours, theirs), 3))
        }
    }
}

/// A group of videos that are assumed to have one format, with the amount of work that they need.
private struct Workload {
    struct File {
        let path: String
        /// SHA-256.
        let content: String
        /// Which of its frames are read, and how they are converted; nil for all as they are.
        let clip: ClipSpec?

        init(_ path: String, _ content: String, under clip: ClipSpec? = nil) {
            self.path = path
            self.content = content
            self.clip = clip
        }
    }

    /// The videos that already exist.
    let files: [File]
    /// Their mean size and length.
    private(set) var form: VideoMetadata
    /// How many go through each network, and how many are decoded.
    var videos: [String: Double] = [:]
    var decoded = 0.0
    /// How many may be decoded at once.
    var lanes = 1

    var frames: Int { max(1, form.frames ?? 16) }

    /// A few evenly spaced files. They are spread because videos of one size are often adjacent in the list.
    private var typical: [File] {
        let count = min(files.count, 8)
        return (0..<count).map { files[$0 * files.count / count] }
    }

    /// Finds the mean format of the files, or takes `form`.
    ///
    /// - Parameter looks: whether to measure the files. They are opened only if the database knows none of them.
    init(_ files: [File], like form: VideoMetadata, looks: Bool, _ store: Store?) throws {
        (self.files, self.form) = (files, form)
        guard looks else { return }
        var found = try typical.compactMap { try store?.file(sha256: $0.content).map(VideoMetadata.init) }
        if found.isEmpty {
            let decoder = try store.map { try GuardedDecoder($0) }
            found = typical.compactMap { file in
                Self.tried(file, decoder) { try MediaDecoder().head(of: file.path).properties }
            }.map {
                VideoMetadata(
                    width: $0.width, height: $0.height, frames: $0.expectedFrames,
                    framesPerSecond: $0.frameRate?.value ?? form.framesPerSecond)
            }
        }
        guard !found.isEmpty else { return }
        self.form.width = found.reduce(0) { $0 + $1.width } / found.count
        self.form.height = found.reduce(0) { $0 + $1.height } / found.count
        self.form.framesPerSecond = found[0].framesPerSecond
        let frames = found.compactMap(\.frames)
        if !frames.isEmpty { self.form.frames = frames.reduce(0, +) / frames.count }
    }

    /// Returns the result of `body`, or nil for a file that cannot be read. That error is reported when the file is scored.
    private static func tried<Value>(_ file: File, _ decoder: GuardedDecoder?, _ body: () throws -> Value)
        -> Value?
    {
        guard decoder?.hasKilled(file.content) != true else { return nil }
        return try? decoder?.decode(file.path, content: file.content, body) ?? body()
    }

    /// Adds the files whose features no store has.
    mutating func count(_ keys: [FeatureKey], _ caches: [FeatureCache]) throws {
        let atOnce = 1024
        for start in stride(from: 0, to: keys.isEmpty ? 0 : files.count, by: atOnce) {
            let contents = files[start..<min(start + atOnce, files.count)].map {
                FeatureReader.content($0.content, under: $0.clip)
            }
            var lacking = contents.map { _ in Set(keys) }
            for cache in caches {
                let known = try cache.store.files(sha256: contents)
                let subjects = contents.map {
                    FeatureCache.Subject.frames($0, known[$0].map(VideoMetadata.init) ?? form)
                }
                for (index, keys) in try cache.missing(keys, of: subjects).enumerated() {
                    lacking[index].formIntersection(keys)
                }
            }
            for keys in lacking where !keys.isEmpty {
                for network in Set(keys.map(\.extractor)) { videos[network, default: 0] += 1 }
                decoded += 1
            }
        }
    }

    /// Returns the seconds of decoding. That takes 5 to 100 ns a pixel, depending on codec, CPU and above all bit rate. If the
    /// time matters, the file of median size is decoded as a trial.
    ///
    /// - Parameter computing: seconds of the other work.
    func decodingSeconds(beside computing: Double, _ store: Store?) throws -> Double {
        let sorted = typical.map { (file: $0, size: FileStamp(path: $0.path)?.size ?? 0) }
            .sorted { $0.size < $1.size }
        let middle = sorted.isEmpty ? nil : sorted[sorted.count / 2]
        let area = Double(max(1, form.width * form.height * frames))
        let bytes =
            middle.flatMap { PathKind(at: $0.file.path) == .file ? Double($0.size) / area : nil } ?? 0.1
        // Three bytes a pixel are not compressed.
        let perPixel = 8e-9 + (bytes < 3 ? min(2.5e-7 * bytes, 1e-7) : 0)
        let (pixels, lanes) = (decoded * area, min(lanes, max(1, Int(decoded.rounded(.up)))))
        // The frames of one file wait for each other: further threads add little to the second.
        let rough = perPixel * pixels / Double(max(lanes, min(Compute.current.threads, 2)))
        guard rough > max(1, computing / 20), let file = middle?.file else { return rough }
        let each = Self.tried(file, try store.map { try GuardedDecoder($0) }) {
            try MachineSpeed.secondsPerPixel(decoding: file.path, frames: frames, lanes: lanes)
        }
        return each.map { $0 * pixels } ?? rough
    }
}

extension ResolvedPlan {
    /// The metrics whose inputs some sample has.
    var applicableMetrics: [any Metric] {
        metrics.filter { metric in
            let info = planned(metric)
            return samples.contains { plan.lack(of: info, on: $0) == nil }
        }
    }

    /// The part of the samples that one of the metrics is computed on.
    fileprivate func share(of metrics: [any Metric]) -> Double {
        let infos = metrics.map { planned($0) }
        let computed = samples.count { sample in infos.contains { plan.lack(of: $0, on: sample) == nil } }
        return Double(computed) / Double(max(1, samples.count))
    }
}

extension Compute {
    fileprivate var onCPU: Compute {
        var compute = self
        compute.device = .cpu
        return compute
    }
}
