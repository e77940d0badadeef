/// The origin of weights. Every value computed with them is labelled with it. Cases are ordered from most to least
/// meaningful; with several weights, the last one counts.
public enum Provenance: String, Sendable, Codable, Hashable, CaseIterable {
    /// The publisher's own weights, verified by a known hash.
    case official
    /// A file under an official name that cannot be verified, because no hash of the publisher's file is known.
    case unverified
    /// A file of the user's that is not a known official one.
    case custom
    /// The small weights embedded in this package.
    case demo
    /// Numbers derived from tensor names. Results are meaningless.
    case synthetic

    /// Returns the least meaningful origin among some weights, or nil if there are none.
    package static func worst(_ weights: [WeightIdentity]) -> Provenance? {
        allCases.last { candidate in weights.contains { $0.provenance == candidate } }
    }
}

/// Identifies a set of weights exactly.
package struct WeightIdentity: Sendable, Codable, Hashable {
    package var provenance: Provenance
    /// File name, repository or synthetic salt.
    package var name: String
    /// SHA-256 of the file's bytes, or of the rule and salt of synthetic weights.
    package var sha256: String

    package init(provenance: Provenance, name: String, sha256: String) {
        self.provenance = provenance
        self.name = name
        self.sha256 = sha256
    }
}

/// A network and its weights, as used for features.
package struct NetworkWeights: Sendable, Codable, Hashable {
    package var extractor: String
    /// Raised when the extractor's outputs change.
    package var version: Int
    package var weights: WeightIdentity
    /// The network's own arithmetic, such as `int16` or `tf32-cuda`. It is nil if the network computes like the rest of its run.
    package var arithmetic: String?

    package init(extractor: String, version: Int, weights: WeightIdentity) {
        self.extractor = extractor
        self.version = version
        self.weights = weights
    }
}
