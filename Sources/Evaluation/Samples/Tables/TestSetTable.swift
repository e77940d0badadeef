import Files
import Foundation
import Hashing
import Media
import Records

/// A table whose rows name files in a separate data folder. Once its rows are matched with files, they are read like a
/// manifest's.
///
/// For example, the row `fox,a fox runs` describes `data/clips/fox.mp4`, although it has no path. The table is used in three
/// steps:
/// 1. An initialiser finds the *key* column, whose cells name files, and keeps the rows that have a file.
/// 2. `locateFiles` finds the files of the other columns, such as input images.
/// 3. `selectSamples` makes a sample of each row, or `sample(_:from:)` completes one that a scan has found.
///
/// A *moment* is a section of a longer video, given by a row's start and end.
struct TestSetTable {
    struct Row {
        /// The file that the row was matched with.
        var file: String
        var record: ManifestRecord
        var moment: ListedMoment?
        /// The files that its cells name and that were found, by role.
        var files: [ColumnRole: String] = [:]
        /// A cell whose file is missing, although other rows have theirs.
        var missing: String?
    }

    private(set) var rows: [Row]
    private(set) var roles: ManifestRoles
    private(set) var key: ColumnTable.Column?
    /// The number of rows without a file. `absentNames` has examples of their names.
    private(set) var absentRows = 0
    private var absentNames: [String] = []
    private var momentColumns: MomentColumns?
    private var placement: MomentPlacement?

    var file: String { roles.table.file }
    var hasMoments: Bool { rows.contains { ($0.moment?.certainty ?? .faint) >= .plain } }

    /// Finds the file of each row by its name. Returns nil for a list without columns, and if no column has such names.
    private init?(matching file: String, with files: FileIndex, options: InputOptions) throws {
        guard options.match != .order, var written = try? TableRows(file: file, namesPaths: false) else {
            return nil
        }
        written.keepRows(naming: files, options)
        roles = try ManifestRoles(written.columns(options), options: options)
        guard let found = try KeyColumn.best(of: roles, in: files) else { return nil }
        if let ambiguity = found.ambiguity { throw ambiguity }
        try roles.findPrompts(key: found.index)

        let column = roles.table.columns[found.index]
        key = column
        rows = zip(found.files, written.records).compactMap { file, record in
            file.map { Row(file: $0, record: record) }
        }
        absentRows = written.skipped + written.records.count - rows.count
        absentNames = zip(found.files, column.cells).compactMap { file, name in file == nil ? name : nil }
    }

    /// Finds the file of each row by its name, and reads the rows' moments.
    init?(file: String, naming files: FileIndex, options: InputOptions) throws {
        try self.init(matching: file, with: files, options: options)
        try readMoments()
    }

    /// Works like `init(file:naming:options:)`, but returns nil if the table's names or prompts are unclear. The matcher
    /// reports the reason after it has tried its other rules.
    init?(ifReadable file: String, naming files: FileIndex, options: InputOptions) throws {
        guard let table = try? TestSetTable(matching: file, with: files, options: options) else { return nil }
        self = table
        try readMoments()
    }

    /// Takes rows that were already matched with files, by similar names or by their order.
    ///
    /// - Precondition: there is a row.
    init(matched: [Row], key header: String?, options: InputOptions) throws {
        var options = options
        options.needsPrompts = false
        rows = matched
        roles = try ManifestRoles(
            ColumnTable(matched.map(\.record), header: nil, file: matched[0].record.file), options: options)
        let index = roles.table.columns.firstIndex { $0.header == header }
        key = index.map { roles.table.columns[$0] }
        try roles.findPrompts(key: index)
        try readMoments()
    }

    /// Reads each row's moment. It must run before the columns are renamed to the usual headers.
    private mutating func readMoments() throws {
        momentColumns = try MomentColumns(roles, records: rows.map(\.record))
        for index in rows.indices { rows[index].moment = momentColumns?.moment(in: rows[index].record) }
    }

    /// Gives every row this category, unless the table has a category column.
    mutating func setDefaultCategory(_ category: String) {
        guard roles.column(of: .category) == nil else { return }
        for (index, row) in rows.enumerated() {
            rows[index].record.fields.append(
                .init(name: ColumnRole.category.rawValue, line: row.record.line, value: .text(category)))
        }
    }

    /// Gives the samples that were made of its rows the paths of their moments.
    mutating func placeMoments(in samples: inout [Sample]) throws {
        placement = try MomentPlacement(in: &samples, fields: [\.video, \.reference])
    }

