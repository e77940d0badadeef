import Analysis
import Files
import Foundation
import Statistics

/// `…_eval_results.json` and `…_full_info.json` in VBench's format, one pair per variant. VBench's scripts can read
/// them.
///
/// A *dimension* is VBench's word for a metric. Results are `{dimension: [score, [{"video_path": …, "video_results": …}, …]]}`.
/// Camera motion has the mean of each movement between the score and the videos. Scores are averaged as in VBench; see
/// `VBenchValues`. The information is `[{"prompt_en": …, "dimension": […], "video_list": […]}, …]`, with an entry for each
/// sample. VBench-Long, the *mode* for long videos, gets files of its own.
///
/// Source: VBench, `vbench/__init__.py`, `scripts/cal_final_score.py`. Differs: movements without a video are null
/// instead of `NaN`, which is no JSON.
package struct VBenchFiles: Sendable {
    private let report: Report
    private let videos: [ReportContent.VideoKey: String]
    private let samples: [String: Sample]
    private let labels: [String: SemanticLabels]

    /// VBench's name of each dimension, with the id of our metric that is computed in the same way.
    package static let dimensions: KeyValuePairs = [
        "subject_consistency": "subject_consistency", "background_consistency": "background_consistency",
        "temporal_flickering": "temporal_flickering", "motion_smoothness": "motion_smoothness",
        "dynamic_degree": "dynamic_degree", "object_class": "object_consistency",
        "scene": "scene_consistency@vbench", "overall_consistency": "overall_consistency",
        "i2v_subject": "i2v_subject", "i2v_background": "i2v_background", "camera_motion": "camera_motion",
        "aesthetic_quality": "aesthetic_quality", "imaging_quality": "imaging_quality",
        "multiple_objects": "multiple_objects", "spatial_relationship": "spatial_relationship",
        "color": "color", "appearance_style": "appearance_style", "human_action": "human_action",
        "temporal_style": "temporal_style",
    ]

    /// - Parameters:
    ///   - videos: paths of the files.
    ///   - samples: by id, with prompts, images and labels.
    ///   - labels: further labels, by the id of their sample.
    package init(
        _ report: Report, videos: [ReportContent.VideoKey: String], samples: [String: Sample],
        labels: [String: SemanticLabels] = [:]
    ) {
        self.report = report
        self.videos = videos
        self.samples = samples
        self.labels = labels
    }

    /// The results of one variant by one protocol.
    private struct Export {
        let variant: Variant
        let mode: VBenchDimension.Mode
        /// The path of its files, without their endings.
        let stem: String
        /// The values of each dimension, in the order of `dimensions`.
        let values: [(dimension: String, values: VBenchValues)]
    }

    private var exports: [Export] {
        let modes = VBenchDimension.Mode.allCases
        // For each mode, the id of the metric that fills each dimension. The report chooses it for the dimensions of
        // `VBenchDimension.all`. The others exist only in the short mode, with the metric of `dimensions`.
        let metrics = modes.map { mode in
            Self.dimensions.map { name, shortMetric in
                let dimension = VBenchDimension.all.first { $0.name == name }
                let metric = dimension.map { report.content.metric(for: $0, mode, report.aggregates) }
                return (name, metric ?? (mode == .short ? shortMetric : nil))
            }
        }
        return report.content.variants.enumerated().flatMap { index, variant in
            zip(modes, metrics).compactMap { mode, metrics -> Export? in
                let values = metrics.compactMap { name, metric in
                    // All videos are exported, even if the tables exclude samples that other variants lack.
                    let scores = metric.map { report.aggregates.all(variant.id, $0) } ?? []
                    return VBenchValues(scores, hasVBenchPrompts: report.content.hasVBenchPrompts).map {
                        (name, $0)
                    }
                }
                guard !values.isEmpty else { return nil }
                let stem = Self.name(index, variant) + (mode == .long ? "_long" : "")
                return Export(variant: variant, mode: mode, stem: stem, values: values)
            }
        }
    }

    /// The files of all variants that have one of the dimensions. Throws: errors of encoding.
    package func files() throws -> [TablesCSV.File] {
        try exports.flatMap { export in
            [
                TablesCSV.File(path: "\(export.stem)_eval_results.json", text: try results(export)),
                TablesCSV.File(
                    path: "\(export.stem)_full_info.json",
                    text: try CanonicalJSON.text(information(export), .readable) + "\n"),
            ]
        }
    }

    /// Writes the ZIP file that VBench's leaderboard takes, for each variant with one of its scores.
    ///
    /// It has one JSON file, because any other JSON object can break VBench's reader.
    /// Throws: ``ReportError/unwritable(path:reason:)``.
    package func writeSubmissions(to folder: ReportFolder) throws {
        for export in exports {
            guard
                report.vbenchScores.contains(where: {
                    $0.variantID == export.variant.id && $0.mode == export.mode
                })
            else { continue }
            let names = VBenchDimension.all.map(\.name)
            let submission = Export(
                variant: export.variant, mode: export.mode, stem: export.stem,
                values: export.values.filter { names.contains($0.dimension) })
            let resultsName = "\((export.stem as NSString).lastPathComponent)_eval_results.json"
            var entries = [(name: resultsName, text: try results(submission))]
            let warnings = warnings(about: submission)
            if !warnings.isEmpty { entries.append(("WARNINGS.txt", warnings.joined(separator: "\n") + "\n")) }
            try folder.write(ArchiveWriter.zip(entries), as: "\(export.stem)_submission.zip", in: .vbench)
        }
    }

    /// Why results should not be submitted. The leaderboard checks none of this.
    private func warnings(about export: Export) -> [String] {
        var lines = report.content.vbenchCaveats(export.mode, report.aggregates)
        if let coverage = VBenchCoverage(
            of: export.variant.id, export.mode, report.content, report.aggregates, isCompared: false),
            !coverage.isComplete
        {
            lines += [VBenchCoverage.warning, "Videos found/expected: \(coverage.text)."]
        }
        let missing = VBenchDimension.all.map(\.name).filter { name in
            !export.values.contains { $0.dimension == name }
        }
        if !missing.isEmpty {
            lines.append(
                "The leaderboard counts missing dimensions as 0: \(missing.joined(separator: ", ")).")
        }
        if let label = export.variant.weightsLabel {
            lines.append("The videos were generated with \(label).")
        }
        let used = export.values.map { $0.values.videos[0].score.metric }
        for metric in report.content.metrics where used.contains(metric.id) {
            guard let weights = metric.weights, weights != .official else { continue }
            lines.append("\(metric.id) was computed with \(weights.rawValue) weights.")
        }
        return lines
    }

    private static func name(_ index: Int, _ variant: Variant) -> String {
        "vbench/\(index + 1)-\(FileSlug.text(variant.title))"
    }

    /// The videos under the names by which VBench's own scripts find them, `PROMPT-0.mp4`: paths below the report, with
    /// the files that they stand for. Where samples share a prompt, and for long ones, the sample's name takes its place.
    package func officialNames() -> [(path: String, file: String)] {
        let prompts = samples.compactMapValues(\.prompt)
        let samplesByPrompt = Dictionary(grouping: prompts, by: \.value)
        return report.content.variants.enumerated().flatMap { position, variant in
            let videosBySample = Dictionary(
                grouping: videos.filter { $0.key.variantID == variant.id }, by: \.key.sample)
            return videosBySample.sorted { $0.key < $1.key }.flatMap { sample, videos in
                // A file name has at most 255 bytes, of which the number and the extension need some.
                let prompt = prompts[sample].flatMap {
                    samplesByPrompt[$0]?.count == 1 && $0.utf8.count < 240 ? $0 : nil
                }
                let name = (prompt ?? sample).replacing("/", with: "_")
                return videos.sorted { $0.key < $1.key }.enumerated().map { index, video in
                    let ending = (video.value as NSString).pathExtension
                    let file = "\(name)-\(index)" + (ending.isEmpty ? "" : ".\(ending)")
                    return ("\(Self.name(position, variant))/\(file)", video.value)
                }
            }
        }
    }

    private func results(_ export: Export) throws -> String {
        var resultsByDimension: [String: JSONList] = [:]
        for (dimension, values) in export.values {
            let videos = values.videos.map { result($0, dimension) }
            resultsByDimension[dimension] =
                dimension == "camera_motion"
                ? [values.mean, movements(values.videos.map(\.score)), videos] : [values.mean, videos]
        }
        return try CanonicalJSON.text(resultsByDimension, .readable) + "\n"
    }

    /// Returns VBench's entry for one video. Its fields differ between dimensions.
    private func result(_ video: VBenchValues.Video, _ dimension: String) -> JSONObject {
        let score = video.score
        let value = video.value
        // The number of frames or pairs of frames that the value is the mean of.
        let terms = Double(score.terms ?? 1)
        // VBench's files have the mean of imaging quality on a scale to 1 and the videos on one to 100.
        let scale = dimension == "imaging_quality" ? 100.0 : 1
        var entry: JSONObject = ["video_path": path(score.video), "video_results": value * scale]
        if let clips = score.clips {
            entry["clip_results"] = clips.map { $0 * scale }
            return entry
        }
        switch dimension {
        case "dynamic_degree": entry["video_results"] = value != 0
        case "human_action":
            entry["video_results"] = value != 0
            entry["cor_num_per_video"] = value
        case "color": entry["cur_success_frame_rate"] = value
        case "background_consistency":
            entry["video_sim"] = value * terms
            entry["cnt_per_video"] = terms
        case "object_class", "scene", "multiple_objects":
            entry["success_frame_count"] = (value * terms).rounded()
            entry["frame_count"] = terms
        case "i2v_subject", "i2v_background": entry["image_path"] = samples[score.video.sample]?.image
        case "camera_motion":
            entry["prompt_type"] = movement(score.video.sample)?.rawValue
            entry["predict_type"] = score.movements.map { $0.isEmpty ? ["None"] : $0.map(\.rawValue) }
        default: break
        }
        return entry
    }

    /// The mean of the videos that ask for each movement.
    private func movements(_ scores: [ReportContent.Score]) -> [String: Double?] {
        let groups = Dictionary(grouping: scores) { movement($0.video.sample) }
        let means = CameraMovement.allCases.map { movement in
            (movement.rawValue, groups[movement].flatMap { Summary($0.compactMap(\.value))?.mean })
        }
        return Dictionary(uniqueKeysWithValues: means)
    }

    private func movement(_ sample: String) -> CameraMovement? {
        samples[sample]?.prompt.flatMap(CameraMovement.init(requestedBy:)) ?? .init(requestedBy: sample)
    }

    private func path(_ video: ReportContent.VideoKey) -> String { videos[video] ?? video.sample }

    /// The entries of `…_full_info.json`: each sample with its prompt, its videos and the dimensions that it was scored in.
    private func information(_ export: Export) -> [JSONObject] {
        let variantID = export.variant.id
        var dimensions: [String: [String]] = [:]
        for (dimension, values) in export.values {
            for sample in Set(values.videos.map(\.score.video.sample)) {
                dimensions[sample, default: []].append(dimension)
            }
        }
        let videos = Dictionary(
            grouping: Set(report.content.scores.map(\.video).filter { $0.variantID == variantID }),
            by: \.sample)
        return dimensions.sorted { $0.key < $1.key }.map { sample, dimensions in
            let facts = samples[sample]
            let labels = auxiliaryInformation(of: sample, for: dimensions)
            let hasImage = dimensions.contains { $0.hasPrefix("i2v_") }
            return [
                "prompt_en": facts?.prompt ?? "", "dimension": dimensions,
                "video_list": (videos[sample] ?? []).sorted().map(path),
                "custom_image_path": hasImage ? facts?.image : nil,
                "auxiliary_info": labels.isEmpty ? nil : labels,
            ]
        }
    }

    /// The labels of a sample, where VBench's list has them.
    private func auxiliaryInformation(of sample: String, for dimensions: [String]) -> JSONObject {
        let objects = samples[sample]?.objects ?? []
        let sampleLabels = labels[sample]
        var result: JSONObject = [:]
        for dimension in dimensions {
            switch dimension {
            case "object_class", "multiple_objects":
                result[dimension] = objects.isEmpty ? nil : ["object": objects.joined(separator: " and ")]
            case "scene": result[dimension] = samples[sample]?.scene.map { ["scene": ["scene": $0]] }
            case "color": result[dimension] = sampleLabels?.color.map { [dimension: $0] }
            case "appearance_style": result[dimension] = sampleLabels?.style.map { [dimension: $0] }
            case "spatial_relationship":
                guard let pair = SemanticLabels.pair(in: objects),
                    let relationship = sampleLabels?.relationship
                else {
                    continue
                }
                result[dimension] = [
                    dimension: ["object_a": pair[0], "object_b": pair[1], "relationship": relationship]
                ]
            default: continue
            }
        }
        return result
    }
}
