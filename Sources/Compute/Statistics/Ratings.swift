/// Bootstrap for answers that raters gave about samples: raters and samples are both drawn anew, independently.
///
/// An answer weighs rater weight × sample weight, each the number of times that its rater or sample was drawn. Drawing both
/// counts the noise of single answers three times, and few raters understate their own variance. So raters alone and
/// samples alone are drawn too. With the variances V_r, V_s and V_both of the three kinds of resamples, each corrected by
/// n/(n − 1) for the n raters or samples:
///
///     V = max(V_r + V_s − (V_both − V_r − V_s), V_r, V_s)
///
/// The interval is the middle `level` of the resampled values, scaled about the estimate to the width of Student's interval
/// for V.
///
/// Source: Owen (2007), "The pigeonhole bootstrap", Annals of Applied Statistics 1, 386-411; Cameron, Gelbach and Miller
/// (2011), "Robust inference with multiway clustering", for V.
package struct PigeonholeBootstrap: Sendable {
    package var resamples = 2_000
    package var level = 0.95
    package var seed: UInt64 = 0

    package init() {}

    /// The values of one statistic; NaN where a resample has none.
    package struct Resampled: Sendable {
        fileprivate var estimate: Double
        fileprivate var both: [Double] = []
        /// Empty unless there are several raters and several samples.
        fileprivate var ratersOnly: [Double] = []
        fileprivate var samplesOnly: [Double] = []
        fileprivate var raters: Int
        fileprivate var samples: Int

        /// A function of two statistics of the same resamples, such as their difference.
        package func combined(with other: Resampled, by operation: (Double, Double) -> Double) -> Resampled {
            var result = self
            result.estimate = operation(estimate, other.estimate)
            result.both = zip(both, other.both).map { operation($0, $1) }
            result.ratersOnly = zip(ratersOnly, other.ratersOnly).map { operation($0, $1) }
            result.samplesOnly = zip(samplesOnly, other.samplesOnly).map { operation($0, $1) }
            return result
        }

        /// The variance of the estimate as a multiple of that of `both`, and its degrees of freedom.
        fileprivate var calibration: (ratio: Double, degreesOfFreedom: Double) {
            func variance(_ values: [Double]) -> Double {
                let deviation = Summary(values.filter(\.isFinite))?.standardDeviation ?? 0
                return deviation * deviation
            }
            let total = variance(both)
            let ofRaters = variance(ratersOnly)
            let ofSamples = variance(samplesOnly)
            guard total > 0, ofRaters + ofSamples > 0 else {
                let count = Double(max(raters, samples, 2))
                return (count / (count - 1), count - 1)
            }
            let raterFreedom = Double(raters - 1)
            let sampleFreedom = Double(samples - 1)
            let raterFactor = Double(raters) / raterFreedom
            let sampleFactor = Double(samples) / sampleFreedom
            let raterPart = raterFactor * ofRaters
            let samplePart = sampleFactor * ofSamples
            let noise = raterFactor * sampleFactor * max(0, total - ofRaters - ofSamples)
            let corrected = max(raterPart + samplePart - noise, raterPart, samplePart)
            // Satterthwaite's, for the shares of the raters and the samples.
            let share = raterPart / (raterPart + samplePart)
            let spread = share * share / raterFreedom + (1 - share) * (1 - share) / sampleFreedom
            return (corrected / total, 1 / spread)
        }
    }

    /// Resamples several statistics.
    ///
    /// - Parameter statistics: from the weights of all raters and all samples; NaN where there is nothing to compute.
    package func resampled(
        raters: Int, samples: Int,
        _ statistics: (_ raters: [Double], _ samples: [Double]) -> [Double]
    ) -> [Resampled] {
        var random = SplitMix64(seed: seed)
        func weights(_ count: Int) -> [Double] {
            var weights = [Double](repeating: 0, count: count)
            for _ in 0..<count { weights[random.index(below: count)] += 1 }
            return weights
        }
        let allRaters = [Double](repeating: 1, count: raters)
        let allSamples = [Double](repeating: 1, count: samples)
        var all = statistics(allRaters, allSamples).map {
            Resampled(estimate: $0, raters: raters, samples: samples)
        }
        for index in 0..<resamples {
            let drawnRaters = weights(raters)
            let drawnSamples = weights(samples)
            for (place, value) in statistics(drawnRaters, drawnSamples).enumerated() {
                all[place].both.append(value)
            }
            // A variance needs fewer resamples than the ends of an interval.
            guard min(raters, samples) > 1, index.isMultiple(of: 2) else { continue }
            for (place, value) in statistics(drawnRaters, allSamples).enumerated() {
                all[place].ratersOnly.append(value)
            }
            for (place, value) in statistics(allRaters, drawnSamples).enumerated() {
                all[place].samplesOnly.append(value)
            }
        }
        return all
    }

    /// The interval of a statistic; nil where fewer than half of the resamples have a value.
    package func interval(_ resampled: Resampled) -> Interval? {
        let sorted = resampled.both.filter(\.isFinite).sorted()
        guard resampled.estimate.isFinite, sorted.count > 1, 2 * sorted.count >= resampled.both.count else {
            return nil
        }
        let tail = (1 - level) / 2
        let calibration = resampled.calibration
        let student = StudentT.quantile(tail: tail, degreesOfFreedom: calibration.degreesOfFreedom)
        let factor = calibration.ratio.squareRoot() * student / -StandardNormal.quantile(tail)
        func end(_ share: Double) -> Double {
            let quantile = sorted[Int((share * Double(sorted.count - 1)).rounded())]
            return resampled.estimate + factor * (quantile - resampled.estimate)
        }
        return Interval(lower: end(tail), upper: end(1 - tail), level: level)
    }

    /// The interval of a share. Where all answers agree, their spread is unknown, and every rater or sample, whichever are
    /// fewer, counts as one trial of Wilson's interval.
    package func interval(ofShare resampled: Resampled, clusters: Int) -> Interval? {
        let share = resampled.estimate
        guard share == 0 || share == 1 else { return interval(resampled)?.clamped(lower: 0, upper: 1) }
        return clusters > 1
            ? Wilson.interval(proportion: share, trials: Double(clusters), level: level) : nil
    }
}

