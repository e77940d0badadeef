import Foundation
import TestSupport
import Testing

@Suite("A note reaches the numbers that it changes", .withReports)
struct NoteTests {
    private let project: Project

    init() throws { project = try Project() }

    private func json(_ words: [String]) throws -> [String: Any] {
        let output = try project.run(words + ["--json"]).output
        return try #require(JSONSerialization.jsonObject(with: Data(output.utf8)) as? [String: Any])
    }

    @Test func aFrameOptionNamesTheMetricsThatItChanges() throws {
        for index in 0..<2 {
            try project.put("made/\(index).npy", index)
            try project.put("real/\(index).npy", index + 5)
        }
        let score = ["score", "made", "--reference", "real", "--conditioning-frames", "1"]
        let notes = try json(score + ["--metrics", "psnr,flicker"])["notes"] as? [String]
        #expect(notes?.contains("frames were selected with --conditioning-frames 1 for psnr") == true)

        let result = try project.run(score + ["--metrics", "flicker", "--out", "other"])
        #expect(!result.errors.contains("--conditioning-frames"))
        #expect(try !project.text("other/report.md").contains("were selected"))
    }

    private func plannedMetrics(_ words: [String]) throws -> String {
        let lines = try project.run(words + ["--dry-run"]).output.split(separator: "\n")
        return lines.drop { !$0.hasPrefix("metrics") }.prefix { !$0.hasPrefix("videos") }.joined(
            separator: " ")
    }

    /// The Inception Score reads no references.
    @Test func theObstacleOfOneDefaultRemovesNoOther() throws {
        for index in 0..<10 {
            try project.put("a/\(index).npy", index, frames: 16)
            try project.put("b/\(index).npy", index + 10, frames: 16)
            try project.put("real/other-\(index + 20).npy", index + 20, frames: 32)
        }
        let score = [
            "score", "a", "b", "--reference", "real", "--weights", "demo", "--reference-stride", "a=2",
        ]
        let metrics = try plannedMetrics(score)
        #expect(metrics.contains("inception_score"))
        #expect(!metrics.contains("fvd"))
        try project.run(score + ["--metrics", "fvd", "--dry-run"], status: 64)
    }

    @Test(arguments: [8, 10]) func aBuiltInTestSetLeavesOutWhatWouldFail(limit: Int) throws {
        let metrics = try plannedMetrics(["ablate", "demo-56", "--limit", "\(limit)"])
        #expect(metrics.contains("inception_score") == (limit == 10))
        #expect(metrics.contains("fvd"))
    }
}
