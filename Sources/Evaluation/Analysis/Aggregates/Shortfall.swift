import Statistics

/// Why a difference was not tested.
package struct Shortfall: Sendable, Codable, Hashable {
    package enum Reason: String, Sendable, Codable {
        /// No outcome of the permutation test could be significant.
        case fewSamples = "too_few_samples"
        /// A distribution metric of so few samples says little about the distribution.
        case smallSet = "too_few_samples_for_distribution"
        /// The bias or the error of a distribution metric is more than half of its value.
        case noise = "mostly_noise"
        /// The `KernelTest` significantly prefers the model that has the worse value.
        case disagreement = "kernel_distance_disagrees"
        /// Some samples are related. Sequential tests, and distribution metrics without `SampleScores`, need independent ones.
        case relatedSamples = "related_samples"
        /// A `Confound` can explain the result.
        case confounded
    }

    package var reason: Reason
    package var samples: Int
    /// The fewest samples that allow a test; nil if that is unknown.
    package var needed: Int?
    /// True if the numbers count groups of related samples.
    var countsGroups: Bool?
    /// The kinds of the confounds.
    var causes: [ConditionDifference.Kind]?

    /// Distribution metrics count samples, not frames or seeds: the frames and seeds of a sample share its first frame.
    package static let fewestSamplesOfSets: Int = StatisticsWarning.fewVectors

    /// The fewest samples with which one of so many tests can be significant.
    package static func fewestSamples(tests: Int) -> Int {
        PairedPermutationTest.minimumClusters(level: Comparison.level, tests: tests)
    }

    /// The lack of samples that would prevent a verdict even without the confound. It is nil unless the verdict is withheld.
    package var lackOfSamples: Shortfall? {
        guard reason == .confounded, needed != nil else { return nil }
        return Shortfall(reason: .fewSamples, samples: samples, needed: needed, countsGroups: countsGroups)
    }

    /// A clause such as `4 samples cannot show a significant difference; at least 8 are needed`.
    package var text: String {
        if let lackOfSamples { return lackOfSamples.text }
        let count = CountText.text(samples, countsGroups == true ? "independent group" : "sample")
        var advice = needed.map { "; at least \($0) are needed" } ?? ""
        if countsGroups == true {
            advice += " (a manifest's column “group” says which samples are independent)"
        }
        return switch reason {
        case .fewSamples: "\(count) cannot show a significant difference\(advice)"
        case .smallSet: "\(count) \(samples == 1 ? "is" : "are") too few for a distribution metric\(advice)"
        case .noise: "the values are biased and unstable with \(count)"
        case .disagreement:
            "\(Self.disagreementText); with \(count), the value rewards copying the input image, or less diversity"
        case .relatedSamples: "some samples are related, and this test needs independent ones"
        case .confounded: "\(Phrase.list((causes ?? []).map(\.title))) can explain the result"
        }
    }

    static let disagreementText = "the test prefers the model with the worse value"
}

extension Shortfall {
    /// Returns nil if the values of a distribution metric can be compared, and otherwise says that the sets are too small or
    /// noisy.
    init?(sets: [ReportContent.SetValue], samples: Int) {
        guard let videos = sets.map({ min($0.videos, $0.vectors) }).min() else { return nil }
        let samples = min(samples, videos)
        if samples < Self.fewestSamplesOfSets {
            self.init(reason: .smallSet, samples: samples, needed: Self.fewestSamplesOfSets)
        } else if sets.allSatisfy(\.isMostlyNoise) {
            // One such value alone may belong to a model close to the real videos, which can be told from worse ones.
            self.init(reason: .noise, samples: samples, needed: nil)
        } else {
            return nil
        }
    }
}
