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

/// The information that `--dry-run` prints about one plan.
package struct DryRunSummary: Sendable {
    /// The plan, with stand-ins for any weights or dataset that are missing.
    package var plan: RunPlan { resolved.plan }
    var resolved: ResolvedPlan
    /// The estimate includes the work that needs missing weights, unless downloads are off.
    package var estimate: PlanEstimate
    /// The number of this plan's videos that an earlier plan of the same command generates.
    package var sharedVideos: Int
    package var downloads: NeededWeights
    /// Whether random weights stand in for a generator's official ones, which are missing.
    package var hasStandInGenerator: Bool
    /// Everything that would be skipped or fail.
    package var warnings: [String]
    /// The plan's notes, and those that the dry run adds.
    package var notes: [String]
    /// The first requests to the generators. It is empty if nothing is generated, or the dataset is missing.
    package var firstRequests: [RequestPreview]
    package var samples: [SampleRecord]
    /// The videos of the plan that the results folder has.
    package var finishedVideos: [RunVideo]
    package var inputs: UnderstoodInputs
}

extension EvaluationDriver {
    /// Says what the command would do. Nothing is computed, downloaded or written, and neither weights nor public datasets have
    /// to be there. The device may be another machine's.
    package func preview() throws -> [DryRunSummary] {
        if part != .whole { try requests[0].checkSharding() }
        try SQLiteLibrary.require(for: context.storePath)
        try rejectSecrets()
        try checkFolders()
        return try withStoreForReading { store in
            var earlier = PlannedVideos()
            let previews = try requests.map { try preview($0, store, after: &earlier) }
            try checkNamedMetrics(in: previews.map(\.resolved))
            try checkNames(in: previews.map(\.resolved), knowsSamples: false)
            return previews
        }
    }

    private func preview(_ request: RunConfiguration, _ store: Store?, after earlier: inout PlannedVideos)
        throws
        -> DryRunSummary
    {
        var resolver = context.resolver(.dryRun)
        let outline = try DatasetOutline(insteadOf: request.task, testSetRegistry: context.testSetRegistry)
        resolver.outline = outline
        var draft = try draft(request, resolver)
        try checkEncoder(for: draft.resolved)
        if !mayDownload, !draft.hasStandInGenerator,
            draft.resolved.plan.metrics.allSatisfy({ $0.unavailable == nil })
        {
            // Later sources in a list of weights have taken the place of all that is missing.
            draft.downloads = NeededWeights(joining: [])
        }
        let awaited = draft.downloads.metrics
        let complete = try asIfDownloaded(draft, request, resolver)
        var warnings = (outline.map { [$0.warning] } ?? []) + draft.resolved.settingWarnings
        if !mayDownload, !draft.downloads.isEmpty {
            let effect = draft.hasStandInGenerator ? "the command would fail" : "they would not be used"
            warnings.append(
                "official weights are missing and downloads are off, so \(effect); "
                    + "`\(draft.downloads.command)` downloads them")
        }
        let reuse = try reuseDecision(for: [draft.resolved])
        warnings = reuse.warnings + warnings
        warnings += try checkNetworks(of: draft.resolved)
        warnings += try RunWarnings(draft.resolved, awaiting: awaited, decoder: nil).notes.map(\.text)
        if outline == nil { warnings += RunWarnings.ofReferenceVideos(draft.resolved) }
        let bars = BarSurvey(draft.resolved, decoder: try store.map { try GuardedDecoder($0) })
        warnings += bars.warnings
        var notes = draft.resolved.plan.noteTexts(at: .note) + bars.notes + reuse.notes
        warnings += [try OverwrittenVideos(of: complete, in: store).regenerationWarning].compactMap(\.self)
        let inputs = try UnderstoodInputs(draft.resolved, request)
        warnings += inputs.warnings
        var shared = try earlier.videos(sharedWith: complete)
        let sharedVideos = shared.videos.count
        notes += try previewNeighbours(of: complete, store, adding: &shared)
        try earlier.add(complete)
        let stored = try store?.videos(of: complete.request(RunEnvironment())) ?? []
        return DryRunSummary(
            resolved: draft.resolved,
            estimate: try estimate(
                complete, request, store, shared: shared, spareFolders: context.spareFolders),
            sharedVideos: sharedVideos, downloads: draft.downloads,
            hasStandInGenerator: draft.hasStandInGenerator, warnings: warnings, notes: notes,
            firstRequests: outline == nil ? GeneratorInputs(draft.resolved, decoder: nil).firstRequests : [],
            samples: complete.samples,
            finishedVideos: try stored.filter {
                try $0.status == .finished
                    && !complete.hasLost($0, in: store, spareFolders: context.spareFolders)
            }, inputs: inputs)
    }

    /// Loads the networks of the generators on the CPU, and returns the warnings that a real run would get from loading them.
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
            let resolved = try self.plan.resolve(request, with: context.resolver(.dryRun))
            return (resolved, try estimate(resolved, request, store))
        }
    }

    private func estimate(
        _ resolved: ResolvedPlan, _ request: RunConfiguration, _ store: Store?,
        shared: PlannedVideos.Shared = .init(),
        spareFolders: [String] = []
    ) throws -> PlanEstimate {
        let others = try storesAround(for: resolved, of: request, store).compactMap {
            try? Store(neighbourAt: $0)
        }
        return try PlanEstimate(
            resolved, store: store, others: others, jobs: context.jobs, shared: shared,
            spareFolders: spareFolders
        )
    }

    func withStoreForReading<Result>(_ body: (Store?) throws -> Result) throws -> Result {
        try compute.checkPrecision()
        return try context.withSettings(compute, isScoring: false) {
            if let overview = try context.overview?() { return try body(overview) }
            let exists = FileManager.default.fileExists(atPath: context.storePath)
            return try body(exists ? Store(path: context.storePath, access: .readOnly) : nil)
        }
    }
}
