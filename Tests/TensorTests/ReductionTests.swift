import Tensor
import Testing

struct ReductionTests {
    /// Coarse steps give many equal lengths, as a camera pan does.
    @Test(arguments: [Float(1e-6), 0.25, 100]) func selectingTheLongestVectorsEqualsSorting(step: Float) {
        let field = Tensor.noise([1, 30, 41, 2], key: 5, scale: 3).mapped { ($0 / step).rounded() * step }
        let squares: [Float] = field.mapped { $0 * $0 }.values
        var lengths: [Float] = []
        for index in stride(from: 0, to: squares.count, by: 2) {
            let sum: Float = squares[index] + squares[index + 1]
            lengths.append(sum.squareRoot())
        }
        lengths.sort(by: >)
        func mean(ofLongest count: Int) -> Float {
            let sum: Double = lengths.prefix(count).map { Double($0) }.reduce(0, +)
            return count == 0 ? 0 : Float(sum / Double(count))
        }
        let counts = [0, 1, 24, 61, 1230]
        let expected = (counts + [1230]).map(mean)
        let both = Tensor.stacked([field, field * 2]).meanLengths(ofLongest: counts)
        #expect(both.values == expected + expected.map { 2 * $0 })
    }

    @Test(arguments: [Float.nan, .infinity, -.infinity, .greatestFiniteMagnitude, -.leastNonzeroMagnitude])
    func oneValueDecidesWhetherATensorIsFinite(_ value: Float) {
        for place in [0, 17, 36] {
            let tensor = Tensor([37], filledWith: -1)
            tensor.pointer[place] = value
            #expect(tensor.isFinite == value.isFinite)
        }
    }

    @Test(arguments: KernelTier.allCases.filter { $0 <= .best })
    func halfPrecisionIsRoundedToEvenAndConvertedOnce(_ tier: KernelTier) {
        let edgeCases: [Float] = [0, 2049, 2051, 65520, 3e-8, -1e-6, -.infinity]
        let values = edgeCases + Tensor.noise([30], key: 2).values
        let tensor = Tensor([values.count], values)
        let address = Compute.$current.withValue(Compute(tier: tier)) { tensor.halfPrecisionAddress }
        let halves = UnsafeBufferPointer(
            start: address.assumingMemoryBound(to: Float16.self), count: values.count)
        #expect(Array(halves) == values.map { Float16($0) })
        #expect(tensor[2..<5].halfPrecisionAddress.load(as: Float16.self) == 2052)
        #expect(tensor.reshaped([1, -1]).halfPrecisionAddress == address)
    }

    /// With AVX2, many rows take another kernel than few.
    @Test(arguments: [1, 3]) func aRowsProductDoesNotDependOnTheNumberOfRows(threads: Int) {
        let layer = Linear(weight: .noise([261, 200], key: 1), bias: .noise([261], key: 2))
        let x = Tensor.noise([227, 200], key: 3)
        let together = Compute.$current.withValue(Compute(threads: threads)) { layer(x) }
        let alone: [Float] = (0..<227).flatMap { layer(x.entry($0)).values }
        #expect(together.values == alone)
    }
}
