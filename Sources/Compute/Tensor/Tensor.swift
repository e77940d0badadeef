import CKernels
import Synchronization

/// A dense, row-major Float32 array.
///
/// Feature maps are channels-last (`[B, H, W, C]`, `[B, F, H, W, C]`) and token sequences are `[B, T, D]`, so pixels
/// can be used as tokens without a copy. Reshaped tensors and slices along the first axis share storage. Tensors are
/// treated as immutable after an operation has returned them; write through `pointer` only before that.
package struct Tensor: @unchecked Sendable {
    package let shape: [Int]
    let storage: TensorStorage
    let offset: Int

    /// An uninitialised tensor.
    package init(_ shape: [Int]) {
        precondition(shape.allSatisfy { $0 >= 0 }, "negative extent in \(shape)")
        self.init(shape: shape, storage: TensorStorage(count: shape.reduce(1, *)), offset: 0)
    }

    /// A tensor whose elements all equal `value`.
    package init(_ shape: [Int], filledWith value: Float) {
        self.init(shape)
        pointer.update(repeating: value, count: count)
    }

    /// A tensor holding `values` in row-major order.
    package init(_ shape: [Int], _ values: some Collection<Float>) {
        precondition(values.count == shape.reduce(1, *), "\(values.count) values for shape \(shape)")
        self.init(shape)
        _ = UnsafeMutableBufferPointer(start: pointer, count: count).update(fromContentsOf: values)
    }

    init(shape: [Int], storage: TensorStorage, offset: Int) {
        (self.shape, self.storage, self.offset) = (shape, storage, offset)
    }

    /// Number of elements.
    package var count: Int { shape.reduce(1, *) }

    /// Number of axes.
    package var rank: Int { shape.count }

    /// Pointer to the first element. It is valid as long as this tensor, or another one with the same storage, exists.
    /// - Precondition: the tensor holds numbers, so it was not recorded (see `Graph`).
    package var pointer: UnsafeMutablePointer<Float> {
        guard case .numbers = storage.content else {
            preconditionFailure("an operation that cannot be recorded read a tensor of shape \(shape)")
        }
        return storage.base + offset
    }

    /// A copy of the elements in row-major order.
    package var values: [Float] { Array(UnsafeBufferPointer(start: pointer, count: count)) }

    /// Calls `body` with the elements in row-major order.
    package func withElements<Result>(_ body: (UnsafeMutableBufferPointer<Float>) throws -> Result) rethrows
        -> Result
    {
        try withExtendedLifetime(storage) {
            try body(UnsafeMutableBufferPointer(start: pointer, count: count))
        }
    }

    /// The same elements with another shape. One extent may be -1 and is then inferred.
    package func reshaped(_ newShape: [Int]) -> Tensor {
        var resolved = newShape
        if let hole = newShape.firstIndex(of: -1) {
            let known = newShape.reduce(1) { $1 == -1 ? $0 : $0 * $1 }
            resolved[hole] = known == 0 ? 0 : count / known
        }
        precondition(resolved.reduce(1, *) == count, "cannot reshape \(shape) to \(newShape)")
        if let graph {
            return resolved == shape
                ? self : graph.add("Reshape", [self, resolved], shape: resolved, ["allowzero": .integer(1)])
        }
        return Tensor(shape: resolved, storage: storage, offset: offset)
    }

    /// Entries `range` of the first axis, sharing storage.
    package subscript(_ range: Range<Int>) -> Tensor {
        precondition(
            rank > 0 && range.lowerBound >= 0 && range.upperBound <= shape[0], "\(range) outside \(shape)")
        if let graph { return graph.sliced(self, axis: 0, range) }
        let stride = shape.dropFirst().reduce(1, *)
        return Tensor(
            shape: [range.count] + shape.dropFirst(), storage: storage,
            offset: offset + range.lowerBound * stride)
    }

    /// Entry `index` of the first axis, without that axis.
    package func entry(_ index: Int) -> Tensor { self[index..<index + 1].reshaped(Array(shape.dropFirst())) }

    /// An independent copy.
    package func copy() -> Tensor {
        let result = Tensor(shape)
        result.pointer.update(from: pointer, count: count)
        return result
    }

    /// Extent of the last axis.
    package var width: Int { shape.last ?? 1 }

    /// Number of rows when all axes but the last are joined.
    package var rows: Int { width == 0 ? 0 : count / width }
}

/// A block of Float32 memory that returns to the reuse pool when the last tensor over it goes away.
///
/// Freshly mapped memory costs a page fault for every 4 KiB; networks ask for the same sizes over and over,
/// so blocks are kept and handed out again (see `MemoryPool`).
final class TensorStorage: @unchecked Sendable {
    enum Content {
        case numbers
        /// An input of a graph with one byte for each element.
        case bytes
        /// A value of a network that is being recorded.
        case recorded(RecordedValue)
        /// An output of a graph that only other graphs can read.
        case device(any DeviceMemory)
    }

    let base: UnsafeMutablePointer<Float>
    let capacity: Int
    let content: Content
    /// Parts of it that were converted to Float16, by their elements.
    let halves = Mutex<[Range<Int>: TensorStorage]>([:])
    /// Parts of it that were uploaded to devices.
    let deviceCopies = Mutex<[DeviceCopy.Key: DeviceCopy]>([:])

    /// What the tensor stands for while a network is recorded; there are no numbers then.
    var value: RecordedValue? {
        guard case .recorded(let value) = content else { return nil }
        return value
    }

    init(count: Int, content: Content = .numbers) {
        (base, capacity) = MemoryPool.shared.take(count: count)
        self.content = content
    }

    /// Without main memory.
    init(elsewhere content: Content) {
        base = Self.nowhere
        capacity = 0
        self.content = content
    }

    deinit { if capacity > 0 { MemoryPool.shared.give(base, capacity: capacity) } }

    private static nonisolated(unsafe) let nowhere = UnsafeMutablePointer<Float>.allocate(capacity: 1)
}

/// Elements that several threads read or fill, each its own range.
struct Elements: @unchecked Sendable {
    let base: UnsafeMutablePointer<Float>

    init(_ base: UnsafeMutablePointer<Float>) { self.base = base }

    subscript(_ index: Int) -> Float {
        get { base[index] }
        nonmutating set { base[index] = newValue }
    }
}
