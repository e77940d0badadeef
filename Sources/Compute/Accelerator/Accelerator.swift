import CONNXRuntime
import Foundation
import Tensor

/// Runs recorded networks with ONNX Runtime.
package struct Accelerator: GraphRunner, ByteGraphRunner {
    /// Where ONNX Runtime computes.
    enum Target: Sendable, Hashable {
        /// Its own kernels for processors: slower than this package's, but the same graphs as on a GPU.
        case processor
        case cuda(Int)
    }

    let target: Target
    /// Runs our own kernels in place of a GPU, for their tests.
    private var emulator: (any KernelCompiler)?

    init(target: Target) { self.target = target }

    /// ONNX Runtime's CPU provider, with our own kernels wherever a GPU would use them.
    package init(emulating kernels: any KernelCompiler) {
        target = .processor
        emulator = kernels
    }

    /// nil where graphs run as they were recorded.
    var kernelCompiler: (any KernelCompiler)? { emulator ?? cudaKernels }

    package var hasOwnKernels: Bool { kernelCompiler != nil }

    private var cudaKernels: CUDAKernels? {
        guard case .cuda(let index) = target, let runtime = try? ONNXRuntime.shared() else { return nil }
        return CUDAKernels.of(gpu: index, runtime: runtime)
    }

    package var isFused: Bool { target != .processor }

    package func open() throws {
        let runtime = try ONNXRuntime.shared()
        guard case .cuda(let index) = target else { return }
        try runtime.loadCUDA()
        let count = Int(ox_gpu_count())
        guard index < count else { throw AcceleratorError.noDevice(index: index, count: count) }
        try GPUModel(index).check(runtime)
    }

    package var details: String? {
        if case .cuda(let index) = target, index >= Int(ox_gpu_count()) { return nil }
        let runtime = (try? ONNXRuntime.shared()).map { "ONNX Runtime \($0.version)" }
        guard case .cuda(let index) = target else { return runtime }
        let gpu = GPUModel(index)
        return [
            gpu.name, Self.driver.map { "driver \($0)" }, runtime, gpu.cudnnText.map { "cuDNN \($0)" },
            cudaKernels.map { "NVRTC \($0.compiler.version)" } ?? "no NVRTC",
        ].compactMap(\.self).joined(separator: ", ")
    }

    /// What `details` leaves out: which card it is, and the files of its libraries, not all of which state a version.
    package var installation: [String] {
        guard let runtime = try? ONNXRuntime.shared() else { return [] }
        func stamp(_ path: String) -> String {
            var status = stat()
            return stat(path, &status) == 0 ? "\(path) \(status.st_size) \(status.st_mtim.tv_sec)" : path
        }
        guard case .cuda(let index) = target else { return [stamp(runtime.path)] }
        return ["\(GPUModel(index).uuid)"] + ([runtime.path] + runtime.toolkitFiles).map(stamp)
    }

    package var freeMemory: Int? {
        guard case .cuda(let index) = target else { return nil }
        let free = Int(ox_gpu_free_memory(Int32(index)))
        return free > 0 ? free : nil
    }

    package var totalMemory: Int? {
        guard case .cuda(let index) = target else { return nil }
        let total = Int(ox_gpu_total_memory(Int32(index)))
        return total > 0 ? total : nil
    }

    package func prepare(_ graph: Graph, precision: Precision) throws -> any PreparedGraph {
        try open()
        return try Session(graph, on: self, isHalf: precision == .float16)
    }

    /// Version of NVIDIA's driver, from lines such as `NVRM version: … Kernel Module  580.159  …`.
    private static var driver: String? {
        let text = try? String(contentsOfFile: "/proc/driver/nvidia/version", encoding: .utf8)
        return text?.split(separator: "\n").first?.split(separator: " ").first {
            $0.contains(".") && $0.allSatisfy { $0.isNumber || $0 == "." }
        }.map(String.init)
    }

    /// The options of ONNX Runtime's provider.
    ///
    /// - Parameters:
    ///   - usesTensorCores: whether the graph computes in Float16 or TF32.
    ///   - isLarge: whether the graph's memory is allocated exactly. Otherwise blocks are rounded up to powers of two.
    func options(usesTensorCores: Bool, isLarge: Bool) -> [(name: String, value: String)] {
        switch target {
        case .processor: []
        case .cuda(let index):
            [
                ("device_id", "\(index)"),
                // Feature maps are channels-last.
                ("prefer_nhwc", "1"), ("cudnn_conv_algo_search", "HEURISTIC"),
                // Without TF32, Float32 means Float32. But the option takes the tensor cores from convolutions of any
                // type, and Float16 is what they are for.
                ("use_tf32", usesTensorCores ? "1" : "0"),
                // Flash, memory-efficient and plain attention (1 + 2 + 16). TensorRT's overflows in Stable Diffusion 2.1.
                ("sdpa_kernel", "19"),
                // The fused normalisation would otherwise sum in Float16.
                ("enable_skip_layer_norm_strict_mode", "1"),
                ("arena_extend_strategy", isLarge ? "kSameAsRequested" : "kNextPowerOfTwo"),
            ]
        }
    }

    var name: String {
        switch target {
        case .processor: "onnx-cpu"
        case .cuda(let index): "cuda:\(index)"
        }
    }
}

extension Device {
    /// The device that a user names: `cpu`, `cuda`, `cuda:1`, or `onnx-cpu`, which checks the graphs of GPUs without one.
    ///
    /// It is opened by `Compute.checked()` or when first used, so plans for a GPU can be read anywhere.
    /// - Throws: `AcceleratorError.unknownDevice` for other names.
    package init(named name: String) throws {
        let target: Accelerator.Target
        switch name.split(separator: ":", omittingEmptySubsequences: false).map(String.init) {
        case ["cpu"]:
            self = .cpu
            return
        case ["onnx-cpu"]: target = .processor
        case ["cuda"]: target = .cuda(0)
        case let parts where parts.count == 2 && parts[0] == "cuda":
            guard let index = Int(parts[1]), index >= 0, index < 1024 else { fallthrough }
            target = .cuda(index)
        default: throw AcceleratorError.unknownDevice(found: name)
        }
        let accelerator = Accelerator(target: target)
        self.init(name: accelerator.name, runner: accelerator)
    }
}
