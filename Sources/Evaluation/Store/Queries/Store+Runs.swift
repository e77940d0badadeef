internal import Foundation
internal import GRDB
internal import Synchronization

/// Registers runs, and reads them back with their samples and videos.
///
/// A *run* holds the results of one plan on one test set, which SQL calls a suite. An *experiment* is all that one command was
/// asked to evaluate, and has a run for each test set. A *column* is the text `metric version weights`, which identifies how a
/// metric was computed. A metric is *unavailable* if it cannot be computed at present, for example because its weights are
/// missing.
extension Store {
    /// Records a plan, its experiment and all videos that it needs, in one transaction.
    ///
    /// 1. Look for an earlier run of the same plan. It is not used if its metrics had other weights or settings, or if its
    ///    videos were since generated again with other bytes. Without such a run, a new one is inserted.
    /// 2. Record the experiment, which gets a copy of the run if the run belongs to an earlier experiment.
    /// 3. Unless the run is finished, write its samples, metrics, variants and videos anew. Videos and scores that exist
    ///    already are shared with other runs.
    ///
    /// - Returns: the id of the experiment's own run.
    /// - Throws: `StoreError.otherExperiment` if another process works on a different experiment.
    package func register(_ request: RunRequest) throws -> Int64 {
        let earlierRequest = recordedRequest.withLock { $0 }
        let earlierExperiment = startedExperiment.withLock { $0 }
        return try write { database in
            // The transaction may be tried again after a rollback. The recorder changes these two values, so they are reset too.
            recordedRequest.withLock { $0 = earlierRequest }
            startedExperiment.withLock { $0 = earlierExperiment }

            try Self.correctWeightLabels(for: request, in: database)
            try database.insert(or: .ignore, into: "location", ["folder": self.folder])
            let knownRun = try self.run(of: request, in: database)
            let source = try knownRun?.id ?? self.insertRun(request, in: database)
            let run = try ExperimentRecorder(self, database).record(source, of: request)
            if knownRun?.isFinished == true { return run }

            let previousColumns = try String.fetchAll(
                database,
                sql: "SELECT metric || ' ' || version || ' ' || weights FROM run_metric WHERE run = ?",
                arguments: [run])
            // A run that goes on sees its videos as they are now, and metrics may have become available.
            for table in ["run_video", "run_sample", "run_metric"] {
                try database.execute(sql: "DELETE FROM \(table) WHERE run = ?", arguments: [run])
            }
            try database.run(
                """
                UPDATE run SET state = 'running', finished = NULL, plan = ?, code_version = ?, machine = ?,
                    session = (SELECT max(session) + 1 FROM run)
                WHERE id = ?
                """, [request.plan, request.codeVersion, request.machine, run])
            for sample in request.samples { try Self.insert(sample, run: run, in: database) }
            for (position, metric) in request.metrics.enumerated() {
                try database.insert(into: "run_metric", Self.row(of: metric, at: position, in: run))
            }
            for (position, variant) in request.variants.enumerated() {
                try Self.insert(variant, at: position, of: request, run: run, in: database)
            }
            try Self.unlink(request.omittedVideos, from: run, in: database)
            try database.run(
                Schema.derivingSeeds(where: "video.id IN (SELECT video FROM run_video WHERE run = ?)"), [run])
            try Self.renewLinks(of: run, was: previousColumns, request.metrics, in: database)
            try Self.markRequested(run, in: database)
            return run
        }
    }

    private func insertRun(_ request: RunRequest, in database: Database) throws -> Int64 {
        try database.insert(
            into: "run",
            [
                "plan_hash": request.planHash, "plan": request.plan,
                "suite": try Self.identifier(request.testSet, in: database),
                "code_version": request.codeVersion, "machine": request.machine, "state": "running",
                "started": now(),
            ])
        return database.lastInsertedRowID
    }

    static func row(of metric: MetricInfo, at position: Int, in run: Int64) -> Database.Columns {
        [
            "run": run, "position": position, "metric": metric.id, "version": metric.version,
            "weights": metric.key, "provenance": metric.weights?.rawValue ?? "",
            "status": metric.unavailable == nil ? "available" : "unavailable",
            "reason": metric.unavailable.map { "\($0.reason) \($0.remedy)" },
            "is_set": metric.describesSets == true,
        ]
    }

