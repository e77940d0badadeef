import Foundation
import TestSupport
import Testing

@Suite("A results folder records its experiments", .slow, .withReports)
struct ExperimentTests {
    private let sweep: TwoTestSets
    private var project: Project { sweep.project }

    init() throws { sweep = try TwoTestSets() }

    @Test func aReplacedLevelIsNoRenamedVariant() throws {
        for name in ["a", "b", "c"] { try project.write(name, to: "\(name).ckpt") }
        for levels in ["a.ckpt,b.ckpt", "a.ckpt,c.ckpt"] {
            try sweep.run("sweep A --generator model.py --metrics flicker --vary ckpt=\(levels)")
        }
        let history = try sweep.run("runs").output
        #expect(history.contains("variants added: ") && history.contains("variants removed: "), "\(history)")
        #expect(!history.contains("renamed"), "\(history)")
    }

    @Test func theGateWaitsForEveryTestSet() throws {
        let sweep = try TwoTestSets(samples: 8)
        let gate = "compare runs/plan runs/plan@1 --fail-if-worse --margin 50% --allow all"
        try sweep.run("sweep plan.yaml")
        try sweep.retrain()
        #expect(
            try sweep.run("sweep plan.yaml --suite A").output.contains("test sets: A (current), B (outdated)")
        )
        let undecided = try sweep.run(gate, status: 4).output
        #expect(undecided.contains("Changed from the baseline: last.ckpt (ckpt) has changed."))
        #expect(undecided.hasSuffix("Undecided in the test set “B”.\n"))
        try sweep.run(gate.replacing("plan runs", with: "plan/B runs"), status: 4)
        for file in ["report.md", "B/report.md", "B/details.md", "B/tables/summary.md"] {
            #expect(try sweep.project.text("runs/plan/\(file)").contains("**Outdated:**"), "\(file)")
        }

        #expect(try !sweep.run("show runs/plan@1").output.contains("outdated"))

