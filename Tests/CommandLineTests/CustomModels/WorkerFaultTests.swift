import Foundation
import TestSupport
import Testing

/// A fault of a sample or of a script costs no other video, and stores no wrong one.
@Suite("Faults of custom models and metrics", .slow) struct WorkerFaultTests {
    private func failedSamples(_ script: ScriptProject) throws -> [String] {
        try script.column(
            "SELECT DISTINCT sample FROM failures JOIN runs USING (run) WHERE is_current ORDER BY 1")
    }

    @Test func untriedVideosComeBeforeKnownFailures() throws {
        let script = try ScriptProject(samples: 8)
        try script.writeModel(
            "print(number(request), file=open('order.txt', 'a'), flush=True)\nif number(request) < 5: os._exit(1)"
        )
        #expect(try script.sweep(status: 2).calls == 0)
        try script.project.write("", to: "order.txt")
        #expect(try script.sweep(status: 2).calls == 3)
        #expect(try script.project.text("order.txt") == "5\n6\n7\n0\n1\n2\n3\n4\n")
    }

    @Test func aMetricGetsPastItsKnownFailures() throws {
        let script = try ScriptProject(samples: 8)
        try script.writeJudge("if number(request) < 5: os._exit(1)")
        try script.sweep()
        try script.plan(metrics: "judge.py")
        #expect(try script.sweep(status: 2).calls == 0)
        #expect(try script.sweep(status: 2).calls == 3)
    }

    /// As after a CUDA error. Without a new process, every later sample would fail.
    @Test func aBrokenProcessIsReplaced() throws {
        let script = try ScriptProject(samples: 5)
        let fault =
            "make.broken = hasattr(make, 'broken') and make.broken or number(request) == 1\nassert not make.broken"
        try script.writeModel(fault)
        try script.writeJudge(fault.replacing("make", with: "judge").replacing("== 1", with: "== 2"))
        try script.plan("options: {level: [a, b, c, d]}", metrics: "judge.py")
        let outcome = try script.sweep(status: 2)
        #expect(try failedSamples(script) == ["1", "2"])
        #expect(try script.videos().count == 16)
        // One process confirms that the sample is bad, in whatever number of variants, and another goes on.
        #expect(outcome.loads == 3)
    }

    @Test(.withReports) func aCrashInABatchCostsOneVideo() throws {
        let script = try ScriptProject(samples: 4)
        try script.writeModel("if number(request) == 1: os._exit(1)", fields: "batch=4")
        try script.sweep(status: 2)
        #expect(try failedSamples(script) == ["1"])
    }

    @Test func progressRestartsTheTimeLimit() throws {
        let script = try ScriptProject(samples: 1)
        try script.writeModel("for step in range(110): tell(progress=step / 110); time.sleep(0.1)")
        #expect(try script.sweep("--time-limit 10").calls == 1)
    }

    /// Like a rank of torchrun, the first child has a session of its own. The second has lost its environment too.
    @Test(arguments: [("pass", 0), ("os._exit(1)", 2), ("os.kill(os.getppid(), 9); time.sleep(60)", -9)])
    func descendantsEndWithTheWorker(end: String, status: Int32) throws {
        let script = try ScriptProject(samples: 1)
        try script.writeModel(
            """
            import subprocess
            rank = "env -i setsid sleep 100 & echo $$ $! > pids.part; mv pids.part pids.txt; wait"
            subprocess.Popen(["sh", "-c", rank], start_new_session=True)
            while not os.path.exists("pids.txt"): time.sleep(0.01)
            \(end)
            """)
        try script.sweep(status: status)
        let pids = try script.project.text("pids.txt").split(whereSeparator: \.isWhitespace)
        func isAlive(_ pid: Substring) -> Bool {
            let state = try? String(contentsOfFile: "/proc/\(pid)/stat", encoding: .utf8)
            return state.map { !$0.contains(") Z ") } ?? false
        }
        for _ in 0..<1500 where pids.contains(where: isAlive) { usleep(20_000) }
        #expect(pids.count == 2)
        #expect(pids.filter(isAlive) == [])
    }

    @Test(arguments: [1, 2]) func anOptionThatLoadReadsNeedsARestart(workers: Int) throws {
        let script = try ScriptProject()
        try script.plan("options: {ckpt: [a.ckpt, b.ckpt], level: [x, y]}, workers: \(workers)")
        let expected = try script.freshVideos()
        try script.writeModel(fields: "restart=[]")
        let outcome = try script.sweep()
        #expect(try script.videos() == expected)
        // The variants must not take turns for every sample.
        #expect(outcome.loads <= 2 * workers)
    }

    @Test func anOptionThatIsReadFromGivenNeedsARestart() throws {
        let script = try ScriptProject()
        try script.plan("options: {level: [x, y]}")
        let expected = try script.freshVideos()
        try script.writeModel("if number(request) == 0: request['options']['level'] = given['level']")
        try script.sweep()
        #expect(try script.videos() == expected)
    }

    @Test func aBatchMayWriteEveryVideoToOnePath() throws {
        let script = try ScriptProject()
        let expected = try script.freshVideos()
        try script.writeModel(result: "save('always.npy', pixels)", fields: "batch=3")
        try script.sweep()
        #expect(try script.videos() == expected)
    }

    /// The first worker answers while the second, which has overwritten its video, is still busy.
    @Test(arguments: [("'always.npy'", 0), ("f'own{number(request)}.npy'", 2)])
    func workersDoNotShareAFile(path: String, videos: Int) throws {
        let script = try ScriptProject(samples: 2)
        try script.append(
            """
            import time
            def save_in_turn(request, path, pixels):
                def wait_for(file):
                    while not os.path.exists(file): time.sleep(0.01)
                if number(request) == 1: wait_for("written0")
                save(path, pixels)
                open(f"written{number(request)}", "w").close()
                wait_for("written1")
                time.sleep(0.5 * number(request))
                return path
            """, to: "helpers.py")
        try script.writeModel(result: "save_in_turn(request, \(path), pixels)")
        try script.plan("workers: 2, time_limit: 60")
        try script.sweep(status: videos == 0 ? 2 : 0)
        #expect(try script.videos().count == videos)
    }

    @Test(.withReports) func identicalVideosOfDifferentSamplesAreNamed() throws {
        let script = try ScriptProject()
        try script.writeModel(result: "save(output, noise(min(number(request), 1)))")
        try script.sweep()
        #expect(try script.notes().contains { $0.contains("Model (1, 2)") })
    }
}
