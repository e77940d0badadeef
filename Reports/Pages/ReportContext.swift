import Analysis
import Statistics

/// A report with the names, counts and cells that all its pages share. It does not change after it is created.
///
/// A variant is a model with its settings. It *competes* unless it is real videos or a control. The *selection* is the user's
/// choice of the variants and metrics to show. A cell's *remarks* are what is printed with its number, such as its interval. A
/// metric is *saturated* if all variants are stuck at one end of its range.
final class ReportContext {
    /// The report with the names and the rounding that tables show. Pages get published, so it has no message of a script.
    let report: Report
    let content: ReportContent
    /// The charts are drawn on first use, because the terminal needs none.
    private(set) lazy var charts = ChartSet(report)
    private(set) lazy var motionMetrics = report.motionMetrics
    /// Ids of the variants, ordered by their mean rank.
    private(set) lazy var variantsByRank = rankVariants()
    private(set) lazy var representatives = findRepresentatives()
    let grid: ResultGrid
    /// The context with all variants, or nil if the selection hides or moves none.
    private lazy var whole = report.selection.variants.map { _ in ReportContext(report.withAllVariants) }
    /// Metrics that have a value somewhere.
    let scoredMetrics: [MetricInfo]
    /// Whether the report is about an ablation or a sweep of settings.
    let comparesVariants: Bool
    let variantsByID: [String: Variant]
    /// The number of videos that captions state as N, by variant id.
    private(set) var videoCounts: [String: Int] = [:]
    /// The end of its range at which a metric is saturated, by metric id.
    private var rangeEnds: [String: RangeEnd] = [:]
    /// The marks by metric id and category. They are found on first use, because few tables mark categories.
    private var knownRankMarks: [String: [String?: RankMarks]] = [:]

    var withAllVariants: ReportContext { whole ?? self }
    var aggregates: Aggregates { report.aggregates }
    var comparisons: Comparisons { report.comparisons }
    var design: Design { report.design }
    /// Ids of the variants that share samples; empty unless there are several such blocks.
    var sampleBlocks: [[String]] { report.ranking?.variants.blocks ?? [] }
    var leaders: [String: Leaders] { report.ranking?.leaders ?? [:] }

    init(_ report: Report) {
        let whole = report.withAllVariants
        comparesVariants =
            !whole.content.variants.variedComponents.isEmpty || !whole.design.variedSettings.isEmpty
        let report = report.titled.withoutScriptMessages
        self.report = report
        content = report.content
        grid = report.grid
        let variants = report.content.variants
        scoredMetrics = report.content.metrics.filter { metric in
            variants.contains { report.aggregates.group(variantID: $0.id, metric: metric.id) != nil }
        }
        variantsByID = Dictionary(variants.map { ($0.id, $0) }) { first, _ in first }
        for variant in variants { videoCounts[variant.id] = grid.videoCounts[variant.id] }
        for metric in scoredMetrics { rangeEnds[metric.id] = rangeEnd(metric) }
    }

