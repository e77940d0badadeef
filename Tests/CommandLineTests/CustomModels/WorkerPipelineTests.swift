import Foundation
import GRDB
import Hashing
import TestSupport
import Testing

/// Custom models stay loaded, work while their videos are stored and scored, and lose no video.
@Suite("The pipeline of custom models", .slow) struct WorkerPipelineTests {
    private let project: Project

    /// What the scripts of these tests share. Their events go to `events.txt`.
    private static let helpers = """
        import os, random, time
        os.chdir(os.path.dirname(os.path.abspath(__file__)))
        def note(event):
            with open("events.txt", "a") as file:
                file.write(event + "\\n")
        def count(event):
            return open("events.txt").read().splitlines().count(event)
        def wait_for(condition):
            end = time.time() + 60
            while not condition():
                assert time.time() < end, "waited in vain"
                time.sleep(0.01)
        def write(request, level, path=None):
            path = path or request["output"] + ".npy"
            header = "{'descr': '|u1', 'fortran_order': False, 'shape': (4, 16, 16, 3), }".ljust(117) + "\\n"
            pixels = random.Random(f"{request['seed']} {request['prompt']} {level}").randbytes(4 * 16 * 16 * 3)
            with open(path, "wb") as file:
                file.write(b"\\x93NUMPY\\x01\\x00\\x76\\x00" + header.encode() + pixels)
            note("video")
            return path
        """

    init() throws {
        project = try Project()
        try project.write(Self.helpers, to: "helpers.py")
        for testSet in ["A", "B"] {
            for number in 0..<3 {
                try project.putImage("\(testSet)/\(number).png", shade: UInt8(40 * number))
                try project.write("scene \(number) of \(testSet)", to: "\(testSet)/\(number).txt")
            }
        }
    }

    /// - Parameter fields: further arguments of `serve`.
    private func writeModel(_ body: String = "return write(request, level)", fields: String = "restart=[]")
        throws
    {
        try project.write(
            """
            from helpers import *
            from i2vbench_worker import given, serve
            def load(options):
                note("load")
                open("pid", "w").write(str(os.getpid()))
            def make(request):
                level = request["options"]["level"]
                \(body.replacing("\n", with: "\n    "))
            serve(make, name="Model", fps=8, ignored_files=["out"],
                  options={"level": {"default": "a"}, "ckpt": {"default": "x"}}, \(fields))
            """, to: "model.py")
    }

    private func writeJudge(_ body: String = "pass") throws {
        try project.write(
            """
            from helpers import *
            from i2vbench_worker import serve
            def judge(request):
                note("judge")
                \(body)
                return 1
            serve(judge, load=lambda options: note("judge load"), name="Judge", ignored_files=["pid"])
            """, to: "judge.py")
    }

    private func count(_ event: String) -> Int {
        ((try? project.text("events.txt")) ?? "").split(separator: "\n").count { $0 == event }
    }

    private func sweep(_ plan: String, out: String = "out") throws {
        try project.write("{\(plan)}", to: "plan.yaml")
        try project.run(line: "sweep plan.yaml --out \(out)")
    }

    private func column<Value: DatabaseValueConvertible>(_ sql: String, in out: String = "out") throws
        -> [Value]
    {
        try DatabaseQueue(path: project.path("\(out)/store.sqlite")).read { try Value.fetchAll($0, sql: sql) }
    }

    private func videos(in out: String) throws -> [String] {
        try column(
            """
            SELECT variant.label || ' ' || sample.name || ' ' || video.sha256 FROM run_video
            JOIN variant ON variant.run = run_video.run AND variant.position = run_video.variant
            JOIN video ON video.id = run_video.video JOIN sample ON sample.id = video.sample ORDER BY 1
            """, in: out)
    }

    private static let levels =
        "test_sets: [A], models: [model.py], metrics: [flicker], options: {level: [a, b, c]}"

    @Test func oneProcessServesAllTestSetsSeedsAndLevels() throws {
        try writeModel(fields: "load=load, restart=['ckpt']")
        try writeJudge()
        try sweep(
            "test_sets: [A, B], models: [model.py, still], seeds: [0, 1], metrics: [flicker, judge.py], "
                + "options: {level: [a, b], width: 16, height: 16, frames: 4}")
        #expect(count("video") == 24)
        #expect(count("load") == 1)
        #expect(count("judge load") == 1)
    }

