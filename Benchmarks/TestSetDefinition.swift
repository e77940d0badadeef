import Files
import Foundation
import Yams

/// The definition of a test set, as its `suite.yaml` gives it: the source of its samples, its protocol, metrics and defaults.
package struct TestSetDefinition: Sendable, Hashable, Codable {
    /// Where samples come from.
    package enum Source: String, Sendable, Codable {
        /// Rendered demo clips; `categories` lists their kinds.
        case procedural
        /// A manifest in the test set's folder, named by `manifest`.
        case manifest
        /// The user's own files, named on the command line.
        case user
        /// A public data set in its official layout, described by `dataset`. Its folder is given on the command line.
        case dataset
    }

    /// A category and its number of clips, in the demo's test split or in a data set's release.
    package struct Category: Sendable, Hashable, Codable {
        package var id: String
        /// Number of clips; nil if the release does not state it.
        package var clips: Int?
        /// Other spellings in annotation files. Capitalisation, spaces, hyphens and underscores are ignored.
        package var aliases: [String]?
        /// Ids of the only metrics that are computed on it; nil for all.
        package var only: [String]?
        /// Ids of metrics that are not computed on it.
        package var except: [String]?

        package init(
            id: String, clips: Int?, aliases: [String]? = nil, only: [String]? = nil, except: [String]? = nil
        ) {
            self.id = id
            self.clips = clips
            self.aliases = aliases
            self.only = only
            self.except = except
        }
    }

    /// Which frame of a real video becomes the input image.
    package enum ConditioningFrame: String, Sendable, Codable {
        case first, middle
        /// Frame `h mod F` of a video with F frames. The number h is derived from seed and sample; see `SampleDraw`.
        case random
    }

    /// The default weights of a run.
    package enum Weights: String, Sendable, Codable {
        case official, demo, synthetic
    }

    /// Sampler settings of the test set's protocol; nil for the generator's defaults.
    package struct Sampler: Sendable, Hashable, Codable {
        package var preset: String?
        package var steps: Int?
        package var textGuidance: Double?
        package var imageGuidance: Double?
        package var frameStride: Int?
        package var negativePrompt: String?

        package init(
            preset: String? = nil, steps: Int? = nil, textGuidance: Double? = nil,
            imageGuidance: Double? = nil,
            frameStride: Int? = nil, negativePrompt: String? = nil
        ) {
            self.preset = preset
            self.steps = steps
            self.textGuidance = textGuidance
            self.imageGuidance = imageGuidance
            self.frameStride = frameStride
            self.negativePrompt = negativePrompt
        }

        enum CodingKeys: String, CodingKey {
            case preset, steps
            case textGuidance = "text_guidance"
            case imageGuidance = "image_guidance"
            case frameStride = "frame_stride"
            case negativePrompt = "negative_prompt"
        }
    }

    /// A public data set, and how samples are selected from it.
    package struct Dataset: Sendable, Hashable, Codable {
        /// Id of the file layout in `DatasetLayoutRegistry`.
        package var layout: String
        /// Where to get the data set.
        package var homepage: String
        /// Annotation files, relative to the data folder. The layout decides how several are used.
        package var annotations: [String]
        /// Possible folders of the files, relative to the data folder. The first that exists is used.
        package var media: [String]
        /// Possible files with object labels per sample. The first that exists is used.
        package var objects: [String]?
        /// Possible files with scene labels per sample. The first that exists is used.
        package var scenes: [String]?
        /// File beside `suite.yaml` with one prompt per category.
        package var prompts: String?
        /// The split to use, if annotations contain several.
        package var split: String?
        /// Number of entries in the release; nil if not stated.
        package var release: Int?
        /// Number of selected samples, in proportion to the categories; nil for all.
        package var count: Int?
        /// Decides the selection, captions and conditioning frames.
        package var seed: UInt64

        package init(
            layout: String, homepage: String, annotations: [String], media: [String],
            objects: [String]? = nil,
            scenes: [String]? = nil, prompts: String? = nil, split: String? = nil, release: Int? = nil,
            count: Int? = nil, seed: UInt64 = 0
        ) {
            self.layout = layout
            self.homepage = homepage
            self.annotations = annotations
            self.media = media
            self.objects = objects
            self.scenes = scenes
            self.prompts = prompts
            self.split = split
            self.release = release
            self.count = count
            self.seed = seed
        }
    }

    package var id: String
    package var version: String
    package var title: String
    /// A one-line description for `list test-sets`.
    package var summary: String
    package var source: Source
    /// Manifest file beside `suite.yaml`, for `source: manifest`.
    package var manifest: String?
    /// Layout, files and selection rule, for `source: dataset`.
    package var dataset: Dataset?
    package var categories: [Category]
    private var rules: Rules
    /// A short description for readers of its reports.
    package var reading: String?
    /// Why an ablation's results may differ from the paper's.
    package var ablationNote: String?
    /// Metric ids, in table order.
    package var metrics: [String]
    /// Further metrics, computed where samples have an input image. They are not part of the test set's hash.
    package var imageMetrics: [String]?
    package var sampler: Sampler
    package var weights: Weights

    enum CodingKeys: String, CodingKey {
        case id, version, title, summary, source, manifest, dataset, categories, reading, metrics, sampler,
            weights
        case ablationNote = "ablation_note"
        case imageMetrics = "image_metrics"
        case rules = "protocol"
    }

    package var protocolSettings: TestSetProtocol {
        get {
            TestSetProtocol(
                frames: rules.frames, width: rules.size[0], height: rules.size[1], framesPerSecond: rules.fps)
        }
        set {
            rules.size = [newValue.width, newValue.height]
            rules.frames = newValue.frames
            rules.fps = newValue.framesPerSecond
        }
    }

    package var conditioningFrame: ConditioningFrame {
        get { rules.conditioningFrame }
        set { rules.conditioningFrame = newValue }
    }

    /// The stride of a sample's `PublishedClip`. Without one, distribution metrics use the first frames of a reference video,
    /// and paired metrics the consecutive frames from the input frame on.
    package var clipStride: Int? { rules.clipStride }

    private struct Rules: Hashable, Codable {
        var frames: Int
        var size: [Int]
        var fps: Double
        var conditioningFrame: ConditioningFrame
        var clipStride: Int?

        enum CodingKeys: String, CodingKey {
            case frames, size, fps
            case conditioningFrame = "conditioning_frame"
            case clipStride = "clip_stride"
        }

        init(from decoder: any Decoder) throws {
            let fields = try decoder.container(keyedBy: CodingKeys.self)
            size = try fields.decode([Int].self, forKey: .size)
            guard size.count == 2 else {
                throw DecodingError.dataCorruptedError(
                    forKey: .size, in: fields,
                    debugDescription: "expected [width, height], found \(size.count) numbers")
            }
            frames = try fields.decode(Int.self, forKey: .frames)
            fps = try fields.decode(Double.self, forKey: .fps)
            conditioningFrame =
                try fields.decodeIfPresent(ConditioningFrame.self, forKey: .conditioningFrame) ?? .first
            clipStride = try fields.decodeIfPresent(Int.self, forKey: .clipStride)
        }
    }
}

