/// Where networks run. On the CPU, they call this package's kernels directly. For a GPU, they are recorded as graphs of
/// operations, which the device's `runner` executes.
public struct Device: Sendable, Hashable {
    /// Name on the command line: `cpu`, `cuda:0`.
    package let name: String
    /// Runs graphs on the device; nil for the processor.
    package let runner: (any GraphRunner)?
    /// Compares its results with those of the CPU; nil for no comparison.
    package var checker: (any DeviceChecking)?

    package static let cpu = Device(name: "cpu", runner: nil)

    package init(name: String, runner: (any GraphRunner)?) {
        self.name = name
        self.runner = runner
    }

    public static func == (left: Device, right: Device) -> Bool { left.name == right.name }

    public func hash(into hasher: inout Hasher) { hasher.combine(name) }

    /// The precision of generators unless another one is chosen; but see `Compute.defaultsToInt16`.
    package var generatorPrecision: Precision { self == .cpu ? .float32 : .float16 }
}

/// Prepares recorded networks for a device.
package protocol GraphRunner: Sendable {
    /// Whether graphs may use fused operations that only GPUs have.
    var isFused: Bool { get }

    /// Opens the device, unless it is open.
    /// - Throws: an error that says what is missing and how to get it.
    func open() throws

    /// The device with its driver and libraries; nil before it is opened.
    var details: String? { get }

    /// Free device memory in bytes; nil if the device computes in main memory.
    var freeMemory: Int? { get }

    /// All memory of the device in bytes; nil if it computes in main memory.
    var totalMemory: Int? { get }

    /// - Parameter precision: precision on the device. Inputs and outputs are always Float32.
    /// - Throws: an error that names what the device refused.
    func prepare(_ graph: Graph, precision: Precision) throws -> any PreparedGraph
}

extension GraphRunner {
    package var totalMemory: Int? { nil }
}

/// A network that is ready to run on a device.
package protocol PreparedGraph: Sendable {
    /// The outputs for inputs of the recorded shapes.
    func callAsFunction(_ inputs: [Tensor]) throws -> [Tensor]
}

/// An error of a device that may have run out of memory.
package protocol DeviceFailure: Error {
    var isOutOfMemory: Bool { get }
}

extension Error {
    package var isOutOfDeviceMemory: Bool { (self as? any DeviceFailure)?.isOutOfMemory == true }
}
