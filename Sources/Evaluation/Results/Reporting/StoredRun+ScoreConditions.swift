import Analysis
import Hashing
import Media
import Metrics
import Planning
import Statistics
import Store
import StoredWork

// Tells what the scores of a run were computed from, and how its samples were taken. A report uses this to decide which scores
// are comparable.
//
// These facts are called the conditions of a score: the size, length and rate of the frames, the crop, the prompt, and so on. A
// “cut” says how a clip was taken from a longer reference video. A “reduction” brings the videos of all models to a common size,
// length and frame rate.
extension StoredRun {
    /// Returns what the metrics have read besides a video, such as its prompt and input image. Earlier formats stored that only
    /// for samples.
    func inputs(of video: RunVideo) -> RecordedInputs {
        if let inputs = video.inputs { return inputs }
        guard let sample = samplesByID[video.sample] else { return RecordedInputs(VideoInputs()) }
        var values = VideoInputs(sample)
        values.movement =
            plan.movement(of: sample.sample) ?? CameraMovement(requestedBy: video.file?.path ?? "")
        values.clip = plan.realClips?[sample.id]
        return RecordedInputs(values)
    }

    /// Returns the frames, options and inputs that a metric's score of a video was computed from.
    func conditions(of metric: MetricInfo, _ video: RunVideo) -> ScoreConditions {
        let variant = plan.variants[video.variantIndex]
        let ownSample = ownNames[video.sample]
        var inputs = inputs(of: video).values
        // A metric that was carried over from another command has read the inputs of that command.
        if let earlierInputs = plan.inputs.earlierColumns?[metric.id]?.inputs[ownSample ?? video.sample] {
            for input in metric.readInputs where earlierInputs.has(input) {
                inputs.take(input, from: earlierInputs)
            }
        }
        // Whatever a metric reads, a generated video depends on its prompt and its image.
        let read = inputs.restricted(
            to: metric.readInputs + (variant.kind == .generated ? [.prompt, .firstFrame] : []))
        let selection = plan.frameSelection(of: asPlanned(video), for: metric)
        var conditions = format(of: video, selection)
        if let reduction = selection.reduction, metric.isBiased(by: reduction) {
            conditions.unevenStep = reduction.step
        }
        conditions.values[.resampling] = selection.reduction?.resamplingText
        conditions.cut = cut(of: metric, variantIndex: video.variantIndex)
        if metric.reading == .referencePixels {
            conditions.referenceFrames = referenceFrames(of: video, selection)
        }
        Self.addFrameOptions(selection, to: &conditions)
        conditions.values[.images] = read.image
        conditions.values[.prompts] = read.prompt
        conditions.values[.labels] = read.labelText
        // Only the first 16 characters identify the clip. The rest of its id says how it was fitted to the video.
        conditions.values[.reference] = read.clip.map { String($0.prefix(16)) }
        conditions.parts = modelParts[video.variantIndex]
        conditions.run = referenceOfScores
        conditions.ownSample = ownSample
        return conditions
    }

    /// The real frames that a paired metric has scored a video against; nil if the plan does not tell.
    private func referenceFrames(of video: RunVideo, _ selection: FrameSelection) -> [Int]? {
        guard let length = video.file?.frames else { return nil }
        let sample = asPlanned(video).sample
        if let frames = referenceClips?.models[video.variantIndex].scoredFrames(
            of: sample, selection, length: length)
        {
            return frames
        }
        // Uncut references are read at the stated stride, or frame by frame.
        guard plan.hashed.frames?.common == nil, selection.alignment != .time else { return nil }
        return FramePairing(selection).scoredReferenceFrames(inVideoOf: length, reducedBy: nil)
    }

