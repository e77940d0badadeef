import Files
import Foundation
import Media

/// All test sets that the command line knows: the included ones and the user's own.
///
/// A test set is a folder `ID/` with a `suite.yaml`. `definition` reads that file, and `testSet` opens the samples: rendered demo
/// clips, a public dataset, a bundled manifest, or the user's own files.
public struct TestSetRegistry: Sendable {
    /// The folder of each test set, by id.
    private var folders: [String: String] = [:]
    /// The user's definitions. The bundled ones are read on demand, because most commands need only one.
    private var loadedDefinitions: [String: TestSetDefinition] = [:]
    let decoder: MediaDecoder
    /// How the user's own folders and manifests are read.
    package var inputOptions = InputOptions()

    /// Finds every `ID/suite.yaml` below some folders.
    ///
    /// - Parameters:
    ///   - root: the folder of the test sets that come with the program; nil for its own.
    ///   - own: further folders of test sets.
    /// - Throws: `TestSetError` for a folder or definition that cannot be used, and for an id that is there twice.
    public init(root: String? = nil, own: [String] = [], decoder: MediaDecoder = MediaDecoder()) throws {
        self.decoder = decoder
        let bundled = Bundle.module.bundleURL.appendingPathComponent("Suites").path
        for root in [root ?? bundled] + own {
            let names: [String]
            do {
                names = try FileManager.default.contentsOfDirectory(atPath: root).sorted()
            } catch {
                throw TestSetError.unreadable(file: root, reason: error.systemReason)
            }
            let testSets = names.filter { PathKind(at: "\(root)/\($0)/suite.yaml") != nil }
            if testSets.isEmpty, own.contains(root) {
                throw TestSetError.unreadable(
                    file: root, reason: "expected folders with a suite.yaml, found none")
            }
            for name in testSets {
                let other = folders.updateValue("\(root)/\(name)", forKey: name)
                if root != bundled { loadedDefinitions[name] = try read(name) }
                if let other {
                    throw TestSetError.definition(
                        file: "\(root)/\(name)/suite.yaml",
                        reason: "`id`: duplicate test set “\(name)”, also in \(other)")
                }
            }
        }
    }

    /// The ids of all test sets, sorted.
    package var ids: [String] { folders.keys.sorted() }

    /// All definitions, sorted by id.
    package var definitions: [TestSetDefinition] {
        do {
            return try ids.map(definition)
        } catch {
            preconditionFailure("the bundled test sets are part of the program: \(error)")
        }
    }

    /// Returns the definition with this id. Throws: `TestSetError.unknownTestSet`.
    package func definition(_ id: String) throws -> TestSetDefinition {
        try loadedDefinitions[id] ?? read(id)
    }

    private func read(_ id: String) throws -> TestSetDefinition {
        guard let folder = folders[id] else { throw TestSetError.unknownTestSet(id: id, known: ids) }
        let file = "\(folder)/suite.yaml"
        let definition = try TestSetDefinition(file: file)
        guard definition.id == id else {
            throw TestSetError.definition(
                file: file, reason: "`id`: expected the folder's name “\(id)”, found “\(definition.id)”")
        }
        return definition
    }

    /// Makes an id stand for an earlier version of its test set, whose definition is `suite-VERSION.yaml` in the test set's
    /// folder.
    ///
    /// Throws: `TestSetError.unknownTestSet` with the available versions.
    package mutating func select(version: String, of id: String) throws {
        let current = try read(id)
        let folder = folder(of: current)
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
        let earlier = names.filter { $0.hasPrefix("suite-") && $0.fileEnding == "yaml" }
            .map { String($0.withoutEnding.trimmingPrefix("suite-")) }.sorted()
        guard version == current.version || earlier.contains(version) else {
            throw TestSetError.unknownTestSet(
                id: "\(id)@\(version)", known: (earlier + [current.version]).map { "\(id)@\($0)" })
        }
        loadedDefinitions[id] =
            version == current.version
            ? current : try TestSetDefinition(file: "\(folder)/suite-\(version).yaml")
    }

    /// The folder of a test set's files.
    package func folder(of definition: TestSetDefinition) -> String {
        folders[definition.id] ?? definition.id
    }

    /// Opens a test set.
    ///
    /// - Parameter files: the user's manifest or folder, for the test sets that ask for one.
    ///
    /// Throws: `TestSetError` when the id is unknown, files are missing or given in vain, or they cannot be used.
    package func testSet(_ id: String, files: String? = nil) throws -> any TestSet {
        try testSet(id, files: files, annotations: nil)
    }

    /// - Parameter annotations: the user's annotation file of a dataset, which replaces those that its definition names. For the
    ///   user's own folder, the table that selects its samples.
    package func testSet(_ id: String, files: String?, annotations: String?) throws -> any TestSet {
        let definition = try definition(id)
        if let annotations, ![.dataset, .user].contains(definition.source) {
            throw TestSetError.definition(
                file: annotations,
                reason: "the test set “\(id)” is not a public dataset and takes no annotations")
        }
        // Options that select or describe the user's own files would have no effect on a dataset or the demo, so reject them.
        let layout = DatasetLayoutRegistry.all.first { type(of: $0).id == definition.dataset?.layout }
        let roles = files.flatMap(PathKind.init(at:)) == .file ? [] : layout?.roles ?? []
        let unusedRoles = ColumnRole.allCases.filter {
            inputOptions.columns[$0] != nil && !roles.contains($0)
        }
        let isGiven: KeyValuePairs<String, Bool> = [
            "--include": !inputOptions.include.isEmpty && !inputOptions.sharesPatterns,
            "--exclude": !inputOptions.exclude.isEmpty && !inputOptions.sharesPatterns,
            "--key-column": unusedRoles.contains(.key), "--prompt-column": unusedRoles.contains(.prompt),
            "--column \(unusedRoles.first?.rawValue ?? "")": !unusedRoles.isEmpty,
            "--prompts": inputOptions.prompts != nil,
        ]
        if let option = isGiven.first(where: \.value)?.key,
            [.dataset, .procedural].contains(definition.source)
        {
            throw TestSetError.unmatched(
                "\(option) applies to your own folders and manifests, not to the test set “\(id)”; "
                    + "select its samples with --categories or --limit")
        }
        let folder = folder(of: definition)
        switch (definition.source, files) {
        case (.user, let files?):
            var options = inputOptions
            options.table = annotations
            return try FolderTestSet(definition: definition, path: files, decoder: decoder, options: options)
        case (.user, nil): throw TestSetError.needsData(testSet: id)
        case (.dataset, let files?):
            var testSet = try DatasetTestSet(
                definition: definition, data: files, testSetFolder: folder, annotations: annotations,
                columns: inputOptions.columns)
            testSet.decoder = decoder
            return testSet
        case (.dataset, nil):
            let homepage = definition.dataset?.homepage ?? ""
            let advice = try DatasetRelease(testSetFolder: folder).advice(for: definition)
            throw TestSetError.needsDataset(
                testSet: id, homepage: advice.map { "\($0) See \(homepage)" } ?? homepage)
        case (_, let files?): throw TestSetError.takesNoData(testSet: id, path: files)
        case (.procedural, nil): return try DemoTestSet(definition: definition)
        case (.manifest, nil):
            return try FolderTestSet(
                definition: definition, path: "\(folder)/\(definition.manifest ?? "")", decoder: decoder,
                options: inputOptions)
        }
    }
}
