import Files
import Foundation
import Media

/// All suites that the command line knows: the included ones and the user's own.
public struct SuiteRegistry: Sendable {
    /// By id.
    private var folders: [String: String] = [:]
    /// The user's definitions. Those of the program are read when they are asked for: most commands need one.
    private var checked: [String: SuiteDefinition] = [:]
    let decoder: MediaDecoder
    /// How the user's own folders and manifests are read.
    package var inputOptions = InputOptions()

    /// Finds every `ID/suite.yaml` below some folders.
    ///
    /// - Parameters:
    ///   - root: the folder of the suites that come with the program; nil for its own.
    ///   - own: further folders of suites.
    /// - Throws: `SuiteError` for a folder or definition that cannot be used, and for an id that is there twice.
    public init(root: String? = nil, own: [String] = [], decoder: MediaDecoder = MediaDecoder()) throws {
        self.decoder = decoder
        let bundled = Bundle.module.bundleURL.appendingPathComponent("Suites").path
        for root in [root ?? bundled] + own {
            let names: [String]
            do {
                names = try FileManager.default.contentsOfDirectory(atPath: root).sorted()
            } catch {
                throw SuiteError.unreadable(file: root, reason: error.systemReason)
            }
            let suites = names.filter { PathKind(at: "\(root)/\($0)/suite.yaml") != nil }
            if suites.isEmpty, own.contains(root) {
                throw SuiteError.unreadable(
                    file: root, reason: "expected folders with a suite.yaml, found none")
            }
            for name in suites {
                let other = folders.updateValue("\(root)/\(name)", forKey: name)
                if root != bundled { checked[name] = try read(name) }
                if let other {
                    throw SuiteError.definition(
                        file: "\(root)/\(name)/suite.yaml",
                        reason: "`id`: duplicate test set “\(name)”, also in \(other)")
                }
            }
        }
    }

    /// The ids of all suites, sorted.
    package var ids: [String] { folders.keys.sorted() }

    /// All definitions, sorted by id.
    package var definitions: [SuiteDefinition] {
        do {
            return try ids.map(definition)
        } catch {
            preconditionFailure("the bundled suites are part of the program: \(error)")
        }
    }

    /// Returns the definition with this id. Throws: `SuiteError.unknownSuite`.
    package func definition(_ id: String) throws -> SuiteDefinition { try checked[id] ?? read(id) }

    private func read(_ id: String) throws -> SuiteDefinition {
        guard let folder = folders[id] else { throw SuiteError.unknownSuite(id: id, known: ids) }
        let file = "\(folder)/suite.yaml"
        let definition = try SuiteDefinition(file: file)
        guard definition.id == id else {
            throw SuiteError.definition(
                file: file, reason: "`id`: expected the folder's name “\(id)”, found “\(definition.id)”")
        }
        return definition
    }

    /// Makes an id stand for an earlier version of its suite, whose definition is `suite-VERSION.yaml` in the suite's folder.
    ///
    /// Throws: `SuiteError.unknownSuite` with the versions that there are.
    package mutating func select(version: String, of id: String) throws {
        let current = try read(id)
        let folder = folder(of: current)
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
        let earlier = names.filter { $0.hasPrefix("suite-") && $0.fileEnding == "yaml" }
            .map { String($0.withoutEnding.trimmingPrefix("suite-")) }.sorted()
        guard version == current.version || earlier.contains(version) else {
            throw SuiteError.unknownSuite(
                id: "\(id)@\(version)", known: (earlier + [current.version]).map { "\(id)@\($0)" })
        }
        checked[id] =
            version == current.version
            ? current : try SuiteDefinition(file: "\(folder)/suite-\(version).yaml")
    }

    /// The folder of a suite's files.
    package func folder(of definition: SuiteDefinition) -> String { folders[definition.id] ?? definition.id }

    /// Opens a suite.
    ///
    /// - Parameter files: the user's manifest or folder, for the suites that ask for one.
    ///
    /// Throws: `SuiteError` when the id is unknown, files are missing or given in vain, or they cannot be used.
    package func suite(_ id: String, files: String? = nil) throws -> any Suite {
        try suite(id, files: files, annotations: nil)
    }

    /// - Parameter annotations: the user's annotation file of a dataset, which replaces those that its definition names. For the user's
    ///   own folder, the table that selects its samples.
    package func suite(_ id: String, files: String?, annotations: String?) throws -> any Suite {
        let definition = try definition(id)
        if let annotations, ![.dataset, .user].contains(definition.source) {
            throw SuiteError.definition(
                file: annotations,
                reason: "the test set “\(id)” is not a public dataset and takes no annotations")
        }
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
            throw SuiteError.unmatched(
                "\(option) applies to your own folders and manifests, not to the test set “\(id)”; "
                    + "select its samples with --categories or --limit")
        }
        let folder = folder(of: definition)
        switch (definition.source, files) {
        case (.user, let files?):
            var options = inputOptions
            options.table = annotations
            return try FolderSuite(definition: definition, path: files, decoder: decoder, options: options)
        case (.user, nil): throw SuiteError.needsData(suite: id)
        case (.dataset, let files?):
            var suite = try DatasetSuite(
                definition: definition, data: files, suiteFolder: folder, annotations: annotations,
                columns: inputOptions.columns)
            suite.decoder = decoder
            return suite
        case (.dataset, nil):
            let homepage = definition.dataset?.homepage ?? ""
            let advice = try DatasetRelease(suiteFolder: folder).advice(for: definition)
            throw SuiteError.needsDataset(
                suite: id, homepage: advice.map { "\($0) See \(homepage)" } ?? homepage)
        case (_, let files?): throw SuiteError.takesNoData(suite: id, path: files)
        case (.procedural, nil): return try DemoSuite(definition: definition)
        case (.manifest, nil):
            return try FolderSuite(
                definition: definition, path: "\(folder)/\(definition.manifest ?? "")", decoder: decoder,
                options: inputOptions)
        }
    }
}
