import Foundation
import Synchronization

/// Where networks run: on the processor with this package's kernels, or elsewhere as graphs.
public struct Device: Sendable, Hashable {
    /// Name on the command line: `cpu`, `cuda:0`.
    package let name: String
    /// Runs graphs on the device; nil for the processor.
    package let runner: (any GraphRunner)?
    /// Compares its results with those of the CPU; nil for no comparison.
    package var checker: (any DeviceChecking)?

    package static let cpu = Device(name: "cpu", runner: nil)

    package init(name: String, runner: (any GraphRunner)?) { (self.name, self.runner) = (name, runner) }

    public static func == (left: Device, right: Device) -> Bool { left.name == right.name }

    public func hash(into hasher: inout Hasher) { hasher.combine(name) }

    /// The precision of generators unless another one is chosen; but see `Compute.defaultsToInt16`.
    package var generatorPrecision: Precision { self == .cpu ? .float32 : .float16 }
}

/// Prepares recorded networks for a device.
package protocol GraphRunner: Sendable {
    /// Whether graphs may use fused operations that only GPUs have.
    var isFused: Bool { get }

    /// Opens the device, unless it is open.
    /// - Throws: an error that says what is missing and how to get it.
    func open() throws

    /// The device with its driver and libraries; nil before it is opened.
    var details: String? { get }

    /// Free device memory in bytes; nil if the device computes in main memory.
    var freeMemory: Int? { get }

    /// - Parameter precision: precision on the device. Inputs and outputs are always Float32.
    /// - Throws: an error that names what the device refused.
    func prepare(_ graph: Graph, precision: Precision) throws -> any PreparedGraph
}

/// A network that is ready to run on a device.
package protocol PreparedGraph: Sendable {
    /// The outputs for inputs of the recorded shapes.
    func callAsFunction(_ inputs: [Tensor]) throws -> [Tensor]
}

/// An error of a device that may have run out of memory.
package protocol DeviceFailure: Error {
    var isOutOfMemory: Bool { get }
}

extension Error {
    package var isOutOfDeviceMemory: Bool { (self as? any DeviceFailure)?.isOutOfMemory == true }
}

