import Benchmarks
import Metrics
import Records

/// The reference clips and the reference set that the metrics of a run compare its videos with.
struct PlannedClips {
    /// The variants, including the column of real clips if that was asked for.
    var variants: PlannedVariants
    var frames: FramePlanner
    var cuts: CutRules?
    var reference: PlanResolver.Reference
    /// The samples whose input image is not the frame at which their clip starts.
    var otherInputFrames: [String]
    /// The pairs of videos and clips. It is nil unless a paired metric is computed.
    var pairs: VideoPairs?
    /// The pairs whose alignment is checked. They may exist without paired metrics, to check the clips of distribution metrics.
    var checkedPairs: VideoPairs?
}

extension PlanResolver {
    /// Decides what each video is compared with.
    ///
    /// 1. `FramePlanner` applies the user's frame options.
    /// 2. `ReferenceLinks` finds each sample's real video.
    /// 3. `CutPlanner` decides the cuts: which frames and pixels of that video form its reference clip. The common protocol needs
    ///    their strides and offsets first, and then changes the videos that they are cut for.
    /// 4. With `--real-clips`, those clips become a further variant, which is scored like a model.
    /// 5. `VideoPairs` aligns each video with its clip, and asks the user if the alignment is in doubt.
    func clips(
        _ sources: RunSources, _ variants: PlannedVariants, _ samples: [SampleRecord], testSetHash: String,
        _ configuration: RunConfiguration
    ) throws -> PlannedClips {
        var variants = variants
        var frames = try FramePlanner(sources, variants, samples, configuration, host: host)
        var links = try ReferenceLinks(sources, samples, frames, configuration)
        if configuration.usesCommonProtocol {
            var planner = CutPlanner(sources, frames, configuration)
            let stated = try planner.statedCuts(links.files, variants, needsLengths: true)
            try frames.planCommonProtocol(
                variants.variants, samples, sources, cuts: stated, configuration, host: host)
        }
        var planner = CutPlanner(sources, frames, configuration)
        let readsClips = sources.selection.reads(.realClip) || sources.selection.reads(.referenceSet)
        var cuts = try planner.plan(links.files, variants, needsClips: readsClips || sources.scoresRealClips)
        if sources.scoresRealClips {
            let given = sources.testSetVideos.isEmpty ? sources.references.planned?.hash : nil
            let column = try RealClipColumn(
                cuts, variants: variants.variants, videosHash: testSetHash + (given ?? ""), frames)
            variants.variants.append(column.variant)
            variants.notes.append(.routine(column.note))
            cuts?.cuts.rules.append(column.rule)
            frames.add(column, samples: samples.map(\.id), seed: configuration.seeds.first?.stored ?? 0)
        }

        var reference = reference(sources, variants.variants)
        if let cuts { reference.take(cuts.files, of: sources.samples) }
        let testSet = sources.testSet
        if sources.selection.reads(.referenceSet) { try reference.takeTimings(frames, testSet) }
        let readsPairs = sources.selection.reads(.realClip)
        let mayCutSet = !testSet.definition.prescribesClips && testSet.definition.source != .procedural
        var checkedPairs: VideoPairs?
        if readsPairs || (readsClips && mayCutSet) {
            checkedPairs = try VideoPairs(
                sources.matching, ownCuts: cuts, unrelatedSample: links.exampleOfUnrelatedVideos(),
                for: sources.samples, in: testSet, hash: testSetHash, configuration, frames)
        }
        if readsPairs, let checkedPairs { frames.holdReferenceFrames(of: checkedPairs.alignment) }
        try checkedPairs?.questions.requireAnswers(
            for: Self.named(sources.selection.metrics, in: configuration))
        if cuts == nil, let checkedPairs, checkedPairs.areReferenceSet, checkedPairs.areLinked {
            reference.thin(by: checkedPairs.stridesByTime(of: frames.videos))
        }
        let checksStarts = readsClips && checkedPairs?.questions.doubtsRealVideos != true
        return PlannedClips(
            variants: variants, frames: frames, cuts: cuts?.cuts, reference: reference,
            otherInputFrames: checksStarts ? try links.samplesWithOtherInputFrame() : [],
            pairs: readsPairs ? checkedPairs : nil, checkedPairs: checkedPairs)
    }

    /// The metrics that the user has asked for by their own names. Defaults and members of groups stop no command.
    private static func named(_ metrics: [any Metric], in configuration: RunConfiguration) -> [MetricInfo] {
        let ids = MetricRegistry.idsOutsideGroups(in: configuration.chosenMetrics)
        return metrics.map(\.descriptor).filter { ids.contains($0.id) }.map { descriptor in
            var metric = descriptor.info
            metric.inputs = descriptor.inputs
            return metric
        }
    }
}
