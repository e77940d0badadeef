import Analysis
import Benchmarks
import Checkpoints
import Foundation
import Metrics
import Planning
import Running
import Store

/// Chooses the rows of earlier commands that a run shows beside its own. It is the only code that reads other runs for a report,
/// and it runs when a command ends; the report then reads what was stored.
///
/// A metric that the command did not ask for is carried if earlier runs have fitting scores (see `CarryTarget`) for more than half
/// of the videos, or of a smaller run's. The first run to get there decides the weights; further ones fill in videos.
struct RowCarrier {
    /// A run with enough of the same files, before its scores are read.
    private struct Candidate {
        var store: Store
        var id: Int64
        var plan: RunPlan
        var folder: String?
        /// How many finished videos it has.
        var videos: Int
    }

    /// What one source has of a metric.
    private struct Part {
        struct Match {
            /// Index into `targets`.
            var target: Int
            var theirs: RunUnit
            /// nil if the source's video lacked an input.
            var score: ScoreRecord?
        }

        var metric: MetricInfo
        var source: CarrySource
        var matches: [Match]
        /// For a metric of sets: the position of each of this run's systems in the source.
        var systems: [Int] = []
    }

    private let store: Store
    private let id: Int64
    /// Takes the reference of a carried row if it has none.
    private var plan: RunPlan
    /// nil for a run of an earlier format, whose rows are chosen whenever it is read.
    private let resolved: ResolvedPlan?
    /// The metrics that the run answers for itself, even where it has no value.
    private let own: Set<String>
    private var targets: [CarryTarget]
    private var hasMatchedClips = false

    init(_ resolved: ResolvedPlan, run: Int64, in store: Store) throws {
        self.store = store
        self.resolved = resolved
        id = run
        plan = resolved.plan
        hasMatchedClips = resolved.pairs != nil
        let chosen = resolved.areMetricsChosen ? resolved.metrics.map(\.descriptor.id) : []
        let own = try store.attemptedMetrics(run: run).union(chosen)
        self.own = own
        let readsPrompts = plan.metrics.contains { own.contains($0.id) && $0.readInputs.contains(.prompt) }
        let guessed = Set(resolved.members.filter { $0.sample.imageGuess != nil }.map(\.id))
        targets = try store.units(run: run).compactMap { unit in
            let inputs = unit.inputs?.values ?? VideoInputs()
            var target = CarryTarget(unit, inputs, plan: resolved.plan, readsPrompts: readsPrompts)
            target?.isImageGuessed = guessed.contains(unit.sample)
            if resolved.excludesImages { target?.stated.insert(.firstFrame) }
            return target
        }
    }

    /// For a run of a format before `11-keys`, which stored no carried rows. It gets those of the runs before it.
    init(legacy run: StoredRun) {
        store = run.store
        resolved = nil
        id = run.record.id
        plan = run.plan
        hasMatchedClips = true
        let own = Set(run.scores.values.joined().lazy.map(\.metric))
        self.own = own
        let readsPrompts = plan.metrics.contains { own.contains($0.id) && $0.neededInputs.contains(.prompt) }
        targets = run.units.compactMap {
            CarryTarget($0, run.inputs(of: $0).values, plan: run.plan, readsPrompts: readsPrompts)
        }
    }

    /// - Parameter neighbours: the stores of other results folders; they supply only scores of single videos.
    mutating func rows(alsoFrom neighbours: [Store] = []) throws -> CarriedRows {
        var result = CarriedRows()
        /// What has been found so far, by `MetricInfo.computation`.
        var parts: [String: [Part]] = [:]
        var rows: [CarriedMetric] = []
        for candidate in try candidates(alsoIn: neighbours) {
            var unlike = result.unlike == nil ? try metricsWithOtherWeights(in: candidate) : []
            var added: [CarriedMetric] = []
            var source: CarrySource?
            for metric in candidate.plan.metrics where !own.contains(metric.id) && metric.unavailable == nil {
                guard acceptsWeights(of: metric) else {
                    if !unlike.contains(metric.id) { unlike.append(metric.id) }
                    continue
                }
                let row = rows.firstIndex { $0.metric.id == metric.id }
                let known = parts[metric.computation] ?? []
                if let row,
                    rows[row].metric.computation != metric.computation || coverage(known) == targets.count
                {
                    continue
                }
                let loaded = try source ?? load(candidate)
                source = loaded
                guard let part = try part(metric, of: loaded) else {
                    if row == nil, loaded.run.hasValues(of: metric.id) { unlike.append(metric.id) }
                    continue
                }
                parts[metric.computation] = known + [part]
                // Another folder's rows are shown only if they speak of most systems.
                let total = candidate.folder == nil ? min(targets.count, candidate.videos) : targets.count
                if let row {
                    borrowInputs(of: part, for: &rows[row])
                } else if 2 * coverage(known + [part]) > total {
                    var carried = CarriedMetric(metric: (known.first ?? part).metric)
                    for part in known + [part] { borrowInputs(of: part, for: &carried) }
                    added.append(carried)
                }
            }
            rows = added + rows
            guard candidate.folder == nil else { continue }
            if !Set(plan.systems.map(\.id)).isDisjoint(with: candidate.plan.systems.map(\.id)) {
                result.related.insert(candidate.id)
            }
            if result.unlike == nil, !unlike.isEmpty {
                result.unlike = .init(run: candidate.id, metrics: unlike)
            }
        }
        result.rows = rows.map { row($0, from: parts.removeValue(forKey: $0.metric.computation) ?? []) }
        result.related.subtract(
            parts.values.filter { $0[0].source.folder == nil }.map { $0[0].source.run.record.id })
        return result
    }

