import Benchmarks
import Foundation
import Generators
import Hashing
import Media
import Metrics

/// Decides, when a plan is made, which frames of each video and of its reference video are compared.
///
/// It lists all videos of the plan, and gives each variant a `FrameSelection` from options such as `--crop` and `--fps`. It
/// then adds the frame rates that manifests state, and the bars (plain borders) of input images. The reductions of
/// `--protocol common` follow once the reference videos are known. The result is `frames`.
struct FramePlanner: Sendable {
    /// A video of the plan.
    struct Video: Sendable {
        var address: PlannedFrames.Address
        var key: PlannedVideoKey
        var variant: Variant
        /// The path of the file, or nil for a video that is yet to be generated.
        var path: String?
        /// The record of the conversion, if a protocol has made `path`.
        var conversion: ImportedModel.Video?
        /// The expected format of a video that is yet to be generated.
        var expected: VideoHeader?
        var modelStride: Double?
        /// Whether a custom model generates the video. Values in `expected` that its script has not declared are only guesses.
        var isCustom = false
        var declaredFrames: Int?
        var isRateDeclared = false
    }

    private(set) var frames = PlannedFrames()
    private var notes: [Note] = []
    /// The warnings about frame options for models that this test set does not have.
    private(set) var unusedOptions: [String] = []
    /// See `CommonProtocol.awaitedModels`.
    private(set) var awaitedModels: [String] = []
    private(set) var videos: [Video]
    private(set) var variants: [Variant]
    /// The format of generated videos.
    let settings: TestSetProtocol
    /// Opens the record of the files that crash the decoder.
    let makeDecoder: @Sendable () throws -> GuardedDecoder?

    /// - Throws: `RunnerError` for an unknown model, and for options that the test set's protocol overrides.
    init(
        _ sources: RunSources, _ variants: PlannedVariants, _ samples: [SampleRecord],
        _ configuration: RunConfiguration, host: any PlanningHost
    ) throws {
        let testSet = sources.testSet
        let plannedVariants = variants.variants
        self.variants = plannedVariants.map(\.variant)
        settings = variants.settings
        makeDecoder = host.guardedDecoder
        frames.shared = configuration.frames.selection()
        frames.variants = plannedVariants.map(\.variant).map {
            $0.kind == .reference ? FrameSelection() : configuration.frameSelection(of: $0)
        }
        let ids = samples.map(\.id)
        videos = plannedVariants.enumerated().flatMap {
            Self.videos(of: $1, at: $0, samples: ids, variants.settings)
        }
        try check(configuration, plannedVariants.map(\.variant), testSet)
        try takeTimings()
        let readsOwnRates = needsRatesOfTestSetVideos(sources, plannedVariants, configuration)
        try takeRates(
            ofVideos: sources.finished.all.map(\.found),
            references: readsOwnRates ? sources.samples : sources.references.videos)
        // The common protocol finds the bars itself.
        for index in frames.variants.indices
        where configuration.usesCommonProtocol && frames.variants[index].crop == .auto {
            frames.variants[index].crop = nil
        }
        if frames.removesBars { try findBars(inImagesOf: samples, testSet) }
    }

    /// Whether the frame rates of the test set's own videos have to be recorded.
    ///
    /// Rates in the plan change its hash. They are therefore recorded only if they decide which real frames some variant is
    /// compared with, which is the case if it is aligned by time or has no stated stride, and with the common protocol.
    private func needsRatesOfTestSetVideos(
        _ sources: RunSources, _ plannedVariants: [PlannedVariant], _ configuration: RunConfiguration
    ) -> Bool {
        let needsRates = zip(plannedVariants, frames.variants).contains { planned, selection in
            let hasStride = selection.referenceStride != nil || planned.abilities?.frameStride != nil
            return selection.alignment == .time || (planned.variant.competes && !hasStride)
        }
        let usesTestSetVideos = sources.references.videos.isEmpty && !sources.testSetVideos.isEmpty
        return usesTestSetVideos && (needsRates || configuration.usesCommonProtocol)
    }

    /// Plans the reductions that give all videos of a sample the same size, length and rate.
    mutating func planCommonProtocol(
        _ plannedVariants: [PlannedVariant], _ samples: [SampleRecord], _ sources: RunSources,
        cuts: CutRules?,
        _ configuration: RunConfiguration, host: any PlanningHost
    ) throws {
        let common = try CommonProtocol(
            self, plannedVariants, samples, sources, cuts: cuts, configuration, host: host)
        frames.common = common.videos
        frames.samplesPairedByTime = common.samplesPairedByTime.unlessEmpty
        awaitedModels = common.awaitedModels
        if let note = common.note { notes.append(note) }
    }

