import Files
import Planning
import Store
import StoredWork
import Synchronization

/// Lets a merge join the shards of a running training, which may have had other checkpoints for each of them.
///
/// Each shard is checked against the plan with its own checkpoints. The merged run has those that all shards have, and the deleted
/// ones with the videos that they got.
package final class ShardCheckpoints: Sendable {
    private let driver: EvaluationDriver
    /// Shards mostly agree, and resolving reads the whole test set.
    private let plansByHash = Mutex<[String: RunPlan]>([:])

    /// Returns nil if the plan has no training.
    package init?(_ driver: EvaluationDriver) {
        guard driver.plan.run.generators.contains(where: { !$0.trainingFolders.isEmpty }) else { return nil }
        self.driver = driver
    }

    /// The plans that a shard must have; nil if it has not begun them all.
    package func plans(ofShard folder: String) throws -> [RunPlan]? {
        guard let stored = try lastPlans(ofShard: folder) else { return nil }
        return try zip(driver.requests, stored).map { request, shardPlan in
            let hash = try "\(shardPlan.hash) \(request.reportFolder ?? "")"
            if let known = plansByHash.withLock({ $0[hash] }) { return known }
            var resolver = driver.context.resolver(.copies)
            resolver.shardPlan = shardPlan
            let plan = try driver.context.withSettings(driver.compute, isScoring: false) {
                try driver.plan.resolve(request, with: resolver).plan
            }
            plansByHash.withLock { $0[hash] = plan }
            return plan
        }
    }

    /// The checkpoints that all shards have, as `Variant.checkpointKey`; nil if none has any, which the merge then explains.
    package func common(to folders: [String]) throws -> Set<String>? {
        let lists = try folders.compactMap(lastPlans).joined().map {
            Set($0.variants.compactMap(\.checkpointKey))
        }
        guard let first = lists.first, !lists.allSatisfy(\.isEmpty) else { return nil }
        return lists.reduce(first) { $0.intersection($1) }
    }

    private func lastPlans(ofShard folder: String) throws -> [RunPlan]? {
        let path = folder + "/store.sqlite"
        guard PathKind(at: path) == .file else { return nil }
        let store = try Store(path: path, access: .readOnly)
        defer { try? store.close() }
        let newestFirst = try store.runsByRequest().map { try store.run($0).decodedPlan() }
        let plans = driver.requests.compactMap { request in
            newestFirst.first { $0.invocation.reportFolder == request.reportFolder }
        }
        return plans.count == driver.requests.count ? plans : nil
    }
}
