import Files
import Foundation

/// I2V-Bench as we expect it to be released: videos in a folder a category, and an annotation table (CSV, JSON and their like) whose
/// columns are found under any of the names in `Columns`. This layout is unverified: we have not seen the authors' files.
///
/// The object and scene words of the two 100-video subsets stand in columns of the table or in files of their own
/// (`dataset.objects`, `dataset.scenes`). The paper does not print them.
///
/// Source: ConsistI2V, arXiv 2402.04324, section 4 and appendix C.
struct I2VBenchLayout: DatasetLayout {
    static let id = "i2v-bench"

    /// Names of columns in order of precedence; case, spaces and hyphens do not count.
    private enum Columns {
        static let file = [
            "video", "video_path", "file", "path", "filename", "file_name", "video_name", "video_file",
            "video_id", "name", "id",
        ]
        static let category = ["category", "categories", "class", "type", "label"]
        static let caption = [
            "caption", "prompt", "text", "description", "prompt_en", "annotation", "sentence",
        ]
        static let objects = ["objects", "object", "object_label", "object_labels", "object_class"]
        static let scene = ["scene", "scenes", "scene_label", "scene_labels", "scene_keyword"]
        /// Names under which the rows of a JSON file may stand.
        static let holders = ["items", "samples", "videos", "annotations", "data"]
    }

    func entries(in data: DatasetFiles) throws -> [DatasetEntry] {
        let file = try data.annotationTable(acceptsAnyName: true)
        let media = try data.mediaFolder()
        let rows = try AnnotationRows.flattened(
            file, columns: [Columns.file, Columns.caption], holders: Columns.holders, text: "caption")
        guard !rows.isEmpty else { throw SuiteError.empty(file: file, expected: "at least one video") }
        var entries = try rows.map { try entry($0, media: media, data) }
        try entries.requireUnique(file: file)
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

    private func entry(_ row: ManifestRecord, media: String, _ data: DatasetFiles) throws -> DatasetEntry {
        let name = try row.require(Columns.file).text
        let caption = try row.require(Columns.caption).text
        let written = try row.text(Columns.category)
        let group = written?.text ?? name.parentFolder.fileName
        guard !group.isEmpty else {
            throw row.lacks(
                "a column \(Columns.category.joined(separator: ", ")), or files with their category's folder"
                    + ManifestColumns.nearest(Columns.category, in: row.fields.map(\.name)), among: row.fields
            )
        }
        let category = try data.category(group, file: row.file, line: written?.line ?? row.line)
        // In its category's folder or beside the others, with the extension where none is written. A name that brings its
        // folder is first looked for there.
        let files =
            FileKind(path: name) == .video
            ? [name] : DatasetFiles.videoEndings.map { "\(name).\($0)" }
        let inside = media == "." ? "" : "\(media)/"
        let folders = [category, group].map { "\(inside)\($0)/" }
        let places = (name.contains("/") ? [inside] + folders : folders + [inside]) + [""]
        let paths = files.flatMap { file in places.map { $0 + file } }
        return DatasetEntry(
            id: "\(category)/\(Self.stem(name).fileName)", category: category, file: paths[0],
            match: data.match(anyOf: paths), prompts: [caption], objects: try row.labels(Columns.objects),
            scene: try row.scene(Columns.scene), line: row.line)
    }

    private static func stem(_ name: String) -> String {
        FileKind(path: name) == .video ? name.withoutEnding : name
    }

    /// Words by file name. Throws: `SuiteError.unknownName` for a file that the annotations do not name.
    private func addLabels(
        _ file: String, _ columns: [String], to entries: inout [DatasetEntry],
        _ set: (inout DatasetEntry, [String]) -> Void
    ) throws {
        let places = Dictionary(grouping: entries.indices) { entries[$0].id.fileName }
        let rows = try AnnotationRows.flattened(
            file, columns: [Columns.file, columns], holders: Columns.holders, text: columns[0])
        for row in rows {
            let name = try row.require(Columns.file).text
            let stem = Self.stem(name)
            let found = (places[stem.fileName] ?? []).filter { index in
                stem.parentFolder.isEmpty || entries[index].id.hasSuffix(stem)
            }
            guard found.count == 1 else {
                throw SuiteError.unknownName(
                    file: file, line: row.line, kind: found.isEmpty ? "video" : "single video", name: name,
                    nearest: found.isEmpty
                        ? NearestNames.nearest(to: stem.fileName, in: places.keys.sorted())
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
