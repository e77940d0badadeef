import Foundation
import SharedCases
import TestSupport
import Testing

/// `score` on a video file.
@Suite(.slow, .withReports) struct ScoreTests {
    @Test("A second run decodes nothing, and JSON holds the same numbers as the table")
    func json() throws {
        let workspace = try Workspace()
        let command = [
            "score", try workspace.clip("clip.mp4"), "--metrics", "temporal_flickering", "--json", "--quiet",
            "--out", workspace.path("out"),
        ]
        let first = try Tool.run(command)
        #expect(first.status == 0 && first.errors.isEmpty)
        // Another prompt makes another plan over the same file.
        try FileManager.default.removeItem(atPath: workspace.path("out/report.md"))
        let second = try Tool.run(command)
        func scores(_ text: String) throws -> NSArray? {
            let printed = try #require(
                try JSONSerialization.jsonObject(with: Data(text.utf8)) as? [String: Any])
            let metrics = try #require(printed["metrics"] as? [String: [String: Any]])
            #expect(metrics["temporal_flickering"]?["n"] as? Int == 1 && printed["videos"] as? Int == 1)
            #expect((printed["left_out"] as? [Any])?.isEmpty == true)
            #expect((printed["failures"] as? [Any])?.isEmpty == true)
            let file = URL(fileURLWithPath: try #require(printed["report"] as? String))
            let record = try JSONSerialization.jsonObject(with: Data(contentsOf: file)) as? [String: Any]
            let scores = (record?["content"] as? [String: Any])?["scores"] as? NSArray
            let value = (scores?.firstObject as? [String: Any])?["value"] as? Double
            #expect(value != nil && metrics["temporal_flickering"]?["value"] as? Double == value)
            return scores
        }
        #expect(try scores(first.output) == scores(second.output))
        #expect(try scores(first.output)?.count == 1)
    }
}
