import Files
import Foundation
import Harness
import Store

/// Chooses the shards to merge from a results folder, which may hold shards of several plans and of several divisions, such as
/// `1-of-2` next to `1-of-4`.
struct ShardChoice {
    private struct Candidate {
        var folder: String
        /// The shard that the folder holds, if any.
        var shard: ShardRecord?
        var hasPlan = false
        var requested = 0.0
    }

    let folders: [String]
    private let leftovers: [String]

    init(in results: SweepFolder, for plans: [RunPlan]) throws {
        let hashes = Set(try plans.map { try $0.hash })
        let candidates = try results.shardFolders.map { try Self.candidate($0, hashes) }
        let newestFirst = candidates.filter { $0.shard != nil }.sorted { $0.requested > $1.requested }
        let divisions = newestFirst.grouped(by: \.shard?.count)
        let complete = divisions.first { division in
            let finished = division.filter { $0.hasPlan && $0.shard?.finished != nil }
            return Set(finished.map(\.shard?.position)).count == division[0].shard?.count
        }
        let begun = divisions.first { $0.contains(where: \.hasPlan) }

        // Without a complete division, the merge says what the most likely one lacks.
        let submission = try? SlurmCluster.submission(in: results)
        let isSubmitted = begun == nil || submission?.planHashes.map(Set.init) ?? hashes == hashes
        let chosen: [String]
        if complete == nil, isSubmitted, let submission {
            chosen = submission.folders(in: results).map(\.path)
        } else {
            let division = complete?.filter(\.hasPlan) ?? begun ?? divisions.first ?? []
            chosen = results.shardFolders.filter(division.map(\.folder).contains)
        }
        folders = chosen
        leftovers = candidates.filter { $0.shard != nil }.map(\.folder).filter { !chosen.contains($0) }
    }

    private static func candidate(_ path: String, _ hashes: Set<String>) throws -> Candidate {
        let folder = SweepFolder(path)
        guard PathKind(at: folder.store) != nil else { return Candidate(folder: path) }
        let store = try Store(path: folder.store, access: .readOnly)
        defer { try? store.close() }
        return Candidate(
            folder: path, shard: try store.shard(),
            hasPlan: hashes.isSubset(of: try store.runs().map { try $0.decodedPlan().hash }),
            requested: try store.lastExperiment()?.requested ?? 0)
    }

    /// Names the folders that were not chosen; nil if there are none.
    var note: Note? {
        guard !leftovers.isEmpty else { return nil }
        let names = leftovers.map { "shards/" + ($0 as NSString).lastPathComponent }
        return .routine(
            "left over from another plan or number of shards, and not merged: \(names.joined(separator: ", "))"
        )
    }
}
