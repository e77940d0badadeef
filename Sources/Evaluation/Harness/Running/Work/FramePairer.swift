import Benchmarks
import Media
import Metrics

/// Joins each frame of a video with its partner in the reference clip, and notices what is odd about the pairs.
final class FramePairer {
    /// Identifies the video together with the clip; nil for a clip that cannot be read.
    let pair: String?
    private var spec: ClipSpec
    private let matchesLength: Bool
    private let open: () throws -> ClipReader
    /// Opened when the first frame is wanted.
    private var reader: ClipReader?
    private var firstFrame: RGBImage?
    private var framesSeen = 0
    private var pairs = 0
    private var inspector = PairInspector()

    private var pairing: FramePairing { spec.pairing }

    /// What is wrong with the clip is thrown when it is read, so that it costs the paired metrics alone.
    ///
    /// - Parameter content: `FrameView.content` of the video.
    init(_ video: VideoPairs.Video, content: String, in pairs: VideoPairs, _ decoder: GuardedDecoder) {
        matchesLength = pairs.fitting.matchesLength
        do {
            let spec = try pairs.clip(of: video)
            let pair = try pairs.content(of: video, hash: content, clip: spec)
            // The video is then read alone, which tells whether the fault was its own.
            try decoder.check(pairs.file(at: video.place) ?? video.sample.id, content: pair)
            self.spec = spec
            self.pair = pair
            open = { try pairs.reader(of: spec, for: video) }
        } catch {
            spec = ClipSpec(resampler: .requested(nil))
            pair = nil
            open = { throw error }
        }
    }

    /// What the pairs have shown so far. A shift is in frames of the clip.
    var findings: PairFindings {
        var findings = inspector.findings
        findings.shift = findings.shift.map { Int((Double($0) * max(1, pairing.step)).rounded()) }
        // The pairs have been read, so only frames beyond them can fail here. The estimate then stands.
        if pairing.step > 1, let exact = try? exactShift(near: findings.shift ?? 0) {
            findings.shift = exact == 0 ? nil : exact
        }
        return findings
    }

    /// The pairs show a shift only in multiples of the step, so the frames between them are compared with the first frame too.
    private func exactShift(near estimate: Int) throws -> Int {
        guard let firstFrame else { return estimate }
        let own = PixelGrid(firstFrame)
        let reach = Int(pairing.step.rounded(.up)) - 1
        let reader = try open()
        var errors: [Int: Double] = [:]
        var shift = -pairing.offset
        while shift <= estimate + reach, let real = try reader.frame(spec.inputFrame + pairing.offset + shift)
        {
            if shift >= estimate - reach {
                errors[shift] = own.difference(to: PixelGrid(try fitted(real, to: firstFrame)))
            }
            shift += 1
        }
        guard let nearest = errors.min(by: { ($0.value, $0.key) < ($1.value, $1.key) }),
            let error = errors[estimate]
        else { return estimate }

        // Where the pairs show no shift, noise must not suggest one.
        let isClear = estimate != 0 || error > 1.5 && nearest.value < 0.7 * error
        return isClear ? nearest.key : estimate
    }

    /// The video's next frame together with the clip's; nil for a frame that is not compared, and where the clip has ended.
    ///
    /// - Throws: `MediaError` for a file that cannot be read, `MetricError.unlikeClips` for frames of another size.
    func joined(to frame: RGBImage) throws -> RGBImage? {
        defer { framesSeen += 1 }
        guard let number = pairing.referenceFrame(for: framesSeen) else { return nil }
        if reader == nil { reader = try open() }
        guard let found = try reader?.frame(spec.inputFrame + number) else { return nil }
        if framesSeen == 0 { firstFrame = frame }
        let real = try fitted(found, to: frame)
        pairs += 1
        inspector.add(frame, number: framesSeen, reference: real)
        return PairedFrame.joined(frame, real)
    }

    /// Throws: `MetricError.unlikeClips` where the clip has ended before a video of so many frames.
    func check(frames: Int) throws {
        if let reader, reader.hasEnded, !matchesLength || pairs == 0 {
            throw MetricError.unlikeClips(
                expected: "a real clip of at least \(pairing.neededFrames(forVideoOf: frames)) frames",
                found: "\(max(0, reader.framesRead - spec.inputFrame))",
                advice: "--match-length compares the frames that both have")
        }
        guard pairs == 0 else { return }
        throw MetricError.unlikeClips(
            expected: "a video of more than \(pairing.skippedFrames - 1) frames", found: "\(frames)",
            advice: "check --reference-offset")
    }

    private func fitted(_ real: RGBImage, to frame: RGBImage) throws -> RGBImage {
        if spec.resampler == .window(nil) {
            spec.resampler = .window(WindowMatch(frame, real: real).fits.first ?? .crop)
        }
        return try spec.resampler.resized(real, to: .init(of: frame))
    }
}
