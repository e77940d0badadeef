import Benchmarks
import Files
import Foundation
import Generators
import Hashing
import Media

/// Decides the `CutRules`: the stride, offset and window with which reference clips are cut from the samples' own videos.
///
/// For example, a model that makes 16 frames at stride 3 is compared with frames 0, 3, …, 45 of each real video. The offset is
/// the real frame to start from, and the window is the area of the picture.
///
/// `plan` has three steps:
/// 1. It reads the format and the length of each real video. A `Demand` says how far the frames have to be counted.
/// 2. It derives a rule for each variant, which is a model with one choice of settings; see `CutPlanner+Rules.swift`.
/// 3. Videos from `--reference` may have been cut by the user already, so a `Survey` checks whether any of them needs cutting.
struct CutPlanner {
    struct Result {
        var cuts: CutRules
        /// Paths of the real videos of the selected samples, by sample.
        var files: [String: String]
    }

    let configuration: RunConfiguration
    private let sources: RunSources
    private let planner: FramePlanner
    private var reader: VideoHeader.Reader

    private var frames: PlannedFrames { planner.frames }
    /// Whether the real videos are given apart from a test set, as users do with clips that they have cut themselves.
    var areGivenApart: Bool { sources.testSetVideos.isEmpty }

    init(_ sources: RunSources, _ planner: FramePlanner, _ configuration: RunConfiguration) {
        self.configuration = configuration
        self.sources = sources
        self.planner = planner
        reader = VideoHeader.Reader(planner.makeDecoder)
    }

    /// Returns the rules, or nil if all references are read whole or as a public protocol prescribes.
    ///
    /// - Parameter files: the path of the real video of each sample, by its id.
    /// - Parameter needsClips: false if no metric reads them. Pictures then need only their sizes.
    mutating func plan(_ files: [String: String], _ variants: PlannedVariants, needsClips: Bool) throws
        -> Result?
    {
        guard var cuts = try statedCuts(files, variants, needsLengths: needsClips || areGivenApart) else {
            return nil
        }
        guard areGivenApart, !sources.scoresRealClips else { return Result(cuts: cuts, files: files) }

        // A moment is a time range within a file.
        let moments = files.filter { MediaPath($0.value).moment != nil }.sorted(by: <)
        if !moments.isEmpty { cuts.moments = GivenReferences.hash(of: moments.map(\.value)) }
        let survey = try survey(cuts)
        guard survey.hasClips else { return nil }
        if survey.needingCut == 0 {
            let usesAllGiven = Set(files.values).isSuperset(of: sources.matching.given)
            let areAllWhole = survey.whole.count == cuts.rules.count * sources.samples.count
            // If every given video is used as it is, rules would change no score. They would change the plan's hash, though, and
            // stored runs could not be resumed.
            if usesAllGiven, areAllWhole { return nil }
            // Nothing needs cutting, so the rules only select which of the given videos are used.
            cuts.areCutAlready = true
        }
        return Result(cuts: cuts, files: files)
    }

    /// Returns the rules whether or not any video needs cutting; nil without a readable real video.
    mutating func statedCuts(_ files: [String: String], _ variants: PlannedVariants, needsLengths: Bool)
        throws
        -> CutRules?
    {
        var real: [String: CutRules.Source] = [:]
        let demands = needsLengths && !files.isEmpty ? try demands(of: variants) : nil
        _ = try PlanningProgress.map(sources.samples, "opening reference video") { sample in
            guard let path = files[sample.id] else { return }
            real[sample.id] = try source(of: sample, at: path, demands)
        }
        // A broken image in a test set of images is listed as a video.
        guard real.values.contains(where: { $0.header != nil }) else { return nil }
        for sample in frames.samplesPairedByTime ?? [] { real[sample]?.isPairedByTime = true }

        // All variants count, so that selecting some of them changes no clip.
        let rules = rules(of: variants.all, realLengths: Set(real.values.compactMap(\.header?.frames)))
        return CutRules(
            rules: variants.variants.compactMap { rules[$0.variant.id] }, sources: real,
            crop: frames.shared.referenceCrop,
            isImplied: sources.references.videos.isEmpty
                && sources.samples.allSatisfy { $0.reference == nil })
    }

    /// The stride and length that one variant's clips may need from a real video.
    private struct Demand {
        var rule: CutRules.Rule
        /// The length of its longest video, or nil if that is unknown before generating.
        var frames: Int?
        /// The lowest frame rate of its videos.
        var rate: Double?

        /// The number of real frames beyond which a video's length changes no clip and no advice, so that counting can stop
        /// there. It is `.max` if all frames must be counted.
        func decidingLength(realRate: Double?) -> Int {
            guard let frames else { return .max }
            var stride = rule.stride ?? 1
            // A rule without a stride follows the frame rates: 24 real frames a second against 8 make the stride 3.
            if rule.stride == nil, let realRate {
                guard let rate else { return .max }
                stride = max(stride, realRate / rate)
            }
            return VideoHeader.lengthBeyond(frames, stride: stride, offset: rule.offset)
        }
    }