    /// Makes a run the most recently requested one. Nothing is written if it is that already.
    static func markRequested(_ run: Int64, in database: Database) throws {
        try database.execute(
            sql: """
                UPDATE run SET requested = (SELECT max(requested) + 1 FROM run)
                WHERE id = :run AND EXISTS (SELECT 1 FROM run AS other WHERE other.id <> :run AND other.requested >= run.requested)
                """, arguments: ["run": run])
    }

    /// Ids of all runs; the one that was last requested comes first.
    package func runsByRequest() throws -> [Int64] {
        try fetch("SELECT id FROM run ORDER BY requested DESC, id DESC") { $0["id"] }
    }

    private static func identifier(_ testSet: TestSetRecord, in database: Database) throws -> Int64 {
        try database.identifier(
            in: "suite",
            [
                "hash": testSet.hash, "name": testSet.name, "version": testSet.version,
                "title": testSet.title,
                "frames": testSet.frames, "width": testSet.width, "height": testSet.height,
                "frames_per_second": testSet.framesPerSecond,
            ])
    }

    /// The ids of the samples of all runs.
    package func samples() throws -> [(id: String, imageHash: String?, prompt: String?)] {
        try fetch("SELECT name, image_sha256, prompt FROM sample ORDER BY id") {
            ($0["name"], $0["image_sha256"], $0["prompt"])
        }
    }

    private static func insert(_ sample: SampleRecord, run: Int64, in database: Database) throws {
        let row = try database.identifier(
            in: "sample",
            [
                "hash": sample.hash, "name": sample.id, "category": sample.category, "prompt": sample.prompt,
                "image_sha256": sample.imageHash, "video_sha256": sample.videoHash,
                "objects": try CanonicalJSON.text(sample.objects), "scene": sample.scene,
            ])
        try database.insert(
            or: .ignore, into: "run_sample", ["run": run, "position": sample.position, "sample": row])
    }

    /// Inserts a variant, and links it to a video for each sample and seed. Videos that do not exist yet are added as `planned`.
    private static func insert(
        _ variant: Variant, at position: Int, of request: RunRequest, run: Int64, in database: Database
    ) throws {
        let generator = try database.identifier(
            in: "generator",
            [
                "hash": try variant.generatorHash(arithmetic: request.arithmetic),
                "name": variant.generator?.id, "version": variant.generator?.version,
                "identity": try variant.identity(arithmetic: request.arithmetic),
                "provenance": variant.weights?.rawValue ?? "external",
            ])
        try database.insert(
            or: .ignore, into: "variant",
            ["run": run, "position": position, "label": variant.id, "generator": generator])
        try database.execute(
            sql: """
                INSERT OR IGNORE INTO video (sample, generator, seed, encoding, status)
                SELECT sample, :generator, seed.value, :encoding, 'planned'
                FROM run_sample JOIN json_each(:seeds) AS seed WHERE run = :run ORDER BY position, seed.key;

                INSERT OR IGNORE INTO run_video (run, variant, video)
                SELECT run, :system, video.id FROM run_sample JOIN video ON video.sample = run_sample.sample
                WHERE run = :run AND generator = :generator AND encoding = :encoding AND is_current
                    AND seed IN (SELECT value FROM json_each(:seeds))
                """,
            arguments: [
                "run": run, "system": position, "generator": generator, "encoding": request.encoding,
                // Imported videos may have no seeds, and are then stored with seed 0.
                "seeds": try CanonicalJSON.text(variant.storedSeeds),
            ])
    }

    private static func unlink(_ videos: Set<VideoAddress>, from run: Int64, in database: Database) throws {
        guard !videos.isEmpty else { return }
        try database.run(
            """
            DELETE FROM run_video WHERE run = ? AND (
                SELECT run_video.variant, sample.name, video.seed FROM video JOIN sample ON sample.id = video.sample
                WHERE video.id = run_video.video
            ) IN (
                SELECT json_extract(value, '$.variant'), json_extract(value, '$.sample'), json_extract(value, '$.seed')
                FROM json_each(?))
            """, [run, try CanonicalJSON.text(videos)])
    }

    private struct KnownRun {
        var id: Int64
        var isFinished: Bool
    }

