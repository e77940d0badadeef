import Analysis
import Foundation
import Statistics

/// Prints the confidence intervals in a table's cells, all in the same notation.
extension Table {
    /// The confidence interval of a number, as it is printed.
    struct Margin: Sendable, Equatable {
        let halfWidth: String
        let lower: String
        let upper: String
        /// The confidence level, such as 0.95.
        let level: Double
        /// Whether the ends are printed instead of `±`. It starts as true for an interval that `±` would misstate.
        var showsEnds: Bool

        /// ` ±1.2` or ` [74, 99]`
        var text: String { showsEnds ? " [\(lower), \(upper)]" : " ±\(halfWidth)" }

        /// An end may be this fraction of the half-width away from where `±` puts it, however many digits are printed.
        private static let toleratedShift = 0.05

        /// - Parameter text: prints an unscaled number; `step` is the unscaled value of its last digit.
        init(_ interval: Interval, around value: Double, step: Double, text: (Double) -> String) {
            let half = (interval.upper - interval.lower) / 2
            let shift = abs(interval.lower + half - value)
            halfWidth = text(half)
            lower = text(interval.lower)
            upper = text(interval.upper)
            level = interval.level
            showsEnds = shift > max(step / 2, half * Self.toleratedShift)
        }

        /// Formats an interval with the scale and rounding of a metric.
        init(_ interval: Interval, around value: Double, of metric: MetricInfo) {
            self.init(interval, around: value, step: pow(10, -Double(metric.decimals)) / metric.scale) {
                NumberFormat.cell($0, of: metric)
            }
        }
    }

    /// Gives all intervals one notation: brackets if any of them is asymmetric, otherwise `±`.
    ///
    /// - Returns: the sentence that explains the notation; empty for a table without intervals.
    mutating func unifyIntervals() -> String {
        let margins = rows.joined().compactMap(\.remarks.margin)
        guard let level = margins.first?.level else { return "" }
        let showsEnds = margins.contains(where: \.showsEnds)
        changeCells { $0.remarks.margin?.showsEnds = showsEnds }
        let interval = "\(NumberFormat.short(level * 100)) % confidence interval"
        return showsEnds ? " Brackets: \(interval)." : " ±: half the width of the \(interval)."
    }
}
