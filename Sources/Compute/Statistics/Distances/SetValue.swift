/// The value of a set of videos, with its uncertainty and settings.
public struct SetValue: Sendable, Codable, Equatable {
    /// The value for a smaller number of videos, used for extrapolation.
    package struct Point: Sendable, Codable, Equatable {
        /// Number of videos.
        package var count: Int
        package var value: Double
        /// Standard deviation over the subsets of this size.
        package var spread: Double?

        private enum CodingKeys: String, CodingKey { case count, value, spread }

        package init(count: Int, value: Double, spread: Double? = nil) {
            (self.count, self.value, self.spread) = (count, value, spread)
        }
    }

    /// A warning, apart from what it is about. Files for people hold its words.
    package struct Caution: Sendable, Hashable, Codable, CustomStringConvertible {
        /// A set of videos, for example; nil for the value itself.
        package var subject: String?
        package var matter: String

        package init(_ subject: String?, _ matter: String) { (self.subject, self.matter) = (subject, matter) }
        package init(from decoder: any Decoder) throws { self.init(nil, try String(from: decoder)) }
        package func encode(to encoder: any Encoder) throws { try description.encode(to: encoder) }

        package var description: String { subject.map { "\($0): \(matter)" } ?? matter }
    }

    public var value: Double
    /// Number of videos and feature vectors behind the value.
    public var videos: Int
    public var vectors: Int
    public var referenceVideos: Int?
    public var referenceVectors: Int?
    /// Standard error of the value between test sets of this size, from a block jackknife.
    public var standardError: Double?
    /// The value without its bias of order 1/N; nil where that correction does not hold.
    public var biasCorrected: Double?
    /// The value extrapolated to infinitely many videos, by a line in 1/N; nil where that line does not hold.
    public var limit: Double?
    /// The built-in metrics leave it nil: the residuals of a line through subsets of one set say nothing of its error.
    public var limitError: Double?
    /// Slope of that line.
    public var slope: Double?
    package var points: [Point]
    /// Additional numbers by name, such as the deviation between splits; nil if there are none.
    public var parts: [String: Double]?
    /// Warnings about the reliability of the value.
    public var warnings: [String] {
        get { cautions.map(\.description) }
        set {
            cautions = newValue.map { text in cautions.first { $0.description == text } ?? Caution(nil, text)
            }
        }
    }
    package var cautions: [Caution]
    /// The value without each block of videos. Needed to compare sets of the same samples; nil in old stores.
    package var blocks: [BlockValues]?
    /// Number of independent samples behind the standard error, in the smaller of the set and its reference.
    package var samples: Int?
    /// Whether the value is a share of vectors, whose interval is Wilson's.
    package var isShare: Bool?
    /// Why there is no standard error.
    package var missingError: MissingEstimate?
    /// Why there is no bias-corrected value or no limit.
    package var missingCorrection: MissingEstimate?
    /// What verdicts are based on if the samples have reference videos of their own; see ``UnpairedKernelDistance``.
    package var unpairedKernel: BlockValues?
    /// The distance at each planned test of a run that stops early.
    package var looks: [SequentialKernelTest.Look]?
    /// Revision of the methods behind the estimates; nil in results from before they were calibrated.
    package var calibration: Int?

    /// Revision 1 had no kernel distance for verdicts.
    package static let currentCalibration = 2

    private enum CodingKeys: String, CodingKey {
        case value, videos, vectors, referenceVideos, referenceVectors, standardError, biasCorrected, limit,
            limitError, slope, points, parts, cautions = "warnings", blocks, samples, isShare, missingError,
            missingCorrection, calibration, unpairedKernel, looks
    }

    package init(value: Double, videos: Int, vectors: Int) {
        (self.value, self.videos, self.vectors) = (value, videos, vectors)
        (points, cautions) = ([], [])
        calibration = Self.currentCalibration
    }

    /// Writes estimates that are withheld as null, so that readers still find their keys.
    public func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: CodingKeys.self)
        try fields.encode(value, forKey: .value)
        try fields.encode(videos, forKey: .videos)
        try fields.encode(vectors, forKey: .vectors)
        try fields.encodeIfPresent(referenceVideos, forKey: .referenceVideos)
        try fields.encodeIfPresent(referenceVectors, forKey: .referenceVectors)
        try fields.encode(standardError, forKey: .standardError)
        try fields.encode(biasCorrected, forKey: .biasCorrected)
        try fields.encode(limit, forKey: .limit)
        try fields.encode(limitError, forKey: .limitError)
        try fields.encode(slope, forKey: .slope)
        try fields.encode(points, forKey: .points)
        try fields.encodeIfPresent(parts, forKey: .parts)
        try fields.encode(cautions, forKey: .cautions)
        try fields.encodeIfPresent(blocks, forKey: .blocks)
        try fields.encodeIfPresent(samples, forKey: .samples)
        try fields.encodeIfPresent(isShare, forKey: .isShare)
        try fields.encodeIfPresent(missingError, forKey: .missingError)
        try fields.encodeIfPresent(missingCorrection, forKey: .missingCorrection)
        try fields.encodeIfPresent(unpairedKernel, forKey: .unpairedKernel)
        try fields.encodeIfPresent(looks, forKey: .looks)
        try fields.encodeIfPresent(calibration, forKey: .calibration)
    }
}
