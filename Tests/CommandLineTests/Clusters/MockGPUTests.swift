import Foundation
import Store
import TestSupport
import Testing

/// The program with ONNX Runtime's real CUDA provider, over a CUDA that counts memory and computes nothing.
@Suite(
    .serialized, .slow,
    .enabled(
        if: ProcessInfo.processInfo.environment["I2VBENCH_PLACEMENT"] != nil,
        "needs ONNX Runtime for GPUs (251 MB); run make gpu-placement"))
struct MockGPUTests {
    private let workspace: Workspace

    init() throws { workspace = try Workspace() }

    private func run(_ arguments: [String], _ environment: [String: String]) throws -> ChildProcess {
        var environment = environment
        environment["STAND_IN_VERBOSE"] = "1"
        // The mock would fail the comparison with the CPU.
        environment["I2VBENCH_CHECKS"] = environment["I2VBENCH_CHECKS"] ?? "never"
        for name in ["I2VBENCH_ONNXRUNTIME", "LD_LIBRARY_PATH"] {
            environment[name] = ProcessInfo.processInfo.environment[name]
        }
        return try Tool.run(arguments + ["--out", workspace.path("out")], environment: environment)
    }

    /// Returns a folder of different videos with three frames each.
    private func drawVideos(_ count: Int, width: Int, height: Int) throws -> String {
        let folder = workspace.path("videos")
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        for (number, name) in ["ball", "boat", "bird"].prefix(count).enumerated() {
            let pixels = Data(repeating: UInt8(100 + number), count: 3 * height * width * 3)
            try (Project.arrayHeader(shape: "3, \(height), \(width), 3") + pixels)
                .write(to: URL(fileURLWithPath: "\(folder)/\(name)\(width).npy"))
        }
        return folder
    }

    @Test func scoresInTF32AreStoredApartAndOthersAreReused() throws {
        let command = [
            "score", try drawVideos(1, width: 64, height: 64), "--weights", "demo", "--metrics",
            "subject_consistency,motion_smoothness", "--device", "cuda",
        ]
        func rows(_ query: String) throws -> [String] {
            try Store(path: workspace.path("out/store.sqlite"), access: .readOnly).rows(query)
                .map { $0.replacing("\"", with: "") }
        }
        let labels =
            "SELECT name || ' ' || arithmetic FROM extractor WHERE arithmetic LIKE '%cuda' ORDER BY 1"

        #expect(try run(command + ["--precision", "fp32"], [:]).status == 0)
        #expect(try run(command, ["NVIDIA_TF32_OVERRIDE": "0"]).status == 0)
        #expect(try rows(labels) == ["amt_s fp32-cuda", "dino_vitb16 fp32-cuda"])

        #expect(try run(command, [:]).status == 0)
        #expect(try rows(labels) == ["amt_s fp32-cuda", "dino_vitb16 fp32-cuda", "dino_vitb16 tf32-cuda"])
        #expect(try rows("SELECT count(*) FROM run") == ["2"])
        #expect(try rows("SELECT count(*) FROM score WHERE metric = 'subject_consistency'") == ["2"])
        #expect(try rows("SELECT count(*) FROM score WHERE metric = 'motion_smoothness'") == ["1"])
    }

