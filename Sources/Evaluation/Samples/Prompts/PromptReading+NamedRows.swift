import Files
import Records

extension PromptReading {
    /// Finds the row of each generated video in the tables of the test set that it was made from.
    ///
    /// The video `film.mp4` gets the row that names the file `film`. If several rows name that file, a suffix chooses among them:
    /// `film@100` is the row whose section starts at frame 100, and `film (2)` is the second row. The result has one entry for
    /// each video, named by its id. It is nil if no column has such names.
    ///
    /// - Throws: `TestSetError` for a fault in a row that a video has.
    init?(rowsOf files: [String], naming videos: [Sample], options: InputOptions) throws {
        let choices = videos.map(Self.possibleNames)
        let paths = Set(choices.joined().map { Self.path(of: $0.name) }).sorted()
        let tables = try TestSetTable.all(in: files, naming: paths, below: Self.root, options: options)
        guard let first = tables.first else { return nil }
        self.init(.videos)
        promptColumn = first.roles.promptColumn.map(ManifestColumns.normalized)

        let rows = tables.flatMap(\.rows)
        let records = tables.flatMap { $0.roles.renamed($0.rows.map(\.record)) }
        let rowsByFile = Dictionary(grouping: rows.indices) { rows[$0].file }
        let names = choices.map { names in
            names.first { rowsByFile[Self.path(of: $0.name)] != nil } ?? names[0]
        }
        var firstOfSeveral: [String] = []
        for indices in videos.indices.grouped(by: { names[$0].name }) {
            let name = names[indices[0]].name
            var entries = try rowsByFile[Self.path(of: name), default: []].map { row in
                try Self.entry(records[row], moment: rows[row].moment, of: name.fileName)
            }
            if entries.allSatisfy({ $0.moment == nil }) {
                entries = entries.uniqued { [$0.prompt, $0.image] }
            }

            let suffixes = indices.map { names[$0].suffix }
            let areNamedByMoments = suffixes.contains { $0.hasPrefix("@") }
            let known = SampleIDs.uniqueSuffixes(
                of: entries.map { areNamedByMoments ? $0.moment?.readings.first : nil })
            if entries.count > 1, suffixes.allSatisfy(\.isEmpty) { firstOfSeveral.append(name) }
            for (video, suffix) in zip(indices, suffixes) {
                guard let position = known.firstIndex(of: suffix) else { continue }
                var entry = entries[position]
                entry.name = videos[video].id
                add(entry, file: entry.record?.file ?? first.file, line: entry.record?.line ?? 1)
            }
        }
        guard !entries.isEmpty else { return nil }
        guard let example = firstOfSeveral.first else { return }
        remark =
            "\(CountText.text(firstOfSeveral.count, "name has", "names have")) several rows, of which the first is used; "
            + "a video of the second is called “\(example.fileName) (2)”"
    }

    /// A made-up folder for the videos' names, because tables are matched with paths.
    private static let root = "/videos"

    private static func path(of name: String) -> String { "\(root)/\(name)" }

    /// Returns the names that a row may use for a video. The whole name comes first, because the table is better evidence than
    /// a guessed seed.
    private static func possibleNames(of video: Sample) -> [(name: String, suffix: String)] {
        let id = FileKind(path: video.id).isMedia ? video.id.withoutEnding : video.id
        let names = [id, SeededName.trailing(id)?.stem, FileName.withoutSeed(id)]
        return names.compactMap(\.self).uniqued().map(SampleIDs.split)
    }

    private static func entry(_ record: ManifestRecord, moment: ListedMoment?, of name: String) throws
        -> PromptTable.Entry
    {
        try record.requireAllCells()
        return PromptTable.Entry(
            prompt: try record.text(ManifestColumns.prompt)?.text ?? "",
            image: try? record.text(ManifestColumns.image)?.text,
            record: record, id: name, moment: moment)
    }
}
