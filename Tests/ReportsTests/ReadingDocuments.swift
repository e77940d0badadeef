import Foundation
import Metrics
import Reports

extension Report {
    var allFindings: [String] { FirstPage(self).findings.map(\.plain) }

    var findingsText: String { allFindings.joined(separator: " ") }

    /// The first table whose caption begins with some words.
    func table(titled start: String) -> Table? {
        for case .table(let table) in namedTables.blocks
        where table.title.first?.plain.hasPrefix(start) == true {
            return table
        }
        return nil
    }
}

extension Table {
    /// The text of every cell, with what follows the number.
    var cellTexts: [[String]] { rows.map { $0.map { $0.spans.map(\.plain).joined() + $0.suffix } } }
}

extension JSONRenderer {
    func read(_ text: String) throws -> Record {
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        var record = try decoder.decode(Record.self, from: Data(text.utf8))
        // Files do not have the metrics' traits.
        record.content.metrics = record.content.metrics.map(\.withRegisteredTraits)
        return record
    }
}
