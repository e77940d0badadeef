import Files
import Foundation
import Records

/// VBench-I2V as it is released: `i2v-bench-info.json` and images cut to one aspect ratio, `crop/1-1` and its like.
///
/// A sample's id is its image's name without extension, its category the `type`, its prompt the `caption`. Images with a
/// background have seven more samples, whose id and prompt end in a movement of the camera.
///
/// Source: https://github.com/Vchitect/VBench, `vbench2_beta_i2v`.
struct VBenchI2VLayout: DatasetLayout {
    static let id = "vbench-i2v"

    func entries(in data: DatasetFiles) throws -> [DatasetEntry] {
        let file = try data.annotationTable()
        let media = try data.mediaFolder()
        let entries = try ManifestDocument(file: file).records().map { record in
            let name = try record.require(["file_name", "image_name"]).text
            let type = try record.require(["type", "image_type"])
            let caption = try record.require(["caption", "prompt_en"])
            guard FileKind(path: name) == .image else {
                throw TestSetError.badField(
                    file: file, line: record.line, column: "file_name", expected: "an image",
                    found: "“\(name)”")
            }
            let wanted = "\(media)/\(name)"
            return DatasetEntry(
                id: name.withoutEnding, category: try data.category(type.text, file: file, line: type.line),
                file: wanted, match: data.match(wanted), prompts: [caption.text], line: record.line)
        }
        try entries.requireUnique(file: file)
        guard !entries.isEmpty else { throw TestSetError.empty(file: file, expected: "at least one image") }
        return entries + Self.moving(entries, data.definition)
    }

    /// The samples of the camera's movements, where the test set has a category for them.
    private static func moving(_ entries: [DatasetEntry], _ definition: TestSetDefinition) -> [DatasetEntry] {
        let category = definition.categories.first { $0.only?.contains("camera_motion") == true }
        guard let category else { return [] }
        return entries.filter { definition.computes("i2v_background", on: $0.category) }.flatMap { entry in
            CameraMovement.allCases.map { movement in
                var moving = entry
                moving.id += ", \(movement.phrase)"
                moving.prompts = entry.prompts.map { "\($0), \(movement.phrase)" }
                moving.category = category.id
                return moving
            }
        }
    }
}
