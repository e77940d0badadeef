import Benchmarks
import Files
import Foundation
import Generators
import Hashing
import Media

/// Decides whether a plan's references are the samples' own real videos, and by which rules they are cut.
struct CutPlanner {
    struct Result {
        var cuts: CutRules
        /// Paths of the real videos of the selected samples, by sample.
        var files: [String: String]
    }

    private let configuration: RunConfiguration
    private let suite: any Suite
    private let frames: PlannedFrames
    private var reader: VideoHeader.Reader

    /// So many videos of each model show whether it continues the reference videos.
    private static let inspectedVideos = 16

    init(_ configuration: RunConfiguration, _ suite: any Suite, _ planner: FramePlanner) {
        self.configuration = configuration
        self.suite = suite
        frames = planner.frames
        reader = VideoHeader.Reader(planner.makeDecoder)
    }

    /// nil if the references are a separate set, or follow a public protocol.
    mutating func plan(_ inputs: RunSources, _ variants: PlannedVariants) throws -> Result? {
        guard inputs.references.planned?.kind != .statistics, !suite.definition.prescribesClips else {
            return nil
        }

        let samples = inputs.samples
        let given = inputs.references.videos
        var all = inputs.testSetVideos
        if all.isEmpty { all = try realVideos(of: inputs.finished.all, given: given, inputs.matching) }
        var sources: [String: CutRules.Source] = [:]
        for sample in samples {
            if let path = all[sample.id] { sources[sample.id] = try source(of: sample, at: path) }
        }
        // A broken image in a test set of images is listed as a video.
        guard sources.values.contains(where: { $0.header != nil }) else { return nil }

        // All samples and systems count, so that selecting some of them changes no clip.
        let mayBeCutAlready = variants.all.contains { $0.abilities?.frameStride ?? 1 > 1 }
        let length = mayBeCutAlready ? try commonLength(of: all.values.sorted()) : nil
        let rules = rules(of: variants.all, realLength: length)
        let cuts = CutRules(
            rules: variants.systems.compactMap { rules[$0.system.id] }, sources: sources,
            crop: frames.shared.referenceCrop,
            isImplied: given.isEmpty && samples.allSatisfy { $0.reference == nil },
            pairsByRate: inputs.testSetVideos.isEmpty)
        return Result(cuts: cuts, files: all.filter { sources[$0.key] != nil })
    }

    private mutating func source(of sample: Sample, at path: String) throws -> CutRules.Source {
        // A file that cannot be read fails with its reason when its clip is needed.
        let header = try realHeader(of: path)
        let inputFrame = header == nil ? nil : try? suite.inputFrame(of: sample)
        let content = (try? FileHash.of(path)) ?? ""
        return CutRules.Source(
            content: String(content.prefix(16)), inputFrame: inputFrame ?? 0, header: header)
    }

    private mutating func realHeader(of path: String) throws -> VideoHeader? {
        let selection = frames.selection(ofReference: try? FileHash.of(path))
        var header = try reader.headerWithLength(of: path)
        header?.apply(rate: selection.referenceRate, crop: selection.referenceCrop)
        return header
    }

    /// nil if the videos differ in length.
    private mutating func commonLength(of paths: [String]) throws -> Int? {
        var common: Int?
        for path in paths {
            guard let length = try realHeader(of: path)?.frames else { continue }
            if let common, common != length { return nil }
            common = length
        }
        return common
    }
}

// The rules: the user's options, then the model's settings, then an assumption.
extension CutPlanner {
    /// By the id of the system.
    private func rules(of systems: [PlannedSystem], realLength: Int?) -> [String: CutRules.Rule] {
        var rules = systems.map { rule(of: $0, realLength: realLength) }

        // A control, or a model that states no stride, shares the references of the models beside it.
        let shared =
            rules.filter { [.model, .option].contains($0.strideOrigin) }.compactMap(\.stride).min() ?? 1
        for index in rules.indices where rules[index].strideOrigin == .assumed {
            rules[index].stride = shared
        }
        return Dictionary(zip(systems.map(\.system.id), rules)) { first, _ in first }
    }

    private func rule(of planned: PlannedSystem, realLength: Int?) -> CutRules.Rule {
        let selection = configuration.frameSelection(of: planned.system)
        var rule = CutRules.Rule(strideOrigin: .assumed, offset: selection.offset ?? 0)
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
            let isAlreadyCut = stride > 1 && realLength != nil && realLength == rule.frames
            rule.stride = isAlreadyCut ? 1 : stride
            rule.strideOrigin = isAlreadyCut ? .alreadyCut : .model
        }