    /// Each of these scripts would give other videos if it got a request that it is not prepared for, or got it too early.
    @Test(arguments: [
        ("return write(request, given['level'])", ""),
        ("return write(request, given['level'])", "restart=['level']"),
        ("return write(request, level, os.path.abspath('always.npy'))", "restart=[]"),
        (
            "os.symlink(write(request, level, os.path.abspath('always.npy')), request['output'] + '.npy')\nreturn {}",
            "restart=[]"
        ),
    ])
    func videosDoNotDependOnHowTheScriptWorks(body: String, fields: String) throws {
        try writeModel()
        try sweep(Self.levels + ", workers: 2", out: "plain")
        try writeModel(body, fields: fields)
        try sweep(Self.levels)
        #expect(try videos(in: "out").count == 9)
        #expect(try videos(in: "out") == videos(in: "plain"))
    }

    @Test func anUnknownOptionInRestartIsRejected() throws {
        try writeModel(fields: "restart=['checkpoint']")
        let result = try project.run(line: "sweep A --generator model.py --dry-run", status: 64)
        #expect(result.errors.contains("in “restart”, found “checkpoint”"))
    }

    /// The second video waits for the first score, and that waits for the last video.
    @Test func videosAreGeneratedWhileEarlierOnesAreScored() throws {
        try writeModel(
            "wait_for(lambda: count('video') == 0 or count('judge') > 0)\nreturn write(request, level)",
            fields: "load=load")
        try writeJudge("wait_for(lambda: count('video') == 3)")
        try sweep("test_sets: [A], models: [model.py], metrics: [judge.py]")
        #expect(count("judge") == 3)
    }

    @Test func freeGPUEndsTheModelBeforeScoring() throws {
        try writeModel(fields: "load=load")
        try writeJudge("note('alive' if os.path.exists('/proc/' + open('pid').read()) else 'ended')")
        try sweep("test_sets: [A, B], models: [model.py], metrics: [judge.py], free_gpu: true")
        #expect(count("ended") == 6)
    }

    @Test(.withReports) func aSampleThatCrashesEveryVariantCostsOnlyItsOwnVideos() throws {
        try writeModel("if 'scene 1' in request['prompt']: os._exit(1)\nreturn write(request, level)")
        try project.write(
            "{test_sets: [A], models: [model.py], metrics: [flicker], options: {level: [a, b, c, d, e, f]}}",
            to: "plan.yaml")
        try project.run(line: "sweep plan.yaml --out out", status: 2)
        #expect(count("video") == 12)
    }

    /// Runs until `hasCome`, sends a signal, and repeats the command with the file `resumed` in place.
    private func interruptAndResume(
        with signal: Int32, once hasCome: () throws -> Bool, between: () throws -> Void = {}
    ) throws {
        let words = [
            "sweep", project.path("A"), "--generator", project.path("model.py"), "--metrics", "flicker",
            "--out",
            project.path("out"),
        ]
        let child = try Tool.start(words)
        while try child.isRunning(), try !hasCome() { usleep(10_000) }
        try child.send(signal)
        #expect(try child.wait() == (signal == SIGKILL ? -SIGKILL : 130))
        try between()
        try project.write("", to: "resumed")
        try project.run(words)
    }

    private var deliveries: [String] {
        let names = try? FileManager.default.contentsOfDirectory(atPath: project.path("out/videos"))
        return (names ?? []).filter { $0.hasPrefix(".delivered-") }
    }

    @Test(.withReports, arguments: [SIGINT, SIGTERM]) func answersOfAnUnfinishedBatchAreStored(signal: Int32)
        throws
    {
        try writeModel(
            """
            if count('video') == 2 and not os.path.exists('resumed'):
                note('blocked')
                time.sleep(60)
            return write(request, level)
            """, fields: "load=load, batch=3")
        try interruptAndResume(with: signal) {
            count("blocked") > 0
        } between: {
            let stored: [Int] = try column("SELECT count(*) FROM video WHERE status = 'finished'")
            #expect(stored == [2])
        }
        #expect(count("video") == 3)
    }

