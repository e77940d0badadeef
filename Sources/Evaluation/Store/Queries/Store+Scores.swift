internal import Foundation
internal import GRDB

/// All results of scoring one video, stored in one transaction.
package struct ScoredVideo: Sendable {
    /// The file, if it was read for the first time.
    package var file: VideoFile?
    package var extractors: [ExtractorRecord]
    package var features: [FeatureRecord]
    package var scores: [ScoreRecord]
    package var timings: [Timing]

    package init(
        file: VideoFile? = nil, extractors: [ExtractorRecord] = [], features: [FeatureRecord] = [],
        scores: [ScoreRecord] = [],
        timings: [Timing] = []
    ) {
        self.file = file
        self.extractors = extractors
        self.features = features
        self.scores = scores
        self.timings = timings
    }
}

/// Stores and reads features, scores and the values of distribution metrics.
///
/// A *score* is one metric's value for one video, and its *parts* are the numbers behind it, such as per-frame values. A *set
/// value* (`SetScore`) is the value of a distribution metric, such as FVD, for all videos of a variant. A *feature* is
/// the output of a network, its *extractor*, for one file. An *engine* is the version of the code and kernels behind a value.
///
/// A score is stored once, in the table `score`, and runs share it. A run *shows* a score if a row of `run_score` links them.
/// Videos with equal contents share a score too, so that row may name another video than the score's own row does.
extension Store {
    /// The hashes of the videos that have a score in a metric.
    ///
    /// - Parameter weights: the metric's `identity`.
    package func contents(scoredIn metric: String, weights: String) throws -> [String] {
        let query = """
            SELECT DISTINCT video.sha256 FROM score JOIN video ON video.id = score.video
            WHERE score.metric = ? AND score.weights = ? AND score.status = 'finished' AND video.sha256 IS NOT NULL
            """
        return try fetch(query, arguments: [metric, weights]) { $0[0] as String }
    }

    /// Stores the features and scores of one video, and releases the claim that keeps other processes from scoring it.
    package func finish(scoring video: Int64, _ result: ScoredVideo, origin: Origin = Origin()) throws {
        try write { database in
            var video = video
            if let file = result.file {
                // The file was read for the first time. A run that has ended keeps the video's old row, so the id may change here.
                // The claim was taken under the old id, and is released under that.
                video = try Self.renew(video, for: origin.run, in: database)
                try Self.update(video, file: file, Origin(run: origin.run), in: database)
            }
            try Self.insert(result.features, result.extractors, in: database)
            for score in result.scores { try Self.show(score, video: video, run: origin.run, in: database) }
            try Self.insert(result.timings, video: video, origin, in: database)
        }
        release(video: video)
    }

    static func insert(_ features: [FeatureRecord], _ extractors: [ExtractorRecord], in database: Database)
        throws
    {
        for extractor in extractors {
            try database.insert(
                or: .ignore, into: "extractor",
                [
                    "hash": extractor.hash, "name": extractor.name, "version": extractor.version,
                    "weights_name": extractor.weightsName, "weights_sha256": extractor.weightsHash,
                    "provenance": extractor.provenance, "arithmetic": extractor.arithmetic,
                ])
        }
        for feature in features {
            try database.insert(
                or: .ignore, into: "feature",
                [
                    "extractor": try database.number(
                        "SELECT id FROM extractor WHERE hash = ?", [feature.address.extractor]),
                    "preprocessing": feature.address.preprocessing, "kind": feature.address.kind.rawValue,
                    "content_sha256": feature.address.content, "row_count": feature.rows,
                    "column_count": feature.columns,
                    // The floats are stored little-endian, which is the native order of every supported machine.
                    "elements": feature.elements.withUnsafeBytes { Data($0) },
                    "engine": try identifier(feature.engine, in: database),
                ])
        }
    }

    /// Returns the feature at `address`, or nil if it has not been computed.
    package func feature(_ address: FeatureRecord.Address) throws -> FeatureRecord? {
        try fetch(
            "SELECT row_count, column_count, elements, code, kernels \(Self.featureAtAddress)",
            arguments: address.arguments
        ) { row in
            let bytes: Data = row["elements"]
            let elements = [Float](unsafeUninitializedCapacity: bytes.count / 4) {
                buffer, count in count = bytes.copyBytes(to: buffer) / 4
            }
            return FeatureRecord(
                address: address, elements: elements, rows: row["row_count"], columns: row["column_count"],
                engine: Self.engine(row))
        }.first
    }

