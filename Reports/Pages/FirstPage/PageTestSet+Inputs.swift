import Analysis

// Findings about what the models were given.
extension PageTestSet {
    var inputProblems: [Finding] {
        content.facts.compactMap(finding(about:)).uniqued(by: \.plain)
    }

    private func skipped(_ count: Int, _ examples: [String], _ title: String) -> Finding {
        let others = count > examples.count ? " and \(count - examples.count) more" : ""
        let names = examples.map { Phrase.abridged($0, to: 60) }.joined(separator: ", ")
        return Finding(kind: .inputs, title: title, text: "Skipped: \(names)\(others).")
    }

    private func finding(about fact: ScoreFact) -> Finding? {
        switch fact.kind {
        case .withoutPrompts(let samples, let total) where samples == total:
            return Finding(
                kind: .inputs, title: "The test set has no prompts.",
                text: "The videos were generated from empty text.")
        case .withoutPrompts:
            return Finding(
                kind: .inputs, title: "\(fact.kind.text()).",
                text: "Their videos were generated from empty text.")
        case .filesWithoutRow(let count, let examples):
            let files = CountText.text(count, "file has", "files have")
            return skipped(count, examples, "\(files) no row in the test set's table.")
        case .otherArrays(let count, let examples):
            return skipped(
                count, examples, CountText.text(count, "array is no video.", "arrays are no videos."))
        case .missedInputs:
            let models = variants.filter { fact.variants.contains($0.id) }.map { labels[$0.id] }
            guard !models.isEmpty else { return nil }
            let owners = fact.variants == [Variant.unnamed] ? "" : " of \(Phrase.list(models, last: "or"))"
            return Finding(
                kind: .inputs, title: "No video\(owners) starts from its input image.",
                text: "Check the colours, and that the model was given the images.")
        default: return nil
        }
    }
}
