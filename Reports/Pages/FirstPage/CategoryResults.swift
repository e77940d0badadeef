import Analysis
import Statistics

/// Finds the categories in which a variant gains or loses most, or in which a single model is weakest.
///
/// A category is a named group of samples, such as `animals`. A `Column` holds one value for each sample. A category that
/// differs significantly from the others in a column is called distinct, and is marked in the table. The leading column is the
/// one that orders the table's rows.
///
/// Some category always has the largest loss. It counts as a finding only if a rank-sum test tells its samples from those of
/// the other categories, after Bonferroni's correction over all categories, comparisons and metrics. These tests have a share of
/// the report's error rate.
struct CategoryResults {
    /// One value for each sample: a score, or the difference between two variants.
    struct Column {
        struct Sample {
            var name: String
            var category: String
            var value: Double
        }

        var metric: MetricInfo
        /// The comparison whose differences the column holds, or nil if it holds the scores of `variantID`.
        var change: PageTestSet.Change?
        var variantID: String
        var samples: [Sample]
        /// The categories that differ significantly from the rest.
        var distinct: [String] = []
        /// The corrected p value of each category that was tested.
        var pValues: [String: Double] = [:]

        /// Whether the change is an improvement on average, or a rise in a metric without a better direction.
        var isGain: Bool { change != nil && metric.sign * (mean(in: nil) ?? 0) > 0 }

        func mean(in category: String?) -> Double? {
            Summary(samples.filter { category == nil || $0.category == category }.map(\.value))?.mean
        }
    }

    let testSet: PageTestSet
    private var columns: [Column] = []

    /// With fewer samples, a category cannot be told from the rest.
    private static let fewestSamples = 3
    private static let mostRows = 24
    private static let mostColumns = 6
    private static let mark = "◆"

    init(_ testSet: PageTestSet) {
        self.testSet = testSet
        let metrics = testSet.metrics.filter(testSet.context.videoMetrics.contains)
        columns = metrics.flatMap { metric in testSet.changes(in: metric).compactMap { column(metric, $0) } }
        if columns.isEmpty {
            // There are no differences to show, as with a single model, so the columns hold the scores themselves.
            columns = metrics.flatMap { metric in testSet.competitorIDs.compactMap { column(metric, of: $0) }
            }
        }
        columns = columns.map(onCommonSamples)
        findDistinctCategories(shownMetricCount: metrics.count)
    }

    /// Fills in `pValues` and `distinct` of every column.
    private mutating func findDistinctCategories(shownMetricCount: Int) {
        let tests = columns.map(pValues)
        let testCounts = tests.map { $0.count == 2 && isSplitInTwo ? 1 : $0.count }
        let testCount = Double(testCounts.reduce(0, +))
        // The correction also covers the metrics that the page does not show, because it has chosen among all. A single model
        // has no other tests, so the categories get the test set's whole error rate.
        let shownFraction = Double(shownMetricCount) / Double(max(1, testSet.context.videoMetrics.count))
        let errorShare =
            testSet.context.report.ranking?.evidence.shares[.categories] ?? 1
            / Double(testSet.content.testSetCount)
        for index in columns.indices {
            columns[index].pValues = tests[index].mapValues { $0 * testCount / (errorShare * shownFraction) }
            let column = columns[index]
            // A category must be significant, and differ from the rest by more than the margin of equivalence.
            columns[index].distinct = column.pValues.filter { $0.value < Comparison.level }.keys
                .sorted()
                .filter { distanceInMargins(of: $0, in: column) > 1 }
                .sorted { interest(of: $0, in: column) > interest(of: $1, in: column) }
        }
    }

    /// With two categories, the test of one is also that of the other.
    private var isSplitInTwo: Bool { testSet.content.testSet.categories.count == 2 }

    private func column(_ metric: MetricInfo, _ change: PageTestSet.Change) -> Column? {
        let aggregates = testSet.context.aggregates
        guard testSet.test(change, metric)?.isWithheld == false else { return nil }
        let paired = PairedScores(
            aggregates.compared(change.variant, metric.id), aggregates.compared(change.baseline, metric.id))
        let samples = paired.clusters.map {
            Column.Sample(name: $0.sample, category: $0.category, value: $0.means.value - $0.means.baseline)
        }
        return samples.isEmpty
            ? nil : Column(metric: metric, change: change, variantID: change.variant, samples: samples)
    }

    private func column(_ metric: MetricInfo, of variantID: String) -> Column? {
        let samples = testSet.context.aggregates.compared(variantID, metric.id).grouped(by: \.video.sample)
            .map {
                Column.Sample(
                    name: $0[0].video.sample, category: $0[0].video.category,
                    value: Summary($0.compactMap(\.value))?.mean ?? 0)
            }
        return samples.isEmpty ? nil : Column(metric: metric, variantID: variantID, samples: samples)
    }

