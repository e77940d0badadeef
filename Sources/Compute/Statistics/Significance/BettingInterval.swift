import Foundation

/// A confidence sequence for the mean of values between −bound and bound. It may be consulted after every value.
///
/// To test "the mean is at most m", a gambler stakes the share λ of their wealth on each value x:
///
///     wealth(m) = Σ_λ weight(λ) · Π_x (1 + λ·(x − m)/(bound + m))
///
/// If the mean is at most m, the wealth ever reaches 1/α with a probability of at most α (Ville's inequality), however skewed
/// the values are. The interval holds every m that neither this bet nor its mirror image has rejected. Because the stakes are
/// constant, the order of the values does not matter.
///
/// Source: Waudby-Smith and Ramdas (2024), "Estimating means of bounded random variables by betting", Journal of the Royal
/// Statistical Society B 86, 1-27: diversified Kelly betting, here with unequal weights.
package struct BettingInterval {
    private struct Bet {
        let stake: Double
        let weight: Double
    }

    /// Scores seldom come near their bound, and then the largest stake wins fastest. The others are for rates.
    private static let bets = [
        Bet(stake: 0.999, weight: 0.8), Bet(stake: 0.4, weight: 0.1), Bet(stake: 0.15, weight: 0.06),
        Bet(stake: 0.05, weight: 0.04),
    ]

    private let values: ArraySlice<Double>
    private let bound: Double
    private let mean: Double
    /// The logarithm of the wealth that rejects a mean.
    private let threshold: Double

    /// - Parameter significance: the probability of ever missing the mean, on both sides together.
    package init(_ values: ArraySlice<Double>, bound: Double, significance: Double) {
        precondition(!values.isEmpty && bound >= 0, "there are values, and they have a bound")
        self.values = values
        self.bound = bound
        mean = values.reduce(0, +) / Double(values.count)
        threshold = log(2 / significance)
    }

    /// Whether the interval lies entirely above a value. This is much faster than computing its ends.
    package func isAbove(_ value: Double) -> Bool { rejects(atMost: value, sign: 1) }

    package func isBelow(_ value: Double) -> Bool { rejects(atMost: -value, sign: -1) }

    package var lower: Double { end(sign: 1) }

    package var upper: Double { 0 - end(sign: -1) }

    /// Of "the mean is zero", two-sided. It is valid wherever the sequence stops.
    package var pValue: Double {
        guard bound > 0 else { return 1 }
        return min(1, 2 * exp(-logWealth(against: 0, sign: mean < 0 ? -1 : 1)))
    }

    /// - Parameter sign: −1 to mirror the values.
    private func rejects(atMost limit: Double, sign: Double) -> Bool {
        guard limit < sign * mean else { return false }
        return limit <= -bound || logWealth(against: limit, sign: sign) >= threshold
    }

    /// The wealth falls as the limit rises, so bisection finds the largest rejected limit.
    private func end(sign: Double) -> Double {
        var rejected = -bound
        var accepted = sign * mean
        for _ in 0..<40 {
            let middle = (rejected + accepted) / 2
            if rejects(atMost: middle, sign: sign) { rejected = middle } else { accepted = middle }
        }
        return rejected
    }

    private func logWealth(against limit: Double, sign: Double) -> Double {
        let terms = Self.bets.map { bet in
            let scale = bet.stake / (bound + limit)
            return values.reduce(log(bet.weight)) { $0 + log1p(scale * (sign * $1 - limit)) }
        }
        let largest = terms.max() ?? 0
        return largest + log(terms.reduce(0) { $0 + exp($1 - largest) })
    }
}
