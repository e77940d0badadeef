import Files

/// Reads the sample, seed and factors of each row in a manifest of finished videos.
///
/// A *factor* is a setting that the experiment varies. For example, take a table with the columns `video`, `prompt`, `seed` and
/// `cfg`, in which every prompt occurs with `cfg` 5 and 7.5. Rows with the same prompt become one sample, and `cfg` becomes a
/// factor with two *levels*. A column such as `job_id`, which differs in every row, does not.
struct ManifestDesign {
    private(set) var videos: [Sample]
    private(set) var notes: [String] = []
    private let records: [ManifestRecord]
    private let table: ColumnTable

    /// - Throws: `TestSetError.badField` for a seed of a stated sample that is no number.
    init(_ videos: [Sample], _ records: [ManifestRecord]) throws {
        self.videos = videos
        self.records = records
        table = ColumnTable(records, header: nil, file: records[0].file)

        // A column `id` may name the videos instead of their samples, unless an id is repeated.
        let repeatsIDs = !videos.twins { [$0.model, $0.id] }.isEmpty
        let sampleColumns = ManifestColumns.sample + (repeatsIDs ? ManifestColumns.id : [])
        let seedColumns = seedColumns
        for (index, record) in records.enumerated() {
            var row = VideoRow()
            row.sample = try record.text(sampleColumns)?.text
            row.seed = try record.seed(in: seedColumns, isRequired: row.sample != nil)
            row.dimensions = record.dimensions
            for link in VideoRow.Link.allCases where videos[index][link] != nil {
                row.origins[link] = .stated
            }
            if record.field(ManifestColumns.id) == nil { row.origins[.sample] = nil }
            if record.isOfWrittenTable { row.origins[.prompt] = .stated }
            self.videos[index].row = row
        }
        readFactors()
        joinEqualInputs()
        nameVideos()
    }

    /// The headers to read the seed from, in order of precedence. `index` comes last if it merely numbers the rows.
    private var seedColumns: [String] {
        guard let index = table.columns.first(where: { $0.name == "index" }),
            records[0].field(ManifestColumns.id) != nil
        else { return ["seed"] }
        return Set(index.cells).count == records.count ? ["seed", "index"] : ["index", "seed"]
    }

    /// Returns a key that is equal for all rows of one sample.
    private func sampleKey(_ index: Int) -> [String?] {
        let video = videos[index]
        if let sample = video.row.sample { return [sample] }
        guard video.prompt != nil || video.image != nil else { return [FileName.withoutSeed(video.id)] }
        return [video.prompt, video.image, video.reference]
    }

    /// Whether no two of a sample's rows have the same variant and seed.
    private func haveDistinctVariantsOrSeeds(_ rows: [Int]) -> Bool {
        rows.twins { [videos[$0].variant, videos[$0].row.seed?.description] }.isEmpty
    }

    private static let ownColumns = ManifestColumns.known.union(ManifestColumns.model)
        .union(
            ManifestColumns.dimensions + ManifestColumns.group + ["seed", "index", ManifestColumns.origin])

    private mutating func readFactors() {
        let samples = videos.indices.grouped(by: sampleKey)
        var unused: [String] = []
        for column in table.columns where !Self.ownColumns.contains(column.name) && !column.header.isEmpty {
            let isStated = column.header.hasPrefix("{") && column.header.hasSuffix("}")
            let varies = samples.contains { rows in Set(rows.map { column.cells[$0] }).count > 1 }
            guard isStated || varies && isFactor(column) else {
                if varies, column.name != "fps" { unused.append(column.header) }
                continue
            }
            let name = isStated ? String(column.header.dropFirst().dropLast()) : column.header
            for case (let index, let level?) in column.cells.enumerated() {
                videos[index].row.settings.append(VariantSetting(name, level, origin: .path))
            }
        }
        let nested = records[0].fields.filter { if case .record = $0.value { true } else { false } }
        if !nested.isEmpty, !samples.allSatisfy(haveDistinctVariantsOrSeeds) {
            notes.append(
                "\(table.file): the fields inside \(TestSetError.list(nested.map(\.name))) are ignored; move a seed or "
                    + "a factor to the top level of each row")
        }
        guard let example = unused.first else { return }
        notes.append(
            "\(table.file): the videos of a sample differ in \(TestSetError.list(unused)), which is ignored; to make a "
                + "column a factor, write its header as {\(example)}")
    }

