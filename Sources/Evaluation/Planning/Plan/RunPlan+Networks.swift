import Analysis
import Checkpoints
import Hashing
import Tensor

extension RunPlan.Hashed {
    var scoringArithmetic: String { metricArithmetic ?? arithmetic }

    /// That of the metrics, where `arithmetic` does not imply it: videos in int16 can be scored in fp32 or in int16.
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
        }
    }

    private func identity(of metric: MetricInfo) -> String? {
        let parts =
            (metric.components ?? []).map { "\($0.extractor) \($0.version) \($0.weights.current.sha256)" }
            .sorted()
            + [metric.counterpart].compactMap(\.self) + Self.ownArithmetic(of: metric.components ?? [])
        return parts.isEmpty
            ? nil : SHA256.hex(of: (parts + [scoringArithmetic]).joined(separator: "\n").utf8)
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

    /// What all generated variants compute in, if the full-size models have been removed from the plan; otherwise nil.
    package var arithmeticOfSmallModels: String? {
        let generated = variants.filter { $0.kind == .generated }
        return generated.allSatisfy { $0.arithmetic != nil } ? generated.first?.arithmetic : nil
    }

    /// `arithmetic`, with the networks that use another one.
    package var arithmeticText: String {
        let ofMetrics = hashed.chosenMetricArithmetic.map { "metrics in \($0)" }
        guard let exceptions = hashed.networkArithmetic ?? ofMetrics else { return arithmetic }
        return "\(arithmetic) (\(exceptions))"
    }
}
