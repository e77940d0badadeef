import Foundation
import Hashing
import SharedCases
import Store
import TestSupport
import Testing

/// `sweep`, `merge` and `ablate`.
@Suite(.slow, .withReports) struct SweepTests {
    @Test("It ends with a report for every suite, and the same command again changes nothing")
    func twice() throws {
        let undisturbed = try SweepFixture.undisturbedWithNetworks.get()
        let fixture = undisturbed.fixture
        let report = undisturbed.report
        #expect(report.keys.contains("report.md") && report.keys.contains("scores.csv"))
        let text = String(decoding: report["details.md"] ?? Data(), as: UTF8.self)
        #expect(text.contains("i2vbench sweep") && text.contains("demo weights"))
        let page = fixture.path("out/report.html")
        let written = FileStamp(path: page)
        let again = try fixture.sweep("out")
        #expect(written != nil && FileStamp(path: page) == written)
        #expect(again.status == 0 && again.output.hasSuffix("/out/report.md\n"))
        #expect(try DemoRun.contents(fixture.path("out")) == undisturbed.contents)
        #expect(try SweepFixture.report(fixture.path("out")) == report)
    }

    @Test("Shards that are joined end in the same rows and the same bytes of the report")
    func shards() throws {
        try SweepFixture.expectTheResult(of: SweepFixture.undisturbedWithNetworks.get(), fromShards: 2)
    }

    @Test("An ablation has its tables, no published rows, and says that two samples are too few")
    func ablation() throws {
        let common = ["--limit", "2", "--steps", "1", "--frames", "4", "--threads", "1", "--quiet"]
        let workspace = try Workspace()
        let out = workspace.path("out")
        let result = try Tool.run(
            ["ablate", "demo", "--metrics", "temporal_flickering,subject_consistency", "--out", out]
                + common)
        #expect(result.status == 0, "\(result.errors)")
        let report = try String(contentsOfFile: out + "/details.md", encoding: .utf8)
        for heading in ["## Summary", "## Differences between variants", "## Runtime"] {
            #expect(report.contains(heading), "\(heading)")
        }
        #expect(FileManager.default.fileExists(atPath: out + "/tables/ablation.md"))
        #expect(!report.contains("(published)"))
        #expect(!report.contains("Compared with the paper"))
        // Two samples can never be told apart at 0.05.
        #expect(report.contains("2 samples cannot show a significant difference; at least 7 are needed"))
        #expect(!report.contains(", p = "))
        let stamps = try DemoRun.videoStamps(out)
        // The same plan by the other command: everything is there.
        let again = try Tool.run(
            [
                "sweep", "demo", "--rows", "paper", "--metrics", "temporal_flickering,subject_consistency",
                "--out", out,
            ]
                + common)
        #expect(again.status == 0)
        #expect(try DemoRun.videoStamps(out) == stamps)
    }

    @Test func aCustomModelGeneratesEachVideoOnce() throws {
        let project = try Project()
        for (seed, name) in ["boat", "fox"].enumerated() {
            try project.put("set/\(name).png", seed)
            try project.write("a \(name)", to: "set/\(name).txt")
        }
        try project.write(Project.generator, to: "model.py")
        try project.write("weights", to: "last.ckpt")
        try project.write(
            """
            test_sets: [set]
            models: [{model: model.py, options: {ckpt: last.ckpt}}]
            seeds: [0, 1]
            metrics: [flicker]
            """, to: "plan.yaml")

        for requests in [4, 0] {
            try project.run(["sweep", "plan.yaml"])
            #expect(project.takeCalls() == requests)
        }
        let store = try Store(path: project.path("runs/plan/store.sqlite"), access: .readOnly)
        #expect(try store.rows("SELECT count(value) FROM current_scores") == ["4"])
        #expect(
            try store.rows("SELECT prompt FROM sample ORDER BY name") == [#""a boat""#, #""a fox""#])
    }
}
