import Metrics
import Statistics

/// What is stored beside the value of a distribution metric.
package struct SetDetails: Codable {
    /// `SetScoreKey.digest`.
    package var inputs: String
    package var value: SetValue
    /// Hash over the samples and seeds of the set and over its reference: values of sets that agree in it can be
    /// compared pair by pair.
    package var pairing: String?
    /// The videos of the reference that belong to no row, so that the value can be computed again from the store.
    package var reference: [SetVideo]?
    /// The samples that are left out of the set because they have no reference clip.
    package var omittedSamples: [String]?
    /// Paths of reference videos that were not used.
    package var unreadReferences: [String]?
    /// Those of them that can be read, such as short ones.
    package var unsuitableReferences: [String]?
    /// Those of the value's warnings that say how videos were read, which concerns every reader of the report.
    package var reading: [String]?
    /// Subject and matter of each warning, of which `value` keeps the words.
    package var cautions: [[String?]]?

    package init(inputs: String, value: SetValue) {
        self.inputs = inputs
        self.value = value
    }

    /// Those of `reading` with their subjects. Earlier versions did not keep the two apart.
    package var readingCautions: [SetValue.Caution] {
        (cautions ?? []).map { SetValue.Caution($0[0], $0[1] ?? "") }
    }

    /// The value with them.
    package var result: SetValue {
        var result = value
        if let cautions { result.cautions = cautions.map { .init($0[0], $0[1] ?? "") } }
        return result
    }

    private enum CodingKeys: String, CodingKey {
        case inputs, value, pairing, reference, unreadReferences, unsuitableReferences, reading, cautions,
            omittedSamples
    }
}

extension SetValue.Caution {
    /// Begins the caution about reference videos that a metric could not use. Databases store the whole text.
    package static let unusedPrefix = "not used, "
}
