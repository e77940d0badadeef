import Benchmarks
import Files
import Foundation
import Hashing
import Media
import Metrics
import Store

/// What to do with real clips of another size or length than the video.
public struct PairFitting: Sendable, Hashable {
    /// Scale the real clip until it covers the video, and cut its middle out; else the pair fails.
    public var matchesSize = false
    /// Compare the frames that both have; else a real clip with fewer frames fails.
    public var matchesLength = false

    public init() {}

    /// Part of what identifies values; empty for none.
    var label: String { (matchesSize ? "size" : "") + (matchesLength ? "length" : "") }
}

/// A video of a plan, as real clips are matched to it.
struct VideoPlace: Hashable, Sendable {
    let sample: String
    /// Tells it from the sample's other videos; empty for all of them.
    var video: String { system.map { "\($0) \(seed)" } ?? "" }
    private(set) var system: String?
    private(set) var seed = 0

    init(sample: String) { self.sample = sample }

    init(_ row: VideoTable.Row) { self.init(sample: row.sample.id, system: row.model, seed: row.seed) }

    init(sample: String, system: String, seed: Int) {
        self.sample = sample
        self.system = system
        self.seed = seed
    }
}

/// The real clips that videos continue or should have. They are matched once, when the plan is made.
struct RealClips: Sendable {
    private var files: [VideoPlace: String] = [:]
    /// What the files hold, as far as they can be read, in the plan's order.
    private var pairs: [(sample: String, content: String)] = []
    /// The parts of the reasons why videos have no clip, by sample and `VideoPlace.video`.
    private(set) var gaps: [String: [String: [String]]] = [:]
    /// How clips were matched, or why they were not.
    private(set) var notes: [String] = []
    /// Which of their frames are compared.
    private(set) var alignment = PlannedPairs()
    private let suite: any Suite
    private let hash: String
    private let fitting: PairFitting
    /// The conversion that distribution metrics apply to a dataset's clips; nil if the suite has no clips.
    private let framing: ComparisonProtocol?
    /// nil unless the clips are cut from the samples' own videos.
    let cuts: PlannedCuts?

    /// - Parameters:
    ///   - given: clips that belong to the videos whose names they have; they go before the suite's own.
    ///   - own: the samples' own videos, if they are the references.
    ///   - hash: the suite's; making it reads every file of a data set.
    init(
        _ given: [Sample], _ matching: ClipMatching, own: CutPlanner.Result?, for samples: [Sample],
        in suite: any Suite, hash: String,
        _ configuration: RunConfiguration, _ frames: FramePlanner
    ) throws {
        (self.suite, self.hash, fitting) = (suite, hash, configuration.fitting)
        cuts = own?.cuts
        // Without a stride, a dataset's clip is the first frames of its video, unless the user says otherwise.
        let takesFirstFrames =
            suite.definition.source == .dataset && suite.definition.conditioningFrame == .first
            && given.isEmpty
            && frames.frames.systems.allSatisfy { $0.alignment != .time }
        let hasClips = suite.definition.clipStride != nil || takesFirstFrames
        framing = hasClips ? ComparisonProtocol(suite.protocolSettings) : nil
        let matched = matching.files
        notes = matching.notes
        let chosen = Dictionary(uniqueKeysWithValues: samples.map { ($0.id, $0) })
        var reasons: [String: [(video: String, parts: [String]?)]] = [:]
        let finished = suite.finishedVideos(of: samples)
        for place in matching.places {
            guard let sample = finished[place] ?? chosen[place.sample] else { continue }
            var reason: Reason?
            if let file = (try? matched[place]?.get()) ?? own?.files[sample.id] ?? sample.reference {
                files[place] = file
                if let content = try? FileHash.of(file) {
                    let clip = suite.referenceClip(of: sample).map { "-\($0.id)" } ?? ""
                    pairs.append((sample.id, content.prefix(16) + clip))
                }
            } else if case .failure(let doubt)? = matched[place] {
                reason = doubt
            } else if !areRendered {
                reason = .lacks(.realClip)
            }
            reasons[sample.id, default: []].append((place.video, reason?.parts))
        }
        gaps = reasons.compactMapValues { videos in
            videos.allSatisfy { $0.parts == videos[0].parts }
                ? videos[0].parts.map { ["": $0] } : videos.reduce(into: [:]) { $0[$1.video] = $1.parts }
        }
        alignment = try frames.pairs(with: self, samples, fitting: fitting)
    }

    private var areRendered: Bool { suite.definition.source == .procedural }

    /// The stride at which a system's videos are paired; nil if the frame rates decide, as they do by default in `score`.
    func stride(of system: Int) -> Double? {
        guard let cuts, !cuts.pairsByRate else { return nil }
        return cuts.rules[system].stride
    }

    /// What identifies the real clips of each sample, for runs that are joined. Several videos of a sample may have several.
    var contents: [String: String] {
        Dictionary(grouping: pairs, by: \.sample).mapValues {
            Set($0.map(\.content)).sorted().joined(separator: " ")
        }
    }

