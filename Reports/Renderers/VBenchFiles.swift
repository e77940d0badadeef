import Foundation
import Statistics

/// `…_eval_results.json` and `…_full_info.json` in VBench's format, one pair per system. VBench's scripts can read
/// them.
///
/// Results are `{dimension: [score, [{"video_path": …, "video_results": …}, …]]}`, with the means of every movement in
/// between for camera motion. The score of subject, background, object and scene weighs every frame the same, as VBench's
/// does; the others are means over videos. The information is
/// `[{"prompt_en": …, "dimension": […], "video_list": […]}, …]`, an entry for every sample.
///
/// Source: VBench, `vbench/__init__.py`, `scripts/cal_final_score.py`. Differs: movements without a video are null
/// instead of `NaN`, which is no JSON.
package struct VBenchFiles: Sendable {
    private let report: Report
    private let videos: [ReportContent.VideoKey: String]
    private let samples: [String: Sample]

    /// VBench's names of the dimensions, with the metrics that are computed as its are.
    package static let dimensions: KeyValuePairs = [
        "subject_consistency": "subject_consistency", "background_consistency": "background_consistency",
        "temporal_flickering": "temporal_flickering", "motion_smoothness": "motion_smoothness",
        "dynamic_degree": "dynamic_degree", "object_class": "object_consistency",
        "scene": "scene_consistency@vbench", "overall_consistency": "overall_consistency",
        "i2v_subject": "i2v_subject", "i2v_background": "i2v_background", "camera_motion": "camera_motion",
        "aesthetic_quality": "aesthetic_quality", "imaging_quality": "imaging_quality",
    ]
    static let frameWeighted = [
        "subject_consistency", "background_consistency", "object_class", "scene",
    ]

    /// - Parameters:
    ///   - videos: paths of the files.
    ///   - samples: by id, with prompts, images and labels.
    package init(_ report: Report, videos: [ReportContent.VideoKey: String], samples: [String: Sample]) {
        (self.report, self.videos, self.samples) = (report, videos, samples)
    }

    /// The files of all systems that have one of the dimensions. Throws: errors of encoding.
    package func files() throws -> [TablesCSV.File] {
        try report.content.systems.enumerated().flatMap { place, system -> [TablesCSV.File] in
            let results = results(system.id)
            guard !results.isEmpty else { return [] }
            let files: [(String, any Encodable)] = [
                ("eval_results", results), ("full_info", information(system.id)),
            ]
            return try files.map { name, value in
                .init(
                    path: "\(Self.name(place, system))_\(name).json",
                    text: try CanonicalJSON.text(value, .readable) + "\n")
            }
        }
    }

    private static func name(_ place: Int, _ system: System) -> String {
        "vbench/\(place + 1)-\(FileSlug.text(system.title))"
    }

    /// The videos under the names by which VBench's own scripts find them, `PROMPT-0.mp4`: paths below the report, with
    /// the files that they stand for. Where samples share a prompt, and for long ones, the sample's name takes its place.
    package func officialNames() -> [(path: String, file: String)] {
        let prompts = samples.compactMapValues(\.prompt)
        let samples = Dictionary(grouping: prompts, by: \.value)
        return report.content.systems.enumerated().flatMap { place, system in
            let own = Dictionary(grouping: videos.filter { $0.key.system == system.id }, by: \.key.sample)
            return own.sorted { $0.key < $1.key }.flatMap { sample, videos in
                let prompt = prompts[sample].flatMap {
                    samples[$0]?.count == 1 && $0.utf8.count < 240 ? $0 : nil
                }
                let name = (prompt ?? sample).replacing("/", with: "_")
                return videos.sorted { $0.key < $1.key }.enumerated().map { index, video in
                    let ending = (video.value as NSString).pathExtension
                    let file = "\(name)-\(index)" + (ending.isEmpty ? "" : ".\(ending)")
                    return ("\(Self.name(place, system))/\(file)", video.value)
                }
            }
        }
    }

    private func results(_ system: String) -> [String: JSONList] {
        var found: [String: JSONList] = [:]
        for (dimension, metric) in Self.dimensions {
            let scores = report.aggregates.all(system, metric)
            // Of the videos that the file lists, also where tables leave out samples that other systems lack.
            guard let summary = Summary(scores.compactMap(\.value)) else { continue }
            let weighted = Self.frameWeighted.contains(dimension) ? Aggregates.termWeightedMean(scores) : nil
            let mean = weighted ?? summary.mean
            let videos = scores.map { result($0, dimension) }
            found[dimension] =
                dimension == "camera_motion" ? [mean, movements(scores), videos] : [mean, videos]
        }
        return found
    }

    /// What VBench writes of a video, which differs between dimensions.
    private func result(_ score: ReportContent.Score, _ dimension: String) -> JSONObject {
        let (value, terms) = (score.value ?? 0, Double(score.terms ?? 1))
        var entry: JSONObject = ["video_path": path(score.video), "video_results": value]
        switch dimension {
        case "dynamic_degree": entry["video_results"] = value != 0
        // VBench's files have the mean on a scale to 1 and the videos on one to 100.
        case "imaging_quality": entry["video_results"] = value * 100
        case "background_consistency":
            (entry["video_sim"], entry["cnt_per_video"]) = (value * terms, terms)
        case "object_class", "scene":
            (entry["success_frame_count"], entry["frame_count"]) = ((value * terms).rounded(), terms)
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

    private func information(_ system: String) -> [JSONObject] {
        var dimensions: [String: [String]] = [:]
        for (dimension, metric) in Self.dimensions {
            for sample in Set(report.aggregates.all(system, metric).map(\.video.sample)) {
                dimensions[sample, default: []].append(dimension)
            }
        }
        let videos = Dictionary(
            grouping: Set(report.content.scores.map(\.video).filter { $0.system == system }), by: \.sample)
        return dimensions.sorted { $0.key < $1.key }.map { sample, dimensions in
            let facts = samples[sample]
            var labels: JSONObject = [:]
            if dimensions.contains("object_class"), let objects = facts?.objects, !objects.isEmpty {
                labels["object_class"] = ["object": objects.joined(separator: " and ")]
            }
            if dimensions.contains("scene"), let scene = facts?.scene {
                labels["scene"] = ["scene": ["scene": scene]]
            }
            let hasImage = dimensions.contains { $0.hasPrefix("i2v_") }
            return [
                "prompt_en": facts?.prompt ?? "", "dimension": dimensions,
                "video_list": (videos[sample] ?? []).sorted().map(path),
                "custom_image_path": hasImage ? facts?.image : nil,
                "auxiliary_info": labels.isEmpty ? nil : labels,
            ]
        }
    }
}
