import Analysis

// MARK: - Pictures

/// Assembles the first page as a document, and chooses its chart and videos.
extension FirstPage {
    /// An animated picture of videos.
    struct Animation {
        var path: String
        var videos: SideBySide
    }

    /// The test set of the chart and the videos: the one with the largest effect, or else with the most variants. It is nil if
    /// the paper's tables show all test sets.
    private var featured: CategoryResults? {
        func interest(_ testSet: PageTestSet) -> [Double] {
            [effects(in: testSet).first?.size ?? 0, Double(testSet.competitorIDs.count)]
        }
        return categories.max { interest($0.testSet).lexicographicallyPrecedes(interest($1.testSet)) }
    }

    /// Returns the effects in a test set, the largest first.
    private func effects(in testSet: PageTestSet) -> [Finding] {
        findings.filter { $0.testSet == testSet.name && $0.kind == .effect }.sorted { $0.size > $1.size }
    }

    private func leadingColumn(of results: CategoryResults) -> CategoryResults.Column? {
        let videoMetrics = results.testSet.context.videoMetrics
        let effects = effects(in: results.testSet)
        let leads = effects.compactMap(\.largestLead) + effects.flatMap(\.leads)
        return results.leadingColumn(preferring: leads.map(\.metric).first(where: videoMetrics.contains))
    }

    /// The name of the test set of the chart and the videos, or nil on the page of a single test set.
    var featuredTestSet: String? { (featured?.testSet ?? testSets.upToDate[0]).name }

    var chart: Chart? { featured.flatMap { $0.testSet.chart(for: effects(in: $0.testSet)) } }

    package var sideBySide: SideBySide? {
        featured.flatMap { $0.testSet.sideBySide(by: leadingColumn(of: $0)) }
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
        let lines = findings.filter { !isBelowPaperTable($0) }
        if !lines.isEmpty { blocks.append(.list(lines.map { $0.spans + Self.link(from: $0, links) })) }

        if let reproduction {
            blocks += reproduction.blocks(links) { testSet in
                findings.filter { $0.testSet == testSet && isBelowPaperTable($0) }.map { $0.placed(in: nil) }
            }
        }
        blocks += tableBlocks(links)
        // Test sets with the same formats share the table of the first.
        let formats = testSets.upToDate.compactMap(FormatTable.init).map(\.table)
        blocks += formats.uniqued { $0.rows.map { $0.map(\.plain) } }.map(Block.table)
        blocks += testSets.flatMap(\.totals).map(Block.paragraph)
        blocks += mainEffects.flatMap(\.blocks)

        if let animation {
            let videos = animation.videos
            blocks.append(Self.heading("Videos", of: featuredTestSet))
            blocks.append(
                .figure(
                    path: animation.path,
                    alternative: "Videos side by side: " + videos.columns.joined(separator: "; "),
                    caption: videos.caption.isEmpty ? [] : [.text(videos.caption)]))
        }
        if let chart { blocks.append(.figure(path: chart.path, alternative: chart.description, caption: [])) }
        blocks += categoryBlocks(links)

        var setUp = SetUp(testSets, design: design, missing: missing, command: command)
        setUp.isOfPaper = tables.isEmpty
        return Document(blocks + setUp.blocks(links))
    }

    private static func link(from caveat: Finding, _ links: Links) -> [Span] {
        guard let testSet = caveat.measuredAtEqualMotion.first, !links.isStandalone else { return [] }
        let target = links.section(testSet, Block.anchor(EqualMotionSection.title))
        return [" ", .reference("The differences at equal motion", to: target), "."]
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

    private func categoryBlocks(_ links: Links) -> [Block] {
        let withSeveralCategories = categories.filter {
            $0.testSet.content.testSet.categories.count > 1 && leadingColumn(of: $0) != nil
        }
        let featuredTestSet = featuredTestSet
        var blocks: [Block] = []
        var linksToOthers: [[Span]] = []
        for results in withSeveralCategories {
            let testSet = results.testSet
            let details = links.section(testSet.name, Links.categoriesAnchor)
            let hasRoomForAll = withSeveralCategories.count <= Self.mostCategorySections
            guard hasRoomForAll || testSet.name == featuredTestSet || results.finding != nil else {
                linksToOthers.append([.reference(testSet.name ?? "", to: details)])
                continue
            }
            guard let leading = leadingColumn(of: results) else { continue }
            let section = results.blocks(led: leading, details: links.isStandalone ? nil : details)
            guard !section.isEmpty else { continue }
            blocks += [Self.heading("By category", of: testSet.name)] + section
        }
        if !linksToOthers.isEmpty, !links.isStandalone {
            blocks.append(
                .paragraph(
                    ["Categories of the other test sets: "] + linksToOthers.joined(separator: [", "]) + ["."])
            )
        }
        return blocks
    }
}

// MARK: - VBench

extension PageTestSet {
    private struct Total {
        /// The leaderboard's protocol, or nil for VBench-I2V.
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

        return all.filter { hasVariant($0.variantID) && $0.value != nil }.grouped(by: \.mode).map {
            totalsOfMode in
            let mode = totalsOfMode[0].mode
            let values = totalsOfMode.map { total in
                let owner = competitorIDs.count > 1 ? labels[total.variantID] + " " : ""
                return owner + NumberFormat.fixed(total.value, decimals: 2, scale: 100)
            }
            let owners = totalsOfMode.compactMap { context.variantsByID[$0.variantID] }
            let comparability = Comparability(
                all: owners.map { Comparability(withLeaderboard: mode, of: $0, report) })
            let title = "\(mode?.title ?? "VBench-I2V") total\(name.map { " (\($0))" } ?? ""):"
            return [.strong(title), .text(" \(values.joined(separator: "; ")). ")]
                + comparability.line(against: "the leaderboard")
        }
    }
}