    /// Records the options that choose frames and pixels, both as values to compare and as the user would type them. The cut of
    /// `conditions` must be set already.
    private static func addFrameOptions(_ selection: FrameSelection, to conditions: inout ScoreConditions) {
        // A cut already records how the reference was stepped through. Drop the options that say the same, so that it does not
        // matter whether the user gave them.
        var timing = selection
        if conditions.cut != nil {
            timing.referenceStride = nil
            timing.alignment = nil
        }
        conditions.values[.frames] = timing.timeText ?? "the default"
        conditions.values[.crop] = selection.cropText ?? "the whole frame"

        var unreduced = selection
        unreduced.reduction = nil
        conditions.frameOptions = [unreduced.timeText, unreduced.cropText].compactMap(\.self)
        if selection.reduction != nil { conditions.frameOptions.append(FrameReduction.option) }
    }

    /// Returns how the reference videos were cut for a metric, or nil if it reads none or that is unknown.
    private func cut(of metric: MetricInfo, variantIndex: Int) -> ClipCut? {
        guard metric.readsReferences else { return nil }
        if let cut = cutsOfVariants[variantIndex] { return cut }
        // Paired metrics have always read only the frames beside a finished video, so those scores stay comparable.
        let isPairOfFinishedVideo = !isGenerating && metric.neededInputs.contains(.realClip)
        let usesReferencesAsGiven = plan.hashed.cuts == nil || plan.hashed.cuts?.areCutAlready == true
        return usesReferencesAsGiven && isPairOfFinishedVideo ? nil : .uncut
    }

    /// Identifies the reference videos together with their cuts.
    var hashOfReferenceClips: String? {
        guard let files = plan.hashed.requestedReference?.hash else { return nil }
        let cuts = Set(cutsOfVariants.keys.compactMap { referenceClips?.models[$0].storedID }).sorted()
        return cuts.isEmpty ? files : SHA256.hex(of: ([files] + cuts).joined(separator: "\n").utf8)
    }

    /// The number, size, bars, rate and compression of the frames that metrics read.
    private func format(of video: RunVideo, _ selection: FrameSelection) -> ScoreConditions {
        guard let file = video.file else { return ScoreConditions() }
        let reduction = selection.reduction
        let isWhole = selection.crop == nil && reduction == nil
        let area = isWhole ? nil : appliedCrop(of: video)?.window(width: file.width, height: file.height)
        let width = area?.width ?? file.width
        let height = area?.height ?? file.height
        let scored =
            reduction?.result ?? FrameReduction.Format(width: width, height: height, frames: file.frames)
        var conditions = ScoreConditions([
            .size: "\(scored.width)×\(scored.height)", .length: "\(scored.frames)",
        ])

        var bars = percentOfBars(in: video, amongPixels: width * height)
        // A custom metric reads the whole file, with the bars that were removed for the others.
        if isWhole, let picture = plan.commonVideo(asPlanned(video))?.picture {
            bars = picture.percentOfBars(amongPixels: width * height)
        }
        conditions.values[.bars] = bars.map(String.init)

        // A converted video still has the pace and the compression of its original.
        let original = plan.original(of: asPlanned(video))
        conditions.values[.compression] = compression(of: video)
        conditions.bitsPerPixel = compressions[video.variantIndex]?.bitsPerPixel
        conditions.metricsLostToCommon = plan.findings.metricsLostToCommon

        let step = reduction?.step ?? 1
        let rateOfStride = reduction == nil ? nil : plan.commonVideo(asPlanned(video))?.rate
        let ownRate = rateOfStride ?? (original == nil ? labelledRate(of: video, file) : original?.rate)
        if let rate = rateOfStride ?? frameSelection(of: video).rate ?? ownRate {
            conditions.values[.rate] = ScoreConditions.text(ofRate: rate / step)
        } else if original == .unknown {
            conditions.values[.rate] = ScoreConditions.unknownRate(of: plan.variants[video.variantIndex].id)
        }
        conditions.label = ownRate.map {
            ScoreConditions.RateLabel(rate: $0, frames: original?.frames ?? file.frames, step: step)
        }
        return conditions
    }

