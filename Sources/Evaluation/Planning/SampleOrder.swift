import Hashing

/// The order in which `--limit`, `--skip` and a stopping rule take the samples.
package enum SampleOrder {
    /// A random order in which every prefix has the categories in the proportions of the whole set. Equal turns would
    /// favour small categories, and early means would estimate something else than the mean of the set.
    ///
    /// It depends on the seed and on the names of samples and categories, not on how they are listed.
    package static func of(_ samples: [Sample], seed: UInt64) -> [String] {
        func draw(_ name: String) -> UInt64 { SampleSeed.derive(planSeed: seed, sampleID: name) }
        // Each category is shuffled and spread evenly over the positions 0 to 1. Sorting by position then interleaves the
        // categories.
        let spread = Dictionary(grouping: samples, by: \.category).flatMap { category, categorySamples in
            // The upper 53 bits give a random number from 0 to 1.
            let offset = Double(draw("category order/\(category)") >> 11) * 0x1p-53
            // A sample is `cats/tom` in a folder and `tom` in a manifest, and must have the same place in both.
            let shuffled =
                categorySamples
                .map { (id: $0.id, key: draw("sample order/\($0.id.trimmingPrefix(category + "/"))")) }
                .sorted { ($0.key, $0.id) < ($1.key, $1.id) }
            return shuffled.enumerated().map { rank, sample in
                (id: sample.id, position: (Double(rank) + offset) / Double(categorySamples.count))
            }
        }
        return spread.sorted { ($0.position, $0.id) < ($1.position, $1.id) }.map(\.id)
    }
}
