import Accelerator
import Analysis
import Checkpoints
import Files
import Foundation
import Hashing
import Planning
import Synchronization
import Tensor

/// Which checks the user wants.
package enum CheckChoice: String {
    /// Devices are compared with the CPU, and known answers are checked before long runs.
    case usual = ""
    case always, never

    package static let variable = "I2VBENCH_CHECKS"

    package init() throws {
        let text = ProcessInfo.processInfo.environment[Self.variable] ?? ""
        guard let choice = Self(rawValue: text) else {
            throw RunnerError.option(
                Self.variable, expected: "always or never", found: text,
                advice: "Unset it for the usual checks.")
        }
        self = choice
    }
}

/// Compares each network's first results on a device with those of the CPU, and remembers in the cache which have passed.
package final class DeviceChecker: DeviceChecking, @unchecked Sendable {
    /// Lends the observer, which takes calls from one thread at a time.
    package typealias Tell = ((any RunObserver) -> Void) -> Void

    private struct State {
        var settled: Set<ComparedGraph> = []
        /// Forward passes of the graphs that are not settled.
        var calls: [ComparedGraph: Int] = [:]
        var warned: Set<String> = []
        var failure: WrongDevice?
    }

    private let device: Device
    private let threads: Int
    private let cache: URL
    private let isSkipped: Bool
    private let tell: Tell
    private let record: (DeviceComparison) throws -> Void
    /// Held during a comparison, so that no other video's results pass meanwhile. It also guards `record`.
    private let state = Mutex(State())

    /// Runs `body` with checks on the current device.
    package static func checking<Value>(
        cache: URL = WeightLocator.standard.cache, observer: any RunObserver, _ body: () throws -> Value
    ) throws -> Value {
        try checking(cache: cache, tell: { $0(observer) }, record: { _ in }, body)
    }

    /// - Parameter record: is told of each graph before its first results are used.
    package static func checking<Value>(
        cache: URL,
        tell: @escaping Tell, record: @escaping (DeviceComparison) throws -> Void,
        _ body: () throws -> Value
    ) throws -> Value {
        var compute = Compute.current
        guard compute.device != .cpu else { return try body() }
        compute.device.checker = DeviceChecker(
            compute, cache: cache, isSkipped: try CheckChoice() == .never, tell, record)
        return try Compute.$current.withValue(compute, operation: body)
    }

    private init(
        _ compute: Compute, cache: URL, isSkipped: Bool, _ tell: @escaping Tell,
        _ record: @escaping (DeviceComparison) throws -> Void
    ) {
        device = compute.device
        threads = compute.threads
        self.cache = cache
        self.isSkipped = isSkipped
        self.tell = tell
        self.record = record
    }

    package func check(_ graph: ComparedGraph, compare: () throws -> CPUComparison.Result) throws {
        try state.withLock { state in
            if let failure = state.failure { throw failure }
            guard !state.settled.contains(graph) else { return }
            // After an input that proves nothing, such as a black frame, further ones are tried ever more rarely.
            state.calls[graph, default: 0] += 1
            guard state.calls[graph]?.nonzeroBitCount == 1 else { return }

            var comparison = DeviceComparison(
                network: graph.network.name, weights: graph.network.weights, device: device.kind,
                arithmetic: graph.arithmetic, difference: isSkipped ? nil : remembered(graph))
            var isSettled = true
            if !isSkipped, comparison.difference == nil {
                let result = try measure(graph, compare)
                comparison.difference = result.difference
                guard !comparison.isGross, result.difference <= result.limit ?? .infinity else {
                    let failure = WrongDevice(device: device.name, comparison: comparison)
                    state.failure = failure
                    throw failure
                }
                isSettled = result.isConclusive
                if isSettled { remember(result.difference, of: graph) }
            }
            if comparison.exceedsRounding, state.warned.insert(comparison.network).inserted {
                note(
                    "warning: on \(device.name), \(comparison.network) differs from the CPU by \(comparison.differenceText), "
                        + "more than rounding in \(comparison.arithmetic) usually does; compare a few scores with --device cpu"
                )
            }
            try record(comparison)
            if isSettled { state.settled.insert(graph) }
        }
    }

    private func note(_ text: String) { tell { $0.note(text) } }

    private func measure(_ graph: ComparedGraph, _ compare: () throws -> CPUComparison.Result) throws
        -> CPUComparison.Result
    {
        // The other videos wait, so their threads are free.
        var compute = Compute.current
        compute.threads = threads
        let start = ContinuousClock.now
        let result = try Compute.$current.withValue(compute, operation: compare)
        let figures = String(
            format: "%.1e, in %.1f s", result.difference, (ContinuousClock.now - start) / .seconds(1))
        tell {
            $0.detail(
                "compared \(graph.network.name) (\(graph.arithmetic)) with the CPU: relative difference \(figures)"
            )
        }
        return result
    }

    /// One file for each pass, so that the nodes of a cluster can share the cache. nil if the weights are not known.
    private func path(of graph: ComparedGraph) -> String? {
        guard let weights = graph.network.weights else { return nil }
        let installation = (device.runner as? Accelerator)?.installation ?? []
        let key =
            installation + [
                device.kind, device.runner?.details ?? "", I2VBenchVersion.text, graph.network.name, weights,
                graph.part,
                graph.arithmetic,
            ]
        return cache.appendingPathComponent(
            ".checks/device-\(SHA256.hex(of: key.joined(separator: "\n").utf8))"
        ).path
    }

    private func remembered(_ graph: ComparedGraph) -> Double? {
        guard let path = path(of: graph), let text = try? String(contentsOfFile: path, encoding: .utf8),
            let difference = Double(text), difference.isFinite
        else { return nil }
        return difference
    }

    private func remember(_ difference: Double, of graph: ComparedGraph) {
        guard let path = path(of: graph) else { return }
        do {
            try RunnerError.makeFolder(path.parentFolder)
            try PartialFile.write(Data("\(difference)".utf8), to: path)
        } catch {
            note(
                "note: \(path.parentFolder) cannot be written, so \(graph.network.name) will be compared with the CPU again"
            )
        }
    }
}

private struct WrongDevice: UserFacingError {
    let device: String
    let comparison: DeviceComparison
    let exitCode: Int32 = 1
    let endsRun = true

    var description: String {
        let finding =
            comparison.difference == .infinity
            ? "some of its results are not finite numbers, unlike the CPU's"
            : "its results differ from the CPU's by \(comparison.differenceText)"
        let fullPrecision = comparison.arithmetic == "fp32" ? "" : "--precision fp32, "
        return
            "\(device) computes \(comparison.network) wrongly in \(comparison.arithmetic): \(finding). They were not stored. "
            + "Try \(fullPrecision)another version of ONNX Runtime or another GPU; `i2vbench doctor --device \(device)` tests "
            + "single operations. With --device cpu, the model consisti2v_pytorch can still generate on the GPU. "
            + "To run anyway, set \(CheckChoice.variable)=never."
    }
}