    /// The model locks the database, so its first video cannot be stored before the kill.
    @Test(.withReports) func theNextCommandPicksUpADeliveredVideo() throws {
        try writeModel(
            """
            if not os.path.exists('resumed'):
                if count('video') > 0: time.sleep(60)
                import sqlite3
                make.lock = sqlite3.connect('out/store.sqlite', timeout=60)
                make.lock.execute('BEGIN IMMEDIATE')
            return write(request, level)
            """, fields: "load=load")
        try interruptAndResume(with: SIGKILL) {
            !deliveries.isEmpty
        } between: {
            #expect(deliveries.count == 1)
        }
        #expect(count("video") == 3)
        #expect(deliveries.isEmpty)
    }

    private func seconds(of stage: String) throws -> [Double] {
        try column("SELECT seconds FROM timing WHERE stage = '\(stage)' ORDER BY video")
    }

    @Test(.withReports) func announcedLoadingIsRecordedApart() throws {
        try writeModel(fields: "load=lambda options: time.sleep(0.5), restart=[]")
        try sweep(Self.levels)
        let loading = try seconds(of: "generate.load").sorted()
        #expect(loading.dropLast() == Array(repeating: 0, count: 8)[...])
        #expect(try #require(loading.last) >= 0.5)
        #expect(try seconds(of: "generate").count == 9)
        let details = try project.text("out/details.md")
        #expect(details.contains("Load, s"))
        #expect(details.contains("Wait, s"))
    }

    @Test func warmUpIsNoCostOfAVariant() throws {
        let body = "if not hasattr(make, 'warm'): make.warm = time.sleep(0.5)\nreturn write(request, level)"
        try writeModel(body, fields: "load=lambda options: None")
        try sweep("test_sets: [A], models: [model.py], metrics: [flicker]")
        let printed = try project.run(line: "show out --json").output
        let cost = try #require(printed.firstMatch(of: #/"seconds_per_video" : ([^,\s]+)/#))
        #expect(try Double(cost.1) == seconds(of: "generate").dropFirst().min())
    }

    @Test func loadingWithinTheFirstRequestIsNoCostOfItsVideo() throws {
        try writeModel("if not os.path.exists('events.txt'): time.sleep(0.5)\nreturn write(request, level)")
        try sweep("test_sets: [A], models: [model.py], metrics: [flicker]")
        let generating = try seconds(of: "generate")
        try #require(generating.count == 3)
        #expect(generating[0] <= (generating[1] + generating[2]) / 2 + 1e-9)
        #expect(try generating[0] + seconds(of: "generate.load")[0] >= 0.5)
    }

    @Test(.withReports) func aRunThatIsKilledAfterItsLastVideoEndsLikeAnUndisturbedOne() throws {
        try writeModel()
        // The metric holds the run until it is killed.
        try writeJudge("wait_for(lambda: os.path.exists('resumed'))")
        try project.write("{test_sets: [A], models: [model.py], metrics: [judge.py]}", to: "plan.yaml")
        let arguments = ["sweep", project.path("plan.yaml"), "--out", project.path("out")]
        let status = try Tool.stop(
            arguments, with: SIGKILL, once: { DemoRun.done(project.path("out/store.sqlite")) == 3 }, reset: {}
        )
        try #require(status == -SIGKILL)
        // A kill between storing a video and removing its delivery leaves this folder.
        let paths: [String] = try column("SELECT path FROM video")
        let name = SHA256.hex(of: paths[0].trimmingPrefix("videos").utf8).prefix(32)
        try project.write("", to: "out/videos/.delivered-\(name)/video.npy")

        try project.write("", to: "resumed")
        try project.run(arguments)
        #expect(count("video") == 3)
        #expect(try seconds(of: "generate").count == 3)
        #expect(deliveries.isEmpty)
    }

    @Test(.withReports) func aVideoThatCannotBeToldFromLoadingHasNoCost() throws {
        try writeModel()
        try project.run(line: "sweep A --limit 1 --generator model.py --metrics flicker --out out")
        #expect(try seconds(of: "generate").isEmpty)
        #expect(try project.text("out/details.md").contains("Load, s"))
    }
}
