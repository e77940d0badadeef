import Media
import Testing

@Suite struct LabelFontTests {
    private func drawn(_ text: String) -> [UInt8] {
        var canvas = ImageCanvas(width: 160, height: LabelFont.lineHeight)
        canvas.text(text, x: 2, y: 0)
        return canvas.image.pixels
    }

    /// The rows of pixels that a text touches.
    private func inkedRows(_ text: String) -> ClosedRange<Int>? {
        let pixels = drawn(text)
        guard let first = pixels.firstIndex(where: { $0 < 255 }),
            let last = pixels.lastIndex(where: { $0 < 255 })
        else { return nil }
        return first / (160 * 3)...last / (160 * 3)
    }

    @Test func lettersShareABaselineAndHaveDescenders() throws {
        let capital = try #require(inkedRows("H"))
        let small = try #require(inkedRows("x"))
        let descending = try #require(inkedRows("p"))
        // DejaVu Sans has capitals of 0.73 em, which are 12 of 16 pixels.
        #expect(capital.count == 12)
        #expect(small.upperBound == capital.upperBound)
        #expect(descending.lowerBound == small.lowerBound)
        #expect(descending.upperBound == capital.upperBound + 3)
    }

    @Test func textIsProportionalAndAntiAliased() {
        #expect(LabelFont.width(of: "iii") < LabelFont.width(of: "m"))
        #expect(Set(drawn("S")).count > 8)
    }

    @Test func printableASCIICharactersAllLookDifferent() {
        let images = (UInt8(32)...126).map { drawn(String(UnicodeScalar($0))) }
        #expect(Set(images).count == 95)
    }

    @Test(arguments: ["é", "ł", "τ", "Ж", "₀", "…"])
    func charactersBeyondASCIIHaveGlyphs(_ text: String) {
        #expect((1...LabelFont.lineHeight).contains(LabelFont.width(of: text)))
        #expect(drawn(text) != drawn("e"))
    }

    @Test func missingCharactersAreReplacedRecognisably() {
        #expect(drawn("e\u{301}") == drawn("\u{E9}"))
        #expect(drawn("ệ") == drawn("e"))
        #expect(drawn("雪") == drawn("[U+96EA]"))
        #expect(drawn("🐱") == drawn("[U+1F431]"))
    }

    @Test func wrapping() {
        let width = LabelFont.width(of: "and a")
        #expect(LabelFont.wrapped("a cat and a dog", width: width, lines: 3) == ["a cat", "and a", "dog"])
        #expect(LabelFont.wrapped("a cat and a dog", width: width, lines: 2) == ["a cat", "…og"])
        #expect(LabelFont.wrapped("00000", width: LabelFont.width(of: "00"), lines: 5) == ["00", "00", "0"])
        #expect(LabelFont.wrapped("ab", width: 1, lines: 5) == ["a", "b"])
        #expect(LabelFont.wrapped("", width: width, lines: 5) == [])
        #expect(LabelFont.wrapped("two\nlines", width: 200, lines: 5) == ["two lines"])
    }
}
