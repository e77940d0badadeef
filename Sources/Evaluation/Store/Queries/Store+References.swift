internal import Foundation
internal import GRDB

/// A reference video that a run has read.
package struct ReferenceRecord: Sendable, Hashable {
    package enum Status: String, Sendable {
        case used
        /// It can be read, but some metric cannot use it, for example because it is too short.
        case unsuitable
        case failed
    }

    /// The path in the form that `Store.recorded` gives it.
    package var path: String
    /// The hash, or nil if the file cannot be read.
    package var sha256: String?
    /// The position of the only variant that is compared with it; nil for all.
    package var variantIndex: Int?
    package var status: Status
    /// The reason why some metric does not use it. It is nil exactly if all do.
    package var reason: String?

    package init(path: String, sha256: String?, variantIndex: Int?, status: Status, reason: String?) {
        self.path = path
        self.sha256 = sha256
        self.variantIndex = variantIndex
        self.status = status
        self.reason = reason
    }
}

extension Store {
    /// Replaces the reference videos of a run.
    package func replaceReferences(of run: Int64, with records: [ReferenceRecord]) throws {
        guard try references(run: run) != records else { return }
        try write { database in
            try database.run("DELETE FROM run_reference WHERE run = ?", [run])
            for (position, record) in records.enumerated() {
                try database.insert(
                    into: "run_reference",
                    [
                        "run": run, "position": position, "variant": record.variantIndex, "path": record.path,
                        "sha256": record.sha256, "status": record.status.rawValue, "reason": record.reason,
                    ])
            }
        }
    }

    package func references(run: Int64) throws -> [ReferenceRecord] {
        try fetch("SELECT * FROM run_reference WHERE run = ? ORDER BY position", arguments: [run]) { row in
            ReferenceRecord(
                path: row["path"], sha256: row["sha256"], variantIndex: row["variant"],
                status: ReferenceRecord.Status(rawValue: row["status"]) ?? .failed, reason: row["reason"])
        }
    }
}
