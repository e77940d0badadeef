import Reports
import Store

/// The experiments of a results folder, and what has changed from each to the next.
package struct ExperimentHistory {
    package struct Step {
        package var results: ExperimentResults
        package var number: Int64
        /// Suites that were added or removed.
        package var suiteChanges: [PlanChange] = []
        /// By run: how it differs from the run that its suite had before.
        package var changes: [Int64: [PlanChange]] = [:]

        /// Each change once, after the names of its suites unless all have it.
        package var allChanges: [PlanChange] {
            let runs = results.runs.filter { $0.status != .outdated }
            return suiteChanges
                + runs.flatMap { changes[$0.id] ?? [] }.uniqued().map { change in
                    let names = runs.filter { changes[$0.id]?.contains(change) == true }.map(\.name)
                    guard names.count < runs.count else { return change }
                    return PlanChange(change.kind, "\(names.joined(separator: ", ")): \(change.text)")
                }
        }
    }

    /// Oldest first.
    package var steps: [Step] = []

    package init(of store: Store) throws {
        // Only the latest run of each suite is needed again.
        var loaded: [Int64: RunInputs] = [:]
        for (number, results) in try ExperimentResults.all(in: store) {
            var step = Step(results: results, number: number)
            if let previous = steps.last?.results {
                step.suiteChanges = RunInputs.changes(
                    in: .suites, from: previous.suites.map(\.name), to: step.results.suites.map(\.name))
                for run in step.results.runs {
                    guard let old = previous.runs.first(where: { $0.name == run.name }), old.id != run.id
                    else { continue }
                    let before = try loaded.removeValue(forKey: old.id) ?? RunInputs(run: old.id, in: store)
                    let after = try RunInputs(run: run.id, in: store)
                    loaded[run.id] = after
                    step.changes[run.id] = after.changes(since: before)
                }
            }
            steps.append(step)
        }
    }

    /// The last experiment with the plan of a run; nil if none has the run.
    package func step(of run: Int64) -> Step? {
        steps.last { $0.results.runs.contains { $0.id == run && $0.status != .outdated } }
    }
}

extension ExperimentResults.Run {
    package func changes(since old: Self) throws -> [PlanChange] {
        try RunInputs(run: id, in: store).changes(since: RunInputs(run: old.id, in: old.store))
    }
}
