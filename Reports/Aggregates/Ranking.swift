import Statistics

/// How the systems of a report stand against each other: who is ranked, on which samples, the tests, and the best.
package struct Ranking: Sendable {
    package let systems: RankedSystems
    /// Means over the samples that the ranked systems share.
    @Boxed private(set) var aggregates: Aggregates
    @Boxed private(set) var comparisons: Comparisons
    /// By metric: the best systems, and why there are none.
    package private(set) var leaders: [String: Leaders] = [:]
    /// By metric: why it cannot rank the systems, where that is particular to the metric.
    package private(set) var unranked: [String: String] = [:]
    /// What to do where samples are too few for a leader in any metric.
    package private(set) var shortage: String?
    @Boxed private var content: ReportContent
    @Boxed private var design: Design
    private let bootstrap: ClusterBootstrap

    /// - Returns: nil where there is nothing to compare.
    init?(_ content: ReportContent, _ design: Design, _ bootstrap: ClusterBootstrap) {
        guard content.systems.count > 1 else { return nil }
        self.content = content
        self.design = design
        self.bootstrap = bootstrap
        systems = RankedSystems(content)
        let aggregates = Aggregates(
            content, CommonSamples.all(in: content, ranked: systems.ranked), bootstrap)
        self.aggregates = aggregates
        comparisons = Comparisons(content.metrics, in: nil, content, design, aggregates, bootstrap)
        for metric in content.metrics {
            leaders[metric.id] = Leaders(metric, in: nil, content, aggregates, comparisons)
        }
        var few: [MetricInfo] = []
        for metric in content.metrics {
            switch leaders[metric.id]?.undecided {
            case .fewSamples where !hasLeaders: few.append(metric)
            case let reason: unranked[metric.id] = reason?.text
            }
        }
        let shortfalls = few.compactMap { comparisons.shortfall(among: systems.ranked, in: $0.id) }
        guard let samples = shortfalls.map(\.samples).max(),
            let needed = shortfalls.compactMap(\.needed).max()
        else { return }
        // Main effects need fewer samples than contrasts do.
        let subject = comparisons.effects.isEmpty ? "no difference" : "no difference between two variants"
        shortage =
            "No best model for \(ReportSections.listed(few.map(\.title))): with \(CountText.text(samples, "sample")), "
            + "\(subject) can be significant; at least \(needed) are needed."
    }

    package var hasLeaders: Bool { leaders.values.contains { !$0.systems.isEmpty } }

    /// - Parameter category: nil for all videos. Few tables mark categories, so they are tested on demand.
    func leaders(of metric: MetricInfo, in category: String?) -> Leaders? {
        guard let category else { return leaders[metric.id] }
        let comparisons = Comparisons([metric], in: category, content, design, aggregates, bootstrap)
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
        /// No test holds for these data.
        case noTest
        /// A distribution metric and its kernel distance prefer different systems.
        case disagreement

        var text: String {
            switch self {
            case .fewSamples(let count): "too few samples: \(count)"
            case .noise(let videos): "mostly noise with \(CountText.text(videos, "video"))"
            case .differentVideos: "different videos"
            case .disagreement: Shortfall.disagreementText
            case .noTest: Verdict.notEnoughData.words
            }
        }
    }

    /// Ids of the systems that are marked, the best one first.
    private(set) var systems: [String] = []
    /// Their positions, by id.
    private var places: [String: Int] = [:]
    /// How many of them have the best mean.
    private var best = 0
    private(set) var undecided: Undecided?
    /// Ids of the systems that could not be tested against the best one.
    private(set) var untested: Set<String> = []

    /// - Parameter category: nil for all videos; the comparisons are of the same videos.
    fileprivate init(
        _ metric: MetricInfo, in category: String?, _ content: ReportContent, _ aggregates: Aggregates,
        _ comparisons: Comparisons
    ) {
        // Means over different numbers of samples are not ranked.
        guard !content.isSequential(metric.id) else { return }
        guard metric.direction != .neither, let common = aggregates.common[metric.id] else { return }
        let groups = common.systems.compactMap {
            aggregates.group(system: $0, metric: metric.id, category: category)
        }
        guard groups.count > 1 else { return }
        let tests = comparisons.assessments(among: common.systems, in: metric.id)
        let sets = groups.compactMap { aggregates.set($0.system, metric.id) }
        let sign = metric.direction == .higher ? 1.0 : -1.0
        let order = groups.sorted { sign * $0.summary.mean > sign * $1.summary.mean }
        let leads = order.dropFirst().compactMap {
            comparisons.assessment(of: order[0].system, against: $0.system, in: metric.id)
        }
        guard !leads.contains(where: { $0.notTested?.reason == .disagreement }) else {
            undecided = .disagreement
            return
        }
        guard tests.contains(where: \.isTested) else {
            if Shortfall(sets: sets, samples: content.suite.samples) != nil {
                undecided = .noise(videos: sets[0].videos)
            } else if let samples = tests.compactMap(\.notTested?.samples).max() {
                undecided = .fewSamples(samples)
            } else {
                undecided = tests.isEmpty ? .differentVideos : .noTest
            }
            return
        }
        // A test that contradicts the order of the means is about other videos than these are.
        guard leads.count == order.count - 1, leads.allSatisfy({ $0.lead >= 0 }) else {
            undecided = .differentVideos
            return
        }
        best = order.prefix { $0.summary.mean == order[0].summary.mean }.count
        // Only a test can earn the mark for "not significantly worse".
        let marked = max(best, 1 + leads.prefix { $0.isTested && $0.lead == 0 }.count)
        systems = order[..<marked].map(\.system)
        places = Dictionary(uniqueKeysWithValues: zip(systems, 0...))
        untested = Set(zip(order.dropFirst(), leads).filter { !$1.isTested }.map(\.0.system))
    }

    var isNoise: Bool { if case .noise = undecided { true } else { false } }

    /// How a system's number stands out in its row or column.
    ///
    /// - Parameter printed: the number of a system as it is printed: what reads like the best is marked like it.
    package func emphasis(
        _ system: String, _ bold: Report.Bold = .best, printed: (String) -> String? = { $0 }
    ) -> Table.Emphasis {
        guard let place = places[system] else { return .none }
        return place < best || bold == .ties || printed(system) == printed(systems[0]) ? .best : .second
    }
}
