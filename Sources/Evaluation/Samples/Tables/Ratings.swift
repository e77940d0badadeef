import Files
import Foundation

/// A table of scores that other tools or human raters gave to videos. It has a row for each score, or a column for each metric.
///
/// Columns: the video (a file, or a name that its sample goes by), `metric` and `value`, or one named like every metric;
/// optionally `judge`, the model and `index`. A column of text is no metric.
///
/// For example, the row `fox.mp4,4,3` under the header `video,naturalness,motion` gives two ratings. So do the rows
/// `fox.mp4,naturalness,4` and `fox.mp4,motion,3` under `video,metric,value`.
package struct Ratings: Sendable {
    struct Rating: Sendable {
        var line: Int
        /// The header of the column that holds the value.
        var column: String
        var video: String
        var model: String?
        var index: Int?
        var metric: String
        var judge: String?
        /// The score, or nil for an empty cell.
        var value: Double?
    }

    package let file: String
    private(set) var all: [Rating] = []

    private static let metric = ["metric", "dimension", "question"]
    private static let value = ["value", "score", "rating"]
    private static let judge = ["judge", "rater", "annotator", "tool"]
    private static let index = ["index", "seed"]
    private static let video = ManifestColumns.video + ["sample", "name", "id"]
    /// The placeholders that spreadsheets and statistics programs write for a missing value.
    private static let absent = ["", "na", "n/a", "nan", "null", "none", "-", "–"]

    /// - Parameter options: the roles that the user states for columns.
    /// - Parameter settings: the factors of the videos' patterns. A column of such a name is no metric.
    /// - Throws: `TestSetError` with the line and the column.
    package init(file: String, options: InputOptions = InputOptions(), settings: [String] = []) throws {
        self.file = file
        let records = try Self.records(in: file, options)
        let columns = Self.columnsWithNumbers(in: records, besides: settings)
        let cells = try records.flatMap { record in
            try Self.cells(in: record, of: columns).map { (record, $0) }
        }
        let numbers = WrittenNumbers(cells.compactMap(\.1.text))
        var metrics = Spellings()
        var judges = Spellings()

        all = try cells.map { record, cell in
            var rating = Rating(
                line: record.line, column: cell.column, video: try record.require(Self.video).text,
                metric: metrics.first(of: cell.metric))
            guard let text = cell.text else { return rating }
            rating.value = numbers.value(of: text)
            guard rating.value != nil else {
                throw wrong(rating, expected: "a number such as 4.5", found: text)
            }
            rating.model = try record.text(ManifestColumns.model)?.text
            rating.judge = try record.text(Self.judge).map { judges.first(of: $0.text) }
            rating.index = try record.text(Self.index).map { index in
                guard let number = Double(index.text).flatMap(Int.init(exactly:)), number >= 0 else {
                    throw TestSetError.badField(
                        file: file, line: record.line, column: index.name, expected: "a whole number",
                        found: index.text)
                }
                return number
            }
            return rating
        }
    }

    /// The names of the metrics that have values, as the table spells them.
    package var metrics: [String] { all.filter { $0.value != nil }.map(\.metric).uniqued() }

    package func judges(of metric: String) -> [String] {
        Set(all.filter { $0.metric == metric }.compactMap(\.judge)).sorted()
    }

    func wrong(_ rating: Rating, expected: String, found: String) -> TestSetError {
        .badField(file: file, line: rating.line, column: rating.column, expected: expected, found: found)
    }

    /// Reads the rows, and renames their columns to the usual headers of their roles.
    private static func records(in file: String, _ stated: InputOptions) throws -> [ManifestRecord] {
        let document = try ManifestDocument(file: file)
        let records = try VBenchResults.records(in: document.root) ?? document.records()
        let table = ColumnTable(records, header: document.header, file: file)
        // The other roles are those of a test set's table, which the same command may read.
        var options = InputOptions()
        options.columns[.video] = stated.columns[.video] ?? stated.columns[.key]
        for role in [ColumnRole.model, .seed] { options.columns[role] = stated.columns[role] }

        var roles = try ManifestRoles(table, options: options)
        if !table.columns.contains(where: { video.contains($0.name) }) { try roles.findFiles() }
        return roles.renamed(records)
    }

    /// The headers of the columns that may be metrics. A few cells of text in one of them are mistakes.
    private static func columnsWithNumbers(in records: [ManifestRecord], besides settings: [String])
        -> [String]
    {
        let others = Set(
            video + judge + ManifestColumns.model + index + settings.map(ManifestColumns.normalized))
        let fields = records.flatMap(\.fields).filter { !$0.name.isEmpty && !others.contains($0.column) }
        return fields.grouped(by: \.column).compactMap { cells in
            let texts = cells.compactMap { cell -> String? in
                switch cell.value {
                case .text(let text), .literal(let text): absent.contains(text.lowercased()) ? nil : text
                case .null, .list, .record: nil
                }
            }
            let numbers = texts.count { $0.contains(where: \.isNumber) && $0.count(where: \.isLetter) < 2 }
            // Pandas calls the numbers of its rows `Unnamed: 0`.
            let isCounter = cells[0].column.hasPrefix("unnamed:")
            return numbers > 0 && 2 * numbers >= texts.count && !isCounter ? cells[0].name : nil
        }
    }

    private struct Cell {
        var metric: String
        var column: String
        var text: String?
    }

    /// Returns a row's scores: one if a column names the metric, and otherwise one for each of `columns`.
    private static func cells(in record: ManifestRecord, of columns: [String]) throws -> [Cell] {
        func has(_ names: [String]) -> Bool { record.fields.contains { names.contains($0.column) } }
        func cell(_ names: [String], _ metric: String) throws -> Cell {
            let found = try record.text(names)
            let text = found.flatMap { absent.contains($0.text.lowercased()) ? nil : $0.text }
            return Cell(metric: metric, column: found?.name ?? names[0], text: text)
        }
        _ = try record.require(video)
        if has(metric) {
            guard has(value) else { throw record.lacks(value) }
            return [try cell(value, try record.require(metric).text)]
        }
        guard !columns.isEmpty else {
            throw record.lacks("a column with numbers, or the columns metric and value")
        }
        return try columns.filter { has([ManifestColumns.normalized($0)]) }.map {
            try cell([ManifestColumns.normalized($0)], $0)
        }
    }
}

