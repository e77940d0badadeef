import Accelerator
import Foundation
import KernelCases
import Tensor
import Testing

/// ONNX Runtime on the processor: the graphs that GPUs run.
enum GraphDevice {
    static let isAvailable =
        ProcessInfo.processInfo.environment[ONNXRuntime.variable]?.isEmpty == false
    static let reason: Comment =
        "needs ONNX Runtime; set I2VBENCH_ONNXRUNTIME to what scripts/onnxruntime.sh prints"

    /// Runs `body` as graphs.
    static func use<Result>(_ precision: Precision = .float32, _ body: () throws -> Result) throws -> Result {
        let compute = Compute(threads: 2, precision: precision, device: try Device(named: "onnx-cpu"))
        return try Compute.$current.withValue(compute.checked(), operation: body)
    }
}

/// What some versions or providers of ONNX Runtime get wrong, although the one that tests use does not show it.
@Suite struct PortableGraphTests {
    private static let cases = KernelTable.all.filter { !$0.isLarge }

    @Test(arguments: cases) func constantsAreFiniteAndSoftmaxTakesTheLastAxis(_ item: KernelCase) throws {
        let work = item.prepare()
        guard let graph = try work.recorded(0..<work.batch, isFused: true)?.graph else { return }
        for case (let name, .reals(let tensor)) in graph.constants {
            #expect(tensor.values.allSatisfy { $0.isFinite }, "\(name) of \(item.description)")
        }
        for node in graph.nodes where node.operation.hasSuffix("Softmax") {
            let axis = node.attributes.first { $0.name == "axis" }?.value ?? .integer(-1)
            #expect(axis == .integer(-1), "\(item.description)")
        }
    }
}

