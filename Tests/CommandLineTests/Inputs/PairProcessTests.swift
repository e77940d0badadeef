import Foundation
import GRDB
import Hashing
import Media
import Store
import TestSupport
import Testing

@Suite("Videos beside their real clips", .slow)
struct PairProcessTests {
    let workspace: Workspace

    /// Twenty frames are more than are decoded at once.
    init() throws {
        workspace = try Workspace()
        _ = try workspace.clip("made.mp4", frames: 20)
    }

    private func score(against real: String, _ options: String...) throws -> (ChildProcess, [String]) {
        try workspace.write("video,reference\nmade.mp4,\(real)\n", to: "list.csv")
        let out = workspace.path(UUID().uuidString + "/out")
        let result = try Tool.run(
            ["score", workspace.path("list.csv"), "--metrics", "psnr,temporal_flickering", "--out", out]
                + options)
        let rows = try Store(path: out + "/store.sqlite", access: .readOnly).rows(
            "SELECT metric, status, ifnull(json_array_length(parts, '$.per_frame'), 0) FROM score ORDER BY 1")
        return (result, rows.map { $0.replacing("\"", with: "") })
    }

    private static let flicker = "temporal_flickering | finished | 0"

    @Test("Every frame meets its own real one")
    func frameByFrame() throws {
        let (result, rows) = try score(against: "made.mp4")
        #expect(rows == ["psnr | finished | 20", Self.flicker])
        #expect(result.status == 0 && result.output.contains("100.00"))
    }

    @Test("A real clip that ends early fails its metrics, unless the common frames are asked for")
    func shorter() throws {
        _ = try workspace.clip("short.mp4", frames: 17)
        let (result, rows) = try score(against: "short.mp4")
        #expect(rows == ["psnr | failed | 0", Self.flicker])
        #expect(result.status == 2 && result.output.contains("at least 20 frames, found 17"))
        #expect(
            try score(against: "short.mp4", "--match-length").1 == ["psnr | finished | 17", Self.flicker])
    }

    @Test("A real clip that cannot be read costs its own metrics alone", .withReports)
    func unreadable() throws {
        try workspace.write("this is a text", to: "text.mp4")
        let (result, rows) = try score(against: "text.mp4")
        #expect(rows == ["psnr | failed | 0", Self.flicker])
        #expect(result.status == 2 && result.output.contains("text.mp4"))
    }

    @Test("After a crash beside its real clip, a video is scored without the clip", .withReports)
    func crash() throws {
        let (made, real) = (workspace.path("made.mp4"), try workspace.clip("real.mp4", frames: 20, start: 3))
        try workspace.write("video,reference\nmade.mp4,real.mp4\n", to: "list.csv")
        func score(_ metrics: String) throws -> ChildProcess {
            try Tool.run([
                "score", workspace.path("list.csv"), "--metrics", metrics, "--weights", "demo", "--out",
                workspace.path("out"),
            ])
        }
        #expect(try score("background_consistency").status == 0)
        let pair = "pair \(try SHA256.hex(ofFile: made)) \(try SHA256.hex(ofFile: real)) "
        try DatabaseQueue(path: workspace.path("out/store.sqlite")).write {
            try $0.execute(
                sql: "INSERT INTO crash SELECT ?, 11, code FROM engine",
                arguments: [SHA256.hex(of: pair.utf8)])
        }
        let next = try score("psnr,temporal_flickering")
        #expect(next.status == 2 && next.output.contains("real.mp4: skipped, because it crashed"), "\(next)")
        let store = try Store(path: workspace.path("out/store.sqlite"), access: .readOnly)
        #expect(try store.rows("SELECT metric FROM score WHERE status <> 'finished'") == ["\"psnr\""])
    }

    private struct Estimate: Decodable {
        struct Network: Decodable {
            let network: String
            let seconds: Double
        }
        let networks: [Network]
    }

    private func scoreSets(against real: String, _ options: String...) throws -> ChildProcess {
        try Tool.run(
            [
                "score", workspace.path("made.mp4"), "--reference", real, "--metrics",
                "fid,background_consistency",
                "--weights", "demo", "--out", workspace.path("out"),
            ] + options)
    }

    private func estimate(against real: String) throws -> [Estimate.Network] {
        let output = try scoreSets(against: real, "--dry-run", "--json").output
        return try JSONDecoder().decode(Estimate.self, from: Data(output.utf8)).networks
    }

    /// Both of the demo's networks count as much for a frame, so their ratio does not depend on the machine.
    @Test("The estimate counts reference videos with their own length")
    func longReference() throws {
        let networks = try estimate(against: workspace.clip("long.mp4", frames: 400))
        try #require(networks.map(\.network) == ["inception_v3_fid", "clip_vit_b32"])
        #expect(networks[0].seconds > 3 * networks[1].seconds)
    }

    @Test("Real videos go through a network once for all models, and keep their notes")
    func sharedReference() throws {
        let real = workspace.path("real")
        let frames = try MediaDecoder().frames(at: workspace.clip("real.mp4", frames: 6, start: 7))
        try VideoWriter.write(frames, to: real, frameRate: FrameRate(8), encoding: .pngFolder)
        let names = try FileManager.default.contentsOfDirectory(atPath: real).sorted()
        try FileManager.default.removeItem(atPath: "\(real)/\(names[3])")
        #expect(try scoreSets(against: real).status == 0)
        let video = try workspace.clip("next.mp4", frames: 4, start: 3)
        func score(_ metrics: String, into out: String) throws -> (work: String, sets: [SetScore]) {
            let result = try Tool.run([
                "score", video, "--reference", real, "--metrics", metrics, "--weights", "demo", "--verbose",
                "--out", workspace.path(out),
            ])
            let store = try Store(path: workspace.path("\(out)/store.sqlite"), access: .readOnly)
            return (result.errors, try store.setScores(run: store.runs().last?.id ?? 0))
        }
        _ = try score("temporal_flickering", into: "beside")
        let beside = try score("fid,precision,recall", into: "beside")
        let apart = try score("recall,precision,fid", into: "far/away")
        #expect(beside.work.contains("inception_v3_fid 4") && apart.work.contains("inception_v3_fid 9"))
        #expect(beside.sets.count == 3 && beside.sets == apart.sets)
        #expect(beside.sets.allSatisfy { $0.details.contains("frame numbers") })
    }

    @Test("The estimate counts new reference videos of videos that are scored")
    func newReference() throws {
        #expect(try scoreSets(against: workspace.clip("first.mp4", start: 7)).status == 0)
        let networks = try estimate(against: workspace.clip("second.mp4", start: 9))
        #expect(networks.filter { $0.seconds > 0 }.map(\.network) == ["inception_v3_fid"])
    }
}
