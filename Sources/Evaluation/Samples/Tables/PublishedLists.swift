import Files
import Foundation

/// Reads the list formats in which the repositories of image-to-video models publish their test sets.
enum PublishedLists {
    /// The separator between image and prompt in the lists of I2VGen-XL.
    static let mark = "|||"

    /// Parses lines such as `image.jpg|||A prompt`, or those that `PromptLine` reads. Lines that begin with `#` are comments.
    /// Returns nil for a text that names no images.
    static func lines(_ text: String, file: String) -> ManifestValue? {
        guard text.contains(mark) else {
            return PromptLine.records(text, file: file).map { .list($0.map { .record($0) }) }
        }
        return .list(
            ManifestText.lines(text).enumerated().compactMap { index, line in
                guard let end = line.range(of: mark), !line.trimmed.hasPrefix("#") else { return nil }
                return record(
                    String(line[..<end.lowerBound]), String(line[end.upperBound...]), file, line: index + 1)
            })
    }

    /// Converts `["image.jpg", "a prompt"]`, as in the lists of AnimateAnything, to a record. Returns nil for anything else.
    static func pair(_ value: ManifestValue, file: String) -> ManifestValue? {
        guard case .list(let pair) = value, pair.count == 2, case .text(let image) = pair[0],
            case .text(let prompt) = pair[1], FileKind(path: image).isMedia
        else { return nil }
        return record(image, prompt, file, line: 1)
    }

    private static func record(
        _ image: String, _ prompt: String, _ file: String, line: Int
    ) -> ManifestValue {
        let text = prompt.trimmed
        return .record(
            ManifestRecord(
                file: file, line: line,
                fields: [
                    .init(name: "file", line: line, value: .text(image.trimmed)),
                    .init(name: "prompt", line: line, value: text.isEmpty ? .null : .text(text)),
                ]))
    }

    /// Makes rows of parallel lists, such as `prompts` and `path_to_first_frames` in the configurations of ConsistI2V. Returns
    /// nil if no list names files.
    ///
    /// Throws: `TestSetError` for lists that do not fit each other.
    static func columns(_ record: ManifestRecord) throws -> [ManifestRecord]? {
        var columns: [(name: String, values: [ManifestValue])] = []
        var settings: [(name: String, values: [ManifestValue])] = []
        var unknownLists: [(name: String, values: [ManifestValue])] = []
        for field in record.fields {
            guard case .list(let values) = field.value else { continue }
            let name = field.column
            // Turn the name of a list into a header: `path_to_first_frames` becomes `first_frame`.
            let singular = (name.hasPrefix("path_to_") ? name.dropFirst(8) : name[...]).reversed().drop {
                $0 == "s"
            }
            let column = String(singular.reversed())
            if ManifestColumns.negativePrompt.contains(column) || column == "seed" {
                if !values.isEmpty { settings.append((column, values)) }
            } else if ManifestColumns.known.contains(column) {
                columns.append((column, values))
            } else {
                unknownLists.append((field.name, values))
            }
        }
        let files = ManifestColumns.image + ManifestColumns.video
        guard let fileList = columns.first(where: { files.contains($0.name) }) else { return nil }
        // As in the authors' script, a single setting holds for all samples. Seeds are not used, so any number of them will do.
        columns += settings.map { name, values in
            let isForAll = name == "seed" || Set(values).count == 1
            return (name, isForAll ? Array(repeating: values[0], count: fileList.values.count) : values)
        }
        if let mismatched = columns.first(where: { $0.values.count != fileList.values.count }) {
            throw TestSetError.definition(
                file: record.file,
                reason: "expected lists of one length, found \(fileList.values.count) × \(fileList.name) and "
                    + "\(mismatched.values.count) × \(mismatched.name)")
        }
        columns += unknownLists.filter { $0.values.count == fileList.values.count }
        return fileList.values.indices.map { row in
            ManifestRecord(
                file: record.file, line: record.line,
                fields: columns.map { .init(name: $0.name, line: record.line, value: $0.values[row]) })
        }
    }
}
