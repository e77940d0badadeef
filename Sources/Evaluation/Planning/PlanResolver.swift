import Analysis
import Benchmarks
import Checkpoints
import Files
import Foundation
import Generators
import Hashing
import Media
import Metrics
import Tensor

/// Turns the options for one test set into a `ResolvedPlan`, which has everything that is needed to run it.
///
/// 1. `RunSources` reads the samples, finished videos and reference videos, and matches them with each other.
/// 2. `PlannedVariants` lists the models with their settings.
/// 3. `PlannedClips` decides which frames of the reference videos each video is compared with.
/// 4. `RunPlan` records all that as plain values for the database.
///
/// Steps 3 and 4 depend on the metrics. They are repeated if an optional metric turns out to be impossible and is dropped.
public struct PlanResolver: Sendable {
    let testSetRegistry: TestSetRegistry
    let locator: WeightLocator
    let programs: ExternalPrograms
    let host: any PlanningHost
    /// Networks of an earlier plan with the same weights, which may be loaded.
    package var networks: FeatureExtractors?
    /// Takes the place of a missing dataset in a dry run.
    package var outline: DatasetOutline?
    /// Whether random weights take the place of the generators' official ones, which are still to be downloaded.
    package var hasStandInGenerators = false
    /// The plan of a shard whose checkpoints take the place of those that a training has now.
    package var shardPlan: RunPlan?

    /// Makes a resolver.
    ///
    /// - Parameter programs: the cache of the user's scripts and their descriptions.
    package init(
        testSetRegistry: TestSetRegistry, locator: WeightLocator, programs: ExternalPrograms,
        host: any PlanningHost
    ) {
        self.testSetRegistry = testSetRegistry
        self.locator = locator
        self.programs = programs
        self.host = host
    }

    /// Resolves the configuration of one test set.
    ///
    /// - Throws: `RunnerError.unknown` with the nearest names, `TestSetError`, `GeneratorError` and
    ///   `CheckpointError` for files of the user's that cannot be used. A metric whose official weights are missing or do not
    ///   load is no error: the plan says why it is unavailable.
    package func resolve(_ configuration: RunConfiguration) throws -> ResolvedPlan {
        try Limits.check(configuration)
        var sources = try sources(configuration)
        try convert(&sources, toProtocol: configuration.comparison)
        let planned = sources.generators?.variants ?? []
        let generated =
            try shardPlan.map { PlannedCurves(planned, like: $0, configuration) }
            ?? PlannedCurves(planned, configuration, host) { try self.samples(of: sources, for: []) }
        let variants = try PlannedVariants(sources, generated: generated, configuration)
        try Limits.checkVideos(
            samples: sources.samples.count, variants.variants.map(\.variant), seeds: configuration.seeds.count
        )
        for variant in variants.variants { try variant.abilities?.check(configuration.compute.precision) }
        let samples = try samples(of: sources, for: variants.variants)
        if variants.variants.contains(where: { $0.variant.kind == .generated }),
            let warning = try warningAboutRenamed(samples, of: sources.testSet)
        {
            sources.warnings.append(warning)
        }
        let features = networks ?? FeatureExtractors(WeightChoice(sources.weights), locator: locator)

        func completed(with metrics: [any Metric]) throws -> ResolvedPlan {
            var sources = sources
            sources.selection.metrics = metrics
            let testSet = try RunPlan.TestSetReference(
                sources.testSet, variants.settings, metrics: metrics.map(\.descriptor.id))
            let clips = try clips(sources, variants, samples, testSetHash: testSet.hash, configuration)
            let plan = try plan(of: testSet, sources, samples, clips, features, configuration)
            return try resolved(plan, sources, samples, clips, features, configuration)
        }
        guard !configuration.onlyGenerates else { return try completed(with: []) }
        let whole = Draft(features: features, complete: completed)
        let draft = Draft(features: features) {
            try withMetricsOfCommonFormat($0, names: configuration.chosenMetrics, whole)
        }
        let result = try withMetrics(sources.selection.metrics, of: configuration, draft)
        try result.plan.requireOneStride()
        return result
    }

