/// Finds stretches in which a video stands still although it moves before or after them.
///
/// A *pause* is a run of frames whose changes stay below a noise level. It is a freeze if it is long and begins or ends abruptly.
struct FreezeDetector {
    /// The change of each frame from the one before.
    struct Step {
        /// The change of the most changed cells of the frame's thumbnail. It notices a small moving object.
        var peak: Float
        /// The mean change of single pixels, so that the noise of a camera tells a quiet scene from a repeated frame.
        var mean: Float
    }

    /// By frame. nil where a change says nothing about motion: in frame 0, and at cuts, glitches and blank frames.
    let steps: [Step?]
    let framesPerSecond: Double

    /// Peaks that may be compression noise. How large that is depends on the file, so each is tried, the largest first.
    private static let noiseLevels: [Float] = [8, 4, 2, 1, 0.5]

    /// The fewest repeated frames that count.
    private var shortest: Int { max(3, Int((framesPerSecond / 5).rounded())) }

    var freezes: [ClosedRange<Int>] {
        var found: [ClosedRange<Int>] = []
        for noise in Self.noiseLevels {
            let pauses = pauses(below: noise)
            // If frames are repeated regularly, a freeze has to be more than twice as long as those repeats.
            let least = max(shortest, 2 * Self.regularLength(of: pauses) + 2)
            for pause in joined(pauses, atLeast: least, noise: noise)
            where isAbrupt(pause, noise: noise, reach: least) && !found.contains(where: pause.overlaps) {
                found.append(pause)
            }
        }
        return found
    }

    private func pauses(below noise: Float) -> [ClosedRange<Int>] {
        steps.indices.runs { steps[$0].map { $0.peak <= noise } ?? false }
    }

    /// The usual length of pauses that follow each other with single steps in between, as after a conversion to a higher frame
    /// rate; 0 if there is no such rhythm.
    private static func regularLength(of pauses: [ClosedRange<Int>]) -> Int {
        let regular = zip(pauses, pauses.dropFirst()).filter { pause, next in
            next.lowerBound == pause.upperBound + 2
        }
        let isHalfRegular = 2 * regular.count >= pauses.count
        guard regular.count >= 4, isHalfRegular else { return 0 }
        return regular.map { pause, _ in pause.count }.sorted()[regular.count / 2]
    }

    /// The long pauses. A key frame changes a frozen picture a little, and does not end the pause.
    private func joined(_ pauses: [ClosedRange<Int>], atLeast least: Int, noise: Float) -> [ClosedRange<Int>]
    {
        var result: [ClosedRange<Int>] = []
        for pause in pauses {
            if let last = result.last, pause.lowerBound - last.upperBound <= 3,
                last.count >= least || pause.count >= least,
                (last.upperBound + 1..<pause.lowerBound).allSatisfy({ isKeyFrame($0, noise: noise) })
            {
                result[result.count - 1] = last.lowerBound...pause.upperBound
            } else {
                result.append(pause)
            }
        }
        return result.filter { $0.count >= least }
    }

    /// Compression noise is spread over the frame, whereas motion is concentrated in some cells.
    private func isKeyFrame(_ frame: Int, noise: Float) -> Bool {
        steps[frame].map { $0.peak <= 2 * noise + 2 && $0.peak <= 3 * $0.mean } ?? false
    }

    /// Whether there is much more motion right before the pause, or right after it.
    private func isAbrupt(_ pause: ClosedRange<Int>, noise: Float, reach: Int) -> Bool {
        let inside = steps[pause].compactMap(\.self)
        let before = steps[..<pause.lowerBound].suffix(reach).reversed().prefix { $0 != nil }.compactMap(
            \.self)
        let after = steps[(pause.upperBound + 1)...].prefix(reach).prefix { $0 != nil }.compactMap(\.self)
        // A shot that begins with a pause may be a quiet scene coming to life, unless nothing at all changes in it.
        let isFrozenFromStart = before.isEmpty && Self.mean(inside.map(\.peak)) <= 1.5
        let moving = isFrozenFromStart ? after : before
        guard let peak = moving.map(\.peak).max(), peak >= max(3, 2.5 * noise) else { return false }
        return Self.mean(inside.map(\.peak)) <= 0.2 * Self.mean(moving.map(\.peak))
            && Self.mean(inside.map(\.mean)) <= 0.35 * Self.mean(moving.map(\.mean))
    }

    private static func mean(_ values: [Float]) -> Float { values.reduce(0, +) / Float(values.count) }
}

extension Range<Int> {
    /// The longest stretches of consecutive numbers that satisfy a condition.
    func runs(where isIncluded: (Int) -> Bool) -> [ClosedRange<Int>] {
        var runs: [ClosedRange<Int>] = []
        for number in self where isIncluded(number) {
            if let last = runs.last, last.upperBound == number - 1 {
                runs[runs.count - 1] = last.lowerBound...number
            } else {
                runs.append(number...number)
            }
        }
        return runs
    }
}
