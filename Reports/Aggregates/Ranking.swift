import Statistics

/// How the systems of a report stand against each other: who is ranked, on which samples, the tests, and the best.
package struct Ranking: Sendable {
    package let systems: RankedSystems
    /// Means over the samples that the ranked systems share.
    let aggregates: Aggregates
    let comparisons: Comparisons
    /// By metric: the best systems, and why there are none.
    package private(set) var leaders: [String: Leaders] = [:]
    /// By metric: why it cannot rank the systems, where that is particular to the metric.
    package private(set) var unranked: [String: String] = [:]
    /// What to do where samples are too few for a leader in any metric.
    package private(set) var shortage: String?
    private let content: ReportContent

    /// - Returns: nil where there is nothing to compare.
    init?(_ content: ReportContent, _ bootstrap: ClusterBootstrap) {
        guard content.systems.count > 1 else { return nil }
        self.content = content
        systems = RankedSystems(content)
        aggregates = Aggregates(content, CommonSamples.all(in: content, ranked: systems.ranked), bootstrap)
        comparisons = Comparisons(content.metrics, in: nil, content, aggregates)
        for metric in content.metrics {
            leaders[metric.id] = Leaders(metric, in: nil, content, aggregates, comparisons)
        }
        var few: [(title: String, samples: Int)] = []
        for metric in content.metrics {
            switch leaders[metric.id]?.undecided {
            case .fewSamples(let samples) where !hasLeaders: few.append((metric.title, samples))
            case let reason: unranked[metric.id] = reason?.text
            }
        }
        shortage = few.map(\.samples).max().map { most in
            "No best system for \(ReportSections.listed(few.map(\.title))): with \(CountText.text(most, "sample")), "
                + "no difference can be significant; at least \(comparisons.fewestSamples) are needed."
        }
    }

    package var hasLeaders: Bool { leaders.values.contains { !$0.systems.isEmpty } }

    /// - Parameter category: nil for all videos. Few tables mark categories, so they are tested on demand.
    func leaders(of metric: MetricInfo, in category: String?) -> Leaders? {
        guard let category else { return leaders[metric.id] }
        let comparisons = Comparisons([metric], in: category, content, aggregates)
        return Leaders(metric, in: category, content, aggregates, comparisons)
    }
}

/// How the ranked systems stand in one metric: the best by their means, and those that are not significantly worse.
///
/// Marks follow the order of the values: no system has one above which a better system has none. Nothing is marked where
/// so few samples could not show any difference, where the values of sets are mostly noise, or where neither direction is
/// better.
package struct Leaders: Sendable {
    /// Why a metric with several ranked systems has no leader.
    package enum Undecided: Sendable, Hashable {
        /// So few samples could not show a difference.
        case fewSamples(Int)
        /// Most of the values comes from the sets being small.
        case noise(videos: Int)
        /// The systems do not have the same videos; no test is about their means.
        case differentVideos

        var text: String {
            switch self {
            case .fewSamples(let count): "too few samples: \(count)"
            case .noise(let videos): "mostly noise with \(CountText.text(videos, "video"))"
            case .differentVideos: "different videos"
            }
        }
    }

    /// Ids of the systems that are marked, the best one first.
    private(set) var systems: [String] = []
    /// How many of them have the best mean.
    private var best = 0
    /// Whether all that are not marked are significantly worse than all that are.
    private(set) var isClear = false
    private(set) var undecided: Undecided?

    /// - Parameter category: nil for all videos; the comparisons are of the same videos.
    fileprivate init(
        _ metric: MetricInfo, in category: String?, _ content: ReportContent, _ aggregates: Aggregates,
        _ comparisons: Comparisons
    ) {
        guard metric.direction != .neither, let common = aggregates.common[metric.id] else { return }
        let groups = common.systems.compactMap {
            aggregates.group(system: $0, metric: metric.id, category: category)
        }
        guard groups.count > 1 else { return }
        // A model close to the real videos has a value that is not above its error, and is still told from worse ones.
        let sets = groups.compactMap { content.set($0.system, metric.id) }
        let noisy =
            sets.first { $0.vectors < StatisticsWarning.fewVectors }
            ?? (sets.allSatisfy(\.isMostlyNoise) ? sets.first : nil)
        if let noisy {
            undecided = .noise(videos: noisy.videos)
            return
        }
        let sign = metric.direction == .higher ? 1.0 : -1.0
        let order = groups.sorted { sign * $0.summary.mean > sign * $1.summary.mean }
        /// 1 where the first is significantly better, 0 where it is not, nil where no test is about these means.
        func verdict(_ one: Aggregate, _ other: Aggregate) -> Int? {
            guard let verdict = comparisons.verdict(one.system, other.system, in: metric) else {
                return one.summary.mean == other.summary.mean ? 0 : nil
            }
            return verdict < 0 ? nil : verdict
        }
        let verdicts = order.dropFirst().map { verdict(order[0], $0) }
        guard !verdicts.contains(nil) else {
            undecided = .differentVideos
            return
        }
        let tests = order.compactMap { comparisons.between(order[0].system, $0.system, in: metric.id) }
        if !verdicts.contains(1), !tests.allSatisfy(\.isDecidable) {
            undecided = .fewSamples(category == nil ? common.names.count : groups[0].samples)
            return
        }
        let marked = 1 + verdicts.prefix { $0 == 0 }.count
        systems = order[..<marked].map(\.system)
        best = order.prefix { $0.summary.mean == order[0].summary.mean }.count
        isClear = order[..<marked].allSatisfy { one in
            order[marked...].allSatisfy { verdict(one, $0) == 1 }
        }
    }

    var isNoise: Bool { if case .noise = undecided { true } else { false } }

    /// How a system's number stands out in its row or column.
    ///
    /// - Parameter printed: the number of a system as it is printed: what reads like the best is marked like it.
    package func emphasis(
        _ system: String, _ bold: Report.Bold = .best, printed: (String) -> String? = { $0 }
    ) -> Table.Emphasis {
        guard let place = systems.firstIndex(of: system) else { return .none }
        return place < best || bold == .ties || printed(system) == printed(systems[0]) ? .best : .second
    }
}
