import Foundation
import I2VBenchKit
import Metrics
import Reports
import Statistics
import Tensor

/// Measures how often the first page of a report draws wrong conclusions from FVD, FID and IS.
///
/// A *claim* is a statement on that page, such as "A is better than B in FVD". `run` simulates the features of four variants that
/// are equally good, builds the page, and counts the pages that claim a difference. `runPower` starts from real features of two
/// different models, and counts how often the page finds their difference.
struct DistributionPageSimulation {
    let simulation: Simulation

    private enum Scenario: String, CaseIterable {
        case independent
        case grouped = "groups of four"
        case failures = "failed videos"
        /// The last variant has the same distribution as the others, but nearly copies its reference video.
        case copying = "one copies its reference"
        /// The last variant has 80 % of the spread of the others, which is that of the reference.
        case narrow = "one has less diversity"
    }

    private static let samples = 64
    private static let failuresPerVariant = 2
    private static let variants = Ablation.paperRows.map { Variant(id: $0.title(of: "Model"), toggles: $0) }
    private static let videoMetrics = (0..<6).map {
        MetricInfo(
            id: "metric\($0)", version: 1, title: "Metric \($0)", direction: .higher, scale: 100,
            source: "simulated")
    }

    /// The sets of one distribution metric.
    private struct Sets {
        var metric: any SetMetric
        var reference: SimulatedSet
        /// The generated videos of each variant.
        var videos: [SimulatedSet]
    }

    func run() throws {
        simulation.printHeader(["FVD, FID and IS", "pages", "with a false claim, %"])
        let pages = simulation.repetitions(400)
        for scenario in Scenario.allCases
        where simulation.includes("distribution pages, \(scenario.rawValue)") {
            var draws = simulation.draws(scenario.rawValue, Self.samples)
            var falseClaims = Frequency()
            for _ in 0..<pages {
                let sets = sets(scenario, samples: Self.samples, &draws)
                let report = try report(of: sets, isGrouped: scenario == .grouped, &draws)
                let claims = FirstPage(report).claims.filter(\.assertsDifference)
                // Less diversity is a real loss, so only a claim that it is better is false.
                let isFalse = claims.contains { scenario != .narrow || Self.favoursLastVariant($0) }
                falseClaims.add(isFalse)
            }
            simulation.printRow([scenario.rawValue, "\(pages)", falseClaims.text])
        }
    }

    private static func favoursLastVariant(_ claim: Claim) -> Bool {
        let isOfDistributionMetrics = !claim.metrics.contains { id in videoMetrics.contains { $0.id == id } }
        return isOfDistributionMetrics && claim.variants.contains(variants[variants.count - 1].id)
    }

    private func sets(_ scenario: Scenario, samples: Int, _ draws: inout Draws) -> [Sets] {
        let models: [(metric: any SetMetric, features: FeatureModel)] = [
            (FVD(.tats), FeatureModel(dimension: 16, shift: 0.2, resemblance: 0.6)),
            (FID(), FeatureModel(dimension: 8, shift: 0.2, resemblance: 0.6, frames: 2)),
            (InceptionScoreMetric(.c3d), FeatureModel(dimension: 16, resemblance: 0.6, decay: 0, scale: 3)),
        ]
        let failed = Self.variants.map { _ in
            Set(draws.random.permutation(samples).prefix(scenario == .failures ? Self.failuresPerVariant : 0))
        }
        return models.map { metric, usual in
            var model = usual
            if scenario == .grouped { model.groupSize = 4 }
            let reference = model.reference(samples: samples, &draws)
            let videos = Self.variants.indices.map { index -> SimulatedSet in
                let isLast = index == Self.variants.count - 1
                var variantModel = model
                if isLast, scenario == .copying { variantModel.resemblance = 0.98 }
                if isLast, scenario == .narrow { variantModel.spread = 0.8 }
                return variantModel.videos(samples: samples, following: reference, &draws).without(
                    failed[index])
            }
            return Sets(metric: metric, reference: reference, videos: videos)
        }
    }

    /// Beside the sets, the report has six metrics of single videos in which all variants are equal.
    private func report(of all: [Sets], isGrouped: Bool, _ draws: inout Draws) throws -> Report {
        let samples = all[0].reference.samples
        var groups: [String: String] = [:]
        for (index, sample) in samples.enumerated() where isGrouped { groups[sample] = "group \(index / 4)" }

        var scores: [ReportContent.Score] = []
        for (variant, videos) in zip(Self.variants, all[0].videos) {
            for sample in videos.samples {
                let video = ReportContent.VideoKey(sample: sample, category: "all", variantID: variant.id)
                scores += Self.videoMetrics.map {
                    .init(video: video, metric: $0.id, value: 0.5 + 0.01 * draws.normal())
                }
            }
        }
        let setMetrics = all.map(\.metric.descriptor).map {
            MetricInfo(
                id: $0.id, version: 1, title: $0.title, direction: $0.direction, scale: 1, source: "simulated"
            ).withRegisteredTraits
        }

        var content = ReportContent(
            title: "Simulation",
            testSet: .init(
                id: "folder", version: "1", title: "Simulation",
                categories: [.init(name: "all", samples: samples.count)]),
            variants: Self.variants, metrics: Self.videoMetrics + setMetrics, scores: scores,
            setValues: try all.flatMap { try values(of: $0, groups: groups) },
            provenance: .init(weights: [], codeVersion: "", machine: "", seeds: [], date: "", command: ""))
        content.sampleGroups = groups
        return try Report(content, bootstrap: ClusterBootstrap(resamples: 10))
    }

