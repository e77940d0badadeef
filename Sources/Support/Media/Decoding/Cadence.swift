import CLibAV
import Hashing

/// The rate of a video and its pauses, as the times of its frames give them.
///
/// A header's rate is often only the grid on which those times lie: FFmpeg says 50 fps for a GIF of 7. And some programs store
/// equal frames as one that is shown longer. Such a *hold* is read as often as a player would show it at the video's rate.
package struct Cadence: Sendable, Hashable, Codable {
    package var rate: FrameRate
    /// In seconds; nil without holds.
    package var shortestHold: Double?
    /// The number of frames, with the repeats of held ones.
    package var frames: Int
    /// How often the last frame of an animation is repeated.
    var finalRepeats = 0

    /// When the stored frames are shown.
    package struct Times {
        /// In seconds, ascending.
        var starts: [Double]
        /// When the last frame of an animation disappears. Other files do not store that reliably, and have nil.
        var end: Double?
        /// The unit to which they were rounded.
        var tick: Double

        package init(starts: [Double], end: Double? = nil, tick: Double) {
            self.starts = starts
            self.end = end
            self.tick = tick
        }
    }

    /// In usual steps. Rounding to a grid makes a step at most twice as long as another, and a camera drops single frames.
    private static let shortestPause = 3.5
    private static let shortestRepeat = 1.75
    /// In seconds. After a longer gap, another recording begins.
    private static let longestHold = 60.0
    /// Their steps are far from a whole number of milliseconds, which is all that some animations can store.
    private static let roundedRates = [15.0, 24, 30, 60]

    /// Returns nil if the header's rate is right and no frame is held.
    package init?(_ times: Times, stated: FrameRate) {
        let steps = zip(times.starts, times.starts.dropFirst()).map { $1 - $0 }
        guard !steps.isEmpty, steps.allSatisfy({ $0 > 0 }) else { return nil }
        let usual = steps.sorted()[steps.count / 4]

        var limit = Self.shortestPause * usual
        let moving = steps.filter { $0 < limit }
        let longSteps = moving.count { $0 >= Self.shortestRepeat * usual }
        let dropsFewFrames = times.end == nil && Self.fits(stated, moving, tick: times.tick)
        let isOnCoarseGrid = longSteps > 1 && Self.isSteady(moving, within: usual + times.tick)
        if !dropsFewFrames, !isOnCoarseGrid { limit = Self.shortestRepeat * usual }

        rate = Self.rate(of: steps.filter { $0 < limit }, tick: times.tick, stated: stated)
        shortestHold = limit
        frames = times.starts.count
        finalRepeats = times.end.map { repeats(during: $0 - times.starts[times.starts.count - 1]) } ?? 0
        frames += finalRepeats + steps.map(repeats).reduce(0, +)
        if frames == times.starts.count { shortestHold = nil }
        guard rate != stated || shortestHold != nil else { return nil }
    }

    /// The rate alone; nil if the header has it.
    func withoutHolds(stated: FrameRate?) -> Cadence? {
        var cadence = self
        cadence.shortestHold = nil
        cadence.finalRepeats = 0
        return rate == stated ? nil : cadence
    }

    /// How many more times a frame is read that is shown for so long.
    func repeats(during seconds: Double) -> Int {
        guard let shortestHold, seconds >= shortestHold, seconds <= Self.longestHold else { return 0 }
        return max(0, Int((seconds * rate.value).rounded()) - 1)
    }

    private static func fits(_ rate: FrameRate, _ steps: [Double], tick: Double) -> Bool {
        let (span, count) = (steps.reduce(0, +), Double(steps.count))
        let wereRounded = steps.contains { abs($0 - steps[0]) > tick / 2 }
        return !FrameSelection.areDifferent(rate.value, count / span)
            || wereRounded && abs(span - count / rate.value) <= tick
    }

    /// Whether the times stay in a band of this width around those of a constant rate.
    private static func isSteady(_ steps: [Double], within width: Double) -> Bool {
        let mean = steps.reduce(0, +) / Double(steps.count)
        var (lead, least, most) = (0.0, 0.0, 0.0)
        for step in steps {
            lead += step - mean
            least = min(least, lead)
            most = max(most, lead)
        }
        // The mean is itself off by the rounding of the last time.
        return most - least <= 1.5 * width
    }

    private static func rate(of steps: [Double], tick: Double, stated: FrameRate) -> FrameRate {
        let (span, count) = (steps.reduce(0, +), Double(steps.count))
        // Times that were rounded to a grid have steps that differ by one unit of it.
        let grid = steps.reduce(0, max) - steps.reduce(.infinity, min)
        let isConstant = grid < tick / 2
        let milliseconds = 1000 * span / count
        if isConstant, abs(milliseconds - milliseconds.rounded()) < 1e-6,
            let meant = roundedRates.first(where: { abs(1000 / $0 - milliseconds) < 1 }),
            FrameSelection.areDifferent(meant, stated.value)
        {
            return FrameRate(meant)
        }
        if fits(stated, steps, tick: tick) { return stated }
        let whole = max(1, (count / span).rounded())
        return FrameRate(!isConstant && abs(span - count / whole) <= grid ? whole : count / span)
    }
}

extension Cadence {
    /// Cost: reads a file once without decoding it, unless its head proves a constant rate.
    static func of(_ source: any FrameSource, at path: String) throws -> Cadence? {
        guard let stated = source.properties.frameRate else { return nil }
        if let animation = source as? WebPSource { return Cadence(animation.times, stated: stated) }
        guard let file = source as? LibAVSource, !file.hasProvenRate, let stamp = FileStamp(path: path) else {
            return nil
        }
        return try FileDigests.current.fact(FileStamp(path: "\(stamp.path)?cadence", text: stamp.text)) {
            try PacketScan(PacketReader(path: path)).shownTimes.flatMap { Cadence($0, stated: stated) }
        }
    }
}

/// The frames of a source at the rate of their times, with held ones repeated.
final class CadencedSource: FrameSource {
    let cadence: Cadence
    private let stored: any FrameSource
    private var previous: VideoFrame?
    /// What follows the repeats of `previous`.
    private var waiting: VideoFrame?
    private var repeatsLeft = 0
    private var hasEnded = false

    init(_ stored: any FrameSource, _ cadence: Cadence) {
        self.stored = stored
        self.cadence = cadence
    }

    var properties: MediaProperties {
        var properties = stored.properties
        properties.frameRate = cadence.rate
        guard cadence.shortestHold != nil else { return properties }
        properties.declaredFrames = cadence.frames
        properties.traits.removeAll { $0 == .variableFrameRate || $0 == .other(MediaProperties.unevenFrames) }
        properties.traits.append(.other(MediaProperties.heldFrames))
        return properties
    }

    func nextFrame() throws -> VideoFrame? {
        if waiting == nil, !hasEnded {
            waiting = try stored.nextFrame()
            hasEnded = waiting == nil
            if hasEnded {
                repeatsLeft = cadence.finalRepeats
            } else if let start = previous?.seconds, let end = waiting?.seconds {
                repeatsLeft = cadence.repeats(during: end - start)
            }
        }
        if repeatsLeft > 0, let held = previous {
            repeatsLeft -= 1
            previous = VideoFrame(
                image: held.image, seconds: held.seconds.map { $0 + 1 / cadence.rate.value })
        } else {
            previous = waiting
            waiting = nil
        }
        return previous
    }
}
