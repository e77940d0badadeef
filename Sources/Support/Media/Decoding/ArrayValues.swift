/// Decides from the values of an array which of them are black and white.
///
/// All videos of an array have one range. A few stray values do not change it, and neither does a broken video, which fails
/// alone.
struct ArrayValues {
    /// The values of one video.
    struct Tally {
        var count = 0
        var lowest = Double.infinity
        var highest = -Double.infinity
        var isFinite = true
        /// Values below `-overshoot`.
        var negative = 0
        /// Values beyond `±reach`.
        var large = 0

        mutating func add(_ values: ArraySlice<Double>) {
            count += values.count
            for value in values {
                isFinite = isFinite && value.isFinite
                lowest = min(lowest, value)
                highest = max(highest, value)
                if value < -ArrayValues.overshoot { negative += 1 }
                if abs(value) > ArrayValues.reach { large += 1 }
            }
        }

        var isSmall: Bool { Double(large) <= ArrayValues.strayShare * Double(count) }
        var isBlack: Bool { lowest == 0 && highest == 0 }
    }

    /// A decoder without clamping leaves its range by about this much.
    private static let overshoot = 0.1
    /// Values in 0…1 and −1…1 stay within this distance from 0, apart from strays.
    private static let reach = 1.3
    /// Up to this share of values may lie anywhere.
    static let strayShare = 0.001
    /// With a smaller share of negative values, −1…1 is doubtful.
    static let convincingShare = 0.02
    /// Frames of 10, 12 or 14 bits stay below.
    private static let fewestWords = 16384.0

    static let bytes = ArrayValues(range: .bytes, videos: [])

    /// nil if the values fit none.
    private var range: PixelRange?
    private var videos: [Tally]
    /// Says so if the range is a guess that rests on few values.
    private(set) var doubts: [FileTrait] = []

    private init(range: PixelRange, videos: [Tally]) {
        self.range = range
        self.videos = videos
    }

    init(_ videos: [Tally], isFloat: Bool) {
        self.videos = videos
        // A black video fits every range.
        let voters = videos.filter { $0.isFinite && !$0.isBlack }
        let small = voters.filter(\.isSmall)
        guard isFloat, 2 * small.count >= voters.count else {
            range = Self.range(ofLarge: isFloat ? voters.filter { !$0.isSmall } : voters, isFloat: isFloat)
            return
        }
        let negative = small.reduce(0) { $0 + $1.negative }
        let count = small.reduce(0) { $0 + $1.count }
        let share = Double(negative) / Double(max(count, 1))
        let lowest = small.map(\.lowest).min() ?? 0
        // Many values a little below 0 are either a bright video in −1…1 or a dark one in 0…1.
        range = share <= Self.strayShare ? .unit : lowest <= -2 * Self.overshoot ? .signed : nil
        let isDoubtful =
            range == .unit
            ? negative > 0
            : share < Self.convincingShare || 2 * small.count { $0.negative > 0 } < small.count
        if isDoubtful || small.contains(where: { $0.large > 0 }) {
            doubts = [
                .other("the value range is a guess that rests on few values; values outside it were clipped")
            ]
        }
    }

    /// Replaces the guess with a range that is known from elsewhere.
    mutating func state(_ known: PixelRange) {
        range = known
        doubts = []
    }

    /// What the floats of this array say about the range of the model that made them.
    var evidence: ArrayRanges.Evidence {
        let small = videos.filter { $0.isFinite && $0.isSmall }
        switch range {
        case .unit?: return .fitsUnit
        case .signed?:
            let isProven = small.contains { video in
                Double(video.negative) >= Self.convincingShare * Double(video.count) || video.lowest <= -0.5
            }
            return isProven ? .provesSigned : .suggestsSigned
        case nil: return small.isEmpty ? .other : .unclear
        case .bytes?, .words?: return .other
        }
    }

    private static func range(ofLarge videos: [Tally], isFloat: Bool) -> PixelRange? {
        let fitting = videos.filter { fitsBytes($0, isFloat: isFloat) }
        if isFloat { return fitting.contains { $0.highest > 2 } ? .bytes : nil }
        if fitting.count == videos.count { return .bytes }
        let highest = videos.map(\.highest).max() ?? 0
        return videos.allSatisfy { $0.lowest >= 0 } && (fewestWords...65535).contains(highest) ? .words : nil
    }

    static func fitsBytes(_ video: Tally, isFloat: Bool) -> Bool {
        // Normalised frames, such as −2.1…2.6, must not pass for dark ones with an overshoot.
        let slack = isFloat ? overshoot * min(video.highest, 255) : 0
        return video.lowest >= -max(slack, 0) && video.highest <= 255 + slack
    }

    /// - Throws: `MediaError.unsupported` if the values of this video do not fit.
    func range(ofVideo index: Int, path: String) throws -> PixelRange {
        guard videos.indices.contains(index), videos[index].count > 0 else { return range ?? .bytes }
        let video = videos[index]
        guard video.isFinite else {
            throw MediaError.unsupported(
                path: path, found: "an array with values that are infinite or not a number",
                advice: "Make the video again; its model's result was not finite.")
        }
        switch range {
        case .unit? where video.isSmall: return .unit
        case .signed? where video.isSmall: return .signed
        case .bytes? where Self.fitsBytes(video, isFloat: true): return .bytes
        case .words?: return .words
        default:
            throw MediaError.unsupported(
                path: path,
                found: "an array with values from \(Float(video.lowest)) to \(Float(video.highest))",
                advice: "Save the frames as uint8, or as floats in 0…1 or −1…1.")
        }
    }
}
