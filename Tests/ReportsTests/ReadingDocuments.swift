import Foundation
import Metrics
import Reports

extension Report {
    /// In all metrics and variants.
    var allFindings: [String] {
        for case .details("All findings", let blocks) in document.blocks {
            for case .list(let items) in blocks { return items.map { $0.map(\.plain).joined() } }
        }
        return []
    }

    var findingsText: String { allFindings.joined(separator: " ") }

    /// The first table whose caption begins with some words, folded or not.
    func table(titled start: String) -> Table? {
        let blocks = document.blocks.flatMap { block in
            if case .details(_, let content) = block { content } else { [block] }
        }
        for case .table(let table) in blocks where table.title.first?.plain.hasPrefix(start) == true {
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
