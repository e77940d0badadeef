import Foundation
import Hashing
import Planning
import Running
import Store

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
    /// The plan with all its variants.
    func whole(_ selected: ResolvedPlan, of request: Request) throws -> ResolvedPlan {
        let configuration = request.configuration
        guard !configuration.onlySystems.isEmpty, configuration.task.isGenerating else { return selected }
        return try request.resolve(configuration.selecting(systems: []), context.resolver(mayWrite: true))
    }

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
            if let plan = plans.first(where: { $0.reportFolder == suite.name }) {
                return .init(name: suite.name, versions: [try plan.version])
            }
            // Resolving reads the whole test set, which is of no use for a suite without results.
            return .init(
                name: suite.name,
                versions: earlierRuns[suite.name] == nil ? [] : versions(of: suite, observer))
        }
        let last = sweep.suites.lastIndex { $0.name == plans.last?.reportFolder } ?? 0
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
                    try request.resolve(request.configuration, context.resolver(mayWrite: true)).plan.version)
            } catch {
                failure = error.readableDescription
            }
        }
        if versions.isEmpty {
            observer.note(
                "warning: \(suite.name) counts as outdated, because its inputs cannot be checked: \(failure)")
        }
        return versions
    }

    /// The plan of the run that does the selected work. It also has the other variants with results, so that reports keep them.
    func planToRun(_ selected: ResolvedPlan, of whole: ResolvedPlan, _ request: Request, in store: Store)
        throws -> ResolvedPlan
    {
        let systems = whole.plan.systems
        // Where a run stops depends on all its variants, so a selection of them is a run of its own.
        guard selected.plan.systems.count < systems.count, selected.plan.stopping == nil else {
            return selected
        }

        let selectedIDs = Set(selected.plan.systems.map(\.id))
        let wholeRun = try whole.request(RunEnvironment())
        let started = Set(try store.units(of: wholeRun).filter { $0.status != .planned }.map(\.system))
        let kept = systems.indices.filter { started.contains($0) || selectedIDs.contains(systems[$0].id) }

        var plan = whole
        if kept.count < systems.count, try store.run(of: wholeRun) == nil {
            guard kept.count > selectedIDs.count else { return selected }
            let names = kept.map { systems[$0] }.filter { $0.kind != .reference }.map(\.id)
            plan = try request.resolve(
                request.configuration.selecting(systems: names), context.resolver(mayWrite: true))
        }
        plan.firstNames = selected.firstNames
        plan.selectedSystems = Set(
            plan.plan.systems.indices.filter { selectedIDs.contains(plan.plan.systems[$0].id) })
        return plan
    }
}
