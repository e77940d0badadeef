import Tensor
import Testing

@Suite("Sums over rows in Double")
struct RowTests {
    private let x = Tensor([2, 2], [3, 4, 1, 2])

    @Test func knownValues() {
        #expect(x.doubles == [3, 4, 1, 2] && x.mean == 2.5)
        #expect(x.scalingEntries(by: [2, 0.5]).values == [6, 8, 0.5, 1])
        #expect(x.weightedRows([[(1, 1)], [(0, 0.5), (1, -2)], []]).values == [1, 2, -0.5, -2, 0, 0])
        #expect(
            x.rowProducts(with: Tensor([2, 2], [1, 2, 3, 4]), bias: Tensor([2], [0.5, -1])).values == [
                11.5, 10,
            ])
        // Unit vectors (1, 0) and (0, -1).
        #expect(Tensor([2, 1, 1, 2], [5, 0, 0, -2]).unitDifference(weights: [2, 3]).values == [5])
    }

    /// In Float32, 1 would vanish beside 2^24.
    @Test func smallTermsCount() {
        let terms = Tensor([3, 1], [16_777_216, 1, -16_777_216])
        #expect(terms.weightedRows([[(0, 1), (1, 1), (2, 1)]]).values == [1])
        #expect(
            terms.reshaped([1, 3]).rowProducts(with: Tensor([1, 3], filledWith: 1), bias: Tensor([1], [0]))
                .values == [1])
    }
}
