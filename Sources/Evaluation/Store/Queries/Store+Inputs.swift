internal import Foundation
internal import GRDB

// Records the inputs of each video of a run, and finds generated videos that can be reused.
extension Store {
    /// Records the inputs that metrics read with a video of a run.
    package func record(_ inputs: RecordedInputs, of video: RunVideo, run: Int64) throws {
        let values = inputs.values
        try write { database in
            try database.run(
                """
                UPDATE run_video SET has_inputs = 1, prompt = ?, image_sha256 = ?, objects = ?, scene = ?, movement = ?,
                    clip = ?, image_path = ?, clip_path = ?, source = ?
                WHERE run = ? AND variant = ? AND video = ?
                """,
                [
                    values.prompt, values.image,
                    try values.storedLabels,
                    values.scene, values.movement?.rawValue, values.clip, inputs.imagePath, inputs.clipPath,
                    inputs.sourcePath, run,
                    video.variantIndex, video.id,
                ])
        }
    }

    /// Reads the inputs from a row with the columns of `run_video`.
    static func inputs(_ row: Row) throws -> RecordedInputs? {
        guard row["has_inputs"] else { return nil }
        var values = VideoInputs()
        values.prompt = row["prompt"]
        values.image = row["image_sha256"]
        try values.read(storedLabels: row["objects"])
        values.scene = row["scene"]
        values.movement = (row["movement"] as String?).flatMap(CameraMovement.init(rawValue:))
        values.clip = row["clip"]
        var inputs = RecordedInputs(values, imagePath: row["image_path"], clipPath: row["clip_path"])
        inputs.sourcePath = row["source"]
        return inputs
    }

    /// A finished video and its row.
    package struct GeneratedFile: Sendable {
        package var video: Int64
        package var file: VideoFile

        package init(video: Int64, file: VideoFile) {
            self.video = video
            self.file = file
        }
    }

    /// The finished videos of a generator by their keys, the newest first. Their files may be gone.
    ///
    /// - Parameter generator: its hash.
    package func videos(generatedBy generator: String) throws -> [GenerationKey: [GeneratedFile]] {
        try videos(where: "generator.hash = ?", [generator])
    }

    /// The hashes of the input images of all samples; nil if there are more than `limit`.
    package func inputImages(atMost limit: Int) throws -> Set<String?>? {
        let images = try fetch("SELECT DISTINCT image_sha256 FROM sample LIMIT ?", arguments: [limit + 1]) {
            $0[0] as String?
        }
        return images.count > limit ? nil : Set(images)
    }

    /// The finished videos of some generators that no later version has replaced.
    ///
    /// - Parameter images: hashes of input images. Videos of other images are left out.
    package func currentVideos(generatedBy generators: [String], fromImages images: [String]) throws
        -> [GenerationKey: GeneratedFile]
    {
        let condition = """
            video.is_current AND generator.hash IN (SELECT value FROM json_each(?))
            AND (sample.image_sha256 IS NULL OR sample.image_sha256 IN (SELECT value FROM json_each(?)))
            """
        let arguments: StatementArguments = [
            try CanonicalJSON.text(generators), try CanonicalJSON.text(images),
        ]
        return try videos(where: condition, arguments).compactMapValues(\.first)
    }

    private func videos(where condition: String, _ arguments: StatementArguments) throws -> [GenerationKey:
        [GeneratedFile]]
    {
        var found: [GenerationKey: [GeneratedFile]] = [:]
        _ = try fetch(
            """
            SELECT generator.hash AS generator_hash, sample.name, sample.prompt, sample.image_sha256, video.* FROM generator
            JOIN video ON video.generator = generator.id JOIN sample ON sample.id = video.sample
            WHERE \(condition) AND video.status = 'finished' ORDER BY video.id DESC
            """, arguments: arguments
        ) { row in
            guard let file = try Self.file(row) else { return }
            let sample = SampleRecord(
                position: 0, sample: Sample(id: row["name"], category: "", prompt: row["prompt"]), hash: "",
                imageHash: row["image_sha256"])
            let key = GenerationKey(
                generator: row["generator_hash"], sample: sample, seed: row["seed"], encoding: row["encoding"]
            )
            found[key, default: []].append(GeneratedFile(video: row["id"], file: file))
        }
        return found
    }

    /// Gives a video row the file that was generated for another row with the same key, with its cost and origin.
    package func reuse(_ generated: GeneratedFile, for video: Int64, run: Int64) throws {
        try write { database in
            let known = try String.fetchOne(
                database, sql: "SELECT sha256 FROM video WHERE id = ?", arguments: [video])
            guard known != generated.file.sha256 else {
                return try move(video: video, to: generated.file.path)
            }
            let row = try Self.renew(video, for: run, in: database)
            try Self.update(row, file: generated.file, Origin(), in: database)
            try database.run(
                "UPDATE video SET engine = (SELECT engine FROM video WHERE id = ?) WHERE id = ?",
                [generated.video, row])
            try database.run(
                """
                INSERT OR REPLACE INTO timing (video, stage, seconds, peak_memory, flops, profiled_flops, repetitions,
                    operations, session)
                SELECT ?, stage, seconds, peak_memory, flops, profiled_flops, repetitions, operations, session
                FROM timing WHERE video = ? AND stage GLOB 'generate*'
                """, [row, generated.video])
        }
    }

    /// A video file that was renamed, because a different file already had its name.
    package struct RenamedFile: Sendable {
        package var sha256: String
        /// The old and the new path, both relative to the database's folder.
        package var path: String
        package var newPath: String

        package init(sha256: String, path: String, newPath: String) {
            self.sha256 = sha256
            self.path = path
            self.newPath = newPath
        }
    }

    package func record(_ renamed: [RenamedFile]) throws {
        guard !renamed.isEmpty else { return }
        try write { database in
            for file in renamed {
                try database.run(
                    "UPDATE video SET path = ? WHERE sha256 = ? AND path = ?",
                    [file.newPath, file.sha256, file.path])
            }
        }
    }

    /// Records that the same file is now at another path.
    package func move(video: Int64, to path: String) throws {
        try write { try $0.run("UPDATE video SET path = ? WHERE id = ?", [path, video]) }
    }
}
