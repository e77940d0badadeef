import Files
import Foundation

/// Expands the paths in plans and other YAML files.
package enum PlanPath {
    /// The full path for one that is relative to a folder. Unless a file has this very name, `~` and environment variables such
    /// as `$DATA` or `${DATA}` are replaced.
    package static func full(_ text: String, in folder: String) -> String {
        let base = URL(fileURLWithPath: folder.isEmpty ? "." : folder, isDirectory: true)
        func resolved(_ path: String) -> String {
            URL(fileURLWithPath: path, relativeTo: base).standardizedFileURL.path
        }
        guard text.contains("$") || text.hasPrefix("~/"), PathKind(at: resolved("./" + text)) == nil else {
            return resolved(text)
        }
        let withHome = text.hasPrefix("~/") ? "${HOME}" + text.dropFirst() : text
        let expanded = withHome.replacing(variable) { match in
            // The name is in one of two groups, depending on whether it has braces. An unset variable stays as it is written.
            value(of: match.1 ?? match.2 ?? "") ?? String(match.0)
        }
        return resolved(expanded)
    }

    /// The first variable in a path that the environment does not have.
    package static func unsetVariable(in text: String) -> String? {
        text.matches(of: variable).compactMap { $0.1 ?? $0.2 }.first { value(of: $0) == nil }.map(String.init)
    }

    private static var variable: Regex<(Substring, Substring?, Substring?)> {
        #/\$(?:([A-Za-z_][A-Za-z0-9_]*)|\{(?:oc\.env:)?([A-Za-z_][A-Za-z0-9_]*)\})/#
    }

    private static func value(of name: Substring) -> String? {
        // Only shells keep PWD up to date.
        name == "PWD"
            ? FileManager.default.currentDirectoryPath : ProcessInfo.processInfo.environment[String(name)]
    }
}