/// Runs a network's forward pass on the device of `Compute.current`.
///
/// On the processor it calls the body. For another device it records the body as a graph in the first call, which takes
/// seconds for large networks, and keeps the last few graphs: one for each device, precision, variant and input shape.
/// If the device runs out of memory, all graphs are released and the pass is tried once more, with no other beside it.
package final class DeviceGraph: Sendable {
    private struct Key: Hashable {
        var device: Device
        var precision: Precision
        var usesTF32: Bool
        var shapes: [[Int]]
        var byteInputs: [Int]
        var variant: Int
    }

    private struct Recording {
        let key: Key
        let graph: any PreparedGraph
        let computations: Set<String>
    }

    private let capacity: Int
    private let followsPrecision: Bool
    private let network = LoadedNetwork.current
    /// Tells it from the other graphs of that network.
    private let part = LoadedNetwork.nameNextGraph()
    /// The latest one last.
    private let prepared = Mutex<[Recording]>([])

    /// Whether the layers have run in int16, so that they have no Float32 weights any more.
    private let isRounded = Atomic(false)

    private struct Holder {
        weak var owner: DeviceGraph?
    }

    /// Those that may hold device memory, which all networks of a process share.
    private static let holders = Mutex<[Holder]>([])
    private static let access = SharedAccess()
    private static let crowdedDevices = Mutex<Set<Device>>([])

    /// Videos that are scored on a device at once. With more than a network keeps graphs, videos of different sizes would
    /// replace each other's graphs in every call.
    package static let videosInFlight = 4

    /// The capacity for small networks that take frames of any size. Generated videos are scored as they come, not by size.
    package static let frameSizes = 16

    /// Images in one call of an image network. Many videos have 8n + 1 frames, so larger batches would mostly add padding.
    package static let imageBatch = 8

    /// Whether the networks of metrics have not fitted on the current device together.
    package static var isShortOfMemory: Bool {
        crowdedDevices.withLock { $0.contains(Compute.current.device) }
    }

    /// - Parameters:
    ///   - capacity: number of graphs to keep. Each has its own copy of the weights on the device.
    ///   - followsPrecision: whether the device computes in the precision of `Compute.current`, as generators do. Networks
    ///     of metrics compute in Float32 or TF32, because their scores are compared with published ones.
    package init(capacity: Int = 4, followsPrecision: Bool = false) {
        (self.capacity, self.followsPrecision) = (capacity, followsPrecision)
    }

    /// Whether forward passes of the current task run on another device than the processor.
    package static var isActive: Bool { Compute.current.device.runner != nil && !isRecording }

    /// Whether the current task records a graph.
    package static var isRecording: Bool { Graph.isRecording }

    /// - Parameters:
    ///   - variant: everything besides the inputs' shapes that decides the operations of the body.
    ///   - body: the forward pass. It reads no elements of the inputs or of tensors computed from them.
    package func callAsFunction(
        _ inputs: [Tensor], variant: some Hashable = 0, _ body: ([Tensor]) throws -> [Tensor]
    ) throws -> [Tensor] {
        try self(inputs, variant: variant, comparison: CPUComparison(), body)
    }

    package func callAsFunction(
        _ inputs: [Tensor], variant: some Hashable = 0, comparison: CPUComparison,
        _ body: ([Tensor]) throws -> [Tensor]
    ) throws -> [Tensor] {
        let compute = Compute.current
        guard Self.isActive, let runner = compute.device.runner else {
            guard followsPrecision, compute.precision == .int16, !Self.isRecording else {
                return try body(inputs.map(\.widened))
            }
            return try forwardInInt16(inputs.map(\.widened), comparison, body)
        }
        let inputs = runner is any ByteGraphRunner ? inputs : inputs.map(\.widened)
        let key = Key(
            device: compute.device, precision: followsPrecision ? compute.precision : .float32,
            usesTF32: compute.usesTF32, shapes: inputs.map(\.shape),
            byteInputs: inputs.indices.filter { inputs[$0].holdsBytes }, variant: variant.hashValue)
        let (outputs, computations) = try forward(inputs, key, runner, body)
        try compute.device.checker?.check(compared(key, variant: variant, computations: computations)) {
            guard let probe = comparison.probe?(inputs) else {
                return try comparison.result(of: outputs, for: inputs, body)
            }
            return try comparison.result(of: forward(probe, key, runner, body).outputs, for: probe, body)
        }
        return outputs
    }

    /// A pass of a generator's network, whose layers then keep only their int16 weights. So the check comes first, and one
    /// check covers all variants.
    private func forwardInInt16(
        _ inputs: [Tensor], _ comparison: CPUComparison, _ body: ([Tensor]) throws -> [Tensor]
    ) throws -> [Tensor] {
        var compute = Compute.current
        compute.releasesFloatWeights = true
        let graph = ComparedGraph(
            network: network ?? Self.unnamed, part: "\(part) \(compute.allowsWinograd)",
            arithmetic: compute.precision.rawValue)
        return try Compute.$current.withValue(compute) {
            try compute.device.checker?.check(graph) {
                guard !isRounded.exchange(true, ordering: .relaxed) else {
                    return CPUComparison.Result(isConclusive: false)
                }
                return try comparison.resultOfInt16(for: comparison.probe?(inputs) ?? inputs, body)
            }
            isRounded.store(true, ordering: .relaxed)
            return try body(inputs)
        }
    }

    private static let unnamed = LoadedNetwork(name: "a network", weights: nil)

    private func compared(_ key: Key, variant: some Hashable, computations: Set<String>) -> ComparedGraph {
        ComparedGraph(
            network: network ?? Self.unnamed, part: "\(part) \(variant)",
            arithmetic: key.usesTF32 ? "tf32" : key.precision.rawValue, computations: computations)
    }

    private func forward(
        _ inputs: [Tensor], _ key: Key, _ runner: any GraphRunner, _ body: ([Tensor]) throws -> [Tensor]
    ) throws -> (outputs: [Tensor], computations: Set<String>) {
        func run() throws -> (outputs: [Tensor], computations: Set<String>) {
            let recording = try recording(for: key, runner, body)
            return (try recording.graph(inputs), recording.computations)
        }
        do {
            return try Self.access.shared(run)
        } catch  where error.isOutOfDeviceMemory {
            if !followsPrecision { Self.crowdedDevices.withLock { _ = $0.insert(key.device) } }
            return try Self.access.exclusive {
                Self.releaseAll()
                do {
                    return try run()
                } catch {
                    // The graph would keep the memory that it has taken so far.
                    Self.releaseAll()
                    throw error
                }
            }
        }
    }

    /// Runs a body whose inputs and outputs have independent entries along the first axis, such as frames.
    ///
    /// A device gets exactly `batch` entries in each call, so one graph serves any number of them.
    package func callAsFunction(
        _ inputs: [Tensor], batch: Int, variant: some Hashable = 0, _ body: ([Tensor]) throws -> [Tensor]
    ) throws -> [Tensor] {
        let count = inputs[0].shape[0]
        guard Self.isActive, count > 0, count != batch else {
            let comparison = count > 0 ? CPUComparison(lastOf: count) : CPUComparison()
            return try self(inputs, variant: variant, comparison: comparison, body)
        }
        let calls = try stride(from: 0, to: count, by: batch).map { start in
            let entries = start..<min(start + batch, count)
            let outputs = try self(
                inputs.map { $0[entries].padded(toEntries: batch) }, variant: variant,
                comparison: CPUComparison(lastOf: entries.count), body)
            return outputs.map { $0[0..<entries.count] }
        }
        return calls[0].indices.map { output in .stacked(calls.map { $0[output] }) }
    }

    /// The same for a body with one input and one output.
    package func callAsFunction(_ x: Tensor, batch: Int, _ body: (Tensor) throws -> Tensor) throws -> Tensor {
        try self([x], batch: batch) { [try body($0[0])] }[0]
    }

    private static func releaseAll() {
        for owner in holders.withLock({ $0.compactMap(\.owner) }) { owner.prepared.withLock { $0 = [] } }
    }

    private func recording(for key: Key, _ runner: any GraphRunner, _ body: ([Tensor]) throws -> [Tensor])
        throws -> Recording
    {
        Self.holders.withLock { holders in
            holders.removeAll { $0.owner == nil || $0.owner === self }
            holders.append(Holder(owner: self))
        }
        return try prepared.withLock { prepared in
            if let place = prepared.firstIndex(where: { $0.key == key }) {
                prepared.append(prepared.remove(at: place))
            } else {
                // The oldest goes first, so that the device never holds more copies of the weights.
                if prepared.count == capacity { prepared.removeFirst() }
                let graph = try Graph(
                    inputs: key.shapes, byteInputs: key.byteInputs, isFused: runner.isFused, body)
                graph.allowsTF32 = key.usesTF32
                let ready = try runner.prepare(graph, precision: key.precision)
                prepared.append(Recording(key: key, graph: ready, computations: graph.computations))
            }
            return prepared[prepared.count - 1]
        }
    }

    /// Runs a body with one input and one output.
    package func callAsFunction(_ x: Tensor, _ body: (Tensor) throws -> Tensor) throws -> Tensor {
        try self([x]) { [try body($0[0])] }[0]
    }
}

/// A readers-writer lock. A waiting writer holds back new readers.
private final class SharedAccess: Sendable {
    private let entrance = NSLock()
    private let readers = DispatchGroup()

    func shared<Value>(_ body: () throws -> Value) rethrows -> Value {
        entrance.withLock { readers.enter() }
        defer { readers.leave() }
        return try body()
    }

    func exclusive<Value>(_ body: () throws -> Value) rethrows -> Value {
        try entrance.withLock {
            readers.wait()
            return try body()
        }
    }
}
