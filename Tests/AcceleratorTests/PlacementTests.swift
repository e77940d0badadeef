import Accelerator
import Foundation
import KernelCases
import Metrics
import Networks
import Tensor
import Testing

/// ONNX Runtime's real CUDA provider over a CUDA that computes nothing. `make gpu-placement` runs this without a GPU.
@Suite(
    .serialized,
    .enabled(
        if: ProcessInfo.processInfo.environment["I2VBENCH_PLACEMENT"] != nil,
        "needs ONNX Runtime for GPUs (251 MB); run make gpu-placement"))
struct PlacementTests {
    private let runner: any GraphRunner

    init() throws { runner = try #require(try Device(named: "cuda").runner) }

    @Test(arguments: NetworkRegistry.all.map(\.id), [Precision.float32, .float16])
    func everyOperationStaysOnTheGPU(_ id: String, _ precision: Precision) throws {
        // Detours through the processor are switched off, so that a session is proof.
        try RecordingTests.record(id, on: Recorder(runner), precision)
    }

    /// The checks that kernels make on the host happen only in a run.
    @Test(arguments: KernelTable.all.filter { !$0.isLarge })
    func everyOperationRuns(_ item: KernelCase) throws {
        let work = item.prepare()
        guard let recorded = try work.recorded(0..<work.batch, isFused: true) else { return }
        _ = try runner.prepare(recorded.graph, precision: .float32)(recorded.inputs)
    }

    /// The graphs around the networks: bytes as inputs, reductions, decoders, and results that stay on the GPU.
    @Test(arguments: DeviceScoring.keys) func featuresAreMadeOnTheGPU(_ key: FeatureKey) throws {
        let compute = Compute(precision: .float16, device: try Device(named: "cuda"))
        _ = try Compute.$current.withValue(compute) { try DeviceScoring().features([key], frames: 3) }
    }

    @Test func keptResultsStayOnTheGPUAndAreFreed() throws {
        try runner.open()
        let free = runner.freeMemory
        try Compute.$current.withValue(Compute(device: try Device(named: "cuda"))) {
            let kept = try DeviceGraph()(Tensor([256, 256], filledWith: 1)) { ($0 * 2).keptOnDevice() }
            #expect(kept.isOnDevice)
            #expect(try !DeviceGraph()(kept) { $0 * 2 }.isOnDevice)
        }
        #expect(runner.freeMemory == free)
    }

    @Test func laterRunsOfASessionTakeNoMoreMemory() throws {
        let input = Tensor([1024, 1024], filledWith: 1)
        // All intermediate results are alive at once, as the skip connections of a U-Net are.
        let graph = try Graph(inputs: [input.shape], isFused: true) { inputs in
            var steps = inputs
            for _ in 0..<24 { steps.append(steps[steps.count - 1].activated(.silu)) }
            return [steps.reversed().dropFirst().reduce(steps[steps.count - 1], +)]
        }
        let session = try runner.prepare(graph, precision: .float32)
        _ = try session([input])
        let free = try #require(runner.freeMemory)
        for _ in 0..<2 { _ = try session([input]) }
        withExtendedLifetime(session) { #expect(runner.freeMemory == free) }
    }

    @Test(arguments: [Precision.float32, .float16]) func graphsShareTheirWeights(_ precision: Precision)
        throws
    {
        let width = 2048
        let convolution = Convolution2D(
            weight: Tensor([width, width, 3, 3], filledWith: 1), bias: nil, padding: .all(1))
        let linear = Linear(weight: Tensor([8 * width, width], filledWith: 1), bias: nil)
        func session(images: Int) throws -> any PreparedGraph {
            let graph = try Graph(inputs: [[images, 2, 2, width]], isFused: true) {
                [linear(convolution($0[0]))]
            }
            return try runner.prepare(graph, precision: precision)
        }
        try runner.open()
        let before = try #require(runner.freeMemory)
        let first = try session(images: 1)
        let afterFirst = try #require(runner.freeMemory)
        let second = try session(images: 2)
        let afterSecond = try withExtendedLifetime((first, second)) { try #require(runner.freeMemory) }

        let weightBytes = 17 * width * width * (precision == .float16 ? 2 : 4)
        #expect((before - afterFirst) - (afterFirst - afterSecond) >= weightBytes)
    }

    @Test func theDriverCountsTheGPUs() throws {
        let expected = ProcessInfo.processInfo.environment["STAND_IN_GPUS"].flatMap { Int($0) } ?? 1
        #expect(try CUDADriver.deviceCount() == expected)
    }
}

struct RuntimeVersionTests {
    @Test(arguments: ["1.22.0", "1.23.2", "1.25.9", "1.3.0"])
    func oldVersionsAreRejectedForCUDA(_ version: String) {
        #expect(!ONNXRuntime.isRecentEnoughForCUDA(version))
    }

    @Test(arguments: ["1.26.0", "1.32.0", "1.100.1", "2.0.0"])
    func recentVersionsAreAccepted(_ version: String) {
        #expect(ONNXRuntime.isRecentEnoughForCUDA(version))
    }
}