    /// A demo or synthetic value never fills a gap in a run that has asked for other weights. A run without any network has asked
    /// for none, and a run of an earlier format keeps the rows that it has always shown.
    private func acceptsWeights(of metric: MetricInfo) -> Bool {
        let needsNetworks = plan.metrics.contains { $0.weights != nil || $0.unavailable != nil }
        guard resolved != nil, needsNetworks, let kind = Provenance.warning([metric.weights]) else {
            return true
        }
        return WeightChoice(plan.weights).sources.contains { source in
            if case .synthetic = source { kind == .synthetic } else { source == .demo && kind == .demo }
        }
    }

    private func coverage(_ parts: [Part]) -> Int { Set(parts.flatMap { $0.matches.map(\.target) }).count }
}

// Which runs are asked.
extension RowCarrier {
    /// Runs over most of this one's videos come first; among them those with its weights; then the one that was last requested.
    private func candidates(alsoIn neighbours: [Store]) throws -> [Candidate] {
        let contents = Set(targets.map(\.content))
        var found: [Candidate] = []
        for other in [store] + neighbours {
            let folder =
                other === store
                ? nil : URL(fileURLWithPath: other.path).deletingLastPathComponent().lastPathComponent
            for overlap in try other.runs(withFiles: contents)
            where 2 * overlap.shared >= min(contents.count, overlap.total) {
                if folder == nil, resolved == nil ? overlap.run >= id : overlap.run == id { continue }
                let theirs = try other.run(overlap.run).decodedPlan()
                // The suites of a sweep each have the metrics that its plan gives them.
                if let name = plan.invocation.reportFolder, let other = theirs.invocation.reportFolder,
                    name != other,
                    resolved != nil
                {
                    continue
                }
                found.append(
                    Candidate(
                        store: other, id: overlap.run, plan: theirs, folder: folder, videos: overlap.total))
            }
        }
        if resolved == nil { found.sort { $0.id > $1.id } }
        func rank(_ candidate: Candidate) -> Int {
            (2 * candidate.plan.videoCount > plan.videoCount ? 0 : 2)
                + (plan.scoresAlike(candidate.plan) ? 0 : 1)
        }
        return (0...3).flatMap { wanted in found.filter { rank($0) == wanted } }
    }

    private func load(_ candidate: Candidate) throws -> CarrySource {
        CarrySource(
            try StoredRun(alone: candidate.id, in: candidate.store, withKeys: true), folder: candidate.folder,
            reference: plan.reference, checksFiles: resolved != nil)
    }

    /// The metrics that this run computes itself, and the candidate has computed differently.
    private func metricsWithOtherWeights(in candidate: Candidate) throws -> [String] {
        let columns = Set(plan.metrics.map(\.column))
        let different = candidate.plan.metrics.filter { own.contains($0.id) && !columns.contains($0.column) }
            .map(\.id)
        return different.isEmpty
            ? [] : different.filter(try candidate.store.attemptedMetrics(run: candidate.id).contains)
    }
}

// What a run has of a metric.
extension RowCarrier {
    /// Runs of earlier formats counted only the inputs that a custom metric asked for.
    private func inputs(readBy metric: MetricInfo) -> [MetricInput] {
        resolved == nil ? metric.neededInputs : metric.readInputs
    }

