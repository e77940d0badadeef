import Analysis

// MARK: - Pictures

extension FirstPage {
    /// An animated picture of videos.
    struct Animation {
        var path: String
        var videos: SideBySide
    }

    /// The test set of the chart and the videos: that with the largest effect, or else with the most variants. nil if the paper's
    /// tables show all test sets.
    private var featured: CategoryResults? {
        func interest(_ testSet: PageTestSet) -> [Double] {
            [effects(in: testSet).first?.size ?? 0, Double(testSet.competitorIDs.count)]
        }
        return categories.max { interest($0.testSet).lexicographicallyPrecedes(interest($1.testSet)) }
    }

    /// The largest first.
    private func effects(in testSet: PageTestSet) -> [Finding] {
        let ownFindings = findings.filter {
            $0.testSet == testSet.name && ($0.metric != nil || $0.kind == .saving)
        }
        return ownFindings.sorted { $0.size > $1.size }
    }

    private func leadingColumn(of results: CategoryResults) -> CategoryResults.Column? {
        let metrics = effects(in: results.testSet).compactMap(\.metric)
        return results.leadingColumn(
            preferring: metrics.first(where: results.testSet.context.videoMetrics.contains))
    }

    /// nil on the page of a single test set.
    var featuredTestSet: String? { (featured?.testSet ?? testSets.upToDate[0]).name }

    var chart: Chart? {
        guard let featured else { return nil }
        if featured.testSet.competitorIDs.count == 1,
            let byCategory = leadingColumn(of: featured).flatMap(featured.chart)
        {
            return Chart(byCategory, path: PageTestSet.chartPath)
        }
        return featured.testSet.chart(for: effects(in: featured.testSet))
    }

    package var sideBySide: SideBySide? {
        guard let featured else { return nil }
        let hasRivals = featured.testSet.design.fullModelAmongRivals != nil
        let ownFindings = findings.filter {
            $0.testSet == featured.testSet.name && (!hasRivals || $0.factor?.kind == .component)
        }
        // Other pages show a typical sample of each category.
        let showsLoss =
            featured.testSet.design.steps.contains { $0.component != nil }
            || ownFindings.contains { $0.largeLosses != nil }
        let ofFinding = showsLoss ? featured.columnWithLargestLoss(among: ownFindings) : nil
        return featured.testSet.sideBySide(by: ofFinding ?? leadingColumn(of: featured))
    }
}

// MARK: - The outline

extension FirstPage {
    /// With more test sets, only the featured one and those with a significant category get a section.
    private static let mostCategorySections = 4

    func markdown(chart: Chart?, animation: Animation?, links: Links) -> String {
        MarkdownRenderer().render(document(chart: chart, animation: animation, links: links))
    }

    func document(chart: Chart?, animation: Animation?, links: Links) -> Document {
        var blocks: [Block] = [.heading(1, title), .paragraph(Self.opening(testSets))]
        let (opening, later) = aroundTable(
            findings.filter { $0.part != .categories && !isBelowPaperTable($0) })
        if !opening.isEmpty { blocks.append(.list(opening.map(\.spans))) }

        if let reproduction {
            blocks += reproduction.blocks(links) { testSet in
                findings.filter { $0.testSet == testSet && isBelowPaperTable($0) }.map { $0.placed(in: nil) }
            }
        }
        blocks += tableBlocks(links)
        if !later.isEmpty { blocks.append(.list(later.map(\.spans))) }
        blocks += testSets.flatMap(\.totals).map(Block.paragraph)
        blocks += mainEffects.flatMap(\.blocks)

        let isByCategory = chart?.drawing is CategoryChart
        if let chart, !isByCategory {
            blocks.append(.figure(path: chart.path, alternative: chart.description, caption: []))
        }
        blocks += categoryBlocks(chart: isByCategory ? chart : nil, links)

        if let animation {
            let videos = animation.videos
            blocks.append(Self.heading("Videos", of: featuredTestSet))
            blocks.append(
                .figure(
                    path: animation.path,
                    alternative: "Videos side by side: " + videos.columns.joined(separator: "; "),
                    caption: [.text(videos.caption)]))
        }
        var setUp = SetUp(testSets, design: design, missing: missing, command: command)
        setUp.isOfPaper = tables.isEmpty
        let onWeights = findings.filter { $0.claims.contains { $0.kind == .weights && $0.text != nil } }
        setUp.metricsWithStatedWeights = Set(onWeights.flatMap(\.leads).map(\.metric.id))
        return Document(blocks + setUp.blocks(links))
    }

