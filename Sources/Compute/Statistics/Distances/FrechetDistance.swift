import Tensor

/// Fréchet distance between the normal distributions fitted to two sets of features.
///
///     d = |m₁ − m₂|² + Tr S₁ + Tr S₂ − 2·Tr (S₁S₂)^½,   Tr (S₁S₂)^½ = ‖A₁A₂ᵀ‖₊,   S = AᵀA
///
/// ‖·‖₊ is the nuclear norm, the sum of the singular values. This form needs no matrix square root and stays accurate
/// for rank-deficient covariances, so no multiple of the identity is added.
///
/// Range: 0 and above, lower is closer; in squared units of the features. Small negative results of rounding, down to
/// −10⁻⁶·(Tr S₁ + Tr S₂), are set to zero.
/// Source: Dowson and Landau (1982); Heusel et al. (2017, FID); Unterthiner et al. (2018, FVD).
/// Differs: reference tools compute the root of S₁S₂ with `sqrtm` or eigenvalues and lose half the digits if N ≤ D.
package struct FrechetDistance: Sendable, Codable, Equatable {
    package var value: Double
    /// Squared distance of the means, |m₁ − m₂|².
    package var meanTerm: Double
    /// Traces of the covariances, Tr S₁ and Tr S₂.
    package var traces: [Double]
    /// Trace of the root of the covariances' product, Tr (S₁S₂)^½.
    package var rootTrace: Double
    /// Number of vectors on each side; nil if unknown.
    package var counts: [Int?]
    package var warnings: [StatisticsWarning]

    private enum CodingKeys: String, CodingKey { case value, meanTerm, traces, rootTrace, counts, warnings }

    /// Distance between two fitted distributions.
    ///
    /// - Throws: `StatisticsError.dimensionMismatch`, `.negativeDistance`, `.noConvergence`.
    ///
    /// Cost: one product [R₁, D] × [D, R₂] and the singular values of the result.
    package init(_ first: FittedGaussian, _ second: FittedGaussian) throws {
        guard first.dimension == second.dimension else {
            throw StatisticsError.dimensionMismatch(
                set: first.name, dimension: first.dimension, other: second.name,
                otherDimension: second.dimension)
        }
        // The product, its copy and the work of its decomposition.
        try Dense.require(matrices: 3, rows: first.rank, columns: second.rank, for: first.name)
        meanTerm = Self.squaredDistance(first.mean, second.mean)
        traces = [first.trace, second.trace]
        rootTrace = try Self.rootTrace(first, second)
        counts = [first.count, second.count]
        warnings = [first, second].flatMap {
            StatisticsWarning.about(set: $0.name, count: $0.count, dimension: $0.dimension)
        }
        let distance = meanTerm + (first.trace + second.trace - 2 * rootTrace)
        let smallest = -1e-6 * (first.trace + second.trace)
        guard distance >= smallest else {
            throw StatisticsError.negativeDistance(
                set: first.name, other: second.name, value: distance, smallest: smallest)
        }
        value = max(distance, 0)
    }

    /// Distance between two sets of vectors, with the same divisor for both covariances.
    ///
    /// - Throws: `StatisticsError.tooFewVectors`, `.nonFinite`, and the errors for fitted distributions.
    package init(_ first: FeatureMatrix, _ second: FeatureMatrix, divisor: CovarianceDivisor) throws {
        try first.requireSameColumns(as: second)
        let sets = [first, second]
        let fitted = try Parallel.map(sets.count) { index in try FittedGaussian(sets[index], divisor: divisor)
        }
        try self.init(fitted[0], fitted[1])
    }

    /// The value alone, for the many evaluations of a jackknife.
    ///
    /// With the Cholesky factor U of S₂, Tr (S₁S₂)^½ is the sum of the roots of the eigenvalues of U·S₁·Uᵀ. That is three times
    /// as fast as singular values, but roots magnify the errors of small eigenvalues, so it is used only where these stay negligible.
    package static func value(
        of moments: FeatureMoments, divisor: CovarianceDivisor, against other: FittedGaussian
    ) throws -> Double {
        let order = moments.dimension
        if other.isTriangular, other.dimension == order {
            let covariance = try moments.covariance(divisor)
            let trace = (0..<order).reduce(0) { $0 + covariance[$1 * order + $1] }
            let eigenvaluesAscending = try Dense.eigenvalues(
                of: covariance, between: other.factor, order: order, name: moments.name)
            let rootTrace = eigenvaluesAscending.reduce(0) { $0 + $1.squareRoot() }
            // Each eigenvalue w is off by at most about ε = 2⁻⁵³ times the largest one, which changes √w by that error / (2√w).
            // These errors are added in quadrature. A negative eigenvalue makes `rootTrace` NaN, so that the test below fails.
            let error =
                0x1p-53 * eigenvaluesAscending[order - 1]
                * eigenvaluesAscending.reduce(0) { $0 + 0.25 / $1 }.squareRoot()
            if error <= 1e-10 * rootTrace {
                let meanTerm = squaredDistance(moments.mean, other.mean)
                return max(0, meanTerm + (trace + other.trace - 2 * rootTrace))
            }
        }
        return try FrechetDistance(FittedGaussian(moments, divisor: divisor), other).value
    }

    private static func squaredDistance(_ first: [Double], _ second: [Double]) -> Double {
        var sum = 0.0
        for (a, b) in zip(first, second) { sum += (a - b) * (a - b) }
        return sum
    }

    private static func rootTrace(_ first: FittedGaussian, _ second: FittedGaussian) throws -> Double {
        var product = [Double](repeating: 0, count: first.rank * second.rank)
        Dense.product(
            first.factor, rows: first.rank, second.factor, rows: second.rank, columns: first.dimension,
            into: &product)
        return try Dense.nuclearNorm(
            product, rows: first.rank, columns: second.rank, name: "\(first.name) against \(second.name)")
    }
}

