import Foundation
import Planning
import Store

/// Finds scores that were computed before. Every decision to reuse a score is made here, by its `ScoreKey`.
struct StoredScores {
    enum Match {
        /// The store has it under this key.
        case key(String)
        /// It comes from an earlier format or another store, and has yet to be stored under its key.
        case copy(ScoreRecord)
    }

    private struct Source {
        var store: Store
        var hasLegacyScores: Bool

        init(_ store: Store) throws {
            self.store = store
            hasLegacyScores = try store.hasLegacyScores()
        }
    }

    private let own: Source
    /// Asked for scores only of custom metrics. The others are computed again from features, with this machine's kernels.
    private let related: [Source]
    /// What each metric's identity may have been in earlier formats, by its id.
    private let identities: [String: [String]]

    /// File systems round the times of files, and stores those of runs.
    static let clockTolerance = 2.0

    /// - Parameter relatedStores: paths; those that cannot be opened are passed over.
    init(_ store: Store, _ plan: RunPlan, relatedStores: [String] = []) throws {
        own = try Source(store)
        related = relatedStores.compactMap { try? Source(Store(path: $0, access: .readOnly)) }
        identities = Dictionary(
            uniqueKeysWithValues: plan.metrics.map {
                ($0.id, [$0.identity ?? ""] + plan.hashed.formerIdentities(of: $0))
            })
    }

    /// The size, length and traits of a video that was read before. With them, a video whose features are cached is not decoded.
    func file(sha256: String) throws -> VideoFile? {
        try own.store.file(sha256: sha256)
            ?? related.lazy.compactMap { try? $0.store.file(sha256: sha256) }.first
    }

    func find(_ metric: MetricInfo, of video: ScoredFile) throws -> Match? {
        let key = video.key(for: metric)
        let digest = key.digest
        if try own.store.hasScore(for: digest) { return .key(digest) }
        let skip = video.keyOfSkip(for: metric).digest
        if try own.store.hasScore(for: skip) { return .key(skip) }
        if let score = try legacyScore(metric, key, in: own) { return .copy(score) }
        for source in related where metric.program != nil {
            if let score = try source.store.score(for: digest, as: metric)
                ?? legacyScore(metric, key, in: source)
            {
                return .copy(score)
            }
        }
        return nil
    }

    func score(_ metric: MetricInfo, of video: ScoredFile) throws -> ScoreRecord? {
        switch try find(metric, of: video) {
        case .key(let key): try own.store.score(for: key, as: metric)
        case .copy(let score): score
        case nil: nil
        }
    }

    private func legacyScore(_ metric: MetricInfo, _ key: ScoreKey, in source: Source) throws -> ScoreRecord?
    {
        guard source.hasLegacyScores, key.frames.isDefault else { return nil }
        // Earlier formats knew the files that options name only by their paths.
        let changed = metric.formerComponent?.filesChanged.map {
            Date(timeIntervalSince1970: $0 - Self.clockTolerance)
        }
        return try source.store.legacyScore(
            for: key, read: metric.readInputs, as: metric, weights: identities[metric.id] ?? [],
            after: changed)
    }
}
