import CKernels
import Dispatch
import Foundation
import Synchronization

/// How operations run: threads, precision and instruction set. Results never depend on `threads`.
package struct Compute: Sendable, Hashable {
    /// Maximum number of worker threads for one operation.
    package var threads: Int
    /// Precision of the products in linear layers, convolutions and attention. On the CPU, everything else uses Float32.
    package var precision: Precision
    /// Whether 3×3 convolutions may use Winograd's algorithm. Its rounding error is about 3.5 times that of reordering
    /// sums.
    package var allowsWinograd: Bool
    /// Instruction set of the kernels.
    package var tier: KernelTier
    /// Where the large networks run (see `DeviceFunction`); everything else runs on the processor.
    package var device: Device
    /// Whether a GPU may round the factors of Float32 products to TF32. Set only while a network runs that tolerates it.
    package var usesTF32 = false
    /// Whether full-size generators and the main networks of metrics compute in int16 although `precision` is fp32.
    package var defaultsToInt16 = false
    /// The value of `--metric-precision`, which overrides `precision` and the default for metrics. It is nil if not given.
    package var metricPrecision: Precision?
    /// Whether layers keep only their int16 weights once they have run in int16. Set it only while a network runs that always
    /// computes in int16.
    package var releasesFloatWeights = false
    /// Replaces the fastest instructions of the tier, to test the others.
    package var forcedInt16Instructions: Int16Instructions?

    package init(
        threads: Int = ProcessInfo.processInfo.activeProcessorCount, precision: Precision = .float32,
        allowsWinograd: Bool = true, tier: KernelTier = .standard, device: Device = .cpu
    ) {
        precondition(threads > 0, "at least one thread is needed")
        precondition(tier <= .best, "this processor has no \(tier)")
        (self.threads, self.precision) = (threads, precision)
        (self.allowsWinograd, self.tier, self.device) = (allowsWinograd, tier, device)
    }

    /// The settings for operations in the current task.
    @TaskLocal package static var current = Compute()

    /// Returns these settings if this machine supports them. Opens the device.
    ///
    /// - Throws: `ComputeError` if the device does not support the precision, or the device's error.
    package func checked() throws -> Compute {
        try checkPrecision()
        try device.runner?.open()
        return self
    }

    /// Arm processors multiply int16 more slowly than fp32. The default never depends on the model of an x86 processor, so that all
    /// machines of a cluster give the same results.
    #if arch(x86_64)
        private static let gainsFromInt16 = true
    #else
        private static let gainsFromInt16 = false
    #endif

    /// Sets the precision that the user has asked for, or the default of the device if `asked` is nil.
    package mutating func choosePrecision(_ asked: Precision?) {
        precision = asked ?? device.generatorPrecision
        defaultsToInt16 = asked == nil && device == .cpu && allowsWinograd && Self.gainsFromInt16
    }

    /// The settings that a generator runs with.
    package func generating(isFullSize: Bool) -> Compute {
        var compute = self
        if isFullSize, defaultsToInt16, device == .cpu { compute.precision = .int16 }
        return compute
    }

    /// The settings of the metrics' networks, apart from those that `NetworkPrecision` lets compute with fewer bits.
    package var scoring: Compute {
        var compute = self
        if device != .cpu || metricPrecision != nil { compute.precision = .float32 }
        return compute
    }

    /// Whether the networks of metrics that tolerate int16 use it, although the others compute in fp32.
    package var allowsInt16InMetrics: Bool {
        guard device == .cpu else { return false }
        return metricPrecision == .int16 || metricPrecision == nil && defaultsToInt16
    }

    /// Whether networks that tolerate TF32 use it: on a GPU, unless the user has asked for fp32 or exact results.
    package var allowsTF32: Bool {
        device.name.hasPrefix("cuda") && precision == .float16 && metricPrecision == nil && allowsWinograd
            && !Self.isTF32Overridden
    }

    /// Names the settings that change the last digits of results, such as `fp32` or `fp16-cuda`. Threads and kernel tiers are not
    /// among them.
    package var arithmeticLabel: String {
        precision.rawValue + (allowsWinograd ? "" : "-exact") + (device == .cpu ? "" : "-\(device.kind)")
    }

    /// NVIDIA's libraries obey this variable, so labels have to as well.
    private static let isTF32Overridden = ProcessInfo.processInfo.environment["NVIDIA_TF32_OVERRIDE"] == "0"

    /// Whether this machine has the device.
    package var hasDevice: Bool { device.runner.map { (try? $0.open()) != nil } ?? true }

    /// Leaves the device closed: plans for another machine's are made here, too.
    ///
    /// - Throws: `ComputeError` if the device does not support the precision.
    package func checkPrecision() throws {
        for wanted in [precision, metricPrecision ?? .float32] {
            let isAvailable =
                switch wanted {
                case .float32: true
                case .float16: device != .cpu
                case .int16: device == .cpu
                }
            guard isAvailable else { throw ComputeError.precisionUnavailable(wanted, device: device.name) }
        }
    }
}