        let modelFit = planned.abilities?.firstFrame?.fit.rawValue ?? planned.custom?.declaredFit
        if let stated = selection.referenceFit {
            rule.fit = stated == .stretch ? .stretch : .crop
        } else if configuration.fitting.matchesSize {
            rule.fit = .crop
        } else if let modelFit {
            rule.fit = ReferenceWindow.Fit(rawValue: modelFit)
            rule.checksWindow =
                planned.custom != nil || selection.crop != nil || selection.referenceCrop != nil
        }
        if planned.system.generator?.generatesFirstFrame == true {
            rule.fit = rule.fit ?? .crop
            rule.checksWindow = false
        }
        return rule
    }
}

// Whether the references are the samples' own videos.
extension CutPlanner {
    /// A finished video with the real one that its name or its manifest gives it.
    private struct Pair {
        var sample: String
        var system: String
        var video: String
        var real: String
        var selection: FrameSelection
    }

    /// By sample; empty if the references are a separate set, or are cut already.
    private mutating func realVideos(of finished: [VideoTable.Row], given: [Sample], _ matching: ClipMatching)
        throws
        -> [String: String]
    {
        let pairs = pairs(in: finished, given: given, matching)
        let files = Dictionary(pairs.map { ($0.sample, $0.real) }) { first, _ in first }
        let hasOneForEachSample = pairs.allSatisfy { files[$0.sample] == $0.real }
        let areMostPaired =
            2 * files.count >= suite.samples.count && 2 * Set(files.values).count >= given.count
        guard hasOneForEachSample, areMostPaired, try needCutting(pairs) else { return [:] }
        guard !given.isEmpty else { return files }

        // Equal names prove nothing: two unrelated sets may both be numbered.
        for ofModel in pairs.grouped(by: \.system) {
            let inspected = ofModel.sorted { $0.sample < $1.sample }.prefix(Self.inspectedVideos)
            let continued = try inspected.count { pair in
                try reader.fits(of: pair.video, to: pair.real, pair.selection)?.isEmpty == false
            }
            if 2 * continued > inspected.count { return files }
        }
        return [:]
    }

    private func pairs(in finished: [VideoTable.Row], given: [Sample], _ matching: ClipMatching) -> [Pair] {
        guard !given.isEmpty || suite.samples.contains(where: { $0.reference != nil }) else { return [] }
        return finished.grouped(by: \.model).flatMap { rows in
            let selection = configuration.frames.selection(for: [rows[0].model])
            return rows.compactMap { row -> Pair? in
                let real = given.isEmpty ? row.sample.reference : try? matching.files[VideoPlace(row)]?.get()
                return real.map {
                    Pair(
                        sample: row.sample.id, system: row.model, video: row.video, real: $0,
                        selection: selection)
                }
            }
        }
    }

    /// Whether the real videos have other pixels or more frames than the finished ones. If most are too short, they cannot be
    /// what the models were asked to make.
    private mutating func needCutting(_ pairs: [Pair]) throws -> Bool {
        var differing = 0
        var short = 0
        for pair in pairs {
            guard var video = try reader.headerWithLength(of: pair.video),
                let real = try realHeader(of: pair.real),
                let length = video.frames, let available = real.frames, length > 1
            else { continue }
            video.apply(rate: pair.selection.rate, crop: pair.selection.crop)

            let pairing = FramePairing(pair.selection)
            if available < pairing.neededFrames(forVideoOf: length) {
                short += 1
            } else if video.size != real.size || pairing.offset != 0
                || available >= pairing.neededFrames(forVideoOf: length + 1)
            {
                differing += 1
            }
        }
        return differing > 0 && 2 * short <= pairs.count
    }
}

extension VideoHeader.Reader {
    /// The windows of the real frame that a video's first frame matches; nil if either cannot be read.
    mutating func fits(of video: String, to real: String, _ selection: FrameSelection) throws
        -> [ReferenceWindow.Fit]?
    {
        var view = FrameView(ofVideo: selection)
        if view.removesBars { view.foundPicture = try picture(of: video) }
        guard let content = try? FileHash.of(real) else { return nil }
        return try fact("start in \(content) \(selection.text)", of: video, beside: content) {
            try view.fits(of: video, to: real, at: selection.offset ?? 0, crop: selection.referenceCrop)
        }
    }
}
