import Files
import Foundation
import Hashing
import Planning
import Store
import StoredWork

/// The folder `videos` of a results folder. It can copy or link its files into that of other results.
package struct VideoDirectory {
    let path: String

    /// The prefix of the paths under which the folder's database records these files.
    static let prefix = "videos/"

    package init(inResults folder: String) { path = folder + "/videos" }

    /// Paths of the video files, from `videos`. Those that are being written are left out.
    package var files: [String] {
        let names = FileManager.default.enumerator(atPath: path)?.compactMap { $0 as? String } ?? []
        return names.filter { name in
            !name.split(separator: "/").contains { $0.hasPrefix(".") }
                && PathKind(at: "\(path)/\(name)") == .file
        }
    }

    /// The files of videos that its store records. A video may be a folder of frames, or lie elsewhere.
    package func files(of paths: [String]) -> [String] {
        let prefix = Self.prefix
        return paths.filter { $0.hasPrefix(prefix) }.flatMap { recorded -> [String] in
            let name = String(recorded.dropFirst(prefix.count))
            guard PathKind(at: "\(path)/\(name)") == .folder else { return [name] }
            let frames = (try? FileManager.default.contentsOfDirectory(atPath: "\(path)/\(name)")) ?? []
            return frames.map { "\(name)/\($0)" }
        }
    }

    /// Copies or links videos into another folder. No file there is replaced: if one has the same name and other contents, the
    /// video gets a name with its hash.
    ///
    /// - Parameters:
    ///   - names: some of `files`; nil for all.
    ///   - linking: whether hard links may be used instead of copies.
    /// - Returns: the videos that got another name, which the other folder's store has to record.
    package func placeFiles(_ names: [String]? = nil, in goal: VideoDirectory, linking: Bool) throws
        -> [Store.RenamedFile]
    {
        try RunnerError.makeFolder(goal.path)
        return try (names ?? files).compactMap { name in
            let source = "\(path)/\(name)"
            guard Self.differ(source, "\(goal.path)/\(name)") else {
                try Self.place(source, at: "\(goal.path)/\(name)", linking: linking)
                return nil
            }
            let hash = try SHA256.hex(ofFile: source)
            let ending = name.dropFirst(name.withoutEnding.count)
            var newName = "\(name.withoutEnding)-\(hash.prefix(8))\(ending)"
            while Self.differ(source, "\(goal.path)/\(newName)") {
                newName = "\(newName.withoutEnding)-\(hash.prefix(8))\(ending)"
            }
            try Self.place(source, at: "\(goal.path)/\(newName)", linking: linking)
            return Store.RenamedFile(sha256: hash, path: "videos/\(name)", newPath: "videos/\(newName)")
        }
    }

    /// Links or copies a file, unless the target exists.
    package static func place(_ source: String, at target: String, linking: Bool) throws {
        guard PathKind(at: target) == nil else { return }
        try RunnerError.makeFolder(target.parentFolder)
        if linking, link(source, target) == 0 { return }
        do {
            let copy = try PartialFile(for: target)
            try Data(contentsOf: URL(fileURLWithPath: source), options: .alwaysMapped).withUnsafeBytes(
                copy.write)
            try copy.commit(replacing: false)
        } catch let failure as PartialFile.Failure {
            throw RunnerError.unwritable(path: target, found: failure.reason)
        } catch {
            throw RunnerError.unwritable(path: target, found: error.systemReason)
        }
    }

    /// Whether the other file exists and has other contents.
    package static func differ(_ file: String, _ other: String) -> Bool {
        PathKind(at: other) != nil && !FileManager.default.contentsEqual(atPath: file, andPath: other)
    }
}
