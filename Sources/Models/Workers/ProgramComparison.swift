import Files
import Foundation
import Hashing
import Records

/// Compares the files of stored records with those on disk.
///
/// A *record* (`ProgramRecord`) lists the files, with their hashes, that a custom model or metric has used for its stored
/// results. These results stay valid if each file is unchanged, or has had only *harmless edits*: edits of which the user has
/// said, with `--keep-videos`, that they change no result. They also stay valid if a file that the program cannot run without
/// was deleted, such as a checkpoint that was removed to free space.
struct ProgramComparison {
    let tree: SourceTree
    var edits: Set<HarmlessEdit>

    /// One file of a record.
    struct Entry {
        /// The hashes that results were made with.
        var versions: Set<String>
        var present: SourceFile
        /// Whether the file is gone, and the program is not known to run without it. Such a deletion does not make it a
        /// different model.
        var isMissing: Bool

        var isUnchanged: Bool { versions.contains(present.sha256) }
    }

    /// Pairs each file of a record with its present state. Shards may have loaded one module from two places, so a name can
    /// have two entries.
    func entries(of record: ProgramRecord) -> [Entry] {
        let groups = (record.inputs + absentFiles(in: record)).grouped(by: \.name)
        let entries = groups.flatMap { versions in
            let hashes = Set(versions.map(\.sha256))
            return versions.map(tree.present).uniqued().map { present in
                let isGone = present.isAbsent && !hashes.contains(SourceFile.absent)
                if isGone, present.isRemote, tree.remote.areAccepted(by: record), let hash = hashes.min() {
                    return Entry(versions: hashes, present: present.with(sha256: hash), isMissing: false)
                }
                // A copy of a project that lacks the original's file has not lost it.
                let isDeleted = isGone && !versions.contains { OptionFiles.isRegular($0.fullPath) }
                return Entry(
                    versions: hashes, present: present,
                    isMissing: isDeleted && cannotRunWithout(present, record))
            }
        }
        return entries.sorted { $0.present.path < $1.present.path }
    }

    /// Whether the program is assumed to fail without a deleted file. If it could run, it might give other results, so the
    /// deletion would count as a change.
    private func cannotRunWithout(_ file: SourceFile, _ record: ProgramRecord) -> Bool {
        if let option = file.option {
            guard record.values(ofOption: option).allSatisfy(tree.isAtSamePlace) else { return false }
            if tree.options.paths[option] == nil {
                return !record.has(.optional, about: FileRole.option.name(option))
            }
            if !tree.seesReads { return false }
        }
        return !file.isCode && !file.isRemote && !record.has(.optional, about: file.name)
            && !hasSuccessor(file, record)
    }

    /// Whether a program that has found a deleted file by listing its folder may now find another one there.
    private func hasSuccessor(_ file: SourceFile, _ record: ProgramRecord) -> Bool {
        guard record.has(.listed, about: file.name) else { return false }
        let folder = file.fullPath.parentFolder
        FileDigests.current.see(folder)
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
        let knownFiles = record.inputs.map(\.fullPath.fileName)
        let ending = (file.fullPath as NSString).pathExtension
        return names.contains { ($0 as NSString).pathExtension == ending && !knownFiles.contains($0) }
    }

    /// Whether a record from another results folder belongs to this model. The user has not said so, so it must have the same
    /// paths, and every file must be present with its hash.
    func confirms(neighbour record: ProgramRecord) -> Bool {
        tree.placement(of: record) == .same && changes(since: record).isEmpty
            && !entries(of: record).contains(where: \.isMissing)
    }

    /// The files that the program is known to read now and the record lacks, as the record would have them.
    func absentFiles(in record: ProgramRecord) -> [SourceFile] {
        var knownFiles = record.script == nil ? [] : tree.listed
        // Nothing tells which value a declared variable had if the record lacks it.
        if record.has(.variablesSeen) { knownFiles += tree.variables.entries(read: []) }
        if !tree.remote.areAccepted(by: record) { knownFiles += tree.remote.files ?? [] }
        let names = Set(record.files.map(\.name))
        let unrecordedFiles = knownFiles.filter { file in
            let isOfEarlierVersion = file.option.map { !names.contains(FileRole.option.name($0)) } ?? false
            return !names.contains(file.name) && !isOfEarlierVersion
                && !record.has(.written, about: file.name)
        }
        return unrecordedFiles.map { $0.with(sha256: SourceFile.absent) }
    }

    /// The files that have had an edit which is not known to be harmless.
    func changes(since record: ProgramRecord) -> [Entry] {
        let changed = entries(of: record).filter { entry in
            let hashes = entry.isMissing ? entry.versions : entry.versions.union([entry.present.sha256])
            return !areEquivalent(hashes, of: entry.present.name)
        }
        return changed.uniqued(by: \.present.name)
    }

    /// Returns `changes(since:)` without the files that differ between the variants of a script.
    func sharedChanges(since record: ProgramRecord) -> [Entry] {
        var shared = record
        shared.files = record.files.filter(\.isShared)
        return changes(since: shared).filter(\.present.isShared)
    }

    /// Returns the record whose results the present files can continue. One that has seen exactly these files is preferred.
    ///
    /// - Parameter records: the latest first.
    func match(among records: [ProgramRecord]) -> ProgramRecord? {
        let unchangedRecords = records.filter { changes(since: $0).isEmpty }
        return unchangedRecords.first { entries(of: $0).allSatisfy(\.isUnchanged) } ?? unchangedRecords.first
    }

    /// Returns the record that the present files were most likely edited from.
    ///
    /// This is normally the latest record. But if that differs in `a.py` and `b.py`, and an older one only in `a.py`, the
    /// user has probably gone back to the older branch, so the older record is returned.
    func origin(among records: [ProgramRecord], by changes: (ProgramRecord) -> [Entry]) -> ProgramRecord? {
        let changedNames = records.map { Set(changes($0).map(\.present.name)) }
        let closest = zip(records, changedNames).first { _, names in
            !changedNames.contains { otherNames in otherNames.isStrictSubset(of: names) }
        }
        return closest?.0
    }

    /// Whether two records have the same files, as far as both have read them.
    func agree(_ one: ProgramRecord, _ other: ProgramRecord) -> Bool {
        (one.inputs + other.inputs).grouped(by: \.name).allSatisfy { versions in
            areEquivalent(Set(versions.map(\.sha256)), of: versions[0].name)
        }
    }

    /// Declares that all versions of a file give the same results as the present one.
    mutating func declareHarmless(_ entry: Entry) {
        // A deleted file has no present version, so one of its earlier versions stands in for it.
        let presentVersion = entry.isMissing ? entry.versions.min() : entry.present.sha256
        guard let after = presentVersion else { return }
        for before in entry.versions where before != after {
            edits.insert(HarmlessEdit(name: entry.present.name, before: before, after: after))
        }
    }

    /// Whether chains of harmless edits, forwards or backwards, connect all these versions of a file.
    private func areEquivalent(_ hashes: Set<String>, of name: String) -> Bool {
        guard hashes.count > 1 else { return true }
        let steps = edits.filter { $0.name == name }
        var reached = Set(hashes.prefix(1))
        while let step = steps.first(where: { reached.contains($0.before) != reached.contains($0.after) }) {
            reached.formUnion([step.before, step.after])
        }
        return reached.isSuperset(of: hashes)
    }
}
