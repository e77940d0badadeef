/// Builds parts of English sentences, such as lists and the names of metrics.
package enum Phrase {
    /// The most metrics that one list names.
    private static let longestList = 5

    /// A title inside a sentence: `Subject consistency` → `subject consistency`, `CLIPSIM` as it is.
    package static func name(_ metric: MetricInfo) -> String {
        let words = metric.title.split(separator: " ")
        let isName = words.count > 1 && words[1].first?.isUppercase == true
        let isWord = metric.title.dropFirst().first?.isLowercase == true && !isName
        let title = isWord ? metric.title.prefix(1).lowercased() + metric.title.dropFirst() : metric.title
        // A comma would make it two entries of a list.
        return title.replacing(#/, (.*)/#) { " (\($0.1))" }
    }

    /// `a, b, c, d and 3 more metrics`
    package static func names(_ metrics: [MetricInfo], last: String = "and") -> String {
        guard metrics.count > longestList else { return list(metrics.map(name), last: last) }
        let named = metrics.prefix(longestList - 1).map(name)
        return list(named + ["\(metrics.count - named.count) more metrics"], last: last)
    }

    /// `“a”, “b”`
    package static func quoted(_ titles: [String]) -> String {
        titles.map { "“\($0)”" }.joined(separator: ", ")
    }

    /// `a, b and c`
    package static func list(_ texts: [String], last word: String = "and") -> String {
        guard let last = texts.last, texts.count > 1 else { return texts.first ?? "" }
        return texts.dropLast().joined(separator: ", ") + " \(word) " + last
    }

    /// `a, b and three more metrics`. The count is a word, because digits in a finding are values of a table.
    package static func list(_ texts: [String], atMost limit: Int, of noun: String) -> String {
        guard texts.count > limit else { return list(texts) }
        let rest = texts.count - limit
        let words = ["one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"]
        let count = rest <= words.count ? words[rest - 1] : "many"
        return list(texts.prefix(limit) + ["\(count) more \(noun)\(rest == 1 ? "" : "s")"])
    }

    /// A long name without its middle. Names of files and checkpoints differ mostly at their ends.
    package static func abridged(_ text: String, to length: Int = 32) -> String {
        guard text.count > length else { return text }
        return text.prefix(length / 3) + "…" + text.suffix(length - length / 3 - 1)
    }

    /// The first words of a long text.
    package static func start(of text: String, words limit: Int) -> String {
        let words = text.split(whereSeparator: \.isWhitespace)
        return words.count > limit ? words.prefix(limit).joined(separator: " ") + "…" : text
    }

    package static func wordCount(_ text: String) -> Int { text.split(whereSeparator: \.isWhitespace).count }
}

extension String {
    /// A sentence may end with a name that has a full stop of its own, such as `w/o S.Cond.`
    package var withSingleFullStops: String { replacing(#/([A-Za-z])\.\.(\s|$)/#) { "\($0.1).\($0.2)" } }

    package var withCapital: String { prefix(1).uppercased() + dropFirst() }
}
