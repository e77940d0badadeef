/// Samples that are not independent of each other, such as the prompts of one input image.
package enum RelatedSamples {
    /// Joins the samples that have the same label in any of several labellings, also by way of other samples.
    ///
    /// - Parameter labellings: each gives some samples a label.
    /// - Returns: the group of each sample that is not alone. A group is named after its first sample in sorted order.
    package static func groups(_ labellings: [[String: String]]) -> [String: String] {
        var parents: [String: String] = [:]
        func root(of sample: String) -> String {
            var root = sample
            while let parent = parents[root], parent != root { root = parent }
            parents[sample] = root
            return root
        }
        for labels in labellings {
            for members in Dictionary(grouping: labels.keys, by: { labels[$0] }).values
            where members.count > 1 {
                let roots = members.map(root)
                let first = roots.min()
                for other in roots { parents[other] = first }
            }
        }
        return Dictionary(uniqueKeysWithValues: Array(parents.keys).map { ($0, root(of: $0)) })
    }
}
