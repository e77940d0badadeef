import Foundation
import GRDB
import Hashing
import TestSupport
import Testing

/// `Fixtures/stores-b520f533.tar.gz` holds a project in the store format `13-events`, made by commit b520f533 with demo weights.
/// Its test sets `A` and `B` both have a sample `2`, with different images.
///
/// - `sweep`: `ablation.yaml` over both test sets.
/// - `grid`: τ × D₀ and the variant without FrameInit, on `A`.
/// - `stopped`: `score calm noisy --until-decided flicker`, stopped after 8 of 40 samples.
/// - `shards`: the two shards of `plan.yaml`, not merged. Each has another video under the name `2-seed0.mp4`.
/// - `damaged`: the same shards as that commit merged them, with the video of `A` in place of that of `B`.
@Suite("Stores in the format 13-events", .slow, .withReports)
struct EventsFormatTests {
    private let workspace: Workspace
    private var project: String { workspace.path("b520f533") }

    init() throws {
        workspace = try Workspace()
        try Fixture.unpack("stores-b520f533.tar.gz", into: workspace.folder)
    }

    @discardableResult
    private func run(_ command: String) throws -> ChildProcess {
        let result = try Tool.run(command.components(separatedBy: " "), in: project)
        try #require(result.status == 0, "\(command): \(result.errors)")
        return result
    }

    private func text(_ file: String) throws -> String {
        try String(contentsOfFile: "\(project)/\(file)", encoding: .utf8)
    }

    private func rows(_ sql: String, in folder: String) throws -> [Row] {
        try DatabaseQueue(path: "\(project)/\(folder)/store.sqlite").read { try Row.fetchAll($0, sql: sql) }
    }

    /// The recorded paths of a folder's videos whose files have other contents than were recorded.
    private func wrongFiles(in folder: String) throws -> [String] {
        try rows("SELECT path, sha256 FROM video WHERE path IS NOT NULL", in: folder).filter {
            try SHA256.hex(ofFile: "\(project)/\(folder)/\($0["path"] as String)") != $0["sha256"]
        }.map { $0["path"] }
    }

    private static let scores = """
        SELECT suite, variant, sample, seed, metric, value, path FROM current_scores ORDER BY 1, 2, 3, 4, 5
        """

    @Test func aRepeatedCommandKeepsEveryScoreAndComputesNothing() throws {
        let folder = "sweep"
        let before = try rows(Self.scores, in: folder)
        #expect(!before.isEmpty)
        try run("show \(folder)")
        let repeated = try run("sweep ablation.yaml --out \(folder) --verbose")
        #expect(repeated.errors.contains("0 videos generated, 0 decoded, 0 scores"))
        #expect(try rows(Self.scores, in: folder) == before)
        #expect(try rows("PRAGMA user_version", in: folder)[0][0] == 25)
    }

    @Test func aGridContinuesAsASweep() throws {
        let values = "SELECT path, value FROM current_scores ORDER BY 1"
        let before = try rows(values, in: "grid")
        #expect(!before.isEmpty)
        let factors = "--vary tau=1000,850 --vary d0=0.25,0.5 --vary no-frameinit=false,true"
        let options = "--weights demo --metrics flicker --steps 1 --frames 4 --width 32 --height 32"
        let repeated = try run("sweep A \(factors) \(options) --out grid --verbose")
        #expect(repeated.errors.contains("0 videos generated, 0 decoded, 0 scores"))
        #expect(try rows(values, in: "grid") == before)
    }

    @Test func aStoppedRunKeepsItsRuleAndItsScores() throws {
        let scores = "SELECT variant, sample, value FROM video_scores WHERE run = 1 ORDER BY 1, 2"
        let before = try rows(scores, in: "stopped")
        #expect(before.count == 16)
        try run("score calm noisy --metrics flicker --until-decided flicker --out stopped")
        #expect(try rows(scores, in: "stopped") == before)
        #expect(try run("show stopped:1").output.contains("Every comparison is decided"))
    }

