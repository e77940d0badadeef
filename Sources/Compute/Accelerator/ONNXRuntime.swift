import CONNXRuntime
import Foundation
import Tensor

/// ONNX Runtime, which runs recorded networks on GPUs. It is looked for when a device is first asked for.
package final class ONNXRuntime: @unchecked Sendable {
    let library: OpaquePointer
    /// The file that was loaded.
    package let path: String
    /// Such as `1.32.0`.
    package let version: String
    /// What the library was built with, which says nothing of this machine: `CUDAExecutionProvider`, ….
    let providers: Set<String>

    /// The variable that names the library or a folder with it.
    package static let variable = "I2VBENCH_ONNXRUNTIME"
    /// Where the library is expected if it is neither named nor found by the loader.
    package static let folder = "~/.local/share/i2vbench/onnxruntime"
    /// The command that installs the library with all that it needs for a GPU. It asks for the build for Python 3.12, because
    /// pip would otherwise pick an outdated release on an old Python. Only the shared library is used, so any Python will do.
    package static let installation = "\(pip) 'onnxruntime-gpu[cuda,cudnn]'"
    /// The oldest version whose CUDA provider runs all networks. It is built for CUDA 12, which older drivers need.
    package static let oldestForCUDA = "1.26.0"
    /// What installs that version.
    static let installationForCUDA12 = "\(pip) 'onnxruntime-gpu[cuda,cudnn]==\(oldestForCUDA)'"
    private static let pip = "pip install --target \(folder) --only-binary :all: --python-version 3.12"

    /// The library of this process. A second one would start a second environment.
    private static let found = Result { try ONNXRuntime(environment: ProcessInfo.processInfo.environment) }

    /// - Throws: `AcceleratorError` saying what is missing.
    package static func shared() throws -> ONNXRuntime { try found.get() }

    init(environment: [String: String]) throws {
        // It would report its use to its maker.
        setenv("ORT_DISABLE_TELEMETRY", "1", 0)
        var found: OpaquePointer?
        var refused: AcceleratorError?
        for candidate in Self.candidates(environment) {
            // The loader may find one for processors only or an old one, which must not hide one for GPUs.
            if let found, Self.providers(of: found).contains(Self.cuda),
                Self.isRecentEnoughForCUDA(String(cString: ox_version(found)))
            {
                break
            }
            var library: OpaquePointer?
            if let message = ox_open(candidate, &library) {
                defer { free(message) }
                let reason = String(cString: message)
                let isMissing =
                    candidate.contains("/")
                    ? !FileManager.default.fileExists(atPath: candidate) : reason.contains("No such file")
                if !isMissing { refused = .unusable(path: candidate, reason: reason) }
            } else {
                found = library
            }
        }
        guard let library = found else {
            let named = environment[Self.variable].flatMap { $0.isEmpty ? nil : $0 }
            throw refused ?? .noLibrary(named: named)
        }
        self.library = library
        path = String(cString: ox_path(library))
        version = String(cString: ox_version(library))
        providers = Self.providers(of: library)
    }

    private static let cuda = "CUDAExecutionProvider"

    /// Older versions open, but reject channels-last convolutions or lack kernels for pooling and resizing.
    package static func isRecentEnoughForCUDA(_ version: String) -> Bool {
        func numbers(_ version: String) -> [Int] {
            version.split(separator: ".").prefix(2).map { Int($0) ?? 0 }
        }
        return !numbers(version).lexicographicallyPrecedes(numbers(oldestForCUDA))
    }

    private static func providers(of library: OpaquePointer) -> Set<String> {
        let names = ox_providers(library)!
        defer { free(names) }
        return Set(String(cString: names).split(separator: " ").map(String.init))
    }

    /// What to try, in this order: the file or folder that the variable names, alone; else the library that the loader
    /// finds, then the one in the folder where the installation puts it.
    static func candidates(_ environment: [String: String]) -> [String] {
        if let named = environment[variable], !named.isEmpty { return [file(at: named)] }
        let home = environment["HOME"].map { folder.replacing("~", with: $0) }
        return ["libonnxruntime.so.1", file(at: home ?? NSString(string: folder).expandingTildeInPath)]
    }

    /// The path itself, or the library in the folder that it names: one that pip filled, or one with libraries.
    private static func file(at path: String) -> String {
        var isFolder: ObjCBool = false
        guard FileManager.default.fileExists(atPath: path, isDirectory: &isFolder), isFolder.boolValue else {
            return path
        }
        for folder in ["\(path)/onnxruntime/capi", "\(path)/lib", path] {
            let files = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
            let libraries = files.filter { $0.hasPrefix("libonnxruntime.so") }
            let newest = libraries.max { $0.compare($1, options: .numeric) == .orderedAscending }
            if let newest { return "\(folder)/\(newest)" }
        }
        return "\(path)/libonnxruntime.so.1"
    }

    /// Opens what the CUDA provider needs and would not find by itself: pip puts CUDA's libraries into folders of their
    /// own beside ONNX Runtime, where no loader looks.
    ///
    /// - Throws: `AcceleratorError` naming the first library that is missing.
    func loadCUDA() throws {
        guard providers.contains(Self.cuda) else {
            throw AcceleratorError.onlyProcessor(path: path)
        }
        guard Self.isRecentEnoughForCUDA(version) else {
            throw AcceleratorError.tooOldForCUDA(path: path, version: version)
        }
        try CUDADriver.load()
        try loadToolkit()
    }

    /// Every build needs other libraries of CUDA; its provider names them, all but cuDNN: recent ones look for it only when
    /// they first need it.
    private func loadToolkit() throws {
        if let needed = cudaVersion, let supported = CUDADriver.supportedVersion, supported < needed {
            throw AcceleratorError.oldDriver(path: path, needed: needed, supported: supported)
        }
        var waiting = toolkitFiles
        // Some need others of them.
        while !waiting.isEmpty {
            let failed = waiting.compactMap { file -> (file: String, reason: String)? in
                guard let message = ox_preload(file) else { return nil }
                defer { free(message) }
                return (file, String(cString: message))
            }
            guard failed.count < waiting.count else {
                throw AcceleratorError.missing(library: failed[0].file, reason: failed[0].reason)
            }
            waiting = failed.map(\.file)
        }
    }

    /// Paths, or names for the loader.
    var toolkitFiles: [String] { (providerLibraries + ["libcudnn.so.9"]).map { toolkitFile($0) ?? $0 } }

    /// The same for the compiler of our own kernels, which is optional.
    var compilerFile: String? { cudaVersion.map { "libnvrtc.so.\($0)" }.map { toolkitFile($0) ?? $0 } }

    private var providerLibraries: [String] {
        let folder = URL(fileURLWithPath: path).deletingLastPathComponent()
        return SharedLibrary.needs(of: folder.appendingPathComponent("libonnxruntime_providers_cuda.so").path)
    }

    /// The major version of CUDA that it was built for, from the name of CUDA's runtime, such as `libcudart.so.13`.
    var cudaVersion: Int? {
        let prefix = "libcudart.so."
        return providerLibraries.first { $0.hasPrefix(prefix) }.flatMap { Int($0.dropFirst(prefix.count)) }
    }

    /// A library of CUDA's packages, `nvidia/*/lib` beside the package of ONNX Runtime.
    private func toolkitFile(_ name: String) -> String? {
        let packages = URL(fileURLWithPath: path).deletingLastPathComponent().deletingLastPathComponent()
            .deletingLastPathComponent().appendingPathComponent("nvidia").path
        let folders = (try? FileManager.default.contentsOfDirectory(atPath: packages)) ?? []
        return folders.sorted().map { "\(packages)/\($0)/lib/\(name)" }
            .first(where: FileManager.default.fileExists)
    }
}