    /// The rate that a file or its generator states; nil for arrays and folders of frames that came finished.
    private func labelledRate(of video: RunVideo, _ file: VideoFile) -> Double? {
        guard let replaced = replacedRates[video.id] else {
            return videosWithAssumedRate.contains(video.id) ? nil : file.framesPerSecond
        }
        let isGenerated = plan.variants[video.variantIndex].kind != .imported
        return isGenerated || MediaPath(store.absolute(file.path)).canStateFrameRate ? replaced : nil
    }

    func inProject(_ path: String) -> String {
        plan.directory.map { String(path.trimmingPrefix($0 + "/")) } ?? path
    }

    /// The descriptions of the video files, by the id of their variant.
    var storedVideos: [String: [ReportContent.StoredVideo]] {
        let flickering = TemporalFlickering().descriptor.info
        let flickerMargin = flickering.automaticMargin.width(baseline: flickering.scale) / flickering.scale
        return runVideos.reduce(into: [:]) { videos, runVideo in
            guard let file = runVideo.file else { return }
            let selection = frameSelection(of: runVideo)
            // Two models may be the panels of one file.
            var video = ReportContent.StoredVideo(
                sample: runVideo.sample, seed: seed(runVideo),
                contents: "\(file.sha256) \(selection.timeText ?? "") \(selection.cropText ?? "")",
                format: format(of: runVideo, selection))
            let inputs = inputs(of: runVideo)
            video.path = inProject(file.path)
            video.source = inputs.sourcePath.map(inProject)
            video.prompt = inputs.values.prompt
            let findings = findings(of: runVideo)
            video.isMostlyBlank = findings?.blank != nil
            video.repeatsFrames = findings?.repeatsFrames == true
            video.panel = findings?.panel?.description
            video.percentOfOwnBars = percentOfOwnBars(in: runVideo)
            video.hiddenFlicker = (findings?.hiddenFlicker ?? 0) / flickerMargin
            video.isSqueezed =
                plan.findings.squeezingVariants?.contains(runVideo.variantIndex) == true
                || (file.traits.contains(.squeezesInput) && plan.commonVideo(asPlanned(runVideo)) == nil)
            video.isCropped = selection.crop != nil
            let misnamed = plan.findings.misnamedSamples?[runVideo.variantIndex] ?? []
            video.isMisnamed = misnamed.contains(ownNames[runVideo.sample] ?? runVideo.sample)
            videos[plan.variants[runVideo.variantIndex].id, default: []].append(video)
        }
    }

    /// Returns the options and the references that a distribution metric had for a variant's whole set. The formats are
    /// recorded for each video.
    func conditions(ofSet metric: MetricInfo, variantIndex: Int) -> ScoreConditions {
        let all = runVideos.filter { $0.variantIndex == variantIndex && $0.file != nil }.map {
            self.conditions(of: metric, $0)
        }
        var conditions = ScoreConditions()
        for kind in [ConditionDifference.Kind.frames, .crop] where !all.isEmpty {
            conditions.values[kind] = Set(all.compactMap { $0.values[kind] }).sorted().joined(separator: ", ")
        }
        conditions.frameOptions = all.flatMap(\.frameOptions).uniqued()
        conditions.cut = all.first?.cut
        conditions.parts = modelParts[variantIndex]
        if metric.readsReferences { conditions.values[.reference] = plan.reference?.hash }
        conditions.run = reference
        return conditions
    }

    /// Whether the metrics that two runs both have for the same videos were computed from the same frames and inputs.
    func hasSameConditions(_ variantIndex: Int, as otherVariantIndex: Int, of other: StoredRun) -> Bool {
        let otherVideosBySample = Dictionary(
            grouping: other.runVideos.filter { $0.variantIndex == otherVariantIndex }, by: \.sample)
        let common = plan.metrics.filter { metric in other.plan.metrics.contains { $0.id == metric.id } }
        return runVideos.filter { $0.variantIndex == variantIndex }.allSatisfy { video in
            guard let otherVideo = otherVideosBySample[video.sample]?.first(where: { $0.seed == video.seed })
            else {
                return true
            }
            return common.filter { hasValue($0, video) && other.hasValue($0, otherVideo) }.allSatisfy {
                metric in
                conditions(of: metric, video).agrees(with: other.conditions(of: metric, otherVideo))
            }
        }
    }

