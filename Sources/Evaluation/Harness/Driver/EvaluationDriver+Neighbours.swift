import Files
import Foundation
import Planning
import Running
import Store
import StoredWork

// A command without `--out` copies finished work from its neighbours, which are the other results folders in `runs/`.
// Each neighbour is asked for its offers: the videos and scores that it has and that this command still lacks.
extension EvaluationDriver {
    /// Copies what the neighbours have finished, and says how much came from where.
    ///
    /// - Returns: the paths of the databases that have contributed.
    func takeFromNeighbours(
        _ work: [EarlierWork], into store: Store, _ observer: any RunObserver, _ interruption: Interruption
    ) throws -> [String] {
        guard !onlyScores, case let neighbours = context.neighbours, !neighbours.isEmpty else { return [] }
        var missing = try work.map { try MissingWork($0, in: store) }
        let videos = VideoDirectory(inResults: home.path)
        let images = missing.reduce(into: Set<String?>()) { $0.formUnion($1.images) }
        var contributors: [String] = []
        var skipped: [String] = []

        for path in neighbours where !missing.allSatisfy(\.isEmpty) && !interruption.isRequested {
            guard context.survey.mayHave(anyOf: images, at: path) else { continue }
            do {
                let neighbour = try Store(neighbourAt: path)
                defer { try? neighbour.close() }
                var newVideos: Set<GenerationKey> = []
                var scoresBefore: Int?
                for index in missing.indices {
                    let offers = try missing[index].offers(of: neighbour)
                    guard !offers.isEmpty else { continue }
                    scoresBefore = try scoresBefore ?? store.progress().scores
                    try missing[index].copy(offers, from: neighbour, into: store, videos: videos)
                    missing[index].settle(offers)
                    newVideos.formUnion(offers.filter(\.isNewVideo).map(\.key))
                }
                guard let scoresBefore else { continue }
                contributors.append(path)
                let amount = Self.amount(
                    videos: newVideos.count, scores: try store.progress().scores - scoresBefore)
                if !amount.isEmpty { observer.note("Took \(amount) from \(path.parentFolder)") }
            } catch StoreError.full(let path) {
                // Only this command's own database is written to.
                throw StoreError.full(path: path)
            } catch let error as StoreError {
                skipped.append("\(path.parentFolder) (\(error.reasonToSkipNeighbour))")
            }
        }

        if !skipped.isEmpty, missing.contains(where: \.lacksVideos) {
            observer.report(.routine("not searched for finished videos: \(RunWarnings.listed(skipped))"))
        }
        return contributors
    }

    /// Adds the videos that the neighbours would contribute to `shared`, so that a dry run does not count them as work.
    ///
    /// - Returns: a note for each of these neighbours.
    func previewNeighbours(
        of resolved: ResolvedPlan, _ store: Store?, adding shared: inout PlannedVideos.Shared
    )
        throws
        -> [String]
    {
        guard !onlyScores, case let neighbours = context.neighbours, !neighbours.isEmpty else { return [] }
        var division = ShardDivision()
        let work = EarlierWork(resolved, division.add(resolved.plan, samples: resolved.samples), part: .whole)
        var missing = try MissingWork(work, in: store)
        var notes: [String] = []

        for path in neighbours
        where missing.lacksVideos && context.survey.mayHave(anyOf: missing.images, at: path) {
            // A dry run skips an unreadable neighbour silently. The real command reports it.
            guard let neighbour = try? Store(neighbourAt: path),
                let offers = try? missing.offers(of: neighbour)
            else { continue }
            missing.settle(offers)
            shared.add(offers)
            let amount = Self.amount(videos: offers.count(where: \.isNewVideo), scores: 0)
            if !amount.isEmpty { notes.append("\(amount) will be taken from \(path.parentFolder)") }
        }
        return notes
    }

    /// Returns a text such as `12 videos and 36 scores`.
    private static func amount(videos: Int, scores: Int) -> String {
        var parts: [String] = []
        if videos > 0 { parts.append(CountText.text(videos, "video")) }
        if scores > 0 { parts.append(CountText.text(scores, "score")) }
        return parts.joined(separator: " and ")
    }
}

extension StoreError {
    fileprivate var reasonToSkipNeighbour: String {
        switch self {
        case .locked: "busy or interrupted"
        case .newerVersion: "another format"
        case .damaged, .notAStore: "damaged"
        default: "unreadable"
        }
    }
}
