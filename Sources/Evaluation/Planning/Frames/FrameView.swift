import Benchmarks
import Hashing
import Media
import Metrics

/// The frames and pixels of one file that metrics see. It is the part of a `FrameSelection` that the file's features depend on.
package struct FrameView: Sendable, Equatable {
    private var rate: Double?
    private var crop: FrameCrop?
    private var timing: FrameSelection.Timing?
    /// `FrameSelection.Timing.id` of a reference video, whose length and rate may be those of a clip.
    private var holdsOfReference: String?
    /// Takes every n-th frame; nil for all frames.
    private var thinning: FramePairing?
    /// The reduction of `--protocol common`, which is applied after the crop.
    package var reduction: FrameReduction?
    /// The area that `FrameCrop.auto` keeps. It is nil if that is the whole frame, or if the file has not been inspected yet.
    package var foundPicture: FrameCrop.Window?

    package var removesBars: Bool { crop == .auto }

    private var appliedCrop: FrameCrop? { removesBars ? foundPicture.map(FrameCrop.window) : crop }

    /// Makes a view of the whole file.
    init() {}

    package init(ofVideo selection: FrameSelection) {
        rate = selection.rate
        crop = selection.crop
        timing = selection.timing
        reduction = selection.reduction
    }

    /// This view without the reduction. The reference video and the input image are fitted to these frames.
    package var unreduced: FrameView {
        var view = self
        view.reduction = nil
        return view
    }

    /// Makes the view of a reference video for distribution metrics.
    init(ofReference selection: FrameSelection) {
        rate = selection.referenceRate
        crop = selection.referenceCrop
        thinning = selection.referenceStride.map { FramePairing(step: $0) }
    }

    /// This view of a reference video, with a `content` of its own if the file holds frames.
    package func withHolds(ofReference path: String, _ decoder: GuardedDecoder) throws -> FrameView {
        var reader = VideoHeader.Reader { decoder }
        var view = self
        view.holdsOfReference = try reader.timing(of: path)?.id
        return view
    }

    /// Identifies the pixels in the feature cache. Features that depend on the rate have it in their address.
    ///
    /// - Parameter hash: identifies the file's frames.
    package func content(_ hash: String) -> String {
        var changes = (crop.map { " crop \($0)" } ?? "") + (thinning?.id ?? "")
        if let held = timing?.id ?? holdsOfReference { changes += " \(held)" }
        if let reduction { changes += " \(reduction.id)" }
        return changes.isEmpty ? hash : SHA256.hex(of: (hash + changes).utf8)
    }

    /// Like `content`, for features that also read the reference frames.
    package func pairedContent(_ hash: String) -> String {
        content(hash) + (reduction?.reference.map { " \($0.id)" } ?? "")
    }

    /// The size, length and rate that metrics see of a file.
    package func metadata(of file: VideoMetadata) -> VideoMetadata {
        var result = file
        if let window = window(in: file) {
            result.width = window.width
            result.height = window.height
        }
        result.frames = timing?.frames ?? file.frames
        result.framesPerSecond = (rate ?? timing?.rate ?? file.framesPerSecond) / (thinning?.step ?? 1)
        if thinning != nil { result.frames = file.frames.map { (0..<$0).count(where: takes) } }
        if let reduction {
            result.width = reduction.result.width
            result.height = reduction.result.height
            result.frames = reduction.result.frames
            result.framesPerSecond = reduction.rate
        }
        return result
    }

    /// Returns the cropped area, or nil if there is no crop or it does not fit.
    package func window(in file: VideoMetadata) -> FrameCrop.Window? {
        appliedCrop?.window(width: file.width, height: file.height)
    }

    /// Returns an inspector's findings for the frames of this view, converted to the pixels of the file.
    package func findings(of inspector: PictureInspector, in file: VideoMetadata) -> PictureFindings {
        let crop = window(in: file)
        guard let reduction else { return inspector.findings(crop: crop) }
        var findings = inspector.findings()
        findings.insideBars = findings.insideBars.map { reduction.area(of: $0, within: crop) }
        findings.panel = findings.panel.map { reduction.area(of: $0, within: crop) }
        return findings
    }

    /// Returns those of `frames` that metrics see, cropped and reduced.
    ///
    /// - Parameter start: the number of the first of these frames in the file.
    /// - Throws: `MediaError.unsupported` if the crop does not fit.
    package func frames(_ frames: [RGBImage], from start: Int, of path: String) throws -> [RGBImage] {
        try zip(start..., frames).filter { number, _ in takes(number) }.map { _, frame in
            try picture(of: frame, in: path)
        }
    }

    /// Returns a frame as metrics see it: cropped, then reduced.
    package func picture(of frame: RGBImage, in path: String) throws -> RGBImage {
        let cropped = try frame.cropped(to: appliedCrop, of: path)
        guard let reduction else { return cropped }
        let source = reduction.source
        guard cropped.width == source.width, cropped.height == source.height else {
            throw MediaError.unsupported(
                path: path,
                found:
                    "frames of \(cropped.width)×\(cropped.height) instead of \(source.width)×\(source.height)",
                advice: "Run the command again, so that \(FrameReduction.option) measures the video anew.")
        }
        return cropped.reduced(by: reduction)
    }

    /// Whether metrics see the frame with this number.
    package func takes(_ frame: Int) -> Bool {
        if let reduction { return reduction.keeps(sourceFrame: frame) }
        guard let thinning else { return true }
        // The frame is kept if it is the one that the nearest position of the thinned video maps to.
        return thinning.referenceFrame(for: Int((Double(frame) / thinning.step).rounded())) == frame
    }
}

extension FrameView {
    /// Compares a video's first frame with frame `number` of a reference video. Returns nil for a set of images.
    package func match(of video: String, to real: String, at number: Int, crop: FrameCrop?) throws
        -> WindowMatch?
    {
        let reader = try VideoReader(path: video)
        guard !reader.properties.traits.contains(.setOfImages) else { return nil }
        let partner = try VideoReader(path: real).frame(max(0, number)).cropped(to: crop, of: real)
        // If the video begins before the real one, the stride decides which of its frames shows the real frame 0.
        var matches: [WindowMatch] = []
        while matches.count <= max(0, -number), let frame = try reader.next() {
            matches.append(WindowMatch(try frame.cropped(to: appliedCrop, of: video), real: partner))
        }
        return matches.min { $0.distance < $1.distance }
    }
}
