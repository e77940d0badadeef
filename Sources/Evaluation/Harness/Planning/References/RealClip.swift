import Benchmarks
import Media
import Metrics
import Tensor

/// The real clip of one video, read a frame at a time beside it.
final class RealClip {
    typealias Frames = () throws -> RGBImage?

    /// Identifies the video together with the clip, from the frame on that they are compared; nil for a clip that cannot be read.
    let pair: String?
    /// The clip's file or sample, for errors.
    private let name: String
    private let fitting: PairFitting
    private let pairing: FramePairing
    private let framing: ComparisonProtocol?
    /// The rule for a sample's own video. The first pair decides its fit if nobody has stated one.
    private var cut: PlannedCuts.Rule?
    private var firstFrame: RGBImage?
    private let open: () throws -> Frames
    private var next: Frames?
    /// Frames of the video, and of the clip.
    private var framesSeen = 0
    private var framesRead = 0
    private var pairs = 0
    private var hasEnded = false
    private var inspector = PairInspector()

    /// - Parameters:
    ///   - framing: how distribution metrics scale and crop the clip. Videos of that aspect ratio get the same window.
    ///   - open: is called when the first frame is wanted.
    init(
        pair: String?, name: String, _ fitting: PairFitting, _ pairing: FramePairing,
        framing: ComparisonProtocol? = nil, cut: PlannedCuts.Rule? = nil, open: @escaping () throws -> Frames
    ) {
        self.pair = pair
        self.name = name
        self.fitting = fitting
        self.pairing = pairing
        self.framing = framing
        self.cut = cut
        self.open = open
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
        let next = try open()
        var errors: [Int: Double] = [:]
        var shift = -pairing.offset
        while shift <= estimate + reach, let real = try next() {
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
        guard let number = pairing.referenceFrame(for: framesSeen), let found = try self.frame(number) else {
            return nil
        }
        if framesSeen == 0 { firstFrame = frame }
        let real = try fitted(found, to: frame)
        pairs += 1
        inspector.add(frame, number: framesSeen, reference: real)
        return PairedFrame.joined(frame, real)
    }

    /// Skips to a frame that has not been read yet; nil if the clip ends before it.
    private func frame(_ number: Int) throws -> RGBImage? {
        if next == nil { next = try open() }
        while !hasEnded, let image = try next?() {
            framesRead += 1
            if framesRead > number { return image }
        }
        hasEnded = true
        return nil
    }

    /// Throws: `MetricError.unlikeClips` where the clip has ended before a video of so many frames.
    func check(frames: Int) throws {
        if hasEnded, !fitting.matchesLength || pairs == 0 {
            throw MetricError.unlikeClips(
                expected: "a real clip of at least \(pairing.neededFrames(forVideoOf: frames)) frames",
                found: "\(framesRead)", advice: "--match-length compares the frames that both have")
        }
        guard pairs == 0 else { return }
        throw MetricError.unlikeClips(
            expected: "a video of more than \(pairing.skippedFrames - 1) frames", found: "\(frames)",
            advice: "check --reference-offset")
    }

    /// Source: covers the video by antialiased bicubic scaling, then the centre; values rounded half to even.
    private func fitted(_ whole: RGBImage, to frame: RGBImage) throws -> RGBImage {
        let real = try whole.cropped(to: pairing.selection.referenceCrop, of: name)
        if let cut {
            let fit = cut.fit ?? ReferenceWindow.Fit.matching(frame, real: real).first ?? .crop
            self.cut?.fit = fit
            return fit.frame(real, size: .init(of: frame))
        }
        let (width, height) = (frame.width, frame.height)
        if (real.width, real.height) == (width, height) { return real }
        let fit = pairing.selection.referenceFit
        if fit == .stretch {
            return RGBImage(rounding: Resize.torchBicubicAntialias(real.tensor, height: height, width: width))
        }
        if let framing, framing.width * height == framing.height * width {
            let form = SuiteProtocol(
                frames: framing.frames, width: width, height: height, framesPerSecond: framing.framesPerSecond
            )
            return ComparisonProtocol(form).frame(real)
        }
        guard fitting.matchesSize || fit == .crop else {
            throw MetricError.unlikeClips(
                expected: "a real clip of \(width)×\(height)", found: "\(real.width)×\(real.height)",
                advice:
                    "--match-size resizes and crops the reference video, --reference-fit stretch only resizes it"
            )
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
