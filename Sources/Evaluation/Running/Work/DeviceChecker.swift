import Accelerator
import Analysis
import Checkpoints
import Files
import Foundation
import Hashing
import KernelCases
import Planning
import StoredWork
import Synchronization
import Tensor

/// The checks that the user has chosen with the environment variable `I2VBENCH_CHECKS`.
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

/// Guards against a GPU or driver that computes wrong numbers.
///
/// The first result of each network's graph (its recorded operations) on the device is compared with the CPU's, and so are the
/// single operations that it uses. A slight difference gives a warning, and a gross one ends the run. On the CPU, generators in
/// int16 are compared with fp32 instead. The cache remembers what has passed.
package final class DeviceChecker: DeviceChecking, @unchecked Sendable {
    /// Calls a closure with the observer, which takes calls from one thread at a time.
    package typealias Tell = ((any RunObserver) -> Void) -> Void

    private struct State {
        var verified: Set<ComparedGraph> = []
        /// Forward passes of the graphs that are not verified yet.
        var calls: [ComparedGraph: Int] = [:]
        var warned: Set<String> = []
        /// The cases of single operations that have not passed, for each precision that was checked.
        var failedCases: [String: [OperationCheck.Finding]] = [:]
        /// The operations that a warning has named, for each precision.
        var doubtedOperations: [String: Set<String>] = [:]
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
        let mayUseInt16 = compute.generating(isFullSize: true).precision == .int16
        guard compute.device != .cpu || mayUseInt16 else { return try body() }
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

    /// Checks a graph before the results of a forward pass are used, unless it has been verified.
    ///
    /// - Parameter compare: computes the graph with the reference too, and returns the difference.
    package func check(_ graph: ComparedGraph, compare: () throws -> CPUComparison.Result) throws {
        try state.withLock { state in
            if let failure = state.failure { throw failure }
            guard !state.verified.contains(graph) else { return }
            // A comparison may prove nothing, as on a black frame. It is then repeated in the calls 2, 4, 8 and so on.
            state.calls[graph, default: 0] += 1
            let isPowerOfTwo = state.calls[graph]?.nonzeroBitCount == 1
            guard isPowerOfTwo else { return }

            let (comparison, isVerified) = try compareGraph(graph, &state, compare)
            if !isSkipped, device != .cpu {
                state.failure = checkOperations(of: graph, &state)
                if let failure = state.failure { throw failure }
            }
            if comparison.exceedsRounding, state.warned.insert(comparison.network).inserted {
                warn(of: comparison)
            }
            try record(comparison)
            if isVerified { state.verified.insert(graph) }
        }
    }

    /// Returns how much a graph differs from the reference. It is measured unless the cache has it or checks are switched off.
    ///
    /// `isVerified` is false if the measurement has proved nothing.
    ///
    /// - Throws: `WrongDevice` for a gross difference. `state` keeps that error, so that all later checks throw it too.
    private func compareGraph(
        _ graph: ComparedGraph, _ state: inout State, _ compare: () throws -> CPUComparison.Result
    ) throws -> (comparison: DeviceComparison, isVerified: Bool) {
        var comparison = DeviceComparison(
            network: graph.network.name, weights: graph.network.weights, device: device.kind,
            arithmetic: graph.arithmetic, difference: isSkipped ? nil : remembered(graph))
        guard !isSkipped, comparison.difference == nil else { return (comparison, true) }

        let result = try measure(graph, compare)
        comparison.difference = result.difference
        guard !comparison.isGross, result.difference <= (result.limit ?? .infinity) else {
            let failure = WrongDevice(device: device.name, comparison: comparison)
            state.failure = failure
            throw failure
        }
        if result.isConclusive { remember(result.difference, of: graph) }
        return (comparison, result.isConclusive)
    }

    private func warn(of comparison: DeviceComparison) {
        let option = device == .cpu ? "--precision fp32" : "--device cpu"
        note(
            .warning(
                "on \(device.name), \(comparison.network) differs from \(reference) by \(comparison.differenceText), "
                    + "more than rounding in \(comparison.arithmetic) usually does; compare a few scores with \(option)"
            ))
    }

    /// The name, for messages, of what results are compared with.
    private var reference: String { device == .cpu ? "fp32" : "the CPU" }

    private func note(_ note: Note) { tell { $0.report(note) } }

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
                "compared \(graph.network.name) (\(graph.arithmetic)) with \(reference): relative difference \(figures)"
            )
        }
        return result
    }

    /// Returns the cache file of a passed check. Each has its own, so that the nodes of a cluster can share the cache.
    private func path(of subject: [String]) -> String {
        let installation = (device.runner as? Accelerator)?.installation ?? []
        let key = installation + [device.kind, device.runner?.details ?? "", I2VBenchVersion.text] + subject
        return cache.appendingPathComponent(
            ".checks/device-\(SHA256.hex(of: key.joined(separator: "\n").utf8))"
        ).path
    }

    /// Returns the cache file of a graph's check, or nil if its weights are not known.
    private func path(of graph: ComparedGraph) -> String? {
        graph.network.weights.map { path(of: [graph.network.name, $0, graph.part, graph.arithmetic]) }
    }

    private func remembered(_ graph: ComparedGraph) -> Double? {
        guard let path = path(of: graph), let text = try? String(contentsOfFile: path, encoding: .utf8),
            let difference = Double(text), difference.isFinite
        else { return nil }
        return difference
    }

    private func remember(_ difference: Double, of graph: ComparedGraph) {
        if let path = path(of: graph) { keep("\(difference)", at: path, about: graph.network.name) }
    }

    private func keep(_ text: String, at path: String, about subject: String) {
        do {
            try RunnerError.makeFolder(path.parentFolder)
            try PartialFile.write(Data(text.utf8), to: path)
        } catch {
            note(
                .routine(
                    "\(path.parentFolder) cannot be written, so \(subject) will be compared with \(reference) again"
                ))
        }
    }
}

