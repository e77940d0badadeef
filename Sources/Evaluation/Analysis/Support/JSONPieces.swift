import Files
import Foundation

/// Encodes long JSON arrays in pieces to save memory. An encoder's tree of ten thousand scores takes many times the memory of
/// their text.
package enum JSONPieces {
    private static let elementsPerPiece = 128

    /// Puts elements into the empty array of a key. The text is then as if they had been encoded with the rest.
    ///
    /// - Parameters:
    ///   - text: was made by the same encoder, with keys in order and the array empty. The key stands there once.
    ///   - depth: how deep the key is nested, from 1; nil for text in one line.
    package static func filling(
        _ key: String, with elements: [some Encodable], in text: String, depth: Int?, by encoder: JSONEncoder
    ) throws -> String {
        guard !elements.isEmpty else { return text }
        let indent = String(repeating: "  ", count: depth ?? 0)
        let start = depth == nil ? "\"\(key)\":[" : "\"\(key)\" : ["
        let end = depth == nil ? "]" : "\n\(indent)]"
        guard let range = text.range(of: start + (depth == nil ? "" : "\n") + end) else {
            preconditionFailure("the text holds an empty array “\(key)”")
        }
        let parts = try stride(from: 0, to: elements.count, by: elementsPerPiece).map { index in
            let part = Array(elements[index..<min(index + elementsPerPiece, elements.count)])
            let encoded = String(decoding: try encoder.encode(part), as: UTF8.self)
            // Drop the brackets around the piece. In pretty-printed text they have their own lines.
            return depth == nil
                ? String(encoded.dropFirst().dropLast())
                : String(encoded.dropFirst().dropLast(2)).replacingASCII("\n", with: "\n" + indent)
        }
        return String(text[..<range.lowerBound]) + start + parts.joined(separator: ",") + end
            + text[range.upperBound...]
    }
}