    /// nil if the source has no value that fits.
    private mutating func part(_ metric: MetricInfo, of source: CarrySource) throws -> Part? {
        let read = inputs(readBy: metric)
        guard try !source.hasBeenEdited(metric) else { return nil }
        if read.contains(.referenceSet) {
            let isSame = plan.reference.map { $0.hash == source.run.plan.reference?.hash }
            guard isSame ?? !source.hasReferenceChanged else { return nil }
            if let own = resolved?.plan, own.reference != nil,
                own.hashed.cuts?.id != source.run.plan.hashed.cuts?.id
            {
                return nil
            }
        }
        if read.contains(.realClip) { try matchClips() }
        let windows = metric.readsImageWindow ? try resolved?.findImageWindows?() : nil
        let matches = try targets.indices.compactMap { index -> Part.Match? in
            let target = targets[index]
            func hasSameWindow(_ theirs: RunUnit) -> Bool {
                guard let windows, target.stated.contains(.firstFrame) else { return true }
                return windows[target.unit.system] == source.run.plan.imageWindow(of: theirs)
            }
            let fitting = source.videos(like: target, of: plan.systems[target.unit.system].id).filter {
                hasSameWindow($0) && target.accepts(source.run.inputs(of: $0), reading: read, from: source)
                    && source.run.plan.frameSelection(of: $0, for: metric)
                        == plan.frameSelection(of: target.unit, for: metric)
            }
            for theirs in fitting {
                guard var score = source.run.scores[theirs.video]?.first(where: { $0.metric == metric.id })
                else { continue }
                if source.folder != nil, let copy = try copy(of: score, as: metric, in: source) {
                    score = copy
                }
                return Part.Match(target: index, theirs: theirs, score: score)
            }
            return fitting.first { source.run.lack(of: metric, on: $0) != nil }.map {
                Part.Match(target: index, theirs: $0)
            }
        }
        guard matches.contains(where: { $0.score?.status == .finished }) else { return nil }
        var part = Part(metric: metric, source: source, matches: matches)
        guard metric.describesSets == true else { return part }
        guard let systems = sets(of: part) else { return nil }
        part.systems = systems
        return part
    }

    /// Another store's score with all its parts, under the key that it gets in this one.
    private func copy(of score: ScoreRecord, as metric: MetricInfo, in source: CarrySource) throws
        -> ScoreRecord?
    {
        guard let key = score.key, var copy = try source.run.store.score(for: key, as: metric) else {
            return nil
        }
        copy.key = Store.key(ofCopy: key)
        return copy
    }

    /// The position of each system in the source; nil unless the source has the same sets.
    private func sets(of part: Part) -> [Int]? {
        let source = part.source
        guard source.folder == nil, part.matches.count == targets.count,
            source.run.units.count(where: { $0.file != nil }) == targets.count
        else { return nil }
        // Inception Score splits its videos as they come. The error of a distance depends on their order, and on the names
        // that pair them with reference videos. Runs of earlier formats showed such rows regardless.
        let isOrdered = resolved != nil
        if isOrdered, part.metric.neededInputs.contains(.referenceSet),
            part.matches.contains(where: { $0.theirs.sample != targets[$0.target].unit.sample })
        {
            return nil
        }
        let members = part.matches.filter { $0.score?.status == .finished }.map { targets[$0.target].unit }
        let theirs = source.run.plan.systems.indices.map { source.contents(of: $0, in: part.metric.id) }
        let systems = plan.systems.indices.compactMap { system -> Int? in
            let own = plan.inOrderOfSets(members.filter { $0.system == system }).compactMap(\.file?.sha256)
            let equal = theirs.indices.filter {
                isOrdered ? theirs[$0] == own : theirs[$0].sorted() == own.sorted()
            }
            return equal.first { source.run.plan.systems[$0].id == plan.systems[system].id } ?? equal.first
        }
        return systems.count == plan.systems.count ? systems : nil
    }

    /// Matching real clips takes a while, so a command without paired metrics does it only when a row needs them.
    private mutating func matchClips() throws {
        guard !hasMatchedClips, let resolved, resolved.plan.reference != nil,
            let clips = try resolved.matchPairs?()
        else { return }
        hasMatchedClips = true
        let inputs = PlannedInputs(resolved, clips: clips)
        for index in targets.indices {
            targets[index].inputs.clip = inputs.inputs(of: targets[index].unit).values.clip
        }
    }
}

