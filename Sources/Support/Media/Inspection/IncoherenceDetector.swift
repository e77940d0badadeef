/// Finds stretches in which no picture continues the one before it. `JumpDetector` judges each change against those around it,
/// so it finds nothing where all of them are jumps.
struct IncoherenceDetector {
    /// A change from one distinct picture to the next that leaves little of it.
    private struct Jump {
        var frame: Int
        /// The mean change of 8-bit pixel values.
        var difference: Float
        /// See `Continuity` and `BlockMatch`.
        var kept: Float
        var novelty: Float
    }

    private var stretches: [[Jump]] = []
    /// How many pictures have continued their predecessors since the last jump.
    private var calm = Int.max

    /// More than an ordinary glitch has at 8 frames per second.
    private static let fewestJumps = 6

    mutating func add(_ picture: Thumbnail, after previous: Thumbnail, frame: Int, match: BlockMatch) {
        let isLarge = match.residual > 6 && match.novelty > 0.35
        let kept = isLarge ? Continuity(from: previous, to: picture).kept : 1
        guard kept < 0.4 else {
            if calm < .max { calm += 1 }
            return
        }
        // Two unrelated pictures sometimes resemble each other, which does not end a stretch.
        if calm > 1 { stretches.append([]) }
        calm = 0
        let difference = picture.difference(to: previous).mean
        stretches[stretches.count - 1].append(
            Jump(frame: frame, difference: difference, kept: kept, novelty: match.novelty))
    }

    /// One glitch for each stretch.
    var events: [VideoEvent] {
        stretches.filter { $0.count >= Self.fewestJumps }.compactMap { jumps in
            func mean(_ value: (Jump) -> Float) -> Float {
                jumps.map(value).reduce(0, +) / Float(jumps.count)
            }
            // A fast flight through a scene keeps little in place, but its parts are found nearby.
            guard mean(\.novelty) - mean(\.kept) > 0.42 else { return nil }
            return VideoEvent(
                .glitch, frames: jumps[0].frame...jumps[jumps.count - 1].frame,
                strength: Double(mean(\.difference)))
        }
    }
}
