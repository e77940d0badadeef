/// Signs that a video and its reference video are compared on the wrong frames.
package struct PairFindings: Sendable, Hashable, Codable {
    /// Frames at one end of the video that are much closer to the reference than the frames next to them.
    package struct GivenFrames: Sendable, Hashable, Codable {
        package var count: Int
        /// Whether they are copies, not only close.
        package var areExact: Bool
    }

    /// nil for a single frame, which is the usual input image.
    package var leading: GivenFrames?
    package var trailing: GivenFrames?
    /// The video fits the reference better if frame i is compared with the partner of frame i + `shift`.
    package var shift: Int?
    /// True if a neighbouring shift fits about as well.
    package var isShiftEstimated: Bool?

    package init() {}
}

/// Looks for `PairFindings` in the frames that paired metrics compare.
package struct PairInspector {
    /// The largest shift that is looked for, in frames.
    private static let reach = 16

    private var recentFrames: [PixelGrid] = []
    private var recentReferences: [PixelGrid] = []
    /// For each pair, the difference of its frame to the reference frames around it, by shift.
    private var errors: [[Int: Double]] = []
    /// The number of each pair's frame in the video.
    private var numbers: [Int] = []

    package init() {}

    package mutating func add(_ frame: RGBImage, number: Int, reference: RGBImage) {
        let own = PixelGrid(frame)
        let theirs = PixelGrid(reference)
        var row = [0: own.difference(to: theirs)]
        for distance in recentFrames.indices.map({ $0 + 1 }) {
            let index = recentFrames.count - distance
            row[-distance] = own.difference(to: recentReferences[index])
            errors[errors.count - distance][distance] = recentFrames[index].difference(to: theirs)
        }
        errors.append(row)
        numbers.append(number)
        recentFrames = (recentFrames + [own]).suffix(Self.reach)
        recentReferences = (recentReferences + [theirs]).suffix(Self.reach)
    }

    package var findings: PairFindings {
        var findings = PairFindings()
        findings.shift = laterStart ?? earlierStart
        guard findings.shift == nil, let lastNumber = numbers.last else { return findings }
        let aligned = errors.compactMap { $0[0] }
        if var given = Self.givenFrames(atStartOf: aligned, atLeast: 2) {
            given.count = numbers[given.count - 1] + 1
            findings.leading = given
        }
        if var given = Self.givenFrames(atStartOf: aligned.reversed(), atLeast: 1) {
            given.count = lastNumber - numbers[numbers.count - given.count] + 1
            findings.trailing = given
        }
        return findings
    }

    /// Errors of given frames are low and level, and then jump. Those of predicted frames grow gradually.
    private static func givenFrames(atStartOf errors: [Double], atLeast least: Int) -> PairFindings
        .GivenFrames?
    {
        guard let first = errors.first else { return nil }
        let level = errors.prefix { $0 <= 1.5 * first + 0.5 }
        guard level.count >= least, let highest = level.max(),
            let next = errors.dropFirst(level.count).prefix(3).min()
        else { return nil }
        // One or two frames cannot show that the errors are level, so the jump has to be larger.
        guard next > (level.count <= 2 ? 4 : 2) * highest, next > 1.5 else { return nil }
        return PairFindings.GivenFrames(count: level.count, areExact: highest < 0.05)
    }

    /// The video starts with a later frame of the reference, as if only predicted frames were saved.
    private var laterStart: Int? {
        guard let first = errors.first, let aligned = first[0], let shift = Self.bestShift(first), shift > 0,
            let best = first[shift], best < 0.7 * aligned, aligned > 1.5, 2 * shift <= errors.count
        else { return nil }
        return gain(of: shift) < 1 ? shift : nil
    }

    /// The video has extra frames at its start. A video that merely moves too slowly also fits earlier frames, but not
    /// all at the same distance.
    private var earlierStart: Int? {
        guard let last = errors.last, let shift = Self.bestShift(last), shift < 0,
            -2 * shift <= errors.count - 2
        else { return nil }
        let rows = errors.dropFirst(-shift)
        let agreeing = rows.count { Self.bestShift($0) == shift }
        return 10 * agreeing >= 9 * rows.count && gain(of: shift) < 0.7 ? shift : nil
    }

    /// Of equally good shifts, the smallest.
    private static func bestShift(_ row: [Int: Double]) -> Int? {
        row.min { ($0.value, abs($0.key), $0.key) < ($1.value, abs($1.key), $1.key) }?.key
    }

    /// The total error with a shift, relative to that of the same frames without it.
    private func gain(of shift: Int) -> Double {
        let rows = errors.filter { $0[shift] != nil }
        let aligned = rows.compactMap { $0[0] }.reduce(0, +)
        return aligned > 0 ? rows.compactMap { $0[shift] }.reduce(0, +) / aligned : 1
    }
}
