import Records
import Synchronization

/// The code that one variant of a custom model, or one custom metric, runs with in this command. It collects what the processes
/// load, and compares that with what the keys were made from. For any thread.
package final class ProgramCode: Sendable {
    /// What goes into the keys.
    package let settings: [String: String]
    package let revision: String
    /// `ProgramRecord.key`
    package let key: String
    /// The files that were edited since the last results, without that being declared harmless.
    package let editedFiles: [SourceFile]
    /// The files whose edits were declared harmless.
    package let keptEdits: [String]

    /// What has to be in the database before any result is.
    package struct Facts: Sendable, Equatable {
        package var record: ProgramRecord
        /// Versions by name.
        package var packages: [String: String] = [:]
    }

    private struct State {
        var facts: Facts
        var hasResults: Bool
        /// The hash that each file must have in every process, by its full path.
        var expected: [String: String] = [:]
        /// The reported files that are in the record, or do not belong there.
        var handled: Set<String> = []
    }

    private let tree: SourceTree
    private let history: ProgramHistory
    private let state: Mutex<State>
    /// Held while the database is written, which must not keep the workers waiting.
    private let saved = Mutex<Facts?>(nil)

    init(
        _ record: ProgramRecord, hasResults: Bool, editedFiles: [SourceFile], _ tree: SourceTree,
        history: ProgramHistory
    ) {
        settings = record.settings
        revision = record.revision
        key = record.key
        self.editedFiles = editedFiles
        self.tree = tree
        self.history = history

        let versions = record.files.grouped(by: \.name)
        keptEdits = versions.filter { Set($0.map(\.sha256)).count > 1 }.map { tree.present($0[0]).path }
            .sorted()
        var state = State(facts: Facts(record: record), hasResults: hasResults)
        for file in versions.map({ tree.present($0[0]) }) + tree.later
        where file.name != SourceFile.scriptName {
            state.expected[file.fullPath] = file.sha256
        }
        self.state = Mutex(state)
    }

    /// Whether some database had results with these keys when the command began.
    package var hasResults: Bool { state.withLock(\.hasResults) }

    package var harmlessEdits: Set<HarmlessEdit> { history.harmlessEdits }

    /// The script and the files that it is known to load, as they were when they were first seen in this command.
    package var files: [SourceFile] {
        let state = state.withLock { $0 }
        let seen = state.facts.record.files.filter { state.expected[$0.fullPath] == $0.sha256 }
        return [tree.script] + seen.uniqued(by: \.name).sorted { $0.path < $1.path }
    }

    package var floatRange: FloatRange? {
        get { state.withLock { $0.facts.record.floatRange } }
        set { state.withLock { $0.facts.record.floatRange = newValue } }
    }

    /// Takes note of what a process has loaded.
    ///
    /// - Returns: a file that is not the one in the keys, if there is any. The process's results must not be stored then.
    package func add(_ usage: WorkerUsage) -> String? {
        state.withLock { state in
            var new: [SourceFile] = []
            for (path, hash) in usage.files.sorted(by: { $0.key < $1.key }) {
                let file = state.handled.contains(path) ? nil : tree.file(at: path, in: usage)
                guard let expected = state.expected[path] ?? file?.sha256 else { continue }
                guard hash == expected else { return tree.file(at: path)?.path ?? path }
                guard let file else { continue }
                if !Self.relocate(file, in: &state.facts.record) { return file.path }
                new.append(file)
            }
            for file in new { state.expected[file.fullPath] = file.sha256 }
            state.handled.formUnion(usage.files.keys)
            state.facts.record.files.formUnion(new)
            state.facts.packages.merge(usage.packages) { $1 }
            return nil
        }
    }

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
        guard history.changes(since: other, tree).isEmpty else { return false }
        state.withLock { state in
            state.facts.record.files.formUnion(other.files.map(tree.present))
            state.hasResults = true
        }
        return true
    }

    /// One of the files in the description that is no longer what it was.
    func changedListedFile() -> String? { tree.listed.first(where: hasChanged)?.path }

    /// The files that were edited since this command began.
    package var changedFiles: [String] {
        var files = files
        files[0].sha256 = tree.scriptContents
        return files.filter(hasChanged).map(\.path)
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
