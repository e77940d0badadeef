/// A strict JSON reader (RFC 8259) that is advanced token by token. Its errors have a line and a byte offset, unlike
/// Foundation's.
package struct JSONCursor {
    /// A syntax error.
    package struct Fault: Error {
        package let expected: String
        /// The full message, for people who write such files by hand.
        package let reason: String
        package let position: Int
        package let line: Int
    }

    private let bytes: [UInt8]
    private var position = 0
    package private(set) var line: Int

    package init(_ bytes: [UInt8], line: Int = 1) { (self.bytes, self.line) = (bytes, line) }

    package static func isSpace(_ byte: UInt8) -> Bool {
        byte == 0x20 || byte == 0x09 || byte == 0x0a || byte == 0x0d
    }

    /// Skips white space and returns the next byte without consuming it. Returns nil at the end.
    package mutating func next() -> UInt8? {
        while position < bytes.count, Self.isSpace(bytes[position]) {
            if bytes[position] == 0x0a { line += 1 }
            position += 1
        }
        return position < bytes.count ? bytes[position] : nil
    }

    private mutating func take(_ mark: Unicode.Scalar) -> Bool {
        guard next() == UInt8(ascii: mark) else { return false }
        position += 1
        return true
    }

    /// Moves past a word if it comes next.
    package mutating func take(word: String) -> Bool {
        guard next() != nil, bytes[position...].starts(with: word.utf8) else { return false }
        position += word.utf8.count
        return true
    }

    /// Returns an error at the current position. Without a `reason`, it says what was expected and what was found.
    package func fault(_ expected: String, _ reason: String? = nil) -> Fault {
        Fault(
            expected: expected, reason: reason ?? "expected \(expected), found \(found)", position: position,
            line: line)
    }

    /// The text at the current position, for error messages.
    package var found: String {
        guard position < bytes.count else { return "the end of the file" }
        let word = bytes[position...].prefix { !Self.isSpace($0) }.prefix(20)
        return "“\(String(decoding: word, as: UTF8.self))”"
    }

    /// Reads an object, calling `member` with each name and its line to read the value.
    package mutating func members(
        _ member: (inout JSONCursor, _ name: String, _ line: Int) throws -> Void
    ) throws {
        var names: Set<String> = []
        try items("{", "}") { cursor in
            guard cursor.next() == UInt8(ascii: "\"") else {
                throw cursor.fault("a field name in double quotes")
            }
            let line = cursor.line
            let name = try cursor.string()
            guard names.insert(name).inserted else {
                throw cursor.fault(
                    "names that occur once, not \"\(name)\" again",
                    "the field “\(name.prefix(60))” occurs twice in one record")
            }
            guard cursor.take(":") else { throw cursor.fault("“:” after “\(name)”") }
            try member(&cursor, name, line)
        }
    }

    /// Reads comma-separated items between two brackets.
    package mutating func items(
        _ open: Unicode.Scalar, _ close: Unicode.Scalar, _ item: (inout JSONCursor) throws -> Void
    ) throws {
        guard take(open) else { throw fault("“\(open)”") }
        if take(close) { return }
        repeat { try item(&self) } while take(",")
        guard take(close) else { throw fault("“,” or “\(close)”") }
    }

    /// A number, a truth value or `null` as it is written.
    package mutating func literal() throws -> String {
        _ = next()
        let text = String(
            decoding: bytes[position...].prefix { byte in
                switch Unicode.Scalar(byte) {
                case "+", "-", ".", "E", "a"..."z", "0"..."9": true
                default: false
                }
            }, as: UTF8.self)
        let isNumber = text.first.map { $0 == "-" || $0.isNumber } == true && Double(text) != nil
        guard isNumber || ["null", "true", "false"].contains(text) else { throw fault("a value") }
        position += text.utf8.count
        return text
    }

    package mutating func string() throws -> String {
        guard take("\"") else { throw fault("a text in double quotes") }
        var content: [UInt8] = []
        while position < bytes.count {
            let byte = bytes[position]
            position += 1
            switch byte {
            case UInt8(ascii: "\""):
                guard let text = String(validating: content, as: UTF8.self) else {
                    throw unreadable("a text is not in UTF-8")
                }
                return text
            case UInt8(ascii: "\\"): content += try escape()
            case 0..<0x20: throw unreadable("a text is not closed on its line (write line ends as \\n)")
            default: content.append(byte)
            }
        }
        throw fault("the end of a string", "a text is never closed")
    }

    private static let escapes: [Character: Character] = [
        "\"": "\"", "\\": "\\", "/": "/", "b": "\u{8}", "f": "\u{c}", "n": "\n", "r": "\r", "t": "\t",
    ]

    private mutating func escape() throws -> String.UTF8View {
        guard position < bytes.count else { throw fault("the end of a string", "a text is never closed") }
        let letter = Character(Unicode.Scalar(bytes[position]))
        position += 1
        if letter == "u" { return String(try unicodeScalar()).utf8 }
        guard let meant = Self.escapes[letter] else { throw unreadable("“\\\(letter)” is no JSON escape") }
        return String(meant).utf8
    }

    private mutating func unicodeScalar() throws -> Unicode.Scalar {
        let first = try hexadecimal()
        if let scalar = Unicode.Scalar(first) { return scalar }
        guard first < 0xdc00, bytes[position...].starts(with: "\\u".utf8) else {
            throw unreadable("half a surrogate pair")
        }
        position += 2
        let second = try hexadecimal()
        guard (0xdc00..<0xe000).contains(second),
            let scalar = Unicode.Scalar(0x10000 + (first - 0xd800) << 10 + (second - 0xdc00))
        else { throw unreadable("half a surrogate pair") }
        return scalar
    }

    private mutating func hexadecimal() throws -> UInt32 {
        let digits = bytes[position...].prefix(4)
        guard digits.count == 4, let value = UInt32(String(decoding: digits, as: UTF8.self), radix: 16) else {
            throw fault("four hexadecimal digits after \\u")
        }
        position += 4
        return value
    }

    private func unreadable(_ reason: String) -> Fault { fault("text in UTF-8 as JSON writes it", reason) }
}
