import Foundation

/// Converts text to token ids of CLIP.
///
/// Text is cleaned (repair, HTML entities twice, whitespace, lower case), cut into pieces, and encoded by merging byte
/// pairs.
/// Source: the tokenizer of OpenAI's CLIP package with ftfy 6.3.
/// Differs: mojibake is not repaired (see `TextRepair`); text that is too long is always truncated.
package struct CLIPTokenizer: Sendable {
    private let encoder: BytePairEncoder

    package init(vocabulary: BytePairVocabulary) { encoder = BytePairEncoder(vocabulary: vocabulary) }

    package init() throws { self.init(vocabulary: try .embedded()) }

    /// The ids of a text: start of text, the text, end of text, then zeros up to `context` ids.
    ///
    /// Longer texts are cut to `context` ids, the last of which is the end of text.
    package func tokens(_ text: String, context: Int = 77) -> [Int32] {
        let vocabulary = encoder.vocabulary
        var ids = [vocabulary.start] + encode(text, limit: context) + [vocabulary.end]
        if ids.count > context {
            ids = Array(ids.prefix(context))
            ids[context - 1] = vocabulary.end
        }
        return ids + Array(repeating: 0, count: context - ids.count)
    }

    /// Ids of the text alone, at least the first `limit` of them.
    package func encode(_ text: String, limit: Int = .max) -> [Int32] {
        encoder.encode(Self.cleanedScalars(text), limit: limit)
    }

    package static func cleaned(_ text: String) -> String {
        String(scalars: cleanedScalars(text))
    }

    /// The pieces of cleaned text that are merged each on its own.
    package static func pieces(_ cleaned: String) -> [String] {
        BytePairEncoder.pieces(of: cleaned)
    }

    private static func cleanedScalars(_ text: String) -> [Unicode.Scalar] {
        let unescaped = HTMLEntities.unescape(HTMLEntities.unescape(TextRepair.repair(text)))
        return Lowercasing.apply(Whitespace.collapsed(unescaped))
    }
}

/// Converts text to the 77 token ids of Stable Diffusion 2.1.
///
/// The pad token `!` is a special token: it splits the text around it, and every `!` in a prompt becomes the pad id 0.
/// Source: CLIPTokenizer (transformers) over the tokenizer files of Stable Diffusion 2.1.
package struct StableDiffusionTokenizer: Sendable {
    /// How text is cleaned. The reference chooses by whether ftfy is installed.
    package enum Cleaning: String, Sendable, Codable, CaseIterable {
        /// Lower case, without accents, punctuation separated. This is the result in the authors' environment.
        case bert
        /// Repaired and lower case.
        case ftfy
    }

    package static let length = 77

    private let encoder: BytePairEncoder
    private let cleaning: Cleaning
    private let padID: Int32
    private let specials: SpecialStrings

    /// The tokenizer with CLIP's published vocabulary and the pad token `!`.
    package init(cleaning: Cleaning = .bert) throws {
        try self.init(
            vocabulary: .embedded(), padToken: "!", cleaning: cleaning, source: "embedded vocabulary")
    }

    /// Reads a diffusers `tokenizer` folder.
    ///
    /// - Throws: `TokenizerError.vocabulary` naming the file that is missing or invalid.
    package init(folder: String, cleaning: Cleaning = .bert) throws {
        try self.init(
            vocabulary: BytePairVocabulary(folder: folder), padToken: try Self.padToken(folder),
            cleaning: cleaning, source: folder + "/vocab.json")
    }

    private init(vocabulary: BytePairVocabulary, padToken: String, cleaning: Cleaning, source: String) throws
    {
        guard let padID = vocabulary.id(of: padToken) else {
            throw TokenizerError.vocabulary(
                file: source, expected: "the pad token \(padToken)", found: "none")
        }
        encoder = BytePairEncoder(vocabulary: vocabulary)
        (self.padID, self.cleaning) = (padID, cleaning)
        specials = SpecialStrings([
            (BytePairVocabulary.startOfText, vocabulary.start),
            (BytePairVocabulary.endOfText, vocabulary.end), (padToken, padID),
        ])
    }

    /// The 77 ids of a prompt: start of text, at most 75 ids of the prompt, end of text, padding.
    package func tokens(_ prompt: String) -> [Int32] {
        let room = Self.length - 2
        var ids: [Int32] = []
        for (text, special) in specials.cut(prompt) where ids.count < room {
            ids += encoder.encode(cleaned(text), limit: room) + (special.map { [$0] } ?? [])
        }
        ids = [encoder.vocabulary.start] + ids.prefix(room) + [encoder.vocabulary.end]
        return ids + Array(repeating: padID, count: Self.length - ids.count)
    }

    /// Whether `tokens` drops the end of a prompt.
    package func cuts(_ prompt: String) -> Bool {
        let room = Self.length - 2
        var count = 0
        for (text, special) in specials.cut(prompt) where count <= room {
            count += encoder.encode(cleaned(text), limit: room + 1).count + (special == nil ? 0 : 1)
        }
        return count > room
    }

    private func cleaned(_ text: ArraySlice<Unicode.Scalar>) -> [Unicode.Scalar] {
        switch cleaning {
        case .bert: BERTCleaning.apply(text)
        case .ftfy: Lowercasing.apply(Whitespace.collapsed(TextRepair.repair(String(scalars: text))))
        }
    }

    /// `pad_token` of `special_tokens_map.json`, a string or an object with `content`; the end of text without it.
    private static func padToken(_ folder: String) throws -> String {
        let path = folder + "/special_tokens_map.json"
        guard FileManager.default.fileExists(atPath: path) else { return BytePairVocabulary.endOfText }
        let bytes = Data(try Gunzip.bytes(ofFile: path))
        let map = (try? JSONSerialization.jsonObject(with: bytes)) as? [String: Any]
        let token = (map?["pad_token"] as? [String: Any])?["content"] ?? map?["pad_token"]
        guard let token = token as? String else {
            throw TokenizerError.vocabulary(file: path, expected: "a pad_token", found: "none")
        }
        return token
    }
}
