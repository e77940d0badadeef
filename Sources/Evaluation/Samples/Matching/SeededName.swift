import Files

/// A name split into its stem and its seed: `cat` and `7` for `cat_seed7`.
struct SeededName: Hashable {
    var stem: String
    /// Digits as they are written; nil for a name without a seed.
    var seed: String?
    /// Whether the number is surely a seed: `cat_seed7`, or `a cat runs-7` as VBench asks for. In `cat-7` it may be another
    /// sample's.
    var isCertain = false
    /// Whether a word before the number says that it counts the videos of one prompt, as in `cat_sample0`.
    var isMarked = false

    /// Parses a seed. Seeds have 64 bits, but the numbers of videos only 63, so the top bit is dropped.
    static func number(_ digits: String) -> Int? { UInt64(digits).map { Int($0 & UInt64(Int64.max)) } }

    init(_ name: String) {
        let bytes = Array(name.utf8)
        self = Self.spelled(bytes) ?? Self.counted(bytes) ?? SeededName(stem: name)
    }

    private init(stem: String, seed: String? = nil, isCertain: Bool = false) {
        self.stem = stem
        self.seed = seed
        self.isCertain = isCertain
    }

    private static let zero = UInt8(ascii: "0")
    private static func isDigit(_ letter: UInt8) -> Bool { letter &- zero < 10 }
    private static func isSeparator(_ letter: UInt8) -> Bool {
        letter == UInt8(ascii: "-") || letter == UInt8(ascii: "_") || letter == UInt8(ascii: " ")
    }
    private static func text(_ bytes: ArraySlice<UInt8>) -> String {
        String(decoding: bytes, as: UTF8.self)
    }
    /// Returns `end`, moved back over the separators (or other bytes that satisfy `isSeparator`) directly before it.
    private static func end(_ bytes: [UInt8], before end: Int, _ isSeparator: (UInt8) -> Bool = isSeparator)
        -> Int
    {
        var end = end
        while end > 0, isSeparator(bytes[end - 1]) { end -= 1 }
        return end
    }

    private static let word = Array("seed".utf8)

    /// Whether a part of a path says nothing but a seed, such as `seed_7`.
    static func isSeed(_ part: String) -> Bool {
        part.prefix(word.count).lowercased() == "seed" && SeededName("x/\(part)").stem == "x"
    }

    /// The number at the very end of a name, with or without the word `seed`, whatever comes before it.
    static func trailing(_ name: String) -> (stem: String, seed: Int)? {
        let bytes = Array(name.utf8)
        let first = end(bytes, before: bytes.count, isDigit)
        var stem = end(bytes, before: first)
        if text(bytes[..<stem].suffix(word.count)).lowercased() == "seed" {
            stem = end(bytes, before: stem - word.count)
        }
        guard stem > 0, stem < first, isSeparator(bytes[stem]), let seed = number(text(bytes[first...]))
        else {
            return nil
        }
        return (text(bytes[..<stem]), seed)
    }

    /// Whether a part of a sample's own name would be taken for a seed, as in `apple_seed_1` or `seed_001`.
    static func isMistakable(_ name: String) -> Bool { spelled(Array("x_\(name)".utf8)) != nil }

    /// Parses names with the word `seed`, such as `cat_seed7` and `cat-seed-7_out`.
    private static func spelled(_ bytes: [UInt8]) -> SeededName? {
        guard bytes.count > word.count else { return nil }
        for start in 0..<bytes.count - word.count where bytes[start] | 0x20 == word[0] {
            guard word.indices.allSatisfy({ bytes[start + $0] | 0x20 == word[$0] }),
                !text(bytes[..<start]).endsInLetter
            else { continue }
            var first = start + word.count
            if isSeparator(bytes[first]) || bytes[first] == UInt8(ascii: "=") { first += 1 }
            let seed = bytes[first...].prefix(while: isDigit)
            guard !seed.isEmpty else { continue }
            let before = end(bytes, before: start) { isSeparator($0) || "./".utf8.contains($0) }
            let after = bytes[seed.endIndex...].drop { before == 0 && $0 == UInt8(ascii: "/") }
            let stem = text(bytes[..<before]) + text(after)
            // A seed alone names no sample.
            guard stem.contains(where: { $0.isLetter || $0.isNumber }) else { return nil }
            return SeededName(stem: stem, seed: text(seed), isCertain: true)
        }
        return nil
    }

    private static let seedWords = ["", "s", "sample", "rep", "repeat", "run", "take", "trial"].map {
        Array($0.utf8)
    }

    /// Parses names that end in a number, such as `cat-1`, `0007_42`, `cat_s42`, `id__7` and `cat_00001_`.
    private static func counted(_ bytes: [UInt8]) -> SeededName? {
        let endsInUnderscore = bytes.last == UInt8(ascii: "_")
        let last = bytes.count - (endsInUnderscore ? 1 : 0)
        let first = end(bytes, before: last, isDigit)
        guard first < last else { return nil }
        for seedWord in seedWords where bytes[..<first].suffix(seedWord.count).elementsEqual(seedWord) {
            let mark = first - seedWord.count
            let stem = end(bytes, before: mark)
            guard stem > 0, stem < mark else { continue }
            // A prompt that was cut off may end in a space.
            let isPrompt =
                bytes[..<stem].contains(UInt8(ascii: " "))
                && ["-", " -"].contains(text(bytes[stem..<mark]))
            var name = SeededName(
                stem: text(bytes[..<stem]), seed: text(bytes[first..<last]),
                isCertain: isPrompt && !endsInUnderscore && !TimeStamp.ends(text(bytes[...])))
            name.isMarked = !seedWord.isEmpty
            return name
        }
        return nil
    }
}

extension String {
    fileprivate var endsInLetter: Bool { unicodeScalars.last?.properties.isAlphabetic == true }
}

/// A prompt that is a file's name, and the number of the video, as VBench asks for: `a cat on a sofa-0`.
package struct PromptName: Sendable {
    package var prompt: String
    package var index: Int

    /// Returns nil for names of another form, such as `video-01`.
    package init?(_ path: String) {
        let name = FileName(path).leaf
        let seeded = SeededName(name)
        guard seeded.isCertain, let seed = seeded.seed, let index = Int(seed),
            ["\(seeded.stem)-\(index)", "\(seeded.stem) -\(index)"].contains(name)
        else { return nil }
        prompt = seeded.stem
        self.index = index
    }
}
