import Files
import Foundation
import Hashing
import Media

package struct Manifest: Sendable {
    let file: String
    /// In the order of the file, with paths made absolute or relative to the working directory.
    package private(set) var samples: [Sample] = []
    private(set) var missing: [SuiteError.MissingFile] = []
    /// The number of rows whose files were not looked for.
    private var skipped = 0
    /// What became of the columns that vary within a sample.
    private(set) var notes: [String] = []
    /// What a test set says about its columns.
    private(set) var remarks = TableRemarks()
    /// The line of each video.
    private(set) var lines: [String: Int] = [:]

    /// The category of samples that name none.
    package static let defaultCategory = "all"

    /// - Parameter isComplete: whether every file that it names has to be there. `missing` lists the others.
    /// - Parameter listsResults: whether its rows are finished videos, of which a sample may have several.
    /// - Throws: `SuiteError` naming the file and line; every missing file is listed in one error.
    package init(
        file: String, isComplete: Bool = true, listsResults: Bool = false,
        options: InputOptions = InputOptions()
    ) throws {
        let rows = try TableRows(file: file, namesPaths: true)
        if isComplete, rows.records.count > 10 * TableRows.inspected {
            // Looking for each file of a dataset that lies elsewhere would take minutes.
            var head = rows
            head.keepRows(naming: FileIndex(endings: []), options)
            do {
                _ = try Manifest(head, isComplete: true, listsResults: listsResults, options)
            } catch SuiteError.missingFiles(_, let files) {
                throw SuiteError.missingFiles(
                    manifest: "\(file), first \(TableRows.inspected) rows", files: files)
            } catch let error as SuiteError {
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
        guard !records.isEmpty else { throw SuiteError.empty(file: file, expected: "at least one sample") }
        if !listsResults { remarks = TableRemarks(roles) }

        /// By sample, where no column names it: the path of its file as written, without ending.
        var paths: [String?] = []
        for record in records {
            var (sample, path) = try read(record)
            if sample.prompt == nil {
                sample.promptIssue = roles.promptIssue
            } else if let column = roles.promptColumn {
                sample.promptSource = column
            }
            samples.append(sample)
            paths.append(path)
            if let video = sample.video { lines[video] = record.line }
        }
        if listsResults, samples.allSatisfy({ $0.video != nil }) {
            let design = try ManifestDesign(samples, records)
            samples = design.videos
            notes = design.notes + roles.warnings
            for index in samples.indices where samples[index].row.sample != nil { paths[index] = nil }
        }
        if listsResults {
            try Self.tellApart(&samples, paths: paths, records: records, listsResults: true)
        } else {
            remarks.checkTimes(of: records, videos: samples.map { $0.reference ?? $0.video })
            try nameSamplesPortably(paths, records, options)
        }
        if !isComplete {
            samples.removeAll { sample in
                !sample.files.allSatisfy { MediaPath($0).exists }
            }
        }
        guard missing.isEmpty || !isComplete && !samples.isEmpty else {
            throw SuiteError.missingFiles(manifest: file, files: missing)
        }
    }

    private static func roles(of table: ColumnTable, listsResults: Bool, _ options: InputOptions) throws
        -> ManifestRoles
    {
        var roles = try ManifestRoles(table, options: options)
        let key = try roles.statedKey
        if let column = key.map({ table.columns[$0] }) {
            roles.assign(column.holdsImages ? .image : column.holdsVideos ? .video : .id, to: column)
        }
        if !roles.hasFiles {
            try roles.findFiles()
        } else if !listsResults {
            roles.findFurtherFiles { cell, _ in MediaPath(resolved(cell, in: table.file)).exists }
        }
        try roles.findPrompts(key: key)
        return roles
    }

    /// A file with an absolute path, or one from a folder above the manifest, is named by its path below the manifest or else below the
    /// common folder of all files. So ids, seeds and categories are the same in every copy of a project.
    private mutating func nameSamplesPortably(
        _ formerPaths: [String?], _ records: [ManifestRecord], _ options: InputOptions
    ) throws {
        var former = samples
        var paths = formerPaths
        let home = file.standardizedPath.parentFolder + "/"
        let absolute = samples.indices.filter { samples[$0].files[0].hasPrefix("/") }
        var common = absolute.first.map { samples[$0].files[0].parentFolder } ?? "/"
        for index in absolute {
            while common != "/", !samples[index].files[0].hasPrefix(common + "/") {
                common = common.parentFolder
            }
        }
        for index in absolute {
            let path = samples[index].files[0]
            let base =
                [file.hasPrefix("/") ? file.parentFolder + "/" : home, home].first(where: path.hasPrefix)
                ?? common
            let place = FolderContents.Item(String(path.dropFirst(base.count).drop { $0 == "/" }))
            if paths[index] != nil { paths[index] = place.id }
            if records[index].field(ManifestColumns.category) == nil {
                samples[index].category = place.folderCategory
            }
        }
        try Self.tellApart(&samples, paths: paths, records: records)
        guard paths != formerPaths else { return }

        try Self.tellApart(&former, paths: formerPaths, records: records)
        for index in samples.indices where samples[index].id != former[index].id {
            samples[index].row.formerID = former[index].id
            if options.keepsFormerIDs { samples[index].id = former[index].id }
        }
    }

    /// Makes the ids unique.
    ///
    /// - Parameter paths: by sample, unless a column names it: the path of its file, without the extension.
    static func tellApart(
        _ samples: inout [Sample], paths: [String?], records: [ManifestRecord], listsResults: Bool = false
    ) throws {
        // Files of one name in several folders go by their paths.
        func namesakes() -> [[Int]] { samples.indices.twins { samples[$0].id } }
        for members in namesakes() where members.allSatisfy({ paths[$0] != nil }) {
            for index in members { samples[index].id = paths[index] ?? "" }
        }
        // One picture may be asked for with several prompts.
        for members in namesakes() where Set(members.map { samples[$0].prompt }).count == members.count {
            let haveOneInput = !listsResults && Set(members.map { samples[$0].files }).count == 1
            guard haveOneInput || members.allSatisfy({ paths[$0] != nil }) else { continue }
            for (number, index) in members.enumerated().dropFirst() {
                samples[index].id += " (\(number + 1))"
            }
        }
        // Several models may have a video of one sample.
        for index in namesakes().joined() {
            if let variant = samples[index].variant { samples[index].id = "\(variant)/\(samples[index].id)" }
        }
        guard let repeated = namesakes().first else { return }
        throw SuiteError.duplicateID(
            file: records[0].file, id: samples[repeated[0]].id, lines: repeated.map { records[$0].line })
    }

    /// nil if every listed file exists.
    var absence: SuiteError? {
        guard skipped > 0 else {
            return missing.isEmpty ? nil : .missingFiles(manifest: file, files: missing)
        }
        let count = CountText.text(skipped + Set(missing.map(\.line)).count, "row has", "rows have")
        return .definition(
            file: file, reason: "\(count) no file" + (missing.first.map { ", such as \($0.path)" } ?? ""))
    }

    func requireVideos() throws {
        guard let lone = samples.first(where: { $0.video == nil }) else { return }
        throw SuiteError.definition(file: file, reason: "sample “\(lone.id)” has no video")
    }

    private static func require(header: [String], file: String) throws {
        let names = header.map(ManifestColumns.normalized)
        let inputs = ManifestColumns.image + ManifestColumns.video + ManifestColumns.reference
        guard names.contains(where: inputs.contains) else {
            throw SuiteError.missingColumn(
                file: file, line: 1,
                expected:
                    "a column with files: image, first_frame, video, file or path (or, for a test set, `i2vbench sweep TABLE --data FOLDER`)",
                found: header)
        }
        if let twice = names.first(where: { name in names.count { $0 == name } > 1 }) {
            let found = header.filter { ManifestColumns.normalized($0) == twice }
            throw SuiteError.syntax(
                file: file, line: 1,
                reason: "several columns for the \(twice): \(SuiteError.list(found)); keep one")
        }
    }

    /// A sample, and its file's path without ending if no column names it.
    private mutating func read(_ record: ManifestRecord) throws -> (Sample, path: String?) {
        var sample = Sample(id: "", category: Self.defaultCategory)
        try addFiles(record, to: &sample)
        guard let anyFile = sample.video ?? sample.image ?? sample.reference else {
            throw record.lacks("an image or a video in every sample")
        }
        let written = try record.text(ManifestColumns.id)?.text
        sample.id = written ?? anyFile.fileName.withoutEnding
        let place = FolderContents.Item(relative(anyFile))
        sample.category = place.folderCategory
        sample.system = try record.text(ManifestColumns.system)?.text
        try record.describe(&sample)
        return (sample, written == nil ? place.id : nil)
    }

    private mutating func addFiles(_ record: ManifestRecord, to sample: inout Sample) throws {
        for names in [ManifestColumns.image, ManifestColumns.video, ManifestColumns.reference] {
            guard let entry = try record.text(names) else { continue }
            let path = Self.resolved(entry.text, in: file)
            if !MediaPath(path).exists {
                FileDigests.current.see(path)
                missing.append(.init(line: entry.line, column: entry.name, path: entry.text))
            }
            let isImage =
                ManifestColumns.eitherKind.contains(entry.name)
                ? FileKind(path: path) == .image : names == ManifestColumns.image
            if names == ManifestColumns.reference {
                sample.reference = path
            } else if isImage {
                sample.image = sample.image ?? path
            } else {
                sample.video = sample.video ?? path
            }
        }
    }

    /// Paths are relative to the manifest, or to a folder above it, as in published repositories, whose lists are read from
    /// their root. Those of Windows have backslashes, and those of a Mac may spell accents in another way than the manifest.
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
    /// Gives a sample all cells but its id and its files. Empty cells change nothing.
    func describe(_ sample: inout Sample) throws {
        sample.category = try text(ManifestColumns.category)?.text ?? sample.category
        if let prompt = try text(ManifestColumns.prompt) {
            sample.prompt = prompt.text
            sample.promptSource = prompt.name == "prompt" ? nil : prompt.name
            sample.promptIssue = nil
        }
        try addLabels(to: &sample)
        sample.framesPerSecond = try frameRate(of: sample.video) ?? sample.framesPerSecond
        sample.generatorColumns.merge(generatorColumns) { _, own in own }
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

    /// All names of the negative prompt are given as `ManifestColumns.negativePrompt[0]`.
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

    /// Only texts count: datasets have columns of these names with other contents, such as the actions of a robot.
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
    /// The elements that share a key with others, by key, in the order of the first ones.
    package func twins<Key: Hashable>(by key: (Element) -> Key) -> [[Element]] {
        grouped(by: key).filter { $0.count > 1 }
    }
}

/// The names under which people write what a sample needs, in order of precedence.
package enum ManifestColumns {
    static let sample = ["sample", "sample_id"]
    static let id = ["id", "name"] + sample
    static let dimensions = ["dimensions", "dimension"]
    /// Tells the reader of a written table how each link was found.
    static let origin = "origin"
    static let ofWrittenTable = ["sample", "prompt", origin]
    static let category = ["category", "class", "label"]
    static let prompt = ["prompt", "caption", "text", "description"]
    static let image = ["image", "first_frame", "first_image", "input", "input_image", "image_path"]
    static let video = ["video", "video_path", "file", "path", "filename", "file_name"]
    static let reference = ["reference", "reference_video", "ground_truth"]
    static let system = ["system", "model", "method"]
    static let objects = ["objects", "object"]
    static let scene = ["scene"]
    static let group = ["group"]
    static let motion = ["motion"]
    package static let negativePrompt = ["negative_prompt", "n_prompt", "neg_prompt", "negative"]
    /// Columns that other programs read as the settings of single samples.
    static let samplerSettings: Set = [
        "seed", "steps", "num_steps", "num_inference_steps", "guidance", "guidance_scale", "text_guidance",
        "cfg",
        "cfg_scale", "frame_stride", "motion_bucket_id",
    ]
    /// Every name that tells a header from a title.
    static let known = Set(
        id + category + prompt + image + video + reference + objects + scene + motion
            + ["metric", "value", "score", "rating", "judge", "rater"])

    /// Columns that say "a file" and leave its kind to the extension.
    static let eitherKind: Set<String> = ["input", "file", "path", "filename", "file_name"]

    /// Lower case with underscores: `First Frame` is `first_frame`. Columns such as `image_file_name`, as the Hugging Face
    /// hub has them, mean what stands before `_file_name`.
    package static func normalized(_ name: String) -> String {
        let plain = String(name.lowercased().map { $0 == " " || $0 == "-" ? "_" : $0 })
        guard let end = ["_file_name", "_filename"].first(where: plain.hasSuffix) else { return plain }
        let role = String(plain.dropLast(end.count))
        func names(_ words: String...) -> Bool { words.contains { role.contains($0) } }
        if (image + video + reference).contains(role) { return role }
        if names("mask", "depth", "audio", "pose") { return plain }
        if names("reference", "ground_truth", "real") { return "reference" }
        if names("image", "frame", "picture") { return "image" }
        return names("video", "clip", "output", "generated") ? "video" : plain
    }

    /// ` (did you mean “caption”?)` where a column nearly has one of the names, else nothing.
    package static func nearest(_ names: [String], in columns: [String]) -> String {
        let near = columns.first { !NearestNames.nearest(to: normalized($0), in: names).isEmpty }
        return near.map { " (did you mean “\($0)”?)" } ?? ""
    }
}
