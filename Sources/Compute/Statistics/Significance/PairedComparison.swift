import Foundation

/// Two-sided permutation test of the mean of paired differences.
///
/// Under the null hypothesis, every difference is equally likely with the opposite sign. The differences of one
/// cluster, such as the seeds of a sample, share a sign. With cⱼ the sum over cluster j:
///
///     p = share of sign patterns s with |Σ sⱼcⱼ| ≥ |Σ cⱼ|
///
/// All patterns are tested if at most `exactLimit` clusters have a sum other than zero. Otherwise `draws` random
/// patterns are tested, and p = (1 + hits)/(1 + draws), which is never zero. Without any hit, Chernoff's bound is
/// used if it is smaller, so that a correction over thousands of tests can still be passed. The same differences in the same order
/// always give the same p.
///
/// Source: Fisher (1935), The Design of Experiments, section 21; Phipson and Smyth (2010) for the drawn form.
package struct PairedPermutationTest: Sendable, Hashable, Codable {
    /// Maximum number of clusters for which all sign patterns are tested.
    package var exactLimit: Int
    /// Number of random sign patterns for more clusters.
    package var draws: Int
    package var seed: UInt64

    private enum CodingKeys: String, CodingKey { case exactLimit, draws, seed }

    package init(exactLimit: Int = 18, draws: Int = 20_000, seed: UInt64 = 0) {
        precondition(
            (1...30).contains(exactLimit) && draws > 0, "1 to 30 clusters exactly, at least one draw")
        (self.exactLimit, self.draws, self.seed) = (exactLimit, draws, seed)
    }

    /// The result of a test.
    package struct Outcome: Sendable, Codable, Equatable {
        /// Mean difference over all pairs.
        package var difference: Double
        package var pairs: Int
        /// Number of clusters that contain pairs.
        package var clusters: Int
        /// Two-sided p value.
        package var pValue: Double
        /// Whether all sign patterns were tested.
        package var isExact: Bool

        private enum CodingKeys: String, CodingKey { case difference, pairs, clusters, pValue, isExact }
    }

    /// Tests whether the mean difference is zero.
    ///
    /// - Parameter clusters: the differences of the pairs in each cluster. All pairs have the same weight.
    /// - Returns: nil if there are no pairs.
    /// - Cost: 2^(clusters − 1) additions, or draws × clusters.
    package func outcome(ofDifferences clusters: [[Double]]) -> Outcome? {
        let filled = clusters.filter { !$0.isEmpty }
        let pairs = filled.reduce(0) { $0 + $1.count }
        guard pairs > 0 else { return nil }
        let sums = filled.map { $0.reduce(0, +) }
        // A cluster without a difference stays what it is under either sign.
        let moving = sums.filter { $0 != 0 }
        let isExact = moving.count <= exactLimit
        return Outcome(
            difference: sums.reduce(0, +) / Double(pairs), pairs: pairs, clusters: filled.count,
            pValue: isExact ? Self.exact(moving) : drawn(moving), isExact: isExact)
    }

    /// The fewest clusters with which the test can be significant: all of them then differ in one direction.
    ///
    /// - Parameter tests: size of the family that Holm's correction is applied to.
    package static func minimumClusters(level: Double = 0.05, tests: Int = 1) -> Int {
        var clusters = 2
        while pow(0.5, Double(clusters - 1)) * Double(tests) >= level { clusters += 1 }
        return clusters
    }

    /// What counts as reaching the observed sum in spite of rounding.
    private static func threshold(_ sums: [Double]) -> Double {
        abs(sums.reduce(0, +)) - 1e-10 * sums.reduce(0) { $0 + abs($1) }
    }

    /// The first sign stays: the other half of the patterns mirrors this one. Neighbouring patterns of a Gray code
    /// differ in one sign.
    private static func exact(_ sums: [Double]) -> Double {
        guard sums.count > 1 else { return 1 }
        let threshold = threshold(sums)
        var signed = sums
        var total = sums.reduce(0, +)
        let patterns = 1 << (sums.count - 1)
        var hits = abs(total) >= threshold ? 1 : 0
        for pattern in 1..<patterns {
            let place = pattern.trailingZeroBitCount + 1
            total -= 2 * signed[place]
            signed[place] = -signed[place]
            if abs(total) >= threshold { hits += 1 }
        }
        return Double(hits) / Double(patterns)
    }

    /// Draws are summed side by side, each in the order of the clusters. A random bit flips the sign bit, because a branch
    /// on it would be mispredicted half of the time.
    private func drawn(_ sums: [Double]) -> Double {
        typealias Bits = SIMD8<UInt64>
        let threshold = Self.threshold(sums)
        var random = SplitMix64(seed: seed)
        var words = [Bits](repeating: .zero, count: (sums.count + 63) / 64)
        var hits = 0
        for first in stride(from: 0, to: draws, by: Bits.scalarCount) {
            let lanes = 0..<min(Bits.scalarCount, draws - first)
            for lane in lanes {
                for index in words.indices { words[index][lane] = random.next() }
            }
            var totals = SIMD8<Double>.zero
            for index in words.indices {
                var bits = words[index]
                for cluster in 64 * index..<min(64 * index + 64, sums.count) {
                    let signs: Bits = bits &<< 63
                    totals += unsafeBitCast(signs ^ sums[cluster].bitPattern, to: SIMD8<Double>.self)
                    bits &>>= 1
                }
            }
            for lane in lanes where abs(totals[lane]) >= threshold { hits += 1 }
        }
        let estimate = Double(1 + hits) / Double(1 + draws)
        return hits == 0 ? min(estimate, Self.upperBound(sums)) : estimate
    }

    /// p ≤ 2·exp(−λS)·Π cosh(λcⱼ) for every λ ≥ 0, with S = |Σ cⱼ|. It is exact if all sums have one sign.
    private static func upperBound(_ sums: [Double]) -> Double {
        let largest = sums.map(abs).max() ?? 1
        let sizes = sums.map { abs($0) / largest }
        let total = abs(sums.reduce(0, +)) / largest
        // The best λ solves Σ cⱼ·tanh(λcⱼ) = S; its logarithm is found by bisection.
        var lower = -20.0
        var upper = 12.0
        for _ in 0..<40 {
            let middle = (lower + upper) / 2
            let slope = sizes.reduce(0) { $0 + $1 * tanh(exp(middle) * $1) }
            if slope < total { lower = middle } else { upper = middle }
        }
        let rate = exp(lower)
        let logarithm = sizes.reduce(-rate * total) { $0 + rate * $1 + log1p(exp(-2 * rate * $1)) - log(2) }
        return max(2 * exp(logarithm), .leastNormalMagnitude)
    }
}

