import Files
import Media
import Records

/// The user's own input images or videos, from a folder or a manifest, with their prompts.
///
/// For example, a folder with `boats/sea.png` and a table that has the row `sea.png,a calm sea` gives the sample `boats/sea` with
/// that prompt. `init(scanning:)` has the main steps:
/// 1. `read` finds the samples, with a scan of the folder or from a manifest.
/// 2. `addPrompts` joins them with the rows or lines of `--prompts`.
/// 3. `finish` drops the files that a table of samples does not list, and counts all files.
/// 4. Notes and warnings are collected.
///
/// `init(at:)` wraps this in a search for prompt files that the user has not named. Ambiguous files raise a *question*: an error
/// that proposes options. Each proposal is *tried* by reading the folder again with it, so that only working ones are shown.
package struct TestSetFiles: Sendable {
    package private(set) var samples: [Sample] = []
    package private(set) var counts = FileCounts(noun: "sample")
    /// Warnings to show before videos are generated, such as about empty prompts. The notes of `counts` include them.
    package private(set) var warnings: [String] = []
    /// The patterns that select among the finished videos beside it.
    package private(set) var videoPatterns = InputOptions()
    /// The lists and tables in its folder that were not read.
    private(set) var unusedTexts: [String] = []
    /// The images or videos that are skipped because the tables have no row for them, by their paths below the folder.
    private(set) var unlistedFiles: [String] = []
    /// Whether a file called `manifest` in its folder was read.
    private(set) var hasManifest = false
    private var hasUnusedInputs = false
    private var excluded: [Sample] = []
    private var remarks = TableRemarks()

    /// - Throws: `TestSetError` with the file and line. The answers to a question have been tried.
    package init(at path: String, options: InputOptions) throws {
        self = try ReadingCache.keepingResults {
            do {
                return try PromptSearch(at: path, options: options).explainedTestSet()
            } catch TestSetError.question(let question) {
                let tried = question.tried { changes in
                    let search = PromptSearch(at: changes.testSet ?? path, options: options.applying(changes))
                    // The user's own pattern or manifest says which folders are meant. Otherwise the edition is chosen before
                    // any unused list is proposed, because that list may belong to another edition.
                    if PathKind(at: path) == .folder, let found = try? search.testSet(),
                        let editions = Editions(among: found.samples)
                    {
                        throw TestSetError.question(editions.question(below: path))
                    }
                    return try search.explainedTestSet().samples
                }
                throw TestSetError.question(tried)
            }
        }
    }

    /// Reads the folder of a public dataset. It asks nothing about unused lists, since a dataset takes no options that could
    /// answer.
    package init(ofDatasetAt path: String, options: InputOptions) throws {
        do {
            self = try PromptSearch(at: path, options: options).testSet()
        } catch let error as TestSetError {
            throw error.replacingAnswers(
                with: "list the videos and their captions in a table, and name it with --annotations")
        }
    }

    /// Reads the prompts that the options name, and those in the usual places.
    init(reading path: String, options: InputOptions) throws {
        self = try ReadingCache.value(for: [path: options]) {
            try TestSetFiles(scanning: path, options: options)
        }
    }

    private init(scanning path: String, options given: InputOptions) throws {
        var options = given
        options.hasPattern = FieldPattern(testSet: path) != nil
        var scan = try read(path, &options)
        var absent = options.patterns(absentFrom: samples + excluded)
        // `--include` may be meant for the generated videos. If it matches no file here, read the test set without it.
        if options.sharesPatterns, !absent.include.isEmpty, absent.include == options.include {
            var all = given
            all.include = []
            self = try TestSetFiles(reading: path, options: all)
            videoPatterns.include = options.include
            return
        }
        if options.sharesPatterns { swap(&videoPatterns.exclude, &absent.exclude) }
        guard !samples.isEmpty else { throw options.nothingSelected(in: path, of: excluded) }
        for note in absent.unusedPatterns(among: []) { counts.note(.routine(note)) }
        // If the table was found by the search and lists no files, frames or masks may still have been taken for samples.
        if let scan, !options.foundTables.isEmpty, !scan.hasListedFiles, samples.contains(where: \.hasPrompt)
        {
            try scan.requireSamples(among: samples, described: remarks.describedFiles)
        }
        do {
            if let file = options.prompts { try addPrompts(from: file, &scan, options) }
        } catch {
            try scan?.requireSamples(among: samples, described: remarks.describedFiles)
            throw error
        }
        if var scan { try finish(&scan, options) }
        if FieldPattern(testSet: path)?.fields.contains(FieldPattern.category) != true {
            useImpliedCategories()
        }

        let facts = [
            Self.note(onSkipped: unlistedFiles, as: ScoreFact.Kind.filesWithoutRow, at: path),
            Self.note(onSkipped: scan?.otherArrays ?? [], as: ScoreFact.Kind.otherArrays, at: path),
            noteOnMissingPrompts(at: path, options),
        ].compactMap(\.self)
        warnings = remarks.warnings
        if !options.columns.isEmpty, !remarks.hasColumns {
            warnings.append(
                "--column has no effect, because no table with columns was read; name one with --prompts")
        }
        for note in (remarks.notes + warnings).map(Note.routine) + facts + remarks.doubts {
            counts.note(note)
        }
        warnings += (facts + remarks.doubts).texts
        samples.settleArrayRanges(of: \.video)
        samples.settleArrayRanges(of: \.reference)
    }

    /// The samples without a prompt, except those whose table row has an empty one.
    var samplesWithoutRow: [Sample] {
        samples.filter {
            !$0.hasPrompt && !(remarks.definesSamples && remarks.describedFiles.contains($0.file ?? ""))
        }
    }

    /// Whether a further table could give it prompts or samples.
    var mayLackPrompts: Bool { !samplesWithoutRow.isEmpty || !unlistedFiles.isEmpty || hasUnusedInputs }

    /// Whether every row was found by its name, and no two tables disagree.
    var hasCertainRows: Bool { !remarks.isUncertain }

    var unexplainedGuess: String? { remarks.unexplainedGuess }

    mutating func noteDescription(by tables: [String]) {
        let others = tables.count > 1 ? " and \(tables.count - 1) more" : ""
        counts.note(.routine("the samples are described by \(tables[0])\(others)"))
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
            if PathKind(at: table) == .file,
                try select(rowsOf: table, in: FileTree.listing(path), options.besidePrompts)
            {
                return nil
            }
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
        let scan = try FolderScan(root: path, purpose: .inputs, options: options.besidePrompts) {
            [options] tree in
            ListedFiles(in: tree, options: options)
        }
        samples = scan.samples
        counts = scan.counts
        excluded = scan.excluded
        remarks = scan.join.remarks
        hasManifest = scan.hasManifest
        return scan
    }

    /// A column such as `domain` divides the samples only if nothing else does, because it is less certain than their folders.
    private mutating func useImpliedCategories() {
        let described = excluded.filter { remarks.describedFiles.contains($0.file ?? "") }
        guard Set((samples + described).map(\.category)).count == 1 else { return }
        for (index, sample) in samples.enumerated() {
            samples[index].category = sample.row.impliedCategory ?? sample.category
        }
    }

    /// Settles which files of a folder are samples, now that their prompts are known, and counts them.
    private mutating func finish(_ scan: inout FolderScan, _ options: InputOptions) throws {
        var samplesNotInTable: [Sample] = []
        if remarks.definesSamples || options.prompts != nil && options.prompts == options.table {
            let found = scan.foundFiles.subtracting(remarks.describedFiles)
            func hasNoRow(_ sample: Sample) -> Bool {
                sample.prompt == nil && found.contains(sample.file ?? "")
            }
            samplesNotInTable = samples.filter(hasNoRow)
            samples.removeAll(where: hasNoRow)
            counts.samples -= samplesNotInTable.count
            scan.used.subtract(samplesNotInTable.flatMap(\.files).map(scan.tree.relative))
        }
        guard !samples.isEmpty else {
            throw TestSetError.empty(file: scan.tree.root, expected: "a file that has a row in its table")
        }
        try scan.requireSamples(among: samples, described: remarks.describedFiles)
        // A row replaces the category of a folder, but not that of the user's pattern.
        try scan.pattern?.name(&samples) { _ in false }
        if remarks.hasColumns { scan.use(samples.flatMap(\.files), in: scan.tree.folders) }
        counts.see(scan.tree, using: scan.used, noMedia: Set(scan.otherArrays))
        unusedTexts = scan.unusedTexts

        let tree = scan.tree
        let unused = Self.unusedMedia(in: tree, beside: scan.used.union(scan.otherArrays), options).filter {
            scan.pattern?.fits(tree.absolute($0)) != false
        }
        hasUnusedInputs = unused.contains(where: FolderKind.input.holds)
        if remarks.definesSamples || options.table != nil || scan.hasManifest {
            unlistedFiles = files(among: unused, like: samples + samplesNotInTable)
        }
    }

    /// The selected images and videos that belong to no sample, by their paths below the folder.
    private static func unusedMedia(in tree: FileTree, beside used: Set<String>, _ options: InputOptions)
        -> [String]
    {
        tree.files.filter { path in
            !used.contains(path) && FileKind(path: path).isMedia && !FolderKind.isFromVideos(path)
                && options.selects(tree.absolute(path), below: tree.root)
        }
    }

    /// Returns the unused files that lack a row: those of the samples' kind that no other column names.
    private func files(among unused: [String], like samples: [Sample]) -> [String] {
        let kinds = Set(samples.map { FileKind(path: MediaPath($0.file ?? "").wholeVideo) })
        return unused.filter {
            kinds.contains(FileKind(path: $0)) && !remarks.furtherFiles.contains($0.fileName)
        }
    }

    /// Takes the samples from the rows of a table. Returns false if no column has the names of the files.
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

        let listed = Set(samples.flatMap(\.files).map { MediaPath($0).wholeVideo } + [file])
        let used = tree.files.filter {
            listed.contains(tree.absolute($0)) || listed.contains(tree.absolute($0.parentFolder))
        }
        counts.samples = samples.count
        counts.see(tree, using: Set(used))
        unlistedFiles = files(among: Self.unusedMedia(in: tree, beside: Set(used), options), like: samples)
        excluded = options.select(from: &samples, below: tree.root, &counts)
        return true
    }

    private mutating func addPrompts(from file: String, _ scan: inout FolderScan?, _ options: InputOptions)
        throws
    {
        if let pattern = FieldPattern(file), options.foundTables.isEmpty {
            return try addPrompts(at: pattern, &scan, options)
        }
        let source = try PromptSource(named: file, by: options.match, options: options)
        if source.meansFileNames {
            samples = samples.withPromptsInNames
            return
        }
        var join = TableJoin()
        try join.add(source, to: samples, besides: excluded, in: scan?.tree)
        remarks.add(join.remarks)
        join.apply(to: &samples, &counts)
    }

    /// Adds prompts from files whose paths have fields, as in `tasks/{category}/{sample}/task.txt`.
    private mutating func addPrompts(
        at pattern: FieldPattern, _ scan: inout FolderScan?, _ options: InputOptions
    ) throws {
        let values = samples.map { sample in
            let defaultValues = [
                FieldPattern.sample: sample.id.fileName, FieldPattern.category: sample.category,
            ]
            return defaultValues.merging(scan?.pattern?.reading(of: sample)?.values ?? [:]) { _, stated in
                stated
            }
        }
        var join = TableJoin()
        var read: [String] = []
        for indices in samples.indices.grouped(by: { pattern.filled(with: values[$0]) }) {
            let files = pattern.existingPaths(with: values[indices[0]])
            let ownSamples = indices.map { samples[$0] }
            guard let file = files.first else { continue }
            guard files.count == 1 else {
                let wildcard = pattern.filled(with: values[indices[0]].mapValues(PathPattern.escaped))
                let source = PromptSource(file: wildcard, by: options.match, options: options)
                guard try !pattern.fields.contains(FieldPattern.sample) || source.files.captions.isEmpty
                else {
                    throw TestSetError.severalPromptFiles(files, fitting: pattern.text)
                }
                try join.add(source, to: ownSamples, besides: excluded, in: scan?.tree)
                read += files
                continue
            }

            let source = PromptSource(file: file, by: options.match, options: options)
            if let prompt = try pattern.fields.contains(FieldPattern.sample)
                ? Caption.prompt(in: file, options)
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
}

// The notes that are shown before the first video is generated. The report's first page states these facts, so its tables need
// no footnote about them.
extension TestSetFiles {
    private static func note(
        onSkipped files: [String], as reason: (_ count: Int, _ examples: [String]) -> ScoreFact.Kind,
        at path: String
    ) -> Note? {
        guard !files.isEmpty else { return nil }
        let kind = reason(files.count, Array(files.prefix(3)))
        return .fact(ScoreFact(kind, metrics: [], note: "\(path): \(kind.text())"))
    }

    private func noteOnMissingPrompts(at path: String, _ options: InputOptions) -> Note? {
        let withoutPrompt = samples.filter { !$0.hasPrompt }
        guard let first = withoutPrompt.first else { return nil }
        let kind = ScoreFact.Kind.withoutPrompts(samples: withoutPrompt.count, total: samples.count)
        let problem = "\(path): \(kind.text()), such as \(first.id)"
        guard options.needsPrompts else {
            return withoutPrompt.count < samples.count ? .routine(problem) : nil
        }

        var advice = "add prompts with --prompts FILE"
        if let issue = first.promptIssue {
            advice = issue
        } else if remarks.hasColumns, withoutPrompt.count == samples.count {
            advice = "name their column with --column prompt=HEADER, or \(advice)"
        } else if first.id.fileName.split(whereSeparator: " _-".contains).count(where: {
            $0.allSatisfy(\.isLetter)
        }) >= 3 {
            let outcome = InputQuestion.outcome(of: samples.withPromptsInNames)
            advice =
                "if the file names are the prompts, add --prompts \(InputOptions.promptsInFileNames) (\(outcome))"
        }
        return .fact(
            ScoreFact(kind, metrics: [], note: "\(problem), and will be generated from empty text; \(advice)")
        )
    }
}

extension [Sample] {
    fileprivate var withPromptsInNames: [Sample] {
        map { sample in
            var prompted = sample
            prompted.prompt = PromptSource.prompt(inNameOf: sample)
            return prompted
        }
    }
}

extension InputOptions {
    /// The options for reading the samples' own folder or manifest. With `--prompts`, `--column` refers to that file and is
    /// dropped.
    fileprivate var besidePrompts: InputOptions {
        guard prompts != nil else { return self }
        var options = self
        options.columns = [:]
        options.needsPrompts = false
        return options
    }
}
