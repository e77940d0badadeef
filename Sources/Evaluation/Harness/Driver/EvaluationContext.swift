import Benchmarks
import Checkpoints
import Downloads
import Files
import Hashing
import Metrics
import Planning
import Running
import Store
import StoredWork
import Tensor

/// The state that the evaluations of one command share: the results folder, the database, the weights and the division of the
/// work.
package struct EvaluationContext: Sendable {
    package var folder: ResultFolder
    /// The path of the database. If it is nil, the database is `store.sqlite` in the results folder.
    package var store: String?
    package var testSetRegistry: TestSetRegistry
    package var locator: WeightLocator
    /// Whether to go without missing weights instead of downloading them.
    package var isOffline = false
    /// Where missing weights are downloaded from; nil for the servers that the environment names.
    package var downloads: DownloadSettings?
    /// How many videos are scored in parallel; nil for as many as are good for this machine.
    package var jobs: Int?
    /// Whether to retry files that crashed the program before.
    package var retriesCrashed = false
    /// Whether to compute everything anew instead of copying finished work from other results folders.
    package var recomputes = false
    package var role = ProcessRole.alone
    /// Opens the database that a dry run reads if shards have results that are not merged yet.
    package var overview: (@Sendable () throws -> Store?)?
    /// The folders of shards and of a backup, whose videos the command may reuse.
    package var spareFolders: [String] = []
    /// Networks of an earlier evaluation with the same weights, which may be loaded already.
    var networks: FeatureExtractors?
    /// Whether the user declares the last edits of custom models and metrics harmless.
    package var keepsVideos = false
    /// Whether pages and pictures are written. Without them, the database gets the same contents.
    package var writesReports = true
    /// The databases of the shards in a merge. They also identify the code of custom models and metrics.
    package var otherStores: [String] = []
    /// The database of the experiment that the command repeats. It identifies the code of scripts, but supplies no videos.
    package var originalStore: String?
    /// The id of the repeated run in `originalStore`. A limit on the number of samples selects the samples of that run.
    package var originalRun: Int64?
    /// The folders of the shards that a merge joins. It takes no videos from the other `spareFolders`.
    package var mergedFolders: [String]?
    var programs = ExternalPrograms()
    var survey = NeighbourSurvey()

    package init(folder: ResultFolder, testSetRegistry: TestSetRegistry, locator: WeightLocator) {
        self.folder = folder
        self.testSetRegistry = testSetRegistry
        self.locator = locator
    }

    /// A copy that has forgotten what it knew of scripts and of other results folders, which may have changed since the last
    /// evaluation.
    package var withNewPrograms: EvaluationContext {
        var context = self
        context.programs = ExternalPrograms()
        context.survey = NeighbourSurvey()
        return context
    }

    package var storePath: String { store ?? folder.path + "/store.sqlite" }

    /// The paths of all databases whose results may be mixed. The command's own database is the first.
    var stores: [String] {
        let original = originalStore.map { [$0] } ?? []
        return [storePath] + otherStores + original + spareFolders.map { $0 + "/store.sqlite" }
    }

    /// The databases of the other results folders in `runs/`, called neighbours, and of their shards. A command copies finished
    /// work from them. The list is empty if the user has chosen the results folder or wants everything recomputed.
    var neighbours: [String] {
        guard folder.isDefault, !recomputes else { return [] }
        let usedFolders = Set(stores.map { $0.parentFolder.realFolder })
        let folders = FolderAlias.otherNames(in: ResultFolder.root).map { "\(ResultFolder.root)/\($0)" }
        let ofShards = folders.flatMap { Store.paths(in: $0 + "/shards") }
        return (Store.paths(in: ResultFolder.root) + ofShards).filter {
            !usedFolders.contains($0.parentFolder.realFolder)
        }
    }

    func resolver(_ access: StoredResults.Access) -> PlanResolver {
        var results = StoredResults(stores: stores, access: access)
        results.folder = store == nil ? folder : nil
        results.keepsVideos = keepsVideos
        results.spareStores = (mergedFolders ?? spareFolders).map { $0 + "/store.sqlite" }
        results.acceptsOtherPaths = !otherStores.isEmpty || originalStore != nil
        results.neighbours = { [self] in survey.programRecords(in: neighbours) }
        if let originalStore, let originalRun { results.original = (originalStore, originalRun) }

        var resolver = PlanResolver(
            testSetRegistry: testSetRegistry, locator: locator, programs: programs, host: results)
        resolver.networks = networks
        return resolver
    }

    /// Runs `body` with a device and its arithmetic, and with the hashes of files that earlier processes have read.
    func withSettings<Result>(
        _ compute: Compute, isScoring: Bool = true, _ body: () throws -> Result
    ) throws -> Result {
        // Videos are hashed before the first one is scored. Files that fit into `room` stay in memory and are not read twice.
        let room = isScoring ? min(1 << 30, ProcessMemory.available / 16) : 0
        let digests = FileDigests(known: Store.digests(at: storePath), journal: locator.digests, room: room)
        return try FileDigests.$current.withValue(digests) {
            try ResultsLocation.$folder.withValue(folder.path) {
                try Compute.$current.withValue(compute, operation: body)
            }
        }
    }
}

/// The role of a process when one command uses several devices.
package enum ProcessRole: Sendable {
    /// The process does all the work itself.
    case alone
    /// Plans, has other processes generate and score the videos, then computes distribution metrics and reports.
    case coordinator(any ShardProcesses)
    /// Generates and scores one shard of one plan, in the coordinator's store.
    case worker(plan: Int, Shard)
}

/// Starts one process for each device. Each works on a shard of the plan.
package protocol ShardProcesses: Sendable {
    /// Returns when all processes have ended.
    ///
    /// - Parameters:
    ///   - plan: index of the plan among those of the command.
    ///   - poll: called now and then while they work.
    /// - Throws: `CancellationError` after an interruption, `RunnerError` if a process has failed.
    func run(plan: Int, interruption: Interruption, poll: () throws -> Void) throws
}

/// Opens a store that needs more than its path, such as one that has a backup or is merged from shards.
package protocol ResultStorage: Sendable {
    func open(for resolvedPlans: [ResolvedPlan], observer: any RunObserver) throws -> Store
    /// Adds to the store what other stores of the same results have finished. Called before any work.
    func take(_ work: [EarlierWork], into store: Store, observer: any RunObserver) throws
    /// Called last, also after an interruption or an error.
    func finish(_ store: Store) throws
}
