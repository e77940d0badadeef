import Foundation
import Statistics

/// Builds the blocks of a report from its facts; one extension for each section.
final class ReportSections {
    let report: Report
    let content: ReportContent
    /// Drawn on first use; the terminal needs none.
    private(set) lazy var charts = ChartSet(report, costs: costTradeOff)
    private(set) lazy var costTradeOff = CostTradeOff(report, metrics: pageMetrics)
    /// Metrics that have a value somewhere.
    let scoredMetrics: [MetricInfo]
    /// Whether the report is about an ablation or a sweep of settings.
    let comparesVariants: Bool
    /// By the ids of the systems.
    let titles: [String: String]
    let systemsByID: [String: System]
    /// By system: the N of captions.
    private(set) var videoCounts: [String: Int] = [:]
    /// By the ids of the metrics.
    private var columnFacts: [String: ColumnFacts] = [:]

    /// What each cell of a metric needs to know about the others.
    private struct ColumnFacts {
        /// Whether the ranked systems have different values as they are printed.
        var differs: Bool
        var rangeEnd: RangeEnd?
        /// The size of the largest set; nil for a metric of single videos.
        var mostVideos: Int?
    }

    var aggregates: Aggregates { report.aggregates }
    var comparisons: Comparisons { report.comparisons }
    var design: Design { report.design }
    var leaders: [String: Leaders] { report.ranking?.leaders ?? [:] }

    /// - Parameter report: with the names that tables show.
    init(_ report: Report) {
        self.report = report
        content = report.content
        scoredMetrics = report.content.metrics.filter { metric in
            report.content.systems.contains {
                report.aggregates.group(system: $0.id, metric: metric.id) != nil
            }
        }
        comparesVariants = !content.systems.variedComponents.isEmpty || !report.design.variedSettings.isEmpty
        titles = Dictionary(report.content.systems.map { ($0.id, $0.title) }) { first, _ in first }
        systemsByID = Dictionary(report.content.systems.map { ($0.id, $0) }) { first, _ in first }
        let scored = Dictionary(
            grouping: Set(content.scores.lazy.filter { $0.value != nil }.map(\.video)), by: \.system)
        for system in content.systems {
            videoCounts[system.id] = videos(of: system, scored: scored[system.id]?.count ?? 0)
        }
        for metric in scoredMetrics {
            let ranked = aggregates.common[metric.id]?.systems ?? []
            columnFacts[metric.id] = ColumnFacts(
                differs: Set(ranked.map { printedMean($0, metric) }).count > 1, rangeEnd: rangeEnd(metric),
                mostVideos: content.setValues.filter { $0.metric == metric.id }.map(\.videos).max())
        }
    }

    /// Everything about the run: all findings, the main tables, then folded sections.
    var document: Document {
        let factors = factors
        let intervals = intervals
        let settings = SettingsSummary(content.systems, design)
        let opening = opening + stopping
        let overview = summary + totals + subject + settings.paragraph + worstCases + people + samples
        let results = (hasLongVideos ? drift : []) + publishedTables
        let problems = notComputed + failures + Self.folded(differences)
        let means =
            intervals
            + termWeightedMeans(continuing: intervals.isEmpty ? overview + factors + results + problems : [])
        let details = [
            means, distributions, categories, hasLongVideos ? [] : drift, curveFigures, seedScatter,
            correlations, videos, runtime,
            metricNotes, settings.section,
            provenance,
        ].flatMap(Self.folded)
        var document = Document(
            opening + (comparesVariants ? factors + overview : overview + factors) + results + problems
                + details)
        document.source = source
        document.csvOrder =
            Self.csvNames(overview + factors + results) + withheldCSVNames
            + Self.csvNames(problems + details)
        document.removeWeightsNotes()
        return document
    }

    /// Scripts refer to CSV files by their numbers, so these do not follow changes in the order of the sections.
    private static func csvNames(_ blocks: [Block]) -> [String] {
        Document(blocks).tables.compactMap(\.names.csv)
    }

    /// What the report calls the things that it compares.
    var noun: String { comparesVariants ? "variant" : "model" }

    /// The same, or `checkpoint` or `setting` where that is what they are.
    var rowNoun: String { comparesVariants ? FactorNames(content.systems, design).noun : noun }

    /// The column with their names.
    var systemColumn: Table.Column { .systems(comparesVariants ? "Variant" : "Model") }

    static func folded(_ blocks: [Block]) -> [Block] {
        guard case .heading(_, let title)? = blocks.first else { return blocks }
        return [.details(title, Array(blocks.dropFirst()))]
    }

