import CKernels
import Synchronization

/// A block of a device's memory, which is released with this object.
package protocol DeviceMemory: AnyObject, Sendable {
    var address: UnsafeMutableRawPointer { get }

    /// Fills a tensor in main memory from an address within the block.
    func read(from address: UnsafeRawPointer, into tensor: Tensor) throws
}

/// A runner whose graphs take bytes as they are. Others get them as Float32.
package protocol ByteGraphRunner: GraphRunner {}

/// Forms of tensors that make copies between the host and a device smaller, or avoid them.
extension Tensor {
    /// An input of a `DeviceGraph`, whose body sees the bytes as numbers 0…255. No other operation can read it.
    ///
    /// - Parameter parts: the elements in row-major order, such as the pixels of several frames.
    package init(_ shape: [Int], bytes parts: [[UInt8]]) {
        let count = shape.reduce(1, *)
        precondition(parts.reduce(0) { $0 + $1.count } == count, "bytes that do not fill \(shape)")
        self.init(shape: shape, storage: TensorStorage(count: (count + 3) / 4, content: .bytes), offset: 0)
        var target = UnsafeMutableRawPointer(storage.base)
        for part in parts {
            target.copyMemory(from: part, byteCount: part.count)
            target += part.count
        }
    }

    package init(_ shape: [Int], on memory: any DeviceMemory) {
        self.init(shape: shape, storage: TensorStorage(elsewhere: .device(memory)), offset: 0)
    }

    var holdsBytes: Bool {
        if case .bytes = storage.content { true } else { false }
    }

    package var isOnDevice: Bool {
        if case .device = storage.content { true } else { false }
    }

    /// Where a device reads or writes the elements, in any of the forms.
    package var address: UnsafeMutableRawPointer {
        switch storage.content {
        case .bytes: UnsafeMutableRawPointer(storage.base) + offset
        case .device(let memory): memory.address + 4 * offset
        case .numbers, .recorded: UnsafeMutableRawPointer(pointer)
        }
    }

    /// Bytes as Float32; any other tensor as it is.
    var widened: Tensor {
        guard holdsBytes else { return self }
        let result = Tensor(shape)
        let source = address.assumingMemoryBound(to: UInt8.self)
        let target = result.pointer
        for index in 0..<count { target[index] = Float(source[index]) }
        return withExtendedLifetime(self) { result }
    }

    /// The numbers in main memory, from any of the forms.
    func onHost() throws -> Tensor {
        guard case .device(let memory) = storage.content else { return widened }
        let result = Tensor(shape)
        try memory.read(from: address, into: result)
        return result
    }

    /// Marks a result of a graph that the host never reads, but only passes to further graphs. A GPU then keeps it.
    package func keptOnDevice() -> Tensor {
        if let value = storage.value { value.graph.keptValues.insert(value.name) }
        return self
    }

    /// The elements in Float16, valid as long as this tensor.
    ///
    /// They are converted once, because every variant of an ablation prepares a graph with the same weights.
    package var halfPrecisionAddress: UnsafeMutableRawPointer {
        let elements = offset..<offset + count
        let converted = storage.halves.withLock { known in
            let converted = known[elements] ?? convertedToHalfPrecision()
            known[elements] = converted
            return converted
        }
        return UnsafeMutableRawPointer(converted.base)
    }

    func convertedToHalfPrecision() -> TensorStorage {
        let result = TensorStorage(count: (count + 1) / 2)
        let tier = Compute.current.tier.rawValue
        Parallel.ranges(count, grain: 1 << 16) { range in
            let target = UnsafeMutableRawPointer(result.base) + 2 * range.lowerBound
            ck_to_half(tier, pointer + range.lowerBound, range.count, target)
        }
        return result
    }
}
