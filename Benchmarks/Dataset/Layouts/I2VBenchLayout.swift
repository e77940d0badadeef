import Files
import Foundation

/// I2V-Bench in any ordinary layout, because we have not seen the authors' files. Captions come from one table, from a table for
/// each category, or from wherever a custom test set may have them. Columns are found under any of the names in `Columns`.
///
/// The object and scene words of the two 100-video subsets stand in columns of the table or in files of their own
/// (`dataset.objects`, `dataset.scenes`). The paper does not print them.
///
/// For example, the row `dog1.mp4,Pet,a dog runs` and the file `Pet/dog1.mp4` give the entry `Pet/dog1`. `captionedEntries` tries
/// the three sources of captions in the order above.
///
/// Source: ConsistI2V, arXiv 2402.04324, section 4 and appendix C.
struct I2VBenchLayout: DatasetLayout {
    static let id = "i2v-bench"
    let roles: Set<ColumnRole> = [.key, .video, .prompt, .category, .objects, .scene]

    /// The headers of a manifest, and those that this layout accepts besides, in order of precedence.
    private enum Columns {
        static let file = ColumnRole.video.headers + ["video_name", "video_file", "video_id", "name", "id"]
        static let category = (["category", "categories", "class", "type"] + ColumnRole.category.headers)
            .uniqued()
        static let caption =
            (["caption"] + ColumnRole.prompt.headers + ["prompt_en", "annotation", "sentence"]).uniqued()
        static let objects = ColumnRole.objects.headers + ["object_label", "object_labels", "object_class"]
        static let scene =
            ColumnRole.scene.headers + ["scenes", "scene_label", "scene_labels", "scene_keyword"]
        /// Names under which the rows of a JSON file may stand.
        static let holders = ["items", "samples", "videos", "annotations", "data"]
    }

    func entries(in data: DatasetFiles) throws -> [DatasetEntry] {
        var entries = try captionedEntries(in: data)
        if let objects = data.dataset.objects.flatMap({ data.match(anyOf: $0).path }) {
            try addLabels(data.absolute(objects), Columns.objects, to: &entries) { $0.objects = $1 }
        }
        if let scenes = data.dataset.scenes.flatMap({ data.match(anyOf: $0).path }) {
            try addLabels(data.absolute(scenes), Columns.scene, to: &entries) {
                $0.scene = $1.joined(separator: " ").lowercased()
            }
        }
        return entries
    }

    private func captionedEntries(in data: DatasetFiles) throws -> [DatasetEntry] {
        let hasUsualTable = data.match(anyOf: data.dataset.annotations).path != nil
        if data.givenAnnotations != nil || hasUsualTable {
            return try entries(inTable: data.annotationTable(), data)
        }

        // A table of another name may be about something else, such as the licence.
        let inTables = Result { try entriesOfOtherTables(data) }
        if let entries = try? inTables.get(), entries.contains(where: { $0.match != .missing }) {
            return entries
        }

        // Last, read the folder like a custom test set. If that fails and there is a list of prompts, its error is thrown.
        // Otherwise the error of the tables is, which says which table was tried or how to name one.
        let hasList = data.files.contains {
            ["prompts.txt", "captions.txt"].contains($0.fileName.lowercased())
        }
        let found = hasList ? try entriesOfTestSet(data) : try? entriesOfTestSet(data)
        guard let entries = found, !entries.isEmpty else { return try inTables.get() }
        try entries.requireUnique(file: data.root)
        return entries
    }

    /// Reads a table for each category, such as `Pet/captions.csv` or `text/Pet.json`, or else the only table.
    private func entriesOfOtherTables(_ data: DatasetFiles) throws -> [DatasetEntry] {
        // Records beside the videos are in the categories' folders too, but they are named like the videos.
        let videos = Set(data.files.filter { FileKind(path: $0) == .video }.map(\.withoutEnding))
        let tables = data.otherTables.filter { !videos.contains($0.withoutEnding) }
        guard tables.contains(where: { data.knownCategory(in: $0.withoutEnding) != nil }) else {
            return try entries(inTable: data.annotationTable(acceptsAnyName: true), data)
        }
        let entries = try tables.flatMap { table in
            let category = data.knownCategory(in: table.withoutEnding)
            return try self.entries(inTable: data.absolute(table), of: category, data)
        }
        try entries.requireUnique(file: data.root)
        return entries
    }

    /// Reads the folder like a custom test set. As with a table, a video without a caption is no sample; `suite check` lists it.
    private func entriesOfTestSet(_ data: DatasetFiles) throws -> [DatasetEntry] {
        var options = InputOptions()
        options.columns = data.columns
        let samples = try TestSetFiles(ofDatasetAt: data.root, options: options).samples
        let root = data.root.standardizedPath + "/"
        return samples.enumerated().compactMap { index, sample in
            guard let video = sample.reference ?? sample.video, let caption = sample.prompt, !caption.isEmpty
            else {
                return nil
            }
            let file = String(video.standardizedPath.trimmingPrefix(root))
            let category = data.knownCategory(in: sample.category) ?? data.category(ofFile: file)
            return DatasetEntry(
                id: "\(category)/\(Self.stem(file).fileName)", category: category, file: file,
                match: data.match(file), prompts: [caption], objects: sample.objects, scene: sample.scene,
                line: index + 1)
        }
    }

