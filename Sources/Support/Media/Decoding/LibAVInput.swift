import CLibAV
import Foundation
import Tensor

/// How H.264, still PNG images and folders of frames are read; everything else is read carefully.
package enum DecodingPace: Sendable {
    /// After a probe of the stream, on one thread: errors belong to the packet in hand, libav's messages to this thread, and no
    /// frame is decoded ahead.
    case careful
    /// Several frames at once, and without the probe where the file's head says all but what the first frame shows: the probe
    /// would decode that frame, too.
    case hasty
}

/// An opened container, its video stream and that stream's decoder.
final class LibAVInput {
    let path: String
    private(set) var format: UnsafeMutablePointer<AVFormatContext>!
    private(set) var stream: UnsafeMutablePointer<AVStream>!
    private(set) var decoder: UnsafeMutablePointer<AVCodecContext>!
    private let file: FileBytes
    private let remarked = UnsafeMutablePointer<Int32>.allocate(capacity: 1)
    private var bytes: UnsafeMutablePointer<AVIOContext>?

    /// Formats that libav would read but that are no videos: playlists and descriptions, which point to other
    /// files and hosts, and text, which libav can render as a picture of a terminal.
    private static let refusedFormats: Set<String> = [
        "adf", "aqtitle", "bin", "concat", "dash", "ffmetadata", "hls", "idf", "imf", "lavfi", "rtsp", "sdp",
        "tty",
        "xbin",
    ]

    /// Whether the stream is known from the file's head alone, which may be wrong about its size and lacks its pixel format.
    private(set) var isUnprobed = false

    /// Whether what is read may differ from what a careful input would find, if the file is damaged or unusual.
    var isHasty: Bool { isUnprobed || decoder.pointee.thread_count > 1 }

    convenience init(path: String, _ pace: DecodingPace) throws {
        try self.init(FileBytes(path: path), path: path, pace)
    }

    /// The same file from its start, carefully, whatever has become of its path. This input is of no more use.
    func again() throws -> LibAVInput {
        file.seek(to: 0)
        return try LibAVInput(file, path: path, .careful)
    }

    private init(_ file: FileBytes, path: String, _ pace: DecodingPace) throws {
        (self.path, self.file) = (path, file)
        remarked.initialize(to: 0)
        do {
            LibAV.clearLog()
            try openContainer()
            switch pace {
            case .careful:
                stream = try probedStream()
                try openDecoder(threads: 1)
            case .hasty:
                let described = describedStream
                isUnprobed = described != nil
                stream = try described ?? probedStream()
                // More frames than cores, since each waits for those before it; few, since each takes memory.
                let cores = Compute.current.threads
                try openDecoder(threads: cores > 1 ? min(3 * cores, 8) : 1)
            }
        } catch {
            close()
            throw error
        }
    }

    deinit {
        close()
        remarked.deallocate()
    }

    private func close() {
        libav.avcodec_free_context(&decoder)
        libav.avformat_close_input(&format)
        // libav may have exchanged the buffer.
        if let bytes { libav.av_freep(&bytes.pointee.buffer) }
        libav.avio_context_free(&bytes)
    }

    /// Opens the file by its content; the name plays no part.
    private func openContainer() throws {
        bytes = file.openForLibAV()
        var kind: UnsafePointer<AVInputFormat>?
        var status = libav.av_probe_input_buffer2(bytes, &kind, "", nil, 0, 0)
        guard status >= 0, let kind else {
            throw MediaError.notMedia(path: path, found: "content in no known format")
        }
        let names = String(cString: kind.pointee.name)
        guard Self.refusedFormats.isDisjoint(with: names.split(separator: ",").map(String.init)) else {
            throw MediaError.notMedia(path: path, found: "text or a playlist (libav format \(names))")
        }
        format = libav.avformat_alloc_context()
        format.pointee.pb = bytes
        format.pointee.flags |= AVFMT_FLAG_CUSTOM_IO
        var options: OpaquePointer?
        _ = libav.av_dict_set(&options, "protocol_whitelist", "file", 0)
        defer { libav.av_dict_free(&options) }
        status = libav.avformat_open_input(&format, "file:" + path, kind, &options)
        guard status == 0 else { throw try unopened(names, status) }
    }

    private func unopened(_ names: String, _ status: Int32) throws -> MediaError {
        let reason = LibAV.reason(status)
        return try cutOff(framesRead: 0)
            ?? .notMedia(path: path, found: "a damaged \(names) file (\(reason))")
    }

    /// The error to report when the file is shorter than its structure says, else nil.
    func cutOff(framesRead: Int) throws -> MediaError? {
        try ContainerExtent.shortfall(of: path).map {
            .truncated(path: path, framesRead: framesRead, reason: $0)
        }
    }

