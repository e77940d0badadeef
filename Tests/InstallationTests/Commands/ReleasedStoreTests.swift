import Foundation
import Hashing
import SharedCases
import Store
import TestSupport
import Testing

/// `stores-5eafb50e.tar.gz` holds a project in the store format `10-faults`, made by commit 5eafb50e with demo weights:
///
/// - `carried`: three runs of `score A B`, for CLIPSIM and subject consistency, for PSNR and FVD against `real`, and for
///   flickering. Its report shows the rows of all three.
/// - `judge`: `score A` with `judge.py`, which appends a line to `judge-calls.txt` for each video, then with flickering.
/// - `dataset`: `run ucf-101 ucf.json` on four drawn clips in the layout of UCF-101.
/// - `s1`, `s2`: the two shards of `plan.yaml`. The second was interrupted after two of its six videos.
@Suite("Stores in the format 10-faults", .slow, .withReports)
struct ReleasedStoreTests {
    private let workspace: Workspace
    private var project: String { workspace.path("5eafb50e") }

    init() throws {
        workspace = try Workspace()
        try Fixture.unpack("stores-5eafb50e.tar.gz", into: workspace.folder)
    }

    @discardableResult
    private func run(_ arguments: [String]) throws -> ChildProcess {
        let result = try Tool.run(arguments, in: project)
        #expect(result.status == 0, "\(arguments): \(result.errors)")
        return result
    }

    /// Some columns of a CSV file whose cells hold no commas.
    private func cells(_ file: String, _ columns: [String]) throws -> [[String]] {
        let rows = try String(contentsOfFile: "\(project)/\(file)", encoding: .utf8)
            .split(whereSeparator: \.isNewline).map { $0.components(separatedBy: ",") }
        let indices = try columns.map { try #require(rows[0].firstIndex(of: $0)) }
        return rows.dropFirst().map { row in indices.map { row[$0] } }
    }

    /// The value of a metric over all videos, in a new report of the folder's current experiment.
    private func value(of metric: String, in folder: String) throws -> Double {
        try run(["report", folder, "--out", "again", "--formats", "csv"])
        let rows = try cells("again/aggregates.csv", ["metric", "category", "mean"])
        let row = try #require(rows.first { $0[0] == metric && $0[1].isEmpty }, "\(rows)")
        return try #require(Double(row[2]))
    }

    @Test(
        "Reports have the values that they had, also those of earlier runs",
        arguments: ["carried", "judge", "dataset"])
    func values(folder: String) throws {
        try run(["report", folder, "--out", "again"])
        let scores = ["variant", "sample", "metric", "status", "value"]
        #expect(try cells("again/scores.csv", scores) == cells("\(folder)/scores.csv", scores))
        let means = ["variant", "metric", "category", "videos", "mean"]
        let expected = try cells("\(folder)/aggregates.csv", means)
        #expect(Set(expected.map { $0[1] }).count > 1)
        #expect(try cells("again/aggregates.csv", means) == expected)
    }

    @Test("The judge is not asked again")
    func judge() throws {
        try run(["score", "A", "--metrics", "judge.py", "--weights", "demo", "--out", "judge"])
        #expect(try value(of: "size@external", in: "judge") == 79)
        #expect(!FileManager.default.fileExists(atPath: project + "/judge-calls.txt"))
    }

    @Test("The dataset's run continues without generating a video")
    func dataset() throws {
        let stamps = try DemoRun.videoStamps(project + "/dataset")
        try run([
            "sweep", "ucf-101", "--data", "ucf.json", "--metrics", "fvd@i3d-tats,temporal_flickering",
            "--steps", "1",
            "--width", "64", "--height", "64", "--weights", "demo", "--out", "dataset",
        ])
        #expect(try DemoRun.videoStamps(project + "/dataset") == stamps)
        #expect(abs(try value(of: "fvd@i3d-tats", in: "dataset") - 40.20) <= 0.005)
    }

    @Test(
        "The half-finished shard generates only what it lacks, also from a backup", arguments: [false, true])
    func shard(isBackup: Bool) throws {
        let folders = isBackup ? ["--out", "new", "--save-to", "s2"] : ["--out", "s2"]
        if isBackup {
            // The project has moved, so only local results show that the backup is of this plan.
            try FileManager.default.createDirectory(
                atPath: project + "/new", withIntermediateDirectories: true)
            try FileManager.default.copyItem(
                atPath: project + "/s2/store.sqlite", toPath: project + "/new/store.sqlite")
        }
        // This leaves the shard one sample, of whose three videos one is finished.
        let samples = ["--categories", "balls,vehicles", "--skip", "6", "--limit", "2"]
        let result = try run(["sweep", "plan.yaml", "--shard", "2/2", "--verbose"] + samples + folders)
        #expect(result.output.hasPrefix("shard 2/2: 3 of 3 videos, 6 of 6 scores"))
        #expect(result.errors.contains("2 videos generated"), "\(result.errors)")
    }
}
