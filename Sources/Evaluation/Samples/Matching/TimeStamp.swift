/// A date with a time of day in a file's name, such as `20250301_100512` or `2025-03-01-12:00:07`.
enum TimeStamp {
    private static var syntax: Regex<Substring> {
        #/[-_ ]?20[0-9]{2}-?[01][0-9]-?[0-3][0-9][-_T ][0-2][0-9][-_:.]?[0-5][0-9](?:[-_:.]?[0-5][0-9])?[-_ ]?/#
    }

    static func match(in name: String) -> Regex<Substring>.Match? {
        // Most names have none, and a regular expression is slow.
        let digits = name.utf8.count { $0 &- UInt8(ascii: "0") < 10 }
        return digits < 12 ? nil : name.firstMatch(of: syntax)
    }

    /// Whether a name ends in its first time stamp.
    static func ends(_ name: String) -> Bool { match(in: name)?.range.upperBound == name.endIndex }

    /// Removes the first time stamp: `fox_20250301_100512_hd` becomes `fox_hd`.
    static func removed(from name: String) -> String {
        guard let match = match(in: name) else { return name }
        let before = name[..<match.range.lowerBound]
        let after = name[match.range.upperBound...]
        let needsSeparator = !before.isEmpty && !before.hasSuffix("/") && !after.isEmpty
        return String(before) + (needsSeparator ? "_" : "") + String(after)
    }
}
