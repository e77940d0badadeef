/// Looks for the `VideoEvent`s of one video, from its pixels alone. It keeps about 200 bytes per frame.
///
/// The thresholds here and in the detectors that it uses were chosen with `Benchmarks/Performance/detect_events.py`.
struct EventDetector {
    private let framesPerSecond: Double
    private var jumps: JumpDetector
    private var zoom = ZoomedStillDetector()
    private var first: Thumbnail?
    /// Width over height.
    private var aspectRatio = 1.0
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
    mutating func add(_ image: RGBImage, _ summary: FrameSummary, change: Double) {
        let thumbnail = summary.thumbnail
        let isBlank = summary.isUniform
        let frame = steps.count
        zoom.add(image)
        aspectRatio = Double(image.width) / Double(image.height)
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
    ///
    /// - Parameter inputImage: what the video was generated from. Colours drift away from it, not only from the first frame.
    func events(inputImage: RGBImage?) -> [VideoEvent] {
        let blanks = isBlank.indices.runs { isBlank[$0] }.map { lasting(.blank, $0) }
        guard steps.count >= Self.fewestFrames else { return blanks }
        let allJumps = jumps.allJumps
        // A jump that is no fault still interrupts the motion and the colours of a shot.
        let sudden = allJumps.map(\.event)
        let freezes = freezes(between: sudden)
        // A video that goes on after a freeze often jumps, which is the same defect.
        let resumed = Set(freezes.map { $0.lastFrame + 1 })
        let faults = allJumps.filter(\.isFault).map(\.event).filter {
            $0.kind != .cut || !resumed.contains($0.frame)
        }
        let incoherent = jumps.incoherentStretches
        let separate = faults.filter { fault in !incoherent.contains { $0.frames.contains(fault.frame) } }
        let drifts = drifts(between: sudden, incoherent, from: inputImage)
        return (blanks + freezes + incoherent + separate + drifts).sorted {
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
        let pauses = FreezeDetector(steps: motion, framesPerSecond: framesPerSecond).freezes
        let isZoomedStill = pauses.isEmpty && !isBlank.contains(true) && zoom.isZoomedStill
        return (isZoomedStill ? [1...steps.count - 1] : pauses).map { lasting(.freeze, $0) }
    }

    /// Whether all frames show the first one, without even the noise of a camera.
    private var isStillImage: Bool {
        let changes = steps.compactMap { $0?.mean }.sorted()
        return changes.count == steps.count - 1 && farthest <= 4 && changes[changes.count / 2] < 0.05
    }

    private func drifts(between sudden: [VideoEvent], _ incoherent: [VideoEvent], from inputImage: RGBImage?)
        -> [VideoEvent]
    {
        let cuts = Set(sudden.filter { $0.kind == .cut }.map(\.frame) + incoherent.flatMap(\.frames))
        let glitched = Set(sudden.filter { $0.kind == .glitch }.flatMap(\.frames))
        var shots: [[ColourDriftDetector.Sample]] = [[]]
        for var sample in colours where !glitched.contains(sample.frame) {
            if cuts.contains(sample.frame) { shots.append([]) }
            if glitched.contains(sample.frame - 1) {
                sample.shift = .zero
                sample.brightening = 0
            }
            shots[shots.count - 1].append(sample)
        }
        if isBlank.first == false, let first, let input = inputImage.flatMap({ view(of: $0, like: first) }) {
            shots[0][0] = .init(first, frame: 0, match: BlockMatch(from: input, to: first))
            shots[0].insert(.init(input, frame: -1, match: nil), at: 0)
        }
        return shots.compactMap(ColourDriftDetector(framesPerSecond: framesPerSecond).drift)
    }

    /// The input image as the video shows it: stretched, or with its centre cut out. nil if the video begins with another
    /// picture, whose colours cannot be compared with it.
    private func view(of image: RGBImage, like first: Thumbnail) -> Thumbnail? {
        let width = max(1, min(image.width, Int((Double(image.height) * aspectRatio).rounded())))
        let height = max(1, min(image.height, Int((Double(image.width) / aspectRatio).rounded())))
        let centre = FrameCrop.Window(
            x: (image.width - width) / 2, y: (image.height - height) / 2, width: width, height: height)
        let best = [Thumbnail(image), Thumbnail(image, in: centre)].max {
            $0.correlation(with: first) < $1.correlation(with: first)
        }
        return best.flatMap { $0.correlation(with: first) >= 0.85 ? $0 : nil }
    }
}
