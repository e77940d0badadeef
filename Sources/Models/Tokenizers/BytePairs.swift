import Foundation

/// Merges the bytes of a piece of text into tokens.
struct BytePairEncoder: Sendable {
    let vocabulary: BytePairVocabulary

    /// What merging must not cross: special strings, contractions, runs of letters, single number characters, and runs of
    /// anything else but whitespace.
    private static let piece = try? NSRegularExpression(
        pattern: #"<\|startoftext\|>|<\|endoftext\|>|'[sſ]|'t|'re|'ve|'m|'ll|'d"#
            + #"|\p{L}+|\p{N}|[^\p{White_Space}\p{L}\p{N}]+"#)

    static func pieces(of cleaned: String) -> [String] {
        let text = NSString(string: cleaned)
        return piece!.matches(in: cleaned, range: NSRange(location: 0, length: text.length))
            .map { text.substring(with: $0.range) }
    }

    /// Ids of cleaned text, special strings included, at least the first `limit` of them.
    func encode(_ text: [Unicode.Scalar], limit: Int) -> [Int32] {
        var result: [Int32] = []
        for piece in Self.pieces(of: String(scalars: text)) where result.count < limit {
            switch piece {
            case BytePairVocabulary.startOfText: result.append(vocabulary.start)
            case BytePairVocabulary.endOfText: result.append(vocabulary.end)
            default: result += ids(piece)
            }
        }
        return result
    }

    /// The piece's bytes, the last one marked as final, are merged again and again: all left-to-right
    /// occurrences of the lowest-ranked neighbouring pair, until no pair has a rank.
    private func ids(_ piece: String) -> [Int32] {
        let bytes = piece.utf8
        guard let last = bytes.last else { return [] }
        var symbols = bytes.dropLast().map { vocabulary.byteIDs[Int($0)] }
        symbols.append(vocabulary.finalByteIDs[Int(last)])
        var word = MergingWord(symbols, vocabulary)
        return word.merged()
    }
}

/// The symbols of one piece as a linked list, so that a merge looks only at its neighbours.
private struct MergingWord {
    private static let removed: Int32 = -1

    private let vocabulary: BytePairVocabulary
    private var symbols: [Int32]
    /// Indices of the neighbours; -1 and `symbols.count` at the ends.
    private var previous: [Int]
    private var next: [Int]
    /// The left symbols of pairs by their rank. Later merges may have changed a pair.
    private var pairs: [Int32: [Int]] = [:]
    /// The keys of `pairs`, the lowest last.
    private var ranks: [Int32] = []

    init(_ symbols: [Int32], _ vocabulary: BytePairVocabulary) {
        self.vocabulary = vocabulary
        self.symbols = symbols
        previous = symbols.indices.map { $0 - 1 }
        next = symbols.indices.map { $0 + 1 }
    }

    mutating func merged() -> [Int32] {
        for index in symbols.indices { notePair(at: index) }
        while let rank = ranks.popLast() {
            for left in (pairs.removeValue(forKey: rank) ?? []).sorted() {
                guard let merge = merge(at: left), merge.rank == rank else { continue }
                let right = next[left]
                symbols[left] = merge.id
                symbols[right] = Self.removed
                next[left] = next[right]
                if next[left] < symbols.count { previous[next[left]] = left }
                notePair(at: previous[left])
                notePair(at: left)
            }
        }
        return symbols.filter { $0 != Self.removed }
    }

    private func merge(at left: Int) -> BytePairVocabulary.Merge? {
        guard left >= 0, symbols[left] != Self.removed, next[left] < symbols.count else { return nil }
        return vocabulary.merge(symbols[left], symbols[next[left]])
    }

    private mutating func notePair(at left: Int) {
        guard let rank = merge(at: left)?.rank else { return }
        if pairs[rank] == nil { ranks.insert(rank, at: insertionIndex(of: rank)) }
        pairs[rank, default: []].append(left)
    }

