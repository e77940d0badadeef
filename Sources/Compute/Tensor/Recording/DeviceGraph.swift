import Synchronization

/// Runs a network's forward pass on the device of `Compute.current`.
///
/// A network passes its layers as a closure, the body: `try graph(x) { layers($0) }`. On the CPU, the body is simply called.
/// For a GPU, the first call records the body's operations as a graph, and later calls run that graph. A `GraphCache` keeps one
/// for each device, precision, variant and input shape.
///
/// If the device has a `checker`, results from a GPU or in int16 are also compared with those of the CPU in Float32.
package final class DeviceGraph: Sendable {
    private let cache: GraphCache
    private let followsPrecision: Bool
    private let network = LoadedNetwork.current
    /// A name that distinguishes this graph from the other graphs of the same network.
    private let part = LoadedNetwork.nameNextGraph()

    /// Whether the layers have run in int16, so that they have no Float32 weights any more.
    private let hasRunInInt16 = Atomic(false)

    /// The devices on which a metric's network has run out of memory.
    private static let devicesShortOfMemory = Mutex<Set<Device>>([])

    /// The working memory that one call of a batch may take on each device that was used. See `DeviceBatch`.
    private let budgets = Mutex<[Device: Int]>([:])

    /// The most videos that are scored on a device in parallel. The default capacity has room for both sizes of calls of each,
    /// because videos of different sizes would otherwise replace each other's graphs in every call.
    package static let videosInFlight = 16

    /// Whether the networks of metrics have not fitted on the current device together.
    package static var isShortOfMemory: Bool {
        devicesShortOfMemory.withLock { $0.contains(Compute.current.device) }
    }

    /// - Parameters:
    ///   - capacity: number of graphs to keep.
    ///   - spare: number of further graphs to keep while most of the device's memory is free.
    ///   - followsPrecision: whether the device computes in the precision of `Compute.current`, as generators do. Networks
    ///     of metrics compute in Float32 or TF32, because their scores are compared with published ones.
    package init(capacity: Int = 2 * videosInFlight, spare: Int = 0, followsPrecision: Bool = false) {
        cache = GraphCache(capacity: capacity, spare: spare)
        self.followsPrecision = followsPrecision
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
            let runsInInt16 = followsPrecision && compute.precision == .int16 && !Self.isRecording
            guard runsInInt16 else {
                return try body(inputs.map(\.widened))
            }
            return try forwardInInt16(inputs.map(\.widened), comparison, body)
        }
        let inputs = runner is any ByteGraphRunner ? inputs : inputs.map(\.widened)
        let key = GraphCache.Key(
            device: compute.device, precision: followsPrecision ? compute.precision : .float32,
            usesTF32: compute.usesTF32, shapes: inputs.map(\.shape),
            byteInputs: inputs.indices.filter { inputs[$0].holdsBytes }, variant: variant.hashValue)
        let (outputs, computations) = try forward(inputs, key, runner, body)
        try compute.device.checker?.check(compared(key, variant: variant, computations: computations)) {
            // The check uses this call's inputs, unless the network supplies a probe, which is other inputs for that purpose.
            guard let probe = comparison.probe?(inputs) else {
                return try comparison.result(of: outputs, for: inputs, body)
            }
            return try comparison.result(of: forward(probe, key, runner, body).outputs, for: probe, body)
        }
        return outputs
    }

    /// Runs a generator's network on the CPU in int16.
    ///
    /// The layers release their Float32 weights during their first such pass. The comparison with Float32 is therefore possible
    /// only once, before that pass, and counts for all variants of the body.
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
                guard !hasRunInInt16.exchange(true, ordering: .relaxed) else {
                    return CPUComparison.Result(isConclusive: false)
                }
                return try comparison.resultOfInt16(for: comparison.probe?(inputs) ?? inputs, body)
            }
            hasRunInInt16.store(true, ordering: .relaxed)
            return try body(inputs)
        }
    }

    private static let unnamed = LoadedNetwork(name: "a network", weights: nil)

    private func compared(_ key: GraphCache.Key, variant: some Hashable, computations: Set<String>)
        -> ComparedGraph
    {
        ComparedGraph(
            network: network ?? Self.unnamed, part: "\(part) \(variant)",
            arithmetic: key.usesTF32 ? "tf32" : key.precision.rawValue, computations: computations)
    }

    private func forward(
        _ inputs: [Tensor], _ key: GraphCache.Key, _ runner: any GraphRunner,
        _ body: ([Tensor]) throws -> [Tensor]
    ) throws -> GraphCache.Pass {
        try cache.run(inputs, key, runner, body) {
            if !followsPrecision { Self.devicesShortOfMemory.withLock { _ = $0.insert(key.device) } }
        }
    }

    /// Runs a body with one input and one output.
    package func callAsFunction(_ x: Tensor, _ body: (Tensor) throws -> Tensor) throws -> Tensor {
        try self([x]) { [try body($0[0])] }[0]
    }
}

