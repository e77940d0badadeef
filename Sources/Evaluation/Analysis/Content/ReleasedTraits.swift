/// What version 0.5.0 knew of metrics by their ids, for results that come without a descriptor: those of a custom metric, of a
/// decoded report, or of a program that builds its own.
///
/// This table is frozen. A new metric declares its traits in its descriptor.
package enum ReleasedTraits {
    static func traits(of metric: MetricInfo) -> MetricTraits {
        let name = metric.name
        var traits = MetricTraits(family: metric.family, inputs: metric.inputs ?? [])
        traits.margin = margin(of: metric)
        traits.shortTitle = shortTitles.first { metric.title.hasPrefix($0.key) }.map {
            $0.value + metric.title.dropFirst($0.key.count)
        }
        traits.quantity = quantities[name]
        if consistencyMetrics.contains(name) || ["i2v_background", "isim_decay"].contains(name) {
            traits.rewards.insert(.staticVideos)
        }
        if withReferences.contains(name) { traits.rewards.insert(.copies) }

        // The long protocol cuts clips by seconds, and a custom metric may read anything.
        let isPlain = !metric.id.contains("@long") && !metric.id.hasSuffix("@external")
        if metric.id == "isim_first" {
            traits.reads = .firstFrame
            traits.rewards = []
        } else if isPlain, ofSingleFrames.contains(name) || metric.id == "inception_score@inception-v3" {
            traits.reads = .separateFrames
        }
        return traits
    }

    /// In the order in which charts prefer them, which decides the names of their files.
    package static let consistencyMetrics = [
        "subject_consistency", "background_consistency", "i2v_subject", "isim_average", "motion_smoothness",
        "temporal_flickering",
    ]

    private static let withReferences: Set = [
        "fvd", "kvd", "fid", "kid", "cmmd", "precision", "recall", "psnr", "ssim", "lpips",
    ]

    private static let ofSingleFrames: Set = [
        "clipsim", "appearance_style", "aesthetic_quality", "imaging_quality", "object_consistency",
        "scene_consistency", "multiple_objects", "spatial_relationship", "color", "fid", "kid", "cmmd",
        "precision",
        "recall",
    ]

    private static let quantities: [String: MetricTraits.Quantity] = [
        "dynamic_degree": .motion, "fvd": .frechetDistance, "fid": .frechetDistance,
        "inception_score": .inceptionScore, "psnr": .peakSignalToNoise, "ssim": .structuralSimilarity,
        "lpips": .perceptualDistance, "temporal_flickering": .pixelChange, "motion_smoothness": .pixelChange,
    ]

    private static let shortTitles: KeyValuePairs = [
        "Subject consistency": "Subject", "Background consistency": "Backgr.",
        "Temporal flickering": "Flicker",
        "Motion smoothness": "Smooth.", "Dynamic degree": "Dyn. degree", "Inception Score": "IS",
        "Aesthetic quality": "Aesth.", "Imaging quality": "Imaging", "Overall consistency": "Overall",
        "Object consistency": "Object", "Scene consistency": "Scene",
    ]

    private static func margin(of metric: MetricInfo) -> MetricTraits.Margin {
        guard metric.id != "dynamic_degree@flow" else { return .percent(10) }
        switch metric.name {
        case "motion_smoothness": return .points(0.2)
        case "background_consistency": return .points(0.3)
        case "temporal_flickering", "subject_consistency", "i2v_background": return .points(0.4)
        case "i2v_subject", "clipsim", "appearance_style": return .points(0.5)
        case "overall_consistency", "temporal_style", "isim_first", "isim_average", "isim_decay", "ssim",
            "lpips":
            return .points(1)
        case "aesthetic_quality", "imaging_quality": return .points(1.5)
        case "precision", "recall": return .points(2)
        case "dynamic_degree", "object_consistency", "scene_consistency", "multiple_objects",
            "spatial_relationship", "color", "human_action", "camera_motion":
            return .points(8)
        case "psnr": return .absolute(0.5)
        case "inception_score": return .percent(2)
        case "fvd", "fid": return .percent(5)
        case "kvd", "kid", "cmmd": return .percent(10)
        default: return .percent(1)
        }
    }
}
