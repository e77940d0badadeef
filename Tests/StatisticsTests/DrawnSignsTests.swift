import Statistics
import Testing

@Suite struct DrawnSignsTests {
    /// Clusters around the width of a random word, and draws that do not fill the last vector.
    @Test(arguments: [19, 64, 65, 200], [400, 403])
    func thePValueIsThatOfOneDrawAfterAnother(clusters: Int, draws: Int) {
        var random = SplitMix64(seed: 1)
        let differences = (0..<clusters).map { _ in Double(random.index(below: 100)) - 49.5 }
        let observed = abs(differences.reduce(0, +))
        random = SplitMix64(seed: 7)
        var hits = 0
        for _ in 0..<draws {
            var total = 0.0
            var bits: UInt64 = 0
            for (index, difference) in differences.enumerated() {
                bits = index.isMultiple(of: 64) ? random.next() : bits >> 1
                total += bits.isMultiple(of: 2) ? difference : -difference
            }
            if abs(total) >= observed { hits += 1 }
        }
        let expected = Double(1 + hits) / Double(1 + draws)
        let outcome = PairedPermutationTest(draws: draws, seed: 7).outcome(
            ofDifferences: differences.map { [$0] })
        #expect(outcome?.pValue == expected)
    }
}
