import Files
import Foundation

/// Gives each word and text an integer id, so that names are compared quickly.
///
/// For example, `Cat_007` and `cat-7` both become the ids of the words `cat` and `7`. An id is twice the index of its text in
/// `texts`, plus 1 if the word is a number.
struct Vocabulary {
    /// The id of a run of letters or digits. The ids of numbers are odd.
    typealias Word = Int32

    private struct Exact: Hashable {
        var text: String

        /// Compares bytes, because Swift strings treat both Unicode forms of é as equal.
        static func == (one: Exact, other: Exact) -> Bool { one.text.hasSameBytes(as: other.text) }

        func hash(into hasher: inout Hasher) {
            var text = text
            text.withUTF8 { hasher.combine(bytes: UnsafeRawBufferPointer($0)) }
        }
    }

    private var numbers: [Exact: Int32] = [:]
    private var texts: [String] = []

    static func isNumber(_ word: Word) -> Bool { word & 1 == 1 }

    func text(_ word: Word) -> String { texts[Int(word >> 1)] }

    /// Returns a word's numeric value, or nil for letters and for numbers too large for `Int`.
    func value(_ word: Word) -> Int? { Self.isNumber(word) ? Int(text(word)) : nil }

    /// The number of a text that is compared as it is written.
    mutating func exact(_ text: String) -> Int32 {
        if let known = numbers[Exact(text: text)] { return known }
        texts.append(text)
        numbers[Exact(text: text)] = Int32(texts.count - 1)
        return Int32(texts.count - 1)
    }

    /// A word of letters that keeps its case.
    mutating func word(spelled letters: String) -> Word { exact(letters) << 1 }

    /// Splits a text into runs of letters in lower case, and runs of digits without leading zeros.
    mutating func words(_ text: String) -> [Word] {
        let isPlain = text.utf8.allSatisfy { $0 < 0x80 }
        // Greek has two small letters for one capital.
        let letters = Array(
            (isPlain
                ? text.lowercased()
                : text.precomposedStringWithCanonicalMapping.lowercased().replacing("ς", with: "σ")).utf8)
        var words: [Word] = []
        var start = 0
        let kinds = isPlain ? letters.map(Kind.init) : Kind.all(of: letters)
        while start < letters.count {
            let kind = kinds[start]
            let end = kinds[start...].firstIndex { $0 != kind } ?? letters.count
            if kind != .none {
                var word = letters[start..<end]
                if kind == .digit { word = word.drop { $0 == UInt8(ascii: "0") } }
                let id = exact(word.isEmpty ? "0" : String(decoding: word, as: UTF8.self))
                words.append(id << 1 | (kind == .digit ? 1 : 0))
            }
            start = end
        }
        return words
    }

    private enum Kind {
        case letter, digit, none

        /// - Parameter letter: ASCII in lower case.
        init(_ letter: UInt8) {
            // The subtraction wraps around, so one comparison tests both ends of a range.
            if letter &- UInt8(ascii: "0") < 10 {
                self = .digit
            } else {
                self = letter &- UInt8(ascii: "a") < 26 ? .letter : .none
            }
        }

        /// Returns the kind of each byte of a UTF-8 text.
        static func all(of letters: [UInt8]) -> [Kind] {
            String(decoding: letters, as: UTF8.self).unicodeScalars.flatMap { scalar in
                let kind = scalar.isASCII ? Kind(UInt8(scalar.value)) : scalar.isPartOfWord ? .letter : .none
                return repeatElement(kind, count: UTF8.width(scalar))
            }
        }
    }

    /// Sorts names in natural order: numbers come before words, and are compared by value.
    ///
    /// - Returns: the indices of the names in that order.
    mutating func naturalOrder(of names: [String]) -> [Int] {
        let words = names.map { self.words($0) }
        return names.indices.sorted { one, other in
            precedes(words[one], words[other]) ?? names[one].precedesByBytes(names[other])
        }
    }

    private func precedes(_ one: [Word], _ other: [Word]) -> Bool? {
        for (word, next) in zip(one, other) where word != next {
            guard Self.isNumber(word) == Self.isNumber(next) else { return Self.isNumber(word) }
            let (first, second) = (text(word), text(next))
            if Self.isNumber(word), first.utf8.count != second.utf8.count {
                return first.utf8.count < second.utf8.count
            }
            return first.precedesByBytes(second)
        }
        return one.count == other.count ? nil : one.count < other.count
    }
}

extension Unicode.Scalar {
    /// Letters, marks, and numbers that are no digits from 0 to 9.
    fileprivate var isPartOfWord: Bool {
        switch properties.generalCategory {
        case .uppercaseLetter, .lowercaseLetter, .titlecaseLetter, .modifierLetter, .otherLetter,
            .nonspacingMark, .spacingMark, .enclosingMark, .decimalNumber, .letterNumber, .otherNumber:
            true
        default: false
        }
    }
}
