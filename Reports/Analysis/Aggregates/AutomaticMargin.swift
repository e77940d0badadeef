import Statistics

extension MetricInfo {
    /// What `--margin auto` means for this metric, in the units of the tables. A variant such as `@long` has that of its metric.
    ///
    /// For scores of single videos it is about a fifth of the standard deviation between videos, so that every metric needs a
    /// similar number of samples. The scale of a distribution metric depends on N, so its margin is relative.
    package var automaticMargin: EquivalenceMargin {
        guard id != "dynamic_degree@flow" else { return .percent(10) }
        switch name {
        case "motion_smoothness": return points(0.2)
        case "background_consistency": return points(0.3)
        case "temporal_flickering", "subject_consistency", "i2v_background": return points(0.4)
        case "i2v_subject", "clipsim", "appearance_style": return points(0.5)
        case "overall_consistency", "temporal_style", "isim_first", "isim_average", "isim_decay", "ssim",
            "lpips":
            return points(1)
        case "aesthetic_quality", "imaging_quality": return points(1.5)
        case "precision", "recall": return points(2)
        case "dynamic_degree", "object_consistency", "scene_consistency", "multiple_objects",
            "spatial_relationship", "color",
            "human_action", "camera_motion":
            return points(8)
        case "psnr": return .absolute(0.5)
        case "inception_score": return .percent(2)
        case "fvd", "fid": return .percent(5)
        case "kvd", "kid", "cmmd": return .percent(10)
        default: return .standard
        }
    }

    /// Hundredths of an unscaled value.
    private func points(_ count: Double) -> EquivalenceMargin {
        .absolute(scale == 100 ? count : count * scale / 100)
    }
}
