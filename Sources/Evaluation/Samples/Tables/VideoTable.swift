import Files
import Foundation
import Media

/// The table of finished videos: the model, sample and seed of each, and the inputs that it is scored with. It is saved as
/// `videos.csv`, which can be read back as a manifest.
///
/// For example, `out/a/fox_seed3.mp4` has a row with the model `a`, the sample `fox` and the seed 3. The row's *links* are its
/// sample, prompt, image and reference video. Each link has an *origin*, which says whether it was stated by a table, found by
/// name, or guessed.
package struct VideoTable: Sendable {
    package struct Row: Sendable {
        /// The variant's name in reports.
        package var model: String
        package var label: VariantLabel?
        /// The seed in its name or its manifest.
        var namedSeed: Int?
        /// The video's number among those of its sample.
        package var seed = 0
        /// The sample with the inputs for this video. Its id is empty if the video matches no sample.
        package var sample: Sample
        /// The video as it was found, before matching: with its own name as the id, and only the inputs that came with it.
        package var found: Sample
        /// The cells in which the videos of its sample disagree.
        var ownCells: [InputCell] = []
        /// The user's pattern, and how the video fits it.
        var pattern: FieldPattern?
        var reading: FieldPattern.Reading?

        package init(unmatched video: String, model: String) {
            self.model = model
            sample = Sample(id: "", category: Manifest.defaultCategory, video: video)
            found = sample
        }

        /// Whether it has another model's prompt, because the list of prompts did not fit its own model.
        package var hasRejectedList: Bool {
            found.prompt == nil && found.promptIssue != nil && sample.prompt != nil
        }
        package var hasOwnInputs: Bool { !ownCells.isEmpty }
        package var hasOwnReference: Bool { ownCells.contains { $0.value == \Sample.reference } }
        package var video: String { sample.video ?? "" }
        package var hasSample: Bool { !sample.id.isEmpty }
        /// The video's path below its model's folder, without the extension.
        package var name: String { FileKind(path: found.id).isMedia ? found.id.withoutEnding : found.id }
        package var statesSample: Bool {
            found.row.origins[.sample] == .stated || reading?.values[FieldPattern.sample] != nil
        }

        package func origin(_ link: VideoRow.Link) -> VideoRow.Origin? {
            sample[link] == nil ? nil : sample.row.origins[link] ?? .name
        }
    }

    package static let fileName = "videos.csv"

    package var rows: [Row]

    package init(_ rows: [Row]) { self.rows = rows }

    /// The videos of each model that have a sample. A file that cannot be read fails by itself, when it is scored.
    package var importedModels: [ImportedModel] {
        rows.grouped(by: \.model).map { rows in
            let videos = rows.filter(\.hasSample).map { row in
                ImportedModel.Video(
                    sample: row.sample.id, index: row.seed, file: row.video,
                    sha256: (try? FileHash.of(row.video)) ?? "")
            }
            return ImportedModel(name: rows[0].model, testSet: "", testSetHash: "", videos: videos)
        }
    }

    /// Numbers the videos of each sample. Returns a note for the user if the models' seeds differ.
    mutating func numberSeeds() -> String? {
        var samples = Numbering<String>()
        let matched = models.map { modelRows in modelRows.filter { rows[$0].hasSample } }
        let seeds = SeedNumbers(
            matched.map { modelRows in
                modelRows.map {
                    .init(sample: samples.number(of: rows[$0].sample.id), seed: rows[$0].namedSeed)
                }
            })
        for (index, number) in zip(matched.joined(), seeds.numbers.joined()) { rows[index].seed = number }
        return seeds.note(on: rows.map(\.model).uniqued())
    }

    /// The positions of each model's rows.
    package var models: [[Int]] { rows.indices.grouped { rows[$0].model } }

    /// The positions of the rows for each seed of each model. A counter in file names starts again in each such series.
    package var series: [[Int]] {
        models.flatMap { modelRows in
            let seeds = modelRows.grouped { rows[$0].seed }
            let mostVideos = modelRows.grouped { rows[$0].sample.id }.map(\.count).max()
            return seeds.count == mostVideos ? seeds : [modelRows]
        }
    }
}