    private func hasValue(_ metric: MetricInfo, _ video: RunVideo) -> Bool {
        scores[video.id]?.contains { $0.metric == metric.id && $0.status == .finished } == true
    }

    /// The order in which each variant received its samples, for each metric of a run that stops early once its comparisons are
    /// decided. A metric that was carried over from such a run keeps the order of that run.
    var sequences: [ReportContent.Column: SampleSequence] {
        // A rule lists the samples by their names in this run, which a report of several runs may have changed.
        let names = Dictionary(ownNames.map { reportName, ownName in (ownName, reportName) }) { first, _ in
            first
        }
        func renamed(_ rule: StoppingRule) -> StoppingRule {
            var rule = rule
            rule.order = rule.order.map { names[$0] ?? $0 }
            return rule
        }
        let ownSequences = plan.hashed.stopping.map(renamed).map { rule in
            plannedIDs.indices.map { SampleSequence(rule, position: $0, among: plannedIDs) }
        }
        var found: [ReportContent.Column: SampleSequence] = [:]
        for metric in plan.metrics {
            let earlierColumn = plan.inputs.earlierColumns?[metric.id]
            let carriedOverSequences = earlierColumn?.stopping.map { stopping in
                let rule = renamed(stopping.rule)
                return (earlierColumn?.origins ?? []).map { origin in
                    origin.map { SampleSequence(rule, position: $0.variantIndex, among: stopping.variantIDs) }
                }
            }
            for (variant, sequence) in zip(plan.variants, ownSequences ?? carriedOverSequences ?? []) {
                found[.init(variantID: variant.id, metric: metric.id)] = sequence
            }
        }
        return found
    }
}

extension FrameSelection {
    /// The options that choose frames, without those that state a default.
    fileprivate var timeText: String? {
        var selection = self
        selection.crop = nil
        selection.referenceCrop = nil
        selection.referenceFit = nil
        selection.timing = nil
        selection.reduction?.reference = nil
        if offset == 0 { selection.offset = nil }
        if lastConditioningFrames == 0 { selection.lastConditioningFrames = nil }
        if conditioningFrames == 1, selection.offset == nil { selection.conditioningFrames = nil }
        return selection.isDefault ? nil : selection.text
    }

    fileprivate var cropText: String? {
        var selection = FrameSelection()
        selection.crop = crop
        selection.referenceCrop = referenceCrop
        selection.referenceFit = referenceFit
        return selection.isDefault ? nil : selection.text
    }
}

extension FrameReduction {
    /// Equal for two videos that were read in the same steps and scaled alike.
    fileprivate var resamplingText: String {
        let scale = Double(result.width) / Double(window.width)
        return "steps of \(NumberFormat.short(step)) frames, scaled to \(Int((100 * scale).rounded())) %"
    }
}

extension MetricInfo {
    /// Motion smoothness expects each frame halfway between its neighbours, so it notices any uneven step. A paired metric
    /// notices any frame that lies beside its time.
    fileprivate func isBiased(by reduction: FrameReduction) -> Bool {
        let unevenness = reduction.unevenness
        if reading == .referencePixels { return reduction.missesTimes }
        if frameLayout?.axes.values.contains(.oddFrames) == true { return unevenness > 0 }
        return unevenness > FrameReduction.slightUnevenness && traits.quantity == .pixelChange
    }
}

extension VideoInputs {
    /// The objects, scene, camera movement and other labels as one text. It is nil if there is no label.
    fileprivate var labelText: String? {
        let all = objects + ([scene, movement?.rawValue] + (labels?.fields ?? [])).compactMap(\.self)
        return all.isEmpty ? nil : all.joined(separator: ", ")
    }
}
