import Analysis
import Metrics
import Planning
import Statistics
import Store
import StoredWork
import Tensor

/// Follows the stopping rule of a run from test to test, and says which videos the next test needs.
///
/// A test reads only the samples that are planned for it, whatever else the store has. So every process, and every repetition
/// of the command, stops at the same point.
///
/// With `--until-decided`, the samples are taken in a fixed random order, and the variants are compared at planned numbers of
/// samples. A variant stops once all its comparisons are decided. For a distribution metric, the result of one such test is
/// called a look.
package struct StoppingProgress {
    /// A comparison of two variants in one metric that is not decided yet.
    private struct Comparison {
        var metric: MetricInfo
        /// The indices of the two variants in the plan.
        var variant: Int
        var baseline: Int
        var pair: StoppingRule.Pair
    }

    private let plan: RunPlan
    private let rule: StoppingRule
    private let positions: [String: Int]
    private var undecided: [Comparison]
    private var laterCounts: ArraySlice<Int>
    /// The number of samples of the coming test.
    private var count = 0
    private var previousCount = 0
    /// The number of samples after which each variant has stopped, by its index.
    private var finalCounts: [Int: Int] = [:]

    package init(_ rule: StoppingRule, of plan: RunPlan) {
        self.plan = plan
        self.rule = rule
        positions = Dictionary(zip(rule.order, 0...)) { first, _ in first }
        laterCounts = rule.sampleCounts[...]
        let ids = plan.variants.map(\.id)
        undecided = plan.metrics.filter { rule.metrics.contains($0.id) }.flatMap { metric in
            rule.pairs.compactMap { pair in
                guard let variant = ids.firstIndex(of: pair.variant),
                    let baseline = ids.firstIndex(of: pair.baseline)
                else { return nil }
                return Comparison(metric: metric, variant: variant, baseline: baseline, pair: pair)
            }
        }
    }

    /// Moves on to the next test. Returns false if everything is decided or all samples are used.
    package mutating func advance() -> Bool {
        guard !undecided.isEmpty, let next = laterCounts.popFirst() else { return false }
        previousCount = count
        count = next
        return true
    }

    /// Whether a video belongs to the run so far. Variants without comparisons, such as the reference videos, go on as long
    /// as any other.
    package func includes(_ video: RunVideo) -> Bool {
        guard let position = positions[video.sample] else { return false }
        return position < (finalCounts[video.variantIndex] ?? count)
    }

    /// Whether the coming test is the first that needs a video. One that has failed is not asked for again.
    package func isNew(_ video: RunVideo) -> Bool {
        includes(video) && (positions[video.sample] ?? 0) >= previousCount
    }

    /// Tests the undecided comparisons. Returns a message for each variant that stops.
    ///
    /// - Parameters:
    ///   - content: what a report of the run would have now.
    ///   - references: is only called if a distribution metric has to be decided.
    package mutating func test(
        _ run: RecordedRun, content: ReportContent, _ interruption: Interruption,
        references: () throws -> ReferenceFeatures
    ) throws -> [Note] {
        var messages: [Note] = []
        var looks: [String: [Int: SequentialKernelTest.Look]] = [:]
        let metrics = run.resolved.metrics.compactMap { $0 as? UnpairedKernelMetric }
        for metric in metrics where rule.kernelSampleCounts.contains(count) {
            let id = metric.descriptor.id
            let variantIndices = Set(
                undecided.filter { $0.metric.id == id }.flatMap { [$0.variant, $0.baseline] })
            guard !variantIndices.isEmpty else { continue }
            let source = try KernelLooks(rule, run.resolved, run.videoSets(interruption), references())
            for variantIndex in variantIndices.sorted() {
                do {
                    looks[id, default: [:]][variantIndex] = try source.look(
                        of: variantIndex, metric, after: count)
                } catch  where !error.endsRun {
                    messages.append(
                        .warning(
                            "\(plan.variants[variantIndex].withShownTitle.title) was not tested in \(id) after \(count) samples: \(Reason(error))"
                        )
                    )
                }
            }
        }
        let counts = Dictionary(
            uniqueKeysWithValues: plan.variants.indices.map {
                (plan.variants[$0].id, finalCounts[$0] ?? count)
            })
        let test = StoppingTest(content) { [positions] variant, sample in
            (positions[sample] ?? .max) < (counts[variant] ?? 0)
        }
        let undecidedBefore = undecidedVariants
        undecided.removeAll { comparison in
            let id = comparison.metric.id
            guard comparison.metric.standsFor != nil else { return test.isDecided(comparison.pair, in: id) }
            // Earlier looks have not decided, so this one alone can.
            guard let look = looks[id]?[comparison.variant], let other = looks[id]?[comparison.baseline]
            else {
                return false
            }
            return test.isDecided(comparison.pair, in: id, by: look, against: other)
        }
        let stopped = undecidedBefore.subtracting(undecidedVariants).sorted()
        for variantIndex in stopped { finalCounts[variantIndex] = count }
        return messages
            + stopped.map {
                Note(
                    "\(plan.variants[$0].withShownTitle.title): decided after \(count) of \(CountText.text(rule.order.count, "sample"))"
                )
            }
    }

    private var undecidedVariants: Set<Int> { Set(undecided.flatMap { [$0.variant, $0.baseline] }) }
}
