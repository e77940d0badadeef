import Analysis

/// The size, length, rate, compression and bars of each model's videos, as the metrics read them.
struct FormatTable {
    /// The variants that have the same formats.
    private struct Row {
        var names: [String]
        var cells: [String]
    }

    private let testSet: PageTestSet
    private let rows: [Row]

    private static let columns: KeyValuePairs<ConditionDifference.Kind, String> = [
        .size: "Size", .length: "Frames", .rate: "fps", .compression: "Compression",
    ]

    /// Returns nil if all competing variants have the same formats.
    init?(_ testSet: PageTestSet) {
        self.testSet = testSet
        let all = testSet.competitorIDs.compactMap { id in
            testSet.content.storedVideos[id].map {
                Row(names: [testSet.name(of: id)], cells: Self.cells(of: $0))
            }
        }
        let rows = all.grouped(by: \.cells).map { Row(names: $0.flatMap(\.names), cells: $0[0].cells) }
        self.rows = rows
        // A value that is unknown for one model, such as the rate of an array, is no difference.
        let differs = (0...Self.columns.count).contains { column in
            Set(rows.map(\.cells[column])).subtracting([NumberFormat.missing]).count > 1
        }
        guard differs else { return nil }
    }

    private static func cells(of videos: [ReportContent.StoredVideo]) -> [String] {
        let formats = columns.map { kind, _ in
            let values = videos.compactMap { $0.format.values[kind] }.grouped(by: \.self)
            let commonestFirst = values.sorted { ($0.count, $1[0]) > ($1.count, $0[0]) }.map(\.[0])
            guard let usual = commonestFirst.first else { return NumberFormat.missing }
            return values.count > 2 ? "\(usual) and \(values.count - 1) others" : Phrase.list(commonestFirst)
        }
        let barred = videos.count { $0.percentOfOwnBars > 0 }
        return formats + [barred == 0 ? "none" : "in \(CountText.text(barred, "video"))"]
    }

    var table: Table {
        Table(
            "formats", "Formats of the videos\(testSet.name.map { " in \($0)" } ?? ""), as scored.", "",
            [testSet.context.variantColumn] + Table.numbers(Self.columns.map(\.value) + ["Bars"]),
            rows.map { row in
                ([Phrase.list(row.names, atMost: 3, of: testSet.context.rowNoun)] + row.cells).map {
                    Table.Cell($0)
                }
            })
    }
}