    /// A still PNG image, or the only video of an MP4 file if it is H.264 and the head has its length, one rate for all frames, and
    /// how far they are reordered. A head that tells of no reordering may have been written without knowing.
    private var describedStream: UnsafeMutablePointer<AVStream>? {
        let videos = (0..<Int(format.pointee.nb_streams)).compactMap { format.pointee.streams[$0] }
            .filter { $0.pointee.codecpar.pointee.codec_type == AVMEDIA_TYPE_VIDEO }
        if container == "png_pipe" { return videos.first }
        guard container.hasPrefix("mov"), videos.count == 1 else { return nil }
        let (video, parameters) = (videos[0].pointee, videos[0].pointee.codecpar.pointee)
        let isDescribed =
            parameters.codec_id == AV_CODEC_ID_H264 && parameters.video_delay > 0 && video.nb_frames > 1
            && video.duration > 0
            && hasProvenRate(video)
            && (1...MediaError.pixelLimit).contains(Int(parameters.width) * Int(parameters.height))
        return isDescribed ? videos[0] : nil
    }

    /// Whether the head of an MP4 file, which lists the times of all frames, has a mean rate that equals their grid.
    func hasProvenRate(_ video: AVStream) -> Bool {
        let (rate, mean) = (video.r_frame_rate, video.avg_frame_rate)
        return container.hasPrefix("mov") && video.nb_frames > 0 && rate.num > 0
            && (rate.num, rate.den) == (mean.num, mean.den)
    }

    private func probedStream() throws -> UnsafeMutablePointer<AVStream> {
        var options = [OpaquePointer?](repeating: nil, count: Int(format.pointee.nb_streams))
        for index in options.indices {
            _ = libav.av_dict_set_int(&options[index], "max_pixels", Int64(MediaError.pixelLimit), 0)
        }
        defer { for index in options.indices { libav.av_dict_free(&options[index]) } }
        let status = libav.avformat_find_stream_info(format, &options)
        guard status >= 0 else { throw MediaError.notMedia(path: path, found: LibAV.reason(status)) }
        let index = libav.av_find_best_stream(format, AVMEDIA_TYPE_VIDEO, -1, -1, nil, 0)
        guard index >= 0, let found = format.pointee.streams[Int(index)],
            found.pointee.disposition & AV_DISPOSITION_ATTACHED_PIC == 0
        else {
            throw try cutOff(framesRead: 0)
                ?? MediaError.noFrames(path: path, found: "no video stream in a \(container) file")
        }
        return found
    }

    private func openDecoder(threads: Int) throws {
        let parameters = stream.pointee.codecpar!
        if let message = LibAV.message, message.contains("exceeds specified max pixel count") {
            throw MediaError.tooLarge(path: path, found: message)
        }
        try MediaError.checkPixels(
            width: Int(parameters.pointee.width), height: Int(parameters.pointee.height), path: path)
        guard let codec = libav.avcodec_find_decoder(parameters.pointee.codec_id) else {
            let name = LibAV.name(parameters.pointee.codec_id)
            throw MediaError.unsupported(
                path: path, found: "the codec \(name)", advice: "Convert the video, for example to H.264.")
        }
        decoder = libav.avcodec_alloc_context3(codec)
        var status = libav.avcodec_parameters_to_context(decoder, parameters)
        decoder.pointee.pkt_timebase = stream.pointee.time_base
        decoder.pointee.max_pixels = Int64(MediaError.pixelLimit)
        decoder.pointee.opaque = UnsafeMutableRawPointer(remarked)
        // Other decoders, and this one in fields, do not mention all damage; starting threads takes as long as tiny frames.
        let isShared =
            parameters.pointee.codec_id == AV_CODEC_ID_H264
            && (isUnprobed || parameters.pointee.field_order == AV_FIELD_PROGRESSIVE)
            && parameters.pointee.width * parameters.pointee.height >= 128 * 128
        decoder.pointee.thread_count = isShared ? Int32(threads) : 1
        if status >= 0 { status = libav.avcodec_open2(decoder, codec, nil) }
        if status < 0, isShared, threads > 1 {
            // The system may allow no more of them.
            libav.avcodec_free_context(&decoder)
            return try openDecoder(threads: 1)
        }
        guard status >= 0 else { throw MediaError.notMedia(path: path, found: LibAV.reason(status)) }
    }

    var size: Int64 { Int64(file.size) }

    /// Whether the format has nothing behind its last frame and no lengths that tell where it ends.
    var endsWithFrames: Bool { container == "yuv4mpegpipe" }

    /// Whether the stream has transparency that its decoder does not deliver, as VP8 and VP9 in WebM.
    var hasHiddenAlpha: Bool {
        libav.av_dict_get(stream.pointee.metadata, "alpha_mode", nil, 0).map {
            String(cString: $0.pointee.value) == "1"
        } ?? false
    }

    /// Whether the codec has frames that each stand for themselves, or none that approximate.
    var isIntraOnlyOrLossless: Bool { codecHas(AV_CODEC_PROP_INTRA_ONLY) || isLossless }

    private var isLossless: Bool { codecHas(AV_CODEC_PROP_LOSSLESS) && !codecHas(AV_CODEC_PROP_LOSSY) }

    private func codecHas(_ property: Int32) -> Bool {
        let descriptor = libav.avcodec_descriptor_get(stream.pointee.codecpar.pointee.codec_id)
        return (descriptor?.pointee.props ?? 0) & property != 0
    }

