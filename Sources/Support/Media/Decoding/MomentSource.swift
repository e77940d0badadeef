/// The frames of a moment, as a video of their own.
final class MomentSource: FrameSource {
    private(set) var properties: MediaProperties
    private let moment: Moment
    private let whole: any FrameSource
    private let path: String
    private let rate: Double?
    /// The number of the whole video's next frame; nil until the frames before the moment have been skipped.
    private var number: Int?
    /// See `PacketIndex.delay`.
    private var delay = 0.0
    private var firstSeconds: Double?
    private var hasFrames = false
    private var hasEnded = false

    /// - Parameter whole: a source that is at its first frame.
    init(_ moment: Moment, of whole: any FrameSource, at path: String) {
        self.moment = moment
        self.whole = whole
        self.path = path
        properties = whole.properties
        rate = properties.frameRate?.value
        properties.declaredFrames = nil
        properties.duration = nil
        guard let stop = moment.stop else { return }

        // Only estimates use it.
        let unitsPerSecond = moment.unit == .frames ? rate : 1000
        properties.duration = unitsPerSecond.map { Double(stop - moment.start) / $0 }
    }

    func nextFrame() throws -> VideoFrame? {
        guard !hasEnded else { return nil }
        var number = try number ?? skipEarlierFrames()
        defer { self.number = number }

        while let frame = try whole.nextFrame() {
            let place = try place(ofFrame: number, at: frame.seconds)
            number += 1
            if place == .before { continue }
            if place == .after { break }

            hasFrames = true
            firstSeconds = firstSeconds ?? frame.seconds
            properties.width = frame.image.width
            properties.height = frame.image.height
            return VideoFrame(image: frame.image, seconds: frame.seconds.map { $0 - (firstSeconds ?? 0) })
        }
        guard hasFrames else {
            throw MediaError.unsupported(
                path: path,
                found: "a moment that has no frames (\(moment.text) of a video that \(try lengthText))",
                advice: "Check its start and its end in the table, and that this is the whole video.")
        }
        hasEnded = true
        properties.traits = (whole as? LibAVSource)?.traitsSoFar ?? whole.properties.traits
        return nil
    }

    private var lengthText: String {
        get throws {
            let extent = try VideoExtent.of(path)
            guard moment.unit != .frames, let seconds = extent.seconds else {
                return "has \(extent.frames) frames"
            }
            return "lasts \((seconds * 1000).rounded() / 1000) s"
        }
    }

    /// Skips as many as possible without converting them. Returns the number of the next frame.
    private func skipEarlierFrames() throws -> Int {
        if let folder = whole as? FolderSource, moment.unit == .frames {
            folder.skipFrames(moment.start)
            return moment.start
        }
        guard let file = whole as? LibAVSource else { return 0 }

        if moment.start > 0 || moment.unit != .frames, let index = try PacketIndex.of(path) {
            delay = index.delay
            if let keyframe = index.keyframe(before: moment) {
                try file.jump(to: keyframe, firstTime: index.firstTime)
            }
        }
        return try file.skipFrames { number, seconds in try place(ofFrame: number, at: seconds) == .before }
    }

    private func place(ofFrame number: Int, at seconds: Double?) throws -> Moment.Place {
        guard moment.unit != .frames else { return moment.place(of: Double(number)) }
        guard let seconds = seconds ?? rate.map({ Double(number) / $0 }) else {
            throw MediaError.unsupported(
                path: path, found: "a start time in a video without a frame rate",
                advice: "Give the start in frames, or add a column “fps” to the table.")
        }
        return moment.place(ofFrameAt: delay + seconds)
    }
}

extension Moment {
    enum Place { case before, inside, after }

    /// A moment begins with the first frame at or after its start, as with `ffmpeg -ss`.
    func place(ofFrameAt seconds: Double) -> Place {
        // Tables and containers round times to milliseconds.
        let rounding = 0.999
        return place(of: 1000 * seconds + rounding)
    }

    fileprivate func place(of value: Double) -> Place {
        if value < Double(start) { return .before }
        guard let stop else { return .inside }
        return value < Double(stop) ? .inside : .after
    }

    /// `frames 100 to 149`, or `from 12.5 s`.
    fileprivate var text: String {
        func seconds(_ value: Int) -> String { "\(Double(value) / 1000) s" }
        guard let end else { return unit == .frames ? "from frame \(start)" : "from \(seconds(start))" }
        return unit == .frames ? "frames \(start) to \(end)" : "\(seconds(start)) to \(seconds(end))"
    }
}
