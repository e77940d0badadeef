import Foundation
import Statistics

/// The flaws of all videos of a report: those that were found in their pixels, in their first frames, and in their scores.
struct VideoFlaws: Sendable {
    typealias Kind = ConditionDifference.Kind

    private struct Video: Sendable, Hashable {
        var seed: UInt64?
        /// The percentage of its frames that have each flaw.
        var extents: [Kind: Int] = [:]
    }

    /// By variant and sample, without the videos that have no flaw.
    private var flawed: [String: [String: [Video]]] = [:]
    /// By variant and sample: the seeds of all videos. Most reports have no flaw, and never need them.
    private let seeds: Deferred<[String: [String: Set<UInt64?>]]>
    /// The videos that are copies of their references.
    let copies: Set<ReportContent.VideoKey>

    /// Two videos with the same flaw differ if its extents are so many percentage points apart.
    private static let notableGap = 25

    init(_ content: ReportContent) {
        seeds = Deferred { Self.seeds(in: content) }
        copies = Self.copies(in: content)
        for video in copies { add([.copies: 100], to: video.variantID, video.sample, seed: video.seed) }
        for timeline in content.timelines {
            let video = timeline.video
            var extents: [Kind: Int] = [
                .blank: timeline.percent(with: .blank), .frozen: timeline.percent(with: .freeze),
            ]
            if extents.values.allSatisfy({ $0 == 0 }), timeline.hasSomeRepeatedFrames {
                extents[.repeats] = 100
            }
            add(extents.filter { $0.value > 0 }, to: video.variantID, video.sample, seed: video.seed)
        }
        for (variantID, stored) in content.storedVideos {
            for video in stored where !video.flaws.isEmpty {
                let extents = Dictionary(uniqueKeysWithValues: video.flaws.map { ($0, 100) })
                add(extents, to: variantID, video.sample, seed: video.seed)
            }
        }
    }

    private static func seeds(in content: ReportContent) -> [String: [String: Set<UInt64?>]] {
        var seeds: [String: [String: Set<UInt64?>]] = [:]
        for video in content.timelines.map(\.video) + content.scores.filter({ $0.value != nil }).map(\.video)
        {
            seeds[video.variantID, default: [:]][video.sample, default: []].insert(video.seed)
        }
        for (variantID, stored) in content.storedVideos {
            for video in stored {
                seeds[variantID, default: [:]][video.sample, default: []].insert(video.seed)
            }
        }
        return seeds
    }

    private mutating func add(_ extents: [Kind: Int], to variantID: String, _ sample: String, seed: UInt64?) {
        guard !extents.isEmpty else { return }
        if let index = flawed[variantID]?[sample]?.firstIndex(where: { $0.seed == seed }) {
            flawed[variantID]?[sample]?[index].extents.merge(extents, uniquingKeysWith: max)
        } else {
            flawed[variantID, default: [:]][sample, default: []].append(Video(seed: seed, extents: extents))
        }
    }

    /// Equal for variants whose videos have the same flaws.
    func signature(of variantID: String) -> some Hashable {
        flawed[variantID, default: [:]].mapValues(Set.init)
    }

    /// In the order of their seeds.
    private func videos(of variantID: String, _ sample: String) -> [Video] {
        let known = seeds.value[variantID]?[sample] ?? []
        return known.sorted { $0 ?? 0 < $1 ?? 0 }.map { seed in
            flawed[variantID]?[sample]?.first { $0.seed == seed } ?? Video(seed: seed)
        }
    }

    /// The flaws in which two variants differ, on the samples that both have.
    ///
    /// - Parameter other: the flaws of the baseline's report.
    func confounds(between variant: String, _ baseline: String, of other: VideoFlaws) -> [Confound] {
        let samples = Set(flawed[variant, default: [:]].keys).union(other.flawed[baseline, default: [:]].keys)
        guard !samples.isEmpty else { return [] }

        var cases: [Confound.Case] = []
        for sample in samples.sorted() {
            let theirs = other.videos(of: baseline, sample)
            for match in videos(of: variant, sample).flatMap({
                Match.all(of: $0, among: theirs, seed: \.seed)
            }) {
                cases += Self.differences(of: match).map { Confound.Case(sample: sample, difference: $0) }
            }
        }
        let theirs = other.seeds.value[baseline] ?? [:]
        return Confound.all(
            in: cases, sharedSamples: seeds.value[variant, default: [:]].keys.count { theirs[$0] != nil })
    }

