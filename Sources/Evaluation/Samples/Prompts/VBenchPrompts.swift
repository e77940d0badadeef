import Files
import Foundation

/// VBench's `VBench_full_info.json`: prompts with their labels, and the dimensions that each is scored in.
///
/// A video's category names its dimensions, so that every metric can be restricted to its own prompts.
///
/// A *dimension* is one of VBench's metrics. For example, `a red car-0.mp4` gets the prompt "a red car", the colour label `red`
/// and the category `color`.
package struct VBenchPrompts: Sendable {
    private struct Entry {
        /// The first of its dimensions, after which VBench names the folder of its videos.
        var folder: String
        var dimensions: [String]
        var objects: [String] = []
        var scene: String?
        var labels = SemanticLabels()
    }

    /// The value of `--prompts` that selects the official list.
    package static let keyword = "vbench"
    /// The category of videos whose prompt is not in the list. No dimension is computed on them.
    fileprivate static let otherCategory = "not in VBench's list"

    private let file: String
    /// The entries of each prompt. Letter case matters, and a prompt may have several entries.
    private var entries: [String: [Entry]] = [:]

    /// Returns nil if the file is not such a list.
    init?(file: String) {
        guard file.fileEnding == "json", case .list(let values)? = try? ManifestDocument(file: file).root,
            !values.isEmpty
        else { return nil }
        self.file = file
        let known = Set(VBenchDimension.all.map(\.name))
        for value in values {
            guard let prompt = value.text(at: "prompt_en"), value[field: "video_list"] == nil,
                case .list(let names)? = value[field: "dimension"]
            else { return nil }
            let dimensions = names.compactMap { $0.text() }
            guard let first = dimensions.first, known.isSuperset(of: dimensions) else { return nil }
            var entry = Entry(folder: first, dimensions: dimensions)
            if let labels = value[field: "auxiliary_info"] { Self.read(labels, into: &entry) }
            entries[prompt, default: []].append(entry)
        }
    }

    private static func read(_ labels: ManifestValue, into entry: inout Entry) {
        func spatial(_ name: String) -> String? {
            labels.text(at: "spatial_relationship", "spatial_relationship", name)
        }
        entry.objects = [
            labels.text(at: "object_class", "object"), labels.text(at: "multiple_objects", "object"),
            spatial("object_a"), spatial("object_b"),
        ].compactMap(\.self)
        entry.scene = labels.text(at: "scene", "scene", "scene")
        entry.labels = SemanticLabels(
            color: labels.text(at: "color", "color"), relationship: spatial("relationship"),
            style: labels.text(at: "appearance_style", "appearance_style"))
    }

    /// Gives videos called `PROMPT-0.mp4` their prompts, labels and categories. Videos with other names are found by the
    /// prompt that they have.
    ///
    /// - Throws: `TestSetError` if no video has one of the prompts.
    func give(to samples: inout [Sample], counts: inout FileCounts) throws {
        var unlistedVideos: [String] = []
        for index in samples.indices {
            let name = (samples[index].video ?? samples[index].id).fileName.withoutEnding
            let candidates = [name.replacing(#/-[0-9]+$/#, with: ""), name, samples[index].prompt ?? ""]
            guard let prompt = candidates.first(where: { entries[$0] != nil }), let all = entries[prompt]
            else {
                unlistedVideos.append(samples[index].id)
                continue
            }
            // In VBench's layout, a prompt with two entries has its videos in two folders.
            let inFolder = all.filter { $0.folder == samples[index].category }
            let matching = inFolder.isEmpty ? all : inFolder
            samples[index].prompt = prompt
            samples[index].promptSource = nil
            samples[index].promptIssue = nil
            samples[index].category = matching.map(\.folder).joined(separator: "+")
            samples[index].objects = matching.flatMap(\.objects)
            samples[index].scene = matching.compactMap(\.scene).first
            samples[index].labels = matching.reduce(SemanticLabels()) { $0.completed(by: $1.labels) }.nonEmpty
            samples[index].row.dimensions = matching.flatMap(\.dimensions)
        }
        guard let example = unlistedVideos.first else { return }
        guard unlistedVideos.count < samples.count else {
            throw TestSetError.unmatched(
                "\(file): no video has one of VBench's prompts; expected names such as “a red car-0.mp4”, "
                    + "found “\(example)”")
        }
        counts.note(
            .routine(
                "\(unlistedVideos.count) of \(samples.count) videos have none of VBench's prompts, such as “\(example)”; "
                    + "VBench's dimensions are not computed on them"))
    }
}

extension VBenchDimension {
    /// The dimensions that only VBench-I2V has. Their metrics have the same names.
    package static let ofInputImages = ["i2v_subject", "i2v_background", "camera_motion"]
    fileprivate static let names = Set(all.map(\.name) + ofInputImages)
}

extension ManifestRecord {
    /// The row's dimensions, or nil unless one of them is VBench's. A row with `video_list` gives nil too, since its dimensions
    /// are only those of an earlier evaluation.
    var dimensions: [String]? {
        let names = ((try? labels(ManifestColumns.dimensions)) ?? []).map(ManifestColumns.normalized)
        return VBenchDimension.names.isDisjoint(with: names) || field(["video_list"]) != nil ? nil : names
    }
}

extension VideoSet {
    /// Splits categories until all samples of each have the same dimensions, because metrics are restricted by category.
    ///
    /// For example, `animals` becomes `animals (color)` and `animals (scene)` if its samples are for those two dimensions.
    mutating func divideByDimensions() {
        guard samples.contains(where: { $0.row.dimensions != nil }) else { return }
        for index in samples.indices where samples[index].row.dimensions == nil {
            samples[index].category = VBenchPrompts.otherCategory
        }
        for indices in samples.indices.grouped(by: { samples[$0].category }) {
            let category = samples[indices[0]].category
            let parts = indices.grouped { Set(samples[$0].row.dimensions ?? []) }
            let dimensions = parts.map { samples[$0[0]].row.dimensions ?? [] }
            let isFirstEnough = Set(dimensions.map(\.first)).count == parts.count
            for (part, partDimensions) in zip(parts, dimensions) {
                var name = partDimensions.prefix(isFirstEnough ? 1 : partDimensions.count).joined(
                    separator: "+")
                if category != Manifest.defaultCategory {
                    name = parts.count == 1 ? category : "\(category) (\(name))"
                }
                for index in part { samples[index].category = name }
                vbenchDimensions[name] = partDimensions
            }
        }
    }
}

extension ManifestValue {
    fileprivate subscript(field name: String) -> ManifestValue? {
        guard case .record(let record) = self else { return nil }
        return record.field([name])?.value
    }

    /// The text below some nested fields.
    fileprivate func text(at path: String...) -> String? {
        guard case .text(let text)? = path.reduce(Optional(self), { $0?[field: $1] }) else { return nil }
        return text
    }
}
