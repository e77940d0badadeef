import Benchmarks
import Media
import Metrics
import Tensor

/// Reads a `ClipSpec` from a real video, a frame at a time, for paired metrics, distribution metrics and the column of real clips.
package final class ClipReader {
    typealias Frames = () throws -> RGBImage?

    private let spec: ClipSpec
    /// The file or the sample, for errors.
    private let name: String
    private let source: Frames
    private var latest: RGBImage?
    package private(set) var framesRead = 0
    package private(set) var hasEnded = false
    private var framesReturned = 0

    init(_ spec: ClipSpec, name: String, source: @escaping Frames) {
        self.spec = spec
        self.name = name
        self.source = source
    }

    /// - Parameter video: a reader that is at its first frame.
    package convenience init(_ spec: ClipSpec, in video: VideoReader, decoder: MediaDecoder = MediaDecoder())
        throws
    {
        self.init(
            spec, name: video.path, source: try spec.published?.reading(video, decoder: decoder) ?? video.next
        )
    }

    /// The next frame of a clip with a format; nil after the last.
    package func next() throws -> RGBImage? {
        guard let format = spec.format, framesReturned < format.frames else { return nil }
        guard let real = try frame(spec.number(ofFrame: framesReturned)) else {
            guard case .window = spec.resampler else {
                throw TestSetError.tooShort(file: name, expected: format.frames, found: framesRead)
            }
            let needed = spec.neededFrames(for: format.frames)
            throw Reason.about(name, .tooShort(for: "its clip", needed: needed, found: framesRead))
        }
        framesReturned += 1
        return try spec.resampler.resized(real, to: .init(width: format.width, height: format.height))
    }

    /// A frame of the real video after the user's crop; nil if the video ends before it. Numbers must not decrease.
    package func frame(_ number: Int) throws -> RGBImage? {
        while framesRead <= number, !hasEnded {
            latest = try source()
            if latest == nil { hasEnded = true } else { framesRead += 1 }
        }
        return try latest?.cropped(to: spec.crop, of: name)
    }
}

extension ClipSpec.Resampler {
    /// Resizes a reference frame to the size of the video.
    ///
    /// - Throws: `MetricError.unlikeClips` if the sizes differ and no fit is given.
    package func resized(_ real: RGBImage, to size: ReferenceWindow.Size) throws -> RGBImage {
        switch self {
        case .window(let fit):
            return (fit ?? .crop).frame(real, size: size)
        case .published(var format, let fit)
        where fit != .stretch && format.width * size.height == format.height * size.width:
            format.width = size.width
            format.height = size.height
            return ComparisonProtocol(format).frame(real)
        case .published(_, let fit), .requested(let fit):
            return try Self.fitted(real, to: size, by: fit)
        }
    }

    /// Scales a frame until it covers `size` (antialiased bicubic), crops its centre, and rounds half to even. `.stretch` only
    /// scales.
    private static func fitted(_ real: RGBImage, to size: ReferenceWindow.Size, by fit: FrameSelection.Fit?)
        throws -> RGBImage
    {
        guard size != .init(of: real) else { return real }
        guard let fit else {
            throw MetricError.unlikeClips(
                expected: "a real clip of \(size)", found: "\(real.width)×\(real.height)",
                advice:
                    "--match-size resizes and crops the reference video, --reference-fit stretch only resizes it"
            )
        }
        var cover = size
        if fit == .crop {
            let scale = max(
                Double(size.width) / Double(real.width), Double(size.height) / Double(real.height))
            cover.width = max(size.width, Int((Double(real.width) * scale).rounded()))
            cover.height = max(size.height, Int((Double(real.height) * scale).rounded()))
        }
        let scaled = Resize.torchBicubicAntialias(real.tensor, height: cover.height, width: cover.width)
        return RGBImage(rounding: Framing.centreCrop(scaled, width: size.width, height: size.height))
    }
}
