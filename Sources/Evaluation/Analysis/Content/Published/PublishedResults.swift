import Files
import Foundation

/// The result tables of papers about the included models and metrics.
public struct PublishedResults: Sendable, Codable, Equatable {
    /// A paper.
    package struct Source: Sendable, Codable, Equatable {
        package var id: String
        package var title: String
        /// Where to find it, such as an arXiv number.
        package var reference: String
    }

    package var sources: [Source]
    package var tables: [PublishedTable]

    /// Ids of tables that reports refer to.
    package enum TableID {
        /// Quality and cost without FrameInit, temporal and spatial conditioning in turn.
        package static let ablation = "consisti2v_ablation"
        /// Quality on UCF-101 and MSR-VTT, and what people preferred.
        package static let study = "consisti2v_ucf101_msrvtt"
        package static let textToVideo = "consisti2v_text_to_video"
        /// VBench-I2V's leaderboard, and the test set behind it.
        package static let vbenchI2V = "vbench_i2v_leaderboard"
        package static let vbenchTestSet = "vbench-i2v"
    }

    /// The tables included in the program, from `published-results.json`.
    package static let bundled: PublishedResults = {
        let text = Data(Bundle.module.text("published-results.json").utf8)
        do {
            return try JSONDecoder().decode(PublishedResults.self, from: text)
        } catch {
            preconditionFailure("published-results.json is part of the program: \(error)")
        }
    }()

    package func table(_ id: String) -> PublishedTable? { tables.first { $0.id == id } }

    /// Only these tables, with their sources; nil if there are none.
    package func selecting(_ ids: [String]) -> PublishedResults? {
        let chosen = tables.filter { ids.contains($0.id) }
        let named = Set(chosen.flatMap { table in [table.source] + table.rows.compactMap(\.source) })
        return chosen.isEmpty
            ? nil : PublishedResults(sources: sources.filter { named.contains($0.id) }, tables: chosen)
    }

    /// Ids of the tables that are relevant for a run, by metric and test set.
    package func relevant(toTestSet testSet: String, metrics: Set<String>) -> [String] {
        tables.filter { table in
            if let metric = table.metric { return table.testSet == testSet && metrics.contains(metric) }
            return table.columns.contains { column in
                column.metric.map(metrics.contains) == true && (column.testSet ?? testSet) == testSet
            }
        }.map(\.id)
    }

    /// `ConsistI2V: Enhancing … (arXiv 2402.04324), table 3`.
    package func citation(of table: PublishedTable) -> String {
        guard let source = sources.first(where: { $0.id == table.source }) else { return table.source }
        return "\(source.title) (\(source.reference)), table \(table.number)"
    }
}

/// A table as printed in a paper. Its numbers are shown beside ours but never ranked with them, because videos,
/// weights and machines differ.
package struct PublishedTable: Sendable, Codable, Equatable {
    /// How numbers are rounded.
    package enum Rounding: String, Sendable, Codable { case rounded, truncated }

    /// A cost of generation that a table can list.
    package enum Cost: String, Sendable, Codable {
        /// Seconds per video.
        case seconds
        /// Peak memory in MB (2²⁰ bytes).
        case memory
        /// Trillions of operations per U-Net forward pass, as counted by the paper's profiler.
        case tflop
    }

    /// A cell that is known to be wrong.
    package struct Misprint: Sendable, Codable, Equatable {
        package var row: String
        package var column: String
        /// The correct value, according to the rest of the table.
        package var meant: Double
    }

    /// One column of the table.
    package struct Column: Sendable, Codable, Equatable {
        package var id: String
        package var title: String
        /// Our equivalent metric; nil if we do not measure it.
        package var metric: String?
        /// Factor from our stored values to the paper's unit; 1 if omitted.
        package var scale: Double?
        package var direction: Direction?
        /// Number of printed decimals; nil for text columns.
        package var decimals: Int?
        /// Id of the test set behind the column, if columns differ in it.
        package var testSet: String?
        package var cost: Cost?
        package var total: String?
        /// The rounding of this column, or nil for normal rounding.
        package var rounding: Rounding?

        private enum CodingKeys: String, CodingKey {
            case id, title, metric, scale, direction, decimals, testSet = "suite", cost, total, rounding
        }
    }

    /// One model or variant.
    package struct Row: Sendable, Codable, Equatable {
        package var name: String
        /// Values by column id; empty cells are omitted.
        package var values: [String: Double]
        /// Text by column id.
        package var facts: [String: String]?
        /// The enabled components, if the table is an ablation.
        package var toggles: Ablation?
        /// Id of the source, if it differs from the table's.
        package var source: String?
        package var note: String?
    }

    package var id: String
    /// Id of the source.
    package var source: String
    /// Number of the table in the source.
    package var number: String
    package var title: String
    /// Data set, protocol and machine, in a few words.
    package var setting: String
    /// Id of the test set behind its numbers, if we have it.
    package var testSet: String?
    /// The metric of all cells, if rows are categories and columns are models.
    package var metric: String?
    /// Rounding of all cells; omitted for normal rounding.
    package var rounding: Rounding?
    /// Factor from our stored values to the printed ones, if `metric` is set.
    package var scale: Double?
    package var columns: [Column]
    package var rows: [Row]
    package var misprints: [Misprint]?
    package var notes: [String]?

    private enum CodingKeys: String, CodingKey {
        case id, source, number, title, setting, testSet = "suite", metric, rounding, scale, columns, rows,
            misprints, notes
    }

    /// Ids of all our test sets behind its numbers.
    package var testSets: Set<String> { Set(columns.compactMap(\.testSet) + [testSet].compactMap { $0 }) }

    /// The name of the table in `--table`.
    package var fileName: String {
        FileSlug.text("\(source == "consisti2v" ? "paper" : source)-table-\(number)")
    }

    package var isAblation: Bool { rows.contains { $0.toggles != nil } }

    /// The name of the row over all categories.
    package static let allCategories = "All"

    /// The correct content of a misprinted cell, if known.
    package func meant(_ column: String, of row: String) -> Double? {
        misprints?.first { $0.row == row && $0.column == column }?.meant
    }

    package func value(_ column: String, of row: String) -> Double? {
        rows.first { $0.name == row }?.values[column]
    }
}
