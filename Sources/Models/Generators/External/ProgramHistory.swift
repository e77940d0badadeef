import Files
import Foundation
import Records
import Synchronization

/// Decides which stored results the present code of a custom model or metric has made.
///
/// A record applies if every file in it is unchanged, or has had only harmless edits. Otherwise the code gets a new revision,
/// and with it other keys.
package final class ProgramHistory: Sendable {
    /// What decides a program's results, apart from its code.
    package struct Settings: Sendable {
        package var values: [String: String]
        /// Those that are options at their defaults. A harmless edit may have added them.
        package var defaults: Set<String> = []
        /// What earlier versions recorded in place of `values`.
        package var former: [[String: String]] = []
        package var floatRange: FloatRange?

        package init(_ values: [String: String]) { self.values = values }
    }

    /// The latest first.
    private let records: [ProgramRecord]
    private let edits: Mutex<Set<HarmlessEdit>>
    private let declaresEdits: Bool
    private let now = Date().timeIntervalSince1970

    /// - Parameters:
    ///   - records: of all databases whose results may be mixed.
    ///   - declaresEdits: whether the user says that the edits since the last results are harmless.
    package init(_ records: [ProgramRecord] = [], edits: [HarmlessEdit] = [], declaresEdits: Bool = false) {
        let united = records.grouped(by: \.key).map { alike in
            alike.dropFirst().reduce(into: alike[0]) { $0.add($1) }
        }
        self.records = united.sorted { ($0.used, $0.revision) > ($1.used, $1.revision) }
        self.edits = Mutex(Set(edits))
        self.declaresEdits = declaresEdits
    }

    /// The stored ones, and those that this command has declared.
    package var harmlessEdits: Set<HarmlessEdit> { edits.withLock { $0 } }

    /// Those that recorded files were imported from.
    var topLevelModules: [String] {
        Set(records.flatMap(\.files).compactMap(SourceTree.topLevelModule)).sorted()
    }

    package func code(of worker: Worker, with settings: Settings) -> ProgramCode {
        let tree = SourceTree(worker.program, worker.description)
        let ofScript = records(ofScript: tree, named: settings.values["name"])
        let candidates = candidates(for: settings, tree)
        let latest = candidates.first { $0.script == nil || ofScript.contains($0) }
        // A user who sees videos being generated again stops the command, and repeats it with the option.
        let usable = candidates.filter { !declaresEdits || !isAbandoned($0, tree) }
        if declaresEdits { declareEdits(among: usable, ofScript: ofScript, tree) }

        let declaredRange = settings.floatRange
        let found = (usable + candidates).first { record in
            let rangeAgrees =
                declaredRange == nil || record.floatRange == nil || record.floatRange == declaredRange
            return rangeAgrees && changes(since: record, tree).isEmpty
        }
        var record = found ?? newRecord(for: settings, tree, besides: candidates)
        // The database is left alone if the order stays the same.
        let overtakesOthers = ofScript.prefix { $0 != found }.contains { !changes(since: $0, tree).isEmpty }
        if found == nil || overtakesOthers || latest != found { record.used = now }
        record.files = updatedFiles(of: record, isNew: found == nil, tree)
        record.script = tree.script.fullPath

        let edited = latest.map { changes(since: $0, tree) } ?? []
        return ProgramCode(record, hasResults: found != nil, editedFiles: edited, tree, history: self)
    }

    /// Every version of the record's files that its results may come from, at their present places.
    private func updatedFiles(of record: ProgramRecord, isNew: Bool, _ tree: SourceTree) -> Set<SourceFile> {
        var files = Set([tree.script] + tree.listed)
        guard !isNew else { return files }
        // Which modules an earlier version has loaded is unknown, and nothing may be loaded again.
        if record.script == nil { files.formUnion(tree.later) }
        for recorded in record.files + absentFiles(in: record, tree) {
            var file = tree.present(recorded)
            files.insert(file)
            file.sha256 = recorded.sha256
            files.insert(file)
        }
        return files
    }

    /// The records that results with these settings may be stored under.
    private func candidates(for settings: Settings, _ tree: SourceTree) -> [ProgramRecord] {
        var found = records.filter { record in
            if record.settings == settings.values { return true }
            let known = settings.values.filter {
                record.settings[$0.key] != nil || !settings.defaults.contains($0.key)
            }
            return record.settings == known && !differences(from: record, tree).isEmpty
        }
        let isRecorded = found.contains { $0.revision == tree.script.sha256 }
        let former = records.first { record in
            record.script == nil && settings.former.contains(record.settings)
                && record.files.allSatisfy { $0.sha256 == tree.script.sha256 }
        }
        if !isRecorded, var former {
            former.settings = settings.values
            former.revision = tree.script.sha256
            found.append(former)
        }
        return found.map { withKnownImports($0) }
    }

    /// Results of earlier versions count as made by the modules that were first seen with their script, for any variant.
    private func withKnownImports(_ record: ProgramRecord) -> ProgramRecord {
        guard record.script == nil else { return record }
        let tracked = records.filter { other in
            other.script != nil
                && other.files.contains { $0.name == SourceFile.scriptName && $0.sha256 == record.revision }
        }
        guard let first = tracked.last(where: { $0.revision == record.revision }) ?? tracked.last else {
            return record
        }
        var completed = record
        completed.files.formUnion(first.files)
        return completed
    }

    /// The records of all variants of a script. After a move, it is recognised by the names of its file and model.
    private func records(ofScript tree: SourceTree, named name: String?) -> [ProgramRecord] {
        let atSamePlace = records.filter { $0.script == tree.script.fullPath }
        guard atSamePlace.isEmpty else { return atSamePlace }
        return records.filter { $0.script?.fileName == tree.script.path && $0.settings["name"] == name }
    }

    private func newRecord(for settings: Settings, _ tree: SourceTree, besides others: [ProgramRecord])
        -> ProgramRecord
    {
        var revision = tree.revision
        // The description does not show files that are found only while the program runs, so these may be all that differs.
        while let taken = others.first(where: { $0.revision == revision && $0.settings == settings.values }) {
            revision = SourceTree.digest(of: taken.files.map(tree.present), salt: revision)
        }
        return ProgramRecord(settings: settings.values, revision: revision, script: tree.script.fullPath)
    }
}