    /// Whether a column is an experimental factor: some model has most of its samples at each of the column's values. That is
    /// not so for a job id or a measurement.
    private func isFactor(_ column: ColumnTable.Column) -> Bool {
        videos.indices.grouped { videos[$0].model }.contains { rows in
            let levels = Set(rows.map { column.cells[$0] }).count
            let samples = Set(rows.map(sampleKey)).count
            let combinations = Set(rows.map { sampleKey($0) + [column.cells[$0]] }).count
            let seeds = rows.grouped { videos[$0].row.seed }
            let mirrorsSeed =
                seeds.count == levels && seeds.allSatisfy { Set($0.map { column.cells[$0] }).count == 1 }
            // At least three quarters of all combinations of sample and value must exist.
            let isNearlyComplete = 4 * combinations >= 3 * samples * levels
            return levels > 1 && samples > 1 && !mirrorsSeed && isNearlyComplete
        }
    }

    /// Without a column of samples, the rows with equal inputs are one sample if seeds or factors tell them apart.
    private mutating func joinEqualInputs() {
        let samples = videos.indices.grouped(by: sampleKey)
        let areRepeated = samples.contains { rows in !rows.twins { videos[$0].model }.isEmpty }
        guard samples.count > 1, areRepeated, samples.allSatisfy(haveDistinctVariantsOrSeeds),
            videos.allSatisfy({ $0.row.sample == nil })
        else { return }

        let namings: [(Sample) -> String?] = [
            \.id, { FileName.withoutSeed($0.id) }, \.image?.fileName.withoutEnding,
            { $0.prompt?.replacing("/", with: " ") },
        ]
        let candidates = namings.map { naming in samples.map { rows in Set(rows.map { naming(videos[$0]) }) }
        }
        let names = candidates.first { names in
            Set(names).count == samples.count && names.allSatisfy { $0.count == 1 && $0 != [nil] }
        }
        for (position, rows) in samples.enumerated() {
            for index in rows {
                videos[index].row.sample = names?[position].first?.flatMap(\.self) ?? "sample \(position + 1)"
            }
        }
    }

    /// Gives the videos of one sample and variant different ids.
    private mutating func nameVideos() {
        for index in videos.indices { videos[index].id = videos[index].row.sample ?? videos[index].id }
        for index in videos.indices.twins(by: { [videos[$0].variant, videos[$0].id] }).joined() {
            videos[index].id = videos[index].row.seededName ?? videos[index].id
        }
    }
}

extension ManifestRecord {
    fileprivate func seed(in columns: [String], isRequired: Bool) throws -> Int? {
        guard let field = field(columns) else { return nil }
        let cell = (try? text(columns))?.text.trimmed ?? field.value.kind
        // pandas writes whole numbers like this if their column has an empty cell.
        let seed = SeededName.number(cell.hasSuffix(".0") ? String(cell.dropLast(2)) : cell)
        guard seed == nil, isRequired else { return seed }
        throw wrong(field, expected: "a whole number from 0", found: cell)
    }
}

extension VideoRow {
    fileprivate var seededName: String? { sample.map { "\($0)_seed\(seed ?? 0)" } }
}

extension Sample {
    /// The name of its model with the levels of its factors, according to a manifest.
    var variant: String? { row.settings.isEmpty ? model : VariantFolders.name(of: model, row.settings) }

    /// The sample id that its manifest states. It is nil if a pattern or the folders around several manifests have renamed the
    /// video.
    var statedSample: String? { id == row.sample || id == row.seededName ? row.sample : nil }
}
