import Files

/// The column headers that are recognised for each property of a sample, in order of precedence.
package enum ManifestColumns {
    static let sample = ["sample", "sample_id"]
    static let id = ["id", "name"] + sample
    static let dimensions = ["dimensions", "dimension"]
    /// The column of `videos.csv` that says how each video's sample, prompt, image and reference were found.
    static let origin = "origin"
    static let ofWrittenTable = ["sample", "prompt", origin]
    static let category = ["category", "class", "label"]
    /// Headers that may stand for the category. They are ambiguous, so such a column counts only if its cells group the rows.
    static let grouping = ["domain", "topic", "theme", "genre", "task", "type"]
    static let prompt = ["prompt", "caption", "text", "description"]
    static let image = ["image", "first_frame", "first_image", "input", "input_image", "image_path"]
    static let video = ["video", "video_path", "file", "path", "filename", "file_name"]
    static let reference = ["reference", "reference_video", "ground_truth"]
    static let model = ["system", "model", "method"]
    static let objects = ["objects", "object"]
    static let scene = ["scene"]
    static let group = ["group"]
    static let motion = ["motion"]
    package static let negativePrompt = ["negative_prompt", "n_prompt", "neg_prompt", "negative"]
    /// Columns that other programs read as the settings of single samples.
    static let samplerSettings: Set = [
        "seed", "steps", "num_steps", "num_inference_steps", "guidance", "guidance_scale", "text_guidance",
        "cfg",
        "cfg_scale", "frame_stride", "motion_bucket_id",
    ]
    /// The headers by which a header row is told apart from a title or a row of data.
    static let known = Set(
        id + category + prompt + image + video + reference + objects + scene + motion
            + ["metric", "value", "score", "rating", "judge", "rater"])

    /// Headers of columns that may hold images or videos. The file's extension decides.
    static let eitherKind: Set<String> = ["input", "file", "path", "filename", "file_name"]

    /// Returns a header in lower case with underscores: `First Frame` becomes `first_frame`. Hugging Face headers such as
    /// `image_file_name` become the role that precedes `_file_name`.
    package static func normalized(_ name: String) -> String {
        let plain = String(name.lowercased().map { $0 == " " || $0 == "-" ? "_" : $0 })
        guard let end = ["_file_name", "_filename"].first(where: plain.hasSuffix) else { return plain }
        let role = String(plain.dropLast(end.count))
        func names(_ words: String...) -> Bool { words.contains { role.contains($0) } }
        if (image + video + reference).contains(role) { return role }
        if names("mask", "depth", "audio", "pose") { return plain }
        if names("reference", "ground_truth", "real") { return "reference" }
        if names("image", "frame", "picture") { return "image" }
        return names("video", "clip", "output", "generated") ? "video" : plain
    }

    /// Returns a hint such as ` (did you mean “caption”?)` if a column nearly has one of the names, and otherwise an empty
    /// string.
    package static func nearest(_ names: [String], in columns: [String]) -> String {
        let near = columns.first { !NearestNames.nearest(to: normalized($0), in: names).isEmpty }
        return near.map { " (did you mean “\($0)”?)" } ?? ""
    }
}
