import Foundation

/// A confidence interval and its level.
public struct Interval: Sendable, Codable, Equatable {
    public var lower: Double
    public var upper: Double
    /// Confidence level, such as 0.95.
    public var level: Double

    private enum CodingKeys: String, CodingKey { case lower, upper, level }

    package init(lower: Double, upper: Double, level: Double) {
        self.lower = lower
        self.upper = upper
        self.level = level
    }

    /// The interval without the values that the estimated quantity cannot have; nil is an open end.
    package func clamped(lower least: Double?, upper most: Double?) -> Interval {
        func clamped(_ end: Double) -> Double { min(max(end, least ?? -.infinity), most ?? .infinity) }
        return Interval(lower: clamped(lower), upper: clamped(upper), level: level)
    }

    /// The same for a difference of two values from a range of some width; nil for an open range.
    package func clamped(difference: Double, width: Double?) -> Interval {
        // Imported scores need not keep to their range.
        guard let width, abs(difference) <= width else { return self }
        return clamped(lower: -width, upper: width)
    }
}

/// Wilson's score interval of a proportion, such as a success rate.
package enum Wilson {
    /// Interval of the proportion p = successes/n of n trials.
    ///
    ///     centre = (p + z²/2n)/(1 + z²/n),  half width = z·√(p(1−p)/n + z²/4n²)/(1 + z²/n)
    ///
    /// Range: inside [0, 1]; nil when there are no trials.
    /// Source: Wilson (1927), Journal of the American Statistical Association 22, 209-212.
    package static func interval(successes: Int, trials: Int, level: Double = 0.95) -> Interval? {
        precondition(successes >= 0 && successes <= trials, "successes lie between 0 and the trials")
        guard trials > 0 else { return nil }
        return interval(proportion: Double(successes) / Double(trials), trials: Double(trials), level: level)
    }

    /// Interval of a rate over samples: the plain one if each has a single trial, otherwise the clustered one.
    package static func interval(
        ofRate samples: [(successes: Int, trials: Int)], level: Double = 0.95
    ) -> Interval? {
        guard samples.allSatisfy({ $0.trials <= 1 }) else {
            return interval(ofClusters: samples, level: level)
        }
        return interval(
            successes: samples.reduce(0) { $0 + $1.successes }, trials: samples.count, level: level)
    }

    static func interval(proportion: Double, trials: Double, level: Double) -> Interval {
        precondition(level > 0 && level < 1, "a level lies between 0 and 1")
        let z = -StandardNormal.quantile((1 - level) / 2)
        let shrink = 1 + z * z / trials
        let centre = (proportion + z * z / (2 * trials)) / shrink
        let variance = proportion * (1 - proportion) / trials + z * z / (4 * trials * trials)
        let spread = variance.squareRoot() * z / shrink
        return Interval(lower: max(0, centre - spread), upper: min(1, centre + spread), level: level)
    }

    /// Score interval of a proportion whose trials come in clusters, such as the frames of a video.
    ///
    /// Frames of one video are similar, so n frames carry less information than n independent trials. With x successes
    /// in n trials of a cluster, and p the proportion over all N trials of M clusters:
    ///
    ///     v = M/(M − 1)·Σ(x − p·n)²/N²,  n* = p(1 − p)/v,  and Wilson's interval of p with n* trials
    ///
    /// Because v is itself estimated, n* is multiplied by (z/t)², with Student's t for M − 1 degrees of freedom.
    /// n* lies between 1 and N. If all trials agree (p is 0 or 1), the similarity within clusters is unknown, and every
    /// cluster counts as a single trial.
    ///
    /// Range: inside [0, 1]; nil for fewer than two clusters with trials.
    /// Source: Korn and Graubard (1998), effective sample size; Franco et al. (2019), its use in Wilson's interval.
    package static func interval(
        ofClusters clusters: [(successes: Int, trials: Int)], level: Double = 0.95
    ) -> Interval? {
        precondition(
            clusters.allSatisfy { $0.successes >= 0 && $0.successes <= $0.trials },
            "successes lie between 0 and the trials")
        let clusters = clusters.filter { $0.trials > 0 }
        guard clusters.count > 1 else { return nil }
        let trials = Double(clusters.reduce(0) { $0 + $1.trials })
        let successes = Double(clusters.reduce(0) { $0 + $1.successes })
        let proportion = successes / trials
        let count = Double(clusters.count)
        guard successes > 0, successes < trials else {
            return interval(proportion: proportion, trials: count, level: level)
        }
        let squares = clusters.reduce(0) { sum, cluster in
            let deviation = Double(cluster.successes) - proportion * Double(cluster.trials)
            return sum + deviation * deviation
        }
        let variance = count / (count - 1) * squares / (trials * trials)
        return interval(
            proportion: proportion, variance: variance, degreesOfFreedom: count - 1, trials: trials,
            level: level)
    }

    /// Score interval of a proportion strictly between 0 and 1 whose variance was estimated.
    static func interval(
        proportion: Double, variance: Double, degreesOfFreedom: Double, trials: Double, level: Double
    ) -> Interval {
        let tail = (1 - level) / 2
        let ratio =
            StandardNormal.quantile(tail) / StudentT.quantile(tail: tail, degreesOfFreedom: degreesOfFreedom)
        let effective = proportion * (1 - proportion) / variance * ratio * ratio
        return interval(proportion: proportion, trials: min(max(effective, 1), trials), level: level)
    }
}

package enum StandardNormal {
    /// Cumulative distribution, Φ(z) = erfc(−z/√2)/2.
    package static func cumulative(_ z: Double) -> Double { 0.5 * erfc(-z / 2.0.squareRoot()) }

    /// Probability density, φ(z) = exp(−z²/2)/√(2π).
    package static func density(_ z: Double) -> Double { exp(-0.5 * z * z) / (2 * Double.pi).squareRoot() }

    /// Quantile, Φ⁻¹(p): the z with Φ(z) = p.
    ///
    /// A rational approximation (error below 4.5e-4) is refined by Halley steps until it no longer changes.
    ///
    /// Range: −∞ at p = 0, +∞ at p = 1, NaN outside [0, 1].
    /// Source: Abramowitz and Stegun, formula 26.2.23, for the start.
    package static func quantile(_ p: Double) -> Double {
        guard p >= 0, p <= 1 else { return .nan }
        if p == 0 { return -.infinity }
        if p == 1 { return .infinity }
        if p == 0.5 { return 0 }
        // The lower tail keeps its relative precision; the upper one is its mirror image.
        if p > 0.5 { return -quantile(1 - p) }
        let t = (-2 * log(p)).squareRoot()
        let numerator = 2.515517 + t * (0.802853 + t * 0.010328)
        let denominator = 1 + t * (1.432788 + t * (0.189269 + t * 0.001308))
        var z = numerator / denominator - t
        for _ in 0..<8 {
            let step = (cumulative(z) - p) / density(z)
            let next = z - step / (1 + 0.5 * z * step)
            if next == z || !next.isFinite { break }
            z = next
        }
        return z
    }
}
