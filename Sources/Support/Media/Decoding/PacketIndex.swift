import CLibAV
import Hashing

/// The length of a video file and the places at which decoding can begin, found in its packets.
///
/// A header is no evidence for either: it counts the frames that an edit list hides, and only the first fragment of several.
struct PacketIndex: Codable {
    struct Keyframe: Codable {
        /// The number of packets that are shown before it.
        var number: Int
        var time: Int64
        /// The time of an earlier keyframe. Some containers seek only roughly, so reading begins there.
        var approach: Int64
    }

    /// The number of packets that are not hidden.
    private(set) var packets = 0
    /// Whether each of them is one frame. Otherwise, only decoding can count the frames.
    private(set) var arePacketsFrames = false
    /// Whether the video has further frames, because some are held; see `Cadence`.
    private(set) var holdsFrames = false
    /// When the first frame is shown, in the stream's units.
    private(set) var firstTime: Int64 = 0
    /// From the start of the file to the first frame, in seconds. It is 0 unless another stream, such as the sound, begins earlier.
    private(set) var delay = 0.0
    /// From the first frame to the end of the last.
    private(set) var seconds = 0.0
    /// Empty if the packets' times are unknown or ambiguous.
    private var keyframes: [Keyframe] = []
    private var secondsPerTick = 0.0

    /// In frames. Closer keyframes are left out, which keeps the stored index small.
    private static let keyframeSpacing = 24

    /// nil for anything but a video file. Cost: reads the file once without decoding it, and remembers the result.
    static func of(_ file: String) throws -> PacketIndex? {
        guard try FileSignature(path: file) == .other, let stamp = FileStamp(path: file) else { return nil }
        return try FileDigests.current.fact(
            FileStamp(path: "\(stamp.path)?packets and holds", text: stamp.text)
        ) {
            try PacketIndex(reading: file)
        }
    }

    private init(reading file: String) throws {
        let scan = try PacketScan(PacketReader(path: file))
        secondsPerTick = scan.input.seconds(1)
        if !scan.input.hasProvenRate(scan.input.stream.pointee), let times = scan.shownTimes,
            let stated = scan.input.properties(orientation: .upright).frameRate
        {
            holdsFrames = Cadence(times, stated: stated)?.shortestHold != nil
        }
        let sorted = scan.times.sorted()
        let areTimesUnique = zip(sorted, sorted.dropFirst()).allSatisfy { $0 < $1 }
        guard scan.hasAllTimes, areTimesUnique, let earliest = sorted.first, let last = sorted.last else {
            packets = scan.times.count
            seconds = scan.duration(from: sorted.first ?? 0, to: sorted.last ?? 0)
            delay = scan.input.secondsSinceStart(scan.input.stream.pointee.start_time)
            return
        }

        // A copied stream may begin with frames that refer to earlier ones. The decoder drops them.
        let beginsCleanly = scan.beginsWithKeyframe && scan.times[0] == earliest
        firstTime =
            beginsCleanly ? earliest : try LibAVSource(path: file, .careful).timeOfFirstFrame() ?? earliest
        let shown = sorted.drop { $0 < firstTime }
        packets = shown.count
        delay = scan.input.secondsSinceStart(firstTime)
        seconds = scan.duration(from: firstTime, to: last)
        arePacketsFrames = scan.showsEveryPacket && shown.first == firstTime

        // Where times jump back, as in joined recordings, they do not lead to a place in the file.
        guard scan.keyTimes == scan.keyTimes.sorted() else { return }
        let keyTimes = Set(scan.keyTimes)
        var previous = firstTime
        for (number, time) in shown.enumerated() where keyTimes.contains(time) {
            if number >= (keyframes.last?.number ?? 0) + Self.keyframeSpacing {
                keyframes.append(Keyframe(number: number, time: time, approach: previous))
            }
            previous = time
        }
    }

    /// The last keyframe from which a moment can be decoded; nil if decoding has to begin with the file.
    func keyframe(before moment: Moment) -> Keyframe? {
        guard arePacketsFrames || moment.unit != .frames else { return nil }
        return keyframes.last { keyframe in
            let seconds = seconds(at: keyframe.time)
            return moment.unit == .frames
                ? keyframe.number <= moment.start : 1000 * seconds <= Double(moment.start)
        }
    }

    /// Since the start of the file.
    private func seconds(at time: Int64) -> Double {
        delay + (Double(time) - Double(firstTime)) * secondsPerTick
    }

