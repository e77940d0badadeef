import Hashing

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
    /// Whether it is a deleted checkpoint without some of the plan's videos, which nothing can generate any more.
    package var isIncomplete: Bool?
    /// The arithmetic of its videos, if it is a small model in a plan with full-size ones. It is nil for the plan's arithmetic.
    package var arithmetic: String?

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
        self.id = id
        self.title = title ?? id
        self.generator = generator
        self.toggles = toggles
        self.seeds = seeds
        self.gridPoint = gridPoint
        self.weights = weights ?? Provenance.worst(generator?.weights ?? [])
        self.protocols = protocols
        self.isReal = isReal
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
    package mutating func rename(_ name: String) {
        id = name
        title = name
    }

    /// `synthetic weights` or `demo weights`, if the videos say nothing about a published model; otherwise nil.
    public var weightsLabel: String? {
        weights.flatMap { [.synthetic, .demo].contains($0) ? "\($0.rawValue) weights" : nil }
    }

    /// Everything that decides the pixels, except sample and seed, as JSON with sorted keys.
    package func identity(arithmetic: String) throws -> String {
        // The arithmetic, such as fp32, changes only the videos that i2vbench computes itself. Imported videos get `none`. A
        // custom generator always gets `fp32`, because most of its stored videos have that in their identity.
        guard kind == .generated else { return try Self.identity(of: generator, arithmetic: "none") }
        let isCustom = generator?.id == GeneratorIdentity.customID
        return try Self.identity(of: generator, arithmetic: isCustom ? "fp32" : self.arithmetic ?? arithmetic)
    }

    package static func identity(of generator: GeneratorIdentity?, arithmetic: String) throws -> String {
        struct Identity: Encodable {
            var arithmetic: String
            var generator: GeneratorIdentity?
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

    package init(id: String, version: Int, settings: [String: String], weights: [WeightIdentity]) {
        self.id = id
        self.version = version
        self.settings = settings
        self.weights = weights
    }

    /// The id of all custom generators; their settings tell them apart.
    package static let customID = "worker"
    package static let externalID = "external"

    /// Returns the identity of videos that were made elsewhere.
    static func external(_ settings: [String: String]) -> GeneratorIdentity {
        GeneratorIdentity(id: externalID, version: 1, settings: settings, weights: [])
    }
}
