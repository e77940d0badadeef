import CZlib
import Foundation

/// The font of labels: anti-aliased glyphs of DejaVu Sans in one size, for Latin, Greek and Cyrillic text.
///
/// The glyphs are rendered in advance by `scripts/font-atlas.py`, so every machine draws the same pixels.
package enum LabelFont {
    struct Glyph {
        /// Pixels from this glyph's origin to the next one's.
        var advance: Int
        /// Offset of the bitmap from the origin, which is at the top of the line.
        var left: Int
        var top: Int
        var width: Int
        /// How much of each pixel is covered, from 0 to 255, row by row.
        var coverage: [UInt8]
    }

    /// Pixels from one line to the next.
    package static let lineHeight = 20

    /// Width of one line of text in pixels.
    package static func width(of text: String) -> Int {
        glyphs(of: text).reduce(0) { $0 + $1.advance }
    }

    /// Splits text into lines of at most `width` pixels, at spaces if possible. A text of more than `lines` lines keeps its start and,
    /// after an ellipsis, its end, in which long names usually differ.
    package static func wrapped(_ text: String, width: Int, lines: Int) -> [String] {
        precondition(lines > 0, "no room for text")
        var result: [String] = []
        for word in text.split(whereSeparator: \.isWhitespace) {
            if let last = result.last, self.width(of: "\(last) \(word)") <= width {
                result[result.count - 1] = "\(last) \(word)"
                continue
            }
            var rest = word
            while !rest.isEmpty {
                let piece = prefix(of: rest, fitting: width)
                result.append(String(piece))
                rest = rest.dropFirst(piece.count)
            }
        }
        guard result.count > lines else { return result }
        let room = width - self.width(of: "…")
        guard lines > 1 else { return ["\(prefix(of: result[0][...], fitting: room))…"] }
        let end = prefix(of: String(text.reversed())[...], fitting: room).reversed()
        return result.prefix(lines - 1) + ["…" + String(end)]
    }

    /// The longest start of a text that fits, but at least one character.
    private static func prefix(of text: Substring, fitting width: Int) -> Substring {
        var used = 0
        let fitting = text.prefix { character in
            used += self.width(of: String(character))
            return used <= width
        }
        return fitting.isEmpty ? text.prefix(1) : fitting
    }

    static func glyphs(of text: String) -> [Glyph] {
        text.flatMap(drawableScalars).compactMap { atlas[$0] }
    }

    /// What is drawn for a character. If the font lacks it, that is its letter without accents, or else its code points,
    /// such as `[U+96EA]`. Unlike empty boxes, those keep different names apart.
    private static func drawableScalars(_ character: Character) -> [Unicode.Scalar] {
        if character.isWhitespace { return [" "] }
        let text = String(character)
        let composed = Array(text.precomposedStringWithCanonicalMapping.unicodeScalars)
        if composed.allSatisfy({ atlas[$0] != nil }) { return composed }
        if let base = text.decomposedStringWithCanonicalMapping.unicodeScalars.first,
            base.properties.isAlphabetic, atlas[base] != nil
        {
            return [base]
        }
        return composed.flatMap { String(format: "[U+%04X]", $0.value).unicodeScalars }
    }

    /// The atlas is zlib data in Base64. Each glyph has a header of seven bytes: code point (two, big-endian), advance,
    /// left and top (signed), width and height. Its coverage follows.
    private static let atlas: [Unicode.Scalar: Glyph] = {
        let compressed = [UInt8](
            Data(base64Encoded: compressedAtlas, options: .ignoreUnknownCharacters) ?? Data())
        var bytes = [UInt8](repeating: 0, count: atlasSize)
        var size = uLong(atlasSize)
        let status = uncompress(&bytes, &size, compressed, uLong(compressed.count))
        precondition(status == Z_OK && size == atlasSize, "the font atlas is damaged")
        var glyphs: [Unicode.Scalar: Glyph] = [:]
        var start = 0
        while start < bytes.count {
            let header = Array(bytes[start..<start + 7])
            let end = start + 7 + Int(header[5]) * Int(header[6])
            if let scalar = Unicode.Scalar(UInt16(header[0]) << 8 | UInt16(header[1])) {
                glyphs[scalar] = Glyph(
                    advance: Int(header[2]), left: Int(Int8(bitPattern: header[3])),
                    top: Int(Int8(bitPattern: header[4])), width: Int(header[5]),
                    coverage: Array(bytes[start + 7..<end]))
            }
            start = end
        }
        return glyphs
    }()
}
