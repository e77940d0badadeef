import Analysis
import Benchmarks
import Media
import Metrics

/// The reference clip of each variant and sample, where the references are the samples' own videos.
///
/// A clip is the part of a real video that a model's video should show, such as 16 frames at stride 3 from the input frame,
/// cropped to 256×256. Models with different lengths or strides get different clips of the same video. The plan's `CutRules`,
/// called cuts, have what is known beforehand; this table completes them from the models' videos, and words the notes about
/// them. A reduction is what `--protocol common` does to bring a video to the size, length and rate that all models share.
package struct ClipTable {
    /// The clips of each variant, by its index.
    package let models: [ClipTable.VariantClips]
    private let plan: RunPlan
    private let cuts: CutRules

    /// Makes the table before the run, from the models' settings and the headers of finished videos. Returns nil for a plan
    /// without cuts.
    init?(_ plan: RunPlan, planner: FramePlanner) throws {
        guard let cuts = plan.hashed.usedCuts else { return nil }
        self.init(plan, cuts, try planner.finishedVideos())
    }

    /// Makes the table from the stored facts about a run's videos, without reading a file. Returns nil for a plan without cuts.
    ///
    /// - Parameter findings: returns a finished video's full path, the view that metrics had of it, and how it fits its real
    ///   video.
    package init?(
        _ plan: RunPlan, runVideos: [RunVideo],
        findings: (RunVideo, VideoFile) throws -> (
            path: String, view: FrameView, fits: [ReferenceWindow.Fit]?
        )
    ) rethrows {
        guard let cuts = plan.hashed.usedCuts else { return nil }
        var videos: [Int: [ClipTable.VariantClips.Video]] = [:]
        for video in runVideos {
            guard let file = video.file else { continue }
            let found = try findings(video, file)
            let seen = found.view.unreduced.metadata(of: VideoMetadata(file))
            var format = VideoHeader(
                width: seen.width, height: seen.height, frames: seen.frames, rate: seen.framesPerSecond)
            // The store has a default rate for arrays and folders of frames, which is no evidence of a stride.
            let isStrideInferred = cuts.rules[video.variantIndex].strideOrigin == .videos
            let isImported = plan.variants[video.variantIndex].kind == .imported
            if isStrideInferred, isImported, !MediaPath(found.path).canStateFrameRate {
                format.rate = plan.frameSelection(of: video).rate
            }
            videos[video.variantIndex, default: []].append(
                .init(sample: video.sample, format: format, fits: found.fits))
        }
        self.init(plan, cuts, videos)
    }

    private init(_ plan: RunPlan, _ cuts: CutRules, _ videos: [Int: [ClipTable.VariantClips.Video]]) {
        self.plan = plan
        self.cuts = cuts
        models = plan.variants.indices.map {
            ClipTable.VariantClips(
                cuts, variantIndex: $0, videos: videos[$0] ?? [],
                reductions: Self.reductions(ofVariant: $0, in: plan))
        }
    }

    /// Returns a variant's reductions by sample id. There are none without `--protocol common`.
    private static func reductions(ofVariant index: Int, in plan: RunPlan) -> [String: FrameReduction] {
        guard let common = plan.hashed.frames?.common else { return [:] }
        // A variant without seeds has one video for each sample, with the number 0.
        let seeds = plan.variants[index].seeds.map(\.stored) + [0]
        var reductions: [String: FrameReduction] = [:]
        for sample in plan.selection {
            let addresses = seeds.map { PlannedFrames.Address(variantIndex: index, sample: sample, seed: $0) }
            reductions[sample] = addresses.compactMap { common[$0.key]?.reduction }.first
        }
        return reductions
    }

    package var hasShortVideos: Bool { models.contains { !$0.shortSamples.isEmpty } }

    var hasOnlyShortVideos: Bool { models.contains { $0.shortSamples.count == cuts.sources.count } }

    /// The clip of a variant and a sample, or nil while its format or stride is unknown.
    subscript(variant: Int, sample: String) -> ClipSpec? {
        // A model gets no clip until the user has settled a doubtful stride.
        if plan.variants[variant].competes, models[variant].isOpen(sample) { return nil }
        // A model's own frame rate would keep models from sharing a clip.
        return models[variant].clip(of: sample, framesPerSecond: plan.testSet.settings.framesPerSecond)
    }

    /// The clips of a sample's real video that are known so far: one for all variants, or else one for each.
    package func clips(of real: ReferenceVideo) -> [ReferenceVideo] {
        guard let sample = real.sample else { return [] }
        let known = models.indices.filter { self[$0, sample] != nil }
        let clips = known.map { variantIndex -> ReferenceVideo in
            let source = variantProvidingClip(of: sample, to: variantIndex, among: known)
            var video = ReferenceVideo(
                path: real.path, clip: models[source].isWhole(sample) ? nil : self[source, sample],
                variantIndex: variantIndex, sample: sample)
            video.view.reduction = models[source].reductions[sample]
            return video
        }
        guard var shared = clips.first, clips.allSatisfy({ $0.clip == shared.clip && $0.view == shared.view })
        else { return clips }
        shared.variantIndex = nil
        return [shared]
    }

    /// Returns the variant whose clip this variant uses. Variants whose reduced clips have the same stride and offset share one,
    /// so that they are compared with the very same pixels. They take the clip whose frames are spaced most evenly, and
    /// of several the largest, whatever the order of the variants.
    private func variantProvidingClip(of sample: String, to variantIndex: Int, among known: [Int]) -> Int {
        let variantClips = models[variantIndex]
        guard let stride = variantClips.reducedStride(of: sample) else { return variantIndex }
        let withSameTiming = known.filter { index in
            models[index].reducedStride(of: sample) == stride
                && models[index].reducedOffset(of: sample) == variantClips.reducedOffset(of: sample)
        }
        func rank(_ index: Int) -> (Double, Double, Int, String) {
            guard let reduction = models[index].reductions[sample] else { return (.infinity, 0, 0, "") }
            let pixels = reduction.window.width * reduction.window.height
            let rest = "\(reduction.id) \(reduction.source) \(models[index].fit?.rawValue ?? "")"
            return (reduction.unevenness, reduction.start ?? 0, -pixels, rest)
        }
        return withSameTiming.min { rank($0) < rank($1) } ?? variantIndex
    }
}

