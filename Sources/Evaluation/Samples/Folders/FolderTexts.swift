import Files
import Foundation
import Hashing

// Reads the manifests, caption files and prompt lists that a folder scan finds next to the samples.
//
// There are three sources of prompts, tried in this order. A manifest is a table such as `manifest.csv` or `metadata.jsonl` that
// lists the files of its folder. A caption is a text with the sample's name: `sea.txt` for `sea.png`. A prompt list, such as
// `prompts.txt`, serves all samples in and below its folder that still have no prompt.
//
// A `metadata` file may belong to another program. If it cannot be read, the scan records an `Issue` and goes on.
extension FolderScan {
    /// A file that may describe a folder's samples and could not be used.
    struct Issue {
        var folder: String
        var error: TestSetError
        /// A table that lists no files, but may have the names and prompts of the videos.
        var table: String?
        /// Whether it is another program's manifest, which is not reported.
        var isForeign = false

        /// The text for a command that goes on without the file.
        var note: String { error.replacingAnswers(with: "the file is not read as a manifest").description }
    }

    /// Adds the samples of the outermost manifests. A manifest describes its folder and those below.
    ///
    /// - Returns: the other folders, and why `metadata` files are no manifests.
    /// - Throws: `TestSetError` for a manifest that cannot be read, or names only files that are not there.
    mutating func addManifests() throws -> ([FileTree.Folder], [Issue]) {
        var manifests: [(folder: String, manifest: Manifest)] = []
        var issues: [Issue] = []
        var unlistedFolders: [FileTree.Folder] = []
        let below = Self.indicesByFolder(below: tree.folders.map(\.path))
        var described: Set<Int> = []
        for (index, var folder) in tree.folders.enumerated() where !described.contains(index) {
            folder.files.removeAll { [path = folder.path] in
                options.excludes(text: tree.absolute(path + $0), below: tree.root)
            }
            guard let name = Manifest.name(among: folder.files) else {
                unlistedFolders.append(folder)
                for name in folder.files where name.fileEnding == ManifestText.parquet {
                    let error = ManifestText.refusal(of: tree.absolute(folder.path + name))
                    issues.append(Issue(folder: folder.path, error: error))
                }
                continue
            }
            let file = tree.absolute(folder.path + name)
            do {
                let manifest =
                    try purpose == .inputs
                    ? Manifest.partial(file, in: tree, options: options)
                    : Manifest(
                        file: file, isComplete: false, listsResults: purpose == .videos, options: options)
                if purpose != .inputs { try manifest.requireVideos() }
                // A manifest without any file of the user's pattern or table describes something else, such as previews.
                if pattern != nil || hasListedFiles, !manifest.samples.contains(where: isNamedByUser) {
                    unlistedFolders.append(folder)
                    continue
                }
                for note in manifest.notes + (purpose == .references ? manifest.remarks.doubts : []) {
                    counts.note(note)
                }
                join.remarks.add(manifest.remarks)
                manifests.append((folder.path, manifest))
                let inner = below[folder.path, default: []]
                described.formUnion(inner)
                use([file] + manifest.samples.flatMap(\.files), in: inner.map { tree.folders[$0] })
                if let error = manifest.absence {
                    issues.append(Issue(folder: folder.path, error: error))
                }
            } catch let error as TestSetError
                where !Manifest.isForThisProgram(name) || options.hasStatedLayout
            {
                unlistedFolders.append(folder)
                var issue = Issue(folder: folder.path, error: error, table: folder.path + name)
                if case .missingColumn = error { issue.isForeign = Manifest.isForThisProgram(name) }
                issues.append(issue)
            } catch let error as TestSetError {
                guard case .missingColumn = error else { throw error }
                throw TestSetError.question(
                    InputQuestion(
                        error.description,
                        answers: [.init(if: "the file is another program's", [.exclude(name)])]))
            }
        }
        hasManifest = manifests.contains { Manifest.isForThisProgram($0.manifest.file.fileName) }
        for (folder, manifest) in manifests {
            // With several manifests, ids start with their manifest's folder.
            let prefix = manifests.count > 1 ? folder : ""
            samples += manifest.samples.map { sample in
                var sample = sample
                sample.id = prefix + sample.id
                sample.row.formerIDs = sample.row.formerIDs.mapValues { prefix + $0 }
                if SourceVideoGroup.isLabel(sample.group), !prefix.isEmpty {
                    sample.group? += " in \(folder)"
                }
                return sample
            }
            locations += manifest.locations.map { $0?.inside(folder) }
        }
        return (unlistedFolders, issues)
    }

