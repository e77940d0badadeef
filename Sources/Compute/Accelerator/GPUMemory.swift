import CONNXRuntime
import Synchronization
import Tensor

/// Memory for the outputs of a session that stay on its GPU.
///
/// Blocks are reused, because freeing one waits for all work on the GPU, also that for other videos.
final class GPUMemory: Sendable {
    /// An allocation, which is freed with this object.
    final class Block: DeviceMemory, @unchecked Sendable {
        let address: UnsafeMutableRawPointer
        private let gpu: Int32

        fileprivate init(_ address: UnsafeMutableRawPointer, gpu: Int32) {
            self.address = address
            self.gpu = gpu
        }

        deinit { ox_gpu_release(gpu, address) }

        func read(from address: UnsafeRawPointer, into tensor: Tensor) throws {
            guard ox_gpu_read(gpu, address, tensor.pointer, 4 * tensor.count) else {
                throw AcceleratorError.refused(device: "cuda:\(gpu)", reason: "its memory cannot be read")
            }
        }

        func write(_ source: UnsafeRawPointer, bytes: Int, at offset: Int) throws {
            guard ox_gpu_write(gpu, source, address + offset, bytes) else {
                throw AcceleratorError.refused(device: "cuda:\(gpu)", reason: "its memory cannot be written")
            }
        }
    }

    /// The use of a block by one tensor.
    private final class Loan: DeviceMemory {
        private let block: Block
        private let bytes: Int
        private let owner: GPUMemory

        init(_ block: Block, bytes: Int, owner: GPUMemory) {
            self.block = block
            self.bytes = bytes
            self.owner = owner
        }

        deinit { owner.idle.withLock { [block, bytes] in $0[bytes, default: []].append(block) } }

        var address: UnsafeMutableRawPointer { block.address }

        func read(from address: UnsafeRawPointer, into tensor: Tensor) throws {
            try block.read(from: address, into: tensor)
        }
    }

    let gpu: Int
    /// By their size.
    private let idle = Mutex<[Int: [Block]]>([:])

    init(gpu: Int) { self.gpu = gpu }

    static func block(on gpu: Int, bytes: Int) throws -> Block {
        guard let address = ox_gpu_allocate(Int32(gpu), bytes) else {
            throw AcceleratorError.refused(device: "cuda:\(gpu)", reason: "out of memory for \(bytes) bytes")
        }
        return Block(address, gpu: Int32(gpu))
    }

    /// An uninitialised tensor.
    func tensor(_ shape: [Int]) throws -> Tensor {
        let bytes = 4 * shape.reduce(1, *)
        let block = try idle.withLock { $0[bytes]?.popLast() } ?? Self.block(on: gpu, bytes: bytes)
        return Tensor(shape, on: Loan(block, bytes: bytes, owner: self))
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
