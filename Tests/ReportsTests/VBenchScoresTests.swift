import AnalysisTestSupport
import Files
import Foundation
import Reports
import Statistics
import TestSupport
import Testing

@Suite struct VBenchScoresTests {
    @Test func theLeaderboardsTotalsFollowFromItsDimensions() throws {
        let rows = try VBenchExamples("dimensions").totals.list
        #expect(rows.count == 4)
        for row in rows {
            for part in VBenchScores.Part.allCases {
                let value = VBenchScores.combined(part) { row.dimensions[$0].number }
                #expect(abs(value - row.expected[part.rawValue].number) < 1e-12, "\(row.name.text)")
                guard !row.published_percent.isNull else { continue }
                #expect(
                    abs(100 * value - row.published_percent[part.rawValue].number) < 0.01, "\(row.name.text)")
            }
        }
    }

    /// A report in which every dimension has samples of its own.
    ///
    /// - Parameter values: the clips of each video of a sample.
    private static func report(
        _ mode: VBenchDimension.Mode, samples: Int, without missing: String? = nil, resamples: Int = 200,
        values: (_ dimension: String, _ sample: Int) -> [[Double]]
    ) throws -> Report {
        let dimensions = VBenchDimension.all.filter { $0.name != missing }
        let ids = dimensions.map { $0.staticMetric(mode) ?? $0.metric(mode) }
        var scores: [ReportContent.Score] = []
        for (dimension, id) in zip(dimensions, ids) {
            for sample in 0..<samples {
                for (seed, clips) in values(dimension.name, sample).enumerated() {
                    var score = ReportContent.Score(
                        video: .init(
                            sample: "\(dimension.name) \(sample)", category: "all", variantID: "model",
                            seed: UInt64(seed)),
                        metric: id, value: clips.reduce(0, +) / Double(clips.count))
                    score.clips = mode == .long ? clips : nil
                    scores.append(score)
                }
            }
        }
        var content = SampleContent.make(
            categories: ["all": samples * dimensions.count],
            metrics: ids.map { SampleContent.metric($0, $0, .higher, weights: .official) })
        content.variants = [Variant.imported("model", seeds: Array(0..<12))]
        content.scores = scores
        content.curves = []
        content.costs = []
        content.testSet.title = VBenchDimension.testSetTitle
        return try Report(content, bootstrap: ClusterBootstrap(resamples: resamples))
    }

    @Test func everyClipHasTheSameWeight() throws {
        let report = try Self.report(.long, samples: 2) { _, sample in sample == 0 ? [[1, 1, 0.7]] : [[0.1]] }
        let scores = try #require(report.vbenchScores.first)
        #expect(scores.mode == .long)
        #expect(abs(try #require(scores.dimensions["dynamic_degree"]) - 0.7) < 1e-12)
        // Except for flickering, whose clips are averaged by video first.
        #expect(abs(try #require(scores.dimensions["temporal_flickering"]) - 0.5) < 1e-12)
        #expect(report.document.blocks.contains(.heading(2, "VBench-Long scores")))
    }

    @Test func flickeringCountsTheFirstFiveStaticClipsOfAPrompt() throws {
        // By name, the videos are 0, 1, 10, 11, 2, …: two clips of 0, two of 1 and the first of 10 count.
        let report = try Self.report(.long, samples: 2) { _, _ in (0..<12).map { [Double($0) / 20, 0.9] } }
        let found = try #require(report.vbenchScores.first?.dimensions["temporal_flickering"])
        #expect(abs(found - (0.45 + 0.475 + 0.5) / 3) < 1e-12)
    }

    @Test func aMissingDimensionCostsOnlyTheScoresThatNeedIt() throws {
        let report = try Self.report(.short, samples: 2, without: "color") { _, sample in
            [[0.5 + Double(sample) / 9]]
        }
        let scores = try #require(report.vbenchScores.first)
        #expect(scores.missing == ["color"])
        #expect(scores.quality != nil)
        #expect(scores.semantic == nil)
        #expect(scores.total == nil)
        #expect(!report.document.blocks.contains(.heading(2, "VBench-I2V totals")))
    }

    /// Values are uniform from 0 to 1, so every dimension has the true value 0.5.
    @Test(.slow) func intervalsCoverTheTrueTotal() throws {
        var state: UInt64 = 1
        func uniform() -> Double {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return Double(state >> 11) / Double(1 << 53)
        }
        let truth = VBenchScores.combined(.total) { _ in 0.5 }
        var covered = 0
        for _ in 0..<200 {
            let report = try Self.report(.short, samples: 4) { _, _ in [[uniform()]] }
            let interval = try #require(report.vbenchScores.first?.total?.interval)
            if interval.lower <= truth && truth <= interval.upper { covered += 1 }
        }
        print("intervals of the total: \(covered) of 200 cover")
        #expect((180...198).contains(covered))
    }

    @Test func onlyFiveVideosOfAPromptCount() throws {
        let report = try Self.report(.short, samples: 2) { _, _ in (0..<7).map { [$0 < 5 ? 0.5 : 0.9] } }
        let scores = try #require(report.vbenchScores.first)
        #expect(scores.dimensions["color"] == 0.5)
        #expect(scores.coverage?["color"]?.found == 10)
        #expect(scores.coverage?["color"]?.expected == 425)
        #expect(scores.coverage?["temporal_flickering"]?.found == 10)
    }

    @Test func aFragmentIsNamedAsOne() throws {
        let report = try Self.report(.long, samples: 2) { _, sample in [[0.5, Double(sample)]] }
        let lines = report.vbenchScoreLines.joined(separator: "\n")
        #expect(
            lines.contains(
                "VBench-Long videos, found/expected: subject_consistency 2/360, background_consistency 2/430")
        )
        #expect(lines.contains("Videos that VBench expects are missing"))
        #expect(report.document.blocks.contains(.heading(2, "VBench-Long videos")))
        let warnings = try #require(Self.submission(of: report)["WARNINGS.txt"])
        #expect(warnings.contains("color 2/425"))
    }

    @Test(.needsThirdPartyFiles) func expectedPromptsAreThoseOfVBenchsList() throws {
        struct Entry: Decodable { var dimension: [String] }
        let file = URL(fileURLWithPath: SharedParity.path("parity/vbench-rest/VBench_full_info.json"))
        let names = try JSONDecoder().decode([Entry].self, from: Data(contentsOf: file)).flatMap(\.dimension)
        #expect(Dictionary(grouping: names, by: \.self).mapValues(\.count) == VBenchCoverage.prompts)
    }

    private static func submission(of report: Report) throws -> [String: String] {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString)
        defer { try? FileManager.default.removeItem(at: folder) }
        try ReportFolder.update(
            folder, replacing: [], VBenchFiles(report, videos: [:], samples: [:]).writeSubmissions)
        return try ArchiveReader.texts(
            inZip: folder.appendingPathComponent("vbench/1-model_long_submission.zip"))
    }

    @Test func aCompleteSubmissionHoldsOneFileWithAllDimensions() throws {
        let report = try Self.report(.long, samples: 100, resamples: 20) { _, sample in
            Array(repeating: [0.5, Double(sample) / 100], count: 5)
        }
        let files = try Self.submission(of: report)
        #expect(files.count == 1)
        let text = try #require(files["1-model_long_eval_results.json"])
        let results = try #require(
            try JSONSerialization.jsonObject(with: Data(text.utf8)) as? [String: [Any]])
        let total = VBenchScores.combined(.total) { (results[$0]?.first as? NSNumber)?.doubleValue ?? .nan }
        #expect(abs(total - (report.vbenchScores.first?.total?.value ?? .nan)) < 1e-12)
    }
}
