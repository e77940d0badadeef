import Files

/// A group of samples that no manifest declares: they match one row of a prompt table, or their names look like seeds.
///
/// Statistical tests count the samples of a group as one unit, because they are not independent. A presumed group is marked by a
/// prefix in `Sample.group`.
package enum PresumedGroup {
    private static let prefix = "presumed: "
    private static let framePrefix = prefix + "first frame of "
    private static let folderPrefix = prefix + "repeats of "

    /// The value of `Sample.group` for equal names in numbered folders.
    static func folderLabel(_ sample: String) -> String { folderPrefix + sample }

    /// The value for `Sample.group`.
    static func label(_ name: String) -> String { prefix + name }

    /// The value of `Sample.group` for samples whose videos have equal first frames.
    package static func frameLabel(_ sample: String) -> String { framePrefix + sample }

    package static func isOfFirstFrame(_ group: String?) -> Bool { group?.hasPrefix(framePrefix) == true }

    package static func isLabel(_ group: String?) -> Bool { group?.hasPrefix(prefix) == true }

    private static let mostLikelySeeds = 5

    /// Whether the groups count even if they are too few for a test. Four names with five numbers each are more likely four
    /// prompts than four classes of clips; with ten numbers each, it is the other way round. Repeats in numbered folders always
    /// count.
    ///
    /// - Parameter labels: one for each sample in a group.
    package static func areLikelySeeds(_ labels: [String]) -> Bool {
        labels.allSatisfy(isLabel)
            && (labels.count <= mostLikelySeeds * Set(labels).count
                || labels.contains { $0.hasPrefix(folderPrefix) })
    }

    /// Removes the labels that only one sample has.
    static func removeSingles(from samples: inout [Sample]) {
        let labelled = samples.indices.filter { isLabel(samples[$0].group) }
        for indices in labelled.grouped(by: { samples[$0].group }) where indices.count == 1 {
            samples[indices[0]].group = nil
        }
    }
}
