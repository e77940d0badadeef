import Files
import Foundation
import Records

/// Gives the samples of a test set their rows from lists of prompts. The samples keep their ids, and so their seeds.
struct TableJoin {
    var remarks = TableRemarks()
    /// By id: what a sample becomes. An image with several rows becomes several samples.
    private var described: [String: [Sample]] = [:]

    /// Of the scanned folder, which may have a table in each of its subfolders.
    private var treeIndex: FileIndex?

    /// The images and videos that rows have named.
    var files: [String] { described.values.joined().flatMap(\.files) }

    func hasRow(_ sample: Sample) -> Bool { described[sample.id] != nil }

    private mutating func index(of tree: FileTree?) -> FileIndex? {
        treeIndex = treeIndex ?? tree.map(FileIndex.init)
        return treeIndex
    }

    /// Reads a table whose cells are the names of the samples' files. Returns false for any other list.
    ///
    /// - Parameter tree: the folder of the samples; nil for those of a manifest.
    mutating func addNamedRows(
        of file: String, to samples: [Sample], in tree: FileTree?, _ options: InputOptions
    ) throws -> Bool {
        var owners: [String: Sample] = [:]
        for sample in samples {
            let isNamedByFile =
                options.hasPattern || sample.id.fileName == sample.file?.fileName.withoutEnding
            guard isNamedByFile, sample.moment == nil else { return false }
            for path in sample.files { owners[path] = sample }
        }
        let index = FileIndex(owners.keys.sorted(), below: tree?.root ?? file.parentFolder)
        guard var table = try TestSetTable(ifReadable: file, naming: index, options: options),
            table.roles.column(of: .prompt) != nil || table.roles.hasOnlyCategories || table.hasMoments
        else { return false }

        // Bare numbers that fit most files may count from another start.
        let listed = Set(table.rows.map(\.file)).count
        let mayBeShifted =
            table.key?.holdsFiles != true && listed < samples.count
            && (1...samples.count).contains(table.absentRows)
        if mayBeShifted, listed == table.rows.count { return false }

        try table.locateFiles(in: self.index(of: tree) ?? index, keepsIDs: false, options)
        // The hashes of stored test sets name only an unusual column.
        let column = table.roles.column(of: .prompt).flatMap {
            $0.hasHeader && !ManifestColumns.prompt.contains($0.name) ? $0.name : nil
        }
        var found: [Sample] = []
        for row in table.rows {
            guard let own = owners[row.file] else { continue }
            var sample = try table.sample(row, from: own)
            if row.record.field(ManifestColumns.prompt) != nil { sample.promptSource = column }
            found.append(sample)
        }
        try table.placeMoments(in: &found)
        for rows in found.grouped(by: \.id) { described[rows[0].id] = Self.named(rows, as: options.naming) }
        remarks.add(table.remarks)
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
        do {
            if try addNamedRows(of: source.file, to: samples + excluded, in: tree, source.options) { return }
        } catch SuiteError.badField {
            // The matcher needs only the prompts, and the warning below names the cell.
        }

        var prompted = samples
        var entries: [Int: PromptTable.Entry] = [:]
        var key: String?
        let report = try source.give(to: &prompted, Array(samples.indices), besides: excluded) {
            index, entry, reading in
            entries[index] = entry
            key = reading.column
        }
        if let text = report.text, source.file == source.options.table, report.rule?.isExact == false {
            // The rows of another split may have the same numbers.
            let problem = "no row has the name of a file, so check this guess: \(text)"
            if source.options.match == .name {
                throw SuiteError.definition(file: source.file, reason: "no row has the name of a file")
            }
            remarks.warnings.append(problem)
        } else if let text = report.text {
            remarks.notes.append(text)
        }
        for index in samples.indices where entries[index] != nil || prompted[index] != samples[index] {
            described[samples[index].id] = [prompted[index]]
        }

        let members = samples.indices.filter { entries[$0]?.record != nil }
        let rows = members.compactMap { index in
            entries[index]?.record.map { TestSetTable.Row(file: samples[index].file ?? "", record: $0) }
        }
        guard !rows.isEmpty else { return }
        do {
            var table = try TestSetTable(matched: rows, key: key, options: source.options)
            try table.locateFiles(
                in: index(of: tree) ?? FileIndex(endings: []), keepsIDs: false, source.options)
            var completed = try zip(members, table.rows).map { index, row in
                var sample = try table.sample(row, from: prompted[index])
                sample.prompt = prompted[index].prompt
                sample.promptSource = prompted[index].promptSource
                return sample
            }
            try table.placeMoments(in: &completed)
            for sample in completed { described[sample.id] = [sample] }
            remarks.add(table.remarks)
        } catch let error as SuiteError {
            guard case .badField = error else { throw error }
            remarks.warnings.append(
                "\(error), so only the prompts are used; to ignore that column, add --column ROLE=none")
        }
    }

    /// Replaces the samples that have rows. A file that a row has named as its image or reference is no sample of its own.
    func apply(to samples: inout [Sample], _ counts: inout FileCounts) {
        guard !described.isEmpty else { return }
        let taken = Set(files.map(\.standardizedPath))
        let joined = samples.flatMap { sample -> [Sample] in
            let isTaken =
                sample.prompt == nil && sample.files.allSatisfy { taken.contains($0.standardizedPath) }
            return described[sample.id] ?? (isTaken ? [] : [sample])
        }
        counts.samples += joined.count - samples.count
        samples = joined
    }
}