    /// A factorial design has so much to say that only its problems and a line for each component come before the table.
    private func aroundTable(_ all: [Finding]) -> (before: [Finding], after: [Finding]) {
        guard !mainEffects.isEmpty else { return (all, []) }
        var before: [Finding] = []
        var after: [Finding] = []
        for var finding in all {
            if finding.part == .remarks || [.interaction, .noInteraction].contains(finding.kind) {
                after.append(finding)
                continue
            }
            if finding.largeLosses != nil, let factor = finding.factor {
                after.append(
                    Finding(kind: finding.kind, title: factor.name + ":", text: finding.remark).placed(
                        in: finding.testSet))
                finding.remark = ""
            }
            before.append(finding)
        }
        return (before, after)
    }

    private func isBelowPaperTable(_ finding: Finding) -> Bool {
        guard finding.part == .answers, let testSet = testSets.first(where: { $0.name == finding.testSet })
        else {
            return false
        }
        return reproduction?.covers(testSet.context) == true
    }

    private static func heading(_ text: String, of testSet: String?) -> Block {
        .heading(2, text + (testSet.map { " (\($0))" } ?? ""))
    }

    /// Each table with its legend, then the caveats of them all.
    private func tableBlocks(_ links: Links) -> [Block] {
        var blocks: [Block] = []
        for table in tables {
            let names = table.testSets.compactMap(\.name)
            if table.testSets.count < testSets.count || names.count == 1 {
                blocks.append(.heading(2, "Results on " + Phrase.list(names, atMost: 4, of: "test set")))
            }
            blocks.append(
                table.measures.isEmpty
                    ? Self.noValues : .table(table.onPage(details: links.details, below: findings)))
        }
        let caveats = tables.flatMap(\.testSets).caveats(except: Self.isStatedElsewhere)
        if !caveats.isEmpty { blocks.append(.paragraph([.text(caveats.joined(separator: " "))])) }
        return blocks
    }

    /// - Parameter chart: that of the featured test set, if it is by category.
    private func categoryBlocks(chart: Chart?, _ links: Links) -> [Block] {
        let divided = categories.filter {
            $0.testSet.content.testSet.categories.count > 1 && leadingColumn(of: $0) != nil
        }
        let featuredTestSet = featuredTestSet
        var blocks: [Block] = []
        var others: [[Span]] = []
        for results in divided {
            let testSet = results.testSet
            let details = links.categories(testSet.name)
            guard
                divided.count <= Self.mostCategorySections || testSet.name == featuredTestSet
                    || results.finding != nil
            else {
                others.append([.reference(testSet.name ?? "", to: details)])
                continue
            }
            guard let leading = leadingColumn(of: results) else { continue }
            let section = results.blocks(led: leading, details: links.isStandalone ? nil : details)
            guard !section.isEmpty else { continue }
            blocks += [Self.heading("By category", of: testSet.name)] + section

            // An ablation has the chart of its effects, and the charts of the details leave no category out.
            let wantsChart =
                !testSet.labels.isAblation
                && testSet.content.testSet.categories.count <= CategoryResults.mostRows
                && testSet.variants.count == testSet.content.variants.count
            if let chart, testSet.name == featuredTestSet {
                blocks.append(.figure(path: chart.path, alternative: chart.description, caption: []))
            } else if wantsChart, let ownChart = testSet.context.charts.categories[leading.metric.id] {
                blocks.append(
                    .figure(
                        path: links.file(testSet.name, ownChart.path), alternative: ownChart.drawing.title,
                        caption: []))
            }
        }
        if !others.isEmpty, !links.isStandalone {
            blocks.append(
                .paragraph(["Categories of the other test sets: "] + others.joined(separator: [", "]) + ["."])
            )
        }
        return blocks
    }
}

// MARK: - VBench

extension PageTestSet {
    private struct Total {
        /// nil for VBench-I2V.
        var mode: VBenchDimension.Mode?
        var variantID: String
        var value: Double?
    }

    /// A paragraph for each of VBench's leaderboards, with the totals of the variants of the main table.
    fileprivate var totals: [[Span]] {
        let report = context.report
        var all = report.shownTotals.map { Total(variantID: $0.variantID, value: $0.total?.value) }
        all += report.vbenchScores.map {
            Total(mode: $0.mode, variantID: $0.variantID, value: $0.total?.value)
        }

        return all.filter { hasVariant($0.variantID) && $0.value != nil }.grouped(by: \.mode).map { alike in
            let mode = alike[0].mode
            let values = alike.map { total in
                let owner = competitorIDs.count > 1 ? labels[total.variantID] + " " : ""
                return owner + NumberFormat.fixed(total.value, decimals: 2, scale: 100)
            }
            let owners = alike.compactMap { context.variantsByID[$0.variantID] }
            let comparability = Comparability(
                all: owners.map { Comparability(withLeaderboard: mode, of: $0, report) })
            let title = "\(mode?.title ?? "VBench-I2V") total\(name.map { " (\($0))" } ?? ""):"
            return [.strong(title), .text(" \(values.joined(separator: "; ")). ")]
                + comparability.line(against: "the leaderboard")
        }
    }
}
