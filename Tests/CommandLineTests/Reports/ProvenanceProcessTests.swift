import Foundation
import TestSupport
import Testing

@Suite("Reproducing a run", .slow)
struct ProvenanceProcessTests {
    @Test("Runs are reproduced however their files were named")
    func spellings() throws {
        let workspace = try Workspace()
        let (path, metrics) = (workspace.path, ["--metrics", "temporal_flickering"])
        try FileManager.default.createDirectory(atPath: path("M"), withIntermediateDirectories: true)
        let clip = try workspace.clip("M/a.mp4")
        try workspace.write("id,prompt,video\na,a ball,M/a.mp4\n", to: "list.csv")
        try workspace.write("video,metric,value\nM/a.mp4,Looks,4\n", to: "scores.csv")
        let testSet = ["--suite", "folder", "--data", path("list.csv")]
        try #require(try Tool.run(["import", "M", path("M"), "--out", path("named")] + testSet).status == 0)
        let run = ["sweep", path("list.csv"), "--model", path("named/systems/M.json")] + metrics
        for (target, command) in [
            ("plain", ["score", "--out", path("plain")] + metrics + ["--", clip]),
            ("named", run + ["--out", path("named")]),
            ("file", run + ["--out", path("file")]),
            (
                "table:1:summary:M/looks@external",
                ["import-scores", path("scores.csv"), "--out", path("table")] + testSet
            ),
        ] {
            let first = try Tool.run(command)
            let again = try Tool.run(["reproduce", path(target), "--execute"])
            #expect(
                again.status == 0 && again.output.contains("1 of 1 number"),
                "\(target): \(first.errors)\(again.errors)")
        }
    }

    @Test("Scores are made again without the features of the run itself")
    func recomputation() throws {
        let workspace = try Workspace()
        let clip = try workspace.clip("clip.mp4")
        func score(_ folder: String, _ more: String...) throws -> String {
            let result = try Tool.run(
                ["score", clip, "--weights", "demo", "--metrics", "subject_consistency", "--verbose"]
                    + ["--out", workspace.path(folder)] + more)
            #expect(result.status == 0)
            return result.errors
        }
        let nothing = "network inputs processed: none"
        #expect(try !score("first").contains(nothing))
        #expect(try score("second").contains(nothing))
        #expect(try !score("third", "--recompute").contains(nothing))
        #expect(try Tool.run(["reproduce", workspace.path("first")]).output.hasSuffix(" --recompute\n"))
        let again = try Tool.run(["reproduce", workspace.path("first"), "--execute"])
        #expect(again.status == 0 && again.output == "identical: 1 of 1 number, 1 of 1 video\n")
    }
}
