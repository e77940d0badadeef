import Files
import Foundation
import Harness
import Store

/// Chooses the shards to merge from a results folder, which may hold shards of several plans and of several divisions, such as
/// `1-of-2` next to `1-of-4`.
///
/// A shard is one job's part of a sweep, and a division is all shards with the same total count. The first of these is chosen:
///
/// 1. the newest division whose shards have all finished the current plan;
/// 2. the shards of the last Slurm submission, unless it was for another plan and some shard has begun the current one;
/// 3. the newest division that has begun the current plan, or else the newest of all.
struct ShardChoice {
    private struct Candidate {
        var folder: String
        /// The shard that the folder holds, if any.
        var shard: ShardRecord?
        var hasPlan = false
        var requestTime = 0.0
    }

    let folders: [String]
    private let leftovers: [String]

    /// - Parameters:
    ///   - plans: those of the merge; nil if they depend on the choice.
    ///   - checkpoints: has the plans of each shard of a training.
    init(in results: SweepFolder, for plans: [RunPlan]?, checkpoints: ShardCheckpoints? = nil) throws {
        let hashes = try plans.map { try Set($0.map { try $0.hash }) }
        let candidates = try results.shardFolders.map { folder in
            try Self.candidate(folder, checkpoints?.plans(ofShard: folder) ?? plans)
        }
        let newestFirst = candidates.filter { $0.shard != nil }.sorted { $0.requestTime > $1.requestTime }
        let divisions = newestFirst.grouped(by: \.shard?.count)
        let completeDivision = divisions.first { division in
            let finished = division.filter { $0.hasPlan && $0.shard?.finished != nil }
            return Set(finished.map(\.shard?.position)).count == division[0].shard?.count
        }
        let begunDivision = divisions.first { $0.contains(where: \.hasPlan) }

        // Without a complete division, the merge says what the most likely one lacks.
        let submission = try? SlurmCluster.submission(in: results)
        let submittedHashes = submission?.planHashes.map(Set.init) ?? hashes
        let prefersSubmission = begunDivision == nil || submittedHashes == hashes
        let chosen: [String]
        if completeDivision == nil, prefersSubmission, let submission {
            chosen = submission.folders(in: results).map(\.path)
        } else {
            let division = completeDivision?.filter(\.hasPlan) ?? begunDivision ?? divisions.first ?? []
            chosen = results.shardFolders.filter(division.map(\.folder).contains)
        }
        folders = chosen
        leftovers = candidates.filter { $0.shard != nil }.map(\.folder).filter { !chosen.contains($0) }
    }

    private static func candidate(_ path: String, _ plans: [RunPlan]?) throws -> Candidate {
        let folder = SweepFolder(path)
        guard PathKind(at: folder.store) != nil else { return Candidate(folder: path) }
        let store = try Store(path: folder.store, access: .readOnly)
        defer { try? store.close() }
        let storedHashes = try store.runs().map { try $0.decodedPlan().hash }
        return Candidate(
            folder: path, shard: try store.shard(),
            hasPlan: try plans?.allSatisfy { try storedHashes.contains($0.hash) } ?? false,
            requestTime: try store.lastExperiment()?.requested ?? 0)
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
