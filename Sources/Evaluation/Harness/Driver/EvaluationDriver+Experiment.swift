import Foundation
import Planning
import Running
import Store
import StoredWork

// Describes the experiment that a command belongs to. `--suite`, `--table` and `--row` only select work: the experiment always
// covers the whole plan.
extension EvaluationDriver {
    /// Returns the request that registers the experiment in the database.
    ///
    /// - Parameter plans: the plans of the selected test sets, with all their variants.
    func experiment(with plans: [RunPlan], in store: Store, _ observer: any RunObserver) throws
        -> ExperimentRequest
    {
        let earlierRuns = try store.lastRunsOfTestSets()
        let names = allRequests.map(\.reportFolder)
        let testSets = try zip(plan.testSets, names).map { testSet, name in
            var versions: [ExperimentRequest.Version] = []
            if let resolved = plans.first(where: { $0.invocation.reportFolder == name }) {
                versions = [try resolved.version]
            } else if earlierRuns[testSet.name] != nil {
                // Resolving reads the whole test set, which is of no use for one without results.
                versions = self.versions(of: testSet, observer)
            }
            return ExperimentRequest.TestSet(name: name, versions: versions, paperTable: testSet.table)
        }

        let last = names.lastIndex(of: plans.last?.invocation.reportFolder) ?? 0
        var command = plan.command
        command?.options += filter.metricOptions
        var experiment = ExperimentRequest(
            command: command?.text ?? plans[0].command, testSets: testSets, lastTestSet: last)
        experiment.name = plan.origin == .configuration ? nil : plan.name
        experiment.plan = plan.text
        experiment.folder = context.store == nil ? "." : store.name(ofResultsFolder: home)
        return experiment
    }

    /// Returns the plans that the stored results of an unselected test set may have, and still count as current.
    ///
    /// There are two: one with the metrics of `--metrics`, and one with those of the plan file. So `--suite a --metrics fvd`
    /// does not make the results of test set `b` outdated.
    private func versions(of testSet: Plan.PlannedTestSet, _ observer: any RunObserver) -> [ExperimentRequest
        .Version]
    {
        var versions: [ExperimentRequest.Version] = []
        var failure = ""
        for part in [PlanFilter(metrics: filter.metrics), PlanFilter()].uniqued() {
            do {
                let request = plan.configuration(of: testSet, part)
                versions.append(try plan.resolve(request, with: context.resolver(.everything)).plan.version)
            } catch {
                failure = error.readableDescription
            }
        }
        if versions.isEmpty {
            observer.report(
                .warning(
                    "\(testSet.name) counts as outdated, because its inputs cannot be checked: \(failure)"))
        }
        return versions
    }
}
