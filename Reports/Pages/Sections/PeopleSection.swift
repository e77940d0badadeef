import Analysis
import Statistics

/// The results of a human evaluation: the raters' preferences, their agreement, and the metrics that agree with them.
package struct PeopleSection {
    private let people: ReportContent.People
    private let content: ReportContent

    /// - Parameter content: the report that the study stands in; its variants and metrics give the names.
    package init(_ people: ReportContent.People, in content: ReportContent) {
        self.people = people
        self.content = content
    }

    package var blocks: [Block] {
        let heading = Block.heading(2, "People’s judgement")
        guard people.answers > 0 else {
            let text =
                people.excluded.isEmpty
                ? "Nobody has answered yet." : "All raters who have answered are excluded. \(excluded)"
            return [heading, .paragraph([.text(text)])]
        }
        return [heading, .table(results), .list(people.questions.map { [.text(finding($0))] })]
            + (people.excluded.isEmpty ? [] : [.paragraph([.text(excluded)])]) + correlations + paper
    }

    /// The table of results, sorted by the first question with the best variant first.
    package var results: Table {
        let order = people.questions.first?.results.sorted { $0.value > $1.value }.map(\.variantID) ?? []
        func text(_ value: Double) -> String {
            people.form == .scale
                ? NumberFormat.fixed(value, decimals: 2) : NumberFormat.fixed(value, decimals: 1, scale: 100)
        }
        let strengthIfEqual = text(1 / Double(max(1, variantIDs.count)))
        let measure =
            switch people.form {
            case .best: "Share of samples where a model was among the best, %"
            case .pairs: "Bradley-Terry strength, % (equal models: \(strengthIfEqual))"
            case .scale: "Mean rating, 1 to 5"
            }
        return Table(
            "human-evaluation", "\(measure).",
            "\(CountText.text(people.answers, "answer")) of \(CountText.text(people.raters, "person", "people")) about "
                + "\(CountText.text(people.samples, "sample")); model names were hidden. Brackets: 95 % "
                + "intervals (bootstrap over raters and samples). Bold: best, or not clearly "
                + "different from the best.",
            [Table.Column.variants()] + Table.numbers(people.questions.map(\.text)),
            order.map { variantID in
                [Table.Cell(content.title(of: variantID))]
                    + people.questions.map { question in
                        guard let result = question.results.first(where: { $0.variantID == variantID }) else {
                            return Table.Cell(NumberFormat.missing)
                        }
                        return Table.Cell(
                            text(result.value), emphasis: result.isBest ? .best : .none,
                            suffix: Self.ends(result.interval, text))
                    }
            })
    }

    private var variantIDs: Set<String> { Set(people.questions.flatMap { $0.results.map(\.variantID) }) }

    private static func ends(_ interval: Interval?, _ text: (Double) -> String) -> String {
        interval.map { " [\(text($0.lower)), \(text($0.upper))]" } ?? ""
    }

    private static func twoDecimals(_ value: Double) -> String { NumberFormat.fixed(value, decimals: 2) }

    package func finding(_ question: ReportContent.People.Question) -> String {
        let agreement =
            question.agreement.map {
                "Krippendorff’s alpha is \(Self.twoDecimals($0))\(Self.ends(question.agreementInterval, Self.twoDecimals)) (1: full agreement, 0: "
                    + "chance)."
            } ?? "Agreement is unknown: no two people judged the same videos differently."
        let needs = question.needs.map { need in
            let names = "\(content.title(of: need.variantID)) and \(content.title(of: need.other))"
            return switch need.answers {
            case 0: "\(names) differ"
            case let answers?: "\(names) need about \(answers) more answers to be told apart"
            case nil: "\(names) do not differ"
            }
        }
        return "\(question.text) \(agreement)"
            + (needs.isEmpty ? "" : " Neighbours in the ranking: \(needs.joined(separator: "; ")).")
    }

    private var excluded: String {
        let names = people.excluded.map { "\($0.rater) (\($0.reason))" }
        return names.isEmpty ? "" : "Left out: \(names.joined(separator: ", ")). Rule: \(people.rule)."
    }

    private var correlations: [Block] {
        let found = people.questions.flatMap(\.correlations)
        guard content.metrics.contains(where: { metric in found.contains { $0.metric == metric.id } }) else {
            return []
        }
        let categories = content.testSet.categories.map(\.name).filter { category in
            found.contains { $0.category == category }
        }
        return [.heading(3, "Which metrics agree with people"), .table(correlations(nil))]
            + (categories.isEmpty
                ? []
                : [.details("Agreement with people by category", categories.map { .table(correlations($0)) })])
    }

    private func correlations(_ category: String?) -> Table {
        let all = content.metrics.map { metric in
            let found = people.questions.map { question in
                question.correlations.first { $0.metric == metric.id && $0.category == category }
            }
            return (metric, found)
        }
        let valueIfMissing = -2.0
        var rows = all.filter { _, found in found.contains { $0 != nil } }
        rows.sort { one, other in
            let first: Double = one.1[0]?.value ?? valueIfMissing
            return first > other.1[0]?.value ?? valueIfMissing
        }
        return Table(
            "human-agreement", category.map { "\($0)." } ?? "Rank correlation of each metric with people.",
            category != nil
                ? ""
                : "Spearman’s ρ between videos of the same samples: 1, people prefer what the metric prefers; 0, the "
                    + "metric says nothing about their choice. Brackets: 95 % intervals (bootstrap over samples).",
            Table.texts("Metric") + Table.numbers(people.questions.map(\.text)) + Table.numbers("Videos"),
            rows.map { metric, correlations in
                [Table.Cell(metric.titleWithArrow)]
                    + correlations.map { found in
                        found.map {
                            Table.Cell(
                                Self.twoDecimals($0.value), suffix: Self.ends($0.interval, Self.twoDecimals))
                        }
                            ?? Table.Cell(NumberFormat.missing)
                    } + ["\(correlations.compactMap { $0?.videos }.max() ?? 0)"]
            })
    }

    /// The ConsistI2V paper's results for the questions that this study shares with it.
    private var paper: [Block] {
        let published = PublishedResults.bundled
        let asked = [("appearance", "human_appearance_percent"), ("motion", "human_motion_percent")]
        guard people.form == .best, let table = published.table(PublishedResults.TableID.study) else {
            return []
        }
        let columns = table.columns.filter { column in
            asked.contains { id, name in name == column.id && people.questions.contains { $0.id == id } }
        }
        guard !columns.isEmpty else { return [] }
        return [
            .details(
                "Published study",
                [
                    .table(
                        Table(
                            "published-study",
                            "Published: share of samples where a model was among the best, %.",
                            "\(published.citation(of: table)); \(table.setting). Other samples and raters: compare "
                                + "the order, not the numbers.",
                            [Table.Column.variants()] + Table.numbers(columns.map(\.title)),
                            table.rows.filter { row in columns.contains { row.values[$0.id] != nil } }.map {
                                row in
                                [Table.Cell(row.name)]
                                    + columns.map {
                                        Table.Cell(NumberFormat.fixed(row.values[$0.id], decimals: 2))
                                    }
                            }))
                ])
        ]
    }
}
