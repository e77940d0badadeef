// Searches and replaces ASCII characters by bytes. Reports pass megabytes through these functions, and bytes in an optimised
// module are many times faster than characters.
extension String {
    /// Whether the text has any of some ASCII characters.
    package func containsASCII(anyOf characters: String) -> Bool {
        var text = self
        var characters = characters
        return characters.withUTF8 { wanted in
            text.withUTF8 { bytes in bytes.contains { wanted.contains($0) } }
        }
    }

    /// The bytes of each line. A line ends with LF, CR or both.
    package var linesAsBytes: [[UInt8]] {
        let lines = Array(utf8).split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        let carriageReturn = UInt8(ascii: "\r")
        return lines.flatMap { line in
            line.dropLast(line.last == carriageReturn ? 1 : 0).split(
                separator: carriageReturn, omittingEmptySubsequences: false
            ).map(Array.init)
        }
    }

    /// Replaces an ASCII character everywhere, also before a combining mark.
    package func replacingASCII(_ character: Unicode.Scalar, with replacement: String) -> String {
        let wanted = UInt8(ascii: character)
        var bytes: [UInt8] = []
        bytes.reserveCapacity(utf8.count)
        for byte in utf8 {
            if byte == wanted { bytes += replacement.utf8 } else { bytes.append(byte) }
        }
        return String(decoding: bytes, as: UTF8.self)
    }
}
