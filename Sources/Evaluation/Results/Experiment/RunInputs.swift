import Analysis
import Benchmarks
import Checkpoints
import Files
import Foundation
import Planning
import Store
import StoredWork
import Workers

/// The plan and the inputs of a run, to tell what has changed since another one.
///
/// `changes(since:)` compares the variants, samples, metrics and options of two runs. It describes each difference in a short
/// text, such as `metrics added: fvd` or `steps 25 → 50`. Variants are matched by id, and then by their model and settings, so
/// that a renamed variant does not look like a new one.
package struct RunInputs {
    /// Identifies a video within a run.
    private struct Video: Hashable {
        var variantID: String
        var sample: String
        var number: Int
    }

    private var plan: RunPlan
    private var samples: [SampleRecord]
    /// The SHA-256 of each video that the user supplied, as opposed to generated ones.
    private var videos: [Video: String] = [:]
    /// The source files of custom models and metrics, by the id of the variant or metric, where they are known.
    private var sources: [String: [SourceFile]] = [:]

    package init(run: Int64, in store: Store) throws {
        try self.init(store.run(run).decodedPlan(), in: store)
        try readSamplesAndVideos(of: run, in: store)
    }

    /// Reads only the plan and the source files. The samples and videos are left out, for a comparison with a run that has the
    /// same ones.
    init(_ plan: RunPlan, in store: Store) throws {
        self.plan = plan
        samples = []
        for program in plan.inputs.programs ?? [] {
            sources[program.user] = try store.program(program.key).map(\.inputs)
        }
    }

    mutating func readSamplesAndVideos(of run: Int64, in store: Store) throws {
        samples = try store.samples(run: run)
        guard plan.variants.contains(where: { $0.kind == .imported }) else { return }
        for video in try store.videos(run: run) where plan.variants[video.variantIndex].kind == .imported {
            let variantID = plan.variants[video.variantIndex].id
            videos[Video(variantID: variantID, sample: video.sample, number: video.seed)] = video.file?.sha256
        }
    }

    package init(_ resolved: ResolvedPlan) {
        plan = resolved.plan
        samples = resolved.samples
        for program in resolved.programs {
            sources[program.user] = program.code.files + program.code.decision.editedFiles
        }
        for (variant, source) in zip(plan.variants, resolved.sources) {
            guard case .files(let files) = source.producer else { continue }
            for video in files.readable(of: plan.selection) {
                videos[Video(variantID: variant.id, sample: video.sample, number: video.index)] = video.sha256
            }
        }
    }

    /// Prepares a comparison with `part`, a run that repeats only some of this run's metrics or variants.
    ///
    /// Returns a copy without the other metrics and variants, and without the samples and settings that only those need.
    /// Otherwise they would all be reported as changes.
    package func restricted(to part: RunInputs, selectsVariants: Bool) -> RunInputs {
        var inputs = self
        if selectsVariants { inputs.keepVariants(of: part.plan) }
        let hasFewerMetrics = Set(part.plan.metrics.map(\.id)).isStrictSubset(of: plan.metrics.map(\.id))
        if hasFewerMetrics { inputs.keepMetrics(of: part.plan) }
        return inputs
    }

    private mutating func keepVariants(of part: RunPlan) {
        plan.variants.removeAll { !part.variants.map(\.id).contains($0.id) }
        ignoreFrameOptionsAndOwnInputs(against: part)
        if part.variants.allSatisfy({ $0.kind == .imported }) {
            // These settings concern only generated videos, and none are left.
            plan.seeds = part.seeds
            plan.encoding = part.encoding
            plan.arithmetic = part.arithmetic
        } else if let smallModelArithmetic = plan.arithmeticOfSmallModels {
            // Beside full-size models, a small one records its own arithmetic. Without them, the plan records it for all.
            plan.arithmetic = smallModelArithmetic
            for index in plan.variants.indices { plan.variants[index].arithmetic = nil }
        }
    }

    private mutating func keepMetrics(of part: RunPlan) {
        let metrics = Set(part.metrics.map(\.id))
        plan.metrics.removeAll { !metrics.contains($0.id) }
        // A test set may exclude a category from some metrics. Its samples are not needed if only such metrics are left.
        let omittedMetricsByCategory = plan.testSet.omits
        samples.removeAll { metrics.isSubset(of: omittedMetricsByCategory?[$0.category] ?? []) }
        ignoreFrameOptionsAndOwnInputs(against: part)
        // In a migrated database, the reference set may belong to a metric that was carried over from another command.
        if plan.inputs.earlierColumns != nil, part.reference == nil { plan.hashed.reference = nil }
    }

    /// Copies the frame options and the hash of single videos' own inputs from `part`, so that they show no change.
    private mutating func ignoreFrameOptionsAndOwnInputs(against part: RunPlan) {
        plan.hashed.frames = part.hashed.frames
        plan.hashed.ownInputsHash = part.hashed.ownInputsHash
    }

    package func changes(since old: RunInputs) -> [RunChange] {
        variantChanges(since: old) + sampleChanges(since: old) + metricChanges(since: old)
            + optionChanges(since: old.plan)
    }

    /// Describes the names that were added to a list, and those that were removed from it.
    static func changes(in kind: RunChange.Kind, from old: [String], to new: [String]) -> [RunChange] {
        let common = Set(old).intersection(new)
        let added = new.filter { !common.contains($0) }
        let removed = old.filter { !common.contains($0) }

        let noun = kind == .testSets ? "test sets" : kind.rawValue
        var changes: [RunChange] = []
        if !added.isEmpty {
            changes.append(
                RunChange(kind, "\(noun) added: \(RunWarnings.listed(added))", isAddition: true))
        }
        if !removed.isEmpty {
            changes.append(RunChange(kind, "\(noun) removed: \(RunWarnings.listed(removed))"))
        }
        return changes
    }

    /// Describes a changed value as `NAME OLD → NEW`. The result is empty if the values are equal.
    static func change(_ kind: RunChange.Kind, _ name: String, _ old: String?, _ new: String?)
        -> [RunChange]
    {
        guard old != new else { return [] }
        return [RunChange(kind, Secrets.maskingLinks(in: "\(name) \(old ?? "none") → \(new ?? "none")"))]
    }

    /// Describes the source files of a custom model or metric that have no version in common with the earlier run.
    ///
    /// Returns nil if either run has not recorded them. `user` and `oldUser` are the ids of the variant or metric in the two
    /// runs.
    private func editedFiles(of user: String, since old: RunInputs, as oldUser: String) -> [RunChange]? {
        guard let before = old.sources[oldUser], let after = sources[user] else { return nil }
        // A file that is an option's value is left to `settingChanges`. Other files may be listed in several versions, after
        // edits that were declared harmless.
        let edited = after.filter { !$0.isValueOfOption }.grouped(by: \.name).filter { versions in
            let earlier = before.filter { $0.name == versions[0].name }.map(\.sha256)
            return !earlier.isEmpty && !versions.contains { earlier.contains($0.sha256) }
        }
        return edited.map { $0[0].path }.sorted().map { RunChange(.weights, "\($0) has changed") }
    }
}

