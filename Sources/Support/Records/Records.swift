// The values that a plan consists of: samples, variants and descriptions of metrics.

import Hashing

/// One row of a test set: something to generate or score.
package struct Sample: Sendable, Hashable, Codable {
    /// Stable id, unique in the test set. Seeds are derived from it.
    package var id: String
    package var category: String
    package var prompt: String?
    /// Where the prompt comes from if the manifest has none. `caption` is a description of the clip, not the text
    /// that it was generated from.
    package var promptSource: String?
    /// Path of the input image, if there is one.
    package var image: String?
    /// How the input image of a finished video was found; nil if it was specified.
    package var imageGuess: ImageGuess?
    /// The reason why there is no prompt although a prompt file was found.
    package var promptIssue: String?
    /// The model that made the video, if a manifest lists the videos of several models.
    package var model: String?
    /// Finished video file.
    package var video: String?
    /// The real video of the same input, for comparison.
    package var reference: String?
    /// Labels for the object and scene metrics.
    package var objects: [String]
    package var scene: String?
    /// Labels for the colour, spatial relationship, style and action metrics; nil without any.
    package var labels: SemanticLabels?
    /// Expected motion: `left`, `right`, `up`, `down`, `zoom in`, `zoom out`, `rotate`.
    package var motion: [String]
    /// The frame rate of `video` according to a manifest.
    package var framesPerSecond: Double?
    /// The cells of a manifest that set something for the generator, such as a negative prompt or a seed, by column.
    package var generatorColumns: [String: String] = [:]
    /// The manifest's name for the group of samples that come from one source. No video or score depends on it.
    package var group: String?
    package var row = VideoRow()

    /// The stored fields. They omit the frame rate, which plans record only where it changes a score, and also the generator's
    /// columns, the group and the row.
    private enum CodingKeys: String, CodingKey {
        case id, category, prompt, promptSource, image, imageGuess, promptIssue, model = "system", video,
            reference,
            objects,
            scene, labels, motion
    }

    package init(
        id: String, category: String, prompt: String? = nil, promptSource: String? = nil,
        image: String? = nil, video: String? = nil, reference: String? = nil, objects: [String] = [],
        scene: String? = nil, motion: [String] = []
    ) {
        (self.id, self.category, self.prompt, self.promptSource) = (id, category, prompt, promptSource)
        (self.image, self.video, self.reference, self.objects) = (image, video, reference, objects)
        (self.scene, self.motion) = (scene, motion)
    }
}

/// Why an image is assumed to be the input image of a video. It could also have been extracted from the video.
package enum ImageGuess: String, Sendable, Hashable, Codable {
    /// It has the same name as the video.
    case sameName = "same_name"
    /// Its name or folder says that it is a first frame.
    case firstFrame = "first_frame"
}

/// A movement of the camera, as VBench-I2V asks for it in prompts.
package enum CameraMovement: String, Sendable, Codable, CaseIterable {
    case panLeft = "pan_left"
    case panRight = "pan_right"
    case tiltUp = "tilt_up"
    case tiltDown = "tilt_down"
    case zoomIn = "zoom_in"
    case zoomOut = "zoom_out"
    case still = "static"

    /// The words in a prompt or file name that ask for the movement.
    package var phrase: String {
        switch self {
        case .panLeft: "camera pans left"
        case .panRight: "camera pans right"
        case .tiltUp: "camera tilts up"
        case .tiltDown: "camera tilts down"
        case .zoomIn: "camera zooms in"
        case .zoomOut: "camera zooms out"
        case .still: "camera static"
        }
    }

    /// The movement that a prompt, or a file named after one, asks for; nil if it asks for none.
    ///
    /// Case matters. If there are several phrases, the movement that is declared first here wins.
    package init?(requestedBy text: String) {
        // Most texts ask for none, and one search is quicker than seven.
        guard text.contains("camera "),
            let movement = Self.allCases.first(where: { text.contains($0.phrase) })
        else { return nil }
        self = movement
    }
}

/// A sample with its position in the test set and the hashes of its files.
@dynamicMemberLookup
package struct SampleRecord: Sendable, Hashable {
    /// Position in the test set.
    package var position: Int
    package var sample: Sample
    /// SHA-256 over everything that scores depend on.
    package var hash: String
    /// Hash of the input image.
    package var imageHash: String?
    /// Hash of the finished or reference video file.
    package var videoHash: String?

    package init(
        position: Int, sample: Sample, hash: String, imageHash: String? = nil, videoHash: String? = nil
    ) {
        (self.position, self.sample, self.hash) = (position, sample, hash)
        (self.imageHash, self.videoHash) = (imageHash, videoHash)
    }

    package subscript<Value>(dynamicMember field: KeyPath<Sample, Value>) -> Value { sample[keyPath: field] }
}

