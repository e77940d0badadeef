import Statistics

extension MetricInfo {
    /// The metrics that the first page prefers if neither the user nor the suite has chosen some.
    package static let usualIDs = [
        "subject_consistency", "background_consistency", "temporal_flickering", "motion_smoothness",
        "dynamic_degree", "clipsim", "fvd@i3d-tats", "fid@inception-2015", "inception_score@c3d-ucf101",
    ]

    private static let shortTitles: KeyValuePairs = [
        "Subject consistency": "Subject", "Background consistency": "Backgr.",
        "Temporal flickering": "Flicker",
        "Motion smoothness": "Smooth.", "Dynamic degree": "Dyn. degree", "Inception Score": "IS",
        "Aesthetic quality": "Aesth.", "Imaging quality": "Imaging", "Overall consistency": "Overall",
        "Object consistency": "Object", "Scene consistency": "Scene",
    ]

    /// The title for a narrow column. What follows a known title, such as ` (long)`, stays.
    package var shortTitle: String {
        let known = Self.shortTitles.first { title.hasPrefix($0.key) }
        return Phrase.abridged(known.map { $0.value + title.dropFirst($0.key.count) } ?? title)
    }

    /// 1 if higher values are better or neither is, otherwise −1.
    var sign: Double { direction == .lower ? -1 : 1 }

    /// A difference in multiples of the automatic margin, which makes differences of all metrics comparable.
    func size(of difference: Double, from baseline: Double) -> Double {
        abs(difference) * scale / max(automaticMargin.width(baseline: baseline * scale), 1e-12)
    }

    func size(of assessment: Assessment) -> Double {
        size(of: assessment.difference, from: assessment.baselineMean)
    }
}
