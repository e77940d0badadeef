import Tensor

/// Why a metric has no value for a video.
package enum MetricError: Error, Sendable, Equatable {
    case outOfRange(sample: String, metric: String, value: Double, range: ClosedRange<Double>)
    case tooFewFrames(sample: String, metric: String, needed: Int, found: Int)
    case unusableStatistics(file: String, expected: String, found: String)
    /// Reference statistics were computed with another protocol, network, size or set of weights.
    case mismatchedStatistics(file: String, differences: [String], expected: String, found: String)
    case missingInput(sample: String, input: MetricInput)
    case missingFeature(sample: String, key: FeatureKey)
    case tooShort(network: String, needed: Int, found: Int)
    case unsuitableFrames(expected: String, found: String)
    case unlikeClips(expected: String, found: String, advice: String)
    case tooSmall(expected: String, found: String)
    case tooLarge(network: String, width: Int, height: Int, needed: Int, available: Int)
    case noRoom(network: String, needed: Int, available: Int)
    case leftOut(metric: String, reason: Reason)
    case noReference(reason: String)
    case notFinite(sample: String, key: FeatureKey)
    case unknownMetric(id: String, known: [String])
    case unknownFeature(key: FeatureKey)
}

extension MetricError {
    /// Whether the value is missing because of the protocol, not because of a failure.
    package var isOmission: Bool {
        switch self {
        case .leftOut, .missingInput: true
        default: false
        }
    }
}

extension MetricError: UserFacingError, ReasonedError {
    package var exitCode: Int32 {
        switch self {
        case .unknownMetric, .unknownFeature: 64
        default: 65
        }
    }

    package var description: String { reason.description }

    package var reason: Reason {
        switch self {
        case .outOfRange(let sample, let metric, let value, let range):
            .about(
                sample,
                """
                \(metric) is \(value), expected \(range.lowerBound) to \(range.upperBound). Weights or cached \
                features are damaged; check the checkpoint and clear the feature cache.
                """)
        case .tooFewFrames(let sample, let metric, let needed, let found):
            .about(sample, .tooShort(for: metric, needed: needed, found: found))
        case .unusableStatistics(let file, let expected, let found):
            "\(file): expected \(expected), found \(found). Build the statistics again with i2vbench stats build."
        case .mismatchedStatistics(let file, let differences, let expected, let found):
            """
            \(file) was computed with different settings: \(differences.joined(separator: ", ")). Expected: \
            \(expected). Found: \(found). Build the statistics again with `i2vbench stats build`.
            """
        case .missingInput(_, let input): .lacks(input)
        case .leftOut(let metric, let reason): .leftOut(metric: metric, reason)
        case .missingFeature(let sample, let key):
            .about(
                sample,
                "the feature \(key.extractor)/\(key.preprocessing) was not computed. List it in the metric's descriptor."
            )
        case .unsuitableFrames(let expected, let found):
            "frames unsuitable: expected \(expected), found \(found). Resize or crop the video first."
        case .unlikeClips(let expected, let found, let advice):
            "expected \(expected), found \(found); \(advice)."
        case .tooShort(let network, let needed, let found):
            .tooShort(for: network, needed: needed, found: found)
        case .tooSmall(let expected, let found):
            "video too small: expected \(expected), found \(found)."
        case .tooLarge(let network, let width, let height, let needed, let available):
            """
            not enough memory: \(network) needs about \(Self.gibibytes(needed)) for frames of \
            \(width)×\(height), \(Self.gibibytes(available)) are free. Resize the video, or use a machine \
            with more memory.
            """
        case .noRoom(let network, let needed, let available):
            """
            not enough memory: \(network) needs about \(Self.gibibytes(needed)), \(Self.gibibytes(available)) are \
            free. Leave out the metric, or use a machine with more memory.
            """
        case .noReference(let reason):
            "no reference video can be used: \(reason)"
        case .notFinite(let sample, let key):
            .about(
                sample,
                """
                the feature \(key.extractor)/\(key.preprocessing) has values that are not finite. The weights are \
                probably damaged; check the checkpoint.
                """)
        case .unknownMetric(let id, let known):
            "unknown metric \(id). Known metrics: \(known.joined(separator: ", "))."
        case .unknownFeature(let key):
            "no extractor makes the feature \(key.extractor)/\(key.preprocessing)."
        }
    }

    private static func gibibytes(_ bytes: Int) -> String {
        let value = Double(bytes) / 1_073_741_824
        return "\((value * 10).rounded() / 10) GiB"
    }
}
