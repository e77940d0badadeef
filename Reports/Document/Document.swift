import Analysis

/// A report as a list of blocks, independent of the output format.
package struct Document: Sendable, Equatable {
    package var blocks: [Block]
    /// The data and weights behind the numbers. Tables repeat it when they are printed on their own.
    var source: [Span] = []

    package init(_ blocks: [Block] = []) { self.blocks = blocks }

    /// The text of its first heading.
    package var title: String {
        for case .heading(_, let text) in blocks { return text }
        return ""
    }

    /// All blocks in their order, with headings in place of folded sections.
    var unfolded: [Block] {
        blocks.flatMap { block in
            if case .details(let title, let content) = block {
                [.heading(2, title)] + Document(content).unfolded
            } else {
                [block]
            }
        }
    }

    /// All tables in their order, including those in folded sections.
    var tables: [Table] {
        unfolded.compactMap { if case .table(let table) = $0 { table } else { nil } }
    }

    /// The tables of one name, with everything needed to read them outside the report.
    package struct NamedTables {
        package var name: String
        package var document: Document
    }

    /// The tables grouped by name, in the order in which the names first appear.
    package var tablesByName: [NamedTables] {
        let sourceBlocks: [Block] = source.isEmpty ? [] : [.paragraph(source)]
        return tables.grouped(by: \.name).map { tables in
            // Tables with the same scope share the caveats of the first.
            let noted = tables.indices.map { index in
                index > 0 && tables[index].scope == tables[0].scope ? tables[index] : tables[index].standalone
            }
            var document = Document(noted.map(Block.table) + sourceBlocks)
            document.source = source
            return NamedTables(name: tables[0].name, document: document)
        }
    }

    /// The document with a notice below its title and below each single table, unless its results are current.
    package func marked(_ status: TestSetStatus?) -> Document {
        guard let status, let caution = status.caution else { return self }
        let notice: [Span] = [.strong(status.label.withCapital + ":"), .text(" \(caution).")]
        var document = self
        document.blocks.insert(.notice(notice), at: min(1, blocks.count))
        document.source = notice + [" "] + source
        return document
    }

    /// Removes the sentence about weights from all captions, for a document that has it once.
    mutating func removeWeightsNotes() { changeTables { $0.weightsNote = "" } }

    mutating func changeTables(_ change: (inout Table) -> Void) {
        func changed(_ block: Block) -> Block {
            switch block {
            case .table(var table):
                change(&table)
                return .table(table)
            case .details(let title, let blocks): return .details(title, blocks.map(changed))
            default: return block
            }
        }
        blocks = blocks.map(changed)
    }
}

/// A paragraph-sized piece of a document.
package enum Block: Sendable, Equatable {
    /// Level 1 is the title.
    case heading(Int, String)
    case paragraph([Span])
    case notice([Span])
    case list([[Span]])
    case table(Table)
    /// An image file; `path` is relative to the document.
    case figure(path: String, alternative: String, caption: [Span])
    case literal(String)
    /// A section that is folded away on web pages.
    indirect case details(String, [Block])
}

/// Turns a document into one output format.
package protocol DocumentRenderer {
    /// The name of the file in a report's folder, such as `report.md`.
    var fileName: String { get }
    func render(_ document: Document) -> String
}

/// Inline text. Renderers escape it for their format.
package enum Span: Sendable, Equatable, ExpressibleByStringLiteral {
    case text(String)
    case code(String)
    case strong(String)
    /// A link to a web address, or to a path relative to the document.
    case reference(String, to: String)
    /// A link like `reference`, in bold.
    case link(String, to: String)

    package init(stringLiteral value: String) { self = .text(value) }

    package var plain: String {
        switch self {
        case .text(let text), .code(let text), .strong(let text), .link(let text, _), .reference(let text, _):
            text
        }
    }
}

extension Block {
    /// Returns the anchor that GitHub gives a heading, such as `#by-category`.
    static func anchor(_ heading: String) -> String {
        let kept = heading.lowercased().filter { $0.isLetter || $0.isNumber || "-_ ".contains($0) }
        return "#" + kept.replacing(" ", with: "-")
    }
}
