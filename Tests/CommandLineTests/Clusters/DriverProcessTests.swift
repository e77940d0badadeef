import Foundation
import Media
import Store
import TestSupport
import Testing

/// What `score`, `run`, `ablate`, `grid` and `sweep` have in common.
@Suite("One driver for all commands", .slow)
struct DriverProcessTests {
    private let workspace: Workspace

    /// A test set of two videos in two categories, which are also their own reference, and one of images without prompts.
    init() throws {
        workspace = try Workspace()
        for folder in ["real", "images/cats"] {
            try FileManager.default.createDirectory(
                atPath: workspace.path(folder), withIntermediateDirectories: true)
        }
        for (index, name) in ["a", "b"].enumerated() {
            _ = try workspace.clip("real/\(name).mp4", frames: 16, start: 50 * index, width: 64, height: 64)
            let pixels = (0..<64 * 64 * 3).map { UInt8(truncatingIfNeeded: $0 / 7 + 90 * index) }
            try PNGWriter.write(
                RGBImage(width: 64, height: 64, pixels: pixels), to: workspace.path("images/cats/\(name).png")
            )
        }
        try workspace.write("a cat", to: "images/cats/a.txt")
    }

    private func run(_ arguments: [String]) throws -> ChildProcess {
        try Tool.run(arguments, in: workspace.folder)
    }

    private func writePlan(variants: String = "still", _ fields: String) throws {
        try workspace.write(
            "{ test_sets: [images], models: [\(variants)], weights: demo, \(fields) }",
            to: "plan.yaml")
    }

    @Test(
        "Problems are reported before the first video, and by a dry run",
        arguments: ["sweep", "ablate"])
    func warnings(command: String) throws {
        try workspace.write("no image", to: "images/cats/c.png")
        try writePlan("metrics: [FID, IS, CLIPSIM, flicker]")
        let options = ["images", "--weights", "demo", "--metrics", "FID,IS,CLIPSIM,flicker", "--steps", "1"]
        let arguments = command == "sweep" ? ["sweep", "plan.yaml"] : [command] + options
        let dry = try run(arguments + ["--dry-run"])
        #expect(dry.status == 0, "\(dry.errors)")
        let real = try run(arguments)
        #expect(real.status == 2)
        let before = try #require(real.errors.components(separatedBy: "generating video").first)
        for warning in [
            "fid@inception-2015 will be skipped: no reference videos; add them with --reference FOLDER",
            "inception_score@c3d-ucf101 will fail: each model has 3 videos, and at least 10 are needed",
            "clipsim will be skipped for 2 of 3 samples",
            "1 of 3 samples will fail, because the input image cannot be read",
        ] {
            #expect(dry.output.contains(warning), "\(dry.output)")
            #expect(before.contains(warning), "\(real.errors)")
        }
        #expect(before.contains("no prompt; add prompts with --prompts FILE or in the manifest"))
    }

