import Foundation
import Synchronization

/// A network with its weights.
package struct LoadedNetwork: Sendable, Hashable {
    /// What messages call it.
    package var name: String
    /// SHA-256; nil if it is not known.
    package var weights: String?

    package init(name: String, weights: String?) {
        self.name = name
        self.weights = weights
    }
}

extension LoadedNetwork {
    private final class Construction: Sendable {
        let network: LoadedNetwork
        let type: String
        let graphs = Atomic(0)

        init(_ network: LoadedNetwork, type: String) {
            self.network = network
            self.type = type
        }
    }

    @TaskLocal private static var construction: Construction?

    /// The graphs that `build` creates belong to this network.
    package func owningGraphs<Value>(of build: () throws -> Value) rethrows -> Value {
        try Self.$construction.withValue(Construction(self, type: "\(Value.self)"), operation: build)
    }

    static var current: LoadedNetwork? { construction?.network }

    /// A type creates its graphs in the same order in every process. Without known weights, no two graphs are alike.
    static func nameNextGraph() -> String {
        guard let construction, construction.network.weights != nil else { return UUID().uuidString }
        return "\(construction.type) \(construction.graphs.add(1, ordering: .relaxed).newValue)"
    }
}

/// What is compared with the CPU once: one graph of a network, for inputs of any size.
package struct ComparedGraph: Sendable, Hashable {
    package var network: LoadedNetwork
    /// Tells the graphs of a network, and their variants, apart. It is the same in every process of one program version.
    package var part: String
    /// `fp32`, `tf32`, `fp16` or, on the CPU, `int16`.
    package var arithmetic: String
    /// See `Graph.computations`. It is empty on the CPU, where nothing is recorded.
    package var computations: Set<String> = []
}

/// Decides which results of a device are compared with the CPU's, and what a difference means.
package protocol DeviceChecking: Sendable {
    /// Called for every forward pass, before its results are used.
    ///
    /// - Parameter compare: computes the pass on the CPU.
    func check(_ graph: ComparedGraph, compare: () throws -> CPUComparison.Result) throws
}

/// How a forward pass on a device, or in int16, is repeated with the CPU's kernels, in Float32.
package struct CPUComparison {
    package struct Result: Sendable {
        /// The root mean square of the errors over that of the CPU's values, for the output where that is largest. Infinite if
        /// the device has values that are not finite.
        package var difference = 0.0
        /// False if an output was too close to zero, or not finite, to show that the device computes it.
        package var isConclusive = true
        /// The difference above which this graph is wrong in any arithmetic; nil for the usual limits.
        package var limit: Double?
    }

    /// One output, or a part of it.
    package struct Pair {
        package var device: Tensor
        package var cpu: Tensor
        /// Errors count relative to this where the values are smaller, as the flow of a static video is.
        package var leastScale: Double

        package init(device: Tensor, cpu: Tensor, leastScale: Double = 1e-6) {
            self.device = device
            self.cpu = cpu
            self.leastScale = leastScale
        }
    }

    /// Turns the inputs into others of the same shapes, on which faults show more clearly; nil to compare the pass itself.
    package var probe: (([Tensor]) -> [Tensor])?
    /// See `Result.limit`.
    package var limit: Double?
    private let firstEntry: Int
    private let inputs: ([Tensor]) -> [Tensor]
    private let pairs: ([Pair]) -> [Pair]

    /// - Parameters:
    ///   - inputs: the inputs that give the entries of the outputs from `firstEntry` on.
    ///   - pairs: turns the outputs into values that rounding changes only slightly.
    package init(
        from firstEntry: Int = 0, inputs: @escaping ([Tensor]) -> [Tensor] = { $0 },
        pairs: @escaping ([Pair]) -> [Pair] = { $0 }
    ) {
        self.firstEntry = firstEntry
        self.inputs = inputs
        self.pairs = pairs
    }

    /// Compares the last entry of a batch that is no padding. A wrong stride between entries leaves only the first one right.
    package init(lastOf count: Int, pairs: @escaping ([Pair]) -> [Pair] = { $0 }) {
        self.init(from: count - 1, inputs: { given in given.map { $0[count - 1..<count] } }, pairs: pairs)
    }

    /// Values that stay on the device are read back. So a graph that writes them is checked, and so is one that reads them.
    func result(of outputs: [Tensor], for given: [Tensor], _ body: ([Tensor]) throws -> [Tensor]) throws
        -> Result
    {
        defer { MemoryPool.shared.trim() }
        let expected = try inFloat32 { try body(inputs(given).map { try $0.onHost() }) }
        return result(
            of: try zip(outputs, expected).map { found, expected in
                Pair(device: try found[firstEntry..<firstEntry + expected.shape[0]].onHost(), cpu: expected)
            })
    }

    /// Computes the compared entries in Float32 first, because the pass in int16 may release those weights.
    func resultOfInt16(for given: [Tensor], _ body: ([Tensor]) throws -> [Tensor]) throws -> Result {
        let compared = inputs(given)
        let expected = try inFloat32 { try body(compared) }
        MemoryPool.shared.trim()
        return result(of: zip(try body(compared), expected).map { Pair(device: $0, cpu: $1) })
    }

    private func inFloat32(_ pass: () throws -> [Tensor]) rethrows -> [Tensor] {
        var cpu = Compute.current
        cpu.device = .cpu
        cpu.precision = .float32
        return try Compute.$current.withValue(cpu, operation: pass)
    }

    private func result(of outputs: [Pair]) -> Result {
        var result = Result(limit: limit)
        for pair in pairs(outputs) where pair.cpu.count > 0 { result.add(pair) }
        return result
    }
}

extension CPUComparison.Result {
    fileprivate mutating func add(_ pair: CPUComparison.Pair) {
        precondition(pair.device.shape == pair.cpu.shape, "\(pair.device.shape) against \(pair.cpu.shape)")
        var squaredErrors = 0.0
        var squaredValues = 0.0
        for (found, expected) in zip(pair.device.values, pair.cpu.values) {
            let error = Double(found) - Double(expected)
            squaredErrors += error * error
            squaredValues += Double(expected) * Double(expected)
        }
        // Then the weights or the input are at fault, which the network's caller reports.
        guard squaredValues.isFinite else {
            isConclusive = false
            return
        }
        let scale = sqrt(squaredValues / Double(pair.cpu.count))
        let error = sqrt(squaredErrors / Double(pair.cpu.count)) / max(scale, pair.leastScale)
        difference = max(difference, error.isNaN ? .infinity : error)
        if scale < pair.leastScale / 4 { isConclusive = false }
    }
}