    /// Maps each folder to the indices of the paths that are in or below it.
    private static func indicesByFolder(below paths: [String?]) -> [String: [Int]] {
        paths.enumerated().reduce(into: [:]) { indicesByFolder, path in
            for folder in path.element.map(FileTree.folders(around:)) ?? [] {
                indicesByFolder[folder, default: []].append(path.offset)
            }
        }
    }

    mutating func use(_ files: [String], in folders: [FileTree.Folder]) {
        let named = Set(files.map(\.standardizedPath))
        for inner in folders {
            // A sample may be a folder of frames.
            let isNamed = named.contains(tree.absolute(inner.path).standardizedPath)
            used.formUnion(
                inner.files.map { inner.path + $0 }
                    .filter { isNamed || named.contains(tree.absolute($0).standardizedPath) })
        }
    }

    /// Adds a note for the first few tables that could not be used. Each sample without a prompt keeps the issue of its nearest
    /// folder as the reason.
    mutating func tell(_ all: [Issue]) {
        let issues = all.filter { !$0.isForeign }
        let mostNotes = 3
        for issue in issues.prefix(mostNotes) { counts.note(.routine(issue.note)) }
        if issues.count > mostNotes {
            counts.note(.routine("\(issues.count - mostNotes) more `metadata` files list no samples"))
        }
        let texts = Dictionary(
            issues.map { ($0.folder, $0.note) }, uniquingKeysWith: { first, _ in first })
        for index in samples.indices where samples[index].prompt == nil && samples[index].promptIssue == nil {
            let folders = FileTree.folders(around: tree.relative(samples[index].file ?? ""))
            samples[index].promptIssue = folders.reversed().lazy.compactMap { texts[$0] }.first
        }
    }

    /// Gives samples the prompts in files of their own names: `NAME.txt`, or a record such as `NAME.json`.
    mutating func addCaptions(_ folders: [FileTree.Folder], to indices: [Int]) throws {
        let texts = folders.flatMap { folder in folder.files.map { folder.path + $0 } }.filter(Caption.isText)
        // Cameras and old models write endings in capitals.
        let files = Dictionary(texts.map { ("\($0.withoutEnding).\($0.fileEnding)", $0) }) { first, _ in first
        }
        for index in indices {
            let stem = samples[index].file.map(tree.relative)?.withoutEnding ?? ""
            for file in Caption.endings.compactMap({ files["\(stem).\($0)"] }) {
                do {
                    guard let prompt = try Caption.prompt(in: tree.absolute(file), options) else { continue }
                    samples[index].prompt = prompt
                    join.remarks.describedFiles.insert(samples[index].file ?? "")
                } catch let error as TestSetError {
                    try reportUnreadablePrompts(error, [index])
                }
                used.insert(file)
                break
            }
        }
    }

    static let promptNames = ["prompts", "captions", "prompt", "caption"]

    /// Gives samples without a prompt those of a file `prompts`, or of a folder `prompts` with texts, in any folder above them.
    mutating func addPrompts(_ folders: [FileTree.Folder]) throws {
        let known = Set(folders.map(\.path))
        // A folder of frames may have its prompt inside.
        let paths = samples.map {
            $0.file.map(tree.relative).map { known.contains($0 + "/") ? $0 + "/" : $0 }
        }
        let indicesByFolder = Self.indicesByFolder(below: paths)
        // The nearest prompts win.
        for folder in folders.sorted(by: { $0.path.utf8.count > $1.path.utf8.count }) {
            guard let (path, files) = prompts(in: folder, known),
                tree.absolute(path).standardizedPath != options.prompts?.standardizedPath
            else { continue }
            let below = indicesByFolder[folder.path, default: []].filter {
                samples[$0].prompt == nil && !join.hasRow(samples[$0])
            }
            guard !below.isEmpty else { continue }
            let source = PromptSource(file: tree.absolute(path), options: options)
            if !folder.path.isEmpty, let prompt = source.sharedPrompt(of: below.map { samples[$0] }) {
                for index in below { samples[index].prompt = prompt }
                used.insert(path)
                continue
            }
            used.formUnion(files + [source.nameList(for: samples).map(tree.relative)].compactMap(\.self))
            let others = excluded.filter { $0.file?.hasPrefix(tree.absolute(folder.path)) == true }
            do {
                try give(source, to: below, besides: others)
            } catch let error as TestSetError {
                try reportUnreadablePrompts(error, below)
            }
        }
    }

