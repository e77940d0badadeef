import Planning
import Running
import Store
import StoredWork

/// A plan of the command that waits for its turn.
struct QueuedRun {
    /// The plan with only the variants that the command has selected.
    let selected: ResolvedPlan
    /// The plan with all its variants.
    let whole: ResolvedPlan
    var assignment: RunAssignment
}

/// The plan that a `Runner` is about to run, with its role in the experiment.
struct AssignedRun {
    let resolved: ResolvedPlan
    let assignment: RunAssignment
}

extension EvaluationDriver {
    /// Makes the queue of runs, and gives each its role in the command's experiment.
    ///
    /// - Parameters:
    ///   - resolvedPlans: is emptied, so that the queue alone keeps their generators and networks in memory.
    ///   - relatedStores: for each plan, the other results whose scores it may take.
    func queue(
        taking resolvedPlans: inout [ResolvedPlan], relatedStores: [[String]], in store: Store,
        _ observer: any RunObserver
    ) throws -> [QueuedRun] {
        defer { resolvedPlans.removeAll() }
        let wholes = try zip(resolvedPlans, requests).map(whole)
        for resolved in resolvedPlans + wholes { try store.saveCode(of: resolved) }
        let experiment = try experiment(with: wholes.map(\.plan), in: store, observer)
        let folderNames = try Self.folderNames(for: resolvedPlans.map(\.plan))

        return resolvedPlans.indices.map { index in
            var assignment = RunAssignment(role: .testSet(of: experiment, hasAllVariants: true))
            assignment.relatedStores = relatedStores[index]
            assignment.folderNames = folderNames
            return QueuedRun(selected: resolvedPlans[index], whole: wholes[index], assignment: assignment)
        }
    }

    /// The plan with all its variants.
    func whole(_ selected: ResolvedPlan, of configuration: RunConfiguration) throws -> ResolvedPlan {
        guard !configuration.onlyVariants.isEmpty, configuration.task.isGenerating else { return selected }
        return try self.plan.resolve(
            configuration.selecting(variants: []), with: context.resolver(.everything))
    }

    /// Returns the name of each generator's video folder, by the generator's hash. Test sets may share a generator under
    /// different names. The first name is used, so a video gets the same path whichever test set generates it.
    private static func folderNames(for plans: [RunPlan]) throws -> [String: String] {
        let names = try plans.flatMap { plan in
            try plan.variants.map { (try $0.generatorHash(arithmetic: plan.arithmetic), $0.id) }
        }
        return Dictionary(names) { first, _ in first }
    }

    /// Chooses the plan to run when its turn has come, because that depends on what the store has by then.
    func assignedPlan(for entry: QueuedRun, _ request: RunConfiguration, in store: Store) throws
        -> AssignedRun
    {
        var assignment = entry.assignment
        let extendedPlan = try planWithEarlierVariants(for: entry, request, in: store)
        if let variants = extendedPlan?.plan.variants {
            let selectedIDs = Set(entry.selected.plan.variants.map(\.id))
            assignment.selectedVariants = Set(
                variants.indices.filter { selectedIDs.contains(variants[$0].id) })
        }

        let resolved = extendedPlan ?? entry.selected
        if case .testSet(let experiment, _) = assignment.role {
            let hasAllVariants = resolved.sources.count == entry.whole.sources.count
            assignment.role = .testSet(of: experiment, hasAllVariants: hasAllVariants)
        }
        return AssignedRun(resolved: resolved, assignment: assignment)
    }

    /// Returns a plan that also has the unselected variants with stored results, or nil if the selected plan can run as it is.
    ///
    /// For example, after `--row a`, the command `--row b` runs a plan with both variants, so that the report keeps `a`. Only
    /// the videos of `b` are worked on.
    private func planWithEarlierVariants(for entry: QueuedRun, _ request: RunConfiguration, in store: Store)
        throws
        -> ResolvedPlan?
    {
        let selected = entry.selected.plan
        let variants = entry.whole.plan.variants
        // Early stopping depends on all variants of a run, so a selection of them is a separate run.
        guard selected.variants.count < variants.count, selected.hashed.stopping == nil else { return nil }

        let selectedIDs = Set(selected.variants.map(\.id))
        let wholeRun = try entry.whole.request(RunEnvironment())
        let started = Set(try store.videos(of: wholeRun).filter { $0.status != .planned }.map(\.variantIndex))
        let keptIndices = variants.indices.filter {
            started.contains($0) || selectedIDs.contains(variants[$0].id)
        }
        guard keptIndices.count < variants.count, try store.run(of: wholeRun) == nil else {
            return entry.whole
        }
        guard keptIndices.count > selectedIDs.count else { return nil }

        let names = keptIndices.map { variants[$0] }.filter { $0.kind != .reference }.map(\.id)
        return try self.plan.resolve(request.selecting(variants: names), with: context.resolver(.everything))
    }
}
