import AnalysisTestSupport
import Foundation
import Reports
import TestSupport
import Testing

/// Numbers of different protocols, or of real weights and demo ones, stand side by side and are never ranked.
@Suite struct RankingTests {
    /// One metric; every row's videos are a little better than those of the row before.
    private func content(_ variants: [Variant], metrics: Int = 1) -> ReportContent {
        var content = SampleContent.make(categories: ["Pet": 10], metrics: [])
        content.scores = []
        content.variants = variants
        content.metrics = (0..<metrics).map {
            SampleContent.metric("m\($0)", "Metric \($0)", .higher, weights: nil)
        }
        for (place, variant) in variants.enumerated() {
            for sample in 0..<10 {
                let video = ReportContent.VideoKey(
                    sample: "s\(sample)", category: "Pet", variantID: variant.id, seed: variant.seeds.first)
                for metric in 0..<metrics {
                    let scatter = Double(sample * (metric + place + 1) % 5)
                    let value = 0.5 + 0.05 * Double(place) + 0.01 * scatter
                    content.scores.append(.init(video: video, metric: "m\(metric)", value: value))
                }
            }
        }
        (content.curves, content.costs, content.failures, content.pictures) = ([], [], [], [])
        content.published = nil
        return content
    }

    private let rule = "consisti2v-256"
    private var ours: Variant {
        .init(id: "ours", title: "Ours", seeds: [0], weights: .official, protocols: ["native", rule])
    }
    private func imported(_ title: String, _ name: String? = nil) -> Variant {
        .init(id: title, title: title, seeds: [], protocols: name.map { [$0] })
    }

    /// Titles of the variants with bold numbers in a table of the document.
    private func bold(_ content: ReportContent, table number: Int = 0) throws -> [String] {
        let tables = try Report(content).document.blocks.compactMap { block -> Table? in
            if case .table(let table) = block { table } else { nil }
        }
        let table = try #require(tables.indices.contains(number) ? tables[number] : nil)
        return table.columns.indices.filter { column in
            table.rows.contains { $0[column].emphasis == .best }
        }.map { table.columns[$0].title }
    }

    @Test func aVariantWithFewSamplesKeepsNoOtherFromBeingRanked() throws {
        var content = content([imported("One"), imported("Two"), imported("Short")])
        content.scores.removeAll { $0.video.variantID == "Short" && $0.video.sample > "s2" }
        let ranking = content.rankedVariants
        #expect(ranking.ranked == ["One", "Two"])
        #expect(ranking.apart.map(\.reason) == ["3 of 10 samples"])
        #expect(try bold(content) == ["Two"])
        // Where all have few, none is at fault.
        content.scores.removeAll { $0.video.sample > "s2" }
        #expect(content.rankedVariants.ranked.count == 3)
        // Six are enough for two variants and not for three, but no variant has fewer than the others.
        var even = self.content([imported("One"), imported("Two"), imported("Three")])
        even.scores.removeAll { $0.video.sample > "s5" }
        #expect(even.rankedVariants.ranked.count == 3)
    }

    @Test func aProtocolIsOnlyRankedWithItself() throws {
        let native = imported("Native")
        let (one, two) = (imported("One", rule), imported("Two", rule))
        #expect(try bold(content([native, one])).isEmpty)
        #expect(content([native, one]).rankedVariants.ranked.isEmpty)
        // What was made at the protocol's size and length compares with either side, not both at once.
        #expect(try bold(content([ours, one])) == ["One"])
        #expect(try bold(content([ours, native])) == ["Native"])
        #expect(try bold(content([ours, one, two, native])) == ["Two"])
        #expect(try bold(content([ours, one, native])).isEmpty)
        #expect(content([ours, one, two, native]).rankedVariants.ranked == ["ours", "One", "Two"])
    }

    @Test func modelsAreRankedWhateverTheirWeights() throws {
        func made(_ title: String, _ weights: Provenance) -> Variant {
            .init(id: title, title: title, seeds: [0], weights: weights)
        }
        #expect(try bold(content([made("A", .demo), made("B", .demo), imported("C")])) == ["C"])
        let mixed = content([made("A", .demo), made("B", .synthetic), made("C", .official)])
        #expect(mixed.rankedVariants.ranked == ["A", "B", "C"])
        #expect(try Report(mixed).comparisons.all.count == 3)
    }

