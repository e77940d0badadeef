import Foundation
import TestSupport
import Testing

@Suite("Commands with and without a plan share their options", .slow)
struct SharedOptionTests {
    private let script: ScriptProject

    init() throws { script = try ScriptProject() }

    @Test func aSweepMakesTheVideosOfRun() throws {
        try script.plan("crf: 30")
        let options =
            "--lossless --workers 2 --free-gpu --precision fp32 --seeds 3 --limit 2 --generator-option level=y"
        let sweep = try script.sweep(options)
        try script.run("sweep A --generator model.py --metrics flicker --out single \(options)")
        #expect(sweep.calls == 2)
        #expect(try script.videos() == script.videos(in: "single"))
        #expect(try script.column("SELECT DISTINCT encoding FROM video") == ["ffv1"])

        // The recorded command has them too.
        try script.run("reproduce out --execute")
    }

    @Test(arguments: ["sweep plan.yaml", "sweep A --generator model.py"])
    func rangesAreTheSame(command: String) throws {
        try script.run("\(command) --workers 0", status: 64)
    }

    @Test(arguments: [("--seeds x", Int32(65)), ("--fps 0", 65), ("--fps x", 64), ("--crop x", 64)])
    func aBadValueHasItsExitCode(option: String, status: Int32) throws {
        try script.sweep(option, status: status)
    }

    @Test func theLastFrameRateCounts() throws {
        let printed = try script.project.run([
            "sweep", "plan.yaml", "--fps", "8", "--fps", "9", "--print-plan",
        ])
        #expect(printed.output.contains("fps: 9"))
    }

    @Test(arguments: [
        "{models: [m]}",
        "{test_sets: [A], models: [m, {model: still, options: {fps: 4, frames: 2, width: 16, height: 16}}]}",
    ])
    func aFolderInAPlanGetsItsFrameRate(plan: String) throws {
        for number in 0..<3 { try script.project.put("m/\(number).npy", number, frames: 12) }
        try script.project.write(plan, to: "plan.yaml")
        let options = "--metrics dynamic_degree@flow --weights demo --limit 1"
        func flow(in folder: String) throws -> [Double] {
            try script.column(
                "SELECT value FROM current_scores WHERE variant NOT LIKE 'still%' AND value NOTNULL",
                in: folder)
        }
        try script.sweep("\(options) --fps 16")
        try script.run("score m \(options) --fps 16 --out fast")
        try script.run("score m \(options) --out slow")
        #expect(try flow(in: "out") == flow(in: "fast"))
        #expect(try flow(in: "out") != flow(in: "slow"))
    }

    @Test func aModelKeepsItsNameInEveryTestSet() throws {
        for (number, model) in ["seine", "mine"].enumerated() {
            for testSet in ["easy", "hard"] { try script.project.put("\(model)/\(testSet)/0.npy", number) }
        }
        try script.project.write(
            "{test_sets: [{name: easy}, {name: hard}], models: ['seine/{suite}', 'mine/{suite}'], metrics: [flicker]}",
            to: "plan.yaml")
        try script.sweep()
        #expect(try script.column("SELECT DISTINCT variant FROM variants ORDER BY 1") == ["mine", "seine"])
    }

    @Test func resultsAreNotWrittenIntoTheFolderOfAModel() throws {
        try script.project.put("other/0.npy", 1)
        try script.project.write(
            "{test_sets: [A], models: [model.py, other], metrics: [flicker]}", to: "plan.yaml")
        try script.sweep(out: "other", status: 64)
        #expect(
            try FileManager.default.contentsOfDirectory(atPath: script.project.path("other")) == ["0.npy"])
    }

    @Test func otherMetricsReachShardsJobsAndThePrintedPlan() throws {
        try script.project.write(
            "{test_sets: [{test_set: A, metrics: [clipsim]}], models: [model.py], metrics: [psnr]}",
            to: "plan.yaml")
        try script.sweep("--metrics flicker --shard 1/2", out: "first")
        try script.sweep("--metrics flicker --shard 2/2", out: "second")
        try script.run("merge plan.yaml first second --metrics flicker --out merged")

        let jobs = try script.project.run(
            line: "slurm submit plan.yaml --array 2 --metrics flicker --dry-run")
        #expect(jobs.output.ranges(of: "--metrics flicker").count == 2)

        let printed = try script.project.run(line: "sweep plan.yaml --metrics flicker --print-plan")
        try script.project.write(printed.output, to: "plan.yaml")
        try script.sweep()
        let query = "SELECT metric || value FROM current_scores ORDER BY sample"
        let scores: [String] = try script.column(query)
        #expect(scores.count == 3)
        #expect(try script.column(query, in: "merged") == scores)
    }
}
