import Store

/// Cuts the missing videos of a run into rounds. A round has every variant's video of a few samples and is scored before the next
/// one begins, so that an interrupted run can already compare its variants.
///
/// Between rounds, generators and networks are loaded again. So rounds start small and double, until they take minutes and
/// doubling saves no more time. Results do not depend on the rounds.
package struct GenerationRounds {
    /// The videos of one sample and seed, in the order in which they are made.
    private var remaining: ArraySlice<[RunVideo]> = []
    /// The test set's own clips come first in a round, because the others are compared with them.
    private let referenceVariantIndex: Int?
    /// How many samples and seeds the next round has.
    package private(set) var size: Int
    private var isGrowing = true
    private var previousSecondsPerVideo: Double?

    /// Rounds grow at least until one variant's share takes `shortSeconds`, and stop growing at `longSeconds`.
    private static let shortSeconds = 300.0
    private static let longSeconds = 1800.0
    private static let mostParts = 16

    /// - Parameters:
    ///   - category: returns the category of a sample id. Categories take turns, so that early results cover all of them.
    ///   - batch: videos that the generator makes together.
    package init(_ missing: [RunVideo], category: (String) -> String, referenceVariantIndex: Int?, batch: Int)
    {
        self.referenceVariantIndex = referenceVariantIndex
        size = max(1, batch)
        restart(with: missing, category: category)
    }

    /// Goes on with other videos, in rounds of the size that was reached.
    package mutating func restart(with missing: [RunVideo], category: (String) -> String) {
        remaining = Self.order(of: missing, category: category)[...]
    }

    /// The videos of each sample and seed, with the categories in turn. Those that have failed before come last.
    package static func order(of missing: [RunVideo], category: (String) -> String) -> [[RunVideo]] {
        interleavingCategories(missing.filter { $0.status != .failed }, category: category)
            + interleavingCategories(missing.filter { $0.status == .failed }, category: category)
    }

    private static func interleavingCategories(_ missing: [RunVideo], category: (String) -> String)
        -> [[RunVideo]]
    {
        struct Request: Hashable {
            var sample: String
            var seed: Int
        }
        let requests = missing.grouped { Request(sample: $0.sample, seed: $0.seed) }
        let categories = requests.grouped { category($0[0].sample) }
        let turns = categories.map(\.count).max() ?? 0
        return (0..<turns).flatMap { turn in categories.filter { turn < $0.count }.map { $0[turn] } }
    }

    package var isFinished: Bool { remaining.isEmpty }

    /// The videos of the next round, one list for each variant.
    package mutating func next() -> [[RunVideo]]? {
        guard !remaining.isEmpty else { return nil }
        let videos = remaining.prefix(size).joined()
        remaining = remaining.dropFirst(size)
        func rank(_ block: [RunVideo]) -> Int {
            block[0].variantIndex == referenceVariantIndex ? -1 : block[0].variantIndex
        }
        return Array(videos).grouped(by: \.variantIndex).sorted { rank($0) < rank($1) }
    }

    /// The videos that are generated and then scored together: those of one variant, or of several if there are very many.
    /// Each part reads the state of the whole run, so their number must not grow with it.
    static func parts(of round: [[RunVideo]]) -> [[RunVideo]] {
        let size = max(1, (round.count + mostParts - 1) / mostParts)
        return stride(from: 0, to: round.count, by: size).map { Array(round[$0...].prefix(size).joined()) }
    }

    /// Sets the size of the next round by the time that this one took.
    package mutating func finish(_ round: [[RunVideo]], seconds: Double) {
        let secondsPerVariant = seconds / Double(round.count)
        let secondsPerVideo = seconds / Double(round.joined().count)
        // A gain of up to 10 % does not count.
        let hasSavedTime = previousSecondsPerVideo.map { secondsPerVideo < 0.9 * $0 } ?? true
        previousSecondsPerVideo = secondsPerVideo
        let isLongEnough = secondsPerVariant >= Self.shortSeconds
        let isVeryLong = secondsPerVariant >= Self.longSeconds
        if isLongEnough, isVeryLong || !hasSavedTime {
            isGrowing = false
        }
        if isGrowing { size = min(2 * size, Limits.videos) }
    }
}
