import Foundation
import Statistics

/// Whether our numbers can be compared with published ones: they need the same weights, samples and protocol.
package struct Comparability {
    /// One reason why a number cannot be compared with a published one.
    package enum Obstacle: Hashable {
        case status(TestSetStatus)
        case weights(Provenance)
        case samples(found: Int, published: Int, testSet: String)
        /// A distribution metric depends on the size of its set, which further seeds change.
        case setSize(found: Int, published: Int)
        case missingVideos
        case otherSamples
        case alteredDataset
        case setting(name: String, found: String, published: String?)
        case frameOptions(String)
        case otherReferences
        case flickerOfAllVideos
    }

    package private(set) var obstacles: [Obstacle] = []
    /// Whether some weights are under an official name, but have no known hash.
    package var hasUnverifiedWeights = false

    /// The number of samples behind the published results, by test set id.
    private static let publishedSamples = [
        "ucf-101": 2048, "msr-vtt": 2990, "i2v-bench": 2951, "vbench-i2v": 1118,
    ]

    /// The settings of the ConsistI2V authors' code. Their paper gives another α, so both values are accepted.
    private static let publishedSettings: [String: [String]] = [
        "steps": ["50"], "eta": ["0"], "text-guidance": ["7.5"], "image-guidance": ["1"],
        "guidance-rescale": ["0"],
        "noise": ["mixed"], "alpha": ["1", "1.5"], "tau": ["850"], "ds": ["0.25"], "dt": ["0.25"],
        "d0": ["0.25"],
        "frameinit-filter": ["gaussian"], "frames": ["16"], "frame-stride": ["3"], "fps": ["8"],
        "preset": ["released", "paper"], "sampler": ["ddim"], "first-frame": ["generate"],
        "first-frame-steps": ["50"], "first-frame-guidance": ["7.5"],
    ]
    private static let publishedSize = "256×256"

    package var isComparable: Bool { obstacles.isEmpty }

    /// Demo and random weights say nothing about the published model, not even roughly.
    package var hasStandInWeights: Bool { Provenance.warnings.contains { obstacles.contains(.weights($0)) } }

    /// Combines the obstacles of all values of a table.
    package init(all parts: [Comparability]) {
        obstacles = parts.flatMap(\.obstacles).uniqued()
        hasUnverifiedWeights = parts.contains(where: \.hasUnverifiedWeights)
    }

    /// Checks whether a variant's value can be compared with one in the ConsistI2V paper.
    package init(withPaper variant: Variant, in metric: MetricInfo, _ report: Report) {
        let content = report.content
        add(weights: [variant.weights, metric.weights])
        addSamples(of: content)
        if let set = content.set(variant.id, metric.id) {
            if set.videos < content.testSet.samples { obstacles.append(.missingVideos) }
            if set.videos > content.testSet.samples, let published = Self.publishedSamples[content.testSet.id]
            {
                obstacles.append(.setSize(found: set.videos, published: published))
            }
            if set.conditions.values[.reference] != nil, content.hasOtherReferences {
                obstacles.append(.otherReferences)
            }
        }
        addScoring(of: variant, in: [metric], report)
        obstacles += Self.changedSettings(of: variant)
    }

    /// Checks whether a total can be compared with one of VBench's leaderboards, where every model has its own weights and
    /// settings.
    ///
    /// - Parameter mode: nil for VBench-I2V.
    package init(withLeaderboard mode: VBenchDimension.Mode?, of variant: Variant, _ report: Report) {
        let content = report.content
        var ids = VBenchTotals.dimensions.map(\.metric)
        if let mode {
            ids = VBenchDimension.all.compactMap { content.metric(for: $0, mode, report.aggregates) }
        }
        let metrics = content.metrics.filter { ids.contains($0.id) }
        add(weights: metrics.map(\.weights) + [Provenance.warning([variant.weights])])

        if let mode {
            let coverage = VBenchCoverage(of: variant.id, mode, content, report.aggregates)
            if coverage == nil { obstacles.append(.otherSamples) }
            if coverage?.isComplete == false { obstacles.append(.missingVideos) }
            if ids.contains(where: { $0 == VBenchDimension.flickering.metric(mode) }) {
                obstacles.append(.flickerOfAllVideos)
            }
        } else if content.testSet.id == PublishedResults.TableID.vbenchTestSet {
            addSamples(of: content)
            if variant.seeds.count < VBenchCoverage.videosPerPrompt {
                obstacles.append(
                    .setting(
                        name: "videos per sample", found: "\(max(1, variant.seeds.count))",
                        published: "\(VBenchCoverage.videosPerPrompt)"))
            }
        } else {
            obstacles.append(.otherSamples)
        }
        addScoring(of: variant, in: metrics, report)
    }

    private mutating func add(weights: [Provenance?]) {
        obstacles += [Provenance.synthetic, .demo, .custom].filter(weights.contains).map(Obstacle.weights)
        hasUnverifiedWeights = weights.contains(.unverified)
    }

    private mutating func addSamples(of content: ReportContent) {
        let testSet = content.testSet
        if let published = Self.publishedSamples[testSet.id], testSet.samples != published {
            obstacles.append(.samples(found: testSet.samples, published: published, testSet: testSet.title))
        }
        if content.facts.contains(where: { $0.kind == .alteredDataset }) { obstacles.append(.alteredDataset) }
    }

    private mutating func addScoring(of variant: Variant, in metrics: [MetricInfo], _ report: Report) {
        let content = report.content
        if let status = content.provenance.testSetStatus, status != .current {
            obstacles.append(.status(status))
        }

        let ids = Set(metrics.map(\.id))
        let lacksScores = content.scores.contains { score in
            let isMissing = score.status == .failed || score.cause == .plain(.pending)
            return isMissing && score.video.variantID == variant.id && ids.contains(score.metric)
        }
        let isPartial = metrics.contains {
            report.aggregates.isTrial(variant.id, $0.id)
                || report.aggregates.common[$0.id]?.limits(variant.id) == true
        }
        if lacksScores || isPartial || content.stopping != nil { obstacles.append(.missingVideos) }

        for metric in metrics {
            let conditions =
                content.set(variant.id, metric.id)?.conditions
                ?? report.aggregates.all(variant.id, metric.id).first?.conditions
            obstacles += (conditions?.frameOptions ?? []).map(Obstacle.frameOptions)
        }
    }

    /// Returns the settings that differ from the published ones: the frame size first, then those that the user has chosen.
    package static func changedSettings(of variant: Variant) -> [Obstacle] {
        let settings = variant.settings ?? []
        var found: [Obstacle] = []
        let sides = ["width", "height"]
        let size = sides.compactMap { side in settings.first { $0.name == side }?.value }.joined(
            separator: "×")
        if !size.isEmpty, size != publishedSize {
            found.append(.setting(name: "frame size", found: size, published: publishedSize))
        }

        // Components do not count, because the table row names them. The adapter's `checkout` and `device` only say where it
        // runs.
        let ignoredNames =
            sides + [VariantSetting.weights, "checkout", "device"] + variant.components.map(\.name)
        let chosenFirst =
            settings.filter { $0.origin != .standard } + settings.filter { $0.origin == .standard }
        for setting in chosenFirst where !ignoredNames.contains(setting.name) {
            let published = publishedSettings[setting.name]
            // A setting that the authors' code lacks counts as unchanged while it has its default value.
            let isDefault = (setting.origin ?? .standard) == .standard
            let isUsual = published?.contains(setting.value) ?? isDefault
            if !isUsual {
                found.append(.setting(name: setting.name, found: setting.value, published: published?.first))
            }
        }
        return found
    }
}

extension Variant {
    /// Whether it makes its own first frames from the prompts.
    package var isTextToVideo: Bool {
        settings?.contains { $0.name == "first-frame" && $0.value == "generate" } == true
    }
}
