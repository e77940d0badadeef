import Statistics

/// Finds all caveats of a report, the most serious first.
struct CaveatSearch {
    let content: ReportContent
    let aggregates: Aggregates
    let ranking: Ranking?
    let videoCounts: [String: Int]

    var all: [Caveat] {
        var caveats: [Caveat] = []
        if let status = content.provenance.testSetStatus, status.caution != nil {
            caveats.append(Caveat(kind: .status(status)))
        }
        let facts = facts
        caveats += facts.filter(\.invalidates)
        let pairDoubts = forEachMetric(doubts)
        caveats += defects(beside: pairDoubts) + failures + pairDoubts + forEachMetric(unequalSets)
        caveats += facts.filter { !$0.invalidates }
        caveats += caveatsOfVariants + forEachMetric(sampleCaveats) + forEachMetric(setCaveats)
        caveats += content.metricsOutsideSubset.map { Caveat(kind: .notInSubset, metric: $0) }
        return caveats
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

    private func defects(beside pairDoubts: [Caveat]) -> [Caveat] {
        let defectsThatCostVerdicts = Set(pairDoubts.compactMap(\.doubt?.found))
        return aggregates.defects.found.filter(\.isMentioned).map { found in
            Caveat(
                kind: .doubt(Doubt(found, costsVerdict: defectsThatCostVerdicts.contains(found))),
                variants: [found.variant])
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

    private var caveatsOfVariants: [Caveat] {
        var caveats = (content.crops ?? []).grouped(by: \.video.variantID).map { crops in
            Caveat(kind: .cropped(videos: crops.count), variants: [crops[0].video.variantID])
        }
        let ablated = content.variants.filter { !$0.removedAtInference.isEmpty }.map(\.id)
        if !ablated.isEmpty { caveats.append(Caveat(kind: .inferenceOnly, variants: ablated)) }

        let blocks = ranking?.variants.blocks ?? []
        if !blocks.isEmpty { caveats.append(Caveat(kind: .separateSamples)) }
        let others = Set(content.variants.filter(\.competes).map(\.id)).subtracting(blocks.joined())
        for entry in ranking?.variants.apart ?? [] where others.contains(entry.variantID) {
            caveats.append(
                Caveat(
                    kind: .notRanked(reason: entry.reason, lacksSamples: entry.isShort),
                    variants: [entry.variantID]))
        }
        return caveats
    }

    private func sampleCaveats(in metric: MetricInfo, of variants: [String]) -> [Caveat] {
        var caveats: [Caveat] = []
        if content.isSequential(metric.id) { caveats.append(Caveat(kind: .stoppedEarly)) }

        guard let common = aggregates.common[metric.id] else { return caveats }
        if common.isPartial { caveats.append(Caveat(kind: .sharedSamples, variants: common.variantIDs)) }
        for variant in variants {
            guard let shortage = common.short[variant] else { continue }
            caveats.append(
                Caveat(kind: .notRanked(reason: shortage.text, lacksSamples: true), variants: [variant]))
        }
        return caveats
    }

    private func setCaveats(in metric: MetricInfo, of variants: [String]) -> [Caveat] {
        guard let largest = content.largestSet(in: metric)?.result else { return [] }
        var caveats: [Caveat] = []
        let reduced = variants.filter { videoCounts[$0, default: 0] > largest.videos }
        if !reduced.isEmpty {
            caveats.append(Caveat(kind: .partialSet(videos: largest.videos), variants: reduced))
        }
        if content.isNoise(metric, ranking) { caveats.append(Caveat(kind: .noise)) }
        return caveats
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
