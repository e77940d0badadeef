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
import StoredWork
import Tensor

/// Resolves the plan of each test set and downloads the weights that the plans need.
extension EvaluationDriver {
    /// A plan that is resolved as far as possible before any weights are downloaded.
    struct Draft {
        var resolved: ResolvedPlan
        var downloads: NeededWeights
        var hasStandInGenerator: Bool
    }

    /// Resolves all plans and downloads their missing weights.
    ///
    /// Every plan is drafted first. So a wrong path is reported before a download of gigabytes, and the samples decide which
    /// weights are of use.
    func plans(_ observer: any RunObserver, _ interruption: Interruption)
        throws -> [ResolvedPlan]
    {
        let resolver = context.resolver(part == .joined ? .copies : .everything)
        guard !context.isOffline, part != .joined else {
            let resolvedPlans = try requests.map { try self.plan.resolve($0, with: resolver) }
            try checkNamedMetrics(in: resolvedPlans)
            if part != .joined { for resolved in resolvedPlans { try checkEncoder(for: resolved) } }
            return resolvedPlans
        }
        try NeededWeights(promptsOf: requests, locator: context.locator)
            .download(settings: context.downloads, observer: observer, interruption: interruption)
        let drafts = try requests.map { try draft($0, resolver) }
        try checkNamedMetrics(in: drafts.map(\.resolved))
        for draft in drafts { try checkEncoder(for: draft.resolved) }
        let downloads = NeededWeights(joining: drafts.map(\.downloads), locator: context.locator)
        if !downloads.isEmpty, mayDownload {
            let resultBytes = try announceBeforeDownload(drafts, resolver).reduce(0) { $0 + $1.disk }
            if let warning = diskWarning(for: downloads, resultBytes: resultBytes) {
                observer.report(.warning(warning))
            }
        }
        try downloads.download(settings: context.downloads, observer: observer, interruption: interruption)
        return try zip(requests, drafts).map { request, draft in
            let isFinal = !draft.hasStandInGenerator && !draft.downloads.hasArrivals
            return isFinal ? draft.resolved : try self.plan.resolve(request, with: resolver)
        }
    }

    /// Throws if no test set can compute a metric that the user has named. The check is skipped if the command selects only
    /// some test sets, or repeats a recorded experiment.
    func checkNamedMetrics(in resolvedPlans: [ResolvedPlan]) throws {
        guard hasAllTestSets, context.originalStore == nil else { return }
        try resolvedPlans.requireNamedMetrics()
    }

    /// Whether neither `--offline` nor an environment variable forbids downloads.
    var mayDownload: Bool {
        guard !context.isOffline else { return false }
        if let settings = context.downloads { return settings.offlineVariable == nil }
        return DownloadSettings.offlineVariable(in: ProcessInfo.processInfo.environment) == nil
    }

    /// Returns a warning if the weights will not fit on their disk. The results are counted too if they go to the same disk.
    package func diskWarning(for downloads: NeededWeights, resultBytes: Int) -> String? {
        guard mayDownload else { return nil }
        return DiskShortage.find(
            for: downloads.files, besides: .init(folder: home.path, bytes: resultBytes),
            locator: context.locator,
            availableBytes: context.downloads?.availableBytes)?.warning
    }

    /// Announces the estimated cost of each plan, so that users learn before a long download that the work takes days or does
    /// not fit into memory.
    private func announceBeforeDownload(_ drafts: [Draft], _ resolver: PlanResolver) throws -> [PlanEstimate]
    {
        let store =
            PathKind(at: context.storePath) == nil
            ? nil : try Store(path: context.storePath, access: .readOnly)
        var earlier = PlannedVideos()
        return try zip(requests, drafts).map { request, draft in
            let resolved = try asIfDownloaded(draft, request, resolver)
            let estimate = try PlanEstimate(
                resolved, store: store, others: [], jobs: context.jobs,
                shared: earlier.videos(sharedWith: resolved),
                triesDevice: announce != nil && !leavesDeviceToWorkers)
            try earlier.add(resolved)
            announce?(resolved.plan, estimate, !draft.downloads.isEmpty)
            return estimate
        }
    }

    /// Returns the plan as it will be after the download, for estimates. Random weights stand in for the missing ones.
    func asIfDownloaded(_ draft: Draft, _ request: RunConfiguration, _ resolver: PlanResolver) throws
        -> ResolvedPlan
    {
        // An offline command runs without its missing networks, so they take no time. Without its generator it cannot run at
        // all, so that estimate is for the day when all weights are there.
        let awaitsWeights = mayDownload || draft.hasStandInGenerator
        guard !draft.downloads.metrics.isEmpty, awaitsWeights else { return draft.resolved }
        var resolver = resolver
        resolver.hasStandInGenerators = draft.hasStandInGenerator
        return try self.plan.resolve(withStandIns(request), with: resolver)
    }

    /// Throws if videos are still to be generated and the H.264 encoder is missing. Each of them would otherwise fail after it
    /// has been generated. Finished videos can be scored without the encoder.
    func checkEncoder(for resolved: ResolvedPlan) throws {
        guard resolved.makesVideos, case .h264 = resolved.encoding, !FFmpegLibrary.writesH264 else { return }
        let stored = try withStoreForReading { try $0?.videos(of: resolved.request(RunEnvironment())) ?? [] }
        for (index, variant) in resolved.plan.variants.enumerated() where variant.kind != .imported {
            let finished = stored.count { $0.variantIndex == index && $0.status == .finished }
            if finished < resolved.plan.videoCount(ofVariant: index) {
                try FFmpegLibrary.requireH264(for: context.folder.path)
            }
        }
    }

    func draft(_ configuration: RunConfiguration, _ resolver: PlanResolver) throws -> Draft {
        let needed = try NeededWeights(
            of: [configuration], testSetRegistry: context.testSetRegistry, locator: context.locator)
        func draftWithStandIn() throws -> Draft {
            var resolver = resolver
            resolver.hasStandInGenerators = true
            let resolved = try self.plan.resolve(configuration, with: resolver)
            return Draft(resolved: resolved, downloads: needed.used(by: resolved), hasStandInGenerator: true)
        }

        if mayDownload, needed.replacesFallbackModel { return try draftWithStandIn() }
        do {
            let resolved = try self.plan.resolve(configuration, with: resolver)
            return Draft(
                resolved: resolved, downloads: needed.used(by: resolved).asOptional,
                hasStandInGenerator: false)
        } catch is CheckpointError where !needed.ofGenerators.isEmpty {
            // A generator is identified by its weights, so it cannot be planned without any.
            return try draftWithStandIn()
        }
    }

    /// Returns the configuration with random weights in place of those that are still to be downloaded. They take the same time
    /// to run.
    private func withStandIns(_ configuration: RunConfiguration) throws -> RunConfiguration {
        var result = configuration
        let definition = try context.testSetRegistry.definition(configuration.task.testSet)
        result.generatorWeights =
            configuration.generatorWeights ?? configuration.weights ?? definition.weights.rawValue
        var sources = WeightChoice(configuration.metricWeights(on: definition)).entries
        // The sources after the official one are used only if the download fails.
        if mayDownload, let official = sources.firstIndex(of: .official) {
            sources.removeSubrange((official + 1)...)
        }
        result.weights = WeightChoice.list(sources + [.synthetic(salt: "stand-in")]).description
        return result
    }
}
