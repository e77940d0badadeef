import Metrics
import Store

/// What other runs have computed for the videos of a report.
struct OtherRows {
    /// The runs that rows come from, by metric and system.
    var origins: [String: [String: Int64]] = [:]
    /// All runs with some of the same videos, under the same system's name, that have nothing else to show.
    var runs: [Int64] = []
    /// Rows that do not belong here because they were computed with other prompts, labels, images or reference videos.
    var unlike: [(run: Int64, metrics: [String])] = []
}

extension RunReport {
    /// A video in two runs, and what metrics read beside it as far as both runs have the same.
    private typealias Pair = (own: RunUnit, other: RunUnit, inputs: Set<MetricInput>)

    /// A metric that this run lacks.
    private struct Row {
        var metric: MetricInfo
        /// The first run that has it.
        var origin: RunReport
        /// By the id of this run's video.
        var scores: [Int64: ScoreRecord]
        /// For each system, the first run that has it for most of the videos.
        var runs: [String: (id: Int64, videos: Int)]
    }

    /// Adds the metrics that other runs have computed for most of the same videos.
    ///
    /// Where several have one, the newest before this run goes first, then those after it: what this run once showed stays. Others
    /// add what that one lacks.
    mutating func addRows(of runs: [Int64]) throws {
        let own = units.filter { $0.file != nil }
        var rows: [Row] = []
        for run in runs.filter({ $0 < record.id }) + runs.filter({ $0 > record.id }) {
            let other = try RunReport(alone: run, in: store)
            let systems = counterparts(in: other)
            let videos = pairs(own, with: other, systems)
            let areSameSets =
                units.count == other.units.count
                && plan.systems.indices.allSatisfy {
                    contents(of: $0) == systems[$0].map(other.contents) ?? []
                }
            var (added, unlike): ([Row], [String]) = ([], [])
            for metric in other.plan.metrics where !hasResults(metric.id) {
                let inputs = Set(metric.neededInputs)
                let fitting = videos.filter { inputs.isSubset(of: $0.inputs) }
                // The value of a set is that of all its videos.
                let isWhole = areSameSets && fitting.count == own.count
                let scores =
                    metric.describesSets != true || isWhole ? other.scores(of: metric, fitting) : [:]
                let origins = Dictionary(grouping: own.filter { scores[$0.video] != nil }) {
                    plan.systems[$0.system].id
                }
                .mapValues { (id: run, videos: $0.count) }
                if scores.isEmpty {
                    if !other.scores(of: metric, videos).isEmpty { unlike.append(metric.id) }
                } else if let known = rows.firstIndex(where: { $0.metric.id == metric.id }) {
                    guard rows[known].metric.column == metric.column else { continue }
                    rows[known].scores.merge(scores) { first, _ in first }
                    rows[known].runs.merge(origins) { $1.videos > $0.videos ? $1 : $0 }
                } else {
                    added.append(Row(metric: metric, origin: other, scores: scores, runs: origins))
                }
            }
            rows = added + rows
            let sharesName = videos.contains {
                plan.systems[$0.own.system].id == other.plan.systems[$0.other.system].id
            }
            if sharesName { others.runs.append(run) }
            if !unlike.isEmpty { others.unlike.append((run, unlike)) }
        }
        for row in rows.reversed() {
            if 2 * row.scores.count > own.count {
                add(row)
            } else {
                others.runs.removeAll { $0 == row.origin.record.id }
            }
        }
    }

    /// The run that has computed a metric for the videos of a system, and the system's place there.
    func origin(of metric: String, system: String) throws -> (run: RunReport, system: Int) {
        guard let own = plan.systems.firstIndex(where: { $0.id == system }) else {
            preconditionFailure("an address names rows of its plan")
        }
        guard let run = others.origins[metric]?[system],
            case let other = try RunReport(alone: run, in: store),
            let place = counterparts(in: other)[own]
        else { return (self, own) }
        return (other, place)
    }

    /// SHA-256 of the videos of a system, sorted.
    private func contents(of system: Int) -> [String] {
        units.compactMap { $0.system == system ? $0.file?.sha256 : nil }.sorted()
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
        return own.compactMap { unit in
            places(unit, in: systems[unit.system]).lazy.compactMap { theirs[$0] }.first.map {
                (unit, $0, sharedInputs(unit, with: other, $0))
            }
        }
    }

    /// Whether a metric was computed for a video, even if it failed: a failure is never hidden behind an older value.
    private func hasResults(_ metric: String) -> Bool {
        scores.values.contains { $0.contains { $0.metric == metric && $0.status != .skipped } }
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
    private func sharedInputs(_ unit: RunUnit, with other: RunReport, _ their: RunUnit) -> Set<MetricInput> {
        var shared = Set(MetricInput.allCases)
        let hasReference = plan.reference == nil || plan.reference?.hash == other.plan.reference?.hash
        if !hasReference { shared.remove(.referenceSet) }
        guard let own = samplesByID[unit.sample], let theirs = other.samplesByID[their.sample] else {
            return shared
        }
        // Without prompts of its own, or with those that the files' names are, the run takes the other's. Prompts that
        // could not be read are not the other's.
        let hasPrompt =
            own.prompt.map { $0 == theirs.prompt || unit.file?.path.contains($0) == true }
            ?? (plan.promptIssues?[own.id] == nil)
        if !hasPrompt { shared.remove(.prompt) }
        func compare<Value: Equatable>(_ input: MetricInput, _ value: (SampleRecord) -> Value?) {
            if let given = value(own), given != value(theirs) { shared.remove(input) }
        }
        compare(.firstFrame) { $0.imageHash }
        compare(.objectLabel) { $0.sample.objects.isEmpty ? nil : $0.sample.objects }
        compare(.sceneLabel) { $0.sample.scene }
        compare(.cameraMovement) { CameraMovement(requestedBy: $0.sample.request) }
        // Of a selection, the clips are others, but not those of its videos.
        let hasClip = plan.realClips.map { $0[own.id] == other.plan.realClips?[theirs.id] } ?? hasReference
        if !hasClip { shared.remove(.realClip) }
        return shared
    }

    private mutating func add(_ row: Row) {
        let (id, other) = (row.metric.id, row.origin)
        others.origins[id] = row.runs.mapValues(\.id)
        plan.metrics = [row.metric] + plan.metrics.filter { $0.id != id }
        if plan.reference == nil, !Set(row.metric.neededInputs).isDisjoint(with: [.realClip, .referenceSet]) {
            plan.reference = other.plan.reference
        }
        plan.realClips = plan.realClips ?? other.plan.realClips
        for (video, score) in row.scores {
            scores[video] = (scores[video] ?? []).filter { $0.metric != id } + [score]
            if let engine = score.engine, !engines.contains(engine) { engines.append(engine) }
        }
        guard row.metric.describesSets == true else { return }
        sets.removeAll { $0.score.metric == id }
        setFailures.removeAll { $0.metric == id }
        for (system, theirs) in counterparts(in: other).enumerated() {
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
