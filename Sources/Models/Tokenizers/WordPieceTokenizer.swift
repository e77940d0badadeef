/// Converts text to token ids of BERT base uncased, and back.
///
/// Special tokens in the text are recognised first. The rest is cleaned (see `BERTCleaning`), and every word is split
/// greedily into the longest pieces of the vocabulary. All pieces but the first start with `##`. Words of more than 100
/// characters and words that cannot be split become the unknown token.
/// Source: BertTokenizer (transformers 4.33), with special tokens appended to the vocabulary as BLIP does.
package struct WordPieceTokenizer: Sendable {
    /// Special tokens that captioning models add after the vocabulary: the start of a caption and of a tag list.
    package static let captioning = ["[DEC]", "[ENC]"]

    private static let longestWord = 100

    package let vocabulary: WordPieceVocabulary
    private let specials: SpecialStrings
    private let unknown, separator, padding, classifier: Int32
    private let hidden: Set<Int32>

    /// - Parameter additional: special tokens that follow the vocabulary, in the order of their ids.
    package init(vocabulary: WordPieceVocabulary, additional: [String] = captioning) {
        func id(_ piece: String) -> Int32 {
            guard let id = vocabulary.id(of: piece) else {
                preconditionFailure("a vocabulary has \(piece)")
            }
            return id
        }
        self.vocabulary = vocabulary
        (unknown, separator) = (id(WordPieceVocabulary.unknown), id(WordPieceVocabulary.separator))
        (padding, classifier) = (id(WordPieceVocabulary.padding), id(WordPieceVocabulary.classifier))
        let own = [
            WordPieceVocabulary.unknown, WordPieceVocabulary.separator, WordPieceVocabulary.padding,
            WordPieceVocabulary.classifier, WordPieceVocabulary.mask,
        ].compactMap { piece in vocabulary.id(of: piece).map { (piece, $0) } }
        let added = additional.enumerated().map { index, piece in
            (piece, Int32(vocabulary.pieces.count + index))
        }
        specials = SpecialStrings(own + added)
        hidden = Set((own + added).map(\.1))
    }

    /// The tokenizer with the vocabulary of BERT base uncased.
    package init() throws { self.init(vocabulary: try .embedded()) }

    /// Id of a special token, such as `[SEP]`; nil if there is none.
    package func special(_ text: String) -> Int32? {
        specials.all.first { $0.scalars.elementsEqual(text.unicodeScalars) }?.id
    }

    /// Number of ids, including special tokens after the vocabulary.
    package var count: Int { max(vocabulary.pieces.count, Int(hidden.max() ?? 0) + 1) }

    /// The ids of a text: `[CLS]`, the text, `[SEP]`.
    ///
    /// - Parameter length: number of ids to which the result is cut or padded. A cut text also ends with `[SEP]`.
    package func tokens(_ text: String, length: Int? = nil) -> [Int32] {
        let body = encode(text)
        guard let length else { return [classifier] + body + [separator] }
        let ids = [classifier] + body.prefix(max(length - 2, 0)) + [separator]
        return ids + Array(repeating: padding, count: max(length - ids.count, 0))
    }

    /// The ids of a text, without `[CLS]` and `[SEP]`.
    package func encode(_ text: String) -> [Int32] {
        specials.cut(text).flatMap { text, special in plain(text) + (special.map { [$0] } ?? []) }
    }

    /// Converts ids to text, without special tokens and with the usual spacing around punctuation.
    package func decode(_ ids: some Sequence<Int32>) -> String {
        let words = ids.filter { !hidden.contains($0) }.map { id in
            vocabulary.pieces.indices.contains(Int(id))
                ? vocabulary.pieces[Int(id)] : WordPieceVocabulary.unknown
        }
        var text = words.joined(separator: " ").replacingAll(" ##", with: "")
        for ending in [".", "?", "!", ","] { text = text.replacingAll(" " + ending, with: ending) }
        text = text.replacingAll(" ' ", with: "'")
        for ending in ["n't", "'m", "'s", "'ve", "'re"] {
            text = text.replacingAll(" " + ending, with: ending)
        }
        return text
    }

    private func plain(_ text: ArraySlice<Unicode.Scalar>) -> [Int32] {
        // Scalars are lowered one by one first, without the context that the end of a Greek word would be.
        let lowered = text.flatMap { Array($0.properties.lowercaseMapping.unicodeScalars) }
        return BERTCleaning.apply(lowered).split(separator: " ").flatMap(pieces)
    }

    private func pieces(_ word: ArraySlice<Unicode.Scalar>) -> [Int32] {
        guard word.count <= Self.longestWord else { return [unknown] }
        var ids: [Int32] = []
        var rest = word
        while !rest.isEmpty {
            let prefix = ids.isEmpty ? [] : Array("##".utf8)
            var (bytes, ends) = (prefix, [Int]())
            for scalar in rest {
                bytes += UTF8.encode(scalar)!
                ends.append(bytes.count)
                if bytes.count >= vocabulary.longest { break }
            }
            guard
                let longest = ends.indices.last(where: { vocabulary.id(of: bytes[..<ends[$0]]) != nil }),
                let id = vocabulary.id(of: bytes[..<ends[longest]])
            else { return [unknown] }
            ids.append(id)
            rest = rest.dropFirst(longest + 1)
        }
        return ids
    }
}

