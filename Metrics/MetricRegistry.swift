import Networks
import Records

/// All metrics, by name.
package enum MetricRegistry {
    /// Metrics with one value per video.
    package static let perVideo: [any PerVideoMetric] = ofWholeVideos + LongVariant.all(of: ofWholeVideos)

    private static let ofWholeVideos: [any PerVideoMetric] = [
        TemporalFlickering(),
        StaticTemporalFlickering(),
        MotionSmoothness(),
        DynamicDegree(.binary),
        DynamicDegree(.flow),
        BackgroundConsistency(),
        SubjectConsistency(),
        ObjectConsistency(),
        SceneConsistency(.vbench),
        SceneConsistency(.corrected),
        OverallConsistency(),
        I2VSubject(),
        CLIPSIM(),
        ISIM(.first),
        ISIM(.average),
        ISIM(.decay),
        AestheticQuality(),
        ImagingQuality(),
        I2VBackground(),
        CameraMotionMetric(),
        MultipleObjects(),
        SpatialRelationship(),
        ColorMetric(),
        AppearanceStyle(),
        HumanAction(),
        TemporalStyle(),
        PairedMetric(.psnr),
        PairedMetric(.ssim),
        PairedMetric(.lpipsAlex),
        PairedMetric(.lpipsVGG),
        PairedMetric(.psnr, countsFirst: true),
        PairedMetric(.ssim, countsFirst: true),
        PairedMetric(.lpipsAlex, countsFirst: true),
        PairedMetric(.lpipsVGG, countsFirst: true),
    ]

    /// Metrics with one value per set of videos.
    package static let sets: [any SetMetric] = [
        FVD(.tats),
        FVD(.styleGANV),
        FID(),
        FID(.pyTorchFID),
        FID(.cleanFID),
        KernelDistanceMetric(.kid),
        KernelDistanceMetric(.kvd),
        KernelDistanceMetric(.cmmd),
        InceptionScoreMetric(.c3d),
        InceptionScoreMetric(.inception),
        PrecisionRecallMetric(.precision),
        PrecisionRecallMetric(.recall),
        TorchMetricsCLIPScore(),
    ]

    /// All metrics; set metrics come last.
    package static let all: [any Metric] = perVideo + sets
    private static let allIDs = all.map(\.descriptor.id)

    /// What stands in for distribution metrics in runs that stop early. No list or group has them, but their ids are known.
    package static let standIns: [any SetMetric] = sets.compactMap(UnpairedKernelMetric.init)

    /// Groups of metrics: VBench's dimensions, those that the ConsistI2V paper reports on public data sets, and the main ones.
    package static let groups: KeyValuePairs<String, [String]> = [
        "vbench": [
            "subject_consistency", "background_consistency", "motion_smoothness", "dynamic_degree",
            "temporal_flickering", "object_consistency", "scene_consistency@vbench", "overall_consistency",
            "i2v_subject",
        ],
        "vbench-i2v": [
            "i2v_subject", "i2v_background", "camera_motion", "subject_consistency", "background_consistency",
            "motion_smoothness", "dynamic_degree", "aesthetic_quality", "imaging_quality",
        ],
        "vbench-t2v": VBenchDimension.all.flatMap { $0.metrics(.short) },
        "vbench-long": VBenchDimension.all.flatMap { $0.metrics(.long) },
        "lpips": ["lpips@alex", "lpips@vgg"],
        "fid": ["fid@inception-2015"],
        "paper": ["fvd@i3d-tats", "inception_score@c3d-ucf101", "fid@inception-2015", "clipsim"],
        "main": MetricInfo.usualIDs,
    ]

    /// Ids of the metrics with this name: an id, a group, `all` (see `special`), or a prefix of ids (`isim` for `isim_…`, `fvd` for
    /// `fvd@…`), or a title that tables print, such as `IS`. Letter case does not matter. Empty if there are none.
    package static func ids(named name: String) -> [String] {
        // Spellings ignore signs, so `+psnr` would otherwise be read as `psnr`, and replace the metrics that it should add to.
        guard !hasSign(name) else { return [] }
        let id = name.lowercased()
        let known = allIDs
        if byID[id] != nil { return [id] }
        if let group = groups.first(where: { $0.key == id }) { return group.value }
        if id == "all" { return known.filter { !Self.special.contains($0) } }
        let family = known.filter { $0.hasPrefix(id + "_") || $0.hasPrefix(id + "@") }
        // A prefix selects the metrics that exist only for the leaderboard only if it matches no other metric.
        let usual = family.filter { !leaderboardOnly.contains($0) }
        if !usual.isEmpty { return usual }
        if !family.isEmpty { return family.filter { !LongVariant.isLong($0) } }
        let spelling = Spelling(name)
        return shortNames[spelling]
            ?? all.map(\.descriptor).filter { Spelling($0.title) == spelling || Spelling($0.id) == spelling }
            .prefix(1).map(\.id)
    }

    /// Whether a name stands for a group of metrics rather than for particular ones.
    package static func isGroup(_ name: String) -> Bool {
        let id = name.lowercased()
        return id == "all" || id == defaultGroup || groups.contains { $0.key == id }
    }

    /// The ids of the metrics that some names ask for in particular, and not only as members of a group.
    package static func idsOutsideGroups(in names: [String]) -> [String] {
        names.filter { !isGroup($0) }.flatMap(ids)
    }

    /// The name that stands for the default metrics of the test set in a list of metrics.
    package static let defaultGroup = "default"

    private static func hasSign(_ name: String) -> Bool { name.hasPrefix("+") || name.hasPrefix("-") }

    /// What to write instead of a name such as `+psnr`; nil for a name without a sign.
    package static func advice(onSignIn name: String) -> String? {
        guard hasSign(name) else { return nil }
        guard name.hasPrefix("+") else { return "To leave a metric out, list the others." }
        return "To add to the default metrics, write \(defaultGroup),\(name.dropFirst())"
    }

    /// What the field calls metrics, beside their titles.
    private static let shortNames: [Spelling: [String]] = [
        Spelling("flicker"): ["temporal_flickering"],
        Spelling("flickering"): ["temporal_flickering"],
        Spelling("smoothness"): ["motion_smoothness"],
        Spelling("consistency"): ["subject_consistency", "background_consistency"],
        Spelling("Inception Score"): ["inception_score@c3d-ucf101"],
    ]

    /// Metrics that `all` leaves out: those of a leaderboard for which there are no demo weights, other tools' forms of FID, and
    /// those that need a real clip for each video.
    private static let special = Set(
        [
            "aesthetic_quality", "imaging_quality", "i2v_background", "camera_motion", "cmmd@clip-l14-336",
            "fid@pytorch-fid", "fid@clean",
        ]
            + all.filter { $0.descriptor.inputs.contains(.realClip) }.map(\.descriptor.id) + leaderboardOnly)

    /// Metrics that are computed only if they are named, or their group is: they need VBench's labels, prompts or long videos.
    private static let leaderboardOnly =
        [
            "multiple_objects", "spatial_relationship", "color", "appearance_style", "human_action",
            "temporal_style",
        ] + all.map(\.descriptor.id).filter(LongVariant.isLong)

    /// All valid names of metrics and groups.
    package static var names: [String] {
        let ids = all.map(\.descriptor.id)
        // `fvd` stands for all that begin with `fvd@`.
        let families = Set(ids.filter { $0.contains("@") }.map { String($0.prefix { $0 != "@" }) })
            .subtracting(ids + groups.map(\.key)).sorted()
        return ids + families + groups.map(\.key) + ["all"]
    }

    /// The same with the short names, as suggestions for a misspelt one.
    package static var suggestedNames: [String] { names + ["flicker", "smoothness", "consistency"] }

    private static let byID = Dictionary((all + standIns).map { ($0.descriptor.id, $0) }) { first, _ in first
    }

    /// - Throws: `MetricError.unknownMetric` listing the known ids.
    package static func metric(_ id: String) throws -> any Metric {
        guard let found = byID[id] else {
            throw MetricError.unknownMetric(id: id, known: allIDs)
        }
        return found
    }
}

