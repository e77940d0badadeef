import Statistics

/// Decides which variants are ranked with each other.
///
/// A protocol is the size and length at which the videos are scored. The steps are:
/// 1. Take the largest group of variants that share a protocol.
/// 2. If they fall into several blocks that have no sample in common, rank none of them.
/// 3. Otherwise, exclude each variant that lacks more than a tenth of the samples. It would shrink the samples on which the
///   others are compared. A deleted checkpoint is excluded for any video that it lacks, because that gap will never be filled.
public struct RankedVariants: Sendable, Codable, Equatable {
    /// A variant that is not ranked.
    public struct Apart: Sendable, Codable, Equatable {
        package var variantID: String
        package var reason: String
        /// Whether the only reason is that the variant lacks samples.
        package private(set) var isShort = false

        init(variantID: String, reason: String, isShort: Bool) {
            self.variantID = variantID
            self.reason = reason
            self.isShort = isShort
        }

        private enum CodingKeys: String, CodingKey { case variantID = "variant", reason }
    }

    /// Ids of the ranked variants; empty if no two are comparable, one if all others lack samples.
    public var ranked: [String]
    /// The variants that are not ranked.
    public var apart: [Apart]
    /// Ids of the variants whose videos are used for correlations.
    public var pooled: [String]
    /// Ids of the variants that share samples, if several such blocks have no sample in common. Variants are then compared within
    /// their block, and none is ranked.
    package private(set) var blocks: [[String]]?

    package init(_ content: ReportContent) {
        // If several protocol groups are equally large, only the variants in all of them are ranked, and at least two are
        // needed.
        let groups = Self.largestGroups(content.variants.filter(\.competes))
        let groupSets = groups.map(Set.init)
        let shared = (groups.first ?? []).filter { id in groupSets.allSatisfy { $0.contains(id) } }
        let withOneProtocol = shared.count > 1 ? shared : []
        let scored = content.scoredSamples
        // The samples of a variant with only distribution metrics are unknown. `CommonSamples` checks the sizes of its sets
        // instead.
        let withSets = Set(content.setValues.map(\.variantID))
        let withKnownSamples = withOneProtocol.filter { scored[$0] != nil || !withSets.contains($0) }
        let samples = Dictionary(uniqueKeysWithValues: withKnownSamples.map { ($0, scored[$0] ?? []) })
        let incomplete = content.variants.filter { $0.isIncomplete == true && samples[$0.id] != nil }
        let blocks = Self.blocks(of: withKnownSamples, samples)
        let hasBlocks = blocks.count { $0.count > 1 } > 1
        self.blocks = hasBlocks ? blocks : nil
        let ofComplete = samples.filter { id, _ in !incomplete.contains { $0.id == id } }
        var short = content.stopping == nil && !hasBlocks ? Shortage.all(ofComplete) : [:]
        for variant in incomplete { short[variant.id] = Shortage(of: variant, in: content) }
        let ranked = hasBlocks ? [] : withOneProtocol.filter { short[$0] == nil }
        self.ranked = ranked
        pooled = Self.largestGroups(content.variants).first ?? []
        let rankedIDs = Set(ranked)
        let inBlocks = Set(hasBlocks ? withKnownSamples : [])
        apart = content.variants.filter { !rankedIDs.contains($0.id) }.map { variant in
            let reason =
                if inBlocks.contains(variant.id) {
                    "other samples than some models"
                } else {
                    short[variant.id]?.text ?? Self.reason(toExclude: variant)
                }
            return Apart(variantID: variant.id, reason: reason, isShort: short[variant.id] != nil)
        }
    }

    /// Divides variants into the groups that are connected by shared samples, in the order of their first rows.
    private static func blocks(of variantIDs: [String], _ samples: [String: Set<String>]) -> [[String]] {
        var blockSamples: [Set<String>] = []
        for variantID in variantIDs {
            let variantSamples = samples[variantID] ?? []
            let overlapping = blockSamples.filter { !$0.isDisjoint(with: variantSamples) }
            blockSamples.removeAll { !$0.isDisjoint(with: variantSamples) }
            blockSamples.append(overlapping.reduce(variantSamples) { $0.union($1) })
        }
        let scored = variantIDs.filter { samples[$0]?.isEmpty == false }
        return scored.grouped { variantID in
            blockSamples.firstIndex { !$0.isDisjoint(with: samples[variantID] ?? []) }
        }
    }

    /// Returns the largest groups of variants that share a protocol, as ids, in the order of their first rows. Real videos and
    /// controls are never grouped with models.
    private static func largestGroups(_ variants: [Variant]) -> [[String]] {
        let kinds = variants.uniqued { ["\($0.competes)"] + $0.protocolNames }
        let groups = kinds.flatMap { variant in
            let sameRole = variants.filter { $0.competes == variant.competes }
            return variant.protocolNames.sorted().map { name in
                sameRole.filter { $0.protocolNames.contains(name) }.map(\.id)
            }
        }
        let size = groups.map(\.count).max()
        return groups.filter { $0.count == size }.uniqued()
    }

    private static func reason(toExclude variant: Variant) -> String {
        guard variant.isReal != true else { return "real videos" }
        return variant.isControl == true ? "repeats the input image" : variant.protocolText
    }
}

extension Variant {
    /// The names of the protocols under which the videos may be compared.
    var protocolNames: [String] { protocols ?? [Variant.nativeProtocol] }

    package var protocolText: String {
        protocolNames.contains(Variant.nativeProtocol)
            ? "original size and length"
            : "converted to the protocol \(protocolNames.joined(separator: ", "))"
    }
}

