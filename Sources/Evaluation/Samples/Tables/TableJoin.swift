import Files
import Foundation
import Records

/// Joins the samples of a test set with their rows in tables of prompts. The samples keep their ids, and so their seeds.
///
/// For example, a scan has found `boats/sea.png`, and a table has two rows for `sea.png` with different prompts. The join
/// replaces the sample by `boats/sea` and `boats/sea (2)`.
///
/// `add` is called for each source of prompts. It first looks for cells that name the files exactly (`addNamedRows`), and
/// otherwise matches by similar names or by order. It only collects the results; `apply` then replaces the samples.
struct TableJoin {
    var remarks = TableRemarks()
    /// The samples that replace each original sample, by its id. An image with several rows becomes several samples.
    private var replacements: [String: [Sample]] = [:]

    /// The index of the scanned folder. It is cached, because each subfolder may have a table.
    private var treeIndex: FileIndex?

    /// The images and videos that rows have named.
    var files: [String] { replacements.values.joined().flatMap(\.files) }

    func hasRow(_ sample: Sample) -> Bool { replacements[sample.id] != nil }

    private mutating func index(of tree: FileTree?) -> FileIndex? {
        treeIndex = treeIndex ?? tree.map(FileIndex.init)
        return treeIndex
    }

    /// Reads tables whose cells are the names of the samples' files, like the parts of one table.
    ///
    /// - Parameter tree: the folder of the samples; nil for those of a manifest.
    /// - Returns: whether any of the files was such a table.
    private mutating func addNamedRows(
        of files: [String], to samples: [Sample], in tree: FileTree?, _ options: InputOptions
    ) throws -> Bool {
        var samplesByFile: [String: Sample] = [:]
        for sample in samples {
            let isNamedByFile =
                options.hasPattern || sample.id.fileName == sample.file?.fileName.withoutEnding
            guard isNamedByFile, sample.moment == nil else { return false }
            for path in sample.files { samplesByFile[path] = sample }
        }
        let paths = samplesByFile.keys.sorted()
        let root = tree?.root ?? files[0].parentFolder
        let tables = try TestSetTable.all(in: files, naming: paths, below: root, options: options).filter {
            $0.describesSamples && (files.count > 1 || !$0.mayBeShifted(among: samples.count))
        }
        guard !tables.isEmpty else { return false }
        let index = self.index(of: tree) ?? FileIndex(paths, below: root)

        // Each part holds the rows that one table has for one sample.
        var parts: [[Sample]] = []
        for var table in tables {
            try table.locateFiles(in: index, keepsIDs: false, options)
            parts += try table.samples(of: samplesByFile).grouped(by: \.id)
            remarks.add(table.remarks)
        }
        for ofSample in parts.grouped(by: \.[0].id) {
            let different = ofSample.uniqued { rows in Set(rows.map { [$0.prompt, $0.video] }) }
            if different.count > 1 { remarks.isUncertain = true }
            let rows = Array(different.joined())
            replacements[rows[0].id] = Self.named(rows, as: options.naming)
            remarks.describedFiles.formUnion(rows.compactMap(\.file))
        }
        return true
    }

    /// Gives the rows of one sample different ids. Equal rows count once, unless they are moments.
    private static func named(_ rows: [Sample], as naming: VideoRow.FormerNaming?) -> [Sample] {
        var samples = rows.contains { $0.moment != nil } ? rows : rows.uniqued { [$0.prompt, $0.image] }
        let id = rows[0].id
        for (index, suffix) in SampleIDs.uniqueSuffixes(of: samples.map(\.moment)).enumerated() {
            samples[index].id = id + suffix
        }
        // Earlier versions dropped the rows that differ in their moments alone, so those come last.
        let kept = samples.indices.uniqued { [samples[$0].prompt, samples[$0].image] }
        for (number, index) in (kept + samples.indices).uniqued().enumerated() {
            let formerID = id + SampleIDs.suffix(ofRow: number)
            if formerID != samples[index].id { samples[index].row.formerIDs[.numberedMoments] = formerID }
            samples[index].useID(of: naming)
        }
        SourceVideoGroup.join(&samples)
        return samples
    }

