import Analysis

/// The inputs and stopping rule of a metric whose scores were carried over from another command. A column is a metric here.
///
/// Only plans in migrated databases have such metrics; new plans never do.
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

    /// The prompts, images and labels that only the other command had, by sample id.
    package var inputs: [String: VideoInputs]
    /// The other command's stopping rule, if it stopped early. The metric then needs a sequential test.
    package var stopping: Stopping?
    /// The origin of each variant's scores, or nil for a variant without any.
    package var origins: [Origin?]?
}
