import Benchmarks
import Checkpoints
import Files
import Foundation
import Harness
import Hashing
import Reports
import SourceCommit
import Store

/// Merges the shards of a plan into one store, as if one process had computed everything.
///
/// A shard is one job's part of a sweep, made with `--shard 2/4`, and has its own folder and database. The merge first checks
/// that all shards agree with each other and with the plan, and that each is there once and has finished. It then copies their
/// rows, and links or copies their videos.
public struct ShardMerge {
    private let plans: [RunPlan]
    private let planFile: String
    private let folders: [SweepFolder]
    private let codeVersion: String?
    /// Matches the custom models of the shards. If it is nil, they must have the same keys in all shards.
    var programs: ShardPrograms?
    /// Gives each shard of a training the plans with its own checkpoints.
    var checkpoints: ShardCheckpoints?
    /// The inputs of each plan, for naming the files that differ from a shard's.
    var inputs: [RunInputs] = []

    /// One shard, as read from its folder.
    private struct Part {
        var folder: SweepFolder
        var database: String
        var shard: ShardRecord
        /// The plans that it must have.
        var plans: [RunPlan]
        /// The run of each test set of the plan.
        var runs: [Run]
    }

    private struct Run {
        var plan: RunPlan
        /// Every version that has made a part of it, not only the last.
        var versions: Set<String>
        var isInterrupted: Bool
        var libraries: LibraryVersions?
        var deviceChecks: [DeviceComparison]

        var versionText: String { versions.sorted().joined(separator: ", ") }
    }

    /// Prepares a merge.
    ///
    /// - Parameters:
    ///   - plans: the resolved plans of the sweep.
    ///   - planFile: what errors call them.
    ///   - codeVersion: the version that must have made the shards; nil for any, if it is the same for all.
    public init(_ plans: [RunPlan], planFile: String, folders: [String], codeVersion: String? = nil) {
        self.plans = plans
        self.planFile = planFile
        self.codeVersion = codeVersion
        self.folders = folders.map { SweepFolder($0) }
    }

    /// Checks that the folders are all shards of the plan, with the same weights, protocols and versions, and merges
    /// them into `target`.
    ///
    /// - Throws: `RunnerError.shards` for absent, repeated or unfinished ones, `RunnerError.unlike` naming both sides
    ///   of a disagreement, `StoreError`. Nothing is written before all checks have passed.
    public func join(into target: SweepFolder) throws -> Store {
        try join(into: target, observer: SilentObserver())
    }

    /// - Parameter observer: is told of libraries that differ. They do not prevent the merge, as nodes are updated one by one.
    func join(into target: SweepFolder, observer: any RunObserver) throws -> Store {
        let parts: [Part]
        if let jobs = try? SlurmCluster.submission(in: target), jobs.folders(in: target) == folders {
            parts = try check(submitted: jobs, in: target)
        } else {
            let versionsAlreadyMerged = try Self.versions(in: target)
            parts = try check { !versionsAlreadyMerged.contains($0) }
        }
        var libraries: [String: LibraryVersions] = [:]
        for part in parts {
            libraries["shard \(part.shard.position)"] = Self.libraries(of: part.runs)
        }
        if let differences = LibraryVersions.differences(among: libraries) {
            observer.report(.warning(differences))
        }
        let store = try target.open(.joined)
        for part in parts {
            // The rows come first: a shard that contradicts the store is rejected before any file has moved.
            try store.copy(.shard, from: part.database)
            // A link where the disk is the same, else a copy.
            try store.record(part.folder.videoDirectory.placeFiles(in: target.videoDirectory, linking: true))
        }
        try recordMachines(of: parts, in: store)
        try target.supersedeShards(in: store)
        return store
    }

    private static func libraries(of runs: [Run]) -> LibraryVersions? {
        runs.compactMap(\.libraries).reduce(nil) { $1.adding($0) }
    }

