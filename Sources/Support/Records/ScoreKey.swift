import Hashing

/// The inputs that metrics read besides a video. Each video has its own, because two variants may have different prompts for a
/// sample.
package struct VideoInputs: Sendable, Hashable, Codable {
    package var prompt: String?
    /// SHA-256 of the input image.
    package var image: String?
    package var objects: [String] = []
    package var scene: String?
    package var labels: SemanticLabels?
    /// The camera movement that the prompt or the file's path asks for.
    package var movement: CameraMovement?
    /// Identifies the frames of the reference video that paired metrics compare with.
    package var clip: String?

    package init() {}

    /// The inputs that a sample has for all its videos, apart from a reference video.
    package init(_ sample: SampleRecord) {
        prompt = sample.prompt
        image = sample.imageHash
        objects = sample.objects
        scene = sample.scene
        labels = sample.sample.completedLabels
    }

    /// The inputs without those that are not listed.
    package func restricted(to inputs: some Sequence<MetricInput>) -> VideoInputs {
        var result = VideoInputs()
        for input in inputs { result.take(input, from: self) }
        return result
    }

    package mutating func take(_ input: MetricInput, from other: VideoInputs) {
        switch input {
        case .prompt: prompt = other.prompt
        case .firstFrame: image = other.image
        case .objectLabel, .objectPair: objects = other.objects
        case .sceneLabel: scene = other.scene
        case .colorLabel: take([\.color, \.coloredObject], from: other)
        case .relationshipLabel: take([\.relationship], from: other)
        case .styleLabel: take([\.style], from: other)
        case .actionLabel: take([\.action], from: other)
        case .cameraMovement: movement = other.movement
        case .realClip: clip = other.clip
        case .referenceSet: break
        }
    }

    private mutating func take(_ fields: [WritableKeyPath<SemanticLabels, String?>], from other: VideoInputs)
    {
        var mergedLabels = labels ?? SemanticLabels()
        for field in fields { mergedLabels[keyPath: field] = other.labels?[keyPath: field] }
        labels = mergedLabels.nonEmpty
    }

    /// An input that features of text are made from; nil if it is missing, and for other inputs.
    package func text(_ input: MetricInput) -> String? {
        switch input {
        case .prompt: prompt
        case .styleLabel: labels?.style
        case .actionLabel: labels?.action
        default: nil
        }
    }

    /// Whether an input is there. An empty prompt or label is none.
    package func has(_ input: MetricInput) -> Bool {
        switch input {
        case .prompt: prompt?.isEmpty == false
        case .firstFrame: image != nil
        case .objectLabel: !objects.isEmpty
        case .sceneLabel: scene?.isEmpty == false
        case .objectPair: SemanticLabels.pair(in: objects) != nil
        case .colorLabel: labels?.color != nil && labels?.coloredObject != nil
        case .relationshipLabel: labels?.relationship != nil
        case .styleLabel, .actionLabel: text(input) != nil
        case .cameraMovement: movement != nil
        case .realClip: clip != nil
        case .referenceSet: false
        }
    }
}

/// Everything that one score is computed from. A stored score is reused if, and only if, its key is equal.
///
/// Names of variants, categories and paths are not part of it. The computation gets its inputs from the key, so it cannot read
/// one that the key lacks.
package struct ScoreKey: Sendable, Hashable {
    package let metric: String
    package let version: Int
    /// Hash of the weights and the arithmetic, or of a custom metric's program and options; empty if there are none.
    package let weights: String
    /// SHA-256 of the video.
    package let video: String
    /// The frame rate that a file without one of its own is taken to have.
    package let assumedRate: Double?
    /// The inputs, limited to those that the metric reads.
    package let inputs: VideoInputs
    /// The video's name, for custom metrics: they are given its path.
    package let name: String?
    /// The sample's id, only where a video is skipped: the reason may name it.
    package var sample: String?
    /// The frame options, limited to those that the metric depends on.
    package var frames = FrameSelection()

    package init(
        _ metric: MetricInfo, video: String, assumedRate: Double?, inputs: VideoInputs, name: String?
    ) {
        self.metric = metric.id
        version = metric.version
        // A custom metric's `identity` also covers its file's name and i2vbench's arithmetic, which do not change its scores.
        // Its key has the hash of its program and options instead.
        weights = (metric.program == nil ? metric.identity : metric.components?.first?.weights.sha256) ?? ""
        self.video = video
        self.assumedRate = assumedRate
        self.inputs = inputs
        self.name = name
    }

    /// SHA-256 over all fields, as the store keeps it.
    package var digest: String {
        let fields: [String?] =
            [
                metric, "\(version)", weights, video, assumedRate.map { "\($0)" }, name, sample,
                inputs.prompt, inputs.image,
                inputs.scene, inputs.movement?.rawValue, inputs.clip,
            ] + inputs.objects + (inputs.labels?.fields ?? [])
        // With their lengths, so that no text can run into the next field.
        let text = fields.map { field in field.map { "\($0.utf8.count):\($0)" } ?? "-" }.joined()
        // The default selection adds nothing, so scores that were stored without one are found.
        return SHA256.hex(of: (frames.isDefault ? text : "\(text) \(frames.text)").utf8)
    }
}

/// Everything that one video is generated from. A stored video is reused if, and only if, its key is equal.
///
/// A sample's category, labels and reference video are no part of it.
package struct GenerationKey: Sendable, Hashable {
    /// Hash of the generator with its weights, settings and arithmetic.
    package var generator: String
    /// The sample's id and the plan's seed, which together give the seed of the noise.
    package var sample: String
    package var seed: Int
    package var prompt: String?
    /// SHA-256 of the input image.
    package var image: String?
    package var encoding: String

    package init(generator: String, sample: SampleRecord, seed: Int, encoding: String) {
        self.generator = generator
        self.sample = sample.id
        self.seed = seed
        prompt = sample.prompt
        image = sample.imageHash
        self.encoding = encoding
    }

    /// Tells the videos of samples with the same id apart. A file's folder and name have the other fields.
    package var inputsDigest: String {
        SHA256.hex(of: [image ?? "", encoding, prompt ?? ""].joined(separator: "\n").utf8)
    }
}

/// A file as it was when a result was computed from it.
package struct WatchedFile: Sendable, Hashable, Codable {
    /// Full path.
    package var path: String
    package var sha256: String

    package init(path: String, sha256: String) {
        self.path = path
        self.sha256 = sha256
    }
}