    /// Limits a column to the samples that all columns of its metric have. Variants that stopped early have different numbers
    /// of samples, but a row of the table has one N.
    private func onCommonSamples(_ column: Column) -> Column {
        guard testSet.content.isSequential(column.metric.id) else { return column }
        var common = column
        for other in columns where other.metric.id == column.metric.id {
            let names = Set(other.samples.map(\.name))
            common.samples.removeAll { !names.contains($0.name) }
        }
        return common
    }

    /// Returns the uncorrected p value of each category with enough independent samples. Runs that stop early get none, because
    /// the test is not valid for them.
    private func pValues(_ column: Column) -> [String: Double] {
        guard !testSet.content.isSequential(column.metric.id) else { return [:] }
        let groups = testSet.content.sampleGroups
        // Related samples of a category, such as clips of one video, are averaged and count as one.
        let groupedSamples = column.samples.grouped { [$0.category, groups[$0.name] ?? $0.name] }
        let test = RankSumTest(groupedSamples.map { Summary($0.map(\.value))?.mean ?? 0 })
        let indicesByCategory = Dictionary(grouping: groupedSamples.indices) {
            groupedSamples[$0][0].category
        }
        return indicesByCategory.filter {
            min($1.count, groupedSamples.count - $1.count) >= Self.fewestSamples
        }.mapValues(
            test.pValue(of:))
    }

    /// The claims behind the table's marks.
    var claims: [Claim] { columns.flatMap { column in column.distinct.map { claim(about: $0, in: column) } } }

    private func claim(about category: String, in column: Column) -> Claim {
        Claim(
            kind: .category, metrics: [column.metric.id], variants: [column.variantID],
            baselines: column.change?.contrast.baselines ?? [],
            category: category, samples: column.samples.count,
            test: Claim.Test(
                method: "rank_sum", mean: column.mean(in: category) ?? 0,
                baselineMean: column.mean(in: nil) ?? 0,
                pValue: column.pValues[category] ?? 1))
    }

    private func mean(outside category: String, in column: Column) -> Double {
        Summary(column.samples.filter { $0.category != category }.map(\.value))?.mean ?? 0
    }

    /// The distance of a category from the others, in multiples of the metric's automatic margin.
    private func distanceInMargins(of category: String, in column: Column) -> Double {
        let others = mean(outside: category, in: column)
        return column.metric.size(
            of: (column.mean(in: category) ?? 0) - others,
            from: testSet.mean(column.variantID, column.metric) ?? 0
        )
    }

    /// Among distinct categories, the one with the largest change or the worst score is of most interest.
    private func interest(of category: String, in column: Column) -> Double {
        let mean = column.mean(in: category) ?? 0
        return column.change == nil ? -column.metric.sign * mean : abs(mean)
    }

    /// The column with the largest significant difference between categories.
    private var distinctColumn: Column? {
        columns.filter { !$0.distinct.isEmpty }.max {
            distanceInMargins(of: $0.distinct[0], in: $0) < distanceInMargins(of: $1.distinct[0], in: $1)
        }
    }

    var finding: Finding? {
        guard let column = distinctColumn, let category = column.distinct.first else { return nil }
        let metric = column.metric
        let mean = column.mean(in: category) ?? 0
        let overall = column.mean(in: nil) ?? 0
        let name = testSet.name(metric)
        var title =
            "\(name.withCapital)\(testSet.competitorIDs.count > 1 ? " of \(testSet.name(of: column.variantID))" : "") is "
            + "\(mean < overall ? "low" : "high") in the category \(category):"
        if let change = column.change {
            let subject =
                change.step?.component.map { "Removing \($0)" }
                ?? "Going from \(testSet.name(of: change.baseline)) to \(testSet.name(of: change.variant))"
            let moreOrLess = abs(mean) > abs(overall) ? "more" : "less"
            let degree = mean * overall < 0 ? "the other way" : moreOrLess
            title = "\(subject) changes \(name) \(degree) in the category \(category):"
        }
        // Of two categories, each differs if the other does.
        let all = [(category, column)] + columns.flatMap { column in column.distinct.map { ($0, column) } }
        let named = all.uniqued(by: \.0).prefix(isSplitInTwo ? 1 : .max)
        let others = named.dropFirst().map { category, column in
            let owner = testSet.competitorIDs.count > 2 ? " of \(testSet.name(of: column.variantID))" : ""
            return
                "\(category) (\(testSet.name(column.metric))\(owner) \(text(column.mean(in: category), in: column)))"
        }
        return Finding(
            kind: .category, title: title,
            text: "\(text(mean, in: column)) there, against \(text(overall, in: column)) over all categories."
                + (others.isEmpty
                    ? "" : " Also significant: \(Phrase.list(others, atMost: 5, of: "group"))."),
            claims: named.map { claim(about: $0, in: $1) })
    }

