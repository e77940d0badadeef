import Foundation
import SharedCases
import TestSupport
import Testing

/// `Fixtures/stores-66060c53.tar.gz` holds a sweep in the store format `18-analysis`, made by commit 66060c53. Its script returns
/// the central square of every third frame of the real videos, which that version compared with the uncropped videos.
@Suite("Stores in the format 18-analysis", .slow, .withReports) struct AnalysisFormatTests {
    private struct Comparison: Decodable {
        struct Entry: Decodable { var metric: String }

        var findings: [Entry]
        var gaps: [Entry]
    }

    @Test func referencesAreCutWithoutNewVideosAndOldScoresStayApart() throws {
        let model = try PerfectModel(scenes: [])
        let project = model.project
        try Fixture.unpack("stores-66060c53.tar.gz", into: project.path(""))
        let table = try project.text("results/main.tex")

        let worst = try project.run(["report", "out", "--table", "worst-cases", "--formats", "csv"]).output
        #expect(worst.contains("real/land/field.mkv"))

        let corrected = try model.results("sweep plan.yaml --out out")
        #expect(project.takeCalls() == 0)
        #expect(try corrected.summary("fvd", of: "perfect").mean < 0.01)
        #expect(try project.text("results/main.tex") != table)

        let earlier = try model.results("show out:1")
        #expect(try abs(earlier.summary("fvd", of: "perfect").mean - 9.83) < 0.01)

        let output = try project.run(["compare", "out@1", "out", "--json"]).output
        let comparison = try JSONDecoder().decode(Comparison.self, from: Data(output.utf8))
        #expect(Set(comparison.findings.map(\.metric)) == ["temporal_flickering"])
        #expect(comparison.gaps.map(\.metric) == ["fvd@i3d-tats"])
    }
}
