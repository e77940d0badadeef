import Foundation
import Networks
import TestSupport
import Testing

/// CLIP's tokenizer against OpenAI's.
@Suite struct TokenizerTests {
    struct Vectors: Decodable {
        struct Case: Decodable, Sendable {
            let text, cleaned: String
            let ids, context77, context32: [Int32]
        }
        let cases: [Case]
    }

    /// The one vector that needs mojibake repair, which is left out (see `TextRepair`).
    static let mojibake = "fix me: Ã©tÃ© â€œmojibakeâ€\u{9D}"

    @Test func vectorsMatch() throws {
        let vectors = try JSONDecoder().decode(
            Vectors.self, from: Fixture.data("clip_bpe.json", of: "NetworksTests"))
        let tokenizer = try CLIPTokenizer()
        let compared = vectors.cases.filter { $0.text != Self.mojibake }
        #expect(vectors.cases.count == 24 && compared.count == 23)
        for vector in compared {
            #expect(Array(CLIPTokenizer.cleaned(vector.text).utf8) == Array(vector.cleaned.utf8))
            #expect(tokenizer.encode(vector.text) == vector.ids, "\(vector.text)")
            #expect(tokenizer.tokens(vector.text) == vector.context77, "\(vector.text)")
            #expect(tokenizer.tokens(vector.text, context: 32) == vector.context32, "\(vector.text)")
        }
    }
}
