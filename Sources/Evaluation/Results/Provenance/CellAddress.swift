import Analysis
import Metrics
import Planning
import StoredWork

/// The address of a number in a report: its table, row and column.
///
/// For example, `summary:my_model/fvd` is the FVD of the variant `my_model`. Names may contain slashes, so a cell is not split at
/// them. Instead, it is read from the left, by taking the longest known name at each step.
public struct CellAddress: Sendable, Hashable {
    /// Tables with addressable numbers. Any other name is the id of a published table.
    package enum TableName: String, Sendable, CaseIterable {
        /// Its cells are addressed as `VARIANT/METRIC`.
        case summary
        /// Its cells are addressed as `VARIANT/METRIC/CATEGORY`.
        case categories
        /// Its cells are addressed as `VARIANT/METRIC/SAMPLE`, followed by `/SEED` if the sample has several videos.
        case videos
        /// Its cells are addressed as `VARIANT/PART`, where the part is VBench-I2V's `i2v`, `quality` or `total`.
        case totals
    }

    /// The number that an address refers to.
    package enum Meaning: Sendable, Hashable {
        /// A mean over videos, or the value of a set.
        case mean(variantID: String, metric: String, category: String?)
        case video(variantID: String, metric: String, sample: String, seed: UInt64?)
        case total(variantID: String, part: VBenchTotals.Part)
        case published(table: String, row: String, column: String)
    }

    public var table: String
    public var cell: String

    /// Parses `TABLE:CELL`, where the cell may contain colons. Returns nil if either part is missing.
    public init?(_ text: String) {
        let parts = text.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
        guard parts.count == 2, !parts[0].isEmpty, !parts[1].isEmpty else { return nil }
        table = String(parts[0])
        cell = String(parts[1])
    }

    /// Returns an address for each metric if this one names a group such as `vbench`, and otherwise only this address.
    ///
    /// - Throws: `RunnerError.unknown` for a variant that the report does not have.
    func cells(in content: ReportContent) throws -> [CellAddress] {
        guard let known = TableName(rawValue: table), known != .totals else { return [self] }
        let (_, remainder) = try Self.leadingName(of: cell, kind: "model", content.variantNames)
        let name = String(remainder.prefix { $0 != "/" })
        guard name == "all" || MetricRegistry.groups.contains(where: { $0.key == name }) else {
            return [self]
        }
        let ids = MetricRegistry.ids(named: name).filter { id in content.metrics.contains { $0.id == id } }
        let cells = ids.map { id in
            CellAddress(
                table: table, cell: cell.dropLast(remainder.count) + id + remainder.dropFirst(name.count))
        }
        return cells.isEmpty ? [self] : cells
    }

    private init(table: String, cell: String) {
        self.table = table
        self.cell = cell
    }

    /// Finds the number in a report. Variant titles may contain slashes, and a variant can also be given by its number.
    ///
    /// Throws: `RunnerError.unknown` for a table, row, metric, category or sample that the report does not have.
    package func meaning(in content: ReportContent) throws -> Meaning {
        let tables = TableName.allCases.map(\.rawValue)
        guard let name = TableName(rawValue: table) else {
            guard let published = PublishedResults.bundled.table(table) else {
                throw RunnerError.unknownName(
                    kind: "table", table, tables + PublishedResults.bundled.tables.map(\.id))
            }
            return try Self.published(published, cell)
        }
        let (variantID, afterRow) = try Self.leadingName(of: cell, kind: "model", content.variantNames)
        if name == .totals {
            guard let part = VBenchTotals.Part(rawValue: afterRow) else {
                throw RunnerError.unknownName(
                    kind: "total", afterRow, VBenchTotals.Part.allCases.map(\.rawValue))
            }
            return .total(variantID: variantID, part: part)
        }
        let (metric, remainder) = try Self.leadingName(of: afterRow, kind: "metric", Self.metrics(content))
        switch name {
        case .categories:
            let known = content.testSet.categories.map { ($0.name, $0.name) }
            let (category, _) = try Self.leadingName(of: remainder, kind: "category", known)
            return .mean(variantID: variantID, metric: metric, category: category)
        case .videos: return try Self.video(variantID, metric, remainder, content)
        default:
            guard remainder.isEmpty else {
                throw RunnerError.option(
                    "cell", expected: "SYSTEM/METRIC", found: cell,
                    advice: "Categories and single videos are in the tables “categories” and “videos”.")
            }
            return .mean(variantID: variantID, metric: metric, category: nil)
        }
    }

