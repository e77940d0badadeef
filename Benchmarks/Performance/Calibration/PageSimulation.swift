import Foundation
import Reports
import Statistics

/// Measures how often the first page of a report is wrong about simulated scores.
///
/// A *claim* is a statement on that page, such as "A is better than B in metric 0". For each design of an experiment, two kinds
/// of pages are built. On the first, all variants are equal, so any claim of a difference is false. On the second, one variant is
/// better in one metric, and the page should say so.
struct PageSimulation {
    let simulation: Simulation

    private enum Scores: String, CaseIterable {
        case normal
        /// Log-normal, with the long tail towards bad scores.
        case skewed
        /// Groups of three samples, with a correlation of 0.5.
        case grouped
    }

    private static let samples = 48
    private static let categories = 4
    private static let groupSize = 3
    /// The standard deviation of the difference between two variants on one sample. It is about twice the margin.
    private static let deviation = 0.01
    private static let metrics: [MetricInfo] = (0..<8).map {
        MetricInfo(
            id: "metric\($0)", version: 1, title: "Metric \($0)", direction: .higher, scale: 100,
            source: "simulated")
    }

    private static var designs: KeyValuePairs<String, [Variant]> {
        func variants(_ rows: [Ablation]) -> [Variant] {
            rows.map { Variant(id: $0.title(of: "Model"), toggles: $0) }
        }
        let grid = (0..<20).map { index in
            var variant = Variant(id: "Model (guidance \(index / 4), eta \(index % 4))")
            variant.model = "Model"
            variant.settings = zip(["guidance", "eta"], ["\(index / 4)", "\(index % 4)"]).map {
                VariantSetting($0, $1, level: $1)
            }
            return variant
        }
        return [
            "two models": [Variant(id: "old"), Variant(id: "new")], "ablation": variants(Ablation.paperRows),
            "factorial": variants(Ablation.factorialRows), "5 × 4 grid": grid,
            "30 checkpoints": (1...30).map { Variant(id: "step_\($0)000") },
        ]
    }

    func run() throws {
        simulation.printHeader([
            "design", "scores", "pages", "with a false claim, %", "stating the effect, %",
        ])
        let pages = simulation.repetitions(134)
        for (name, variants) in Self.designs {
            for scores in Scores.allCases where simulation.includes("\(name), \(scores)") {
                var draws = simulation.draws("\(name), \(scores)", Self.samples)
                var falseClaims = Frequency()
                var found = Frequency()
                for _ in 0..<pages {
                    falseClaims.add(
                        try claims(variants, scores, favouring: nil, &draws).contains(
                            where: \.assertsDifference))

                    let winner = variants[draws.random.index(below: variants.count)].id
                    let stated = try claims(variants, scores, favouring: winner, &draws).filter {
                        $0.finding != nil
                    }
                    found.add(
                        stated.contains {
                            $0.kind == .better && $0.metrics == [Self.metrics[0].id]
                                && $0.variants.contains(winner)
                        })
                }
                simulation.printRow([name, scores.rawValue, "\(pages)", falseClaims.text, found.text])
            }
        }
    }

    /// - Parameter winner: gains one standard deviation of the differences in the first metric.
    private func claims(
        _ variants: [Variant], _ kind: Scores, favouring winner: String?, _ draws: inout Draws
    )
        throws -> [Claim]
    {
        let perCategory = Self.samples / Self.categories
        let names = (0..<Self.samples).map { "s\($0)" }
        let categories = (0..<Self.categories).map { "c\($0)" }
        let sampleMeans = names.map { _ in 0.5 + 0.02 * draws.normal() }

        var scores: [ReportContent.Score] = []
        for variant in variants {
            // The errors of all metrics have a correlation of 0.5.
            let shared = errors(kind, &draws)
            for (position, metric) in Self.metrics.enumerated() {
                let gain = variant.id == winner && position == 0 ? 1.0 : 0
                for (sample, independent) in errors(kind, &draws).enumerated() {
                    var error = (independent + shared[sample]) / sqrt(2)
                    if kind == .skewed { error = -exp(error) / sqrt(M_E * (M_E - 1)) }
                    let video = ReportContent.VideoKey(
                        sample: names[sample], category: categories[sample / perCategory],
                        variantID: variant.id)
                    let change: Double = Self.deviation * (gain + error / sqrt(2))
                    scores.append(.init(video: video, metric: metric.id, value: sampleMeans[sample] + change))
                }
            }
        }

        var content = ReportContent(
            title: "Simulation",
            testSet: .init(
                id: "folder", version: "1", title: "Simulation",
                categories: categories.map { .init(name: $0, samples: perCategory) }),
            variants: variants, metrics: Self.metrics, scores: scores,
            provenance: .init(weights: [], codeVersion: "", machine: "", seeds: [], date: "", command: ""))
        if kind == .grouped {
            for (sample, name) in names.enumerated() {
                content.sampleGroups[name] = "g\(sample / Self.groupSize)"
            }
        }
        // The intervals of the means decide no claim.
        return FirstPage(try Report(content, bootstrap: ClusterBootstrap(resamples: 10))).claims
    }

    /// Returns a standard normal error for each sample.
    private func errors(_ kind: Scores, _ draws: inout Draws) -> [Double] {
        let independent = (0..<Self.samples).map { _ in draws.normal() }
        guard kind == .grouped else { return independent }
        let groups = (0..<Self.samples / Self.groupSize).map { _ in draws.normal() }
        return independent.indices.map { (independent[$0] + groups[$0 / Self.groupSize]) / sqrt(2) }
    }
}
