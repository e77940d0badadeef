import Files
import Foundation
import Planning
import Store
import StoredWork
import Workers

/// Prepares the databases of shards for a merge if the plan has custom models, which are the user's scripts.
///
/// Videos are stored under a key that identifies the script's code. Each shard chooses that key before the script has read any
/// file, so shards can have different keys for the same model. This type compares the files that the script has really read. If
/// they agree with the plan's, it makes a temporary copy of the shard's database with the plan's keys; otherwise it throws. The
/// copies last as long as this object.
package final class ShardPrograms {
    private let programs: ExternalPrograms
    private var copies: [PartialFile] = []

    package init(_ context: EvaluationContext) { programs = context.programs }

    /// A variant or metric of the plan, with the shard's record of it.
    private struct MatchedProgram {
        var code: ProgramCode
        var record: ProgramRecord
    }

    /// A run of a shard, with its keys replaced by the plan's.
    private struct Run {
        var id: Int64
        var plan: RunPlan
        var variants: [Variant] = []
        /// The new program records of `variants`, by their former keys.
        var records: [String: ProgramRecord] = [:]
        var matchedPrograms: [MatchedProgram] = []
    }

    /// The path of the database to merge for a shard. Differences in anything but files are left to the merge.
    ///
    /// - Throws: `RunnerError.shards`, which names the files that differ.
    package func database(at path: String, ofShard folder: String, for plans: [RunPlan]) throws -> String {
        guard plans.contains(where: { $0.inputs.programs != nil }), PathKind(at: path) == .file else {
            return path
        }
        let store = try Store(path: path, access: .readOnly)
        defer { try? store.close() }
        let runs = try plans.compactMap { try runToRekey(for: $0, in: store, folder: folder) }
        guard !runs.isEmpty else { return path }

        let scratch = try PartialFile(
            for: FileManager.default.temporaryDirectory.path + "/i2vbench-shard", isFolder: true)
        copies.append(scratch)
        let copy = try Store(path: scratch.path + "/store.sqlite")
        try copy.replaceContents(with: path)
        for run in runs {
            try copy.rekey(
                run: run.id, plan: CanonicalJSON.text(run.plan), planHash: run.plan.hash,
                variants: run.variants,
                arithmetic: run.plan.arithmetic,
                programs: run.records)
        }
        try copy.close()
        return copy.path
    }

    /// Returns the shard's run of `plan` with the plan's keys. Returns nil if the shard already has those keys, or has no such
    /// run.
    private func runToRekey(for plan: RunPlan, in store: Store, folder: String) throws -> Run? {
        let hash = try plan.hash
        var changedFiles: [String]?
        let newestFirst = try store.runsByRequest().map(store.run)
        for stored in newestFirst.filter({ $0.planHash == hash }) + newestFirst {
            let run = try rekeyed(Run(id: stored.id, plan: stored.decodedPlan()), like: plan, in: store)
            guard try run.plan.hash == hash else { continue }
            let changes = try run.matchedPrograms.flatMap { try $0.code.changes(inShard: $0.record) }
            if changes.isEmpty {
                for program in run.matchedPrograms { program.code.addFiles(of: program.record) }
                return stored.planHash == hash ? nil : run
            }
            changedFiles = changedFiles ?? changes.uniqued()
        }
        guard let changedFiles, let shard = try store.shard() else { return nil }
        throw RunnerError.shards(
            "shard \(shard.position)/\(shard.count) in \(folder) was made with another version of "
                + RunWarnings.listed(changedFiles),
            advice:
                "Restore that version, or run the shard again. --keep-videos accepts an edit that changes no video."
        )
    }

    private func rekeyed(_ stored: Run, like plan: RunPlan, in store: Store) throws -> Run {
        var run = stored
        for (index, former) in (stored.plan.inputs.programs ?? []).enumerated() {
            guard let planned = plan.inputs.programs?.first(where: { $0.user == former.user }),
                case let codes = programs.codes(withKey: planned.key), let code = codes.first
            else { continue }
            // A shard has no record of a variant that it has made no video of.
            if let record = try store.program(former.key) {
                guard code.isSameVariant(as: record) else { continue }
                run.matchedPrograms += codes.map { MatchedProgram(code: $0, record: record) }
            }
            guard let position = run.plan.variants.firstIndex(where: { $0.id == former.user }),
                var settings = plan.variants.first(where: { $0.id == former.user })?.generator?.settings
            else { continue }
            let promptKey = GeneratorIdentity.negativePromptKey
            settings[promptKey] = run.plan.variants[position].generator?.settings[promptKey]
            run.plan.variants[position].generator?.settings = settings
            run.plan.inputs.programs?[index] = planned
            run.records[former.key] = code.record
            run.variants.append(run.plan.variants[position])
        }
        return run
    }
}
