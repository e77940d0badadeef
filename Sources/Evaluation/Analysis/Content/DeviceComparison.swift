import Foundation

/// How far the results of a network on a device were from those of the CPU in fp32, for the same input and weights.
package struct DeviceComparison: Sendable, Hashable, Codable {
    package var network: String
    /// SHA-256 of its weights.
    package var weights: String?
    /// `cuda`, `onnx-cpu` or `cpu`.
    package var device: String
    /// `fp32`, `tf32`, `fp16` or `int16`.
    package var arithmetic: String
    /// The difference relative to the size of the CPU's values, or nil if the user has skipped the comparison.
    package var difference: Double?

    package init(network: String, weights: String?, device: String, arithmetic: String, difference: Double?) {
        self.network = network
        self.weights = weights
        self.device = device
        self.arithmetic = arithmetic
        self.difference = difference
    }

    /// Sources/Compute/Accelerator/README.md has the measurements behind these limits, and the performance page those of int16.
    private var limits: (rounding: Double, gross: Double) {
        switch arithmetic {
        case "fp32": (0.002, 0.05)
        case "int16": (0.01, 0.02)
        default: (0.02, 0.2)
        }
    }

    package var exceedsRounding: Bool { difference ?? 0 > limits.rounding }

    package var isGross: Bool { difference ?? 0 > limits.gross }

    /// A percentage with two significant digits.
    package var differenceText: String {
        let percent = 100 * (difference ?? 0)
        guard percent > 0 else { return "0 %" }
        let decimals = Int(max(0, 1 - log10(percent).rounded(.down)))
        return String(format: "%.\(decimals)f %%", percent)
    }
}

extension [DeviceComparison] {
    /// The largest difference of each network, and its skipped comparisons, in a fixed order.
    package var condensed: [DeviceComparison] {
        let groups = Dictionary(grouping: self) {
            "\($0.network) \($0.weights ?? "") \($0.device) \($0.arithmetic) \($0.difference == nil)"
        }
        return groups.sorted { $0.key < $1.key }.compactMap(\.value.largest)
    }

    private var largest: DeviceComparison? { self.max { $0.difference ?? 0 < $1.difference ?? 0 } }

    /// One line about all comparisons. It is empty if no network ran on a device, and no generator in int16.
    package var summary: String {
        let compared = filter { $0.difference != nil }
        let skipped = filter { $0.difference == nil }
        let doubtful = filter(\.exceedsRounding)
        var parts: [String] = []
        if let largest = compared.largest {
            let reference = largest.device == "cpu" ? "fp32" : "the CPU"
            parts.append(
                "the largest difference from \(reference) is \(largest.differenceText) (\(largest.network), \(largest.arithmetic))"
            )
        }
        if !doubtful.isEmpty { parts.append("more than the usual rounding for \(doubtful.names)") }
        if !skipped.isEmpty { parts.append("skipped with I2VBENCH_CHECKS=never for \(skipped.names)") }
        return parts.joined(separator: "; ")
    }

    private var names: String { map(\.network).uniqued().joined(separator: ", ") }
}
