/// Looks for the `VideoEvent`s of one video, from its pixels alone. It keeps about 80 bytes per frame.
///
/// The thresholds here and in the detectors that it uses were chosen with `Benchmarks/Performance/detect_events.py`.
struct EventDetector {
    private let framesPerSecond: Double
    private var jumps: JumpDetector
    private var first: Thumbnail?
    /// nil after a blank frame.
    private var previous: Thumbnail?
    /// The largest `Thumbnail.Difference.peak` of any frame from the first.
    private var farthest: Float = 0
    /// By frame.
    private var steps: [FreezeDetector.Step?] = []
    private var isBlank: [Bool] = []
    /// Of the frames that are not blank.
    private var colours: [ColourDriftDetector.Sample] = []

    /// Fewer frames do not show what is usual in a video.
    private static let fewestFrames = 4

    init(framesPerSecond: Double) {
        self.framesPerSecond = framesPerSecond
        jumps = JumpDetector(framesPerSecond: framesPerSecond)
    }

    /// - Parameter change: the mean absolute difference of pixels from the previous frame.
    mutating func add(_ thumbnail: Thumbnail, isBlank: Bool, change: Double) {
        let frame = steps.count
        self.isBlank.append(isBlank)
        first = first ?? thumbnail
        farthest = max(farthest, thumbnail.difference(to: first ?? thumbnail).peak)
        guard !isBlank else {
            steps.append(nil)
            previous = nil
            return
        }
        let match = previous.map { BlockMatch(from: $0, to: thumbnail) }
        steps.append(previous.map { .init(peak: thumbnail.difference(to: $0).peak, mean: Float(change)) })
        jumps.add(thumbnail, frame: frame, match: match)
        colours.append(.init(thumbnail, frame: frame, match: match))
        previous = thumbnail
    }

    /// In the order of their first frames.
    var events: [VideoEvent] {
        let blanks = isBlank.indices.runs { isBlank[$0] }.map { lasting(.blank, $0) }
        guard steps.count >= Self.fewestFrames else { return blanks }
        let sudden = jumps.allEvents
        let freezes = freezes(between: sudden)
        // A video that goes on after a freeze often jumps, which is the same defect.
        let resumed = Set(freezes.map { $0.lastFrame + 1 })
        let separate = sudden.filter { $0.kind != .cut || !resumed.contains($0.frame) }
        return (blanks + freezes + separate + drifts(between: sudden)).sorted {
            ($0.frame, $0.kind.rawValue) < ($1.frame, $1.kind.rawValue)
        }
    }

    private func lasting(_ kind: VideoEvent.Kind, _ frames: ClosedRange<Int>) -> VideoEvent {
        VideoEvent(kind, frames: frames, strength: Double(frames.count) / framesPerSecond)
    }

    private func freezes(between sudden: [VideoEvent]) -> [VideoEvent] {
        if isStillImage { return [lasting(.freeze, 1...steps.count - 1)] }
        var motion = steps
        for event in sudden {
            let last = event.kind == .glitch ? event.lastFrame + 1 : event.frame
            for frame in event.frame...last { motion[frame] = nil }
        }
        return FreezeDetector(steps: motion, framesPerSecond: framesPerSecond).freezes.map {
            lasting(.freeze, $0)
        }
    }

    /// Whether all frames show the first one, without even the noise of a camera.
    private var isStillImage: Bool {
        let changes = steps.compactMap { $0?.mean }.sorted()
        return changes.count == steps.count - 1 && farthest <= 4 && changes[changes.count / 2] < 0.05
    }

    private func drifts(between sudden: [VideoEvent]) -> [VideoEvent] {
        let cuts = Set(sudden.filter { $0.kind == .cut }.map(\.frame))
        let glitched = Set(sudden.filter { $0.kind == .glitch }.flatMap(\.frames))
        var shots: [[ColourDriftDetector.Sample]] = [[]]
        for var sample in colours where !glitched.contains(sample.frame) {
            if cuts.contains(sample.frame) { shots.append([]) }
            if glitched.contains(sample.frame - 1) { sample.shift = .zero }
            shots[shots.count - 1].append(sample)
        }
        return shots.compactMap(ColourDriftDetector(framesPerSecond: framesPerSecond).drift)
    }
}
