/// What makes a video worse and a metric better. Such a metric names no winner by itself.
///
/// Source: `i2vbench demo validate`; the metrics' cards have the values.
struct Weakness {
    /// What sentences call such videos.
    let name: String
    /// Names of the metrics that it improves, without their variants.
    private let improved: Set<String>
    /// Names of the metrics that it makes worse.
    private let counterweights: Set<String>
    /// The metric of single videos that shows it.
    let measure: String

    static let all = [blurred, still]

    static let blurred = Weakness(
        name: "blurry",
        improved: [
            "temporal_flickering", "motion_smoothness", "subject_consistency", "background_consistency",
            "psnr", "ssim",
        ],
        counterweights: [
            "imaging_quality", "i2v_subject", "isim_average", "fid", "kid", "fvd", "kvd", "lpips",
        ], measure: "imaging_quality")

    static let still = Weakness(
        name: "static",
        improved: [
            "temporal_flickering", "motion_smoothness", "subject_consistency", "background_consistency",
            "i2v_subject", "i2v_background", "isim_average",
        ], counterweights: ["dynamic_degree", "fvd", "kvd"], measure: "dynamic_degree")

    func improves(_ metric: MetricInfo) -> Bool { improved.contains(metric.name) }

    /// Whether a metric that finds no such loss is evidence that there is none. FVD of a small set rewards still videos.
    func isRuledOut(by metric: MetricInfo) -> Bool {
        counterweights.contains(metric.name) && (name != "static" || metric.name == measure)
    }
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
