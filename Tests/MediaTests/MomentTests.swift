import Foundation
import Media
import TestSupport
import Testing

@Suite("A video has the frames that it shows, and a moment is exactly some of them", .slow)
struct MomentTests {
    struct Kind: CustomTestStringConvertible {
        var name: String
        var encoding: String
        /// The options before and after the input of a second pass, which copies the stream.
        var copy: (before: String, after: String)?

        var testDescription: String { name }
    }

    private static let h264 = "-c:v libx264 -preset fast -pix_fmt yuv420p -g 30 -bf 3 -sc_threshold 0"
    private static let hevc =
        "-c:v libx265 -preset ultrafast -pix_fmt yuv420p -x265-params keyint=30:log-level=none"
    private static let uneven = "-vf setpts=PTS+floor(N/7)*3+floor(N/40)*50 -fps_mode passthrough"
    private static let kinds = [
        Kind(name: "b-frames.mp4", encoding: h264),
        Kind(name: "open-gop.mp4", encoding: "\(h264) -x264-params open-gop=1"),
        Kind(name: "intra-refresh.mkv", encoding: "\(h264) -x264-params intra-refresh=1"),
        Kind(name: "fragments.mp4", encoding: "\(h264) -movflags frag_keyframe"),
        Kind(name: "variable.mp4", encoding: "\(uneven) \(h264)"),
        Kind(name: "variable.mkv", encoding: "\(uneven) \(h264)"),
        Kind(name: "stream.ts", encoding: h264),
        Kind(name: "stream.flv", encoding: h264),
        Kind(name: "raw.h264", encoding: h264),
        Kind(name: "interlaced.mp4", encoding: "\(h264) -flags +ildct"),
        Kind(name: "trimmed.mp4", encoding: h264, copy: ("-ss 1.5", "")),
        Kind(name: "both-ends.mp4", encoding: h264, copy: ("-ss 0.7", "-t 3.2")),
        Kind(
            name: "trimmed-open-gop.mkv", encoding: "\(h264) -x264-params open-gop=1", copy: ("-ss 1.5", "")),
        Kind(name: "copied.avi", encoding: h264, copy: ("", "")),
        Kind(name: "copied-without-b-frames.avi", encoding: "\(h264) -bf 0", copy: ("", "")),
        Kind(name: "hevc.mp4", encoding: hevc),
        Kind(name: "trimmed-hevc.mkv", encoding: hevc, copy: ("-ss 1.5", "")),
        Kind(name: "mpeg4.avi", encoding: "-c:v mpeg4 -g 30"),
        Kind(name: "mpeg4-b-frames.avi", encoding: "-c:v mpeg4 -g 30 -bf 2"),
        Kind(name: "mpeg2.mpg", encoding: "-c:v mpeg2video -g 15 -bf 2"),
        Kind(name: "vp8.webm", encoding: "-c:v libvpx -g 30 -auto-alt-ref 1 -pix_fmt yuv420p"),
        Kind(name: "vp9.webm", encoding: "-c:v libvpx-vp9 -g 30 -deadline realtime -pix_fmt yuv420p"),
        Kind(name: "animation.gif", encoding: ""),
    ]

    private let folder: TemporaryFolder

    init() throws { folder = try TemporaryFolder() }

    private func film(_ kind: Kind) throws -> String {
        let path = folder.file(kind.name)
        let encoded = kind.copy == nil ? path : folder.file("whole.mp4")
        try FFmpeg.convert(
            "testsrc2=size=64x64:rate=30000/1001:duration=5", before: "-f lavfi", kind.encoding, to: encoded)
        if let copy = kind.copy {
            try FFmpeg.convert(encoded, before: copy.before, "\(copy.after) -c copy", to: path)
        }
        return path
    }

    private func frames(of path: String) throws -> [VideoFrame] {
        let reader = try VideoReader(path: path)
        var frames: [VideoFrame] = []
        while let frame = try reader.nextFrame() { frames.append(frame) }
        return frames
    }

    private func storedFrames(of path: String) throws -> [VideoFrame] {
        let source = try LibAVSource(path: path)
        var frames: [VideoFrame] = []
        while let frame = try source.nextFrame() { frames.append(frame) }
        return frames
    }