extension TestSetDefinition {
    package init(from decoder: any Decoder) throws {
        let fields = try decoder.container(keyedBy: CodingKeys.self)
        id = try fields.decode(String.self, forKey: .id)
        version = try fields.decode(String.self, forKey: .version)
        title = try fields.decode(String.self, forKey: .title)
        summary = try fields.decode(String.self, forKey: .summary)
        source = try fields.decode(Source.self, forKey: .source)
        manifest = try fields.decodeIfPresent(String.self, forKey: .manifest)
        dataset = try fields.decodeIfPresent(Dataset.self, forKey: .dataset)
        categories = try fields.decodeIfPresent([Category].self, forKey: .categories) ?? []
        reading = try fields.decodeIfPresent(String.self, forKey: .reading)
        ablationNote = try fields.decodeIfPresent(String.self, forKey: .ablationNote)
        metrics = try fields.decode([String].self, forKey: .metrics)
        imageMetrics = try fields.decodeIfPresent([String].self, forKey: .imageMetrics)
        sampler = try fields.decodeIfPresent(Sampler.self, forKey: .sampler) ?? Sampler()
        weights = try fields.decodeIfPresent(Weights.self, forKey: .weights) ?? .official
        rules = try fields.decode(Rules.self, forKey: .rules)
    }

