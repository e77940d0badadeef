import Statistics

/// Measures every video of a report with every declared ``Defect``. All outputs take their defects from here.
package struct DefectSurvey: Sendable {
    typealias Kind = ConditionDifference.Kind

    private struct Video: Sendable, Hashable {
        var seed: UInt64?
        /// The extent of each defect that it has.
        var extents: [Kind: Int] = [:]
    }

    /// The defects of the competing variants, in the order of the variants.
    package private(set) var found: [FoundDefect] = []
    /// The videos that have a defect, by variant id and sample.
    private var flawed: [String: [String: [Video]]] = [:]
    /// The seeds of all videos, by variant id and sample. They are computed on demand, because most reports have no defect.
    private let seeds: Deferred<[String: [String: Set<UInt64?>]]>

    /// Two videos with the same defect differ if its extents are so many percentage points apart.
    static let notableGap = 25

    init(_ content: ReportContent) {
        seeds = Deferred { Self.seeds(in: content) }
        let inspected = content.inspectedVideos
        for variant in content.variants {
            for kind in content.defects { measure(kind, in: inspected[variant.id] ?? [], of: variant) }
        }
        // Cropping each video by itself can leave two models with different pictures. Their one advice is the common protocol,
        // which comes with a withheld verdict.
        guard content.variants.count(where: \.competes) > 1 else { return }
        for index in found.indices where found[index].kind.isFormat { found[index].remedy = nil }
    }

    private mutating func measure(_ kind: Kind, in videos: [InspectedVideo], of variant: Variant) {
        guard let defect = kind.defect else { return }
        var affected: [InspectedVideo] = []
        for video in videos {
            let extent = defect.extent(in: video)
            guard extent > 0 else { continue }
            affected.append(video)
            // Each score records the format of the frames that its metric has read, and is compared by that.
            if !kind.isFormat { add([kind: extent], to: variant.id, video.sample, seed: video.seed) }
        }
        guard variant.competes, !affected.isEmpty else { return }
        found.append(
            FoundDefect(
                kind: kind, variant: variant.id, title: defect.title(of: affected),
                samples: affected.map(\.sample),
                inspected: videos.count,
                remedy: defect.remedy(for: affected, of: variant, among: videos.count)))
    }

    func found(_ kind: Kind, in variant: String) -> FoundDefect? {
        found.first { $0.kind == kind && $0.variant == variant }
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
        if let index = flawed[variantID]?[sample]?.firstIndex(where: { $0.seed == seed }) {
            flawed[variantID]?[sample]?[index].extents.merge(extents, uniquingKeysWith: max)
        } else {
            flawed[variantID, default: [:]][sample, default: []].append(Video(seed: seed, extents: extents))
        }
    }

    /// Returns a value that is equal for variants whose videos have the same defects.
    func signature(of variantID: String) -> some Hashable {
        flawed[variantID, default: [:]].mapValues(Set.init)
    }

    /// Returns the videos of one sample, with or without defects, in the order of their seeds.
    private func videos(of variantID: String, _ sample: String) -> [Video] {
        let known = seeds.value[variantID]?[sample] ?? []
        return known.sorted { $0 ?? 0 < $1 ?? 0 }.map { seed in
            flawed[variantID]?[sample]?.first { $0.seed == seed } ?? Video(seed: seed)
        }
    }

    /// The defects in which two variants differ, on the samples that both have.
    ///
    /// - Parameter other: the survey of the baseline's report.
    func confounds(between variant: String, _ baseline: String, of other: DefectSurvey) -> [Confound] {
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

extension ReportContent {
    /// The videos that were read or compared with a reference, by variant id, sorted by sample and seed.
    fileprivate var inspectedVideos: [String: [InspectedVideo]] {
        struct Key: Hashable {
            var variantID: String
            var sample: String
            var seed: UInt64?
        }
        var videos: [Key: InspectedVideo] = [:]
        func update(
            _ variantID: String, _ sample: String, _ seed: UInt64?, _ change: (inout InspectedVideo) -> Void
        ) {
            let key = Key(variantID: variantID, sample: sample, seed: seed)
            change(&videos[key, default: InspectedVideo(sample: sample, seed: seed)])
        }
        for timeline in timelines {
            update(timeline.video.variantID, timeline.video.sample, timeline.video.seed) {
                $0.timeline = timeline
            }
        }
        for (variantID, files) in storedVideos {
            for file in files { update(variantID, file.sample, file.seed) { $0.file = file } }
        }

        let quantities: [MetricTraits.Quantity] = [
            .peakSignalToNoise, .structuralSimilarity, .perceptualDistance,
        ]
        let paired = quantities.lazy.compactMap { quantity in metrics.first { $0.traits.quantity == quantity }
        }.first
        // Random networks give distances of any size.
        let distances = metrics.filter { $0.isFrechetDistance && $0.weights != .synthetic }.map(\.id)
        let identicalSets = Set(
            setValues.filter { distances.contains($0.metric) && abs($0.result.value) < 0.005 }.map(
                \.variantID))
        for score in scores where score.metric == paired?.id || identicalSets.contains(score.video.variantID)
        {
            guard let value = score.value else { continue }
            update(score.video.variantID, score.video.sample, score.video.seed) { video in
                if let paired, score.metric == paired.id { video.pairedScore = (paired, value) }
            }
        }

        var byVariant: [String: [InspectedVideo]] = [:]
        for (key, var video) in videos {
            video.isInIdenticalSet = identicalSets.contains(key.variantID)
            byVariant[key.variantID, default: []].append(video)
        }
        return byVariant.mapValues { $0.sorted { ($0.sample, $0.seed ?? 0) < ($1.sample, $1.seed ?? 0) } }
    }
}
