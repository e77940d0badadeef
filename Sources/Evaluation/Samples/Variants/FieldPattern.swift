import Files
import Foundation

/// A path with named fields, such as `out/cfg{cfg}/seed{seed}/{sample}.mp4`.
///
/// A field and `*` stand for some text within one name, and `**` may also cover slashes; `**/` stands for any number of
/// folders, or none. `{seed}` takes only digits. A field that occurs twice has the same text in both places.
///
/// With the pattern above, `out/cfg7.5/seed1/fox.mp4` has the *reading* `cfg` = 7.5, `seed` = 1, `sample` = fox. The pattern is
/// parsed into tokens, and `match` backtracks over them, because a path may have several readings.
package struct FieldPattern: Sendable {
    static let model = "model"
    static let sample = "sample"
    static let seed = "seed"
    static let category = "category"

    /// One way in which a path fits.
    struct Reading {
        var values: [String: String] = [:]
        /// The text that each wildcard matched.
        var wildcards: [String] = []

        var wildcardLength: Int { wildcards.reduce(0) { $0 + $1.utf8.count } }
    }

    private enum Token: Equatable {
        case literal([UInt8])
        case field(String)
        case wildcard(coversSlashes: Bool)
        /// `**/` at the start of a name.
        case folders

        /// Whether it shows where the fields before and after it end.
        var isSeparator: Bool {
            if case .literal = self { true } else { self == .folders }
        }
    }

    let text: String
    /// The folder above the first field or wildcard.
    package let root: String
    /// The tokens of the part below the root.
    private var tokens: [Token] = []

    private static let slash = UInt8(ascii: "/")
    private static var fieldSyntax: Regex<(Substring, Substring)> { #/\{([\p{L}_][\p{L}\p{N}_. -]*)\}/# }

    /// Returns nil for a path without a field, and for one that exists as it is written.
    package init?(_ text: String) {
        guard text.contains("{"), text.contains(Self.fieldSyntax), PathKind(at: text) == nil else {
            return nil
        }
        self.init(parsing: text)
    }

    /// Parses a pattern for the files of a test set, where `*` alone makes a pattern too.
    package init?(testSet text: String) {
        guard text.contains("*") && PathKind(at: text) == nil || FieldPattern(text) != nil else { return nil }
        self.init(parsing: text)
    }

    /// The folder or file in which a test set lies, whether it is given by its path or by a pattern.
    package static func root(ofTestSet text: String) -> String { FieldPattern(testSet: text)?.root ?? text }

    private init(parsing text: String) {
        self.text = text
        let names = text.split(separator: "/", omittingEmptySubsequences: false)
        let fixed = names.prefix { !$0.contains("*") && !$0.contains(Self.fieldSyntax) }
        if fixed.isEmpty {
            root = "."
        } else {
            root = fixed == [""] ? "/" : fixed.joined(separator: "/")
        }

        let below = names.dropFirst(fixed.count).filter { !$0.isEmpty }.joined(separator: "/")
        var rest = below[...]
        while let first = rest.first {
            if let match = rest.prefixMatch(of: Self.fieldSyntax) {
                tokens.append(.field(String(match.1)))
                rest = rest[match.range.upperBound...]
            } else if rest.hasPrefix("**/"), below[..<rest.startIndex].last ?? "/" == "/" {
                if tokens.last != .folders { tokens.append(.folders) }
                rest = rest.dropFirst("**/".count)
            } else if first == "*" {
                let stars = rest.prefix { $0 == "*" }
                tokens.append(.wildcard(coversSlashes: stars.count > 1))
                rest = rest[stars.endIndex...]
            } else {
                let literal = String(first) + rest.dropFirst().prefix { $0 != "{" && $0 != "*" }
                tokens.append(.literal(Array(literal.utf8)))
                rest = rest.dropFirst(literal.count)
            }
        }
    }

    /// The names of the fields, each once, in the order of the path.
    var fields: [String] {
        tokens.compactMap { token in
            if case .field(let name) = token { name } else { nil }
        }.uniqued()
    }

    /// The factors of the patterns among the words that name finished videos.
    package static func factors(in words: [String]) -> [String] {
        words.compactMap { FieldPattern(VideoArgument($0).path) }.flatMap(\.factors).uniqued()
    }

    /// Whether it can tell variants apart.
    package var namesVariants: Bool { fields.contains(Self.model) || !factors.isEmpty }

    /// The fields that say what was varied.
    var factors: [String] {
        fields.filter { ![Self.model, Self.sample, Self.seed, Self.category].contains($0) }
    }

    /// The pattern as a shell wildcard, with `*` for each field.
    var glob: String { text.replacing(Self.fieldSyntax, with: "*") }

    /// Whether the pattern leaves out the ending of its files.
    var endsInField: Bool {
        if case .field? = tokens.last { true } else { false }
    }

    /// The path with the values of its fields.
    func filled(with values: [String: String]) -> String {
        text.replacing(Self.fieldSyntax) { values[String($0.1)] ?? String($0.0) }
    }

    /// The path of a reading, in which some fields stay fields.
    func path(of reading: Reading, keeping kept: (String) -> Bool) -> String {
        var wildcards = reading.wildcards[...]
        return tokens.reduce(into: root + "/") { path, token in
            switch token {
            case .literal(let bytes): path += String(decoding: bytes, as: UTF8.self)
            case .field(let name): path += kept(name) ? "{\(name)}" : reading.values[name] ?? ""
            case .wildcard: path += wildcards.popFirst() ?? ""
            case .folders: if let names = wildcards.popFirst(), !names.isEmpty { path += names + "/" }
            }
        }
    }

    /// The files and folders that have these values, and any text for the wildcards.
    func existingPaths(with values: [String: String]) -> [String] {
        let path = filled(with: values)
        guard PathKind(at: path) == nil else { return [path] }
        guard PathPattern.hasWildcards(text) else { return [] }
        return (try? PathPattern.paths(filled(with: values.mapValues(PathPattern.escaped)))) ?? []
    }

    /// The length of its fixed text. Of two patterns that fit a file, the one with more is the more specific. `**/` makes it
    /// less specific than the same pattern without it.
    var fixedLength: Int {
        tokens.reduce(root.standardizedPath.utf8.count) { length, token in
            switch token {
            case .literal(let bytes): length + bytes.count
            case .folders: length - 1
            case .field, .wildcard: length
            }
        }
    }

    /// - Throws: `TestSetError.definition` if nothing separates two fields. `{model}{seed}` is fine: the seed takes the last
    ///   digits.
    func requireSeparators() throws {
        let isAmbiguous = zip(tokens, tokens.dropFirst()).contains { first, second in
            !first.isSeparator && !second.isSeparator && second != .field(Self.seed)
        }
        guard isAmbiguous else { return }
        throw TestSetError.definition(
            file: text,
            reason: "two fields or wildcards follow each other; write the text that separates them")
    }

    /// All ways in which a path below the root fits, those with the shortest first fields first.
    func readings(of path: String) -> [Reading] {
        var found: [Reading] = []
        match(Array(path.utf8)[...], tokens[...], Reading(), &found)
        return found
    }

    /// A limit on the readings of one path. Each further one adds little, and their number can grow fast.
    private static let mostReadings = 64

    private func match(
        _ path: ArraySlice<UInt8>, _ tokens: ArraySlice<Token>, _ reading: Reading, _ found: inout [Reading]
    ) {
        guard found.count < Self.mostReadings else { return }
        guard let token = tokens.first else {
            if path.isEmpty { found.append(reading) }
            return
        }
        let following = tokens.dropFirst()
        if case .literal(let bytes) = token {
            if path.starts(with: bytes) { match(path.dropFirst(bytes.count), following, reading, &found) }
            return
        }
        if token == .folders {
            for end in [path.startIndex] + path.indices.filter({ path[$0] == Self.slash }).map({ $0 + 1 }) {
                var extended = reading
                extended.wildcards.append(String(decoding: path[..<end].dropLast(), as: UTF8.self))
                match(path[end...], following, extended, &found)
            }
            return
        }

        let longest = longestText(for: token, in: path)
        for end in longest.startIndex...longest.endIndex where mayFollow(following.first, in: path, at: end) {
            let value = String(decoding: path[..<end], as: UTF8.self)
            var extended = reading
            if case .field(let name) = token {
                guard !value.isEmpty, reading.values[name] ?? value == value else { continue }
                extended.values[name] = value
            } else {
                extended.wildcards.append(value)
            }
            match(path[end...], following, extended, &found)
        }
    }

    private func longestText(for token: Token, in path: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        switch token {
        case .wildcard(coversSlashes: true): path
        case .field(Self.seed): path.prefix(while: Self.isDigit)
        default: path.prefix { $0 != Self.slash }
        }
    }

    private func mayFollow(_ token: Token?, in path: ArraySlice<UInt8>, at position: Int) -> Bool {
        switch token {
        case .literal(let bytes)?: path[position...].first == bytes.first
        case .field(Self.seed)?: path[..<position].last.map(Self.isDigit) != true
        default: position == path.endIndex
        }
    }

    private static func isDigit(_ byte: UInt8) -> Bool { UInt8(ascii: "0")...UInt8(ascii: "9") ~= byte }
}
