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

    /// Reads tables whose cells are the names of the samples' files, like the parts of one table.
    ///
    /// - Parameter tree: the folder of the samples; nil for those of a manifest.
    /// - Returns: the files that were such tables.
    mutating func addNamedRows(
        of files: [String], to samples: [Sample], in tree: FileTree?, _ options: InputOptions
    ) throws -> [String] {
        var owners: [String: Sample] = [:]
        for sample in samples {
            let isNamedByFile =
                options.hasPattern || sample.id.fileName == sample.file?.fileName.withoutEnding
            guard isNamedByFile, sample.moment == nil else { return [] }
            for path in sample.files { owners[path] = sample }
        }
        let index = FileIndex(owners.keys.sorted(), below: tree?.root ?? files[0].parentFolder)

        var found: [Sample] = []
        var read: [String] = []
        for file in files {
            guard var table = try TestSetTable(ifReadable: file, naming: index, options: options),
                table.describesSamples, !table.mayBeShifted(among: samples.count)
            else { continue }
            try table.locateFiles(in: self.index(of: tree) ?? index, keepsIDs: false, options)
            found += try table.samples(of: owners)
            remarks.add(table.remarks)
            read.append(file)
        }
        for rows in found.grouped(by: \.id) { described[rows[0].id] = Self.named(rows, as: options.naming) }
        return read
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
            let read = try addNamedRows(of: [source.file], to: samples + excluded, in: tree, source.options)
            guard read.isEmpty else { return }
        } catch TestSetError.badField {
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
                throw TestSetError.definition(file: source.file, reason: "no row has the name of a file")
            }
            remarks.warnings.append(problem)
        } else if let text = report.text {
            remarks.notes.append(text)
        }
        for index in samples.indices where entries[index] != nil || prompted[index] != samples[index] {
            described[samples[index].id] = [prompted[index]]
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
            for sample in completed { described[sample.id] = [sample] }
            remarks.add(table.remarks)
        } catch let error as TestSetError {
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

extension TestSetTable {
    fileprivate var describesSamples: Bool {
        roles.column(of: .prompt) != nil || roles.hasOnlyCategories || hasMoments
    }

    /// Bare numbers that fit most files may count from another start.
    fileprivate func mayBeShifted(among samples: Int) -> Bool {
        let listed = Set(rows.map(\.file)).count
        return key?.holdsFiles != true && listed < samples && (1...samples).contains(absentRows)
            && listed == rows.count
    }

    /// - Parameter owners: the samples that rows describe, by the paths of their files.
    fileprivate mutating func samples(of owners: [String: Sample]) throws -> [Sample] {
        // The hashes of stored test sets name only an unusual column.
        let column = roles.column(of: .prompt).flatMap {
            $0.hasHeader && !ManifestColumns.prompt.contains($0.name) ? $0.name : nil
        }
        var found: [Sample] = []
        for row in rows {
            guard let ownSample = owners[row.file] else { continue }
            var described = try sample(row, from: ownSample)
            if row.record.field(ManifestColumns.prompt) != nil { described.promptSource = column }
            found.append(described)
        }
        try placeMoments(in: &found)
        return found
    }
}
