import Files
import Foundation
import Hashing

/// The files and folders that the options of a custom generator or metric name.
///
/// In a new key, a file stands by its SHA-256, and a folder by its path as seen from the program. What counts of a folder is
/// in the key's `ProgramRecord`.
package struct OptionFiles: Sendable {
    /// The values of all options as text, as a new key has them.
    private(set) var settings: [String: String] = [:]
    /// The text of those that name files, which is what stores before the format `11-keys` identified them by.
    package private(set) var paths: [String: String] = [:]
    /// SHA-256 of each file that an option names, by its full path.
    package private(set) var hashes: [String: String] = [:]
    /// The text of the options that name nothing, but may have named a file that is deleted by now.
    private(set) var otherTexts: [String: String] = [:]
    /// The full paths that the program says it writes to.
    private(set) var outputs: [String] = []

    /// Such a file may name the files beside it, so its path counts too.
    private static let settingEndings: Set = ["json", "yaml", "yml", "toml"]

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

    /// Full paths, by option.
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

    private static func ending(_ path: String) -> String { (path as NSString).pathExtension.lowercased() }

    static func isRegular(_ path: String) -> Bool {
        var status = stat()
        return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
    }
}

// Earlier versions identified a folder by its files with certain endings. This recognises their results.
extension OptionFiles {
    private static let weightEndings: Set = ["safetensors", "ckpt", "pt", "pth", "bin", "gguf", "onnx"]

    private static func files(in folder: String, endings: Set<String>) -> [String] {
        files(in: folder, depth: 2).filter { endings.contains(ending($0)) }
    }

    var earlierSettings: [String: String] {
        var earlier = settings
        for (name, folder) in folders {
            let lines = Self.files(in: folder, endings: Self.weightEndings).map {
                "\($0.dropFirst(folder.count + 1)) \(SourceTree.hash(of: $0))"
            }
            if !lines.isEmpty {
                earlier[name] = "sha256:" + SHA256.hex(of: lines.joined(separator: "\n").utf8)
            }
        }
        return earlier
    }

    /// The weights and configurations that such results are taken to have read.
    var presumedReads: [String] {
        let withWeights = folders.values.filter { !Self.files(in: $0, endings: Self.weightEndings).isEmpty }
        return withWeights.flatMap {
            Self.files(in: $0, endings: Self.weightEndings.union(Self.settingEndings))
        }
    }

    /// When any of the files was last changed, in seconds since 1970; nil if there are none.
    package var lastChange: Double? {
        let weights = folders.values.flatMap { Self.files(in: $0, endings: Self.weightEndings) }
        return (weights + hashes.keys).compactMap { path -> Double? in
            var status = stat()
            return stat(path, &status) == 0 ? Double(status.st_mtim.tv_sec) : nil
        }.max()
    }
}
