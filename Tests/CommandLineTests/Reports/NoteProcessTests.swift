import Foundation
import Media
import TestSupport
import Testing

@Suite("What `score` says about files", .slow)
struct NoteProcessTests {
    let workspace: Workspace

    init() throws { workspace = try Workspace() }

    private func video(_ name: String, greys: [UInt8], encoding: VideoEncoding = .ffv1) throws {
        let frames = greys.map {
            RGBImage(width: 32, height: 32, pixels: .init(repeating: $0, count: 32 * 32 * 3))
        }
        try FileManager.default.createDirectory(
            atPath: workspace.path(String(name.prefix { $0 != "/" })), withIntermediateDirectories: true)
        try VideoWriter.write(
            frames, to: workspace.path(name), frameRate: FrameRate(name.count), encoding: encoding)
    }

    private func score(_ arguments: String...) throws -> ChildProcess {
        try Tool.run(
            ["score", workspace.path("v"), "--out", workspace.path("out"), "--weights", "demo"] + arguments)
    }

    @Test("Equal videos are found behind another one that has their value by chance")
    func equalVideos() throws {
        try video("v/a.mkv", greys: [10, 40, 50])
        // Other rates make other bytes.
        try video("v/bird.mkv", greys: [10, 20, 50])
        try video("v/cattle.mkv", greys: [10, 20, 50])
        let output = try score("--metrics", "temporal_flickering").output
        #expect(
            output.contains("2 videos have the same frames but are all counted: bird, cattle"), "\(output)")
    }

    @Test("A short reference video is told from a broken one")
    func references() throws {
        for (place, name) in ["v/a", "v/b", "real/c", "real/d"].enumerated() {
            try video(name + ".mkv", greys: (0..<16).map { UInt8($0 * (place + 1)) })
        }
        try video("real/short.mkv", greys: [1, 2, 3])
        try workspace.write("no video", to: "real/broken.mp4")
        let result = try score("--metrics", "fvd@i3d-tats", "--reference", workspace.path("real"), "--json")
        let record = try JSONSerialization.jsonObject(with: Data(result.output.utf8)) as? [String: Any]
        let groups = (record?["reference_videos"] as? [String: Any])?["left_out"] as? [[String: Any]]
        #expect(
            groups?.map { $0["places"] as? [String] } == [["broken.mp4"], ["short.mkv"]], "\(groups ?? [])")
    }

    @Test("The estimate lies halfway between videos that move and videos that stand still, and names both")
    func estimate() throws {
        try video("v/a.mkv", greys: Array(0..<40))
        func cost(_ metric: String) throws -> [String: Double] {
            let result = try score("--metrics", metric, "--dry-run", "--json")
            let record = try JSONSerialization.jsonObject(with: Data(result.output.utf8)) as? [String: Any]
            let network = try #require((record?["networks"] as? [[String: Any]])?.first)
            return network.compactMapValues { $0 as? Double }
        }
        let found = try cost("dynamic_degree")
        let half = try #require(found["seconds"]) / 2
        #expect(abs(try #require(found["fewer_seconds"]) - half) < 1e-9)
        #expect(abs(try #require(found["further_seconds"]) - half) < 1e-9)
        #expect(Array(try cost("dynamic_degree@flow").keys) == ["seconds"])
    }

    @Test("Both ends of the time are announced where the videos' motion decides much of it")
    func spread() throws {
        let frame = RGBImage(width: 832, height: 480, pixels: .init(repeating: 0, count: 832 * 480 * 3))
        let path = workspace.path("large.mkv")
        try VideoWriter.write(Array(repeating: frame, count: 16), to: path, frameRate: FrameRate(8))
        func namesEnds(_ metrics: String) throws -> Bool {
            let options = ["--weights", "synthetic", "--threads", "1", "--out", workspace.path("out")]
            let plan = try Tool.run(["score", path, "--metrics", metrics, "--dry-run"] + options).output
            try #require(plan.contains("to score"), "\(plan)")
            return plan.contains("depending on the content of the videos")
        }
        #expect(try namesEnds("dynamic_degree"))
        #expect(try !namesEnds("dynamic_degree@flow"))
    }
}
