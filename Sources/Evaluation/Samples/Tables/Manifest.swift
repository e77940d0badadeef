import Files
import Foundation
import Hashing
import Media

/// The samples of a manifest: a CSV, JSON or YAML table whose rows give the paths of images or videos, with prompts and labels.
///
/// A manifest lists either the inputs of a test set or finished videos to score.
///
/// For example, the row `boats/sea.png,a calm sea` under the header `image,prompt` becomes the sample `sea` in the category
/// `boats`. The private initialiser has the steps:
/// 1. It decides the *role* of each column, such as image or prompt.
/// 2. It makes a sample of each row, and looks for its files.
/// 3. For finished videos, it reads each row's sample, seed and factors.
/// 4. It applies *moments*: start and end columns that select a section of a longer video.
/// 5. It makes the ids unique, and assigns categories.
package struct Manifest: Sendable {
    let file: String
    /// The samples in the order of the file. Their paths are absolute or relative to the working directory.
    package private(set) var samples: [Sample] = []
    /// The folder location of each sample's file. It is nil where a column states the category.
    private(set) var locations: [FolderLocation?] = []
    private(set) var missing: [TestSetError.MissingFile] = []
    /// The number of rows whose files were not looked for.
    private var skipped = 0
    /// Notes on how the columns of a table of finished videos were read, such as which ones were ignored.
    private(set) var notes: [Note] = []
    /// Notes and warnings about the columns, if the table describes a test set.
    private(set) var remarks = TableRemarks()
    /// The line number of each video, by its path.
    private(set) var lines: [String: Int] = [:]

    /// The media files below the manifest, by lower-case name. They are listed only if a cell is not an existing path.
    private var filesByName: [String: [String]]?

    /// The category of samples that name none.
    package static let defaultCategory = "all"

    /// - Parameter isComplete: whether every file that it names has to be there. `missing` lists the others.
    /// - Parameter listsResults: whether its rows are finished videos, of which a sample may have several.
    /// - Throws: `TestSetError` naming the file and line; every missing file is listed in one error.
    package init(
        file: String, isComplete: Bool = true, listsResults: Bool = false,
        options: InputOptions = InputOptions()
    ) throws {
        let rows = try TableRows(file: file, namesPaths: true)
        if isComplete, rows.records.count > 10 * TableRows.inspected {
            // Check the first rows of a long table alone. If the dataset lies elsewhere, this fails at once, whereas looking
            // for every file would take minutes.
            var head = rows
            head.keepRows(naming: FileIndex(endings: []), options)
            do {
                _ = try Manifest(head, isComplete: true, listsResults: listsResults, options)
            } catch TestSetError.missingFiles(_, let files) {
                throw TestSetError.missingFiles(
                    manifest: "\(file), first \(TableRows.inspected) rows", files: files)
            } catch let error as TestSetError {
                if case .missingColumn = error { throw error }
            }
        }
        try self.init(rows, isComplete: isComplete, listsResults: listsResults, options)
    }

    /// The manifest of a test set's folder, which may have only some of the listed files.
    static func partial(_ file: String, in tree: FileTree, options: InputOptions) throws -> Manifest {
        let all = try TableRows(file: file, namesPaths: true)
        var rows = all
        if rows.records.count > TableRows.inspected { rows.keepRows(naming: FileIndex(tree), options) }
        let manifest = try Manifest(rows, isComplete: false, listsResults: false, options)

        let root = tree.root.standardizedPath + "/"
        let mayHaveSkippedFiles =
            rows.skipped > 0 && manifest.samples.contains { !$0.files[0].standardizedPath.hasPrefix(root) }
        return mayHaveSkippedFiles
            ? try Manifest(all, isComplete: false, listsResults: false, options) : manifest
    }

    private init(_ written: TableRows, isComplete: Bool, listsResults: Bool, _ options: InputOptions) throws {
        file = written.file
        skipped = written.skipped
        var rows = written
        let roles = try Self.roles(
            of: rows.columns(options, listsResults: listsResults), listsResults: listsResults, options)
        let records = roles.renamed(rows.records)
        if let header = rows.header {
            try Self.require(header: records.first?.fields.map(\.name) ?? header, file: file)
        }
        guard !records.isEmpty else { throw TestSetError.empty(file: file, expected: "at least one sample") }

        let momentColumns = try MomentColumns(roles, records: rows.records)
        samples = try records.map { try read($0, roles, isComplete: isComplete) }
        for (sample, record) in zip(samples, records) {
            if let video = sample.video { lines[video] = record.line }
        }
        let writtenPaths = samples.map { relative($0.files[0]) }
        let paths = listsResults ? writtenPaths : portablePaths(writtenPaths)
        var ids = SampleIDs(records, paths: paths, mayLackFiles: !isComplete)
        if listsResults, samples.allSatisfy({ $0.video != nil }) {
            let design = try ManifestDesign(samples, records)
            samples = design.videos
            notes = (design.notes + roles.warnings).map(Note.routine)
            for index in samples.indices where samples[index].row.sample != nil { ids.keepID(of: index) }
        }

        for index in samples.indices {
            samples[index].row.moment = momentColumns?.moment(in: rows.records[index])
        }
        let placement = try MomentPlacement(
            in: &samples, fields: listsResults ? [\.reference] : [\.video, \.reference])
        if listsResults {
            notes += placement.warnings
            try ids.tellApart(finished: &samples)
            SourceVideoGroup.join(&samples) {
                $0.moment == nil ? nil : $0.reference.map { MediaPath($0).wholeVideo }
            }
        } else {
            remarks = TableRemarks(roles, moments: momentColumns, placement)
            remarks.describedFiles = Set(samples.compactMap(\.file))
            try ids.tellApart(&samples, writtenPaths: writtenPaths, as: options.naming)
            SourceVideoGroup.join(&samples)
        }

        locations = zip(records, paths).map { record, path in
            record.statesCategory ? nil : FolderLocation(listedPath: path)
        }
        if !isComplete {
            let present = samples.indices.filter { samples[$0].hasAllFiles }
            samples = present.map { samples[$0] }
            locations = present.map { locations[$0] }
        }
        FolderLocation.assignCategories(to: &samples, at: locations)
        guard missing.isEmpty || !isComplete && !samples.isEmpty else {
            throw TestSetError.missingFiles(manifest: file, files: missing)
        }
    }

    private static func roles(of table: ColumnTable, listsResults: Bool, _ options: InputOptions) throws
        -> ManifestRoles
    {
        var roles = try ManifestRoles(table, options: options)
        let key = try roles.statedKey
        if let column = key.map({ table.columns[$0] }) {
            if column.holdsImages {
                roles.assign(.image, to: column)
            } else {
                roles.assign(column.holdsVideos ? .video : .id, to: column)
            }
        }
        if !roles.hasFiles {
            try roles.findFiles()
        } else if !listsResults {
            roles.findFurtherFiles { cell, _ in MediaPath(resolved(cell, in: table.file)).exists }
        }
        try roles.findPrompts(key: key)
        return roles
    }

    /// Returns the samples' paths with absolute ones made relative: to the manifest's folder, or else to the common folder of
    /// all such files. This keeps ids, seeds and categories the same in every copy of a project.
    private func portablePaths(_ written: [String]) -> [String] {
        let manifestFolder = file.standardizedPath.parentFolder + "/"
        let absolute = samples.indices.filter { samples[$0].files[0].hasPrefix("/") }
        var common = absolute.first.map { samples[$0].files[0].parentFolder } ?? "/"
        for index in absolute {
            while common != "/", !samples[index].files[0].hasPrefix(common + "/") {
                common = common.parentFolder
            }
        }
        var paths = written
        for index in absolute {
            let path = samples[index].files[0]
            let base =
                [file.hasPrefix("/") ? file.parentFolder + "/" : manifestFolder, manifestFolder].first(
                    where: path.hasPrefix)
                ?? common
            paths[index] = String(path.dropFirst(base.count).drop { $0 == "/" })
        }
        return paths
    }

    /// An error that describes the missing files. It is nil if every listed file exists.
    var absence: TestSetError? {
        guard skipped > 0 else {
            return missing.isEmpty ? nil : .missingFiles(manifest: file, files: missing)
        }
        let count = CountText.text(skipped + Set(missing.map(\.line)).count, "row has", "rows have")
        return .definition(
            file: file, reason: "\(count) no file" + (missing.first.map { ", such as \($0.path)" } ?? ""))
    }

    func requireVideos() throws {
        guard let withoutVideo = samples.first(where: { $0.video == nil }) else { return }
        throw TestSetError.definition(file: file, reason: "sample “\(withoutVideo.id)” has no video")
    }

    private static func require(header: [String], file: String) throws {
        let names = header.map(ManifestColumns.normalized)
        let inputs = ManifestColumns.image + ManifestColumns.video + ManifestColumns.reference
        guard names.contains(where: inputs.contains) else {
            throw TestSetError.missingColumn(
                file: file, line: 1,
                expected:
                    "a column with files: image, first_frame, video, file or path (or, for a test set, `i2vbench sweep TABLE --data FOLDER`)",
                found: header)
        }
        if let twice = names.first(where: { name in names.count { $0 == name } > 1 }) {
            let found = header.filter { ManifestColumns.normalized($0) == twice }
            throw TestSetError.syntax(
                file: file, line: 1,
                reason: "several columns for the \(twice): \(TestSetError.list(found)); keep one")
        }
    }

    /// - Parameter isComplete: false if a row is only used if its files are there.
    private mutating func read(_ record: ManifestRecord, _ roles: ManifestRoles, isComplete: Bool) throws
        -> Sample
    {
        if isComplete { try record.requireAllCells() }
        var sample = Sample(id: "", category: Self.defaultCategory)
        try addFiles(record, to: &sample, roles)
        guard let anyFile = sample.files.first else {
            try record.requireAllCells()
            throw record.lacks("an image or a video in every sample")
        }
        sample.id = try record.text(ManifestColumns.id)?.text ?? anyFile.fileName.withoutEnding
        do {
            sample.model = try record.text(ManifestColumns.model)?.text
            try record.describe(&sample)
        } catch  where !isComplete && !sample.hasAllFiles {
            return sample
        }
        sample.row.impliedCategory = roles.impliedCategory(of: record)
        if sample.prompt == nil {
            sample.promptIssue = roles.promptIssue
        } else if let column = roles.promptColumn {
            sample.promptSource = column
        }
        return sample
    }

    private mutating func addFiles(_ record: ManifestRecord, to sample: inout Sample, _ roles: ManifestRoles)
        throws
    {
        for names in [ManifestColumns.image, ManifestColumns.video, ManifestColumns.reference] {
            guard let entry = try record.text(names) else { continue }
            var path = Self.resolved(entry.text, in: file)
            if !MediaPath(path).exists {
                path = similarFile(to: entry.text, under: entry.name, names) ?? path
            }
            if !MediaPath(path).exists {
                FileDigests.current.see(path)
                missing.append(.init(line: entry.line, column: entry.name, path: entry.text))
            }
            let isImageColumn = names == ManifestColumns.image
            let mayBeImageOrVideo =
                ManifestColumns.eitherKind.contains(entry.name) || isImageColumn && roles.mayHoldAnimations
            let isImage = mayBeImageOrVideo ? FileKind(reading: path) == .image : isImageColumn
            if names == ManifestColumns.reference {
                sample.reference = path
            } else if isImage {
                sample.image = sample.image ?? path
            } else {
                sample.video = sample.video ?? path
            }
        }
    }

    /// The only file below the table that a cell names without its ending or its outer folders, or in another letter case.
    private mutating func similarFile(to cell: String, under header: String, _ names: [String]) -> String? {
        if filesByName == nil {
            let tree = try? FileTree(root: file.parentFolder.isEmpty ? "." : file.parentFolder)
            let media = (tree?.files ?? []).filter { FileKind(path: $0).isMedia }
            filesByName = Dictionary(grouping: media) { $0.fileName.withoutEnding.lowercased() }
        }
        let written = "/" + cell.replacing("\\", with: "/").lowercased()
        let hasEnding = FileKind(path: written).isMedia
        let found = filesByName?[hasEnding ? written.fileName.withoutEnding : written.fileName]?.filter {
            path in
            let isImage = FileKind(path: path) == .image
            let isOfKind =
                hasEnding || ManifestColumns.eitherKind.contains(header)
                || isImage == (names == ManifestColumns.image)
            // A missing video is not replaced with its mask or its ground truth.
            let isAboutOthers =
                FolderKind.isFromVideos(path)
                || FolderKind.real.holds(path) && names != ManifestColumns.reference
            return isOfKind && !isAboutOthers
                && "/\((hasEnding ? path : path.withoutEnding).lowercased())".hasSuffix(written)
        }
        return found?.count == 1 ? found.map { file.resolving($0[0]) } : nil
    }

    /// Resolves a path relative to the manifest, or else to a folder above it, since published repositories write paths from
    /// their root. It also tries Windows backslashes as separators, and both Unicode forms of accents, which may differ on a
    /// Mac.
    static func resolved(_ path: String, in file: String) -> String {
        func spelled(_ below: String) -> String? {
            if MediaPath(below).exists { return below }
            return [
                below.replacing("\\", with: "/"), below.precomposedStringWithCanonicalMapping,
                below.decomposedStringWithCanonicalMapping,
            ].first { MediaPath($0).exists }
        }
        let below = file.resolving(path)
        if let found = spelled(below) { return found }
        guard !path.hasPrefix("/"), path.contains(where: { "/\\".contains($0) }) else { return below }
        var folder = file.standardizedPath.parentFolder
        while folder != "/" {
            folder = folder.parentFolder
            if let found = spelled("\(folder)/\(path)") { return found }
        }
        return below
    }

    private func relative(_ path: String) -> String {
        let folder = file.parentFolder
        return path.hasPrefix(folder + "/") ? String(path.dropFirst(folder.count + 1)) : path
    }
}

