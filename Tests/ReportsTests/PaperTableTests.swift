import AnalysisTestSupport
import Foundation
import Metrics
import Reports
import Testing

@Suite struct PaperTableTests {
    /// A run on a test set of two variants: values of a metric in categories, one video each.
    static func run(
        _ testSet: String, number: String = "1", metric: String = "object_consistency",
        values: [(category: String, ours: Double, other: Double)], extra: [ReportContent.SetValue] = [],
        settings: [ReportContent.Setting] = [], change: (inout ReportContent) -> Void = { _ in }
    ) throws -> Report {
        var content = SampleContent.small
        content.testSet = .init(
            id: testSet, version: "1", title: testSet.uppercased(),
            categories: Dictionary(grouping: values, by: \.category).map {
                .init(name: $0.key, samples: $0.value.count)
            }.sorted { $0.name < $1.name }, protocolSettings: settings)
        content.variants = [
            .init(id: "ours", title: "Ours", seeds: [0], weights: .official),
            .init(id: "seine", title: "SEINE", seeds: []),
        ]
        var column = SampleContent.metric(metric, "Metric", .higher, weights: nil)
        if metric == "object_consistency" { column.isRate = true }
        content.metrics = [column]
        for id in Set(extra.map(\.metric)).sorted() {
            content.metrics.append(SampleContent.metric(id, id, .lower, weights: nil))
        }
        content.scores = values.enumerated().flatMap { place, value in
            [("ours", 0 as UInt64?, value.ours), ("seine", nil, value.other)].map { variantID, seed, number in
                .init(
                    video: .init(
                        sample: "s\(place)", category: value.category, variantID: variantID, seed: seed),
                    metric: metric, value: number, terms: 16)
            }
        }
        content.setValues = extra
        (content.curves, content.costs, content.failures, content.pictures) = ([], [], [], [])
        (content.provenance.run, content.provenance.reference) = (number, "runs/a:\(number)")
        change(&content)
        return try Report(content)
    }

    private func text(_ cell: Table.Cell) -> String {
        cell.spans.map { if case .text(let text) = $0 { text } else { "?" } }.joined() + cell.suffix
    }