    /// As far as the head of the file tells.
    var compression: Compression {
        let parameters = stream.pointee.codecpar.pointee
        // WebP's lossless frames are the ones in RGB.
        let isLosslessWebP =
            parameters.codec_id == AV_CODEC_ID_WEBP && parameters.format == AV_PIX_FMT_ARGB.rawValue
        var storage = isLossless || isLosslessWebP ? PixelStorage.lossless : .compressed
        if parameters.codec_id == AV_CODEC_ID_GIF { storage = .palette }
        var compression = Compression(storage, codec: LibAV.name(parameters.codec_id))
        if let header = parameters.extradata {
            compression.takeSettings(from: Data(bytes: header, count: Int(parameters.extradata_size)))
        }
        return compression
    }

    /// - Parameter first: the first frame, where it takes the place of the probe.
    func properties(orientation: Orientation, first: AVFrame? = nil) -> MediaProperties {
        let parameters = stream.pointee.codecpar.pointee
        let (width, height) = (Int(first?.width ?? parameters.width), Int(first?.height ?? parameters.height))
        var properties = MediaProperties(
            width: orientation.isTransposed ? height : width,
            height: orientation.isTransposed ? width : height, codec: LibAV.name(parameters.codec_id),
            pixelFormat: LibAV.name(AVPixelFormat(first?.format ?? parameters.format)),
            rotation: orientation.degrees)
        properties.compression = compression
        if container.hasSuffix("_pipe") {
            properties.declaredFrames = 1
            return properties
        }
        let (rate, frames) = (libav.av_guess_frame_rate(format, stream, nil), Int(stream.pointee.nb_frames))
        if rate.num > 0, rate.den > 0 { properties.frameRate = FrameRate(Int(rate.num), Int(rate.den)) }
        if frames > 0 { properties.declaredFrames = frames }
        if stream.pointee.duration > 0 {
            properties.duration = seconds(stream.pointee.duration)
        } else if format.pointee.duration > 0 {
            properties.duration = Double(format.pointee.duration) / Double(AV_TIME_BASE)
        }
        return properties
    }

    private var container: String { String(cString: format.pointee.iformat.pointee.name) }

    /// nil if it is unknown. AVI has only decoding times, which do not tell when reordered frames are shown.
    func presentationTime(of packet: AVPacket) -> Int64? {
        if packet.pts != LibAV.noTimestamp { return packet.pts }
        guard stream.pointee.codecpar.pointee.video_delay == 0, packet.dts != LibAV.noTimestamp else {
            return nil
        }
        return packet.dts
    }

    /// Moves to a keyframe at or before a time, as well as the container can. Returns false if it cannot seek.
    func seek(toOrBefore time: Int64) -> Bool {
        libav.av_seek_frame(format, stream.pointee.index, time, AVSEEK_FLAG_BACKWARD) >= 0
    }

    /// How long after the start of the earliest stream a time of this one is; 0 if either is unknown.
    func secondsSinceStart(_ time: Int64) -> Double {
        let start = format.pointee.start_time
        guard time != LibAV.noTimestamp, start != LibAV.noTimestamp else { return 0 }
        let elapsed = seconds(time) - Double(start) / Double(AV_TIME_BASE)
        // The start is rounded to microseconds.
        return elapsed < 1e-5 ? 0 : elapsed
    }

    /// The stream's units of time in seconds.
    func seconds(_ time: Int64) -> Double {
        Double(time) * Double(stream.pointee.time_base.num) / Double(stream.pointee.time_base.den)
    }
}

extension FileBytes {
    /// Lets libav read the file. The context refers to this object, which has to outlive it.
    fileprivate func openForLibAV() -> UnsafeMutablePointer<AVIOContext>? {
        let size = 1 << 15
        return libav.avio_alloc_context(
            libav.av_malloc(size)?.assumingMemoryBound(to: UInt8.self), Int32(size), 0,
            Unmanaged.passUnretained(self).toOpaque(),
            { file, target, count in
                let target = UnsafeMutableRawBufferPointer(start: target, count: Int(count))
                guard let found = try? FileBytes.of(file).read(into: target) else { return -EIO }
                return found > 0 ? Int32(found) : LibAV.endOfFile
            }, nil, { file, offset, origin in FileBytes.of(file).seek(offset, origin) })
    }

    private static func of(_ pointer: UnsafeMutableRawPointer?) -> FileBytes {
        Unmanaged.fromOpaque(pointer!).takeUnretainedValue()
    }

    private func seek(_ offset: Int64, _ origin: Int32) -> Int64 {
        // AVSEEK_SIZE, a macro, asks for the size; AVSEEK_FORCE may be set beside the origin.
        if origin & 0x10000 != 0 { return Int64(size) }
        let start =
            switch origin & ~0x20000 {
            case SEEK_CUR: Int64(position)
            case SEEK_END: Int64(size)
            default: Int64(0)
            }
        // Damaged files ask for any place.
        let (place, isBeyond) = start.addingReportingOverflow(offset)
        guard place >= 0, !isBeyond else { return -Int64(EINVAL) }
        seek(to: Int(place))
        return place
    }
}
