import Analysis

// MARK: - Pictures

extension FirstPage {
    /// An animated picture of videos.
    struct Animation {
        var path: String
        var videos: SideBySide
    }

    /// The suite of the chart and the videos: that with the largest effect, or else with the most variants. nil if the paper's
    /// tables show all suites.
    private var featured: CategoryResults? {
        func interest(_ suite: PageSuite) -> [Double] {
            [effects(in: suite).first?.size ?? 0, Double(suite.competitorIDs.count)]
        }
        return categories.max { interest($0.suite).lexicographicallyPrecedes(interest($1.suite)) }
    }

    /// The largest first.
    private func effects(in suite: PageSuite) -> [Finding] {
        let own = findings.filter { $0.suite == suite.name && ($0.metric != nil || $0.kind == .saving) }
        return own.sorted { $0.size > $1.size }
    }

    private func leadingColumn(of results: CategoryResults) -> CategoryResults.Column? {
        let metrics = effects(in: results.suite).compactMap(\.metric)
        return results.leadingColumn(
            preferring: metrics.first(where: results.suite.context.videoMetrics.contains))
    }

    /// nil on the page of a single suite.
    var featuredSuite: String? { (featured?.suite ?? suites.upToDate[0]).name }

    var chart: Chart? {
        guard let featured else { return nil }
        if featured.suite.competitorIDs.count == 1,
            let byCategory = leadingColumn(of: featured).flatMap(featured.chart)
        {
            return Chart(byCategory, path: PageSuite.chartPath)
        }
        return featured.suite.chart(for: effects(in: featured.suite))
    }

    package var sideBySide: SideBySide? {
        guard let featured else { return nil }
        let hasRivals = featured.suite.design.fullModelAmongRivals != nil
        let own = findings.filter {
            $0.suite == featured.suite.name && (!hasRivals || $0.factor?.kind == .component)
        }
        // Other pages show a typical sample of each category.
        let showsLoss =
            featured.suite.design.steps.contains { $0.component != nil }
            || own.contains { $0.largeLosses != nil }
        let ofFinding = showsLoss ? featured.columnWithLargestLoss(among: own) : nil
        return featured.suite.sideBySide(by: ofFinding ?? leadingColumn(of: featured))
    }
}

// MARK: - The outline

extension FirstPage {
    /// With more suites, only the featured one and those with a significant category get a section.
    private static let mostCategorySections = 4

    func markdown(chart: Chart?, animation: Animation?, links: Links) -> String {
        MarkdownRenderer().render(document(chart: chart, animation: animation, links: links))
    }

    func document(chart: Chart?, animation: Animation?, links: Links) -> Document {
        var blocks: [Block] = [.heading(1, title), .paragraph(Self.opening(suites))]
        let (opening, later) = aroundTable(
            findings.filter { $0.part != .categories && !isBelowPaperTable($0) })
        if !opening.isEmpty { blocks.append(.list(opening.map(\.spans))) }

        if let reproduction {
            blocks += reproduction.blocks(links) { suite in
                findings.filter { $0.suite == suite && isBelowPaperTable($0) }.map { $0.placed(in: nil) }
            }
        }
        blocks += tableBlocks(links)
        if !later.isEmpty { blocks.append(.list(later.map(\.spans))) }
        blocks += suites.flatMap(\.totals).map(Block.paragraph)
        blocks += mainEffects.flatMap(\.blocks)

        let isByCategory = chart?.drawing is CategoryChart
        if let chart, !isByCategory {
            blocks.append(.figure(path: chart.path, alternative: chart.description, caption: []))
        }
        blocks += categoryBlocks(chart: isByCategory ? chart : nil, links)

        if let animation {
            let videos = animation.videos
            blocks.append(Self.heading("Videos", of: featuredSuite))
            blocks.append(
                .figure(
                    path: animation.path,
                    alternative: "Videos side by side: " + videos.columns.joined(separator: "; "),
                    caption: [.text(videos.caption)]))
        }
        var setUp = SetUp(suites, design: design, missing: missing, command: command)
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
                        in: finding.suite))
                finding.remark = ""
            }
            before.append(finding)
        }
        return (before, after)
    }

    private func isBelowPaperTable(_ finding: Finding) -> Bool {
        guard finding.part == .answers, let suite = suites.first(where: { $0.name == finding.suite }) else {
            return false
        }
        return reproduction?.covers(suite.context) == true
    }

    private static func heading(_ text: String, of suite: String?) -> Block {
        .heading(2, text + (suite.map { " (\($0))" } ?? ""))
    }

    /// Each table with its legend, then the caveats of them all.
    private func tableBlocks(_ links: Links) -> [Block] {
        var blocks: [Block] = []
        for table in tables {
            let names = table.suites.compactMap(\.name)
            if table.suites.count < suites.count || names.count == 1 {
                blocks.append(.heading(2, "Results on " + Phrase.list(names, atMost: 4, of: "test set")))
            }
            blocks.append(
                table.measures.isEmpty
                    ? Self.noValues : .table(table.onPage(details: links.details, below: findings)))
        }
        let caveats = tables.flatMap(\.suites).caveats(except: Self.isStatedElsewhere)
        if !caveats.isEmpty { blocks.append(.paragraph([.text(caveats.joined(separator: " "))])) }
        return blocks
    }

    /// - Parameter chart: that of the featured suite, if it is by category.
    private func categoryBlocks(chart: Chart?, _ links: Links) -> [Block] {
        let divided = categories.filter {
            $0.suite.content.suite.categories.count > 1 && leadingColumn(of: $0) != nil
        }
        let featuredSuite = featuredSuite
        var blocks: [Block] = []
        var others: [[Span]] = []
        for results in divided {
            let suite = results.suite
            let details = links.categories(suite.name)
            guard
                divided.count <= Self.mostCategorySections || suite.name == featuredSuite
                    || results.finding != nil
            else {
                others.append([.reference(suite.name ?? "", to: details)])
                continue
            }
            guard let leading = leadingColumn(of: results) else { continue }
            let section = results.blocks(led: leading, details: links.isStandalone ? nil : details)
            guard !section.isEmpty else { continue }
            blocks += [Self.heading("By category", of: suite.name)] + section

            // An ablation has the chart of its effects, and the charts of the details leave no category out.
            let wantsChart =
                !suite.labels.isAblation && suite.content.suite.categories.count <= CategoryResults.mostRows
                && suite.variants.count == suite.content.variants.count
            if let chart, suite.name == featuredSuite {
                blocks.append(.figure(path: chart.path, alternative: chart.description, caption: []))
            } else if wantsChart, let own = suite.context.charts.categories[leading.metric.id] {
                blocks.append(
                    .figure(
                        path: links.file(suite.name, own.path), alternative: own.drawing.title, caption: []))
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

extension PageSuite {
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