/// Unifies the spellings of a hand-typed name. The first one wins: after `Naturalness`, `naturalness ` becomes `Naturalness`.
private struct Spellings {
    private var first: [String: String] = [:]

    mutating func first(of name: String) -> String {
        let words = name.precomposedStringWithCompatibilityMapping.lowercased().split {
            $0.isWhitespace || $0 == "_"
        }
        let key = words.joined(separator: " ")
        if first[key] == nil { first[key] = name }
        return first[key] ?? name
    }
}

/// Parses numbers as people and spreadsheets write them: `4.5`, or `4,5` where decimals have commas.
private struct WrittenNumbers {
    private let hasDecimalCommas: Bool

    /// - Parameter texts: all numbers of the table. One like `4,5` shows that the comma in `1,234` is a decimal mark.
    init(_ texts: some Sequence<String>) {
        hasDecimalCommas = texts.contains { text in
            guard let (whole, digits) = Self.parts(Self.plain(text), at: ",") else { return false }
            return digits.count != 3 || whole == "0"
        }
    }

    /// Returns nil for a text that is not a number, or that is ambiguous, such as `1,234`.
    func value(of text: String) -> Double? {
        let text = Self.plain(text)
        if let (whole, digits) = Self.parts(text, at: ",") {
            return hasDecimalCommas ? Double("\(whole).\(digits)") : nil
        }
        // Where decimals have commas, a point may stand between thousands.
        if hasDecimalCommas, let (whole, digits) = Self.parts(text, at: "."), digits.count == 3, whole != "0"
        {
            return nil
        }
        guard text.wholeMatch(of: #/[-+]?([0-9]+\.?[0-9]*|\.[0-9]+)([eE][-+]?[0-9]+)?/#) != nil else {
            return nil
        }
        return Double(text).flatMap { $0.isFinite ? $0 : nil }
    }

    /// Converts full-width digits and the Unicode minus sign to ASCII.
    private static func plain(_ text: String) -> String {
        text.precomposedStringWithCompatibilityMapping.replacing("−", with: "-")
    }

    /// Splits `1,234` into `1` and `234`. Returns nil unless there is exactly one mark between digits.
    private static func parts(_ text: String, at mark: Character) -> (whole: String, digits: String)? {
        let parts = text.split(separator: mark, omittingEmptySubsequences: false).map(String.init)
        guard parts.count == 2, parts[1].wholeMatch(of: #/[0-9]+/#) != nil,
            parts[0].wholeMatch(of: #/[-+]?[0-9]+/#) != nil
        else { return nil }
        return (parts[0], parts[1])
    }
}