// Checks single operations too, because a network can hide a fault: attention that is wrong by 9 % changes the U-Net's output
// by about 1 %.
extension DeviceChecker {
    /// Warns of the graph's operations that exceed their tolerance, and returns the failure if one is wrong.
    private func checkOperations(of graph: ComparedGraph, _ state: inout State) -> WrongDevice? {
        let arithmetic = graph.arithmetic
        let failed = state.failedCases[arithmetic] ?? failedCases(in: arithmetic)
        state.failedCases[arithmetic] = failed
        // A test case may combine several operations, such as a product and an activation, and any of them may be at fault. A
        // failed case counts against a graph only if the graph has all of them.
        let used = failed.filter { $0.computations.isSubset(of: graph.computations) }
        if let wrong = used.map({ comparison(of: $0, in: arithmetic) }).first(where: \.exceedsRounding) {
            return WrongDevice(device: device.name, comparison: wrong)
        }
        // The remaining cases differ slightly, or the device has rejected them. A rejection need not end the run here, because
        // a network that has the operation fails by itself.
        let doubtful = used.map(\.operation).filter { operation in
            state.doubtedOperations[arithmetic, default: []].insert(operation).inserted
        }
        if !doubtful.isEmpty {
            note(
                .warning(
                    "in \(arithmetic), \(device.name) rejects these operations or rounds them more than usual: "
                        + "\(doubtful.joined(separator: ", ")); `i2vbench doctor --device \(device.name)` has the details"
                ))
        }
        return nil
    }

    /// Converts a finding so that the limits of a whole network apply to it: one operation must not differ by more than those.
    private func comparison(of finding: OperationCheck.Finding, in arithmetic: String) -> DeviceComparison {
        DeviceComparison(
            network: "the operation “\(finding.operation)”", weights: nil, device: device.kind,
            arithmetic: arithmetic, difference: finding.error)
    }

    /// Returns the test cases of single operations that the device does not pass, from the cache if possible. A case without an
    /// `error` is one that the device has rejected.
    private func failedCases(in arithmetic: String) -> [OperationCheck.Finding] {
        let path = path(of: ["failed cases", arithmetic])
        let stored = try? String(contentsOfFile: path, encoding: .utf8)
        if let stored, let known = try? CanonicalJSON.value([OperationCheck.Finding].self, stored) {
            return known
        }

        let failed = measureOperations(in: arithmetic).filter { !$0.isPassed }
        // A device may refuse only because its memory is full at the moment, and a fault may be mended without a new version.
        let isFinal = failed.allSatisfy { finding in
            finding.error != nil && !comparison(of: finding, in: arithmetic).exceedsRounding
        }
        if isFinal, let text = try? CanonicalJSON.text(failed) {
            keep(text, at: path, about: "single operations")
        }
        return failed
    }

    private func measureOperations(in arithmetic: String) -> [OperationCheck.Finding] {
        guard let runner = device.runner else { return [] }
        let check = OperationCheck(
            runner, precision: Precision(rawValue: arithmetic) ?? .float32, usesTF32: arithmetic == "tf32")
        let start = ContinuousClock.now
        let findings = check.allCases()
        let operations = Set(findings.map(\.operation))
        let seconds = String(format: "%.1f", (ContinuousClock.now - start) / .seconds(1))
        tell {
            $0.detail("compared \(operations.count) operations (\(arithmetic)) with the CPU in \(seconds) s")
        }
        return findings
    }
}

/// The error for a device, or for int16 on a CPU, whose results differ too much from the reference.
private struct WrongDevice: UserFacingError {
    let device: String
    let comparison: DeviceComparison
    let exitCode: Int32 = 1
    let endsRun = true

    var description: String { device == Device.cpu.name ? ofInt16 : ofDevice }

    private var ofInt16: String {
        let finding =
            comparison.difference == .infinity
            ? "some of its results are not finite numbers"
            : "its results differ from fp32 by \(comparison.differenceText)"
        return "int16 is too coarse for \(comparison.network): \(finding). They were not stored. "
            + "Use --precision fp32 (in a plan: “precision: fp32”)."
    }

    private var ofDevice: String {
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
