import CONNXRuntime
import Foundation

/// NVIDIA's driver library. It answers without ONNX Runtime and without the CUDA toolkit.
package enum CUDADriver {
    static let file = "libcuda.so.1"

    /// The number of GPUs that this process may use, at least 1. `CUDA_VISIBLE_DEVICES` limits and renumbers them.
    ///
    /// - Throws: `AcceleratorError.noDriver` or `.noVisibleDevice`.
    package static func deviceCount() throws -> Int {
        try load()
        let count = Int(ox_gpu_count())
        guard count > 0 else { throw AcceleratorError.noVisibleDevice }
        return count
    }

    /// One for each GPU that this process may use; none without a driver.
    package static var deviceNames: [String] { (0..<((try? deviceCount()) ?? 0)).map { GPUModel($0).name } }

    /// The newest major version of CUDA that the loaded driver supports, such as 12; nil if it does not say.
    static var supportedVersion: Int? {
        let version = Int(ox_gpu_driver_version())
        return version > 0 ? version / 1000 : nil
    }

    /// - Throws: `AcceleratorError.noDriver`.
    static func load() throws {
        try check(ox_preload(file)) { _ in .noDriver }
    }
}
