import Benchmarks
import Checkpoints
import Downloads
import Files
import Foundation
import Generators
import Media
import Planning
import Results
import Running
import Store
import Tensor

/// What `--dry-run` says of one plan.
package struct PlanPreview: Sendable {
    /// Where weights or a dataset are missing, stand-ins take their place.
    package var plan: RunPlan
    /// Includes the work that missing weights will do once they are downloaded.
    package var estimate: PlanEstimate
    /// Videos of this plan that an earlier plan of the same command generates.
    package var sharedVideos: Int
    package var downloads: NeededWeights
    /// Whether random weights stand in for a generator's official ones, which are missing.
    package var hasStandInGenerator: Bool
    /// Everything that would be skipped or fail.
    package var warnings: [String]
    /// The plan's notices, and what the dry run has found itself.
    package var notes: [String]
    /// Empty if nothing is generated, or the dataset is missing.
    package var firstRequests: [RequestPreview]
    package var samples: [SampleRecord]
    /// The videos of the plan that the results folder has.
    package var finishedVideos: [RunUnit]
    package var inputs: UnderstoodInputs
}

extension EvaluationDriver {
    /// A plan as far as it can be made before anything is downloaded.
    private struct Draft {
        var resolved: ResolvedPlan
        var downloads: NeededWeights
        var hasStandInGenerator: Bool
    }

    /// Resolves all plans, with the weights that can be downloaded.
    ///
    /// Every plan is drafted first. So a wrong path is reported before a download of gigabytes, and the samples decide which
    /// weights are of use.
    func plans(_ observer: any RunObserver, _ interruption: Interruption)
        throws -> [ResolvedPlan]
    {
        let resolver = context.resolver(mayWrite: part != .joined)
        guard !context.isOffline, part != .joined else {
            let plans = try requests.map { try $0.resolve($0.configuration, resolver) }
            if part != .joined { for plan in plans { try checkEncoder(for: plan) } }
            return plans
        }
        try NeededWeights(promptsOf: requests.map(\.configuration), locator: context.locator)
            .download(settings: context.downloads, observer: observer, interruption: interruption)
        let drafts = try requests.map { try draft($0, resolver) }
        for draft in drafts { try checkEncoder(for: draft.resolved) }
        if drafts.contains(where: { !$0.downloads.isEmpty }) { try announceBeforeDownload(drafts, resolver) }
        try NeededWeights(joining: drafts.map(\.downloads), locator: context.locator)
            .download(settings: context.downloads, observer: observer, interruption: interruption)
        return try zip(requests, drafts).map { request, draft in
            let isFinal = !draft.hasStandInGenerator && !draft.downloads.hasArrivals
            return isFinal ? draft.resolved : try request.resolve(request.configuration, resolver)
        }
    }

    /// Nobody should wait for gigabytes to learn that the work takes days.
    private func announceBeforeDownload(_ drafts: [Draft], _ resolver: PlanResolver) throws {
        guard let announce, DownloadSettings.offlineVariable(in: ProcessInfo.processInfo.environment) == nil
        else { return }
        let store =
            PathKind(at: context.storePath) == nil
            ? nil : try Store(path: context.storePath, access: .readOnly)
        var earlier = PlannedVideos()
        for (request, draft) in zip(requests, drafts) {
            let plan = try asIfDownloaded(draft, request, resolver)
            let estimate = try PlanEstimate(
                plan, store: store, others: [], jobs: context.jobs, shared: earlier.units(sharedWith: plan),
                triesDevice: !leavesDeviceToWorkers)
            try earlier.add(plan)
            announce(plan.plan, estimate)
        }
    }

    private func asIfDownloaded(_ draft: Draft, _ request: Request, _ resolver: PlanResolver) throws
        -> ResolvedPlan
    {
        guard !draft.downloads.metrics.isEmpty else { return draft.resolved }
        var resolver = resolver
        resolver.hasStandInGenerators = draft.hasStandInGenerator
        return try request.resolve(withStandIns(request.configuration), resolver)
    }

    /// Without its encoder, every video would fail after it has been generated. Finished ones can still be scored.
    private func checkEncoder(for resolved: ResolvedPlan) throws {
        guard resolved.makesVideos, case .h264 = resolved.encoding, !FFmpegLibrary.writesH264 else { return }
        let stored = try withStoreForReading { try $0?.units(of: resolved.request(RunEnvironment())) ?? [] }
        for (index, system) in resolved.plan.systems.enumerated() where system.kind != .imported {
            let finished = stored.count { $0.system == index && $0.status == .finished }
            if finished < resolved.members.count * max(1, system.seeds.count) {
                try FFmpegLibrary.requireH264(for: context.folder.path)
            }
        }
    }

    private func draft(_ request: Request, _ resolver: PlanResolver) throws -> Draft {
        let configuration = request.configuration
        let needed = try NeededWeights(of: [configuration], suites: context.suites, locator: context.locator)
        do {
            let resolved = try request.resolve(configuration, resolver)
            return Draft(
                resolved: resolved, downloads: needed.used(by: resolved).asOptional,
                hasStandInGenerator: false)
        } catch is CheckpointError where !needed.ofGenerators.isEmpty {
            // Its weights identify a generator, so there is no plan without any.
            var resolver = resolver
            resolver.hasStandInGenerators = true
            let resolved = try request.resolve(configuration, resolver)
            return Draft(resolved: resolved, downloads: needed.used(by: resolved), hasStandInGenerator: true)
        }
    }

