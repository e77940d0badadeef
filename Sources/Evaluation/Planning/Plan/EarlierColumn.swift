import Analysis

/// What a metric was computed with, if another command has computed it. Only plans of migrated databases have such metrics.
package struct EarlierColumn: Sendable, Hashable, Codable {
    package struct Stopping: Sendable, Hashable, Codable {
        package var rule: StoppingRule
        /// The ids of that command's variants.
        package var variantIDs: [String]

        private enum CodingKeys: String, CodingKey { case rule, variantIDs = "systems" }
    }

    package struct Origin: Sendable, Hashable, Codable {
        /// The position of a variant among those of that command.
        package var variantIndex: Int

        private enum CodingKeys: String, CodingKey { case variantIndex = "system" }
    }

    /// By sample: the prompts, images and labels that only that command had.
    package var inputs: [String: VideoInputs]
    /// nil unless that command stopped early. The column then needs a sequential test.
    package var stopping: Stopping?
    /// For each variant; nil for one without scores.
    package var origins: [Origin?]?

    private enum CodingKeys: String, CodingKey { case inputs, stopping, origins }
}