// Compares the variants of two runs.
extension RunInputs {
    /// A variant of the earlier run and its counterpart in the later one.
    private struct Pair {
        var old: Variant
        var new: Variant
    }

    /// Pairs the variants of the two runs, and returns those that are left over on either side.
    ///
    /// Three rules are tried in turn: the same id, the same generator with the same settings, and the same model if only one
    /// variant is left on each side.
    private func matchVariants(with old: RunInputs) -> (pairs: [Pair], removed: [Variant], added: [Variant]) {
        var removed = old.plan.variants
        var added = plan.variants
        var pairs: [Pair] = []
        func pair(where belongTogether: (Variant, Variant) -> Bool) {
            added = added.filter { variant in
                guard let index = removed.firstIndex(where: { belongTogether($0, variant) }) else {
                    return true
                }
                pairs.append(Pair(old: removed.remove(at: index), new: variant))
                return false
            }
        }
        pair { $0.id == $1.id }
        pair { $0.kind == .generated && $0.generator == $1.generator }
        // A level is one value of a varied setting. If `--vary steps=10,25` becomes `steps=10,50`, the last is a new variant.
        let haveLevels = (added + removed).flatMap { $0.settings ?? [] }.contains { $0.level != nil }
        if added.count == 1, removed.count == 1, !haveLevels, added[0].paperRow == removed[0].paperRow {
            pair { $0.kind == .generated && $0.generator?.id == $1.generator?.id }
        }
        return (pairs, removed, added)
    }