    /// Returns pairs of a name and the id of the metric that it stands for. The names are the ids and the short names of
    /// `--metrics`.
    ///
    /// A name of several metrics means the first one. For example, `fvd` means the FVD of TATS.
    private static func metrics(_ content: ReportContent) -> [(String, String)] {
        let ids = content.metrics.map(\.id)
        let shortNames = Set(ids.flatMap { id in ["@", "_"].map { end in String(id.prefix { $0 != end }) } })
            .subtracting(ids).sorted()
        return ids.map { ($0, $0) }
            + shortNames.compactMap { name in
                (MetricRegistry.ids(named: name) + ["\(name)@external"]).first(where: ids.contains)
                    .map { (name, $0) }
            }
    }

    /// Finds the longest known name that the text begins with. Returns its id, and the text that follows the next slash.
    private static func leadingName(of text: String, kind: String, _ known: [(name: String, id: String)])
        throws
        -> (id: String, remainder: String)
    {
        let matches = known.filter { text == $0.name || text.hasPrefix($0.name + "/") }
        guard let best = matches.max(by: { $0.name.utf8.count < $1.name.utf8.count }) else {
            throw RunnerError.unknownName(
                kind: kind, String(text.prefix { $0 != "/" }), known.map(\.name).uniqued())
        }
        return (best.id, String(text.dropFirst(best.name.count).dropFirst()))
    }

    private static func published(_ table: PublishedTable, _ cell: String) throws -> Meaning {
        let (row, remainder) = try leadingName(
            of: cell, kind: "row of \(table.id)", table.rows.map { ($0.name, $0.name) })
        let columns = table.columns.flatMap { [($0.id, $0.id), ($0.title, $0.id)] }
        let (column, _) = try leadingName(of: remainder, kind: "column of \(table.id)", columns)
        return .published(table: table.id, row: row, column: column)
    }

    private static func video(
        _ variantID: String, _ metric: String, _ remainder: String, _ content: ReportContent
    )
        throws -> Meaning
    {
        let videos = content.scores.filter { $0.video.variantID == variantID && $0.metric == metric }.map(
            \.video)
        let (sample, seedText) = try leadingName(
            of: remainder, kind: "sample", videos.map { ($0.sample, $0.sample) })
        let seeds = videos.filter { $0.sample == sample }.map(\.seed)
        let names = seeds.compactMap { $0.map(String.init) }
        if seedText.isEmpty, seeds.count != 1 {
            throw RunnerError.option(
                "cell", expected: "…/SAMPLE/SEED, as the sample has several videos", found: remainder,
                advice: "Its seeds: \(names.joined(separator: ", ")).")
        }
        // A video without a seed is number 0 of its sample, as in the database.
        if names.isEmpty, seedText == "0" {
            return .video(variantID: variantID, metric: metric, sample: sample, seed: nil)
        }
        guard seedText.isEmpty || !names.isEmpty else {
            throw RunnerError.option(
                "cell", expected: "…/\(sample) without a seed", found: remainder,
                advice: "The sample has one video, which has no seed.")
        }
        guard seedText.isEmpty || names.contains(seedText) else {
            throw RunnerError.unknownName(kind: "seed of \(sample)", seedText, names)
        }
        return .video(
            variantID: variantID, metric: metric, sample: sample,
            seed: seedText.isEmpty ? seeds[0] : UInt64(seedText))
    }
}
