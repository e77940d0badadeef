import Analysis
import Foundation
import Planning
import Store

/// The experiments of a results folder, and what has changed from each to the next.
package struct ExperimentHistory {
    /// One experiment, with its changes since the one before it.
    package struct Step {
        package var results: ExperimentResults
        package var number: Int64
        /// Test sets that were added or removed.
        package var testSetChanges: [RunChange] = []
        /// How each run differs from the previous run of its test set, by the id of the run.
        package var changes: [Int64: [RunChange]] = [:]

        /// All changes, each listed once. A change that only some test sets have begins with their names.
        package var allChanges: [RunChange] {
            let runs = results.runs.filter { $0.status != .outdated }
            return testSetChanges
                + runs.flatMap { changes[$0.id] ?? [] }.uniqued().map { change in
                    let names = runs.filter { changes[$0.id]?.contains(change) == true }.map(\.name)
                    guard names.count < runs.count else { return change }
                    return RunChange(change.kind, "\(names.joined(separator: ", ")): \(change.text)")
                }
        }
    }

    /// The experiments, oldest first.
    package var steps: [Step] = []

    /// Reads the history from a database. Without `folder`, the results folder is the one that contains the database.
    package init(of store: Store, folder: URL? = nil) throws {
        for (number, results) in try ExperimentResults.all(in: store, folder: folder) {
            var step = Step(results: results, number: number)
            let sameFolder = steps.last { $0.results.experiment?.folder == results.experiment?.folder }
            if let previous = (sameFolder ?? steps.last)?.results {
                step.testSetChanges = RunInputs.changes(
                    in: .testSets, from: previous.testSets.map(\.name), to: step.results.testSets.map(\.name))
                for run in step.results.runs {
                    guard let old = previous.runs.first(where: { $0.name == run.name }) else { continue }
                    step.changes[run.id] = try run.changes(since: old)
                }
            }
            steps.append(step)
        }
    }

    /// Returns the last experiment in which a run is not outdated, or nil if there is none.
    package func step(of run: Int64) -> Step? {
        steps.last { $0.results.runs.contains { $0.id == run && $0.status != .outdated } }
    }
}

extension ExperimentResults.Run {
    /// Returns the differences from an earlier run: first those in the measurements, then those in the settings of the
    /// analysis.
    package func changes(since old: Self) throws -> [RunChange] {
        guard id != old.id || store.path != old.store.path else { return [] }
        var inputs = try RunInputs(plan, in: store)
        var oldInputs = try RunInputs(old.plan, in: old.store)
        if try !hasSameSamplesAndVideos(as: old) {
            try inputs.readSamplesAndVideos(of: id, in: store)
            try oldInputs.readSamplesAndVideos(of: old.id, in: old.store)
        }
        var changes = inputs.changes(since: oldInputs)

        let hasSamePlan =
            changes.isEmpty && store.path == old.store.path && record.planHash == old.record.planHash
        if hasSamePlan, try !store.variantsWithOtherBytes(in: id, than: old.id).isEmpty {
            changes.append(RunChange(.videos, "deleted videos were generated again with other bytes"))
        }

        let before = try AnalysisSettings(plan: old.record.plan)
        let after = try AnalysisSettings(plan: record.plan)
        changes += RunInputs.change(.settings, "baseline", before.baseline, after.baseline)
        changes += RunInputs.change(.settings, "margin", before.margins, after.margins)
        changes += RunInputs.change(.settings, "allow", before.allowed, after.allowed)
        if changes.allSatisfy({ $0.kind != .samples }), after.hasOtherGroups(than: before) {
            changes.append(RunChange(.settings, "other groups of samples"))
        }
        // Other variants or settings bring other factors with them, so these are named only if nothing else has changed.
        if changes.isEmpty, after.hasOtherFactors(than: before) {
            changes.append(RunChange(.settings, "other factors"))
        }
        return changes
    }

    /// Whether two runs were given the same samples and finished videos. The database tells that much faster than they can be read.
    private func hasSameSamplesAndVideos(as old: Self) throws -> Bool {
        guard store.path == old.store.path, plan.realClips == old.plan.realClips,
            try store.haveSameSamples(id, old.id)
        else { return false }
        let imported = plan.variants.filter { $0.kind == .imported }.map(\.id)
        return try imported.isEmpty
            || !store.variantsWithOtherBytes(in: id, than: old.id).contains(where: imported.contains)
    }
}
