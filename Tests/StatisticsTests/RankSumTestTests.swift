import Statistics
import Testing

@Suite struct RankSumTestTests {
    @Test func theExactValueIsThatOfCountingAllGroups() {
        let test = RankSumTest((0..<11).map(Double.init))
        let groups = (0..<2048).filter { $0.nonzeroBitCount == 4 }.map { bits in
            (0..<11).filter { bits >> $0 & 1 == 1 }
        }
        let distances = groups.map { abs($0.reduce(0, +) - 20) }
        for (group, distance) in zip(groups, distances) {
            let expected = Double(distances.count { $0 >= distance }) / Double(groups.count)
            #expect(abs(test.pValue(of: group) - expected) < 1e-12)
        }
    }

    /// U = 1230 of 3600 pairs; z = (1230.5 − 1800) / √36300.
    @Test func largeGroupsUseTheNormalDistribution() {
        let group = Array(0..<30) + Array(71..<101)
        #expect(abs(RankSumTest((0..<120).map(Double.init)).pValue(of: group) - 0.002798) < 1e-6)
    }

    @Test func oneOutlierAmongTiesIsNotSignificant() {
        let values = [1000.0] + [Double](repeating: 0, count: 99)
        #expect(RankSumTest(values).pValue(of: [0, 1, 2]) > 0.3)
        #expect(RankSumTest(values).pValue(of: []) == 1)
    }
}
