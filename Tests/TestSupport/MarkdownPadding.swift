extension String {
    /// Markdown without the spaces that align the columns of its tables: `| a | b |`.
    package var withoutPadding: String {
        split(separator: "\n", omittingEmptySubsequences: false).map { line in
            line.hasPrefix("|") ? line.split(separator: " ").joined(separator: " ") : String(line)
        }.joined(separator: "\n")
    }
}
