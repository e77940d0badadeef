import Analysis
import Statistics

/// Compares two experiments whose shared videos are identical. A paired comparison would show only zeros, so this prints what
/// has changed in the plan, the main table before and after, and the verdicts that have changed.
package struct LookingBack {
    package struct TestSet {
        /// The name of the test set, or nil outside a sweep.
        var name: String?
        /// The earlier report, or nil for a test set that was added.
        var before: Report?
        var after: Report
        var changes: [RunChange]
        var identicalVideos: Int

        package init(
            name: String?, before: Report?, after: Report, changes: [RunChange], identicalVideos: Int
        ) {
            self.name = name
            self.before = before
            self.after = after
            self.changes = changes
            self.identicalVideos = identicalVideos
        }
    }

    /// A comparison that either page marks, and that both experiments have the scores for.
    package struct ChangedVerdict: Equatable {
        package var metric: String
        package var variant: String
        package var baseline: String
        package var before: String
        package var after: String
    }

    private let testSets: [TestSet]
    /// Sentences about test sets that are not shown, or not current.
    private let notes: [String]

    package init(_ testSets: [TestSet], notes: [String]) {
        self.testSets = testSets
        self.notes = notes
    }

    package var markdown: String {
        let count = testSets.map(\.identicalVideos).reduce(0, +)
        let shared = count == 1 ? "The one shared video is" : "All \(count) shared videos are"
        var texts = [
            Self.text([.paragraph([.text("\(shared) identical.")])] + notes.map { .paragraph([.text($0)]) })
        ]
        for testSet in testSets { texts += Self.texts(of: testSet) }
        return texts.joined(separator: "\n")
    }

    private static func text(_ blocks: [Block]) -> String { MarkdownRenderer().render(Document(blocks)) }

    private static func texts(of testSet: TestSet) -> [String] {
        func heading(_ title: String) -> Block {
            .heading(2, title + (testSet.name.map { " (\($0))" } ?? ""))
        }
        let after = FirstPage(testSet.after).tableText
        guard let before = testSet.before else { return [text([heading("Added")]), after] }

        let changes = testSet.changes.map { [Span.text($0.text)] }
        let verdicts = changedVerdicts(from: before, to: testSet.after).map {
            [Span.text("\($0.metric), \($0.variant) against \($0.baseline): \($0.before) → \($0.after)")]
        }
        return [
            text([
                heading("Changes"), changes.isEmpty ? .paragraph(["None."]) : .list(changes),
                heading("Before"),
            ]),
            FirstPage(before).tableText, text([heading("After")]), after,
            text([heading("Changed verdicts"), verdicts.isEmpty ? .paragraph(["None."]) : .list(verdicts)]),
        ]
    }

    package static func changedVerdicts(from before: Report, to after: Report) -> [ChangedVerdict] {
        let old = MainTable(whole: before).testSets[0]
        let new = MainTable(whole: after).testSets[0]
        var changed: [ChangedVerdict] = []
        for metric in new.metrics {
            guard let oldMetric = old.metrics.first(where: { $0.id == metric.id }) else { continue }
            let marked =
                new.competitorIDs.compactMap { new.change(to: $0, in: metric) }
                + old.competitorIDs.compactMap { old.change(to: $0, in: oldMetric) }
            for change in marked.uniqued(by: { Set([$0.variant, $0.baseline]) })
            where old.shows(change) && new.shows(change) {
                let earlier = words(for: old.test(change, oldMetric))
                let later = words(for: new.test(change, metric))
                guard earlier != later else { continue }
                changed.append(
                    ChangedVerdict(
                        metric: metric.title, variant: new.labels[change.variant],
                        baseline: new.labels[change.baseline],
                        before: earlier, after: later))
            }
        }
        return changed
    }

    /// Returns a verdict in the words of the main table's legend.
    private static func words(for test: Assessment?) -> String {
        if test?.isIdentical == true { return "identical videos" }
        guard let test, test.isTested else { return "not tested" }
        if test.verdict.isDifference { return "significantly \(test.verdict.words)" }
        return test.verdict == .equivalent ? "equivalent" : "undecided"
    }
}
