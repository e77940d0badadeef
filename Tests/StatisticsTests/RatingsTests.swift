import Statistics
import Testing

@Suite struct RatingsTests {
    /// The example of Krippendorff (2011): four observers, twelve units, missing ratings.
    @Test func alphaOfThePublishedExample() throws {
        let units: [[Double]] = [
            [1, 1, 1], [2, 2, 3, 2], [3, 3, 3, 3], [3, 3, 3, 3], [2, 2, 2, 2], [1, 2, 3, 4], [4, 4, 4, 4],
            [1, 1, 2, 1], [2, 2, 2, 2], [5, 5, 5], [1, 1], [3],
        ]
        let nominal = KrippendorffAlpha(units.map { [$0] }, scale: .nominal)
        let interval = KrippendorffAlpha(units.map { [$0] }, scale: .interval)
        #expect(abs(try #require(nominal.value) - 0.743) < 5e-4)
        #expect(abs(try #require(interval.value) - 0.849) < 5e-4)
        let ends = try #require(nominal.interval())
        #expect(ends.lower < 0.743 && 0.743 < ends.upper && ends.upper <= 1)
    }

    @Test func alphaNeedsDifferentRatings() {
        #expect(KrippendorffAlpha([[[1, 1]], [[1, 1]]], scale: .nominal).value == nil)
        #expect(KrippendorffAlpha([[[1]], [[2]]], scale: .nominal).value == nil)
    }

    /// With two models and no ties the strength is the share of wins; with ties, ν follows from their share.
    @Test func strengthsOfTwoVariants() {
        var counts = BradleyTerry.Counts(variantCount: 2)
        (counts.wins[0][1], counts.wins[1][0]) = (30, 10)
        #expect(abs(BradleyTerry(counts).strengths[0] - 0.75) < 1e-6)
        (counts.ties[0][1], counts.ties[1][0]) = (20, 20)
        let fitted = BradleyTerry(counts)
        // π₀/π₁ is the ratio of wins, and P(tie) the share of ties.
        #expect(abs(fitted.strengths[0] - 0.75) < 1e-6)
        let geometric = (0.75 * 0.25).squareRoot()
        #expect(abs(fitted.ties * geometric / (1 + fitted.ties * geometric) - 1.0 / 3) < 1e-6)
    }

    /// Expected counts of known strengths give them back.
    @Test func strengthsAreFoundAgain() {
        let (strengths, ties) = ([0.5, 0.3, 0.15, 0.05], 0.6)
        var counts = BradleyTerry.Counts(variantCount: 4)
        for i in 0..<4 {
            for j in 0..<4 where i != j {
                let geometric = (strengths[i] * strengths[j]).squareRoot()
                let whole = strengths[i] + strengths[j] + ties * geometric
                counts.wins[i][j] = 100 * strengths[i] / whole
                counts.ties[i][j] = 100 * ties * geometric / whole
            }
        }
        let fitted = BradleyTerry(counts, tolerance: 1e-12)
        for (found, expected) in zip(fitted.strengths, strengths) { #expect(abs(found - expected) < 1e-6) }
        #expect(abs(fitted.ties - ties) < 1e-5)
    }

    /// A model that loses every comparison has no strength, and the others keep theirs.
    @Test func aVariantWithoutAnyWinHasNone() {
        var counts = BradleyTerry.Counts(variantCount: 3)
        (counts.wins[0][1], counts.wins[1][0]) = (20, 20)
        (counts.wins[0][2], counts.wins[1][2]) = (10, 10)
        let strengths = BradleyTerry(counts).strengths
        #expect(strengths[2] == 0 && abs(strengths[0] - 0.5) < 1e-6)
    }

    /// One answer for each rater and sample, with effects of both: the interval is wider than for independent answers.
    @Test func intervalsKnowRatersAndSamples() throws {
        let answers = (0..<12).flatMap { (rater: Int) in
            (0..<30).map { (sample: Int) in
                let isYes = rater.isMultiple(of: 3) != sample.isMultiple(of: 5)
                return (rater, sample, isYes ? 1.0 : 0.0)
            }
        }
        let bootstrap = PigeonholeBootstrap()
        let resampled = bootstrap.resampled(raters: 12, samples: 30) { raters, samples in
            let weights = answers.map { raters[$0.0] * samples[$0.1] }
            let sum = zip(weights, answers).reduce(0) { $0 + $1.0 * $1.1.2 }
            return [sum / weights.reduce(0, +)]
        }
        let mean = answers.reduce(0) { $0 + $1.2 } / 360
        let found = try #require(bootstrap.interval(resampled[0]))
        let independent = try #require(Wilson.interval(successes: Int(mean * 360), trials: 360))
        #expect(found.lower < mean && mean < found.upper)
        #expect(found.upper - found.lower > 2 * (independent.upper - independent.lower))
        let unanimous = bootstrap.resampled(raters: 12, samples: 30) { _, _ in [1] }
        let certain = try #require(bootstrap.interval(ofShare: unanimous[0], clusters: 12))
        #expect(certain.upper == 1 && certain.lower < 0.8)
    }
}
