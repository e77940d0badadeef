internal import Foundation
internal import GRDB
internal import Synchronization
package import Hashing

/// Stores and reads network features, the traits of files, and cached file hashes.
extension Store {

    /// Stores features that do not belong to a video of a run, such as those of reference videos.
    ///
    /// - Parameter traits: properties of files that affect scores, such as a variable frame rate, by SHA-256.
    package func keep(
        _ features: [FeatureRecord], extractors: [ExtractorRecord], traits: [String: [FileTrait]] = [:]
    ) throws {
        try write { database in
            try Self.insert(features, extractors, in: database)
            for (content, traits) in traits where !traits.isEmpty {
                try database.insert(
                    or: .replace, into: "file_note",
                    ["content_sha256": content, "notes": try CanonicalJSON.text(traits)])
            }
        }
    }

    /// Properties of a file that affect its scores, such as a variable frame rate.
    ///
    /// - Parameter content: SHA-256 of the file.
    package func traits(content: String) throws -> [FileTrait] {
        try fetch(
            """
            SELECT notes FROM file_note WHERE content_sha256 = :content
            UNION ALL SELECT notes FROM video WHERE sha256 = :content LIMIT 1
            """, arguments: ["content": content]
        ) { try CanonicalJSON.value([FileTrait].self, $0["notes"]) }.first ?? []
    }

    /// The traits that were stored under names with this prefix, by the rest of the name.
    package func traits(withPrefix prefix: String) throws -> [String: [FileTrait]] {
        let rows = try fetch(
            "SELECT content_sha256, notes FROM file_note WHERE content_sha256 GLOB ?",
            arguments: [prefix + "*"]
        ) { row -> (String, [FileTrait]) in
            let name: String = row["content_sha256"]
            return (
                String(name.dropFirst(prefix.count)), try CanonicalJSON.value([FileTrait].self, row["notes"])
            )
        }
        return Dictionary(uniqueKeysWithValues: rows)
    }

    /// Returns the addresses of the frame features that the database has for some videos and extractors.
    package func features(of contents: [String], by extractors: [ExtractorRecord]) throws -> Set<
        FeatureRecord.Address
    > {
        Set(
            try fetch(
                """
                SELECT hash, preprocessing, content_sha256 FROM extractor JOIN feature ON feature.extractor = extractor.id
                WHERE hash IN (SELECT value FROM json_each(?)) AND kind = 'frames'
                    AND content_sha256 IN (SELECT value FROM json_each(?))
                """,
                arguments: [try CanonicalJSON.text(extractors.map(\.hash)), try CanonicalJSON.text(contents)]
            ) { FeatureRecord.Address(extractor: $0[0], preprocessing: $0[1], kind: .frames, content: $0[2]) }
        )
    }

    /// Number of stored features, and the total size of their elements in bytes.
    package func featureTotals() throws -> (count: Int, bytes: Int) {
        try fetch("SELECT count(*) AS n, coalesce(sum(length(elements)), 0) AS bytes FROM feature") {
            (count: $0["n"] as Int, bytes: $0["bytes"] as Int)
        }[0]
    }

    /// File digests in the store at `path`, which need not be open. Empty if there is no store of the current version.
    package static func digests(at path: String) -> [FileStamp: String] {
        guard let queue = try? StoreFile(path, busySeconds: 1).openForReuse() else { return [:] }
        defer { try? queue.close() }
        let found = try? queue.read { database in
            try Row.fetchCursor(database, sql: "SELECT * FROM digest").reduce(into: [FileStamp: String]()) {
                $0[FileStamp(path: $1["path"], text: $1["stamp"])] = $1["sha256"] as String
            }
        }
        return found ?? [:]
    }

    /// Stores file digests for later processes.
    package func keep(_ digests: [FileStamp: String]) throws {
        guard !digests.isEmpty else { return }
        try write { database in
            for (stamp, digest) in digests {
                try database.insert(
                    or: .replace, into: "digest",
                    ["path": stamp.path, "stamp": stamp.text, "sha256": digest])
            }
        }
    }
}

extension Store {
    /// Returns the cached result of a distribution metric on a subset of the videos, as JSON. If the table `set_subset` does
    /// not have the key, the result is computed, and stored unless the database is read-only.
    package func setSubset(key: String, otherwise compute: () throws -> String) throws -> String {
        let known: [String] = try fetch("SELECT result FROM set_subset WHERE key = ?", arguments: [key]) {
            $0[0]
        }
        let result = try known.first ?? compute()
        let isWritable = claims != nil
        if known.isEmpty, isWritable {
            try write { try $0.insert(or: .ignore, into: "set_subset", ["key": key, "result": result]) }
        }
        usedSubsets.results.withLock { $0[key] = result }
        return result
    }
}