    private func table(_ document: PaperDocument, _ title: String) throws -> Table {
        try #require(
            document.tables.first { table in
                if case .strong(let text) = table.caption.first { text.hasPrefix(title) } else { false }
            })
    }

    @Test func aCaptionNamesNoMetricThatItsTableLacks() throws {
        let run = try Self.run("mine", metric: "clipsim", values: [("Pet", 0.3, 0.2)])
        let captions = PaperDocument([run], withPublished: false).tables.compactMap(\.caption.first?.plain)
        #expect(captions.contains("CLIPSIM (×100)."))
        #expect(!captions.joined().contains("ISIM"))
    }

    @Test func categoriesStandInThePapersOrderAndRounding() throws {
        let run = try Self.run(
            "i2v-bench",
            values: [
                ("Vehicle", 0.75999, 0.5), ("Pet", 0.75999, 1), ("Pet", 0.75999, 1), ("Odd", 0.25, 0.5),
            ])
        let table = try table(PaperDocument([run]), "Object consistency")
        #expect(
            table.columns.map(\.title).prefix(4) == [
                "Category", "Ours ↑", "SEINE ↑", "I2VGen-XL (published)",
            ])
        #expect(table.rows.map { text($0[0]) } == ["Pet", "Food", "Animal", "Vehicle", "Odd", "All"])
        // Cut, not rounded, as the paper's cells of this metric are.
        #expect(text(table.rows[0][1]).hasPrefix("75.99 ["))
        #expect(text(table.rows[1][1]) == NumberFormat.missing)
        #expect(text(table.rows[3][1]) == "75.99")
        #expect(text(table.rows[0][3]) == "65.00" && text(table.rows[5][7]) == "32.06")
        // Two samples cannot tell variants apart.
        #expect(table.rows.allSatisfy { row in row.allSatisfy { $0.emphasis == .none } })
        #expect(text(table.rows[5][1]).hasPrefix("63.24 ["))
    }

    @Test func aCategoryMayBeCalledAll() throws {
        let run = try Self.run("i2v-bench", values: [("All", 0.25, 0.5), ("Pet", 0.75, 0.5)])
        let rows = try table(PaperDocument([run]), "Object consistency").rows.suffix(2)
        #expect(rows.map { text($0[1]).prefix(5) } == ["25.00", "50.00"])
        #expect(rows.map { text($0[7]) } == [NumberFormat.missing, "32.06"])
    }

    @Test func aMisprintIsNamedInItsCell() throws {
        let run = try Self.run(
            "i2v-bench", metric: "scene_consistency@vbench", values: [("Scenery-City", 0.5, 0.25)])
        let table = try table(PaperDocument([run]), "Scene consistency")
        #expect(
            table.rows.map { text($0[4]) } == [
                "18.49 (misprint for 35.53)", "35.53 (misprint for 18.49)", "27.18",
            ])
    }

    @Test func runsOnTwoTestSetsShareTheirRows() throws {
        let fvd = "fvd@i3d-tats"
        func value(_ variantID: String, _ number: Double) -> ReportContent.SetValue {
            .init(variantID: variantID, metric: fvd, value: number, videos: 1, vectors: 1, standardError: 2.5)
        }
        let one = try Self.run(
            "ucf-101", metric: "clipsim", values: [("A", 0.25, 0.26)], extra: [value("ours", 170)])
        let two = try Self.run(
            "msr-vtt", number: "2", metric: "clipsim", values: [("all", 0.27, 0.28)],
            extra: [value("ours", 100), value("seine", 150)])
        let table = try table(PaperDocument([one, two]), "Image-to-video generation")
        #expect(table.rows.prefix(3).map { text($0[0]) } == ["Ours", "SEINE", "AnimateAnything (published)"])
        // A standard error of 2.5 is an interval of 1.96 × 2.5 to either side.
        #expect(
            table.rows[0].map(text) == [
                "Ours", "–", "170.00 ±4.90", "–", "–", "100.00 ±4.90", "0.2700", "–", "–",
            ])
        // CLIPSIM of UCF-101 has no column in the paper.
        #expect(
            table.rows[1].map(text) == ["SEINE", "–", "–", "–", "–", "150.00 ±4.90", "0.2800", "–", "–"])
        #expect(table.groupStarts == [2])
        let again = PaperDocument([one, two, two])
        let rows = try self.table(again, "Image-to-video generation").rows.prefix(4).map { text($0[0]) }
        #expect(rows == ["Ours", "SEINE", "Ours (runs/a:2)", "SEINE (runs/a:2)"])
    }

    @Test func otherProtocolsAreNotRanked() throws {
        let values = (0..<8).map { ("Pet", 0.9 - 0.01 * Double($0), 0.5) }
        let small = try Self.run(
            "i2v-bench", metric: "subject_consistency", values: values, settings: [.init("size", "64×64")])
        let large = try Self.run(
            "i2v-bench", number: "2", metric: "subject_consistency", values: values,
            settings: [.init("size", "256×256")])
        // Too few samples to tell variants apart.
        let few = try Self.run(
            "i2v-bench", metric: "subject_consistency", values: Array(values.prefix(3)))
        #expect(
            try table(PaperDocument([few]), "I2V-Bench").rows.joined().allSatisfy { $0.emphasis == .none })
        let alone = try table(PaperDocument([small]), "I2V-Bench")
        #expect(alone.rows[0].contains { $0.emphasis == .best })
        let both = try table(PaperDocument([small, large]), "I2V-Bench")
        #expect(both.rows.allSatisfy { row in row.allSatisfy { $0.emphasis == .none } })
        // Beside a single variant, those of the other run keep their marks.
        let lone = try Self.run(
            "i2v-bench", number: "2", metric: "subject_consistency", values: values,
            settings: [.init("size", "256×256")]
        ) {
            $0.variants.removeLast()
            $0.scores.removeAll { $0.video.variantID == "seine" }
        }
        let most = try table(PaperDocument([small, lone]), "I2V-Bench")
        #expect(most.rows[0].contains { $0.emphasis == .best } && text(most.rows[2][0]) == "Ours (runs/a:2)")
        #expect(most.rows[2].allSatisfy { $0.emphasis == .none })
    }

    /// The samples that both variants have are compared, and marked as the report's other tables mark them.
    @Test func oursRankAsInTheirReport() throws {
        let values = (0..<12).map { ("Pet", 0.9 - 0.01 * Double($0), 0.5) }
        let short = try Self.run("i2v-bench", metric: "subject_consistency", values: values) {
            $0.scores.removeAll { $0.video.variantID == "seine" && $0.video.sample == "s0" }
        }
        let cell = try table(PaperDocument([short]), "I2V-Bench").rows[0][5]
        #expect(cell.emphasis == .best && text(cell).hasPrefix("84.00"))
        let even = (0..<12).map { ("Pet", $0 % 2 == 0 ? 0.52 : 0.49, 0.5) }
        var run = try Self.run("i2v-bench", metric: "subject_consistency", values: even)
        #expect(try table(PaperDocument([run]), "I2V-Bench").rows[1][5].emphasis == .second)
        run.bold = .ties
        #expect(try table(PaperDocument([run]), "I2V-Bench").rows[1][5].emphasis == .best)
    }

    @Test func moreMotionIsNotBold() throws {
        let values = (0..<12).map { ("Pet", 0.9 - 0.01 * Double($0), 0.5) }
        let run = try Self.run("i2v-bench", metric: "dynamic_degree", values: values)
        let cells = try table(PaperDocument([run]), "I2V-Bench").rows[0]
        #expect(try #require(cells.first { text($0).hasPrefix("84.") }).emphasis == .none)
    }

    @Test(arguments: [56, 400]) func aSmallSetNeedsASignificantLeadToBeBold(samples: Int) throws {
        var content = PlantedScores.content(samples: samples)
        content.testSet.id = "ucf-101"
        VerdictContent.addDistance(to: &content) { $0.id == "new" ? 1 : 1.02 }
        content.metrics[1].id = "fid@inception-2015"
        content.metrics[1] = content.metrics[1].withRegisteredTraits
        for index in content.setValues.indices { content.setValues[index].metric = content.metrics[1].id }
        let cells = PaperDocument([try PlantedScores.report(content)]).tables.flatMap { $0.rows.joined() }
        let best = try #require(cells.first { text($0).hasPrefix("1.00") })
        #expect(best.emphasis == (samples < 400 ? .none : .best))
    }

    @Test func rowsOfAnotherTestSetSayWhichOneTheyAreOf() throws {
        let run = try Self.run("mine", metric: "subject_consistency", values: [("x", 0.9, 0.5)])
        let document = PaperDocument([run])
        #expect(document.tables.count == 1)
        let table = try table(document, "Video quality and consistency on MINE")
        #expect(text(table.rows[0][5]) == "90.00")
        let caption = MarkdownRenderer().render(Document([.paragraph(table.caption)]))
        #expect(caption.contains("1 video of MINE (version 1)") && caption.contains("not ranked"))
    }
}