    /// Finds the run, in any experiment, that a plan would continue or has finished.
    ///
    /// It must have the same plan and test set, and metrics that fit as the comments in the query say. A finished run is
    /// preferred, unless it is superseded, which means that its videos have since been generated again with other bytes.
    private func run(of request: RunRequest, in database: Database) throws -> KnownRun? {
        let unavailableMetrics = request.metrics.filter { $0.unavailable != nil }.map(\.id)
        let candidates = try Row.fetchAll(
            database,
            sql: """
                WITH computed AS (
                    SELECT run, metric, status, metric || ' ' || version || ' ' || weights AS name FROM run_metric)
                SELECT id, state FROM run
                WHERE plan_hash = :plan AND \(Schema.testSetOfRun) IS json_extract(:text, '$.reportFolder')
                AND json_extract(plan, '$.earlierColumns') IS NULL
                -- A finished run gets no further metrics.
                AND (state <> 'finished' OR NOT EXISTS (
                    SELECT value FROM json_each(:columns) EXCEPT SELECT name FROM computed WHERE computed.run = run.id))
                -- No run loses the rows of weights that are missing now, and none that has ended gets other weights.
                AND NOT EXISTS (
                    SELECT 1 FROM computed WHERE computed.run = run.id AND status = 'available' AND (
                        metric IN (SELECT value FROM json_each(:lacking))
                        OR state = 'partial' AND name NOT IN (SELECT value FROM json_each(:columns))))
                ORDER BY state = 'finished' DESC, requested DESC, id DESC
                """,
            arguments: [
                "plan": request.planHash, "text": request.plan,
                "columns": try CanonicalJSON.text(request.availableColumns),
                "lacking": try CanonicalJSON.text(unavailableMetrics),
            ])

        for candidate in candidates {
            let run = KnownRun(id: candidate["id"], isFinished: candidate["state"] == "finished")
            if run.isFinished, try isSuperseded(run: run.id) { continue }
            return run
        }
        return nil
    }

    /// The run that registering a plan would go on from, or find finished.
    package func run(of request: RunRequest) throws -> Int64? {
        try read { try self.run(of: request, in: $0)?.id }
    }

    /// Whether a run of the plan, with the same weights, has everything.
    package func hasFinished(_ request: RunRequest) throws -> Bool {
        try read { try self.run(of: request, in: $0)?.isFinished } == true
    }

    /// Changes the description of a run's machine, unless the run is finished. Several processes may do so at the same time.
    package func updateMachine(run: Int64, _ change: (String) throws -> String) throws {
        try write { database in
            let query = "SELECT machine FROM run WHERE id = ? AND state <> 'finished'"
            guard let machine = try String.fetchOne(database, sql: query, arguments: [run]) else { return }
            try database.run("UPDATE run SET machine = ? WHERE id = ?", [try change(machine), run])
        }
    }

    /// Records the state in which this process leaves the run, unless it was finished before.
    package func finish(run: Int64, state: RunRecord.State) throws {
        try write { database in
            try database.execute(
                sql: "UPDATE run SET state = ?, finished = ? WHERE id = ? AND state <> 'finished'",
                arguments: [state.rawValue, state == .running ? nil : self.now(), run])
        }
    }
}

extension Store {
    /// All runs, oldest first.
    package func runs() throws -> [RunRecord] {
        try markingAbandoned(fetch(Self.runQuery + " ORDER BY run.id", Self.run))
    }

    /// Marks runs as interrupted if they are recorded as running but no process uses the database. A killed process cannot
    /// record that.
    private func markingAbandoned(_ runs: [RunRecord]) -> [RunRecord] {
        let hasRunningRun = runs.contains { $0.state == .running }
        // Only a store that is open for writing has `claims`.
        let isReadOnly = claims == nil
        guard hasRunningRun, isReadOnly, !ClaimFile.isInUse(store: path) else { return runs }
        return runs.map { run in
            var run = run
            if run.state == .running { run.state = .interrupted }
            return run
        }
    }

    /// Returns the run with this id.
    /// - Throws: `StoreError.noSuchRun` with the ids of the existing runs.
    package func run(_ id: Int64) throws -> RunRecord {
        let found = try fetch(Self.runQuery + " WHERE run.id = ?", arguments: [id], Self.run)
        guard let found = markingAbandoned(found).first else {
            throw StoreError.noSuchRun(path: path, run: String(id), known: try runs().map(\.id))
        }
        return found
    }

    /// The variants of all runs that have a checkpoint of the user's. The one that was last requested comes first.
    package func variantsWithCheckpoints() throws -> [Variant] {
        try fetch(
            """
            SELECT entry.value AS variant FROM run, json_each(run.plan, '$.variants') AS entry
            WHERE instr(entry.value, '"checkpoint":') GROUP BY entry.value ORDER BY max(requested) DESC, min(entry.key)
            """
        ) { try CanonicalJSON.value(Variant.self, $0["variant"]) }
    }