extension ManifestRecord {
    /// Copies all cells except the id and the files into a sample. Empty cells change nothing.
    func describe(_ sample: inout Sample) throws {
        try requireAllCells()
        sample.category = try category() ?? sample.category
        if let prompt = try text(ManifestColumns.prompt) {
            sample.prompt = prompt.text
            sample.promptSource = prompt.name == "prompt" ? nil : prompt.name
            sample.promptIssue = nil
        }
        try addLabels(to: &sample)
        sample.framesPerSecond = try frameRate(of: sample.video) ?? sample.framesPerSecond
        sample.generatorColumns.merge(generatorColumns) { _, preferred in preferred }
    }

    var statesCategory: Bool { field(ManifestColumns.category) != nil }

    /// - Throws: `TestSetError.question` for a list or a record, with the columns that could take its place.
    func category() throws -> String? {
        guard let cell = field(ManifestColumns.category) else { return nil }
        guard cell.value.isCompound else { return try text(ManifestColumns.category)?.text }

        let others = fields.filter { other in
            guard case .text(let text) = other.value else { return false }
            return !ManifestColumns.known.contains(other.column) && !FileKind(path: text).isMedia
        }
        var answers = others.prefix(3).map {
            InputQuestion.Answer(if: "“\($0.name)” has the categories", [.column(.category, $0.name)])
        }
        if case .list(let values) = cell.value, values.allSatisfy({ $0.singleText != nil }) {
            answers.append(.init(if: "each combination is a category", [.column(.category, cell.name)]))
        }
        answers.append(.init(if: "no column has the categories", [.column(.category, "none")]))
        throw TestSetError.question(
            InputQuestion(wrong(cell, expected: "one category").description, answers: answers))
    }

