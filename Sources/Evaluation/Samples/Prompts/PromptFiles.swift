import Files
import Hashing
import Records

/// The files that a path given for prompts stands for. A folder or a wildcard names either the parts of one table, or a caption
/// file for each sample.
struct PromptFiles {
    /// A single file counts as a table, whatever its form.
    private(set) var tables: [String] = []
    private(set) var captions: [String] = []
    /// The folder below which the captions' paths serve as their names.
    private var root = ""

    /// - Throws: `TestSetError` for a folder that cannot be listed, and for a wildcard that fits nothing.
    init(_ path: String, options: InputOptions) throws {
        let files: [String]
        if path == options.prompts, !options.foundTables.isEmpty {
            tables = options.foundTables
            return
        } else if PathKind(at: path) == .folder {
            let tree = try FileTree.listing(path)
            root = tree.root + "/"
            files = tree.files.map(tree.absolute)
        } else if Self.isWildcard(path) {
            files = try PathPattern.paths(path)
            root = Self.commonFolder(of: files)
        } else {
            tables = [path]
            return
        }

        for file in files {
            let isRecord = ManifestText.isTable(file)
            if Caption.isText(file), try !isRecord || Caption.prompt(in: file, options) != nil {
                captions.append(file)
            } else if isRecord {
                tables.append(file)
            }
        }
        // Keep only the more frequent kind. A README among tables is no caption, and a configuration among captions is no table.
        if captions.count > tables.count { tables = [] } else { captions = [] }
    }

    var all: [String] { tables + captions }

    func name(ofCaption file: String) -> String { String(file.trimmingPrefix(root)).withoutEnding }

    static func isWildcard(_ path: String) -> Bool {
        PathPattern.hasWildcards(path) && PathKind(at: path) == nil
    }

    /// Returns the deepest folder that contains all files, with its final slash.
    static func commonFolder(of files: [String]) -> String {
        var folders = files[0].split(separator: "/", omittingEmptySubsequences: false).dropLast()
        for file in files {
            let fileFolders = file.split(separator: "/", omittingEmptySubsequences: false).dropLast()
            folders = folders.prefix(zip(folders, fileFolders).prefix { $0 == $1 }.count)
        }
        return folders.map { $0 + "/" }.joined()
    }
}

extension ManifestText {
    /// Whether a path that is given with `--data` is a file, or a folder or wildcard of tables.
    package static func namesTables(_ path: String) -> Bool {
        (try? PromptFiles(path, options: InputOptions()).tables.first).flatMap(PathKind.init(at:)) == .file
    }
}

/// Reads the prompt of one video from a file of its own, such as `cat.txt` next to `cat.mp4`.
enum Caption {
    /// The extensions of plain captions, and of records that may have a prompt field.
    static let endings = ["txt", "caption", "json", "yaml", "yml"]

    static func isText(_ path: String) -> Bool { endings.contains(path.fileEnding) }

    /// Returns the prompt, or nil for data, or a record without one. Throws: `TestSetError` for a text that cannot be read.
    static func prompt(in file: String, _ options: InputOptions) throws -> String? {
        guard ManifestText.extensions.contains(file.fileEnding) else {
            // In UTF-16 and with blank lines, a file is longer than its prompt. The prompt itself is checked later.
            try ManifestText.requireSize(of: file, atMost: 20 * Limits.promptBytes)
            let text = try ManifestText.read(file).trimmed
            return isData(text) ? nil : text
        }
        let stated = [options.promptColumn.map(ManifestColumns.normalized)].compactMap(\.self)
        guard let record = record(in: file),
            case .text(let prompt)? =
                (record.flattened.field(stated) ?? record.field(ManifestColumns.prompt))?.value
        else { return nil }
        return prompt
    }

    /// Whether a text is nearly all numbers, as the boxes or camera poses are that datasets keep beside their images.
    private static func isData(_ text: String) -> Bool {
        let words = text.split { $0.isWhitespace || $0 == "," }
        let fewestNumbers = 4
        let numbers = words.count { Double($0) != nil }
        return numbers >= fewestNumbers && 5 * numbers >= 4 * words.count
    }

    static func record(in file: String) -> ManifestRecord? {
        ReadingCache.value(for: file) { () -> ManifestRecord? in
            // A large JSON or YAML file next to a video holds something else, such as detections, so it is not parsed.
            guard let size = FileStamp(path: file)?.size, size < 1 << 20,
                case .record(let record)? = try? ManifestDocument(file: file).root
            else { return nil }
            return record
        }
    }
}