    /// The configuration with random weights for the metrics whose own are still to be downloaded. They have the same cost.
    private func withStandIns(_ configuration: RunConfiguration) throws -> RunConfiguration {
        var result = configuration
        let weights =
            try configuration.weights ?? context.suites.definition(configuration.task.suite).weights.rawValue
        result.generatorWeights = configuration.generatorWeights ?? weights
        result.weights = "\(weights),synthetic:stand-in"
        return result
    }

    /// Says what the command would do. Nothing is computed, downloaded or written, and neither weights nor public datasets have
    /// to be there. The device may be another machine's.
    package func preview() throws -> [PlanPreview] {
        if part != .whole { try requests[0].configuration.checkSharding() }
        try SQLiteLibrary.require(for: context.storePath)
        try checkFolders()
        return try withStoreForReading { store in
            var earlier = PlannedVideos()
            let previews = try requests.map { try preview($0, store, after: &earlier) }
            try checkModelNames(in: previews.map(\.plan))
            try checkNames?(NameCatalog(previews.map { .init($0.plan, $0.samples, knowsSamples: false) }))
            return previews
        }
    }

    private func preview(_ request: Request, _ store: Store?, after earlier: inout PlannedVideos) throws
        -> PlanPreview
    {
        var resolver = context.resolver(mayWrite: false)
        let outline = try DatasetOutline(insteadOf: request.configuration.task, suites: context.suites)
        resolver.outline = outline
        var draft = try draft(request, resolver)
        try checkEncoder(for: draft.resolved)
        if context.isOffline, !draft.hasStandInGenerator,
            draft.resolved.plan.metrics.allSatisfy({ $0.unavailable == nil })
        {
            // Later sources in a list of weights have taken the place of all that is missing.
            draft.downloads = NeededWeights(joining: [])
        }
        let awaited = draft.downloads.metrics
        let complete = try asIfDownloaded(draft, request, resolver)
        var warnings = (outline.map { [$0.warning] } ?? []) + draft.resolved.settingWarnings
        if context.isOffline, !draft.downloads.isEmpty {
            let effect = draft.hasStandInGenerator ? "the command would fail" : "they would not be used"
            warnings.append(
                "official weights are missing and downloads are off, so \(effect); "
                    + "`\(draft.downloads.command)` downloads them")
        }
        let reuse = try reuseDecision(for: [draft.resolved])
        warnings = reuse.warnings + warnings
        warnings += try checkNetworks(of: draft.resolved)
        warnings += try PlanWarnings(draft.resolved, awaiting: awaited, decoder: nil).notices.map(\.text)
        if outline == nil { warnings += PlanWarnings.ofReferenceVideos(draft.resolved) }
        let bars = try BarSurvey(draft.resolved, store: store)
        warnings += bars.warnings
        let notes = draft.resolved.plan.findings.notices + bars.notes + reuse.notes
        warnings += [try OverwrittenVideos(of: complete, in: store).regenerationWarning].compactMap(\.self)
        let inputs = try UnderstoodInputs(draft.resolved, request.configuration)
        warnings += inputs.warnings
        let shared = try earlier.units(sharedWith: complete)
        try earlier.add(complete)
        let stored = try store?.units(of: complete.request(RunEnvironment())) ?? []
        return PlanPreview(
            plan: draft.resolved.plan,
            estimate: try estimate(
                complete, request, store, shared: shared, spareFolders: context.spareFolders),
            sharedVideos: shared.units.count, downloads: draft.downloads,
            hasStandInGenerator: draft.hasStandInGenerator, warnings: warnings, notes: notes,
            firstRequests: outline == nil ? GeneratorInputs(draft.resolved, decoder: nil).firstRequests : [],
            samples: complete.members,
            finishedVideos: try stored.filter {
                try $0.status == .finished
                    && !complete.hasLost($0, in: store, spareFolders: context.spareFolders)
            }, inputs: inputs)
    }

    /// Finds what generating would find when it loads the networks, on the CPU.
    private func checkNetworks(of resolved: ResolvedPlan) throws -> [String] {
        try Compute.$current.withValue(Compute(threads: compute.threads)) {
            try resolved.sources.uniqued(by: \.model).flatMap { try $0.abilities?.checkNetworks?() ?? [] }
                .uniqued()
        }
    }

    /// The plan of the first request as it is today, without stand-ins, and its remaining work.
    func planAsItIs() throws -> (plan: ResolvedPlan, estimate: PlanEstimate) {
        try withStoreForReading { store in
            let request = requests[0]
            let resolved = try request.resolve(request.configuration, context.resolver(mayWrite: false))
            return (resolved, try estimate(resolved, request, store))
        }
    }

    private func estimate(
        _ plan: ResolvedPlan, _ request: Request, _ store: Store?, shared: PlannedVideos.Shared = .init(),
        spareFolders: [String] = []
    ) throws -> PlanEstimate {
        let others = try storesAround(for: plan, of: request, store).compactMap {
            try? Store(path: $0, access: .readOnly)
        }
        return try PlanEstimate(
            plan, store: store, others: others, jobs: context.jobs, shared: shared, spareFolders: spareFolders
        )
    }

    private func withStoreForReading<Result>(_ body: (Store?) throws -> Result) throws -> Result {
        try compute.checkPrecision()
        return try context.withSettings(compute, isScoring: false) {
            if let overview = try context.overview?() { return try body(overview) }
            let exists = FileManager.default.fileExists(atPath: context.storePath)
            return try body(exists ? Store(path: context.storePath, access: .readOnly) : nil)
        }
    }
}
