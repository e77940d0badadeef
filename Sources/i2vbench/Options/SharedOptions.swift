import Accelerator
import ArgumentParser
import Foundation
import I2VBenchKit
import Tensor

/// The options for device, threads and precision of every command that runs a network.
typealias ComputeOptions = ComputeOptionsFor<Device>
/// The same for commands that can divide their videos among several devices.
typealias SharedComputeOptions = ComputeOptionsFor<DeviceList>

/// The value of `--device`.
protocol DeviceArgument: ExpressibleByArgument, Sendable {
    static var cpu: Self { get }
    static var help: String { get }
    var first: Device { get }
}

struct ComputeOptionsFor<Devices: DeviceArgument>: ParsableArguments {
    @OptionGroup var workers: ThreadOption

    @Option(name: .customLong("device"), help: .value("device", Devices.help + " The default is cpu."))
    var chosenDevice: Devices?

    var device: Devices { chosenDevice ?? .cpu }

    @OptionGroup var arithmetic: PlanArguments<Groups.Arithmetic>

    var hasPrecision: Bool { arithmetic.given["precision"] != nil }

    /// The setting for `Compute.$current.withValue`. The device is opened by `Compute.checked()`.
    var compute: Compute {
        var compute = arithmetic.given.configuration.compute
        compute.threads = workers.count
        compute.device = device.first
        compute.choosePrecision(hasPrecision ? compute.precision : nil)
        return compute
    }
}

struct ThreadOption: ParsableArguments {
    @Option(help: "Worker threads (default: all CPU cores). Results do not depend on it.")
    var threads: Int?

    var count: Int { threads ?? ProcessInfo.processInfo.activeProcessorCount }
}

/// Throws `ValidationError` with the message `problem` unless the condition holds.
func require(_ holds: Bool, _ problem: @autoclosure () -> String) throws {
    if !holds { throw ValidationError(problem()) }
}

extension ArgumentHelp {
    /// Returns help with a name for the option's value, as in `--out <folder>`.
    static func value(_ name: String, _ text: String) -> ArgumentHelp { ArgumentHelp(text, valueName: name) }
}

extension Device: ExpressibleByArgument {
    public init?(argument: String) { try? self.init(named: argument) }
    public static var allValueStrings: [String] { ["cpu", "cuda"] }
    public var defaultValueDescription: String { name }
}

extension Device: DeviceArgument {
    static let help = "Device for the networks; cuda:1 is the second GPU. GPUs are experimental."
    var first: Device { self }
}

extension DeviceList: DeviceArgument {
    static let help = PlanOption.device.help

    package init?(argument: String) { try? self.init(argument) }
    package static var allValueStrings: [String] { ["cpu", "cuda", "cuda:0,1", "cuda:all"] }
    package var defaultValueDescription: String { name }
}

/// The exit codes of `i2vbench`.
enum ExitStatus: Int32, Sendable {
    /// Everything asked for was done.
    case success = 0
    /// Something failed that no other code describes.
    case failure = 1
    /// Some samples or metrics could not be computed; the rest was.
    case partial = 2
    /// `compare --fail-if-worse`: significantly worse, and not shown to be within the margin.
    case worse = 3
    /// `compare --fail-if-worse`: neither shown to be worse nor within the margin.
    case undecided = 4
    /// The command line was not understood.
    case usage = 64
    /// An input is not what it should be.
    case badData = 65
    /// A checkpoint that is needed is not on this machine.
    case weightsUnavailable = 69
    /// Ctrl-C; the state was saved.
    case interrupted = 130

    /// Thrown by a command to end with this status without another message.
    var exit: ExitCode { ExitCode(rawValue) }
}

/// Checks that the process may open enough files.
enum OpenFiles {
    /// A run has about a dozen files open. With a lower limit than this, system libraries end the process without a message.
    private static let fewest = 32

    static func check() throws {
        var limit = rlimit()
        guard getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0, limit.rlim_cur < fewest
        else { return }
        throw RunnerError.option(
            "ulimit -n", expected: "at least \(fewest) open files", found: "\(limit.rlim_cur)",
            advice: "Raise the limit with `ulimit -n 1024`.")
    }
}
