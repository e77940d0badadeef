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
/// `plan` reads the format of each real video and derives a rule for each variant. Videos from `--reference` may have been cut
/// by the user already, so it then checks whether any of them needs cutting at all.
struct CutPlanner {
    struct Result {
        var cuts: CutRules
        /// Paths of the real videos of the selected samples, by sample.
        var files: [String: String]
    }

    private let configuration: RunConfiguration
    private let sources: RunSources
    private let planner: FramePlanner
    private var reader: VideoHeader.Reader

    private var frames: PlannedFrames { planner.frames }
    /// Whether the real videos are given apart from a test set, as users do with clips that they have cut themselves.
    private var areGivenApart: Bool { sources.testSetVideos.isEmpty }

    init(_ sources: RunSources, _ planner: FramePlanner, _ configuration: RunConfiguration) {
        self.configuration = configuration
        self.sources = sources
        self.planner = planner
        reader = VideoHeader.Reader(planner.makeDecoder)
    }

    /// Returns the rules, or nil if all references are read whole or as a public protocol prescribes.
    ///
    /// - Parameter files: `ReferenceLinks.files`.
    /// - Parameter needsClips: false if no metric reads them. Pictures then need only their sizes.
    mutating func plan(_ files: [String: String], _ variants: PlannedVariants, needsClips: Bool) throws
        -> Result?
    {
        var real: [String: CutRules.Source] = [:]
        let needsLengths = (needsClips || areGivenApart) && !files.isEmpty
        let demands = needsLengths ? try demands(of: variants) : nil
        _ = try PlanningProgress.map(sources.samples, "opening reference video") { sample in
            guard let path = files[sample.id] else { return }
            real[sample.id] = try source(of: sample, at: path, demands)
        }
        // A broken image in a test set of images is listed as a video.
        guard real.values.contains(where: { $0.header != nil }) else { return nil }

        // All variants count, so that selecting some of them changes no clip.
        let rules = rules(of: variants.all, realLengths: Set(real.values.compactMap(\.header?.frames)))
        var cuts = CutRules(
            rules: variants.variants.compactMap { rules[$0.variant.id] }, sources: real,
            crop: frames.shared.referenceCrop,
            isImplied: sources.references.videos.isEmpty
                && sources.samples.allSatisfy { $0.reference == nil })
        guard areGivenApart, !sources.scoresRealClips else { return Result(cuts: cuts, files: files) }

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
            cuts.areCutAlready = true
        }
        return Result(cuts: cuts, files: files)
    }

    /// The stride and length that one variant's clips may need from a real video.
    private struct Demand {
        var rule: CutRules.Rule
        /// The length of its longest video, or nil if that is unknown before generating.
        var frames: Int?
        /// The lowest frame rate of its videos.
        var rate: Double?

        /// The number of real frames beyond which a video's length changes no clip and no advice.
        func decidingLength(realRate: Double?) -> Int {
            guard let frames else { return .max }
            var stride = rule.stride ?? 1
            if rule.stride == nil, let realRate {
                guard let rate else { return .max }
                stride = max(stride, realRate / rate)
            }
            return VideoHeader.lengthBeyond(frames, stride: stride, offset: rule.offset)
        }
    }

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
        var needingCut = 0
        var shorterThanVideo = 0
        var pairs = 0

        /// Whether clips can be taken from the real videos. If most of them are shorter than the models' videos, they are not
        /// what the models were asked to make, and count as a separate reference set.
        var hasClips: Bool { whole.count + needingCut > 0 && 2 * shorterThanVideo <= pairs }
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

// Derives each variant's rule from the user's options, or else the model's settings, or else its videos.
extension CutPlanner {
    /// Returns the rules by variant id.
    private func rules(of variants: [PlannedVariant], realLengths: Set<Int>) -> [String: CutRules.Rule] {
        let ownRules = variants.map { rule(of: $0, realLengths: realLengths) }
        let stated = ownRules.indices.filter { ownRules[$0].strideOrigin != .videos }
        func slowest(_ indices: [Int]) -> CutRules.Rule? {
            indices.map { ownRules[$0] }.min { ($0.stride ?? .infinity) < ($1.stride ?? .infinity) }
        }

        var rules: [String: CutRules.Rule] = [:]
        for (planned, var rule) in zip(variants, ownRules) {
            // A control, such as a still image repeated as a video, has no stride of its own. It takes that of the models with
            // its format, or else the smallest stride that any variant states.
            let isControl = planned.variant.isControl == true
            let modelsOfSameFormat = ownRules.indices.filter {
                isControl && variants[$0].variant.competes && variants[$0].videoFormat == planned.videoFormat
            }
            let statedOfSameFormat = modelsOfSameFormat.filter(stated.contains)
            let followsVideos = !modelsOfSameFormat.isEmpty && statedOfSameFormat.isEmpty
            if isControl, rule.strideOrigin == .videos, !followsVideos {
                let leader =
                    slowest(statedOfSameFormat) ?? slowest(stated.filter { ownRules[$0].stride != nil })
                rule.strideOrigin = .assumed
                rule.stride = leader == nil ? 1 : leader?.stride
                rule.acceptsCutVideos = leader?.acceptsCutVideos
            }
            if let model = slowest(modelsOfSameFormat),
                configuration.frameSelection(of: planned.variant).offset == nil
            {
                rule.offset = model.offset
            }
            rules[planned.variant.id] = rule
        }
        return rules
    }

    private func rule(of planned: PlannedVariant, realLengths: Set<Int>) -> CutRules.Rule {
        let selection = configuration.frameSelection(of: planned.variant)
        var rule = CutRules.Rule(strideOrigin: .videos, offset: selection.offset ?? 0)
        rule.modelStride = planned.abilities?.frameStride
        rule.frames = planned.size?.frames ?? planned.custom?.declaredFrames
        if let size = planned.size {
            rule.format = VideoHeader(
                width: size.width, height: size.height, frames: size.frames,
                rate: planned.videoFormat?.framesPerSecond)
            rule.format?.apply(rate: selection.rate, crop: selection.crop)
        }

        if selection.referenceStride != nil || selection.alignment == .time {
            rule.stride = selection.referenceStride
            rule.strideOrigin = .option
        } else if let stride = rule.modelStride {
            // A real video with exactly the model's length was probably cut by the user, and must not be thinned out again.
            let suggestsCutVideos = rule.frames.map(realLengths.contains) ?? areGivenApart
            let mayBeCut = stride > 1 && suggestsCutVideos
            let areAllCut = mayBeCut && rule.frames != nil && realLengths.count == 1
            rule.stride = areAllCut ? 1 : stride
            rule.strideOrigin = areAllCut ? .alreadyCut : .model
            if mayBeCut, !areAllCut { rule.acceptsCutVideos = true }
        } else if selection.alignment == .index {
            rule.stride = 1
            rule.strideOrigin = .option
        }

        if let stated = selection.statedFit {
            rule.fit = stated
        } else if configuration.fitting.matchesSize {
            rule.fit = .crop
        } else if let fit = planned.imageFit {
            rule.fit = fit
            rule.checksWindow =
                planned.custom != nil || selection.crop != nil || selection.referenceCrop != nil
        }
        if planned.variant.generator?.generatesFirstFrame == true {
            rule.fit = rule.fit ?? .crop
            rule.checksWindow = false
        }
        return rule
    }
}
