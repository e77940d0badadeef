import AnalysisTestSupport
import Reports
import Testing

/// What a report says of an ablation beside the paper's.
@Suite struct PublishedStepTests {
    /// FVD of the four rows.
    private func text(_ values: [Double], vectors: Int = 64) throws -> [String] {
        var content = SampleContent.small
        content.published = .bundled
        content.testSet.ablationNote = "Why not."
        content.metrics = [
            MetricInfo(
                id: "fvd@i3d-tats", version: 1, title: "FVD", direction: .lower, scale: 1, decimals: 2,
                source: "paper", weights: .demo)
        ]
        content.scores = []
        content.testSet.categories[0].samples = 62
        content.setValues = zip(content.variants, values).map { variant, value in
            ReportContent.SetValue(
                variantID: variant.id, metric: "fvd@i3d-tats", value: value, videos: 64, vectors: vectors)
        }
        return MarkdownRenderer().render(try Report(content).document).split(separator: "\n").map(String.init)
    }

    @Test func agreementIsCounted() throws {
        let lines = try text([10, 12, 11, 30])
        #expect(
            lines.contains(
                "**Compared with the paper.** FVD moves in the same direction as in the paper in 3 of 3 ablation steps."
            ))
        #expect(lines.contains("Why not."))
    }

    @Test func valuesThatAreMostlyNoiseAreNotCompared() throws {
        let lines = try text([10, 12, 11, 30], vectors: 4)
        #expect(!lines.contains { $0.hasPrefix("**Compared with the paper.**") })
    }

    @Test func rowsThatDoOtherwiseAreTold() throws {
        let lines = try text([10, 12, 13.5, 30])
        let place = try #require(lines.firstIndex { $0.hasPrefix("**Compared with the paper.**") })
        #expect(
            lines[place].hasSuffix(
                "in 2 of 3 ablation steps; the others are listed below."))
        #expect(
            lines[place + 1]
                == "- “w/o FrameInit, T.Cond.”: FVD changes from 12.00 to 13.50 here, from 245.79 to 224.16 in the "
                + "paper. The difference here was not tested.")
        #expect(lines[place + 2] == "Why not.")
    }
}