extension FramePlanner {
    /// Reads the formats of the finished videos, which determine their reference clips, by the index of the variant.
    ///
    /// - Parameter cuts: the real videos to compare first frames with; nil reads only headers.
    func finishedVideos(checkedAgainst cuts: CutPlanner.Result? = nil) throws -> [Int: [ClipTable.VariantClips
        .Video]]
    {
        var reader = VideoHeader.Reader(makeDecoder)
        var result: [Int: [ClipTable.VariantClips.Video]] = [:]
        for video in videos {
            let selection = frames.selection(of: video.address)
            guard selection.crop != .auto, let path = video.path,
                var format = try reader.headerWithLength(of: path)
            else { continue }
            format.apply(rate: selection.rate, crop: selection.crop)

            let sample = video.address.sample
            var found = ClipTable.VariantClips.Video(sample: sample, format: format)
            if let cuts, let real = cuts.files[sample] {
                var start = selection
                start.offset = cuts.cuts.firstFrame(of: sample, variantIndex: video.address.variantIndex)
                found.fits = try reader.match(of: path, to: real, start)?.fits
            }
            result[video.address.variantIndex, default: []].append(found)
        }
        return result
    }
}

// Words the summary, notes and warnings about the clips.
extension ClipTable {
    private func names(_ variantIndices: [Int]) -> String {
        RunWarnings.listed(variantIndices.map { plan.variants[$0].withShownTitle.title })
    }

    private var metrics: String {
        RunWarnings.listed(plan.metrics.filter(\.readsReferences).map(\.id))
    }

    /// The cut in one line.
    package var summary: String {
        let startsElsewhere = plan.findings.facts.contains {
            if case .otherInputFrame = $0.kind { true } else { false }
        }
        let texts = models.map { model in
            let offset = model.rule.offset
            if startsElsewhere { return "\(model.cut.formatText), from frame \(offset)" }
            let start =
                offset == 0 ? "the input frame" : "the input frame \(offset > 0 ? "+" : "−") \(abs(offset))"
            return "\(model.cut.formatText), from \(start)"
        }
        let groups = models.indices.grouped { texts[$0] }
        let cropText = cuts.crop.map { " (within the crop \($0))" } ?? ""
        guard groups.count > 1 else { return texts[0] + cropText }
        return groups.map { "\(texts[$0[0]]) (\(names($0)))" }.joined(separator: "; ") + cropText
    }

    /// The text for `PlannedReference.title`.
    package var title: String {
        "\(CountText.text(cuts.sources.count, "real video")) of the samples: \(summary)"
    }

    /// The indices of the variants whose stride matters. A control does not move, so it counts only if there is no model.
    private var movingVariants: [Int] {
        let competing = models.indices.filter { plan.variants[$0].competes }
        return competing.isEmpty ? Array(models.indices) : competing
    }