/// The size of paired differences. Unlike a p value, it does not depend on the number of pairs.
package struct EffectSize: Sendable, Codable, Equatable {
    /// Cohen's d_z: mean over standard deviation (n − 1) of the clusters' mean differences; nil with fewer than two
    /// clusters, or if all of them have the same difference.
    package var standardised: Double?
    /// Share of pairs whose first member is higher, with ties counting half; 0.5 means that neither wins more often.
    package var superiority: Double

    private enum CodingKeys: String, CodingKey { case standardised, superiority }

    /// - Parameter clusters: the differences of pairs that belong together, such as the seeds of a sample.
    /// - Returns: nil if there are no pairs.
    ///
    /// Source: Cohen (1988), Statistical Power Analysis, section 2.3.5 (d_z); Vargha and Delaney (2000) for the share.
    package init?(ofDifferences clusters: [[Double]]) {
        let filled = clusters.filter { !$0.isEmpty }
        let all = filled.flatMap { $0 }
        guard !all.isEmpty else { return nil }
        let summary = Summary(filled.map { $0.reduce(0, +) / Double($0.count) })
        standardised = summary.flatMap { summary in
            summary.standardDeviation.flatMap { $0 > 0 ? summary.mean / $0 : nil }
        }
        let wins = Double(all.count { $0 > 0 })
        let ties = Double(all.count { $0 == 0 })
        superiority = (wins + ties / 2) / Double(all.count)
    }
}

