import AnalysisTestSupport
import Foundation
import Reports
import Testing

/// A table as `--formats json` prints it.
struct PrintedTable: Decodable {
    struct Column: Decodable {
        var title: String
        var group: String?
    }

    struct Cell: Decodable, Equatable {
        var text: String
        var remarks: String?
        var emphasis: String?
    }

    var caption: String
    var note: String
    var columns: [Column]
    var rows: [[Cell]]

    func column(_ index: Int) -> [Cell] { rows.map { $0[index] } }
}

extension SelectedResults {
    init(_ report: Report, _ selection: Selection = Selection(), style: TableStyle = .plainWithoutMarks) {
        var styled = report
        styled.style = style
        self.init([TestSet("Test set", styled)], selection: selection)
    }

    func files(ofTable name: String, in format: OutputFormat, width: PageWidth? = nil) throws -> ExcerptFiles
    {
        var options = ExcerptOptions(name: name)
        options.width = width
        return try #require(table(named: name), "\(name)").files(in: format, options)
    }

    func printed(_ name: String) throws -> PrintedTable {
        let text = try files(ofTable: name, in: .json).text
        return try #require(
            try JSONDecoder().decode([String: [PrintedTable]].self, from: Data(text.utf8))["tables"]?.first)
    }
}

extension TableStyle {
    static let plainWithoutMarks = TableStyle.plain(hasIntervals: false, hasMarks: false)
}

@Suite("Tables and figures with a selection")
struct SelectionTests {
    /// Four models whose means in `up` and `down` fall from a to d, far apart.
    private static func content(samples: Int = 12, lacking: String? = nil) -> ReportContent {
        let variants = ["a", "b", "c", "d"].map { Variant(id: $0) }
        var metrics = [VerdictContent.metric("up"), VerdictContent.metric("down", .lower)]
        for index in metrics.indices { metrics[index].family = .motion }
        return VerdictContent.make(variants, metrics: metrics, samples: samples, categories: 2) {
            variant, _, sample in
            let rank = Double(variants.firstIndex(of: variant) ?? 0)
            let noise = 0.002 * sin(Double(sample) * (rank + 1))
            return variant.id == lacking && sample > 5
                ? nil : 0.9 - 0.1 * rank + 0.004 * Double(sample) + noise
        }
    }

    private let report: Report

    init() throws { report = try Report(Self.content()) }

    @Test func boldAndUnderlineReferToTheRowsShown() throws {
        let results = SelectedResults(report, Selection(variants: ["d", "b", "c"]))
        let table = try results.printed("main")
        #expect(table.column(0).map(\.text) == ["d", "b", "c"])
        #expect(table.column(1).map(\.emphasis) == [nil, "bold", "underlined"])
        #expect(table.column(2).map(\.emphasis) == ["bold", nil, "underlined"])
        #expect(
            try results.printed("categories-up").column(1).map(\.emphasis) == [nil, "bold", "underlined"])

