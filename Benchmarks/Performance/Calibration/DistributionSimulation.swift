import Foundation
import Metrics
import Statistics
import Tensor

/// Errors, intervals and paired tests of the distribution metrics, on simulated features.
///
/// Every repetition draws new samples, their real clips, and the videos of two equal models.
///
/// The models are equal, so every significant difference is a false positive. A cell of the main table has three numbers: how
/// often the interval covers the metric's mean value, how often the paired test is significant, and the reported standard error
/// divided by the real one.
struct DistributionSimulation {
    let simulation: Simulation

    private struct Scenario {
        var name: String
        var metric: any SetMetric
        var model = FeatureModel()
        var sizes = Simulation.sizes
    }

    private struct Outcome {
        var coverage = Frequency()
        var falsePositives = Frequency()
        var values: [SetValue] = []

        /// The root mean square of the standard errors, over the standard deviation of the values.
        var errorRatio: Double {
            let squares = values.compactMap(\.standardError).map { $0 * $0 }
            let spread = Summary(values.map(\.value))?.standardDeviation ?? .nan
            return (Summary(squares)?.mean ?? .nan).squareRoot() / spread
        }
    }

    private var scenarios: [Scenario] {
        let fvd = FVD(.tats)
        let kvd = KernelDistanceMetric(.kvd)
        let score = InceptionScoreMetric(.c3d)
        let shifted = FeatureModel(shift: 0.5)
        let frames = FeatureModel(shift: 0.5, frames: 4)
        let small = [16, 128]
        return [
            Scenario(name: "FVD, equal distributions", metric: fvd),
            Scenario(name: "FVD, shifted", metric: fvd, model: shifted),
            Scenario(name: "FVD, skewed", metric: fvd, model: FeatureModel(shift: 0.5, isSkewed: true)),
            Scenario(
                name: "FVD, conditioned", metric: fvd, model: FeatureModel(shift: 0.5, resemblance: 0.8)),
            Scenario(
                name: "FVD, conditioned, 4 seeds", metric: fvd,
                model: FeatureModel(shift: 0.5, resemblance: 0.8, seeds: 4)),
            Scenario(
                name: "FVD, reference 2.5 times as large", metric: fvd,
                model: FeatureModel(shift: 0.5, referenceRatio: 2.5), sizes: small),
            Scenario(name: "FID, 4 frames", metric: FID(), model: frames, sizes: small),
            Scenario(name: "KVD, equal distributions", metric: kvd),
            Scenario(name: "KVD, shifted", metric: kvd, model: shifted),
            Scenario(name: "KID, 4 frames", metric: KernelDistanceMetric(.kid), model: frames, sizes: small),
            Scenario(
                name: "CMMD, 4 frames", metric: KernelDistanceMetric(.cmmd), model: frames, sizes: small),
            Scenario(name: "precision, shifted", metric: PrecisionRecallMetric(.precision), model: shifted),
            Scenario(
                name: "recall, 4 frames", metric: PrecisionRecallMetric(.recall), model: frames, sizes: small),
            Scenario(
                name: "IS, uncertain classifier", metric: score, model: FeatureModel(decay: 0, scale: 0.5)),
            Scenario(
                name: "IS, confident classifier", metric: score, model: FeatureModel(decay: 0, scale: 6)),
            Scenario(
                name: "IS, conditioned, 4 seeds", metric: score,
                model: FeatureModel(resemblance: 0.8, seeds: 4, decay: 0, scale: 3)),
            Scenario(
                name: "IS, 32 videos instead of 16", metric: score, model: FeatureModel(decay: 0, scale: 3),
                sizes: [32]),
        ]
    }

    func run() throws {
        let sizes = Simulation.sizes.map { "N = \($0)" }
        simulation.printHeader(["Coverage, % / false positives, % / claimed over real error"] + sizes)
        var corrections: [[String]] = []
        for scenario in scenarios where simulation.includes(scenario.name) {
            let outcomes = try scenario.sizes.map { try outcome(of: scenario, size: $0) }
            let cells = outcomes.map {
                "\($0.coverage.text) / \($0.falsePositives.text) / " + String(format: "%.2f", $0.errorRatio)
            }
            simulation.printRow([scenario.name] + padded(cells))
            guard scenario.metric is any FrechetMetric, scenario.model.shift > 0 else { continue }
            let distance = scenario.model.frechetDistance
            corrections.append(
                [scenario.name] + padded(outcomes.map { estimates($0.values, over: distance) }))
        }
        simulation.printHeader(["Value / bias-corrected / N → ∞, over the population's distance"] + sizes)
        for row in corrections { simulation.printRow(row) }
        try runKernelTest()
        try runFullSizeFVD()
    }

