import Analysis
import Planning
import StoredWork

/// The origin of a number in a report: its videos, what generated and measured them, and the version of the code.
public struct CellExplanation: Sendable, Codable, Equatable {
    /// A network's weights.
    package struct Weights: Sendable, Codable, Equatable {
        package var network: String
        /// Raised when the network's outputs change; nil for a generator's parts.
        package var version: Int?
        package var provenance: String
        package var name: String
        package var sha256: String
    }

    /// The metric with its weights and reference set.
    package struct Metric: Sendable, Codable, Equatable {
        package var id: String
        package var version: Int
        package var title: String
        package var source: String
        /// Folder of the metric's documentation, with the formula.
        package var card: String?
        package var weights: [Weights]
        /// The reference set of real videos.
        package var reference: String?
        package var referenceHash: String?
    }

    /// The variant that made the videos.
    package struct Generator: Sendable, Codable, Equatable {
        package var variantID: String
        /// `generated`, `imported` or `reference`.
        package var kind: String
        package var id: String
        package var version: Int
        /// SHA-256 over everything that decides the pixels, except sample and seed.
        package var hash: String
        package var settings: [String: String]
        package var weights: [Weights]
        /// Versions of the program that generated the videos; nil for videos of others.
        package var code: String?
        /// The source files of a custom model.
        package var files: [WatchedFile]?

        private enum CodingKeys: String, CodingKey {
            case variantID = "variant", kind, id, version, hash, settings, weights, code, files
        }
    }

    /// The test set: which samples, and how videos are cut and compared.
    package struct TestSetFacts: Sendable, Codable, Equatable {
        package var testSet: String
        package var testSetVersion: String
        package var testSetHash: String
        package var settings: [String]

        private enum CodingKeys: String, CodingKey {
            case testSet = "suite", testSetVersion = "suiteVersion", testSetHash = "suiteHash", settings
        }
    }

    /// The program that computed the number.
    package struct Code: Sendable, Codable, Equatable {
        package var run: Int64
        package var planHash: String
        package var version: String
        package var machine: String
        package var started: String
        package var finished: String?
        package var command: String
        /// The working directory of the command.
        package var directory: String?
    }

    /// A video behind the number.
    public struct Video: Sendable, Codable, Equatable {
        /// Whether the file is still there.
        public enum File: String, Sendable, Codable {
            /// The file is the one that was scored.
            case unchanged
            case changed, missing
            case unchecked
        }

        public var sample: String
        public var category: String
        public var seed: UInt64?
        /// The video's score. It is nil if the metric has no value, and for distribution metrics.
        public var value: Double?
        /// Why there is no value.
        public var reason: String?
        public var path: String?
        public var sha256: String?
        public var file: File
    }

    /// How a recomputed number compares with the stored one.
    public enum Agreement: String, Sendable, Codable {
        case identical
        /// Equal in all printed digits.
        case printed
        case differs
    }

    /// `summary:VARIANT/METRIC`, with numbers and ids as the report has them.
    public var address: String
    /// The unscaled value.
    public var value: Double?
    /// The value as printed in the report.
    public var printed: String
    /// How the value is computed from the videos, in words.
    public var rule: String
    /// The recomputed value: a mean from the values of `videos`, or a set's value from stored features. nil for
    /// single videos, or if it cannot be recomputed.
    public var recomputed: Double?
    /// A description of what the value was recomputed from, or of why it could not be. It is nil for single videos.
    public var recomputation: String?
    /// The result of the comparison; nil without `recomputed`.
    public var agreement: Agreement?
    package var metric: Metric
    package var generator: Generator
    package var testSet: TestSetFacts
    package var code: Code
    public var videos: [Video]
    /// The per-frame values behind the score of a single video; nil for other numbers.
    package var perFrame: [FrameSeries]?
    /// That video's frame rate and events. The events are nil if they were not looked for.
    package var framesPerSecond: Double?
    package var events: [VideoEvent]?

    private enum CodingKeys: String, CodingKey {
        case address, value, printed, rule, recomputed, recomputation, agreement, metric, generator, testSet =
            "suite", code, videos, perFrame, framesPerSecond, events
    }
}

/// One of VBench-I2V's totals, with the dimensions that it is made from.
public struct TotalExplanation: Sendable, Codable, Equatable {
    /// The address of the total, such as `totals:VARIANT/total`.
    public var address: String
    package var variantID: String
    /// The total. It is nil if a dimension was not measured.
    public var value: Double?
    package var terms: [VBenchTotals.Term]

    private enum CodingKeys: String, CodingKey { case address, variantID = "system", value, terms }

    init(_ part: VBenchTotals.Part, of variantID: String, _ report: Report) {
        self.variantID = variantID
        address = "\(CellAddress.TableName.totals.rawValue):\(variantID)/\(part.rawValue)"
        terms = VBenchTotals.terms(of: part, variantID: variantID, report.aggregates)
        let parts = terms.compactMap(\.adds)
        value = parts.count == terms.count ? parts.reduce(0, +) : nil
    }
}

/// A number printed in a paper, with its source.
public struct PublishedCell: Sendable, Codable, Equatable {
    public var table: String
    public var row: String
    public var column: String
    /// The printed number or text; nil for an empty cell.
    public var printed: String?
    /// The correct value, for a known misprint.
    public var meant: Double?
    public var citation: String
    /// Data set, protocol and machine in a few words.
    public var setting: String
    public var notes: [String]

    /// Looks up a cell of a published table.
    ///
    /// - Throws: `RunnerError.unknown` for a table that is not built in.
    package init(
        table id: String, row: String, column: String, results: PublishedResults = .bundled
    ) throws {
        guard let table = results.table(id) else {
            throw RunnerError.unknownName(kind: "published table", id, results.tables.map(\.id))
        }
        self.table = id
        self.row = row
        self.column = column
        let decimals = table.columns.first { $0.id == column }?.decimals ?? 2
        printed =
            table.value(column, of: row).map { NumberFormat.fixed($0, decimals: decimals) }
            ?? table.rows.first { $0.name == row }?.facts?[column]
        meant = table.meant(column, of: row)
        citation = results.citation(of: table)
        setting = table.setting
        notes = table.notes ?? []
    }
}