/// Every operation in a graph against its definition in double precision.
@Suite(.enabled(if: GraphDevice.isAvailable, GraphDevice.reason)) struct GraphOperationTests {
    @Test(arguments: KernelTable.all.filter { !$0.isLarge && !$0.hasLargeMean })
    func smallCasesMatchTheirDefinition(_ item: KernelCase) throws {
        try GraphDevice.use {
            let (work, runner) = (item.prepare(), try #require(Compute.current.device.runner))
            guard let recorded = try work.recorded(0..<work.batch, isFused: false) else {
                try Test.cancel("this operation always stays on the processor")
            }
            let result = try runner.prepare(recorded.graph, precision: .float32)(recorded.inputs)[0]
            #expect(result.shape == work.run(0..<work.batch).shape, "\(item.description)")
            let error = work.error(of: result, samples: 400)
            #expect(error <= item.toleranceInGraphs, "\(item.description): relative error \(error)")
        }
    }

    /// On an H200, ONNX Runtime's results for such heads were wrong by 126 %.
    @Test(arguments: [(136, 192), (160, 192), (200, 256), (128, 128), (168, 168)])
    func headsThatFlashAttentionMixesUpAreWidened(size: Int, widened: Int) throws {
        let tokens = Tensor.noise([2, 70, 3 * 2 * size], key: 1, scale: 1)
        let graph = try Graph(inputs: [tokens.shape], isFused: true) { [selfAttention($0[0], heads: 2)] }
        let node = try #require(graph.nodes.first { $0.operation == "MultiHeadAttention" })
        #expect(graph.shapes[node.output] == [2, 70, 2 * widened])
        let runner = try #require(try Device(named: "onnx-cpu").runner)
        let result = try runner.prepare(graph, precision: .float32)([tokens])[0]
        #expect(result.relativeError(to: selfAttention(tokens, heads: 2)) < 3e-6)
    }

    /// Constants below 128 bytes are held by the library, and larger ones stay where they are.
    @Test(arguments: [1, 31, 32, 33, 5000], [Precision.float32, .float16])
    func constantsOfEverySize(_ count: Int, _ precision: Precision) throws {
        let constant = Tensor([count], (0..<count).map { Float($0 % 7) - 3 })
        let graph = DeviceGraph(followsPrecision: true)
        let result = try GraphDevice.use(precision) {
            try graph(Tensor([count], filledWith: 0.5)) { $0 + constant }
        }
        #expect(result.values == constant.values.map { $0 + 0.5 })
    }

    @Test func correlationsInBandsOfRowsEqualThoseOfTheCPU() throws {
        var random = TorchNormalSource(seed: 1)
        let inputs = [8, 8, 2].map { Tensor([2, 9, 8, $0], random.normals(2 * 9 * 8 * $0)) }
        func lookup(_ inputs: [Tensor]) -> [Tensor] {
            // Four rows to a band, and one in the last.
            let pyramid = CorrelationPyramid(
                queries: inputs[0], targets: inputs[1], levels: 2, scale: 0.5, largestBand: 5000)
            return [pyramid.lookup(inputs[2], radius: 2)]
        }
        let found = try GraphDevice.use { try DeviceGraph()(inputs, lookup) }[0]
        let expected = lookup(inputs)[0]
        #expect(found.shape == expected.shape)
        #expect(zip(found.values, expected.values).allSatisfy { abs($0 - $1) < 1e-4 })
    }

    @Test func aNewShapeOrVariantIsRecordedAnew() throws {
        nonisolated(unsafe) var recordings = 0
        let graph = DeviceGraph(capacity: 2)
        func multiplied(_ count: Int, by factor: Float) throws -> [Float] {
            try graph([Tensor([count], filledWith: 1)], variant: factor) {
                recordings += 1
                return [$0[0] * factor]
            }[0].values
        }
        let calls: [(count: Int, factor: Float, recordings: Int)] = [
            (2, 2, 1), (3, 2, 2), (2, 2, 2), (2, 3, 3),
            // The least recently used one made room.
            (3, 2, 4),
        ]
        for call in calls {
            let values = try GraphDevice.use { try multiplied(call.count, by: call.factor) }
            #expect(values == Array(repeating: call.factor, count: call.count))
            #expect(recordings == call.recordings)
        }
        let values = try multiplied(1, by: 4)
        #expect(values == [4] && recordings == 5, "on the processor, the body runs at once")
    }

    /// The processor's provider lacks the fused operations of GPUs.
    @Test func whatTheDeviceRefusesIsNamed() throws {
        let norm = GroupNorm(
            groups: 4, epsilon: 1e-5, weight: Tensor([32], filledWith: 1), bias: Tensor([32], filledWith: 0))
        let graph = try Graph(inputs: [[1, 5, 32]], isFused: true) { [norm($0[0], activation: .silu)] }
        let runner = try #require(try Device(named: "onnx-cpu").runner)
        #expect {
            _ = try runner.prepare(graph, precision: .float32)
        } throws: {
            $0 is AcceleratorError && "\($0)".hasPrefix("onnx-cpu: ") && "\($0)".contains("GroupNorm")
        }
    }

    @Test func aLostDeviceEndsARunAndALargeVideoDoesNot() {
        func endsRun(_ reason: String) -> Bool {
            AcceleratorError.refused(device: "cuda:0", reason: reason).endsRun
        }
        #expect(endsRun("CUDA failure 700: an illegal memory access was encountered"))
        #expect(endsRun("CUDNN_STATUS_EXECUTION_FAILED"))
        #expect(!endsRun("CUDA failure 2: out of memory"))
        #expect(!endsRun("Failed to allocate memory for requested buffer of size 4294967296"))
        #expect(!endsRun("CUBLAS failure 3: the resource allocation failed"))
        #expect(!endsRun("CUDNN failure 2: CUDNN_STATUS_ALLOC_FAILED"))
        #expect(AcceleratorError.noDriver.endsRun)
    }
}

struct LargeTensorTests {
    @Test func aTensorBeyond32BitsIsRefused() throws {
        #expect(try Graph(inputs: [[1 << 15, 1 << 15]]) { [$0[0] * 2] }.largestTensor == 1 << 30)
        #expect(throws: (any Error).self) {
            try Graph(inputs: [[1 << 15, 1 << 15]]) { [Tensor.joined([$0[0], $0[0]])] }
        }
    }

    @Test func correlationsOf1440pStayWithin32Bits() throws {
        let graph = try Graph(inputs: [[1, 180, 320, 256], [1, 180, 320, 2]]) {
            [CorrelationPyramid(queries: $0[0], targets: $0[0], levels: 4, scale: 1).lookup($0[1], radius: 4)]
        }
        #expect(graph.largestTensor <= 1 << 30)
    }
}
