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
    }

    /// Ids of the metrics that have to be decided.
    package var metrics: [String]
    /// The comparisons that have to be decided. If the user has named a baseline, each model is compared with it. Otherwise these
    /// are the pairs of models that differ in one setting, and every pair with a model that is in no such pair.
    package var pairs: [Pair]
    /// The seed with which the samples were shuffled into `order`.
    package var seed: UInt64
    /// All samples of the test set, in the order in which they are taken.
    package var order: [String]
    /// Whether a difference is decided only once its interval lies beyond the margin. Rules of earlier versions have nil: they
    /// stopped as soon as it excluded zero.
    package var clearsMargin: Bool?

    /// The numbers of samples after which the comparisons are tested.
    package var sampleCounts: [Int] { SequentialTest.sampleCounts(upTo: order.count) }

    /// The same for kernel distances such as KID, which have one value for the whole set and are tested less often.
    package var kernelSampleCounts: [Int] { SequentialKernelTest.sampleCounts(upTo: order.count) }
}

/// The part of a `StoppingRule` that concerns one model of the run.
///
/// A report may join several runs with different rules. Each column of scores (one model in one metric) therefore keeps this
/// record of its own run, so that the report can repeat the run's tests.
package struct SampleSequence: Sendable, Equatable {
    /// All samples of the test set, in the order in which they were taken.
    package var order: [String]
    /// The number of comparisons that share the significance level.
    var comparisons: Int
    /// See `StoppingRule.clearsMargin`.
    var clearsMargin: Bool
    /// The index of the model among the models of its run.
    var position: Int
    /// The indices of the models that were its baselines in the run's comparisons.
    var baselines: Set<Int>

    /// - Parameter ids: the ids of all models of the run, in which `position` is an index.
    package init(_ rule: StoppingRule, position: Int, among ids: [String]) {
        order = rule.order
        comparisons = max(1, rule.pairs.count)
        clearsMargin = rule.clearsMargin == true
        self.position = position
        baselines = Set(
            rule.pairs.filter { $0.variant == ids[position] }.compactMap { ids.firstIndex(of: $0.baseline) })
    }
}
