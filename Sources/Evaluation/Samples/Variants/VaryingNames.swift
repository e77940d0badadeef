import Files
import Foundation

/// Describes how the paths of one sample's videos differ, as a pattern to suggest to the user. It decides nothing.
///
/// For example, `cat_epoch1.mp4`, `cat_epoch2.mp4` and the same for `dog` suggest fields for the sample and the epoch.
///
/// The paths are cut into aligned pieces, the *columns*: here `cat_epoch`/`dog_epoch` and `1`/`2`. A *family* is the set of
/// videos of one sample. A column that varies only between families becomes `{sample}` or `{category}`. One that varies within a
/// family becomes a named field, and one that never varies stays fixed text.
package struct VaryingNames {
    package private(set) var pattern = ""
    /// The fields of the parts that vary, such as `epoch` or `seed`, with their values.
    package private(set) var fields: [Field] = []
    /// The pattern, with the name of its model if it needs one.
    package private(set) var argument = ""
    /// Whether the samples share some seeds that their rows do not have.
    package private(set) var hasUnreadSeeds = false

    package struct Field {
        package var name: String
        package var values: [String]
    }

    /// A placeholder for the digits of a time stamp, which differ from file to file.
    private static let time = "\0"

    /// - Parameter rows: the videos of one model.
    /// - Parameter samples: equal for the rows that are known to be of one sample.
    /// - Returns: nil unless one part of the paths tells the samples apart, and others the videos of each.
    package init?(_ rows: [VideoTable.Row], samples: [String]) {
        var families = rows.indices.grouped { samples[$0] }
        guard rows.count > 1, families.count < rows.count || Self.parts(of: rows[0].video).contains(Self.time)
        else { return nil }
        let paths = rows.map { $0.pathWithFields ?? $0.video }
        let stems = paths.map { FileKind(path: $0).isMedia ? $0.withoutEnding : $0 }
        let parts = Self.columns(of: stems)
        if families.count == paths.count {
            // No two videos are known to share a sample, but the names have time stamps. Take the samples from the most varied
            // column whose values repeat.
            let repeating = parts.filter { 2 * Set($0).count <= paths.count }
            guard let mostVaried = repeating.max(by: { Set($0).count < Set($1).count }) else { return nil }
            families = paths.indices.grouped { mostVaried[$0] }
        }

        /// Whether a column differs between the videos of some sample.
        func varies(_ column: [String]) -> Bool {
            families.contains { family in family.contains { column[$0] != column[family[0]] } }
        }
        // Neighbouring pieces that do not vary become one column, except for slashes, the user's fields and time stamps.
        let columns = Self.joining(parts) {
            !varies($0) && !["/", "{", Self.time].contains(String($0[0].prefix(1)))
        }
        guard let roles = Roles(of: columns, families, paths: paths, varies: varies) else { return nil }
        for position in columns.indices {
            appendColumn(at: position, of: columns, roles, rows, firstPath: paths[0])
        }
        let endings = Set(zip(paths, stems).map { $0.dropFirst($1.count) })
        pattern += endings.count == 1 ? endings.joined() : ".*"
        guard (try? FieldPattern(pattern)?.requireSeparators()) != nil else { return nil }

        let name = rows[0].pathWithFields == nil ? rows[0].model : rows[0].label?.model ?? rows[0].model
        argument = name == Variant.unnamed || pattern.contains("{model}") ? pattern : "\(name)=\(pattern)"
    }

    /// What each column stands for. Columns are given by their positions.
    private struct Roles {
        var sample: Int
        var category: Int?
        /// The columns that tell the videos of a sample apart.
        var fields: [Int]
        /// The number of different values in each column.
        var valueCounts: [Int]
        var largestFamily: Int

        /// Returns nil unless the columns identify each family and each video.
        init?(of columns: [[String]], _ families: [[Int]], paths: [String], varies: ([String]) -> Bool) {
            let valueCounts = columns.map { Set($0).count }
            let largestFamily = families.map(\.count).max() ?? 0
            let varying = columns.indices.filter { varies(columns[$0]) }

            // A field normally has the same few values for all samples. Failing that, the first number is taken for a seed.
            var fields = varying.filter { valueCounts[$0] <= largestFamily }
            if fields.isEmpty { fields = Array(varying.filter { UInt64(columns[$0][0]) != nil }.prefix(1)) }

            let varyingBetweenFamilies = columns.indices.filter {
                !varying.contains($0) && valueCounts[$0] > 1
            }
            let withValuePerFamily = varyingBetweenFamilies.first { valueCounts[$0] == families.count }
            guard let sample = withValuePerFamily ?? varyingBetweenFamilies.last else { return nil }
            // The category is a folder in front of the sample.
            let category = varyingBetweenFamilies.last { $0 < sample && columns[$0 + 1][0] == "/" }

            func combinations(_ positions: [Int]) -> Int {
                Set(paths.indices.map { video in positions.map { columns[$0][video] } }).count
            }
            let familyKey = [category ?? sample, sample]
            guard !fields.isEmpty, combinations(familyKey) == families.count,
                combinations(familyKey + fields) == Set(paths).count
            else { return nil }

            self.sample = sample
            self.category = category
            self.fields = fields
            self.valueCounts = valueCounts
            self.largestFamily = largestFamily
        }
    }

    /// Extends the pattern by one column: its fixed text, a field in braces, or `*`.
    private mutating func appendColumn(
        at position: Int, of columns: [[String]], _ roles: Roles, _ rows: [VideoTable.Row], firstPath: String
    ) {
        let column = columns[position]
        var placeholder = "*"
        if roles.fields.contains(position) {
            let samplesShareValues = roles.valueCounts[position] <= roles.largestFamily
            var name = samplesShareValues ? fieldName(for: column) : FieldPattern.seed
            let isNameTaken = (pattern + firstPath).contains("{\(name)}")
            if isNameTaken { name = "factor\(fields.count + 1)" }
            if samplesShareValues, column.map(SeededName.number) != rows.map(\.namedSeed) {
                hasUnreadSeeds = true
            }
            fields.append(Field(name: name, values: column.uniqued()))
            placeholder = "{\(name)}"
        } else if position == roles.sample {
            placeholder = "{sample}"
        } else if position == roles.category {
            placeholder = "{category}"
        }

        let isFixed = roles.valueCounts[position] == 1 && column[0] != Self.time
        if isFixed {
            pattern += column[0]
        } else {
            let endsName = position + 1 == columns.count || columns[position + 1][0] == "/"
            pattern += start(of: column) + placeholder + (endsName ? "" : Self.end(of: column))
        }
    }

    /// The parts of the paths, aligned from both ends of each name. What lies between, such as a prompt, is one part.
    private static func columns(of paths: [String]) -> [[String]] {
        let names = paths.map { $0.split(separator: "/", omittingEmptySubsequences: false).map(String.init) }
        guard names.allSatisfy({ $0.count == names[0].count }) else { return [] }
        func isRegular(_ column: [String]) -> Bool {
            Set(column).count == 1 || column.allSatisfy { $0.first?.isNumber == true }
        }
        let columns = names[0].indices.map { depth -> [[String]] in
            let namesAtDepth = names.map { $0[depth] }
            guard Set(namesAtDepth).count > 1 else { return [namesAtDepth] }
            let rows = namesAtDepth.map(parts)
            let fewest = rows.map(\.count).min() ?? 0
            let fromStart = (0..<fewest).map { position in rows.map { $0[position] } }
            guard rows.contains(where: { $0.count > fewest }) else { return fromStart }

            let head = fromStart.prefix(while: isRegular)
            let fromEnd = (0..<fewest - head.count).map { position in rows.map { $0[$0.count - 1 - position] }
            }
            let tail = fromEnd.prefix(while: isRegular)
            let middle = rows.map { $0.dropFirst(head.count).dropLast(tail.count).joined() }
            return Array(head) + [middle] + Array(tail.reversed())
        }
        return Array(columns.joined(separator: [paths.map { _ in "/" }]))
    }

    private static func joining(_ columns: [[String]], where mayJoin: ([String]) -> Bool) -> [[String]] {
        columns.reduce(into: []) { joined, column in
            guard let last = joined.last, mayJoin(last), mayJoin(column) else { return joined.append(column) }
            joined[joined.count - 1] = zip(last, column).map(+)
        }
    }

    /// Splits a name into numbers, times, the user's fields and the texts between them.
    private static func parts(of name: String) -> [String] {
        var name = name
        if let stamp = TimeStamp.match(in: name)?.output, let first = stamp.firstIndex(where: \.isNumber),
            let last = stamp.lastIndex(where: \.isNumber)
        {
            name.replaceSubrange(first...last, with: time)
        }
        var parts: [String] = []
        var rest = name[...]
        while let first = rest.first {
            var part = rest.prefix { !$0.isNumber && $0 != "\0" && $0 != "{" }
            if first == "{", let end = rest.firstIndex(of: "}") { part = rest[...end] }
            if part.isEmpty {
                part = first.isNumber ? rest.prefix { $0.isNumber || $0 == "." } : rest.prefix(1)
            }
            let isTime = part.hasPrefix("20") && part.count == "20260302205214".count
            parts.append(isTime ? time : String(part))
            rest = rest[part.endIndex...]
        }
        return parts
    }

    /// The fixed text before a field: all of it before a number, and otherwise a separator.
    private func start(of column: [String]) -> String {
        let common = column.reduce(column[0]) { $0.commonPrefix(with: $1) }
        let followsField = pattern.hasSuffix("}") || pattern.hasSuffix("*")
        let isNumber = column.allSatisfy { !$0.dropFirst(common.count).contains(where: \.isLetter) }
        let syntax = followsField && isNumber ? #/.*[^0-9]/# : #/[-_ .]*/#
        return String(common.prefixMatch(of: syntax)?.output ?? "")
    }

    /// The separator and the word before the next field, if all names have them.
    private static func end(of column: [String]) -> String {
        let ends = [#/[-_.][A-Za-z]+[-_= ]*$/#, #/[-_ (.]+$/#].compactMap {
            column[0].firstMatch(of: $0)?.output
        }
        return String(ends.first { end in column.allSatisfy { $0.hasSuffix(end) } } ?? "")
    }

    private static let factorWords = PromptReading.settingWords.union([
        "iter", "checkpoint", "ckpt", "lr", "rank", "tau",
    ])

    /// Names a field after the word before it, or else guesses `step`, `seed` or `variant` from its values.
    private func fieldName(for column: [String]) -> String {
        let reversed = pattern.reversed().drop { "-_= ".contains($0) }.prefix(while: \.isLetter)
        var name = String(reversed.reversed()).lowercased()
        if ["e", "ep"].contains(name) { name = "epoch" }
        if !Self.factorWords.contains(name), !pattern.hasSuffix("=") {
            let numbers = column.compactMap(SeededName.number)
            name = numbers.allSatisfy { $0.isMultiple(of: 50) } ? "step" : FieldPattern.seed
            if numbers.count < column.count { name = "variant" }
        }
        return name
    }
}

extension VideoTable.Row {
    /// Its path with the fields of the user's pattern that advice has to keep, such as `out/cfg{cfg}/cat_0.mp4`.
    fileprivate var pathWithFields: String? {
        guard let pattern, let reading else { return nil }
        let matched = pattern.path(of: reading) { _ in false }
        // Advice finds a category again only if it is a folder.
        let isFolder = pattern.text.split(separator: "/").contains("{category}")
        let kept = pattern.path(of: reading) {
            $0 != FieldPattern.sample && !($0 == FieldPattern.category && isFolder)
        }
        return video.hasPrefix(matched) ? kept + video.dropFirst(matched.count) : nil
    }
}
