/// How weights are told apart whose numbers say nothing about a published model.
extension Provenance {
    /// The most misleading first.
    package static let warnings: [Provenance] = [.synthetic, .demo]

    package static func warning(_ weights: [Provenance?]) -> Provenance? {
        warnings.first(where: weights.contains)
    }

    package var mark: String {
        switch self {
        case .synthetic: "†"
        case .demo: "‡"
        case .official, .unverified, .custom: ""
        }
    }

    package var words: String { "\(rawValue) weights" }
}
