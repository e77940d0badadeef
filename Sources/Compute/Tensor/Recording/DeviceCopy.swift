import Synchronization

/// A constant in a device's memory. It stays with its tensor, so all graphs of a network share one copy of the weights.
package struct DeviceCopy: Sendable {
    /// Where and how the elements are stored.
    package struct Form: Sendable, Hashable {
        package let gpu: Int
        package let isHalf: Bool
        /// Whether the second axis has become the last, which turns a convolution's `[O, C, taps…]` into `[O, taps…, C]`.
        package let isChannelsLast: Bool

        package init(gpu: Int, isHalf: Bool, isChannelsLast: Bool) {
            self.gpu = gpu
            self.isHalf = isHalf
            self.isChannelsLast = isChannelsLast
        }
    }

    struct Key: Hashable {
        let offset: Int
        let shape: [Int]
        let form: Form
    }

    private struct WeakReference {
        weak var storage: TensorStorage?
    }

    private let block: any DeviceMemory
    private let offset: Int

    /// The storages that have copies. A new storage may take the identifier of one that is gone, and then takes its entry.
    private static let owners = Mutex<[ObjectIdentifier: WeakReference]>([:])

    /// - Parameter offset: bytes from the start of the block.
    package init(in block: any DeviceMemory, offset: Int) {
        self.block = block
        self.offset = offset
    }

    package var address: UnsafeMutableRawPointer { block.address + offset }

    /// Takes the copies from all tensors. Their memory is freed as soon as no graph uses them.
    package static func releaseAll() {
        let storages = owners.withLock { owners in
            defer { owners = [:] }
            return owners.values.compactMap(\.storage)
        }
        for storage in storages { storage.deviceCopies.withLock { $0 = [:] } }
    }

    fileprivate static func note(_ owner: TensorStorage) {
        owners.withLock { $0[ObjectIdentifier(owner)] = WeakReference(storage: owner) }
    }
}

extension Tensor {
    package func deviceCopy(in form: DeviceCopy.Form) -> DeviceCopy? {
        storage.deviceCopies.withLock { $0[DeviceCopy.Key(offset: offset, shape: shape, form: form)] }
    }

    package func keep(_ copy: DeviceCopy, in form: DeviceCopy.Form) {
        storage.deviceCopies.withLock { $0[DeviceCopy.Key(offset: offset, shape: shape, form: form)] = copy }
        DeviceCopy.note(storage)
    }

    /// Calls `body` with the bytes that a copy in this form has.
    package func withBytes<Result>(
        in form: DeviceCopy.Form, _ body: (UnsafeRawPointer) throws -> Result
    ) rethrows -> Result {
        let ordered = form.isChannelsLast ? reshaped([shape[0], shape[1], -1]).transposed([0, 2, 1]) : self
        guard form.isHalf else { return try withExtendedLifetime(ordered) { try body(ordered.pointer) } }
        let halves = ordered.convertedToHalfPrecision()
        return try withExtendedLifetime(halves) { try body(halves.base) }
    }
}