    /// Returns those of `addresses` that have a stored feature.
    package func present(_ addresses: [FeatureRecord.Address]) throws -> Set<FeatureRecord.Address> {
        try read { database in
            let statement = try database.cachedStatement(sql: "SELECT 1 \(Self.featureAtAddress)")
            return Set(try addresses.filter { try Int.fetchOne(statement, arguments: $0.arguments) != nil })
        }
    }

    private static let featureAtAddress = """
        FROM feature JOIN extractor ON extractor.id = feature.extractor
        LEFT JOIN engine ON engine.id = feature.engine
        WHERE extractor.hash = ? AND preprocessing = ? AND kind = ? AND content_sha256 = ?
        """

    /// Returns, for each video, the `MetricInfo.column` of the metrics that are finished or skipped in any run.
    ///
    /// The first half of the query finds a video's own scores, and the second those that it shares with an equal video.
    package func settledMetrics(videos: [Int64]) throws -> [Int64: Set<String>] {
        try fetch(
            """
            SELECT video, metric || ' ' || version || ' ' || weights AS name FROM score
            WHERE video IN (SELECT value FROM json_each(:videos)) AND status <> 'failed'
            UNION SELECT run_score.video, run_metric.metric || ' ' || run_metric.version || ' ' || run_metric.weights
            FROM run_score JOIN score ON score.id = run_score.score
            JOIN run_metric ON run_metric.run = run_score.run AND run_metric.metric = run_score.metric
            WHERE run_score.video IN (SELECT value FROM json_each(:videos)) AND score.status <> 'failed'
            """, arguments: ["videos": try CanonicalJSON.text(videos)]
        ) { (video: $0["video"] as Int64, name: $0["name"] as String) }
        .reduce(into: [:]) { $0[$1.video, default: []].insert($1.name) }
    }

    /// Returns, for each video, the ids of the metrics that are finished or skipped in a run.
    package func completedMetrics(run: Int64, videos: [Int64]) throws -> [Int64: Set<String>] {
        try fetch(
            """
            SELECT run_score.video, run_score.metric FROM run_score JOIN score ON score.id = run_score.score
            WHERE run_score.video IN (SELECT value FROM json_each(?)) AND run = ? AND status <> 'failed'
            """, arguments: [try CanonicalJSON.text(videos), run]
        ) { (video: $0[0] as Int64, metric: $0[1] as String) }
        .reduce(into: [:]) { $0[$1.video, default: []].insert($1.metric) }
    }

    /// The numbers behind some values of a video, such as those of single frames, as one text to compare.
    package func parts(of metrics: [MetricInfo], video: Int64, run: Int64) throws -> String {
        try fetch(
            """
            SELECT parts FROM run_score JOIN score ON score.id = run_score.score
            WHERE run_score.video = ? AND run = ? AND run_score.metric IN (SELECT value FROM json_each(?))
            ORDER BY run_score.metric
            """, arguments: [video, run, try CanonicalJSON.text(metrics.map(\.id))]
        ) { $0["parts"] as String }.joined()
    }

    /// The numbers behind all scores of a run, as one JSON object for each: `sample`, `metric` and `parts`.
    package func partRecords(run: Int64) throws -> [String] {
        try fetch(
            """
            SELECT json_object('sample', sample, 'metric', metric, 'parts', json(parts))
            FROM video_scores WHERE run = ? AND parts <> ''
            """, arguments: [run]
        ) { $0[0] }
    }

