import Files
import Foundation
import Hashing

/// The files and folders that the options of a custom generator or metric name. They count by their contents, so that an
/// overwritten checkpoint is another model and a moved project is the same.
///
/// - A file counts by its SHA-256. That of a large file is remembered, so it is read once.
/// - A JSON, YAML or TOML file also counts by its path as seen from the program, because it may name the files beside it.
/// - A folder counts by the weight files in it and up to two levels below. Without any, it counts by that path alone.
package struct OptionFiles: Sendable {
    /// The values of all options as text, with contents in place of paths.
    package private(set) var settings: [String: String] = [:]
    /// The text of those that name files, which is what stores before the format `11-keys` identified them by.
    package private(set) var paths: [String: String] = [:]
    /// SHA-256 of each file that counts, by its full path.
    package private(set) var hashes: [String: String] = [:]

    private let base: String

    private static let weightEndings: Set = ["safetensors", "ckpt", "pt", "pth", "bin", "gguf", "onnx"]
    private static let settingEndings: Set = ["json", "yaml", "yml", "toml"]
    private static let depth = 2

    /// - Throws: `WorkerError.unusable` for a file that cannot be read.
    init(_ options: [String: OptionValue], of program: WorkerProgram, _ description: WorkerDescription) throws
    {
        base = program.folder
        for (name, value) in options {
            settings[name] = value.text
            guard case .text(let text) = value, !text.isEmpty, PathKind(at: text) != nil,
                description.options?[name]?.output != true
            else { continue }
            paths[name] = text
            settings[name] = try identify(text)
        }
    }

    /// The present state of the files, which every write changes.
    var stamps: Set<FileStamp> { Set(hashes.keys.map(FileStamp.current)) }

    /// The name of an option whose file or folder no longer has the contents in `settings`.
    func changedOption() -> String? {
        var now = self
        return paths.sorted { $0.key < $1.key }.first { name, path in
            (try? now.identify(path)) != settings[name]
        }?.key
    }

    /// When any of the files was last changed, in seconds since 1970; nil if there are none.
    package var lastChange: Double? {
        hashes.keys.compactMap { path -> Double? in
            var status = stat()
            return stat(path, &status) == 0 ? Double(status.st_mtim.tv_sec) : nil
        }.max()
    }

    private mutating func identify(_ given: String) throws -> String {
        let path = URL(fileURLWithPath: given).standardizedFileURL.path
        let relative = RelativePath.text(to: path, from: base)
        guard PathKind(at: path) == .folder else {
            // Devices and pipes have no contents to speak of.
            guard Self.isRegular(path) else { return relative }
            let isSettings = Self.settingEndings.contains(Self.ending(path))
            return "sha256:\(try hash(path))" + (isSettings ? " \(relative)" : "")
        }
        let lines = try Self.weightFiles(in: path, depth: Self.depth).map {
            "\($0) \(try hash("\(path)/\($0)"))"
        }
        return lines.isEmpty ? relative : "sha256:" + SHA256.hex(of: lines.joined(separator: "\n").utf8)
    }

    private mutating func hash(_ path: String) throws -> String {
        do {
            let hash = try SHA256.hex(ofFile: path)
            hashes[path] = hash
            return hash
        } catch {
            throw WorkerError.unusable(
                path: path, expected: "a readable file, because an option refers to it",
                found: error.systemReason,
                advice: "")
        }
    }

    /// Sorted paths below the folder.
    private static func weightFiles(in folder: String, depth: Int) -> [String] {
        FileDigests.current.see(folder)
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
        return names.filter { !$0.hasPrefix(".") }.sorted().flatMap { name -> [String] in
            let path = "\(folder)/\(name)"
            guard PathKind(at: path) == .folder else {
                return weightEndings.contains(ending(name)) && isRegular(path) ? [name] : []
            }
            return depth > 0 ? weightFiles(in: path, depth: depth - 1).map { "\(name)/\($0)" } : []
        }
    }

    private static func ending(_ path: String) -> String { (path as NSString).pathExtension.lowercased() }

    private static func isRegular(_ path: String) -> Bool {
        var status = stat()
        return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
    }
}
