import CONNXRuntime
import Synchronization
import Tensor

/// Memory for the outputs of a session that stay on its GPU.
///
/// Blocks are reused, because freeing one waits for all work on the GPU, also that for other videos.
final class GPUMemory: Sendable {
    private final class Block: DeviceMemory, @unchecked Sendable {
        let address: UnsafeMutableRawPointer
        private let bytes: Int
        private let owner: GPUMemory

        init(_ address: UnsafeMutableRawPointer, bytes: Int, owner: GPUMemory) {
            self.address = address
            self.bytes = bytes
            self.owner = owner
        }

        func read(from address: UnsafeRawPointer, into tensor: Tensor) throws {
            guard ox_gpu_read(owner.gpu, address, tensor.pointer, 4 * tensor.count) else {
                throw AcceleratorError.refused(
                    device: "cuda:\(owner.gpu)", reason: "its memory cannot be read")
            }
        }

        deinit { owner.idle.withLock { $0[bytes, default: []].append(UInt(bitPattern: address)) } }
    }

    let gpu: Int32
    /// Addresses by the size of their blocks.
    private let idle = Mutex<[Int: [UInt]]>([:])

    init(gpu: Int) { self.gpu = Int32(gpu) }

    deinit {
        for address in idle.withLock({ Array($0.values.joined()) }) {
            ox_gpu_release(gpu, UnsafeMutableRawPointer(bitPattern: address))
        }
    }

    /// An uninitialised tensor.
    func tensor(_ shape: [Int]) throws -> Tensor {
        let bytes = 4 * shape.reduce(1, *)
        let reused = idle.withLock { $0[bytes]?.popLast() }.flatMap(UnsafeMutableRawPointer.init(bitPattern:))
        guard let address = reused ?? ox_gpu_allocate(gpu, bytes) else {
            throw AcceleratorError.refused(device: "cuda:\(gpu)", reason: "out of memory for \(bytes) bytes")
        }
        return Tensor(shape, on: Block(address, bytes: bytes, owner: self))
    }
}

/// One session's use of the working memory that sessions on a GPU share. That memory is freed after its last use.
final class SharedPoolUse: Sendable {
    /// By GPU.
    private static let counts = Mutex<[Int: Int]>([:])
    private let runtime: ONNXRuntime
    private let gpu: Int

    init(gpu: Int) throws {
        let runtime = try ONNXRuntime.shared()
        try Self.counts.withLock { counts in
            if counts[gpu, default: 0] == 0 {
                try check(ox_pool_create(runtime.library, Int32(gpu))) {
                    .refused(device: "cuda:\(gpu)", reason: $0)
                }
            }
            counts[gpu, default: 0] += 1
        }
        self.runtime = runtime
        self.gpu = gpu
    }

    deinit {
        Self.counts.withLock { [gpu, runtime] counts in
            counts[gpu, default: 0] -= 1
            if counts[gpu] == 0 { ox_pool_release(runtime.library, Int32(gpu)) }
        }
    }
}
