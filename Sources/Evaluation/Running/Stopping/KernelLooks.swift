import Analysis
import Benchmarks
import Hashing
import Media
import Metrics
import Planning
import Statistics
import Store
import StoredWork

/// Computes a variant's kernel distance at each look, which is a planned interim test of a stopping rule. The run and its
/// stored values both use this type, so the report finds the verdicts that the run stopped on.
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
        let end = (rule.order.lastIndex(where: taken.contains) ?? -1) + 1
        return try rule.kernelSampleCounts.filter { $0 <= end }.compactMap {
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
        let partners = real.filter(isTaken)
        var setVideos = all.videos.filter(isTaken)
        if resolved.plan.hashed.cuts != nil {
            let withClip = Set(partners.map(\.sample))
            setVideos.removeAll { !withClip.contains($0.sample) }
        }
        let videos = all.replacing(videos: setVideos)
        let isPaired = resolved.plan.hashed.cuts != nil || 2 * partners.count >= count
        let reference = sets.reference(isPaired ? partners : real)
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
