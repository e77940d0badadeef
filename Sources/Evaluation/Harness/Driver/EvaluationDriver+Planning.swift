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

extension EvaluationDriver {
    /// A plan as far as it can be made before anything is downloaded.
    struct Draft {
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

    /// A metric is an error only if no test set can have it, so a command that selects some of them cannot tell. A recorded
    /// experiment is repeated as it was.
    func checkNamedMetrics(in resolvedPlans: [ResolvedPlan]) throws {
        guard hasAllTestSets, context.originalStore == nil else { return }
        try resolvedPlans.requireNamedMetrics()
    }

    private var mayDownload: Bool {
        guard !context.isOffline else { return false }
        if let settings = context.downloads { return settings.offlineVariable == nil }
        return DownloadSettings.offlineVariable(in: ProcessInfo.processInfo.environment) == nil
    }

    /// Says so if the weights will not fit on their disk, together with the results if those go there too.
    package func diskWarning(for downloads: NeededWeights, resultBytes: Int) -> String? {
        guard mayDownload else { return nil }
        return DiskShortage.find(
            for: downloads.files, besides: .init(folder: home.path, bytes: resultBytes),
            locator: context.locator,
            availableBytes: context.downloads?.availableBytes)?.warning
    }

    /// Nobody should wait for gigabytes to learn that the work takes days, or does not fit into memory.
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

    func asIfDownloaded(_ draft: Draft, _ request: RunConfiguration, _ resolver: PlanResolver) throws
        -> ResolvedPlan
    {
        guard !draft.downloads.metrics.isEmpty, !context.isOffline else { return draft.resolved }
        var resolver = resolver
        resolver.hasStandInGenerators = draft.hasStandInGenerator
        return try self.plan.resolve(withStandIns(request), with: resolver)
    }

    /// Without its encoder, every video would fail after it has been generated. Finished ones can still be scored.
    func checkEncoder(for resolved: ResolvedPlan) throws {
        guard resolved.makesVideos, case .h264 = resolved.encoding, !FFmpegLibrary.writesH264 else { return }
        let stored = try withStoreForReading { try $0?.videos(of: resolved.request(RunEnvironment())) ?? [] }
        for (index, variant) in resolved.plan.variants.enumerated() where variant.kind != .imported {
            let finished = stored.count { $0.variantIndex == index && $0.status == .finished }
            if finished < resolved.samples.count * max(1, variant.seeds.count) {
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
            // Its weights identify a generator, so there is no plan without any.
            return try draftWithStandIn()
        }
    }

    /// The configuration with random weights for the metrics whose own are still to be downloaded. They have the same cost.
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
