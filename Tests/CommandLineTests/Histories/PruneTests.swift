import Foundation
import GRDB
import TestSupport
import Testing

@Suite("Freeing disk space", .slow)
struct PruneTests {
    private let sweep: TwoTestSets

    init() throws { sweep = try TwoTestSets() }

    private func expectWork(_ videos: Int, _ options: String = "") throws {
        let estimates = try sweep.list("sweep plan.yaml --dry-run --json" + options)
        #expect(estimates.compactMap { $0["missing_videos"] as? Int }.reduce(0, +) == videos)
        _ = sweep.project.takeCalls()
        try sweep.run("sweep plan.yaml" + options)
        #expect(sweep.project.takeCalls() == videos)
    }

    @Test(.withReports) func onlyUnusedGeneratedVideosAreDeleted() throws {
        try sweep.run("sweep plan.yaml")
        let old = try sweep.column("SELECT 'runs/plan/' || path FROM current_scores ORDER BY suite")
        try sweep.retrain()
        try sweep.run("sweep plan.yaml --suite A")
        try sweep.project.write("replaced by the user", to: old[0])
        try sweep.project.write("mine", to: old[1] + ".mine.mp4")
        let scores = try sweep.column("SELECT value FROM video_scores")

        let size = try Data(contentsOf: URL(fileURLWithPath: sweep.project.path(old[1]))).count
        #expect(try sweep.object("prune runs/plan --json")["bytes"] as? Int == size)
        #expect(old.allSatisfy(sweep.exists))
        try sweep.run("prune runs/plan --delete")
        // The outdated test set is still shown.
        #expect(old.map(sweep.exists) == [true, false, true, true])
        #expect(sweep.exists(old[1] + ".mine.mp4"))
        #expect(try sweep.column("SELECT value FROM video_scores") == scores)
        try sweep.run("report runs/plan@1")
        try expectWork(2)
    }

    @Test func shardsAreDeletedOnceTheyAreMerged() throws {
        for shard in 1...2 { try sweep.run("sweep plan.yaml --shard \(shard)/2") }
        try sweep.run("prune runs/plan --delete", status: 65)
        try sweep.run("merge plan.yaml")

        try sweep.remove("runs/plan/videos")
        #expect(try sweep.run("prune runs/plan --delete").output == "nothing to delete\n")
        try expectWork(0)
        try sweep.run("prune runs/plan --delete")
        #expect(!sweep.exists("runs/plan/shards/1-of-2/store.sqlite"))
        #expect(!sweep.exists("runs/plan/shards/1-of-2/videos"))
        try expectWork(0)

        try sweep.remove("runs/plan/videos")
        try expectWork(4)
    }

    @Test(arguments: ["moved", "copied", "older"])
    func videosThatOtherResultsHaveScoredStay(project change: String) throws {
        try sweep.run("sweep plan.yaml")
        let old = try sweep.column("SELECT 'runs/plan/' || path FROM current_scores")
        try sweep.run("score \(old[0]) --metrics flicker --out runs/scored")
        try sweep.retrain()
        try sweep.run("sweep plan.yaml")

        var place = ""
        if change == "moved" {
            try sweep.project.relocate()
        } else if change == "copied" {
            place = "copy/"
            try sweep.project.write("", to: "copy/empty")
            try FileManager.default.copyItem(
                atPath: sweep.project.path("runs"), toPath: sweep.project.path("copy/runs"))
        } else {
            try DatabaseQueue(path: sweep.project.path("runs/scored/store.sqlite")).write {
                try $0.execute(sql: FormerFormat.runs)
            }
        }
        try sweep.project.run(["prune", place + "runs/plan", "--delete"])
        #expect(old.filter { sweep.exists(place + $0) } == [old[0]])
    }

    @Test func nothingIsDeletedBesideResultsThatCannotBeRead() throws {
        try sweep.run("sweep plan.yaml")
        let old = try sweep.column("SELECT 'runs/plan/' || path FROM current_scores")
        try sweep.run("score \(old[0]) --metrics flicker --out runs/scored")
        try sweep.retrain()
        try sweep.run("sweep plan.yaml")
        try DatabaseQueue(path: sweep.project.path("runs/scored/store.sqlite")).write {
            try $0.execute(sql: "PRAGMA user_version = 99")
        }
        try sweep.run("prune runs/plan --delete")
        #expect(old.allSatisfy(sweep.exists))
    }