    /// The report's own title if it has one. Otherwise it is the test set's title, followed by the first of these that applies:
    /// the swept settings (`steps × cfg of ConsistI2V`), the checkpoints, the ablation, or the names of the variants.
    var title: String {
        let variants = content.variants.filter(\.competes)
        let isNamed = content.title != content.testSet.title || variants.map(\.id) == [Variant.unnamed]
        guard !isNamed, let first = variants.first else { return content.title }
        let varied = design.variedSettings.filter { $0.kind == .setting }.map(\.name)
        if !varied.isEmpty, !first.isGridPoint {
            let withSettings = design.variants.filter { variant in
                varied.contains { variant.levels[$0] != nil }
            }
            let models = withSettings.map(\.model).uniqued()
            let swept = (varied + (variants.isAblation ? ["ablation"] : [])).joined(separator: " × ")
            guard models != [Variant.unnamed] else { return "\(content.title): \(swept)" }
            return
                "\(content.title): \(swept) of \(models.count > 2 ? "\(models.count) models" : Phrase.list(models))"
        }
        if design.variedSettings.map(\.name) == [VariantSetting.weights], !variants.isAblation {
            let trainings = design.variants.filter { !$0.levels.isEmpty }.map(\.model).uniqued()
            return "\(content.title): checkpoints of \(Phrase.list(trainings, atMost: 2, of: "training"))"
        }
        if variants.isAblation {
            // Beside a sweep of checkpoints, the first variant need not be the one that was ablated.
            let ablatedID = design.steps.first { $0.component != nil }?.baseline
            let ablated = variants.first { $0.id == ablatedID } ?? first
            let subject = ablated.paperRow == nil ? Phrase.list(design.factors.components) : ablated.title
            return "\(content.title): ablation of \(subject)"
        }
        let names = variants.map(\.title).joined(separator: ", ")
        let isLong = variants.count > 4 || variants.count > 1 && Phrase.wordCount(names) > 12
        return "\(content.title): \(isLong ? "\(variants.count) \(rowNoun)s" : names)"
    }

    /// A name of its test set with the status, unless that is current.
    func withStatus(_ name: String) -> String {
        let status = content.provenance.testSetStatus ?? .current
        return status == .current ? name : "\(name) (\(status.label))"
    }

    /// The word for the things that the report compares: `variant` or `model`.
    var noun: String { comparesVariants ? "variant" : "model" }

    /// A more exact word than `noun` where there is one: `checkpoint` or `setting`.
    var rowNoun: String { comparesVariants ? FactorNames(content.variants, design).noun : noun }

    /// The column with the names of the variants.
    var variantColumn: Table.Column { .variants(comparesVariants ? "Variant" : "Model") }

    var videoMetrics: [MetricInfo] {
        scoredMetrics.filter { metric in !content.setValues.contains { $0.metric == metric.id } }
    }

    /// The ids of all per-video metrics, for the scope of a table. They include metrics that have no column because they
    /// failed.
    var idsOfVideoMetrics: [String] {
        content.metrics.filter { $0.describesSets != true && content.largestSet(in: $0) == nil }.map(\.id)
    }

    func group(_ variant: Variant, _ metric: MetricInfo, _ category: String? = nil) -> Aggregate? {
        aggregates.group(variantID: variant.id, metric: metric.id, category: category)
    }
}

// MARK: - Counts

extension ReportContext {
    /// `N = 32 videos per model`.
    var countPhrase: String {
        let counts = Set(videoCounts.values).sorted()
        let number = counts.count > 1 ? "\(counts[0]) to \(counts[counts.count - 1])" : "\(counts.first ?? 0)"
        return "N = \(number) \(counts == [1] ? "video" : "videos")"
            + (content.variants.count > 1 ? " per \(noun)" : "")
    }

    /// `N = 32 videos per model (32 samples in 8 categories, 1 seed)`.
    var countPhraseInFull: String {
        let count = content.testSet.categories.count
        // Real videos have no seeds.
        let seeds = Set(content.variants.map(\.seeds.count)).subtracting([0]).sorted()
        let facts: [String?] = [
            ([content].trialPhrase ?? CountText.text(content.testSet.samples, "sample"))
                + (count > 1 ? " in \(count) categories" : ""),
            seeds.count > 1
                ? "\(seeds[0]) to \(seeds[seeds.count - 1]) seeds"
                : seeds.first.map { CountText.text($0, "seed") },
        ]
        return "\(countPhrase) (\(facts.compactMap(\.self).joined(separator: ", ")))" + content.subsetPhrase
    }
}

// MARK: - What a page selects

extension ReportContext {
    /// With more metrics than these, the page shows the main ones.
    private static let fewMetrics = 12

    /// The id of the last checkpoint, or nil unless the variants are checkpoints of a training run.
    var lastCheckpoint: String? {
        design.variedSettings.contains { $0.kind == .checkpoint } ? design.variants.last?.id : nil
    }

