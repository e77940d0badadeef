import Checkpoints
import Files
import Foundation
import Hashing
import Planning
import Reports
import Results
import Running
import Samples
import Store
import StoredWork
import Tensor

/// Runs a plan and writes its reports. `sweep`, `ablate`, `score`, `merge` and the library all go through this type.
///
/// A plan has one or more test sets, and the configuration of each is called a request. `perform` does the work in this order:
///
/// 1. It resolves all requests and downloads missing weights.
/// 2. It opens the database (the store), and copies into it what other results folders have already computed.
/// 3. It reports estimates and foreseeable problems, and checks the networks before a long run.
/// 4. It gives each test set in turn to a `Runner`, which generates and scores, and then writes that test set's report.
///
/// `part` says whether this process does the whole plan, one shard of it, or merges finished shards (`joined`). With several
/// GPUs, a coordinator process does these steps, and worker processes do the generating and scoring. A merge skips the copying
/// and step 3. Neighbours are the databases of the other results folders in step 2.
package struct EvaluationDriver: Sendable {

    /// The outcomes and reports of one command.
    package struct Results: Sendable {
        /// The outcome of each request that was begun. Only the last can be interrupted.
        package var outcomes: [RunOutcome] = []
        /// The report of each request that has ended. A shard has no reports.
        package var reports: [EvaluationReport] = []
        /// The report of each test set of a sweep, by the test set's name. It includes test sets and variants that the command
        /// did not work on.
        package var reportsByTestSet: [String: Report] = [:]
        /// All test sets of the results folder; nil for a shard, and after an interruption.
        package var experiment: ExperimentResults?
        /// Whether some test set cannot have a metric that the user has named.
        package var lacksNamedMetric = false

        package var interrupted: RunOutcome? { outcomes.first(where: \.isInterrupted) }
    }

    package var context: EvaluationContext
    package private(set) var plan: Plan
    let filter: PlanFilter
    /// The configurations of the test sets that the command works on. They share one device and arithmetic.
    package private(set) var requests: [RunConfiguration]
    package var part = RunPart.whole
    /// Opens and closes the database. If it is nil, the database at the context's path is simply opened.
    package var storage: (any ResultStorage)?
    /// The outcomes of generating the videos that `--protocol common` waits for. It is nil until the command has tried that.
    var generatedFirst: [RunOutcome]?

    /// The driver calls this with each plan and its estimate before any work, and again after a download.
    package var announce: (@Sendable (RunPlan, PlanEstimate, _ awaitsDownload: Bool) -> Void)?

    /// Makes a driver for the part of `plan` that `filter` selects.
    ///
    /// - Throws: `RunnerError.unknown` for a test set that the plan lacks.
    package init(_ plan: Plan, only filter: PlanFilter = PlanFilter(), context: EvaluationContext) throws {
        self.plan = plan
        self.filter = filter
        self.context = context
        requests = try plan.configurations(filter)
    }

    /// Makes this process one of those that share the work among several devices.
    package mutating func take(_ role: ProcessRole, on device: Device, threads: Int) throws {
        context.role = role
        plan.run.compute.device = device
        plan.run.compute.threads = threads
        requests = try plan.configurations(filter)
    }

    /// See `RunConfiguration.fixedCheckpoints`.
    package mutating func fixCheckpoints(_ checkpoints: Set<String>?) throws {
        plan.run.fixedCheckpoints = checkpoints
        requests = try plan.configurations(filter)
    }

    /// The configurations of all test sets of the plan, including those that the command does not work on.
    var allRequests: [RunConfiguration] { plan.testSets.map { plan.configuration(of: $0, filter) } }

    var hasAllTestSets: Bool { requests.count == plan.testSets.count }

    var compute: Compute { requests[0].compute }

    /// Whether the command generates no videos. Only then are files kept in memory after hashing: next to generating, reading a
    /// file twice costs nothing, whereas keeping every input image would fill the memory.
    var onlyScores: Bool { !requests.contains(where: \.task.isGenerating) }

    /// Whether this process must not use the GPU. A GPU in exclusive mode admits one process, and that has to be the worker.
    var leavesDeviceToWorkers: Bool {
        if case .coordinator = context.role { compute.device != .cpu } else { false }
    }

    /// Downloads missing weights, generates and scores what the store lacks, and writes the reports.
    ///
    /// - Throws: `CancellationError` for an interrupted download, and the errors of the modules when the work cannot go on. An
    ///   interruption of the work itself is part of the results, and a failed video is part of its report.
    package func run(observer: any RunObserver, interruption: Interruption) throws -> Results {
        try run(observer: observer, interruption: interruption) { $0 }
    }

    /// Runs the plan, and calls `conclude` with the results before another experiment can start in the folder.
    package func run<Conclusion>(
        observer: any RunObserver, interruption: Interruption, conclude: (Results) throws -> Conclusion
    ) throws -> Conclusion {
        let databaseWait = DatabaseWait(for: { context.storePath }) {
            observer.note(
                "waiting: another program is reading or writing \(context.storePath). Close its query or connection; "
                    + "the command then goes on.")
        } isInterrupted: {
            interruption.isRequested
        }
        defer { withExtendedLifetime(databaseWait) {} }

        // An attempt is repeated after waiting for another experiment in the folder, and after generating the videos whose
        // formats `--protocol common` has to know before it can plan.
        var driver = self
        while true {
            do {
                return try driver.perform(observer, interruption, conclude)
            } catch StoreError.otherExperiment {
                try waitForOtherExperiment(observer, interruption)
                // The plans depend on what the database has, so they are resolved again.
                driver.context = context.withNewPrograms
            } catch is AwaitedVideos {
                let results = try driver.generateAwaitedVideos(observer, interruption)
                if results.interrupted != nil { return try conclude(results) }
                driver.generatedFirst = results.outcomes
                driver.context = context.withNewPrograms
            } catch StoreError.locked where interruption.isRequested {
                throw CancellationError()
            }
        }
    }

    private func waitForOtherExperiment(_ observer: any RunObserver, _ interruption: Interruption) throws {
        let path = RelativePath.text(
            to: (context.store ?? context.folder.path).standardizedPath,
            from: FileManager.default.currentDirectoryPath)
        let advice = context.store == nil ? "folder with --out" : "database"
        observer.report(
            .warning(
                "waiting for another experiment in \(path) to end. "
                    + "To run both at once, stop this command and name another \(advice)."))
        while Store.hasRunningExperiment(at: context.storePath) {
            try interruption.check()
            Thread.sleep(forTimeInterval: 0.1)
        }
    }

    /// Makes one attempt at the four steps. A worker process only does its share of step 4.
    private func perform<Conclusion>(
        _ observer: any RunObserver, _ interruption: Interruption, _ conclude: (Results) throws -> Conclusion
    ) throws -> Conclusion {
        if case .worker(let plan, let shard) = context.role {
            return try conclude(work(on: shard, ofPlan: plan, observer, interruption))
        }
        if part != .whole { try requests[0].checkSharding() }
        try SQLiteLibrary.require(for: context.storePath)
        try rejectSecrets()
        try checkFolders()
        if context.retriesCrashed { try Store.forgetCrashes(at: context.storePath) }
        // Merging computes no features, so it needs no GPU.
        return try context.withSettings(part == .joined ? compute : compute.checked(), isScoring: onlyScores)
        {
            var resolvedPlans = try context.folder.claimed { try checkedPlans(observer, interruption) }
            try requireFormats(of: resolvedPlans)
            let neighbours = context.recomputes ? [] : readable(context.folder.relatedStores, observer)
            let related = resolvedPlans.map { neighbours.filter($0.hasSameCustomMetrics) }
            var reuse = part == .joined ? [] : try reuseNotes(for: resolvedPlans)
            // The command has generated these videos itself, or has said so then.
            if generatedFirst?.isEmpty == false { reuse = [] }
            let store = try openStore(for: resolvedPlans, observer)
            defer { try? store.close() }
            if part == .joined {
                // Which edits a merge has accepted is known only now that its shards have been compared.
                resolvedPlans = resolvedPlans.map(\.withAcceptedEdits)
                notePrograms(of: resolvedPlans, observer)
                for warning in resolvedPlans.flatMap({ $0.plan.noteTexts(at: .warning) }).uniqued() {
                    observer.report(.warning(warning))
                }
            }

            let results: Results
            do {
                var queue = try queue(taking: &resolvedPlans, relatedStores: related, in: store, observer)
                if part != .joined {
                    try takeEarlierWork(for: &queue, into: store, observer, interruption)
                    let estimates = try prepare(&queue, in: store, reuse: reuse, observer)
                    try checkWeights(of: queue.map(\.selected.plan), estimates, observer, interruption)
                }
                results = try evaluate(&queue, in: store, observer, interruption)
            } catch {
                // What was finished still reaches a backup; the first error is the one to report.
                try? storage?.finish(store)
                throw error
            }
            try storage?.finish(store)
            return try conclude(results)
        }
    }

    /// Resolves the plan of each request, and checks its files, names and stopping rule.
    private func checkedPlans(_ observer: any RunObserver, _ interruption: Interruption) throws
        -> [ResolvedPlan]
    {
        let resolvedPlans = try plans(observer, interruption)
        try checkFiles(of: resolvedPlans)
        try checkNames(in: resolvedPlans, knowsSamples: true)
        for resolved in resolvedPlans { try resolved.plan.checkStoppingWeights() }
        return resolvedPlans
    }

    /// Throws if the plan contains a secret. Unselected test sets are checked too, because the whole plan is recorded.
    func rejectSecrets() throws {
        for request in allRequests { try request.rejectSecrets() }
    }

    /// Checks the names of models and the entries for a paper. Each needs to exist in only one test set, so the check needs all
    /// of them.
    func checkNames(in resolvedPlans: [ResolvedPlan], knowsSamples: Bool) throws {
        guard hasAllTestSets, requests.allSatisfy(\.onlyVariants.isEmpty) else { return }
        let known = resolvedPlans.flatMap(\.plan.variants).flatMap(\.optionNames).uniqued()
        if let unknown = requests.flatMap(\.frames.models).first(where: { !known.contains($0) }) {
            throw RunnerError.unknownName(kind: "model", unknown, known)
        }

        // A sweep with a filter or changed options is a trial, and may lack what the paper shows.
        guard filter.isWhole, plan.changingOptions.isEmpty else { return }
        try plan.paper?.check(
            NameCatalog(resolvedPlans.map { .init($0.plan, $0.samples, knowsSamples: knowsSamples) }),
            withPublished: plan.withPublished)
    }

    /// Records the edits that `keepsVideos` declares harmless, for jobs that run the plan later.
    package func recordHarmlessEdits() throws {
        guard let path = context.stores.first(where: { FileManager.default.fileExists(atPath: $0) }) else {
            return
        }
        try context.withSettings(compute, isScoring: false) {
            let resolvedPlans = try requests.map {
                try self.plan.resolve($0, with: context.resolver(.copies))
            }
            _ = try reuseDecision(for: resolvedPlans)
            let store = try Store(path: path)
            defer { try? store.close() }
            for resolved in resolvedPlans { try store.saveCode(of: resolved) }
        }
    }

    private func openStore(for resolvedPlans: [ResolvedPlan], _ observer: any RunObserver) throws -> Store {
        if let storage { return try storage.open(for: resolvedPlans, observer: observer) }
        _ = try context.folder.make()
        return try Store(path: context.storePath)
    }

    /// Copies finished videos and scores into the database, from the storage and from the neighbours.
    private func takeEarlierWork(
        for queue: inout [QueuedRun], into store: Store, _ observer: any RunObserver,
        _ interruption: Interruption
    )
        throws
    {
        var division = ShardDivision()
        let work = queue.map(\.selected).map {
            EarlierWork($0, division.add($0.plan, samples: $0.samples), part: part)
        }
        try storage?.take(work, into: store, observer: observer)
        for path in try takeFromNeighbours(work, into: store, observer, interruption)
        where compute.device != .cpu {
            // Scores from a GPU are copied together with the comparisons of that GPU with the CPU.
            guard let neighbour = try? Store(neighbourAt: path) else { continue }
            for index in queue.indices {
                queue[index].assignment.borrowedChecks += try queue[index].selected.deviceChecks(
                    in: neighbour)
            }
        }
        guard part.isShard, queue.count > 1 else { return }
        // Registering now lets the backup of a shard list all its test sets, even if the shard is stopped during the first.
        for entry in queue {
            _ = try entry.selected.register(in: store, RunEnvironment(), as: entry.assignment.role)
        }
    }

    /// Runs the queued plans in turn and writes their reports.
    ///
    /// - Parameter queue: each plan is removed when its turn comes, because it keeps its generator and networks in memory.
    private func evaluate(
        _ queue: inout [QueuedRun], in store: Store, _ observer: any RunObserver,
        _ interruption: Interruption
    ) throws -> Results {
        var results = Results()
        var division = ShardDivision()
        let files = resultFiles(of: store, observer)
        try keepPlanFile()

        for (index, request) in requests.enumerated() {
            let assigned = try assignedPlan(for: queue.removeFirst(), request, in: store)
            let resolved = assigned.resolved
            let part = division.add(resolved.plan, samples: resolved.samples).applied(to: part)
            if requests.count > 1, let name = resolved.plan.invocation.reportFolder {
                observer.note("\(name):")
            }

            let runner = try runner(for: assigned, in: store, part: part, observer, interruption)
            runner.nextPlan = queue.first?.selected
            if !part.isShard {
                try files.retire(pending: requests[index...].map(\.reportFolder))
            }
            if case .coordinator(let processes) = context.role {
                runner.delegate = { try processes.run(plan: index, interruption: interruption, poll: $0) }
            }
            var outcome = try runner.run()
            if let earlier = generatedFirst, earlier.indices.contains(index) {
                outcome.newVideos? += earlier[index].newVideos ?? 0
            }
            results.outcomes.append(outcome)
            if !resolved.impossibleMetrics.isEmpty { results.lacksNamedMetric = true }
            if outcome.isInterrupted { return results }
            if !part.isShard, !request.onlyGenerates {
                results.reports.append(try report(outcome, of: assigned, runner, store, files, observer))
            }
        }

        if plan.run.onlyGenerates { return results }
        if part.isShard {
            try store.finishShard()
        } else if plan.origin != .configuration,
            case let last = try ExperimentResults(in: store.withoutSecrets(), folder: home), last.isSweep
        {
            results.reportsByTestSet = try files.writeOverview(of: last)
            results.experiment = last
        }
        store.discardCopyBeforeUpgrade()
        return results
    }

    /// Returns the writer of the reports, which shows each report as a stage with one step.
    private func resultFiles(of store: Store, _ observer: any RunObserver) -> ResultFiles {
        let files = ResultFiles(
            of: store, in: home, withPublished: plan.withPublished, writesReports: context.writesReports,
            note: observer.report)
        files.onWriting = { isWriting in
            if isWriting {
                observer.begin(.report, total: 1, done: 0)
            } else {
                observer.advance(.report, done: 1)
                observer.end(.report)
            }
        }
        return files
    }

    private func keepPlanFile() throws {
        guard !part.isShard, let text = requests[0].planText else { return }
        let copy = ResultFiles.copy(ofPlan: text, in: home)
        if !FileManager.default.fileExists(atPath: copy.path) { try Report.write(text, to: copy) }
    }

    func runner(
        for assigned: AssignedRun, in store: Store, part: RunPart = .whole,
        _ observer: any RunObserver = SilentObserver(), _ interruption: Interruption = Interruption()
    ) throws -> Runner {
        var environment = RunEnvironment()
        environment.cache = context.locator.cache
        environment.machine.weightChecks = try weightChecks(of: assigned.resolved.plan, in: store)
        return try Runner(
            assigned.resolved, assigned.assignment, store: store,
            videoRoot: home.appendingPathComponent("videos").path, part: part,
            jobs: context.jobs, interruption: interruption, observer: observer, environment: environment)
    }

    var home: URL { URL(fileURLWithPath: context.folder.path, isDirectory: true) }

    func reportFolder(of plan: RunPlan) -> URL {
        ExperimentResults.folder(
            ofTestSet: plan.invocation.reportFolder, among: self.plan.testSets.count, in: home)
    }

    /// Writes the report of one test set, unless the folder has the same one already.
    ///
    /// The files show all variants of the run. The returned report has only those that the command has selected.
    private func report(
        _ outcome: RunOutcome, of assigned: AssignedRun, _ runner: Runner, _ store: Store,
        _ files: ResultFiles,
        _ observer: any RunObserver
    ) throws -> EvaluationReport {
        let resolved = assigned.resolved
        let results = try ExperimentResults(in: store.withoutSecrets(), folder: home, run: outcome.run)
        let run = try StoredRun(
            store: results.runs[0].store, run: outcome.run, status: results.runs[0].statusToday)
        let folder = results.runs[0].destination

        let unchanged = try files.unchangedReport(run, in: folder)
        if resolved.plan.invocation.reportFolder != nil {
            // Shards may come from machines with different kernels.
            if let mixture = try store.engines(run: outcome.run).mixture {
                observer.report(.routine(mixture))
            }
        }
        if unchanged == nil { try noteOthers(in: store, than: run, observer) }
        if let hint = try StoredMetricsHint(for: resolved.plan, run: outcome.run, in: store).note {
            observer.report(hint)
        }

        var report =
            try unchanged ?? files.write(run, to: folder, inputs: .init(resolved, decoded: runner.shown))
        try files.write(resolved.videoTable, to: folder)
        if let selected = assigned.assignment.selectedVariants {
            report = try run.report(of: selected, withPublished: self.plan.withPublished)
        }
        return EvaluationReport(
            report: report, outcome: outcome, folder: folder, inputs: FileDigests.current.seen,
            isWritten: context.writesReports)
    }

    /// Does the work of a worker process. The coordinator has already downloaded the weights, opened the database and reported
    /// the plan's problems.
    ///
    /// - Parameters:
    ///   - shard: this worker's position among the workers. `part` may be a shard too, which they then divide further.
    ///   - index: the position of the request, or `planOfChecks` to check the networks instead.
    private func work(
        on shard: Shard, ofPlan index: Int, _ observer: any RunObserver, _ interruption: Interruption
    ) throws -> Results {
        try context.withSettings(compute.checked(), isScoring: onlyScores) {
            let resolver = context.resolver(.everything)
            guard index != Self.planOfChecks else {
                // Only the first GPU is checked.
                guard shard.position == 1 else { return Results() }
                let plans = try requests.map { try self.plan.resolve($0, with: resolver).plan }
                try runChecks(of: plans, observer, interruption)
                return Results()
            }
            var division = ShardDivision()
            // Earlier test sets decide which videos belong to a shard.
            for request in requests[..<index] where part.isShard {
                let earlier = try self.plan.resolve(request, with: resolver)
                _ = division.add(earlier.plan, samples: earlier.samples)
            }
            let request = requests[index]
            let selected = try self.plan.resolve(request, with: resolver)
            let store = try Store(path: context.storePath)
            defer { try? store.close() }
            let entry = QueuedRun(
                selected: selected, whole: try whole(selected, of: request),
                assignment: RunAssignment(role: .worker))
            let assigned = try assignedPlan(for: entry, request, in: store)
            let resolved = assigned.resolved
            let part = division.add(resolved.plan, samples: resolved.samples).applied(to: part)
            // With a stopping rule, each worker needs the scores of all videos. The workers then divide the videos by claiming
            // them.
            let workerPart: RunPart =
                resolved.plan.hashed.stopping == nil ? .shard(part.divided(into: shard)) : .whole
            let runner = try runner(for: assigned, in: store, part: workerPart, observer, interruption)
            runner.recordsEnd = false
            return Results(outcomes: [try runner.run()])
        }
    }
}
