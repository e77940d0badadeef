import Analysis
import Statistics

/// The main effects of a factorial ablation, with the signs of `--table effects`: what each component adds.
package struct MainEffects {
    package struct Row {
        package var metric: MetricInfo
        /// The effect of each component, with the mark of its verdict.
        package var cells: [String]
    }

    package let components: [String]
    /// One contrast for each component: the variants with it against those without it.
    let contrasts: [VariantContrast]
    let testSet: PageTestSet
    private let metrics: [MetricInfo]

    package static let definition =
        "the mean of the variants with a component, minus the mean of those without it"

    private static let meanings: KeyValuePairs<MainTable.Mark, String> = [
        .better: "significantly better with it", .worse: "significantly worse with it",
        .movesMore: "adds motion",
        .movesLess: "reduces motion", .different: "has a significant effect",
        .equivalent: MainTable.equivalence, .undecided: "undecided", .untested: "not tested",
    ]

    /// Returns nil unless the design is factorial and has values to average.
    init?(_ testSet: PageTestSet) {
        guard testSet.isFactorial else { return nil }
        let contrasts = testSet.design.removals.map(\.reversed)
        self.testSet = testSet
        self.contrasts = contrasts
        components = testSet.design.steps.compactMap(\.component).uniqued()
        metrics = testSet.metrics.filter { metric in
            !testSet.context.report.isNoise(metric) && contrasts.contains { testSet.test($0, metric) != nil }
        }
        if metrics.isEmpty { return nil }
    }

    package var title: String { "Main effects" + (testSet.name.map { " (\($0))" } ?? "") }

    package var rows: [Row] {
        metrics.map { metric in
            let cells = contrasts.map { contrast in
                NumberFormat.signed(testSet.test(contrast, metric)?.difference, of: metric)
                    + mark(contrast, metric).suffix
            }
            return Row(metric: metric, cells: cells)
        }
    }

    package var legend: String {
        let used = Set(metrics.flatMap { metric in contrasts.map { mark($0, metric) } })
        let entries = Self.meanings.filter { used.contains($0.key) }.map {
            "\($0.key.rawValue)\u{A0}\($0.value)"
        }
        return entries.joined(separator: ", ") + "."
    }

    /// The claims behind the marks.
    var claims: [Claim] {
        metrics.flatMap { metric in
            contrasts.compactMap { contrast in
                testSet.test(contrast, metric).flatMap { Claim(contrast, in: metric, test: $0) }
            }
        }
    }

    var blocks: [Block] {
        let table = Table(
            "main-effects", title: [.text("A main effect is \(Self.definition).")],
            columns: Table.texts("Metric") + Table.numbers(components),
            rows: rows.map { row in ([row.metric.titleWithArrow] + row.cells).map { Table.Cell($0) } },
            note: [.text(legend)])
        return [.heading(2, title), .table(table)]
    }

    private func mark(_ contrast: VariantContrast, _ metric: MetricInfo) -> MainTable.Mark {
        guard let test = testSet.test(contrast, metric), test.isTested else { return .untested }
        return switch test.verdict {
        case .better: .better
        case .worse: .worse
        case .higher: metric.measuresMotion ? .movesMore : .different
        case .lower: metric.measuresMotion ? .movesLess : .different
        case .equivalent: .equivalent
        case .notEnoughData: .undecided
        }
    }
}
