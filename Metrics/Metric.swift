import Media
@_exported import Records
import Tensor

/// The description of a metric, with the features and inputs that it needs.
@dynamicMemberLookup
public struct MetricDescriptor: Sendable, Hashable {
    package var info: MetricInfo {
        get { boxedInfo }
        set { boxedInfo = newValue }
    }
    @Boxed private var boxedInfo: MetricInfo
    /// Values outside this range are errors.
    package var range: ClosedRange<Double>
    package var inputs: [MetricInput]
    /// Features of frames and prompts that the metric needs.
    package var features: [FeatureKey]
    /// Features that it needs of the input image only.
    package var imageFeatures: [FeatureKey]
    /// nil for a metric without a drift curve.
    @Boxed package private(set) var curve: FrameCurve?

    /// - Parameter file: the metric's source; its card lies beside it.
    package init(
        id: String, version: Int, family: MetricFamily, title: String, unit: String = "1",
        range: ClosedRange<Double>, direction: Direction, inputs: [MetricInput] = [], features: [FeatureKey],
        imageFeatures: [FeatureKey] = [],
        source: String, scale: Double = 100, decimals: Int = 2, isRate: Bool = false,
        terms: String? = nil,
        file: String = #filePath
    ) {
        boxedInfo = MetricInfo(
            id: id, version: version, title: title, unit: unit, direction: direction, scale: scale,
            decimals: decimals, source: source, range: ValueRange(range),
            card: file.split(separator: "/").dropLast().last.map(String.init), isRate: isRate, terms: terms,
            family: family)
        (self.range, self.inputs) = (range, inputs)
        (self.features, self.imageFeatures) = (features, imageFeatures)
        boxedInfo.declaredTraits = MetricTraits(family: family, inputs: inputs)
    }

    /// How reports judge the metric.
    package var traits: MetricTraits {
        get { info.declaredTraits ?? MetricTraits(family: info.family, inputs: inputs) }
        set { info.declaredTraits = newValue }
    }

    /// - Parameter rewards: nil for what follows from the family and the inputs.
    package func withTraits(
        margin: MetricTraits.Margin, shortTitle: String? = nil, rewards: Set<MetricTraits.Defect>? = nil,
        reads: MetricTraits.Reading = .video, quantity: MetricTraits.Quantity? = nil
    ) -> MetricDescriptor {
        var descriptor = self
        descriptor.traits.margin = margin
        descriptor.traits.shortTitle = shortTitle
        descriptor.traits.rewards = rewards ?? traits.rewards
        descriptor.traits.reads = reads
        descriptor.traits.quantity = quantity
        return descriptor
    }

    /// Declares which parts of the metric's scores are per-frame values. No other part is treated as such.
    ///
    /// - Parameters:
    ///   - axes: the frames of each such part, by its name.
    ///   - clipSeconds: see `FrameLayout`.
    package func withFrameValues(_ axes: [String: FrameAxis], curve: FrameCurve?, clipSeconds: Int? = nil)
        -> MetricDescriptor
    {
        precondition(
            curve.map { axes[$0.part] != nil } ?? true, "the curve of \(info.id) is one of its parts")
        var descriptor = self
        descriptor.info.frameLayout = FrameLayout(axes, clipSeconds: clipSeconds)
        descriptor.curve = curve
        return descriptor
    }

    /// The same for a metric whose only per-frame values are those of its curve.
    package func withCurve(_ curve: FrameCurve, over axis: FrameAxis) -> MetricDescriptor {
        withFrameValues([curve.part: axis], curve: curve)
    }

    public subscript<Value>(dynamicMember field: WritableKeyPath<MetricInfo, Value>) -> Value {
        get { info[keyPath: field] }
        set { info[keyPath: field] = newValue }
    }
}

/// The value of one video, with the intermediate values behind it.
public struct VideoScore: Sendable, Codable, Equatable {
    package var value: Double
    /// Named parts: curves, cosines, per-pair errors.
    package var parts: [String: [Double]]

    package init(value: Double, parts: [String: [Double]] = [:]) {
        self.value = value
        self.parts = parts
    }
}

extension VideoScore {
    static func mean(of frames: [Double], part: String = "per_frame") -> VideoScore {
        VideoScore(value: frames.reduce(0, +) / Double(frames.count), parts: [part: frames])
    }
}

