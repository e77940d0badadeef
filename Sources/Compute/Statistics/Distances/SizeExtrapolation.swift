import Tensor

/// Extrapolates a distance with a bias of order 1/N to infinitely many samples.
///
/// For each size, the shuffled set is divided into as many disjoint sub-samples as possible, and their distances are
/// averaged. A line in 1/N is fitted to these averages. Small sizes thus use as many vectors as large ones, and all
/// points have the same weight.
///
/// Only the bias from the size of the sub-sampled set is removed. The bias from a finite reference remains.
///
/// Source: Chong and Forsyth (2020), "Effectively unbiased FID and Inception Score and where to find them". Differs:
/// sub-samples are disjoint, and sizes are evenly spaced in 1/N. The smallest is N/4 by default, because the line bends
/// when N approaches the number of dimensions.
package struct SizeExtrapolation: Sendable, Hashable, Codable {
    /// The sizes are N divided by these numbers.
    package var divisions: [Double]
    package var shuffles: Int
    package var seed: UInt64

    private enum CodingKeys: String, CodingKey { case divisions, shuffles, seed }

    package init(
        divisions: [Double] = [1, 1.5, 2, 2.5, 3, 3.5, 4], shuffles: Int = 2, seed: UInt64 = 0
    ) {
        precondition(divisions.allSatisfy { $0 >= 1 && $0.isFinite }, "sizes up to that of the set")
        precondition(shuffles > 0, "at least one shuffle")
        (self.divisions, self.shuffles, self.seed) = (divisions, shuffles, seed)
    }

    /// The sub-samples of every size, by descending size; ascending numbers of units in each.
    package func subsamples(_ units: Int) -> [(size: Int, members: [[Int]])] {
        let sizes = Set(divisions.map { Int(Double(units) / $0) }).filter { $0 > 1 }.sorted(by: >)
        return sizes.map { size in
            guard size < units else { return (size, [Array(0..<units)]) }
            let members = (0..<shuffles).flatMap { shuffle -> [[Int]] in
                var random = SplitMix64(seed: seed &+ UInt64(shuffle))
                let order = random.permutation(units)
                return (0..<units / size).map { order[$0 * size..<($0 + 1) * size].sorted() }
            }
            return (size, members)
        }
    }

    /// Computes a distance for several numbers of blocks of units, and extrapolates it.
    ///
    /// - Parameter set: name of the set for error messages.
    /// - Parameter sizes: number of units in each block. Points use the mean number of units of their sub-samples.
    /// - Parameter distance: returns the distance of the blocks with the given indices. It is called from several
    ///   threads.
    /// - Throws: `StatisticsError.tooFewVectors` unless there are two sizes of at least two units, and errors of
    ///   `distance`.
    package func curve(
        set: String, blocks sizes: [Int], of distance: @Sendable ([Int]) throws -> Double
    ) throws -> ExtrapolationCurve {
        let samples = subsamples(sizes.count).map { sample in
            let units = sample.members.map { $0.reduce(0) { $0 + sizes[$1] } }.reduce(0, +)
            let mean = Double(units) / Double(sample.members.count)
            return (size: Int(mean.rounded()), members: sample.members)
        }
        let members = samples.flatMap(\.members)
        let tooFew = StatisticsError.tooFewVectors(
            set: set, purpose: "an extrapolation in 1/N", needed: 4, found: sizes.reduce(0, +))
        guard samples.count > 1 else { throw tooFew }
        let values = try Parallel.map(members.count) { try distance(members[$0]) }
        var start = 0
        let points = samples.map { sample in
            let found = Array(values[start..<start + sample.members.count])
            start += found.count
            let summary = Summary(found)
            return ExtrapolationCurve.Point(
                units: sample.size, value: summary?.mean ?? .nan,
                standardDeviation: summary?.standardDeviation, subsamples: found.count)
        }
        guard let curve = ExtrapolationCurve(points: points) else { throw tooFew }
        return curve
    }
}

/// A distance at several set sizes, extrapolated to infinitely many samples by a line in 1/N.
package struct ExtrapolationCurve: Sendable, Codable, Equatable {
    /// The distance at one size.
    package struct Point: Sendable, Codable, Equatable {
        /// Number of units, usually videos, in a sub-sample.
        package var units: Int
        package var value: Double
        /// Standard deviation of the distances (n − 1); nil for a single sub-sample.
        package var standardDeviation: Double?
        package var subsamples: Int

        private enum CodingKeys: String, CodingKey { case units, value, standardDeviation, subsamples }

        package init(units: Int, value: Double, standardDeviation: Double?, subsamples: Int) {
            (self.units, self.value) = (units, value)
            (self.standardDeviation, self.subsamples) = (standardDeviation, subsamples)
        }
    }

    /// The points in descending order of size, starting with the whole set.
    package var points: [Point]
    /// The line fitted to the points over 1/units. Its intercept is FVD∞ or FID∞.
    ///
    /// The intercept's error shows only how well the points fit a line. All sub-samples come from one set; the
    /// jackknife estimates the variation between sets.
    package var fit: LinearFit

    private enum CodingKeys: String, CodingKey { case points, fit }

    /// Returns nil unless there are two different sizes.
    package init?(points: [Point]) {
        guard let fit = LinearFit(points.map { (1 / Double($0.units), $0.value) }) else { return nil }
        (self.points, self.fit) = (points, fit)
    }
}

/// A least-squares line, y = intercept + slope·x.
package struct LinearFit: Sendable, Codable, Equatable {
    package var intercept: Double
    package var slope: Double
    /// Standard error of the intercept, s·√(1/n + x̄²/Σ(x − x̄)²) with s² = Σr²/(n − 2) from the residuals r; nil for
    /// two points.
    package var interceptError: Double?

    private enum CodingKeys: String, CodingKey { case intercept, slope, interceptError }

    package init?(_ points: [(x: Double, y: Double)]) {
        let count = Double(points.count)
        guard points.count > 1 else { return nil }
        let centre = points.reduce(0) { $0 + $1.x } / count
        let level = points.reduce(0) { $0 + $1.y } / count
        let spread = points.reduce(0) { $0 + ($1.x - centre) * ($1.x - centre) }
        guard spread > 0 else { return nil }
        let slope = points.reduce(0) { $0 + ($1.x - centre) * ($1.y - level) } / spread
        let intercept = level - slope * centre
        (self.slope, self.intercept) = (slope, intercept)
        guard points.count > 2 else { return }
        let squares = points.reduce(0) { sum, point in
            let residual = point.y - intercept - slope * point.x
            return sum + residual * residual
        }
        let variance = squares / (count - 2)
        interceptError = (variance * (1 / count + centre * centre / spread)).squareRoot()
    }
}