/// Holm's correction for multiple tests.
package enum Holm {
    /// Returns the adjusted p values in the given order. With the sorted p values p₍₁₎ ≤ p₍₂₎ ≤ … of m tests:
    ///
    ///     p̃₍ᵢ₎ = max over j ≤ i of min(1, (m − j + 1)·p₍ⱼ₎)
    ///
    /// Source: Holm (1979), "A simple sequentially rejective multiple test procedure".
    package static func adjusted(_ pValues: [Double]) -> [Double] {
        let order = pValues.indices.sorted { (pValues[$0], $0) < (pValues[$1], $1) }
        var adjusted = pValues
        var highest = 0.0
        for (rank, place) in order.enumerated() {
            highest = max(highest, min(1, Double(pValues.count - rank) * pValues[place]))
            adjusted[place] = highest
        }
        return adjusted
    }
}

/// Tests whether a set statistic, such as FVD, differs between two models. The same block is left out of both sets at a
/// time, so effects of the samples cancel out.
///
/// With θ the difference and v its jackknife variance, t = θ/√v is compared with Student's distribution. The built-in
/// metrics leave a block out of the videos and the reference at once, which gives one variance with ν degrees of
/// freedom. Where several sets c have blocks of their own, variances are added, and
///
///     ν = v²/Σ (v_c²/ν_c)
///
/// Source: Tukey (1958); Satterthwaite (1946) for ν.
package struct PairedJackknife: Sendable, Codable, Equatable {
    /// Difference of the two statistics, θ.
    package var difference: Double
    package var standardError: Double
    /// Degrees of freedom, ν.
    package var degreesOfFreedom: Double
    /// Two-sided p value; 1 if the models do not differ in any block.
    package var pValue: Double
    /// Total number of blocks.
    package var blocks: Int

    private enum CodingKeys: String, CodingKey {
        case difference, standardError, degreesOfFreedom, pValue, blocks
    }

    /// - Parameter parts: the block values of both models, for each set whose blocks are left out.
    /// - Returns: nil if the blocks cannot be paired, or if the difference is not zero but does not vary at all.
    package init?(_ parts: [(one: BlockValues, other: BlockValues)]) {
        let differences = parts.compactMap { $0.one.difference(from: $0.other) }
        guard let first = differences.first, differences.count == parts.count,
            differences.allSatisfy({ $0.sizes.count > 1 })
        else { return nil }
        let error = JackknifeError(sumOf: differences.map(\.error))
        difference = first.value
        standardError = error.variance.squareRoot()
        degreesOfFreedom = error.degreesOfFreedom
        blocks = differences.reduce(0) { $0 + $1.sizes.count }
        guard error.variance > 0 else {
            guard difference == 0 else { return nil }
            pValue = 1
            return
        }
        pValue = StudentT.twoSided(difference / standardError, degreesOfFreedom: degreesOfFreedom)
    }

    /// Interval of the difference. It excludes zero exactly if the p value is below 1 − level.
    package func interval(level: Double = 0.95) -> Interval {
        let half =
            standardError * StudentT.quantile(tail: (1 - level) / 2, degreesOfFreedom: degreesOfFreedom)
        return Interval(lower: difference - half, upper: difference + half, level: level)
    }
}