    @Test func anExperimentWithoutVideosReplacesNothing() throws {
        try sweep.run("sweep plan.yaml")
        let old = try sweep.column("SELECT 'runs/plan/' || path FROM current_scores")
        for checkpoint in ["missing", "absent"] {
            let plan = try sweep.project.text("plan.yaml").replacing("last.ckpt", with: checkpoint)
            try sweep.project.write(plan, to: "failing.yaml")
            try sweep.run("sweep failing.yaml --out runs/plan", status: 2)
            try sweep.run("prune runs/plan --delete")
            #expect(old.allSatisfy(sweep.exists))
        }

        try sweep.retrain()
        try sweep.run("sweep plan.yaml")
        try sweep.run("prune runs/plan --delete")
        #expect(!old.contains(where: sweep.exists))
    }

    @Test func aModelThatHasFailedBesideAnotherKeepsItsVideos() throws {
        try sweep.plan(testSets: ["A"], withControl: true)
        try sweep.run("sweep plan.yaml")
        let old = try sweep.column("SELECT 'runs/plan/' || path FROM current_scores")
        let plan = try sweep.project.text("plan.yaml").replacing("last.ckpt", with: "missing")
        try sweep.project.write(plan, to: "plan.yaml")
        try sweep.run("sweep plan.yaml", status: 2)
        try sweep.run("prune runs/plan --delete")
        #expect(old.allSatisfy(sweep.exists))
    }

    @Test(arguments: ["nothing", "last.ckpt", "model.py"])
    func videosStayUnlessTheyCanBeMadeAgain(afterDeleting file: String) throws {
        try sweep.project.write("", to: "nothing")
        try sweep.plan(testSets: ["A"])
        try sweep.run("sweep plan.yaml")
        let old = try sweep.column("SELECT 'runs/plan/' || path FROM current_scores")
        try sweep.project.write(
            "{test_sets: [A], models: [still], metrics: [flicker], options: {frames: 4, width: 16, height: 16}}",
            to: "plan.yaml")
        try sweep.run("sweep plan.yaml")
        try sweep.remove(file)
        try sweep.project.relocate()
        try sweep.run("prune runs/plan --delete")
        #expect(old.count(where: sweep.exists) == (file == "nothing" ? 0 : 2))
    }

    @Test func referencesOfPairedMetricsStay() throws {
        try sweep.plan(testSets: ["A"])
        try sweep.run("sweep plan.yaml")
        let old = try sweep.column("SELECT 'runs/plan/' || path FROM current_scores ORDER BY sample")
        let rows = old.enumerated().map { "A/\($0).png,scene,\($1)\n" }
        try sweep.project.write("image,prompt,reference\n" + rows.joined(), to: "paired.csv")
        try sweep.retrain()
        try sweep.plan(testSets: ["paired.csv"])
        try sweep.run("sweep plan.yaml --metrics psnr")
        try sweep.run("prune runs/plan --delete")
        #expect(old.allSatisfy(sweep.exists))
    }

    @Test func aLinkIsFollowedOnlyOnRequest() throws {
        try sweep.run("sweep plan.yaml")
        let old = try sweep.column("SELECT 'runs/plan/' || path FROM current_scores")
        try sweep.project.move("runs/plan/videos", to: "disk")
        try FileManager.default.createSymbolicLink(
            atPath: sweep.project.path("runs/plan/videos"), withDestinationPath: "../../disk")
        try sweep.retrain()
        try sweep.run("sweep plan.yaml")
        let delivery = "disk/.delivered-0/video/0.png"
        try sweep.project.write("left by a kill", to: delivery)
        try sweep.project.move("runs/plan/store.sqlite", to: "runs/plan/results.sqlite")

        try sweep.run("prune runs/plan --delete")
        #expect((old + [delivery]).allSatisfy(sweep.exists))
        #expect(
            try sweep.object("prune runs/plan --delete --follow-link --json")["experiments"] as? [Int] == [1])
        #expect(!(old + ["disk/.delivered-0"]).contains(where: sweep.exists))
    }

    @Test func scoredVideosInTheResultsFolderStay() throws {
        for name in ["out/videos/a.npy", "other/b.npy"] { try sweep.project.put(name, name.count) }
        for folder in ["out/videos", "other"] { try sweep.run("score \(folder) --metrics flicker --out out") }
        try sweep.run("prune out --delete")
        #expect(sweep.exists("out/videos/a.npy"))
    }
}