    /// Gives every frame that the common protocol keeps a reference frame. A video that is faster than its reference would
    /// otherwise lose some, where `SampleTimes` does not know the reference, as in a dataset with prescribed clips.
    mutating func holdReferenceFrames(of pairs: PlannedPairs) {
        for (key, video) in frames.common ?? [:] where video.reduction.reference == nil {
            let pair = pairs[PlannedFrames.Address(key: key)]
            let pairing = FramePairing(pair.selection, step: pair.pace.step)
            guard pairing.step < 1 else { continue }
            let held = FrameReduction.ReferenceFrames(
                first: pairing.offset, step: (pairing.step * video.reduction.step).withoutRoundingError)
            let losesFrames = (0..<video.reduction.result.frames).contains {
                held.number(for: $0) != nil
                    && pairing.referenceFrame(for: $0, reducedBy: video.reduction) == nil
            }
            if losesFrames { frames.common?[key]?.reduction.reference = held }
        }
    }

    /// Adds the column of real clips as a further variant. With `--real-clips`, the reference clips of one model are scored like
    /// a model's videos, and get the same reductions as that model's.
    ///
    /// - Parameter seed: any seed of the column's model, if that model generates its videos.
    mutating func add(_ column: RealClipColumn, samples: [String], seed: Int) {
        let modelSeed = variants[column.modelIndex].kind == .generated ? seed : 0
        for sample in samples {
            let ofModel = PlannedFrames.Address(
                variantIndex: column.modelIndex, sample: sample, seed: modelSeed)
            guard var common = frames.common?[ofModel.key] else { continue }
            // The clips have the format of the model's picture. Only bars that the model has declared are in them.
            if variants[column.modelIndex].kind == .imported { common.picture = nil }
            // They have the reference frames of the model's own frames.
            common.reduction.reference = nil
            let address = PlannedFrames.Address(variantIndex: frames.variants.count, sample: sample)
            frames.common?[address.key] = common
        }
        videos += Self.videos(of: column.variant, at: frames.variants.count, samples: samples, settings)
        frames.variants.append(column.selection)
        variants.append(column.variant.variant)
    }

    private mutating func findBars(inImagesOf samples: [SampleRecord], _ testSet: any TestSet) throws {
        guard samples.contains(where: { $0.imageHash != nil }) else { return }
        let decoder = try makeDecoder()
        var pictures: [String: FrameCrop.Window] = [:]
        for sample in samples { pictures[sample.id] = sample.pictureOfInput(in: testSet, decoder: decoder) }
        frames.inputPictures = pictures.isEmpty ? nil : pictures
        if let note = frames.noteOnInputBars { notes.append(.routine(note)) }
    }

    /// Lists a variant's videos: each finished file, or else one entry for each sample, which stands for all its seeds.
    static func videos(
        of planned: PlannedVariant, at position: Int, samples: [String], _ settings: TestSetProtocol
    )
        -> [Video]
    {
        let variant = planned.variant
        guard case .files(let files) = planned.producer else {
            let header = VideoHeader(
                width: planned.size?.width ?? settings.width, height: planned.size?.height ?? settings.height,
                frames: planned.size?.frames ?? settings.frames,
                rate: planned.framesPerSecond ?? settings.framesPerSecond)
            return samples.map {
                Video(
                    address: .init(variantIndex: position, sample: $0), key: PlannedVideoKey(sample: $0),
                    variant: variant,
                    expected: header, modelStride: planned.abilities?.frameStride,
                    isCustom: planned.custom != nil,
                    declaredFrames: planned.size?.frames ?? planned.custom?.declaredFrames,
                    isRateDeclared: planned.framesPerSecond != nil)
            }
        }
        let name = variant.generator?.settings[Variant.nameSetting] ?? Variant.unnamed
        return files.readable(of: samples).map { video in
            Video(
                address: .init(variantIndex: position, sample: video.sample, seed: video.index),
                key: PlannedVideoKey(sample: video.sample, variantID: name, seed: video.index),
                variant: variant,
                path: video.file, conversion: video.original == nil ? nil : video)
        }
    }

