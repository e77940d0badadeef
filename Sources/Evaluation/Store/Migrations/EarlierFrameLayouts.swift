internal import Foundation

/// The per-frame values of the metrics that existed before plans recorded a `FrameLayout`.
package enum EarlierFrameLayouts {
    private struct Parts {
        /// Shell patterns of the metrics' ids.
        var metrics: [String]
        var names: [String]
        var axis: FrameAxis

        init(_ metrics: [String], _ names: [String], _ axis: FrameAxis) {
            self.metrics = metrics
            self.names = names
            self.axis = axis
        }
    }

    private static let parts = [
        Parts(["subject_consistency*", "background_consistency*"], ["cos_first", "cos_previous"], .pairs),
        Parts(["i2v_*"], ["cos_image"], .frames),
        Parts(["i2v_*"], ["cos_previous"], .pairs),
        Parts(["clipsim", "isim_*", "appearance_style*"], ["similarity"], .frames),
        Parts(["aesthetic_quality*", "imaging_quality*"], ["per_frame"], .frames),
        Parts(["psnr*", "ssim*", "lpips@*"], ["per_frame"], .referencePairs),
        Parts(["temporal_flickering*"], ["pair_mae"], .pairs),
        Parts(["motion_smoothness*"], ["pair_mae"], .oddFrames),
        Parts(["dynamic_degree"], ["top5", "mean_magnitude"], .leadingFlowPairs),
        Parts(["dynamic_degree@flow"], ["top5", "mean_magnitude"], .flowPairs),
        Parts(["object_consistency*", "multiple_objects*", "color*"], ["success"], .sampled),
        Parts(["scene_consistency@corrected"], ["success"], .sampled),
        Parts(["scene_consistency@vbench", "scene_consistency@long"], ["success"], .sampledThrice),
        Parts(["spatial_relationship*"], ["per_frame"], .sampled),
        Parts(["*@long*"], ["clips"], .clips),
        Parts(["subject_consistency@long", "background_consistency@long"], ["within"], .clips),
    ]

    /// The other metrics of long videos cut clips of two seconds.
    private static let withClipsOfTenSeconds = [
        "aesthetic_quality@long", "imaging_quality@long", "human_action@long", "temporal_style@long",
        "overall_consistency@long", "appearance_style@long-10s",
    ]

    /// Returns the layout of a metric's per-frame values, or nil for a metric without any and for a custom one.
    package static func layout(of metric: String) -> FrameLayout? {
        var axes: [String: FrameAxis] = [:]
        for entry in parts where entry.metrics.contains(where: { fnmatch($0, metric, 0) == 0 }) {
            for name in entry.names { axes[name] = entry.axis }
        }
        guard !axes.isEmpty, !metric.hasSuffix(MetricInfo.externalSuffix) else { return nil }
        guard metric.contains("@long") else { return FrameLayout(axes) }
        return FrameLayout(axes, clipSeconds: withClipsOfTenSeconds.contains(metric) ? 10 : 2)
    }
}