    /// - Parameter category: the category of rows that name none.
    private func entries(inTable file: String, of category: String? = nil, _ data: DatasetFiles) throws
        -> [DatasetEntry]
    {
        let required = data.columns.isEmpty ? [Columns.file, Columns.caption] : []
        let written = try AnnotationRows.flattened(
            file, columns: required, holders: Columns.holders, text: "caption")
        let rows = try ManifestRoles.rows(written, columns: data.columns)
        guard !rows.isEmpty else { throw TestSetError.empty(file: file, expected: "at least one video") }
        let media = try data.mediaFolder()
        var entries = try rows.map { try entry($0, of: category, media: media, data) }
        try entries.requireUnique(file: file)
        entries[0].noteOnColumns = Self.note(onColumnsOf: rows, stated: data.columns)
        return entries
    }

    /// Returns a note on the roles of the columns, or nil if every column is used.
    private static func note(onColumnsOf rows: [ManifestRecord], stated: [ColumnRole: String]) -> String? {
        let headers: KeyValuePairs<ColumnRole, [String]> = [
            .video: Columns.file, .prompt: Columns.caption, .category: Columns.category,
            .objects: Columns.objects,
            .scene: Columns.scene,
        ]
        var unused = rows.flatMap { $0.fields.map(\.name) }.uniqued().filter {
            !$0.isEmpty && !stated.values.contains($0)
        }
        var parts: [String] = []
        for (role, names) in headers {
            guard let found = rows.lazy.compactMap({ $0.field(names) }).first?.name else { continue }
            unused.removeAll { $0 == found }
            let header = stated[role] ?? found
            parts.append(header == role.rawValue ? header : "\(role.rawValue) ← \(header)")
        }
        guard !unused.isEmpty else { return nil }
        return
            "columns of the annotations: \(parts.joined(separator: ", ")); unused: \(unused.joined(separator: ", ")) "
            + "(to use one, add --column ROLE=HEADER)"
    }

    private func entry(
        _ row: ManifestRecord, of defaultCategory: String?, media: String, _ data: DatasetFiles
    ) throws
        -> DatasetEntry
    {
        let name = try row.require(Columns.file).text
        let written = try row.text(Columns.category)
        let stated =
            try written.map { try data.category($0.text, file: row.file, line: $0.line) }
            ?? data.knownCategory(in: name.parentFolder) ?? defaultCategory

        // The video is looked for in its category's folder, then in the media folder, with the usual extensions if it has none.
        // A name that includes a folder is looked for in the media folder first.
        let files =
            FileKind(path: name) == .video
            ? [name] : DatasetFiles.videoEndings.map { "\(name).\($0)" }
        let mediaPrefix = media == "." ? "" : "\(media)/"
        let folders = [stated, written?.text].compactMap(\.self).map { "\(mediaPrefix)\($0)/" }
        let candidates = (name.contains("/") ? [mediaPrefix] + folders : folders + [mediaPrefix]) + [""]
        let paths = files.flatMap { file in candidates.map { $0 + file } }

        var match = data.match(anyOf: paths)
        if match == .missing {
            // Another category may have a video of the same name.
            let elsewhere = files.flatMap(data.files(named:)).filter { file in
                stated == nil || [stated, nil].contains(data.knownCategory(in: file.parentFolder))
            }
            if elsewhere.count == 1 { match = .exact(elsewhere[0]) }
        }
        let caption = try row.require(Columns.caption)
        guard !caption.text.allSatisfy(\.isWhitespace) else {
            throw TestSetError.badField(
                file: row.file, line: caption.line, column: caption.name, expected: "a caption for “\(name)”",
                found: "an empty text")
        }
        let category = stated ?? data.category(ofFile: match.path ?? name)
        return DatasetEntry(
            id: "\(category)/\(Self.stem(name).fileName)", category: category, file: paths[0], match: match,
            prompts: [caption.text], objects: try row.labels(Columns.objects),
            scene: try row.scene(Columns.scene), line: row.line)
    }

    private static func stem(_ name: String) -> String {
        FileKind(path: name) == .video ? name.withoutEnding : name
    }

    /// Adds labels from a file that lists them by video. Throws: `TestSetError.unknownName` for a video that the annotations do
    /// not name.
    private func addLabels(
        _ file: String, _ columns: [String], to entries: inout [DatasetEntry],
        _ set: (inout DatasetEntry, [String]) -> Void
    ) throws {
        let indicesByName = Dictionary(grouping: entries.indices) { entries[$0].id.fileName }
        let rows = try AnnotationRows.flattened(
            file, columns: [Columns.file, columns], holders: Columns.holders, text: columns[0])
        for row in rows {
            let name = try row.require(Columns.file).text
            let stem = Self.stem(name)
            let found = (indicesByName[stem.fileName] ?? []).filter { index in
                stem.parentFolder.isEmpty || entries[index].id.hasSuffix(stem)
            }
            guard found.count == 1 else {
                throw TestSetError.unknownName(
                    file: file, line: row.line, kind: found.isEmpty ? "video" : "single video", name: name,
                    nearest: found.isEmpty
                        ? NearestNames.nearest(to: stem.fileName, in: indicesByName.keys.sorted())
                        : found.map { entries[$0].id })
            }
            let words = try row.labels(columns)
            guard !words.isEmpty else {
                throw row.lacks("a column \(columns.joined(separator: ", "))", among: row.fields)
            }
            set(&entries[found[0]], words)
        }
    }
}

extension DatasetFiles {
    /// A folder that is not named like a category of the paper is a category of its own, and its count is then reported.
    fileprivate func category(ofFile path: String) -> String {
        let folders = path.parentFolder.split(separator: "/").map(String.init)
        let media = dataset.media.map { $0.lowercased() }
        let folder = folders.last { !media.contains($0.lowercased()) }
        return knownCategory(in: path.parentFolder) ?? folder ?? Manifest.defaultCategory
    }
}
