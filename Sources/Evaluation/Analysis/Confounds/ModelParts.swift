/// What a diffusion model has besides its U-Net: the VAE, the text encoder and the noise schedule.
///
/// A U-Net that was copied out of its training runs with guessed parts. If they are wrong, the same weights get other scores.
package struct ModelParts: Sendable, Hashable {
    /// For each part, a text that is equal if the parts are.
    private var identities: [String: String]
    private var guessed: Set<String>

    package init(_ identities: [String: String], guessed: [String]) {
        self.identities = identities
        self.guessed = Set(guessed)
    }

    /// Returns nil unless the two differ in a part that was guessed for one of them.
    func difference(from other: ModelParts) -> ConditionDifference? {
        let parts = guessed.union(other.guessed).filter { identities[$0] != other.identities[$0] }.sorted()
        guard !parts.isEmpty else { return nil }
        return ConditionDifference(kind: .parts, value: text(of: parts), baselineValue: other.text(of: parts))
    }

    private func text(of parts: [String]) -> String {
        parts.map { "\(guessed.contains($0) ? "guessed" : "known") \($0)" }.joined(separator: ", ")
    }
}
