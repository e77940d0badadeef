import Foundation
import Statistics
import Testing

@Suite struct MaxTTestTests {
    private func normal(_ random: inout SplitMix64) -> Double {
        let uniform = (0..<2).map { _ in (Double(random.next() >> 12) + 0.5) * 0x1p-52 }
        return (-2 * log(uniform[0])).squareRoot() * cos(2 * .pi * uniform[1])
    }

    /// Darwin's maize, in Fisher (1935), The Design of Experiments, section 21: 1,726 of 32,768 patterns.
    @Test func oneContrastHasFishersValue() throws {
        let differences: [Double] = [49, -67, 8, 16, 6, 23, 28, 41, 14, 29, 56, 24, 75, 60, -48]
        let table = MaxTTest.Table(columns: [differences, differences.map { _ in 0 }])
        let test = MaxTTest([table, table], clusters: Array(differences.indices), level: 0.05)
        let outcome = try #require(test.outcome(of: .init([0], against: [1]), inTable: 0))
        // The copy of the table costs nothing. The tolerance is three standard errors of the drawn patterns.
        #expect(abs(outcome.pValue - 1726.0 / 32768) < 0.0105)
    }

    @Test(arguments: 0..<5) func gapsAndClustersGiveTheValueOfTheDefinition(seed: Int) throws {
        var random = SplitMix64(seed: UInt64(seed))
        let clusters = (0..<16).map { $0 / 2 }
        let columns = (0..<4).map { column in
            clusters.map { _ in
                random.index(below: 8) == 0 ? Double.nan : 9 + 0.3 * Double(column) + normal(&random)
            }
        }
        let pairs = (1..<4).flatMap { first in (0..<first).map { [[first], [$0]] } }
        let family = pairs + [[[0, 3], [1, 2]]]
        func statistic(_ sides: [[Int]], pattern: Int) -> Double {
            var sums = [Double](repeating: 0, count: 8)
            for (row, cluster) in clusters.enumerated() {
                let totals = sides.map { side in side.reduce(0.0) { $0 + columns[$1][row] } }
                let sign: Double = (pattern >> cluster) & 1 == 0 ? 1 : -1
                if !(totals[0] - totals[1]).isNaN { sums[cluster] += sign * (totals[0] - totals[1]) }
            }
            return abs(sums.reduce(0, +)) / sums.reduce(0.0) { $0 + $1 * $1 }.squareRoot()
        }
        let maxima = (0..<256).map { pattern in family.map { statistic($0, pattern: pattern) }.max()! }

        let test = MaxTTest(
            [.init(columns: columns, contrasts: [.init([0, 3], against: [1, 2])])], clusters: clusters,
            level: 0.05)
        for sides in family {
            let observed = statistic(sides, pattern: 0) - 1e-9
            let outcome = try #require(test.outcome(of: .init(sides[0], against: sides[1]), inTable: 0))
            #expect(outcome.pValue == Double(maxima.count { $0 >= observed }) / 256)
        }
    }

    @Test(arguments: [false, true]) func testsAndIntervalsKeepTheirLevelTogether(isSkewed: Bool) {
        var random = SplitMix64(seed: 3)
        var rejections = 0
        var misses = 0
        for _ in 0..<400 {
            let columns = (0..<4).map { _ in
                (0..<10).map { _ in isSkewed ? exp(normal(&random)) : normal(&random) }
            }
            let test = MaxTTest([.init(columns: columns)], clusters: Array(0..<10), level: 0.05)
            let outcomes = (1..<4).flatMap { first in
                (0..<first).map { test.outcome(of: .init([first], against: [$0]), inTable: 0)! }
            }
            if outcomes.contains(where: { $0.pValue < 0.05 }) { rejections += 1 }
            if outcomes.contains(where: { $0.interval!.lower > 0 || $0.interval!.upper < 0 }) { misses += 1 }
        }
        // 20 are expected, with a standard error of 4.4. Without the correction, there are about 80.
        #expect((8...32).contains(rejections))
        #expect(misses <= 32)
    }
}
