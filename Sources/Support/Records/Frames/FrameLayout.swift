/// Says which frame each number in a list of per-frame values belongs to, in a video of F frames that count from 0. A score may
/// store several such lists, which are called its parts, such as `cos_previous` of subject consistency.
///
/// Stored plans and the SQL views use the raw values, so these never change.
package enum FrameAxis: String, Sendable, Hashable, Codable {
    /// Frames 0…F-1.
    case frames
    /// Frames 1…F-1, each compared with an earlier one.
    case pairs
    /// Frames 1, 3, 5 and so on, which are interpolated from their neighbours.
    case oddFrames = "odd_frames"
    /// The later frame of each pair, after the video is thinned to about 8 frames per second.
    case flowPairs = "flow_pairs"
    /// The same, but the values may stop before the end of the video.
    case leadingFlowPairs = "leading_flow_pairs"
    /// The middle frames of 16 equal stretches. A part with fewer values has no known frames.
    case sampled
    /// The same, but 16 values repeat those of the first frames three times each, as VBench's scene captions do.
    case sampledThrice = "sampled_thrice"
    /// The frames that are paired with those of the reference video.
    case referencePairs = "reference_pairs"
    /// The middle frame of each clip.
    case clips
}

/// Which parts of a metric's scores are per-frame values. Plans store it, so that the SQL views can read it.
package struct FrameLayout: Sendable, Hashable, Codable {
    /// The frames that each part's values belong to, by the name of the part.
    package var axes: [String: FrameAxis]
    /// The length of the clips, for a metric that scores each clip like a whole video. A part then lists the values of one clip
    /// after another, and the part `clipStartsPart` has the first frame of each.
    package var clipSeconds: Int?

    package static let clipStartsPart = "clip_starts"

    package init(_ axes: [String: FrameAxis], clipSeconds: Int? = nil) {
        self.axes = axes
        self.clipSeconds = clipSeconds
    }
}

/// The one part of a metric that drift curves and timelines show, and how to read its values.
package struct FrameCurve: Sendable, Hashable {
    /// What the values measure, where several metrics summarise them in different ways and share one curve.
    package struct Quantity: Sendable, Hashable {
        package var id: String
        package var title: String
        package var direction: Direction
        package var unit: String
        package var scale: Double
        package var decimals: Int

        package init(
            id: String, title: String, direction: Direction, unit: String, scale: Double, decimals: Int
        ) {
            self.id = id
            self.title = title
            self.direction = direction
            self.unit = unit
            self.scale = scale
            self.decimals = decimals
        }
    }

    package var part: String
    /// The text that follows the metric's title, such as ` with frame 0`.
    package var titleSuffix: String
    /// The measured quantity, or nil if the values are in the metric's own unit and direction.
    package var quantity: Quantity?
    /// Whether a value v is an error in 8-bit pixel values, which the metric reports as (255 - v) / 255.
    package var isPixelError: Bool
    /// Whether a value compares a frame with the one before it, which then has to be in the same window.
    package var isOfPairs: Bool
    /// Whether the frames that the model was given are left out. They equal the reference, and would look like a steep drift.
    package var skipsConditioningFrames: Bool
    /// Whether the values of consecutive clips form one curve. They do not if they depend on where a clip begins, or if frames
    /// are often missing.
    package var continuesAcrossClips: Bool
    /// The id under which `content.curves` of `report.json` has the values of each video; nil if it does not have them. That list
    /// is for cosine similarities of every frame.
    package var listedAs: String?

    /// The curve of every custom metric, as the protocol of workers names it.
    package static let custom = FrameCurve("per_frame")
    /// The curve of `FrameSeries.motionMetric`.
    package static let motion = FrameCurve(FrameSeries.motionPart, isOfPairs: true)

    package init(
        _ part: String, titleSuffix: String = "", quantity: Quantity? = nil, isPixelError: Bool = false,
        isOfPairs: Bool = false, skipsConditioningFrames: Bool = false, continuesAcrossClips: Bool = true,
        listedAs: String? = nil
    ) {
        self.part = part
        self.titleSuffix = titleSuffix
        self.quantity = quantity
        self.isPixelError = isPixelError
        self.isOfPairs = isOfPairs
        self.skipsConditioningFrames = skipsConditioningFrames
        self.continuesAcrossClips = continuesAcrossClips
        self.listedAs = listedAs
    }
}
