import Benchmarks
import Foundation
import Media
import Store
import TestSupport
import Testing

@Suite("Reference clips and downloads of datasets as processes", .slow)
struct DatasetProcessTests {
    /// The lengths of video7010, video7011 and so on: longer than a clip's span, as long, shorter, and one clip.
    private static let lengths = [80, 120, 46, 31, 16]

    private let workspace: Workspace

    /// A copy of MSR-VTT whose frames carry their index as a grey level, and a model's videos that equal its clips.
    init() throws {
        workspace = try Workspace()
        for folder in ["msr/TestVideo", "perfect"] {
            try FileManager.default.createDirectory(
                atPath: workspace.path(folder), withIntermediateDirectories: true)
        }
        var videos: [[String: Any]] = []
        var sentences: [[String: Any]] = []
        for (number, length) in Self.lengths.enumerated() {
            let id = "video\(7010 + number)"
            videos.append(["video_id": id, "category": 0, "split": "test"])
            sentences.append(["video_id": id, "caption": "caption \(number)", "sen_id": number])
            try write(Array(0..<length), side: 16, to: "msr/TestVideo/\(id).mp4")
            let start = length < 46 ? 0 : SampleDraw(seed: 0).frame(of: id, among: length - 45)
            let stride = min(3, (length - 1) / 15)
            try write((0..<16).map { start + stride * $0 }, side: 256, to: "perfect/\(id).mkv")
        }
        try JSONSerialization.data(withJSONObject: ["videos": videos, "sentences": sentences])
            .write(to: URL(fileURLWithPath: workspace.path("msr/test_videodatainfo.json")))
    }

    private func write(_ indices: [Int], side: Int, to name: String) throws {
        let frames = indices.map {
            RGBImage(
                width: side, height: side, pixels: [UInt8](repeating: UInt8(2 * $0), count: side * side * 3))
        }
        try VideoWriter.write(frames, to: workspace.path(name), frameRate: FrameRate(8), encoding: .ffv1)
    }

    /// Imports the perfect videos and scores them, always into the same results folder.
    private func score(_ name: String, _ options: String...) throws -> ChildProcess {
        let shared = ["--data", workspace.path("msr"), "--out", workspace.path("out")] + options
        let imported = try Tool.run(
            ["import", name, workspace.path("perfect"), "--suite", "msr-vtt"] + shared)
        #expect(imported.status == 0, "\(imported.errors)")
        return try Tool.run(
            ["sweep", "msr-vtt", "--model", workspace.path("out/systems/\(name).json"), "--weights", "demo"]
                + ["--metrics", "psnr,fvd@i3d-tats"] + shared)
    }

    private func values(_ query: String) throws -> [Double] {
        try Store(path: workspace.path("out/store.sqlite"), access: .readOnly).rows(query).compactMap {
            Double($0)
        }
    }

    private func report() throws -> String {
        try String(contentsOfFile: workspace.path("out/details.md"), encoding: .utf8)
    }

