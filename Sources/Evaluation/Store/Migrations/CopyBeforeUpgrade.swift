internal import Files
internal import Foundation
internal import GRDB
internal import Hashing

/// The copy of a store in its earlier format, which is kept until this version has finished a run.
struct CopyBeforeUpgrade {
    let path: String
    /// A hidden file with the hash of the copy. Without it, a file of this name is the user's.
    private let record: String

    init(of store: String) {
        path = (store.hasSuffix(".sqlite") ? String(store.dropLast(7)) : store) + "-before-upgrade.sqlite"
        record = URL(fileURLWithPath: path).deletingLastPathComponent().path + "/.\(path.fileName).sha256"
    }

    var exists: Bool { PathKind(at: path) != nil && PathKind(at: record) != nil }

    /// Makes the copy unless a file exists at its path. Another process may have made it before it began to change the
    /// database.
    func make(from store: DatabaseQueue) throws {
        guard PathKind(at: path) == nil else { return }
        do {
            let copy = try PartialFile(for: path)
            try store.writeWithoutTransaction { try $0.execute(sql: "VACUUM INTO ?", arguments: [copy.path]) }
            try copy.commit(isDurable: true, replacing: false)
            try PartialFile.write(Data(SHA256.hex(ofFile: path).utf8), to: record)
        } catch let failure as PartialFile.Failure where failure.number != EEXIST {
            throw StoreError.notWritable(path: path, found: failure.reason)
        } catch is PartialFile.Failure {}
    }

    /// Deletes the copy, unless somebody has changed it since.
    func discard() {
        guard let written = try? String(contentsOfFile: record, encoding: .utf8) else { return }
        if (try? SHA256.hex(ofFile: path)) == written { unlink(path) }
        unlink(record)
    }
}

extension Store {
    /// The copy of a store that an earlier version left; nil where there is none, or none any more.
    package var copyBeforeUpgrade: String? {
        let copy = CopyBeforeUpgrade(of: path)
        return copy.exists ? copy.path : nil
    }

    /// The note that this version has upgraded the database. It is nil if there was no upgrade, or if a run has finished since.
    package var upgradeNote: Note? {
        copyBeforeUpgrade.map {
            .routine(
                "\(path) was upgraded from an earlier version; the old file is kept as \($0) until a run has finished"
            )
        }
    }

    /// Deletes the copy from before the upgrade. It is called when this version has finished a run with the database.
    package func discardCopyBeforeUpgrade() { CopyBeforeUpgrade(of: path).discard() }
}
