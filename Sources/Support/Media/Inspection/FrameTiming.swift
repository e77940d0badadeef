/// Which real frames a video shows: its frame i is the real frame `offset + i × stride`, rounded.
package struct FrameTiming: Sendable, Hashable, Codable {
    package var stride: Double
    package var offset: Int

    package init(stride: Double, offset: Int) {
        self.stride = stride
        self.offset = offset
    }

    package func position(ofFrame index: Int) -> Int { offset + Int((Double(index) * stride).rounded()) }
}

/// Finds the `FrameTiming` that the first frames of a video clearly have.
///
/// Each candidate timing pairs the video's frames with real (ground-truth) frames. Its *excess* is how much larger the squared
/// errors of these pairs are than those with the most similar real frames. The timing with the least excess wins. A frozen video
/// would favour any small stride, so the winner also has to be clearly better than pairing all frames with one real frame.
package struct TimingSearch {
    /// The number of frames at the start of the video that are compared.
    package static let frames = 16
    /// The number of real frames that they are compared with. It limits the strides and offsets that can be found.
    package static let realFrames = 192

    /// [F][R]: how much larger the squared error of a frame is with each real frame than with its nearest one.
    private let excess: [[Double]]
    /// The mean of the smallest squared errors: noise, and whatever else no timing explains.
    private let noise: Double
    private let realCount: Int
    /// Whether the real video changes enough to tell timings apart.
    package let hasMotion: Bool

    /// Squared errors below this are rounding.
    private static let faintError = 1.0
    private static let largestOffset = 64

    /// - Parameter real: consecutive frames. Neither list may be empty.
    package init(_ video: [PixelGrid], real: [PixelGrid]) {
        let errors = video.prefix(Self.frames).map { frame in real.map(frame.squaredDifference) }
        let smallest = errors.map { $0.min() ?? 0 }
        excess = zip(errors, smallest).map { row, least in row.map { $0 - least } }
        noise = smallest.reduce(0, +) / Double(smallest.count)
        realCount = real.count
        hasMotion = real.contains { $0.squaredDifference(to: real[0]) > 4 * Self.faintError }
    }

    /// Returns nil if no timing fits clearly, or if the best one is not `expected` and does not fit clearly better than that.
    ///
    /// - Parameter likelyStrides: those that the lengths and frame rates suggest.
    package func timing(expecting expected: FrameTiming, likelyStrides: [Double]) -> FrameTiming? {
        let scored = candidates(expected, likelyStrides).compactMap {
            timing -> (timing: FrameTiming, excess: Double)? in
            let compared = frames(coveredBy: timing)
            guard compared.count >= fewestComparedFrames else { return nil }
            return (timing, meanExcess(of: timing, in: compared))
        }
        // The candidates are sorted by simplicity. Take the first one that only noise separates from the best.
        guard let least = scored.map(\.excess).min(),
            let best = scored.first(where: { $0.excess <= least + 0.005 * noise })
        else { return nil }

        let covered = frames(coveredBy: best.timing)
        let excessesIfFrozen = (0..<realCount).map {
            meanExcess(of: FrameTiming(stride: 0, offset: $0), in: covered)
        }
        guard isClearlyLess(best.excess, than: excessesIfFrozen.min() ?? 0) else { return nil }
        if best.timing == expected { return expected }

        let shared = covered.clamped(to: frames(coveredBy: expected))
        guard !shared.isEmpty else { return nil }
        let isBetter = isClearlyLess(
            meanExcess(of: best.timing, in: shared), than: meanExcess(of: expected, in: shared))
        return isBetter ? best.timing : nil
    }

    /// The offsets that fit about as well as that of a timing, which is among them.
    ///
    /// Where a scene moves by less than the distance between the compared points, neighbouring real frames look equal on them.
    package func offsets(tiedWith timing: FrameTiming) -> [Int] {
        let covered = frames(coveredBy: timing)
        let limit = meanExcess(of: timing, in: covered) + Self.faintError + 0.02 * noise
        return (-Self.largestOffset...Self.largestOffset).filter { offset in
            let other = FrameTiming(stride: timing.stride, offset: offset)
            let compared = frames(coveredBy: other)
            return compared.count >= fewestComparedFrames && meanExcess(of: other, in: compared) <= limit
        }
    }

    private var fewestComparedFrames: Int { max(3, (excess.count + 1) / 2) }

    private func isClearlyLess(_ excess: Double, than other: Double) -> Bool {
        // If there are fewer than six frames, one of the many candidates fits them by chance. The gain then has to exceed the
        // whole noise, and not just 2 % of it.
        let shareOfNoise = self.excess.count < 6 ? 1 : 0.02
        return excess <= 0.1 * other && other - excess > Self.faintError + shareOfNoise * noise
    }

    /// The timings to try, the simplest first. Strides below 1 are among them, so that slow motion is not taken for a shift.
    private func candidates(_ expected: FrameTiming, _ likelyStrides: [Double]) -> [FrameTiming] {
        let steps = max(1, excess.count - 1)
        // Half of the frames have to lie within the real ones.
        let longestSpan = min(2 * realCount, Self.realFrames)
        let whole = (0...longestSpan / steps).dropFirst().map(Double.init)
        // Several fractional strides select the same first frames. Ratios of usual frame rates, such as 30/16 = 15/8, are tried
        // first, because they are likely to hold for the later frames too. These are all halves, quarters, … from 1 to 8.
        let usual = [2, 4, 5, 3, 8].flatMap { denominator in
            (denominator...8 * denominator).map { Double($0) / Double(denominator) }
        }
        let fractions = (1...longestSpan).map { Double($0) / Double(steps) }
        let others = (whole + likelyStrides + usual + fractions).map { ($0 * 1000).rounded() / 1000 }

        return ([expected.stride] + others).uniqued().flatMap { stride -> [FrameTiming] in
            let earliest = -min(Self.largestOffset, Int(stride * Double(excess.count / 2)))
            // In the order 0, 1, −1, 2, −2, …
            let offsets = (earliest...min(Self.largestOffset, realCount)).sorted {
                (abs($0), -$0) < (abs($1), -$1)
            }
            return ([expected.offset] + offsets).map { FrameTiming(stride: stride, offset: $0) }
        }
    }

    /// The frames whose partners are among the real frames.
    private func frames(coveredBy timing: FrameTiming) -> Range<Int> {
        let start = excess.indices.count { timing.position(ofFrame: $0) < 0 }
        let end = excess.indices.count { timing.position(ofFrame: $0) < realCount }
        return start..<end
    }

    private func meanExcess(of timing: FrameTiming, in frames: Range<Int>) -> Double {
        frames.reduce(0) { $0 + excess[$1][timing.position(ofFrame: $1)] } / Double(frames.count)
    }
}

