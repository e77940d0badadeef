/// A command line as words, parsed and quoted like a POSIX shell.
package struct ShellWords: Sendable, Equatable {
    package var words: [String]

    package init(_ words: [String]) { self.words = words }

    /// Splits a command line into words. Returns nil if a quote is not closed, or if it ends with a backslash.
    package init?(parsing text: String) {
        var words: [String] = []
        var word: String?
        var quote: Character?
        var isEscaped = false
        // A quote before a combining mark is still a quote.
        for character in text.unicodeScalars.map(Character.init) {
            if isEscaped {
                // Inside double quotes a backslash stands for itself before most characters.
                let isKept = quote == "\"" && !"$`\"\\\n".contains(character)
                word = (word ?? "") + (isKept ? "\\" : "") + String(character)
                isEscaped = false
            } else if quote == "'" {
                if character == "'" { quote = nil } else { word = (word ?? "") + String(character) }
            } else if character == "\\" {
                isEscaped = true
                word = word ?? ""
            } else if let openQuote = quote {
                if character == openQuote { quote = nil } else { word = (word ?? "") + String(character) }
            } else if character == "'" || character == "\"" {
                quote = character
                word = word ?? ""
            } else if character.isWhitespace {
                if let word { words.append(word) }
                word = nil
            } else {
                word = (word ?? "") + String(character)
            }
        }
        guard quote == nil, !isEscaped else { return nil }
        if let word { words.append(word) }
        self.words = words
    }

    package var text: String { words.map(ShellText.quoted).joined(separator: " ") }

}

/// Quotes text for a POSIX shell.
package enum ShellText {
    /// Quotes a word where necessary, so that a shell reads it back unchanged.
    package static func quoted(_ word: String) -> String {
        let isPlain =
            !word.isEmpty
            && word.unicodeScalars.allSatisfy { scalar in
                scalar.properties.isAlphabetic || ("0"..."9").contains(scalar)
                    || "-_./=,:@%+".unicodeScalars.contains(scalar)
            }
        return isPlain ? word : "'" + word.replacing("'", with: "'\\''") + "'"
    }
}
