import Foundation
import Synchronization

/// The graphs of one network that are ready to run on a device, such as a GPU.
///
/// A graph is a recording of the network's operations for inputs of fixed shapes. Making one takes seconds, and each has its
/// own copy of the weights in device memory. The cache therefore keeps the few graphs that were used last.
///
/// All networks of a process share that memory. If a pass runs out of it, the caches of all networks are emptied, and the
/// pass is tried once more while no other is running.
final class GraphCache: Sendable {
    /// Everything that makes one graph of a network differ from another.
    struct Key: Hashable {
        var device: Device
        var precision: Precision
        var usesTF32: Bool
        var shapes: [[Int]]
        var byteInputs: [Int]
        var variant: Int
    }

    /// The outputs of a pass, with the `Graph.computations` of the graph that has made them.
    typealias Pass = (outputs: [Tensor], computations: Set<String>)

    private struct Recording {
        let key: Key
        let graph: any PreparedGraph
        let computations: Set<String>
    }

    private struct WeakReference {
        weak var cache: GraphCache?
    }

    private let capacity: Int
    /// The graphs, from the least to the most recently used.
    private let recordings = Mutex<[Recording]>([])

    /// The caches of this process that may hold device memory.
    private static let cachesInUse = Mutex<[WeakReference]>([])
    /// Ordinary passes share this lock. A pass that is repeated for lack of memory holds it alone.
    private static let access = SharedAccess()

    init(capacity: Int) { self.capacity = capacity }

    /// Runs the graph for `key` on the inputs. If there is none yet, it is recorded from `body`.
    ///
    /// - Parameter onOutOfMemory: called before the pass is repeated.
    func run(
        _ inputs: [Tensor], _ key: Key, _ runner: any GraphRunner, _ body: ([Tensor]) throws -> [Tensor],
        onOutOfMemory: () -> Void
    ) throws -> Pass {
        func attempt() throws -> Pass {
            let recording = try recording(for: key, runner, body)
            return (try recording.graph(inputs), recording.computations)
        }
        do {
            return try Self.access.shared(attempt)
        } catch  where error.isOutOfDeviceMemory {
            onOutOfMemory()
            return try Self.access.exclusive {
                Self.emptyAllCaches()
                do {
                    return try attempt()
                } catch {
                    // The failed graph would otherwise keep the memory that it has taken so far.
                    Self.emptyAllCaches()
                    throw error
                }
            }
        }
    }

    private static func emptyAllCaches() {
        let caches = cachesInUse.withLock { $0.compactMap(\.cache) }
        for cache in caches { cache.recordings.withLock { $0 = [] } }
    }

    private func recording(for key: Key, _ runner: any GraphRunner, _ body: ([Tensor]) throws -> [Tensor])
        throws -> Recording
    {
        Self.cachesInUse.withLock { references in
            references.removeAll { $0.cache == nil || $0.cache === self }
            references.append(WeakReference(cache: self))
        }
        return try recordings.withLock { recordings in
            if let index = recordings.firstIndex(where: { $0.key == key }) {
                recordings.append(recordings.remove(at: index))
            } else {
                // The oldest graph is released first, so that the device never holds more than `capacity` copies of the weights.
                if recordings.count == capacity { recordings.removeFirst() }
                let graph = try Graph(
                    inputs: key.shapes, byteInputs: key.byteInputs, isFused: runner.isFused, body)
                graph.allowsTF32 = key.usesTF32
                let prepared = try runner.prepare(graph, precision: key.precision)
                recordings.append(Recording(key: key, graph: prepared, computations: graph.computations))
            }
            return recordings[recordings.count - 1]
        }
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
