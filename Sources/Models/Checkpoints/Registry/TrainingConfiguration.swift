import Files
import Foundation
import Hashing

/// The `config.yaml` of a ConsistI2V training. It is not parsed as a whole, because it may hold Python tags and aliases of any kind.
package struct TrainingConfiguration {
    package static let fileName = "config.yaml"

    private let lines: [Substring]

    /// Returns nil if the file cannot be read.
    package init?(file: String) {
        FileDigests.current.see(file)
        guard let bytes = FileManager.default.contents(atPath: file) else { return nil }
        lines = String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isNewline)
    }

    /// One top-level key with its value, without comments.
    package func block(_ key: String) -> String? {
        let rest = lines.drop { !$0.hasPrefix(key + ":") }
        guard let first = rest.first else { return nil }
        let indented = rest.dropFirst().prefix { $0.first?.isWhitespace == true || $0.first == "#" }
        return ([first] + indented).map { $0.prefix { $0 != "#" } }.joined(separator: "\n")
    }

    /// The text under a top-level key; nil if the key is missing or empty.
    package func text(_ key: String) -> String? {
        guard let value = block(key)?.dropFirst(key.count + 1) else { return nil }
        // YAML folds a long text at its spaces.
        let line = value.split(whereSeparator: \.isWhitespace).joined(separator: " ")
        let text = line.trimmingCharacters(in: CharacterSet(charactersIn: "\"'"))
        return ["", "null", "~", "none", "false"].contains(text.lowercased()) ? nil : text
    }
}
