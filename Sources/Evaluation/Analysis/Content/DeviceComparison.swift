import Foundation

/// How far the results of a network on a device were from those of the CPU, for the same input and weights.
package struct DeviceComparison: Sendable, Hashable, Codable {
    package var network: String
    /// SHA-256 of its weights.
    package var weights: String?
    /// `cuda` or `onnx-cpu`.
    package var device: String
    /// `fp32`, `tf32` or `fp16`.
    package var arithmetic: String
    /// Relative to the size of the CPU's values; nil if the user has skipped the comparison.
    package var difference: Double?

    package init(network: String, weights: String?, device: String, arithmetic: String, difference: Double?) {
        self.network = network
        self.weights = weights
        self.device = device
        self.arithmetic = arithmetic
        self.difference = difference
    }

    /// Sources/Compute/Accelerator/README.md has the measurements behind these limits.
    package var exceedsRounding: Bool { difference ?? 0 > (arithmetic == "fp32" ? 0.002 : 0.02) }

    package var isGross: Bool { difference ?? 0 > (arithmetic == "fp32" ? 0.05 : 0.2) }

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

    /// Empty if no network ran on a device.
    package var summary: String {
        let compared = filter { $0.difference != nil }
        let skipped = filter { $0.difference == nil }
        let doubtful = filter(\.exceedsRounding)
        var parts: [String] = []
        if let largest = compared.largest {
            parts.append(
                "the largest difference from the CPU is \(largest.differenceText) (\(largest.network), \(largest.arithmetic))"
            )
        }
        if !doubtful.isEmpty { parts.append("more than the usual rounding for \(doubtful.names)") }
        if !skipped.isEmpty { parts.append("skipped with I2VBENCH_CHECKS=never for \(skipped.names)") }
        return parts.joined(separator: "; ")
    }

    private var names: String { map(\.network).uniqued().joined(separator: ", ") }
}