    private mutating func read(_ source: PromptSource, for indices: [Int], besides others: [Sample] = [])
        throws
    {
        if purpose == .inputs {
            return try join.add(source, to: indices.map { samples[$0] }, besides: others, in: tree)
        }
        let match = try source.give(to: &samples, indices, besides: others)
        // Matches for finished videos are described later, together with those of the other models.
        if purpose == .videos { return counts.add(match) }
        if let text = match.text { counts.note(.routine(text)) }
    }

    /// How many parent folders are searched for a prompt list. Lists further up probably belong to another project.
    private static let searchedParents = 2

    /// The nearest list of prompts above a folder. The search ends at the working directory.
    static func promptList(above root: String) -> String? {
        let names = promptNames.flatMap { name in (["txt"] + ManifestText.extensions).map { "\(name).\($0)" }
        }
        let workingDirectory = ".".standardizedPath
        var folder = (root.isEmpty ? "." : root).standardizedPath
        for _ in 0..<searchedParents where folder != workingDirectory && folder != "/" {
            folder = folder.parentFolder
            for name in names {
                let path = "\(folder)/\(name)"
                FileDigests.current.see(path)
                guard PathKind(at: path) == .file else { continue }
                return root.hasPrefix("/") ? path : String(path.trimmingPrefix(workingDirectory + "/"))
            }
        }
        return nil
    }

    /// Reads prompts by name, and uses `--match` only if that fails. The option may be meant for other files, such as
    /// references.
    private mutating func give(_ source: PromptSource, to indices: [Int], besides others: [Sample]) throws {
        do {
            try read(source, for: indices, besides: others)
        } catch is TestSetError where options.match != nil {
            try read(
                PromptSource(file: source.file, by: options.match, options: options), for: indices,
                besides: others)
        }
    }

    /// Counts the file of `--prompts` as used, if it lies in this folder.
    mutating func useNamedPrompts() {
        guard let file = options.prompts else { return }
        let list = PromptSource(file: file, options: options).nameList(for: samples)
        let files = (try? PromptFiles(file, options: options).all) ?? []
        use(files + [list].compactMap(\.self), in: tree.folders)
    }

    /// Files that may hold prompts, and that no sample uses.
    var unusedTexts: [String] {
        let ofExcluded = Set(excluded.compactMap { $0.file?.withoutEnding })
        let emptiedFolders = Set(excluded.compactMap(\.file?.parentFolder))
            .subtracting(samples.compactMap(\.file?.parentFolder) + [tree.root])
        func isCaptionOfExcluded(_ file: String) -> Bool {
            let isInSampleFolder =
                file.fileName.withoutEnding == "prompt" && emptiedFolders.contains(file.parentFolder)
            // A benchmark's table and its logo may both have the benchmark's name.
            return (isInSampleFolder || ofExcluded.contains(file.withoutEnding))
                && (try? Caption.prompt(in: file, options)) != nil
        }
        return tree.texts(options).filter { !used.contains(tree.relative($0)) && !isCaptionOfExcluded($0) }
    }

    /// Takes the prompts from a `metadata` table that names the videos without their paths. Returns whether it does.
    mutating func addPrompts(in issue: Issue) throws -> Bool {
        // A test set finds it like any other table.
        guard purpose != .inputs, let table = issue.table else { return false }
        let below = samples.indices.filter {
            samples[$0].prompt == nil && samples[$0].file?.hasPrefix(tree.absolute(issue.folder)) == true
        }
        let source = PromptSource(file: tree.absolute(table), options: options)
        guard !below.isEmpty else { return false }
        guard source.names(below.map { samples[$0] }) else { return false }
        try read(source, for: below)
        used.insert(table)
        return true
    }

