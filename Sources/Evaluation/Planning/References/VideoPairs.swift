import Benchmarks
import Files
import Foundation
import Hashing
import Media
import Metrics

/// The options for reference clips whose size or length differs from the video's.
public struct PairFitting: Sendable, Hashable {
    /// Scale the real clip until it covers the video, and cut its middle out; else the pair fails.
    public var matchesSize = false
    /// Compare the frames that both have; else a real clip with fewer frames fails.
    public var matchesLength = false

    public init() {}

    /// Part of what identifies values; empty for none.
    var label: String { (matchesSize ? "size" : "") + (matchesLength ? "length" : "") }
}

/// Identifies a video of a plan, or all videos of a sample, for matching with reference clips.
package struct PlannedVideoKey: Hashable, Sendable {
    let sample: String
    /// The model and seed that distinguish it from the sample's other videos. It is empty if the key stands for all of them.
    var video: String { model.map { "\($0) \(seed)" } ?? "" }
    private(set) var model: String?
    private(set) var seed = 0

    init(sample: String) { self.sample = sample }

    init(_ row: VideoTable.Row) { self.init(sample: row.sample.id, variantID: row.model, seed: row.seed) }

    init(sample: String, variantID: String, seed: Int) {
        self.sample = sample
        self.model = variantID
        self.seed = seed
    }
}