    private func withMetrics(_ metrics: [any Metric], of configuration: RunConfiguration, _ draft: Draft)
        throws -> ResolvedPlan
    {
        let names = configuration.chosenMetrics
        guard configuration.usesDefaultMetrics else {
            return try withChosenMetrics(metrics, names: names, draft)
        }
        if configuration.addsMainMetrics { return try withMainMetrics(beside: metrics, draft) }
        return try configuration.untilDecided.isEmpty
            ? withMetricsOfTestSet(metrics, names: names, draft) : draft.complete(metrics)
    }

    private func samples(of sources: RunSources, for variants: [PlannedVariant]) throws -> [SampleRecord] {
        try PlanningProgress.map(sources.selection.numberedSamples, "reading input image") { numberedSample in
            let input = sources.readInput.map {
                InputImage(of: numberedSample.sample, in: sources.testSet, read: $0)
            }
            if let input { for variant in variants { try variant.check(input, of: numberedSample.sample) } }
            return try SampleRecord(
                numberedSample.sample, position: numberedSample.position, testSet: sources.testSet,
                input: input)
        }
    }

    /// Builds the `RunPlan`, which is the part that the database keeps.
    private func plan(
        of testSet: RunPlan.TestSetReference, _ sources: RunSources, _ samples: [SampleRecord],
        _ clips: PlannedClips,
        _ features: FeatureExtractors, _ configuration: RunConfiguration
    ) throws -> RunPlan {
        let variants = clips.variants.variants
        var metrics = try sources.selection.metrics.map {
            try Self.info($0, features, in: configuration.compute)
        }
        clips.pairs?.mark(&metrics)
        var plan = RunPlan(
            configuration, testSet, sources.samples, variants, metrics, weights: sources.weights)
        if testSet.settings != sources.testSet.protocolSettings {
            plan.prescribed = sources.testSet.protocolSettings
        }
        plan.testSet.nameData(of: configuration)
        plan.testSet.chosenCategories = configuration.categories.uniqued().unlessEmpty
        plan.inputs.declaredGroups = sources.groups.unlessEmpty
        for option in sources.generators?.unusedOptions ?? [] { plan.removeFromCommand(option) }

        plan.files = sources.files
        let matching = (clips.pairs?.notes ?? []).map(Note.routine)
        for note in sources.selection.notes + matching + sources.matching.warnings { plan.files?.note(note) }
        if let summary = sources.matchSummary { plan.files?.replaceExplanations(with: summary) }
        try addFacts(to: &plan, sources, samples, clips)
        plan.findings.notes += sources.notes + clips.variants.notes
        plan.findings.hasRecordedFactors = true

        if metrics.contains(where: \.readsImageWindow) {
            let windows = try clips.frames.imageWindows(
                of: variants, samples, in: sources.testSet)
            if windows.contains(where: { $0 != nil }) { plan.hashed.imageWindows = windows }
        }
        plan.hashed.cuts = clips.cuts
        plan.realClips = clips.pairs?.contents
        plan.inputs.clipGaps = clips.pairs?.gaps
        return plan
    }