    /// If no generated video has a prompt yet, reads the prompts from the unused table that names the videos. Tables of the same
    /// form count as one. With several unrelated tables, nothing is read.
    mutating func addDescribingTables() throws {
        guard options.takesWholeRows, !options.hasPromptsOfVideos,
            samples.allSatisfy({ $0.prompt == nil && $0.promptIssue == nil })
        else { return }
        let unused = unusedTexts.filter { ManifestText.extensions.contains($0.fileEnding) }
        guard !unused.isEmpty else { return }
        let tables = PromptCandidate.all(among: unused, in: tree, options: options).filter {
            $0.kind == .table
        }
        guard tables.count == 1 else { return }
        let source = PromptSource(file: tables[0].argument, options: tables[0].stated(in: options))
        do {
            try read(source, for: Array(samples.indices), besides: excluded)
            used.formUnion(tables[0].files.map(tree.relative))
            counts.explain("prompts are read from \(source.file)")
        } catch let error as TestSetError {
            try reportUnreadablePrompts(error, Array(samples.indices))
        }
    }

    /// - Returns: the path of the file or folder, and the files that it consists of.
    private func prompts(in folder: FileTree.Folder, _ known: Set<String>) -> (String, [String])? {
        let endings = ["txt"] + ManifestText.extensions + ManifestText.foreign
        let list = folder.files.first(named: Self.promptNames, endings)
        if let list { return (folder.path + list, [folder.path + list]) }
        return Self.promptNames.lazy.map { folder.path + $0 }.filter { known.contains($0 + "/") }
            .map { path in (path, tree.files.filter { $0.hasPrefix(path + "/") }) }
            .first { path, files in
                // Tables in such a folder are found like any others.
                files.allSatisfy {
                    Caption.isText($0) && !options.excludes(text: tree.absolute($0), below: tree.root)
                }
                    && (try? PromptFiles(tree.absolute(path), options: options).captions.isEmpty) == false
            }
    }

    /// Reports unreadable prompts. Finished videos get a note. For a test set it throws, unless `--prompts` names others.
    private mutating func reportUnreadablePrompts(_ error: TestSetError, _ indices: [Int]) throws {
        guard purpose != .inputs else {
            if options.prompts == nil { throw error }
            return
        }
        counts.note(.routine(error.readableDescription))
        for index in indices where samples[index].prompt == nil {
            samples[index].promptIssue = error.readableDescription
        }
    }
}

extension FileTree {
    /// The lists and tables that the user has not excluded.
    func texts(_ options: InputOptions) -> [String] {
        files(notExcludedBy: options) { Self.listEndings.contains($0.fileEnding) }
    }

    /// The remaining files that are no images or videos.
    func unknownFiles(_ options: InputOptions) -> [String] {
        files(notExcludedBy: options) {
            !Self.listEndings.contains($0.fileEnding) && !FileKind(path: $0).isMedia
        }
    }

    private static let listEndings =
        ["txt", "caption", ManifestText.parquet, "xlsx", "xls", "ods"] + ManifestText.extensions

    private func files(notExcludedBy options: InputOptions, where isMeant: (String) -> Bool) -> [String] {
        var exclusions = InputOptions()
        exclusions.exclude = options.exclude
        return files.filter(isMeant).map(absolute).filter { exclusions.selects($0, below: root) }
    }
}

extension Manifest {
    /// Returns the name of a folder's manifest. A `manifest` file is meant for i2vbench; a `metadata` file may be any
    /// program's.
    static func name(among names: [String]) -> String? {
        names.first(named: ["manifest", "metadata"], ManifestText.extensions)
    }

    static func isForThisProgram(_ name: String) -> Bool { !name.lowercased().hasPrefix("metadata") }

    static func file(in folder: String) -> String? {
        FileDigests.current.see(folder)
        let names = try? FileManager.default.contentsOfDirectory(atPath: folder)
        return names.flatMap(name(among:)).map { "\(folder)/\($0)" }
    }
}

extension [String] {
    /// Returns the first file with one of the names and extensions, in their order of precedence. Letter case is ignored.
    fileprivate func first(named names: [String], _ endings: [String]) -> String? {
        let spellings = Dictionary(map { ($0.lowercased(), $0) }) { first, _ in first }
        return names.lazy.flatMap { name in endings.lazy.compactMap { spellings["\(name).\($0)"] } }.first
    }
}