    /// The caveat that a stride was assumed. It is nil if every stride is stated or cannot matter.
    private var assumption: ScoreFact? {
        let readers = plan.metrics.filter(\.readsReferences).map(\.id)
        guard !readers.isEmpty else { return nil }
        func fact(_ kind: ScoreFact.Kind, about variantIndices: [Int], advice: String) -> ScoreFact {
            let ofVariants = variantIndices.count < movingVariants.count ? " of \(names(variantIndices))" : ""
            return ScoreFact(
                kind, variants: variantIndices.map { plan.variants[$0].id }, metrics: readers,
                note: "\(kind.text(owners: ofVariants)); \(advice)")
        }
        if models.contains(where: \.hasCutVideos) {
            return fact(.assumedCut, about: movingVariants, advice: "--reference-stride sets the stride")
        }

        let assumed = movingVariants.filter {
            models[$0].rule.strideOrigin == .assumed && !models[$0].isUncut
        }
        guard let first = assumed.first, let stride = models[first].rule.stride else { return nil }
        let advice = "if one generated frame spans N real frames, add --reference-stride N"
        return fact(.assumedStride(stride), about: assumed, advice: advice)
    }

    /// The caveats about models whose videos fit another stride or window of the real videos than that of their clips.
    private var misfits: [ScoreFact] {
        let found = zip(models, plan.variants).flatMap { model, variant in
            [model.otherStride(than: variant), model.otherWindow(than: variant)].compactMap(\.self)
        }
        let metrics = plan.metrics.filter(\.readsReferences).map(\.id)
        return found.map { ScoreFact($0.kind, variants: $0.variants, metrics: metrics, note: $0.note) }
    }

    package var notes: [Note] {
        let readers = plan.metrics.filter(\.readsReferences).map(\.id)
        var notes = models.compactMap(\.strideAdvice).map(Note.routine) + misfits.map(Note.fact)
        if let differences {
            notes.append(.fact(ScoreFact(.differentClips, metrics: readers, note: differences)))
        }
        if let assumption { notes.append(.fact(assumption)) }
        if let unusedRate { notes.append(.routine(unusedRate)) }
        return notes.uniqued() + shortVideos.map(Note.fact)
    }

    /// The warnings that are shown before the first video.
    var warnings: [String] { notes.texts + unreadableVideos }

    /// Says how to use real videos that are too short for the stride. It is nil if cutting them by time would not help.
    var adviceOnShortVideos: String? {
        let recovered = models.map(\.samplesRecoveredByTime).max() ?? 0
        guard recovered > 0 else { return nil }
        let areAll = models.allSatisfy { $0.samplesRecoveredByTime == $0.shortSamples.count }
        return "--align time uses \(areAll ? "them" : "\(recovered) of them")"
    }

    private var shortVideos: [ScoreFact] {
        let short = models.map(\.shortSamples)
        let readers = plan.metrics.filter(\.readsReferences)
        var effects: [String] = []
        if readers.contains(where: { $0.describesSets == true }) {
            effects.append("distribution metrics leave such samples out")
        }
        if readers.contains(where: { $0.describesSets != true }) {
            effects.append("paired metrics fail for them without --match-length")
        }
        if let adviceOnShortVideos { effects.append(adviceOnShortVideos) }

        return models.indices.filter { !short[$0].isEmpty }.grouped { short[$0] }.map { variantIndices in
            let samples = short[variantIndices[0]]
            let kind = ScoreFact.Kind.shortReferences(videos: samples.count, total: cuts.sources.count)
            let ofVariants = variantIndices.count < models.count ? " of \(names(variantIndices))" : ""
            let note =
                "\(kind.text(owners: ofVariants)) at \(models[variantIndices[0]].strideText) (\(RunWarnings.listed(samples))); "
                + effects.joined(separator: "; ")
            return ScoreFact(
                kind, variants: variantIndices.map { plan.variants[$0].id }, metrics: readers.map(\.id),
                note: note)
        }
    }

    private var unreadableVideos: [String] {
        let samples = cuts.sources.filter { $0.value.header == nil }.keys.sorted()
        guard !samples.isEmpty else { return [] }
        return [
            "\(samples.count) of \(CountText.text(cuts.sources.count, "real video")) cannot be read (\(RunWarnings.listed(samples)))"
        ]
    }

    private var unusedRate: String? {
        guard plan.hashed.frames?.shared.referenceRate != nil,
            cuts.rules.allSatisfy({ $0.stride != nil })
        else { return nil }
        return
            "--reference-fps has no effect on clips that are cut by a stride; --align time cuts them by the frame rates"
    }

    private var differences: String? {
        let distinct = models.map(\.cut).uniqued()
        guard distinct.contains(where: { distinct.contains(where: $0.conflicts) }) else { return nil }
        return
            "the variants have different reference clips, and there is no verdict across them in \(metrics): \(summary)"
    }
}

extension VideoMetadata {
    package init(_ file: VideoFile) {
        self.init(
            width: file.width, height: file.height, frames: file.frames,
            framesPerSecond: file.framesPerSecond, areImages: file.traits.contains(.setOfImages)
        )
    }
}