    /// Completes the plan with the generators, metrics and references that are needed to run it.
    private func resolved(
        _ plan: RunPlan, _ sources: RunSources, _ samples: [SampleRecord], _ clips: PlannedClips,
        _ features: FeatureExtractors, _ configuration: RunConfiguration
    ) throws -> ResolvedPlan {
        var plan = plan
        var reference = clips.reference
        clips.frames.complete(&plan, reference: &reference.source)
        let referenceClips = try ClipTable(plan, planner: clips.frames)
        if let referenceClips { reference.cut(to: referenceClips) }
        plan.reference = reference.planned
        let available = zip(sources.selection.metrics, plan.metrics).compactMap { metric, info in
            info.unavailable == nil && !(metric is RatedMetric) ? metric : nil
        }
        let rated = try sources.ratings(in: plan)
        plan.findings.notes += rated.notes
        var resolved = ResolvedPlan(
            plan: plan, testSet: sources.testSet, samples: samples, sources: clips.variants.variants,
            metrics: available, features: features, encoding: configuration.encoding,
            reference: reference.source)
        resolved.settingWarnings =
            (sources.generators?.warnings ?? []) + resolved.programWarnings + clips.frames.unusedOptions
            + (try versionWarnings(for: sources.testSet))
        resolved.clipWarnings =
            try (sources.warnings + plan.avoidableFacts).map(Note.warning) + foreseenDoubts(in: plan, clips)
        resolved.cutWarnings = referenceClips?.warnings ?? []
        resolved.hasShortReferences = referenceClips?.hasShortVideos ?? false
        if let referenceClips, referenceClips.hasOnlyShortVideos {
            let advice = referenceClips.adviceOnShortVideos.map { "; \($0)" } ?? ""
            resolved.referenceObstacle = "the reference videos are too short" + advice
        }
        resolved.ratings = rated.ratings
        resolved.awaitedModels = clips.frames.awaitedModels
        resolved.videoTable = sources.finished.selected
        resolved.pairs = clips.pairs
        resolved.checkedPairs = clips.checkedPairs
        if outline == nil { resolved.namedMetrics = sources.selection.namedMetrics }

        plan.inputs.programs = resolved.plannedPrograms
        PlannedInputs(resolved).describeOwnInputs(of: sources.finished.all, in: &plan)
        plan.waiveWeights(unusedBy: samples, asked: configuration.metrics ?? [])
        resolved.plan = plan
        try sources.selection.stopping?.complete(&resolved)
        return resolved
    }

    /// Describes a metric for the plan. If its weights are missing, `unavailable` has the reason and the remedy.
    static func info(_ metric: any Metric, _ features: FeatureExtractors, in compute: Compute) throws
        -> MetricInfo
    {
        var info = metric.descriptor.info
        guard !(metric is RatedMetric) else { return info }
        info.describesSets = metric is any SetMetric
        info.inputs = metric.descriptor.inputs.isEmpty ? nil : metric.descriptor.inputs
        do {
            info.components =
                try (metric as? CustomMetric).map { [$0.component] }
                ?? features.weights(of: metric.descriptor, in: compute)
        } catch let error as CheckpointError {
            guard var absence = error.absence else { throw error }
            absence.remedy = absence.remedy.replacing("\n", with: " ")
            info.unavailable = absence
        }
        return info
    }

    /// After a test set's version was raised, the same command starts a new run. This says how to continue the old one.
    private func versionWarnings(for testSet: any TestSet) throws -> [String] {
        guard testSet.definition.clipStride != nil else { return [] }
        let versions = try host.storedVersions(ofTestSet: testSet.id)
        guard let earlier = versions.last, !versions.contains(testSet.version) else { return [] }
        return [
            "the results folder has a run of \(testSet.id) \(earlier), which keeps its protocol. This is a new run of "
                + "version \(testSet.version); to continue the old one, add --suite-version \(testSet.id)@\(earlier)"
        ]
    }

}

extension RunConfiguration {
    /// Whether the user has named no metrics, or has named `default` among them.
    package var usesDefaultMetrics: Bool { metrics?.count != chosenMetrics.count }

    /// The metrics and groups that the user has named, without `default`.
    package var chosenMetrics: [String] {
        (metrics ?? []).filter { $0.lowercased() != MetricRegistry.defaultGroup }
    }

    /// Whether the main metrics are added to the defaults. Datasets keep the metrics of their protocols, and a run that stops
    /// early has no distribution metrics.
    package var addsMainMetrics: Bool {
        usesDefaultMetrics && untilDecided.isEmpty && task.testSet == "folder"
    }
}

extension Compute {
    /// The name of the CPU tier or the kind of device, which is recorded with new results.
    package var kernels: String { device == .cpu ? "\(tier)" : device.kind }
}
