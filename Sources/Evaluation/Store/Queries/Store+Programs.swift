internal import Files
internal import Foundation
internal import GRDB

// Stores and reads the source files and packages behind the results of custom models and metrics.
extension Store {
    package func programs() throws -> [ProgramRecord] { try programs(where: "true", []) }

    /// Returns the record of a program, or nil if it has no results here, or only those of earlier versions.
    ///
    /// - Parameter key: `ProgramRecord.key`
    package func program(_ key: String) throws -> ProgramRecord? {
        try programs(where: "key = ?", [key]).first
    }

    private func programs(where condition: String, _ arguments: StatementArguments) throws -> [ProgramRecord]
    {
        try read { _ in
            let rows = try fetch("SELECT * FROM program WHERE \(condition) ORDER BY id", arguments: arguments)
            {
                $0.copy()
            }
            let formerFolders = try fetch(
                "SELECT folder FROM location WHERE folder <> ?", arguments: [folder]
            ) {
                $0[0] as String
            }
            return try rows.map { row in
                var record = ProgramRecord(
                    settings: try CanonicalJSON.value([String: String].self, row["settings"]),
                    revision: row["revision"], script: row["script"])
                if let script = record.script {
                    record.movedScripts = Set(
                        formerFolders.compactMap { RelativePath.moved(script, with: $0, to: folder) })
                }
                record.floatRange = (row["float_range"] as String?).flatMap(FloatRange.init)
                record.hasEnded = row["has_ended"]
                record.used = row["used"]
                record.files = try files(ofProgram: row["id"])
                return record
            }
        }
    }

    private func files(ofProgram program: Int64) throws -> Set<SourceFile> {
        let files = try fetch("SELECT * FROM program_file WHERE program = ?", arguments: [program]) {
            SourceFile(name: $0["name"], path: $0["path"], fullPath: $0["full_path"], sha256: $0["sha256"])
        }
        return Set(files)
    }

    /// Adds to what is known of a program. Nothing is written if nothing is new.
    ///
    /// - Parameter packages: versions by name.
    package func save(_ record: ProgramRecord, packages: [String: String]) throws {
        try write { database in
            let key = record.key
            let known = try program(key)
            var united = record
            if let known { united.add(known) }
            let program = try database.identifier(
                in: "program",
                [
                    "key": key, "settings": try CanonicalJSON.text(record.settings),
                    "revision": record.revision,
                ])
            try database.run(
                """
                UPDATE program SET (script, float_range, has_ended, used) = (:script, :range, :ended, :used)
                WHERE id = :id AND (script, float_range, has_ended, used) IS NOT (:script, :range, :ended, :used)
                """,
                [
                    "id": program, "script": united.script, "range": united.floatRange?.rawValue,
                    "ended": united.hasEnded, "used": united.used,
                ])
            for file in record.files.subtracting(known?.files ?? []) {
                try database.insert(
                    or: .replace, into: "program_file",
                    [
                        "program": program, "name": file.name, "sha256": file.sha256, "path": file.path,
                        "full_path": file.fullPath,
                    ])
            }
            for (name, version) in packages {
                try database.insert(
                    or: .ignore, into: "program_package",
                    ["program": program, "name": name, "version": version, "first_used": self.now()])
            }
        }
    }

    /// The finished videos of a custom model's variant, for every negative prompt. The generator in their keys is the same for
    /// all records, so that the videos of two can be paired.
    package func videos(of record: ProgramRecord) throws -> [GenerationKey: VideoFile] {
        let generators = try fetch(
            """
            SELECT hash, json_extract(identity, '$.generator.settings') AS settings FROM generator
            WHERE json_extract(identity, '$.generator.settings.program') = ?
            """, arguments: [record.revision]
        ) { $0.copy() }
        var found: [GenerationKey: VideoFile] = [:]
        for generator in generators {
            var settings = try CanonicalJSON.value([String: String].self, generator["settings"])
            let negativePrompt = settings[GeneratorIdentity.negativePromptKey] ?? ""
            for key in ["program", GeneratorIdentity.negativePromptKey] {
                settings[key] = record.settings[key]
            }
            guard settings == record.settings else { continue }
            for (var key, files) in try videos(generatedBy: generator["hash"]) {
                key.generator = negativePrompt
                found[key] = files.first?.file
            }
        }
        return found
    }

    /// Stores a run and its videos under other keys of the same custom models. Only for the copy of a shard that is merged.
    ///
    /// - Parameters:
    ///   - variants: the run's variants with their new identities.
    ///   - programs: the new records, by the former keys.
    package func rekey(
        run: Int64, plan: String, planHash: String, variants: [Variant], arithmetic: String,
        programs: [String: ProgramRecord]
    ) throws {
        try write { database in
            try database.run("UPDATE run SET plan = ?, plan_hash = ? WHERE id = ?", [plan, planHash, run])
            for variant in variants {
                let hash = try variant.generatorHash(arithmetic: arithmetic)
                let generator = try database.number(
                    "SELECT generator FROM variant WHERE run = ? AND label = ?", [run, variant.id])
                // A trial in the shard's folder may have the new key already.
                try database.run(
                    "UPDATE generator SET hash = hash || ' trial' WHERE hash = ? AND id <> ?",
                    [hash, generator])
                try database.run(
                    "UPDATE generator SET hash = ?, identity = ? WHERE id = ?",
                    [hash, try variant.identity(arithmetic: arithmetic), generator])
            }
            for (key, record) in programs {
                try database.run(
                    "UPDATE OR IGNORE program SET key = ?, settings = ?, revision = ? WHERE key = ?",
                    [record.key, try CanonicalJSON.text(record.settings), record.revision, key])
            }
        }
    }

    /// Records that a run with this program has come to its end.
    package func endRun(ofProgram key: String) throws {
        try write { try $0.run("UPDATE program SET has_ended = 1 WHERE key = ? AND NOT has_ended", [key]) }
    }

    package func harmlessEdits() throws -> [HarmlessEdit] {
        try fetch("SELECT * FROM harmless_edit") {
            HarmlessEdit(name: $0["name"], before: $0["old_sha256"], after: $0["new_sha256"])
        }
    }

    package func save(_ edits: Set<HarmlessEdit>) throws {
        guard !edits.isEmpty else { return }
        try write { database in
            for edit in edits {
                try database.insert(
                    or: .ignore, into: "harmless_edit",
                    ["name": edit.name, "old_sha256": edit.before, "new_sha256": edit.after])
            }
        }
    }

    /// A version of a package that a custom model or metric has imported.
    package struct LoadedPackage: Sendable, Hashable {
        /// The id of the variant or metric.
        package var user: String
        package var name: String
        package var version: String
    }

    package func packages(run: Int64) throws -> [LoadedPackage] {
        try fetch(
            "SELECT * FROM (\(Schema.packagesOfRuns)) WHERE run = ? ORDER BY package, version",
            arguments: [run]
        ) {
            LoadedPackage(user: $0["used_by"], name: $0["package"], version: $0["version"])
        }
    }

    /// Whether a metric has failed on a video in an earlier command.
    package func hasFailed(_ metric: MetricInfo, video: Int64) throws -> Bool {
        try read { database in
            try database.number(
                "SELECT 1 FROM score WHERE video = ? AND metric = ? AND weights = ? AND status = 'failed'",
                [video, metric.id, metric.key]) != nil
        }
    }
}