/// One variant in the tables: a generator with its settings, another model's videos, or a test set's real videos.
public struct Variant: Sendable, Codable, Hashable {
    /// The id of a single folder of videos that nobody has named.
    package static let unnamed = "videos"

    /// The origin of the videos.
    public enum Kind: String, Sendable, Codable {
        /// Generated from first frame, prompt and seed.
        case generated
        /// Finished files.
        case imported
        /// The test set's own real clips, for comparison.
        case reference
    }

    /// Unique in a run. Scores, costs and failures refer to it.
    public var id: String
    /// Name in the tables.
    public var title: String
    /// Everything that decides the videos' pixels; nil in reports, which list weights and settings elsewhere.
    package var generator: GeneratorIdentity?
    /// The three switches of the ablation; nil for imported videos.
    package var toggles: Ablation?
    /// Seeds of the generated videos, or numbers of the imported videos of each sample. Empty if each sample has one
    /// imported video.
    public var seeds: [UInt64]
    /// The origin of the generator's weights; nil for imported videos.
    public var weights: Provenance?
    /// Its FrameInit settings, in a stored experiment of a grid search; nil otherwise.
    package var gridPoint: GridPoint?
    /// Comparison protocols that the videos fit: `native` for their original format, and ids of others. nil
    /// for the original format only.
    public var protocols: [String]?
    /// Whether these are the test set's real videos, which are not ranked; nil for no.
    public var isReal: Bool?
    /// In reports: SHA-256 over the videos, to distinguish variants with the same name.
    public var contents: String?
    /// In reports: the folder that contains all videos.
    public var folder: String?
    /// The settings that its videos are generated with, the factors first. It is nil for finished videos of which nothing is
    /// known.
    package var settings: [VariantSetting]?
    /// The name without the levels of settings that vary; nil if none does.
    package var model: String?
    /// Whether it only repeats the input image, to show what a score is worth. In this and the following flags, nil means
    /// false.
    package var isControl: Bool?
    /// Whether the user has named it as the variant to compare with.
    package var isBaseline: Bool?
    /// Whether its name suggests that it is the baseline, and the user has named none.
    package var isGuessedBaseline: Bool?
    /// Whether it has the default value of every setting that its model varies.
    package var isDefault: Bool?
    /// Whether it is the included model that only moves the camera.
    package var isSmallModel: Bool?
    /// The arithmetic of its videos, if it is a small model in a plan with full-size ones. It is nil for the plan's arithmetic.
    package var arithmetic: String?

    private enum CodingKeys: String, CodingKey {
        case id, title, generator, toggles, seeds, weights, gridPoint, protocols, isReal, contents, folder,
            settings, model, isControl, isBaseline, isGuessedBaseline, isDefault, isSmallModel, arithmetic
    }

    /// Videos in their original size, length and frame rate.
    package static let nativeProtocol = "native"

    /// - Parameters:
    ///   - title: nil for the id.
    ///   - weights: nil for those of the generator.
    package init(
        id: String, title: String? = nil, generator: GeneratorIdentity? = nil, toggles: Ablation? = nil,
        seeds: [UInt64] = [], weights: Provenance? = nil, gridPoint: GridPoint? = nil,
        protocols: [String]? = nil, isReal: Bool? = nil
    ) {
        (self.id, self.title, self.generator) = (id, title ?? id, generator)
        (self.toggles, self.seeds, self.gridPoint) = (toggles, seeds, gridPoint)
        self.weights = weights ?? Provenance.worst(generator?.weights ?? [])
        (self.protocols, self.isReal) = (protocols, isReal)
    }
}

extension Variant {
    /// Existing videos of any model.
    package static func imported(_ name: String, settings: [String: String] = [:], seeds: [UInt64] = [])
        -> Variant
    {
        Variant(id: name, generator: .external(settings), seeds: seeds)
    }

    /// The real clips of a test set.
    package static let reference = Variant(
        id: "real clips",
        generator: GeneratorIdentity(id: "reference", version: 1, settings: [:], weights: []),
        isReal: true)

    public var kind: Kind {
        if isReal == true { return .reference }
        return generator == nil || generator?.id == GeneratorIdentity.externalID ? .imported : .generated
    }

    /// Whether it is tested and ranked. Real videos and controls are shown for orientation only.
    package var competes: Bool { isReal != true && isControl != true }

    /// The last part of the folder's path.
    public var folderName: String? { folder?.split(separator: "/").last.map(String.init) }

    /// Changes id and title.
    package mutating func rename(_ name: String) { (id, title) = (name, name) }

    /// `synthetic weights` or `demo weights`, if the videos say nothing about a published model; otherwise nil.
    public var weightsLabel: String? {
        weights.flatMap { [.synthetic, .demo].contains($0) ? "\($0.rawValue) weights" : nil }
    }

