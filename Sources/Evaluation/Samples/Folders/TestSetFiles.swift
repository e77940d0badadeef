import Files

/// The user's own input images or videos, from a folder or a manifest, with their prompts.
package struct TestSetFiles: Sendable {
    package private(set) var samples: [Sample] = []
    package private(set) var counts = FileCounts(noun: "sample")
    /// What the user must know before videos are generated: empty prompts, and prompt files that were not used. The notes
    /// of `counts` include them.
    package private(set) var warnings: [String] = []
    /// The patterns that select among the finished videos beside it.
    package private(set) var videoPatterns = InputOptions()
    private var excluded: [Sample] = []
    private var remarks = TableRemarks()

    /// - Throws: `TestSetError` with the file and line.
    package init(at path: String, options given: InputOptions) throws {
        var options = given
        options.hasPattern = FieldPattern(testSet: path) != nil
        var scan = try read(path, &options)
        var absent = options.patterns(absentFrom: samples + excluded)
        if options.sharesPatterns, !absent.include.isEmpty, absent.include == options.include {
            var all = given
            all.include = []
            self = try TestSetFiles(at: path, options: all)
            videoPatterns.include = options.include
            return
        }
        if options.sharesPatterns { swap(&videoPatterns.exclude, &absent.exclude) }
        guard !samples.isEmpty else { throw options.nothingSelected(in: path, of: excluded) }
        for note in absent.unusedPatterns(among: []) { counts.note(.routine(note)) }
        do {
            if let file = options.prompts { try addPrompts(from: file, &scan, options) }
        } catch {
            try scan?.requireOneInput(among: samples)
            throw error
        }
        if var scan {
            try scan.requireFirstFrames(among: samples)
            try scan.requireOneInput(among: samples)
            // A row replaces the category of a folder, but not that of the user's pattern.
            try scan.pattern?.name(&samples) { _ in false }
            if remarks.hasColumns { scan.use(samples.flatMap(\.files), in: scan.tree.folders) }
            counts.see(scan.tree, using: scan.used)
            if let warning = scan.warningAboutFrames(among: samples) { remarks.warnings.append(warning) }
        }

        warnings = remarks.warnings + promptWarnings(at: path, unused: scan?.unusedTexts ?? [], options)
        if !options.columns.isEmpty, !remarks.hasColumns {
            warnings.append(
                "--column has no effect, because no table with columns was read; name one with --prompts")
        }
        for note in (remarks.notes + warnings).map(Note.routine) + remarks.doubts { counts.note(note) }
        warnings += remarks.doubts.texts
        samples.settleArrayRanges(of: \.video)
        samples.settleArrayRanges(of: \.reference)
    }

    /// - Parameter options: a table that does not have the exact names of the files becomes their `prompts`.
    /// - Returns: nil if a table has named the samples.
    private mutating func read(_ path: String, _ options: inout InputOptions) throws -> FolderScan? {
        let root = FieldPattern.root(ofTestSet: path)
        guard let kind = PathKind(at: root) else {
            throw TestSetError.unreadable(file: root, reason: "no such file or folder")
        }
        if let table = options.table {
            guard PathKind(at: path) == .folder else {
                throw TestSetError.definition(
                    file: path, reason: "expected the folder with the files of \(table)")
            }
            if try select(rowsOf: table, in: FileTree(root: path), options.besidePrompts) { return nil }
            guard options.prompts == nil else {
                throw TestSetError.definition(
                    file: table, reason: "no column has the names of the files in \(path)")
            }
            options.prompts = table
        }

        guard kind == .folder else {
            let manifest = try Manifest(file: path, options: options.besidePrompts)
            samples = manifest.samples
            remarks = manifest.remarks
            counts = FileCounts(of: samples, noun: "sample")
            excluded = options.select(from: &samples, below: path.parentFolder, &counts)
            return nil
        }
        let scan = try FolderScan(root: path, purpose: .inputs, options: options.besidePrompts)
        samples = scan.samples
        counts = scan.counts
        excluded = scan.excluded
        remarks = scan.join.remarks
        return scan
    }

    /// Returns false if no column has the names of the files.
    private mutating func select(rowsOf file: String, in tree: FileTree, _ options: InputOptions) throws
        -> Bool
    {
        let index = FileIndex(tree)
        guard var table = try TestSetTable(file: file, naming: index, options: options) else { return false }
        try table.locateFiles(in: index, keepsIDs: true, options)
        samples = try table.selectSamples(in: tree, as: options.naming)
        guard !samples.isEmpty else {
            throw TestSetError.empty(file: file, expected: "a row whose files all exist")
        }
        remarks = table.remarks

        let listed = Set(samples.flatMap(\.files) + [file])
        let used = tree.files.filter {
            listed.contains(tree.absolute($0)) || listed.contains(tree.absolute($0.parentFolder))
        }
        counts.samples = samples.count
        counts.see(tree, using: Set(used))
        excluded = options.select(from: &samples, below: tree.root, &counts)
        return true
    }

    private mutating func addPrompts(from file: String, _ scan: inout FolderScan?, _ options: InputOptions)
        throws
    {
        if let pattern = FieldPattern(testSet: file) { return try addPrompts(at: pattern, &scan, options) }
        let source = try PromptSource(named: file, by: options.match, options: options)
        if source.meansFileNames {
            for index in samples.indices {
                samples[index].prompt = PromptSource.prompt(inNameOf: samples[index])
            }
            return
        }
        var join = TableJoin()
        do {
            try join.add(source, to: samples, besides: excluded, in: scan?.tree)
        } catch TestSetError.unmatched(let text)
            where options.table == nil && scan?.warningAboutFrames(among: samples) != nil
        {
            throw TestSetError.unmatched(
                "\(text). If its rows name folders of frames, give \(file) as the test set, and the folder with --data"
            )
        }
        remarks.add(join.remarks)
        if file == options.table, let tree = scan?.tree {
            let unlisted = samples.filter { !join.hasRow($0) }
            scan?.used.subtract(unlisted.flatMap(\.files).map(tree.relative))
            counts.samples -= unlisted.count
            samples = samples.filter(join.hasRow)
        }
        join.apply(to: &samples, &counts)
    }

    /// The paths have fields or wildcards, as in `tasks/{category}/{sample}/task.txt` or `lists/*.csv`.
    private mutating func addPrompts(
        at pattern: FieldPattern, _ scan: inout FolderScan?, _ options: InputOptions
    ) throws {
        let values = samples.map { sample in
            let usual = [FieldPattern.sample: sample.id.fileName, FieldPattern.category: sample.category]
            return usual.merging(scan?.pattern?.reading(of: sample)?.values ?? [:]) { _, stated in stated }
        }
        var join = TableJoin()
        var read: [String] = []
        for indices in samples.indices.grouped(by: { pattern.filled(with: values[$0]) }) {
            let files = pattern.existingPaths(with: values[indices[0]])
            let ownSamples = indices.map { samples[$0] }
            guard let file = files.first else { continue }
            guard files.count == 1 else {
                let tables = try join.addNamedRows(
                    of: files, to: ownSamples + excluded, in: scan?.tree, options)
                guard !tables.isEmpty else {
                    throw TestSetError.severalPromptFiles(files, fitting: pattern.text)
                }
                read += tables
                continue
            }

            let source = PromptSource(file: file, by: options.match, options: options)
            if let prompt = try pattern.fields.contains(FieldPattern.sample)
                ? Caption.prompt(in: file)
                : source.sharedPrompt(of: ownSamples, isOfCategory: file.fileEnding == "txt")
            {
                for index in indices { samples[index].prompt = prompt }
            } else {
                try join.add(source, to: ownSamples, besides: excluded, in: scan?.tree)
            }
            read.append(file)
        }
        guard !read.isEmpty else {
            throw TestSetError.unreadable(file: pattern.filled(with: values[0]), reason: "no such file")
        }
        if let folders = scan?.tree.folders { scan?.use(read, in: folders) }
        remarks.add(join.remarks)
        join.apply(to: &samples, &counts)
    }

    private func promptWarnings(at path: String, unused: [String], _ options: InputOptions) -> [String] {
        let silent = samples.filter { ($0.prompt ?? "").trimmed.isEmpty }
        // Where all samples have a prompt, only a file that is named like prompts deserves a warning.
        let candidates = unused.filter { !silent.isEmpty || Self.isNamedLikePrompts($0) }
            .sorted { Self.isNamedLikePrompts($0) && !Self.isNamedLikePrompts($1) }
        let files =
            candidates.prefix(3).joined(separator: ", ")
            + (candidates.count > 3 ? " and \(candidates.count - 3) more" : "")
        let unusedAdvice =
            "\(files) \(candidates.count == 1 ? "was" : "were") not used; to take the prompts from a file, "
            + "name it with --prompts"
            + Self.advice(onTablesAmong: candidates, below: FieldPattern.root(ofTestSet: path))
        guard let first = silent.first else {
            return options.needsPrompts && !candidates.isEmpty ? [unusedAdvice] : []
        }
        let lack =
            "\(path): \(silent.count) of \(samples.count) samples \(silent.count == 1 ? "has" : "have") no prompt, "
            + "such as \(first.id)"
        guard options.needsPrompts else { return silent.count < samples.count ? [lack] : [] }
        let usualAdvice =
            first.id.fileName.split { " _-".contains($0) }.count { $0.allSatisfy(\.isLetter) } >= 3
            ? "if the file names are the prompts, add --prompts \(InputOptions.promptsInFileNames)"
            : "add prompts with --prompts FILE"
        var advice = first.promptIssue ?? (candidates.isEmpty ? usualAdvice : unusedAdvice)
        if first.promptIssue == nil, remarks.hasColumns, candidates.isEmpty, silent.count == samples.count {
            advice = "name their column with --column prompt=HEADER, or \(advice)"
        } else if first.promptIssue == nil, remarks.hasColumns, options.table == nil,
            PathKind(at: path) == .folder,
            let table = options.prompts
        {
            advice = "to use only the listed samples, give \(table) as the test set, with --data \(path)"
        }
        return ["\(lack), and will be generated from empty text; \(advice)"]
    }

    /// The pattern for the largest group of tables with one ending and depth; empty if there are no two such tables.
    private static func advice(onTablesAmong files: [String], below root: String) -> String {
        let outer = root.split(separator: "/").count
        let patterns = files.filter(ManifestText.isTable).map { file in
            let depth = max(1, file.split(separator: "/").count - outer)
            let start = root.hasSuffix("/") ? String(root.dropLast()) : root
            return start + String(repeating: "/*", count: depth) + "." + file.fileEnding
        }
        guard let alike = patterns.twins(by: \.self).max(by: { $0.count < $1.count }) else { return "" }
        return "; if the rows of \(alike.count) tables name the samples, add --prompts '\(alike[0])'"
    }

    private static func isNamedLikePrompts(_ path: String) -> Bool {
        let name = path.fileName.lowercased()
        return name.contains("prompt") || name.contains("caption")
    }
}

extension InputOptions {
    /// With a file of prompts, the stated columns are those of that file.
    fileprivate var besidePrompts: InputOptions {
        guard prompts != nil else { return self }
        var options = self
        options.columns = [:]
        options.needsPrompts = false
        return options
    }
}
