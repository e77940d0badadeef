import Foundation
import Statistics

/// The error rate of `--until-decided`, and the share of the samples that it uses.
///
/// That option stops generating videos once a sequential test gives a *verdict*: a model is better than the baseline, worse, or
/// equivalent. Equivalent means that the difference is within the *margin*, here 1 % of the baseline's mean.
///
/// Test sets are drawn with replacement from the scores of two models, so the true difference is the mean difference of those
/// scores. The scores are also shifted to the two true differences at which false verdicts are most likely: zero, and just
/// beyond the margin.
struct StoppingSimulation {
    let simulation: Simulation
    let real: [RealScores]

    /// The size of the paper's UCF-101 test set.
    private static let samples = 2048
    private static let margin = 1.0

    /// Percentages for one population.
    private struct Row {
        var used: Double
        var wrong: Double
        /// The false verdicts when there is no difference. The margin is zero, so that no early equivalence hides them.
        var falseWinners: Double
        /// The false verdicts when the difference is just beyond the margin, in the worse of the two directions.
        var falsePasses: Double

        var values: [Double] { [used, wrong, falseWinners, falsePasses] }
    }

    /// Scores that differ by noise, except for a share of the samples on which the second model breaks down.
    private var breakdowns: [RealScores] {
        [2.0, 1.0, 0.5].map { percent in
            var draws = simulation.draws("breakdowns", 0)
            let first = [Double](repeating: 0.95, count: 1000)
            let second = first.indices.map { Double($0) < 10 * percent ? 0 : 0.95 + 0.01 * draws.normal() }
            return RealScores(name: "score 0 on \(percent) % of the samples", first: first, second: second)
        }
    }

    func run() {
        simulation.printHeader([
            "Early stopping, %", "samples used", "false verdicts", "at no difference", "at the margin",
        ])
        let rows = real.filter { simulation.includes($0.name) }.map(printRow)
        if !rows.isEmpty {
            printSummary("median of \(rows.count)", rows) { ($0[($0.count - 1) / 2] + $0[$0.count / 2]) / 2 }
            printSummary("mean", rows) { $0.reduce(0, +) / Double($0.count) }
            printSummary("worst", rows) { $0[$0.count - 1] }
        }
        for scores in breakdowns where simulation.includes(scores.name) { _ = printRow(scores) }
    }

    private func printRow(_ scores: RealScores) -> Row {
        let differences = scores.differences
        let truth = differences.reduce(0, +) / Double(differences.count)
        let width = Self.margin / 100 * abs(scores.first.reduce(0, +)) / Double(differences.count)
        let observed = replay(scores, truth: truth, margin: Self.margin)
        let row = Row(
            used: observed.used, wrong: observed.wrong,
            falseWinners: replay(scores, truth: 0, margin: 0).wrong,
            falsePasses: [-1, 1].map { replay(scores, truth: $0 * 1.0001 * width, margin: Self.margin).wrong }
                .max() ?? 0)
        simulation.printRow([scores.name] + row.values.map { String(format: "%.1f", $0) })
        return row
    }

    /// - Parameter summary: gets the sorted values of a column.
    private func printSummary(_ name: String, _ rows: [Row], _ summary: ([Double]) -> Double) {
        let cells = rows[0].values.indices.map { column in summary(rows.map { $0.values[column] }.sorted()) }
        simulation.printRow([name] + cells.map { String(format: "%.1f", $0) })
    }

    private struct Replay {
        var used: Double
        var wrong: Double
    }

    /// - Parameters:
    ///   - truth: the mean difference to which the second model's scores are moved.
    ///   - margin: in percent.
    private func replay(_ scores: RealScores, truth: Double, margin: Double) -> Replay {
        let count = Double(scores.first.count)
        let shift = truth - scores.differences.reduce(0, +) / count
        let pairs = zip(scores.second, scores.first).map {
            SequentialTest.Pair(value: $0 + shift, baseline: $1)
        }
        let width = margin / 100 * abs(scores.first.reduce(0, +)) / count
        var test = SequentialTest(range: 1)
        test.margin = .percent(margin)
        var draws = simulation.draws(scores.name, Self.samples)
        var wrong = Frequency()
        var used = 0
        let repetitions = simulation.repetitions(1000)
        for _ in 0..<repetitions {
            let outcome = test.outcome(
                of: (0..<Self.samples).map { _ in pairs[draws.random.index(below: pairs.count)] })
            used += outcome?.position ?? 0
            switch outcome?.verdict {
            case .better: wrong.add(truth <= 0)
            case .worse: wrong.add(truth >= 0)
            case .equivalent: wrong.add(abs(truth) > width)
            default: wrong.add(false)
            }
        }
        return Replay(used: 100 * Double(used) / Double(repetitions * Self.samples), wrong: wrong.percent)
    }
}
