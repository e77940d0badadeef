import Synchronization
import Tensor

/// A real device that computes one output of one graph wrongly.
package final class CorruptingRunner: GraphRunner {
    private struct Corrupted: PreparedGraph {
        let graph: any PreparedGraph
        let output: Int
        let change: @Sendable (Float) -> Float

        func callAsFunction(_ inputs: [Tensor]) throws -> [Tensor] {
            var outputs = try graph(inputs)
            outputs[output] = Tensor(outputs[output].shape, outputs[output].values.map(change))
            return outputs
        }
    }

    private let device: any GraphRunner
    private let victim: Int?
    private let change: @Sendable (Float) -> Float
    private let count = Mutex(0)

    package let details: String?
    package let isFused = false
    package let freeMemory: Int? = nil

    /// - Parameter victim: counts the outputs of all graphs, in the order in which these are prepared; nil for none.
    package init(
        _ device: any GraphRunner, output victim: Int?, details: String = "card",
        change: @escaping @Sendable (Float) -> Float = { -1 - 3 * $0 }
    ) {
        self.device = device
        self.victim = victim
        self.details = details
        self.change = change
    }

    /// Of all graphs so far.
    package var outputCount: Int { count.withLock { $0 } }

    package func open() throws { try device.open() }

    package func prepare(_ graph: Graph, precision: Precision) throws -> any PreparedGraph {
        let prepared = try device.prepare(graph, precision: precision)
        // Estimates time the device with a few products, which are no network.
        guard Compute.current.device.checker != nil else { return prepared }
        let outputs = count.withLock { count in
            defer { count += graph.outputs.count }
            return count..<count + graph.outputs.count
        }
        guard let victim, outputs.contains(victim) else { return prepared }
        return Corrupted(graph: prepared, output: victim - outputs.lowerBound, change: change)
    }
}