    /// Reads any list of prompts.
    ///
    /// - Parameter excluded: samples that the user has left out. The list may still have a row for each of them.
    mutating func add(
        _ source: PromptSource, to samples: [Sample], besides excluded: [Sample], in tree: FileTree?
    ) throws {
        let tables = try source.files.tables
        do {
            if !tables.isEmpty, try addNamedRows(of: tables, to: samples + excluded, in: tree, source.options)
            {
                return
            }
        } catch let error as TestSetError where error.isAboutOneCell {
            // One bad cell is not fatal. The matching below needs only the prompts, and later warns about the cell.
        }

        var prompted = samples
        var entries: [Int: PromptTable.Entry] = [:]
        var reading: PromptReading?
        let report = try source.give(toInputs: &prompted, besides: excluded) { index, entry, matchedReading in
            entries[index] = entry
            reading = matchedReading
        }
        let key = reading?.column
        if let text = report.text { remarks.notes.append(text) }
        if report.rule?.isExact != true || reading?.kind == PromptReading.Kind.none {
            remarks.isUncertain = true
        }
        if report.leavesRowsAfterGuess { remarks.unexplainedGuess = report.text }
        if reading?.kind != PromptReading.Kind.none, !tables.isEmpty, prompted.contains(where: \.hasPrompt) {
            remarks.definesSamples = true
        }
        // The column may be a field of the samples' own records.
        if tables.isEmpty, source.options.promptColumn != nil { remarks.hasColumns = true }
        remarks.describedFiles.formUnion(
            entries.filter { $1.prompt.isEmpty }.keys.compactMap { samples[$0].file })
        for index in samples.indices where entries[index] != nil || prompted[index] != samples[index] {
            replacements[samples[index].id] = [prompted[index]]
        }

        let indices = samples.indices.filter { entries[$0]?.record != nil }
        let rows = indices.compactMap { index in
            entries[index]?.record.map { TestSetTable.Row(file: samples[index].file ?? "", record: $0) }
        }
        guard !rows.isEmpty else { return }
        do {
            var table = try TestSetTable(matched: rows, key: key, options: source.options)
            try table.locateFiles(
                in: index(of: tree) ?? FileIndex(endings: []), keepsIDs: false, source.options)
            var completed = try zip(indices, table.rows).map { index, row in
                var sample = try table.sample(row, from: prompted[index])
                sample.prompt = prompted[index].prompt
                sample.promptSource = prompted[index].promptSource
                return sample
            }
            try table.placeMoments(in: &completed)
            for sample in completed { replacements[sample.id] = [sample] }
            remarks.add(table.remarks)
        } catch let error as TestSetError where error.isAboutOneCell {
            remarks.warnings.append("\(error.replacingAnswers(with: nil)), so only the prompts are used")
        }
    }

    /// Replaces the samples that have rows. A file that a row has named as its image or reference is no sample of its own.
    func apply(to samples: inout [Sample], _ counts: inout FileCounts) {
        guard !replacements.isEmpty else { return }
        let filesNamedByRows = Set(files.map(\.standardizedPath))
        let joined = samples.flatMap { sample -> [Sample] in
            let belongsToOtherSample =
                sample.prompt == nil
                && sample.files.allSatisfy { filesNamedByRows.contains($0.standardizedPath) }
            return replacements[sample.id] ?? (belongsToOtherSample ? [] : [sample])
        }
        counts.samples += joined.count - samples.count
        samples = joined
    }
}

extension TestSetTable {
    fileprivate var describesSamples: Bool {
        roles.column(of: .prompt) != nil || roles.hasOnlyCategories || hasMoments
    }

    /// Whether the keys may be numbers that count from another start than the files, so that a few rows and a few files are
    /// unmatched.
    fileprivate func mayBeShifted(among samples: Int) -> Bool {
        let listed = Set(rows.map(\.file)).count
        return key?.holdsFiles != true && listed < samples && (1...samples).contains(absentRows)
            && listed == rows.count
    }

    /// - Parameter samplesByFile: the samples that rows describe, by the paths of their files.
    fileprivate mutating func samples(of samplesByFile: [String: Sample]) throws -> [Sample] {
        // `promptSource` is part of a test set's hash. It stays nil for a usual header, so that stored hashes remain valid.
        let column = roles.column(of: .prompt).flatMap {
            $0.hasHeader && !ManifestColumns.prompt.contains($0.name) ? $0.name : nil
        }
        var found: [Sample] = []
        for row in rows {
            guard let ownSample = samplesByFile[row.file] else { continue }
            var completed = try sample(row, from: ownSample)
            if row.record.field(ManifestColumns.prompt) != nil { completed.promptSource = column }
            found.append(completed)
        }
        try placeMoments(in: &found)
        return found
    }
}

extension TestSetError {
    fileprivate var isAboutOneCell: Bool {
        switch self {
        case .badField: true
        case .question(let question): question.isAboutCategories
        default: false
        }
    }
}