    /// The column that orders the table and chooses the videos.
    ///
    /// - Parameter metric: the metric with the largest effect.
    func leadingColumn(preferring metric: MetricInfo?) -> Column? {
        if let distinctColumn { return distinctColumn }
        // A rate is 0 or 1 for a single video, which says little about a small category.
        let available = columns.map(\.metric).uniqued().usualFirst
        let wanted =
            available.first { $0 == metric } ?? available.first { $0.isRate != true } ?? available.first
        let candidates = columns.filter { $0.metric == wanted }
        let planned = candidates.filter { $0.change?.step != nil }
        return (planned.isEmpty ? candidates : planned).max { overallSize($0) < overallSize($1) }
    }

    private func overallSize(_ column: Column) -> Double {
        column.change == nil ? 0 : abs(column.mean(in: nil) ?? 0)
    }

    private func text(_ value: Double?, in column: Column) -> String {
        column.change == nil
            ? NumberFormat.cell(value, of: column.metric) : NumberFormat.signed(value, of: column.metric)
    }
}

// MARK: - The table

extension CategoryResults {
    private var isOfOneModel: Bool { testSet.competitorIDs.count == 1 }

    /// The columns that the table would have if it had room for all. A row has one N, so they need the same samples.
    private func columns(like leading: Column) -> [Column] {
        columns.filter {
            isOfOneModel
                || $0.metric == leading.metric && testSet.haveSameBlock($0.variantID, leading.variantID)
        }
    }

    /// Chooses the columns that fit: the leading one and one for each representative, then those with a distinct category, then
    /// the largest differences or main metrics.
    private func fitting(_ all: [Column], beside leading: Column, atMost limit: Int) -> [Column] {
        // The table of one model is turned if it has few categories.
        guard !isOfOneModel || !hasFewCategories else { return all }
        let ofRepresentatives = (isOfOneModel ? [] : testSet.context.representatives).compactMap { chosen in
            all.firstIndex { $0.variantID == chosen.id }
                ?? all.firstIndex { $0.change?.baseline == chosen.id }
        }
        let ofLeading = all.firstIndex {
            $0.metric == leading.metric && $0.variantID == leading.variantID && $0.change == leading.change
        }
        let required = Set(ofRepresentatives + [ofLeading].compactMap(\.self))
        let usual = all.map(\.metric).usualFirst
        // The closure gives each column a priority.
        return Array(all.indices).keepingLargest(max(limit, required.count)) { index in
            if required.contains(index) { return .infinity }
            let column = all[index]
            if !column.distinct.isEmpty { return .greatestFiniteMagnitude }
            return isOfOneModel ? -Double(usual.firstIndex(of: column.metric) ?? 0) : overallSize(column)
        }.map { all[$0] }
    }

    /// The categories from the worst to the best.
    private func order(in column: Column) -> [String] {
        let means = Dictionary(grouping: column.samples, by: \.category).mapValues { samples in
            column.metric.sign * (Summary(samples.map(\.value))?.mean ?? 0)
        }
        return column.samples.map(\.category).uniqued().sorted {
            means[$0, default: 0] < means[$1, default: 0]
        }
    }

    /// The categories that the table lists. If there are too many, those in the middle are omitted.
    private struct Rows {
        var first: [String]
        var omitted = 0
        var last: [String] = []

        init(_ ordered: [String]) {
            first = ordered
            guard ordered.count > mostRows else { return }
            first = Array(ordered.prefix(mostRows / 2))
            last = ordered.suffix(mostRows / 2)
            omitted = ordered.count - mostRows
        }

        var gap: String { "… " + CountText.text(omitted, "more category", "more categories") }
    }

    /// Returns the table with as many columns as fit the page. The result is empty if there are fewer than two categories with scores.
    ///
    /// - Parameter details: the address of the tables of all metrics and categories.
    func blocks(led leading: Column, details: String?) -> [Block] {
        guard order(in: leading).count > 1 else { return [] }
        let tables = (1...Self.mostColumns).reversed().lazy.map {
            table(led: leading, columns: $0, details: details)
        }
        let fitting = tables.first { isOfOneModel || $0.narrowestWidth <= MainTable.width }
        return [.table(fitting ?? table(led: leading, columns: 1, details: details))]
    }

