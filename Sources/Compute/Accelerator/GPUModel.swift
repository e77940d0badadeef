import CONNXRuntime
import Tensor

/// One NVIDIA GPU, and which build of ONNX Runtime has kernels for it.
struct GPUModel {
    let name: String
    /// Tells it from other cards of the same model.
    let uuid: [UInt8]
    /// Such as 86 for 8.6; nil if the driver does not say.
    let capability: Int?
    /// Such as 92900 for 9.29.0; nil before cuDNN is loaded.
    private let cudnn: Int?

    /// cuDNN 9.11 dropped the GPUs that CUDA 13 dropped.
    private static let firstCuDNNWithoutOldGPUs = 91100
    private static let oldestCapability = 60

    init(_ index: Int) {
        var gpu = ox_gpu_describe(Int32(index))
        let name = withUnsafeBytes(of: &gpu.name) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
        self.name = name.isEmpty ? "NVIDIA GPU" : name
        uuid = withUnsafeBytes(of: &gpu.uuid) { Array($0) }
        capability = gpu.capability > 0 ? Int(gpu.capability) : nil
        cudnn = gpu.cudnn_version > 0 ? Int(gpu.cudnn_version) : nil
    }

    var cudnnText: String? { cudnn.map { "\($0 / 10000).\($0 / 100 % 100)" } }

    /// Pascal and Volta, such as P100 and V100.
    private var isOld: Bool { capability.map { $0 < RuntimeWheels.oldestCapabilityOfCUDA13 } ?? false }

    private static var capabilities: [Int] {
        (0..<((try? CUDADriver.deviceCount()) ?? 0)).compactMap { GPUModel($0).capability }
    }

    /// The command that installs ONNX Runtime for the driver and the GPUs of this machine; the newest where there are none.
    static var installation: String {
        RuntimeWheels.current.installation(capabilities: capabilities, driver: CUDADriver.supportedVersion)
    }

    /// The same for a runtime that may run on any driver.
    static var installationForCUDA12: String { RuntimeWheels.current.alternative(capabilities: capabilities) }

    /// - Throws: `UnsupportedGPU` if the libraries are known to lack kernels for it.
    func check(_ runtime: ONNXRuntime) throws {
        guard let capability else { return }
        let gpu = "\(name) (compute capability \(capability / 10).\(capability % 10))"
        guard capability >= Self.oldestCapability else {
            throw UnsupportedGPU(
                description: "\(gpu) is too old: ONNX Runtime needs 6.0 or newer. Use --device cpu.")
        }
        let advice = "Delete its folder, then install: \(Self.installation)"
        // What a library was built for is known only of the published wheel.
        let isWheelWithoutPTX =
            runtime.version.hasPrefix("1.32.") && runtime.path.contains("/onnxruntime/capi/")
        if runtime.cudaVersion ?? 0 >= 13,
            isOld || !RuntimeWheels.current.newestSupports(capability) && isWheelWithoutPTX
        {
            throw UnsupportedGPU(
                description:
                    "\(runtime.path): ONNX Runtime \(runtime.version) has no kernels for \(gpu). \(advice)")
        }
        if isOld, let cudnn, let cudnnText, cudnn >= Self.firstCuDNNWithoutOldGPUs {
            throw UnsupportedGPU(
                description: "\(runtime.path): cuDNN \(cudnnText) has no kernels for \(gpu). \(advice)")
        }
    }
}

private struct UnsupportedGPU: UserFacingError {
    let description: String
    let exitCode: Int32 = 69
    let endsRun = true
}
