import Foundation
import Statistics
import TestSupport
import Testing

/// The statistics behind FVD, FID, KID, CMMD, IS, precision and recall, against reference tools.
@Suite struct DistributionTests {
    private func check(_ golden: StatisticsGolden, _ found: FrechetDistance, _ name: String) {
        let pairs = [
            (found.value, golden.number("distance")), (found.meanTerm, golden.number("mean_term")),
            (found.traces[0], golden.number("trace1")), (found.traces[1], golden.number("trace2")),
            (found.rootTrace, golden.number("trace_sqrt")),
        ]
        #expect(worst(name, pairs.map { ($0.0 - $0.1) / $0.1 }, tolerance: 1e-12) <= 1e-12)
    }

    /// 40-digit results, two of them of sets with fewer vectors than dimensions.
    @Test func frechetDistanceEqualsExactArithmetic() throws {
        let cases = try StatisticsGoldens().cases("frechet")
        #expect(cases.count == 4)
        for golden in cases {
            for (divisor, field) in [
                (CovarianceDivisor.countMinusOne, "exact_unbiased"), (.count, "exact_biased"),
            ] {
                let expected = golden.inner(field)
                let name = "\(golden.text("case")) \(field)"
                check(
                    expected, try FrechetDistance(golden.first, golden.second, divisor: divisor), name)
                let moments = try [golden.first, golden.second].map {
                    try FittedGaussian(FeatureMoments($0), divisor: divisor)
                }
                check(expected, try FrechetDistance(moments[0], moments[1]), name + " by moments")
            }
        }
    }

    @Test func inceptionScoreEqualsEveryTool() throws {
        let cases = try StatisticsGoldens().cases("inception_score")
        #expect(cases.count == 2)
        for golden in cases {
            let logits = golden.logits
            let name = golden.text("case")
            func check(_ form: InceptionScoreForm, _ field: String, _ tolerance: Double) throws {
                let found = try InceptionScore(logits: logits, form: form)
                let expected = golden.inner(field)
                let differences = [
                    found.mean - expected.number("mean"),
                    found.standardDeviation - expected.number("std"),
                ]
                #expect(worst("\(name) \(field)", differences, tolerance: tolerance) <= tolerance)
            }
            try check(.styleGAN, "ten_splits_in_order", 1e-9)
            try check(.styleGANV, "stylegan_v_float64", 1e-9)
            try check(.styleGANV, "stylegan_v", 1e-5)
            try check(.torchFidelity, "torch_fidelity", 1e-9)
            try check(.tganv2, "tganv2_eps", 1e-9)
            let single = try InceptionScore(logits: logits, form: .init(splits: 1))
            #expect(abs(single.mean - golden.number("single_split")) <= 1e-9)
            #expect(single.standardDeviation == 0)
            let tgan = try InceptionScore(logits: logits, form: .tgan)
            #expect(worst("\(name) tgan", [tgan.mean - golden.number("tgan_v1")], tolerance: 1e-5) <= 1e-5)
            let scores = try InceptionScore(logits: logits, form: .styleGAN).splitScores
            let expected = golden.inner("ten_splits_in_order").numbers("scores")
            #expect(zip(scores, expected).allSatisfy { abs($0 - $1) <= 1e-9 } && expected.count == 10)
        }
    }

    @Test func kernelDistanceIsTorchFidelitys() throws {
        let cases = try StatisticsGoldens().cases("kid")
        #expect(cases.count == 2)
        for golden in cases {
            let (subsets, size) = (golden.integer("subsets"), golden.integer("subset_size"))
            let expected = golden.inner("torch_fidelity")
            let choices = SubsetKernelDistance.choices(
                golden.integer("n1"), golden.integer("n2"), subsets: subsets, size: size, seed: 2020)
            #expect(choices == expected.fields["subset_indices"] as? [[[Int]]])
            let found = try SubsetKernelDistance(golden.first, golden.second, subsets: subsets, size: size)
            let differences = [
                found.mean - expected.number("mean"), found.standardDeviation - expected.number("std"),
            ]
            #expect(worst(golden.text("case"), differences, tolerance: 1e-5) <= 1e-5)
        }
    }

    /// Unit vectors in Double.
    private struct UnitRows: FeatureSource {
        let name: String
        let rows: Int
        let columns = 768
        let offset: Double

        func doubles(_ indices: [Int]) -> [Double] {
            let values = StatisticsGoldens.unit(name, rows, columns)
            return indices.flatMap { row -> [Double] in
                var vector = values[row * columns..<(row + 1) * columns].map(Double.init)
                vector[0] += offset
                let length = vector.reduce(0) { $0 + $1 * $1 }.squareRoot()
                return vector.map { $0 / length }
            }
        }
    }

    /// Values of the reference code in 64-bit floats.
    @Test(arguments: [
        (50, 0.0, 37, 0.0, 0.48048736136019343), (50, 0, 37, 10, 3.241121956215842),
        (64, 5, 64, 30, 3.632158533126484),
    ])
    func gaussianKernelIsThatOfCMMD(
        _ rows: Int, _ offset: Double, _ others: Int, _ otherOffset: Double, _ expected: Double
    ) throws {
        let found = try KernelDistance(
            UnitRows(name: "cmmd/x", rows: rows, offset: offset),
            UnitRows(name: "cmmd/y", rows: others, offset: otherOffset),
            kernel: .gaussian(width: 10, scale: 1000))
        #expect(worst("CMMD", [found.value - expected], tolerance: 1e-9) <= 1e-9)
        #expect(found.standardError > 0)
    }

    @Test func precisionAndRecallAreTorchFidelitys() throws {
        let golden = try #require(try StatisticsGoldens().cases("precision_recall").first)
        let found = try PrecisionRecall(
            generated: golden.first, real: golden.second, neighbours: golden.integer("neighborhood"))
        #expect(Float(found.precision) == Float(golden.number("precision")))
        #expect(Float(found.recall) == Float(golden.number("recall")))
        #expect(Float(found.fScore) == Float(golden.number("f_score")))
        #expect(found.coveredGenerated.count { $0 } == 25 && found.coveredReal.count == 40)
    }
}
