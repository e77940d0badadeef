import Generators
import Harness
import KernelCases
import Networks
import Records
import Tensor

/// Compares a device with this package's CPU kernels, on every operation and on a small U-Net. `doctor` uses it as the first
/// test of a new GPU.
package struct DeviceCheck: Sendable {
    package typealias Finding = OperationCheck.Finding

    package let device: Device

    package init(_ device: Device) { self.device = device }

    /// Checks everything; takes up to a minute.
    package func run() throws -> [Finding] {
        try device.runner?.open()
        let inHalfPrecision = operations(.float16).map { finding in
            var named = finding
            named.operation += " in fp16"
            return named
        }
        return operations(.float32) + inHalfPrecision + [.float32, .float16].map(denoiser)
    }

    /// Returns the worst result among the small test cases of each operation, in the kernel table's order.
    package func operations(_ precision: Precision) -> [Finding] {
        device.runner.map { OperationCheck($0, precision: precision).run() } ?? []
    }

    private func denoiser(_ precision: Precision) -> Finding {
        let name = "U-Net in \(precision.rawValue)"
        let tolerance = precision == .float32 ? 1e-5 : 6e-3
        do {
            let model = try ConsistI2VModel.demo()
            let unet = try model.unet()
            let config = model.configuration.unet
            func forward() throws -> Tensor {
                var random = TorchNormalSource(seed: 7)
                func normals(_ shape: [Int]) -> Tensor { Tensor(shape, random.normals(shape.reduce(1, *))) }
                return try unet(
                    sample: normals([1, 15, 8, 8, config.inChannels]),
                    firstFrame: normals([1, 1, 8, 8, config.inChannels]),
                    text: unet.prepare(text: normals([2, 77, config.crossAttentionDim])), timestep: 500,
                    frameStride: 3)
            }
            let expected = try forward()
            var compute = Compute.current
            compute.device = device
            compute.precision = precision
            let found = try Compute.$current.withValue(compute) { try forward() }
            return Finding(operation: name, error: found.relativeError(to: expected), tolerance: tolerance)
        } catch {
            return Finding(operation: name, tolerance: tolerance, reason: "\(error)")
        }
    }
}
