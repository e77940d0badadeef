/// The meaning of a table's column. The raw value is its usual header, and its name in `--column`.
package enum ColumnRole: String, Sendable, CaseIterable {
    /// Names the row's file or sample.
    case key
    case id, image, video, reference, prompt, category, group, fps
    case objects, scene, motion, color, relationship, style, action
    case negativePrompt = "negative_prompt"
    /// The start and end of a moment in a longer video. With these three roles, the header determines the unit.
    case start, end, span
    case startTime = "start_time"
    case endTime = "end_time"
    case timeSpan = "time_span"
    case startFrame = "start_frame"
    case endFrame = "end_frame"
    case frameSpan = "frame_span"
    case model, seed, dimensions

    static let files: [ColumnRole] = [.image, .video, .reference]
    static let ofFinishedVideos: Set<ColumnRole> = [.model, .seed, .dimensions]

    /// The headers that have this role unless the user states another, in order of precedence.
    package var headers: [String] {
        switch self {
        case .key: []
        // `MomentColumns` finds these.
        case .start, .end, .span, .startTime, .endTime, .timeSpan, .startFrame, .endFrame, .frameSpan: []
        case .id: ManifestColumns.id
        case .image: ManifestColumns.image
        case .video: ManifestColumns.video
        case .reference: ManifestColumns.reference
        case .prompt: ManifestColumns.prompt
        case .category: ManifestColumns.category
        case .fps: ["fps", "frame_rate", "framerate"]
        case .objects: ManifestColumns.objects
        case .color: ["color", "colour"]
        case .relationship: ["relationship", "spatial_relationship"]
        case .style: ["appearance_style", "style"]
        case .action: ["human_action", "action"]
        case .negativePrompt: ManifestColumns.negativePrompt
        case .model: ManifestColumns.model
        case .dimensions: ManifestColumns.dimensions
        case .group, .scene, .motion, .seed: [rawValue]
        }
    }
}