    private mutating func check(
        _ configuration: RunConfiguration, _ variants: [Variant], _ testSet: any TestSet
    )
        throws
    {
        let names = variants.flatMap(\.optionNames).uniqued()
        for model in configuration.frames.models
        where !names.contains(model) && configuration.onlyVariants.isEmpty {
            // The test sets of a sweep share their options, but not all of their models.
            guard configuration.reportFolder != nil else {
                throw RunnerError.unknownName(kind: "model", model, names)
            }
            unusedOptions.append(
                "the frame options for “\(model)” have no effect: this test set has no model of that name")
        }
        guard configuration.reference.isEmpty, testSet.definition.prescribesClips
        else { return }
        for option in [FrameOptions.Option.referenceFPS, .referenceCrop, .referenceStride] {
            guard let text = configuration.frames.text(of: option) else { continue }
            throw RunnerError.option(
                option.flag,
                expected: "no value, because the test set “\(testSet.id)” prepares its own reference videos",
                found: text, advice: "Use it together with --reference.")
        }
    }

    private mutating func takeTimings() throws {
        let byPath = try timings(of: videos.compactMap(\.path))
        var timings: [String: FrameSelection.Timing] = [:]
        for video in videos { timings[video.address.key] = video.path.flatMap { byPath[$0] } }
        frames.timings = timings.unlessEmpty
    }

    /// What the times of their frames say about those files whose header says otherwise, by path.
    private func timings(of paths: [String]) throws -> [String: FrameSelection.Timing] {
        var reader = VideoHeader.Reader(makeDecoder)
        var timings: [String: FrameSelection.Timing] = [:]
        _ = try PlanningProgress.map(paths, "measuring video") { timings[$0] = try reader.timing(of: $0) }
        return timings
    }

    /// The same for reference videos. Public datasets have constant rates, and too many files to open each for that.
    func timings(ofReferences paths: [String], in testSet: any TestSet) throws
        -> [String: FrameSelection.Timing]
    {
        testSet.definition.source == .dataset ? [:] : try timings(of: Set(paths).sorted())
    }

    /// Records the frame rates in a manifest's column `fps`. A rate that equals the file's own is ignored, so no key changes.
    private mutating func takeRates(ofVideos found: [Sample], references: [Sample]) throws {
        var reader = VideoHeader.Reader(makeDecoder)
        var replacedRateCount = 0
        func rates(of samples: [Sample]) throws -> [String: Double] {
            var rates: [String: Double] = [:]
            for sample in samples {
                guard let path = sample.video, let rate = sample.framesPerSecond else { continue }
                if MediaPath(path).canStateFrameRate {
                    guard let stated = try reader.header(of: path)?.rate,
                        FrameSelection.areDifferent(stated, rate)
                    else { continue }
                    replacedRateCount += 1
                }
                rates[path] = rate
            }
            return rates
        }
        let videosWithoutRate = videos.filter { frames.variants[$0.address.variantIndex].rate == nil }
        let paths = Set(videosWithoutRate.compactMap(\.path))
        let foundRates = try rates(of: found.filter { $0.video.map(paths.contains) ?? false })
        for video in videosWithoutRate {
            frames.rates[video.address.key] = video.path.flatMap { foundRates[$0] }
        }
        let referenceRates = try rates(of: frames.shared.referenceRate == nil ? references : [])
        for (path, rate) in referenceRates.sorted(by: <) {
            if let content = try? FileHash.of(path) { frames.referenceRates[content] = rate }
        }
        guard replacedRateCount > 0 else { return }
        let files = CountText.text(replacedRateCount, "file states", "files state")
        notes.append(.routine("the manifest's column “fps” replaces the frame rate that \(files)"))
    }

    /// Adds the selections to a plan, and to the reference videos of its distribution metrics.
    func complete(_ plan: inout RunPlan, reference: inout ReferenceSource) {
        plan.hashed.frames = frames.isDefault ? nil : frames
        plan.findings.notes += (notes + unusedOptions.map(Note.routine)).map { $0.at(.detail) }
        guard plan.hashed.cuts == nil, case .videos(var videos) = reference else { return }
        let readsSet = plan.metrics.contains { $0.neededInputs.contains(.referenceSet) }
        for index in videos.indices where videos[index].clip == nil {
            let path = videos[index].path
            var selection = frames.selection(ofReference: try? FileHash.of(path))
            selection.referenceStride = selection.referenceStride ?? videos[index].stride
            videos[index].view = FrameView(ofReference: selection)
            if readsSet, selection.referenceRate == nil, !MediaPath(path).canStateFrameRate {
                plan.findings.isReferenceRateUnknown = true
            }
        }
        reference = .videos(videos)
    }
}