    /// Tells the columns that compare with these clips from those of other clips.
    func mark(_ columns: inout [MetricInfo]) {
        let lines = pairs.map { "\($0.sample) \($0.content)" } + alignment.identities
        let stride = framing == nil ? "" : " at stride \(suite.definition.clipStride ?? 1)"
        for place in columns.indices where columns[place].neededInputs.contains(.realClip) {
            columns[place].counterpart =
                "real clips \(fitting.label)\(areRendered ? " \(hash)" : "")\(stride)"
            columns[place].pairing = lines.isEmpty ? nil : SHA256.hex(of: lines.joined(separator: "\n").utf8)
            if fitting.matchesSize { columns[place].title += ", real clips scaled" }
        }
    }

    func file(at place: VideoPlace) -> String? { files[place] ?? files[VideoPlace(sample: place.sample)] }

    func pairing(of unit: RunUnit) -> FramePairing { alignment.pairing(of: .init(unit)) }

    /// Whether the suite's protocol chooses the frames of a clip.
    func isPreparedBySuite(_ sample: Sample, in file: String) -> Bool { framing(of: sample, in: file) != nil }

    private func framing(of sample: Sample, in file: String?) -> ComparisonProtocol? {
        sample.reference == nil ? nil : framing?.taking(section(of: sample, in: file))
    }

    /// Identifies which frames and pixels of its clip a video is compared with.
    private func selectionID(of video: PlannedFrames.Address) -> String {
        let pairing = alignment.pairing(of: video).id
        guard let rule = cuts?.rules[video.system] else { return pairing }
        return "\(pairing) window \(rule.fit?.rawValue ?? "found")"
    }

    /// Identifies the frames that a video is compared with; nil if it has no clip. It begins with the hash of the clip's file.
    func identity(of sample: Sample, at place: VideoPlace, _ video: PlannedFrames.Address) -> String? {
        identity(ofClipOf: sample, at: place).map { $0 + selectionID(of: video) }
    }

    private func identity(ofClipOf sample: Sample, at place: VideoPlace) -> String? {
        guard let file = file(at: place) else { return areRendered ? "rendered \(hash) \(sample.id)" : nil }
        let content = (try? FileHash.of(file)) ?? "unreadable"
        if let framing = framing(of: sample, in: file) { return "\(content) \(framing.id)" }
        // The frame that such a suite starts from is drawn by the sample's id.
        return suite.definition.conditioningFrame == .first
            ? content : "\(content) from \(suite.id) \(sample.id)"
    }

    /// The frames of a dataset's video that are its sample's clip.
    private func section(of sample: Sample, in file: String?) -> ReferenceClip? {
        var clip = suite.referenceClip(of: sample)
        // A file from --reference has a length of its own. If it is a clip already, all its frames are used.
        if file != sample.reference { clip?.videoLength = nil }
        return clip
    }

    /// The number of the frame at which a clip without a section starts.
    private func firstFrame(of sample: Sample, in file: String?) throws -> Int {
        if let source = cuts?.sources[sample.id] { return source.inputFrame }
        let startsLater = section(of: sample, in: file) == nil && suite.definition.conditioningFrame != .first
        return startsLater ? try suite.start(inClipOf: sample) : 0
    }

    /// What the features of a video and its real clip are cached under.
    ///
    /// - Parameter digest: `FrameView.content` of the video.
    func pairContent(
        of sample: Sample, at place: VideoPlace, hash digest: String, _ video: PlannedFrames.Address
    )
        throws -> String
    {
        let file = file(at: place)
        let real = try file.map(FileHash.of) ?? "\(hash) \(sample.id)"
        let framing = framing(of: sample, in: file)
        let start = try firstFrame(of: sample, in: file)
        let selection = framing.map { " \($0.id)" } ?? (start == 0 ? "" : " from \(start)")
        return SHA256.hex(
            of: "pair \(digest) \(real) \(fitting.label)\(selection)\(selectionID(of: video))".utf8)
    }

    /// The real clip of a video. What is wrong with it is thrown when it is read, so that it costs the metrics of pairs alone.
    ///
    /// - Parameter digest: `FrameView.content` of the video.
    func clip(
        of sample: Sample, at place: VideoPlace, hash digest: String, _ video: PlannedFrames.Address,
        _ decoder: GuardedDecoder
    )
        -> RealClip
    {
        let file = file(at: place)
        let pairing = alignment.pairing(of: video)
        do {
            let clip = section(of: sample, in: file)
            let framing = framing(of: sample, in: file)
            let start = try firstFrame(of: sample, in: file)
            let pair = try pairContent(of: sample, at: place, hash: digest, video)
            // The video is then read alone, which tells whether the fault was its own.
            try decoder.check(file ?? sample.id, content: pair)
            return RealClip(
                pair: pair, name: file ?? sample.id, fitting, pairing, framing: framing,
                cut: cuts?.rules[video.system]
            ) {
                [suite, clip] in
                if let file {
                    let reader = try VideoReader(path: file)
                    if let clip { return try clip.reading(reader, decoder: MediaDecoder()) }
                    for _ in 0..<start { _ = try reader.next() }
                    return { try reader.next() }
                }
                guard var rest = try suite.referenceFrames(of: sample)?[...] else {
                    throw MetricError.missingInput(sample: sample.id, input: .realClip)
                }
                return { rest.popFirst() }
            }
        } catch {
            return RealClip(pair: nil, name: sample.id, fitting, pairing) { throw error }
        }
    }
}