    /// Returns a demand for each variant: from its finished videos if there are any, or else from what its model states.
    private mutating func demands(of variants: PlannedVariants) throws -> [Demand] {
        var finished: [String: [VideoHeader]] = [:]
        for video in planner.videos {
            guard let path = video.path, var header = try reader.headerWithLength(of: path) else { continue }
            header.apply(rate: frames.selection(of: video.address).rate, crop: nil)
            finished[video.variant.id, default: []].append(header)
        }
        return rules(of: variants.all, realLengths: []).map { variantID, rule in
            guard let videos = finished[variantID] else {
                return Demand(rule: rule, frames: rule.frames, rate: rule.format?.rate)
            }
            return Demand(
                rule: rule, frames: videos.compactMap(\.frames).max(), rate: videos.compactMap(\.rate).min())
        }
    }

    /// Reads the hash, the format and the input frame of a sample's real video.
    ///
    /// - Parameter demands: nil if the video's length does not matter.
    private mutating func source(of sample: Sample, at path: String, _ demands: [Demand]?) throws
        -> CutRules.Source
    {
        let content = try? FileHash.of(path)
        // A file that cannot be read fails with its reason when its clip is needed.
        var header: VideoHeader?
        let selection = frames.selection(ofReference: content)
        if let demands {
            let realRate = try selection.referenceRate ?? reader.header(of: path)?.rate
            let limit = demands.map { $0.decidingLength(realRate: realRate) }.max() ?? .max
            let startsAtZero = sources.testSet.definition.conditioningFrame == .first
            header = try reader.headerWithLength(of: path, exactUpTo: startsAtZero ? limit : .max)
        } else if sample.image == nil, sample.video ?? sample.reference == path, let read = sources.readInput
        {
            // The input image is a frame of this video, so it has the size of the video.
            header = InputImage(of: sample, in: sources.testSet, read: read).pixels.map {
                VideoHeader(width: $0.width, height: $0.height)
            }
        } else {
            header = try reader.header(of: path)
        }
        header?.apply(rate: selection.referenceRate, crop: selection.referenceCrop)
        let inputFrame = header == nil ? nil : try? sources.testSet.inputFrame(of: sample)
        return CutRules.Source(
            content: String(content?.prefix(16) ?? ""), inputFrame: inputFrame ?? 0, header: header)
    }

    /// How the real videos compare with the videos that they belong to.
    private struct Survey {
        /// The variants and samples whose clip is all of the real video.
        var whole: Set<PlannedFrames.Address> = []
        /// The number of models' videos that have a real video.
        var pairs = 0
        /// The number of pairs whose real video has to be shortened, thinned out or resized, or may have to be.
        var needingCut = 0
        /// The number of pairs whose real video has fewer frames than the model's video, and too few for its clip.
        var shorterThanVideo = 0

        /// Whether clips can be taken from the real videos. If most of them are shorter than the models' videos, they are not
        /// what the models were asked to make, and count as a separate reference set.
        var hasClips: Bool {
            let areMostShorter = 2 * shorterThanVideo > pairs
            return whole.count + needingCut > 0 && !areMostShorter
        }
    }

    private mutating func survey(_ cuts: CutRules) throws -> Survey {
        var survey = Survey()
        for video in planner.videos {
            let address = PlannedFrames.Address(
                variantIndex: video.address.variantIndex, sample: video.address.sample)
            guard let real = cuts.sources[address.sample]?.header, let available = real.frames else {
                continue
            }
            let selection = frames.selection(of: video.address)
            var format = cuts.rules[address.variantIndex].format
            if let path = video.path {
                format = try reader.headerWithLength(of: path)
                format?.apply(rate: selection.rate, crop: selection.crop)
                guard format?.frames ?? 0 > 1 else { continue }
            }
            survey.pairs += 1
            // `step` is the stride for this pair, and `pairing` says which real frame belongs to each frame of the video.
            let step = cuts.pace(of: address.sample, variantIndex: address.variantIndex, video: format).step
            guard let length = format?.frames,
                let pairing = cuts.clip(of: address.sample, variantIndex: address.variantIndex, step: step)?
                    .pairing
            else {
                survey.needingCut += 1
                continue
            }

            let needed = pairing.neededFrames(forVideoOf: length)
            if available < min(needed, length + pairing.offset) { survey.shorterThanVideo += 1 }
            guard available >= needed else { continue }
            // The real video is the clip if it starts with it, is read at the usual stride, and has no frame to spare.
            let hasOnlyItsFrames =
                pairing.offset == 0 && pairing.step == (frames.shared.referenceStride ?? 1)
                && available < pairing.neededFrames(forVideoOf: length + 1)
            if hasOnlyItsFrames, format?.size == real.size {
                survey.whole.insert(address)
            } else {
                survey.needingCut += 1
            }
        }
        return survey
    }
}