/// The normal distribution fitted to a set of feature vectors: its mean and a factor A of its covariance, S = AᵀA.
///
/// With fewer vectors than dimensions, A is the centred set divided by the root of the divisor. Otherwise it is the Cholesky
/// factor of S; where S is (nearly) singular, its rows are √w·v for the eigenvalues w and eigenvectors v of S. Eigenvalues
/// below D·2.2e-16·max w count as zero and are left out.
///
/// Shapes: mean [D], A [R, D] with R at most D.
/// Cost: negligible with fewer than D vectors; otherwise D³/3 operations, or one symmetric eigenproblem of order D (about
/// 10·D³).
package struct FittedGaussian: Sendable {
    /// Name of the set in error messages.
    package let name: String
    /// Number of vectors, N; nil if unknown.
    package let count: Int?
    package let mean: [Double]
    /// Trace of the covariance, Tr S.
    package let trace: Double
    /// Divisor of the covariance; nil if unknown.
    package let divisor: CovarianceDivisor?
    let factor: [Double]
    /// Whether the factor is Cholesky's.
    private(set) var isTriangular = false

    /// Length of a vector, D.
    package var dimension: Int { mean.count }
    /// Number of rows of the factor, R.
    package var rank: Int { factor.count / dimension }

    /// Fits a normal distribution to vectors in memory.
    ///
    /// - Throws: `StatisticsError.tooFewVectors` with fewer than two vectors, or `.nonFinite`.
    package init(_ features: FeatureMatrix, divisor: CovarianceDivisor) throws {
        try features.requireRows(2, for: "a covariance")
        guard features.rows < features.columns else {
            try self.init(FeatureMoments(features), divisor: divisor)
            return
        }
        try features.requireFinite()
        var mean = [Double](repeating: 0, count: features.columns)
        for row in 0..<features.rows {
            for (column, value) in features.row(row).enumerated() { mean[column] += Double(value) }
        }
        for column in mean.indices { mean[column] /= Double(features.rows) }
        let root = divisor.value(Double(features.rows)).squareRoot()
        let centred = features.values.enumerated().map { place, value in
            (Double(value) - mean[place % features.columns]) / root
        }
        self.init(
            name: features.name, count: features.rows, mean: mean,
            trace: centred.reduce(0) { $0 + $1 * $1 }, divisor: divisor, factor: centred)
    }

    private init(
        name: String, count: Int?, mean: [Double], trace: Double, divisor: CovarianceDivisor?,
        factor: [Double]
    ) {
        (self.name, self.count, self.mean) = (name, count, mean)
        (self.trace, self.divisor, self.factor) = (trace, divisor, factor)
    }

    /// Fits a normal distribution to accumulated moments.
    ///
    /// - Throws: `StatisticsError.tooFewVectors` with fewer than two vectors.
    package init(_ moments: FeatureMoments, divisor: CovarianceDivisor) throws {
        try self.init(
            name: moments.name, mean: moments.mean, symmetric: moments.covariance(divisor),
            count: moments.count, divisor: divisor)
    }

    /// Uses a mean [D] and a covariance [D, D] from another source, such as published statistics.
    ///
    /// - Throws: `StatisticsError.unsuitableCovariance` if sizes do not match, a value is not finite, the matrix is not
    ///   symmetric (to 1e-6 of its largest element) or an eigenvalue is clearly negative.
    package init(
        name: String, mean: [Double], covariance: [Double], count: Int? = nil,
        divisor: CovarianceDivisor? = nil
    ) throws {
        try Self.check(name: name, mean: mean, covariance: covariance)
        try StatisticsError.require(count ?? 2, atLeast: 2, for: "a covariance", in: name)
        try self.init(name: name, mean: mean, symmetric: covariance, count: count, divisor: divisor)
    }

    private init(
        name: String, mean: [Double], symmetric covariance: [Double], count: Int?, divisor: CovarianceDivisor?
    ) throws {
        let order = mean.count
        // Eigenvectors and the work of finding them take four more of the covariance's size.
        try Dense.require(matrices: 4, rows: order, columns: order, for: name)
        let trace = (0..<order).reduce(0) { $0 + covariance[$1 * order + $1] }
        if let factor = Dense.cholesky(covariance, order: order) {
            self.init(name: name, count: count, mean: mean, trace: trace, divisor: divisor, factor: factor)
            isTriangular = true
            return
        }
        let (values, vectors) = try Dense.eigen(symmetric: covariance, order: order, name: name)
        let largest = values.last ?? 0
        guard (values.first ?? 0) >= -1e-6 * max(largest, 0) else {
            throw StatisticsError.unsuitableCovariance(
                set: name, expected: "a covariance without negative eigenvalues",
                found: "\(values[0]) beside \(largest)")
        }
        let smallest = Double(order) * 0x1p-52 * largest
        var factor: [Double] = []
        for (index, value) in values.enumerated() where value > smallest {
            let root = value.squareRoot()
            for element in vectors[index * order..<(index + 1) * order] { factor.append(root * element) }
        }
        self.init(name: name, count: count, mean: mean, trace: trace, divisor: divisor, factor: factor)
    }

    private static func check(name: String, mean: [Double], covariance: [Double]) throws {
        func unsuitable(_ expected: String, _ found: String) -> StatisticsError {
            .unsuitableCovariance(set: name, expected: expected, found: found)
        }
        let order = mean.count
        guard order > 0, covariance.count == order * order else {
            throw unsuitable(
                "\(order) × \(order) covariances for a mean of length \(order)", "\(covariance.count) numbers"
            )
        }
        guard mean.allSatisfy(\.isFinite), covariance.allSatisfy(\.isFinite) else {
            throw unsuitable("finite means and covariances", "an infinite or undefined one")
        }
        let tolerance = 1e-6 * covariance.reduce(0) { max($0, abs($1)) }
        for row in 0..<order {
            for column in 0..<row
            where abs(covariance[row * order + column] - covariance[column * order + row]) > tolerance {
                throw unsuitable(
                    "a symmetric covariance",
                    "\(covariance[row * order + column]) at [\(row), \(column)] and "
                        + "\(covariance[column * order + row]) across the diagonal")
            }
        }
    }
}

/// Whether a covariance is divided by N or N − 1. This changes the distances of small sets.
package enum CovarianceDivisor: String, Sendable, Hashable, Codable, CaseIterable {
    /// N, as in StyleGAN-V, long-video-gan and cd-fvd. For weighted vectors, the sum of the weights.
    case count = "n"
    /// N − 1, as in pytorch-fid, clean-fid, torch-fidelity, TATS and TF-GAN.
    case countMinusOne = "n-1"

    /// The divisor of `count` vectors.
    func value(_ count: Double) -> Double { self == .count ? count : count - 1 }
}