/// Pairs each video of a plan with the real video that metrics such as PSNR compare it with, frame by frame.
///
/// The pairs are matched once, when the plan is made. For each video, this type knows the real file, which of its frames form
/// the reference clip, or why there is none. If the right frames are in doubt, it holds a `ClipQuestion` for the user. It also
/// makes the texts that identify a clip in the keys of stored scores.
///
/// A clip comes from one of four places:
/// - A procedural test set renders it (`areRendered`), and there is no file.
/// - A dataset prescribes its frames and format (`prescribed`).
/// - It is cut from the sample's own real video, by the rules in `cuts`.
/// - It is a file that a manifest names, or that has been matched among those of `--reference`.
package struct VideoPairs: Sendable {
    package struct Video {
        /// The sample, with any inputs that only this video has.
        package var sample: Sample
        package var key: PlannedVideoKey
        var address: PlannedFrames.Address
        /// The number of frames, or nil until the video has been generated or read.
        var frames: Int?
        var rate: Double?
    }

    private var files: [PlannedVideoKey: String] = [:]
    /// `FrameSelection.Timing.id` of the reference videos that hold frames, by path.
    private var holds: [String: String] = [:]
    /// The shortened hash of each readable reference video with its sample, in the plan's order.
    private var pairs: [(sample: String, content: String)] = []
    /// The reasons why videos have no clip, in the form of `Reason.parts`, by sample and `PlannedVideoKey.video`.
    private(set) var gaps: [String: [String: [String]]] = [:]
    /// How clips were matched, or why they were not.
    private(set) var notes: [String] = []
    /// Which of their frames are compared.
    private(set) var alignment = PlannedPairs()
    /// The questions that finished videos and the descriptions of models raise.
    private(set) var questions = ClipQuestions()
    /// The finished videos that have an open question.
    private var unanswered: Set<PlannedFrames.Address> = []
    /// Whether the test set renders or prescribes its real clips.
    let hasProtocol: Bool
    /// Whether distribution metrics read these videos too, and not those of a protocol or of another set.
    let areReferenceSet: Bool
    /// Whether the clips are known to belong to their videos by more than equal names.
    let areLinked: Bool
    private let testSet: any TestSet
    private let hash: String
    package let fitting: PairFitting
    /// The format of the clips if a dataset prescribes them, and otherwise nil.
    private let prescribed: TestSetProtocol?
    /// The rules for the clips if they are cut from the samples' own videos, and otherwise nil.
    let cuts: CutRules?
    /// An example, if most input images are unrelated to the real videos that their names have given them.
    let unrelatedSample: String?

    /// Matches each video with its reference video, aligns the two, and checks the alignment.
    ///
    /// - Parameters:
    ///   - ownCuts: the samples' own videos, if they are the references.
    ///   - hash: the test set's; making it reads every file of a data set.
    init(
        _ matching: ClipMatching, ownCuts: CutPlanner.Result?, unrelatedSample: String?,
        for samples: [Sample],
        in testSet: any TestSet, hash: String,
        _ configuration: RunConfiguration, _ frames: FramePlanner
    ) throws {
        self.testSet = testSet
        self.hash = hash
        self.unrelatedSample = unrelatedSample
        fitting = configuration.fitting
        cuts = ownCuts?.cuts.areCutAlready == true ? nil : ownCuts?.cuts
        prescribed = testSet.definition.clipStride == nil ? nil : testSet.protocolSettings
        hasProtocol = testSet.definition.source == .procedural || testSet.definition.prescribesClips
        areLinked = ownCuts != nil || configuration.reference.isEmpty
        areReferenceSet = !hasProtocol && (areLinked || !matching.files.isEmpty)
        notes = matching.notes
        let chosen = Dictionary(uniqueKeysWithValues: samples.map { ($0.id, $0) })
        let finished = testSet.finishedVideos(of: samples)
        findFiles(matching, ownCuts: ownCuts) { finished[$0] ?? chosen[$0.sample] }
        holds = try frames.timings(ofReferences: Array(files.values), in: testSet).compactMapValues(\.id)
        alignment = try frames.pairs(with: self, samples, fitting: fitting)
        try askQuestions(about: frames) { finished[$0] ?? chosen[$0.sample] }
    }

    /// Finds the reference file of each video, and records in `gaps` why the others have none.
    ///
    /// - Parameter sampleOfVideo: returns the sample with the video's own inputs, or nil if it is not selected.
    private mutating func findFiles(
        _ matching: ClipMatching, ownCuts: CutPlanner.Result?, sampleOfVideo: (PlannedVideoKey) -> Sample?
    ) {
        let matched = matching.files
        var reasons: [String: [(video: String, parts: [String]?)]] = [:]
        for key in matching.keys {
            guard let sample = sampleOfVideo(key) else { continue }
            var reason: Reason?
            let linked = ownCuts == nil ? try? matched[key]?.get() : ownCuts?.files[sample.id]
            if let file = linked ?? sample.reference {
                files[key] = file
                if let content = try? FileHash.of(file) {
                    let clip = testSet.publishedClip(of: sample).map { "-\($0.id)" } ?? ""
                    pairs.append((sample.id, content.prefix(16) + clip))
                }
            } else if case .failure(let doubt)? = matched[key] {
                reason = doubt
            } else if !areRendered {
                reason = .lacks(.realClip)
            }
            reasons[sample.id, default: []].append((key.video, reason?.parts))
        }
        gaps = reasons.compactMapValues { videos -> [String: [String]]? in
            // A reason that all videos of a sample share is stored once, under the empty key.
            let haveSameReason = videos.allSatisfy { $0.parts == videos[0].parts }
            if haveSameReason { return videos[0].parts.map { ["": $0] } }
            return videos.reduce(into: [:]) { byVideo, gap in byVideo[gap.video] = gap.parts }
        }
    }

    /// Checks whether the videos fit their clips, and keeps the doubts that only the user can settle.
    private mutating func askQuestions(about planner: FramePlanner, sample: (PlannedVideoKey) -> Sample?)
        throws
    {
        let videos = planner.videos.compactMap { video in
            sample(video.key).map {
                ClipQuestions.Video(
                    pair: Video(sample: $0, key: video.key, address: video.address), path: video.path)
            }
        }
        var found = ClipQuestions(among: planner.variants)
        var reader = VideoHeader.Reader(planner.makeDecoder)
        try found.ask(about: videos, in: self, &reader)
        questions = found
        unanswered = Set(videos.filter { $0.path != nil }.map(\.pair.address).filter(found.isOpen))
    }

    private var areRendered: Bool { testSet.definition.source == .procedural }

    /// The strides of the real videos that are paired by time, by path.
    func stridesByTime(of videos: [FramePlanner.Video]) -> [String: Double] {
        var strides: [String: Double] = [:]
        for video in videos {
            guard case .byTime(let stride) = alignment[video.address].pace, stride > 1,
                let path = file(at: video.key)
            else { continue }
            strides[path] = stride
        }
        return strides
    }

    func hasClip(_ video: Video) -> Bool { areRendered || file(at: video.key) != nil }

    /// The identity of each sample's reference clips, for reports of several runs. The videos of one sample may have different
    /// clips.
    var contents: [String: String] {
        Dictionary(grouping: pairs, by: \.sample).mapValues {
            Set($0.map(\.content)).sorted().joined(separator: " ")
        }
    }

    /// Records the identity of these clips in each paired metric, so that its scores are not mixed with those for other clips.
    func mark(_ metrics: inout [MetricInfo]) {
        let lines =
            pairs.map { "\($0.sample) \($0.content)" } + alignment.identities
            + unanswered.map { "\($0.key) unanswered" }.sorted() + holds.values.sorted()
        let stride = prescribed == nil ? "" : " at stride \(testSet.definition.clipStride ?? 1)"
        for index in metrics.indices where metrics[index].neededInputs.contains(.realClip) {
            metrics[index].counterpart =
                "real clips \(fitting.label)\(areRendered ? " \(hash)" : "")\(stride)"
            metrics[index].pairing = lines.isEmpty ? nil : SHA256.hex(of: lines.joined(separator: "\n").utf8)
            if fitting.matchesSize { metrics[index].title += ", real clips scaled" }
        }
    }

    package func file(at key: PlannedVideoKey) -> String? {
        files[key] ?? files[PlannedVideoKey(sample: key.sample)]
    }

    package func pairing(of video: Video) -> FramePairing {
        let planned = alignment[video.address]
        return FramePairing(planned.selection, step: planned.pace(for: video).step)
    }

    /// Whether the test set's protocol chooses the frames of a clip.
    func isPreparedByTestSet(_ sample: Sample) -> Bool { prescribedClip(of: sample) != nil }

    private func prescribedClip(of sample: Sample) -> ClipSpec? {
        guard let prescribed, sample.reference != nil else { return nil }
        return ClipSpec(prescribed: prescribed, frames: testSet.publishedClip(of: sample))
    }

    /// Returns the clip that a video is compared with. This decodes the real video if its length decides where the clip starts.
    package func clip(of video: Video) throws -> ClipSpec {
        let sample = video.sample
        let pairing = pairing(of: video)
        if let cuts,
            var ownClip = cuts.clip(
                of: sample.id, variantIndex: video.address.variantIndex, step: pairing.step)
        {
            let variantIndex = video.address.variantIndex
            // For some variants, only a video's length shows whether the real video has been cut to match it already. Such a
            // real video is read frame by frame.
            let isCut =
                alignment.awaitingLength.contains(variantIndex)
                && cuts.isCutAlready(sample.id, variantIndex: variantIndex, videoLength: video.frames)
            ownClip.pairing = FramePairing(pairing.selection, step: isCut ? 1 : pairing.step)
            return ownClip
        }

        let fit = pairing.selection.referenceFit ?? (fitting.matchesSize ? .crop : nil)
        var clip = ClipSpec(
            published: testSet.publishedClip(of: sample), pairing: pairing, resampler: .requested(fit))
        if let format = prescribedClip(of: sample)?.format {
            clip.resampler = .published(format, otherwise: fit)
        }
        // A file from --reference has a length of its own. If it is a clip already, all its frames are used.
        if file(at: video.key) != sample.reference { clip.published?.videoLength = nil }
        if clip.published == nil, testSet.definition.conditioningFrame != .first {
            clip.inputFrame = try testSet.start(inClipOf: sample)
        }
        return clip
    }

    package func reader(of clip: ClipSpec, for video: Video) throws -> ClipReader {
        if let file = file(at: video.key) { return try ClipReader(clip, in: VideoReader(path: file)) }
        guard var drawn = try testSet.referenceFrames(of: video.sample)?[...] else {
            throw MetricError.missingInput(sample: video.sample.id, input: .realClip)
        }
        return ClipReader(clip, name: video.sample.id) { drawn.popFirst() }
    }
}

