/// One of the 16 dimensions of VBench's text-to-video leaderboard: the metrics that measure it, and its share of the totals.
///
/// Source: VBench, `scripts/constant.py` and `vbench2_beta_long/configs/clip_length_mix.yaml`.
package struct VBenchDimension: Sendable, Hashable {
    /// How videos are scored: whole, or cut into clips as in VBench-Long.
    package enum Mode: String, Sendable, Codable, CaseIterable { case short, long }

    package enum Aspect: Sendable { case quality, semantic }

    /// The name in VBench's files.
    package let name: String
    package let aspect: Aspect
    /// Id of the metric of the short protocol.
    package let shortMetric: String
    /// Length of the long protocol's clips on VBench's own prompts.
    package let clipSeconds: Int
    /// The scores that are normalised to 0 and 1.
    package let lower: Double
    package let upper: Double
    package let weight: Double

    private init(
        _ name: String, _ aspect: Aspect, metric: String? = nil, clipSeconds: Int = Self.usualClipSeconds,
        lower: Double = 0, upper: Double = 1, weight: Double = 1
    ) {
        self.name = name
        self.aspect = aspect
        shortMetric = metric ?? name
        self.clipSeconds = clipSeconds
        self.lower = lower
        self.upper = upper
        self.weight = weight
    }

    /// The leaderboard scores videos of at least this length with the long protocol.
    package static let longVideoSeconds = 5.0
    package static let usualClipSeconds = 2
    /// The title of a set of videos whose prompts come from VBench's list.
    package static let testSetTitle = "VBench"

    package static let flickering = VBenchDimension("temporal_flickering", .quality, lower: 0.6293)

    package static let all = [
        VBenchDimension("subject_consistency", .quality, lower: 0.1462),
        VBenchDimension("background_consistency", .quality, lower: 0.2615),
        flickering,
        VBenchDimension("motion_smoothness", .quality, lower: 0.706, upper: 0.9975),
        VBenchDimension("dynamic_degree", .quality, weight: 0.5),
        VBenchDimension("aesthetic_quality", .quality, clipSeconds: 10),
        VBenchDimension("imaging_quality", .quality, clipSeconds: 10),
        VBenchDimension("object_class", .semantic, metric: "object_consistency"),
        VBenchDimension("multiple_objects", .semantic),
        VBenchDimension("human_action", .semantic, clipSeconds: 10),
        VBenchDimension("color", .semantic),
        VBenchDimension("spatial_relationship", .semantic),
        VBenchDimension("scene", .semantic, metric: "scene_consistency@vbench", upper: 0.8222),
        VBenchDimension("appearance_style", .semantic, lower: 0.0009, upper: 0.2855),
        VBenchDimension("temporal_style", .semantic, clipSeconds: 10, upper: 0.364),
        VBenchDimension("overall_consistency", .semantic, clipSeconds: 10, upper: 0.364),
    ]

    /// The metric's id without a variant.
    package var stem: String { String(shortMetric.prefix { $0 != "@" }) }

    package func metric(_ mode: Mode) -> String { mode == .short ? shortMetric : "\(stem)@long" }

    /// Id of the variant that counts static videos or clips only; nil except for flickering.
    package func staticMetric(_ mode: Mode) -> String? {
        self == Self.flickering ? "\(stem)@\(mode == .short ? "static" : "long-static")" : nil
    }

    /// The other length that VBench-Long gives clips of this dimension; nil if there is none.
    ///
    /// Custom videos always have clips of 2 seconds. Two prompts of `appearance_style` have 10, because they belong to
    /// `overall_consistency` as well.
    package var otherClipSeconds: Int? {
        if clipSeconds != Self.usualClipSeconds { return Self.usualClipSeconds }
        return name == "appearance_style" ? 10 : nil
    }

    /// Id of the variant with clips of `otherClipSeconds`.
    package var otherLongMetric: String? { otherClipSeconds.map { "\(stem)@long-\($0)s" } }

    /// Ids of the metrics of one protocol that the leaderboard's dimension can be read from.
    package func metrics(_ mode: Mode) -> [String] {
        [metric(mode)] + [staticMetric(mode)].compactMap(\.self)
    }

    /// Ids of all metrics that measure it.
    package var allMetrics: [String] { Mode.allCases.flatMap(metrics) + [otherLongMetric].compactMap(\.self) }

    /// Maps `lower` to 0 and `upper` to 1. The result is not limited to 0…1.
    package func normalised(_ score: Double) -> Double { (score - lower) / (upper - lower) }
}
