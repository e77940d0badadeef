import Benchmarks
import Media
import Metrics
import Planning

/// Joins each frame of a video with its partner in the reference clip, and notices what is odd about the pairs.
final class FramePairer {
    /// Identifies the video together with the clip; nil for a clip that cannot be read.
    let pair: String?
    private var spec: ClipSpec
    private let matchesLength: Bool
    private let open: () throws -> ClipReader
    /// Opened when the first frame is wanted.
    private var reader: ClipReader?
    /// By their numbers.
    private var firstFrames: [Int: RGBImage] = [:]
    private var framesSeen = 0
    private var pairs = 0
    private var inspector = PairInspector()

    /// So many frames of the video are looked for in the real one to find an exact shift.
    private static let framesOfSearch = 4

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
        let estimate = Int((Double(findings.shift ?? 0) * max(1, pairing.step)).rounded())
        guard pairing.step > 1 || estimate > 0 else { return findings }

        // The pairs have been read, so only frames beyond them can fail here.
        let exact = try? exactShift(near: estimate)
        let shift = exact ?? estimate
        findings.shift = shift == 0 ? nil : shift
        if shift != 0, exact == nil { findings.isShiftEstimated = true }
        return findings
    }

    /// The pairs show a shift only in multiples of the step, so the real frames between them are compared too.
    ///
    /// - Returns: nil unless one shift clearly fits best.
    private func exactShift(near estimate: Int) throws -> Int? {
        let reach = (estimate == 0 ? 1 : 2) * Int(pairing.step.rounded(.up))
        let lowest = max(estimate - reach, -pairing.offset)
        guard lowest <= estimate, let first = firstFrames[0] else { return nil }
        let shifts = lowest...estimate + reach
        let reader = try open()
        var real: [Int: PixelGrid] = [:]
        func error(ofFrame index: Int, _ grid: PixelGrid, shift: Int) throws -> Double {
            let number = spec.inputFrame + (pairing.referenceFrame(for: index) ?? 0) + shift
            while real[number] == nil {
                let next = spec.inputFrame + pairing.offset + lowest + real.count
                guard let frame = try reader.frame(next) else { return .infinity }
                real[next] = PixelGrid(try fitted(frame, to: first))
            }
            return real[number].map { grid.difference(to: $0) } ?? .infinity
        }

        // The first frame rules out most shifts. Real videos often repeat a frame, and then later ones decide.
        var candidates = Array(shifts)
        for (index, frame) in firstFrames.sorted(by: { $0.key < $1.key }) where candidates.count > 1 {
            let grid = PixelGrid(frame)
            let errors = try candidates.map { try error(ofFrame: index, grid, shift: $0) }
            let best = errors.min() ?? 0
            // Where the pairs show no shift, noise must not suggest one.
            if index == 0, estimate == 0, errors[-lowest] <= 1.5 || best >= 0.7 * errors[-lowest] { return 0 }
            candidates = candidates.indices.filter { errors[$0] <= 1.25 * best + 0.1 }.map { candidates[$0] }
        }
        // At the end of the search, a larger shift may fit even better.
        return candidates.count == 1 && candidates[0] < shifts.upperBound ? candidates[0] : nil
    }

    /// The video's next frame together with the clip's; nil for a frame that is not compared, and where the clip has ended.
    ///
    /// - Throws: `MediaError` for a file that cannot be read, `MetricError.unlikeClips` for frames of another size.
    func joined(to frame: RGBImage) throws -> RGBImage? {
        defer { framesSeen += 1 }
        guard let number = pairing.referenceFrame(for: framesSeen) else { return nil }
        if reader == nil { reader = try open() }
        guard let found = try reader?.frame(spec.inputFrame + number) else { return nil }
        if pairs < Self.framesOfSearch { firstFrames[framesSeen] = frame }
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