    /// Reads a `suite.yaml`.
    ///
    /// Throws: `TestSetError.unreadable` when the file cannot be read, `TestSetError.definition` naming the file and the field.
    package init(file: String) throws {
        let text = try ManifestText.text(of: file)
        do {
            self = try YAMLDecoder().decode(TestSetDefinition.self, from: text)
        } catch {
            throw TestSetError.definition(file: file, reason: TestSetError.describe(error))
        }
        if let reason = fault { throw TestSetError.definition(file: file, reason: reason) }
    }

    /// The first thing that is wrong with the definition, as an error text; nil if it is valid.
    var fault: String? {
        guard rules.frames > 0, rules.size.allSatisfy({ $0 > 0 }), rules.fps > 0 else {
            return "`protocol`: frames, size and fps must be positive"
        }
        if let empty = categories.first(where: { ($0.clips ?? (source == .procedural ? 0 : 1)) < 1 }) {
            return "`categories`: \(empty.id) has \(empty.clips ?? 0) clips, expected at least 1"
        }
        if Set(categories.map(\.id)).count < categories.count { return "`categories`: an id occurs twice" }
        if source == .manifest, manifest == nil {
            return "`source: manifest` needs `manifest: FILE`, found none"
        }
        if let clipStride {
            guard (1...1000).contains(clipStride) else {
                return "`protocol.clip_stride`: expected 1 to 1000, found \(clipStride)"
            }
            guard source == .dataset, conditioningFrame != .middle else {
                return
                    "`protocol.clip_stride` needs `source: dataset` and `conditioning_frame: first` or `random`"
            }
        }
        guard source == .dataset else { return nil }
        guard let dataset else { return "`source: dataset` needs `dataset`, found none" }
        let known = DatasetLayoutRegistry.all.map { type(of: $0).id }
        guard known.contains(dataset.layout) else {
            return
                "`dataset.layout`: expected one of \(known.joined(separator: ", ")), found \(dataset.layout)"
        }
        guard (dataset.count ?? 1) > 0, (dataset.release ?? 1) > 0 else {
            return "`dataset`: count and release must be positive"
        }
        guard !dataset.annotations.isEmpty, !dataset.media.isEmpty else {
            return "`dataset`: annotations and media must each name something"
        }
        return nil
    }

    /// Whether a metric is computed on the samples of a category. Benchmarks such as VBench have lists for each metric.
    package func computes(_ metric: String, on category: String) -> Bool {
        guard let category = categories.first(where: { $0.id == category }) else { return true }
        return category.only?.contains(metric) != false && category.except?.contains(metric) != true
    }

    /// The clip of a sample's reference video; nil without `clip_stride`.
    func clip(of id: String) -> PublishedClip? {
        clipStride.map { stride in
            let draw =
                conditioningFrame == .random ? SampleDraw(seed: dataset?.seed ?? 0).frameDraw(of: id) : 0
            return PublishedClip(frames: rules.frames, stride: stride, draw: draw)
        }
    }

    /// A cache key for the settings that `conditioningFrame(of:frames:)` depends on in addition to its arguments.
    var conditioningRule: String { "\(conditioningFrame) \(dataset?.seed ?? 0)" }

    func conditioningFrame(of id: String, frames: Int) -> Int {
        if let clip = clip(of: id) { return clip.frameNumbers(inVideoOf: frames).first ?? 0 }
        return switch conditioningFrame {
        case .first: 0
        case .middle: frames / 2
        case .random: SampleDraw(seed: dataset?.seed ?? 0).frame(of: id, among: max(1, frames))
        }
    }
}