    /// Everything that decides the pixels, except sample and seed, as JSON with sorted keys.
    package func identity(arithmetic: String) throws -> String {
        // Copied files and custom generators do not depend on how this program computes. The latter keep the default's
        // name, under which most of their videos are stored.
        guard kind == .generated else { return try Self.identity(of: generator, arithmetic: "none") }
        let isCustom = generator?.id == GeneratorIdentity.customID
        return try Self.identity(of: generator, arithmetic: isCustom ? "fp32" : self.arithmetic ?? arithmetic)
    }

    package static func identity(of generator: GeneratorIdentity?, arithmetic: String) throws -> String {
        struct Identity: Encodable {
            var arithmetic: String
            var generator: GeneratorIdentity?

            private enum CodingKeys: String, CodingKey { case arithmetic, generator }
        }
        return try CanonicalJSON.text(Identity(arithmetic: arithmetic, generator: generator))
    }

    /// SHA-256 over ``identity(arithmetic:)``.
    ///
    /// Whether weights could be verified does not change the pixels. Unverified weights are therefore hashed like
    /// official ones, so that stored videos are found under either label.
    package func generatorHash(arithmetic: String) throws -> String {
        var variant = self
        for (index, weights) in (generator?.weights ?? []).enumerated()
        where weights.provenance == .unverified {
            variant.generator?.weights[index].provenance = .official
        }
        return SHA256.hex(of: try variant.identity(arithmetic: arithmetic).utf8)
    }
}

/// Everything that decides a generator's pixels, apart from the request.
package struct GeneratorIdentity: Sendable, Codable, Hashable {
    /// Registry id, such as `consisti2v`.
    package var id: String
    /// Version of the implementation; raised when its output changes.
    package var version: Int
    /// All sampler and model settings, as text.
    package var settings: [String: String]
    package var weights: [WeightIdentity]

    private enum CodingKeys: String, CodingKey { case id, version, settings, weights }

    package init(id: String, version: Int, settings: [String: String], weights: [WeightIdentity]) {
        (self.id, self.version, self.settings, self.weights) = (id, version, settings, weights)
    }

    /// The id of all custom generators; their settings tell them apart.
    package static let customID = "worker"
    package static let externalID = "external"

    /// Returns the identity of videos that were made elsewhere.
    static func external(_ settings: [String: String]) -> GeneratorIdentity {
        GeneratorIdentity(id: externalID, version: 1, settings: settings, weights: [])
    }
}

/// The description of a metric that plans, the store and reports share. How it is computed is in `Metrics`.
public struct MetricInfo: Sendable, Codable, Hashable {
    /// Id in snake_case, as stored and used on the command line; with `@variant` if there are several protocols.
    public var id: String
    /// Raised when its values change.
    public var version: Int
    /// Name in the tables.
    public var title: String
    /// Unit of the stored value; `1` for pure numbers.
    public var unit: String
    public var direction: Direction
    /// Tables print value × scale with the given decimals, as the paper does (0.9741 → 97.41).
    public var scale: Double
    public var decimals: Int
    /// Paper section or official implementation.
    public var source: String
    /// The family, or nil if it is unknown.
    public var family: MetricFamily?
    /// Range of the unscaled value; nil if unknown.
    public var range: ValueRange?
    /// Folder of the metric's documentation in `Metrics`.
    public var card: String?
    /// Whether a value is a rate of successes. Intervals are then Wilson's.
    public var isRate: Bool?
    /// Name of the component with the number of terms behind a video's value, such as the trials of a rate or the
    /// frames of a VBench mean.
    public var terms: String?
    /// Whether it has one value per set of videos. The score of a single video is then the number of feature vectors
    /// that it adds.
    public var describesSets: Bool?
    /// The networks that compute its features.
    package var components: [NetworkWeights]?
    /// The origin of its weights; nil if it has none.
    public var weights: Provenance?
    /// Hash of the weights and arithmetic that its values depend on. Values with different hashes are not comparable.
    /// nil if they depend on neither.
    public var identity: String?
    /// The identity that the metric has in fp32, if it was computed in int16 by networks that tolerate it. Its values may be
    /// compared with those of that identity.
    package var identityInFloat32: String?
    /// Why the metric cannot be computed, and what to do.
    package var unavailable: Unavailability?
    /// A description of how a paired metric's real clips were brought to the videos' form.
    public var counterpart: String?
    /// A hash of which real clip belongs to which video, for a paired metric.
    package var pairing: String?
    /// The inputs that a sample must have for the metric. It is nil in results of earlier versions.
    package var inputs: [MetricInput]?
    /// The path of a custom metric's program or settings, by which the command line chooses it.
    public var program: String?
    /// The run that computed the metric, if the experiment's own command did not ask for it. Only databases of earlier versions
    /// have such metrics.
    public var carriedFrom: String?
    /// The frames that its per-frame values belong to. Only plans have it, and it is nil for a custom metric or one without
    /// such values.
    package var frameLayout: FrameLayout?
    /// The description of its curve in reports. It is not stored, so that earlier runs are drawn like new ones.
    package var frameCurve: FrameCurve?
    /// The traits from the metric's descriptor, or nil if this program has none. They are not stored.
    package var declaredTraits: MetricTraits?