    @Test("Distribution and paired metrics see the same clip, also after a run of version 1.0", .withReports)
    func oneClip() throws {
        let old = try score("old", "--suite-version", "msr-vtt@1.0")
        #expect(old.errors.contains("keeps the protocol of MSR-VTT version 1.0"))
        #expect(try report().contains("keeps the protocol of MSR-VTT version 1.0"))

        let new = try score("new")
        #expect(new.status == 0, "\(new.output)\(new.errors)")
        #expect(new.errors.contains("to continue the old one, add --suite-version msr-vtt@1.0"))
        #expect(new.errors.contains("not the full release of MSR-VTT"))
        #expect(new.errors.contains("re-encoded copy of MSR-VTT"))
        #expect(try report().contains("inferred from the authors"))
        #expect(
            try values("SELECT value FROM score WHERE metric = 'psnr'") == Array(repeating: 100, count: 5))
        let distances = try values("SELECT value FROM set_score ORDER BY run")
        try #require(distances.count == 2)
        #expect(distances[0] > 0.1)
        #expect(abs(distances[1]) < distances[0] / 1000)
    }

    @Test("Paired scores of version 1.0 are not reused")
    func pairsAreComputedAgain() throws {
        func perfectScores(_ version: String) throws -> Int {
            let shared = [
                "--data", workspace.path("msr"), "--out", workspace.path("out"), "--suite-version", version,
            ]
            _ = try Tool.run(["import", "model", workspace.path("perfect"), "--suite", "msr-vtt"] + shared)
            let options = [
                "--model", workspace.path("out/systems/model.json"), "--metrics", "psnr", "--match-size",
            ]
            _ = try Tool.run(["sweep", "msr-vtt"] + options + shared)
            return try values("SELECT value FROM score WHERE value = 100").count
        }
        #expect(try perfectScores("msr-vtt@1.0") == 0)
        #expect(try perfectScores("msr-vtt@2.0") == Self.lengths.count)
    }

    @Test("A run of version 1.0 is reproduced with its protocol")
    func reproduction() throws {
        _ = try score("old", "--suite-version", "msr-vtt@1.0")
        let command = try Tool.run(["reproduce", workspace.path("out")])
        // The option follows the new folder, so it was added and not taken from the recorded command.
        #expect(command.output.contains("reproduced-1' --suite-version msr-vtt@1.0"), "\(command.output)")
        #expect(command.errors.contains("repeated with its own protocol"))
    }

    @Test("A dry run shows the warnings")
    func dryRun() throws {
        let run = try Tool.run([
            "sweep", "msr-vtt", "--data", workspace.path("msr"), "--weights", "demo", "--dry-run", "--out",
            workspace.path("out"),
        ])
        #expect(run.status == 0, "\(run.errors)")
        #expect((run.output + run.errors).contains("re-encoded copy of MSR-VTT"))
    }

    @Test("A fetched dataset has the layout that the suite reads")
    func fetch() throws {
        func member(_ name: String) throws -> (name: String, bytes: [UInt8]) {
            (name, Array(try Data(contentsOf: URL(fileURLWithPath: workspace.path("msr/\(name)")))))
        }
        let annotations = ZipFixture.archive([try member("test_videodatainfo.json")])
        let videos = ZipFixture.archive(
            try Self.lengths.indices.map { try member("TestVideo/video\(7010 + $0).mp4") })
        let hub = try LoopbackServer {
            .file($0.target.hasSuffix("test_videos.zip") ? videos : annotations, for: $0)
        }
        let environment = [
            "HF_ENDPOINT": hub.address, "HF_HUB_OFFLINE": "0", "HF_HOME": workspace.path("hf"),
        ]
        let data = ["msr-vtt", "--data", workspace.path("fetched")]

        #expect(try Tool.run(["suite", "fetch", "--offline"] + data, environment: environment).status == 69)
        #expect(try Tool.run(["suite", "fetch", "--dry-run"] + data, environment: environment).status == 0)
        #expect(hub.requests.isEmpty)
        let fetched = try Tool.run(["suite", "fetch"] + data, environment: environment)
        #expect(fetched.status == 0, "\(fetched.errors)")
        #expect(fetched.errors.contains("terms "))
        #expect(fetched.errors.contains("\(hub.address)/datasets/AlexZigma/msr-vtt/"))
        #expect(fetched.output.contains("test_videos.zip: 5 files, unverified"))
        #expect(try Tool.run(["suite", "check"] + data).output.contains("5, 5 of their files opened"))
    }

    @Test(
        "Datasets on Google Drive say where they are",
        arguments: [("i2v-bench", "drive.google.com"), ("vbench-i2v", "download_data.sh")])
    func manualDownload(testSet: String, place: String) throws {
        let run = try Tool.run(["suite", "fetch", testSet])
        #expect(run.status == 69)
        #expect(run.errors.contains(place))
    }
}
