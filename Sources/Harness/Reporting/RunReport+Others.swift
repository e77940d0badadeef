import Benchmarks
import Metrics
import Store

/// What other runs have computed for the videos of a report.
struct OtherRows {
    /// The runs that rows come from, by metric and system.
    var origins: [String: [String: Int64]] = [:]
    /// Every run that supplies a score, with the metrics that it supplies.
    var sources: [Int64: (plan: RunPlan, metrics: [String])] = [:]
    /// What videos lacked in those runs, by metric and the id of the report's video.
    var lacks: [String: [Int64: Reason]] = [:]
    /// Samples whose prompt is only the name of their file, and that no row has read yet.
    var promptsInNames: Set<String> = []
    /// Which rows stand in for metrics whose weights are missing.
    var notes: [String] = []
    /// All runs with some of the same videos, under the same system's name, that have nothing else to show.
    var runs: [Int64] = []
    /// Rows that do not belong here because they were computed with other weights, prompts, labels, images or reference videos.
    var unlike: [(run: Int64, metrics: [String])] = []
}

extension RunReport {
    /// A video in two runs, and what metrics read beside it as far as both runs have the same.
    private typealias Pair = (own: RunUnit, other: RunUnit, inputs: Set<MetricInput>)

    /// What one other run has of a metric that this run lacks.
    private struct Part {
        let metric: MetricInfo
        let origin: RunReport
        /// The place of each system there.
        let systems: [Int?]
        /// The videos that have a score there, or whose samples cannot have one.
        let videos: [Pair]
        /// By the id of this run's video.
        let scores: [Int64: ScoreRecord]
    }

    /// Adds the metrics that other runs have computed for the same videos: for most of this run's, or of a smaller one's. The first
    /// run to complete a row decides its weights and inputs; further ones add the videos that it lacks.
    ///
    /// - Parameter omitted: metrics that are not added.
    mutating func addRows(without omitted: Set<String>) throws {
        let runs = try store.runs(sharingFilesWith: record.id, orWithin: true).filter {
            showsLaterRows || $0 < record.id
        }
        guard !runs.isEmpty else { return }
        let own = units.filter { $0.file != nil }
        // A failure is never hidden behind an older value.
        let closed = omitted.union(scores.values.joined().lazy.filter { $0.status != .skipped }.map(\.metric))
        if !plan.metrics.contains(where: { closed.contains($0.id) && $0.neededInputs.contains(.prompt) }) {
            others.promptsInNames = Set(
                own.filter { PromptName($0.file?.path ?? "")?.prompt == samplesByID[$0.sample]?.prompt ?? "" }
                    .map(\.sample))
        }
        var (parts, rows): ([String: [Part]], [MetricInfo]) = ([:], [])
        for run in try byPrecedence(runs) {
            let other = try RunReport(alone: run, in: store)
            let systems = counterparts(in: other)
            let videos = pairs(own, with: other, systems)
            var (added, unlike): ([MetricInfo], [String]) = ([], [])
            let total = min(own.count, other.units.count { $0.file != nil })
            for metric in other.plan.metrics {
                guard !closed.contains(metric.id) else {
                    let isSame = plan.metrics.contains { $0.column == metric.column }
                    if !isSame, !other.scores(of: metric, videos).isEmpty { unlike.append(metric.id) }
                    continue
                }
                let row = rows.first { $0.id == metric.id }
                guard let part = part(metric, of: other, systems, videos) else {
                    if row == nil, !other.scores(of: metric, videos).isEmpty { unlike.append(metric.id) }
                    continue
                }
                guard (row ?? metric).column == metric.column else { continue }
                let all = parts[metric.column, default: []] + [part]
                parts[metric.column] = all
                guard 2 * Set(all.flatMap { $0.videos.map(\.own.video) }).count > total else { continue }
                if row == nil { added.append(metric) }
                for part in row == nil ? all : [part] { takeInputs(of: part) }
            }
            rows = added + rows
            let sharesName = videos.contains {
                plan.systems[$0.own.system].id == other.plan.systems[$0.other.system].id
            }
            if sharesName { others.runs.append(run) }
            if !unlike.isEmpty { others.unlike.append((run, unlike)) }
        }
        for row in rows.reversed() { add(parts.removeValue(forKey: row.column) ?? []) }
        let unshown = Set(parts.values.map { $0[0].origin.record.id })
        others.runs.removeAll(where: unshown.contains)
    }

    /// Runs over most of this one's videos go first; among them earlier ones, so that what it once showed stays; then those of its
    /// weights; then the newest.
    private func byPrecedence(_ runs: [Int64]) throws -> [Int64] {
        try runs.map { run in
            let other = try store.run(run).decodedPlan()
            let isLarge = 2 * other.videoCount > plan.videoCount
            return (isLarge ? 1 : 0, run < record.id ? 1 : 0, plan.scoresAlike(other) ? 1 : 0, run)
        }.sorted(by: >).map(\.3)
    }

