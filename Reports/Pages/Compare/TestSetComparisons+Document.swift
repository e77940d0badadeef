import Analysis

/// Presents the comparisons of all test sets as one document.
extension TestSetComparisons {
    /// The gate's tables, which are short enough for a pull request, or the whole comparison if there is no gate.
    package var summary: Document { document { $0.gate?.document.blocks ?? $0.comparison.document.blocks } }

    /// The gate's tables and the whole comparison.
    package var document: Document {
        document { part in
            var blocks = part.comparison.document.blocks
            blocks.insert(contentsOf: part.gate?.document.blocks ?? [], at: 1)
            return blocks
        }
    }

    private func document(_ body: (Part) -> [Block]) -> Document {
        func blocks(_ part: Part) -> [Block] {
            var blocks = body(part)
            blocks.insert(contentsOf: part.introduction.map { .paragraph([.text($0)]) }, at: 1)
            return blocks
        }

        guard parts[0].testSet != nil else { return Document(blocks(parts[0])) }
        let lead = conclusion.map { [Block.paragraph([.strong($0)])] } ?? []
        let missing = gaps.isEmpty ? [] : [Block.list(gaps.map { [.text("Not compared: \($0.text)")] })]
        let sections = parts.flatMap { part in
            [.heading(2, part.testSet ?? "")]
                + blocks(part).compactMap { Self.nested($0, in: part.testSet ?? "") }
        }
        return Document([.heading(1, "Comparison by test set")] + lead + missing + sections)
    }

    /// A block of a test set's own document, one level further down.
    private static func nested(_ block: Block, in testSet: String) -> Block? {
        switch block {
        case .heading(1, _): nil
        case .heading(let level, let text): .heading(level + 1, text)
        case .table(var table):
            {
                table.title.insert(.text("\(testSet): "), at: 0)
                return .table(table)
            }()
        default: block
        }
    }
}