    /// Records the libraries and device checks of all shards in the merged runs, which otherwise describe the machine of only
    /// one.
    private func recordMachines(of parts: [Part], in store: Store) throws {
        let records = try store.runs()
        for index in plans.indices {
            guard let libraries = Self.libraries(of: parts.map { $0.runs[index] }) else { continue }
            let hashes = try parts.map { try $0.plans[index].hash }
            for record in records where hashes.contains(record.planHash) {
                try store.changeMachine(of: record.id) { machine in
                    machine.libraries = libraries.adding(machine.libraries)
                    machine.add(parts.flatMap { $0.runs[index].deviceChecks })
                }
            }
        }
    }

    /// Checks the shards of a Slurm submission. Unfinished tasks are reported first, because they explain any other difference.
    private func check(submitted jobs: SlurmCluster.Submission, in target: SweepFolder) throws -> [Part] {
        func reject(where isUnfinished: (SweepFolder) throws -> Bool) throws {
            let shards = try folders.indices.filter { try isUnfinished(folders[$0]) }.map { $0 + 1 }
            guard !shards.isEmpty else { return }
            throw RunnerError.shards(SlurmStatus.unfinished(shards), advice: jobs.advice)
        }
        try reject { folder in
            guard folder.lastSaved != nil else { return true }
            let store = try Store(path: folder.store, access: .readOnly)
            defer { try? store.close() }
            return try store.shard()?.finished == nil
        }
        do {
            // Tasks reuse the work of earlier submissions, whatever version did it, as a single process would.
            return try check { _ in false }
        } catch let error as RunnerError {
            guard let submitted = SlurmCluster.submissionDate(in: target) else {
                throw error
            }
            // A shard that has saved nothing since the submission holds older results, which explains the difference.
            try reject { ($0.lastSaved ?? submitted) < submitted }
            throw error
        }
    }

    /// The versions of i2vbench that made the results of a folder.
    private static func versions(in folder: SweepFolder) throws -> Set<String> {
        guard folder.lastSaved != nil else { return [] }
        let store = try Store(path: folder.store, access: .readOnly)
        defer { try? store.close() }
        return Set(try store.runs().flatMap { try store.engines(run: $0.id).map(\.code) })
    }

    /// Reads all shards, and checks them against each other and against the plan.
    ///
    /// - Parameter mustMatch: a shard may have reused work of an earlier version of i2vbench. This says whether that version is
    ///   included when the versions of the shards are compared.
    private func check(earlierVersion mustMatch: (String) -> Bool) throws -> [Part] {
        let parts = try folders.map { try part($0, earlierVersion: mustMatch) }
        guard let first = parts.first else {
            throw RunnerError.shards("no shards", advice: "Name the folder of every shard.")
        }
        // The shards are compared with each other first, which shows better which of them differs.
        for part in parts.dropFirst() {
            for (run, other) in zip(part.runs, first.runs) where run.versions != other.versions {
                throw RunnerError.unlike(
                    first.folder.path, part.folder.path, what: "the version of i2vbench",
                    first: other.versionText, second: run.versionText)
            }
            guard part.plans == first.plans else { continue }
            try requireSame(first.runs.map(\.plan), first.folder.path, part)
        }
        for part in parts {
            if let run = part.runs.first(where: { $0.versions.contains(where: SourceCommit.isUnknown) }) {
                throw RunnerError.shards(
                    "unknown version of i2vbench in \(part.folder.path): \(run.versionText)",
                    advice: "Run the shard again with an i2vbench that has its resource files beside it.")
            }
            if let codeVersion, let run = part.runs.first(where: { $0.versions != [codeVersion] }) {
                throw RunnerError.unlike(
                    planFile, part.folder.path, what: "the version of i2vbench", first: codeVersion,
                    second: run.versionText)
            }
            try requireSame(part.plans, planFile, part)
        }
        try requireEveryShard(parts)
        return parts
    }

