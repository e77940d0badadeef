import Store

extension EvaluationDriver {
    /// `--row` selects work, and must not shrink the report. This records a further run with every row of the plan that has
    /// results, which computes nothing for single videos, and writes its report.
    ///
    /// - Parameter selected: the plan with the selected rows, which has just been run.
    /// - Returns: nil if there are no other rows with results.
    func reportWithOtherRows(
        than selected: ResolvedPlan, of request: Request, _ store: Store, _ observer: any RunObserver,
        _ interruption: Interruption
    ) throws -> EvaluationReport? {
        let configuration = request.configuration
        guard !configuration.onlySystems.isEmpty, configuration.task.isGenerating else { return nil }
        let resolver = context.resolver(mayWrite: true)
        var whole = try request.resolve(configuration.selecting(systems: []), resolver)
        let wholeRun = try whole.request(RunEnvironment())
        // Where a run stops depends on all its rows, so only one that has ended can be shown again.
        guard try whole.plan.stopping == nil || store.hasFinished(wholeRun) else { return nil }
        let own = Set(selected.plan.systems.map(\.id))
        let started = Set(try store.units(of: wholeRun).filter { $0.status != .planned }.map(\.system))
        let rows = whole.plan.systems.enumerated().filter { own.contains($1.id) || started.contains($0) }.map(
            \.element)
        guard rows.count > own.count else { return nil }
        if rows.count < whole.plan.systems.count {
            let names = rows.filter { $0.kind != .reference }.map(\.id)
            whole = try request.resolve(configuration.selecting(systems: names), resolver)
        }
        let runner = try runner(for: whole, in: store, part: .joined, observer, interruption)
        runner.mayHavePendingWork = true
        let outcome = try runner.run()
        if outcome.isInterrupted { throw CancellationError() }
        return try report(outcome, of: whole, runner, store, observer)
    }
}