    /// Finds the images and videos that the rows name, in a folder or relative to the table.
    ///
    /// - Parameter keepsIDs: false if the samples are named after their files.
    /// - Throws: `TestSetError` if the user has stated a column of files, and none of them exists.
    mutating func locateFiles(in index: FileIndex, keepsIDs: Bool, _ options: InputOptions) throws {
        let table = file
        let categories = Set(roles.column(of: .category)?.cells.compactMap(\.self) ?? [])
        let folders = categories.isEmpty ? nil : CategoryFolders(index.foldersByPath, categories: categories)
        func locate(_ cell: String, as role: ColumnRole, category: String? = nil) -> String? {
            let found = index.bestMatches(
                of: cell, category: category, among: folders, prefersImages: role == .image)
            if found.count == 1, Self.fits(found[0].path, role) { return found[0].path }
            let path = Manifest.resolved(cell, in: table)
            FileDigests.current.see(path)
            return MediaPath(path).exists && Self.fits(path, role) ? path : nil
        }
        if !keepsIDs || roles.column(of: .id)?.holdsFiles == true { roles.assign(.id, to: nil) }
        // The videos in a run's `videos.csv` are generated, so they must not become reference videos.
        if rows[0].record.isOfWrittenTable, options.columns[.video] == nil { roles.assign(.video, to: nil) }
        roles.findFurtherFiles { locate($0, as: $1) != nil }
        for (row, record) in roles.renamed(rows.map(\.record)).enumerated() { rows[row].record = record }

        for role in ColumnRole.files {
            guard let column = roles.column(of: role) else { continue }
            let mayHoldAnimations = roles.mayHoldAnimations
            var hasFiles = false
            var missing: [Int: String] = [:]
            for (position, row) in rows.enumerated() {
                // A dataset may have lists or records in a column of this name.
                guard let cell = try? row.record.text(role.headers) else { continue }
                let category = try row.record.category()
                if let path = locate(cell.text, as: role, category: category) {
                    let isAnimation = role == .image && mayHoldAnimations && FileKind(reading: path) == .video
                    rows[position].files[isAnimation ? .video : role] = path
                    hasFiles = true
                } else if column.header != key?.header {
                    missing[position] = cell.text
                }
            }
            if hasFiles {
                for (position, name) in missing { rows[position].missing = name }
            } else if options.columns[role] != nil, let name = missing.values.min() {
                throw TestSetError.definition(
                    file: file,
                    reason:
                        "the column “\(column.header)” names no file that exists, such as \(name); give a folder that has all files"
                )
            } else {
                roles.assign(role, to: nil)
            }
        }
    }

    /// Whether a file's kind suits a role. An animation fits every role: as an image, it gives its first frame.
    private static func fits(_ path: String, _ role: ColumnRole) -> Bool {
        role == .image ? FileKind(path: path) == .image : FileKind(reading: path) != .image
    }

    /// Completes the sample of a row's file, which keeps that file.
    func sample(_ row: Row, from fileSample: Sample) throws -> Sample {
        var sample = fileSample
        sample.image =
            fileSample.video == nil
            ? fileSample.image ?? row.files[.image] : row.files[.image] ?? fileSample.image
        sample.video = fileSample.video ?? row.files[.video]
        sample.reference = row.files[.reference] ?? fileSample.reference
        if sample.video == sample.reference { sample.video = nil }
        try row.record.describe(&sample)
        sample.row.moment = row.moment
        sample.row.impliedCategory = roles.impliedCategory(of: row.record)
        if sample.prompt == nil { sample.promptIssue = sample.promptIssue ?? roles.promptIssue }
        return sample
    }

    /// The samples of the rows that have all their files, with the ids that a manifest in the folder would give them.
    mutating func selectSamples(in tree: FileTree, as naming: VideoRow.FormerNaming?) throws -> [Sample] {
        absentNames = rows.compactMap(\.missing) + absentNames
        absentRows += rows.count { $0.missing != nil }
        rows.removeAll { $0.missing != nil }

        var samples: [Sample] = []
        var paths: [String] = []
        for row in rows {
            let isImage = row.files[.image] == row.file || FileKind(reading: row.file) == .image
            let main =
                row.files[.video] ?? (isImage || row.files[.reference] == row.file ? row.files[.image] : nil)
                ?? row.file
            let id = try row.record.text(ManifestColumns.id)?.text
            let fileSample = Sample(
                id: id ?? main.fileName.withoutEnding, category: Manifest.defaultCategory,
                image: isImage ? row.file : nil, video: isImage ? nil : row.file)
            var sample = try sample(row, from: fileSample)
            if sample.prompt != nil { sample.promptSource = roles.promptColumn ?? sample.promptSource }
            samples.append(sample)
            paths.append(main.hasPrefix(tree.root + "/") ? tree.relative(main) : main.fileName)
        }
        try placeMoments(in: &samples)
        try SampleIDs(rows.map(\.record), paths: paths).tellApart(&samples, as: naming)
        SourceVideoGroup.join(&samples)
        let locations = zip(rows, paths).map { row, path in
            row.record.statesCategory ? nil : FolderLocation(listedPath: path)
        }
        FolderLocation.assignCategories(to: &samples, at: locations)
        return samples
    }

    var remarks: TableRemarks {
        func examples(_ names: [String]) -> String {
            let shown = names.uniqued().prefix(3).map { $0.prefix(80) }
            return shown.isEmpty ? "" : ", such as " + shown.joined(separator: ", ")
        }
        var remarks = TableRemarks(roles, key: key, moments: momentColumns, placement)
        if absentRows > 0 {
            let verbs = absentRows == 1 ? "has no file and is" : "have no file and are"
            remarks.notes.append(
                "\(file): \(absentRows) of \(absentRows + rows.count) rows \(verbs) skipped\(examples(absentNames))"
            )
        }
        let missing = rows.compactMap(\.missing)
        if !missing.isEmpty {
            remarks.warnings.append(
                "\(file): \(CountText.text(missing.count, "sample lacks", "samples lack")) a listed image or video\(examples(missing))"
            )
        }
        return remarks
    }
}
