import Analysis
import Benchmarks
import Hashing
import Media
import Metrics
import Planning
import Statistics
import Store
import StoredWork

/// Computes the interim values by which `--until-decided` tests a distribution metric such as FVD.
///
/// The run takes its samples in a fixed random order, and pauses at planned numbers of samples. Each pause is called a look. At
/// a look, the kernel distance between the features of a variant's videos so far and those of the reference videos is computed.
/// The run and its stored values both use this type, so the report finds the verdicts that the run stopped on.
struct KernelLooks {
    private let rule: StoppingRule
    private let resolved: ResolvedPlan
    private let sets: VideoSets
    private let references: ReferenceFeatures

    init(_ rule: StoppingRule, _ resolved: ResolvedPlan, _ sets: VideoSets, _ references: ReferenceFeatures) {
        self.rule = rule
        self.resolved = resolved
        self.sets = sets
        self.references = references
    }

    /// Returns the looks up to the one at which the variant has stopped.
    func all(of variantIndex: Int, _ metric: UnpairedKernelMetric) throws -> [SequentialKernelTest.Look] {
        let taken = Set(sets.videos.filter { $0.variantIndex == variantIndex }.map(\.sample))
        let reachedCount = rule.order.lastIndex(where: taken.contains).map { $0 + 1 } ?? 0
        return try rule.kernelSampleCounts.filter { $0 <= reachedCount }.compactMap {
            try look(of: variantIndex, metric, after: $0)
        }
    }

    /// Returns the look at the first `count` samples of the order, or nil if too few of them have a video.
    func look(of variantIndex: Int, _ metric: UnpairedKernelMetric, after count: Int) throws
        -> SequentialKernelTest
        .Look?
    {
        let samples = Array(rule.order.prefix(count))
        let isTaken = { [taken = Set(samples)] (video: SetVideo) in
            video.sample.map(taken.contains) == true
        }
        let all = sets.set(of: variantIndex, metric)
        let real = referenceVideos(for: variantIndex, metric)
        let referencesOfSamples = real.filter(isTaken)
        var comparedVideos = all.videos.filter(isTaken)
        if resolved.plan.hashed.cuts != nil {
            let withClip = Set(referencesOfSamples.map(\.sample))
            comparedVideos.removeAll { !withClip.contains($0.sample) }
        }
        let videos = all.replacing(videos: comparedVideos)
        // The sets are paired if the references are the samples' own videos, or if at least half of the samples have one. Only
        // those references are used then.
        let isPaired = resolved.plan.hashed.cuts != nil || 2 * referencesOfSamples.count >= count
        let reference = sets.reference(isPaired ? referencesOfSamples : real)
        guard Set(videos.videos.map(\.sample)).count >= Shortfall.fewestSamplesOfSets, !real.isEmpty,
            let distance = try metric.distance(
                of: videos, on: samples, against: reference, isPaired: isPaired)
        else { return nil }
        let pairing = SHA256.hex(of: (samples + [reference.contentHash]).joined(separator: "\n").utf8)
        return SequentialKernelTest.Look(samples: count, pairing: pairing, distance: distance)
    }

    /// The reference videos of the whole test set, each with its sample if it has one.
    private func referenceVideos(for variantIndex: Int, _ metric: UnpairedKernelMetric) -> [SetVideo] {
        if case .variant(let real) = resolved.reference { return sets.set(of: real, metric).videos }
        let ids = resolved.samples.map(\.id)
        let samples = resolved.plan.testSet.areUserFiles ? ids.sorted(by: NaturalOrder.precedes) : ids
        var videos = references.videos(for: metric.descriptor, variantIndex: variantIndex, samples: samples)
        // As in a complete run, equally many videos without names are matched by position.
        if videos.count == samples.count, videos.allSatisfy({ $0.sample == nil }) {
            for index in videos.indices { videos[index].sample = samples[index] }
        }
        return videos
    }
}
