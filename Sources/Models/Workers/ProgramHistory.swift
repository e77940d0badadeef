import Files
import Foundation
import Hashing
import Records
import Synchronization

/// Decides which stored results of a custom model or metric are still valid for its present files.
///
/// A *record* (`ProgramRecord`) lists the files, with their hashes, that a custom model or metric has used for its stored
/// results. Its settings and its *revision*, a hash of the code, make up the *key* under which these results are stored. For
/// each variant, `code(of:settings:)` takes these steps:
///
/// 1. Select the records with the same settings, whose paths are the present ones or have moved there.
/// 2. Among them, find one whose files are all unchanged, or have had only edits that `--keep-videos` has declared harmless.
/// 3. If there is none, make a record with a new revision. If a *neighbour*, that is another results folder, has a record of
///    the same files, its key is taken, so that its videos can be reused.
/// 4. Add the present files to the record, and note for the user why results are reused or not.
///
/// A *variant* is the model or metric with one choice of options, and its *tree* (`SourceTree`) is its files as they are now.
/// Besides files, a record holds *remarks* (`Remark`): facts such as "the program writes this file", stored as if they were
/// files.
package final class ProgramHistory: Sendable {
    /// The settings that determine a program's results, apart from its code.
    package struct Settings: Sendable {
        package var values: [String: String]
        /// The keys of the options that are at their defaults. A harmless edit may have added them.
        package var defaults: Set<String> = []
        package var floatRange: FloatRange?

        package init(_ values: [String: String]) { self.values = values }

        /// Keeps the options of a custom metric apart from the fields of its description.
        package static let optionPrefix = "option "

        /// The options of a custom metric, by their own names.
        package var metricOptions: [String: String] {
            let options = values.filter { $0.key.hasPrefix(Self.optionPrefix) }
            return Dictionary(
                uniqueKeysWithValues: options.map { (String($0.dropFirst(Self.optionPrefix.count)), $1) })
        }
    }

    /// The stored records, the latest first.
    private let records: [ProgramRecord]
    /// The records of this command's variants that write files, by their keys.
    private let runningWriters = Mutex<[String: ProgramRecord]>([:])
    /// `SourceTree.paths` of this command's variants, by their keys. Variants with other paths must not share a key.
    private let pathsByKey = Mutex<[String: [String]]>([:])
    /// Whether the user says that records with other paths are of the present models.
    private let acceptsOtherPaths: Bool
    /// `storedEdits`, and the edits that this command has declared harmless so far.
    private let edits: Mutex<Set<HarmlessEdit>>
    private let storedEdits: Set<HarmlessEdit>
    /// The stored videos, which can disprove that an edit was harmless. It is nil without `--keep-videos`.
    private let evidence: (any VideoEvidence)?
    private let readNeighbours: @Sendable () -> [ProgramRecord]
    /// The records of other results folders, the latest first. They are read when a variant first has no record of its own.
    private let neighbourRecords = Mutex<[ProgramRecord]?>(nil)
    private let now = Date().timeIntervalSince1970

    /// - Parameters:
    ///   - records: the records of all databases whose results may be mixed.
    ///   - evidence: the stored videos, given only with `--keep-videos`.
    ///   - acceptsOtherPaths: whether the user says that the records are of the present models, wherever those were.
    ///   - neighbours: reads the records of other results folders. These are never united with the others, because two folders
    ///     may have given the same revision to different files.
    package init(
        _ records: [ProgramRecord] = [], edits: [HarmlessEdit] = [],
        keepingVideos evidence: (any VideoEvidence)? = nil, acceptsOtherPaths: Bool = false,
        neighbours: @escaping @Sendable () -> [ProgramRecord] = { [] }
    ) {
        readNeighbours = neighbours
        self.acceptsOtherPaths = acceptsOtherPaths
        let united = records.grouped(by: \.key).map { copies in
            copies.dropFirst().reduce(into: copies[0]) { merged, copy in merged.add(copy) }
        }
        self.records = united.sorted { ($0.used, $0.revision) > ($1.used, $1.revision) }
        self.edits = Mutex(Set(edits))
        storedEdits = Set(edits)
        self.evidence = evidence
    }

    /// The stored harmless edits, and those that this command has declared.
    package var harmlessEdits: Set<HarmlessEdit> { edits.withLock { $0 } }

    /// Environment variables for a program that is started to describe itself. They list what the records mention, so that the
    /// description can cover it: Python modules, whose locations are wanted; the `weights` values of records that do not list the
    /// files behind them; and files that options have named, but that no longer exist.
    var questions: [String: String] {
        let modules = Set(records.flatMap(\.files).compactMap(SourceTree.topLevelModule))
        let weights = records.filter { !$0.hasRemoteFiles }.compactMap { record in
            record.settings["weights"].map { "\(record.settings["name"] ?? "")\t\($0)" }
        }
        let values = records.flatMap(\.files).filter {
            $0.isValueOfOption && PathKind(at: $0.fullPath) == nil
        }
        return [
            "I2VBENCH_PACKAGES": modules.sorted().joined(separator: " "),
            "I2VBENCH_STORED_WEIGHTS": weights.uniqued().prefix(Self.maximumListLength).joined(
                separator: "\n"),
            "I2VBENCH_DELETED": values.map(\.fullPath).uniqued().prefix(Self.maximumListLength).joined(
                separator: "\n"),
        ]
    }

    /// How a program described itself before one of its files was deleted; nil if none was.
    func description(beforeDeletion program: WorkerProgram) -> WorkerDescription? {
        records.lazy.compactMap { $0.cachedDescription(of: program) }.first
    }

    /// A limit on the entries of a question, because an environment variable holds only 128 kB.
    private static let maximumListLength = 400

    /// Finds the stored record that applies to a worker's present files, or makes a new one.
    ///
    /// - Parameter makeSettings: gets the values of the options, with files in the form that keys use.
    /// - Throws: the errors of the evidence.
    package func code(of worker: Worker, settings makeSettings: ([String: String]) -> Settings) throws
        -> ProgramCode
    {
        let tree = SourceTree(worker.program, worker.description, worker.optionFiles)
        let settings = makeSettings(tree.options.settings)
        // Earlier versions of i2vbench identified a folder by its weights. These are hashed only if such a record may exist.
        let earlier =
            records.haveEarlierFolders(tree, settings) ? makeSettings(tree.options.earlierSettings) : settings
        let variant = ProgramVariant(
            settings: settings, earlier: earlier, description: worker.description, tree: tree)
        // Edits that this command declares for other variants are left out, so the order of variants does not matter.
        var comparison = ProgramComparison(tree: tree, edits: storedEdits)
        let related = relatedRecords(of: variant, comparison)

        // The record whose results stay valid; nil if they must be computed again.
        var reusable = comparison.match(
            among: (related.versions + related.candidates).uniqued(by: \.key).filter(variant.hasRange))
        var decision = ProgramCode.Decision()
        if let evidence {
            // `--keep-videos` declares the latest edits harmless, which can make the record from before them reusable.
            let kept = try KeptVideos(
                comparison, currentRecord: reusable, versions: related.versions.filter(variant.hasRange),
                ofScript: related.ofScript, evidence)
            comparison = kept.comparison
            reusable = kept.record ?? reusable
            decision.objection = kept.objection
            edits.withLock { $0.formUnion(comparison.edits) }
        }

        if let reusable {
            decision.keepsOtherPaths = tree.placement(of: reusable) == .other
        } else {
            decision.hasTwin = hasTwin(among: related.withSameSettings, comparison)
        }

        var record = reusable ?? firstRecord(of: variant, comparison, ofScript: related.ofScript)
        pathsByKey.withLock { $0[record.key] = tree.paths }
        if needsNewTimeOfUse(reusable, among: related, comparison) { record.used = now }
        addPresentFiles(of: variant, to: &record, isReused: reusable != nil, comparison)
        try record.cacheDescription(of: worker)

        // Tell the user what has changed since the variant last ran.
        decision.hasResults = reusable != nil
        let previousVersion =
            reusable == nil
            ? comparison.origin(among: related.versions, by: comparison.changes) : related.versions.first
        if let previousVersion {
            decision.editedFiles = comparison.changes(since: previousVersion).map(\.present)
        } else if reusable == nil {
            decision.otherChanges = related.ofScript.lazy.compactMap(variant.declaredChanges).first ?? []
        }
        return ProgramCode(record, decision, variant, comparison, history: self)
    }

    /// The stored records that have to do with one variant. Their files may have been edited since.
    private struct RelatedRecords {
        /// The records of all variants of its script, whatever their settings.
        var ofScript: [ProgramRecord]
        /// The records with its settings, wherever their files were.
        var withSameSettings: [ProgramRecord]
        /// Those of `withSameSettings` whose paths are the present ones, have moved there, or are accepted by the user.
        var candidates: [ProgramRecord]
        /// Those of `candidates` that are this very variant at earlier times: of the same script, folders and choice of weights.
        var versions: [ProgramRecord]
    }

    private func relatedRecords(of variant: ProgramVariant, _ comparison: ProgramComparison) -> RelatedRecords
    {
        let tree = variant.tree
        let ofScript = records(ofScript: tree, named: variant.settings.values["name"])
        // Records of earlier versions of i2vbench may lack their imports and remote files, which are filled in here.
        let withSameSettings = variant.candidates(among: records, comparison).map(records.withKnownImports)
            .map(tree.remote.completing).filter { isFree($0.key, for: tree) }
        let candidates = atAcceptedPaths(withSameSettings, tree)
        let keysOfScript = Set(ofScript.map(\.key))
        let versions = candidates.filter { record in
            let mayBeOfScript = record.script == nil || keysOfScript.contains(record.key)
            return mayBeOfScript && variant.hasSamePlaces(as: record)
        }
        return RelatedRecords(
            ofScript: ofScript, withSameSettings: withSameSettings, candidates: candidates, versions: versions
        )
    }

    /// Whether one of the records is of a *twin*: a model with identical files at other paths that still exist, such as a copy of
    /// the script. A twin counts as another model, so its results are not reused.
    private func hasTwin(among records: [ProgramRecord], _ comparison: ProgramComparison) -> Bool {
        let atOtherPaths = records.filter { comparison.tree.placement(of: $0) == .other }
        guard let match = comparison.match(among: atOtherPaths) else { return false }
        return comparison.entries(of: match).allSatisfy(\.isUnchanged)
    }

    /// Makes the record for files that have no results in this folder yet.
    private func firstRecord(
        of variant: ProgramVariant, _ comparison: ProgramComparison, ofScript: [ProgramRecord]
    )
        -> ProgramRecord
    {
        var record = newRecord(for: variant.settings, variant.tree, ofScript: ofScript)
        if let neighbour = neighbourRecord(of: variant, comparison) {
            // With the same key, the videos that the neighbour has made with these files can be taken.
            record.settings = neighbour.settings
            record.revision = neighbour.revision
        }
        return record
    }

    /// Records are ordered by their time of use. That of a reused record is updated only if it has to move ahead of another
    /// version of the code, so that repeating a command does not write to the database.
    ///
    /// - Parameter reused: nil for a new record, which always gets the present time.
    private func needsNewTimeOfUse(
        _ reused: ProgramRecord?, among related: RelatedRecords, _ comparison: ProgramComparison
    ) -> Bool {
        let usedLater = related.ofScript.prefix { $0.key != reused?.key }
        let isBehindOtherCode = usedLater.contains { !comparison.sharedChanges(since: $0).isEmpty }
        return reused == nil || isBehindOtherCode || related.versions.first != reused
    }

    /// Adds the files, remote weights and environment variables that are known before the program runs.
    private func addPresentFiles(
        of variant: ProgramVariant, to record: inout ProgramRecord, isReused: Bool,
        _ comparison: ProgramComparison
    ) {
        let tree = variant.tree
        if isReused { record.files = updatedFiles(of: record, comparison) }
        record.files.formUnion([tree.script] + tree.listed + tree.optionValues)
        record.files.formUnion(tree.remote.files ?? [])
        record.files.formUnion(variant.remarks(for: record))
        // Results from before variables were recorded are assumed to have been made with the present values.
        if isReused, !record.has(.variablesSeen) { record.files.formUnion(tree.variables.presumed) }
        // No process has read a variable yet, so this adds only the declared ones.
        record.files.formUnion(tree.variables.entries(read: []) + [Remark.variablesSeen.about()])
        record.script = tree.script.fullPath
    }

    /// Whether no variant of this command with other paths has taken the key.
    private func isFree(_ key: String, for tree: SourceTree) -> Bool {
        pathsByKey.withLock { $0[key, default: tree.paths] == tree.paths }
    }

    /// Keeps the candidates whose paths are acceptable. A model that has records under its present paths has not moved there.
    private func atAcceptedPaths(_ candidates: [ProgramRecord], _ tree: SourceTree) -> [ProgramRecord] {
        let placements = candidates.map(tree.placement(of:))
        let isKnownHere = zip(candidates, placements).contains { record, placement in
            record.script != nil && placement == .same
        }
        // Placements are ordered by how far they are from the present paths: same, fileMoved, moved, other.
        let limitForUnknownPaths: Placement = acceptsOtherPaths ? .other : .moved
        let limit = isKnownHere ? .fileMoved : limitForUnknownPaths
        return zip(candidates, placements).filter { $1 <= limit }.map(\.0)
    }

    /// The latest record of a neighbour that has the present paths and files, unless its key stands for other files here.
    private func neighbourRecord(of variant: ProgramVariant, _ comparison: ProgramComparison)
        -> ProgramRecord?
    {
        let all = neighbourRecords.withLock { cached in
            let records =
                cached
                ?? readNeighbours().uniqued().sorted { ($0.used, $0.revision) > ($1.used, $1.revision) }
            cached = records
            return records
        }
        let usedKeys = Set(records.map(\.key))
        return all.first { record in
            guard record.script != nil, variant.isCandidate(record, comparison), variant.hasRange(of: record)
            else { return false }
            return !usedKeys.contains(record.key) && isFree(record.key, for: variant.tree)
                && comparison.confirms(neighbour: variant.tree.remote.completing(record))
        }
    }

    /// Returns the files that have changed since a shard ran. A shard is a part of a run with a database of its own.
    ///
    /// With `--keep-videos`, the changes are declared harmless and none is returned, unless the videos of the two records differ.
    ///
    /// - Parameter own: the record of the present variant, into whose results the shard is to be merged.
    func changes(inShard record: ProgramRecord, joining own: ProgramRecord, _ tree: SourceTree) throws
        -> [SourceFile]
    {
        var united = tree.remote.completing(record)
        // Each shard has all of its remote files, so one that it lacks is a change.
        united.files.formUnion(own.files.filter { !$0.isRemote && $0 != tree.remote.remark })
        var comparison = ProgramComparison(tree: tree, edits: harmlessEdits)
        let changes = comparison.changes(since: united)
        guard !changes.isEmpty, let evidence, try evidence.differingSample(record, own) == nil else {
            return changes.map(\.present)
        }
        for change in changes { comparison.declareHarmless(change) }
        edits.withLock { $0.formUnion(comparison.edits) }
        return []
    }

    /// Lets the other variants of this command know the files that one writes.
    func addWriter(_ record: ProgramRecord) { runningWriters.withLock { $0[record.key] = record } }

    /// The variants of the script that are known to write a file. For the others, which find it filled, it is a cache.
    func writers(of name: String, _ tree: SourceTree) -> [ProgramRecord] {
        let known = records + runningWriters.withLock { Array($0.values) }
        return known.filter { tree.isWritten(name, by: $0) }
    }

    /// Returns the files that a cache may have been made from: the unchanged inputs of the variants that are known to write it.
    func sources(ofCache name: String, _ tree: SourceTree) -> [SourceFile] {
        let comparison = ProgramComparison(tree: tree, edits: storedEdits)
        let writers = writers(of: name, tree).filter { comparison.sharedChanges(since: $0).isEmpty }
        return writers.flatMap(\.inputs).filter { file in
            if let option = file.option, tree.options.folders[option] == nil { return false }
            return !file.isAbsent && file != tree.script && tree.present(file) == file
        }
    }

    /// Every version of the record's files that its results may come from, at their present places.
    private func updatedFiles(of record: ProgramRecord, _ comparison: ProgramComparison) -> Set<SourceFile> {
        var files = record.files.filter(\.isRemark).union(record.presumedFiles(in: comparison.tree))
        for entry in comparison.entries(of: record) {
            files.formUnion(entry.versions.map(entry.present.with))
            if !entry.isMissing { files.insert(entry.present) }
        }
        return files
    }

    /// The records of all variants of a script. After a move, it is recognised by the names of its file and model.
    private func records(ofScript tree: SourceTree, named name: String?) -> [ProgramRecord] {
        let atSamePlace = records.filter { $0.script != nil && tree.placement(ofScriptIn: $0) == .same }
        guard atSamePlace.isEmpty else { return atSamePlace }
        return records.filter { $0.script?.fileName == tree.script.path && $0.settings["name"] == name }
    }

    private func newRecord(for settings: Settings, _ tree: SourceTree, ofScript: [ProgramRecord])
        -> ProgramRecord
    {
        var revision = tree.revision
        // The description does not show files that are found only while the program runs, so these may be all that differs.
        while let conflicting = records.first(where: {
            $0.revision == revision && $0.settings == settings.values
        }) {
            revision = SourceTree.digest(of: conflicting.inputs.map(tree.present), salt: revision)
        }
        var record = ProgramRecord(
            settings: settings.values, revision: revision, script: tree.script.fullPath)
        while !isFree(record.key, for: tree) || records.contains(where: { $0.key == record.key }) {
            record.revision = SourceTree.digest(of: [tree.script], salt: record.revision)
        }
        // A cache that one variant has written is only read by the next.
        for other in ofScript {
            let caches = other.subjects(of: .written).filter { tree.isWritten($0, by: other) }
            record.files.formUnion(caches.map(Remark.written.about))
        }
        return record
    }
}
