import Benchmarks
import Files
import Foundation
import Hashing
import Media
import Metrics
import Tensor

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

extension PlanResolver {
    /// The real clips that some metrics compare videos with one by one. Their columns are told from those of other clips.
    func pairing(
        _ metrics: [any Metric], _ columns: inout [MetricInfo], with clips: [Sample],
        _ configuration: RunConfiguration, _ suite: any Suite, _ hash: String, _ samples: [Sample]
    ) -> RealClips {
        let fitting = configuration.fitting
        var found = RealClips(
            clips, of: configuration.reference.joined(separator: " "), for: RealClips.subjects(in: suite),
            suite: suite, hash: hash, fitting: fitting, by: configuration.match)
        let pairs = found.take(Self.videos(in: suite, samples))
        for place in columns.indices where metrics[place].descriptor.inputs.contains(.realClip) {
            let rendered = suite.definition.source == .procedural ? " \(hash)" : ""
            columns[place].counterpart = "real clips \(fitting.label)\(rendered)"
            columns[place].pairing = pairs
            if fitting.matchesSize { columns[place].title += ", real clips scaled" }
        }
        return found
    }

    /// The videos of samples, or the samples alone where videos are yet to be made.
    static func videos(in suite: any Suite, _ samples: [Sample]) -> [(sample: Sample, path: String)] {
        guard !suite.systems.isEmpty else { return samples.map { ($0, $0.video ?? "") } }
        let known = Dictionary(uniqueKeysWithValues: samples.map { ($0.id, $0) })
        return suite.systems.flatMap(\.videos).compactMap { video in
            known[video.sample].map { ($0, video.file) }
        }
    }
}

/// The real clips that videos continue or should have.
struct RealClips: Sendable {
    /// Finished videos of one system, or samples whose videos are yet to be made.
    struct Subjects {
        /// Paths of videos, or ids of samples.
        var keys: [String]
        /// Ways to call them.
        var names: [[SampleMatching.Name]]
    }

    /// The given clip of each video or sample.
    private var clips: [String: String] = [:]
    /// Why others have none.
    private var absences: [String: Reason] = [:]
    private let suite: any Suite
    private let hash: String
    let fitting: PairFitting
    /// How clips were matched, or why they were not.
    private(set) var notes: [String] = []
    /// What identifies the real clip of each sample, for runs that are joined.
    private(set) var contents: [String: String] = [:]

    /// - Parameters:
    ///   - given: clips that belong to the videos whose names they have; they go before the suite's own.
    ///   - place: where they come from.
    ///   - subjects: one for each system: the names of others change nothing.
    ///   - hash: the suite's; making it reads every file of a data set.
    init(
        _ given: [Sample], of place: String, for subjects: [Subjects], suite: any Suite, hash: String,
        fitting: PairFitting, by choice: SampleMatching.Choice?
    ) {
        (self.suite, self.hash, self.fitting) = (suite, hash, fitting)
        let files = given.compactMap(\.video)
        guard !files.isEmpty else { return }
        let names = given.filter { $0.video != nil }.map { $0.matchingNames[0] }
        var reports: [MatchReport] = []
        for subjects in subjects where !subjects.keys.isEmpty {
            do {
                let matching = try SampleMatching(
                    trying: subjects.names, with: names, for: .clips, by: choice)
                for (key, partners) in zip(subjects.keys, matching.partners) {
                    if partners.count == 1 { clips[key] = files[partners[0]] }
                    guard partners.count > 1 else { continue }
                    absences[key] = .severalClips(files[partners[0]], files[partners[1]])
                }
                reports.append(
                    MatchReport(
                        matching, place: place, use: .clips, videos: subjects.names[0].map { $0.path ?? "" },
                        files: names.map { $0.path ?? "" }))
            } catch {
                let text = error.text(place, .clips)
                for key in subjects.keys { absences[key] = .other(text) }
                if !notes.contains(text) { notes.append(text) }
            }
        }
        notes += [MatchReport.joined(reports)?.text].compactMap(\.self)
    }

    /// What real clips may belong to: the videos of each system, or the samples of a suite. All of them, so that a selection
    /// changes no pair.
    fileprivate static func subjects(in suite: any Suite) -> [Subjects] {
        func subjects(_ samples: [Sample], _ key: (Sample) -> String) -> Subjects {
            let names = samples.map(\.matchingNames)
            return Subjects(keys: samples.map(key), names: [names.map { $0[0] }, names.map { $0[1] }])
        }
        guard let files = suite as? FolderSuite, files.isScored else {
            return [subjects(suite.samples, \.id)]
        }
        guard !suite.systems.isEmpty else { return [subjects(suite.samples) { $0.video ?? $0.id }] }
        return suite.systems.map { system in
            let paths = system.videos.map(\.file)
            return Subjects(
                keys: paths, names: [paths.map { .init(files.names[$0] ?? $0) }, paths.map { .init($0) }])
        }
    }

