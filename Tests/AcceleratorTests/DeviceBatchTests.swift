import Accelerator
import Metrics
import Synchronization
import Tensor
import TestSupport
import Testing

/// A device with a given memory, which lists the first extents of its graphs' first inputs and rejects large ones.
private final class LimitedDevice: GraphRunner {
    struct OutOfMemory: DeviceFailure { let isOutOfMemory = true }

    private struct Echo: PreparedGraph {
        func callAsFunction(_ inputs: [Tensor]) -> [Tensor] { inputs }
    }

    let isFused = false
    let details: String? = nil
    let totalMemory: Int?
    let freeMemory: Int?
    let preparedSizes = Mutex<[Int]>([])
    private let mostEntries: Int
    private let provider: (any GraphRunner)?

    /// - Parameter provider: computes the graphs. Without one, they return their inputs.
    init(total: Int, free: Int? = nil, mostEntries: Int = .max, provider: (any GraphRunner)? = nil) {
        totalMemory = total
        freeMemory = free
        self.mostEntries = mostEntries
        self.provider = provider
    }

    var device: Device { Device(name: "limited", runner: self) }

    func open() {}

    func prepare(_ graph: Graph, precision: Precision) throws -> any PreparedGraph {
        let size = graph.inputs[0].shape[0]
        guard size <= mostEntries else { throw OutOfMemory() }
        preparedSizes.withLock { $0.append(size) }
        guard let provider else { return Echo() }
        return try provider.prepare(graph, precision: precision)
    }

    func use<Value>(_ body: () throws -> Value) rethrows -> Value {
        try Compute.$current.withValue(Compute(threads: 1, device: device), operation: body)
    }
}

@Suite struct DeviceBatchTests {
    private let batch = DeviceBatch(bytesPerEntry: 80 << 20)

    @Test(
        arguments: [
            (24, 16, [16]), (24, 14, [16]), (24, 17, [16, 4]), (24, 1, [4]), (8, 9, [4, 4, 1]),
            (1, 2, [1, 1]),
        ] as [(Int, Int, [Int])])
    func callsFollowFromTheTotalMemory(gibibytes: Int, count: Int, sizes: [Int]) {
        let device = LimitedDevice(total: gibibytes << 30, free: 1).device
        #expect(batch.calls(for: count, on: device) == sizes)
    }

    /// Running out of memory empties the caches of the whole process, which other tests count on.
    @Test func runningOutOfMemoryHalvesTheBatch() async {
        await #expect(processExitsWith: .success) { try DeviceBatchTests().halve() }
    }

    private func halve() throws {
        let entries = Tensor([19, 1], (0..<19).map { Float($0) })
        let graph = DeviceGraph()
        let runner = LimitedDevice(total: 24 << 30, mostEntries: 5)
        let result = try runner.use { try graph(entries, batch: batch) { $0 } }
        #expect(result.values == entries.values)
        #expect(runner.preparedSizes.withLock { $0 } == [4])
        #expect(runner.use { graph.size(of: batch) } == 4)

        let full = LimitedDevice(total: 24 << 30, mostEntries: 0)
        #expect(throws: LimitedDevice.OutOfMemory.self) {
            try full.use { try DeviceGraph()(entries, batch: batch) { $0 } }
        }
    }

    @Test(arguments: [(70, [1, 2]), (60, [1, 2, 1])] as [(Int, [Int])])
    func spareGraphsAreKeptOnlyWhileMostMemoryIsFree(percentFree: Int, prepared: [Int]) throws {
        let graph = DeviceGraph(capacity: 1, spare: 1)
        let runner = LimitedDevice(total: 100, free: percentFree)
        for count in [1, 2, 1] {
            _ = try runner.use { try graph(Tensor([count], filledWith: 0)) { $0 } }
        }
        #expect(runner.preparedSizes.withLock { $0 } == prepared)
    }

    /// 19 frames take a full and a short call of every network. Dynamic degree is decided in the middle of a call.
    @Test(
        .slow, .enabled(if: GraphDevice.isAvailable, GraphDevice.reason),
        arguments: [FeatureKey.raftFlow8, .raftMotion8, .amtMidpoints, .dinoFloat])
    func featuresDoNotDependOnTheBatch(_ key: FeatureKey) throws {
        let provider = try #require(try Device(named: "onnx-cpu").runner)
        let expected = try #require(try DeviceScoring().features([key], frames: 19)[key])
        let tolerance = 2e-4 * (expected.values.map(abs).max() ?? 0)
        for memory in [1, 24 << 30] {
            let runner = LimitedDevice(total: memory, provider: provider)
            let features = try runner.use { try DeviceScoring().features([key], frames: 19) }
            let found = try #require(features[key])
            try #require(found.shape == expected.shape)
            let closeness = Closeness("\(key) with \(memory) bytes", found, expected, tolerance: tolerance)
            #expect(closeness.holds, "\(closeness)")
        }
    }
}
