import Analysis
import Foundation
import Metrics

/// Encodes and decodes the four parts of a plan as one flat JSON object.
extension RunPlan {
    public init(from decoder: any Decoder) throws {
        hashed = try Hashed(from: decoder)
        inputs = try Inputs(from: decoder)
        findings = try Findings(from: decoder)
        invocation = try Invocation(from: decoder)
    }

    public func encode(to encoder: any Encoder) throws {
        try hashed.encode(to: encoder)
        try inputs.encode(to: encoder)
        try findings.encode(to: encoder)
        try invocation.encode(to: encoder)
    }

    /// Reads a plan as a store keeps it.
    ///
    /// - Throws: `DecodingError`, or Foundation's error for what is no JSON.
    package init(stored text: String) throws {
        self = try JSONDecoder().decode(RunPlan.self, from: Data(text.utf8))
        metrics = metrics.map(\.withRegisteredTraits)
        hashed.complete()
    }
}
