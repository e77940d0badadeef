import Metrics
import Statistics
import Tensor
import Testing

/// The errors that distribution metrics claim, against the spread of their values over many test sets.
@Suite struct SetErrorTests {
    private static let sets = 120

    /// The root mean square of the standard errors, over the standard deviation of the values.
    private func claimedOverRealSpread(_ evaluate: (UInt64) throws -> SetValue) throws -> Double {
        let values = try (0..<Self.sets).map { try evaluate(UInt64($0)) }
        let squares = try values.map { try #require($0.standardError) }.reduce(0) { $0 + $1 * $1 }
        let spread = try #require(Summary(values.map(\.value))?.standardDeviation)
        return (squares / Double(Self.sets)).squareRoot() / spread
    }

    private func real(_ seed: UInt64) -> PatternSet {
        PatternSet("real", videos: 12, rows: 1, columns: 4, shift: 0, seed: 1000 + seed)
    }

    @Test func inceptionScore() throws {
        let ratio = try claimedOverRealSpread { seed in
            let set = PatternSet("videos", videos: 32, rows: 1, columns: 8, shift: 0, seed: seed)
            return try InceptionScoreMetric(.c3d).evaluate(set, against: nil)
        }
        #expect((0.8...1.25).contains(ratio))
    }

    @Test func seedsOfOneSampleAreNotIndependent() throws {
        let ratio = try claimedOverRealSpread { seed in
            var set = PatternSet("videos", videos: 12, rows: 1, columns: 4, shift: 0.3, seed: seed)
            set.samples = (0..<48).map { "sample \($0 / 4)" }
            set.rows = set.rows.flatMap { [$0, $0, $0, $0] }
            return try FVD(.tats).evaluate(set, against: .videos(real(seed)))
        }
        #expect((0.8...1.25).contains(ratio))
    }

    @Test func videosThatFollowTheirRealClipsVaryLess() throws {
        let ratio = try claimedOverRealSpread { seed in
            let real = real(seed)
            var set = PatternSet("videos", videos: 12, rows: 1, columns: 4, shift: 0, seed: seed)
            set.rows = zip(set.rows, real.rows).map { noise, clip in
                Tensor([1, 4], zip(noise.values, clip.values).map { 0.2 * $0 + $1 })
            }
            return try FVD(.tats).evaluate(set, against: .videos(real))
        }
        #expect((0.8...1.25).contains(ratio))
    }

    @Test(arguments: [(10, 1), (19, 1), (20, 10), (32, 10), (250, 10)])
    func noSplitIsASingleVideo(videos: Int, splits: Int) throws {
        let set = PatternSet("videos", videos: videos, rows: 1, columns: 8, shift: 0, seed: 1)
        let logits = FeatureMatrix(
            name: "videos", rows: videos, columns: 8, values: set.rows.flatMap(\.values))
        var form = InceptionScoreForm.styleGANV
        form.splits = splits
        let value = try InceptionScoreMetric(.c3d).evaluate(set, against: nil)
        #expect(value.value == (try InceptionScore(logits: logits, form: form).mean))
        #expect(value.value > 1.01)
        #expect(value.warnings.contains { $0.contains("instead of 10") } == (splits < 10))
        #expect(value.warnings.contains { $0.contains("cannot exceed") } == (20...90).contains(videos))
    }

    @Test func correctedDistancesAreNeverNegative() throws {
        let values = try (UInt64(0)..<20).map { seed in
            let set = PatternSet("videos", videos: 12, rows: 1, columns: 4, shift: 0, seed: seed)
            return try FVD(.tats).evaluate(set, against: .videos(real(seed)))
        }
        #expect(values.allSatisfy { ($0.biasCorrected ?? 0) >= 0 })
        #expect(values.allSatisfy { ($0.limit ?? 0) >= 0 })
        #expect(values.contains { $0.missingCorrection == .negativeDistance })
    }

    @Test func smallSetsOfLongVectorsHaveNoCorrection() throws {
        let sets = [UInt64(1), 2].map {
            PatternSet("videos", videos: 12, rows: 1, columns: 7, shift: Float($0), seed: $0)
        }
        let value = try FVD(.tats).evaluate(sets[0], against: .videos(sets[1]))
        #expect(value.interval() != nil)
        #expect([value.biasCorrected, value.limit] == [nil, nil])
        #expect(value.missingCorrection == .fewSamplesPerDimension)
    }
}