    private func expect(_ moment: Moment, of film: String, toHave wanted: ArraySlice<VideoFrame>) throws {
        let path = MediaPath.of(moment, in: film)
        #expect(
            try frames(of: path).map { sha256($0.image) } == wanted.map { sha256($0.image) },
            "\(moment.fragment)")
        #expect(try VideoReader.length(of: path, upTo: .max) == wanted.count, "\(moment.fragment)")
    }

    @Test(.needs(.ffmpeg), arguments: kinds) func momentsAreSlicesOfTheDecodedFrames(kind: Kind) throws {
        let film = try film(kind)
        let all = try storedFrames(of: film)
        #expect(try VideoReader.length(of: film, upTo: .max) == frames(of: film).count)

        for start in [0, 1, 29, 30, 31, 58, 60, 77, all.count - 8] {
            let wanted = all[start..<start + 5]
            try expect(Moment(unit: .frames, start: start, end: start + 4), of: film, toHave: wanted)
            guard let first = all[start].seconds, let next = all[start + 5].seconds else { continue }
            let times = Moment(
                unit: .milliseconds, start: Int((1000 * first).rounded()), end: Int((1000 * next).rounded()))
            try expect(times, of: film, toHave: wanted)
        }
        try expect(
            Moment(unit: .frames, start: all.count - 3, end: all.count + 9), of: film, toHave: all.suffix(3))
        #expect(throws: MediaError.self) {
            try frames(of: MediaPath.of(Moment(unit: .frames, start: all.count, end: nil), in: film))
        }
    }

    @Test(.needs(.ffmpeg), arguments: ["late.mp4", "late.mkv"]) func timesCountFromTheSound(name: String)
        throws
    {
        let whole = folder.file("whole.mp4")
        try FFmpeg.convert(
            "testsrc2=size=64x64:rate=25:duration=6", before: "-f lavfi -i sine=duration=6 -f lavfi",
            "-c:v libx264 -preset fast -pix_fmt yuv420p -g 50 -sc_threshold 0", to: whole)
        // The sound is kept from 0.5 s, and the picture from the next keyframe, at 2 s.
        let film = folder.file(name)
        try FFmpeg.convert(whole, "-ss 0.5 -c copy", to: film)
        let all = try frames(of: film)

        for start in [1000, 2000, 4000] {
            let cut = folder.file("\(start).mkv")
            try FFmpeg.convert(
                film, before: "-ss \(start / 1000)", "-an -fps_mode passthrough -c:v ffv1", to: cut)
            let wanted = all.suffix(try frames(of: cut).count)
            try expect(Moment(unit: .milliseconds, start: start, end: nil), of: film, toHave: wanted)
        }
        try expect(Moment(unit: .frames, start: 60, end: 64), of: film, toHave: all[60...64])
        #expect(MediaPath(film + "#ms=2000-").timeOrigin != "")
        #expect(MediaPath(whole + "#ms=2000-").timeOrigin == "")
    }

    @Test(.needs(.ffmpeg)) func aLateMomentDoesNotDecodeTheBeginning() throws {
        let film = try film(Self.kinds[0])
        let all = try frames(of: film)
        // The middle of the second of five groups of pictures.
        var damaged = try bytes(ofFile: film)
        let middle = damaged.count * 3 / 10
        damaged.replaceSubrange(middle..<middle + 400, with: repeatElement(0xFF, count: 400))
        let path = try folder.write(damaged, to: "damaged.mp4")

        #expect(throws: MediaError.self) { try frames(of: path) }
        try expect(Moment(unit: .frames, start: 125, end: 129), of: path, toHave: all[125...129])
    }

    @Test func aTimeBetweenTwoFramesSelectsTheLaterOne() throws {
        let film = folder.file("film.mkv")
        let images = (0..<10).map { patterned(width: 16, height: 16, seed: $0) }
        try VideoWriter.write(images, to: film, frameRate: FrameRate(10), encoding: .ffv1)
        #expect(try MediaDecoder().frames(at: film + "#ms=210-500") == Array(images[3...4]))
        #expect(try MediaDecoder().image(at: film + "#ms=800-") == images[8])
        #expect(try FileHash.of(film + "#ms=800-") != FileHash.of(film + "#ms=700-"))
    }

    @Test func aFolderOfFramesHasMomentsInFramesOnly() throws {
        let images = (0..<6).map { patterned(width: 16, height: 16, seed: $0) }
        for (number, image) in images.enumerated() {
            _ = try folder.write(PNGWriter.encode(image), to: "\(number).png")
        }
        #expect(try MediaDecoder().frames(at: folder.path + "#frames=2-4") == Array(images[2...4]))
        #expect(throws: MediaError.self) { try MediaDecoder().frames(at: folder.path + "#ms=200-400") }
    }
}
