import CLibAV
import Foundation

/// A video or image file decoded by libav, one frame at a time.
///
/// A decoder that reports an error, a packet that the container marks as incomplete and a concealed frame all
/// throw: a damaged video never passes as a shorter or blurrier one.
package final class LibAVSource: FrameSource {
    let path: String
    package private(set) var properties: MediaProperties
    private var input: LibAVInput
    private let converter: FrameConverter
    private let frame: UnsafeMutablePointer<AVFrame>
    private let packet: UnsafeMutablePointer<AVPacket>
    private var framesRead = 0
    /// Whether `frame` holds the next frame already.
    private var isAhead = false
    private var firstTimestamp: Int64?
    private var traits = HiddenTraits()
    private let messagesMeanDamage: Bool
    /// Where the last packet ends in the file.
    private var packetEnd: Int64 = 0
    /// The sum of the packets' durations, in the container's unit of time.
    private var ticks: Int64 = 0
    private var compression: Compression
    /// The packets that the decoder has got.
    private var packets = 0
    private var packetBytes = 0

    /// When the last frame of an animation disappears, in seconds.
    private var animationEnd: Double { input.seconds(ticks) }

    /// How stored frames are turned for display.
    var orientation: Orientation { converter.orientation }

    var hasProvenRate: Bool { input.hasProvenRate(input.stream.pointee) }

    package var isHasty: Bool { input.isHasty }

    package init(path: String, _ pace: DecodingPace = .hasty) throws {
        self.path = path
        input = try LibAVInput(path: path, pace)
        compression = input.compression
        messagesMeanDamage = input.isIntraOnlyOrLossless
        converter = FrameConverter(path: path, orientation: try Orientation(of: input.stream, path: path))
        properties = input.properties(orientation: converter.orientation)
        // Last of the properties: an initialiser that throws earlier runs no deinit.
        frame = libav.av_frame_alloc()!
        packet = libav.av_packet_alloc()!
        guard input.isUnprobed else { return }
        isAhead = undoubted() == true
        if !isAhead { input = try input.again() }
        properties = input.properties(orientation: orientation, first: isAhead ? frame.pointee : nil)
    }

    deinit {
        var (frame, packet): (UnsafeMutablePointer<AVFrame>?, UnsafeMutablePointer<AVPacket>?) = (
            frame, packet
        )
        libav.av_frame_free(&frame)
        libav.av_packet_free(&packet)
    }

    package func nextFrame() throws -> VideoFrame? {
        let next = try withNextFrame { decoded in
            let delivered = try deliver()
            traits.add(frame, of: input)
            traits.add(seconds: delivered.seconds, isTransparent: decoded.hasTransparency)
            return delivered
        }
        if next == nil {
            if isAnimation { traits.end(at: animationEnd) }
            properties.traits = traitsSoFar
        }
        return next
    }

    /// Decodes the next frame for its stored size and its transparency; nil after the last.
    func skipFrame() throws -> (width: Int, height: Int)? {
        try withNextFrame { decoded in
            traits.add(frame, of: input)
            traits.add(seconds: nil, isTransparent: decoded.hasTransparency)
            return (Int(decoded.pointee.width), Int(decoded.pointee.height))
        }
    }

    private var isAnimation: Bool { ["gif", "apng"].contains(properties.codec) }

    /// The traits of the frames that have been read.
    var traitsSoFar: [FileTrait] {
        traits.all(
            frames: framesRead, declared: properties.declaredFrames, tick: input.seconds(1),
            isAnimation: isAnimation, isGIF: properties.codec == "gif")
    }

    /// What `body` makes of the next frame as it is decoded, before any conversion; nil after the last.
    package func withNextFrame<Result>(_ body: (UnsafePointer<AVFrame>) throws -> Result) throws -> Result? {
        guard try receive() else { return nil }
        defer { libav.av_frame_unref(frame) }
        let result = try body(frame)
        framesRead += 1
        return result
    }

    /// Puts the next decoded frame into `frame`; false after the last.
    /// At the first doubt of a hasty input, a careful one begins anew and has the last word.
    private func receive() throws -> Bool {
        if exchange(&isAhead, with: false) { return true }
        guard input.isHasty else { return try decode() }
        if let found = undoubted() { return found }
        let delivered = framesRead
        (input, framesRead) = (try input.again(), 0)
        ticks = 0
        packets = 0
        packetBytes = 0
        while framesRead < delivered {
            guard try decode() else { throw truncated("the file changed while it was read") }
            framesRead += 1
        }
        return try decode()
    }

    /// What a hasty input decodes; nil where it may be wrong.
    ///
    /// Several threads report damage late, flag a concealed frame only by luck, and do not agree on what is interlaced. But they
    /// remark on damage before its frame is delivered.
    private func undoubted() -> Bool? {
        guard let found = try? decode() else { return nil }
        return libav_has_remarked(input.decoder) == 0 && libav_is_interlaced(frame) == 0 ? found : nil
    }

    private func decode() throws -> Bool {
        while true {
            LibAV.clearLog()
            switch libav.avcodec_receive_frame(input.decoder, frame) {
            case 0:
                try checkMessages()
                guard frame.pointee.flags & AV_FRAME_FLAG_CORRUPT == 0, frame.pointee.decode_error_flags == 0
                else {
                    throw truncated(LibAV.message ?? "the next frame is damaged")
                }
                return true
            case LibAV.tryAgain: try feed()
            case LibAV.endOfFile where framesRead > 0: return false
            case LibAV.endOfFile:
                throw MediaError.noFrames(path: path, found: "a \(properties.codec) stream without frames")
            case let status: throw truncated(LibAV.reason(status))
            }
        }
    }

    private func deliver() throws -> VideoFrame {
        let image = try converter.image(from: frame, index: framesRead)
        // What was probed gives way to what was decoded.
        (properties.width, properties.height) = (image.width, image.height)
        compression.bitsPerPixel =
            Double(8 * packetBytes) / Double(max(1, packets) * image.width * image.height)
        properties.compression = compression
        return VideoFrame(image: image, seconds: secondsOfFrame())
    }

    /// The time of `frame` since the first one; nil if the container stores no times.
    private func secondsOfFrame() -> Double? {
        let timestamp = frame.pointee.best_effort_timestamp
        guard properties.frameRate != nil, timestamp != LibAV.noTimestamp else { return nil }
        let first = firstTimestamp ?? timestamp
        firstTimestamp = first
        return input.seconds(timestamp &- first)
    }

    /// Hands the decoder the next packet of the video stream, or tells it that there are no more.
    private func feed() throws {
        while true {
            LibAV.clearLog()
            let status = libav.av_read_frame(input.format, packet)
            if status == LibAV.endOfFile {
                try checkComplete()
                // Frames that are still being decoded may fail here.
                let sent = libav.avcodec_send_packet(input.decoder, nil)
                guard sent == 0 || sent == LibAV.endOfFile else { throw truncated(LibAV.reason(sent)) }
                return
            }
            guard status == 0 else { throw truncated(LibAV.reason(status)) }
            defer { libav.av_packet_unref(packet) }
            guard packet.pointee.stream_index == input.stream.pointee.index else { continue }
            guard packet.pointee.flags & AV_PKT_FLAG_CORRUPT == 0 else {
                throw truncated(LibAV.message ?? "the next packet is incomplete")
            }
            if packets == 0, ["h264", "hevc"].contains(properties.codec), let bytes = packet.pointee.data {
                compression.takeSettings(from: Data(bytes: bytes, count: Int(packet.pointee.size)))
            }
            packets += 1
            packetBytes += Int(packet.pointee.size)
            packetEnd = packet.pointee.pos + Int64(packet.pointee.size)
            ticks &+= packet.pointee.duration
            let sent = libav.avcodec_send_packet(input.decoder, packet)
            guard sent == 0 else { throw truncated(LibAV.reason(sent)) }
            return try checkMessages()
        }
    }

    /// At the end of a file that was cut off, demuxers report a plain end; some log it, some structures tell.
    private func checkComplete() throws {
        if let message = LibAV.message { throw truncated(message) }
        if let error = try input.cutOff(framesRead: framesRead) { throw error }
        if input.endsWithFrames, packetEnd < input.size { throw truncated("the last frame is incomplete") }
    }

    /// Decoders hide some damage and only talk about it. With lossy codecs whose frames build on each other such
    /// talk may concern harmless oddities; with all others it does not.
    private func checkMessages() throws {
        if messagesMeanDamage, let message = LibAV.message { throw truncated(message) }
    }

    private func truncated(_ reason: String) -> MediaError {
        .truncated(path: path, framesRead: framesRead, reason: reason)
    }
}

