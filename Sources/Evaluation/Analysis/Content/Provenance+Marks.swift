/// The marks with which tables flag random and demo weights, whose numbers say nothing about a published model.
extension Provenance {
    /// The kinds of weights that need a warning, the most misleading first.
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
