import Statistics

/// A fact that changes the meaning of some results. Every table and figure that shows one of them has to state it.
package struct Caveat: Sendable, Hashable {
    package enum Kind: Sendable, Hashable {
        case status(TestSetStatus)
        /// The metric has failed for all videos of the variants.
        case failed
        case found(ScoreFact.Kind)
        case doubt(Doubt)
        /// A distribution metric was computed on sets of these two sizes.
        case unequalSets([Int])
        /// A distribution metric uses only so many of the videos.
        case partialSet(videos: Int)
        case cropped(videos: Int)
        case notRanked(reason: String, lacksSamples: Bool)
        /// Some variants have no sample in common with others.
        case separateSamples
        /// The means leave out samples that other variants lack.
        case sharedSamples
        case stoppedEarly
        case noise
        /// Components were switched off in weights that were trained with them.
        case inferenceOnly
        /// A distribution metric has no value for a subset of the categories.
        case notInSubset
    }

    package var kind: Kind
    /// Ids of the variants; empty for all.
    package var variants: [String] = []
    /// The variants on the other side of a difference.
    package var others: [String] = []
    /// The id of the affected metric, or nil for all metrics.
    package var metric: String?

    package init(kind: Kind, variants: [String] = [], others: [String] = [], metric: String? = nil) {
        self.kind = kind
        self.variants = variants
        self.others = others
        self.metric = metric
    }

    package var doubt: Doubt? { if case .doubt(let doubt) = kind { doubt } else { nil } }

    /// Whether a reader has to know it before any result.
    package var invalidates: Bool {
        switch kind {
        case .status, .failed, .unequalSets: true
        case .found(let fact): fact.makesScoresDoubtful
        case .doubt(let doubt): doubt.outcome != .minor
        default: false
        }
    }

    /// Whether it only says how numbers were made, and changes the meaning of none.
    package var isProtocol: Bool {
        switch kind {
        case .cropped: true
        case .found(.assumedCut), .found(.assumedStride), .found(.assumedRate), .found(.pairedByTime),
            .found(.pairedByIndex),
            .found(.croppedReferences), .found(.separateReferences), .found(.unusedReferences),
            .found(.unseenFrames):
            !invalidates
        default: false
        }
    }

    /// Whether it says that a model or a network is not the published one.
    package var isAboutStandIn: Bool {
        switch kind {
        case .found(.toyNetworks), .found(.standIn), .found(.emptyAblation): true
        default: false
        }
    }

    /// Whether the caveat concerns the ranking, and so says nothing about a variant that is shown alone.
    var isAboutRanks: Bool {
        switch kind {
        case .notRanked, .separateSamples: true
        default: false
        }
    }
}

extension ScoreFact.Kind {
    /// Whether the videos may have been scored against the wrong input images or the wrong part of their references.
    package var makesScoresDoubtful: Bool {
        switch self {
        case .wrongStart, .otherWindow, .otherStride: true
        default: false
        }
    }
}

/// Finds all caveats of a report, the most serious first.
struct CaveatSearch {
    let content: ReportContent
    let aggregates: Aggregates
    let ranking: Ranking?
    let videoCounts: [String: Int]

    var all: [Caveat] {
        var found: [Caveat] = []
        if let status = content.provenance.testSetStatus, status.caution != nil {
            found.append(Caveat(kind: .status(status)))
        }
        let facts = facts
        found += facts.filter(\.invalidates)
        let ofPairs = forEachMetric(doubts)
        found += defects(beside: ofPairs) + failures + ofPairs + forEachMetric(unequalSets)
        found += facts.filter { !$0.invalidates }
        found += ofVariants + forEachMetric(ofSamples) + forEachMetric(ofSets)
        found += content.metricsOutsideSubset.map { Caveat(kind: .notInSubset, metric: $0) }
        return found
    }

    /// - Parameter search: gets a metric, and the competing variants that have a value in it.
    private func forEachMetric(_ search: (MetricInfo, [String]) -> [Caveat]) -> [Caveat] {
        let variants = content.variants.filter(\.competes).map(\.id)
        return content.metrics.flatMap { metric -> [Caveat] in
            let scored = variants.filter { aggregates.group(variantID: $0, metric: metric.id) != nil }
            guard !scored.isEmpty else { return [] }
            return search(metric, scored).map {
                Caveat(kind: $0.kind, variants: $0.variants, others: $0.others, metric: metric.id)
            }
        }
    }

    private var facts: [Caveat] {
        (content.standInFacts + content.facts).flatMap { fact -> [Caveat] in
            guard let metrics = fact.metrics else {
                return [Caveat(kind: .found(fact.kind), variants: fact.variants)]
            }
            let scored = metrics.filter { metric in
                content.variants.contains { aggregates.group(variantID: $0.id, metric: metric) != nil }
            }
            return scored.map { Caveat(kind: .found(fact.kind), variants: fact.variants, metric: $0) }
        }
    }

