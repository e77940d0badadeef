/// Finds cuts and glitches: changes between two frames that are far larger than those around them.
///
/// A *cut* is one jump to new content. A *glitch* is a jump away and, a few frames later, a jump back. A *picture* is a frame
/// together with its repeats, so that a video has the same events after a conversion to a higher frame rate. The detector keeps
/// the last few pictures, and decides on each one when enough later ones are known.
///
/// Two measures come from `BlockMatch`, which searches the earlier picture for each block of the later one. The *residual* is the
/// difference that motion does not explain, and the *novelty* says how much of the pattern is not found. The thresholds are
/// empirical.
struct JumpDetector {
    /// A sudden change.
    struct Jump {
        var event: VideoEvent
        /// False if something in the scene explains it, such as a flame, a flash or a fast object.
        var isFault: Bool
        /// The `BlockMatch.residual` of a jump that could also be a change of light in the whole picture.
        fileprivate var flash: Float?
    }

    /// Ways to measure a change. Each notices defects that the others miss.
    private enum Measure: CaseIterable {
        case difference, residual, worstResidual, newColours, detail

        /// How far a glitch must exceed the changes around it, in this measure's unit.
        var margin: Float {
            switch self {
            case .difference: 4
            case .residual: 3
            case .worstResidual: 14
            case .newColours: 1
            case .detail: 0.25
            }
        }
    }

    private struct Change {
        var difference: Thumbnail.Difference
        var match: BlockMatch
        /// See `Thumbnail.detailChange`.
        var detail: Float
        /// How far the colours of one picture are from those nearby in the other. The larger of the two directions counts.
        var newColours: Float

        init(from earlier: Picture, to later: Picture, match: BlockMatch? = nil) {
            difference = later.thumbnail.difference(to: earlier.thumbnail)
            self.match = match ?? BlockMatch(from: earlier.thumbnail, to: later.thumbnail)
            detail = later.thumbnail.detailChange(from: earlier.thumbnail)
            newColours = max(
                earlier.colours.distance(of: later.colours), later.colours.distance(of: earlier.colours))
        }

        /// Much of the picture changes, but its sharpness and a part of its pattern stay.
        var mayBeLight: Bool { match.residual > 20 && match.novelty < 0.72 && detail < Measure.detail.margin }

        subscript(measure: Measure) -> Float {
            switch measure {
            case .difference: difference.mean
            case .residual: match.residual
            case .worstResidual: match.worstResidual
            case .newColours: newColours
            case .detail: detail
            }
        }
    }

    private struct Picture {
        var frames: ClosedRange<Int>
        let thumbnail: Thumbnail
        let colours: NearbyColours
        /// From the previous picture; nil for the first.
        var change: Change?
        /// Whether that change is already part of an event.
        var isExplained = false

        init(_ thumbnail: Thumbnail, frame: Int) {
            frames = frame...frame
            self.thumbnail = thumbnail
            colours = NearbyColours(thumbnail)
        }
    }

    /// How many changes on each side tell what is usual.
    private static let neighbours = 5
    /// The largest `Continuity.kept` of a cut.
    private static let mostKeptByCut: Float = 0.3

    private let framesPerSecond: Double
    /// The most pictures that a glitch can have.
    private let longestGlitch: Int
    private var pictures: [Picture] = []
    /// The position in `pictures` of the first one that is not decided yet.
    private var next = 1
    private var jumps: [Jump] = []
    private var incoherence = IncoherenceDetector()
    /// The `BlockMatch.residual` of every frame so far; 0 for blank and repeated ones.
    private var residuals: [Float] = []

    init(framesPerSecond: Double) {
        self.framesPerSecond = framesPerSecond
        longestGlitch = min(8, max(3, Int(framesPerSecond / 4)))
    }

