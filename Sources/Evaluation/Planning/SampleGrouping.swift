import Benchmarks
import Statistics

/// Decides which samples of a run are related, so that significance tests resample them together as one group.
///
/// Two prompts with the same input image, for example, are no independent evidence. Each `Source` gives one reason for such a
/// relation, and the groups of all sources are merged. A doubtful source is skipped if it would leave too few groups for a
/// test.
package struct SampleGrouping {
    /// One reason for samples to be related, such as a shared input image.
    private struct Source {
        var name: String
        /// The group of each sample, by its id.
        var groups: [String: String]
        /// Whether only names suggest the groups, and they are so large that they may be classes of clips instead of seeds.
        var mayBeClasses: Bool

        init(_ name: String, _ samples: [SampleRecord], label: (SampleRecord) -> String?) {
            self.name = name
            mayBeClasses =
                name == SampleGrouping.nameSource && !PresumedGroup.areLikelySeeds(samples.compactMap(label))
            groups = RelatedSamples.groups([samples.reduce(into: [:]) { $0[$1.id] = label($1) }])
        }
    }

    /// The group of each sample that is not alone.
    package private(set) var groups: [String: String] = [:]
    /// The note on which samples were grouped.
    package var notes: [Note] = []

    /// - Parameter declared: returns the group that a sample has from its manifest, or from the names of its videos.
    package init(_ samples: [SampleRecord], declared: (String) -> String?) {
        let needed = PairedPermutationTest.minimumClusters()
        guard samples.count >= needed else { return }
        func count(_ groups: [String: String]) -> Int { Self.groupCount(of: samples.count, in: groups) }

        let areDeclared = samples.allSatisfy { Self.manifestGroup(declared($0.id)) != nil }
        var used: [String] = []
        for source in Self.sources(of: samples, declared) where !source.groups.isEmpty {
            let joined = RelatedSamples.groups([groups, source.groups])
            // A manifest that puts every sample in a group has said which samples are independent.
            let isOverruled = areDeclared && source.name != Self.manifestSource
            let isDoubtful = isOverruled || source.mayBeClasses
            let leavesTooFewGroups = count(joined) < needed
            if leavesTooFewGroups, isDoubtful { continue }
            groups = joined
            used.append(source.name)
        }
        guard !used.isEmpty else { return }

        notes.append(
            .routine(
                "samples with the same \(used.joined(separator: " or ")) are resampled together: "
                    + "\(samples.count) samples form \(CountText.text(count(groups), "independent group"))"))
    }

    private static let manifestSource = "manifest group"
    private static let nameSource = "presumed prompt"

    /// Returns the group if a manifest has stated it, and nil if it was guessed or derived.
    private static func manifestGroup(_ group: String?) -> String? {
        PresumedGroup.isLabel(group) || SourceVideoGroup.isLabel(group) ? nil : group
    }

    private static func sources(of samples: [SampleRecord], _ declared: (String) -> String?) -> [Source] {
        let clipName = #/v_([A-Za-z]+_g[0-9]{2})_c[0-9]{2}/#
        return [
            Source("input image", samples, label: \.imageHash),
            Source("UCF-101 group", samples) { $0.id.firstMatch(of: clipName).map { String($0.1) } },
            Source(manifestSource, samples) { manifestGroup(declared($0.id)) },
            Source("source video", samples) {
                SourceVideoGroup.isLabel(declared($0.id)) ? declared($0.id) : nil
            },
            Source(nameSource, samples) {
                let group = declared($0.id)
                return PresumedGroup.isLabel(group) && !PresumedGroup.isOfFirstFrame(group) ? group : nil
            },
            Source("first frame", samples) {
                PresumedGroup.isOfFirstFrame(declared($0.id)) ? declared($0.id) : nil
            },
        ]
    }

    /// The number of units that tests resample: groups of related samples, and the other samples.
    fileprivate static func groupCount(of samples: Int, in groups: [String: String]) -> Int {
        samples - groups.count + Set(groups.values).count
    }
}

extension ResolvedPlan {
    var grouping: SampleGrouping { SampleGrouping(samples) { plan.inputs.declaredGroups?[$0] } }

    var independentGroups: Int { SampleGrouping.groupCount(of: samples.count, in: grouping.groups) }
}
