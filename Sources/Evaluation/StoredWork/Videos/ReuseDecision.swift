import Files
import Generators
import Planning
import Store
import Tensor
import Workers

/// Words the notes and warnings, shown before the first video, about which stored results a command reuses.
///
/// - If a custom model's or metric's script or files were edited, its results are computed again. The warning names the files,
///   and says that `--keep-videos` declares such an edit harmless. `ProgramCode.Decision` has made that decision.
/// - If videos or scores are stored in fp32 but the command defaults to int16, they are computed again too. The warning names
///   the option that keeps them.
package struct ReuseDecision {
    /// The plan of one test set.
    package struct Work {
        package var resolved: ResolvedPlan
        /// The videos that the command works on; nil for all.
        package var shard: [RunVideo]?

        package init(resolved: ResolvedPlan, shard: [RunVideo]? = nil) {
            self.resolved = resolved
            self.shard = shard
        }
    }

    /// The stored and missing work of one custom variant or metric.
    private struct VariantWork {
        var program: ResolvedPlan.Program
        /// The numbers of the command's videos that are stored and missing. Both are 0 for a metric.
        var stored = 0
        var missing = 0
        /// Whether any video of the whole plan is missing, so that all shards accept or reject `--keep-videos` alike.
        var lacksVideos = false

        var code: ProgramCode { program.code }
        var changes: [String] { code.decision.editedFiles.map(\.path) + code.decision.otherChanges }
    }

    private var variants: [VariantWork] = []
    private let keepsVideos: Bool
    /// Videos that the command generates in int16 by default, although they are stored in fp32.
    private var storedInFloat32 = 0
    /// Videos that the command scores in int16 by default, although they have scores in fp32.
    private var scoredInFloat32 = 0

    /// - Parameter paths: the databases whose videos the command would use. One that cannot be read is named elsewhere.
    /// - Throws: `WorkerError.rejected` if videos disprove `--keep-videos`, and others would be generated in spite of it.
    package init(_ work: [Work], stores paths: [String], keepsVideos: Bool) throws {
        self.keepsVideos = keepsVideos
        // The databases are opened only if a custom model has results, or if something is computed in int16 by default.
        let hasCustomResults = work.flatMap(\.resolved.sources).contains {
            $0.custom?.code.hasResults == true
        }
        let generatedInInt16 = work.filter { $0.resolved.plan.hashed.chosenMetricArithmetic != nil }
        let scoresInInt16 = work.contains { !Self.metricsInInt16(of: $0.resolved.plan).isEmpty }
        let needsStores = hasCustomResults || !generatedInInt16.isEmpty || scoresInInt16
        let stores = needsStores ? paths.uniqued().compactMap { try? Store(path: $0, access: .readOnly) } : []
        defer { for store in stores { try? store.close() } }
        for testSet in work {
            variants += try testSet.resolved.programs.map { try Self.variant($0, of: testSet, stores) }
        }
        storedInFloat32 = try generatedInInt16.reduce(0) {
            $0 + (try Self.countStoredOnlyInFloat32($1, stores))
        }
        scoredInFloat32 = try work.reduce(0) { $0 + (try Self.countScoredOnlyInFloat32($1, stores)) }
        // An objection says why the edits cannot be harmless. It is an error only if new videos would join the old ones.
        if let objection = variants.filter(\.lacksVideos).compactMap(\.code.decision.objection).first {
            throw WorkerError.rejected(
                path: "--keep-videos", reason: "\(objection). Undo the edit, or run without this flag.")
        }
    }

    private static func variant(_ program: ResolvedPlan.Program, of work: Work, _ stores: [Store])
        throws
        -> VariantWork
    {
        var variant = VariantWork(program: program)
        let plan = work.resolved.plan
        guard let planned = plan.variants.first(where: { $0.id == program.user }) else { return variant }
        for video in try videos(of: planned, in: plan.arithmetic, work, stores) {
            if !video.isStored { variant.lacksVideos = true }
            guard video.isInShard else { continue }
            if video.isStored { variant.stored += 1 } else { variant.missing += 1 }
        }
        return variant
    }

    private static func countStoredOnlyInFloat32(_ work: Work, _ stores: [Store]) throws -> Int {
        let plan = work.resolved.plan
        var count = 0
        for variant in plan.variants where variant.kind == .generated && variant.arithmetic == nil {
            let wanted = try videos(of: variant, in: plan.arithmetic, work, stores)
            let inFloat32 = try videos(of: variant, in: Precision.float32.rawValue, work, stores)
            count += zip(wanted, inFloat32).count { video, float32Video in
                video.isInShard && !video.isStored && float32Video.isStored
            }
        }
        return count
    }

    /// The metrics whose networks compute in int16 although the command has no `--precision int16`.
    private static func metricsInInt16(of plan: RunPlan) -> [MetricInfo] {
        guard plan.scoringArithmetic == Precision.float32.rawValue else { return [] }
        return plan.metrics.filter { $0.identityInFloat32 != nil }
    }

    private static func countScoredOnlyInFloat32(_ work: Work, _ stores: [Store]) throws -> Int {
        func scoredVideos(_ metric: MetricInfo, identity: String?) throws -> Set<String> {
            Set(try stores.flatMap { try $0.contents(scoredIn: metric.id, weights: identity ?? "") })
        }
        var onlyInFloat32: Set<String> = []
        for metric in metricsInInt16(of: work.resolved.plan) {
            let inFloat32 = try scoredVideos(metric, identity: metric.identityInFloat32)
            guard !inFloat32.isEmpty else { continue }
            onlyInFloat32.formUnion(
                inFloat32.subtracting(try scoredVideos(metric, identity: metric.identity)))
        }
        guard !onlyInFloat32.isEmpty else { return 0 }
        let plan = work.resolved.plan
        let generated = try plan.variants.filter { $0.kind == .generated }.flatMap { variant in
            try videos(of: variant, in: plan.arithmetic, work, stores).compactMap(\.storedContent)
        }
        return onlyInFloat32.intersection(work.resolved.contents + generated).count
    }

    private struct VideoState {
        /// The SHA-256 of the video. It is nil unless a database has the video, and its file exists.
        var storedContent: String?
        var isInShard: Bool

        var isStored: Bool { storedContent != nil }
    }

    /// Returns the state of a variant's video for each sample and seed of the whole plan.
    private static func videos(of variant: Variant, in arithmetic: String, _ work: Work, _ stores: [Store])
        throws
        -> [VideoState]
    {
        let plan = work.resolved.plan
        let generator = try variant.generatorHash(arithmetic: arithmetic)
        var contents: [GenerationKey: String] = [:]
        for store in stores {
            for (key, videos) in try store.videos(generatedBy: generator) where contents[key] == nil {
                contents[key] =
                    videos.first { PathKind(at: store.absolute($0.file.path)) != nil }?.file.sha256
            }
        }
        let ofShard = work.shard.map { videos in
            Dictionary(
                grouping: videos.filter { plan.variants[$0.variantIndex].id == variant.id }, by: \.sample)
        }
        return work.resolved.samples.flatMap { sample in
            variant.seeds.map(\.stored).map { seed in
                let key = GenerationKey(
                    generator: generator, sample: sample, seed: seed, encoding: plan.encoding)
                let isInShard = ofShard?[sample.id, default: []].map(\.seed).contains(seed) ?? true
                return VideoState(storedContent: contents[key], isInShard: isInShard)
            }
        }
    }

    package var warnings: [String] { editWarnings + precisionWarnings }

    /// The warnings about custom models and metrics that were edited or moved, and about a `--keep-videos` without effect.
    private var editWarnings: [String] {
        // The variants of one script get one warning if they have the same changes and the same fate.
        let changed = variants.filter { !$0.changes.isEmpty }
        var warnings = changed.grouped { [$0.program.name, "\($0.code.hasResults)"] + $0.changes }.map(
            warning)
        // A twin is a model with the same files at other paths, as after moving its folder.
        let withResultsElsewhere = variants.filter { $0.code.decision.hasTwin && $0.changes.isEmpty }.map(
            \.program)
        warnings += withResultsElsewhere.uniqued(by: \.name).map { program in
            "\(program.name) has results under another path of its script or options, so it gets new \(program.results); "
                + "if it is the same model, stop and add --keep-videos"
        }
        let keepsAny = variants.contains { !$0.code.keptEdits.isEmpty || $0.code.decision.keepsOtherPaths }
        if keepsVideos, !keepsAny {
            let objection = variants.compactMap(\.code.decision.objection).first
            warnings.append(
                "--keep-videos has no effect: \(objection ?? "it covers only edits since the last results in this folder")"
            )
        }
        return warnings
    }

    /// The warnings about results in fp32 that are computed again in int16.
    private var precisionWarnings: [String] {
        var warnings: [String] = []
        if storedInFloat32 > 0 {
            warnings.append(
                "\(CountText.text(storedInFloat32, "stored video")) in fp32 will be generated again in int16, the default for "
                    + "full-size models on a CPU; to keep using what is stored, stop and add --precision fp32"
            )
        }
        if scoredInFloat32 > 0 {
            warnings.append(
                "\(CountText.text(scoredInFloat32, "video")) with scores in fp32 will be scored again in int16, the default "
                    + "on this CPU; to keep using what is stored, stop and add --metric-precision fp32"
            )
        }
        return warnings
    }

    private func warning(for group: [VariantWork]) -> String {
        let first = group[0]
        let program = first.program
        let edit = Self.sentence(on: first.code.decision)
        if first.code.hasResults {
            return
                "\(edit), and \(program.name) goes on with the \(program.results) of an earlier version that matches"
        }
        let count = group.map(\.missing).reduce(0, +)
        let results = count > 0 ? CountText.text(count, "new video") : "new \(program.results)"
        let warning = "\(edit), so \(program.name) gets \(results)"
        guard !keepsVideos, first.code.decision.otherChanges.isEmpty else { return warning }
        let advice = warning + "; to keep the old ones after a harmless edit, stop and add --keep-videos"
        if first.code.decision.editedFiles.contains(where: \.isVariable) {
            return advice + ". A script can list variables that never matter in ignored_variables"
        }
        guard first.code.decision.editedFiles.contains(where: { !$0.isCode }) else { return advice }
        return advice + ". A script can list files that never matter, such as a cache, in ignored_files"
    }

    /// Returns a text such as `net.py has changed, and cache.bin was deleted`.
    private static func sentence(on decision: ProgramCode.Decision) -> String {
        let deleted = decision.editedFiles.filter { $0.isAbsent && PathKind(at: $0.fullPath) == nil }.map(
            \.path)
        let changed =
            decision.editedFiles.map(\.path).filter { !deleted.contains($0) } + decision.otherChanges
        var clauses: [String] = []
        if !changed.isEmpty {
            clauses.append("\(RunWarnings.listed(changed)) \(changed.count == 1 ? "has" : "have") changed")
        }
        if !deleted.isEmpty {
            clauses.append("\(RunWarnings.listed(deleted)) \(deleted.count == 1 ? "was" : "were") deleted")
        }
        return clauses.joined(separator: ", and ")
    }

    /// A note for each custom model that reuses stored videos.
    package var notes: [String] {
        variants.filter { $0.stored > 0 }.grouped(by: \.program.name).map { group in
            let videos = CountText.text(group.map(\.stored).reduce(0, +), "stored video")
            let paths = Set(group.flatMap(\.code.files).map(\.path)).subtracting(
                group.flatMap(\.code.missingFiles))
            let checked =
                "\(group[0].program.name) reuses \(videos): checked its options and \(CountText.text(paths.count, "file"))"
            if group.allSatisfy(\.code.knowsReads) { return "\(checked) that it read" }
            let reason =
                group[0].code.seesReads ? "an earlier i2vbench did not record" : "i2vbench cannot see"
            return "\(checked); \(reason) what else it reads"
        }
    }
}
