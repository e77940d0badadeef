import Checkpoints
import Foundation
import Generators
import I2VBenchKit
import KernelCases
import Media
import Metrics
import Reports
import Statistics
import Synchronization
import Tensor

/// Prints a report on a GPU: how close its numbers are to the CPU's, the time and memory of generating a video, and the speed
/// of networks compared with PyTorch on the same GPU.
struct DeviceReport {
    let compute: Compute
    /// Whether the demo's small model takes the place of the published one.
    let isQuick: Bool

    private var device: Device { compute.device }
    /// Whether the demo's model is used. That is so without a GPU too, where a video of the published model takes hours.
    private var isSmall: Bool { isQuick || !device.name.hasPrefix("cuda") }

    func run() throws {
        print("\(device.name): \(device.runner?.details ?? "no details")\n")
        print("| what | found | asked for |\n| :--- | ---: | ---: |")
        operations()
        try denoiser()
        try video()
    }

    /// Prints a row and flushes it, so that a long run shows its results so far, even in a file.
    private func row(_ what: String, _ found: String, _ asked: String) {
        print("| \(what) | \(found) | \(asked) |")
        fflush(nil)
    }

    // MARK: - Numbers

    /// Prints the operation that differs most from the CPU's kernels, relative to its tolerance.
    private func operations() {
        for precision in [Precision.float32, .float16] {
            let findings = DeviceCheck(device).operations(precision)
            let worst = findings.max {
                ($0.error ?? .infinity) / $0.tolerance < ($1.error ?? .infinity) / $1.tolerance
            }
            guard let worst else { continue }
            row(
                "\(findings.count) operations, \(precision.rawValue): worst relative error (\(worst.operation))",
                worst.error.map(Self.scientific) ?? worst.reason ?? "refused",
                "≤ \(Self.scientific(worst.tolerance))")
        }
    }

    /// Compares one forward pass of the U-Net on the device, in fp32 and fp16, with the CPU's result. The synthetic weights are
    /// created again for each pass, so that only one copy is in memory at a time.
    private func denoiser() throws {
        guard !isQuick, let runner = device.runner,
            let work = ComparedWork.all.first(where: { $0.id == "unet" })
        else { return }
        let expected = try Compute.$current.withValue(Compute(threads: compute.threads)) {
            try work.prepare()()
        }
        MemoryPool.shared.trim()
        let measured = MeasuredRunner(runner)
        for (precision, limit) in [(Precision.float32, 1e-4), (.float16, 1e-2)] {
            var compute = compute
            compute.precision = precision
            compute.device = Device(name: device.name, runner: measured)
            let found = try Compute.$current.withValue(compute) { try work.prepare()() }
            row(
                "\(work.title) \(work.shape), \(precision.rawValue): relative error",
                Self.scientific(found.relativeError(to: expected)), "≤ \(Self.scientific(limit))")
            if precision == .float32 {
                row(
                    "memory that its session adds to the process: MiB",
                    "\(measured.added.load(ordering: .relaxed) >> 20)",
                    "≤ 100")
            }
            MemoryPool.shared.trim()
        }
    }

    // MARK: - A video

    /// Times the second of two videos, because the first one also prepares the networks.
    private func video() throws {
        let (generator, weights) = try generator()
        let side = 256
        let image = RGBImage(
            width: side, height: side,
            pixels: (0..<side * side * 3).map { UInt8($0 / 3 % side ^ $0 / 3 / side) })
        let request = GenerationRequest(firstFrame: image, prompt: "a ball rolls over a table", seed: 1)
        let freeBefore = device.runner?.freeMemory
        let clock = ContinuousClock()
        func timedVideo(_ precision: Precision) throws -> (video: GeneratedVideo, seconds: Double) {
            try with(precision) {
                var video = try generator.generate(request) { _, _ in }
                let seconds =
                    try clock.measure { video = try generator.generate(request) { _, _ in } } / .seconds(1)
                return (video, seconds)
            }
        }
        let half = try timedVideo(.float16)
        let format = generator.settings.format
        let title =
            "video of \(half.video.frames.count) frames of \(format.width)×\(format.height), "
            + "\(generator.progressSteps) steps, \(weights) weights"
        row(
            "\(title), fp16: seconds", String(format: "%.1f", half.seconds),
            isSmall ? "" : "H100 ≤ 8, RTX 4090 ≤ 15")
        if let freeBefore, let freeAfter = device.runner?.freeMemory {
            row(
                "GPU memory for it: GiB",
                String(format: "%.1f", Double(freeBefore - freeAfter) / 1_073_741_824), "≤ 16")
        }
        let single = try timedVideo(.float32)
        row("the same, fp32: seconds", String(format: "%.1f", single.seconds), "")
        let ratio = Self.peakSignalToNoise(half.video.frames, single.video.frames)
        row("its frames, fp16 against fp32: PSNR in dB", String(format: "%.1f", ratio), "≥ 30")
        try scores(generator, image)
    }