        let full = try SelectedResults(report, Selection(variants: ["c", "b"]), style: .full).printed(
            "summary")
        #expect(full.rows.first { $0[0].text.hasPrefix("UP") }?.map(\.emphasis) == [nil, nil, "bold"])
    }

    @Test(arguments: [["d", "b"], ["c"], ["c", "a", "d", "b"]])
    func numbersIntervalsAndMarksStayTheSame(variants: [String]) throws {
        func cells(_ selection: Selection) throws -> [String: [String]] {
            let table = try SelectedResults(
                report, selection, style: .plain(hasIntervals: true, hasMarks: true)
            ).printed("main")
            return Dictionary(
                uniqueKeysWithValues: table.rows.map { ($0[0].text, $0.map { $0.text + ($0.remarks ?? "") }) }
            )
        }
        let whole = try cells(Selection())
        #expect(whole["c"]?[1].contains("▼") == true)
        #expect(try cells(Selection(variants: variants)) == whole.filter { variants.contains($0.key) })
    }

    @Test(arguments: [TableStyle.full, .plainWithoutMarks])
    func noTableOrChartHasAHiddenVariantOrAnOldName(style: TableStyle) throws {
        var content = SampleContent.small
        content.published = nil
        for index in content.variants.indices { content.variants[index].title = "Usual\(index)" }
        var selection = Selection(variants: [content.variants[1].id, content.variants[0].id])
        selection.names.variants = [content.variants[0].id: "Ours", content.variants[1].id: "Other"]
        let results = SelectedResults(try Report(content), selection, style: style)

        let tables = try results.tableNames.map { try results.files(ofTable: $0, in: .markdown) }
        let charts = try results.charts.map { try $0.figure.files(in: .latex, ExcerptOptions(name: $0.name)) }
        #expect(tables.count > 8)
        #expect(charts.count > 3)
        for file in tables + charts {
            #expect(!file.text.contains("Usual"), "\(file.text)")
            for hidden in content.variants.dropFirst(2) {
                #expect(!file.text.contains(hidden.id), "\(file.text)")
            }
        }
    }

    @Test func aPlanCanNameEveryTableAndChart() throws {
        for content in [SampleContent.small, SampleContent.grid] {
            let report = try Report(content)
            let results = SelectedResults(report)
            let registry = ExcerptRegistry(
                ResultOutline(
                    variants: report.content.variants, metrics: content.metrics,
                    categories: content.testSet.categories.count))
            let tables = registry.tables.filter(registry.isPossible).flatMap(\.names)
            let figures = registry.figures.filter(registry.isPossible).flatMap(\.names)
            #expect(Set(results.tableNames).subtracting(tables) == [])
            #expect(Set(results.charts.map(\.name)).subtracting(figures) == [])
        }
    }

    @Test func testSetsAreGroupsOfColumnsInOneTabular() throws {
        var styled = report
        styled.style = .plainWithoutMarks
        let results = SelectedResults(
            [.init("first", styled), .init("second", newName: "UCF", styled)],
            selection: Selection(metrics: ["down", "up"]))
        let table = try results.printed("main")
        #expect(table.columns.map(\.group) == [nil, "first", "first", "UCF", "UCF"])
        #expect(table.columns.dropFirst().map(\.title) == ["DOWN ↓", "UP ↑", "DOWN ↓", "UP ↑"])
        #expect(try results.files(ofTable: "main", in: .latex).text.ranges(of: "\\begin{tabular}").count == 1)
    }

    @Test func componentsAreCheckMarks() throws {
        let table = try SelectedResults(try Report(SampleContent.small)).printed("ablation")
        #expect(table.rows.map { $0.prefix(3).map(\.text).joined() } == ["✓✓✓", "✗✓✓", "✗✗✓", "✗✗✗"])
        #expect(table.note.contains("synthetic weights"))
    }

    @Test func theBestIsBoldAmongTiesEvenWithoutATest() throws {
        var few = try Report(Self.content(samples: 4))
        few.bold = .ties
        let table = try SelectedResults(few).printed("ablation")
        #expect(table.column(1).map(\.emphasis) == ["bold", nil, nil, nil])
        #expect(table.note != "")
    }

    @Test func aLeaderWithTooFewSamplesLeavesTheOthersTheirChart() throws {
        let results = SelectedResults(try Report(Self.content(lacking: "a")))
        let overview = try #require(results.charts.first { $0.name == "overview" })
        let text = try overview.figure.files(in: .svg, ExcerptOptions(name: "overview")).text
        #expect(text.contains("Difference from b"))
    }

    @Test func aTableThatCannotFitIsNotSplit() throws {
        let content = VerdictContent.make(["a", "b"].map { Variant(id: $0) }, samples: 14, categories: 14) {
            _, _, _ in 0.5
        }
        let results = SelectedResults(try Report(content))
        let narrow = try results.files(ofTable: "categories-quality", in: .latex, width: .column)
        #expect(narrow.warnings.count == 1)
        #expect(narrow.text.ranges(of: "\\begin{tabular}").count == 1)
        #expect(try results.files(ofTable: "categories-quality", in: .latex, width: .full).warnings == [])
    }

    @Test func headingsUseSpareRoomAndNoMarkReadsAsDegrees() throws {
        var content = Self.content(samples: 4)
        content.metrics[0].title = "Similarity to the input image"
        let results = SelectedResults(try Report(content), style: .plain(hasIntervals: false, hasMarks: true))
        let text = try results.files(ofTable: "main", in: .latex, width: .full).text
        #expect(text.contains("Similarity to the input image~$\\uparrow$"))
        #expect(text.contains("~n.t."))
        #expect(!text.contains("°"))
    }

    @Test func anotherNIsNamedOnlyIfItsRowIsShown() throws {
        let report = try Report(Self.content(lacking: "a"))
        let table = try SelectedResults(report).printed("main")
        #expect(table.note.contains("6 for a"))
        #expect(table.column(1).map(\.emphasis) == [nil, "bold", "underlined", nil])
        #expect(try SelectedResults(report, Selection(variants: ["b", "c"])).printed("main").note == "")
    }

    @Test(arguments: [("up", ["s5", "s0", "s11"]), ("down", ["s6", "s11", "s0"])])
    func samplesAreChosenByTheSelectedMetric(metric: String, expected: [String]) {
        let results = SelectedResults(report, Selection(metrics: [metric]))
        let choice = SampleChoice(results, videos: report.content.scores.map(\.video).uniqued())
        #expect(SampleChoice.Role.allCases.map { choice.sample($0)?.name } == expected)
    }

    @Test func theOrderOfMetricsDoesNotChooseTheSample() throws {
        let values = ["a": [0.1, 0.2, 0.3, 0.4, 0.5], "b": [0.4, 0.1, 0.5, 0.3, 0.2]]
        for ids in [["a", "b"], ["b", "a"]] {
            let metrics = ids.map { VerdictContent.metric($0) }
            let content = VerdictContent.make([Variant(id: "m")], metrics: metrics, samples: 5) {
                values[$1.id]?[$2]
            }
            let choice = SampleChoice(
                SelectedResults(try Report(content)), videos: content.scores.map(\.video).uniqued())
            #expect(choice.sample(.worst)?.name == "s1")
            #expect(choice.sample(.typical)?.name == "s3")
            #expect(choice.sample(.best)?.name == "s2")
        }
    }

    @Test func aFigureShowsTheSeedOfItsLabel() throws {
        var content = Self.content()
        for index in 0..<3 { content.variants[index].seeds = [0, 1, 2] }
        let seeds: [String: [UInt64?]] = ["a": [0, 1, 2], "b": [0, 1], "c": [1, 2], "d": [nil]]
        let videos = seeds.flatMap { variantID, seeds in
            seeds.map {
                ReportContent.VideoKey(sample: "s0", category: "kind-0", variantID: variantID, seed: $0)
            }
        }
        let choice = SampleChoice(SelectedResults(try Report(content)), videos: videos)
        let named = try #require(choice.sample(named: "s0 (seed 2)"))
        #expect(named.videos.map { $0?.name } == ["s0 (seed 2)", nil, "s0 (seed 2)", "s0"])

        let unnamed = try #require(choice.sample(named: "s0"))
        #expect(unnamed.name == "s0 (seed 1)")
        #expect(unnamed.videos.map { $0?.seed } == [1, 1, 1, nil])
    }

    @Test func eightSeriesBetween94And99DifferInShapeAndPosition() throws {
        let variants = (0..<8).map { Variant(id: "model\($0)") }
        let content = VerdictContent.make(variants, samples: 4, categories: 2) { variant, _, _ in
            0.94 + 0.05 * Double(variants.firstIndex(of: variant) ?? 0) / 7
        }
        let chart = try #require(
            SelectedResults(try Report(content)).charts.first { $0.name == "categories-quality" })
        let text = try chart.figure.files(in: .latex, ExcerptOptions(name: "chart")).text
        let markers = text.split(separator: "\n").filter { $0.contains("[series") }.suffix(8).map { line in
            let points = line.matches(of: #/\(([\d.]+),([\d.]+)\)/#).map {
                (x: Double($0.1) ?? 0, y: Double($0.2) ?? 0)
            }
            let outline = points.map { Int(($0.y - points[0].y).rounded()) }
            return (x: points[0].x, shape: "\(line.contains("fill=white")) \(outline)")
        }
        #expect(Set(markers.map(\.shape)).count == 8)
        // A marker is 8 pixels wide.
        for (left, right) in zip(markers, markers.dropFirst()) { #expect(right.x - left.x > 16) }
    }

    @Test func aCaptionKeepsALevelThatHasTheSeparatorOfSubtitles() throws {
        let variants = [("1", "1"), ("1", "2"), ("2", "1"), ("2", "2")].flatMap { cfg, steps in
            ["a · b", "a · c"].map { style in
                var variant = Variant(id: "M (\(cfg), \(steps), \(style))")
                variant.model = "M"
                variant.settings = [
                    VariantSetting("cfg", cfg, level: cfg), VariantSetting("steps", steps, level: steps),
                    VariantSetting("style", style, level: style),
                ]
                return variant
            }
        }
        let results = SelectedResults(try PlantedScores.report(PlantedScores.content(variants, samples: 2)))
        let chart = try #require(results.charts.first { $0.name == "heat-map-subject-consistency" })
        let text = try chart.figure.files(in: .markdown, ExcerptOptions(name: "map")).text
        let caption = try #require(text.split(separator: "Stronger colour").last)
        #expect(caption.contains("a · "))
    }
}
