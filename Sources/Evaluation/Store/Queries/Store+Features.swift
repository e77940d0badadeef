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

/// Features of one video, image or prompt.
package struct FeatureRecord: Sendable, Hashable {
    /// What the features describe.
    package enum Kind: String, Sendable, Codable { case frames, firstFrame = "first_frame", prompt }

    /// Identifies a feature. The same address always has the same values.
    package struct Address: Sendable, Hashable {
        /// Hash of the extractor, including its weights.
        package var extractor: String
        /// Id of the preprocessing.
        package var preprocessing: String
        package var kind: Kind
        /// SHA-256 of the video file, the image or the prompt's UTF-8 bytes.
        package var content: String

        package init(extractor: String, preprocessing: String, kind: Kind, content: String) {
            (self.extractor, self.preprocessing) = (extractor, preprocessing)
            (self.kind, self.content) = (kind, content)
        }
    }

    package var address: Address
    /// `rows * columns` elements in row-major order.
    package var elements: [Float]
    package var rows: Int
    package var columns: Int
    /// The program version and kernels that computed it; nil if unknown.
    package var engine: EngineRecord?

    package init(
        address: Address, elements: [Float], rows: Int, columns: Int, engine: EngineRecord? = nil
    ) {
        self.engine = engine
        precondition(elements.count == rows * columns, "\(elements.count) elements for \(rows)x\(columns)")
        (self.address, self.elements, self.rows, self.columns) = (address, elements, rows, columns)
    }
}

/// A network, with its weights and all settings that affect its features.
package struct ExtractorRecord: Sendable, Hashable, Codable {
    /// SHA-256 over name, version, weights and arithmetic.
    package var hash: String
    package var name: String
    package var version: Int
    package var weightsName: String
    /// SHA-256 of the weights.
    package var weightsHash: String
    /// Origin of the weights.
    package var provenance: String
    /// Precision of the matrix products, and other settings that change the last digits.
    package var arithmetic: String

    private enum CodingKeys: String, CodingKey {
        case hash, name, version, weightsName, weightsHash, provenance, arithmetic
    }

    package init(
        hash: String, name: String, version: Int, weightsName: String, weightsHash: String,
        provenance: String, arithmetic: String
    ) {
        (self.hash, self.name, self.version, self.weightsName) = (hash, name, version, weightsName)
        (self.weightsHash, self.provenance, self.arithmetic) = (weightsHash, provenance, arithmetic)
    }
}

extension Store {
    /// The JSON under a key of `set_subset`. If there is none, it is computed, and kept unless the store is only read.
    package func setSubset(key: String, otherwise compute: () throws -> String) throws -> String {
        let known: [String] = try fetch("SELECT result FROM set_subset WHERE key = ?", arguments: [key]) {
            $0[0]
        }
        let result = try known.first ?? compute()
        if known.isEmpty, claims != nil {
            try write { try $0.insert(or: .ignore, into: "set_subset", ["key": key, "result": result]) }
        }
        usedSubsets.results.withLock { $0[key] = result }
        return result
    }
}