    @Test(.withReports) func nonsenseStopsTheCommandUnlessChecksAreSkipped() throws {
        let command = [
            "sweep", "demo", "--limit", "1", "--generator", "still", "--metrics", "dynamic_degree",
            "--device",
            "cuda",
        ]
        let stopped = try run(command, ["I2VBENCH_CHECKS": ""])
        #expect(stopped.status == 1)
        #expect(stopped.errors.contains("cuda:0 computes raft_things wrongly in tf32"), "\(stopped.errors)")

        #expect(try run(command, [:]).status == 0)
        let report = try String(contentsOfFile: workspace.path("out/report.md"), encoding: .utf8)
        #expect(
            report.replacing("\\", with: "").contains("skipped with I2VBENCH_CHECKS=never for raft_things"))
    }

    private func scoreAlternatingSizes(_ sizes: Int, _ environment: [String: String]) throws -> ChildProcess {
        for size in 0..<sizes { _ = try drawVideos(2, width: 64 + 16 * size, height: 64) }
        return try run(
            [
                "score", workspace.path("videos"), "--weights", "demo", "--metrics",
                "subject_consistency,motion_smoothness", "--device", "cuda", "--jobs", "1",
            ],
            environment)
    }

    @Test func alternatingSizesBuildEachSessionOnce() throws {
        let result = try scoreAlternatingSizes(7, [:])
        #expect(result.status == 0, "\(result.errors)")
        // Two networks, with two handles for each session. The estimate has sessions of its own.
        let scoring = result.errors.components(separatedBy: "scoring video 0/").dropFirst().joined()
        #expect(scoring.ranges(of: "cuDNN handle").count == 7 * 2 * 2)
    }

    @Test(arguments: ["STAND_IN_CUBLAS_MIB", "STAND_IN_CUDNN_MIB"])
    func aLibraryWithoutMemoryGetsRoom(handle: String) throws {
        let result = try scoreAlternatingSizes(2, [handle: "10000", "STAND_IN_MEMORY_MIB": "35000"])
        #expect(result.status == 0, "\(result.errors)")
        #expect(!result.errors.contains("failure"), "\(result.errors)")
    }

    @Test func longWorkOnTheCPUNamesTheGPU() throws {
        let result = try run(["sweep", "paper", "--table", "3", "--limit", "100", "--dry-run"], [:])
        #expect(result.output.contains("add --device cuda to use this machine's stand-in H200"))
    }

    /// The mock's products take no time.
    @Test func aTrialThatCannotTellGivesNoTime() throws {
        let result = try run(
            ["sweep", "demo", "--generator-weights", "synthetic", "--device", "cuda", "--dry-run"], [:])
        #expect(result.output.contains("unknown: a short trial"), "\(result.output)")
    }

    @Test func fullHDFitsIn24GB() throws {
        let videos = try drawVideos(2, width: 1920, height: 1080)
        let result = try run(
            [
                "score", videos, "--weights", "synthetic", "--metrics",
                "dynamic_degree,motion_smoothness",
                "--device", "cuda",
            ], ["STAND_IN_MEMORY_MIB": "20000"])
        #expect(result.status == 0, "\(result.output)\(result.errors)")
    }

    /// Each of these networks fits, but not all of them together. Several videos start at once.
    @Test func otherNetworksMakeRoom() throws {
        let videos = try drawVideos(3, width: 1280, height: 720)
        let metrics = "dynamic_degree,motion_smoothness,aesthetic_quality,subject_consistency"
        let result = try run(
            [
                "score", videos, "--weights", "synthetic", "--metrics", metrics, "--device", "cuda", "--jobs",
                "3",
            ],
            ["STAND_IN_MEMORY_MIB": "6000"])
        #expect(result.status == 0, "\(result.output)\(result.errors)")
    }

    @Test(arguments: ["0,1", "MIG-a,MIG-b"])
    func eachWorkerOccupiesOneGPUAndTheCoordinatorNone(visible: String) throws {
        let result = try run(
            [
                "sweep", "demo", "--limit", "2", "--steps", "1", "--metrics", "subject_consistency",
                "--device",
                "cuda:all",
            ],
            ["CUDA_VISIBLE_DEVICES": visible])
        let occupied = result.errors.matches(of: #/stand-in: context with visible devices (\S+)/#).map {
            String($0.1)
        }
        #expect(occupied.sorted().joined(separator: ",") == visible, "\(result.errors)")
    }

    @Test func aV100IsToldWhatToInstall() throws {
        let result = try run(["sweep", "demo", "--device", "cuda"], ["STAND_IN_CAPABILITY": "70"])
        #expect(result.status == 69)
        #expect(result.errors.contains("==1.26.0' 'nvidia-cudnn-cu12<9.11'"), "\(result.errors)")
    }
}
