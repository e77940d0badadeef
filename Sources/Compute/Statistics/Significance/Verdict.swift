/// What the data say about a difference between a model and its baseline.
package enum Verdict: String, Sendable, Codable, CaseIterable {
    case better, worse
    /// The whole confidence interval lies within the margin.
    case equivalent
    /// Neither a difference nor equivalence was shown. This is not evidence that nothing changes.
    case notEnoughData = "not_enough_data"
    /// In place of `better` and `worse`, where neither direction is preferred.
    case higher, lower

    /// The direction in which a metric improves.
    package enum Goal: Sendable { case higher, lower, neither }

    /// The outcome of a test of "no difference", after any correction for multiple or repeated tests.
    package enum Test: Sendable { case significant, notSignificant, notPossible }

    /// Decides what a difference means. The first rule that applies wins:
    ///
    /// 1. Without a test, there is not enough data.
    /// 2. An interval within ±margin is equivalent, even if the difference is significant. With a 95 % interval, this is
    ///    the procedure of two one-sided tests at 2.5 % each (Schuirmann 1987).
    /// 3. A significant difference is better or worse, unless its interval contains zero.
    /// 4. Otherwise there is not enough data.
    ///
    /// Any method may supply the interval and the test, also a sequential one.
    ///
    /// - Parameters:
    ///   - difference: model minus baseline.
    ///   - interval: confidence interval of the difference; nil if no method gives one.
    ///   - baseline: the baseline's value, of which a relative margin is a percentage.
    package init(
        difference: Double, interval: Interval?, test: Test, goal: Goal, margin: EquivalenceMargin,
        baseline: Double
    ) {
        let width = margin.width(baseline: baseline)
        let isWithinMargin = interval.map { -width <= $0.lower && $0.upper <= width } ?? false
        let excludesZero = interval.map { difference > 0 ? $0.lower > 0 : $0.upper < 0 } ?? true
        if test == .notPossible {
            self = .notEnoughData
        } else if isWithinMargin {
            self = .equivalent
        } else if test == .significant, excludesZero, abs(difference) > 0 {
            switch goal {
            case .higher: self = difference > 0 ? .better : .worse
            case .lower: self = difference < 0 ? .better : .worse
            case .neither: self = difference > 0 ? .higher : .lower
            }
        } else {
            self = .notEnoughData
        }
    }

    /// Whether a difference was shown.
    package var isDifference: Bool { self != .equivalent && self != .notEnoughData }

    /// As tables and sentences print it.
    package var words: String { self == .notEnoughData ? "not enough data" : rawValue }
}

/// The largest difference that does not matter in practice.
package enum EquivalenceMargin: Sendable, Hashable {
    /// A percentage of the baseline's value.
    case percent(Double)
    case absolute(Double)

    package static let standard = EquivalenceMargin.percent(1)

    /// Reads `1%` or `0.5`; nil for anything but a finite number of at least zero.
    package init?(_ text: String) {
        let text = text.filter { !$0.isWhitespace }
        let isPercent = text.hasSuffix("%")
        guard let number = Double(text.dropLast(isPercent ? 1 : 0)), (0...1e12).contains(number) else {
            return nil
        }
        self = isPercent ? .percent(abs(number)) : .absolute(abs(number))
    }

    /// The margin in the unit of the values.
    package func width(baseline: Double) -> Double {
        switch self {
        case .percent(let percent): abs(baseline) * percent / 100
        case .absolute(let width): width
        }
    }

    /// The text that ``init(_:)`` reads.
    package var text: String {
        func short(_ number: Double) -> String {
            let text = number.description
            return text.hasSuffix(".0") ? String(text.dropLast(2)) : text
        }
        return switch self {
        case .percent(let percent): short(percent) + "%"
        case .absolute(let width): short(width)
        }
    }
}