    private func variantChanges(since old: RunInputs) -> [RunChange] {
        let (pairs, removed, added) = matchVariants(with: old)

        // A change that several variants share is listed once. It names them unless it concerns all compared variants.
        let generated = pairs.filter { $0.new.kind == .generated }
        let changesOfEachPair = generated.map { generatorChanges(in: $0, since: old) }
        var changes = changesOfEachPair.flatMap(\.self).uniqued().map { change in
            let affected = generated.indices.filter { changesOfEachPair[$0].contains(change) }
            let names = affected.map { generated[$0].new.id }
            guard names.count < generated.count(where: \.new.competes) else { return change }
            return RunChange(change.kind, "\(change.text) in \(RunWarnings.listed(names))")
        }
        changes += Self.changes(
            in: .variants, from: removed.map { $0.shown($0.id) }, to: added.map { $0.shown($0.id) })

        let renamed = pairs.filter { $0.old.id != $0.new.id }.map { "\($0.old.id) → \($0.new.id)" }
        if !renamed.isEmpty {
            changes.append(
                RunChange(.variants, "renamed: \(RunWarnings.listed(renamed))", isAddition: true))
        }
        return changes
    }

    private func generatorChanges(in pair: Pair, since earlier: RunInputs) -> [RunChange] {
        let edits = editedFiles(of: pair.new.id, since: earlier, as: pair.old.id)
        guard let old = pair.old.generator, let new = pair.new.generator, old != new else {
            return edits ?? []
        }
        guard old.id == new.id else { return Self.change(.variants, "model", old.id, new.id) }

        var changes = Self.change(.version, "version of \(new.id)", "\(old.version)", "\(new.version)")
        changes += Self.weightChanges(of: new.id, old.weights, new.weights)
        if new.id == GeneratorIdentity.customID {
            let model = new.settings["name"] ?? pair.new.id
            if let edits {
                changes += edits
            } else if old.settings["program"] != new.settings["program"] {
                let script = sources[pair.new.id]?.first { $0.name == SourceFile.scriptName }
                let file = script.map { " (\($0.path))" } ?? ""
                changes.append(RunChange(.weights, "the script of \(model)\(file) has changed"))
            }
            for key in ["version", "weights"] {
                changes += Self.change(.weights, "\(key) of \(model)", old.settings[key], new.settings[key])
            }
        }

        let before = old.optionValues
        let after = new.optionValues
        for name in (before + after).map(\.name).uniqued() {
            changes += Self.settingChanges(name, before.value(of: name), after.value(of: name), in: pair)
        }
        return changes
    }

    /// Describes the change of one option of a model. An option that names a file is described by the file's name, not by its
    /// hash.
    private static func settingChanges(_ key: String, _ old: String?, _ new: String?, in pair: Pair)
        -> [RunChange]
    {
        guard old != new else { return [] }
        let name = String(key.trimmingPrefix("option "))
        // An option that names a file is identified by the file's contents.
        let wasFile = old?.hasPrefix("sha256:") == true
        let isFile = new?.hasPrefix("sha256:") == true
        guard wasFile || isFile else { return change(.settings, name, old, new) }

        // Find the file names. Only settings that the user gave, which have an origin, record a path; the others hold the hash.
        let oldGivenSettings = pair.old.settings?.filter { $0.origin != nil } ?? []
        let oldFile = (oldGivenSettings.value(of: name) ?? (wasFile ? nil : old)).map(\.fileName)
        let newFile = (pair.new.settings?.value(of: name) ?? (isFile ? nil : new)).map(\.fileName)
        if oldFile != nil, oldFile != newFile { return change(.weights, name, oldFile, newFile) }
        // Before the format `11-keys`, only the path was recorded.
        guard wasFile || !oldGivenSettings.isEmpty else { return [] }
        // Earlier versions had a hash for a folder too. Now its files are named.
        if !isFile, let path = pair.new.settings?.value(of: name), PathKind(at: path) == .folder {
            return []
        }
        return [
            RunChange(
                .weights, "\(newFile ?? "the file") (\(name)) \(isFile ? "has changed" : "is missing")")
        ]
    }

