import CONNXRuntime
import Foundation

/// Compiles kernels for a device.
package protocol KernelCompiler: Sendable {
    /// Starts a kernel on a stream. The first argument points to the kernel's parameter, a list of addresses.
    typealias Start =
        @Sendable (_ operands: UnsafeMutableRawPointer, _ stream: UnsafeMutableRawPointer?) throws -> Void

    func compile(_ launches: [KernelLaunch]) throws -> [Start]
}

/// The operator `Kernel` of one session, which ONNX Runtime calls for each node of a `FusedGraph` that is ours.
final class KernelOperator: Sendable {
    private let starts: [KernelCompiler.Start]

    init(_ launches: [KernelLaunch], compiler: any KernelCompiler) throws {
        starts = try compiler.compile(launches)
    }

    /// It is valid as long as this object.
    func binding(isHalf: Bool) -> ox_kernels {
        ox_kernels(type: isHalf ? OX_FLOAT16 : OX_FLOAT, state: Unmanaged.passUnretained(self).toOpaque()) {
            state, index, operands, stream in
            do {
                try Unmanaged<KernelOperator>.fromOpaque(state!).takeUnretainedValue()
                    .starts[Int(index)](operands!, stream)
                return nil
            } catch {
                return strdup("\(error)")
            }
        }
    }
}
