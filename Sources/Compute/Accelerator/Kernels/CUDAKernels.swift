import CONNXRuntime
import Foundation
import Synchronization
import Tensor

/// Compiles kernels for one GPU, and starts them through NVIDIA's driver.
///
/// A network has about a hundred different kernels for each size of its inputs. They stay loaded until the process ends, and their
/// machine code stays in the user's cache.
final class CUDAKernels: KernelCompiler {
    /// A module or a function of the driver.
    private struct Handle: @unchecked Sendable {
        var address: OpaquePointer?
    }

    private typealias Result = UnsafeMutablePointer<OpaquePointer?>

    let compiler: NVRTC
    private let driver: LoadedLibrary
    private let gpu: Int
    private let capability: Int
    private let cache: KernelCache
    /// By their source.
    private let modules = Mutex<[String: Handle]>([:])

    private static let known = Mutex<[Int: CUDAKernels?]>([:])

    /// Returns nil without an NVRTC for this GPU. Graphs then run as they were recorded.
    static func of(gpu: Int, runtime: ONNXRuntime) -> CUDAKernels? {
        known.withLock { known in
            if let found = known[gpu] { return found }
            let found = CUDAKernels(gpu: gpu, runtime: runtime)
            known[gpu] = .some(found)
            return found
        }
    }

    private init?(gpu: Int, runtime: ONNXRuntime) {
        guard let compiler = runtime.compilerFile.flatMap(NVRTC.init),
            let driver = LoadedLibrary(CUDADriver.file),
            let capability = GPUModel(gpu).capability, compiler.capabilities.contains(capability)
        else { return nil }
        self.compiler = compiler
        self.driver = driver
        self.gpu = gpu
        self.capability = capability
        let caches = FileManager.default.urls(for: .cachesDirectory, in: .userDomainMask)[0]
        cache = KernelCache(
            folder: caches.appending(path: "i2vbench/kernels/\(compiler.version)-sm\(capability)"))
    }

    func compile(_ launches: [KernelLaunch]) throws -> [Start] {
        let missing = modules.withLock { modules in
            Array(Set(launches.map(\.source)).filter { modules[$0] == nil })
        }
        // Compiling holds up a whole run, whatever share of the threads this video has.
        _ = try Parallel.map(missing.count, lanes: ProcessInfo.processInfo.activeProcessorCount) { index in
            let module = try module(of: missing[index])
            modules.withLock { $0[missing[index]] = module }
        }
        return try launches.map(start)
    }

    private func module(of source: String) throws -> Handle {
        // What the driver rejects in the cache is made again.
        if let code = cache.code(of: source), let module = try? load(code) { return module }
        let code = try compiler.compile(source, capability: capability)
        cache.keep(code, of: source)
        return try load(code)
    }

    private func load(_ code: Data) throws -> Handle {
        typealias Load = @convention(c) (Result, UnsafeRawPointer?) -> Int32
        var module = Handle()
        try chooseGPU()
        try code.withUnsafeBytes {
            try check(
                driver["cuModuleLoadData", Load.self](&module.address, $0.baseAddress), "loading a kernel")
        }
        return module
    }

    private func start(of launch: KernelLaunch) throws -> Start {
        typealias Find = @convention(c) (Result, OpaquePointer?, UnsafePointer<CChar>) -> Int32
        typealias Launch =
            @convention(c) @Sendable (
                OpaquePointer?, UInt32, UInt32, UInt32, UInt32, UInt32, UInt32, UInt32,
                UnsafeMutableRawPointer?,
                UnsafeMutablePointer<UnsafeMutableRawPointer>, UnsafeMutableRawPointer?
            ) -> Int32

        let module = modules.withLock { $0[launch.source] }
        var function = Handle()
        try chooseGPU()
        try check(
            driver["cuModuleGetFunction", Find.self](&function.address, module?.address, launch.entry),
            launch.entry)
        let enqueue = driver["cuLaunchKernel", Launch.self]
        let entry = launch.entry
        let blocks = UInt32(launch.blocks)
        let threads = UInt32(launch.threads)
        return { [self, function] operands, stream in
            var parameter = operands
            try check(
                enqueue(function.address, blocks, 1, 1, threads, 1, 1, 0, stream, &parameter, nil), entry)
        }
    }

    /// The driver works with the GPU that the calling thread has chosen.
    private func chooseGPU() throws {
        guard ox_gpu_choose(Int32(gpu)) else { throw KernelFailure(description: "the GPU cannot be used") }
    }

    private func check(_ status: Int32, _ subject: String) throws {
        guard status != 0 else { return }
        typealias Describe = @convention(c) (Int32, UnsafeMutablePointer<UnsafePointer<CChar>?>) -> Int32
        var text: UnsafePointer<CChar>?
        _ = driver["cuGetErrorString", Describe.self](status, &text)
        throw KernelFailure(
            description: "\(subject): \(text.map(String.init(cString:)) ?? "error \(status)")")
    }
}
