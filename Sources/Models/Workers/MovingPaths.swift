import Files
import Foundation
import Hashing

/// Recognises files that a program finds instead of naming them, such as the latest checkpoint in a folder or the newest commit
/// in the Hub's cache. The program may later read another file, although the old one is unchanged.
enum MovingPaths {
    /// A path such as `runs/step_200/model.pt`, split at one of its components.
    struct Numbered {
        let folder: String
        let entry: String
        /// The path after the numbered component. It is empty or begins with a slash.
        let rest: String

        /// - Parameter depth: the number of components after the numbered one.
        init(_ path: String, depth: Int) {
            let head = (0..<depth).reduce(path) { path, _ in path.parentFolder }
            folder = head.parentFolder
            entry = head.fileName
            rest = String(path.dropFirst(head.count))
        }

        /// The entry with `#` for each number, such as `step_#`.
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

        /// The paths of the folder's entries that differ only in their numbers, the highest first.
        fileprivate func series() -> [String] {
            FileDigests.current.see(folder)
            let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
            let sorted = names.filter { Self.pattern(of: $0) == pattern }.sorted {
                $0.compare($1, options: .numeric) == .orderedDescending
            }
            return sorted.map { "\(folder)/\($0)" }
        }

        /// The path that has this role now; nil if none is left.
        func current(_ role: FileRole) -> String? { path(with: role, in: series()) }

        fileprivate func path(with role: FileRole, in series: [String]) -> String? {
            guard role == .lastModified else { return series.first.map { $0 + rest } }
            let last = series.max { Self.date(of: $0) < Self.date(of: $1) }
            return last.map { $0 + rest }
        }

        private static func date(of path: String) -> Double {
            FileDigests.current.see(path)
            var status = stat()
            guard stat(path, &status) == 0 else { return 0 }
            return Double(status.st_mtim.tv_sec) + Double(status.st_mtim.tv_nsec) / 1e9
        }
    }

    struct Choice {
        let path: Numbered
        let role: FileRole
    }

    /// Detects that a program has picked the latest file of a numbered series. It has done so if it listed `runs`, read
    /// `runs/step_200/model.pt` and no other step, and 200 is the last entry by number or by date. Otherwise the result is
    /// nil.
    static func choice(of path: String, in usage: WorkerUsage) -> Choice? {
        guard let reads = usage.reads else { return nil }
        // The number may be in the name of the file, or of one of the two folders above it.
        let depthLimit = min(3, path.count { $0 == "/" } - 1)
        let splits = (0..<depthLimit).map { Numbered(path, depth: $0) }
        for split in splits where reads.listed.contains(split.folder) && split.pattern != split.entry {
            let readsOthers = usage.files.keys.contains { other in
                other != path && Numbered.pattern(of: other) == Numbered.pattern(of: path)
            }
            if readsOthers { return nil }
            let series = split.series()
            // A program that has asked for the dates of all entries chooses by date.
            let role: FileRole = Set(reads.dated ?? []).isSuperset(of: series) ? .lastModified : .newest
            if split.path(with: role, in: series) == path { return Choice(path: split, role: role) }
        }
        return nil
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

        private var branch: String { "\(repository)/refs/main" }

        /// A program that names a revision does not follow the newest commit, even if that is the same one today.
        func isPinned(in usage: WorkerUsage) -> Bool { usage.reads?.branches?.contains(branch) == false }

        var newest: String? {
            let commit = try? String(contentsOfFile: branch, encoding: .utf8)
            return commit.map { "\(repository)/snapshots/\($0)\(file)" }
        }
    }
}
