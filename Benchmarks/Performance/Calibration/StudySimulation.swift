import Foundation
import Statistics

/// Simulates the coverage of the intervals of human evaluations, in which every rater judges every sample.
///
/// The *coverage* is the percentage of simulated studies whose 95 % interval contains the true value. Each row of the table is
/// one statistic, and each column one number of raters and samples.
struct StudySimulation {
    let simulation: Simulation

    private struct Design {
        var raters: Int
        var samples: Int
    }

    private let designs = [
        Design(raters: 4, samples: 16), Design(raters: 12, samples: 16), Design(raters: 12, samples: 128),
    ]

    private var bootstrap: PigeonholeBootstrap {
        var bootstrap = PigeonholeBootstrap()
        bootstrap.resamples = 300
        return bootstrap
    }

    func run() {
        simulation.printHeader(["Coverage, %"] + designs.map { "\($0.raters) raters, N = \($0.samples)" })
        printRow("mean rating, raters and samples differ", truth: 0) { design, draws in
            bootstrap.interval(resampledMean(answers(design, raters: 0.7, samples: 0.7, &draws)))
        }
        printRow("mean rating, noise alone", truth: 0) { design, draws in
            bootstrap.interval(resampledMean(answers(design, raters: 0, samples: 0, &draws)))
        }
        // The three parts of an answer have the variance 1.5 in all.
        printRow("share of choices", truth: StandardNormal.cumulative(-0.8 / 1.5.squareRoot())) {
            design, draws in
            let opinions = answers(design, raters: 0.5, samples: 0.5, &draws)
            let choices = opinions.map { $0.map { $0 > 0.8 ? 1.0 : 0 } }
            return bootstrap.interval(
                ofShare: resampledMean(choices), clusters: min(design.raters, design.samples))
        }
        // On a scale of five steps, as raters answer. Its alpha is taken from one very large study.
        var population = simulation.draws("alpha", 0)
        let large = alpha(Design(raters: 12, samples: 20_000), &population).value ?? .nan
        printRow("Krippendorff's alpha", truth: large) { design, draws in
            alpha(design, &draws).interval(bootstrap)
        }
        printRow("Spearman's ρ with a metric", truth: 6 / .pi * asin(0.3)) { design, draws in
            spearman(samples: design.samples, correlation: 0.6, &draws)
        }
    }

    private func printRow(_ name: String, truth: Double, _ interval: (Design, inout Draws) -> Interval?) {
        guard simulation.includes(name) else { return }
        let cells = designs.map { design in
            var draws = simulation.draws(name, design.raters * design.samples)
            var coverage = Frequency()
            for _ in 0..<simulation.repetitions(design.samples > 16 ? 200 : 500) {
                coverage.add(interval(design, &draws), covering: truth)
            }
            return coverage.text
        }
        simulation.printRow([name] + cells)
    }

    /// Returns an answer for each sample and rater: unit noise, plus effects of both with the given standard deviations.
    private func answers(_ design: Design, raters: Double, samples: Double, _ draws: inout Draws)
        -> [[Double]]
    {
        let leniencies = (0..<design.raters).map { _ in raters * draws.normal() }
        return (0..<design.samples).map { _ in
            let quality = samples * draws.normal()
            return leniencies.map { $0 + quality + draws.normal() }
        }
    }

    private func resampledMean(_ answers: [[Double]]) -> PigeonholeBootstrap.Resampled {
        bootstrap.resampled(raters: answers[0].count, samples: answers.count) { raters, samples in
            var sum = 0.0
            for (sampleAnswers, weight) in zip(answers, samples) where weight > 0 {
                var rater = 0
                while rater < sampleAnswers.count {
                    sum += weight * raters[rater] * sampleAnswers[rater]
                    rater += 1
                }
            }
            return [sum / Double(raters.count * samples.count)]
        }[0]
    }

    private func alpha(_ design: Design, _ draws: inout Draws) -> KrippendorffAlpha {
        let ratings = answers(design, raters: 0, samples: 1, &draws).map { sampleAnswers in
            [sampleAnswers.map { min(5, max(1, (3 + $0).rounded())) }]
        }
        return KrippendorffAlpha(ratings, scale: .interval)
    }

    /// Returns the interval of Spearman's ρ between people and a metric. Each sample has two videos, which deviate from the
    /// sample's mean by +x and −x.
    private func spearman(samples: Int, correlation: Double, _ draws: inout Draws) -> Interval? {
        let people = (0..<samples).map { _ in draws.normal() }
        let noiseWeight = (1 - correlation * correlation).squareRoot()
        let metric = people.map { correlation * $0 + noiseWeight * draws.normal() }
        let resampled = bootstrap.resampled(raters: 0, samples: samples) { _, weights in
            let drawn = weights.indices.flatMap { repeatElement($0, count: Int(weights[$0])) }
            let one = drawn.flatMap { [people[$0], -people[$0]] }
            let other = drawn.flatMap { [metric[$0], -metric[$0]] }
            return [Correlation.spearman(one, other) ?? .nan]
        }
        return bootstrap.interval(resampled[0])
    }
}