    private func values(of sets: Sets, groups: [String: String]) throws -> [ReportContent.SetValue] {
        let reference = ReferenceSet.videos(sets.reference)
        let columns = try zip(Self.variants, sets.videos).map { variant, videos in
            let value = ReportContent.SetValue(
                variantID: variant.id, metric: sets.metric.descriptor.id,
                try sets.metric.evaluate(videos, against: reference),
                pairing: videos.samples.joined(separator: " "))
            return SharedSets.Column(
                value, isRanked: true, videos: videos.samples.map { .init(sample: $0, seed: 0) }
            ) {
                .init(
                    videos: videos, reference: reference,
                    referenceVideos: sets.reference.samples.map { ($0, $0) })
            }
        }
        return try SharedSets(sets.metric, groups: groups).values(of: columns)
    }
}

// MARK: - Power

extension DistributionPageSimulation {
    /// The features of real videos for one metric, each as samples × vectors × dimensions.
    struct RealFeatures: Decodable {
        var metric: String
        /// The name of the difference between the model and the baseline.
        var effect: String
        var reference: [[[Float]]]
        var baseline: [[[Float]]]
        var model: [[[Float]]]

        private enum CodingKeys: String, CodingKey { case metric, effect, reference, baseline, model }
    }

    private static let sizes = [56, 80, 112, 160, 224, 320, 448]
    /// The significance level of each test of a distribution metric in the demo, if they are tested separately with
    /// Bonferroni's correction.
    private static let separateLevel = 0.00028

    /// How often the difference between two models gets the right verdict, in the joint test and in a separate one.
    func runPower(on all: [RealFeatures]) throws {
        simulation.printHeader(["verdicts, %: joint / separate test"] + Self.sizes.map { "N = \($0)" })
        for real in all {
            guard let metric = try MetricRegistry.metric(real.metric) as? any SetMetric else { continue }
            let name = "\(metric.descriptor.title), \(real.effect)"
            guard simulation.includes(name) else { continue }
            var hasEnoughPower = false
            let cells = try Self.sizes.map { size -> String in
                guard !hasEnoughPower else { return "" }
                var draws = simulation.draws(name, size)
                var joint = Frequency()
                var separate = Frequency()
                for _ in 0..<simulation.repetitions(100) {
                    let found = try verdicts(of: metric, real, samples: size, &draws)
                    joint.add(found.joint)
                    separate.add(found.separate)
                }
                hasEnoughPower = min(joint.percent, separate.percent) >= 80
                return "\(joint.text) / \(separate.text)"
            }
            simulation.printRow([name] + cells)
        }
    }

    private func verdicts(of metric: any SetMetric, _ real: RealFeatures, samples: Int, _ draws: inout Draws)
        throws
        -> (joint: Bool, separate: Bool)
    {
        let drawn = Self.mixtures(of: [real.reference, real.baseline, real.model], samples: samples, &draws)
        // The correction for multiple tests depends on their number. As in the demo, the page has four variants and three
        // distribution metrics.
        let others = sets(.independent, samples: samples, &draws).filter {
            $0.metric.descriptor.title != metric.descriptor.title
        }
        let testedSets = Sets(
            metric: metric, reference: drawn[0], videos: [drawn[1], drawn[2], drawn[2], drawn[2]])
        let report = try report(of: [testedSets] + others.prefix(2), isGrouped: false, &draws)

        let ids = Self.variants.map(\.id)
        let id = metric.descriptor.id
        let claims = FirstPage(report).claims.filter { $0.kind == .better && $0.metrics == [id] }
        let joint = claims.contains { Set($0.variants + $0.baselines).isSuperset(of: ids.prefix(2)) }

        let values = report.content.setValues.filter { $0.metric == id }.prefix(2).map(\.result)
        let kernels = values.compactMap(\.unpairedKernel)
        let blocks = zip(values[0].blocks ?? [], values[1].blocks ?? []).map { (one: $0, other: $1) }
        let test = PairedJackknife(kernels.count == 2 ? [(kernels[0], kernels[1])] : blocks)
        let hasSameSign = (test?.difference ?? 0) * (values[0].value - values[1].value) > 0
        return (joint, test?.pValue ?? 1 < Self.separateLevel && hasSameSign)
    }

    /// Makes any number of new samples with the mean and covariance of the real ones. Each is a weighted sum of the real samples:
    /// half of its variance comes from one of them, and half from Gaussian weights on all. All sets use the same weights.
    private static func mixtures(of sets: [[[[Float]]]], samples: Int, _ draws: inout Draws) -> [SimulatedSet]
    {
        let count = sets[0].count
        let weights = (0..<samples).map { _ -> [Float] in
            var weights = (0..<count).map { _ in draws.normal() * (0.5 / Double(count)).squareRoot() }
            weights[draws.random.index(below: count)] += 0.5.squareRoot()
            // They add up to 1, so the mean stays.
            let correction = (1 - weights.reduce(0, +)) / Double(count)
            return weights.map { Float($0 + correction) }
        }
        return sets.map { real in
            let rows = Tensor([count, real[0].count * real[0][0].count], real.flatMap { $0.joined() })
            let mixed = Linear(weight: rows.transposed([1, 0]), bias: nil)(
                Tensor([samples, count], weights.flatMap(\.self)))
            var set = SimulatedSet(name: "videos")
            for sample in 0..<samples {
                set.add(
                    mixed[sample..<sample + 1].reshaped([real[0].count, real[0][0].count]), sample: sample)
            }
            return set
        }
    }
}
