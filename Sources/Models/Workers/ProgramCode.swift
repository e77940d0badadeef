import Files
import Records
import Synchronization

/// Tracks the files that one variant of a custom model, or one custom metric, uses during this command. It is thread-safe.
///
/// A *record* (`ProgramRecord`) lists the files, with their hashes, that a custom model or metric has used for its stored
/// results. Results are stored under the record's *key*, so they must really come from those files. `ProgramHistory` chooses
/// the record before any work starts. The worker processes then report what they have read and written, and `add` checks each
/// report:
///
/// 1. A file that the program writes is an output or a cache, and does not count as an input.
/// 2. A known file or environment variable must have its expected hash. Otherwise the result is rejected.
/// 3. A file that is read for the first time is added to the record.
///
/// `save` writes the record to the database before any result is stored.
///
/// The *tree* (`SourceTree`) is the program's files as they are now. A *usage* (`WorkerUsage`) is one report of a worker. A
/// *remark* (`Remark`) is a fact about a file, such as "the program writes it", which a record stores among its files.
package final class ProgramCode: Sendable {
    /// The settings that go into the keys, together with `revision`.
    package let settings: [String: String]
    package let revision: String
    /// The value of `ProgramRecord.key`.
    package let key: String
    package let decision: Decision
    /// The paths of deleted files that its stored results were made with.
    package var missingFiles: [String] { deletedInputs.map(\.path) }

    /// The reasons why stored results are reused, or are not.
    package struct Decision: Sendable {
        var hasResults = false
        /// The files that were edited since the last results, without that being declared harmless.
        package var editedFiles: [SourceFile] = []
        /// The fields of its description that have changed, such as the version.
        package var otherChanges: [String] = []
        /// Whether it has no results, but a model with the same files at other paths has.
        package var hasTwin = false
        /// Whether it reuses the results of that model, because the user asked for it.
        package var keepsOtherPaths = false
        /// Why `--keep-videos` cannot be right.
        package var objection: String?
    }

    /// The information that must be written to the database before any result is.
    package struct Facts: Sendable, Equatable {
        package var record: ProgramRecord
        /// The version of each Python package, by name.
        package var packages: [String: String] = [:]
    }

    private struct State {
        var facts: Facts
        var hasResults: Bool
        /// The hash that each file must have in every process, by its full path.
        var expected: [String: String] = [:]
        /// The reported files that are in the record, or do not belong there.
        var handledReads: Set<String> = []
        var handledWrites: Set<String> = []
        /// The full paths of the files that the program is known to write.
        var written: Set<String> = []
        /// Whether a worker has delivered an accepted result during this command.
        var hasAnswered = false
    }

    private let variant: ProgramVariant
    private var tree: SourceTree { variant.tree }
    private let deletedInputs: [SourceFile]
    private let history: ProgramHistory
    private let state: Mutex<State>
    /// Held while the database is written, which must not keep the workers waiting.
    private let saved = Mutex<Facts?>(nil)

    init(
        _ record: ProgramRecord, _ decision: Decision, _ variant: ProgramVariant,
        _ comparison: ProgramComparison,
        history: ProgramHistory
    ) {
        settings = record.settings
        revision = record.revision
        key = record.key
        self.decision = decision
        self.variant = variant
        self.history = history

        let entries = comparison.entries(of: record)
        deletedInputs = entries.filter(\.isMissing).map(\.present)
        var state = State(facts: Facts(record: record), hasResults: decision.hasResults)
        for file in variant.tree.later { state.expected[file.fullPath] = file.sha256 }
        // A deleted file has no present hash, so one of its recorded versions is expected, should it come back.
        for entry in entries where entry.present.name != SourceFile.scriptName {
            state.expected[entry.present.fullPath] =
                entry.isMissing ? entry.versions.min() : entry.present.sha256
        }
        self.state = Mutex(state)
    }

    package var record: ProgramRecord { state.withLock(\.facts.record) }

    /// The files whose edits were declared harmless.
    package var keptEdits: [String] {
        let edited = record.inputs.grouped(by: \.name).filter { Set($0.map(\.sha256)).count > 1 }
        return edited.map { $0[0].path }.sorted()
    }

    /// Whether its processes report what they read.
    package var seesReads: Bool { tree.seesReads }

    /// Whether a process has reported its reads for the stored results. Earlier versions recorded only code.
    package var knowsReads: Bool { record.has(.readsSeen) }

    /// Whether some database had results with these keys when the command began.
    package var hasResults: Bool { state.withLock(\.hasResults) }

    package var harmlessEdits: Set<HarmlessEdit> { history.harmlessEdits }

    /// The script and the files that it is known to read, as they were when they were first seen in this command.
    package var files: [SourceFile] {
        let state = state.withLock { $0 }
        let seen = state.facts.record.inputs.filter {
            !$0.isAbsent && state.expected[$0.fullPath] == $0.sha256
        }
        return [tree.script] + seen.uniqued(by: \.name).sorted { $0.path < $1.path }
    }

    package var floatRange: FloatRange? {
        get { state.withLock { $0.facts.record.floatRange } }
        set { state.withLock { $0.facts.record.floatRange = newValue } }
    }

    /// Takes note of what a process has read.
    ///
    /// - Parameter hasResult: false while it loads, and after an error.
    /// - Returns: a file that is not the one in the keys, if there is any. The process's results must not be stored then.
    package func add(_ usage: WorkerUsage, hasResult: Bool = true) -> String? {
        state.withLock { state in
            addWrites(of: usage, to: &state)
            if let changed = addVariables(of: usage, to: &state) { return changed }
            if let changed = addReads(of: usage, to: &state) { return changed }
            if !state.handledWrites.isEmpty { history.addWriter(state.facts.record) }
            state.facts.packages.merge(usage.packages) { $1 }
            guard hasResult else { return nil }
            // The stored results were made with a file that has since been deleted, and the program has now run without it.
            // It may have fallen back to something else, so this result is rejected. The remark `optional` makes the next
            // command treat the deletion as a change.
            if let file = deletedInputs.first(where: { !OptionFiles.isRegular($0.fullPath) }) {
                let names = [file.name, file.option.map(FileRole.option.name)].compactMap(\.self)
                state.facts.record.files.formUnion(names.map(Remark.optional.about))
                return file.path
            }
            if seesReads, !state.hasAnswered { addUnseenFolders(of: usage, to: &state) }
            state.hasAnswered = true
            return nil
        }
    }

    /// The usage with the present values of its variables.
    func withVariables(_ usage: WorkerUsage) -> WorkerUsage {
        var completed = usage
        let variables = tree.variables.entries(read: usage.reads?.variables ?? [])
        completed.variableHashes = Dictionary(uniqueKeysWithValues: variables.map { ($0.name, $0.sha256) })
        return completed
    }

    /// - Returns: a variable that had another value, which only a video of an interrupted command can have.
    private func addVariables(of usage: WorkerUsage, to state: inout State) -> String? {
        let variables = tree.variables.entries(read: usage.reads?.variables ?? [])
        if let changed = variables.first(where: { usage.variableHashes?[$0.name] != $0.sha256 }) {
            return changed.path
        }
        for variable in variables { state.expected[variable.fullPath] = variable.sha256 }
        state.facts.record.files.formUnion(variables)
        return nil
    }

    /// Notes the files that the program has written. The script, and files that are declared or named by options, stay inputs.
    private func addWrites(of usage: WorkerUsage, to state: inout State) {
        for path in usage.reads?.written ?? [] where state.handledWrites.insert(path).inserted {
            let name = tree.name(of: path)
            guard !tree.declared.contains(name), tree.options.hashes[path] == nil, name != tree.script.path
            else { continue }
            state.facts.record.files.insert(Remark.written.about(name))
            state.written.insert(path)
        }
    }

    /// Adds newly read files to the record. Returns the path of a file whose hash is not the expected one, if there is any.
    private func addReads(of usage: WorkerUsage, to state: inout State) -> String? {
        let changedInputs = (usage.reads?.fresh ?? [:]).filter { state.expected[$0.key] != nil }
        let reportedFiles = usage.files.merging(changedInputs) { _, changed in changed }
        var newFiles: [SourceFile] = []
        for (path, reported) in reportedFiles.sorted(by: { $0.key < $1.key }) {
            let isNew = !state.handledReads.contains(path)
            if isNew { newFiles += addIfCache(path, isFilled: reported != SourceFile.absent, to: &state) }
            // The worker itself watches the files that options name.
            guard !state.written.contains(path), tree.options.hashes[path] == nil else { continue }
            if reported == SourceFile.absent, deletedInputs.contains(where: { $0.fullPath == path }) {
                continue
            }

            // A known file is checked against the hash that is expected of it, and a new one against its present contents.
            // Only a new file that belongs in the record gets past the third guard.
            let file = isNew ? tree.file(at: path, in: usage) : nil
            guard let expected = state.expected[path] ?? file?.sha256 else { continue }
            guard WorkerUsage.hash(reported, of: path) == expected else { return tree.path(of: path) }
            guard let file = file?.with(sha256: expected) else { continue }
            if !Self.relocate(file, in: &state.facts.record) { return file.path }
            newFiles.append(file)
        }
        for file in newFiles {
            state.expected[file.fullPath] = file.sha256
            if usage.reads?.optional.contains(file.fullPath) == true {
                state.facts.record.files.insert(Remark.optional.about(file.name))
            }
            if !file.isCode, usage.reads?.listed.contains(file.fullPath.parentFolder) == true {
                state.facts.record.files.insert(Remark.listed.about(file.name))
            }
        }
        state.handledReads.formUnion(usage.files.keys)
        state.facts.record.files.formUnion(newFiles)
        return nil
    }

    /// Treats a file as a cache, and not as an input, if any variant of the script is known to write it.
    ///
    /// One variant may compute `embeddings.pt` from `encoder.pt`, while the next finds `embeddings.pt` and never opens the
    /// encoder. The results of the second still depend on the encoder, so the inputs of the first are added to its record.
    ///
    /// - Returns: the files that such a cache was made from. A variant that finds the cache filled does not read them itself.
    private func addIfCache(_ path: String, isFilled: Bool, to state: inout State) -> [SourceFile] {
        let name = tree.name(of: path)
        let isKnown = state.facts.record.has(.written, about: name)
        if !isKnown {
            guard state.expected[path] == nil, !history.writers(of: name, tree).isEmpty else { return [] }
            state.facts.record.files.insert(Remark.written.about(name))
        }
        // `addWrites` ran first, so a path that is new to `written` has not been written by this variant.
        let isOnlyRead = state.written.insert(path).inserted
        let sourcesAreRecorded = isKnown && decision.hasResults
        return isOnlyRead && isFilled && !sourcesAreRecorded ? history.sources(ofCache: name, tree) : []
    }

    /// Records all files of an option's folder if the program may have read them without that being reported.
    ///
    /// That is so if it has passed the folder to another program. It is also assumed if no file of the folder seems to be
    /// used, since an unknown library may have read them, unless the folder has so many files that it is probably a dataset.
    private func addUnseenFolders(of usage: WorkerUsage, to state: inout State) {
        guard let reads = usage.reads, !state.facts.record.has(.readsSeen) else { return }
        state.facts.record.files.insert(Remark.readsSeen.about())
        let touched = reads.written + usage.files.keys + reads.fresh.keys
        for folder in tree.options.folders.values {
            let places = [folder, SourceTree.resolved(folder)]
            let isPassed = places.contains(where: reads.passed.contains)
            let isUsed = touched.contains { path in places.contains { SourceTree.is(path, within: $0) } }
            guard isPassed || !isUsed else { continue }
            let paths = OptionFiles.files(in: folder).filter { !tree.isOutput($0) }
            guard isPassed || paths.count <= Self.mostFilesOfModel else { continue }
            for file in paths.compactMap({ tree.file(at: $0) }) where state.expected[file.fullPath] == nil {
                state.facts.record.files.insert(file)
                state.expected[file.fullPath] = file.sha256
            }
        }
    }

    private static let mostFilesOfModel = 200

    /// Records the place that a module has come from, so that the next command looks there before it starts.
    ///
    /// - Returns: false if it is another copy than before, with other contents.
    private static func relocate(_ file: SourceFile, in record: inout ProgramRecord) -> Bool {
        let versions = record.files.filter { $0.name == file.name }
        record.files.subtract(versions)
        for version in versions {
            var moved = file
            moved.sha256 = version.sha256
            record.files.insert(moved)
        }
        return versions.isEmpty || versions.contains { $0.sha256 == file.sha256 }
    }

    /// Whether the results of another database with the same keys were made by this code. If so, their files count here too.
    package func adopt(_ records: [ProgramRecord]) -> Bool {
        guard let other = records.first(where: { $0.key == key }) else { return true }
        guard comparison.confirms(neighbour: other) else { return false }
        addFiles(of: other)
        return true
    }

    private var comparison: ProgramComparison { ProgramComparison(tree: tree, edits: harmlessEdits) }

    /// Whether a record is of this variant, whatever its files were.
    package func isSameVariant(as other: ProgramRecord) -> Bool {
        variant.isCandidate(other, comparison) && variant.hasRange(of: other)
    }

    /// The files in which a shard differs from the present ones, or from the shards whose files were added.
    package func changes(inShard other: ProgramRecord) throws -> [String] {
        try history.changes(inShard: other, joining: record, tree).map(\.path)
    }

    /// Makes the files behind results from another database count here too.
    package func addFiles(of other: ProgramRecord) {
        let entries = comparison.entries(of: tree.remote.completing(other))
        state.withLock { state in
            state.facts.record.files.formUnion(other.files.filter(\.isRemark))
            for entry in entries {
                state.facts.record.files.formUnion(entry.versions.map(entry.present.with))
                if !entry.isMissing { state.facts.record.files.insert(entry.present) }
            }
            if !other.has(.variablesSeen) { state.facts.record.files.formUnion(tree.variables.presumed) }
            state.hasResults = true
        }
    }

    /// Returns a file from the worker's description that has changed since, if any.
    ///
    /// - Parameter isStarting: Python reads its code once, but the folders of options may be read for every request.
    func changedListedFile(isStarting: Bool) -> SourceFile? {
        tree.listed.first { (isStarting || $0.option != nil) && hasChanged($0) }
    }

    /// The files that were edited since this command began.
    package var changedFiles: [String] {
        var files = files.filter { !$0.isRemote && !$0.isVariable }
        // The first file is the script. Its recorded hash may differ from the real one for a bundled adapter.
        files[0].sha256 = tree.scriptContents
        return files.filter { !$0.isValueOfOption && !missingFiles.contains($0.path) && hasChanged($0) }.map(
            \.path)
    }

    private func hasChanged(_ file: SourceFile) -> Bool { SourceTree.hash(of: file.fullPath) != file.sha256 }

    /// Calls `write` if anything is new since the last call. Returns only when it is written, whichever thread does that.
    package func save(_ write: (Facts) throws -> Void) rethrows {
        try saved.withLock { saved in
            let facts = state.withLock(\.facts)
            guard facts != saved else { return }
            try write(facts)
            saved = facts
        }
    }
}