    private func defects(beside ofPairs: [Caveat]) -> [Caveat] {
        let costly = Set(ofPairs.compactMap(\.doubt?.found))
        return aggregates.defects.found.filter(\.isMentioned).map { found in
            Caveat(
                kind: .doubt(Doubt(found, costsVerdict: costly.contains(found))), variants: [found.variant])
        }
    }

    private var failures: [Caveat] {
        var failed: [String: Set<String>] = [:]
        for score in content.scores where score.status == .failed {
            failed[score.metric, default: []].insert(score.video.variantID)
        }
        for gap in content.setGaps where gap.isFailure {
            failed[gap.metric, default: []].insert(gap.variantID)
        }

        return content.metrics.compactMap { metric in
            let variants = content.variants.map(\.id).filter { id in
                failed[metric.id]?.contains(id) == true
                    && aggregates.group(variantID: id, metric: metric.id) == nil
            }
            return variants.isEmpty ? nil : Caveat(kind: .failed, variants: variants, metric: metric.id)
        }
    }

    private func doubts(in metric: MetricInfo, of variants: [String]) -> [Caveat] {
        let pairs = ranking?.confoundedPairs[metric.id] ?? []
        guard !pairs.isEmpty else { return [] }
        let sides = Dictionary(
            uniqueKeysWithValues: content.variants.map {
                ($0.id, Doubt.Side(variant: $0, defects: aggregates.defects))
            })
        return pairs.flatMap { pair in
            let ids = [pair.variant, pair.baseline]
            return pair.confounds.compactMap { confound -> Caveat? in
                let doubt = Doubt(
                    confound, between: ids.compactMap { sides[$0] }, withholding: pair.withholding,
                    shortage: pair.shortage,
                    allowed: content.allowed ?? Allowances())
                let suspect = pair.suspects(of: confound)[0]
                return doubt.map {
                    Caveat(kind: .doubt($0), variants: [suspect], others: ids.filter { $0 != suspect })
                }
            }
        }
    }

    private func unequalSets(in metric: MetricInfo, of variants: [String]) -> [Caveat] {
        guard ranking != nil, !content.isSequential(metric.id) else { return [] }
        let sets = variants.compactMap { aggregates.set($0, metric.id) }
        return sets.grouped(by: \.result.videos).allPairs.map { sides in
            Caveat(
                kind: .unequalSets(sides.map { $0[0].result.videos }), variants: sides[1].map(\.variantID),
                others: sides[0].map(\.variantID))
        }
    }

    private var ofVariants: [Caveat] {
        var found = (content.crops ?? []).grouped(by: \.video.variantID).map { crops in
            Caveat(kind: .cropped(videos: crops.count), variants: [crops[0].video.variantID])
        }
        let ablated = content.variants.filter { !$0.removedAtInference.isEmpty }.map(\.id)
        if !ablated.isEmpty { found.append(Caveat(kind: .inferenceOnly, variants: ablated)) }

        let blocks = ranking?.variants.blocks ?? []
        if !blocks.isEmpty { found.append(Caveat(kind: .separateSamples)) }
        let others = Set(content.variants.filter(\.competes).map(\.id)).subtracting(blocks.joined())
        for entry in ranking?.variants.apart ?? [] where others.contains(entry.variantID) {
            found.append(
                Caveat(
                    kind: .notRanked(reason: entry.reason, lacksSamples: entry.isShort),
                    variants: [entry.variantID]))
        }
        return found
    }

    private func ofSamples(in metric: MetricInfo, of variants: [String]) -> [Caveat] {
        var found: [Caveat] = []
        if content.isSequential(metric.id) { found.append(Caveat(kind: .stoppedEarly)) }

        guard let common = aggregates.common[metric.id] else { return found }
        if common.isPartial { found.append(Caveat(kind: .sharedSamples, variants: common.variantIDs)) }
        for variant in variants {
            guard let shortage = common.short[variant] else { continue }
            found.append(
                Caveat(kind: .notRanked(reason: shortage.text, lacksSamples: true), variants: [variant]))
        }
        return found
    }

    private func ofSets(in metric: MetricInfo, of variants: [String]) -> [Caveat] {
        guard let largest = content.largestSet(in: metric)?.result else { return [] }
        var found: [Caveat] = []
        let reduced = variants.filter { videoCounts[$0, default: 0] > largest.videos }
        if !reduced.isEmpty {
            found.append(Caveat(kind: .partialSet(videos: largest.videos), variants: reduced))
        }
        if content.isNoise(metric, ranking) { found.append(Caveat(kind: .noise)) }
        return found
    }
}

extension ReportContent {
    /// Below this, the bias of FVD and FID can put models in the wrong order.
    private static let samplesForStableDistances = 400

    /// Whether a distribution metric has too few samples for a stable value. It is false for a per-video metric.
    package func hasFewSamples(for metric: MetricInfo) -> Bool {
        guard let videos = largestSet(in: metric)?.videos else { return false }
        return min(videos, testSet.samples) < Self.samplesForStableDistances
    }

    func isNoise(_ metric: MetricInfo, _ ranking: Ranking?) -> Bool {
        hasSmallSets(in: metric) || ranking?.leaders[metric.id]?.isNoise == true
    }
}