    private static func weightChanges(of owner: String, _ old: [WeightIdentity], _ new: [WeightIdentity])
        -> [RunChange]
    {
        func names(_ weights: [WeightIdentity], notIn others: [WeightIdentity]) -> String {
            let hashes = others.map(\.current.sha256)
            return RunWarnings.listed(
                weights.filter { !hashes.contains($0.current.sha256) }.map(\.name).uniqued())
        }
        let removed = names(old, notIn: new)
        let added = names(new, notIn: old)
        guard !removed.isEmpty, !added.isEmpty else { return [] }
        if removed == added { return [RunChange(.weights, "\(added) of \(owner) has changed")] }
        return change(.weights, "weights of \(owner)", removed, added)
    }
}

// Compares the samples, metrics and options of two runs.
extension RunInputs {
    /// The files that were added or edited, and the samples that were removed.
    package func differingFiles(since old: RunInputs) -> [String] {
        let earlier = Dictionary(old.samples.map { ($0.id, $0) }) { first, _ in first }
        let ids = Set(samples.map(\.id))
        let edits = samples.compactMap { sample -> String? in
            let video = sample.sample.reference ?? sample.sample.video
            let file = sample.sample.image ?? video ?? sample.id
            guard let before = earlier[sample.id] else { return "\(file) was added" }
            let hasOtherVideo =
                before.videoHash != sample.videoHash
                || old.plan.hashed.cuts?.sources[sample.id]?.content
                    != plan.hashed.cuts?.sources[sample.id]?.content
            if hasOtherVideo { return "\(video ?? file) has changed" }
            if before.imageHash != sample.imageHash { return "\(file) has changed" }
            return before.hash == sample.hash ? nil : "\(file) has another prompt, category or label"
        }
        return old.samples.filter { !ids.contains($0.id) }.map { "\($0.id) was removed" } + edits
    }

    private func sampleChanges(since old: RunInputs) -> [RunChange] {
        var changes = Self.changes(in: .samples, from: old.samples.map(\.id), to: samples.map(\.id))
        let earlier = Dictionary(old.samples.map { ($0.id, $0) }) { first, _ in first }
        func compare(_ what: String, _ differ: (_ old: SampleRecord, _ new: SampleRecord) -> Bool) {
            let ids = samples.filter { sample in earlier[sample.id].map { differ($0, sample) } ?? false }.map(
                \.id)
            if !ids.isEmpty {
                changes.append(RunChange(.samples, "another \(what) for \(RunWarnings.listed(ids))"))
            }
        }
        func bothDiffer(_ old: String?, _ new: String?) -> Bool { old != nil && new != nil && old != new }

        compare("prompt") { $0.prompt != $1.prompt }
        compare("input image") { bothDiffer($0.imageHash, $1.imageHash) }
        compare("category") { $0.category != $1.category }
        compare("label") { $0.objects != $1.objects || $0.scene != $1.scene }
        compare("reference video") {
            bothDiffer(old.plan.realClips?[$0.id], plan.realClips?[$1.id])
                || videos.isEmpty && $0.videoHash != $1.videoHash
        }
        if changes.isEmpty, plan.variants.map(\.id) == old.plan.variants.map(\.id),
            bothDiffer(old.plan.hashed.ownInputsHash, plan.hashed.ownInputsHash)
        {
            changes.append(RunChange(.samples, "other prompts or images for single videos"))
        }

        let replaced = videos.filter { bothDiffer(old.videos[$0.key], $0.value) }.keys
        let names = Set(replaced.map { plan.variants.count > 1 ? "\($0.variantID)/\($0.sample)" : $0.sample })
            .sorted()
        if !names.isEmpty {
            changes.append(RunChange(.videos, "another video for \(RunWarnings.listed(names))"))
        }

        if old.plan.hashed.requestedReference?.hash ?? "" != plan.hashed.requestedReference?.hash ?? "" {
            changes.append(
                RunChange(
                    .samples, "another reference set: \(plan.hashed.requestedReference?.title ?? "none")"))
        } else if plan.hasOtherCuts(than: old.plan) {
            changes.append(RunChange(.samples, "other reference clips: \(plan.reference?.title ?? "none")"))
        }
        if changes.isEmpty, plan.hashed.imageWindows != old.plan.hashed.imageWindows,
            plan.variants == old.plan.variants,
            plan.metrics == old.plan.metrics
        {
            changes.append(RunChange(.samples, "other parts of the input images"))
        }
        return changes
    }

