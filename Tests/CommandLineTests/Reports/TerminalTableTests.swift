import Foundation
import TestSupport
import Testing

@Suite("Tables and hints in the terminal", .slow)
struct TerminalTableTests {
    private let workspace: Workspace
    private let flicker = ["--metrics", "temporal_flickering", "--threads", "1"]

    init() throws { workspace = try Workspace() }

    private func run(_ arguments: [String]) throws -> ChildProcess {
        let result = try Tool.run(arguments, in: workspace.folder)
        try #require(result.status == 0, "\(arguments): \(result.errors)")
        return result
    }

    /// Writes different clips under these paths.
    private func clips(_ paths: [String]) throws {
        for (index, path) in paths.enumerated() {
            let folder = URL(fileURLWithPath: workspace.path(path)).deletingLastPathComponent()
            try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
            _ = try workspace.clip(path, start: 7 * index)
        }
    }

    private func rows(_ result: ChildProcess, startingWith name: String) -> [[String]] {
        result.output.split(separator: "\n").filter { $0.hasPrefix(name + " ") }
            .map { $0.split(separator: " ").dropFirst().map(String.init) }
    }

    private func widestLine(_ result: ChildProcess) -> Int {
        result.output.split(separator: "\n").filter { !$0.hasPrefix("report: ") }.map(\.count).max() ?? 0
    }

    @Test(.withReports) func anAblationShowsItsComponentsAndConclusion() throws {
        let result = try run(
            ["ablate", "demo", "--limit", "1", "--steps", "1", "--frames", "4", "--out", "out"] + flicker)
        #expect(
            result.output.contains(#/ConsistI2V +w/o FrameInit +T.Cond +S.Cond/#),
            "\(result.output)")
        let details = try run(["show", "out"])
        #expect(
            rows(details, startingWith: "FrameInit,").map { $0.dropFirst(2).joined() } == ["✓✓✓✗✓✓✗✗✓✗✗✗"])
        #expect(widestLine(result) <= 100)
        #expect(result.output.ranges(of: "draws only toy scenes").count == 1)
        #expect(!result.output.contains("‡"))

        let report = try String(contentsOfFile: workspace.path("out/report.md"), encoding: .utf8)
        let finding = try #require(report.firstMatch(of: #/- \*\*FrameInit: not tested\.[^.]*/#)).0.filter(
            \.isLetter)
        #expect(result.output.filter(\.isLetter).contains(finding), "\(result.output)")

        let folders = try FileManager.default.contentsOfDirectory(atPath: workspace.path("out/videos"))
        #expect(folders.contains { $0.dropLast(8) == "ConsistI2V-without-FrameInit-T.Cond-S.Cond-" })
    }

    @Test func manyModelsAreOneTableThatFits() throws {
        let models = (1...8).map { "checkpoint_\($0)0000" }
        try clips(models.map { "\($0)/a.mp4" })
        let result = try run(["score"] + models + flicker + ["--per-video", "--out", "out"])
        #expect(widestLine(result) <= 100)
        let table = try #require(result.output.components(separatedBy: "\n\n").last { $0.contains("↑") })
        #expect(
            table.components(separatedBy: "Temporal flickering").count
                + table.components(separatedBy: "Flicker").count == 3)
        for step in 1...8 { #expect(table.contains("\(step)0000")) }
        #expect(!result.errors.contains("as one model"))
    }

    @Test func subfoldersThatLookLikeCheckpointsGetAHint() throws {
        try clips(["ckpt/early/a.mp4", "ckpt/late/a.mp4", "steps/s1/a.mp4", "steps/s2/b.mp4"])
        try clips(["set/cats/a.mp4", "set/dogs/b.mp4"])
        #expect(try run(["score", "ckpt"] + flicker).errors.contains("i2vbench score ckpt/*/"))
        #expect(try run(["score", "steps"] + flicker).errors.contains("i2vbench score steps/*/"))
        #expect(try !run(["score", "set"] + flicker).errors.contains("checkpoints"))
    }

    @Test func foldersWithoutACommonVideoGetAHint() throws {
        try clips(["cats/tabby.mp4", "dogs/poodle.mp4", "dogs/boxer.mp4"])
        let result = try run(["score", "cats", "dogs"] + flicker)
        #expect(result.errors.contains("i2vbench score cats/*.mp4 dogs/*.mp4"))
    }

    @Test func aVideoWithoutASeedIsNumberZero() throws {
        try clips(["mine/02.mp4"])
        _ = try run(["score", "mine", "--out", "out"] + flicker)
        let cell = "out:videos:videos/temporal_flickering/02"
        #expect(try run(["explain", cell + "/0"]).output.contains("videos:videos/temporal_flickering/02\n"))
        let other = try Tool.run(["explain", cell + "/1"], in: workspace.folder)
        #expect(other.errors.contains("has no seed"))
    }

    @Test func tau1000IsTheLastTimestep() throws {
        let words =
            try [
                "sweep", TinyInputs.samples, "--weights", "demo", "--limit", "1", "--steps", "1", "--frames",
                "4", "--out", "out",
            ] + flicker
        _ = try run(words + ["--tau", "1000"])
        #expect(
            try run(["explain", "out:summary:1/temporal_flickering"]).output.contains("frameinit_tau=999"))
    }
}
