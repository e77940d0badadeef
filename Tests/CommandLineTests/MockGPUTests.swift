import Foundation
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
        for name in ["I2VBENCH_ONNXRUNTIME", "LD_LIBRARY_PATH"] {
            environment[name] = ProcessInfo.processInfo.environment[name]
        }
        return try Tool.run(arguments + ["--out", workspace.path("out")], environment: environment)
    }

    @Test func fullHDFitsIn24GB() throws {
        let frames =
            Project.arrayHeader(shape: "3, 1080, 1920, 3") + Data(repeating: 100, count: 3 * 1080 * 1920 * 3)
        try frames.write(to: URL(fileURLWithPath: workspace.path("video.npy")))
        let result = try run(
            [
                "score", workspace.path("video.npy"), "--weights", "synthetic", "--metrics",
                "dynamic_degree,motion_smoothness",
                "--device", "cuda",
            ], ["STAND_IN_MEMORY_MIB": "20000"])
        #expect(result.status == 0, "\(result.output)\(result.errors)")
    }

    /// Each of these networks fits, but not all of them together.
    @Test func otherNetworksMakeRoom() throws {
        let frames =
            Project.arrayHeader(shape: "3, 720, 1280, 3") + Data(repeating: 100, count: 3 * 720 * 1280 * 3)
        try frames.write(to: URL(fileURLWithPath: workspace.path("video.npy")))
        let metrics = "dynamic_degree,motion_smoothness,aesthetic_quality,subject_consistency"
        let result = try run(
            [
                "score", workspace.path("video.npy"), "--weights", "synthetic", "--metrics", metrics,
                "--device", "cuda",
            ],
            ["STAND_IN_MEMORY_MIB": "6000"])
        #expect(result.status == 0, "\(result.output)\(result.errors)")
    }

    @Test(arguments: ["0,1", "MIG-a,MIG-b"])
    func eachWorkerOccupiesOneGPUAndTheCoordinatorNone(visible: String) throws {
        let result = try run(
            [
                "run", "demo", "--limit", "2", "--steps", "1", "--metrics", "subject_consistency", "--device",
                "cuda:all",
            ],
            ["CUDA_VISIBLE_DEVICES": visible])
        let occupied = result.errors.matches(of: #/stand-in: context with visible devices (\S+)/#).map {
            String($0.1)
        }
        #expect(occupied.sorted().joined(separator: ",") == visible, "\(result.errors)")
    }

    @Test func aV100IsToldWhatToInstall() throws {
        let result = try run(["run", "demo", "--device", "cuda"], ["STAND_IN_CAPABILITY": "70"])
        #expect(result.status == 69)
        #expect(result.errors.contains("==1.26.0' 'nvidia-cudnn-cu12<9.11'"), "\(result.errors)")
    }
}