        try sweep.run("sweep plan.yaml --suite B")
        try sweep.run(gate)
        #expect(
            try sweep.column("SELECT experiment || suite || run FROM experiment_suites") == [
                "1A1", "1B2", "2A3", "2B4",
            ])
        #expect(try sweep.project.text("runs/plan/report.md").contains("4 frames of 16×16"))
    }

    @Test func selectionsNeverTakeResultsAway() throws {
        try sweep.plan(
            testSets: ["{test_set: A, name: one, table: 1}", "{test_set: A, name: two, table: 3}"],
            withControl: true)
        try sweep.run("sweep plan.yaml --table 3 --row still")
        #expect(try sweep.statuses() == ["one": "not run", "two": "unfinished"])
        try sweep.run("sweep plan.yaml")
        for selection in ["--suite two --row Model", "--table 1"] {
            try sweep.run("sweep plan.yaml \(selection)")
            #expect(try sweep.statuses() == ["one": "current", "two": "current"])
            #expect(
                try sweep.column("SELECT suite FROM current_summary ORDER BY 1") == [
                    "one", "one", "two", "two",
                ])
        }
        #expect(try sweep.list("sweep plan.yaml --row Model --json").map { $0["videos"] as? Int } == [2, 2])
        #expect(try sweep.column("SELECT command FROM experiments") == ["i2vbench sweep plan.yaml"])
    }

    @Test func anEditedMetricOutdatesATestSet() throws {
        try project.write(Project.judge, to: "judge.py")
        try sweep.run("sweep plan.yaml --metrics judge.py")
        try project.write(Project.judge.replacing("= 0", with: "= 1"), to: "judge.py")
        try sweep.run("sweep plan.yaml --metrics judge.py --suite B")
        #expect(try sweep.statuses() == ["A": "outdated", "B": "current"])
    }

    @Test func aRenamedFolderKeepsItsMeaning() throws {
        try sweep.run("sweep plan.yaml")
        let shown = try sweep.run("show runs/plan/A").output
        try sweep.run("report runs/plan/A --out export")
        try project.move("runs/plan", to: "runs/old")
        try sweep.retrain()
        try sweep.run("sweep plan.yaml")
        #expect(try sweep.run("show runs/old/A").output == shown)
        #expect(try sweep.run("show runs/plan/A").output != shown)
        #expect(
            try sweep.run("show export", status: 65).errors.contains(
                "the database that this report was made from"))
    }

    @Test func lookingBackChangesNothing() throws {
        try sweep.run("sweep plan.yaml")
        let first = try project.text("runs/plan/A/scores.csv")
        try sweep.run("sweep plan.yaml --seeds 0..1 --limit 1")
        let second = try project.text("runs/plan/A/scores.csv")
        for reference in [":1", "@1"] { try sweep.run("report runs/plan\(reference)") }
        #expect(try project.text("runs/plan/A/scores.csv") == second)
        #expect(try project.text("runs/plan/history/run-1/scores.csv") == first)
        #expect(try project.text("runs/plan/history/experiment-1/A/scores.csv") == first)
        #expect(try sweep.run("runs").output.hasSuffix("  samples removed: 1; seeds 0 → 0..1\n"))
    }

    @Test func theRecordedPlanIsReproducedAfterAnEditAndAMove() throws {
        try sweep.run("sweep plan.yaml --limit 1")
        try sweep.plan(more: "seeds: 5")
        try sweep.run("sweep plan.yaml")
        try sweep.remove("plan.yaml")
        try project.relocate()
        #expect(
            try sweep.run("reproduce runs/plan@1 --execute").output
                == "identical: 2 of 2 numbers, 2 of 2 videos\n")

        _ = project.takeCalls()
        try project.put("B/0.png", 7)
        #expect(
            try sweep.run("reproduce runs/plan --execute", status: 65).errors.contains(
                "another input image for 0"))
        try sweep.retrain()
        #expect(
            try sweep.run("reproduce runs/plan/A --execute", status: 65).errors.contains(
                "last.ckpt (ckpt) has changed"))
        #expect(project.takeCalls() == 0)
    }

    @Test func aBundleHasThePlanAndNoLinkThatLeavesIt() throws {
        try sweep.run("sweep plan.yaml --limit 1")
        try sweep.run("report runs/plan --bundle --out sent")
        try sweep.remove("runs")
        try project.relocate()
        #expect(try project.text("sent/plan.yaml").contains("limit: 1"))
        let paths = try FileManager.default.subpathsOfDirectory(atPath: project.path("sent"))
        #expect(paths.count { $0.contains("vbench/") && $0.hasSuffix(".mp4") } == 2)
        #expect(paths.allSatisfy { sweep.exists("sent/\($0)") })
    }

    @Test func supersededFilesAreRemovedAndTheUsersStay() throws {
        try sweep.run("sweep A --generator still --metrics flicker --out runs/plan")
        try project.write("mine", to: "runs/plan/tables/mine.md")
        try sweep.run("sweep plan.yaml")
        let files = ["aggregates.csv", "tables/summary.md", "tables/mine.md"]
        #expect(files.map { sweep.exists("runs/plan/\($0)") } == [false, false, true])

        try sweep.retrain()
        try sweep.stop("sweep plan.yaml", with: SIGKILL)
        #expect(try project.text("runs/plan/report.md").contains("A (unfinished), B (outdated)"))
        #expect(!sweep.exists("runs/plan/B/scores.csv"))
    }

    @Test func nothingIsWrittenIntoATestSetOrOverAUsersFile() throws {
        for out in [".", "A/results"] { try sweep.run("sweep plan.yaml --out \(out)", status: 64) }
        try project.write("mine", to: "out/B/report.md")
        #expect(try sweep.run("sweep plan.yaml --out out", status: 1).errors.contains("did not write it"))
        #expect(project.takeCalls() == 0)

        try project.move("B", to: "videos")
        try sweep.plan(testSets: ["A", "videos"])
        try sweep.run("sweep plan.yaml")
        #expect(!sweep.exists("runs/plan/videos/report.md"))
        #expect(try project.text("runs/plan/report.md").contains("(videos-report/report.md)"))
        #expect(try FileManager.default.contentsOfDirectory(atPath: project.path("A")).count == 4)

        // An export may go there, because scans skip its files.
        _ = project.takeCalls()
        try sweep.run("report runs/plan --out .")
        try sweep.run("sweep plan.yaml")
        #expect(project.takeCalls() == 0)
    }

    @Test func resultsBelowTheScoredFolderAreNotScored() throws {
        try project.put("clips/a.npy", 1)
        for _ in 1...2 {
            #expect(
                try sweep.object("score clips --metrics flicker --out clips/out --json")["files_seen"] as? Int
                    == 1)
        }
    }

    @Test func mergeTakesTheShardsOfThePlan() throws {
        for shard in 1...2 { try sweep.run("sweep plan.yaml --shard \(shard)/2") }
        try sweep.run("merge plan.yaml")
        for shard in 1...3 { try sweep.run("sweep plan.yaml --seeds 0..1 --shard \(shard)/3") }
        #expect(
            try sweep.list("runs --json").map { $0["suite_status"] as? String } == ["outdated", "outdated"])
        #expect(
            try sweep.run("merge plan.yaml --seeds 0..1").errors.contains(
                "not merged: shards/1-of-2, shards/2-of-2"))
        #expect(try sweep.column("SELECT value FROM current_scores").count == 8)
    }
}
