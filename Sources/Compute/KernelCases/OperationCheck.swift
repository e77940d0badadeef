import Tensor

/// Compares every operation of a device with this package's CPU kernels, on the small cases of the kernel table.
package struct OperationCheck: Sendable {
    package struct Finding: Sendable, Hashable, Codable {
        package var operation: String
        /// Relative RMS error: `√(Σ (x - y)² / Σ y²)`; nil if the device refused the operation.
        package var error: Double?
        package var tolerance: Double
        package var reason: String?
        /// Those of the case's graph; see `Graph.computations`.
        package var computations: Set<String> = []

        private enum CodingKeys: String, CodingKey { case operation, error, tolerance, reason, computations }

        package init(operation: String, error: Double? = nil, tolerance: Double, reason: String? = nil) {
            self.operation = operation
            self.error = error
            self.tolerance = tolerance
            self.reason = reason
        }

        package var isPassed: Bool { (error ?? .infinity) <= tolerance }
    }

    private let runner: any GraphRunner
    private let precision: Precision
    private let usesTF32: Bool

    package init(_ runner: any GraphRunner, precision: Precision, usesTF32: Bool = false) {
        self.runner = runner
        self.precision = precision
        self.usesTF32 = usesTF32
    }

    /// Float16 and TF32 both keep ten bits of a number's mantissa. Rounding only the inputs of attention costs 1.2e-3.
    private var tolerance: Double { precision == .float32 && !usesTF32 ? 1e-5 : 6e-3 }

    private var cases: [KernelCase] {
        // Only generators compute in Float16, which is too coarse for the coordinates of the metrics' optical flow.
        let ofMetrics = precision == .float16 ? [] : KernelTable.smallVolumes + KernelTable.smallMotion
        return (KernelTable.small + ofMetrics).filter { !$0.hasLargeMean }
    }

    /// A finding for every case, in the kernel table's order.
    package func allCases() -> [Finding] {
        var cpu = Compute.current
        cpu.device = .cpu
        cpu.precision = .float32
        return Compute.$current.withValue(cpu) { cases.compactMap(compare) }
    }

    /// The worst case of every operation, in the kernel table's order.
    package func run() -> [Finding] {
        var worst: [Finding] = []
        for finding in allCases() {
            guard let index = worst.firstIndex(where: { $0.operation == finding.operation }) else {
                worst.append(finding)
                continue
            }
            if finding.error ?? .infinity > worst[index].error ?? .infinity { worst[index] = finding }
        }
        return worst
    }

    /// Returns nil for an operation that always stays on the CPU.
    private func compare(_ item: KernelCase) -> Finding? {
        let work = item.prepare()
        let all = 0..<work.batch
        var finding = Finding(operation: item.name, tolerance: max(tolerance, item.toleranceInGraphs))
        do {
            guard let recorded = try work.recorded(all, isFused: runner.isFused) else { return nil }
            finding.computations = recorded.graph.computations
            recorded.graph.allowsTF32 = usesTF32
            let result = try runner.prepare(recorded.graph, precision: precision)(recorded.inputs)[0]
            finding.error = result.relativeError(to: work.run(all))
            if !finding.isPassed { finding.reason = item.description }
        } catch {
            finding.reason = "\(item.description): \(error)"
        }
        return finding
    }
}
