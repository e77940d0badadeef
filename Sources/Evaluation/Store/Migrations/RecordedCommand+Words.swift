// Parses a command from a list of words, which is how earlier versions recorded it.
extension RecordedCommand {
    /// The options that take no value. Others are known as flags only if a further option follows them.
    private static let flags: Set = [
        "--ablate", "--dry-run", "--exact", "--factorial", "--free-gpu", "--json", "--keep-videos",
        "--layout-first-frame", "--lossless", "--match-length", "--match-size", "--no-chunk-frameinit",
        "--no-frameinit", "--no-paper", "--no-report", "--no-spatial-conditioning",
        "--no-temporal-conditioning", "--offline", "--per-video", "--print-plan", "--quiet", "--real-clips",
        "--recompute", "--retry-crashed", "--verbose", "--with-published",
    ]

    package init?(text: String) { self.init(words: ShellWords(parsing: text)?.words ?? []) }

    /// - Parameter words: beginning with the program's name.
    /// - Returns: nil without the name of a command.
    package init?(words: [String]) {
        guard words.count > 1 else { return nil }
        self.init(words[1], [])

        var remainingWords = words.dropFirst(2)
        while let word = remainingWords.popFirst() {
            if word == "--" {
                operands += remainingWords
                break
            } else if word.hasPrefix("-"), word != "-" {
                let parts = word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
                var option = Option(String(parts[0]), parts.dropFirst().map(String.init))
                let count = valueCount(of: option, before: remainingWords)
                option.values += remainingWords.prefix(count)
                remainingWords = remainingWords.dropFirst(count)
                options.append(option)
            } else {
                operands.append(word)
            }
        }
    }

    /// Returns how many of the following words are values of an option.
    private func valueCount(of option: Option, before remainingWords: ArraySlice<String>) -> Int {
        if option.flag == "--reference" { return remainingWords.prefix { !$0.hasPrefix("-") }.count }
        let isShortOption = !option.flag.hasPrefix("--")
        let isBaselineOfGrid = name == "grid" && option.flag == "--baseline"
        let isFollowedByOption = remainingWords.first?.hasPrefix("--") == true
        let isFlag =
            Self.flags.contains(option.flag) || isShortOption || isBaselineOfGrid || isFollowedByOption
        let hasValueAfterEqualsSign = !option.values.isEmpty
        return isFlag || hasValueAfterEqualsSign ? 0 : 1
    }
}