    private func metricChanges(since inputs: RunInputs) -> [RunChange] {
        let old = inputs.plan
        var changes = Self.changes(in: .metrics, from: old.metrics.map(\.id), to: plan.metrics.map(\.id))
        for metric in plan.metrics {
            guard let earlier = old.metrics.first(where: { $0.id == metric.id }) else { continue }
            changes += Self.change(
                .version, "version of \(metric.id)", "\(earlier.version)", "\(metric.version)")
            if metric.unavailable != nil, earlier.unavailable == nil {
                changes.append(RunChange(.weights, "the weights of \(metric.id) are missing"))
            }
            if let edits = editedFiles(of: metric.id, since: inputs, as: metric.id), !edits.isEmpty {
                changes += edits
                continue
            }
            let before = (earlier.components ?? []).map(\.weights)
            changes += Self.weightChanges(of: metric.id, before, (metric.components ?? []).map(\.weights))
        }
        return changes
    }

    private func optionChanges(since old: RunPlan) -> [RunChange] {
        var changes = Self.change(
            .seeds, "seeds", SeedList.describe(old.seeds), SeedList.describe(plan.seeds))
        changes += Self.change(
            .samples, "test set", "\(old.testSet.id) \(old.testSet.version)",
            "\(plan.testSet.id) \(plan.testSet.version)")
        changes += Self.change(.settings, "encoding", old.encoding, plan.encoding)
        changes += Self.change(.settings, "arithmetic", old.arithmeticText, plan.arithmeticText)
        changes += Self.change(
            .settings, "until-decided", old.hashed.stopping?.metrics.joined(separator: ","),
            plan.hashed.stopping?.metrics.joined(separator: ","))

        if Self.frameOptions(of: old) != Self.frameOptions(of: plan) {
            changes.append(RunChange(.settings, "other frame options"))
        }

        let oldFormats = Self.commonFormats(of: old)
        let newFormats = Self.commonFormats(of: plan)
        func protocolName(_ formats: Set<FrameReduction.Format>?) -> String {
            formats == nil ? Variant.nativeProtocol : FrameReduction.protocolName
        }
        changes += Self.change(.settings, "protocol", protocolName(oldFormats), protocolName(newFormats))
        if let oldFormats, let newFormats, !oldFormats.isSubset(of: newFormats) {
            changes.append(RunChange(.settings, "another common format"))
        }
        return changes
    }

    /// The distinct frame options of the variants, except the default.
    private static func frameOptions(of plan: RunPlan) -> Set<FrameSelection> {
        Set(plan.hashed.frames?.variants ?? []).subtracting([FrameSelection()])
    }

    /// The formats to which `--protocol common` reduces the videos; nil without that option.
    private static func commonFormats(of plan: RunPlan) -> Set<FrameReduction.Format>? {
        plan.hashed.frames?.common.map { Set($0.values.map(\.reduction.result)) }
    }
}

extension [VariantSetting] {
    fileprivate func value(of name: String) -> String? { first { $0.name == name }?.value }
}
