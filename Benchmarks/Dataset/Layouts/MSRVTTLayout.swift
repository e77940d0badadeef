import Files

/// MSR-VTT in its common copies: `<video_id>.mp4` in any folder, and one annotation file in one of two forms.
///
/// - The release and `MSRVTT_data.json` have the lists `videos` (with categories and splits) and `sentences`.
/// - Frozen in Time's `MSR_VTT.json` has the list `annotations` with `image_id` and `caption`. Other tables with a video
///   and one or more captions in each row are read in the same way. They have no categories.
///
/// Videos of other splits are skipped. The captions of a video are sorted by their numbers.
///
/// Source: Xu et al., MSR-VTT, CVPR 2016.
struct MSRVTTLayout: DatasetLayout {
    static let id = "msr-vtt"

    /// The official splits, by the number in a video's id.
    private static let splits = ["train": 0...6512, "validate": 6513...7009, "test": 7010...9999]
    /// The category of all videos if the annotations have none.
    private static let noCategory = "uncategorised"
    private static let videoColumns = [
        "image_id", "video_id", "video", "video_name", "video_path", "clip_name", "file_name", "filename",
    ]
    private static let captionColumns = ["caption", "sentence", "captions", "sentences", "text"]

    private struct Video {
        var id: String
        var line: Int
        var split: String?
        /// The row with the video's category; nil in annotations without categories.
        var record: ManifestRecord?
    }

    private struct Caption: Comparable {
        var number: Int
        var text: String

        static func < (left: Caption, right: Caption) -> Bool {
            (left.number, left.text) < (right.number, right.text)
        }
    }

    private struct Annotations {
        var videos: [Video] = []
        /// The captions of each video, by its id.
        var captions: [String: [Caption]] = [:]
    }

    func entries(in data: DatasetFiles) throws -> [DatasetEntry] {
        let file = try data.annotationTable()
        let prefix = try data.videoPrefix()
        let annotations = try read(ManifestDocument(file: file))
        let entries = try select(annotations.videos, split: data.dataset.split).map { video in
            let category = try video.record?.require(["category"])
            guard let captions = annotations.captions[video.id] else {
                throw TestSetError.missingColumn(
                    file: file, line: video.line, expected: "a sentence for every video", found: [video.id])
            }
            let paths = DatasetFiles.videoEndings.map { "\(prefix)\(video.id).\($0)" }
            return DatasetEntry(
                id: video.id,
                category: try category.map { try data.category($0.text, file: file, line: $0.line) }
                    ?? Self.noCategory,
                file: paths[0], match: try data.find(anyOf: paths), prompts: captions.sorted().map(\.text),
                line: video.line)
        }
        try entries.requireUnique(file: file)
        let known = Set(annotations.videos.map(\.id))
        if let unknownVideo = annotations.captions.keys.filter({ !known.contains($0) }).min() {
            throw TestSetError.unknownName(
                file: file, line: 1, kind: "video in `sentences`", name: unknownVideo,
                nearest: NearestNames.nearest(to: unknownVideo, in: known.sorted()))
        }
        guard !entries.isEmpty else {
            let split = data.dataset.split ?? "any"
            let numbers = Self.splits[split].map { " (video\($0.lowerBound) to video\($0.upperBound))" }
            throw TestSetError.empty(
                file: file, expected: "videos of the split “\(split)”", found: "none" + (numbers ?? ""))
        }
        return entries
    }

    /// The videos that are marked with the split. Some copies mark none, or mark all as `train`; then the numbers decide.
    private func select(_ videos: [Video], split: String?) -> [Video] {
        guard let split else { return videos }
        if !videos.contains(where: { $0.split == split }), let numbers = Self.splits[split] {
            let numbered = videos.filter { video in
                Int(video.id.trimmingPrefix("video")).map(numbers.contains) ?? false
            }
            if !numbered.isEmpty { return numbered }
        }
        return videos.filter { $0.split == nil || $0.split == split }
    }

    private func read(_ document: ManifestDocument) throws -> Annotations {
        guard case .record(let root) = document.root else { return try readRows(document.records()) }
        if let rows = Self.rows(ofCaptionsByVideo: root) { return try readRows(rows) }
        guard root.field(["annotations"]) == nil || root.field(["sentences"]) != nil else {
            return try readRows(AnnotationRows.list(under: "annotations", of: document))
        }
        var annotations = Annotations()
        annotations.videos = try AnnotationRows.list(under: "videos", of: document).map { record in
            Video(
                id: try record.require(["video_id"]).text, line: record.line,
                split: try record.text(["split"])?.text, record: record)
        }
        for sentence in try AnnotationRows.list(under: "sentences", of: document) {
            let id = try sentence.require(["video_id"]).text
            let text = try sentence.require(["caption"]).text
            let written = try sentence.text(["sen_id"])?.text
            guard let number = written.flatMap({ Int($0) }) else {
                throw TestSetError.badField(
                    file: document.file, line: sentence.line, column: "sen_id", expected: "a whole number",
                    found: written ?? "nothing")
            }
            annotations.captions[id, default: []].append(Caption(number: number, text: text))
        }
        return annotations
    }

    /// The rows of `{"video7010": ["a caption", …], …}`; nil for any other record.
    private static func rows(ofCaptionsByVideo root: ManifestRecord) -> [ManifestRecord]? {
        let areVideos = root.fields.allSatisfy { Int(id(ofVideo: $0.name).trimmingPrefix("video")) != nil }
        guard areVideos, !root.fields.isEmpty else { return nil }
        return root.fields.map { field in
            ManifestRecord(
                file: root.file, line: field.line,
                fields: [
                    .init(name: "video", line: field.line, value: .text(field.name)),
                    .init(name: "caption", line: field.line, value: field.value),
                ])
        }
    }

    /// `video7010` for `video7010.mp4` and `TestVideo/video7010.mp4`.
    private static func id(ofVideo name: String) -> String {
        FileKind(path: name) == .video ? name.fileName.withoutEnding : name
    }

    private func readRows(_ rows: [ManifestRecord]) throws -> Annotations {
        var annotations = Annotations()
        for row in rows {
            let id = Self.id(ofVideo: try row.require(Self.videoColumns).text)
            if annotations.captions[id] == nil {
                annotations.videos.append(Video(id: id, line: row.line, split: try row.text(["split"])?.text))
            }
            annotations.captions[id, default: []] += try captions(in: row)
        }
        return annotations
    }

    /// A list of captions keeps its order. Single captions without a number are sorted by their text.
    private func captions(in row: ManifestRecord) throws -> [Caption] {
        guard let field = row.field(Self.captionColumns), case .list(let values) = field.value else {
            let number = try row.text(["sen_id", "id"]).flatMap { Int($0.text) }
            return [Caption(number: number ?? 0, text: try row.require(Self.captionColumns).text)]
        }
        guard !values.isEmpty else { throw row.wrong(field, expected: "at least one caption") }
        return try values.enumerated().map { number, value in
            guard case .text(let text) = value else {
                throw row.wrong(field, expected: "a list of captions", found: value.kind)
            }
            return Caption(number: number, text: text)
        }
    }
}