/// Why a device cannot be used.
package enum AcceleratorError: UserFacingError, DeviceFailure, Hashable {
    case unknownDevice(found: String)
    /// - Parameter named: the path that the variable names.
    case noLibrary(named: String?)
    case unusable(path: String, reason: String)
    case onlyProcessor(path: String)
    case tooOldForCUDA(path: String, version: String)
    case noDriver
    /// The library at `path` was built for a newer major version of CUDA than the driver supports.
    case oldDriver(path: String, needed: Int, supported: Int)
    /// The driver reports no GPU at all.
    case noVisibleDevice
    case noDevice(index: Int, count: Int)
    case missing(library: String, reason: String)
    /// ONNX Runtime refused a graph, or its run failed.
    case refused(device: String, reason: String)

    package var description: String {
        switch self {
        case .unknownDevice(let found):
            "unknown device “\(found)”; expected cpu, cuda or cuda:N."
        case .noLibrary(let named?):
            "\(ONNXRuntime.variable): expected ONNX Runtime's library or a folder with it, found none at \(named)."
        case .noLibrary:
            "GPUs need ONNX Runtime, which was not found. Install it: \(GPUModel.installation), or set "
                + "\(ONNXRuntime.variable) to its folder."
        case .unusable(let path, let reason):
            "\(path): expected ONNX Runtime 1.\(OX_API_VERSION) or newer, found a library that does not open "
                + "(\(reason)). Install another one: \(GPUModel.installation)"
        case .onlyProcessor(let path):
            "\(path) was built for processors only. Install the one for GPUs: \(GPUModel.installation)"
        case .tooOldForCUDA(let path, let version):
            "\(path): GPUs need ONNX Runtime \(ONNXRuntime.oldestForCUDA) or newer, found \(version). Remove it, then "
                + (RuntimeWheels.current == .arm
                    ? "install: \(GPUModel.installation)"
                    : "install one that works with CUDA 12 and 13 drivers: \(GPUModel.installationForCUDA12)")
        case .oldDriver(let path, let needed, let supported):
            "\(path) needs a driver for CUDA \(needed), but this machine's supports CUDA \(supported). Update the driver"
                + (supported < 12
                    ? "."
                    : ", or remove this ONNX Runtime and install the one for CUDA 12: "
                        + GPUModel.installationForCUDA12)
        case .noVisibleDevice:
            "The NVIDIA driver reports no GPU. Check `nvidia-smi` and CUDA_VISIBLE_DEVICES; in a job or container, "
                + "request a GPU."
        case .noDriver: "This machine has no NVIDIA driver (libcuda.so.1 was not found)."
        case .noDevice(let index, 0):
            "cuda:\(index): this machine has 0 NVIDIA GPUs that can be used. Choose another machine, or check CUDA_VISIBLE_DEVICES."
        case .noDevice(let index, 1):
            "cuda:\(index): this machine has 1 NVIDIA GPU that can be used. Choose cuda:0."
        case .noDevice(let index, let count):
            "cuda:\(index): this machine has \(count) NVIDIA GPUs that can be used. Choose cuda:0 to cuda:\(count - 1)."
        case .missing(let library, let reason):
            "The GPU needs \(library), which does not open (\(reason)). Install it: \(GPUModel.installation)"
        case .refused(let device, _) where isOutOfMemory:
            "\(device) has too little free memory. Use smaller frames or a smaller batch, or end other programs on this GPU."
        case .refused(let device, let reason) where reason.contains("no kernel image"):
            "\(device): this ONNX Runtime has no kernels for the GPU (\(reason)). Delete its folder, then install: "
                + GPUModel.installationForCUDA12
        case .refused(let device, let reason): "\(device): \(reason)"
        }
    }

    /// A lost device ends a run. A video that needs more memory than the device has fails alone.
    package var endsRun: Bool { !isOutOfMemory }

    package var isOutOfMemory: Bool {
        guard case .refused(_, let reason) = self else { return false }
        return ox_is_out_of_memory(reason)
    }

    package var exitCode: Int32 {
        switch self {
        case .unknownDevice: 64
        case .refused: 1
        case .noLibrary, .unusable, .onlyProcessor, .tooOldForCUDA, .noDriver, .oldDriver, .noVisibleDevice,
            .noDevice, .missing:
            69
        }
    }
}

/// Throws when a function of the C interface answers with a message.
func check(_ message: UnsafeMutablePointer<CChar>?, _ error: (String) -> AcceleratorError) throws {
    guard let message else { return }
    defer { free(message) }
    throw error(String(cString: message))
}
