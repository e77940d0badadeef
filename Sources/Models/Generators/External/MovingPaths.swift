import Files
import Foundation
import Hashing

/// Paths that a program does not name but finds, so that it reads another file although the old one is unchanged.
enum MovingPaths {
    /// A path such as `runs/step_200/model.pt`, split at one of its components.
    struct Numbered {
        let folder: String
        let entry: String
        /// Empty, or beginning with a slash.
        let rest: String

        /// - Parameter depth: the number of components after the numbered one.
        init(_ path: String, depth: Int) {
            let head = (0..<depth).reduce(path) { path, _ in path.parentFolder }
            folder = head.parentFolder
            entry = head.fileName
            rest = String(path.dropFirst(head.count))
        }

        /// `step_#`
        var pattern: String { Self.pattern(of: entry) }

        static func pattern(of name: String) -> String {
            name.reduce(into: "") { pattern, character in
                if !character.isNumber {
                    pattern.append(character)
                } else if pattern.last != "#" {
                    pattern.append("#")
                }
            }
        }

        /// The path with the highest number; nil if none is left.
        var newest: String? {
            FileDigests.current.see(folder)
            let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
            let last = names.filter { Self.pattern(of: $0) == pattern }.max {
                $0.compare($1, options: .numeric) == .orderedAscending
            }
            return last.map { "\(folder)/\($0)\(rest)" }
        }
    }

    /// nil unless the program has listed a folder, and has read only the entry with the highest number.
    static func choice(of path: String, in usage: WorkerUsage) -> Numbered? {
        let splits = (0..<min(3, path.count { $0 == "/" } - 1)).map { Numbered(path, depth: $0) }
        return splits.first { split in
            guard usage.reads?.listed.contains(split.folder) == true, split.pattern != split.entry else {
                return false
            }
            let readsOthers = usage.files.keys.contains { other in
                other != path && Numbered.pattern(of: other) == Numbered.pattern(of: path)
            }
            return !readsOthers && split.newest == path
        }
    }

    /// A path in the Hub's cache: `…/models--owner--name/snapshots/COMMIT/file`.
    struct Snapshot {
        private let repository: String
        private let file: String

        init?(_ path: String) {
            let parts = path.components(separatedBy: "/snapshots/")
            guard parts.count == 2, parts[0].fileName.hasPrefix("models--") else { return nil }
            repository = parts[0]
            file = String(parts[1].drop { $0 != "/" })
        }

        var name: String { repository.fileName + file }

        var newest: String? {
            let commit = try? String(contentsOfFile: "\(repository)/refs/main", encoding: .utf8)
            return commit.map { "\(repository)/snapshots/\($0)\(file)" }
        }
    }
}