    var videoMetrics: [MetricInfo] {
        scoredMetrics.filter { metric in !content.setValues.contains { $0.metric == metric.id } }
    }

    func group(_ system: System, _ metric: MetricInfo, _ category: String? = nil) -> Aggregate? {
        aggregates.group(system: system.id, metric: metric.id, category: category)
    }
}

// MARK: - Counts

extension ReportSections {
    /// Whether means of a system leave out samples that others lack; nil for any metric.
    func comparesCommonSamples(_ system: System, _ metric: MetricInfo? = nil) -> Bool {
        aggregates.common.contains { (metric == nil || metric?.id == $0) && $1.limits(system.id) }
    }

    /// Imported videos: the number scored; generated ones: the number planned.
    private func videos(of system: System, scored: Int) -> Int {
        if comparesCommonSamples(system) {
            return scoredMetrics.compactMap { group(system, $0)?.summary.count }.max() ?? 0
        }
        let isImported = system.generator == nil && system.weights == nil
        return (isImported || content.stopping != nil) && scored > 0
            ? scored : content.suite.videos(of: system)
    }

    /// Whether a mean is over fewer videos than `countPhrase` says.
    func lacksVideos(_ system: System, _ metric: MetricInfo, category: String? = nil) -> Bool {
        guard let group = group(system, metric, category) else { return false }
        if let most = columnFacts[metric.id]?.mostVideos { return group.summary.count < most }
        return category == nil && comparesCommonSamples(system)
            ? group.summary.count < videoCounts[system.id] ?? 0 : !group.isComplete
    }

    /// `N = 32 videos per model`.
    var countPhrase: String {
        let counts = Set(videoCounts.values).sorted()
        let number = counts.count > 1 ? "\(counts[0]) to \(counts[counts.count - 1])" : "\(counts.first ?? 0)"
        return "N = \(number) \(counts == [1] ? "video" : "videos")"
            + (content.systems.count > 1 ? " per \(noun)" : "")
    }

    /// `N = 32 videos per model (32 samples in 8 categories, 1 seed)`.
    var countPhraseInFull: String {
        let count = content.suite.categories.count
        // Real videos have none.
        let seeds = Set(content.systems.map(\.seeds.count)).subtracting([0]).sorted()
        let facts: [String?] = [
            CountText.text(content.suite.samples, "sample") + (count > 1 ? " in \(count) categories" : ""),
            seeds.count > 1 ? "numbers of seeds differ" : seeds.first.map { CountText.text($0, "seed") },
        ]
        return "\(countPhrase) (\(facts.compactMap(\.self).joined(separator: ", ")))"
    }
}

// MARK: - Cells

extension ReportSections {
    /// The mean of a model, with the marks of its rank.
    func cell(_ metric: MetricInfo, _ system: System, category: String? = nil) -> Table.Cell {
        guard let group = group(system, metric, category) else { return Table.Cell(NumberFormat.missing) }
        var cell = number(
            printedMean(system.id, metric, category: category), metric, system, category: category)
        let facts = category == nil ? columnFacts[metric.id] : nil
        if facts?.differs == true, let leaders = leaders[metric.id] {
            cell.emphasis = leaders.emphasis(system.id, report.bold) { printedMean($0, metric) }
            cell.remarks.isUntested = cell.emphasis == .none && leaders.untested.contains(system.id)
        }
        if let end = facts?.rangeEnd {
            cell.remarks.saturation = Table.Saturation(subject: metric.title, end: end)
        }
        if lacksVideos(system, metric, category: category) { cell.remarks.count = group.summary.count }
        return cell
    }

    private func printedMean(_ system: String, _ metric: MetricInfo, category: String? = nil) -> String {
        NumberFormat.cell(
            aggregates.group(system: system, metric: metric.id, category: category)?.summary.mean, of: metric)
    }

    /// The cell of a mean over all videos, with its confidence interval.
    func cellWithInterval(_ metric: MetricInfo, _ system: System) -> Table.Cell {
        var cell = cell(metric, system)
        cell.remarks.margin = margin(metric, system)
        return cell
    }

    /// The confidence interval of a value; nil if it has none, or one that is narrower than the last printed digit.
    func margin(_ metric: MetricInfo, _ system: System) -> Table.Margin? {
        guard let group = group(system, metric), let interval = group.interval else { return nil }
        let margin = Table.Margin(interval, around: group.summary.mean, of: metric)
        return margin.halfWidth.contains { "123456789".contains($0) } ? margin : nil
    }

    func decimals(_ metric: MetricInfo) -> Int { metric.decimals }