    private static func differences(of match: Match<Video>) -> [ConditionDifference] {
        Set(match.model.extents.keys).union(match.baseline.extents.keys).compactMap { kind in
            let extent = match.model.extents[kind, default: 0]
            let theirs = match.baseline.extents[kind, default: 0]
            guard min(extent, theirs) == 0 || abs(extent - theirs) >= notableGap else { return nil }
            return ConditionDifference(kind: kind, value: "\(extent)", baselineValue: "\(theirs)")
        }
    }
}

extension ReportContent.Timeline {
    /// The percentage of the frames that belong to events of a kind, rounded up.
    func percent(with kind: VideoEvent.Kind) -> Int {
        let count = (events ?? []).filter { $0.kind == kind }.map(\.frames.count).reduce(0, +)
        return (100 * count + frames - 1) / max(1, frames)
    }

    /// Whether an eighth of the frames are copies of the one before while the others move, as after a conversion from 24 to 30 fps.
    /// Inspecting the frames finds only more frequent copies, but also compressed ones.
    fileprivate var hasSomeRepeatedFrames: Bool {
        guard let changes = motion?.values else { return false }
        let copies = changes.count { $0 < 0.1 }
        guard copies > 1, 8 * copies >= changes.count, copies < changes.count else { return false }
        // A video that slows down and comes to rest has changes of every size.
        return !changes.contains { (0.1..<0.5).contains($0) }
    }
}

// MARK: - Copies

extension VideoFlaws {
    /// Only metrics with references can show a copy: by a Fréchet distance of zero, or by nearly equal pixels.
    private static func copies(in content: ReportContent) -> Set<ReportContent.VideoKey> {
        // Random networks give distances of any size.
        let distances = content.metrics.filter { $0.isFrechetDistance && $0.weights != .synthetic }.map(\.id)
        let copiers = content.setValues.filter {
            distances.contains($0.metric) && abs($0.result.value) < 0.005
        }
        var found: Set<ReportContent.VideoKey> = []
        for variantID in copiers.map(\.variantID).uniqued() { found.formUnion(content.videos(of: variantID)) }

        let quantities: [MetricTraits.Quantity] = [
            .peakSignalToNoise, .structuralSimilarity, .perceptualDistance,
        ]
        let paired = quantities.compactMap { quantity in
            content.metrics.first { $0.traits.quantity == quantity }
        }
        guard let metric = paired.first else { return found }

        let timelines = Dictionary(grouping: content.timelines, by: \.video)
        for score in content.scores where score.metric == metric.id {
            if isCopy(score, in: metric, motion: timelines[score.video]?.first?.motion) {
                found.insert(score.video)
            }
        }
        return found
    }

    private static func isCopy(_ score: ReportContent.Score, in metric: MetricInfo, motion: FrameSeries?)
        -> Bool
    {
        guard let value = score.value else { return false }
        if metric.traits.quantity == .structuralSimilarity { return value > 0.9999 }
        if metric.traits.quantity == .perceptualDistance { return value == 0 }
        // An encoded copy has about 40 dB. So has any model in a scene at rest, but its error is no smaller than the motion.
        let error = 255 * pow(10, -value / 20)
        let change = motion.flatMap { Summary($0.values)?.mean } ?? 0
        return value >= 50 || value >= 35 && error < change
    }
}

extension ReportContent {
    /// Those of a variant that were read or scored.
    func videos(of variantID: String) -> Set<VideoKey> {
        let scored = scores.filter { $0.video.variantID == variantID && $0.value != nil }.map(\.video)
        return Set(scored + timelines.map(\.video).filter { $0.variantID == variantID })
    }
}