    /// Adds the labels and the group. Empty cells change nothing.
    func addLabels(to sample: inout Sample) throws {
        if field(ManifestColumns.objects) != nil { sample.objects = try labels(ManifestColumns.objects) }
        if field(ManifestColumns.motion) != nil { sample.motion = try labels(ManifestColumns.motion) }
        sample.scene = try scene(ManifestColumns.scene) ?? sample.scene
        sample.labels = semanticLabels ?? sample.labels
        // A dataset may have lists or records in a column of this name.
        sample.group = (try? label(ManifestColumns.group)) ?? sample.group
    }

    /// The cells with a negative prompt or sampler settings. The negative prompt always has the key `negative_prompt`.
    fileprivate var generatorColumns: [String: String] {
        fields.reduce(into: [:]) { cells, field in
            let isNegativePrompt = ManifestColumns.negativePrompt.contains(field.column)
            guard isNegativePrompt || ManifestColumns.samplerSettings.contains(field.column) else { return }
            switch field.value {
            case .text(let text), .literal(let text):
                let column = isNegativePrompt ? ManifestColumns.negativePrompt[0] : field.column
                if !text.trimmed.isEmpty { cells[column] = text }
            case .null, .list, .record: break
            }
        }
    }

    /// The colour, relationship, style and action labels. Only text cells count, because datasets also use these headers for
    /// other data, such as the actions of a robot.
    fileprivate var semanticLabels: SemanticLabels? {
        func label(_ role: ColumnRole) -> String? {
            guard case .text? = field(role.headers)?.value else { return nil }
            return try? self.label(role.headers)
        }
        return SemanticLabels(
            color: label(.color), relationship: label(.relationship), style: label(.style),
            action: label(.action)
        ).nonEmpty
    }
}

extension Sequence {
    /// Groups the elements by key, and returns the groups with more than one element, in order of first appearance.
    package func twins<Key: Hashable>(by key: (Element) -> Key) -> [[Element]] {
        grouped(by: key).filter { $0.count > 1 }
    }
}