    private func part(_ folder: SweepFolder, earlierVersion mustMatch: (String) -> Bool) throws -> Part {
        let plans = try checkpoints?.plans(ofShard: folder.path) ?? plans
        let database =
            try programs?.database(at: folder.store, ofShard: folder.path, for: plans) ?? folder.store
        let store = try Store(path: database, access: .readOnly)
        defer { try? store.close() }
        guard let shard = try store.shard() else {
            throw RunnerError.shards(
                "\(folder.path) is not a shard of a plan",
                advice: "Create shards with `i2vbench sweep PLAN --shard i/n`.")
        }
        // The newest first: a plan that has changed since leaves its earlier runs in the store.
        let storedRuns = try store.runsByRequest().map(store.run).map {
            (record: $0, plan: try $0.decodedPlan())
        }
        let hashes = try storedRuns.map { try $0.plan.hash }
        let runs = try plans.map { plan in
            // Prefer a run of the same plan. Otherwise take one of the same test set, so that an error can name the difference.
            let hash = try plan.hash
            let matching = hashes.indices.filter { hashes[$0] == hash }
            let indexByHash =
                matching.first { storedRuns[$0].plan.invocation.reportFolder == plan.invocation.reportFolder }
                ?? matching.first
            let indexByName = storedRuns.firstIndex {
                $0.plan.invocation.reportFolder == plan.invocation.reportFolder
            }
            guard
                let index = indexByHash ?? indexByName
                    ?? storedRuns.firstIndex(where: { $0.plan.testSet.id == plan.testSet.id })
            else {
                throw RunnerError.unlike(
                    planFile, folder.path, what: "the test sets",
                    first: plans.map(\.testSet.id).joined(separator: ", "),
                    second: storedRuns.reversed().map(\.plan.testSet.id).uniqued().joined(separator: ", "))
            }
            let (record, found) = storedRuns[index]
            if found.testSet.hash != plan.testSet.hash,
                let (_, today) = zip(plans, inputs).first(where: { candidate, _ in candidate == plan })
            {
                try requireSameFiles(today, as: RunInputs(run: record.id, in: store), of: folder)
            }
            let versions = Set(try store.engines(run: record.id).map(\.code))
                .filter { $0 == record.codeVersion || mustMatch($0) }
            return Run(
                plan: found, versions: versions.isEmpty ? [record.codeVersion] : versions,
                isInterrupted: record.state == .interrupted, libraries: record.libraries,
                deviceChecks: record.deviceChecks)
        }
        return Part(folder: folder, database: database, shard: shard, plans: plans, runs: runs)
    }

    private func requireSameFiles(_ today: RunInputs, as earlier: RunInputs, of shard: SweepFolder) throws {
        let changes = today.differingFiles(since: earlier)
        guard !changes.isEmpty else { return }
        let more = changes.count > 3 ? ", and \(changes.count - 3) more" : ""
        throw RunnerError.shards(
            "the test set's contents differ from those of \(shard.path): \(changes.prefix(3).joined(separator: ", "))\(more)",
            advice:
                "Repeat the shards' commands, which reuse the finished videos, and merge again.")
    }

    /// Checks that all shards belong to one division, and that each of its shards is there once and is finished.
    private func requireEveryShard(_ parts: [Part]) throws {
        let first = parts[0]
        let count = first.shard.count
        if let other = parts.first(where: { $0.shard.count != count }) {
            throw RunnerError.shards(
                "\(first.folder.path) is one of \(count) shards, \(other.folder.path) one of \(other.shard.count)",
                advice: "Name only the folders of one division, such as `i2vbench merge \(planFile) "
                    + "\(first.folder.path) …`.")
        }
        for position in 1...count {
            let partsAtPosition = parts.filter { $0.shard.position == position }
            let name = "shard \(position)/\(count)"
            let command = "i2vbench sweep \(planFile) --shard \(position)/\(count)"
            guard let only = partsAtPosition.first else {
                throw RunnerError.shards("\(name) is missing", advice: "Run `\(command)`.")
            }
            guard partsAtPosition.count == 1 else {
                throw RunnerError.shards(
                    "\(name) is given twice: \(partsAtPosition.map(\.folder.path).joined(separator: " and "))",
                    advice: "Name one of them.")
            }
            guard only.shard.finished != nil, !only.runs.contains(where: \.isInterrupted) else {
                throw RunnerError.shards(
                    "\(name) in \(only.folder.path) is not finished",
                    advice: "Resume it with `\(command) --out \(only.folder.path)`.")
            }
        }
    }
}