    @Test func realVideosAreNoVariant() throws {
        var real = imported("real clips")
        real.isReal = true
        #expect(try bold(content([ours, imported("SEINE"), real])) == ["SEINE"])
        #expect(try bold(content([ours, real])).isEmpty)
    }

    @Test func everyOutputSaysWhy() throws {
        let report = try Report(content([ours, imported("One", rule), imported("Native")], metrics: 2))
        let note = "“Native” (original size and length)"
        let sentence = "Only models with the same test set and protocol are ranked."
        let (markdown, latex) = (
            MarkdownRenderer().render(report.document), LaTeXRenderer().render(report.document)
        )
        let html = try HTMLRenderer(title: "x").render(report.document)
        for text in [markdown, latex, html] {
            #expect(text.contains(sentence) && text.contains("Not ranked: "))
            #expect(!text.contains("Bold: best"))
        }
        #expect(markdown.contains(note))
        let record = try JSONRenderer().read(try JSONRenderer().render(report))
        #expect(record.ranking?.ranked == [] && record.ranking?.apart.count == 3)
        #expect(record.content.variants[1].protocols == [rule])
        let plain = try Report(content([ours, imported("One", rule)]))
        #expect(try JSONRenderer().read(try JSONRenderer().render(plain)).ranking == nil)
        #expect(!MarkdownRenderer().render(plain.document).contains("ranked"))
    }

    @Test func correlationsPoolOneProtocol() throws {
        let all = content([ours, imported("One", rule), imported("Native")], metrics: 2)
        let found = try #require(MetricCorrelation.all(in: all).first)
        #expect(found.videos == 20)
        let alone = content([ours, imported("One", rule)], metrics: 2)
        #expect(MetricCorrelation.all(in: alone) == [found])
        let text = MarkdownRenderer().render(try Report(all).namedTables).withoutPadding
        #expect(text.contains("Only videos of “Ours”, “One”; the others"))
    }

    @Test func runsAreComparedOnlyUnderOneProtocol() throws {
        func run(_ variants: [Variant], _ change: (inout ReportContent) -> Void = { _ in })
            throws
            -> Report
        {
            var content = content(variants)
            change(&content)
            return try Report(content)
        }
        let (one, native) = (imported("SEINE", rule), imported("SEINE"))
        let error = #expect(throws: ReportError.self) {
            try RunComparison(try run([one]), with: try run([native]))
        }
        #expect(error?.description.contains("converted to the protocol consisti2v-256 here") == true)
        var demo = ours
        demo.weights = .demo
        let some = try RunComparison(try run([ours, one]), with: try run([demo, native]))
        #expect(some.pairs == [.init(variantID: "Ours", baseline: "Ours")])
        #expect(some.apart.map(\.variantID) == ["SEINE"])
        #expect(try some.json.contains("\"apart\""))
        #expect(MarkdownRenderer().render(some.document).contains("“SEINE”: converted to the protocol"))
        #expect(throws: ReportError.self) {
            try RunComparison(try run([ours]), with: try run([ours]) { $0.testSet.version = "2" })
        }
    }

    @Test func tablesOfPapersSayWhichRowsStandApart() throws {
        let values = [("Pet", 0.9, 0.5), ("Pet", 0.8, 0.5), ("Food", 0.7, 0.4)]
        func run(_ number: String, _ change: @escaping (inout ReportContent) -> Void) throws -> Report {
            try PaperTableTests.run(
                "i2v-bench", number: number, metric: "subject_consistency", values: values, change: change)
        }
        let converted = try run("1") { $0.variants[0].protocols = [rule] }
        let table = try #require(PaperDocument([converted]).tables.first)
        #expect(table.rows.allSatisfy { row in row.allSatisfy { $0.emphasis == .none } })
        let text = MarkdownRenderer().render(Document([.table(table)])).withoutPadding
        #expect(text.contains("Not ranked: “Ours” (converted to the protocol"))
        // Another metric's weights are another metric.
        let other = try run("2") { $0.metrics[0].identity = "bb" }
        let both = try #require(
            PaperDocument([try run("1") { $0.metrics[0].identity = "aa" }, other]).tables.first)
        #expect(both.rows.allSatisfy { row in row.allSatisfy { $0.emphasis == .none } })
    }
}
