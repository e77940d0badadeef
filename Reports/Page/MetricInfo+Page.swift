extension MetricInfo {
    /// The metrics that the first page prefers if neither the user nor the suite has chosen some.
    package static let usualIDs = [
        "subject_consistency", "background_consistency", "temporal_flickering", "motion_smoothness",
        "dynamic_degree", "clipsim", "fvd@i3d-tats", "fid@inception-2015", "inception_score@c3d-ucf101",
    ]
}
