import Foundation

/// The Wilcoxon rank-sum test of some values against the rest. It assumes no distribution, so that an outlier in a small group
/// cannot make it significant.
///
/// Equal values share their mean rank. The distribution is that without ties, which makes the test conservative.
/// Source: Mann and Whitney (1947), Annals of Mathematical Statistics 18.
package struct RankSumTest {
    private let ranks: [Double]

    /// Up to this many pairs of values, the distribution is exact. Beyond, the normal one is close, and has the heavier tails.
    private static let mostExactPairs = 2500

    package init(_ values: [Double]) { ranks = Correlation.ranks(values) }

    /// The two-sided p value; 1 if the group or the rest is empty.
    ///
    /// - Parameter group: positions among the values.
    package func pValue(of group: [Int]) -> Double {
        let size = group.count
        let rest = ranks.count - size
        let pairs = Double(size * rest)
        guard pairs > 0 else { return 1 }
        let wins = group.reduce(0) { $0 + ranks[$1] } - Double(size * (size + 1)) / 2
        let smaller = min(wins, pairs - wins)
        guard size * rest > Self.mostExactPairs else {
            return min(1, 2 * Self.exactTail(Int(smaller.rounded(.up)), min(size, rest), max(size, rest)))
        }
        let deviation = (pairs * Double(ranks.count + 1) / 12).squareRoot()
        return min(1, 2 * StandardNormal.cumulative((smaller + 0.5 - pairs / 2) / deviation))
    }

    /// P(U ≤ `bound`). The counts of U are the coefficients of the product of (1 − q^(large + i)) / (1 − q^i) over
    /// i = 1 … small.
    private static func exactTail(_ bound: Int, _ small: Int, _ large: Int) -> Double {
        var counts = [1.0] + [Double](repeating: 0, count: bound)
        var total = 1.0
        for step in 1...small {
            for degree in stride(from: bound, through: large + step, by: -1) {
                counts[degree] -= counts[degree - large - step]
            }
            for degree in stride(from: step, through: bound, by: 1) {
                counts[degree] += counts[degree - step]
            }
            total *= Double(large + step) / Double(step)
        }
        return counts.reduce(0, +) / total
    }
}