// The keys of stored scores and features. These texts must not change.
extension VideoPairs {
    /// Identifies the frames that a video is compared with; nil if it has no clip. It begins with the hash of the clip's file.
    func identity(of video: Video) -> String? {
        // While a video has an open question, its key differs. Otherwise a score that was stored without that check would be
        // reused.
        let mark = unanswered.contains(video.address) ? " unanswered" : ""
        let frames = alignment[video.address].id + windowID(of: video.address)
        return sourceID(of: video).map { $0 + frames + mark }
    }

    /// Returns the cache key of the features of a video together with its clip.
    ///
    /// - Parameter digest: `FrameView.pairedContent` of the video.
    package func content(of video: Video, hash digest: String, clip: ClipSpec) throws -> String {
        let real = try file(at: video.key).map(content(ofReference:)) ?? "\(hash) \(video.sample.id)"
        let start = clip.inputFrame == 0 ? "" : " from \(clip.inputFrame)"
        let frames = prescribedClip(of: video.sample).map { " \($0.storedID)" } ?? start
        let selection = pairing(of: video).id + windowID(of: video.address)
        return SHA256.hex(of: "pair \(digest) \(real) \(fitting.label)\(frames)\(selection)".utf8)
    }

    private func content(ofReference path: String) throws -> String {
        try FileHash.of(path) + (holds[path].map { " \($0)" } ?? "")
    }

    private func sourceID(of video: Video) -> String? {
        let sample = video.sample
        guard let file = file(at: video.key) else {
            return areRendered ? "rendered \(hash) \(sample.id)" : nil
        }
        let content = (try? content(ofReference: file)) ?? "unreadable"
        if let clip = prescribedClip(of: sample) { return "\(content) \(clip.storedID)" }
        // The frame that such a test set starts from is drawn by the sample's id.
        return testSet.definition.conditioningFrame == .first
            ? content : "\(content) from \(testSet.id) \(sample.id)"
    }

    private func windowID(of video: PlannedFrames.Address) -> String {
        guard let rule = cuts?.rules[video.variantIndex] else { return "" }
        let exception = alignment.awaitingLength.contains(video.variantIndex) ? " or cut" : ""
        return " window \(rule.fit?.rawValue ?? "found")\(exception)"
    }
}