extension VideoTable {
    /// The table as a CSV file in an existing folder. Columns without any cell are left out, except that of the prompts.
    package func text(in folder: String) -> String {
        let base = URL(fileURLWithPath: folder).resolvingSymlinksInPath().path
        var folders: [String: String] = [:]
        func relative(_ path: String?) -> String? {
            guard let path else { return nil }
            let parent = path.parentFolder
            let known =
                folders[parent]
                ?? RelativePath.text(to: (parent.isEmpty ? "." : parent).standardizedPath, from: base)
            folders[parent] = known
            return known.isEmpty ? path.fileName : "\(known)/\(path.fileName)"
        }
        var columns: [[String]] = []
        func add(_ header: String, _ cell: (Row) -> String?) {
            let cells = rows.map { cell($0).map(Self.field) ?? "" }
            if header == "prompt" || cells.contains(where: { !$0.isEmpty }) {
                columns.append([Self.field(header)] + cells)
            }
        }

        let variants = models.map { rows[$0[0]] }
        func level(_ factor: String, _ row: Row) -> String? {
            row.label?.settings.first { $0.name == factor }?.value
        }
        add("video") { relative($0.video) }
        add("model") { row in
            let isUnnamed =
                row.label?.model == Variant.unnamed || variants.count == 1 && row.model == Variant.unnamed
            return isUnnamed ? nil : row.label?.model ?? row.model
        }
        for factor in variants.flatMap({ $0.label?.settings ?? [] }).map(\.name).uniqued()
        where Set(variants.map { level(factor, $0) }).count > 1 {
            add("{\(factor)}") { level(factor, $0) }
        }
        add("sample", \.sample.id)
        add("seed", \.seed.description)
        add("category", \.sample.category)
        add("group", \.sample.group)
        add("prompt", \.sample.prompt)
        add("image") { relative($0.sample.image) }
        add("reference") { relative($0.sample.reference) }
        add("fps", \.sample.framesPerSecond?.description)
        add("objects") { $0.sample.objects.joined(separator: ", ") }
        add("scene", \.sample.scene)
        add("motion") { $0.sample.motion.joined(separator: ", ") }
        add("color", \.sample.labels?.color)
        add("relationship", \.sample.labels?.relationship)
        add("style", \.sample.labels?.style)
        add("action", \.sample.labels?.action)
        add("dimensions") { $0.sample.row.dimensions?.joined(separator: ", ") }
        add(ManifestColumns.origin) { row in
            VideoRow.Link.allCases.compactMap { link in
                row.origin(link).map { "\(link.rawValue): \($0.rawValue)" }
            }
            .joined(separator: ", ")
        }
        return (0...rows.count).map { line in columns.map { $0[line] }.joined(separator: ",") + "\r\n" }
            .joined()
    }

    /// Quotes a cell for CSV. A leading space keeps a spreadsheet from evaluating it as a formula, and is ignored on reading.
    private static func field(_ text: String) -> String {
        let space = text.first.map("=+-@#".contains) == true ? " " : ""
        guard !space.isEmpty || text.containsASCII(anyOf: "\",;|\t\r\n") else { return text }
        return "\"\(space)\(text.containsASCII(anyOf: "\"") ? text.replacing("\"", with: "\"\"") : text)\""
    }

    /// Writes a table for the user to edit, so it never replaces another one. Returns its path.
    package func writeCorrection(into folder: String) throws -> String {
        var path = "\(folder)/videos-corrected.csv"
        do {
            try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
            let bytes = Data(text(in: folder).utf8)
            var number = 1
            while PathKind(at: path) != nil {
                if FileManager.default.contents(atPath: path) == bytes { return path }
                number += 1
                path = "\(folder)/videos-corrected-\(number).csv"
            }
            try bytes.write(to: URL(fileURLWithPath: path), options: .atomic)
            return path
        } catch {
            throw TestSetError.unwritable(file: path, reason: error.systemReason)
        }
    }
}

extension Sample {
    package subscript(link: VideoRow.Link) -> String? {
        switch link {
        case .sample: id.isEmpty ? nil : id
        case .prompt: prompt
        case .image: image
        case .reference: reference
        }
    }

    package mutating func link(_ link: VideoRow.Link, to value: String?, _ origin: VideoRow.Origin?) {
        row.origins[link] = origin
        switch link {
        case .sample: id = value ?? ""
        case .prompt: prompt = value
        case .reference: reference = value
        case .image:
            image = value
            imageGuess = nil
        }
    }
}