    /// The scores that a run has computed or reused for its own metrics, by video.
    ///
    /// - Parameters:
    ///   - terms: by metric id, the name of the part that the score is the mean of. Its length becomes `ScoreRecord.terms`.
    ///   - part: the only part that is read with each score. Reading all parts would take most of the time.
    package func scores(run: Int64, terms: [String: String] = [:], part: String? = nil) throws
        -> [Int64: [ScoreRecord]]
    {
        try read { database in
            // Thousands of rows share the texts of a few metrics. Each score starts as a copy of its metric's template, by
            // position.
            var metrics: [Int: ScoreRecord] = [:]
            for row in try Row.fetchAll(
                database, sql: "SELECT * FROM run_metric WHERE run = ?", arguments: [run])
            {
                metrics[row["position"]] = ScoreRecord(
                    metric: row["metric"], version: row["version"], weights: row["weights"],
                    provenance: "", status: .skipped)
            }
            let engines = try Row.fetchAll(database, sql: "SELECT * FROM engine").reduce(into: [:]) {
                $0[$1["id"] as Int64] = EngineRecord(code: $1["code"], kernels: $1["kernels"])
            }
            var scoresByVideo: [Int64: [ScoreRecord]] = [:]
            var reasons: [String: Reason] = [:]
            let scores = try Row.fetchCursor(
                database,
                sql: """
                    WITH term AS MATERIALIZED (SELECT key AS metric, value AS part FROM json_each(:terms))
                    SELECT run_score.video, shown.position, score.status, score.reason, score.value,
                        score.engine, score.provenance,
                        CASE WHEN term.part IS NOT NULL THEN json_array_length(parts, '$.' || term.part) END,
                        CASE WHEN instr(parts, :part) THEN json_extract(parts, '$.' || :part) END, score.reason_parts
                    FROM run_score
                    JOIN run_metric AS shown ON shown.run = run_score.run AND shown.metric = run_score.metric
                    JOIN score ON score.id = run_score.score
                    LEFT JOIN term ON term.metric = score.metric
                    WHERE run_score.video IN (SELECT video FROM run_video WHERE run = :run) AND run_score.run = :run
                    ORDER BY run_score.video, shown.position
                    """,
                arguments: ["run": run, "terms": try CanonicalJSON.text(terms), "part": part])
            // The positions in the SELECT above.
            let column = (
                video: 0, position: 1, status: 2, reason: 3, value: 4, engine: 5, provenance: 6, terms: 7,
                part: 8, reasonParts: 9
            )
            while let row = try scores.next() {
                guard var score = metrics[row[column.position]] else { continue }
                score.status = ScoreRecord.Status(rawValue: row[column.status]) ?? .failed
                if let text: String = row[column.reason] {
                    // Many rows share a reason too, so each is parsed once.
                    let parts: String? = row[column.reasonParts]
                    score.cause = try reasons[parts ?? text] ?? Self.reason(text, parts: parts)
                    reasons[parts ?? text] = score.cause
                }
                score.value = row[column.value]
                score.engine = (row[column.engine] as Int64?).flatMap { engines[$0] }
                score.provenance = row[column.provenance]
                score.terms = row[column.terms]
                if let part, let values: String = row[column.part] {
                    score.parts = [part: try CanonicalJSON.value([Double].self, values)]
                }
                scoresByVideo[row[column.video], default: []].append(score)
            }
            return scoresByVideo
        }
    }
}

extension FeatureRecord.Address {
    fileprivate var arguments: StatementArguments { [extractor, preprocessing, kind.rawValue, content] }
}

extension Store {
    /// Replaces all set values and failures of a run.
    package func save(_ scores: [SetScore], failures: [SetFailure] = [], run: Int64) throws {
        guard try Set(setScores(run: run)) != Set(scores) || Set(setFailures(run: run)) != Set(failures)
        else { return }
        try write { database in
            for table in ["set_score", "set_failure"] {
                try database.execute(sql: "DELETE FROM \(table) WHERE run = ?", arguments: [run])
            }
            for failure in failures { try Self.insert(failure, run: run, in: database) }
            for score in scores { try Self.insert(score, run: run, in: database) }
        }
    }

    /// The value that reports show in place of a stored one, because they compare equally many videos of each variant.
    package struct ComparedSet: Sendable, Encodable {
        var count: Int
        var value: Double

        package init(count: Int, value: Double) {
            self.count = count
            self.value = value
        }
    }

    /// Records a `ComparedSet` for the SQL views, which cannot compute it.
    ///
    /// - Parameter compared: nil if reports show the stored value.
    package func keep(_ compared: ComparedSet?, for score: SetScore, run: Int64) throws {
        let text = try compared.map { try CanonicalJSON.text($0) }
        // Skip the write if there is nothing to record and nothing to remove. A null in `json_patch` removes the key.
        guard text != nil || score.details.contains("\"compared\":") else { return }
        try write { database in
            try database.execute(
                sql: """
                    UPDATE set_score SET details = json_patch(details, json_object('compared', json(?1)))
                    WHERE (run, variant, metric) = (?2, ?3, ?4) AND json_extract(details, '$.compared') IS NOT json(?1)
                    """, arguments: [text, run, score.variantIndex, score.metric])
        }
    }