    private func insertionIndex(of rank: Int32) -> Int {
        var range = ranks.indices
        while !range.isEmpty {
            let middle = (range.lowerBound + range.upperBound) / 2
            range = ranks[middle] > rank ? middle + 1..<range.upperBound : range.lowerBound..<middle
        }
        return range.lowerBound
    }
}

/// Token ids and merge ranks of a byte-level BPE tokenizer of the CLIP family.
package struct BytePairVocabulary: Sendable {
    static let startOfText = "<|startoftext|>"
    static let endOfText = "<|endoftext|>"
    static let mergeCount = 48_894

    /// What a pair of neighbouring symbols becomes; lower ranks merge first.
    struct Merge: Sendable {
        let rank: Int32
        let id: Int32
    }

    /// Id of every byte inside a piece, and of every byte that ends one.
    let byteIDs: [Int32]
    let finalByteIDs: [Int32]
    /// Id of every token by its text.
    private let ids: [String: Int32]
    private let merges: [UInt64: Merge]

    let start: Int32
    let end: Int32

    func id(of token: String) -> Int32? { ids[token] }

    /// Every token with its id, and the merges by rank, as tokenizer folders store them.
    package func tables() -> (ids: [String: Int32], merges: [String]) {
        let texts = Dictionary(uniqueKeysWithValues: ids.map { ($0.value, $0.key) })
        let ranked = merges.sorted { $0.value.rank < $1.value.rank }.map(\.key)
        return (ids, ranked.map { texts[Int32($0 >> 32)]! + " " + texts[Int32($0 & 0xFFFF_FFFF)]! })
    }

    func merge(_ left: Int32, _ right: Int32) -> Merge? { merges[Self.pair(left, right)] }

    private static func pair(_ left: Int32, _ right: Int32) -> UInt64 {
        UInt64(UInt32(bitPattern: left)) << 32 | UInt64(UInt32(bitPattern: right))
    }

    private init(ids: [String: Int32], pairs: [(left: String, right: String)], file: String) throws {
        func id(_ token: String) throws -> Int32 {
            guard let id = ids[token] else {
                throw TokenizerError.vocabulary(file: file, expected: "the token \(token)", found: "none")
            }
            return id
        }
        byteIDs = try ByteAlphabet.characters.map { try id(String($0)) }
        finalByteIDs = try ByteAlphabet.characters.map { try id(String($0) + "</w>") }
        (start, end) = (try id(Self.startOfText), try id(Self.endOfText))
        var merges = [UInt64: Merge](minimumCapacity: pairs.count)
        for (rank, (left, right)) in pairs.enumerated() {
            merges[Self.pair(try id(left), try id(right))] = Merge(
                rank: Int32(rank), id: try id(left + right))
        }
        self.merges = merges
        self.ids = ids
    }
}

// Where vocabularies come from.
extension BytePairVocabulary {
    /// The vocabulary published with CLIP. The included file ends with the last merge that CLIP uses.
    package static func embedded() throws -> BytePairVocabulary { try loadedEmbedded.get() }

    private static let loadedEmbedded = Result {
        try BytePairVocabulary(mergesFile: TextLines.bundled("bpe_simple_vocab_16e6.txt.gz"))
    }

    /// Reads a file of merges, optionally gzipped.
    ///
    /// Ids are given in this order: bytes, bytes that end a piece, merges, special tokens.
    ///
    /// - Throws: `TokenizerError.vocabulary` naming the file.
    package init(mergesFile path: String) throws {
        let pairs = try Self.pairs(in: path)
        var tokens = ByteAlphabet.order.map { String(ByteAlphabet.characters[Int($0)]) }
        tokens += tokens.map { $0 + "</w>" }
        tokens += pairs.map { $0.left + $0.right }
        tokens += [Self.startOfText, Self.endOfText]
        var ids = [String: Int32](minimumCapacity: tokens.count)
        for (id, token) in tokens.enumerated() { ids[token] = Int32(id) }
        try self.init(ids: ids, pairs: pairs, file: path)
    }

    /// Reads `vocab.json` and `merges.txt` of a tokenizer folder.
    ///
    /// - Throws: `TokenizerError.vocabulary` naming the file that is missing or invalid.
    package init(folder: String) throws {
        let (vocabularyPath, mergesPath) = (folder + "/vocab.json", folder + "/merges.txt")
        let json = Data(try Gunzip.bytes(ofFile: vocabularyPath))
        guard let ids = try? JSONDecoder().decode([String: Int32].self, from: json) else {
            throw TokenizerError.vocabulary(
                file: vocabularyPath, expected: "a JSON object of tokens and ids", found: "something else")
        }
        try self.init(ids: ids, pairs: Self.pairs(in: mergesPath), file: vocabularyPath)
    }

    /// The two symbols of every line after the first, which is a version; at most as many as CLIP uses.
    private static func pairs(in file: String) throws -> [(left: String, right: String)] {
        let lines = try Array(
            TextLines.bytes(file).lazy.filter { !$0.isEmpty }.dropFirst().prefix(mergeCount))
        let pairs = try lines.map { line in
            let space = UInt8(ascii: " ")
            let left = line.prefix { $0 != space }
            let right = line.dropFirst(left.count + 1)
            guard !left.isEmpty, !right.isEmpty, !right.contains(space) else {
                throw TokenizerError.vocabulary(
                    file: file, expected: "merges of two symbols",
                    found: "the line \"\(String(line: line).prefix(60))\"")
            }
            return (left: String(line: left), right: String(line: right))
        }
        guard !pairs.isEmpty else {
            throw TokenizerError.vocabulary(file: file, expected: "a line for every merge", found: "none")
        }
        return pairs
    }
}

/// The characters that stand for the 256 byte values in byte-level BPE vocabularies.
///
/// Bytes 33–126, 161–172 and 174–255 stand for themselves; the other 68, in increasing order, are U+0100, U+0101, ….
enum ByteAlphabet {
    /// Bytes in the order in which a vocabulary lists them: those that stand for themselves first.
    static let order: [UInt8] = Array(33...126) + Array(161...172) + Array(174...255) + others

    /// The character of every byte.
    static let characters: [Unicode.Scalar] = {
        var table = (0...255).map { Unicode.Scalar(UInt8($0)) }
        for (index, byte) in others.enumerated() { table[Int(byte)] = Unicode.Scalar(UInt32(256 + index))! }
        return table
    }()

    private static let others: [UInt8] = Array(0...32) + Array(127...160) + [173]
}