    @Test(
        "A sweep takes --reference, --offline and --jobs, and says early which reference videos are unusable",
        .withReports)
    func reference() throws {
        try writePlan(variants: "{ model: still, options: { frames: [16, 17] } }", "metrics: [fvd@i3d-tats]")
        _ = try workspace.clip("real/short.mp4", frames: 4)
        let arguments = ["sweep", "plan.yaml", "--offline", "--jobs", "2", "--reference", "real"]
        #expect(
            try run(arguments + ["--dry-run"]).output.contains(
                "1 of 3 reference videos cannot be read or have fewer"))
        let result = try run(arguments)
        #expect(result.status == 2)
        let before = try #require(result.errors.components(separatedBy: "generating video").first)
        #expect(before.contains("a reference video cannot be used"), "\(result.errors)")
        let store = try Store(path: workspace.path("runs/plan/store.sqlite"), access: .readOnly)
        #expect(try store.rows("SELECT count, reference_count FROM set_score").count == 2)
        #expect(result.output.hasSuffix("runs/plan/report.md\n"))
    }

    @Test func theTimeLeftIsShownDuringTheFirstVideo() throws {
        let result = try Tool.run(
            [
                "sweep", "demo", "--limit", "1", "--steps", "2", "--frames", "3", "--metrics", "flicker",
                "--out",
                workspace.path("out"),
            ], environment: ["I2VBENCH_PROGRESS_SECONDS": "0"])
        let firstStep = try #require(result.errors.split(separator: "\n").first { $0.contains("step 1/2") })
        #expect(firstStep.hasSuffix(" left"))
    }

    @Test("Videos that are too short for a named metric are not generated")
    func shortVideos() throws {
        let result = try run([
            "sweep", "demo", "--limit", "2", "--frames", "8", "--metrics", "fvd,flicker", "--dry-run",
        ])
        #expect(result.status == 64 && result.errors.contains("at least 16"), "\(result.errors)")
    }

    @Test("A sweep downloads the weights that it lacks, unless it is offline")
    func downloads() throws {
        let mirror = try LoopbackServer { _ in .init(404) }
        try workspace.write(
            "{ test_sets: [\(TinyInputs.testSet(limit: 1))], models: '\(TinyInputs.model)', weights: official, "
                + "metrics: [motion_smoothness, flicker] }", to: "plan.yaml")
        let environment = ["I2VBENCH_MIRROR": mirror.address, "HF_ENDPOINT": mirror.address]
        let arguments = ["sweep", workspace.path("plan.yaml"), "--out", workspace.path("out")]
        let offline = try Tool.run(arguments + ["--offline"], environment: environment)
        #expect(offline.errors.contains("weights missing: motion_smoothness"), "\(offline.errors)")
        #expect(mirror.requests.isEmpty)
        _ = try Tool.run(arguments, environment: environment)
        #expect(mirror.requests.contains { $0.target.hasSuffix("amt-s.pth") })
    }

    @Test(
        "Several devices give the results of one",
        arguments: [["sweep", "plan.yaml"], ["ablate", "demo"], ["score", "real"]])
    func devices(command: [String]) throws {
        try workspace.write(
            "{ test_sets: [demo, { test_set: demo, name: fish, categories: fish }], models: consisti2v }",
            to: "plan.yaml")
        let generating =
            command[0] == "score"
            ? ["--reference", "real"] : ["--limit", "3", "--steps", "1", "--frames", "4"]
        let rows = command[0] == "ablate" ? ["--rows", "full,S.Cond"] : []
        let arguments =
            command + generating + rows + ["--weights", "demo", "--metrics", "flicker,kid", "--verbose"]
        #expect(try run(arguments + ["--out", "one"]).status == 0)
        let result = try run(arguments + ["--out", "two", "--device", "cpu,cpu"])
        #expect(result.status == 0, "\(result.errors)")
        // The coordinator has scored nothing itself.
        #expect(result.errors.contains("0 videos generated, 0 decoded, 0 scores"), "\(result.errors)")
        func contents(_ folder: String) throws -> [String] {
            let store = try Store(path: workspace.path(folder + "/store.sqlite"), access: .readOnly)
            return try store.rows("SELECT plan_hash, state FROM run")
                + store.contents(timings: false).sorted()
        }
        #expect(try contents("two") == contents("one"))
    }

    @Test(
        "Ctrl-C reaches the processes of all devices, and the run resumes on another number of them",
        .withReports)
    func interruptedDevices() throws {
        let out = workspace.path("out")
        let arguments = [
            "sweep", try TinyInputs.samples, "--weights", "demo", "--limit", "4", "--seeds", "0..1",
            "--steps",
            "1", "--batch", "2", "--metrics",
            "flicker", "--out", out,
        ]
        let status = try Tool.stop(
            arguments + ["--device", "cpu,cpu"], with: SIGINT,
            once: { DemoRun.done(out + "/store.sqlite") >= 1 },
            reset: { try FileManager.default.removeItem(atPath: out) })
        #expect(status == 130)
        #expect(!FileManager.default.fileExists(atPath: out + "/store.sqlite-claims"))
        #expect(
            try Store(path: out + "/store.sqlite", access: .readOnly).runs().map(\.state) == [.interrupted])
        #expect(try Tool.run(arguments).status == 0)
    }

    @Test(
        "Lists of devices that cannot work are rejected",
        arguments: ["cuda:0,0", "cpu,cuda:0", "cuda:0,x", "cuda:0,"])
    func badDevices(list: String) throws {
        #expect(try run(["sweep", "demo", "--device", list, "--dry-run"]).status == 64)
    }
}
