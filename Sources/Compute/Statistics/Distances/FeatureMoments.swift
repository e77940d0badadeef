import Tensor

/// Mean and covariance of a growing set of feature vectors, in constant memory.
///
///     m = Σx / N,  M = Σ(x − m)(x − m)ᵀ
///
/// Vectors are added in blocks. Each block is centred on its own mean, and one extra row, √(NN′/(N + N′))·(m′ − m),
/// accounts for the distance between the means, so that one Gram product updates M. This avoids subtracting large sums
/// of squares. The order of the vectors affects only rounding, and the way they were batched has no effect at all.
///
/// Shapes: m [D], M [D, D].
/// Cost: D² additions and multiplications a vector; 8·D² bytes and a block of `blockRows` vectors.
/// Source: Chan, Golub and LeVeque (1979), "Updating formulae and a pairwise algorithm for computing sample
/// variances".
package struct FeatureMoments: Sendable {
    /// Vectors of a block.
    static let blockRows = 256

    /// Name of the set in error messages.
    package let name: String
    /// Length of a vector, D.
    package let dimension: Int
    /// Number of vectors added.
    package private(set) var count = 0

    /// N of what is folded.
    private var folded = 0.0
    /// m of what is folded.
    private var centre: [Double]
    /// M of what is folded; only the part on and right of the diagonal counts.
    private var scatter: [Double]
    /// Vectors that wait for their block to fill.
    private var pending: [Double] = []

    package init(name: String, dimension: Int) {
        precondition(dimension > 0, "vectors have at least one feature")
        (self.name, self.dimension) = (name, dimension)
        centre = [Double](repeating: 0, count: dimension)
        scatter = [Double](repeating: 0, count: dimension * dimension)
    }

    /// Moments of all rows of a matrix.
    package init(_ features: FeatureMatrix) throws {
        self.init(name: features.name, dimension: features.columns)
        try add(features.values)
    }

    /// Moments of the rows with the given indices.
    package init(_ features: FeatureMatrix, rows: some Sequence<Int>) throws {
        self.init(name: features.name, dimension: features.columns)
        for row in rows { try add(features.row(row)) }
    }

    /// Adds one or more vectors, concatenated in `features`.
    ///
    /// - Throws: `StatisticsError.nonFinite` with the index of the vector. The vectors before it have been added.
    package mutating func add(_ features: some Sequence<Float>) throws {
        try add(features.lazy.map(Double.init))
    }

    /// The same for the rows of a tensor. Unlike a sequence of any type, it is as fast where the caller is not optimised.
    package mutating func add(rows: Tensor) throws { try rows.withElements { try add($0) } }

    /// Adds one or more vectors in Double.
    package mutating func add(_ features: some Sequence<Double>) throws {
        var column = 0
        for feature in features {
            guard feature.isFinite else {
                pending.removeLast(column)
                throw StatisticsError.nonFinite(set: name, vector: count, value: feature)
            }
            pending.append(feature)
            column += 1
            guard column == dimension else { continue }
            column = 0
            count += 1
            if pending.count == Self.blockRows * dimension {
                try Dense.require(matrices: 1, rows: dimension, columns: dimension, for: name)
                fold()
            }
        }
        precondition(column == 0, "whole vectors of \(dimension) features")
    }

    /// Takes the waiting vectors into the moments.
    private mutating func fold() {
        let rows = pending.count / dimension
        guard rows > 0 else { return }
        var blockCentre = [Double](repeating: 0, count: dimension)
        for row in 0..<rows {
            for column in 0..<dimension { blockCentre[column] += pending[row * dimension + column] }
        }
        for column in 0..<dimension { blockCentre[column] /= Double(rows) }
        for row in 0..<rows {
            for column in 0..<dimension { pending[row * dimension + column] -= blockCentre[column] }
        }
        // Moves the mean; the row between the two means stands behind the waiting ones.
        let (old, added, total) = (folded, Double(rows), folded + Double(rows))
        let root = (old / total * added).squareRoot()
        for column in 0..<dimension {
            let difference = blockCentre[column] - centre[column]
            if old > 0 { pending.append(root * difference) }
            centre[column] = old > 0 ? centre[column] + added / total * difference : blockCentre[column]
        }
        folded = total
        addPendingToScatter()
    }

    /// Adds the Gram product of the waiting rows, which are deviations by now.
    private mutating func addPendingToScatter() {
        let (rows, columns) = (pending, dimension)
        pending = []
        guard !rows.isEmpty else { return }
        Dense.addGram(of: rows, count: rows.count / columns, columns: columns, to: &scatter)
    }

    /// With no vectors waiting. Moments that are read more than once should be in this state.
    package var whole: FeatureMoments {
        var copy = self
        copy.fold()
        return copy
    }
}

extension FeatureMoments {
    /// Returns the moments without vectors that were added earlier. The rounding error is that of the larger set.
    ///
    /// - Throws: `StatisticsError.dimensionMismatch`, or `.tooFewVectors` if no vectors would remain.
    package func removing(_ other: FeatureMoments) throws -> FeatureMoments {
        guard dimension == other.dimension else {
            throw StatisticsError.dimensionMismatch(
                set: name, dimension: dimension, other: other.name, otherDimension: other.dimension)
        }
        let (whole, part) = (self.whole, other.whole)
        try StatisticsError.require(
            whole.count, atLeast: part.count + 1, for: "taking \(part.count) vectors out", in: name)
        var rest = whole
        rest.count = whole.count - part.count
        rest.folded = whole.folded - part.folded
        var difference = [Double](repeating: 0, count: dimension)
        for column in 0..<dimension {
            let shift = part.folded / rest.folded * (whole.centre[column] - part.centre[column])
            rest.centre[column] = whole.centre[column] + shift
            difference[column] = part.centre[column] - rest.centre[column]
        }
        let factor = rest.folded / whole.folded * part.folded
        for row in 0..<dimension {
            for column in row..<dimension {
                rest.scatter[row * dimension + column] -=
                    part.scatter[row * dimension + column] + factor * difference[row] * difference[column]
            }
        }
        return rest
    }

    /// Mean of the vectors, m [D].
    package var mean: [Double] { whole.centre }

    /// Covariance matrix, M divided by N or N − 1, as a full symmetric [D, D] matrix.
    ///
    /// - Throws: `StatisticsError.tooFewVectors` with fewer than two vectors.
    package func covariance(_ divisor: CovarianceDivisor) throws -> [Double] {
        try StatisticsError.require(count, atLeast: 2, for: "a covariance", in: name)
        try Dense.require(matrices: 3, rows: dimension, columns: dimension, for: name)
        let factor = divisor.value(Double(count))
        var covariance = whole.scatter
        for row in 0..<dimension {
            for column in row..<dimension {
                let value = covariance[row * dimension + column] / factor
                covariance[row * dimension + column] = value
                covariance[column * dimension + row] = value
            }
        }
        return covariance
    }
}

extension FeatureMoments {
    /// Turns the sums of x and of xxᵀ over some vectors into their mean and their covariance with divisor N.
    package static func centre(
        sums mean: inout [Double], products covariance: inout [Double], of vectors: Int
    ) {
        let (order, count) = (mean.count, Double(vectors))
        for index in mean.indices { mean[index] /= count }
        for row in 0..<order {
            for column in 0..<order {
                covariance[row * order + column] =
                    covariance[row * order + column] / count - mean[row] * mean[column]
            }
        }
    }
}
