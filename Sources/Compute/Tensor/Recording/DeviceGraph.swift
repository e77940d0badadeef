import Synchronization

/// Where networks run: on the processor with this package's kernels, or elsewhere as graphs.
public struct Device: Sendable, Hashable {
    /// Name on the command line: `cpu`, `cuda:0`.
    public let name: String
    /// Runs graphs on the device; nil for the processor.
    public let runner: (any GraphRunner)?

    public static let cpu = Device(name: "cpu", runner: nil)

    public init(name: String, runner: (any GraphRunner)?) { (self.name, self.runner) = (name, runner) }

    public static func == (left: Device, right: Device) -> Bool { left.name == right.name }

    public func hash(into hasher: inout Hasher) { hasher.combine(name) }

    /// The precision of generators unless another one is chosen.
    public var generatorPrecision: Precision { self == .cpu ? .float32 : .float16 }
}

/// Prepares recorded networks for a device.
public protocol GraphRunner: Sendable {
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
public protocol PreparedGraph: Sendable {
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
/// If the device runs out of memory, all graphs are released and the pass is tried once more.
public final class DeviceGraph: Sendable {
    private struct Key: Hashable {
        var device: Device
        var precision: Precision
        var shapes: [[Int]]
        var variant: Int
    }

    private let capacity: Int
    private let followsPrecision: Bool
    /// The latest one last.
    private let prepared = Mutex<[(key: Key, graph: any PreparedGraph)]>([])

    private struct Holder {
        weak var owner: DeviceGraph?
    }

    /// Those that may hold device memory, which all networks of a process share.
    private static let holders = Mutex<[Holder]>([])

    /// - Parameters:
    ///   - capacity: number of graphs to keep. Each has its own copy of the weights on the device.
    ///   - followsPrecision: whether the device computes in the precision of `Compute.current`, as generators do. Networks
    ///     of metrics always compute in Float32, because their scores are compared with published ones.
    public init(capacity: Int = 4, followsPrecision: Bool = false) {
        (self.capacity, self.followsPrecision) = (capacity, followsPrecision)
    }

    /// Whether forward passes of the current task run on another device than the processor.
    public static var isActive: Bool { Compute.current.device.runner != nil && !isRecording }

    /// Whether the current task records a graph.
    public static var isRecording: Bool { Graph.isRecording }

    /// - Parameters:
    ///   - variant: everything besides the inputs' shapes that decides the operations of the body.
    ///   - body: the forward pass. It reads no elements of the inputs or of tensors computed from them.
    public func callAsFunction(
        _ inputs: [Tensor], variant: some Hashable = 0, _ body: ([Tensor]) throws -> [Tensor]
    ) throws -> [Tensor] {
        let compute = Compute.current
        guard Self.isActive, let runner = compute.device.runner else { return try body(inputs) }
        let precision = followsPrecision ? compute.precision : .float32
        let key = Key(
            device: compute.device, precision: precision, shapes: inputs.map(\.shape),
            variant: variant.hashValue)
        func run() throws -> [Tensor] {
            let graph = try preparedGraph(for: key, runner, body)
            return try graph(inputs)
        }
        do {
            return try run()
        } catch  where error.isOutOfDeviceMemory {
            prepared.withLock { prepared in prepared.removeAll { $0.key == key } }
            guard Self.releaseAll() > 0 else { throw error }
            return try run()
        }
    }

    /// Returns how many graphs there were.
    private static func releaseAll() -> Int {
        let owners = holders.withLock { $0.compactMap(\.owner) }
        return owners.reduce(0) { count, owner in
            let released = owner.prepared.withLockIfAvailable { prepared in
                defer { prepared = [] }
                return prepared.count
            }
            return count + (released ?? 0)
        }
    }

    private func preparedGraph(for key: Key, _ runner: any GraphRunner, _ body: ([Tensor]) throws -> [Tensor])
        throws
        -> any PreparedGraph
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
                let graph = try Graph(inputs: key.shapes, isFused: runner.isFused, body)
                prepared.append((key, try runner.prepare(graph, precision: key.precision)))
            }
            return prepared[prepared.count - 1].graph
        }
    }

    /// Runs a body with one input and one output.
    public func callAsFunction(_ x: Tensor, _ body: (Tensor) throws -> Tensor) throws -> Tensor {
        try self([x]) { [try body($0[0])] }[0]
    }
}
