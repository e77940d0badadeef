import Foundation
import TestSupport
import Testing

/// Shards that are stopped, extended and divided anew, and generators that keep failing.
@Suite(.slow) struct ShardReuseTests {
    private let project: Project

    /// Logs every request. It waits in its third video while `hold` exists, and fails while `fail` does.
    private static let model = Project.generator.replacing(
        "    draw =",
        with: """
                import os, time
                if os.path.exists("fail"): raise RuntimeError("no luck")
                while os.path.exists("hold") and len(open("calls.txt").readlines()) > 2: time.sleep(0.05)
                draw =
            """)

    init() throws {
        project = try Project()
        try project.write(Self.model, to: "model.py")
        try project.write("weights", to: "model.ckpt")
        for number in 1...8 { try project.put("A/\(number).png", number) }
        try plan(seeds: "0")
    }

    private func plan(seeds: String) throws {
        try project.write(
            """
            test_sets: [A]
            models: [{ model: model.py, options: { ckpt: model.ckpt } }]
            seeds: \(seeds)
            metrics: [temporal_flickering]
            """, to: "plan.yaml")
    }

    @Test(.withReports) func shardsGenerateOnlyWhatTheFolderLacks() throws {
        try project.run(["sweep", "plan.yaml", "--shard", "1/2"])
        #expect(project.takeCalls() == 4)
        #expect(try project.run(["sweep", "plan.yaml", "--dry-run"]).output.contains("4 still to do"))
        try plan(seeds: "0..1")
        for shard in 1...3 { try project.run(["sweep", "plan.yaml", "--shard", "\(shard)/3"]) }
        #expect(project.takeCalls() == 12)
        try project.run(["sweep", "plan.yaml"])
        #expect(project.takeCalls() == 0)
        try project.run(["sweep", "plan.yaml", "--out", "alone"])
        #expect(try project.text("runs/plan/scores.csv") == project.text("alone/scores.csv"))
    }

    @Test func showHasTheResultsOfShardsBeforeTheMerge() throws {
        try project.run(["sweep", "plan.yaml", "--shard", "1/2"])
        let shown = try project.run(["show", "runs/plan"])
        #expect(shown.errors.contains("results of 1 shard before the merge"))
        #expect(shown.output.contains("not scored yet"), "\(shown.output)")
        #expect(try project.run(["report", "runs/plan"], status: 65).errors.contains("not merged yet"))
        try project.run(["sweep", "plan.yaml", "--shard", "2/2"])
        try project.run(["merge", "plan.yaml"])
        #expect(try project.run(["show", "runs/plan"]).errors.isEmpty)
    }

    @Test func oldShardsDoNotHideNewerResultsInACopiedFolder() throws {
        try project.run(["sweep", "plan.yaml", "--shard", "1/2"])
        // Runs record their ends in whole seconds.
        Thread.sleep(forTimeInterval: 1.1)
        try plan(seeds: "0..1")
        try project.run(["sweep", "plan.yaml"])
        let store = project.path("runs/plan/shards/1-of-2/store.sqlite")
        try FileManager.default.setAttributes([.modificationDate: Date() + 60], ofItemAtPath: store)
        #expect(try project.run(["show", "runs/plan"]).errors.isEmpty)
    }

    @Test func aSecondTerminationSignalDoesNotSkipTheBackup() throws {
        try project.write("", to: "hold")
        let script = #"cd "$1" && shift && exec "$@""#
        let child = try RunningChild([
            "/bin/sh", "-c", script, "sh", project.path(""), Tool.path, "sweep", "plan.yaml", "--offline",
            "--save-to", "backup",
        ])
        while try child.isRunning(), ((try? project.text("calls.txt")) ?? "").split(separator: "\n").count < 3
        {
            Thread.sleep(forTimeInterval: 0.01)
        }
        for _ in 0..<3 {
            try? child.send(SIGTERM)
            Thread.sleep(forTimeInterval: 0.003)
        }
        #expect(try child.wait() == 130)
        try FileManager.default.removeItem(atPath: project.path("hold"))
        _ = project.takeCalls()
        try project.run(["sweep", "plan.yaml", "--out", "elsewhere", "--save-to", "backup"])
        #expect(project.takeCalls() == 6)
    }

    @Test func aGeneratorThatKeepsFailingIsGivenUp() throws {
        try project.write("", to: "fail")
        let first = try project.run(["sweep", "plan.yaml"], status: 2)
        #expect(first.errors.contains("stopped: 5 videos of Model failed in a row"), "\(first.errors)")
        // Each error after the first is tried again in a new process.
        #expect(project.takeCalls() == 5 + 4)
        // Failed videos do not count again, so bad samples cannot keep the others from their turn.
        try project.run(["sweep", "plan.yaml"], status: 2)
        #expect(project.takeCalls() == 8 + 7)
        try FileManager.default.removeItem(atPath: project.path("fail"))
        try project.run(["sweep", "plan.yaml"])
    }
}
