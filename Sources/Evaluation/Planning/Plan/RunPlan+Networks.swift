import Analysis
import Checkpoints
import Hashing
import Metrics
import Tensor

/// Derives the identity and the arithmetic of a plan's metrics from their networks.
///
/// An arithmetic is a label for the numeric precision, such as `fp32`, `int16` or `tf32-cuda`. A metric's identity is a hash of
/// its networks' weights and their arithmetic. Stored scores are reused only if it is equal.
extension RunPlan.Hashed {
    var scoringArithmetic: String { metricArithmetic ?? arithmetic }

    /// The arithmetic of the metrics, if `arithmetic` does not imply it: videos in int16 can be scored in fp32 or in int16.
    package var chosenMetricArithmetic: String? {
        arithmetic == Precision.int16.rawValue ? metricArithmetic : nil
    }

    /// Fills in what follows from the other fields: the seeds and weights of each variant, and the identity of each metric.
    mutating func complete() {
        for index in variants.indices {
            if variants[index].kind == .generated { variants[index].seeds = seeds }
            variants[index].weights = .worst(variants[index].generator?.weights ?? [])
        }
        for index in metrics.indices {
            let components = metrics[index].components ?? []
            // Stored plans may name the same weights by another file of theirs.
            metrics[index].weights = .worst(components.map(\.weights.current))
            metrics[index].identity = identity(of: metrics[index])
            metrics[index].identityInFloat32 = identityInFloat32(of: metrics[index])
        }
    }

    private static let int16 = Precision.int16.rawValue

    private func identity(of metric: MetricInfo) -> String? {
        let networks = metric.components ?? []
        // The default and `--precision int16` give such a metric the same values, so they share its scores.
        if !networks.isEmpty, networks.allSatisfy({ $0.arithmetic == Self.int16 }) {
            return Self.identity(of: metric, computedIn: [Self.int16])
        }
        return Self.identity(of: metric, computedIn: Self.ownArithmetic(of: networks) + [scoringArithmetic])
    }

    /// Returns the identity that a metric would have in fp32, if it runs in int16 and its networks tolerate that. Otherwise it
    /// is nil.
    private func identityInFloat32(of metric: MetricInfo) -> String? {
        let rounded = (metric.components ?? []).filter { $0.arithmetic ?? scoringArithmetic == Self.int16 }
        guard !rounded.isEmpty, rounded.allSatisfy(NetworkPrecision.toleratesInt16) else { return nil }
        return Self.identity(of: metric, computedIn: [Precision.float32.rawValue])
    }

    /// Returns nil for a metric that depends on no weights and no reference clips.
    private static func identity(of metric: MetricInfo, computedIn arithmetic: [String]) -> String? {
        let networks = (metric.components ?? []).map { network in
            "\(network.extractor) \(network.version) \(network.weights.current.sha256)"
        }
        let parts = networks.sorted() + [metric.counterpart].compactMap(\.self)
        return parts.isEmpty ? nil : SHA256.hex(of: (parts + arithmetic).joined(separator: "\n").utf8)
    }

    fileprivate var networks: [NetworkWeights] { metrics.flatMap { $0.components ?? [] } }

    /// The exceptions from `scoringArithmetic`, such as `dino_vitb16 in tf32-cuda`; nil without any.
    package var networkArithmetic: String? {
        let exceptions = Self.ownArithmetic(of: networks)
        return exceptions.isEmpty ? nil : exceptions.joined(separator: ", ")
    }

    private static func ownArithmetic(of networks: [NetworkWeights]) -> [String] {
        let labels = networks.compactMap { network in
            network.arithmetic.map { "\(network.extractor) in \($0)" }
        }
        return Set(labels).sorted()
    }
}

extension RunPlan {
    /// Whether the networks of another plan's metrics have the same weights and arithmetic.
    package func scoresAlike(_ other: RunPlan) -> Bool {
        let differsInArithmetic = hashed.networks.contains { network in
            other.hashed.networks.contains {
                $0.extractor == network.extractor && $0.arithmetic != network.arithmetic
            }
        }
        return weights == other.weights && scoringArithmetic == other.scoringArithmetic
            && !differsInArithmetic
    }

    /// The arithmetic of the generated variants if all of them have their own, as when the full-size models have been removed
    /// from the plan. Otherwise it is nil.
    package var arithmeticOfSmallModels: String? {
        let generated = variants.filter { $0.kind == .generated }
        return generated.allSatisfy { $0.arithmetic != nil } ? generated.first?.arithmetic : nil
    }

    /// The arithmetic of the metrics, such as `int16`, or `fp32 (dino_vitb16 in int16)` if their networks differ.
    package var scoringArithmeticText: String {
        let labels = hashed.networks.map { $0.arithmetic ?? scoringArithmetic }.uniqued()
        guard labels.count > 1 else { return labels.first ?? scoringArithmetic }
        let exceptions = hashed.networks.filter { $0.arithmetic != nil }
        let names = exceptions.map(\.extractor).uniqued().sorted().joined(separator: ", ")
        return "\(scoringArithmetic) (\(names) in \(exceptions[0].arithmetic ?? ""))"
    }

    /// The arithmetic of the videos and of the metrics, such as `fp32` or `int16, metrics in fp32`.
    package var arithmeticText: String {
        let ofMetrics = scoringArithmeticText
        let makesVideos = variants.contains { $0.kind == .generated }
        guard makesVideos, ofMetrics != arithmetic else { return ofMetrics }
        return "\(arithmetic), metrics in \(ofMetrics)"
    }

    /// The value of `--metric-precision` that gives this plan's scores, if a command with the given settings would not give them.
    package func metricPrecision(unlike command: Compute) -> Precision? {
        guard scoringArithmetic == Precision.float32.rawValue else { return nil }
        let networks = hashed.networks.filter(NetworkPrecision.toleratesInt16)
        let usesInt16 = networks.contains { $0.arithmetic == Precision.int16.rawValue }
        guard !networks.isEmpty, usesInt16 != command.allowsInt16InMetrics else { return nil }
        return usesInt16 ? .int16 : .float32
    }
}
