import Files
import Foundation

/// A command-line argument that names finished videos: `PATH` or `NAME=PATH`. The path may be a shell pattern or have fields.
package struct VideoArgument {
    package private(set) var name: String?
    package private(set) var path: String

    /// Both a name and a path may contain `=` and `/`, so the word is divided where the rest leads to files.
    package init(_ word: String) {
        path = word
        guard word.contains("="), PathKind(at: word) == nil else { return }
        if FieldPattern(word) != nil, Self.leadsToFiles(word) { return }

        let marks = word.indices.dropFirst().filter { word[$0] == "=" }
        // If nothing is there, the error should name the path alone.
        let likeliest = marks.first.flatMap { word[..<$0].contains("/") ? nil : $0 }
        let isPathOfSeveral = likeliest == nil && Self.leadsToFiles(word)
        let found = marks.first { Self.leadsToFiles(String(word[$0...].dropFirst())) }
        guard !isPathOfSeveral, let mark = found ?? likeliest else { return }
        name = String(word[..<mark])
        path = String(word[mark...].dropFirst())
    }

    private static func leadsToFiles(_ path: String) -> Bool {
        guard let pattern = FieldPattern(path) else { return (try? PathPattern.paths(path)) != nil }
        let firstName = pattern.glob.dropFirst(
            pattern.root == "." && !path.hasPrefix("./") ? 0 : pattern.root.count + 1
        )
        .prefix { $0 != "/" }
        return (try? PathPattern.paths("\(pattern.root)/\(firstName)")) != nil
    }

    /// The folders or the pattern that an entry of a plan stands for, as a shell would expand it; empty if it names neither.
    package static func expanding(_ path: String) -> [String] {
        guard FieldPattern(path) == nil else { return [path] }
        return ((try? PathPattern.paths(path)) ?? []).filter { PathKind(at: $0) == .folder }
    }

    /// Whether a file is a manifest of videos. JSON and YAML files may also be imported models, or the settings of a script.
    package static func isManifest(_ path: String) -> Bool {
        guard PathKind(at: path) == .file, ManifestText.isTable(path) else { return false }
        guard ["json", "yaml", "yml"].contains(path.fileEnding) else { return true }
        guard !ImportedModel.isStored(in: path) else { return false }
        let first = try? ManifestDocument(file: path).records().first
        return first?.field(ManifestColumns.video) != nil
    }
}
