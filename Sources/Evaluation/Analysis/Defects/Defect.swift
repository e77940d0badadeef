/// Something that can be wrong with a video, and that some metrics mistake for quality, such as black bars or frozen frames.
///
/// Its declaration is all that the program knows of a defect. ``DefectSurvey`` measures every video with it, and the terminal, the
/// page, the tables, JSON and the regression gate read that survey. To add one, conform a type and list it in
/// ``ReportContent/defects``.
package protocol Defect: Sendable {
    /// The name in `--allow` and in JSON.
    var id: String { get }
    /// A phrase for what the affected videos have, such as `repeated frames`.
    var title: String { get }
    var mention: DefectMention { get }
    /// The gate passes no model that has the defect in most samples, or to more than this extent in any video, unlike its baseline.
    /// It is nil for a defect that counts only through the verdicts that it withholds.
    var extentThatFailsGate: Int? { get }

    /// The percentage of the video's frames, or of its area, that has the defect.
    func extent(in video: InspectedVideo) -> Int
    func effect(on metric: MetricInfo) -> ConditionDifference.Effect
    /// A more exact title for these affected videos.
    func title(of videos: [InspectedVideo]) -> String
    /// Returns an instruction that says what to do about the affected videos of a variant, or nil if nothing helps.
    ///
    /// - Parameter total: the number of all its videos.
    func remedy(for videos: [InspectedVideo], of variant: Variant, among total: Int) -> String?
}

extension Defect {
    package var mention: DefectMention { .always }
    package var extentThatFailsGate: Int? { nil }

    package func title(of videos: [InspectedVideo]) -> String { title }
    package func remedy(for videos: [InspectedVideo], of variant: Variant, among total: Int) -> String? {
        nil
    }
}

/// When readers are told of a defect that costs no verdict.
package enum DefectMention: Sendable {
    case always
    /// The defect is mentioned if over a tenth of a variant's videos have it. A few sound videos can seem to have it, as a
    /// scene at rest looks frozen.
    case ifCommon
    case never
}

/// The facts about one video from which a `Defect` measures its extent.
package struct InspectedVideo: Sendable {
    package var sample: String
    package var seed: UInt64?
    /// The video's file, or nil for imported scores.
    package var file: ReportContent.StoredVideo?
    package var timeline: ReportContent.Timeline?
    /// Its PSNR, or else its SSIM or LPIPS, with the metric.
    var pairedScore: (metric: MetricInfo, value: Double)?
    /// Whether the set that it belongs to has a Fréchet distance of zero from the reference videos.
    var isInIdenticalSet = false

    /// The percentage of the frames that belong to events of a kind, rounded up.
    package func percent(with kind: VideoEvent.Kind) -> Int {
        guard let timeline else { return 0 }
        let count = (timeline.events ?? []).filter { $0.kind == kind }.map(\.frames.count).reduce(0, +)
        return (100 * count + timeline.frames - 1) / max(1, timeline.frames)
    }
}

/// The videos of one variant that have one defect. `report.json` lists these under `defects`.
package struct FoundDefect: Sendable, Hashable, Codable {
    package var kind: ConditionDifference.Kind
    /// Id of the variant.
    package var variant: String
    package var title: String
    /// The sample of each affected video.
    package var samples: [String]
    /// The number of all videos of the variant.
    package var inspected: Int
    package var remedy: String?

    /// Whether it affects at least half of the videos, which makes all scores of the variant doubtful.
    package var isSevere: Bool { 2 * samples.count >= inspected }

    var isMentioned: Bool {
        switch kind.defect?.mention {
        case .always: true
        case .ifCommon: !Shortage.tolerates(samples.count, of: inspected)
        case .never, nil: false
        }
    }

    // A variant has each defect once, and its list of samples may be long.
    package func hash(into hasher: inout Hasher) {
        hasher.combine(kind)
        hasher.combine(variant)
    }
}
