import Foundation
import Hashing
import Planning
import Running
import Store
import StoredWork

/// A sweep with all suites of its plan, also those that the command has not selected.
package struct SweepOutline: Sendable {
    package struct Suite: Sendable {
        var name: String
        /// How the suite would be evaluated. Results of any of these are current.
        var requests: [EvaluationDriver.Request]

        package init(name: String, requests: [EvaluationDriver.Request]) {
            self.name = name
            self.requests = requests
        }
    }

    var name: String
    var command: String
    /// As YAML, with the changes of the command line.
    var plan: String
    var suites: [Suite]

    package init(name: String, command: String, plan: String, suites: [Suite]) {
        self.name = name
        self.command = command
        self.plan = plan
        self.suites = suites
    }
}

// `--suite`, `--table` and `--row` select work. The experiment always has the whole plan.
extension EvaluationDriver {
    /// - Parameter plans: of the selected suites, with all their variants.
    func experiment(with plans: [RunPlan], in store: Store, _ observer: any RunObserver) throws
        -> ExperimentRequest
    {
        let folder = context.store == nil ? "." : store.name(ofResultsFolder: home)
        guard let sweep else {
            let suite = ExperimentRequest.Suite(name: nil, versions: [try plans[0].version])
            var experiment = ExperimentRequest(command: plans[0].command, suites: [suite], lastSuite: 0)
            experiment.folder = folder
            return experiment
        }

        let earlierRuns = try store.lastRunsOfSuites()
        let suites = try sweep.suites.map { suite -> ExperimentRequest.Suite in
            if let plan = plans.first(where: { $0.invocation.reportFolder == suite.name }) {
                return .init(name: suite.name, versions: [try plan.version])
            }
            // Resolving reads the whole test set, which is of no use for a suite without results.
            return .init(
                name: suite.name,
                versions: earlierRuns[suite.name] == nil ? [] : versions(of: suite, observer))
        }
        let last = sweep.suites.lastIndex { $0.name == plans.last?.invocation.reportFolder } ?? 0
        var experiment = ExperimentRequest(command: sweep.command, suites: suites, lastSuite: last)
        experiment.name = sweep.name
        experiment.plan = sweep.plan
        experiment.folder = folder
        return experiment
    }

    private func versions(of suite: SweepOutline.Suite, _ observer: any RunObserver) -> [ExperimentRequest
        .Version]
    {
        var versions: [ExperimentRequest.Version] = []
        var failure = ""
        for request in suite.requests {
            do {
                versions.append(
                    try request.resolve(request.configuration, context.resolver(.everything)).plan.version)
            } catch {
                failure = error.readableDescription
            }
        }
        if versions.isEmpty {
            observer.report(
                .warning("\(suite.name) counts as outdated, because its inputs cannot be checked: \(failure)")
            )
        }
        return versions
    }
}
