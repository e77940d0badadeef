import Synchronization
import Tensor

/// Keeps the most recently used outputs of an encoder, which the variants and seeds of a sample all need.
package final class EncodingCache: Sendable {
    /// The arithmetic changes the last digits of an output; the number of threads does not.
    private struct Key: Hashable {
        var input: String
        var arithmetic: String
    }

    private struct State {
        var values: [Key: Tensor] = [:]
        /// The least recently used first.
        var order: [Key] = []
        var misses = 0
    }

    private let capacity: Int
    private let state = Mutex(State())

    /// - Parameter capacity: the number of outputs. A run generates up to half an hour of one variant before it turns to the
    ///   next, and the default covers that on a GPU.
    package init(capacity: Int = 512) { self.capacity = capacity }

    /// How often the encoder had to run.
    package var misses: Int { state.withLock(\.misses) }

    /// - Parameter input: identifies the encoder's input.
    package func value(for input: String, encode: () throws -> Tensor) rethrows -> Tensor {
        let compute = Compute.current
        let key = Key(
            input: input,
            arithmetic:
                "\(compute.precision) \(compute.allowsWinograd) \(compute.tier) \(compute.device.name)")
        let value = try state.withLock { $0.values[key] } ?? encode()
        state.withLock { state in
            if state.values.updateValue(value, forKey: key) == nil {
                state.misses += 1
            } else if let index = state.order.lastIndex(of: key) {
                state.order.remove(at: index)
            }
            state.order.append(key)
            if state.order.count > capacity { state.values[state.order.removeFirst()] = nil }
        }
        return value
    }
}
