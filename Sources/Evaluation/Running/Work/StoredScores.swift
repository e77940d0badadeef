import Planning
import Store
import StoredWork

/// Finds scores that were computed before. Every decision to reuse a score is made here, by its `ScoreKey`.
struct StoredScores {
    enum Match {
        /// The store has it under this key.
        case key(String)
        /// It comes from another store, and has yet to be stored under its key.
        case copy(ScoreRecord)
    }

    private let mainStore: Store
    /// Other databases, which are asked only for scores of custom metrics. Other metrics are computed again from features, with
    /// this machine's kernels.
    private let related: [Store]

    /// - Parameter relatedStores: paths; those that cannot be opened are passed over.
    init(_ store: Store, relatedStores: [String] = []) {
        mainStore = store
        related = relatedStores.compactMap { try? Store(path: $0, access: .readOnly) }
    }

    /// The size, length and traits of a video that was read before. With them, a video whose features are cached is not decoded.
    func file(sha256: String) throws -> VideoFile? {
        try mainStore.file(sha256: sha256)
            ?? related.lazy.compactMap { try? $0.file(sha256: sha256) }.first
    }

    func find(_ metric: MetricInfo, of video: ScoredFile) throws -> Match? {
        let digest = video.key(for: metric).digest
        if try mainStore.hasScore(for: digest) { return .key(digest) }
        let skip = video.keyOfSkip(for: metric).digest
        if try mainStore.hasScore(for: skip) { return .key(skip) }
        for store in related where metric.program != nil {
            if let score = try store.score(for: digest, as: metric) { return .copy(score) }
        }
        return nil
    }

    func score(_ metric: MetricInfo, of video: ScoredFile) throws -> ScoreRecord? {
        switch try find(metric, of: video) {
        case .key(let key): try mainStore.score(for: key, as: metric)
        case .copy(let score): score
        case nil: nil
        }
    }
}