// Begins later than at the first frame. These need a careful input.
extension LibAVSource {
    /// In the stream's units; nil if the container stores none. Call it before the first frame is read.
    func timeOfFirstFrame() throws -> Int64? {
        let time = try withNextFrame { $0.pointee.best_effort_timestamp }
        return time == LibAV.noTimestamp ? nil : time
    }

    /// Makes a keyframe the next frame. Where the file or the decoder does not deliver exactly that one, the next frame is still the
    /// first. Call it before that is read.
    func jump(to keyframe: PacketIndex.Keyframe, firstTime: Int64) throws {
        framesRead = keyframe.number
        if input.seek(toOrBefore: keyframe.approach), sendPacket(at: keyframe.time),
            decodeFrame(at: keyframe.time)
        {
            firstTimestamp = firstTime
            isAhead = true
        } else {
            framesRead = 0
            input = try input.again()
        }
    }

    private func sendPacket(at wanted: Int64) -> Bool {
        while libav.av_read_frame(input.format, packet) == 0 {
            defer { libav.av_packet_unref(packet) }
            guard packet.pointee.stream_index == input.stream.pointee.index,
                packet.pointee.flags & AV_PKT_FLAG_KEY != 0,
                let time = input.presentationTime(of: packet.pointee), time >= wanted
            else { continue }
            packetEnd = packet.pointee.pos + Int64(packet.pointee.size)
            return time == wanted && libav.avcodec_send_packet(input.decoder, packet) == 0
        }
        return false
    }

