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
///
/// It counts two workloads: the scored videos and the reference videos. For each, it finds how many videos have to be decoded
/// and how many have to go through each network, because no database has their features.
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
    ///   - unscoredCounts: how many videos lack a value, by metric.
    ///   - others: stores whose features a new one would take over.
    ///   - jobs: how many videos the user wants scored at once.
    init(
        _ resolved: ResolvedPlan, unscored unscoredCounts: [String: Int], store: Store?, others: [Store],
        jobs: Int?
    )
        throws
    {
        self.resolved = resolved
        self.store = store
        unscored = Double(unscoredCounts.values.max() ?? 0)
        metrics = resolved.applicableMetrics
        let unfinished = metrics.map(\.descriptor).filter { unscoredCounts[$0.id] != nil }
        inputFeatures = unfinished.flatMap { $0.promptFeatures + $0.imageFeatures }
        let caches = ([store].compactMap(\.self) + others).map { FeatureCache($0, resolved.plan) }
        let settings = resolved.plan.testSet.settings
        let generatedFormat = VideoMetadata(
            width: settings.width, height: settings.height, frames: settings.frames,
            framesPerSecond: settings.framesPerSecond)
        let files = resolved.files.map { Workload.File($0.file, $0.sha256) }
        scored = try Workload(files, like: generatedFormat, measuresFiles: !resolved.makesVideos, store)
        let all = metrics.map(\.descriptor).frameFeatures
        let keys = all.filter { !$0.isPaired }
        let paired = all.filter(\.isPaired)
        try scored.count(keys, caches)
        scored.lanes = resolved.lanes(jobs)
        // `count` has looked up the features of existing files. For videos that are yet to be generated, and for paired metrics,
        // the numbers of missing scores are used instead.
        let videos = Double(resolved.plan.videoCount)
        let ungeneratedFraction = resolved.makesVideos ? 1 - Double(files.count) / videos : 0
        // An extractor is a network. Its entry in `scored.videos` becomes the number of videos that have to go through it.
        for key in all.uniqued(by: \.extractor) {
            let readers = Self.readers(of: key.extractor, among: metrics)
            let fraction = resolved.fractionOfSamples(scoredBy: readers)
            let lacking = min(
                fraction * videos, Double(readers.compactMap { unscoredCounts[$0.descriptor.id] }.max() ?? 0))
            scored.videos[key.extractor] =
                key.isPaired
                ? lacking
                : scored.videos[key.extractor, default: 0] * fraction + lacking * ungeneratedFraction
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
            references, like: generatedFormat, measuresFiles: references.allSatisfy { $0.clip == nil }, store)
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
            // By how many seconds the videos' content may shorten or lengthen the usual time.
            var fewer = 0.0
            var further = 0.0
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
                let onDevice = videos * (operations.count - onCPU)
                if operations.isSmall, onDevice > 0, compute.device != .cpu { throw MachineSpeed.Unknown() }
                let usual =
                    try machine.seconds(for: onDevice, launches: videos * operations.launches, compute)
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
            let keysOfPlan = known.map(\.descriptor).frameFeatures.filter { $0.extractor == network }
            if keysOfPlan.isEmpty { continue }
            guard Set(keysOfPlan) == Set(keys), plan.scoresAlike(resolved.plan),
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
        let ofNetworks = networks.reduce(0) { $0 + $1.seconds }
        // Values of sets that no new video changes are there already.
        guard unscored > 0 || workloads.contains(where: { $0.decoded > 0 }) else { return ofNetworks }
        let ofSets = try machine.seconds(for: setOperations, Compute.current.scoring.onCPU)
        let decoding = try workloads.reduce(0) {
            try $0 + $1.decodingSeconds(beside: ofNetworks + ofSets, store)
        }
        // A device computes while the CPU decodes the next videos.
        let ofVideos = Compute.current.device == .cpu ? ofNetworks + decoding : max(ofNetworks, decoding)
        return ofVideos + ofSets + unscored * Self.storingSeconds + reportSeconds
    }

    /// Operations for the values of sets with their errors and curves, which are some fifty distances each. They take a
    /// product of the two sets' vectors and an eigenproblem, in 64-bit floats.
    private var setOperations: Double {
        let variantCount = Double(resolved.plan.variants.count)
        let videos = Double(resolved.plan.videoCount) / max(1, variantCount)
        let referenceVideos = real.map { Double($0.files.count) } ?? videos
        let compared = metrics.map(\.descriptor).filter { $0.inputs.contains(.referenceSet) }
        return compared.reduce(0) { total, metric in
            // FID has a vector of 2,048 numbers for each frame, and FVD one of 400 for each video.
            let width: Double = metric.takesImages ? 2048 : 400
            let vectorsPerVideo = metric.takesImages ? frames : 1
            let vectorsPerReference = metric.takesImages ? real?.frames ?? frames : 1
            let rank = min(videos * Double(vectorsPerVideo), width)
            let referenceRank = min(referenceVideos * Double(vectorsPerReference), width)
            // A multiplication and an addition for each term of the matrix product, and roughly 10 n³ for the eigenvalues.
            let product = 2 * rank * referenceRank * width
            let eigenproblem = 10 * pow(min(rank, referenceRank), 3)
            // Fifty distances, each counted twice for its 64-bit floats.
            let repetitions = 100.0
            return total + repetitions * variantCount * (product + eigenproblem)
        }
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
    fileprivate func fractionOfSamples(scoredBy metrics: [any Metric]) -> Double {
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