// Making a row.
extension RowCarrier {
    /// What a row was computed from becomes the report's, where that has none.
    private mutating func borrowInputs(of part: Part, for row: inout CarriedMetric) {
        let read = inputs(readBy: part.metric)
        let source = part.source.run
        if read.contains(.realClip) || read.contains(.referenceSet) {
            plan.reference = plan.reference ?? source.plan.reference
            row.reference = row.reference ?? source.plan.reference
        }
        for match in part.matches {
            let sample = targets[match.target].unit.sample
            // A movement is asked for in the prompt, which readers should see.
            let shown = read + (read.contains(.cameraMovement) ? [.prompt] : [])
            let borrowed = targets[match.target].borrow(shown, from: source.inputs(of: match.theirs).values)
            if borrowed != VideoInputs(), row.inputs[sample] == nil { row.inputs[sample] = borrowed }
            if read.contains(.realClip), row.realClips[sample] == nil {
                row.realClips[sample] = source.plan.realClips?[match.theirs.sample]
            }
        }
    }

    private func row(_ details: CarriedMetric, from parts: [Part]) -> CarriedRow {
        var row = CarriedRow(details: details, scores: [:])
        var used: [Part] = []
        for part in parts {
            let count = row.scores.count
            for match in part.matches where row.scores[targets[match.target].unit.video] == nil {
                row.scores[targets[match.target].unit.video] = match.score
            }
            if row.scores.count > count { used.append(part) }
        }
        row.details.sources = used.map { describe($0.source) }
        row.details.origins = plan.systems.indices.map { origin(of: $0, among: used) }
        row.details.metric.carriedFrom = row.details.sources.map(\.name).joined(separator: ", ")
        row.details.videoGaps = parts.flatMap { part in
            part.matches.compactMap { match -> CarriedMetric.Gap? in
                let video = targets[match.target].unit.video
                guard row.scores[video] == nil else { return nil }
                return part.source.run.lack(of: part.metric, on: match.theirs).map {
                    .init(subject: video, reason: $0.parts)
                }
            }
        }
        if used.allSatisfy({ $0.source.run.plan.hashed.stopping != nil }) {
            row.details.stopping = used.first.flatMap(stopping)
        }
        takeSets(of: parts[0], into: &row.details)
        if let gap = plan.metrics.first(where: { $0.id == details.metric.id })?.unavailable {
            let source = parts[0].source.run
            row.details.note =
                "\(details.metric.id) is that of run \(source.record.id) with the weights “\(source.plan.weights)” "
                + "(\(gap.reason) \(gap.remedy))"
        }
        return row
    }

    private func stopping(of part: Part) -> CarriedMetric.Stopping? {
        guard var rule = part.source.run.plan.hashed.stopping else { return nil }
        let names = Dictionary(part.matches.map { ($0.theirs.sample, targets[$0.target].unit.sample) }) {
            first, _ in first
        }
        rule.order = rule.order.map { names[$0] ?? $0 }
        return CarriedMetric.Stopping(rule: rule, systems: part.source.run.plannedIDs)
    }

    private func describe(_ source: CarrySource) -> CarriedMetric.Source {
        let other = source.run.plan
        let isRepeatable =
            source.folder == nil && other.videoCount <= plan.videoCount && other.directory == plan.directory
            && !other.command.isEmpty && other.command != plan.command
        return CarriedMetric.Source(
            run: source.run.record.id, folder: source.folder, command: other.command,
            isRepeatable: isRepeatable,
            hasSameWeights: plan.scoresAlike(other))
    }

    /// The first part with most of a system's scores.
    private func origin(of system: Int, among parts: [Part]) -> CarriedMetric.Origin? {
        let scored = parts.map {
            $0.matches.filter { $0.score != nil && targets[$0.target].unit.system == system }
        }
        guard let best = scored.indices.max(by: { scored[$0].count < scored[$1].count }),
            let theirs = scored[best].grouped(by: \.theirs.system).max(by: { $0.count < $1.count })
        else { return nil }
        let systems = parts[best].systems
        return CarriedMetric.Origin(
            source: best, system: systems.isEmpty ? theirs[0].theirs.system : systems[system])
    }

    private func takeSets(of part: Part, into row: inout CarriedMetric) {
        let source = part.source.run
        for (system, theirs) in part.systems.enumerated() {
            for var set in source.sets.map(\.score) where set.metric == part.metric.id && set.system == theirs
            {
                set.system = system
                row.sets.append(set)
            }
            for failure in source.setFailures
            where failure.metric == part.metric.id && failure.system == theirs {
                row.setGaps.append(
                    .init(subject: Int64(system), reason: failure.cause.parts, isOmission: failure.isOmission)
                )
            }
        }
    }
}

extension MetricInfo {
    /// Equal for metrics whose scores of the same inputs are equal.
    fileprivate var computation: String { "\(id) \(version) \(identity ?? "")" }
}

extension StoredRun {
    fileprivate func hasValues(of metric: String) -> Bool {
        scores.values.joined().contains { $0.metric == metric && $0.status == .finished }
    }
}