    private enum CodingKeys: String, CodingKey {
        case id, version, title, unit, direction, scale, decimals, source, family, range, card, isRate,
            terms, describesSets, components, weights, identity, identityInFloat32, unavailable, counterpart,
            pairing, inputs,
            program, carriedFrom, frameLayout
    }

    package init(
        id: String, version: Int, title: String, unit: String = "1", direction: Direction,
        scale: Double = 100, decimals: Int = 2, source: String, weights: Provenance? = nil,
        range: ValueRange? = nil, card: String? = nil, isRate: Bool? = nil, terms: String? = nil,
        identity: String? = nil, unavailable: Unavailability? = nil, family: MetricFamily? = nil
    ) {
        (self.id, self.version, self.title, self.unit) = (id, version, title, unit)
        (self.direction, self.scale, self.decimals, self.source) = (direction, scale, decimals, source)
        (self.family, self.range, self.card) = (family, range, card)
        (self.isRate, self.terms) = (isRate, terms)
        (self.weights, self.identity, self.unavailable) = (weights, identity, unavailable)
    }

    /// The hashes of what its scores depend on besides the sample. The database tells scores apart by it.
    package var key: String { [identity, pairing].compactMap(\.self).joined(separator: " ") }

    /// The id, version and `key`, which together tell its scores from all others.
    public var column: String { "\(id) \(version) \(key)" }
}

/// Whether higher or lower values are better.
public enum Direction: String, Sendable, Codable { case higher, lower, neither }

/// The aspect that a metric measures. Tables list metrics by family, in this order.
public enum MetricFamily: String, Sendable, Codable, CaseIterable {
    /// Similarity to real videos.
    case realism
    /// Similarity to the input image, and consistency over time.
    case inputImage = "input_image"
    case motion
    /// Similarity to the prompt.
    case text
}

/// The minimum and maximum of a value; nil where it is unbounded.
public struct ValueRange: Sendable, Codable, Hashable {
    public var lower: Double?
    public var upper: Double?

    private enum CodingKeys: String, CodingKey { case lower, upper }

    /// Infinite ends become open ones.
    package init(lower: Double?, upper: Double?) {
        self.lower = lower.flatMap { $0.isFinite ? $0 : nil }
        self.upper = upper.flatMap { $0.isFinite ? $0 : nil }
    }

    /// Treats an end of 10,000 or more in magnitude as open, because no value comes near it.
    package init(_ range: ClosedRange<Double>) {
        func closed(_ end: Double) -> Double? { abs(end) < 1e4 ? end : nil }
        self.init(lower: closed(range.lowerBound), upper: closed(range.upperBound))
    }
}

/// Why something is missing, and how to get it.
package struct Unavailability: Sendable, Codable, Hashable {
    package var reason: String
    package var remedy: String
    /// The cause, or nil in results of earlier versions.
    package var cause: Cause?

    /// Why a network has no weights.
    package enum Cause: String, Sendable, Codable {
        /// Its published file is not on this machine; `i2vbench weights fetch` brings it.
        case notDownloaded = "not_downloaded"
        /// The user's files hold other networks.
        case otherWeights = "other_weights"
        /// The file in the cache is damaged, or its tensors do not fit the network.
        case unloadable
    }

    /// Whether a file is there but of no use, so that a plain `i2vbench weights fetch` would change nothing.
    package var needsAnotherFile: Bool { cause == .otherWeights || cause == .unloadable }

    private enum CodingKeys: String, CodingKey { case reason, remedy, cause }

    package init(reason: String, remedy: String) { (self.reason, self.remedy) = (reason, remedy) }

    package init(_ cause: Cause, reason: String, remedy: String) {
        (self.cause, self.reason, self.remedy) = (cause, reason, remedy)
    }
}

extension MetricInfo {
    /// Ends the id of the kernel distance that stands in for a distribution metric in a run that stops early.
    package static let kernelSuffix = "-kernel"

    /// The id of the metric that this one stands in for; nil for most.
    package var standsFor: String? {
        id.hasSuffix(Self.kernelSuffix) ? String(id.dropLast(Self.kernelSuffix.count)) : nil
    }
}