package enum StudentT {
    /// Two-sided p value, P(|T| ≥ |t|).
    ///
    /// It is I_x(ν/2, ½) with x = ν/(ν + t²), where I is the regularised incomplete beta function.
    package static func twoSided(_ t: Double, degreesOfFreedom: Double) -> Double {
        precondition(degreesOfFreedom > 0, "more than no degrees of freedom")
        guard t.isFinite else { return t.isNaN ? .nan : 0 }
        return incompleteBeta(degreesOfFreedom / (degreesOfFreedom + t * t), degreesOfFreedom / 2, 0.5)
    }

    /// The t that is exceeded with probability `tail`, P(T ≥ t) = tail; found by bisection.
    package static func quantile(tail: Double, degreesOfFreedom: Double) -> Double {
        precondition(tail > 0 && tail <= 0.5, "an upper tail")
        var (lower, upper) = (0.0, 1.0)
        while twoSided(upper, degreesOfFreedom: degreesOfFreedom) > 2 * tail, upper < 1e300 { upper *= 2 }
        for _ in 0..<200 {
            let middle = (lower + upper) / 2
            guard middle > lower, middle < upper else { break }
            if twoSided(middle, degreesOfFreedom: degreesOfFreedom) > 2 * tail {
                lower = middle
            } else {
                upper = middle
            }
        }
        return (lower + upper) / 2
    }

    /// I_x(a, b) by its continued fraction, which converges quickly for x below (a + 1)/(a + b + 2); above, by
    /// I_x(a, b) = 1 − I_{1−x}(b, a).
    static func incompleteBeta(_ x: Double, _ a: Double, _ b: Double) -> Double {
        guard x > 0 else { return 0 }
        guard x < 1 else { return 1 }
        var logarithm: Double = lgamma(a + b) - lgamma(a) - lgamma(b)
        logarithm += a * log(x)
        logarithm += b * log1p(-x)
        let front = exp(logarithm)
        return x < (a + 1) / (a + b + 2)
            ? front * fraction(x, a, b) / a : 1 - front * fraction(1 - x, b, a) / b
    }

    /// Lentz's evaluation of the continued fraction.
    /// Source: NIST Digital Library of Mathematical Functions, 8.17.22.
    private static func fraction(_ x: Double, _ a: Double, _ b: Double) -> Double {
        let tiny = 1e-300
        func kept(_ value: Double) -> Double { abs(value) < tiny ? tiny : value }
        var numerator = 1.0
        var denominator = 1 / kept(1 - (a + b) * x / (a + 1))
        var result = denominator
        for index in 1...10_000 {
            let m = Double(index)
            for step in [
                m * (b - m) * x / ((a + 2 * m - 1) * (a + 2 * m)),
                -(a + m) * (a + b + m) * x / ((a + 2 * m) * (a + 2 * m + 1)),
            ] {
                denominator = 1 / kept(1 + step * denominator)
                numerator = kept(1 + step / numerator)
                result *= numerator * denominator
            }
            if abs(numerator * denominator - 1) < 1e-15 { break }
        }
        return result
    }
}

package enum Correlation {
    /// Pearson's r = Σ(x − x̄)(y − ȳ)/√(Σ(x − x̄)²·Σ(y − ȳ)²).
    ///
    /// Range: −1 to 1; nil with fewer than two pairs, or if one list is constant.
    package static func pearson(_ one: [Double], _ other: [Double]) -> Double? {
        precondition(one.count == other.count, "pairs of numbers")
        guard let first = Summary(one), let second = Summary(other), one.count > 1 else { return nil }
        var (products, squares, others) = (0.0, 0.0, 0.0)
        for (x, y) in zip(one, other) {
            products += (x - first.mean) * (y - second.mean)
            squares += (x - first.mean) * (x - first.mean)
            others += (y - second.mean) * (y - second.mean)
        }
        guard first.minimum < first.maximum, second.minimum < second.maximum, squares > 0, others > 0 else {
            return nil
        }
        return min(1, max(-1, products / (squares * others).squareRoot()))
    }

    /// Spearman's ρ: Pearson's r of the ranks. Ties get their mean rank.
    package static func spearman(_ one: [Double], _ other: [Double]) -> Double? {
        pearson(ranks(one), ranks(other))
    }

    /// Ranks, starting at 1. Ties get their mean rank.
    package static func ranks(_ values: [Double]) -> [Double] {
        let order = values.indices.sorted { (values[$0], $0) < (values[$1], $1) }
        var ranks = [Double](repeating: 0, count: values.count)
        var start = 0
        while start < order.count {
            var end = start
            while end + 1 < order.count, values[order[end + 1]] == values[order[start]] { end += 1 }
            for place in start...end { ranks[order[place]] = Double(start + end) / 2 + 1 }
            start = end + 1
        }
        return ranks
    }
}
