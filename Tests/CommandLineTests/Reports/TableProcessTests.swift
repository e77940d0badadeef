import Foundation
import TestSupport
import Testing

@Suite(.withReports) struct TableProcessTests {
    @Test("`report --table` prints a file of the tables folder, and says what exists when a name is wrong")
    func printsOneTable() throws {
        let workspace = try Workspace()
        let (clips, out) = (workspace.path("clips"), workspace.path("out"))
        let categories = ["--category", "balls", "--category", "boats"]
        try #require(
            try Tool.run(["demo", "render", "--count", "1", "--out", clips] + categories).status == 0)
        let metrics = ["--metrics", "temporal_flickering,clipsim", "--weights", "demo", "--threads", "1"]
        try #require(try Tool.run(["score", clips, "--out", out] + metrics).status == 0)

        let summary = try Tool.run(["report", out, "--table", "summary"])
        #expect(summary.output == (try String(contentsOfFile: out + "/tables/summary.md", encoding: .utf8)))
        let chosen = try Tool.run(["report", out, "--table", "categories", "--metrics", "flicker"])
        #expect(chosen.output.contains("Temporal flickering"))
        #expect(!chosen.output.contains("CLIPSIM"))

        let main = try Tool.run(["report", out, "--table", "main"]).output.components(separatedBy: "\n\n")[0]
        #expect(main.contains("| CLIPSIM"))
        #expect(try String(contentsOfFile: out + "/report.md", encoding: .utf8).contains(main))

        let unknownTable = try Tool.run(["report", out, "--table", "ablation"])
        #expect(unknownTable.status == 64)
        #expect(unknownTable.errors.contains("summary"))
        let unknownMetric = try Tool.run(["report", out, "--table", "summary", "--metrics", "FVD"])
        #expect(unknownMetric.status == 64)
        #expect(unknownMetric.errors.contains("temporal_flickering"))
        #expect(try Tool.run(["report", out, "--metrics", "clipsim"]).status == 64)
    }
}
