import Metrics
import Statistics

/// The details that are stored as JSON with the value of a distribution metric.
package struct SetDetails: Codable {
    /// The `SetScoreKey.digest` of the value.
    package var inputs: String
    package var value: SetValue
    /// Hash over the samples and seeds of the set and over its reference: values of sets that agree in it can be
    /// compared pair by pair.
    package var pairing: String?
    /// The reference videos, unless they are a variant of the run. With them, the value can be computed again from the
    /// database.
    package var reference: [SetVideo]?
    /// The samples that are left out of the set because they have no reference clip.
    package var omittedSamples: [String]?
    /// Paths of reference videos that were not used.
    package var unreadReferences: [String]?
    /// The `unreadReferences` that are readable but unsuitable, such as short ones.
    package var unsuitableReferences: [String]?
    /// The value's warnings about how videos were read, which concern every reader of the report.
    package var reading: [String]?
    /// The subject and the text of each warning. `value` stores only the joined words.
    package var cautions: [[String?]]?

    package init(inputs: String, value: SetValue) {
        self.inputs = inputs
        self.value = value
    }

    /// The stored `cautions`, with their subjects. Earlier versions did not store the subjects separately.
    package var readingCautions: [SetValue.Caution] {
        (cautions ?? []).map { SetValue.Caution($0[0], $0[1] ?? "") }
    }

    /// The value with the subjects of its warnings restored.
    package var result: SetValue {
        var result = value
        if let cautions { result.cautions = cautions.map { .init($0[0], $0[1] ?? "") } }
        return result
    }
}

extension SetValue.Caution {
    /// The prefix of the caution about reference videos that a metric could not use. Databases store the whole text.
    package static let unusedPrefix = "not used, "
}
