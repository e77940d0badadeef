import Files

/// Describes how the paths of one sample's videos differ, as a pattern to offer to the user. It decides nothing.
package struct VaryingNames {
    package private(set) var pattern = ""
    /// The fields of the parts that vary, such as `epoch` or `seed`, with a few of their values.
    package private(set) var fields: [Field] = []

    package struct Field {
        package var name: String
        package var values: [String]
    }

    /// Stands for the digits of a time, which differ from file to file.
    private static let time = "\0"
    /// Words before a number that counts the videos of one sample.
    private static let countingWords: Set = [
        "", "s", "v", "sample", "rep", "repeat", "run", "take", "trial", "video", "clip", "out", "output",
    ]

    /// - Parameter samples: equal for the paths that are known to be of one sample.
    /// - Returns: nil unless one part of the paths tells the samples apart, and others the videos of each.
    package init?(_ paths: [String], samples: [String]) {
        var families = paths.indices.grouped { samples[$0] }
        guard paths.count > 1, families.count < paths.count || Self.parts(of: paths[0]).contains(Self.time)
        else { return nil }
        let rows = paths.map(Self.parts)
        guard rows.allSatisfy({ $0.count == rows[0].count }) else { return nil }
        let columns = rows[0].indices.map { position in rows.map { $0[position] } }
        let levels = columns.map { Set($0).count }
        if families.count == paths.count {
            // Without evidence from frames, only the times keep such names from repeating.
            let repeating = columns.indices.filter { 2 * levels[$0] <= paths.count }
            guard let richest = repeating.max(by: { levels[$0] < levels[$1] }) else { return nil }
            families = paths.indices.grouped { columns[richest][$0] }
        }

        let varying = columns.indices.filter { position in
            families.contains { family in Set(family.map { columns[position][$0] }).count > 1 }
        }
        let largest = families.map(\.count).max() ?? 0
        var named = varying.filter { levels[$0] <= largest }
        if named.isEmpty { named = Array(varying.filter { Int(columns[$0][0]) != nil }.prefix(1)) }
        let areToldApart = families.allSatisfy { family in
            Set(family.map { video in named.map { columns[$0][video] } }).count == family.count
        }
        guard families.count > 1, areToldApart,
            let sample = columns.indices.first(where: {
                !varying.contains($0) && levels[$0] == families.count
            })
        else { return nil }

        for (position, column) in columns.enumerated() {
            if position == sample {
                append("{sample}", for: column)
            } else if named.contains(position) {
                let name = levels[position] > largest ? FieldPattern.seed : fieldName(for: column)
                fields.append(Field(name: name, values: column.uniqued()))
                append("{\(name)}", for: column)
            } else if levels[position] > 1 {
                append("*", for: column)
            } else {
                pattern += column[0] == Self.time ? "*" : column[0]
            }
        }
        pattern += paths[0].dropFirst(paths[0].withoutEnding.count)
        guard (try? FieldPattern(pattern)?.requireSeparators()) != nil else { return nil }
    }

    /// Numbers, slashes, times and the texts between them.
    private static func parts(of path: String) -> [String] {
        var name = path.withoutEnding
        if let stamp = TimeStamp.match(in: name)?.output, let first = stamp.firstIndex(where: \.isNumber),
            let last = stamp.lastIndex(where: \.isNumber)
        {
            name.replaceSubrange(first...last, with: time)
        }
        var parts: [String] = []
        var rest = name[...]
        while let first = rest.first {
            var part = rest.prefix { !$0.isNumber && $0 != "/" && $0 != "\0" }
            if part.isEmpty {
                part = first.isNumber ? rest.prefix { $0.isNumber || $0 == "." } : rest.prefix(1)
            }
            let isTime = part.hasPrefix("20") && part.count == "20260302205214".count
            parts.append(isTime ? time : String(part))
            rest = rest[part.endIndex...]
        }
        return parts
    }

    /// Keeps the separator before a text, and the separator and word after it, if all paths have them.
    private mutating func append(_ field: String, for column: [String]) {
        func isSeparator(_ character: Character) -> Bool { "-_ ".contains(character) }
        let before = column[0].prefix(while: isSeparator)
        let rest = column[0][before.endIndex...]
        let ends = rest.indices.filter { "-_".contains(rest[$0]) }.map { rest[$0...] }
        if column.allSatisfy({ $0.hasPrefix(before) }) { pattern += before }
        pattern += field + (ends.first { end in column.allSatisfy { $0.hasSuffix(end) } } ?? "")
    }

    /// A number is named after the word before it.
    private func fieldName(for column: [String]) -> String {
        let reversed = pattern.reversed().drop { "-_= ".contains($0) }.prefix(while: \.isLetter)
        var name = String(reversed.reversed()).lowercased()
        if ["e", "ep"].contains(name) { name = "epoch" }
        if Self.countingWords.contains(name) {
            name = column.allSatisfy { SeededName.number($0) != nil } ? FieldPattern.seed : "variant"
        }
        return fields.contains { $0.name == name } ? "factor\(fields.count)" : name
    }
}
