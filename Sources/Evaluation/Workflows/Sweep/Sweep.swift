import Benchmarks
import Generators
import Harness
import Store
import Tensor

/// A plan file, resolved: one plan per test set. ``SweepEvaluation`` runs a plan file.
public struct Sweep: Sendable {
    /// The plan of one test set.
    public struct Run: Sendable {
        /// The name of its test set.
        public var name: String
        public var resolved: ResolvedPlan
    }

    package let plan: Plan
    /// One run per test set, in the plan's order.
    public let runs: [Run]

    /// Reads and resolves the whole plan, so that all errors are reported before any work.
    ///
    /// - Parameters:
    ///   - part: what of the plan is wanted.
    ///   - device: in place of the plan's.
    ///   - command: the command line that makes the sweep again.
    ///   - directory: where that is given.
    /// - Throws: `RunnerError.plan` with lines, and the errors of `PlanResolver.resolve`.
    public init(
        file: String, suites testSetRegistry: TestSetRegistry, resolver: PlanResolver,
        only part: PlanFilter = .init(),
        threads: Int, device: Device? = nil, command: String, directory: String? = nil
    ) throws {
        var plan = try PlanSource(file).read(testSetRegistry: testSetRegistry)
        plan.run.command = command
        plan.run.directory = directory
        try self.init(plan, resolver: resolver, only: part, threads: threads, device: device)
    }

    package init(
        _ whole: Plan, resolver: PlanResolver, only part: PlanFilter, threads: Int, device: Device?
    ) throws {
        var plan = whole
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
