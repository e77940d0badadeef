import Tensor

/// Why a statistic cannot be computed. Every text names the set, what was expected and what was found.
package enum StatisticsError: UserFacingError, Sendable, Equatable {
    case tooFewVectors(set: String, purpose: String, needed: Int, found: Int)
    case dimensionMismatch(set: String, dimension: Int, other: String, otherDimension: Int)
    case nonFinite(set: String, vector: Int, value: Double)
    case unsuitableFeature(set: String, vector: Int, expected: String, found: String)
    case negativeDistance(set: String, other: String, value: Double, smallest: Double)
    case unsuitableCovariance(set: String, expected: String, found: String)
    case noConvergence(of: String, set: String)
    case noRoom(set: String, needed: Int, available: Int)
}

extension StatisticsError {
    static func require(_ found: Int, atLeast needed: Int, for purpose: String, in set: String) throws {
        guard found < needed else { return }
        throw StatisticsError.tooFewVectors(set: set, purpose: purpose, needed: needed, found: found)
    }

    package var exitCode: Int32 {
        switch self {
        case .noConvergence, .noRoom: 1
        default: 65
        }
    }

    package var description: String {
        switch self {
        case .tooFewVectors(let set, let purpose, let needed, let found):
            "\(set): \(purpose) needs at least \(needed) vectors, found \(found). Use a larger set."
        case .dimensionMismatch(let set, let dimension, let other, let otherDimension):
            "\(set) has vectors of length \(dimension), \(other) of length \(otherDimension); expected the same. "
                + "Compare features of one network only."
        case .nonFinite(let set, let vector, let value):
            "\(set): vector \(vector) holds \(value), expected finite features. "
                + "Check the video it comes from and clear the feature cache."
        case .unsuitableFeature(let set, let vector, let expected, let found):
            "\(set): vector \(vector): expected \(expected), found \(found). Give the features that the statistic asks for."
        case .negativeDistance(let set, let other, let value, let smallest):
            "the distance between \(set) and \(other) is \(value), expected at least \(smallest). "
                + "One of the covariances is damaged; build the statistics again."
        case .unsuitableCovariance(let set, let expected, let found):
            "\(set): expected \(expected), found \(found). Build the statistics again."
        case .noConvergence(let what, let set):
            "\(set): the \(what) did not converge. Check the features for extreme values."
        case .noRoom(let set, let needed, let available):
            "\(set): not enough memory: the statistic needs about \(needed >> 20) MiB, \(available >> 20) MiB are free. "
                + "Leave out the metric, or use a machine with more memory."
        }
    }
}

/// What a statistic says, or nil where the set is too small for it.
package func ifLargeEnough<Value>(_ statistic: () throws -> Value) throws -> Value? {
    do {
        return try statistic()
    } catch StatisticsError.tooFewVectors {
        return nil
    }
}

/// A warning about a statistic that is valid but unreliable.
package enum StatisticsWarning: Sendable, Hashable, Codable, CustomStringConvertible {
    /// Fewer vectors than dimensions: the covariance is rank-deficient, and the distance is much higher than for large
    /// sets.
    case fewerVectorsThanDimensions(set: String, count: Int, dimension: Int)
    /// Fewer than 50 vectors: the result says little about the underlying distribution.
    case fewVectors(set: String, count: Int)
    /// The number of vectors behind the statistics is unknown.
    case unknownCount(set: String)

    /// Sets with fewer vectors than this get a warning.
    package static let fewVectors = 50

    package var description: String { caution.description }

    package var caution: SetValue.Caution {
        switch self {
        case .fewerVectorsThanDimensions(let set, let count, let dimension):
            .init(
                set,
                "\(count) vectors of length \(dimension); with fewer vectors than dimensions the distance is "
                    + "biased upwards and only comparable at equal N.")
        case .fewVectors(let set, let count):
            .init(
                set,
                "only \(count) vector\(count == 1 ? "" : "s"); below \(Self.fewVectors) the value is biased and unstable."
            )
        case .unknownCount(let set): .init(set, "the number of vectors is missing from its statistics.")
        }
    }

    /// Warnings for a set of `count` vectors (nil if unknown) of length `dimension`.
    package static func about(set: String, count: Int?, dimension: Int) -> [StatisticsWarning] {
        guard let count else { return [.unknownCount(set: set)] }
        return
            (count < dimension
            ? [.fewerVectorsThanDimensions(set: set, count: count, dimension: dimension)] : [])
            + (count < fewVectors ? [.fewVectors(set: set, count: count)] : [])
    }
}