    /// - Parameter match: from the previous frame; nil if that was blank.
    mutating func add(_ thumbnail: Thumbnail, frame: Int, match: BlockMatch?) {
        var picture = Picture(thumbnail, frame: frame)
        guard let last = pictures.last else {
            pictures = [picture]
            return
        }
        let change = Change(from: last, to: picture, match: match)
        // Compression makes a repeated frame differ a little, and more so after much motion.
        let noise = min(8, max(2, 0.12 * (last.change?.difference.peak ?? 0)))
        if change.difference.peak < noise, change.detail < Measure.detail.margin {
            pictures[pictures.count - 1].frames = last.frames.lowerBound...frame
            return
        }
        residuals += repeatElement(0, count: frame - residuals.count) + [change.match.residual]
        incoherence.add(thumbnail, after: last.thumbnail, frame: frame, match: change.match)
        picture.change = change
        picture.isExplained = match == nil
        pictures.append(picture)
        guard pictures.count - next > longestGlitch + Self.neighbours else { return }
        decideNext()
        if next > Self.neighbours + 1 {
            pictures.removeFirst()
            next -= 1
        }
    }

    /// The stretches in which no picture continues the one before it.
    var incoherentStretches: [VideoEvent] { incoherence.events }

    /// The jumps in all frames that were added.
    var allJumps: [Jump] {
        var finished = self
        while finished.next < finished.pictures.count { finished.decideNext() }
        // A possible flash is no event if the video has many like it.
        return finished.jumps.filter { jump in
            guard let residual = jump.flash else { return true }
            return !isUsual(jump.event, residual: residual)
        }
    }

    /// Whether a third of the changes within two seconds come near that of an event, as in a thunderstorm.
    private func isUsual(_ event: VideoEvent, residual: Float) -> Bool {
        let reach = Int(2 * framesPerSecond)
        let nearby = (event.frame - reach..<event.lastFrame + reach + 1).clamped(to: residuals.indices)
        let others = nearby.filter { $0 != event.frame && $0 != event.lastFrame + 1 }.map { residuals[$0] }
            .filter { $0 > 0 }
        let similarCount = others.count { $0 >= 0.4 * residual }
        return others.count >= 5 && 3 * similarCount >= others.count
    }

    private mutating func decideNext() {
        defer { next += 1 }
        guard !pictures[next].isExplained, let change = pictures[next].change else { return }
        let start = pictures[next].frames.lowerBound
        let strength = Double(change.difference.mean)
        let flash = change.mayBeLight ? change.match.residual : nil
        // The pictures at which a glitch that begins here could end.
        let ends = next..<min(next + longestGlitch, pictures.count - 1)
        if let last = ends.first(where: { isGlitch(next...$0) }) {
            let event = VideoEvent(
                .glitch, frames: start...pictures[last].frames.upperBound, strength: strength)
            let isFault = (next...last).contains { isDamaged($0, in: next...last) }
            jumps.append(Jump(event: event, isFault: isFault, flash: last > next ? flash : nil))
            for index in next...last + 1 { pictures[index].isExplained = true }
        } else if isCut(change) {
            let event = VideoEvent(.cut, frames: start...start, strength: strength)
            let continuity = Continuity(from: pictures[next - 1].thumbnail, to: pictures[next].thumbnail)
            jumps.append(Jump(event: event, isFault: continuity.kept < Self.mostKeptByCut, flash: flash))
            pictures[next].isExplained = true
        }
    }

    /// The video jumps away, jumps again, and is then close to where it was.
    private func isGlitch(_ span: ClosedRange<Int>) -> Bool {
        let first = pictures[span.lowerBound]
        let after = pictures[span.upperBound + 1]
        let seconds = Double(after.frames.lowerBound - first.frames.lowerBound) / framesPerSecond
        let isSingleFrame = span.count == 1 && first.frames.count == 1
        guard let entry = first.change, let exit = after.change, seconds <= 0.5 || isSingleFrame else {
            return false
        }
        let around = changes(around: span.lowerBound...span.upperBound + 1)
        // Bursts of motion look more like a long glitch than like a short one.
        let factor: Float = span.count == 1 ? 1.7 : 2.1
        let measures = Measure.allCases.filter { measure in
            let limit = factor * Self.usual(around.map { $0[measure] }) + measure.margin
            // Motion may add to one jump and take from the other. So their mean has to exceed the limit, and each to come near
            // it.
            return entry[measure] + exit[measure] > 2 * limit
                && min(entry[measure], exit[measure]) > 0.8 * limit
        }
        guard !measures.isEmpty else { return false }
        // The change across the glitch has to be clearly smaller than both jumps.
        let bridge = Change(from: pictures[span.lowerBound - 1], to: after)
        return measures.contains { bridge[$0] < 0.7 * min(entry[$0], exit[$0]) }
    }

