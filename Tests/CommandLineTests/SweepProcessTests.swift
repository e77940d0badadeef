import Foundation
import Hashing
import Store
import TestSupport
import Testing

/// Plans as processes: in one piece, by several processes at once, and in shards.
@Suite("A sweep as a process", .slow)
struct SweepProcessTests {
    @Test("A report is written again where it would differ, or where a part of it is gone", .withReports)
    func rewriting() throws {
        let fixture = try SweepFixture(
            "{ test_sets: [\(TinyInputs.testSet(limit: 1, name: "a b"))], models: still, metrics: flicker, weights: demo }"
        )
        func isRewritten(_ options: [String] = []) throws -> Bool {
            let before = FileStamp(path: fixture.path("out/report.md"))
            #expect(try fixture.sweep("out", options).status == 0)
            return FileStamp(path: fixture.path("out/report.md")) != before
        }
        #expect(try isRewritten() && !isRewritten())
        try FileManager.default.removeItem(atPath: fixture.path("out/assets"))
        #expect(try isRewritten() && !isRewritten())
        #expect(try Tool.run(["report", fixture.path("out")]).output.hasSuffix("/out/report.md\n"))
        #expect(try Tool.run(["report", fixture.path("out"), "--formats", "json"]).status == 0)
        #expect(try isRewritten() && !isRewritten())
    }

    @Test(.withReports) func threeShards() throws {
        try SweepFixture.expectTheResult(of: SweepFixture.undisturbed.get(), fromShards: 3)
    }

    @Test("A process that is killed leaves its claims to the others, which finish the run", .withReports)
    func killed() throws {
        let undisturbed = try SweepFixture.undisturbed.get()
        let fixture = try SweepFixture()
        let arguments = ["sweep", fixture.plan, "--out", fixture.path("out"), "--threads", "1"]
        let store = fixture.path("out/store.sqlite")
        var second = try Tool.start(arguments)
        let status = try Tool.stop(
            arguments, with: SIGKILL, once: { DemoRun.done(store) >= 2 },
            reset: {
                _ = try second.wait()
                try FileManager.default.removeItem(atPath: fixture.path("out"))
                second = try Tool.start(arguments)
            })
        #expect(status == -SIGKILL)
        #expect(try second.wait() == 0)
        #expect(try DemoRun.contents(fixture.path("out")) == undisturbed.contents)
        let left = try SweepFixture.report(fixture.path("out"))
        #expect(left.keys.sorted() == undisturbed.report.keys.sorted())
    }

    @Test("A shard whose disk is lost goes on from its copy", .withReports)
    func saved() throws {
        // The copy must also hold the features that networks have computed.
        let undisturbed = try SweepFixture.undisturbedWithNetworks.get()
        let fixture = try SweepFixture(undisturbed.text)
        let saved = fixture.path("saved")
        let process = try Tool.start([
            "sweep", fixture.plan, "--out", fixture.path("lost"), "--threads", "1", "--shard", "1/1",
            "--save-to", saved, "--save-every", "0",
        ])
        let deadline = Date().addingTimeInterval(600)
        while try process.isRunning(), Date() < deadline, DemoRun.done(saved + "/store.sqlite") < 2 {
            Thread.sleep(forTimeInterval: 0.02)
        }
        try process.send(SIGKILL)
        _ = try process.wait()
        let kept = DemoRun.done(saved + "/store.sqlite")
        #expect(kept >= 2)
        #expect(try Store(path: saved + "/store.sqlite", access: .readOnly).problems().isEmpty)
        try FileManager.default.removeItem(atPath: fixture.path("lost"))
        let again = try fixture.sweep("elsewhere", ["--shard", "1/1", "--save-to", saved])
        #expect(again.status == 0, "\(again.errors)")
        let merged = try fixture.merge(["saved"], "out")
        #expect(merged.status == 0, "\(merged.errors)")
        #expect(try DemoRun.contents(fixture.path("out")) == undisturbed.contents)
    }

    @Test("Shards of other plans are refused, naming both sides")
    func disagreement() throws {
        let fixture = try SweepFixture()
        let text = try SweepFixture.text + "\nexact: true"
        #expect(try fixture.shard(1, of: 2, "one").status == 0)
        try text.write(toFile: fixture.plan, atomically: true, encoding: .utf8)
        #expect(try fixture.shard(2, of: 2, "two").status == 0)
        let result = try fixture.merge(["one", "two"], "out")
        #expect(result.status == 65 && result.output.isEmpty)
        #expect(
            result.errors.hasPrefix(
                "error: \(fixture.path("one")) and \(fixture.path("two")) cannot be merged: they differ in the "
                    + "arithmetic.\n  \(fixture.path("one")): fp32\n  \(fixture.path("two")): fp32-exact\n"))
        let missing = try fixture.merge(["two"], "out")
        #expect(missing.status == 65 && missing.errors.contains("shard 1/2 is missing"))
        #expect(!FileManager.default.fileExists(atPath: fixture.path("out")))
    }

    @Test("A bad plan is refused with file and line before any work")
    func badPlan() throws {
        let fixture = try SweepFixture("test_sets: dmo\nmodels: consisti2v\nseeds: 1,1\n")
        let result = try fixture.sweep("out")
        #expect(result.status == 65 && result.output.isEmpty)
        #expect(
            result.errors == "error: \(fixture.plan):1: unknown test set “dmo”; did you mean “demo”?\n"
                + "\(fixture.plan):3: seeds: 1 is listed twice\n")
        #expect(!FileManager.default.fileExists(atPath: fixture.path("out")))
        let shard = try SweepFixture().sweep("out", ["--shard", "3/2"])
        #expect(shard.status == 64 && shard.errors.contains("found “3/2”"))
    }

    @Test("--dry-run prints every suite's plan and does nothing")
    func dryRun() throws {
        let fixture = try SweepFixture(
            SweepFixture.text.replacing(
                "test_sets: [", with: "test_sets: [{ test_set: demo, name: more, limit: 5 }, "))
        let result = try fixture.sweep("out", ["--dry-run"])
        #expect(result.status == 0, "\(result.errors)")
        #expect(result.output.contains("samples    3\n") && result.output.contains("samples    5\n"))
        #expect(!FileManager.default.fileExists(atPath: fixture.path("out")))
    }
}
