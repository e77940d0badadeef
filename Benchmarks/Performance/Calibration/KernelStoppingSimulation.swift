import Foundation
import Metrics
import Statistics

/// The error rate of `--until-decided fvd`, and the share of the samples that it uses, at the size of I3D's features.
///
/// That option stops generating videos once a sequential test can tell how a model compares with the baseline. Each repetition
/// draws features for both, and shows the test ever more samples until it decides. The means of the features are shifted so that
/// the two FVDs are those of a pair of rows in the paper's ablation.
struct KernelStoppingSimulation {
    let simulation: Simulation

    private struct Scenario {
        var name: String
        /// The Fréchet distances of the two populations from the real one.
        var distance: Double
        var baselineDistance: Double
        /// The correlation of the model's videos with their reference videos. That of the baseline is 0.8.
        var resemblance = 0.8
    }

    private static let samples = 2048
    /// As in the paper's ablation.
    private static let comparisons = 3

    private let scenarios = [
        Scenario(name: "kernel stopping, S.Cond", distance: 704, baselineDistance: 224),
        Scenario(name: "kernel stopping, FrameInit", distance: 246, baselineDistance: 178),
        Scenario(name: "kernel stopping, T.Cond", distance: 246, baselineDistance: 224),
        Scenario(name: "kernel stopping, equal models", distance: 178, baselineDistance: 178),
        Scenario(
            name: "kernel stopping, equal, one copies more", distance: 178, baselineDistance: 178,
            resemblance: 0.95),
    ]

    func run() throws {
        simulation.printHeader([
            "Early stopping on the kernel distance, %", "decided", "false or reversed", "samples used",
        ])
        for scenario in scenarios where simulation.includes(scenario.name) {
            var draws = simulation.draws(scenario.name, Self.samples)
            var decided = Frequency()
            var wrong = Frequency()
            var used: [Double] = []
            for _ in 0..<simulation.repetitions(200) {
                let outcome = try outcome(of: scenario, &draws)
                let isDecided = outcome?.isDecided == true
                let truth: Verdict = scenario.distance > scenario.baselineDistance ? .worse : .equivalent
                decided.add(isDecided)
                // A significant difference that has not cleared the margin at the end is a verdict of the report, too.
                wrong.add(outcome.map { $0.verdict != truth && $0.verdict != .notEnoughData } ?? false)
                used.append(100 * Double(outcome?.position ?? Self.samples) / Double(Self.samples))
            }
            let share = String(format: "%.1f", Summary(used)?.mean ?? .nan)
            simulation.printRow([scenario.name, decided.text, wrong.text, share])
        }
    }

    private func model(distance: Double, resemblance: Double) -> FeatureModel {
        var model = FeatureModel(dimension: 400, shift: 1, resemblance: resemblance, decay: 1.4, scale: 25)
        model.shift = (distance / model.frechetDistance).squareRoot()
        return model
    }

    private func outcome(of scenario: Scenario, _ draws: inout Draws) throws -> SequentialTest.Outcome? {
        guard let metric = UnpairedKernelMetric(for: FVD(.tats)) else { return nil }
        let models = [
            model(distance: scenario.distance, resemblance: scenario.resemblance),
            model(distance: scenario.baselineDistance, resemblance: 0.8),
        ]
        let reference = models[0].reference(samples: Self.samples, &draws)
        let sets = models.map { $0.videos(samples: Self.samples, following: reference, &draws) }
        var rule = SequentialTest(range: nil)
        rule.goal = .lower
        rule.comparisons = Self.comparisons
        let test = SequentialKernelTest(rule, total: Self.samples)
        var outcome: SequentialTest.Outcome?
        for count in SequentialKernelTest.sampleCounts(upTo: Self.samples) where outcome?.isDecided != true {
            let real = reference.prefix(count)
            let interimResults = try sets.compactMap { set in
                try metric.distance(of: set.prefix(count), on: real.samples, against: real, isPaired: true)
                    .map {
                        SequentialKernelTest.Look(samples: count, pairing: "", distance: $0)
                    }
            }
            outcome = test.outcome(
                of: Array(interimResults.prefix(1)), against: Array(interimResults.dropFirst()))
        }
        return outcome
    }
}