// Comparing a record with the disk.
extension ProgramHistory {
    /// The files that the program has loaded now and the record lacks, as the record would have them.
    private func absentFiles(in record: ProgramRecord, _ tree: SourceTree) -> [SourceFile] {
        guard record.script != nil else { return [] }
        let names = Set(record.files.map(\.name))
        return tree.listed.filter { !names.contains($0.name) }.map { file in
            var absent = file
            absent.sha256 = SourceFile.absent
            return absent
        }
    }

    private struct Difference {
        var recorded: SourceFile
        var present: SourceFile
    }

    /// The recorded files whose contents are others now. Shards may have loaded one module from two places, so each of its
    /// versions is compared with each place.
    private func differences(from record: ProgramRecord, _ tree: SourceTree) -> [Difference] {
        (record.files + absentFiles(in: record, tree)).grouped(by: \.name).flatMap { versions in
            versions.map(tree.present).flatMap { present in
                versions.filter { $0.sha256 != present.sha256 }.map {
                    Difference(recorded: $0, present: present)
                }
            }
        }
    }

    /// The present state of the files that have had an edit which is not known to be harmless.
    func changes(since record: ProgramRecord, _ tree: SourceTree) -> [SourceFile] {
        let harmful = differences(from: record, tree).filter { !areEquivalent($0.recorded, $0.present) }
        return harmful.map(\.present).sorted { $0.path < $1.path }.uniqued(by: \.name)
    }

    /// Whether a chain of harmless edits, forwards or backwards, leads from one version of a file to another.
    private func areEquivalent(_ one: SourceFile, _ other: SourceFile) -> Bool {
        let steps = edits.withLock { $0.filter { $0.name == one.name } }
        var reached: Set = [one.sha256]
        while let step = steps.first(where: { reached.contains($0.before) != reached.contains($0.after) }) {
            reached.formUnion([step.before, step.after])
        }
        return reached.contains(other.sha256)
    }

    /// Whether it is of exactly the present code, and no run with it has ended.
    private func isAbandoned(_ record: ProgramRecord, _ tree: SourceTree) -> Bool {
        !record.hasEnded && differences(from: record, tree).isEmpty
    }

    /// Declares the step from the code that last gave results to the present code. Earlier edits are not covered, even if a
    /// variant has not run since them.
    private func declareEdits(among usable: [ProgramRecord], ofScript: [ProgramRecord], _ tree: SourceTree) {
        guard !usable.contains(where: { changes(since: $0, tree).isEmpty }),
            let latest = usable.first(where: { $0.script == nil || ofScript.contains($0) })
        else { return }

        let history = ofScript.filter { !isAbandoned($0, tree) } + [latest]
        for file in changes(since: latest, tree) {
            let last = history.first { record in record.files.contains { $0.name == file.name } }
            let before = last?.files.filter { $0.name == file.name }.map(\.sha256) ?? [SourceFile.absent]
            let declared = before.filter { $0 != file.sha256 }.map {
                HarmlessEdit(name: file.name, before: $0, after: file.sha256)
            }
            edits.withLock { $0.formUnion(declared) }
        }
    }
}
