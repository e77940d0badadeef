import Files
import Foundation
import Harness
import Store

/// The shards of a results folder whose results its own store does not have yet.
///
/// A shard is one job's part of a sweep, in `shards/2-of-4/`. Until `i2vbench merge` has run, commands such as `show` use this
/// type to read the shards together with the main database. A shard counts as merged if the main database has a later experiment,
/// or current results for all its plans.
package struct UnmergedShards: Sendable, Equatable {
    private struct FolderState: Equatable {
        var folder: SweepFolder
        var date: Date
        /// The time at which its last experiment was requested, as in `ExperimentRecord`.
        var requested: Double
        /// The plans of its last experiment, and those of them that are current.
        var plans: Set<String> = []
        var currentPlans: Set<String> = []
    }

    private let folder: SweepFolder
    /// The shards, in the order in which they were requested.
    private let shards: [FolderState]

    /// Returns nil if the folder has no unmerged shards.
    package init?(in path: String) throws {
        folder = SweepFolder(path)
        var unmerged = try folder.shardFolders.map(SweepFolder.init).compactMap(Self.saved)
        if !unmerged.isEmpty, let merged = try Self.saved(folder) {
            unmerged.removeAll {
                $0.requested < merged.requested || $0.plans.isSubset(of: merged.currentPlans)
            }
        }
        guard !unmerged.isEmpty else { return nil }
        shards = unmerged.sorted { $0.requested < $1.requested }
    }

    /// Reads the state of a folder's last experiment, or returns nil for a folder without results.
    private static func saved(_ folder: SweepFolder) throws -> FolderState? {
        guard let date = folder.lastSaved else { return nil }
        let store = try Store(path: folder.store, access: .readOnly)
        defer { try? store.close() }
        guard let experiment = try store.lastExperiment() else { return nil }

        var saved = FolderState(folder: folder, date: date, requested: experiment.requested)
        for testSet in experiment.testSets where testSet.status != .outdated {
            guard let run = testSet.run else { continue }
            let plan = try store.run(run).decodedPlan().version.key
            saved.plans.insert(plan)
            if testSet.status == .current { saved.currentPlans.insert(plan) }
        }
        return saved
    }

    /// Marks the merged results as outdated where the shards work on another plan.
    package func outdate(_ results: inout ExperimentResults) throws {
        for (index, testSet) in results.testSets.enumerated() {
            guard let run = testSet.run else { continue }
            let plan = try run.store.run(run.id).decodedPlan().version.key
            if shards.last?.plans.contains(plan) == false { results.testSets[index].run?.status = .outdated }
        }
    }

    /// The results of the folder with those of the shards, for reading.
    package func open() throws -> Store {
        try Store.overview(
            of: folder.lastSaved == nil ? nil : folder.store, shards: shards.map(\.folder.store))
    }

    /// Says that results are preliminary, and how old they are.
    package var note: String {
        let dates = shards.map(\.date).sorted()
        let ages = [dates[dates.count - 1], dates[0]].map {
            AgeText.text(seconds: -$0.timeIntervalSinceNow)
        }
        return "These are the results of \(CountText.text(shards.count, "shard")) before the merge, saved "
            + "\(ages.uniqued().joined(separator: " to ")) ago. Distribution metrics such as FVD come with the merge."
    }
}

/// Formats the age of a backup.
package enum AgeText {
    /// Returns a text such as `40 s`, `12 min` or `3 h`.
    package static func text(seconds: Double) -> String {
        switch seconds {
        case ..<90: "\(Int(max(0, seconds).rounded(.up))) s"
        case ..<5400: "\(Int((seconds / 60).rounded())) min"
        default: "\(Int((seconds / 3600).rounded())) h"
        }
    }
}