// MARK: - Batches

extension DeviceGraph {
    /// The entries of a full call on the current device. A caller that gets its entries one by one gathers this many.
    package func size(of batch: DeviceBatch) -> Int { batch.size(within: budget) }

    private var budget: Int {
        let device = Compute.current.device
        return budgets.withLock { budgets in
            let budget = budgets[device] ?? DeviceBatch.budget(on: device)
            budgets[device] = budget
            return budget
        }
    }

    /// Divides `count` entries into calls of this graph. On the CPU, one call takes all of them.
    ///
    /// If the device runs out of memory, the call is repeated with half as many entries, and later calls stay that small.
    ///
    /// - Parameter call: runs the graph on some entries, after padding them to `size`.
    package func forEachCall(
        of count: Int, batch: DeviceBatch, _ call: (_ entries: Range<Int>, _ size: Int) throws -> Void
    ) throws {
        guard Self.isActive, count > 0 else { return try call(0..<count, count) }
        var start = 0
        while start < count {
            let size = batch.sizeOfCall(remaining: count - start, within: budget)
            let entries = start..<min(start + size, count)
            do {
                try call(entries, size)
                start = entries.upperBound
            } catch  where error.isOutOfDeviceMemory && size > 1 {
                // Several videos may fail with the same size at once, which must halve it only once.
                let halved = size / 2 * batch.bytesPerEntry
                let device = Compute.current.device
                budgets.withLock { $0[device] = min($0[device] ?? halved, halved) }
            }
        }
    }

    /// Runs a body whose inputs and outputs have independent entries along the first axis, in calls that suit the device.
    package func callAsFunction(
        _ inputs: [Tensor], batch: DeviceBatch, variant: some Hashable = 0,
        _ body: ([Tensor]) throws -> [Tensor]
    ) throws -> [Tensor] {
        var calls: [[Tensor]] = []
        try forEachCall(of: inputs[0].shape[0], batch: batch) { entries, size in
            calls.append(try self(inputs.map { $0[entries] }, batch: size, variant: variant, body))
        }
        return Self.joined(calls)
    }

    /// The same for a body with one input and one output.
    package func callAsFunction(_ x: Tensor, batch: DeviceBatch, _ body: (Tensor) throws -> Tensor) throws
        -> Tensor
    {
        try self([x], batch: batch) { [try body($0[0])] }[0]
    }

    /// Runs a body whose inputs and outputs have independent entries along the first axis, in calls of a fixed size.
    ///
    /// A device gets exactly `batch` entries in each call, so one graph serves any number of them. With a batch of 8, for
    /// example, 17 frames take three calls, and the last one is padded.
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
        return Self.joined(calls)
    }

    /// The same for a body with one input and one output.
    package func callAsFunction(_ x: Tensor, batch: Int, _ body: (Tensor) throws -> Tensor) throws -> Tensor {
        try self([x], batch: batch) { [try body($0[0])] }[0]
    }

    /// Joins the entries of each output over all calls.
    private static func joined(_ calls: [[Tensor]]) -> [Tensor] {
        guard calls.count > 1 else { return calls[0] }
        return calls[0].indices.map { output in .stacked(calls.map { $0[output] }) }
    }
}
