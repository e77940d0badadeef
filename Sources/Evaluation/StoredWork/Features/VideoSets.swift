import Benchmarks
import Files
import Foundation
import Media
import Metrics
import Planning
import Store

/// Builds the sets of videos that a run's distribution metrics compare, from the features in the database.
package struct VideoSets {
    let plan: RunPlan
    /// The videos of the run, ordered by variant, then by sample and seed.
    package let videos: [RunVideo]
    let scores: [Int64: [ScoreRecord]]
    private let samples: [String: SampleRecord]
    private let cache: FeatureCache
    /// An interruption ends the reading of features.
    private let interruption: Interruption?

    package init(
        _ store: Store, _ plan: RunPlan, _ samples: [SampleRecord], _ videos: [RunVideo],
        _ scores: [Int64: [ScoreRecord]], interruption: Interruption? = nil
    ) {
        self.interruption = interruption
        self.plan = plan
        self.videos = videos
        self.scores = scores
        self.samples = Dictionary(samples.map { ($0.id, $0) }) { first, _ in first }
        cache = FeatureCache(store, plan)
    }

    /// The videos of a variant that add to the value of a metric: those that have a file and its features.
    ///
    /// - Parameter omitted: samples to leave out.
    package func videos(of variantIndex: Int, _ metric: String, without omitted: [String]? = nil)
        -> [RunVideo]
    {
        let omitted = Set(omitted ?? [])
        // The score that a metric of sets has for a video says that its features are there.
        let found = videos.filter { video in
            video.variantIndex == variantIndex && video.file != nil && !omitted.contains(video.sample)
                && scores[video.id]?.contains { $0.metric == metric && $0.status == .finished } == true
        }
        return plan.inOrderOfSets(found)
    }

    /// Returns the reason if all videos of a variant are skipped, for example because none has a prompt.
    package func omission(of variantIndex: Int, _ metric: MetricInfo) -> Reason? {
        let reasons = videos.filter { $0.variantIndex == variantIndex && $0.file != nil }.map { video in
            if let score = scores[video.id]?.first(where: { $0.metric == metric.id }) {
                return score.status == .skipped ? score.cause : nil
            }
            return samples[video.sample].flatMap { plan.lack(of: metric, on: $0, video: video) }
        }
        let areAllSkipped = !reasons.contains(nil)
        guard areAllSkipped, let first = reasons.first else { return nil }
        return first
    }

    /// Returns the reason if a variant's videos are withheld because it is unclear which reference frames they should be
    /// compared with. The user has to settle that with an option such as `--reference-stride`.
    package func openQuestion(of variantIndex: Int, _ metric: String) -> Reason? {
        for video in videos where video.variantIndex == variantIndex {
            let cause = scores[video.id]?.first { $0.metric == metric }?.cause
            if case .openQuestion? = cause { return cause }
        }
        return nil
    }

    /// Whether the files of a variant are sets of images.
    package func areImages(_ variantIndex: Int) -> Bool {
        videos.contains { video in
            video.variantIndex == variantIndex
                && video.file.map { VideoMetadata($0).areImages == true } ?? false
        }
    }

    package func set(of variantIndex: Int, _ metric: any SetMetric, without omitted: [String]? = nil)
        -> StoredFeatureSet
    {
        let setVideos = videos(of: variantIndex, metric.descriptor.id, without: omitted).compactMap {
            video -> SetVideo? in
            let prompt = video.inputs.map(\.values.prompt) ?? samples[video.sample]?.prompt
            guard let file = video.file else { return nil }
            let planned = plan.view(of: video)
            // A store that cannot be read fails with its reason when the features are loaded.
            let view =
                (try? StoredFindings(store: cache.store).completed(planned, sha256: file.sha256)) ?? planned
            return SetVideo(
                content: view.content(file.sha256), metadata: view.metadata(of: VideoMetadata(file)),
                prompt: prompt, sample: video.sample)
        }
        return StoredFeatureSet(
            name: plan.variants[variantIndex].id, videos: setVideos, cache: cache, interruption: interruption)
    }

    /// A set of real videos.
    package func reference(_ videos: [SetVideo]) -> StoredFeatureSet {
        StoredFeatureSet(name: "reference videos", videos: videos, cache: cache, interruption: interruption)
    }

    /// The metric as the plan has it, if this program computes the same; nil otherwise.
    package func planned(_ metric: any SetMetric) -> MetricInfo? {
        plan.metrics.first {
            $0.id == metric.descriptor.id && $0.version == metric.descriptor.version && $0.unavailable == nil
        }
    }

    /// Returns the hash of a reference set, or else that of the plan's reference. It is empty if there is neither.
    package func hash(of reference: StoredFeatureSet?) -> String {
        reference?.contentHash ?? plan.reference?.hash ?? ""
    }

    /// Returns the key of a metric's value for these sets.
    ///
    /// - Parameter reference: nil for a metric that compares with none, and for statistics from a file.
    package func key(
        _ planned: MetricInfo, _ metric: any SetMetric, videos: StoredFeatureSet, reference: StoredFeatureSet?
    )
        -> SetScoreKey
    {
        let statistics = metric.isCompared && reference == nil ? plan.reference?.hash : nil
        return SetScoreKey(
            planned, readsPrompts: !metric.descriptor.promptFeatures.isEmpty, videos: videos.videos,
            referenceVideos: reference?.videos, referenceStatistics: statistics)
    }
}

extension RunPlan {
    /// Returns one variant's videos in the order that distribution metrics read them. That is the plan's order, but the user's
    /// own files are sorted by name, so that Inception Score stays the same when a manifest's lines are reordered.
    package func inOrderOfSets(_ videos: [RunVideo]) -> [RunVideo] {
        guard testSet.areUserFiles || hashed.isDatasetLikeFolder else { return videos }
        return videos.sorted { left, right in
            left.sample == right.sample
                ? left.seed < right.seed : NaturalOrder.precedes(left.sample, right.sample)
        }
    }
}

extension VideoSets {
    /// The sample that each file is named after; nil unless half of the samples have such a file.
    package static func owners(of paths: [String], among samples: [String]) -> [String?]? {
        let byName = Dictionary(grouping: samples) { $0.split(separator: "/").last ?? "" }
        let owners = paths.map(\.withoutEnding).map { path -> String? in
            let candidates = byName[path.split(separator: "/").last ?? ""] ?? []
            return candidates.count == 1 ? candidates[0] : candidates.first { path.hasSuffix("/" + $0) }
        }
        let named = Set(owners.compactMap(\.self))
        return !named.isEmpty && 2 * named.count >= samples.count ? owners : nil
    }
}

extension SetMetric {
    /// Whether values depend on reference videos.
    package var isCompared: Bool { descriptor.inputs.contains(.referenceSet) }
}

extension ReferenceSet {
    /// Its videos; nil for statistics.
    package var stored: StoredFeatureSet? {
        if case .videos(let videos) = self { videos as? StoredFeatureSet } else { nil }
    }
}
