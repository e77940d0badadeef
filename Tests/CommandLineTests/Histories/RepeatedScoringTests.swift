import Foundation
import GRDB
import Hashing
import I2VBenchKit
import Statistics
import Store
import TestSupport
import Testing

@Suite("Several commands on the same videos", .slow)
struct RepeatedScoringTests {
    private let workspace: Workspace

    init() throws {
        workspace = try Workspace()
        for (place, folder) in ["mine", "theirs", "real"].enumerated() {
            try FileManager.default.createDirectory(
                atPath: workspace.path(folder), withIntermediateDirectories: true)
            for (number, name) in ["a", "b", "c"].enumerated() {
                _ = try workspace.clip("\(folder)/\(name).mp4", start: 40 * place + 7 * number)
            }
        }
    }

    /// The values of the table, by metric and variant.
    private func score(_ videos: [String], _ metrics: String, weights: String = "demo") throws -> [String:
        [String: Double]]
    {
        let result = try Tool.run(
            ["score"] + videos + ["--metrics", metrics, "--weights", weights, "--out", workspace.path("out")])
        try #require(result.status == 0, "\(result.output)\(result.errors)")
        return try status().report.aggregates.all.filter { $0.category == nil }.reduce(into: [:]) {
            $0[$1.metric, default: [:]][$1.variantID] = $1.summary.mean
        }
    }

    /// The last run as `view` shows it.
    private func status() throws -> RunStatus {
        let store = try Store(path: workspace.path("out/store.sqlite"), access: .readOnly)
        return try RunStatus(store: store, run: try #require(try store.runsByRequest().first))
    }

    private var mine: [String] { [workspace.path("mine")] }

    /// Synthetic weights have a network's published size. That of motion smoothness is cheap, but needs sides of 128 pixels.
    private func enlargeClipsForSmoothness() throws {
        for (number, name) in ["a", "b", "c"].enumerated() {
            _ = try workspace.clip("mine/\(name).mp4", frames: 3, start: 7 * number, width: 128, height: 128)
        }
    }

    private func named(_ mine: String, _ theirs: String) -> [String] {
        [
            "\(mine)=\(workspace.path("mine"))", "\(theirs)=\(workspace.path("theirs"))", "--reference",
            workspace.path("real"),
        ]
    }

    private func causes(of metric: String) throws -> [Reason?] {
        try status().report.content.scores.filter { $0.metric == metric }.map(\.cause)
    }

    @Test func aMissingRealClipIsToldButNotStored() throws {
        try FileManager.default.removeItem(atPath: workspace.path("real/b.mp4"))
        _ = try score(mine + ["--reference", workspace.path("real")], "psnr")
        #expect(try causes(of: "psnr") == [nil, .lacks(.realClip), nil])
        let store = try Store(path: workspace.path("out/store.sqlite"), access: .readOnly)
        #expect(try store.rows("SELECT count(*) FROM score WHERE status <> 'finished'") == ["0"])
    }

    @Test func oneVideoOfASampleMayLackItsRealClip() throws {
        for folder in ["mine", "theirs"] {
            try FileManager.default.removeItem(atPath: workspace.path("\(folder)/c.mp4"))
        }
        // Their prompts tell that `lake` is the sample `b`; its name fits no real clip.
        try FileManager.default.moveItem(
            atPath: workspace.path("theirs/b.mp4"), toPath: workspace.path("theirs/lake.mp4"))
        try workspace.write("video,prompt\na.mp4,a red ball\nb.mp4,a calm sea\n", to: "mine/metadata.csv")
        try workspace.write(
            "video,prompt\na.mp4,a red ball\nlake.mp4,a calm sea\n", to: "theirs/metadata.csv")
        _ = try score(named("A", "B"), "psnr")
        #expect(try causes(of: "psnr") == [nil, nil, nil, .lacks(.realClip)])
    }

    @Test(.withReports) func aRunByItsNumberShowsWhatItShowed() throws {
        try enlargeClipsForSmoothness()
        func table(_ folder: String) throws -> String {
            try String(contentsOfFile: workspace.path("\(folder)/aggregates.csv"), encoding: .utf8)
        }
        _ = try score(mine, "motion_smoothness")
        let shown = try table("out")
        let trial = try Tool.run(
            ["score"] + mine + [
                "--metrics", "motion_smoothness,temporal_flickering", "--weights", "synthetic", "--out",
                workspace.path("out"),
            ])
        try #require(trial.status == 0)
        _ = try Tool.run(["report", workspace.path("out:1"), "--out", workspace.path("then")])
        #expect(try table("then") == shown && table("out") != shown)
    }

    @Test(.withReports) func aReportIsWrittenAgainOnlyIfItWasChanged() throws {
        let page = workspace.path("out/report.html")
        _ = try score(mine, "temporal_flickering")
        let (text, stamp) = (try String(contentsOfFile: page, encoding: .utf8), FileStamp(path: page))
        _ = try score(mine, "temporal_flickering")
        #expect(FileStamp(path: page) == stamp)
        try workspace.write("junk", to: "out/report.html")
        _ = try score(mine, "temporal_flickering")
        #expect(try String(contentsOfFile: page, encoding: .utf8) == text)
    }

    @Test func aDemoRowDoesNotStandInForMissingWeights() throws {
        _ = try score(mine, "motion_smoothness")
        let result = try Tool.run(
            ["score"] + mine + [
                "--metrics", "motion_smoothness", "--offline", "--out", workspace.path("out"),
            ])
        #expect(result.status == 69 && result.errors.contains("weights fetch"), "\(result)")
        #expect(try status().report.content.scores.allSatisfy { $0.value == nil })
    }

}