extension MetricInfo {
    /// With the traits of its descriptor. They are not stored, so that all runs are judged alike.
    ///
    /// A custom or imported metric, such as `clipsim@external`, is judged like the built-in one of that name.
    package var withRegisteredTraits: MetricInfo {
        var metric = self
        if let own = try? MetricRegistry.metric(id) {
            metric.declaredTraits = own.descriptor.traits
        } else if let namesake = MetricRegistry.all.first(where: { $0.descriptor.info.name == name })?
            .descriptor
        {
            var traits = namesake.traits
            traits.rewards.formUnion(MetricTraits(family: family, inputs: inputs ?? []).rewards)
            traits.reads = .video
            let isTitledAlike = title.hasPrefix(namesake.title)
            traits.shortTitle =
                isTitledAlike ? traits.shortTitle.map { $0 + title.dropFirst(namesake.title.count) } : nil
            metric.declaredTraits = traits
        }
        return metric
    }
}

/// The name of a metric, or of a group of metrics, on the command line.
public struct MetricName: Sendable, Hashable, ExpressibleByStringLiteral {
    public let id: String

    public init(_ id: String) { self.id = id }
    public init(stringLiteral id: String) { self.init(id) }

    public static let fvd: MetricName = "fvd@i3d-tats"
    public static let fid: MetricName = "fid@inception-2015"
    public static let kid: MetricName = "kid@inception-2015"
    public static let inceptionScore: MetricName = "inception_score@c3d-ucf101"
    public static let clipSimilarity: MetricName = "clipsim"
    public static let subjectConsistency: MetricName = "subject_consistency"
    public static let backgroundConsistency: MetricName = "background_consistency"
    public static let objectConsistency: MetricName = "object_consistency"
    public static let sceneConsistency: MetricName = "scene_consistency@vbench"
    public static let overallConsistency: MetricName = "overall_consistency"
    public static let temporalFlickering: MetricName = "temporal_flickering"
    public static let motionSmoothness: MetricName = "motion_smoothness"
    public static let dynamicDegree: MetricName = "dynamic_degree"
    public static let subjectOfImage: MetricName = "i2v_subject"
    public static let isim: MetricName = "isim"
    /// VBench's dimensions.
    public static let vbench: MetricName = "vbench"
    /// The 16 dimensions of VBench's leaderboard, for videos below five seconds and for longer ones.
    public static let vbenchT2V: MetricName = "vbench-t2v"
    public static let vbenchLong: MetricName = "vbench-long"
    /// The metrics that the ConsistI2V paper reports on public data sets.
    public static let paper: MetricName = "paper"
}
