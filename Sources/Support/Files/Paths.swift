import Foundation

extension Bundle {
    /// The text of a file that comes with the program.
    package func text(_ name: String) -> String {
        let file = bundleURL.appendingPathComponent(name)
        do {
            return try String(contentsOf: file, encoding: .utf8)
        } catch {
            preconditionFailure("\(file.path) is part of the program: \(error)")
        }
    }
}

extension String {
    /// The path without its last part: `a/b` → `a`, `/a` → `/`, and nothing for `a`.
    ///
    /// Foundation's `deletingLastPathComponent` ends the process for names of one letter.
    package var parentFolder: String {
        guard let end = lastIndex(where: { $0 != "/" }) else { return isEmpty ? "" : "/" }
        guard let slash = self[...end].lastIndex(of: "/") else { return "" }
        return self[..<slash].lastIndex { $0 != "/" }.map { String(self[...$0]) } ?? "/"
    }

    /// The suffixes of a path, longest first: `b/cat/1`, `cat/1`, `1`.
    package var ends: [String] {
        let parts = split(separator: "/")
        return parts.indices.map { parts[$0...].joined(separator: "/") }
    }

    package var fileName: String { (self as NSString).lastPathComponent }

    package var withoutEnding: String { (self as NSString).deletingPathExtension }

    /// Resolves a path that is written in the file `self`. A relative one starts in that file's folder.
    package func resolving(_ path: String) -> String {
        let folder = parentFolder
        return path.hasPrefix("/") || folder.isEmpty ? path : "\(folder)/\(path)"
    }
}