    /// Whether a picture of a glitch shows damage, not something that happens in the scene.
    private func isDamaged(_ index: Int, in span: ClosedRange<Int>) -> Bool {
        let frame = pictures[index].thumbnail
        let before = pictures[span.lowerBound - 1].thumbnail
        let after = pictures[span.upperBound + 1].thumbnail
        let disturbance = Disturbance(of: frame, between: before, and: after)
        let detail = min(frame.detailChange(from: before), frame.detailChange(from: after))
        // One object with straight edges may be in several frames.
        if disturbance.newStraightEdges > (span.count == 1 ? 0.6 : 1.2) { return true }
        if span.count == 1, disturbance.newSeam > 0.3 { return true }
        // Noise brightens the dark parts of a picture, and could pass for light.
        if detail > 0.5 { return true }
        let kept = max(Continuity(from: before, to: frame).kept, Continuity(from: after, to: frame).kept)
        // Another picture in the middle of a dark video is brighter, too, but keeps nothing of it.
        if disturbance.isLight, kept > 0.2 { return false }
        // Where all edges stay, only wrong colours in nearly the whole frame are damage.
        return detail > Measure.detail.margin || disturbance.extent > (kept < 0.75 ? 0.3 : 0.7)
    }

    /// The content is new, and motion does not explain the change.
    private func isCut(_ change: Change) -> Bool {
        let novelty = change.match.novelty
        let residual = change.match.residual
        guard novelty > 0.35, residual > 12 else { return false }
        let around = changes(around: next...next)
        let usualResidual = Self.usual(around.map(\.match.residual))
        // A jump within one scene keeps much of the picture, so it has to stand out further.
        guard novelty > 0.5 else { return residual > 4 * usualResidual + 3 }
        // In fast motion, no frame's pattern is found in the previous one, but its colours are.
        let hasNewColours = change.newColours > 2.5 * Self.usual(around.map(\.newColours)) + 3
        let hasNewPattern = novelty > Self.usual(around.map(\.match.novelty)) + 0.1
        return residual > 1.4 * usualResidual + 3 && (hasNewPattern || hasNewColours)
    }

    /// The changes within a second before and after those at these positions, without known events.
    private func changes(around span: ClosedRange<Int>) -> [Change] {
        let reach = max(Self.neighbours, Int(framesPerSecond))
        let earliest = pictures[span.lowerBound].frames.lowerBound - reach
        let latest = pictures[span.upperBound].frames.lowerBound + reach
        let nearby = span.lowerBound - Self.neighbours...span.upperBound + Self.neighbours
        return nearby.filter { pictures.indices.contains($0) && !span.contains($0) }.compactMap { index in
            let picture = pictures[index]
            let isNear = (earliest...latest).contains(picture.frames.lowerBound)
            return isNear && !picture.isExplained ? picture.change : nil
        }
    }

    /// The second largest value, so that ordinary bursts of motion pass. If a few values stand out, as other
    /// events do, a multiple of the median instead.
    private static func usual(_ values: [Float]) -> Float {
        guard !values.isEmpty else { return 0 }
        let sorted = values.sorted()
        let high = sorted[sorted.count > 3 ? sorted.count - 2 : sorted.count - 1]
        return min(high, 2.5 * sorted[sorted.count / 2])
    }
}