    private static func isSignificant(_ parts: [(one: BlockValues, other: BlockValues)]) -> Bool {
        PairedJackknife(parts)?.pValue ?? 1 < 0.05
    }

    /// The test behind the verdicts of FVD, at the size of I3D's features. Both models have the same distribution, but in the
    /// second row one of them stays closer to the reference video of its sample.
    private func runKernelTest() throws {
        let sizes = [64, 256, 2048]
        simulation.printHeader(["False positives at 400 dimensions, %"] + sizes.map { "N = \($0)" })
        for resemblance in [0.8, 0.5] {
            let name = "kernel test, correlations 0.8 and \(resemblance)"
            guard simulation.includes(name) else { continue }
            let models = [0.8, resemblance].map {
                FeatureModel(dimension: 400, shift: 0.1, resemblance: $0, decay: 1.4, scale: 25)
            }
            let cells = try sizes.map { size in
                var draws = simulation.draws(name, size)
                var falsePositives = Frequency()
                for _ in 0..<simulation.repetitions(1000) {
                    let reference = models[0].reference(samples: size, &draws)
                    let referenceFeatures = try SetFeatures(reference, .i3dTATS)
                    let distances = try models.compactMap { model in
                        try SetFeatures(model.videos(samples: size, following: reference, &draws), .i3dTATS)
                            .unpairedDistance(to: referenceFeatures)
                    }
                    falsePositives.add(Self.isSignificant([(distances[0], distances[1])]))
                }
                return falsePositives.text
            }
            simulation.printRow([name] + cells)
        }
    }

    /// The jackknife on FVD's own value at the paper's size. It decides if the reference videos are not paired.
    private func runFullSizeFVD() throws {
        let name = "jackknife of FVD"
        guard simulation.includes(name) else { return }
        let size = 2048
        let model = FeatureModel(dimension: 400, shift: 0.1, resemblance: 0.8, decay: 1.4, scale: 25)
        var draws = simulation.draws(name, size)
        var falsePositives = Frequency()
        for _ in 0..<simulation.repetitions(400) {
            let reference = model.reference(samples: size, &draws)
            let blocks = try (0..<2).map { _ in
                let videos = model.videos(samples: size, following: reference, &draws)
                return try FVD(.tats).evaluate(videos, against: .videos(reference)).blocks ?? []
            }
            falsePositives.add(Self.isSignificant(zip(blocks[0], blocks[1]).map { (one: $0, other: $1) }))
        }
        simulation.printRow([name, "", "", falsePositives.text])
    }

    private func padded(_ cells: [String]) -> [String] {
        cells + Array(repeating: "", count: Simulation.sizes.count - cells.count)
    }

    private func estimates(_ values: [SetValue], over distance: Double) -> String {
        let all = [values.map(\.value), values.compactMap(\.biasCorrected), values.compactMap(\.limit)]
        return all.map { estimates in
            Summary(estimates).map { String(format: "%.2f", $0.mean / distance) } ?? "–"
        }.joined(separator: " / ")
    }

    private func outcome(of scenario: Scenario, size: Int) throws -> Outcome {
        var draws = simulation.draws(scenario.name, size)
        var outcome = Outcome()
        for _ in 0..<simulation.repetitions(size > 128 ? 100 : size > 16 ? 300 : 600) {
            let reference = scenario.model.reference(samples: size, &draws)
            let pair = try (0..<2).map { _ in
                let videos = scenario.model.videos(samples: size, following: reference, &draws)
                return try scenario.metric.evaluate(videos, against: .videos(reference))
            }
            let parts = zip(pair[0].blocks ?? [], pair[1].blocks ?? []).map { (one: $0, other: $1) }
            let kernels = pair.compactMap(\.unpairedKernel)
            outcome.falsePositives.add(
                Self.isSignificant(kernels.count == 2 ? [(kernels[0], kernels[1])] : parts))
            outcome.values += pair
        }
        // An interval is meant to cover the mean value of test sets of this size.
        let expected = Summary(outcome.values.map(\.value))?.mean ?? .nan
        for value in outcome.values {
            outcome.coverage.add(value.interval(ClusterBootstrap(resamples: 500)), covering: expected)
        }
        return outcome
    }
}
