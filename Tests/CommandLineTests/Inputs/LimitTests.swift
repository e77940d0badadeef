import Foundation
import TestSupport
import Testing

@Suite("Limits, and users' text in files and on the terminal", .slow)
struct LimitTests {
    private let project: Project

    init() throws { project = try Project() }

    @Test(arguments: [
        (["sweep", "demo", "--seeds", "0..99999999"], "at most 100000 seeds"),
        (["sweep", "demo", "--seeds", "0..60000,70000..130000"], "at most 100000 seeds"),
        (["ablate", "demo", "--seeds", "0..99999"], "at most 5000000 videos"),
        (["sweep", "demo", "--workers", "100000000"], "at most 256"),
        (
            ["sweep", "demo", "--negative-prompt", String(repeating: "a", count: 50_001)],
            "at most 50000 bytes"
        ),
        (
            [
                "sweep", "demo", "--vary", "tau=" + (1...1000).map(String.init).joined(separator: ","),
                "--vary", "d0=0.1,0.2,0.3",
            ],
            "at most 2500 variants"
        ),
    ])
    func commandsBeyondALimitAreRejected(words: [String], limit: String) throws {
        let result = try Tool.run(words + ["--dry-run"], in: project.path(""))
        #expect([64, 65].contains(result.status))
        #expect(result.errors.contains(limit))
    }

    @Test func aPlanHasOneLimitForAllItsSeeds() throws {
        try project.write("{test_sets: [demo], seeds: [0..60000, 70000..130000]}", to: "plan.yaml")
        #expect(
            try project.run(["sweep", "plan.yaml", "--dry-run"], status: 65).errors.contains(
                "at most 100000 seeds"))
    }

    @Test(arguments: ["frames=10**18, width=8, height=8", "frames=8, width=10**10, height=10**10"])
    func aScriptWithAnAbsurdSizeIsRejected(size: String) throws {
        try project.write(
            "from i2vbench_worker import serve\nserve(print, name='huge', \(size))", to: "model.py")
        let errors = try project.run(["sweep", "demo", "--model", "model.py", "--dry-run"], status: 64).errors
        #expect(errors.contains("at most"))
    }

    @Test func namesAndPromptFilesAreRejectedAndReasonsAreCut() throws {
        let script = try ScriptProject(samples: 1)
        try script.writeModel("raise ValueError('x' * 5_000_000)")
        try script.sweep(status: 2)
        let lengths: [Int] = try script.column("SELECT length(reason) FROM video")
        #expect(lengths.map { $0 / 200 } == [10])
        #expect(try script.project.text("out/logs/Model.log").count < 30_000)

        try script.project.write(
            "from i2vbench_worker import serve\nserve(print, name='x' * 200_000)", to: "long.py")
        try script.sweep("--model long.py", status: 64)
        try script.project.write(String(repeating: "x", count: 2_000_000), to: "A/0.txt")
        try script.sweep(status: 65)
    }

    @Test func aHugePromptIsRejectedWithItsSample() throws {
        try project.put("v/a.npy", 1)
        try project.write(String(repeating: "word ", count: 20_000), to: "v/a.txt")
        let errors = try project.run(["score", "v", "--metrics", "clipsim", "--weights", "demo"], status: 64)
            .errors
        #expect(errors.contains("the prompt of “a”: expected at most 50000 bytes"))
    }

    @Test(
        .withReports,
        arguments: [
            ("500001, 2, 2, 3", "a video of 500001 frames"),
            ("200001, 3, 2, 2, 3", "an array of 200001 videos"),
        ])
    func hugeArraysFailAndOtherVideosAreScored(shape: String, reason: String) throws {
        try project.put("v/a.npy", 1)
        let bytes = shape.split(separator: ", ").compactMap { Int($0) }.reduce(1, *)
        try project.write(Project.arrayHeader(shape: shape) + Data(count: bytes), to: "v/huge.npy")
        let result = try project.run(["score", "v", "--metrics", "temporal_flickering"], status: 2)
        #expect(result.output.contains(reason))
    }

    @Test(.withReports) func namesStayText() throws {
        try project.put("v/-2+3.npy", 1)
        try project.put("v/\u{1B}[31mred.npy", 2)
        let result = try project.run([
            "score", "v", "--metrics", "temporal_flickering", "--per-video", "--out", "out",
        ])
        #expect(result.output.contains("[31mred"))
        #expect(!(result.output + result.errors).unicodeScalars.contains("\u{1B}"))
        #expect(try project.text("out/scores.csv").contains("'-2+3"))
    }
}