    private func file(of sample: Sample, for video: String) -> String? {
        clips[video] ?? clips[sample.id] ?? sample.reference
    }

    /// Why a video has no real clip; nil where it has one.
    func absence(of sample: Sample, for video: String) -> Reason? {
        if file(of: sample, for: video) != nil { return nil }
        if let reason = absences[video] ?? absences[sample.id] { return reason }
        return suite.definition.source == .procedural ? nil : .lacks(.realClip)
    }

    /// The real clip of a video. What is wrong with it is thrown when it is read, so that it costs the metrics of pairs alone.
    ///
    /// - Parameter digest: SHA-256 of the video.
    func clip(of sample: Sample, for video: String, hash digest: String, _ decoder: GuardedDecoder)
        -> RealClip
    {
        let file = file(of: sample, for: video)
        do {
            let real = try file.map(FileHash.of) ?? "\(hash) \(sample.id)"
            let start = suite.definition.conditioningFrame == .first ? 0 : try suite.start(inClipOf: sample)
            let pair = SHA256.hex(
                of: "pair \(digest) \(real) \(fitting.label)\(start == 0 ? "" : " from \(start)")".utf8)
            // The video is then read alone, which tells whether the fault was its own.
            try decoder.check(file ?? video, content: pair)
            return RealClip(pair: pair, fitting) { [suite] in
                if let file {
                    let reader = try VideoReader(path: file)
                    for _ in 0..<start { _ = try reader.next() }
                    return { try reader.next() }
                }
                guard var rest = try suite.referenceFrames(of: sample)?[...] else {
                    throw MetricError.missingInput(sample: sample.id, input: .realClip)
                }
                return { rest.popFirst() }
            }
        } catch {
            return RealClip(pair: nil, fitting) { throw error }
        }
    }

    /// Looks up what the real clips of some videos hold, as far as they are files.
    ///
    /// - Returns: hash over which clip belongs to which video; nil where none is a file.
    fileprivate mutating func take(_ videos: [(sample: Sample, path: String)]) -> String? {
        let pairs = videos.compactMap { sample, path in
            file(of: sample, for: path).flatMap { try? FileHash.of($0) }.map {
                (sample: sample.id, content: String($0.prefix(16)))
            }
        }
        // Several videos of a sample may have several.
        contents = Dictionary(grouping: pairs, by: \.sample).mapValues {
            Set($0.map(\.content)).sorted().joined(separator: " ")
        }
        guard !pairs.isEmpty else { return nil }
        return SHA256.hex(of: pairs.map { "\($0.sample) \($0.content)" }.joined(separator: "\n").utf8)
    }
}

/// The real clip of one video, read a frame at a time beside it.
final class RealClip {
    typealias Frames = () throws -> RGBImage?

    /// Identifies the video together with the clip, from the frame on that they are compared; nil for a clip that cannot be read.
    let pair: String?
    private let fitting: PairFitting
    private let open: () throws -> Frames
    private var next: Frames?
    private var framesRead = 0

    /// - Parameter open: is called when the first frame is wanted.
    fileprivate init(pair: String?, _ fitting: PairFitting, open: @escaping () throws -> Frames) {
        (self.pair, self.fitting, self.open) = (pair, fitting, open)
    }

    /// The video's next frame together with the clip's; nil where the clip has ended.
    ///
    /// - Throws: `MediaError` for a file that cannot be read, `MetricError.unlikeClips` for frames of another size.
    func joined(to frame: RGBImage) throws -> RGBImage? {
        if next == nil { next = try open() }
        guard let real = try next?() else {
            next = { nil }
            return nil
        }
        framesRead += 1
        return PairedFrame.joined(frame, try fitted(real, to: frame))
    }

    /// Throws: `MetricError.unlikeClips` where the clip has ended before a video of so many frames.
    func check(frames: Int) throws {
        guard framesRead < frames, !fitting.matchesLength || framesRead == 0 else { return }
        throw MetricError.unlikeClips(
            expected: "a real clip of at least \(frames) frames", found: "\(framesRead)",
            advice: "--match-length compares the frames that both have")
    }

    /// Source: covers the video by antialiased bicubic scaling, then the centre; values rounded half to even.
    private func fitted(_ real: RGBImage, to frame: RGBImage) throws -> RGBImage {
        let (width, height) = (frame.width, frame.height)
        if (real.width, real.height) == (width, height) { return real }
        guard fitting.matchesSize else {
            throw MetricError.unlikeClips(
                expected: "a real clip of \(width)×\(height)", found: "\(real.width)×\(real.height)",
                advice: "--match-size scales and cuts the real clip")
        }
        let scale = max(Double(width) / Double(real.width), Double(height) / Double(real.height))
        let size = (
            max(width, Int((Double(real.width) * scale).rounded())),
            max(height, Int((Double(real.height) * scale).rounded()))
        )
        let scaled = Resize.torchBicubicAntialias(real.tensor, height: size.1, width: size.0)
        return RGBImage(rounding: Framing.centreCrop(scaled, width: width, height: height))
    }
}
