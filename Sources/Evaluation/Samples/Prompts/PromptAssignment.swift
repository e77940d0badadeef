import Records

/// The match between videos and one reading of a file of prompts. `best(of:…)` chooses the reading whose keys name the videos.
///
/// A *reading* takes one column as the key. For a table with the columns `id`, `seed` and `prompt`, there are three: by `id`, by
/// `seed`, and without a key. `best` matches each of them with the videos' names, and then decides in this order:
/// 1. It takes the strongest convincing match. Equally strong ones that give different prompts raise a question to the user.
/// 2. It throws if a column seems to hold names but does not fit.
/// 3. It pairs rows and videos by position.
struct PromptAssignment {
    let reading: PromptReading
    let matching: SampleMatching
    /// The prompt of each video, or nil if it has no unique row.
    private let prompts: [String?]

    var count: Int { prompts.count { $0 != nil } }
    /// Whether most videos have a row, or most rows a video.
    private var coversMost: Bool { 2 * count > min(prompts.count, reading.entries.count) }
    private var isByPosition: Bool { matching.rule == .order }

    /// An error if a key has two different prompts. In a column of names, only the matched rows count; in any other column, all
    /// do.
    private var conflict: TestSetError? {
        guard reading.kind <= .likelyIDs else { return reading.conflict }
        return matching.pairs.lazy.compactMap { _, row in reading.conflicts[row] }.first
    }

    /// How good a match is. A broad match counts first, then an exact rule, then the number of matches.
    private struct Strength: Comparable {
        var coversMost: Bool
        var isExact: Bool
        var count: Int

        static func < (one: Self, other: Self) -> Bool {
            if one.coversMost != other.coversMost { return other.coversMost }
            if one.isExact != other.isExact { return other.isExact }
            return one.count < other.count
        }
    }

    private var strength: Strength {
        Strength(coversMost: coversMost, isExact: matching.rule?.isExact == true, count: count)
    }

    /// Whether its column holds names, and not values that equal some of them by chance.
    private var isConvincing: Bool {
        switch reading.kind {
        case .videos, .ids, .images, .likelyIDs: true
        case .unknown, .index: coversMost
        case .setting: count == prompts.count && reading.conflict == nil && matching.rule != .shift
        case .none: !isByPosition
        }
    }

    private init(_ reading: PromptReading, _ match: Match) throws(SampleMatching.Failure) {
        self.reading = reading
        matching = try match(reading.entries.map { .init($0.name, prompt: $0.name == nil ? $0.prompt : nil) })
        prompts = matching.partners.map { $0.count == 1 ? reading.entries[$0[0]].prompt : nil }
    }

    typealias Match = ([SampleMatching.Name]) throws(SampleMatching.Failure) -> SampleMatching

    /// - Parameters:
    ///   - readings: the most likely first.
    ///   - noun: what errors call the samples.
    ///   - isByOrder: whether the user asked to match by position.
    ///   - match: matches names with the videos.
    /// - Throws: `TestSetError` if no reading fits, or several fit and disagree.
    static func best(
        of readings: [PromptReading], file: String, noun: String, isByOrder: Bool, match: Match
    ) throws -> PromptAssignment {
        // With `--match order` every column would fit, so the headers decide.
        let tried =
            isByOrder
            ? readings.filter { $0.kind <= .likelyIDs || $0.kind == .none }.prefix(1) : readings[...]
        var found: [PromptAssignment] = []
        var failures: [(reading: PromptReading, failure: SampleMatching.Failure)] = []
        /// Whether a reading need not be matched. An ordinary column that has one value for different prompts cannot be the key.
        /// It is matched only to explain a failure, which is needless once a column of names has succeeded or failed.
        func canSkip(_ reading: PromptReading) -> Bool {
            guard reading.kind > .likelyIDs, reading.conflict != nil else { return false }
            let usable = found.filter { $0.isConvincing && $0.conflict == nil }
            let haveNamesFailed = failures.contains { [.videos, .ids, .likelyIDs].contains($0.reading.kind) }
            return usable.contains(where: \.coversMost) || usable.isEmpty && haveNamesFailed
        }
        for reading in tried where !canSkip(reading) {
            do throws(SampleMatching.Failure) {
                found.append(try PromptAssignment(reading, match))
            } catch {
                failures.append((reading, error))
            }
            if let last = found.last, last.reading.kind == .videos, last.count == last.prompts.count { break }
        }
        if isByOrder, let (reading, failure) = failures.first, case .nothing = failure {
            throw TestSetError.unmatched(
                "\(file): has \(CountText.text(reading.entries.count, "prompt")), but --match order needs one for each \(noun)"
            )
        }
        let convincing = found.filter(\.isConvincing)
        let byPosition = found.first { $0.reading.kind == .none && $0.isByPosition }
        let usable = convincing.filter { $0.conflict == nil }
        // A narrow match must not win just because a broad one has a conflict.
        if let bestStrength = usable.map(\.strength).max(),
            bestStrength.coversMost || !convincing.contains(where: \.coversMost)
        {
            return try choose(among: usable.filter { $0.strength == bestStrength }, byPosition, file: file)
        }
        if let conflict = convincing.lazy.compactMap(\.conflict).first { throw conflict }
        // Rows are not read by position if a column seems to name the videos: they may be in any order.
        for (reading, failure) in failures {
            let namesVideos = [.videos, .ids, .likelyIDs].contains(reading.kind)
            if case .nothing = failure, !namesVideos { continue }
            guard reading.kind != .setting, reading.kind != .none, reading.conflict == nil || namesVideos
            else {
                continue
            }
            throw reading.conflict ?? error(failure, of: reading, among: readings, file: file, noun: noun)
        }
        guard let byPosition else {
            guard
                let (reading, failure) = failures.first(where: { $0.reading.kind == .images })
                    ?? failures.last
            else { throw TestSetError.empty(file: file, expected: "at least one prompt") }
            throw error(failure, of: reading, among: readings, file: file, noun: noun)
        }
        if let partial = found.first(where: { $0.reading.kind == .unknown && $0.disagrees(with: byPosition) }
        ),
            partial.reading.conflict == nil
        {
            throw ambiguityQuestion([partial, byPosition], file: file)
        }
        return byPosition
    }