    /// Ids of the ranked variants, whether or not their order is significant. Means of runs that stop early are not ranked.
    func bestFirst(in metric: MetricInfo) -> [String] {
        content.isSequential(metric.id)
            ? [] : aggregates.bestFirst(in: metric).map(\.variantID).filter(report.selection.shows)
    }

    /// Ids of the metrics in which some variant differs from the best, or else from the baseline.
    var differingMetrics: Set<String> {
        let differing = scoredMetrics.filter { metric in
            guard let reference = bestFirst(in: metric).first ?? content.baseline() else { return false }
            return design.variants.contains {
                $0.id != reference
                    && report.test(VariantContrast($0.id, against: reference), metric)?.verdict.isDifference
                        == true
            }
        }
        return Set(differing.map(\.id))
    }

    /// The metrics that the page shows if it has room.
    var pageMetrics: [MetricInfo] {
        guard scoredMetrics.count > Self.fewMetrics, report.selection.metrics == nil else {
            return scoredMetrics
        }
        let ids = content.mainMetrics.isEmpty ? MetricInfo.usualIDs : content.mainMetrics
        let named = ids.uniqued().compactMap { id in scoredMetrics.first { $0.id == id } }
        let main = named.isEmpty ? Array(scoredMetrics.prefix(Self.fewMetrics)) : named
        // The page must not suggest that nothing differs when only other metrics do.
        let differing = differingMetrics
        guard !main.contains(where: { differing.contains($0.id) }) else { return main }
        return main + scoredMetrics.filter { differing.contains($0.id) }.prefix(2)
    }

    /// Ids of the variants that a page cannot do without: the baseline, the representatives of models with several
    /// variants, the best in each metric, real videos and controls.
    func essentialVariants(for metrics: [MetricInfo]) -> [String] {
        let chosen = representatives.count < design.variants.count ? representatives.map(\.id) : []
        let best = metrics.map { bestFirst(in: $0).first }
        return ([content.baseline()] + chosen + best + [lastCheckpoint]).compactMap(\.self)
            + content.variants.filter { !$0.competes }.map(\.id)
    }
}

// MARK: - Cells

extension ReportContext {
    /// The mean of a model, with the marks of its rank.
    func cell(_ metric: MetricInfo, _ variant: Variant, category: String? = nil) -> Table.Cell {
        guard let result = grid[variant.id, metric, category] else { return Table.Cell(NumberFormat.missing) }
        var cell = number(NumberFormat.cell(result.mean, of: metric), metric, variant, category: category)
        if result.lacksVideos { cell.remarks.count = result.videos }
        // Within a category, ranks are marked only in the plain style.
        if category == nil || report.style.isPlain {
            rankMarks(metric, category: category).mark(&cell, of: variant.id)
        }
        if report.style.isPlain {
            cell.remarks.margin = margin(metric, variant, category: category)
            cell.remarks.deviation = seedDeviation(metric, variant, category: category)
            // The note of a plain table says so instead.
            cell.remarks.isUntested = false
        } else if category == nil, let end = rangeEnds[metric.id] {
            cell.remarks.saturation = Table.Saturation(subject: metric.title, end: end)
        }
        return cell
    }

    private func seedDeviation(_ metric: MetricInfo, _ variant: Variant, category: String?) -> String? {
        guard report.selection.showsSeedDeviation,
            let deviation = grid.seedDeviation(of: variant.id, metric, category: category)
        else { return nil }
        // A small deviation gets further digits, so that it does not read as none.
        let texts = (0...2).map { NumberFormat.cell(deviation, of: metric, decimals: metric.decimals + $0) }
        return texts.first { Double($0) != 0 } ?? texts[0]
    }

    func rankMarks(_ metric: MetricInfo, category: String?) -> RankMarks {
        if let known = knownRankMarks[metric.id]?[category] { return known }
        let marks = RankMarks(report, metric, category: category) {
            NumberFormat.cell(grid[$0, metric, category]?.mean, of: metric)
        }
        knownRankMarks[metric.id, default: [:]][category] = marks
        return marks
    }

