import Files
import Foundation
import Harness
import Hashing

/// The folder that a study is exported to. It replaces and removes only the files of an earlier export.
///
/// It recognises them by fingerprints: hashes of a file's path and contents, which each export lists in `.i2vbench-study`.
struct StudySite {
    private let folder: URL
    /// The list of fingerprints. It cannot list the paths themselves, because they contain the raters' secret tokens.
    private var record: URL { folder.appendingPathComponent(".i2vbench-study") }

    private static let subfolders = ["raters", "media"]

    init(in folder: URL) { self.folder = folder }

    /// - Parameters:
    ///   - texts: by their paths in the folder.
    ///   - videos: are copied into `media`.
    /// - Throws: `RunnerError.option` if a file of the user's is in the way, `CocoaError`.
    func replace(with texts: [String: String], videos: [URL]) throws {
        let oldFingerprints = Set(
            ((try? String(contentsOf: record, encoding: .utf8)) ?? "").split(separator: "\n").map(String.init)
        )
        var contents = texts.mapValues { Data($0.utf8) }
        for video in videos {
            contents["media/" + video.lastPathComponent] = try Data(contentsOf: video, options: .alwaysMapped)
        }
        let newFingerprints = Set(contents.map(Self.fingerprint))
        let ownFingerprints = oldFingerprints.union(newFingerprints)
        for path in contents.keys.sorted() where FileManager.default.fileExists(atPath: file(path).path) {
            if let existing = fingerprint(ofFileAt: path), ownFingerprints.contains(existing) { continue }
            throw RunnerError.option(
                "--out", expected: "a folder without another \(path)", found: folder.path,
                advice: "Choose a new folder, such as a subfolder of this one.")
        }

        for name in Self.subfolders {
            try FileManager.default.createDirectory(at: file(name), withIntermediateDirectories: true)
        }
        // The record comes first, so that the files of an interrupted export are known.
        try save(ownFingerprints)
        for (path, bytes) in contents { try bytes.write(to: file(path), options: .atomic) }
        for name in Self.subfolders {
            let paths = try FileManager.default.contentsOfDirectory(atPath: file(name).path).map {
                "\(name)/\($0)"
            }
            for path in paths
            where contents[path] == nil && fingerprint(ofFileAt: path).map(oldFingerprints.contains) == true {
                try FileManager.default.removeItem(at: file(path))
            }
        }
        try save(newFingerprints)
    }

    private func file(_ path: String) -> URL { folder.appendingPathComponent(path) }

    private func save(_ fingerprints: Set<String>) throws {
        try Data(fingerprints.sorted().joined(separator: "\n").utf8).write(to: record, options: .atomic)
    }

    private func fingerprint(ofFileAt path: String) -> String? {
        (try? Data(contentsOf: file(path), options: .alwaysMapped)).map { Self.fingerprint(path, $0) }
    }

    private static func fingerprint(_ path: String, _ contents: Data) -> String {
        let hash = SHA256()
        Data((path + "\n").utf8).withUnsafeBytes(hash.update)
        contents.withUnsafeBytes(hash.update)
        return hash.hexDigest()
    }
}