    /// Shows whether half precision changes scores. It generates a few videos in both precisions, and prints each metric's mean
    /// in fp16 next to its confidence interval in fp32.
    private func scores(_ generator: any BundledGenerator, _ image: RGBImage) throws {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent(
            "precision-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: folder) }
        let precisions = [Precision.float32, .float16]
        let videoFolders = precisions.map { folder.appendingPathComponent($0.rawValue) }
        let count = isSmall ? 4 : 8
        let rate = FrameRate(generator.settings.format.framesPerSecond)
        for (precision, videoFolder) in zip(precisions, videoFolders) {
            try FileManager.default.createDirectory(at: videoFolder, withIntermediateDirectories: true)
            for seed in 0..<count {
                let request = GenerationRequest(firstFrame: image, prompt: "a ball rolls", seed: UInt64(seed))
                let video = try with(precision) { try generator.generate(request) { _, _ in } }
                try VideoWriter.write(
                    video.frames, to: videoFolder.appendingPathComponent("\(seed).mkv").path, frameRate: rate,
                    encoding: .ffv1)
            }
        }
        let metrics = [MetricName.temporalFlickering, .subjectConsistency]
        var evaluation = try Evaluation(
            videos: videoFolders[0].path, videoFolders[1].path, metrics: metrics, weights: "demo",
            folder: folder.appendingPathComponent("results").path)
        evaluation.isOffline = true
        let report = try evaluation.run().report
        for metric in metrics {
            let exact = report.aggregates.group(variantID: precisions[0].rawValue, metric: metric.id)
            let half = report.aggregates.group(variantID: precisions[1].rawValue, metric: metric.id)
            row(
                "\(metric.id) of \(count) videos in fp16",
                half.map { String(format: "%.4f", $0.summary.mean) } ?? "none",
                exact?.interval.map { String(format: "%.4f to %.4f, as in fp32", $0.lower, $0.upper) } ?? "")
        }
    }

    /// Returns the generator and the kind of its weights. A full report uses the official ones if they are on this machine.
    private func generator() throws -> (any BundledGenerator, String) {
        func make(_ weights: WeightChoice) throws -> any BundledGenerator {
            try GeneratorRegistry.make(
                ConsistI2VGenerator.id, GeneratorSetup(weights: weights, locator: .standard))
        }
        if isSmall { return (try make(.demo), "demo") }
        do {
            return (try make(.official), "published")
        } catch is CheckpointError {
            return (try make(.synthetic(salt: "")), "synthetic")
        }
    }

    /// `10 · log₁₀(255² / mean squared difference)`.
    private static func peakSignalToNoise(_ one: [RGBImage], _ other: [RGBImage]) -> Double {
        let pairs = zip(one, other).flatMap { zip($0.pixels, $1.pixels) }
        let sum = pairs.reduce(0.0) { $0 + pow(Double($1.0) - Double($1.1), 2) }
        return 10 * log10(255 * 255 * Double(pairs.count) / sum)
    }

    private func with<Result>(_ precision: Precision, _ body: () throws -> Result) throws -> Result {
        var compute = compute
        compute.precision = precision
        return try Compute.$current.withValue(compute, operation: body)
    }

    private static func scientific(_ value: Double) -> String { String(format: "%.1e", value) }
}

/// Measures how much host memory the sessions of a device take.
private final class MeasuredRunner: GraphRunner {
    private let base: any GraphRunner
    /// The most that one session has added, in bytes.
    let added = Atomic(0)

    init(_ base: any GraphRunner) { self.base = base }

    var isFused: Bool { base.isFused }
    var details: String? { base.details }
    var freeMemory: Int? { base.freeMemory }
    var totalMemory: Int? { base.totalMemory }
    func open() throws { try base.open() }

    func prepare(_ graph: Graph, precision: Precision) throws -> any PreparedGraph {
        let before = ProcessMemory.resident
        let session = try base.prepare(graph, precision: precision)
        added.max(ProcessMemory.resident - before, ordering: .relaxed)
        return session
    }
}

extension DeviceReport {
    /// Times networks in turn with PyTorch on the same GPU, generators in fp16 and metrics in fp32.
    ///
    /// - Returns: whether there is a PyTorch that sees the GPU.
    func compareWithTorch() throws -> Bool {
        let isGPU = device.name.hasPrefix("cuda")
        let probe = "import torch; assert \(isGPU ? "torch.cuda.is_available()" : "True")"
        guard try Self.python(["-c", probe], isQuiet: true) == 0 else { return false }
        let script = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
            .appendingPathComponent("compare_torch.py").path
        let generators = isQuick ? "vae_decode" : "unet,vae_encode,vae_decode"
        let metrics = isQuick ? "c3d" : "clip_image,dino,viclip_video,raft_pair,amt_pair,i3d,inception,c3d"
        // PyTorch's processor needs minutes in fp16.
        for (kind, precision, cases) in [
            ("Generators", isGPU ? Precision.float16 : .float32, generators), ("Metrics", .float32, metrics),
        ] {
            print("\n\(kind) beside PyTorch, \(precision.rawValue); asked for: at most 1.3 times its time:\n")
            fflush(nil)
            let status = try Self.python(
                [
                    script, "--device", device.name, "--precision", precision.rawValue, "--cases", cases,
                    "--rounds",
                    isQuick ? "1" : "3", "--ours", CommandLine.arguments[0],
                ])
            if status != 0 { print("(the comparison ended with exit code \(status))") }
        }
        return true
    }

    private static func python(_ arguments: [String], isQuiet: Bool = false) throws -> Int32 {
        let process = Process()
        process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
        process.arguments = ["python3"] + arguments
        if isQuiet {
            process.standardOutput = FileHandle.nullDevice
            process.standardError = FileHandle.nullDevice
        }
        try process.run()
        process.waitUntilExit()
        return process.terminationStatus
    }
}