extension String {
    /// Every occurrence of `pattern`, from the left, scalar by scalar, replaced.
    fileprivate func replacingAll(_ pattern: String, with replacement: String) -> String {
        let (text, pattern) = (Array(utf8), Array(pattern.utf8))
        let result = text.replacing {
            text[$0...].starts(with: pattern) ? (Array(replacement.utf8), $0 + pattern.count) : nil
        }
        return String(decoding: result, as: UTF8.self)
    }
}

/// The pieces of a WordPiece vocabulary. The id of a piece is its line number, counted from 0.
package struct WordPieceVocabulary: Sendable {
    static let unknown = "[UNK]"
    static let separator = "[SEP]"
    static let padding = "[PAD]"
    static let classifier = "[CLS]"
    static let mask = "[MASK]"

    package let pieces: [String]
    /// Ids by the UTF-8 bytes of a piece: strings compare by canonical equivalence, which is coarser than pieces are.
    private let ids: [ArraySlice<UInt8>: Int32]
    let longest: Int

    /// - Parameter file: origin of the pieces, for error messages.
    /// - Throws: `TokenizerError.vocabulary` if a piece occurs twice or a required piece is missing.
    package init(pieces: [String], file: String) throws {
        var ids = [ArraySlice<UInt8>: Int32](minimumCapacity: pieces.count)
        for (id, piece) in pieces.enumerated() {
            guard ids.updateValue(Int32(id), forKey: Array(piece.utf8)[...]) == nil else {
                throw TokenizerError.vocabulary(
                    file: file, expected: "pieces that occur once", found: "\"\(piece)\" twice")
            }
        }
        for needed in [Self.unknown, Self.separator, Self.padding, Self.classifier]
        where ids[Array(needed.utf8)[...]] == nil {
            throw TokenizerError.vocabulary(file: file, expected: "the piece \(needed)", found: "none")
        }
        self.pieces = pieces
        self.ids = ids
        longest = pieces.lazy.map(\.utf8.count).max() ?? 0
    }

    /// Reads a file with one piece per line, optionally gzipped.
    ///
    /// - Throws: `TokenizerError.vocabulary` naming the file.
    package init(file: String) throws {
        try self.init(pieces: TextLines.read(file, each: "piece"), file: file)
    }

    package static func embedded() throws -> WordPieceVocabulary { try loadedEmbedded.get() }

    private static let loadedEmbedded = Result {
        try WordPieceVocabulary(file: TextLines.bundled("bert-base-uncased.txt.gz"))
    }

    package func id(of piece: String) -> Int32? { ids[Array(piece.utf8)[...]] }

    func id(of bytes: ArraySlice<UInt8>) -> Int32? { ids[bytes] }
}

/// Strings that are one token each wherever they stand, matched exactly before text is cleaned.
struct SpecialStrings: Sendable {
    let all: [(scalars: [Unicode.Scalar], id: Int32)]

    init(_ strings: [(String, Int32)]) { all = strings.map { text, id in (Array(text.unicodeScalars), id) } }

    /// The text cut behind every special string; each part ends with one but the last.
    func cut(_ text: String) -> [(text: ArraySlice<Unicode.Scalar>, special: Int32?)] {
        let scalars = Array(text.unicodeScalars)
        var (parts, start, position) = ([(ArraySlice<Unicode.Scalar>, Int32?)](), 0, 0)
        while position < scalars.count {
            let rest = scalars[position...]
            guard let special = all.first(where: { rest.starts(with: $0.scalars) }) else {
                position += 1
                continue
            }
            parts.append((scalars[start..<position], special.id))
            position += special.scalars.count
            start = position
        }
        return parts + [(scalars[start...], nil)]
    }
}
