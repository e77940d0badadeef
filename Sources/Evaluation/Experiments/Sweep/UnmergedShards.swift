import Files
import Foundation
import Harness
import Store

/// The shards of a results folder whose results its own store does not have yet.
package struct UnmergedShards: Sendable, Equatable {
    private struct Saved: Equatable {
        var folder: SweepFolder
        var date: Date
    }

    private let folder: SweepFolder
    /// The oldest first.
    private let shards: [Saved]

    /// nil if there are none.
    package init?(in path: String) throws {
        folder = SweepFolder(path)
        let merged = folder.lastSaved
        var newer = folder.shardFolders.map(SweepFolder.init).compactMap { shard in
            shard.lastSaved.map { Saved(folder: shard, date: $0) }
        }
        if let merged {
            newer.removeAll { $0.date <= merged }
            guard !newer.isEmpty else { return nil }
            // Dates alone do not tell: merging a finished plan again writes nothing, and copying a folder changes them.
            let own = try Self.currentRuns(of: folder)
            let finished = Set(own.filter { $0.state == .finished }.map(\.planHash))
            let lastEnd = own.compactMap(\.finished).max() ?? ""
            newer = try newer.filter { shard in
                let runs = try Self.currentRuns(of: shard.folder)
                let isOlder = runs.compactMap(\.finished).max().map { $0 < lastEnd } ?? false
                return !isOlder && !finished.isSuperset(of: runs.map(\.planHash))
            }
        }
        guard !newer.isEmpty else { return nil }
        shards = newer.sorted { $0.date < $1.date }
    }

    private static func currentRuns(of folder: SweepFolder) throws -> [RunRecord] {
        let store = try Store(path: folder.store, access: .readOnly)
        defer { try? store.close() }
        return try store.currentRuns().suites.compactMap(\.run).map(store.run)
    }

    /// The results of the folder with those of the shards, for reading.
    package func open() throws -> Store {
        try Store.overview(
            of: folder.lastSaved == nil ? nil : folder.store, shards: shards.map(\.folder.store))
    }

    /// Says that results are preliminary, and how old they are.
    package var note: String {
        let ages = [shards[shards.count - 1], shards[0]].map {
            AgeText.text(seconds: -$0.date.timeIntervalSinceNow)
        }
        return "These are the results of \(CountText.text(shards.count, "shard")) before the merge, saved "
            + "\(ages.uniqued().joined(separator: " to ")) ago. Distribution metrics such as FVD come with the merge."
    }
}

package enum AgeText {
    /// Such as `40 s`, `12 min` or `3 h`.
    package static func text(seconds: Double) -> String {
        switch seconds {
        case ..<90: "\(Int(max(0, seconds).rounded(.up))) s"
        case ..<5400: "\(Int((seconds / 60).rounded())) min"
        default: "\(Int((seconds / 3600).rounded())) h"
        }
    }
}
