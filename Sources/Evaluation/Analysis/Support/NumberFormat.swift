import Foundation
import Statistics

/// Formats numbers, independent of machine and locale.
package enum NumberFormat {
    package static let missing = "–"

    /// Fixed decimals: `0.9741` with scale 100 and two decimals becomes `97.41`. Non-finite values become
    /// ``missing``, and `-0.00` becomes `0.00`.
    package static func fixed(_ value: Double?, decimals: Int, scale: Double = 1) -> String {
        guard let value, value.isFinite, (value * scale).isFinite else { return missing }
        let text = String(format: "%.\(max(0, decimals))f", value * scale)
        return text.hasPrefix("-") && !text.contains { "123456789".contains($0) }
            ? String(text.dropFirst()) : text
    }

    /// Fixed decimals, truncated instead of rounded. A tolerance of a millionth of the last digit hides rounding
    /// errors.
    package static func truncated(_ value: Double?, decimals: Int, scale: Double = 1) -> String {
        guard let value, value.isFinite, (value * scale).isFinite else { return missing }
        let power = pow(10, Double(max(0, decimals)))
        let digits = value * scale * power
        return fixed((digits + (digits < 0 ? -1e-6 : 1e-6)).rounded(.towardZero) / power, decimals: decimals)
    }

    /// Three significant digits or all digits before the point: `0.0412`, `3.14`, `1234`.
    package static func significant(_ value: Double?) -> String {
        guard let value, value.isFinite else { return missing }
        guard value != 0 else { return "0" }
        let exponent = Int(log10(abs(value)).rounded(.down))
        return fixed(value, decimals: min(12, max(0, 2 - exponent)))
    }

    package static func gibibytes(_ bytes: (some BinaryInteger)?) -> String {
        significant(bytes.map { Double($0) / 1_073_741_824 })
    }

    package static func cell(_ value: Double?, of metric: MetricInfo, decimals: Int? = nil) -> String {
        fixed(value, decimals: decimals ?? metric.decimals, scale: metric.scale)
    }

    /// A difference as the column prints its values, with its sign: `+0.12`, `-0.12`, `0.00`.
    package static func signed(_ value: Double?, of metric: MetricInfo) -> String {
        let text = cell(value, of: metric)
        return text.hasPrefix("-") || !text.contains { "123456789".contains($0) } ? text : "+" + text
    }

    /// `[97.02, 97.80]`
    package static func interval(_ interval: Interval?, of metric: MetricInfo) -> String {
        interval.map { "[\(cell($0.lower, of: metric)), \(cell($0.upper, of: metric))]" } ?? missing
    }

    /// `0.012`, `< 0.001`
    package static func pValue(_ p: Double) -> String { p < 0.001 ? "< 0.001" : fixed(p, decimals: 3) }

    /// A p value for use within a sentence: `p = 0.012`, `p < 0.001`.
    package static func chance(_ p: Double) -> String { (p < 0.001 ? "p " : "p = ") + pValue(p) }

    /// The shortest text that parses to the same number: `0.1`, `1e-05`.
    package static func exact(_ value: Double) -> String { value.description }

    /// The shortest exact text, without a trailing `.0`.
    package static func short(_ value: Double) -> String {
        let text = exact(value)
        return text.hasSuffix(".0") ? String(text.dropLast(2)) : text
    }
}

/// The end of its range at which a metric saturates, so that it cannot separate the variants.
package enum RangeEnd: Sendable, Hashable {
    case floor, ceiling

    private static let margin = 0.01

    /// Returns the end of the range that all values are within 1 % of. Returns nil if there is none or if there are no values.
    /// It also returns nil for ranges that are open or as wide as that of the Inception Score, most of which no value reaches.
    package static func reached(by values: [Double], range: ValueRange?) -> RangeEnd? {
        guard let lower = range?.lower, let upper = range?.upper, lower < upper, upper - lower <= 100,
            !values.isEmpty
        else { return nil }
        let margin = (upper - lower) * Self.margin
        if values.allSatisfy({ $0 <= lower + margin }) { return .floor }
        return values.allSatisfy { $0 >= upper - margin } ? .ceiling : nil
    }
}