    @Test func earlierRunsHaveTheirSettingsAndAnOverallReport() throws {
        try run("report sweep")
        #expect(try text("sweep/details.md").contains("[**A**](A/report.md)"))
        #expect(try text("sweep/details.md").contains("[**B**](B/report.md)"))

        // Another run brings today's views, and leaves the grid as it was recorded.
        try run("score calm --metrics flicker --out grid")
        let levels = try rows(
            "SELECT DISTINCT number FROM variant_settings WHERE run = 1 AND setting = 'tau' AND is_factor ORDER BY 1",
            in: "grid")
        #expect(levels.map { $0[0] as Double } == [850, 999])
    }

    @Test func mergingKeepsBothVideosOfOneName() throws {
        for _ in 1...2 {
            try run("merge plan.yaml --out shards")
            #expect(try wrongFiles(in: "shards") == [])
            #expect(try rows("SELECT DISTINCT path FROM video", in: "shards").count == 4)
        }
        #expect(!FileManager.default.fileExists(atPath: project + "/shards/replaced"))
    }

    @Test func anOverwrittenVideoIsNamedAndGeneratedAgain() throws {
        #expect(try wrongFiles(in: "damaged").count == 1)
        let name = "1 video was overwritten with another video"
        let bundle = try run("report damaged:2 --bundle --out sent")
        #expect(bundle.errors.contains(name))
        #expect(
            try FileManager.default.contentsOfDirectory(atPath: project + "/sent/assets/videos").count == 1)
        let dryRun = try run("sweep plan.yaml --out damaged --dry-run")
        #expect(dryRun.output.contains("\(name) and will be generated again: 2 (ConsistI2V, seed 0"))
        #expect(dryRun.output.contains("4, 1 still to do"))

        let repaired = try run("sweep plan.yaml --out damaged --verbose")
        #expect(repaired.errors.contains(name))
        #expect(repaired.errors.contains("1 videos generated"))
        #expect(try wrongFiles(in: "damaged") == [])
        #expect(try !run("sweep plan.yaml --out damaged").errors.contains("overwritten"))
    }

    @Test func aBackupKeepsAnotherVideoOfTheSameName() throws {
        let stranger = "backup/videos/ConsistI2V-18fcc42b/2-seed0.mp4"
        try FileManager.default.createDirectory(
            atPath: "\(project)/backup/videos/ConsistI2V-18fcc42b", withIntermediateDirectories: true)
        try FileManager.default.copyItem(
            atPath: "\(project)/shards/shards/2-of-2/videos/ConsistI2V-18fcc42b/2-seed0.mp4",
            toPath: "\(project)/\(stranger)")
        let before = try SHA256.hex(ofFile: "\(project)/\(stranger)")
        try run("sweep plan.yaml --shard 1/2 --out shards/shards/1-of-2 --save-to backup")
        #expect(try SHA256.hex(ofFile: "\(project)/\(stranger)") == before)
        #expect(try wrongFiles(in: "backup") == [])
        #expect(try wrongFiles(in: "shards/shards/1-of-2") == [])
    }

    @Test func pathsDependNeitherOnShardsNorOnTheOrderOfTestSets() throws {
        try run("sweep plan.yaml --out whole")
        for shard in 1...2 { try run("sweep plan.yaml --shard \(shard)/2") }
        try run("merge plan.yaml")
        for testSet in ["B", "A"] { try run("sweep plan.yaml --suite \(testSet) --out reversed") }
        let files = "SELECT path, sha256 FROM video ORDER BY path"
        let expected = try rows(files, in: "whole")
        #expect(Set(expected.map { $0["path"] as String }).count == 4)
        #expect(try rows(files, in: "runs/plan") == expected)
        #expect(try rows(files, in: "reversed") == expected)
        #expect(try wrongFiles(in: "runs/plan") == [])
    }
}
