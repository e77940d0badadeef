import Benchmarks
import Checkpoints
import DemoClips
import Foundation
import Harness

/// The response of each metric to clips with increasing corruption.
package struct ValidationTable: Sendable, Codable {
    package struct Row: Sendable, Codable {
        package let claim: ValidationClaim
        /// Mean over the clips at each strength.
        package let values: [Double]
        /// The origin of the metric's weights; nil for metrics without a network.
        package let weights: Provenance?

        package var isMonotone: Bool {
            zip(values, values.dropFirst()).allSatisfy { claim.trend == .rises ? $0 < $1 : $0 > $1 }
        }

        fileprivate var verdict: String {
            if isMonotone { return "yes" }
            guard let first = values.first, let last = values.last else { return "no" }
            return (claim.trend == .rises ? first < last : first > last) ? "at the end" : "no"
        }
    }

    package let degrees: [Double]
    package let clips: Int
    package let referenceClips: Int
    /// The weights of all networks behind the rows.
    package let weightFiles: [WeightIdentity]
    package var rows: [Row]

    package var markdown: String {
        let head =
            ["metric", "corruption"] + degrees.map { Self.number($0, digits: 2) } + ["expected", "seen"]
        let rule = ["---", "---"] + degrees.map { _ in "---:" } + ["---", "---"]
        return Self.markdown([head, rule] + rows.map(Self.cells))
    }

    private static func cells(of row: Row) -> [String] {
        let mark =
            switch row.weights {
            case .synthetic: " †"
            case .demo: " ‡"
            default: ""
            }
        // Large values need fewer decimals.
        let decimals =
            switch row.values.map(abs).max() ?? 0 {
            case 100...: 1
            case 10...: 2
            case 1...: 3
            default: 4
            }
        return ["`\(row.claim.metric)`\(mark)", row.claim.corruption.rawValue]
            + row.values.map { number($0, digits: decimals) } + [row.claim.trend.rawValue, row.verdict]
    }

    static func markdown(_ lines: [[String]]) -> String {
        lines.map { "| " + $0.joined(separator: " | ") + " |" }.joined(separator: "\n")
    }

    private static func number(_ value: Double, digits: Int) -> String {
        String(format: "%.\(digits)f", value)
    }
}

/// The expectation that a metric rises or falls as one corruption gets stronger.
package struct ValidationClaim: Sendable, Hashable, Codable {
    package enum Trend: String, Sendable, Hashable, Codable { case rises, falls }

    package let metric: String
    package let corruption: ClipCorruption
    package let trend: Trend

    package init(_ metric: String, _ corruption: ClipCorruption, _ trend: Trend) {
        self.metric = metric
        self.corruption = corruption
        self.trend = trend
    }

    /// Every metric with the corruptions that it should detect, and the expected direction.
    ///
    /// Where a corruption makes a value better (a static video flickers least), that is the claim.
    package static let all: [ValidationClaim] =
        claims("temporal_flickering", falls: [.noise, .jitter, .shuffle], rises: [.blur, .freeze])
        + claims("motion_smoothness", falls: [.noise, .jitter, .shuffle], rises: [.blur, .freeze])
        + claims("dynamic_degree@flow", falls: [.freeze], rises: [.jitter, .shuffle])
        + claims("subject_consistency", falls: [.noise, .shuffle, .subjectSwap], rises: [.blur, .freeze])
        + claims("background_consistency", falls: [.noise, .jitter, .subjectSwap], rises: [.blur, .freeze])
        + claims("object_consistency", falls: [.noise, .subjectSwap, .captionSwap])
        + claims("scene_consistency@corrected", falls: [.noise, .subjectSwap, .captionSwap])
        + claims("overall_consistency", falls: [.noise, .blur, .subjectSwap, .captionSwap])
        + claims("i2v_subject", falls: [.noise, .blur, .subjectSwap], rises: [.freeze])
        + claims("clipsim", falls: [.noise, .blur, .subjectSwap, .captionSwap])
        + claims("isim_average", falls: [.noise, .blur, .jitter, .subjectSwap], rises: [.freeze])
        + claims("fvd@i3d-tats", rises: [.noise, .blur, .jitter, .shuffle, .freeze])
        + claims("kvd@i3d-tats", rises: [.noise, .blur, .jitter, .shuffle, .freeze])
        + claims("fid@inception-2015", rises: [.noise, .blur])
        + claims("kid@inception-2015", rises: [.noise, .blur])
        + claims("inception_score@c3d-ucf101", falls: [.noise, .blur])
        + claims("inception_score@inception-v3", falls: [.noise, .blur])
        + claims("precision@inception-2015", falls: [.noise, .blur])
        + claims("recall@inception-2015", falls: [.noise, .blur])

    private static func claims(
        _ metric: String, falls: [ClipCorruption] = [], rises: [ClipCorruption] = []
    ) -> [ValidationClaim] {
        falls.map { ValidationClaim(metric, $0, .falls) } + rises.map { ValidationClaim(metric, $0, .rises) }
    }
}