    /// Stores one set value in place of an earlier value or failure.
    package func add(_ score: SetScore, run: Int64) throws {
        try write { database in
            for table in ["set_score", "set_failure"] {
                try database.execute(
                    sql: "DELETE FROM \(table) WHERE run = ? AND variant = ? AND metric = ?",
                    arguments: [run, score.variantIndex, score.metric])
            }
            try Self.insert(score, run: run, in: database)
        }
    }

    static func insert(_ failure: SetFailure, run: Int64, in database: Database) throws {
        try database.insert(
            into: "set_failure",
            [
                "run": run, "variant": failure.variantIndex, "metric": failure.metric,
                "is_omission": failure.isOmission, "reason": failure.reason,
                "parts": try CanonicalJSON.text(failure.cause.parts),
            ])
    }

    static func insert(_ score: SetScore, run: Int64, in database: Database) throws {
        try database.insert(
            into: "set_score",
            [
                "run": run, "variant": score.variantIndex, "metric": score.metric, "category": "",
                "count": score.count, "reference_count": score.referenceCount, "value": score.value,
                "standard_error": score.standardError, "bias_corrected": score.biasCorrected,
                "details": score.details, "engine": try identifier(score.engine, in: database),
            ])
    }

    /// The set values of a run.
    package func setScores(run: Int64) throws -> [SetScore] {
        try read { try Self.setScores(run: run, in: $0) }
    }

    static func setScores(run: Int64, in database: Database) throws -> [SetScore] {
        try Row.fetchAll(
            database,
            sql: """
                SELECT set_score.*, code, kernels FROM set_score LEFT JOIN engine ON engine.id = set_score.engine
                WHERE run = ? AND details IS NOT NULL ORDER BY variant, metric
                """, arguments: [run]
        ).map {
            SetScore(
                variantIndex: $0["variant"], metric: $0["metric"], count: $0["count"],
                referenceCount: $0["reference_count"], value: $0["value"],
                standardError: $0["standard_error"], biasCorrected: $0["bias_corrected"],
                details: $0["details"], engine: Self.engine($0))
        }
    }

    /// The details of a stored value of a set.
    package struct SetDetails: Sendable {
        package var json: String
        /// The name of the variant that it was computed for, which its warnings mention.
        package var variantID: String
    }

    /// Returns the details that any run has stored under this key, if the same program computed them with the same kernels.
    package func setDetails(key: String, metric: String, engine: EngineRecord?) throws -> SetDetails? {
        try fetch(
            """
            SELECT details, label FROM set_score JOIN engine ON engine.id = set_score.engine
            JOIN variant ON variant.run = set_score.run AND variant.position = set_score.variant
            WHERE metric = ? AND code = ? AND kernels = ? AND json_extract(details, '$.inputs') = ?
            LIMIT 1
            """, arguments: [metric, engine?.code, engine?.kernels, key]
        ) { SetDetails(json: $0["details"], variantID: $0["label"]) }.first
    }

    /// Whether a run has set values whose errors were estimated by an older method than `revision`, and by other code than
    /// `code`.
    package func hasUncalibratedSets(run: Int64, code: String?, revision: Int) throws -> Bool {
        try !fetch(
            """
            SELECT 1 FROM set_score LEFT JOIN engine ON engine.id = set_score.engine
            WHERE run = ? AND code IS NOT ? AND details IS NOT NULL AND coalesce(json_extract(details, '$.value.calibration'), 0) < ?
            """, arguments: [run, code, revision]
        ) { _ in true }.isEmpty
    }

    /// Metrics without a set value, with the reason, sorted by variant and metric.
    package func setFailures(run: Int64) throws -> [SetFailure] {
        try read { try Self.setFailures(run: run, in: $0) }
    }

    static func setFailures(run: Int64, in database: Database) throws -> [SetFailure] {
        try Row.fetchAll(
            database, sql: "SELECT * FROM set_failure WHERE run = ? ORDER BY variant, metric",
            arguments: [run]
        ).map {
            SetFailure(
                variantIndex: $0["variant"], metric: $0["metric"], isOmission: $0["is_omission"],
                cause: try Self.reason($0["reason"], parts: $0["parts"]) ?? "")
        }
    }

    /// Restores a reason from its parts, or from its text if the parts are missing or unknown.
    static func reason(_ text: String?, parts: String?) throws -> Reason? {
        try parts.flatMap { Reason(parts: try CanonicalJSON.value([String].self, $0)) }
            ?? text.map(Reason.other)
    }
}
