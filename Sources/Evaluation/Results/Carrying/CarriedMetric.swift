import Analysis
import Hashing
import Planning
import Store

/// A row that a run shows although an earlier command computed it. The store keeps this as JSON, and its scores in `run_score`.
struct CarriedMetric: Sendable, Codable {
    /// A run that some of the scores come from.
    struct Source: Sendable, Codable {
        var run: Int64
        /// The name of its results folder, if that is another one beside this run's.
        var folder: String?
        var command: String
        /// Whether `reproduce` repeats it. Not if it is larger, since a trial must not cost a whole sweep; not after the project
        /// has moved; and not if it is the same sweep before its plan was edited.
        var isRepeatable: Bool
        /// Whether it had this run's weights and arithmetic.
        var hasSameWeights: Bool

        var name: String { "run \(run)" + (folder.map { " of \($0)" } ?? "") }
    }

    /// Where most of a system's scores come from.
    struct Origin: Sendable, Codable {
        /// Index into `sources`.
        var source: Int
        /// The position of the system there.
        var system: Int
    }

    /// Why the source has no value for a video or a set.
    struct Gap: Sendable, Codable {
        /// The id of a video, or the position of a system.
        var subject: Int64
        /// `Reason.parts`.
        var reason: [String]
        var isOmission = true
    }

    /// The rule of a source that stopped early, with this run's names of the samples.
    struct Stopping: Sendable, Codable {
        var rule: StoppingRule
        /// Ids of the source's systems.
        var systems: [String]
    }

    /// As it was computed: with that command's weights.
    var metric: MetricInfo
    var sources: [Source] = []
    /// For each system of this run; nil for one without scores.
    var origins: [Origin?] = []
    /// The inputs that it was computed from and this run's command did not give, by sample.
    var inputs: [String: VideoInputs] = [:]
    /// Likewise, its reference videos and `RunPlan.realClips`.
    var reference: PlannedReference?
    var realClips: [String: String] = [:]
    var videoGaps: [Gap] = []
    /// With the positions of this run's systems.
    var sets: [SetScore] = []
    var setGaps: [Gap] = []
    /// Set if it stands in for a requested metric whose weights are missing.
    var note: String?
    /// Set if all sources stopped early: the row keeps their sequential test.
    var stopping: Stopping?
}

/// A carried metric with its scores.
struct CarriedRow {
    var details: CarriedMetric
    /// By the id of this run's video.
    var scores: [Int64: ScoreRecord]
}

/// What a run takes from earlier commands, and what it leaves.
package struct CarriedRows {
    package struct Unlike {
        package var run: Int64
        package var metrics: [String]
    }

    /// In the order of the tables, before the run's own metrics.
    var rows: [CarriedRow] = []
    /// Runs of the same videos and systems that have nothing else to show.
    package var related: Set<Int64> = []
    /// The first run with rows that do not belong here: they have other weights or inputs.
    package var unlike: Unlike?

    package init() {}
}

extension CarriedRows {
    /// Chooses the rows for a run whose command has ended, and stores them with it.
    ///
    /// - Parameter relatedStores: paths of other results that may have rows too.
    package init(storingFor resolved: ResolvedPlan, run: Int64, in store: Store, relatedStores: [String] = [])
        throws
    {
        let neighbours = relatedStores.compactMap { try? Store(path: $0, access: .readOnly) }
        self.init()
        if try !neighbours.isEmpty || store.runsByRequest().count > 1 {
            var carrier = try RowCarrier(resolved, run: run, in: store)
            self = try carrier.rows(alsoFrom: neighbours)
        }
        var copies: [String: ScoreRecord] = [:]
        let records = try rows.map { row in
            for score in row.scores.values where row.details.sources.contains(where: { $0.folder != nil }) {
                if let key = score.key { copies[key] = score }
            }
            return CarriedRecord(
                metric: row.details.metric.id, details: try CanonicalJSON.text(row.details),
                keys: row.scores.compactMapValues(\.key))
        }
        try store.replaceCarried(of: run, with: records) { copies[$0] }
    }
}
