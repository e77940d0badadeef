import CONNXRuntime
import Foundation
import Tensor

/// A recorded network on a device, with its weights there.
final class Session: PreparedGraph, @unchecked Sendable {
    private let session: OpaquePointer
    private let device: String
    private let (inputs, outputs): ([Graph.End], [Graph.End])
    /// Weights that the session reads where they are.
    private let held: [Tensor]
    /// nil for a graph that runs as it was recorded.
    private let rewritten: RewrittenGraph?
    /// nil for a graph without our own kernels.
    private let kernels: KernelOperator?
    /// The pool that gives its memory back after every run; nil to keep it.
    private let shrunkPool: String?
    /// nil on the CPU.
    private let gpuMemory: GPUMemory?
    /// Networks in Float32, such as those of metrics, share their working memory. A generator in Float16 keeps its own, which
    /// is then freed with it.
    private let sharedPool: SharedPoolUse?
    /// On a GPU, the runs of a session take turns, and so do those of all large sessions. Several videos in flight then need
    /// little more working memory than one, while different networks still run at the same time.
    private let turn: NSLock?
    private static let turnOfLargeSessions = NSLock()

    /// A session with tensors of 1 GiB, such as the correlations of large frames, gives its memory back after every run.
    /// Allocating takes little time beside its computing.
    private static let largeTensor = 1 << 28

    /// - Parameter isHalf: whether the device computes in Float16. Inputs and outputs are Float32 either way.
    /// - Throws: `AcceleratorError.refused` with ONNX Runtime's reason.
    init(_ graph: Graph, on accelerator: Accelerator, isHalf: Bool) throws {
        let device = accelerator.name
        func attempt(_ message: UnsafeMutablePointer<CChar>?, _ part: String = "") throws {
            try check(message) { .refused(device: device, reason: part + $0) }
        }
        (self.device, inputs, outputs) = (device, graph.inputs, graph.outputs)
        let isLarge = !isHalf && graph.largestTensor >= Self.largeTensor
        if case .cuda(let index) = accelerator.target {
            shrunkPool = isLarge ? "gpu:\(index)" : nil
            sharedPool = isLarge || isHalf ? nil : try SharedPoolUse(gpu: index)
            gpuMemory = GPUMemory(gpu: index)
            turn = isLarge ? Self.turnOfLargeSessions : NSLock()
        } else {
            shrunkPool = nil
            sharedPool = nil
            gpuMemory = nil
            turn = nil
        }
        let isProcessor = accelerator.target == .processor
        var nodes = graph.nodes
        if let compiler = accelerator.kernelCompiler {
            let fused = FusedGraph(graph, isHalf: isHalf)
            nodes = fused.nodes
            do {
                kernels = try KernelOperator(fused.launches, compiler: compiler)
            } catch {
                throw AcceleratorError.refused(device: device, reason: "\(error)")
            }
        } else {
            kernels = nil
        }
        rewritten = try gpuMemory.map { try RewrittenGraph(nodes, of: graph, gpu: $0.gpu, isHalf: isHalf) }
        nodes = rewritten?.nodes ?? nodes
        let read = Set(nodes.flatMap(\.inputs))
        let constants = (graph.constants + (rewritten?.constants ?? [])).filter { read.contains($0.name) }
        let shared = rewritten?.sharedConstants ?? []
        let memory = CMemory()
        defer { withExtendedLifetime(memory) {} }
        var sharedTensors = shared.map { memory.tensor($0, isHalf: isHalf) }
        var target: OpaquePointer?
        try attempt(ox_graph_create(try ONNXRuntime.shared().library, &target))
        do {
            held = try constants.compactMap { name, value in
                let numbers = ConstantNumbers(value, isHalf: isHalf)
                try attempt(numbers.add(to: target!, as: name), "\(name): ")
                return numbers.tensor
            }
            // The graph needs their shapes. Nothing reads their numbers there, because the session's settings replace them.
            for index in shared.indices {
                try attempt(ox_graph_constant(target, shared[index].name, &sharedTensors[index], 0))
            }
            for node in isHalf ? Self.casting(nodes, of: graph) : nodes {
                try attempt(Self.add(node, to: target!), "\(node.output): ")
            }
            try attempt(
                ox_graph_ends(
                    target, memory.names(graph.inputs), memory.tensors(graph.inputs), graph.inputs.count,
                    memory.names(graph.outputs),
                    memory.tensors(graph.outputs), graph.outputs.count))
        } catch {
            ox_graph_destroy(target)
            throw error
        }
        let options = accelerator.options(usesTensorCores: isHalf || graph.allowsTF32, isLarge: isLarge)
        var settings = ox_settings(
            threads: Int32(Compute.current.threads), optimization: isProcessor ? 2 : 99,
            provider: isProcessor ? nil : memory.text("CUDA"), gpu: Int32(gpuMemory?.gpu ?? 0),
            shares_pool: sharedPool != nil,
            option_names: memory.texts(options.map(\.name)),
            option_values: memory.texts(options.map(\.value)), option_count: options.count,
            shared_names: memory.texts(shared.map(\.name)),
            shared: memory.copy(sharedTensors), shared_count: shared.count,
            kernels: kernels?.binding(isHalf: isHalf) ?? ox_kernels())
        var session: OpaquePointer?
        try attempt(ox_session_create(target, &settings, &session))
        self.session = session!
    }