extension ShardMerge {
    /// The aspects in which two plans can differ, each with its name and the text that an error shows for a plan.
    private static let aspects: [(what: String, text: @Sendable (RunPlan) throws -> String)] = [
        ("the test set", { "\($0.testSet.id) \($0.testSet.version)" }), ("the protocol", settings),
        ("the test set's contents", { "\($0.testSet.id), hash \($0.testSet.hash.prefix(12))…" }),
        ("the samples", { "\($0.selection.count): \($0.selection.joined(separator: ", "))" }),
        ("the seeds", { SeedList.describe($0.seeds) }), ("the weights", { $0.weights }),
        ("the variants", { $0.variants.map(\.id).joined(separator: ", ") }),
        ("the source code of custom models", revisions), ("the models' weights or settings", generators),
        ("the video files", { $0.encoding }), ("the arithmetic", { $0.arithmeticText }),
        ("the metrics", { $0.metrics.map { "\($0.id) \($0.version)" }.joined(separator: ", ") }),
        ("the metrics' weights", weights),
        ("the reference videos", reference),
        ("their plans", { try $0.hash }),
        // A metric that one side had no weights for would have a value for some videos only.
        ("the available weights", missing),
    ]

    private static func settings(_ plan: RunPlan) -> String {
        let settings = plan.testSet.settings
        return "\(settings.width)×\(settings.height), \(settings.frames) frames, "
            + "\(settings.framesPerSecond) fps"
    }

    private static func revisions(_ plan: RunPlan) -> String {
        let revisions = plan.variants.compactMap { $0.generator?.settings["program"] }.uniqued()
        return "code with the hash " + revisions.map { "\($0.prefix(12))…" }.joined(separator: ", ")
    }

    private static func generators(_ plan: RunPlan) throws -> String {
        try plan.variants.map { "\($0.id): \(try CanonicalJSON.text($0.generator))" }.joined(separator: "; ")
    }

    private static func weights(_ plan: RunPlan) -> String {
        plan.metrics.map { metric in
            let parts = (metric.components ?? []).map { "\($0.extractor) \($0.weights.sha256.prefix(12))" }
            return "\(metric.id): \(metric.unavailable == nil ? parts.joined(separator: " ") : "unavailable")"
        }.joined(separator: "; ")
    }

    /// Describes the reference set. Its title is not used, because that depends on the version that recorded it.
    private static func reference(_ plan: RunPlan) -> String {
        guard let reference = plan.reference else { return "none" }
        return reference.hash.isEmpty
            ? "those of the test set" : "files with the hash \(reference.hash.prefix(12))…"
    }

    private static func missing(_ plan: RunPlan) -> String {
        let ids = plan.metrics.filter { $0.unavailable != nil }.map(\.id)
        return "without \(ids.isEmpty ? "none" : ids.joined(separator: ", "))"
    }

    /// Throws `RunnerError.unlike` with the first aspect in which a shard differs from the plans.
    private func requireSame(_ plans: [RunPlan], _ name: String, _ part: Part) throws {
        for (plan, run) in zip(plans, part.runs) {
            for (what, text) in Self.aspects {
                let first = try text(plan)
                let second = try text(run.plan)
                guard first == second else {
                    throw RunnerError.unlike(name, part.folder.path, what: what, first: first, second: second)
                }
            }
        }
    }
}
