import Statistics

/// Which systems are ranked with each other. Different protocols are never mixed, and
/// a system that lacks more than a tenth of the samples takes none away from the others.
public struct RankedSystems: Sendable, Codable, Equatable {
    /// A system that is not ranked.
    public struct Apart: Sendable, Codable, Equatable {
        package var system: String
        package var reason: String
        /// Whether it only lacks samples.
        package private(set) var isShort = false

        init(system: String, reason: String, isShort: Bool) {
            (self.system, self.reason, self.isShort) = (system, reason, isShort)
        }

        private enum CodingKeys: String, CodingKey { case system = "variant", reason }
    }

    /// Ids of the ranked systems; empty if no two are comparable, one if all others lack samples.
    public var ranked: [String]
    /// The systems that are not ranked.
    public var apart: [Apart]
    /// Ids of the systems whose videos are used for correlations.
    public var pooled: [String]
    /// Ids of the systems that share samples, if several such blocks have no sample in common. Systems are then compared within
    /// their block, and none is ranked.
    package private(set) var blocks: [[String]]?

    private enum CodingKeys: String, CodingKey { case ranked, apart, pooled, blocks }

    package init(_ content: ReportContent) {
        // Where several groups are as large, the systems that belong to all of them; never a single one.
        let groups = Self.largestGroups(content.systems.filter(\.competes))
        let members = groups.map(Set.init)
        let shared = (groups.first ?? []).filter { id in members.allSatisfy { $0.contains(id) } }
        let alike = shared.count > 1 ? shared : []
        let scored = content.scoredSamples
        // Of a system with values of sets alone, no samples are known; the sizes of its sets count, metric by metric.
        let withSets = Set(content.setValues.map(\.system))
        let counted = alike.filter { scored[$0] != nil || !withSets.contains($0) }
        let samples = Dictionary(uniqueKeysWithValues: counted.map { ($0, scored[$0] ?? []) })
        let blocks = Self.blocks(of: counted, samples)
        let hasBlocks = blocks.count { $0.count > 1 } > 1
        self.blocks = hasBlocks ? blocks : nil
        let short = content.stopping == nil && !hasBlocks ? Shortage.all(samples) : [:]
        let ranked = hasBlocks ? [] : alike.filter { short[$0] == nil }
        self.ranked = ranked
        pooled = Self.largestGroups(content.systems).first ?? []
        let rankedIDs = Set(ranked)
        let inBlocks = Set(hasBlocks ? counted : [])
        apart = content.systems.filter { !rankedIDs.contains($0.id) }.map { system in
            let reason =
                inBlocks.contains(system.id)
                ? "other samples than some models"
                : short[system.id]?.text ?? Self.reason(toExclude: system)
            return Apart(system: system.id, reason: reason, isShort: short[system.id] != nil)
        }
    }

    /// Divides systems into the groups that are connected by shared samples, in the order of their first rows.
    private static func blocks(of systems: [String], _ samples: [String: Set<String>]) -> [[String]] {
        var blockSamples: [Set<String>] = []
        for system in systems {
            let own = samples[system] ?? []
            let touched = blockSamples.filter { !$0.isDisjoint(with: own) }
            blockSamples.removeAll { !$0.isDisjoint(with: own) }
            blockSamples.append(touched.reduce(own) { $0.union($1) })
        }
        let scored = systems.filter { samples[$0]?.isEmpty == false }
        return scored.grouped { system in
            blockSamples.firstIndex { !$0.isDisjoint(with: samples[system] ?? []) }
        }
    }

    /// Ids of systems that share a protocol, real videos and controls apart; in the order of their first rows.
    private static func largestGroups(_ systems: [System]) -> [[String]] {
        let kinds = systems.uniqued { ["\($0.competes)"] + $0.protocolNames }
        let groups = kinds.flatMap { system in
            let alike = systems.filter { $0.competes == system.competes }
            return system.protocolNames.sorted().map { name in
                alike.filter { $0.protocolNames.contains(name) }.map(\.id)
            }
        }
        let size = groups.map(\.count).max()
        return groups.filter { $0.count == size }.uniqued()
    }

    private static func reason(toExclude system: System) -> String {
        guard system.isReal != true else { return "real videos" }
        return system.isControl == true ? "repeats the input image" : system.protocolText
    }
}

extension System {
    /// Names under which the videos may be compared.
    var protocolNames: [String] { protocols ?? [System.nativeProtocol] }

    package var protocolText: String {
        protocolNames.contains(System.nativeProtocol)
            ? "original size and length"
            : "converted to the protocol \(protocolNames.joined(separator: ", "))"
    }
}

