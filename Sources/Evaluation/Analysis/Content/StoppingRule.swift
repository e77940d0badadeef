import Statistics

/// How a run decides that it has enough samples. The run and its report both ask this value, so they cannot disagree.
///
/// The run takes the samples in a fixed order, tests its comparisons after certain numbers of samples, and stops when all have
/// a verdict. The margin is the largest difference that still counts as equivalent.
package struct StoppingRule: Sendable, Hashable, Codable {
    /// Ids of two models.
    package struct Pair: Sendable, Hashable, Codable {
        package var variant: String
        package var baseline: String

        private enum CodingKeys: String, CodingKey { case variant, baseline }
    }

    /// Ids of the metrics that have to be decided.
    package var metrics: [String]
    /// The comparisons that have to be decided: those with a stated baseline, or else the planned ones and all pairs that these do
    /// not cover.
    package var pairs: [Pair]
    /// The seed of the order.
    package var seed: UInt64
    /// All samples of the test set, in the order in which they are taken.
    package var order: [String]
    /// Whether a difference is decided only once its interval lies beyond the margin. Rules of earlier versions have nil: they
    /// stopped as soon as it excluded zero.
    package var clearsMargin: Bool?

    private enum CodingKeys: String, CodingKey { case metrics, pairs, seed, order, clearsMargin }

    /// The numbers of samples after which the comparisons are tested.
    package var sampleCounts: [Int] { SequentialTest.sampleCounts(upTo: order.count) }

    /// The numbers of samples after which kernel distances are tested.
    package var kernelSampleCounts: [Int] { SequentialKernelTest.sampleCounts(upTo: order.count) }
}

/// How the samples of a column were taken in a run that stops early. It stays with the column when runs are joined.
package struct SampleSequence: Sendable, Equatable {
    /// All samples of the test set, in the order in which they were taken.
    package var order: [String]
    /// The number of comparisons that share the significance level.
    var comparisons: Int
    var clearsMargin: Bool
    /// The position of the model in its run, and those of the models that the run compared it with.
    var position: Int
    var baselines: Set<Int>

    /// - Parameter ids: those of the run's variants.
    package init(_ rule: StoppingRule, position: Int, among ids: [String]) {
        order = rule.order
        comparisons = max(1, rule.pairs.count)
        clearsMargin = rule.clearsMargin == true
        self.position = position
        baselines = Set(
            rule.pairs.filter { $0.variant == ids[position] }.compactMap { ids.firstIndex(of: $0.baseline) })
    }
}