/// Krippendorff's alpha: how far raters agree beyond chance.
///
///     α = 1 − D_o/D_e
///
/// D_o is the mean disagreement δ² of two ratings of one unit, D_e that of any two ratings of the study.
/// Range: 1 for full agreement, 0 for chance, negative for systematic disagreement.
/// Source: Krippendorff (2011), "Computing Krippendorff's Alpha-Reliability".
package struct KrippendorffAlpha: Sendable {
    /// What the ratings are, which decides δ².
    package enum Scale: Sendable {
        /// Categories: 0 for equal ones, else 1.
        case nominal
        /// Numbers: (a − b)².
        case interval
    }

    /// Ratings by unit, and the units by sample. Units with a single rating say nothing.
    private struct Tally {
        /// Σ over units of Σ_{i≠j} δ²(i, j)/(m − 1), with m ratings.
        var disagreement = 0.0
        /// Ratings by value.
        var counts: [Double]
    }

    private let values: [Double]
    private let scale: Scale
    private let tallies: [Tally]

    /// - Parameter samples: for each sample its units, for each unit its ratings.
    package init(_ samples: [[[Double]]], scale: Scale) {
        let values = Array(Set(samples.joined().joined())).sorted()
        (self.values, self.scale) = (values, scale)
        tallies = samples.map { units in
            var tally = Tally(counts: values.map { _ in 0 })
            for unit in units where unit.count > 1 {
                var own = values.map { _ in 0.0 }
                for rating in unit { own[values.firstIndex(of: rating) ?? 0] += 1 }
                tally.disagreement +=
                    Self.disagreement(own, values, scale) / Double(unit.count - 1)
                for place in own.indices { tally.counts[place] += own[place] }
            }
            return tally
        }
    }

    /// nil if all ratings are equal, or no unit has two.
    package var value: Double? {
        let value = alpha(weights: tallies.map { _ in 1 })
        return value.isFinite ? value : nil
    }

    /// Resamples whole samples. nil if they are too few or too alike to show any spread.
    package func interval(_ bootstrap: PigeonholeBootstrap = PigeonholeBootstrap()) -> Interval? {
        guard tallies.count > 1 else { return nil }
        let resampled = bootstrap.resampled(raters: 0, samples: tallies.count) { [alpha(weights: $1)] }
        let interval = bootstrap.interval(resampled[0])?.clamped(lower: -1, upper: 1)
        // Ends that are printed alike would claim a certainty that a few samples cannot give.
        return interval.flatMap { $0.upper - $0.lower < 0.01 ? nil : $0 }
    }

    private func alpha(weights: [Double]) -> Double {
        var total = Tally(counts: values.map { _ in 0 })
        for (tally, weight) in zip(tallies, weights) where weight > 0 {
            total.disagreement += weight * tally.disagreement
            for place in values.indices { total.counts[place] += weight * tally.counts[place] }
        }
        let ratings = total.counts.reduce(0, +)
        let expected = Self.disagreement(total.counts, values, scale) / (ratings - 1)
        return expected > 0 ? 1 - total.disagreement / expected : .nan
    }

    /// Σ_{a≠b} n_a·n_b·δ²(a, b)
    private static func disagreement(_ counts: [Double], _ values: [Double], _ scale: Scale) -> Double {
        var sum = 0.0
        for one in counts.indices {
            for other in 0..<one {
                let distance = values[one] - values[other]
                sum += 2 * counts[one] * counts[other] * (scale == .nominal ? 1 : distance * distance)
            }
        }
        return sum
    }
}