/// The sample counts of a variant that lacks more than a tenth of the expected samples, and is therefore not ranked.
package struct Shortage: Hashable, Sendable {
    var samples: Int
    var expected: Int
    private var unit = "sample"

    var text: String {
        samples == 0 ? "other samples" : "\(samples) of \(CountText.text(expected, unit))"
    }

    /// Counts the videos of a deleted checkpoint, which may lack seeds as well as samples.
    fileprivate init(of variant: Variant, in content: ReportContent) {
        samples = content.storedVideos[variant.id]?.count ?? 0
        expected = content.testSet.videos(of: variant)
        unit = "video"
    }

    /// Whether a variant that lacks this many samples is still ranked. It may lack a tenth of them.
    package static func tolerates(_ lacking: Int, of expected: Int) -> Bool { 10 * lacking <= expected }

    /// Returns nil if the variant has enough samples.
    private init?(_ samples: Int, of expected: Int) {
        guard !Self.tolerates(expected - samples, of: expected) else { return nil }
        self.samples = samples
        self.expected = expected
    }

    /// Finds the variants that lack samples, given the samples of each variant id.
    ///
    /// A sample is expected if at least half of the variants have it, so one variant with extra samples does not make the
    /// others incomplete. If the variants have no samples in common, none lacks any.
    static func all(_ samples: [String: Set<String>]) -> [String: Shortage] {
        func all(_ kept: [String: Set<String>]) -> [String: Shortage] {
            let counts = [String: Int](kept.values.joined().map { ($0, 1) }, uniquingKeysWith: +)
            let expected = counts.filter { 2 * $0.value >= kept.count }
            let found = kept.compactMapValues { variantSamples in
                Shortage(variantSamples.count { expected[$0] != nil }, of: expected.count)
            }
            // Repeat without the incomplete variants, because further samples may then reach half of the remaining ones.
            return found.isEmpty
                ? found : found.merging(all(kept.filter { found[$0.key] == nil })) { first, _ in first }
        }
        return samples.areDisjoint ? [:] : all(samples)
    }

    /// Finds the incomplete variants from set sizes alone. It assumes that larger sets contain the samples of smaller ones.
    static func all(sizes: [String: Int]) -> [String: Shortage] {
        all(sizes.mapValues { size in Set((0..<size).map(String.init)) })
    }
}

extension [String: Set<String>] {
    /// Whether at least two variants have samples, and no sample belongs to two variants.
    var areDisjoint: Bool {
        let filled = values.filter { !$0.isEmpty }
        return filled.count > 1 && filled.reduce(0) { $0 + $1.count } == Set(filled.joined()).count
    }
}

/// The variants that are ranked in one metric, and the shared samples that their means, tests and marks are computed from.
package struct CommonSamples: Sendable {
    /// The samples for which all ranked variants have a value. The set is empty for distribution metrics.
    package var names: Set<String> = []
    /// Whether some variants have further samples, which their means exclude.
    package var isPartial = false
    /// Ids of the ranked variants with a value, in the tables' order.
    package private(set) var variantIDs: [String]
    /// Variants that are ranked in other metrics and have too few samples in this one.
    private(set) var short: [String: Shortage]
    private var categories: Set<String> = []
    private let idSet: Set<String>

    private init(variantIDs: [String], short: [String: Shortage]) {
        self.variantIDs = variantIDs
        self.short = short
        idSet = Set(variantIDs)
    }

    /// Whether the mean of a variant is limited to the common samples.
    package func limits(_ variantID: String) -> Bool { isPartial && idSet.contains(variantID) }

    /// Whether a video counts in a mean.
    ///
    /// - Parameter category: nil for the mean over all. Where a category has no common sample, variants keep their own.
    package func includes(_ video: ReportContent.VideoKey, category: String?) -> Bool {
        if !limits(video.variantID) || names.contains(video.sample) { return true }
        guard let category else { return false }
        return !categories.contains(category)
    }

    /// Finds the ranked variants and their shared samples for each metric id.
    static func all(in content: ReportContent, ranked: [String]) -> [String: CommonSamples] {
        func common(_ variants: some Collection<String>, _ short: [String: Shortage]) -> CommonSamples {
            let variantIDs = Set(variants)
            return CommonSamples(
                variantIDs: ranked.filter { variantIDs.contains($0) && short[$0] == nil }, short: short)
        }
        var found: [String: CommonSamples] = [:]
        let rankedIDs = Set(ranked)
        let scores = content.scores.filter { $0.value != nil && rankedIDs.contains($0.video.variantID) }
        for (metric, scores) in Dictionary(grouping: scores, by: \.metric) {
            let samples = Dictionary(grouping: scores, by: \.video.variantID)
                .mapValues { Set($0.map(\.video.sample)) }
            guard !content.isSequential(metric) else {
                // Models that stop early lack nothing, and each keeps its own samples.
                found[metric] = common(samples.keys, [:])
                continue
            }
            var all = common(samples.keys, Shortage.all(samples))
            let sampleSets = all.variantIDs.compactMap { samples[$0] }
            all.names = sampleSets.dropFirst().reduce(sampleSets.first ?? []) { $0.intersection($1) }
            all.isPartial = !all.names.isEmpty && sampleSets.contains { $0.count > all.names.count }
            all.categories = Set(
                scores.lazy.filter { all.names.contains($0.video.sample) }.map(\.video.category))
            found[metric] = all
        }
        for (metric, values) in Dictionary(grouping: content.setValues, by: \.metric) {
            let sizes = Dictionary(
                values.filter { rankedIDs.contains($0.variantID) }.map { ($0.variantID, $0.videos) }
            ) { first, _ in first }
            found[metric] = common(sizes.keys, Shortage.all(sizes: sizes))
        }
        return found
    }
}

extension ReportContent {
    /// Which variants are ranked with each other.
    package var rankedVariants: RankedVariants { RankedVariants(self) }
}