    /// The samples of a run, in the test set's order.
    package func samples(run: Int64) throws -> [SampleRecord] {
        try fetch(
            """
            SELECT sample.*, run_sample.position FROM run_sample JOIN sample ON sample.id = run_sample.sample
            WHERE run_sample.run = ? ORDER BY run_sample.position
            """, arguments: [run]
        ) { row in
            let sample = Sample(
                id: row["name"], category: row["category"], prompt: row["prompt"],
                objects: try CanonicalJSON.value([String].self, row["objects"]), scene: row["scene"])
            return SampleRecord(
                position: row["position"], sample: sample, hash: row["hash"],
                imageHash: row["image_sha256"], videoHash: row["video_sha256"])
        }
    }

    /// All videos of a run, sorted by variant, sample and seed.
    package func videos(run: Int64) throws -> [RunVideo] {
        try fetch(
            """
            SELECT run_video.*, sample.name, video.*
            FROM run_video
            JOIN video ON video.id = run_video.video
            JOIN sample ON sample.id = video.sample
            JOIN run_sample ON run_sample.run = run_video.run AND run_sample.sample = sample.id
            WHERE run_video.run = ?
            ORDER BY run_video.variant, run_sample.position, video.seed
            """, arguments: [run]
        ) { row in
            var video = try Self.video(row)
            video.inputs = try Self.inputs(row)
            return video
        }
    }

    /// The videos of a plan that the store has, whichever run made them.
    package func videos(of request: RunRequest) throws -> [RunVideo] {
        let samples = Set(request.samples.map(\.hash))
        return try request.variants.enumerated().flatMap { position, variant in
            let seeds = Set(variant.storedSeeds)
            return try fetch(
                """
                SELECT ? AS variant, sample.name, sample.hash, video.*
                FROM generator
                JOIN video ON video.generator = generator.id
                JOIN sample ON sample.id = video.sample
                WHERE generator.hash = ? AND video.encoding = ? AND video.is_current
                """,
                arguments: [
                    position, try variant.generatorHash(arithmetic: request.arithmetic), request.encoding,
                ]
            ) { row in (sample: row["hash"] as String, video: try Self.video(row)) }
            .filter { samples.contains($0.sample) && seeds.contains($0.video.seed) }.map(\.video)
            .filter { !request.omittedVideos.contains(VideoAddress($0)) }
        }
    }
}

extension Store {
    private static let runQuery = """
        SELECT run.id, plan_hash, plan, code_version, machine, state, started,
            finished, suite.name AS suite_name, suite.version AS suite_version, suite.hash AS suite_hash,
            suite.title, suite.frames, suite.width, suite.height, suite.frames_per_second
        FROM run JOIN suite ON suite.id = run.suite
        """

    private static func run(_ row: Row) -> RunRecord {
        RunRecord(
            id: row["id"], planHash: row["plan_hash"], plan: row["plan"],
            testSet: TestSetRecord(
                name: row["suite_name"], version: row["suite_version"], hash: row["suite_hash"],
                title: row["title"], frames: row["frames"], width: row["width"], height: row["height"],
                framesPerSecond: row["frames_per_second"]),
            codeVersion: row["code_version"], machine: row["machine"],
            state: RunRecord.State(rawValue: row["state"]) ?? .interrupted, started: row["started"],
            finished: row["finished"])
    }

    private static func video(_ row: Row) throws -> RunVideo {
        RunVideo(
            id: row["id"], variantIndex: row["variant"], sample: row["name"], seed: row["seed"],
            status: RunVideo.Status(rawValue: row["status"]) ?? .planned,
            cause: try reason(row["reason"], parts: row["reason_parts"]),
            file: try file(row), isAbsent: row["is_absent"])
    }

    static func file(_ row: Row) throws -> VideoFile? {
        guard let path: String = row["path"] else { return nil }
        let notes: String = row["notes"]
        return VideoFile(
            sha256: row["sha256"], path: path, frames: row["frames"], width: row["width"],
            height: row["height"], framesPerSecond: row["frames_per_second"],
            traits: notes == "[]" ? [] : try CanonicalJSON.value([FileTrait].self, notes))
    }
}

extension Variant {
    /// SQLite's integers are signed, so seeds from 2^63 on are stored as negative numbers with the same bits.
    fileprivate var storedSeeds: [Int] { (seeds.isEmpty ? [0] : seeds).map { Int(truncatingIfNeeded: $0) } }
}