    /// nil where the other run has no value that was computed from this one's inputs.
    private func part(_ metric: MetricInfo, of other: RunReport, _ systems: [Int?], _ videos: [Pair]) -> Part?
    {
        let inputs = Set(metric.neededInputs)
        let fitting = videos.filter { inputs.isSubset(of: $0.inputs) }
        // The value of a set is that of all its videos.
        if metric.describesSets == true {
            guard units.count == other.units.count, fitting.count == units.count(where: { $0.file != nil }),
                plan.systems.indices.allSatisfy({
                    contents(of: $0).sorted() == systems[$0].map(other.contents)?.sorted() ?? []
                })
            else { return nil }
        }
        let scores = other.scores(of: metric, fitting)
        let settled = fitting.filter {
            scores[$0.own.video] != nil || other.lack(of: metric, on: $0.other) != nil
        }
        return scores.isEmpty
            ? nil : Part(metric: metric, origin: other, systems: systems, videos: settled, scores: scores)
    }

    /// The runs whose commands give its other rows again, oldest first. Left out are larger ones, since a trial must not cost a whole
    /// sweep; those of a project that was moved; and the same sweep before its plan was edited.
    var earlierRuns: [(id: Int64, plan: RunPlan, metrics: [String])] {
        others.sources.map { (id: $0, plan: $1.plan, metrics: $1.metrics) }.filter { id, other, _ in
            id < record.id && other.videoCount <= plan.videoCount && other.directory == plan.directory
                && !other.command.isEmpty && other.command != plan.command
        }.sorted { $0.id < $1.id }
    }

    /// The run that has computed a metric for the videos of a system, with its own rows alone, and the system's place there.
    func origin(of metric: String, system: String) throws -> (run: RunReport, system: Int) {
        guard let own = plan.systems.firstIndex(where: { $0.id == system }) else {
            preconditionFailure("an address names rows of its plan")
        }
        guard let run = others.origins[metric]?[system],
            case let other = try RunReport(alone: run, in: store),
            let place = counterparts(in: other)[own]
        else { return (others.origins.isEmpty ? self : try RunReport(alone: record.id, in: store), own) }
        return (other, place)
    }

    /// SHA-256 of the videos of a system.
    private func contents(of system: Int) -> [String] {
        units.compactMap { $0.system == system ? $0.file?.sha256 : nil }
    }

    /// For each system, the one of another run that has most of its videos. Names only break ties.
    private func counterparts(in other: RunReport) -> [Int?] {
        let theirs = other.plan.systems.indices.map { Set(other.contents(of: $0)) }
        return plan.systems.enumerated().map { place, system in
            let own = contents(of: place)
            let fits = zip(theirs, other.plan.systems).map {
                (own.count(where: $0.contains), $1.id == system.id ? 1 : 0)
            }
            return fits.indices.filter { fits[$0] > (0, 0) }.max { fits[$0] < fits[$1] }
        }
    }

    private func pairs(_ own: [RunUnit], with other: RunReport, _ systems: [Int?]) -> [Pair] {
        /// Where a video is looked for: under its name, then by what it holds, should the file have been renamed.
        func places(_ unit: RunUnit, in system: Int?) -> [[String]] {
            guard let system, let content = unit.file?.sha256 else { return [] }
            return [["\(system)", content, unit.sample, "\(unit.seed)"], ["\(system)", content]]
        }
        let theirs = Dictionary(
            other.units.flatMap { unit in places(unit, in: unit.system).map { ($0, unit) } },
            uniquingKeysWith: { first, _ in first })
        let shown = Dictionary(samples.map { ($0.id, $0) }) { first, _ in first }
        return own.compactMap { unit in
            places(unit, in: systems[unit.system]).lazy.compactMap { theirs[$0] }.first.map {
                (unit, $0, sharedInputs(shown[unit.sample], with: other, $0))
            }
        }
    }

    /// What a metric has for this run's side of some videos, by the other run's; empty where it has no value.
    private func scores(of metric: MetricInfo, _ videos: [Pair]) -> [Int64: ScoreRecord] {
        let found = videos.compactMap { pair in
            scores[pair.other.video]?.first { $0.metric == metric.id }.map { (pair.own.video, $0) }
        }
        guard found.contains(where: { $0.1.status == .finished }) else { return [:] }
        return Dictionary(found) { first, _ in first }
    }

