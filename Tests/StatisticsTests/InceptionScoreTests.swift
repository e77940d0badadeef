import Foundation
import Statistics
import TestSupport
import Testing

@Suite struct InceptionScoreTests {
    @Test func ordersAreTheStoredOnes() throws {
        for golden in try StatisticsGoldens().cases("inception_score") {
            for (seed, field) in [(UInt32(42), "stylegan_v_float64"), (2020, "torch_fidelity")] {
                var random = NumpyRandomState(seed: seed)
                #expect(random.permutation(golden.integer("n")) == golden.inner(field).integers("order"))
            }
        }
    }

    @Test func probabilitiesGiveTheScoreOfTheirLogits() throws {
        let golden = try #require(try StatisticsGoldens().cases("inception_score").last)
        let logits = golden.logits
        let values = (0..<logits.rows).flatMap { row -> [Float] in
            let exponentials = logits.row(row).map { exp(Double($0)) }
            let total = exponentials.reduce(0, +)
            return exponentials.map { Float($0 / total) }
        }
        let probabilities = FeatureMatrix(
            name: "probabilities", rows: logits.rows, columns: logits.columns, values: values)
        for form in [InceptionScoreForm.styleGANV, .tgan, .tganv2] {
            let one = try InceptionScore(logits: logits, form: form).mean
            let other = try InceptionScore(probabilities: probabilities, form: form).mean
            #expect(abs(one - other) <= 1e-6)
        }
        #expect(throws: StatisticsError.self) {
            try InceptionScore(probabilities: logits, form: .styleGANV)
        }
    }

    /// Sure and even over C classes scores C, undecided scores 1; underflowing probabilities do no harm.
    @Test func endsOfTheScale() throws {
        let sure = FeatureMatrix(
            name: "sure", rows: 12, columns: 4,
            values: (0..<48).map { $0 % 4 == ($0 / 4) % 4 ? 2000 : -2000 })
        #expect(abs(try InceptionScore(logits: sure, form: .init(splits: 3)).mean - 4) <= 1e-12)
        let undecided = FeatureMatrix(
            name: "flat", rows: 5, columns: 4, values: .init(repeating: 7, count: 20))
        #expect(abs(try InceptionScore(logits: undecided, form: .init(splits: 1)).mean - 1) <= 1e-15)
        let certain = FeatureMatrix(
            name: "one-hot", rows: 4, columns: 2, values: [1, 0, 0, 1, 1, 0, 0, 1])
        #expect(abs(try InceptionScore(probabilities: certain, form: .init(splits: 1)).mean - 2) <= 1e-15)
    }

    @Test func moreSplitsThanSamplesAreRefused() {
        let few = StatisticsGoldens.first("few", 9, 4)
        #expect { try InceptionScore(logits: few, form: .styleGANV) } throws: {
            if case StatisticsError.tooFewVectors(_, _, needed: 10, found: 9) = $0 { true } else { false }
        }
    }
}
