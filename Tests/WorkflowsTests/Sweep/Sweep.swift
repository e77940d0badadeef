import Benchmarks
import Harness
import Store
import Tensor
import Workflows

/// Reads a plan file and resolves each of its test sets, as a sweep does before any work.
struct Sweep {
    struct Run {
        var name: String
        var resolved: ResolvedPlan
    }

    let plan: Plan
    /// One for each test set, in the plan's order.
    let runs: [Run]

    init(
        file: String, testSetRegistry registry: TestSetRegistry, resolver: PlanResolver,
        only part: PlanFilter = .init(),
        threads: Int, device: Device? = nil, command: String, directory: String? = nil
    ) throws {
        var plan = try PlanSource(file).read(testSetRegistry: registry)
        plan.run.request = RecordedCommand(text: command)
        plan.run.directory = directory
        if let device { plan.run.compute.device = device }
        plan.run.compute = plan.compute(threads: threads)
        self.plan = plan
        runs = try Compute.$current.withValue(plan.run.compute) { [plan] in
            try plan.testSets(in: part).map { testSet in
                Run(
                    name: testSet.name,
                    resolved: try plan.resolve(plan.configuration(of: testSet, part), with: resolver))
            }
        }
    }
}
