import AnalysisTestSupport
import Foundation
import Reports
import Statistics
import TestSupport
import Testing

@Suite struct TableFileTests {
    private func files(_ document: Document) -> [String: String] {
        Dictionary(uniqueKeysWithValues: MarkdownRenderer().tableFiles(document).map { ($0.path, $0.text) })
    }

    private func file(_ name: String, of content: ReportContent) throws -> String {
        try #require(files(try Report(content).namedTables)["tables/\(name).md"]).withoutPadding
    }

    /// One model for each list of values, with one sample for each value.
    private func content(_ values: [[Double]], scale: Double = 100) -> ReportContent {
        let scores = values.enumerated().flatMap { model, values in
            values.enumerated().map { sample, value in
                ReportContent.Score(
                    video: .init(sample: "s\(sample)", category: "c", variantID: "m\(model)"), metric: "m",
                    value: value)
            }
        }
        return ReportContent(
            title: "T",
            testSet: .init(
                id: "s", version: "1", title: "S", categories: [.init(name: "c", samples: values[0].count)]),
            variants: values.indices.map { Variant(id: "m\($0)", title: "Model \($0)", seeds: []) },
            metrics: [
                .init(id: "m", version: 1, title: "M", direction: .higher, scale: scale, source: "here")
            ],
            scores: scores, provenance: SampleContent.provenance)
    }