/// How many of the samples a system has that lacks more than a tenth of them.
package struct Shortage: Hashable, Sendable {
    var samples: Int
    var expected: Int

    var text: String {
        samples == 0 ? "other samples" : "\(samples) of \(CountText.text(expected, "sample"))"
    }

    /// Whether a system that lacks this many is still ranked.
    package static func tolerates(_ lacking: Int, of expected: Int) -> Bool { 10 * lacking <= expected }

    /// nil for a system that has enough.
    private init?(_ samples: Int, of expected: Int) {
        guard !Self.tolerates(expected - samples, of: expected) else { return nil }
        (self.samples, self.expected) = (samples, expected)
    }

    /// By system, from the samples that each has. Expected are those that at least half of the systems have: one
    /// system with more than the others does not make them incomplete. Systems without common samples lack none.
    static func all(_ samples: [String: Set<String>]) -> [String: Shortage] {
        func all(_ kept: [String: Set<String>]) -> [String: Shortage] {
            let counts = [String: Int](kept.values.joined().map { ($0, 1) }, uniquingKeysWith: +)
            let expected = counts.filter { 2 * $0.value >= kept.count }
            let found = kept.compactMapValues { own in
                Shortage(own.count { expected[$0] != nil }, of: expected.count)
            }
            // Without those that lack samples, others may have to be expected.
            return found.isEmpty
                ? found : found.merging(all(kept.filter { found[$0.key] == nil })) { first, _ in first }
        }
        return samples.areDisjoint ? [:] : all(samples)
    }

    /// The same for sets, of which only the size is known: as if they shared the samples of the smaller ones.
    static func all(sizes: [String: Int]) -> [String: Shortage] {
        all(sizes.mapValues { size in Set((0..<size).map(String.init)) })
    }
}

extension [String: Set<String>] {
    /// Whether several systems have samples, and none is another's.
    var areDisjoint: Bool {
        let filled = values.filter { !$0.isEmpty }
        return filled.count > 1 && filled.reduce(0) { $0 + $1.count } == Set(filled.joined()).count
    }
}

/// What one metric ranks: the systems, and the samples that their means, tests and marks are about.
package struct CommonSamples: Sendable {
    /// The samples that all of the systems have a value for; none for metrics of sets.
    package var names: Set<String> = []
    /// Whether some of the systems have more, which their means leave out.
    package var isPartial = false
    /// Ids of the ranked systems with a value, in the tables' order.
    package private(set) var systems: [String]
    /// Systems that are ranked in other metrics and have too few samples in this one.
    private(set) var short: [String: Shortage]
    private var categories: Set<String> = []
    private let members: Set<String>

    private init(systems: [String], short: [String: Shortage]) {
        self.systems = systems
        self.short = short
        members = Set(systems)
    }

    /// Whether the mean of a system is limited to the common samples.
    package func limits(_ system: String) -> Bool { isPartial && members.contains(system) }

    /// Whether a video counts in a mean.
    ///
    /// - Parameter category: nil for the mean over all. Where a category has no common sample, systems keep their own.
    package func includes(_ video: ReportContent.VideoKey, category: String?) -> Bool {
        !limits(video.system) || names.contains(video.sample)
            || category.map { !categories.contains($0) } == true
    }

    static func all(in content: ReportContent, ranked: [String]) -> [String: CommonSamples] {
        func common(_ systems: some Collection<String>, _ short: [String: Shortage]) -> CommonSamples {
            let systems = Set(systems)
            return CommonSamples(
                systems: ranked.filter { systems.contains($0) && short[$0] == nil }, short: short)
        }
        var found: [String: CommonSamples] = [:]
        let rankedIDs = Set(ranked)
        let scores = content.scores.filter { $0.value != nil && rankedIDs.contains($0.video.system) }
        for (metric, scores) in Dictionary(grouping: scores, by: \.metric) {
            let samples = Dictionary(grouping: scores, by: \.video.system)
                .mapValues { Set($0.map(\.video.sample)) }
            guard !content.isSequential(metric) else {
                // Models that stop early lack nothing, and each keeps its own samples.
                found[metric] = common(samples.keys, [:])
                continue
            }
            var all = common(samples.keys, Shortage.all(samples))
            let own = all.systems.compactMap { samples[$0] }
            all.names = own.dropFirst().reduce(own.first ?? []) { $0.intersection($1) }
            all.isPartial = !all.names.isEmpty && own.contains { $0.count > all.names.count }
            all.categories = Set(
                scores.lazy.filter { all.names.contains($0.video.sample) }.map(\.video.category))
            found[metric] = all
        }
        for (metric, values) in Dictionary(grouping: content.setValues, by: \.metric) {
            let sizes = Dictionary(
                values.filter { rankedIDs.contains($0.system) }.map { ($0.system, $0.videos) }
            ) { first, _ in first }
            found[metric] = common(sizes.keys, Shortage.all(sizes: sizes))
        }
        return found
    }
}

extension ReportContent {
    /// Which systems are ranked with each other.
    public var rankedSystems: RankedSystems { RankedSystems(self) }
}