    /// The cell of a mean over all videos, with its confidence interval.
    func cellWithInterval(_ metric: MetricInfo, _ variant: Variant) -> Table.Cell {
        var cell = cell(metric, variant)
        cell.remarks.margin = margin(metric, variant)
        return cell
    }

    /// The confidence interval of a value; nil if it has none, or one that is narrower than the last printed digit.
    func margin(_ metric: MetricInfo, _ variant: Variant, category: String? = nil) -> Table.Margin? {
        guard report.style.hasIntervals, let group = group(variant, metric, category),
            let interval = aggregates.interval(variantID: variant.id, metric: metric, category: category)
        else { return nil }
        let margin = Table.Margin(interval, around: group.summary.mean, of: metric)
        let hasNonzeroDigit = margin.halfWidth.contains { "123456789".contains($0) }
        return hasNonzeroDigit ? margin : nil
    }

    /// Returns a cell for a number of a variant in a metric, with the address under which `explain` traces its mean.
    func number(
        _ text: String, _ metric: MetricInfo, _ variant: Variant, category: String? = nil
    ) -> Table.Cell {
        var cell = Table.Cell(text, weights: [metric.weights])
        cell.address =
            category.map { address("categories", variant, metric, "/\($0)") }
            ?? address("summary", variant, metric)
        return cell
    }

    private func rankedVariants(in metric: MetricInfo) -> [String] {
        (aggregates.common[metric.id]?.variantIDs ?? []).filter(report.selection.shows)
    }

    /// The end of the range that all variants are stuck at, unless they differ significantly.
    private func rangeEnd(_ metric: MetricInfo) -> RangeEnd? {
        // The leaders are the variants that share the first place. If only some of them do, the metric still tells them apart.
        let leaderCount = leaders[metric.id]?.variantIDs.count ?? 0
        guard leaderCount == 0 || leaderCount == rankedVariants(in: metric).count else { return nil }
        let means = content.variants.compactMap { group($0, metric)?.summary.mean }
        return RangeEnd.reached(by: means, range: metric.range)
    }

    /// The text by which `i2vbench explain` finds a number, such as `runs/demo@2:summary:ConsistI2V/fvd`; nil where no single run
    /// has it.
    ///
    /// - Parameter table: the kind of number. That of `videos` is the score of one video, which other runs cannot affect.
    func address(_ table: String, _ variant: Variant, _ metric: MetricInfo, _ suffix: String = "") -> String?
    {
        // `explain` reads a single run, which does not know the samples that variants of other runs lack.
        let dependsOnOtherRuns = content.sources != nil && grid.usesSharedSamples(variant.id, in: metric)
        guard !dependsOnOtherRuns || table == "videos", let source = content.source(of: variant, metric)
        else {
            return nil
        }
        return "\(source.shownName):\(table):\(source.title)/\(metric.id)\(suffix)"
    }
}

// MARK: - Differences

extension ReportContext {
    /// A difference with its interval, in bold if its verdict is a difference. Untested differences have no interval.
    func differenceCell(
        _ assessment: Assessment, of metric: MetricInfo, remark: String
    )
        -> Table.Cell
    {
        let signed = NumberFormat.signed(assessment.difference, of: metric)
        var cell = Table.Cell(
            [assessment.verdict.isDifference ? .strong(signed) : .text(signed)], suffix: remark,
            weights: [metric.weights])
        if report.style.hasIntervals, assessment.isTested, let interval = assessment.interval {
            cell.remarks.margin = Table.Margin(interval, around: assessment.difference, of: metric)
        }
        return cell
    }
}

extension Table.Column {
    /// The column with the names of models or variants.
    static func variants(_ title: String = "Model") -> Table.Column {
        Table.Column(title)
    }

    /// The column with the names of test sets.
    static var testSets: Table.Column { Table.Column("Test set") }
}