extension Device {
    /// The name without the number, because all GPUs of a machine compute alike.
    package var kind: String { String(name.prefix { $0 != ":" }) }
}

/// The precision of matrix products on the processor, and of whole networks on a device.
package enum Precision: String, Sendable, Codable, CaseIterable {
    case float32 = "fp32"
    /// Only on devices.
    case float16 = "fp16"
    /// Only on the processor: factors are scaled and rounded to 16-bit integers, whose products are summed exactly.
    case int16
}

/// Instruction sets that kernels are written for.
package enum KernelTier: Int32, Sendable, CaseIterable, Comparable {
    case portable = 0
    case avx2 = 1
    case avx512 = 2

    /// The fastest tier of this processor.
    package static let best = KernelTier(rawValue: ck_best_tier()) ?? .portable

    /// Environment variable that selects a tier, to compare processors or to get identical results on different ones.
    package static let variable = "I2VBENCH_KERNELS"

    /// The tier that `environment` selects, or the fastest if it selects none.
    ///
    /// - Throws: `ComputeError.kernels` for an unknown tier, or one that this processor does not support.
    package static func chosen(_ environment: [String: String]) throws -> KernelTier {
        guard let name = environment[variable], !name.isEmpty else { return .best }
        guard let tier = allCases.first(where: { "\($0)" == name }), tier <= .best else {
            throw ComputeError.kernels(found: name, known: allCases.filter { $0 <= .best }.map { "\($0)" })
        }
        return tier
    }

    /// The default tier of this process.
    package static let standard = (try? chosen(ProcessInfo.processInfo.environment)) ?? .best

    package static func < (left: KernelTier, right: KernelTier) -> Bool { left.rawValue < right.rawValue }
}

/// What products in int16 are computed with. Integer sums are exact, so the choice changes no result.
package enum Int16Instructions: Int32, Sendable, CaseIterable {
    case portable, avx2, avx512, vnni
    /// VNNI with fewer products and more additions.
    case paired

    /// Those that this processor has for a tier.
    package static func available(for tier: KernelTier) -> [Int16Instructions] {
        switch tier {
        case .portable: [.portable]
        case .avx2: [.avx2]
        case .avx512: ck_has_vnni() != 0 ? [.avx512, .vnni, .paired] : [.avx512]
        }
    }

    package static func fastest(for tier: KernelTier) -> Int16Instructions {
        switch tier {
        case .portable: .portable
        case .avx2: .avx2
        case .avx512: fastestWithAVX512
        }
    }

    /// The processor is asked only once, because that is slow in a virtual machine.
    private static let fastestWithAVX512: Int16Instructions = {
        if ck_prefers_paired() != 0 { return .paired }
        return ck_has_vnni() != 0 ? .vnni : .avx512
    }()

    static var current: Int16Instructions {
        Compute.current.forcedInt16Instructions ?? fastest(for: Compute.current.tier)
    }
}