    /// What metrics read beside a video, as far as this run has what the other had.
    private func sharedInputs(_ own: SampleRecord?, with other: RunReport, _ their: RunUnit)
        -> Set<MetricInput>
    {
        var shared = Set(MetricInput.allCases)
        let hasReference = plan.reference == nil || plan.reference?.hash == other.plan.reference?.hash
        if !hasReference { shared.remove(.referenceSet) }
        guard let own, let theirs = other.samplesByID[their.sample] else {
            return shared
        }
        // Without prompts of its own, or with those that the files' names are, the run takes the other's. Prompts that
        // could not be read are not the other's.
        let hasPrompt =
            own.prompt.map { $0 == theirs.prompt || others.promptsInNames.contains(own.id) }
            ?? (plan.promptIssues?[own.id] == nil)
        if !hasPrompt { shared.remove(.prompt) }
        func compare<Value: Equatable>(_ input: MetricInput, _ value: (SampleRecord) -> Value?) {
            if let given = value(own), given != value(theirs) { shared.remove(input) }
        }
        compare(.firstFrame) { $0.imageHash }
        compare(.objectLabel) { $0.sample.objects.isEmpty ? nil : $0.sample.objects }
        compare(.sceneLabel) { $0.sample.scene }
        // Plans of earlier versions do not say which movement a path asks for.
        if let asked = plan.movement(of: own.sample),
            asked != other.plan.movement(of: theirs.sample)
                ?? CameraMovement(requestedBy: their.file?.path ?? "")
        {
            shared.remove(.cameraMovement)
        }
        // Of a selection, the clips are others, but not those of its videos.
        let hasClip = (plan.realClips?[own.id]).map { $0 == other.plan.realClips?[theirs.id] } ?? hasReference
        if !hasClip { shared.remove(.realClip) }
        return shared
    }

    /// What a row was computed from becomes the report's, where that has none: it is shown, and further rows must agree with it.
    private mutating func takeInputs(of part: Part) {
        let (inputs, other) = (part.metric.neededInputs, part.origin)
        if inputs.contains(.realClip) || inputs.contains(.referenceSet) {
            plan.reference = plan.reference ?? other.plan.reference
        }
        let names = Dictionary(part.videos.map { ($0.own.sample, $0.other.sample) }) { first, _ in first }
        if inputs.contains(.realClip), let clips = other.plan.realClips {
            plan.realClips = names.compactMapValues { clips[$0] }.merging(plan.realClips ?? [:]) { $1 }
        }
        for place in samples.indices {
            guard let theirs = names[samples[place].id].flatMap({ other.samplesByID[$0] }) else { continue }
            var own = samples[place]
            for input in inputs {
                switch input {
                case .prompt where theirs.prompt != nil && others.promptsInNames.contains(own.id):
                    own.sample.prompt = theirs.prompt
                    others.promptsInNames.remove(own.id)
                case .prompt, .cameraMovement: own.sample.prompt = own.prompt ?? theirs.prompt
                case .firstFrame: own.imageHash = own.imageHash ?? theirs.imageHash
                case .objectLabel: if own.objects.isEmpty { own.sample.objects = theirs.objects }
                case .sceneLabel: own.sample.scene = own.scene ?? theirs.scene
                case .realClip, .referenceSet: break
                }
            }
            samples[place] = own
        }
    }

    /// Adds one row. The origin of a system's mean is the first run that has most of its videos.
    private mutating func add(_ parts: [Part]) {
        let (metric, id, other) = (parts[0].metric, parts[0].metric.id, parts[0].origin)
        for (place, system) in plan.systems.enumerated() {
            let counts = parts.map { part in
                (
                    part.origin,
                    part.videos.count { $0.own.system == place && part.scores[$0.own.video] != nil }
                )
            }
            guard let (origin, count) = counts.max(by: { $0.1 < $1.1 }), count > 0 else { continue }
            others.origins[id, default: [:]][system.id] = origin.record.id
        }
        if let gap = plan.metrics.first(where: { $0.id == id })?.unavailable {
            others.notes.append(
                "\(id) is that of run \(other.record.id) with the weights “\(other.plan.weights)” (\(gap.reason) \(gap.remedy))"
            )
        }
        plan.metrics = [metric] + plan.metrics.filter { $0.id != id }
        var found: [Int64: ScoreRecord] = [:]
        for part in parts where part.scores.keys.contains(where: { found[$0] == nil }) {
            found.merge(part.scores) { first, _ in first }
            others.sources[part.origin.record.id, default: (part.origin.plan, [])].metrics.insert(id, at: 0)
        }
        for part in parts {
            for pair in part.videos where found[pair.own.video] == nil {
                others.lacks[id, default: [:]][pair.own.video] = part.origin.lack(of: metric, on: pair.other)
            }
        }
        for (video, score) in found {
            scores[video] = (scores[video] ?? []).filter { $0.metric != id } + [score]
            if let engine = score.engine, !engines.contains(engine) { engines.append(engine) }
        }
        guard metric.describesSets == true else { return }
        sets.removeAll { $0.score.metric == id }
        setFailures.removeAll { $0.metric == id }
        for (system, theirs) in parts[0].systems.enumerated() {
            for var set in other.sets where set.score.metric == id && set.score.system == theirs {
                set.score.system = system
                sets.append(set)
            }
            for var failure in other.setFailures where failure.metric == id && failure.system == theirs {
                failure.system = system
                setFailures.append(failure)
            }
        }
    }
}
