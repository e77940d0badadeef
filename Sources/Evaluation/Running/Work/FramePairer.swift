import Benchmarks
import Media
import Metrics
import Planning
import StoredWork

/// Joins each frame of a video with its partner in the reference clip.
///
/// Metrics such as PSNR and LPIPS need both frames at once. With a stride of 3, for example, frame 2 of the video is joined
/// with frame 6 of the real video, which is first resized to the video's size.
final class FramePairer {
    /// Identifies the video together with the clip; nil for a clip that cannot be read.
    let pair: String?
    private var spec: ClipSpec
    private let matchesLength: Bool
    private let open: () throws -> ClipReader
    /// The reader of the clip, which is opened when the first frame is needed.
    private var reader: ClipReader?
    private var framesSeen = 0
    private var pairedFrames = 0
    /// Set if the frames arrive reduced. The real ones are then fitted to the video's first frame as it was, and reduced alike.
    private var reduced: (reduction: FrameReduction, firstFrame: RGBImage)?

    private var pairing: FramePairing { spec.pairing }

    /// Prepares the pairing. Errors of the clip are thrown only when it is read, so that they affect only the paired metrics.
    ///
    /// - Parameter content: `FrameView.pairedContent` of the video.
    init(_ video: VideoPairs.Video, content: String, in pairs: VideoPairs, _ decoder: GuardedDecoder) {
        matchesLength = pairs.fitting.matchesLength
        do {
            let spec = try pairs.clip(of: video)
            let pair = try pairs.content(of: video, hash: content, clip: spec)
            // This throws if decoding the two together has crashed an earlier process. The video is then read without its clip,
            // which shows whether the video itself was at fault.
            try decoder.check(pairs.file(at: video.key) ?? video.sample.id, content: pair)
            self.spec = spec
            self.pair = pair
            open = { try pairs.reader(of: spec, for: video) }
        } catch {
            spec = ClipSpec(resampler: .requested(nil))
            pair = nil
            open = { throw error }
        }
    }

    /// Makes the reference frames follow a reduction of `--protocol common`. Call it before the first frame.
    func follow(_ reduction: FrameReduction, ofVideoStarting firstFrame: RGBImage) {
        reduced = (reduction, firstFrame)
    }

    /// The video's next frame together with the clip's; nil for a frame that is not compared, and where the clip has ended.
    ///
    /// - Throws: `MediaError` for a file that cannot be read, `MetricError.unlikeClips` for frames of another size.
    func joined(to frame: RGBImage) throws -> RGBImage? {
        defer { framesSeen += 1 }
        guard let number = pairing.referenceFrame(for: framesSeen, reducedBy: reduced?.reduction) else {
            return nil
        }
        if reader == nil { reader = try open() }
        guard let found = try reader?.frame(spec.inputFrame + number) else { return nil }
        var real = try fitted(found, to: reduced?.firstFrame ?? frame)
        if let reduced { real = real.reduced(by: reduced.reduction) }
        pairedFrames += 1
        return PairedFrame.joined(frame, real)
    }

    /// Throws `MetricError.unlikeClips` if the clip has ended too early for a video of this length, or no frames were paired.
    func check(frames inFile: Int) throws {
        let frames = reduced?.reduction.spannedFrames ?? inFile
        if let reader, reader.hasEnded, !matchesLength || pairedFrames == 0 {
            throw MetricError.unlikeClips(
                expected: "a real clip of at least \(pairing.neededFrames(forVideoOf: frames)) frames",
                found: "\(max(0, reader.framesRead - spec.inputFrame))",
                advice: "--match-length compares the frames that both have")
        }
        guard pairedFrames == 0 else { return }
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