/// Counts the frames at each end of a video that are copies of their real frames, although the others are not.
package struct CopySearch {
    private struct Pair {
        /// The number of the frame in the video.
        var number: Int
        var error: Double
        /// Whether the frame is clearly closer to its partner than to the first real frame. Where the scene has not changed, a
        /// frozen video is right without having been given anything.
        var followsScene: Bool
    }

    private var pairs: [Pair] = []
    private var firstReal: PixelGrid?

    package init() {}

    package mutating func add(_ frame: PixelGrid, number: Int, real: PixelGrid) {
        let first = firstReal ?? real
        firstReal = first
        let followsScene = frame.squaredDifference(to: real) + 1 < 0.7 * frame.squaredDifference(to: first)
        pairs.append(Pair(number: number, error: frame.lumaDifference(to: real), followsScene: followsScene))
    }

    /// The number of copied frames at the start; nil if there are none. The input image alone does not count.
    package var leading: Int? { Self.copies(atStartOf: pairs).last.map { $0.number + 1 } }

    /// The number of copied frames at the end; nil if there are none.
    package var trailing: Int? {
        guard let last = pairs.last, let earliest = Self.copies(atStartOf: pairs.reversed()).last else {
            return nil
        }
        // If the accurate frames reach back into the first half, they are good predictions rather than a given ending.
        guard 2 * (last.number - earliest.number) < last.number else { return nil }
        return last.number - earliest.number + 1
    }

    /// Errors of copies are low and level, and then jump. Those of predicted frames grow gradually.
    private static func copies(atStartOf pairs: [Pair]) -> ArraySlice<Pair> {
        guard let first = pairs.first else { return [] }
        let isExact = first.error < 0.05
        let plateau = pairs.prefix { isExact ? $0.error < 0.05 : $0.error <= 1.5 * first.error + 0.5 }
        guard plateau.contains(where: \.followsScene), let highest = plateau.map(\.error).max(),
            let next = pairs.dropFirst(plateau.count).prefix(3).map(\.error).min()
        else { return [] }
        // One or two frames cannot show that the errors are level, so the jump has to be larger.
        let jump: Double = plateau.count <= 2 ? 4 : 2
        let leastErrorOfPrediction = isExact ? 0.25 : 1.5
        return next > jump * highest && next > leastErrorOfPrediction ? plateau : []
    }
}
