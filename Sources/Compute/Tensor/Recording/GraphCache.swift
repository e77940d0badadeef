import Foundation
import Synchronization

/// The graphs of one network that are ready to run on a device, such as a GPU.
///
/// A graph is a recording of the network's operations for inputs of fixed shapes. Making one takes about a second, and each
/// holds some device memory. The cache therefore keeps the graphs that were used last.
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
    private let spare: Int
    /// The graphs, from the least to the most recently used.
    private let recordings = Mutex<[Recording]>([])

    /// The caches of this process that may hold device memory.
    private static let cachesInUse = Mutex<[WeakReference]>([])
    /// Ordinary passes share this lock. A pass that is repeated for lack of memory holds it alone.
    private static let access = SharedAccess()

    /// - Parameter spare: the number of graphs beyond `capacity` that are kept while most of the device's memory is free.
    init(capacity: Int, spare: Int) {
        self.capacity = capacity
        self.spare = spare
    }

    /// Runs the graph for `key` on the inputs. If there is none yet, it is recorded from `body`.
    ///
    /// - Parameter onFittingOnlyAlone: called if the pass has run out of memory, but has succeeded without the other graphs.
    func run(
        _ inputs: [Tensor], _ key: Key, _ runner: any GraphRunner, _ body: ([Tensor]) throws -> [Tensor],
        onFittingOnlyAlone: () -> Void
    ) throws -> Pass {
        func attempt() throws -> Pass {
            let recording = try recording(for: key, runner, body)
            return (try recording.graph(inputs), recording.computations)
        }
        do {
            return try Self.access.shared(attempt)
        } catch  where error.isOutOfDeviceMemory {
            return try Self.access.exclusive {
                Self.emptyAllCaches()
                do {
                    let pass = try attempt()
                    onFittingOnlyAlone()
                    return pass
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
        DeviceCopy.releaseAll()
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
                // Old graphs are released first, so that the new one can have their memory.
                while !hasRoom(besides: recordings.count, on: runner) { recordings.removeFirst() }
                let graph = try Graph(
                    inputs: key.shapes, byteInputs: key.byteInputs, isFused: runner.isFused, body)
                graph.allowsTF32 = key.usesTF32
                let prepared = try runner.prepare(graph, precision: key.precision)
                recordings.append(Recording(key: key, graph: prepared, computations: graph.computations))
            }
            return recordings[recordings.count - 1]
        }
    }

    /// Whether another graph may join `count` others.
    private func hasRoom(besides count: Int, on runner: any GraphRunner) -> Bool {
        if count < capacity { return true }
        guard count < capacity + spare, let free = runner.freeMemory, let total = runner.totalMemory else {
            return false
        }
        // A generator's automatic batch takes at most half of the memory, so this leaves some for other networks.
        return 3 * free >= 2 * total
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
