import Benchmarks
import Generators
import Harness
import Store
import Tensor

/// A plan file, resolved: one plan per suite. ``SweepEvaluation`` runs a plan file.
public struct Sweep: Sendable {
    /// The plan of one suite.
    public struct Run: Sendable {
        /// Folder of its report, below the sweep's folder.
        public var name: String
        public var resolved: ResolvedPlan
    }

    package let plan: SweepPlan
    /// One run per suite, in the plan's order.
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
        file: String, suites: SuiteRegistry, resolver: PlanResolver, only part: PlanFilter = .init(),
        threads: Int, device: Device? = nil, command: String, directory: String? = nil
    ) throws {
        var plan = try SweepPlan(file: file, suites: suites)
        (plan.run.command, plan.run.directory) = (command, directory)
        try self.init(plan, resolver: resolver, only: part, threads: threads, device: device)
    }

    package init(
        _ whole: SweepPlan, resolver: PlanResolver, only part: PlanFilter, threads: Int, device: Device?
    ) throws {
        var plan = try part.narrowed(whole)
        if let device { plan.run.compute.device = device }
        plan.run.compute = plan.compute(threads: threads)
        self.plan = plan
        runs = try Compute.$current.withValue(plan.run.compute) { [plan] in
            try zip(plan.suites, plan.requests(part)).map { suite, request in
                Run(name: suite.name, resolved: try request.resolve(request.configuration, resolver))
            }
        }

    }
}

extension SweepPlan {
    /// One evaluation for each suite, with the checks that only a whole plan allows.
    func requests(_ part: PlanFilter) -> [EvaluationDriver.Request] {
        zip(suites, configurations(part)).map { suite, configuration in
            EvaluationDriver.Request(configuration) { configuration, resolver in
                let resolved: ResolvedPlan
                do {
                    resolved = try resolver.resolve(configuration)
                } catch let error as RunnerError {
                    guard case .unknown(RunnerError.category, _, _, _) = error else { throw error }
                    throw problem("categories: \(error)", at: suite.line)
                }
                try checkProtocol(of: resolved, suite)
                return resolved
            }
        }
    }

    /// Videos of one table are compared, so all of them have to have one size, length and rate where the plan fixes
    /// these. The variants of one model may differ in them if they are factors.
    fileprivate func checkProtocol(of resolved: ResolvedPlan, _ suite: SuiteEntry) throws {
        func refuse(_ text: String) -> RunnerError {
            problem("contradictory protocols: " + text, at: comparisonLine)
        }
        struct Form {
            var model: String
            var label: String
            var form: String
        }
        let made = resolved.sources.compactMap { source in
            source.cost.map {
                Form(
                    model: source.system.model ?? source.system.id, label: source.system.id,
                    form: "\($0.width)×\($0.height), \($0.frames) frames")
            }
        }
        guard let first = made.first else { return }
        let forms = Set(made.filter { $0.model == first.model }.map(\.form))
        let models = made.grouped(by: \.model)
        let allowed = resolved.plan.hashed.reportSettings?.allowed ?? Allowances()
        let isAllowed = [BasisDifference.Kind.size, .length].contains(where: allowed.contains)
        if !isAllowed, let other = models.first(where: { forms.isDisjoint(with: $0.map(\.form)) })?.first {
            throw refuse(
                "in the test set “\(suite.id)”, “\(first.label)” generates videos of \(first.form), "
                    + "“\(other.label)” of \(other.form); set the same size and length under “options”, or add --allow size,length"
            )
        }
        let imported = try suite.systems.first.flatMap { try ImportedSystem(file: $0).comparison }
        guard let named = comparison ?? imported, named != Self.nativeProtocol else { return }
        let rule = try ComparisonProtocol.named(named)
        let rate = resolved.plan.suite.settings.framesPerSecond
        let form = "\(rule.width)×\(rule.height), \(rule.frames) frames"
        if let first = rate == rule.framesPerSecond ? made.first(where: { $0.form != form }) : first {
            throw refuse(
                "\(rule.id) is \(form), \(rule.framesPerSecond) fps; in the test set “\(suite.id)”, "
                    + "“\(first.label)” generates videos of \(first.form), \(rate) fps; set that size and "
                    + "length under “options”, or import the models with `i2vbench import --protocol native`"
            )
        }
    }
}

/// Restricts a run to parts of a plan. An empty filter selects everything.
public struct PlanFilter: Sendable, Hashable {
    /// Names of suites in the plan; empty for all.
    public var suites: [String]
    /// Names of systems; empty for all.
    public var systems: [String]
    /// Metrics that replace the plan's.
    public var metrics: [String]?

    public init(suites: [String] = [], systems: [String] = [], metrics: [String]? = nil) {
        (self.suites, self.systems, self.metrics) = (suites, systems, metrics)
    }

    package var isWhole: Bool { self == PlanFilter() }

    /// The plan with these suites alone. Throws: `RunnerError.unknown` with the nearest names.
    package func narrowed(_ plan: SweepPlan) throws -> SweepPlan {
        let known = plan.suites.map(\.name)
        let wanted = try suites.flatMap { name -> [String] in
            if let own = known.spelt(like: name) { return [own] }
            // The id of a suite stands for all entries that run it.
            let entries = plan.suites.filter { Spelling($0.id) == Spelling(name) }.map(\.name)
            guard !entries.isEmpty else {
                throw RunnerError.unknownName(kind: "test set in \(plan.file)", name, known)
            }
            return entries
        }
        var plan = plan
        if !suites.isEmpty { plan.suites.removeAll { !wanted.contains($0.name) } }
        return plan
    }

    /// The words of a command line that ask for this of one suite.
    ///
    /// - Parameter suite: nil for the only one.
    func words(suite: String?) -> [String] {
        (suite.map { ["--suite", $0] } ?? []) + systems.flatMap { ["--row", $0] }
            + (metrics.map { ["--metrics", $0.joined(separator: ",")] } ?? [])
    }
}