/// Measures videos. Conform to ``PerVideoMetric`` or ``SetMetric``.
package protocol Metric: Sendable {
    var descriptor: MetricDescriptor { get }

    /// What computes features that only this metric reads, such as one of plain pixels; none for most.
    var extractors: [ExtractorRegistration] { get }

    /// The least that the metric needs of videos at this frame rate. By default any video will do.
    func demands(framesPerSecond: Double) -> MetricDemands
}

extension Metric {
    package var extractors: [ExtractorRegistration] { [] }
}

extension MetricDescriptor {
    /// - Throws: `MetricError.outOfRange` for what the metric cannot be, such as NaN.
    package func check(_ value: Double, of sample: String) throws {
        guard value.isFinite, range.contains(value) else {
            throw MetricError.outOfRange(sample: sample, metric: info.id, value: value, range: range)
        }
    }

    /// Whether the metric works on single images, so that it also applies to a set of images.
    package var takesImages: Bool {
        !features.isEmpty && features.allSatisfy(ExtractorRegistration.inceptionKeys.contains)
    }

    /// What it needs of frames, and of prompts.
    package var frameFeatures: [FeatureKey] { features.filter { !$0.isText } }
    package var promptFeatures: [FeatureKey] { features.filter(\.isText) }

    /// The input that its features of text are made from.
    package var textInput: MetricInput { promptFeatures.first?.textInput ?? .prompt }

    /// All features that the metric needs.
    package var allFeatures: [FeatureKey] { features + imageFeatures.filter { !features.contains($0) } }
}

extension Sequence<MetricDescriptor> {
    /// What they need of frames, each once and in a fixed order.
    package var frameFeatures: [FeatureKey] { Set(flatMap(\.frameFeatures)).sorted() }
}

/// A metric with one value per video. The value of a set is the mean.
package protocol PerVideoMetric: Metric {
    func score(_ clip: ClipFeatures) throws -> VideoScore
}

extension PerVideoMetric {
    /// Computes the score and checks that it is in the metric's range.
    ///
    /// - Throws: `MetricError.outOfRange` for values outside and for NaN, besides what `score` throws.
    package func checkedScore(_ clip: ClipFeatures) throws -> VideoScore {
        let score = try score(clip)
        try descriptor.check(score.value, of: clip.sampleID)
        return score
    }

    /// - Throws: `MetricError.tooFewFrames` when the clip is shorter than the metric demands.
    func requireFrames(of clip: ClipFeatures) throws {
        try require(demands(framesPerSecond: clip.metadata.framesPerSecond).frames, framesOf: clip)
    }

    /// The tutorial in `Sources/README.md` uses this, so custom metrics depend on it.
    ///
    /// - Throws: `MetricError.tooFewFrames` when the clip is shorter than `needed`.
    func require(_ needed: Int, framesOf clip: ClipFeatures) throws {
        guard clip.frameCount >= needed else {
            throw MetricError.tooFewFrames(
                sample: clip.sampleID, metric: descriptor.id, needed: needed, found: clip.frameCount)
        }
    }
}

/// What a metric reads of one video: precomputed features, and the labels of its sample.
public struct ClipFeatures: Sendable {
    /// A feature, or the reason why it is missing.
    package typealias Found = [FeatureKey: Result<Tensor, any Error>]

    package let sampleID: String
    /// Size, frame rate and exact number of frames.
    package let metadata: VideoMetadata
    package let labels: ClipLabels
    /// The pairs of frames that paired metrics average; nil for all but the first.
    package var scoredPairs: Range<Int>?
    private let ofFrames: Found
    private let ofImage: Found?
    private let ofPrompt: Found?

    /// - Parameters:
    ///   - frames: rows are frames or pairs of frames, `[F, D]`.
    ///   - firstFrame: features of the input image, `[1, D]`; nil when the sample has none.
    ///   - prompt: features of the prompt, `[1, D]`; nil when the sample has none.
    package init(
        sampleID: String, metadata: VideoMetadata, labels: ClipLabels = ClipLabels(), frames: Found,
        firstFrame: Found? = nil, prompt: Found? = nil
    ) {
        (self.sampleID, self.metadata, self.labels) = (sampleID, metadata, labels)
        (ofFrames, ofImage, ofPrompt) = (frames, firstFrame, prompt)
    }

    /// Features that were all made.
    package init(
        sampleID: String, metadata: VideoMetadata, labels: ClipLabels = ClipLabels(),
        frames: [FeatureKey: Tensor], firstFrame: [FeatureKey: Tensor]? = nil,
        prompt: [FeatureKey: Tensor]? = nil
    ) {
        self.init(
            sampleID: sampleID, metadata: metadata, labels: labels, frames: frames.mapValues { .success($0) },
            firstFrame: firstFrame?.mapValues { .success($0) }, prompt: prompt?.mapValues { .success($0) })
    }