    deinit { ox_session_destroy(session) }

    func callAsFunction(_ inputs: [Tensor]) throws -> [Tensor] {
        precondition(inputs.map(\.shape) == self.inputs.map(\.shape), "\(inputs.map(\.shape)) for this graph")
        let results = try outputs.map { output in
            guard output.staysOnDevice, let gpuMemory else { return Tensor(output.shape) }
            return try gpuMemory.tensor(output.shape)
        }
        turn?.lock()
        defer { turn?.unlock() }
        let memory = CMemory()
        try withExtendedLifetime((inputs, memory)) {
            try check(
                ox_session_run(
                    session, memory.names(self.inputs), memory.tensors(self.inputs, over: inputs),
                    inputs.count, memory.names(outputs),
                    memory.tensors(outputs, over: results),
                    outputs.count, shrunkPool.map(memory.text))
            ) { .refused(device: device, reason: $0) }
        }
        return results
    }

    /// The nodes of a graph that computes in Float16 between inputs and outputs of Float32.
    private static func casting(_ nodes: [Graph.Node], of graph: Graph) -> [Graph.Node] {
        let (single, half) = (1, 10)
        func cast(_ input: String, to type: Int, _ output: String) -> Graph.Node {
            Graph.Node(
                operation: "Cast", inputs: [input], output: output,
                attributes: [("to", .integer(type))])
        }
        let (inputs, outputs) = (Set(graph.inputs.map(\.name)), Set(graph.outputs.map(\.name)))
        return graph.inputs.map { cast($0.name, to: half, $0.name + ".half") }
            + nodes.map { node in
                let sources = node.inputs.map { inputs.contains($0) ? $0 + ".half" : $0 }
                if outputs.contains(node.output) { return cast(sources[0], to: single, node.output) }
                return Graph.Node(
                    operation: node.operation, domain: node.domain, inputs: sources, output: node.output,
                    attributes: node.attributes)
            }
    }

    private static func add(_ node: Graph.Node, to graph: OpaquePointer) -> UnsafeMutablePointer<CChar>? {
        let memory = CMemory()
        let attributes = node.attributes.map { memory.attribute($0.name, $0.value) }
        return withExtendedLifetime(memory) {
            ox_graph_node(
                graph, node.domain, node.operation, memory.texts(node.inputs), node.inputs.count,
                memory.texts(node.outputs), node.outputs.count, attributes, attributes.count)
        }
    }
}

/// The numbers of a constant in the type that a device reads.
private struct ConstantNumbers {
    let type: ox_type
    let shape: [Int64]
    let data: UnsafeMutableRawPointer
    let bytes: Int
    /// The tensor whose memory this is; nil for a copy, which the graph frees.
    let tensor: Tensor?

    init(_ constant: Graph.Constant, isHalf: Bool) {
        switch constant {
        case .integers(let list):
            (type, shape, bytes, tensor) = (OX_INT64, [Int64(list.count)], 8 * list.count, nil)
            data = malloc(max(1, bytes))!
            list.map(Int64.init).withUnsafeBytes { [data] in
                UnsafeMutableRawBufferPointer(start: data, count: $0.count).copyMemory(from: $0)
            }
        case .reals(let values) where isHalf:
            (type, shape, bytes, tensor) = (
                OX_FLOAT16, values.shape.map(Int64.init), 2 * values.count, values
            )
            data = values.halfPrecisionAddress
        case .reals(let values), .singles(let values):
            (type, shape, bytes, tensor) = (OX_FLOAT, values.shape.map(Int64.init), 4 * values.count, values)
            data = UnsafeMutableRawPointer(values.pointer)
        }
    }

    /// Adds them to a graph. The result is ONNX Runtime's message, if any.
    func add(to graph: OpaquePointer, as name: String) -> UnsafeMutablePointer<CChar>? {
        shape.withUnsafeBufferPointer { shape in
            var value = ox_tensor(
                type: type, shape: shape.baseAddress, rank: shape.count, data: data, bytes: bytes,
                is_on_gpu: false)
            return ox_graph_constant(graph, name, &value, tensor == nil ? 1 : 0)
        }
    }
}