    private func table(led leading: Column, columns limit: Int, details: String?) -> Table {
        let ordered = order(in: leading)
        let metric = leading.metric
        let counts = Dictionary(grouping: leading.samples, by: \.category).mapValues(\.count)
        let categories = Rows(ordered)

        let candidates = columns(like: leading)
        let shown = fitting(candidates, beside: leading, atMost: limit)
        let changes = shown.compactMap(\.change)
        let baselines = changes.map(\.baseline)
        // The first column has the baseline's own scores, if all differences start from one variant.
        let sharedBaseline = Set(baselines).count == 1 ? baselines[0] : nil
        let baseID = testSet.reference == .previous ? testSet.competitorIDs.first : sharedBaseline
        let base = baseID.flatMap { leading.change == nil ? nil : column(metric, of: $0) }.map(
            onCommonSamples)
        // A representative whose differences are withheld has its own scores.
        let present = Set(shown.map(\.variantID) + baselines + [base?.variantID].compactMap(\.self))
        let absent = testSet.context.representatives.map(\.id).filter {
            !present.contains($0) && testSet.hasVariant($0) && testSet.haveSameBlock($0, leading.variantID)
        }
        let means = absent.compactMap { column(metric, of: $0) }.map(onCommonSamples)
        let all = [base].compactMap(\.self) + means + shown
        func row(_ category: String?) -> [Table.Cell] {
            let name = category.map { Table.Cell($0) } ?? Table.Cell([.strong("All")])
            return [name, "\(category.flatMap { counts[$0] } ?? leading.samples.count)"]
                + all.map { column in
                    let isDistinct = category.map(column.distinct.contains) ?? false
                    return Table.Cell(
                        text(column.mean(in: category), in: column),
                        suffix: isDistinct ? "\u{A0}" + Self.mark : "")
                }
        }
        var rows = categories.first.map(row)
        if categories.omitted > 0 { rows.append([Table.Cell(categories.gap), "…"] + all.map { _ in "…" }) }
        rows += categories.last.map(row)

        var note: [Span] = []
        if shown.flatMap(\.distinct).contains(where: (categories.first + categories.last).contains) {
            note.append(.text("\(Self.mark) Significantly different from the other categories. "))
        }
        if !means.isEmpty, leading.change != nil { note.append("Numbers without a sign are means. ") }
        if shown.count < candidates.count {
            let noun = isOfOneModel ? "metrics" : "comparisons"
            note.append(.text("Only \(shown.count) of \(candidates.count) \(noun) are shown. "))
        }
        if let details { note.append(.reference("Every metric by category", to: details)) }
        let table = Table(
            "main-categories", title: [.text(subject(leading, base: base))],
            columns: Table.texts("Category")
                + Table.numbers(["Samples"] + all.map { title(of: $0, beside: changes) }),
            rows: rows + [row(nil)], groupStarts: [rows.count], note: note)
        return isOfOneModel ? fitted(table) : table
    }

    /// Whether a table of one model with a column for each category, and one for all, fits the page.
    private var hasFewCategories: Bool { testSet.content.testSet.categories.count <= Self.mostColumns }

    /// A table with more metrics than fit side by side is turned, so that the categories are its columns.
    private func fitted(_ table: Table) -> Table {
        let metricColumns = table.columns.count - 2  // The first two are "Category" and "Samples".
        guard metricColumns > Self.mostColumns else { return table }
        let categories = table.rows.map { $0[0].spans.map(\.plain).joined() }
        let rows = table.columns.indices.dropFirst().map { column in
            [Table.Cell(table.columns[column].title)] + table.rows.map { $0[column] }
        }
        return Table(
            table.name, title: table.title, columns: Table.texts("Metric") + Table.numbers(categories),
            rows: rows,
            groupStarts: [1], note: table.note)
    }

    private func title(of column: Column, beside changes: [PageTestSet.Change]) -> String {
        if isOfOneModel {
            return column.metric.title + column.metric.direction.arrow
        }
        return column.change.map { testSet.title(of: $0, beside: changes) }
            ?? testSet.name(of: column.variantID)
    }

    private func subject(_ leading: Column, base: Column?) -> String {
        let name = testSet.name(leading.metric).withCapital
        guard leading.change != nil else {
            return isOfOneModel
                ? "Means by category, sorted by \(testSet.name(leading.metric))." : "\(name) by category."
        }
        guard let base else { return "Differences in \(testSet.name(leading.metric))." }
        let isRemoval = testSet.labels.isAblation && leading.change?.step?.component != nil
        let removal = testSet.reference == .previous ? "further removal" : "removal"
        let others = isRemoval ? "its change with each \(removal)" : "the differences from it"
        return "\(name) of \(testSet.name(of: base.variantID)), and \(others)."
    }
}
