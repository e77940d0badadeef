import Files
import Foundation
import Hashing

/// The files and folders that the options of a custom generator or metric name, as in `ckpt: runs/model.pt`.
///
/// Results are stored under a *key* that includes the values of all options. For a file, the key has its SHA-256 instead of
/// its path, so that overwriting a checkpoint gives new results. For a folder, the key has the path relative to the program,
/// and the `ProgramRecord` of the results lists the files in it that matter.
package struct OptionFiles: Sendable {
    /// The values of all options as text, as a new key has them.
    private(set) var settings: [String: String] = [:]
    /// The values of the options that name existing files or folders.
    package private(set) var paths: [String: String] = [:]
    /// SHA-256 of each file that an option names, by its full path.
    package private(set) var hashes: [String: String] = [:]
    /// The text of the options that name nothing, but may have named a file that is deleted by now.
    private(set) var otherTexts: [String: String] = [:]
    /// The full paths that the program says it writes to.
    private(set) var outputs: [String] = []

    /// The extensions of configuration files. These may name the files next to them, so their paths count too.
    static let settingEndings: Set = ["json", "yaml", "yml", "toml"]

    /// - Throws: `WorkerError.unusable` for a file that cannot be read.
    init(_ options: [String: OptionValue], of program: WorkerProgram, _ description: WorkerDescription) throws
    {
        for (name, value) in options {
            settings[name] = description.options?[name]?.keyText(of: value) ?? value.text
            guard case .text(let text) = value, !text.isEmpty else { continue }
            if description.options?[name]?.output == true {
                outputs.append(Self.full(text))
            } else if PathKind(at: text) == nil {
                otherTexts[name] = text
            } else {
                paths[name] = text
                settings[name] = try identify(Self.full(text), from: program.folder)
            }
        }
    }

    /// The full path of each option that names a folder.
    var folders: [String: String] { paths.mapValues(Self.full).filter { PathKind(at: $0.value) == .folder } }

    /// The present state of the files, which every write changes.
    var stamps: Set<FileStamp> { Set(hashes.keys.map(FileStamp.current)) }

    /// The name of an option whose file no longer has the contents in `settings`.
    func changedOption() -> String? {
        paths.sorted { $0.key < $1.key }.first { _, text in
            guard let hash = hashes[Self.full(text)] else { return false }
            return SourceTree.hash(of: text) != hash
        }?.key
    }

    private mutating func identify(_ path: String, from base: String) throws -> String {
        let relative = RelativePath.text(to: path, from: base)
        guard Self.isRegular(path) else { return relative }
        do {
            let hash = try SHA256.hex(ofFile: path)
            hashes[path] = hash
            return "sha256:\(hash)" + (Self.settingEndings.contains(Self.ending(path)) ? " \(relative)" : "")
        } catch {
            throw WorkerError.unusable(
                path: path, expected: "a readable file, because an option refers to it",
                found: error.systemReason, advice: "")
        }
    }

    /// The sorted full paths of the files in a folder and some levels below it, without hidden ones.
    static func files(in folder: String, depth: Int = 4) -> [String] {
        FileDigests.current.see(folder)
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
        // An option such as `root: .` must not make the results a part of the model.
        guard !names.contains("store.sqlite") else { return [] }
        return names.filter { !$0.hasPrefix(".") && $0 != "__pycache__" }.sorted().flatMap {
            name -> [String] in
            let path = "\(folder)/\(name)"
            guard PathKind(at: path) == .folder else { return isRegular(path) ? [path] : [] }
            return depth > 0 ? files(in: path, depth: depth - 1) : []
        }
    }

    static func full(_ path: String) -> String { URL(fileURLWithPath: path).standardizedFileURL.path }

    static func ending(_ path: String) -> String { (path as NSString).pathExtension.lowercased() }

    static func isRegular(_ path: String) -> Bool {
        var status = stat()
        return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
    }
}