    /// The number of frames in a moment; nil if only decoding can tell.
    func length(of moment: Moment, in file: String) throws -> Int? {
        guard arePacketsFrames else { return nil }
        guard moment.unit != .frames else {
            return max(0, min(moment.stop ?? packets, packets) - moment.start)
        }

        let reader = try PacketReader(path: file)
        if let keyframe = keyframe(before: moment), !reader.input.seek(toOrBefore: keyframe.approach) {
            return nil
        }
        var count = 0
        var later = 0
        // No codec reorders frames further than this.
        let reordering = 32
        while later < reordering, let packet = reader.nextPacket()?.pointee {
            guard packet.flags & AV_PKT_FLAG_DISCARD == 0,
                let time = reader.input.presentationTime(of: packet),
                time >= firstTime
            else { continue }
            switch moment.place(ofFrameAt: seconds(at: time)) {
            case .before: break
            case .inside: count += 1
            case .after: later += 1
            }
        }
        return count
    }
}

/// What the packets of a video stream say, in the order of the file. Those that an edit list hides are left out.
struct PacketScan {
    let input: LibAVInput
    /// Presentation times; decoding times for packets that have none.
    private(set) var times: [Int64] = []
    private(set) var keyTimes: [Int64] = []
    private(set) var hasAllTimes = true
    private(set) var beginsWithKeyframe = false
    private(set) var showsEveryPacket: Bool
    private var lastDuration: Int64 = 0

    /// VP8, for example, has packets that show nothing.
    private static let codecsWithOneFrameEach = [
        AV_CODEC_ID_H264, AV_CODEC_ID_HEVC, AV_CODEC_ID_AV1, AV_CODEC_ID_VP9, AV_CODEC_ID_MPEG4,
        AV_CODEC_ID_MPEG2VIDEO, AV_CODEC_ID_FFV1, AV_CODEC_ID_MJPEG, AV_CODEC_ID_PRORES, AV_CODEC_ID_RAWVIDEO,
    ]

    init(_ reader: PacketReader) {
        input = reader.input
        let parameters = reader.stream.pointee.codecpar.pointee
        // Interlaced video may have a packet for each field.
        let isProgressive = [AV_FIELD_PROGRESSIVE, AV_FIELD_UNKNOWN].contains(parameters.field_order)
        showsEveryPacket = isProgressive && Self.codecsWithOneFrameEach.contains(parameters.codec_id)
        // Xvid and DivX write placeholders of up to this size.
        let largestEmptyPacket: Int32 = parameters.codec_id == AV_CODEC_ID_MPEG4 ? 19 : 0

        var isFirst = true
        while let packet = reader.nextPacket()?.pointee {
            defer { isFirst = false }
            guard packet.flags & AV_PKT_FLAG_DISCARD == 0 else { continue }
            if packet.size <= largestEmptyPacket || packet.flags & AV_PKT_FLAG_CORRUPT != 0 {
                showsEveryPacket = false
            }

            let presentationTime = input.presentationTime(of: packet)
            if presentationTime == nil { hasAllTimes = false }
            let decodingTime = packet.dts == LibAV.noTimestamp ? times.last ?? 0 : packet.dts
            times.append(presentationTime ?? decodingTime)
            lastDuration = packet.duration
            guard packet.flags & AV_PKT_FLAG_KEY != 0 else { continue }
            keyTimes.append(presentationTime ?? decodingTime)
            if isFirst { beginsWithKeyframe = true }
        }
        if reader.hasFailed { showsEveryPacket = false }
    }

    /// nil if the packets do not tell when frames are shown.
    var shownTimes: Cadence.Times? {
        let parameters = input.stream.pointee.codecpar.pointee
        let isProgressive = [AV_FIELD_PROGRESSIVE, AV_FIELD_UNKNOWN].contains(parameters.field_order)
        guard hasAllTimes, isProgressive, keyTimes == keyTimes.sorted(), let last = times.max() else {
            return nil
        }
        var shown = times.sorted()
        // VP8 stores a frame that is never shown one tick after another.
        if parameters.codec_id == AV_CODEC_ID_VP8, input.seconds(1) <= 0.001 {
            shown = shown.indices.filter { $0 == 0 || shown[$0] &- shown[$0 - 1] > 1 }.map { shown[$0] }
        }
        let isAnimation = [AV_CODEC_ID_GIF, AV_CODEC_ID_APNG].contains(parameters.codec_id)
        return Cadence.Times(
            starts: shown.map(input.seconds), end: isAnimation ? duration(from: 0, to: last) : nil,
            tick: input.seconds(1))
    }

    /// In seconds, including the time for which the last frame is shown.
    func duration(from first: Int64, to last: Int64) -> Double {
        input.seconds(last) - input.seconds(first) + input.seconds(lastDuration)
    }
}
