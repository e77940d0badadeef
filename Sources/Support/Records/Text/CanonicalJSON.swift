import Foundation

/// JSON that is always the same for the same value: sorted keys, unescaped slashes.
package enum CanonicalJSON {
    /// The layout: one line, one field per line, or one field per line with keys in snake case.
    package enum Form: Sendable { case dense, readable, readableSnakeCase }

    package static func encoder(_ form: Form = .dense) -> JSONEncoder {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        if form != .dense { encoder.outputFormatting.insert(.prettyPrinted) }
        if form == .readableSnakeCase { encoder.keyEncodingStrategy = .convertToSnakeCase }
        return encoder
    }

    package static func text(_ value: some Encodable, _ form: Form = .dense) throws -> String {
        String(decoding: try encoder(form).encode(value), as: UTF8.self)
    }

    package static func value<Value: Decodable>(_ type: Value.Type, _ text: String) throws -> Value {
        try JSONDecoder().decode(type, from: Data(text.utf8))
    }
}