    /// Throws if rows are matched by position, but their ids are unsorted, such as 1066, 31 and 507. The videos may have been
    /// generated row by row or in ascending order, and only the rows' images could show which.
    func requireOneOrder(of videos: [Sample], file: String) throws {
        let names = reading.entries.compactMap(\.name)
        guard isByPosition, Set(names.map(\.letters)).count == 1, !SampleMatching.countRows(names),
            reading.entries.allSatisfy({ $0.image == nil })
        else { return }
        let sorted = SampleMatching.order(of: names)
        guard let (video, row) = matching.pairs.first(where: { _, row in sorted[row] != row }) else { return }
        throw TestSetError.definition(
            file: file,
            reason:
                "\(videos[video].id) belongs to \(names[row]) in the order of the rows, but to \(names[sorted[row]]) "
                + "in that of their names; for the former, delete the names; for the latter, sort the rows")
    }

    private func disagrees(with other: PromptAssignment) -> Bool {
        zip(prompts, other.prompts).contains { $0 != nil && $1 != nil && $0 != $1 }
    }

    /// - Parameter tied: readings that fit equally well, the most likely first.
    private static func choose(
        among tied: [PromptAssignment], _ byPosition: PromptAssignment?, file: String
    ) throws -> PromptAssignment {
        let best = tied[0]
        var rivals = tied.dropFirst().filter { other in
            // The usual headers have a documented order of precedence.
            [.likelyIDs, .unknown].contains(other.reading.kind) && best.reading.kind != .videos
                || other.reading.kind == best.reading.kind && best.reading.kind > .unknown
        }
        // Seeds 2, 0, 1 beside videos 0, 1, 2 may be their names or not. Larger numbers are no coincidence.
        let areSmall = best.reading.entries.allSatisfy {
            Int($0.name ?? "").map { $0 <= best.count } ?? false
        }
        if best.reading.kind == .setting, areSmall, let byPosition { rivals.append(byPosition) }
        if let rival = rivals.first(where: best.disagrees) {
            throw ambiguityQuestion([best, rival], file: file)
        }
        return best
    }

    private static func ambiguityQuestion(_ assignments: [PromptAssignment], file: String) -> TestSetError {
        let columns = assignments.compactMap(\.reading.column)
        let ofColumns = columns.map {
            InputQuestion.Answer(if: "the names are in “\($0)”", [.column(.key, $0)])
        }
        guard columns.count > 1 else {
            return .question(
                InputQuestion(
                    "\(file): the column \(TestSetError.list(columns)) may hold the videos' names",
                    answers: ofColumns + [
                        .init(if: "the rows are in the order of the videos", [.match(.order)])
                    ]))
        }
        return .question(
            InputQuestion(
                "\(file): the columns \(TestSetError.list(columns)) both match the videos' names, but give them different prompts",
                answers: ofColumns))
    }

    private static func error(
        _ failure: SampleMatching.Failure, of reading: PromptReading, among readings: [PromptReading],
        file: String, noun: String
    ) -> TestSetError {
        let columns = readings.compactMap(\.column)
        guard let column = reading.column, columns.count > 1 else {
            return .question(failure.question(file, owner: noun))
        }
        var question = failure.question("\(file), column “\(column)”", owner: noun)
        question.remedy = "choose the column with the names with --key-column"
        return .question(question)
    }
}