    /// Frames that are stored after a keyframe may be shown before it.
    private func decodeFrame(at wanted: Int64) -> Bool {
        while (try? decode()) == true {
            let time = frame.pointee.best_effort_timestamp
            if time >= wanted { return time == wanted }
        }
        return false
    }

    /// Decodes frames without converting them, and returns the number of the next one.
    ///
    /// - Parameter isEarly: gets a frame's number and its time in seconds.
    func skipFrames(while isEarly: (Int, Double?) throws -> Bool) throws -> Int {
        // A part of the frames says nothing about the container's count.
        properties.declaredFrames = nil
        while try receive() {
            isAhead = try !isEarly(framesRead, secondsOfFrame())
            if isAhead { break }
            framesRead += 1
        }
        return framesRead
    }
}

/// Notices what changes the numbers of a video without being visible in them.
struct HiddenTraits {
    private var last: Double?
    private var shortest = Double.infinity
    private var longest = 0.0
    private var transfer = AVCOL_TRC_UNSPECIFIED
    private var isTransparent = false
    private var isInterlaced = false
    private var hasOblongPixels = false

    /// Takes what libav tells of the next frame.
    mutating func add(_ frame: UnsafeMutablePointer<AVFrame>, of input: LibAVInput) {
        transfer = frame.pointee.color_trc
        isInterlaced = isInterlaced || libav_is_interlaced(frame) != 0
        let shape = libav.av_guess_sample_aspect_ratio(input.format, input.stream, frame)
        hasOblongPixels = hasOblongPixels || shape.num > 0 && shape.den > 0 && shape.num != shape.den
        isTransparent = isTransparent || input.hasHiddenAlpha
    }

    /// Takes the next frame's time in seconds.
    ///
    /// - Parameter isTransparent: whether any of its pixels is, which is looked for until one is found.
    mutating func add(seconds: Double?, isTransparent: @autoclosure () -> Bool) {
        self.isTransparent = self.isTransparent || isTransparent()
        guard let seconds else { return }
        if let last { (shortest, longest) = (min(shortest, seconds - last), max(longest, seconds - last)) }
        last = seconds
    }

    /// Takes the time at which the last frame of an animation disappears. Equal frames at the end are merged into that one.
    mutating func end(at seconds: Double) {
        if let last { longest = max(longest, seconds - last) }
    }

