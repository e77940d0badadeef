/// What makes a video worse and a metric better. Such a metric names no winner by itself.
///
/// Source: `i2vbench demo validate`; the metrics' cards have the values.
struct Weakness {
    /// Names of the metrics that it improves, without their variants.
    private let improved: Set<String>
    /// The metric of single videos that shows it.
    let measure: String

    static let still = Weakness(
        improved: [
            "temporal_flickering", "motion_smoothness", "subject_consistency", "background_consistency",
            "i2v_subject", "i2v_background", "isim_average",
        ], measure: "dynamic_degree")

    func improves(_ metric: MetricInfo) -> Bool { improved.contains(metric.name) }
}

extension MetricInfo {
    /// `fvd` of `fvd@i3d-tats`.
    var name: String { String(id.prefix { $0 != "@" }) }

    var isFrechetDistance: Bool { name == "fvd" || name == "fid" }

    /// Dynamic degree and flow magnitude. Both come from optical flow, which noise and blur hardly change.
    var measuresMotion: Bool { name == Weakness.still.measure }

    /// Whether a report may call one value better than another. VBench prefers more motion, but a broken model has more, too.
    var measuresQuality: Bool { direction != .neither && !measuresMotion }

    /// For the tests of the pages, whose verdicts on motion are “higher” and “lower”. Tables, files and the gate keep the direction.
    var withNeutralMotion: MetricInfo {
        guard measuresMotion else { return self }
        var metric = self
        metric.direction = .neither
        return metric
    }
}
