import Analysis
import Benchmarks
import Files
import Generators
import Hashing
import Media

// Adds the caveats about the scores that are known before the first video.
extension PlanResolver {
    func addFacts(
        to plan: inout RunPlan, _ sources: RunSources, _ samples: [SampleRecord], _ clips: PlannedClips
    ) throws {
        let variants = clips.variants.variants
        let altered = try alterations(of: sources.testSet, about: sources.samples)
        let caution = (sources.testSet as? DatasetTestSet)?.caution
        let others = ([caution] + variants.map(\.wrongStarts?.warning)).compactMap(\.self)
        plan.findings.notes += altered.map {
            Note.fact(ScoreFact(.alteredDataset, note: $0.withoutFullStop)).at(.warning)
        }
        plan.findings.notes += others.map { .warning($0.withoutFullStop) }
        var misnamed: [Int: [String]] = [:]
        for (position, variant) in variants.enumerated() { misnamed[position] = variant.wrongStarts?.samples }
        plan.findings.wrongStarts = misnamed.keys.sorted().unlessEmpty
        plan.findings.misnamedSamples = misnamed.unlessEmpty
        // The common protocol undoes the framing.
        if clips.frames.frames.common == nil {
            let survey = try SqueezeSurvey(clips.frames, variants, samples, in: sources.testSet)
            plan.findings.squeezingVariants = survey.variantIndices.unlessEmpty
        }
        let computed = plan.metrics.filter { $0.unavailable == nil }
        plan.findings.metricsLostToCommon =
            try clips.frames.metricsLostToCommonProtocol(computed).map(\.familyName).uniqued().unlessEmpty
        try addStorage(to: &plan, clips.frames)
        try addOriginals(to: &plan, clips.frames, listed: sources.finished.all.map(\.found))

        var facts: [ScoreFact] = []
        if let subset = sources.selection.subset { facts.append(ScoreFact(subset, note: subset.text())) }
        for var fact in clips.pairs?.alignment.facts ?? [] {
            fact.metrics = plan.metricIDs(reading: .realClip)
            facts.append(fact)
        }
        plan.findings.notes += (facts + Self.misfits(of: clips, in: plan)).map { Note.fact($0).at(.detail) }
    }

    /// Returns the facts about reference clips that start at another frame or have another stride than the models' videos.
    private static func misfits(of clips: PlannedClips, in plan: RunPlan) -> [ScoreFact] {
        let metrics = plan.metrics.filter(\.readsReferences).map(\.id)
        guard !metrics.isEmpty else { return [] }
        var facts: [ScoreFact] = []
        if !clips.otherInputFrames.isEmpty {
            let kind = ScoreFact.Kind.otherInputFrame(samples: clips.otherInputFrames.count)
            let note =
                "\(kind.text()) (\(RunWarnings.listed(clips.otherInputFrames))); if it is frame N, add "
                + "--reference-offset N --conditioning-frames 1"
            facts.append(ScoreFact(kind, metrics: metrics, note: note))
        }

        guard let prescribed = plan.testSet.clipStride else { return facts }
        let models = clips.variants.variants.filter(\.variant.competes)
        for modelsOfStride in models.grouped(by: \.abilities?.frameStride) {
            guard let stride = modelsOfStride[0].abilities?.frameStride, stride != Double(prescribed) else {
                continue
            }
            let kind = ScoreFact.Kind.otherStride(stride)
            let titles = modelsOfStride.map(\.variant.withShownTitle.title)
            let owners = modelsOfStride.count < models.count ? " of \(RunWarnings.listed(titles))" : ""
            let note = "the protocol cuts at stride \(prescribed), but \(kind.text(owners: owners))"
            facts.append(
                ScoreFact(kind, variants: modelsOfStride.map(\.variant.id), metrics: metrics, note: note))
        }
        return facts
    }

    /// How the copy of a dataset differs from its release; empty for other test sets.
    private func alterations(of testSet: any TestSet, about samples: [Sample]) throws -> [String] {
        guard let dataset = testSet as? DatasetTestSet else { return [] }
        let decoder = try host.guardedDecoder()
        return dataset.alterations(of: samples) { path in
            func read() throws -> MediaProperties { try testSet.decoder.head(of: path).properties }
            return try decoder?.decode(path, content: FileHash.of(path), read) ?? read()
        }
    }

}

extension RunPlan {
    package func metricIDs(reading input: MetricInput) -> [String] {
        metrics.filter { $0.neededInputs.contains(input) }.map(\.id)
    }

    /// The facts that the user can still avoid before days of generating.
    var avoidableFacts: [String] {
        let ofClips = findings.facts.filter { fact in
            switch fact.kind {
            case .otherInputFrame, .otherStride: true
            default: false
            }
        }
        return ofClips.compactMap(\.note)
    }
}

extension String {
    /// The text without a final full stop, which reports add to notes themselves.
    package var withoutFullStop: String { hasSuffix(".") ? String(dropLast()) : self }
}