    /// - Parameter tick: the container's unit of time, to which times are rounded.
    func all(frames: Int, declared: Int?, tick: Double, isAnimation: Bool = true, isGIF: Bool = false)
        -> [FileTrait]
    {
        var traits: [FileTrait] = []
        if transfer == AVCOL_TRC_ARIB_STD_B67 || transfer == AVCOL_TRC_SMPTE2084 {
            let name = transfer == AVCOL_TRC_ARIB_STD_B67 ? "HLG" : "PQ"
            traits.append("HDR colours (\(name)) were not tone-mapped")
        }
        if hasOblongPixels { traits.append(.other(MediaProperties.oblongPixels)) }
        if isInterlaced { traits.append(.other(MediaProperties.interlaced)) }
        if longest > 1.2 * shortest + 2 * tick {
            traits.append(isAnimation ? .other(MediaProperties.unevenFrames) : .variableFrameRate)
        }
        if isTransparent {
            traits.append(isGIF ? .whiteTransparency : .droppedTransparency)
        }
        if let declared, declared != frames {
            traits.append(
                "the container declares another number of frames than were decoded; the latter are used")
        }
        return traits
    }
}

/// The functions of FFmpeg's libraries, which are loaded when this is first used. A table that never changes.
package let libav: libav_functions = libav_load().pointee

/// libav's constants that are C macros Swift does not see, and its error texts.
enum LibAV {
    static let endOfFile: Int32 = -0x2046_4F45
    static let tryAgain: Int32 = -EAGAIN
    static let noTimestamp = Int64.min

    static func clearLog() { libav_clear_log() }

    /// What libav said last on this thread, nil when nothing went wrong.
    static var message: String? {
        let text = String(cString: libav_log())
        return text.isEmpty ? nil : String(text.reversed().drop { $0 == "." || $0 == " " }.reversed())
    }

    /// libav's own message if there is one, else the text of the error code.
    static func reason(_ code: Int32) -> String {
        if let message { return message }
        var text = [CChar](repeating: 0, count: 128)
        guard libav.av_strerror(code, &text, text.count) == 0 else { return "libav error \(code)" }
        return String(decoding: text.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }

    static func name(_ codec: AVCodecID) -> String {
        libav.avcodec_get_name(codec).map { String(cString: $0) } ?? "unknown"
    }

    static func name(_ format: AVPixelFormat) -> String {
        libav.av_get_pix_fmt_name(format).map { String(cString: $0) } ?? "unknown"
    }
}

extension UnsafePointer<AVFrame> {
    /// Addresses and row strides of the first four planes.
    var planes: ([UnsafeMutablePointer<UInt8>?], [Int32]) {
        let (data, strides) = (pointee.data, pointee.linesize)
        return ([data.0, data.1, data.2, data.3], [strides.0, strides.1, strides.2, strides.3])
    }

    /// Whether any pixel is not opaque.
    var hasTransparency: Bool {
        guard let format = libav.av_pix_fmt_desc_get(AVPixelFormat(pointee.format)),
            format.pointee.flags & UInt64(AV_PIX_FMT_FLAG_ALPHA) != 0,
            format.pointee.flags & UInt64(AV_PIX_FMT_FLAG_FLOAT) == 0
        else { return false }
        let (width, height) = (Int(pointee.width), Int(pointee.height))
        let (addresses, lineSizes) = planes
        if format.pointee.flags & UInt64(AV_PIX_FMT_FLAG_PAL) != 0 {
            return (0..<height).contains { row in
                let line = addresses[0]! + row * Int(lineSizes[0])
                return (0..<width).contains { addresses[1]![4 * Int(line[$0]) + 3] < 255 }
            }
        }
        if AVPixelFormat(pointee.format) == AV_PIX_FMT_RGBA {
            // Plots are saved like this, and are large. Reading a component through libav would take longer than decoding.
            return (0..<height).contains { row in
                let line = UnsafeRawPointer(addresses[0]! + row * Int(lineSizes[0]))
                var common = UInt32.max
                for column in 0..<width {
                    common &= line.loadUnaligned(fromByteOffset: 4 * column, as: UInt32.self)
                }
                return common.littleEndian >> 24 < 255
            }
        }
        let alpha = Int32(format.pointee.nb_components) - 1
        let opaque = UInt16(1 << (alpha == 1 ? format.pointee.comp.1 : format.pointee.comp.3).depth - 1)
        var (line, strides) = ([UInt16](repeating: 0, count: width), lineSizes)
        return (0..<height).contains { row in
            var sources = addresses.map { UnsafePointer<UInt8>($0) }
            libav.av_read_image_line2(
                &line, &sources, &strides, format, 0, Int32(row), alpha, pointee.width, 0, 2)
            return line.contains { $0 < opaque }
        }
    }
}