/// Strengths of models from comparisons in pairs, with ties.
///
///     P(i beats j) = π_i/D,  P(tie) = ν·√(π_i·π_j)/D,  D = π_i + π_j + ν·√(π_i·π_j)
///
/// Range: the strengths π add up to 1, higher is better; equal models have 1/n.
/// Source: Davidson (1970), "On Extending the Bradley-Terry Model to Accommodate Ties in Comparison Experiments".
package struct BradleyTerry: Sendable, Equatable {
    /// π, by model.
    package let strengths: [Double]
    /// ν: 0 without ties.
    package let ties: Double

    /// How often pairs were judged in each way.
    package struct Counts: Sendable {
        /// `wins[i][j]`: how often i was better than j.
        package var wins: [[Double]]
        /// `ties[i][j]` = `ties[j][i]`: how often neither was better.
        package var ties: [[Double]]

        package init(variantCount: Int) {
            wins = Array(repeating: Array(repeating: 0, count: variantCount), count: variantCount)
            ties = wins
        }
    }

    /// The most likely strengths, by Davidson's iteration. A model that never wins nor ties has 0.
    ///
    /// - Parameter tolerance: ends when no strength changes by more.
    package init(_ counts: Counts, tolerance: Double = 1e-9) {
        let variantIndices = counts.wins.indices
        /// Twice the points of every model: 2 for a win, 1 for a tie.
        let points = variantIndices.map { i in
            variantIndices.reduce(0) { $0 + 2 * counts.wins[i][$1] + counts.ties[i][$1] }
        }
        let tied = variantIndices.reduce(0) { sum, i in sum + counts.ties[i].prefix(i).reduce(0, +) }
        func compared(_ i: Int, _ j: Int) -> Double {
            counts.wins[i][j] + counts.wins[j][i] + counts.ties[i][j]
        }
        var strengths = variantIndices.map { points[$0] > 0 ? 1 / Double(variantIndices.count) : 0 }
        var ties = tied > 0 ? 1.0 : 0
        for _ in 0..<10_000 {
            let old = strengths
            func weight(_ i: Int, _ j: Int) -> (geometric: Double, whole: Double) {
                let geometric = (old[i] * old[j]).squareRoot()
                return (geometric, old[i] + old[j] + ties * geometric)
            }
            strengths = variantIndices.map { i in
                guard old[i] > 0 else { return 0 }
                let expected = variantIndices.reduce(0.0) { sum, j in
                    let count = i == j ? 0 : compared(i, j)
                    guard count > 0 else { return sum }
                    let pair = weight(i, j)
                    return sum + count * (2 + ties * pair.geometric / old[i]) / pair.whole
                }
                return expected > 0 ? points[i] / expected : old[i]
            }
            if tied > 0 {
                var expected = 0.0
                for i in variantIndices {
                    for j in 0..<i where compared(i, j) > 0 {
                        let pair = weight(i, j)
                        if pair.whole > 0 { expected += compared(i, j) * pair.geometric / pair.whole }
                    }
                }
                ties = expected > 0 ? tied / expected : ties
            }
            let whole = strengths.reduce(0, +)
            guard whole > 0 else { break }
            strengths = strengths.map { $0 / whole }
            if zip(strengths, old).allSatisfy({ abs($0 - $1) <= tolerance }) { break }
        }
        (self.strengths, self.ties) = (strengths, ties)
    }
}