    /// A part of the video, with the same labels and the same features of image and text.
    func part(_ metadata: VideoMetadata, frames: [FeatureKey: Tensor]) -> ClipFeatures {
        ClipFeatures(
            sampleID: sampleID, metadata: metadata, labels: labels, frames: frames.mapValues { .success($0) },
            firstFrame: ofImage, prompt: ofPrompt)
    }

    package var frameCount: Int { metadata.frames ?? 0 }

    /// Throws: why the feature could not be made, `MetricError.missingFeature` for one that the metric's descriptor does not
    /// list.
    package func frames(_ key: FeatureKey) throws -> Tensor { try feature(key, in: ofFrames) }

    /// The feature of the input image. Throws: also `MetricError.missingInput`.
    package func firstFrame(_ key: FeatureKey) throws -> Tensor { try feature(key, in: ofImage, .firstFrame) }

    /// The feature of the prompt. Throws: also `MetricError.missingInput`.
    package func prompt(_ key: FeatureKey) throws -> Tensor { try feature(key, in: ofPrompt, key.textInput) }

    private func feature(_ key: FeatureKey, in features: Found?, _ input: MetricInput = .firstFrame) throws
        -> Tensor
    {
        guard let features else { throw MetricError.missingInput(sample: sampleID, input: input) }
        guard let feature = features[key] ?? key.whole.flatMap({ features[$0] }) else {
            throw MetricError.missingFeature(sample: sampleID, key: key)
        }
        return try feature.get()
    }
}

/// What is known about a video before its frames are decoded.
package struct VideoMetadata: Sendable, Hashable, Codable {
    package var width: Int
    package var height: Int
    /// Number of frames according to the container, which may be wrong; nil if not stated.
    package var frames: Int?
    package var framesPerSecond: Double
    /// Whether the frames are separate images, not a sequence.
    package var areImages: Bool?

    package init(width: Int, height: Int, frames: Int?, framesPerSecond: Double, areImages: Bool = false) {
        (self.width, self.height) = (width, height)
        (self.frames, self.framesPerSecond) = (frames, framesPerSecond)
        self.areImages = areImages ? true : nil
    }
}

/// What the sample asks for, in words.
package struct ClipLabels: Sendable, Hashable {
    package var objects: [String]
    package var scene: String?
    /// The prompt, and the name of the sample or file, which may ask for a movement of the camera.
    package var request: String
    /// Colour, relationship, style and action.
    package var semantic = SemanticLabels()

    package init(_ inputs: VideoInputs) {
        self.init(objects: inputs.objects, scene: inputs.scene, request: inputs.movement?.phrase ?? "")
        semantic = inputs.labels ?? SemanticLabels()
    }

    package init(objects: [String] = [], scene: String? = nil, request: String = "") {
        (self.objects, self.scene, self.request) = (objects, scene, request)
    }
}

/// How alike the frames of a clip are: to the one before and to the first.
///
/// Mean over i = 1…F-1 of `(max(0, c(f_i, f_{i-1})) + max(0, c(f_i, f_0))) / 2` with c the cosine of features.
struct FrameConsistency {
    /// Cosines of frames 1…F-1 with the frame before, and with frame 0; not clamped.
    let previous: [Double]
    let first: [Double]

    static let axes: [String: FrameAxis] = ["cos_previous": .pairs, "cos_first": .pairs]
    /// Neighbouring frames stay alike while a video drifts, so the curve is the similarity to the first.
    static let curve = FrameCurve("cos_first", titleSuffix: " with frame 0", continuesAcrossClips: false)

    /// - Parameter features: `[F, D]`, at least two frames.
    init(_ features: Tensor) {
        precondition(features.rows >= 2, "consistency of \(features.rows) frames")
        previous = (1..<features.rows).map { Cosine.of(features, $0, features, $0 - 1) }
        first = (1..<features.rows).map { Cosine.of(features, $0, features, 0) }
    }

    var score: VideoScore {
        let terms = zip(previous, first).map { clamped($0) / 2 + clamped($1) / 2 }
        return VideoScore(
            value: terms.reduce(0, +) / Double(terms.count),
            parts: ["cos_previous": previous, "cos_first": first])
    }

    /// `max(0, x)` that lets NaN through.
    private func clamped(_ cosine: Double) -> Double { cosine < 0 ? 0 : cosine }
}
