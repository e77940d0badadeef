import CONNXRuntime
import Foundation

/// NVIDIA's compiler for CUDA C as a library. It comes with ONNX Runtime's other libraries, so building needs no CUDA.
package struct NVRTC: @unchecked Sendable {
    private typealias Program = OpaquePointer
    private typealias Text = UnsafePointer<CChar>
    private typealias Numbers = UnsafeMutablePointer<Int32>
    private typealias Size = @convention(c) (Program?, UnsafeMutablePointer<Int>) -> Int32
    private typealias Content = @convention(c) (Program?, UnsafeMutableRawPointer?) -> Int32

    private let library: LoadedLibrary
    /// Such as `13.0`.
    package let version: String
    /// The compute capabilities that it compiles for, such as 86 for 8.6.
    package let capabilities: [Int]

    /// Returns nil if there is no such library.
    ///
    /// - Parameter file: a path, or a name for the loader.
    package init?(file: String) {
        guard let library = LoadedLibrary(file) else { return nil }
        self.library = library
        var major: Int32 = 0
        var minor: Int32 = 0
        _ = library["nvrtcVersion", (@convention(c) (Numbers, Numbers) -> Int32).self](&major, &minor)
        version = "\(major).\(minor)"
        // It opens this library by name, which the loader does not find in pip's folder.
        let builtins = "libnvrtc-builtins.so.\(version)"
        guard
            LoadedLibrary(file.prefix(file.count - URL(filePath: file).lastPathComponent.count) + builtins)
                != nil
        else { return nil }

        var count: Int32 = 0
        _ = library["nvrtcGetNumSupportedArchs", (@convention(c) (Numbers) -> Int32).self](&count)
        var supported = [Int32](repeating: 0, count: Int(count))
        _ = library["nvrtcGetSupportedArchs", (@convention(c) (Numbers) -> Int32).self](&supported)
        capabilities = supported.map(Int.init)
    }

    /// Returns machine code, which any driver for this major version of CUDA can load.
    package func compile(_ source: String, capability: Int) throws -> Data {
        typealias Create =
            @convention(c) (UnsafeMutablePointer<Program?>, Text, Text?, Int32, Text?, Text?) -> Int32
        typealias Compile = @convention(c) (Program?, Int32, UnsafePointer<Text?>) -> Int32
        typealias Destroy = @convention(c) (UnsafeMutablePointer<Program?>) -> Int32

        var program: Program?
        _ = library["nvrtcCreateProgram", Create.self](&program, source, nil, 0, nil, nil)
        defer { _ = library["nvrtcDestroyProgram", Destroy.self](&program) }
        func result(_ kind: String) -> Data {
            var size = 0
            _ = library["nvrtcGet\(kind)Size", Size.self](program, &size)
            var bytes = Data(count: size)
            _ = bytes.withUnsafeMutableBytes {
                library["nvrtcGet\(kind)", Content.self](program, $0.baseAddress)
            }
            return bytes
        }
        let options = ["--gpu-architecture=sm_\(capability)", "--std=c++17"]
        let memory = CMemory()
        let status = withExtendedLifetime(memory) {
            library["nvrtcCompileProgram", Compile.self](program, Int32(options.count), memory.texts(options))
        }
        guard status == 0 else {
            let log = String(decoding: result("ProgramLog").dropLast(), as: UTF8.self)
            throw KernelFailure(description: "NVRTC \(version) does not compile a kernel (\(status)): \(log)")
        }
        return result("CUBIN")
    }
}

struct KernelFailure: Error, CustomStringConvertible {
    let description: String
}

/// One of NVIDIA's libraries. It stays open until the process ends.
struct LoadedLibrary: @unchecked Sendable {
    private let handle: UnsafeMutableRawPointer

    init?(_ file: String) {
        guard let handle = dlopen(file, RTLD_NOW) else { return nil }
        self.handle = handle
    }

    /// - Precondition: the function is in every version of the library that ONNX Runtime works with.
    subscript<Function>(name: String, type: Function.Type) -> Function {
        guard let address = dlsym(handle, name) else { preconditionFailure("NVIDIA's library lacks \(name)") }
        return unsafeBitCast(address, to: type)
    }
}
