/// A command line as words, parsed and quoted like a POSIX shell.
package struct ShellWords: Sendable, Equatable {
    package var words: [String]

    package init(_ words: [String]) { self.words = words }

    /// - Returns: nil for quotes that do not end.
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
            } else if let open = quote {
                if character == open { quote = nil } else { word = (word ?? "") + String(character) }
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

    /// The value of the last `--name value` or `--name=value`.
    package func value(of option: String) -> String? {
        var found: String?
        for (place, word) in words.enumerated() {
            if word == option, place + 1 < words.count { found = words[place + 1] }
            if word.hasPrefix(option + "=") { found = String(word.dropFirst(option.count + 1)) }
        }
        return found
    }

    package mutating func remove(_ option: String) {
        var kept: [String] = []
        var skips = false
        for word in words {
            if skips {
                skips = false
            } else if word == option {
                skips = true
            } else if !word.hasPrefix(option + "=") {
                kept.append(word)
            }
        }
        words = kept
    }

    /// Removes a flag. If it alone ends the values of the option `list`, that option moves to the end.
    package mutating func remove(flag: String, keepingValuesOf list: String) {
        while let index = words.firstIndex(of: flag) {
            let option = words[..<index].last { $0.hasPrefix("-") }
            let followsList = option?.prefix { $0 != "=" } == list[...]
            let precedesOperand = words.dropFirst(index + 1).first?.hasPrefix("-") == false
            if followsList, precedesOperand {
                moveToEnd(list: list)
            } else {
                words.remove(at: index)
            }
        }
    }

    /// Moves an option that takes all words up to the next option: without that one, it would take further words.
    package mutating func moveToEnd(list option: String) {
        let list = remove(list: option)
        words += list
    }

    /// Removes such an option, and returns it with its words.
    @discardableResult
    package mutating func remove(list option: String) -> [String] {
        var isInList = false
        let parts = Dictionary(grouping: words) { word in
            if word.hasPrefix("-") { isInList = word == option || word.hasPrefix(option + "=") }
            return isInList
        }
        words = parts[false, default: []]
        return parts[true, default: []]
    }

    /// Sets an option to one value, at the end.
    package mutating func set(_ option: String, to value: String) {
        remove(option)
        words += [option, value]
    }
}

package enum ShellText {
    /// One word so that a shell reads it back.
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
