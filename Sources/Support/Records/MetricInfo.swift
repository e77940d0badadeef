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
        self.id = id
        self.version = version
        self.title = title
        self.unit = unit
        self.direction = direction
        self.scale = scale
        self.decimals = decimals
        self.source = source
        self.family = family
        self.range = range
        self.card = card
        self.isRate = isRate
        self.terms = terms
        self.weights = weights
        self.identity = identity
        self.unavailable = unavailable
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

    package init(reason: String, remedy: String) {
        self.reason = reason
        self.remedy = remedy
    }

    package init(_ cause: Cause, reason: String, remedy: String) {
        self.cause = cause
        self.reason = reason
        self.remedy = remedy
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
