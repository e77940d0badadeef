import Statistics
import Tensor
import TestSupport
import Testing

@Suite struct ThreadTests {
    private struct Results: Equatable {
        var distance: FrechetDistance
        var jackknife: JackknifeEstimate
        var curve: ExtrapolationCurve
        var kernel: KernelDistance
        var subsets: SubsetKernelDistance
        var coverage: PrecisionRecall

        init(threads: Int) throws {
            let (one, other) = (
                StatisticsGoldens.first("threads", 700, 90), StatisticsGoldens.second("threads", 300, 90)
            )
            self = try Compute.$current.withValue(Compute(threads: threads)) {
                let reference = try FittedGaussian(other, divisor: .count)
                return try Results(
                    distance: FrechetDistance(FittedGaussian(one, divisor: .count), reference),
                    jackknife: BlockJackknife().frechet(one, against: reference, divisor: .count),
                    curve: SizeExtrapolation().curve(
                        set: one.name, blocks: Array(repeating: 1, count: one.rows)
                    ) { kept in
                        try FrechetDistance(
                            FittedGaussian(one.selecting(kept), divisor: .count), reference
                        ).value
                    },
                    kernel: KernelDistance(one, other),
                    subsets: SubsetKernelDistance(one, other, subsets: 7, size: 200),
                    coverage: PrecisionRecall(generated: one, real: other))
            }
        }

        init(
            distance: FrechetDistance, jackknife: JackknifeEstimate, curve: ExtrapolationCurve,
            kernel: KernelDistance, subsets: SubsetKernelDistance, coverage: PrecisionRecall
        ) {
            (self.distance, self.jackknife, self.curve) = (distance, jackknife, curve)
            (self.kernel, self.subsets, self.coverage) = (kernel, subsets, coverage)
        }
    }

    /// Some builds of OpenBLAS give wrong results now and then where several threads call them at once.
    @Test func callsAtTheSameTimeDoNotDisturbEachOther() async throws {
        let sets = (0..<8).map { StatisticsGoldens.first("together \($0)", 40, 24) }
        let reference = try FittedGaussian(StatisticsGoldens.second("together", 60, 24), divisor: .count)
        func distance(_ place: Int) throws -> Double {
            try FrechetDistance(FittedGaussian(sets[place % 8], divisor: .count), reference).value
        }
        let alone = try (0..<8).map(distance)
        try await withThrowingTaskGroup(of: (Int, Double).self) { group in
            for place in 0..<800 { group.addTask { (place, try distance(place)) } }
            for try await (place, value) in group { #expect(value == alone[place % 8]) }
        }
    }

    /// To the last bit.
    @Test func numbersDoNotDependOnThreads() throws {
        let alone = try Results(threads: 1)
        for threads in [2, 5] { #expect(try Results(threads: threads) == alone) }
    }
}
