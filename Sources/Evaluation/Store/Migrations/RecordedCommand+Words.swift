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

        var rest = words.dropFirst(2)
        while let word = rest.popFirst() {
            if word == "--" {
                operands += rest
                break
            } else if word.hasPrefix("-"), word != "-" {
                let parts = word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
                var option = Option(String(parts[0]), parts.dropFirst().map(String.init))
                let count = valueCount(of: option, before: rest)
                option.values += rest.prefix(count)
                rest = rest.dropFirst(count)
                options.append(option)
            } else {
                operands.append(word)
            }
        }
    }

    private func valueCount(of option: Option, before rest: ArraySlice<String>) -> Int {
        if option.flag == "--reference" { return rest.prefix { !$0.hasPrefix("-") }.count }
        let isFlag =
            Self.flags.contains(option.flag) || !option.flag.hasPrefix("--")
            || name == "grid" && option.flag == "--baseline" || rest.first?.hasPrefix("--") == true
        return isFlag || !option.values.isEmpty ? 0 : 1
    }
}
