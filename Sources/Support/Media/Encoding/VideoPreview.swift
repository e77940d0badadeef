import CLibAV
import Hashing

/// Writes MP4 copies of videos for browsers. They are for looking at, never for scoring.
package enum VideoPreview {
    /// Pixels on the longer side of an encoded preview: twice the width of a tile in a report.
    package static let longestSide = 400

    /// Copies the video's stream if browsers can play it, and otherwise encodes all its frames at a small size.
    ///
    /// - Parameter shown: gives what to show of the frame with a number, or nil to skip it. Without it, all is shown.
    /// - Parameter frameRate: of an encoded preview. A copied stream keeps its times.
    /// - Throws: `MediaError`.
    package static func write(
        of source: String, to path: String, frameRate: FrameRate,
        shown: ((RGBImage, Int) throws -> RGBImage?)? = nil
    ) throws {
        if shown == nil, let stream = try PlayableStream(in: source) { return try stream.remux(to: path) }

        let reader = try VideoReader(path: source)
        func nextFrame() throws -> RGBImage? {
            guard let shown else { return try reader.next() }
            while let frame = try reader.next() {
                if let part = try shown(frame, reader.frameCount - 1) { return part }
            }
            return nil
        }
        guard let first = try nextFrame() else { throw MediaError.noFrames(path: source, found: "none") }
        let size = Framing.longerSide(atMost: longestSide, width: first.width, height: first.height)
        // 4:2:0 chroma needs even sizes.
        let width = size.width + size.width % 2
        let height = size.height + size.height % 2
        let sink = try LibAVSink(
            path: path, width: width, height: height, frameRate: frameRate,
            format: .h264(quality: 20, preset: "superfast"), keepsOther: false)

        var next: RGBImage? = first
        while let frame = next {
            try sink.append(Resize.pilBilinear(frame, width: width, height: height))
            next = try nextFrame()
        }
        try sink.finish()
    }
}

/// A video stream that browsers play once it is in an MP4 file.
private final class PlayableStream {
    private let reader: PacketReader
    /// In decoding order, each with its presentation time. They are kept because opening a file again would decode several frames.
    private var packets: [UnsafeMutablePointer<AVPacket>] = []

    /// Larger files are encoded, which takes less memory and disk space.
    private static let largestFile = 256 << 20
    /// H.264's `profile_idc` for Baseline, Main and High.
    private static let profiles: Set<Int32> = [66, 77, 100]

    /// nil if the video has to be encoded.
    init?(in source: String) throws {
        guard try FileSignature(path: MediaPath(source).file) == .other,
            let stamp = FileStamp(path: source), stamp.size <= Self.largestFile
        else { return nil }
        reader = try PacketReader(path: source)
        let parameters = reader.stream.pointee.codecpar.pointee
        guard Self.isPlayable(parameters), try Orientation(of: reader.stream, path: source) == .upright
        else { return nil }

        while let packet = reader.nextPacket() {
            // An edit list hides frames, which a plain copy would show.
            guard packet.pointee.flags & AV_PKT_FLAG_DISCARD == 0,
                let time = reader.input.presentationTime(of: packet.pointee),
                let copy = libav.av_packet_clone(packet)
            else { return nil }
            copy.pointee.pts = time
            packets.append(copy)
        }
        guard timesFitMP4 else { return nil }
    }

    deinit {
        for packet in packets {
            var packet: UnsafeMutablePointer<AVPacket>? = packet
            libav.av_packet_free(&packet)
        }
    }

    /// MP4 needs distinct times, and stores their differences in 32 bits. A day fits even where it refines a coarse time base.
    private var timesFitMP4: Bool {
        let times = Set(packets.map(\.pointee.pts))
        guard times.count == packets.count, let first = times.min(), let last = times.max() else {
            return false
        }
        let timeBase = reader.stream.pointee.time_base
        let day = 86_400 * Double(timeBase.den) / Double(timeBase.num)
        return Double(last) - Double(first) < min(Double(Int32.max), day)
    }

    private static func isPlayable(_ parameters: AVCodecParameters) -> Bool {
        let format = AVPixelFormat(parameters.format)
        guard format == AV_PIX_FMT_YUV420P || format == AV_PIX_FMT_YUVJ420P else { return false }
        // libav keeps constraint flags in the upper bits of the profile.
        let isCommonH264 =
            parameters.codec_id == AV_CODEC_ID_H264 && profiles.contains(parameters.profile & 0xff)
        return isCommonH264 || parameters.codec_id == AV_CODEC_ID_VP9
    }

    /// Writes the packets from time 0 on. Their decoding times are derived, because Matroska stores none.
    func remux(to path: String) throws {
        let original = reader.stream.pointee
        let output = try LibAVOutput(path: path, format: "mp4") { stream in
            let status = libav.avcodec_parameters_copy(stream.pointee.codecpar, original.codecpar)
            // Each container has its own tag for a codec.
            stream.pointee.codecpar.pointee.codec_tag = 0
            stream.pointee.time_base = original.time_base
            return status
        }
        let times = packets.map(\.pointee.pts).sorted()
        // Decoding starts this much earlier, so that every reordered frame is decoded before it is shown.
        let delay = zip(times, packets).map { time, packet in time - packet.pointee.pts }.max() ?? 0
        for (index, packet) in packets.enumerated() {
            let time = times[index]
            packet.pointee.pts -= times[0]
            packet.pointee.dts = time - times[0] - delay
            // Without a duration, the last frame would not be shown.
            if packet.pointee.duration == 0, index > 0 { packet.pointee.duration = time - times[index - 1] }
            try output.write(packet, timeBase: original.time_base)
        }
        try output.finish(replacing: true)
    }
}
