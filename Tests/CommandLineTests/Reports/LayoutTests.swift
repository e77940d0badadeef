import Foundation
import GRDB
import TestSupport
import Testing

@Suite("A results folder has one layout", .slow, .withReports)
struct LayoutTests {
    private let sweep: TwoTestSets

    init() throws { sweep = try TwoTestSets() }

    private func files(in folder: String) throws -> Set<String> {
        let root = sweep.project.path(folder)
        let all = try FileManager.default.subpathsOfDirectory(atPath: root)
        for path in all {
            #expect(
                (try? FileManager.default.destinationOfSymbolicLink(atPath: "\(root)/\(path)")) == nil,
                "\(path)")
        }
        return Set(
            all.filter {
                ["report.md", "report.json", "scores.csv"].contains(($0 as NSString).lastPathComponent)
            })
    }

    @Test func allCommandsWriteTheSameFiles() throws {
        try sweep.project.put("videos/0.npy", 1)
        try sweep.run(
            "sweep A --model model.py --generator-option ckpt=last.ckpt --metrics flicker --out runs/x-ablation"
        )
        try sweep.run("ablate demo --limit 1 --steps 1 --rows full,frameinit --metrics flicker")
        try sweep.run("score videos --metrics flicker")
        for folder in ["x-ablation", "demo-ablation", "videos"] {
            #expect(try files(in: "runs/\(folder)") == ["report.md", "report.json", "scores.csv"])
        }
        #expect(
            try sweep.run("report runs/x-ablation/A --table main").output
                == sweep.run("report runs/x-ablation --table main").output)
    }

    @Test func theLayoutFollowsTheNumberOfTestSets() throws {
        try sweep.run("sweep plan.yaml")
        let several = try files(in: "runs/plan")
        #expect(several.isSuperset(of: ["report.md", "A/scores.csv", "B/report.json"]))
        try sweep.project.write("mine", to: "runs/plan/B/notes.txt")

        try sweep.plan(testSets: ["A"])
        try sweep.run("sweep plan.yaml")
        #expect(try files(in: "runs/plan") == ["report.md", "report.json", "scores.csv"])
        #expect(!sweep.exists("runs/plan/A"))
        #expect(try sweep.project.text("runs/plan/B/notes.txt") == "mine")

        try sweep.plan()
        try sweep.run("sweep plan.yaml --suite B")
        #expect(try files(in: "runs/plan") == several)
    }

    @Test func aBundleHasNothingElseOfTheDatabase() throws {
        try sweep.run("sweep plan.yaml")
        let others = try sweep.column(
            "SELECT sha256 FROM video JOIN run_video ON video = video.id WHERE run = 2")
        try DatabaseQueue(path: sweep.project.path("runs/plan/store.sqlite")).write {
            try $0.execute(sql: "CREATE TABLE diary AS SELECT 'private'")
        }
        try sweep.run("report runs/plan/A --bundle --out sent")

        let bytes = try Data(contentsOf: URL(fileURLWithPath: sweep.project.path("sent/store.sqlite")))
        for text in others + ["private", "scene 0 of B"] {
            #expect(bytes.range(of: Data(text.utf8)) == nil, "\(text)")
        }
        let query = "SELECT sample || value FROM video_scores WHERE run = 1 ORDER BY 1"
        #expect(try sweep.column(query, in: "sent") == sweep.column(query))
    }
}
