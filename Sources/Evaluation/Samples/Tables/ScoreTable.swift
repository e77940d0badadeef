import Files
import Foundation

/// Numbers that other tools or people gave to the videos of a suite: a table with a row for each, or with a column for each
/// metric.
///
/// Columns: `video` (a file, or a name that the sample goes by), `metric` and `value`, or one named like every metric;
/// optionally `judge`, `system` (else the folder of the video, else the table's name) and `index`. Videos are matched to
/// samples as in `VideoMatch`.
package struct ScoreTable: Sendable {
    package struct Entry: Sendable, Hashable {
        package var system: String
        package var sample: String
        /// Number of the video among those of its sample, starting at 0.
        package var index: Int
        package var metric: String
        /// Who or what gave the value; nil if the table does not say.
        package var judge: String?
        package var value: Double
        /// The video, if it is on this machine.
        package var file: String?
    }

    package private(set) var entries: [Entry] = []
    /// Rows whose video belongs to no sample, each once, and those without a value.
    package private(set) var strays: [VideoMatch.Stray] = []

    /// A value as it is written, nil where there is none.
    private struct Rating {
        var record: ManifestRecord
        var video: String
        var metric: String
        var column: String
        var text: String?
    }

    private static let video = ManifestColumns.video + ["sample", "name", "id"]
    private static let metric = ["metric", "dimension", "question"]
    private static let value = ["value", "score", "rating"]
    private static let judge = ["judge", "rater", "annotator", "tool"]
    private static let index = ["index", "seed"]
    /// How spreadsheets and statistics programs write that there is no value.
    private static let absent = ["", "na", "n/a", "nan", "null", "none", "-", "–"]

    package init(file: String, samples: [Sample]) throws {
        let document = try ManifestDocument(file: file)
        var ratings = try (VBenchResults.records(in: document.root) ?? document.records()).flatMap(
            Self.ratings)
        // People who type names differ in capitals.
        if Set(samples.map { $0.id.lowercased() }).count == samples.count {
            let spellings = Dictionary(ratings.map { ($0.video.lowercased(), $0.video) }) { first, _ in first
            }
            for index in ratings.indices where PathKind(at: file.resolving(ratings[index].video)) == nil {
                ratings[index].video = spellings[ratings[index].video.lowercased()] ?? ratings[index].video
            }
        }
        let numbers = WrittenNumbers(ratings.compactMap(\.text))
        // The videos of one folder are one system's.
        let matches = Set(ratings.map(\.video)).sorted().grouped(by: \.parentFolder).map {
            VideoMatch(names: $0, in: file, of: samples)
        }
        let rows = Dictionary(uniqueKeysWithValues: matches.flatMap(\.matched).map { ($0.video, $0) })
        var unmatched = Dictionary(grouping: matches.flatMap(\.strays), by: \.file)
        var (metrics, judges) = (Spellings(), Spellings())
        var lines: [Entry: Int] = [:]
        for rating in ratings {
            let record = rating.record
            guard let text = rating.text else {
                strays.append(.init(file: rating.video, reason: "no value for “\(rating.metric)”"))
                continue
            }
            func wrong(_ column: String, _ expected: String, _ found: String) -> SuiteError {
                .badField(file: file, line: record.line, column: column, expected: expected, found: found)
            }
            guard let value = numbers.value(of: text) else {
                throw wrong(rating.column, "a number such as 4.5", text)
            }
            guard let row = rows[rating.video] else {
                strays += unmatched.removeValue(forKey: rating.video) ?? []
                continue
            }
            let index = try record.text(Self.index).map { index in
                guard let number = Double(index.text).flatMap(Int.init(exactly:)), number >= 0 else {
                    throw wrong(index.name, "a whole number", index.text)
                }
                return number
            }
            let folder = rating.video.parentFolder.fileName
            let path = file.resolving(rating.video)
            var entry = Entry(
                system: try record.text(ManifestColumns.system)?.text
                    ?? (folder.isEmpty ? file.fileName.withoutEnding : folder),
                sample: row.sample.id, index: index ?? row.seed,
                metric: metrics.first(of: rating.metric),
                judge: try record.text(Self.judge).map { judges.first(of: $0.text) }, value: 0)
            if let other = lines.updateValue(record.line, forKey: entry) {
                throw wrong(
                    rating.column, "one value for each video, metric and judge",
                    "another one on line \(other); name the judges in a column “judge”")
            }
            (entry.value, entry.file) = (value, PathKind(at: path) == nil ? nil : path)
            entries.append(entry)
        }
        guard !entries.isEmpty else {
            throw SuiteError.nothingMatches(file: file, what: "video", names: samples.prefix(3).map(\.id))
        }
    }

    /// The ratings of a row: one where a column names the metric, else one in every column that says nothing else.
    private static func ratings(in record: ManifestRecord) throws -> [Rating] {
        func has(_ names: [String]) -> Bool {
            record.fields.contains { names.contains($0.column) }
        }
        let video = try record.require(Self.video).text
        func rating(_ names: [String], _ metric: String) throws -> Rating {
            let found = try record.text(names)
            return Rating(
                record: record, video: video, metric: metric, column: found?.name ?? names[0],
                text: found.flatMap { absent.contains($0.text.lowercased()) ? nil : $0.text })
        }
        if has(metric) {
            guard has(value) else { throw record.lacks(value) }
            return [try rating(value, try record.require(metric).text)]
        }
        let others = Set(Self.video + judge + ManifestColumns.system + index)
        let columns = record.fields.filter {
            !$0.name.isEmpty && !others.contains($0.column)
        }
        guard !columns.isEmpty else { throw record.lacks(metric) }
        return try columns.map { try rating([$0.column], $0.name) }
    }
}

/// Names that people type again and again, each in the spelling that came first: `Naturalness` for `naturalness `.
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

/// Numbers of one column as people and spreadsheets write them: `4.5`, or `4,5` where decimals have commas.
private struct WrittenNumbers {
    private let hasDecimalCommas: Bool

    /// - Parameter texts: all numbers of the column. One like `4,5` tells what `1,234` is.
    init(_ texts: some Sequence<String>) {
        hasDecimalCommas = texts.contains { text in
            guard let (whole, digits) = Self.parts(Self.plain(text), at: ",") else { return false }
            return digits.count != 3 || whole == "0"
        }
    }

    /// nil for a text that is no number, and for one that may be either of two, such as `1,234`.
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

    /// Digits and signs as on a Western keyboard.
    private static func plain(_ text: String) -> String {
        text.precomposedStringWithCompatibilityMapping.replacing("−", with: "-")
    }

    /// `1,234` as `1` and `234`; nil without exactly one mark between digits.
    private static func parts(_ text: String, at mark: Character) -> (whole: String, digits: String)? {
        let parts = text.split(separator: mark, omittingEmptySubsequences: false).map(String.init)
        guard parts.count == 2, parts[1].wholeMatch(of: #/[0-9]+/#) != nil,
            parts[0].wholeMatch(of: #/[-+]?[0-9]+/#) != nil
        else { return nil }
        return (parts[0], parts[1])
    }
}
