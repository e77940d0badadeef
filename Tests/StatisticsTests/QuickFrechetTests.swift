import Foundation
import Statistics
import Testing

@Suite struct QuickFrechetTests {
    /// Correlated features whose deviations fall by the factor `spread`.
    private func features(rows: Int, spread: Double, seed: UInt64) -> FeatureMatrix {
        var random = SplitMix64(seed: seed)
        let columns = 40
        let values = (0..<rows).flatMap { _ in
            let common = Double.random(in: -1...1, using: &random)
            return (0..<columns).map { column in
                Float(common + Double.random(in: -1...1, using: &random) * pow(spread, -Double(column) / 39))
            }
        }
        return FeatureMatrix(name: "set", rows: rows, columns: columns, values: values)
    }

    /// The last cases are singular or nearly so, where the roots of eigenvalues would lose half the digits.
    @Test(arguments: zip([500, 500, 500, 41, 20], [1, 30, 1e4, 1, 1]))
    func eigenvaluesGiveTheValueOfSingularValues(rows: Int, spread: Double) throws {
        let ours = try FeatureMoments(features(rows: rows, spread: spread, seed: 1))
        let theirs = try FittedGaussian(features(rows: 300, spread: spread, seed: 2), divisor: .countMinusOne)
        let exact = try FrechetDistance(FittedGaussian(ours, divisor: .countMinusOne), theirs)
        let quick = try FrechetDistance.value(of: ours, divisor: .countMinusOne, against: theirs)
        #expect(abs(quick - exact.value) <= 1e-10 * exact.rootTrace)
    }
}