/// Runs tasks on `Compute.current.threads` threads.
package enum Parallel {
    /// Calls `body` once for every index in `0 ..< count`, on any thread, in no particular order.
    package static func forEach(_ count: Int, _ body: @Sendable (Int) -> Void) {
        // A graph is recorded in one order.
        let workers = Graph.isRecording ? 1 : min(Compute.current.threads, count)
        guard workers > 1 else {
            for index in 0..<max(count, 0) { body(index) }
            return
        }
        let tasks = TaskCounter(count)
        DispatchQueue.concurrentPerform(iterations: workers) { _ in tasks.drain(body) }
    }

    /// Splits `0 ..< count` into ranges of at least `grain` elements and calls `body` for each.
    ///
    /// The result for an element must not depend on how the range is split.
    package static func ranges(_ count: Int, grain: Int, _ body: @Sendable (Range<Int>) -> Void) {
        guard count > 0 else { return }
        let pieces = max(1, min(Compute.current.threads * 4, count / max(grain, 1)))
        forEach(pieces) { piece in
            body(count * piece / pieces..<count * (piece + 1) / pieces)
        }
    }

    /// Returns the results of `body` for every index, using up to `lanes` threads at a time, or all.
    ///
    /// The threads of `Compute.current` are shared out among them. For many small tasks this is faster than running
    /// each operation on all threads.
    ///
    /// - Throws: the error of the lowest index that failed.
    package static func map<Value: Sendable, Failure: Error>(
        _ count: Int, lanes: Int? = nil, _ body: @Sendable (Int) throws(Failure) -> Value
    ) throws(Failure) -> [Value] {
        let workers = Graph.isRecording ? 1 : min(lanes ?? Compute.current.threads, count)
        guard workers > 1 else { return try (0..<max(count, 0)).map(body) }
        var compute = Compute.current
        compute.threads = max(compute.threads / workers, 1)
        let results = Mutex<[Result<Value, Failure>?]>(Array(repeating: nil, count: count))
        let tasks = TaskCounter(count)
        DispatchQueue.concurrentPerform(iterations: workers) { [compute] _ in
            Compute.$current.withValue(compute) {
                tasks.drain { index in
                    let result = Result { () throws(Failure) in try body(index) }
                    results.withLock { $0[index] = result }
                }
            }
        }
        return try results.withLock { $0 }.map { (result) throws(Failure) in try result!.get() }
    }
}

/// Hands out every number below a count once, to whoever asks.
private final class TaskCounter: Sendable {
    private let count: Int
    private let next = Atomic<Int>(0)

    init(_ count: Int) { self.count = count }

    func drain(_ body: (Int) -> Void) {
        while true {
            let index = next.wrappingAdd(1, ordering: .relaxed).oldValue
            guard index < count else { return }
            body(index)
        }
    }
}

/// A compute setting that this machine does not support.
package enum ComputeError: UserFacingError, Hashable {
    case precisionUnavailable(Precision, device: String)
    case kernels(found: String, known: [String])

    package var description: String {
        switch self {
        case .precisionUnavailable(let precision, let device):
            "precision \(precision.rawValue) is not available on \(device). Use precision "
                + (device == "cpu" ? "fp32 or int16, or a GPU with --device cuda." : "fp16 or fp32.")
        case .kernels(let found, let known):
            "\(KernelTier.variable): expected kernels that this processor has (\(known.joined(separator: ", "))), found "
                + "“\(found)”."
        }
    }

    package var exitCode: Int32 {
        switch self {
        case .precisionUnavailable: 1
        case .kernels: 64
        }
    }
}

/// An error with a message for users and an exit code.
///
/// The message names the file or id, what was expected, what was found and what to do.
package protocol UserFacingError: Error, CustomStringConvertible {
    /// The exit code of a command that stops because of this error: 1 failure, 65 bad data,
    /// 69 weights unavailable.
    var exitCode: Int32 { get }

    /// Whether it would hit every other video, too, as a full disk does; a run then stops. Other errors cost one video.
    var endsRun: Bool { get }
}

extension Error {
    /// Whether it would hit every other video, too, or was asked for; a run then stops.
    package var endsRun: Bool {
        self is CancellationError || (self as? any UserFacingError)?.endsRun == true
    }
}

extension UserFacingError {
    package var endsRun: Bool { false }
}