    private func summaryCells(_ content: ReportContent) throws -> [String] {
        let row = try #require(
            try file("summary", of: content).split(separator: "\n").first { $0.hasPrefix("| M ↑") })
        return row.dropLast(2).components(separatedBy: " | ").dropFirst().map(\.self)
    }

    /// 41 values, evenly spread around a mean.
    private func around(_ mean: Double, step: Double) -> [Double] {
        (-20...20).map { mean + step * Double($0) }
    }

    @Test func everyFileNamesItsDataAndWeightsOnce() throws {
        var content = SampleContent.demo
        for place in content.metrics.indices { content.metrics[place].card = "Folder" }
        let found = files(try Report(content).namedTables)
        for name in ["summary", "ablation", "categories", "categories-clipsim", "runtime"] {
            #expect(found["tables/\(name).md"] != nil, "\(name)")
        }
        for (path, text) in found {
            #expect(
                text.contains("Data: Demo clips (test set demo, version 1). N = 32 videos per variant"),
                "\(path)")
            #expect(text.ranges(of: "synthetic weights").count == 1, "\(path)")
            for markup in ["<u>", "&amp;", "&lt;", "](#", "\\[", "\\_", "†"] {
                #expect(!text.contains(markup), "\(path): \(markup)")
            }
        }
    }

    @Test func theReportSaysItsWeightsOnce() throws {
        let text = MarkdownRenderer().render(try Report(SampleContent.demo).document)
        #expect(text.lowercased().ranges(of: "synthetic weights").count == 1)
    }

    @Test func theLabelNamesWhatHasDemoWeightsWhereOthersDoNot() throws {
        var content = SampleContent.demo
        content.curves = []
        content.provenance.weights = []
        content.testSet.id = "folder"
        for place in content.metrics.indices { content.metrics[place].weights = .official }
        for place in content.variants.indices { content.variants[place].weights = .demo }
        let text = MarkdownRenderer().render(try Report(content).document)
        #expect(text.contains("**Made with demo weights (the model).**"))
        #expect(text.contains("draws only toy scenes"))
    }

    @Test func categoriesAreRowsAndMetricsAreColumns() throws {
        var content = SampleContent.make(
            categories: ["Pet": 2, "Food": 1], metrics: Array(SampleContent.metrics.prefix(2)))
        for place in content.scores.indices {
            let isPet = content.scores[place].video.category == "Pet"
            content.scores[place].value =
                content.scores[place].metric == "subject_consistency" ? (isPet ? 0.9 : 0.6) : 0.5
        }
        content.metrics.append(SampleContent.metric("fvd", "FVD", .lower, weights: nil))
        content.setValues = [.init(variantID: "full", metric: "fvd", value: 1, videos: 3, vectors: 3)]
        let text = try file("categories", of: content)
        #expect(text.ranges(of: "| Pet | 2 | 90.00 | 50.00 |").count == content.variants.count)
        #expect(text.contains("| **All** | **3** | 80.00 | 50.00 |"))
        #expect(text.ranges(of: "Not shown by category: FVD.").count == 1)
    }

    @Test func chosenMetricsKeepTheirNumbers() throws {
        let report = try Report(SampleContent.demo)
        let narrowed = files(report.showing(Selection(metrics: ["clipsim"])).namedTables)
        for name in ["summary", "ablation", "categories"] {
            let text = try #require(narrowed["tables/\(name).md"])
            #expect(text.contains("CLIPSIM"), "\(name)")
            #expect(!text.contains("Subject consistency"), "\(name)")
        }
        let rows = try #require(narrowed["tables/summary.md"]).split(separator: "\n")
        let row = try #require(rows.first { $0.hasPrefix("| CLIPSIM") })
        let whole = try file("summary", of: SampleContent.demo)
        for value in row.matches(of: #/\*\*[0-9.]+\*\*/#) { #expect(whole.contains(value.output)) }
    }

    @Test func theAblationTableComesFirst() throws {
        #expect(try Report(SampleContent.demo).namedTables.tablesByName.first?.name == "ablation")
    }

    @Test func staleFilesGoAndTheUsersStay() throws {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString)
        defer { try? FileManager.default.removeItem(at: folder) }
        try Report.write("mine", to: folder.appendingPathComponent("tables/notes.md"))
        try Report(SampleContent.small).write(to: folder, formats: [.markdown, .tables])
        try Report(content([[0.5]])).write(to: folder, formats: [.markdown])
        let names = try FileManager.default.contentsOfDirectory(atPath: folder.path + "/tables")
        #expect(names.contains("summary.md"))
        #expect(names.contains("notes.md"))
        #expect(names.contains("summary.csv"))
        #expect(!names.contains("ablation.md"))
    }

    @Test func aWideTableIsOneTable() {
        let titles = (1...9).map { "Background consistency \($0)" }
        let table = Table(
            "t", title: ["Caption."],
            columns: [.init("Model")] + titles.map { .init($0, .trailing) },
            rows: [["ours"] + (1...9).map { Table.Cell("\($0)") }], note: ["Note."])
        let tables = WrittenPage.tables(in: MarkdownRenderer().render(Document([.table(table)])))
        #expect(tables.map(\.[0]) == [["Model"] + titles])
    }

    @Test func oneAsymmetricIntervalGivesTheWholeTableBrackets() throws {
        let even = around(0.5, step: 0.01)
        let skewed = [Double](repeating: 0.95, count: 38) + [0.1, 0.3, 0.5]
        #expect(try summaryCells(content([even, even.map { $0 + 0.2 }])).allSatisfy { $0.contains(" ±") })
        #expect(try summaryCells(content([even, skewed])).allSatisfy { $0.contains(" [") })
    }

    @Test func plusMinusIsHalfTheInterval() throws {
        let one = content([around(0.5, step: 0.01)])
        let interval = try #require(try Report(one).aggregates.group(variantID: "m0", metric: "m")?.interval)
        let half = NumberFormat.fixed((interval.upper - interval.lower) / 2, decimals: 2, scale: 100)
        #expect(try summaryCells(one) == ["50.00 ±\(half)"])
    }

    @Test func wideIntervalsDoNotRoundValuesAway() throws {
        let cells = try summaryCells(content([0.16, 0.04, 0.09].map { around($0, step: 5) }, scale: 1))
        #expect(cells.map { $0.prefix { $0 != " " }.filter { $0 != "*" } } == ["0.16", "0.04", "0.09"])
    }

    @Test func onlyACustomMetricGetsMoreDigits() throws {
        var close = content([0.5, 0.50001].map { around($0, step: 0.01) })
        #expect(try Report(close).decimals(for: close.metrics[0]) == 2)
        close.metrics[0].id = "m@external"
        for index in close.scores.indices { close.scores[index].metric = "m@external" }
        #expect(try Report(close).decimals(for: close.metrics[0]) == 3)
    }

    @Test(arguments: [([0.0015, 0.0025], 4), ([0.000_02, 0.000_9], 6), ([0.5, 0.7], 2), ([1e-17, 3], 2)])
    func smallCustomScoresKeepTwoSignificantDigits(means: [Double], decimals: Int) throws {
        var small = content(means.map { around($0, step: $0 / 100) }, scale: 1)
        small.metrics[0].id = "m@external"
        for index in small.scores.indices { small.scores[index].metric = "m@external" }
        #expect(try Report(small).decimals(for: small.metrics[0]) == decimals)
    }

    @Test func equalValuesAreNotBold() throws {
        let same = around(0.5, step: 0.01)
        #expect(try summaryCells(content([same, same, same])).allSatisfy { !$0.contains("*") })
    }

    @Test func aCustomTestSetIsNotCalledByThePapersNames() throws {
        var content = SampleContent.demo
        content.testSet.id = "folder"
        content.testSet.title = "testset"
        content.metrics.append(SampleContent.metric("fvd@i3d-tats", "FVD", .lower, weights: nil))
        content.setValues = [
            .init(variantID: "full", metric: "fvd@i3d-tats", value: 1, videos: 32, vectors: 32)
        ]
        let document = PaperDocument([try Report(content)], withPublished: false).document
        let csv = TablesCSV().files(document).map { $0.path + $0.text }.joined()
        for text in [MarkdownRenderer().render(document), LaTeXRenderer().render(document), csv] {
            #expect(text.contains("testset"))
            #expect(text.contains("synthetic weights"))
            for name in ["ucf-101", "i2v-bench", "gpu", "(published)"] {
                #expect(!text.lowercased().contains(name), "\(name)")
            }
        }
    }

    @Test func everyEntryOfTheContentsLeadsToASection() throws {
        let page = try HTMLRenderer(title: "t").render(try Report(SampleContent.demo).document)
        let contents = try #require(page.firstMatch(of: #/<nav .*</nav>/#)).output
        let targets = contents.matches(of: #/href="#([^"]+)"/#).map(\.output.1)
        #expect(targets.prefix(2) == ["summary", "samples"])
        #expect(targets.contains("by-category"))
        for target in targets { #expect(page.ranges(of: "id=\"\(target)\"").count == 1, "\(target)") }
    }
}