    /// Any number of a system in a metric: it leads to what its mean is made of.
    func number(
        _ text: String, _ metric: MetricInfo, _ system: System, category: String? = nil
    ) -> Table.Cell {
        var cell = Table.Cell(text, weights: [system.weights, metric.weights])
        cell.address =
            category.map { address("categories", system, metric, "/\($0)") }
            ?? address("summary", system, metric)
        return cell
    }

    /// The end of the range that all systems are stuck at, unless they differ significantly.
    private func rangeEnd(_ metric: MetricInfo) -> RangeEnd? {
        let best = leaders[metric.id]?.systems.count ?? 0
        guard best == 0 || best == aggregates.common[metric.id]?.systems.count else { return nil }
        let means = content.systems.compactMap { group($0, metric)?.summary.mean }
        return RangeEnd.reached(by: means, range: metric.range)
    }

    /// Names a number to `i2vbench explain`; nil where no single run has it.
    func address(_ table: String, _ system: System, _ metric: MetricInfo, _ place: String = "") -> String? {
        // A run of its own knows nothing of the samples that systems of other runs lack.
        let isOfSeveral = content.sources != nil && comparesCommonSamples(system, metric)
        guard !isOfSeveral || table == "videos", let source = content.source(of: system, metric) else {
            return nil
        }
        return "\(source.run):\(table):\(source.title)/\(metric.id)\(place)"
    }
}

// MARK: - Words

extension ReportSections {
    /// A metric's title in running text; it leads to the metric's card.
    static func name(_ metric: MetricInfo) -> Span {
        let text = titleWithUnit(metric)
        return link(metric).map { .link(text, to: $0) } ?? .strong(text)
    }

    /// The column of a metric; its title leads to the metric's card.
    static func heading(_ metric: MetricInfo) -> Table.Column {
        Table.Column(titleWithUnit(metric), .trailing, link: link(metric))
    }

    /// `CLIPSIM ↑`
    static func title(_ metric: MetricInfo) -> String { metric.title + metric.direction.arrow }

    /// `CLIPSIM ↑ (×100)`, with the unit of a value that has one.
    static func titleWithUnit(_ metric: MetricInfo) -> String { title(metric) + unit(metric) }

    static func unit(_ metric: MetricInfo) -> String {
        let scale = metric.scale == 1 ? "" : "×\(NumberFormat.short(metric.scale))"
        let both = [metric.unit == "1" ? "" : metric.unit, scale].filter { !$0.isEmpty }
        return both.isEmpty ? "" : " (\(both.joined(separator: " ")))"
    }

    /// Why some of the rows are not ranked with the others; nothing where all are, or where there is but one.
    ///
    /// - Parameters:
    ///   - rows: the systems that the table shows; nil for all.
    ///   - explainsScope: whether it says which samples the numbers of systems are about that lack some.
    func rankingNote(_ rows: [System]? = nil, explainsScope: Bool = false) -> [Span] {
        guard let ranking = report.ranking?.systems else { return [] }
        let shown = Set((rows ?? content.systems).map(\.id))
        let apart = ranking.apart.filter { shown.contains($0.system) }
        guard shown.count > 1, !apart.isEmpty else { return [] }
        let listed = apart.map { "“\(content.title(of: $0.system))” (\($0.reason))" }.joined(separator: "; ")
        let start = ranking.ranked.isEmpty ? "Not ranked: " : "Not ranked with the others: "
        let controls = Set(content.systems.filter { $0.isControl == true }.map(\.id))
        let rule =
            apart.allSatisfy { $0.isShort || controls.contains($0.system) } ? "" : " " + Self.rankingRule
        let scope =
            explainsScope && apart.contains(where: \.isShort)
            ? " Its mean is over its own samples; differences are over the samples that both \(noun)s have."
            : ""
        return [.text(start + listed + "." + rule + scope)]
    }

    static let rankingRule =
        "Only models with the same test set, protocol and kind of weights are ranked."

}

extension Table.Column {
    /// The column with the names of models or variants.
    static func systems(_ title: String = "Model") -> Table.Column {
        Table.Column(title).inCSV("System")
    }

    /// The column with the names of test sets.
    static var suites: Table.Column { Table.Column("Test set").inCSV("Suite") }

    /// The same column under its released name in CSV files.
    func inCSV(_ title: String) -> Table.Column {
        var column = self
        column.csvTitle = title
        return column
    }
}

extension Direction {
    package var arrow: String {
        switch self {
        case .higher: " ↑"
        case .lower: " ↓"
        case .neither: ""
        }
    }
}
