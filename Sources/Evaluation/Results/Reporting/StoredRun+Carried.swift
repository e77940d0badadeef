import Foundation
import Hashing
import Planning
import Running
import Store

// The rows that a run shows from earlier commands; `RowCarrier` has chosen them.
extension StoredRun {
    /// - Parameter omitted: metrics that are not shown.
    package mutating func showCarriedRows(without omitted: Set<String>) throws {
        let rows = try carriedRows()
        guard !rows.isEmpty else { return }
        // A run that was continued may have got the weights that it lacked.
        let own = omitted.union(scores.values.joined().lazy.map(\.metric))
        let shown = rows.filter { !own.contains($0.details.metric.id) }
        carried = shown.map(\.details)
        let ids = Set(carried.map(\.metric.id))
        plan.metrics = carried.map(\.metric) + plan.metrics.filter { !ids.contains($0.id) }
        for row in shown { try show(row) }
    }

    private func carriedRows() throws -> [CarriedRow] {
        guard let stored = try store.carriedMetrics(run: record.id) else {
            var carrier = RowCarrier(legacy: self)
            return try carrier.rows().rows
        }
        guard !stored.isEmpty else { return [] }
        let metrics = try stored.map { try CanonicalJSON.value(CarriedMetric.self, $0) }
        let found = try store.scores(
            run: record.id, terms: metrics.reduce(into: [:]) { $0[$1.metric.id] = $1.metric.terms },
            part: Self.loadedPart,
            carried: true, withKeys: false)
        return metrics.map { details in
            CarriedRow(
                details: details,
                scores: found.compactMapValues { $0.first { $0.metric == details.metric.id } })
        }
    }

    private mutating func show(_ row: CarriedRow) throws {
        let details = row.details
        let id = details.metric.id
        for (video, score) in row.scores.sorted(by: { $0.key < $1.key }) {
            scores[video, default: []].append(score)
            if let engine = score.engine, !engines.contains(engine) { engines.append(engine) }
        }
        carriedGaps[id] = details.videoGaps.reduce(into: [:]) { $0[$1.subject] = Reason(parts: $1.reason) }
        plan.reference = plan.reference ?? details.reference
        if !details.realClips.isEmpty {
            plan.realClips = details.realClips.merging(plan.realClips ?? [:]) { $1 }
        }
        for index in samples.indices {
            guard let inputs = details.inputs[samples[index].id] else { continue }
            samples[index].sample.prompt = inputs.prompt ?? samples[index].prompt
            samples[index].imageHash = inputs.image ?? samples[index].imageHash
            samples[index].sample.scene = inputs.scene ?? samples[index].scene
            if !inputs.objects.isEmpty { samples[index].sample.objects = inputs.objects }
        }
        sets.removeAll { $0.score.metric == id }
        sets += try details.sets.map { ($0, try CanonicalJSON.value(SetEvaluation.Details.self, $0.details)) }
        setFailures.removeAll { $0.metric == id }
        setFailures += details.setGaps.map {
            SetFailure(
                system: Int($0.subject), metric: id, isOmission: $0.isOmission,
                cause: Reason(parts: $0.reason) ?? .other($0.reason.joined(separator: " ")))
        }
    }

    /// Says which rows this run's command did not compute.
    var carriedNotes: [Note] {
        let withOtherWeights = carried.compactMap { row in
            row.note.map {
                Note.changing(
                    [row.metric.id], of: [], $0, brief: "taken from an earlier command with other weights")
            }
        }
        let groups = carried.filter { $0.note == nil }.grouped(by: \.metric.carriedFrom)
        return withOtherWeights
            + groups.map { rows in
                let ids = rows.map(\.metric.id).joined(separator: ", ")
                let stopping = rows[0].stopping == nil ? "" : ", which stopped early"
                return .routine("\(ids): carried over from \(rows[0].metric.carriedFrom ?? "")\(stopping)")
            }
    }

    /// A run whose command gives some of the carried rows again.
    struct EarlierRun {
        var id: Int64
        var command: String
        var metrics: [String]
    }

    /// The runs that `reproduce` repeats before this one, oldest first.
    var earlierRuns: [EarlierRun] {
        let uses = carried.flatMap { row in
            row.sources.filter(\.isRepeatable).map { (source: $0, metric: row.metric.id) }
        }
        return uses.grouped(by: \.source.run)
            .map {
                EarlierRun(id: $0[0].source.run, command: $0[0].source.command, metrics: $0.map(\.metric))
            }
            .sorted { $0.id < $1.id }
    }

    /// The carried metrics that those do not give again.
    var unrepeatedRows: Set<String> {
        Set(carried.filter { !$0.sources.allSatisfy(\.isRepeatable) }.map(\.metric.id))
    }

    /// The run that most of a system's carried scores come from; nil for a row of its own.
    func source(of metric: String, system: String) -> (run: CarriedMetric.Source, system: Int)? {
        guard let row = carried.first(where: { $0.metric.id == metric }),
            let position = plan.systems.firstIndex(where: { $0.id == system }),
            let origin = row.origins[position]
        else { return nil }
        return (row.sources[origin.source], origin.system)
    }

    /// The run that has computed a metric for the videos of a system, with its own rows alone, and the system's position there.
    ///
    /// - Throws: `StoreError` if that run was in another results folder which is gone.
    func origin(of metric: String, system: String) throws -> (run: StoredRun, system: Int) {
        guard let own = plan.systems.firstIndex(where: { $0.id == system }) else {
            preconditionFailure("an address names rows of its plan")
        }
        guard let source = source(of: metric, system: system) else {
            return (carried.isEmpty ? self : try StoredRun(alone: record.id, in: store), own)
        }
        let around = URL(fileURLWithPath: store.path).deletingLastPathComponent().deletingLastPathComponent()
        let other = try source.run.folder.map {
            try Store(path: around.appendingPathComponent("\($0)/store.sqlite").path, access: .readOnly)
        }
        return (try StoredRun(alone: source.run.run, in: other ?? store), source.system)
    }
}
