import Downloads
import Foundation
import Hashing
import Media
import Metrics
import Planning
import Results
import Running
import Store
import StoredWork
import Tensor
import Workers

/// The steps between resolving the plans and the first video: reuse of earlier work, estimates and warnings.
extension EvaluationDriver {
    /// Copies features from other results folders, and reports what will be skipped or fail and how long the work will take.
    ///
    /// - Parameter reuse: the notes that say which earlier videos are not used, and why.
    func prepare(_ queue: inout [QueuedRun], in store: Store, reuse: [Note], _ observer: any RunObserver)
        throws -> [PlanEstimate]
    {
        let resolvedPlans = queue.map(\.selected)
        if let upgrade = store.upgradeNote { observer.report(upgrade) }
        // The videos of the test sets before this one. Those that it shares with them cost no further time.
        var earlier = PlannedVideos()
        var estimates: [PlanEstimate] = []
        for (index, request) in requests.enumerated() {
            let resolved = resolvedPlans[index]
            let related = queue[index].assignment.relatedStores
            let contributors = try takeFeatures(for: resolved, of: request, into: store) + related
            // Features from a GPU are copied together with the checks that compared that GPU with the CPU.
            for path in contributors where compute.device != .cpu {
                let contributor = try Store(path: path, access: .readOnly)
                queue[index].assignment.borrowedChecks += try resolved.deviceChecks(in: contributor)
            }
            let estimate = try PlanEstimate(
                resolved, store: store, others: [], jobs: context.jobs,
                shared: earlier.videos(sharedWith: resolved),
                relatedStores: related, triesDevice: !leavesDeviceToWorkers)
            if requests.count > 1 { try earlier.add(resolved) }
            announce?(resolved.plan, estimate, false)
            estimates.append(estimate)
        }

        for note in reuse { observer.report(note) }
        noteSettings(of: resolvedPlans, observer)
        for (index, request) in requests.enumerated() {
            try reportProblems(of: resolvedPlans[index], request, in: store, observer)
            observer.plan(resolvedPlans[index].plan, estimates[index])
        }
        let bytes = estimates.reduce(0) { $0 + $1.disk }
        if !part.isShard, let warning = diskWarning(needed: bytes) { observer.report(.warning(warning)) }
        return estimates
    }

    /// Reports what has changed since a test set's last run, and what will be skipped or fail. It also removes the previews of
    /// videos whose files were overwritten.
    private func reportProblems(
        of resolved: ResolvedPlan, _ request: RunConfiguration, in store: Store, _ observer: any RunObserver
    ) throws {
        if resolved.hasUnusedReference(request) {
            observer.report(.routine(ResolvedPlan.unusedReferenceNote))
        }
        if !request.task.isGenerating { try noteChanges(in: store, resolved, observer) }
        let names = requests.count > 1 ? [resolved.plan.testSetName] : []
        let overwritten = try OverwrittenVideos(of: resolved, in: store)
        if let warning = overwritten.regenerationWarning {
            observer.report(.warning(warning).inTestSets(names))
        }
        PreviewFiles.remove(of: overwritten.videos, in: reportFolder(of: resolved.plan))
        if try !store.hasFinished(resolved.request(RunEnvironment())) {
            for note in try RunWarnings(resolved, decoder: GuardedDecoder(store)).notes {
                observer.report(note.inTestSets(names))
            }
        }
    }

    func reuseDecision(for resolvedPlans: [ResolvedPlan], part: RunPart = .whole) throws -> ReuseDecision {
        var division = ShardDivision()
        let work = resolvedPlans.map { resolved in
            guard part.isShard else { return ReuseDecision.Work(resolved: resolved) }
            let testSet = division.add(resolved.plan, samples: resolved.samples)
            return ReuseDecision.Work(
                resolved: resolved, shard: testSet.applied(to: part).videos(testSet.videos))
        }
        return try ReuseDecision(work, stores: context.stores, keepsVideos: context.keepsVideos)
    }

    func reuseNotes(for resolvedPlans: [ResolvedPlan]) throws -> [Note] {
        let decision = try reuseDecision(for: resolvedPlans, part: part)
        let reuse = context.originalStore == nil ? decision.notes : []
        return decision.warnings.map(Note.warning) + reuse.map(Note.routine)
    }

    func notePrograms(of resolvedPlans: [ResolvedPlan], _ observer: any RunObserver) {
        for warning in resolvedPlans.flatMap(\.programWarnings).uniqued() {
            observer.report(.warning(warning))
        }
    }

    /// Returns the databases that can be opened. It warns of each other one, because its results have to be computed again.
    func readable(_ stores: [String], _ observer: any RunObserver) -> [String] {
        stores.filter { path in
            do {
                _ = try Store(path: path, access: .readOnly)
                return true
            } catch {
                observer.report(.warning("earlier results of the same videos cannot be reused: \(error)"))
                return false
            }
        }
    }

    /// Names the settings that do not take effect, once for all test sets that they concern.
    private func noteSettings(of resolvedPlans: [ResolvedPlan], _ observer: any RunObserver) {
        for warning in resolvedPlans.flatMap(\.settingWarnings).uniqued() {
            let concerned = resolvedPlans.filter { $0.settingWarnings.contains(warning) }.compactMap(
                \.plan.invocation.reportFolder)
            observer.report(
                .warning(warning).inTestSets(concerned.count == resolvedPlans.count ? [] : concerned))
        }
    }

    /// Returns a warning if the results will not fit on the disk of their folder.
    package func diskWarning(needed bytes: Int) -> String? {
        var folder = home.standardizedFileURL
        while folder.path != "/", !FileManager.default.fileExists(atPath: folder.path) {
            folder.deleteLastPathComponent()
        }
        let attributes = try? FileManager.default.attributesOfFileSystem(forPath: folder.path)
        guard let free = (attributes?[.systemFreeSize] as? NSNumber)?.intValue, free < bytes else {
            return nil
        }
        return "the results need about \(ByteText.text(bytes)), but \(folder.path) has "
            + "\(ByteText.text(free)) free; choose another folder with --out"
    }

    /// Copies the features of scored and reference videos from the databases in sibling folders, and returns the paths of those
    /// that had any.
    private func takeFeatures(for resolved: ResolvedPlan, of request: RunConfiguration, into store: Store)
        throws
        -> [String]
    {
        let others = try storesAround(for: resolved, of: request, store)
        guard !others.isEmpty else { return [] }
        let findings = resolved.cachedContents
        let contents = findings.keys.sorted()
        let ofImages = resolved.samples.compactMap(\.imageHash).map(PictureFindings.key(of:))
        let extractors = FeatureCache(store, resolved.plan).extractors(
            of: resolved.metrics.map(\.descriptor).frameFeatures)
        var storedFeatures = try store.features(of: contents, by: extractors)
        var contributors: [String] = []
        for other in others {
            guard
                let neighbour = try? Store(neighbourAt: other),
                let neighbourFeatures = try? neighbour.features(of: contents, by: extractors),
                !neighbourFeatures.isSubset(of: storedFeatures)
            else { continue }
            contributors.append(other)
            do {
                let wanted = neighbourFeatures.subtracting(storedFeatures).map(\.content)
                let missing = Set(wanted + wanted.compactMap { findings[$0] }).union(ofImages)
                try store.copy(.features(of: missing, kernels: Compute.current.kernels), from: other)
                storedFeatures = try store.features(of: contents, by: extractors)
            } catch StoreError.locked {
                // Another process takes features from this store at the same time; they are computed instead.
                continue
            }
        }
        return contributors
    }

    /// Returns the paths of the databases in the siblings of this database's folder. The list is empty if the plan generates
    /// videos or has already been begun.
    func storesAround(for resolved: ResolvedPlan, of request: RunConfiguration, _ store: Store?) throws
        -> [String]
    {
        let hash = try resolved.plan.hash
        guard !request.task.isGenerating, !context.recomputes,
            try store?.runs().contains(where: { $0.planHash == hash }) != true
        else { return [] }
        let storeFile = URL(fileURLWithPath: context.storePath).standardizedFileURL
        let commonParent = storeFile.deletingLastPathComponent().deletingLastPathComponent()
        return Store.paths(in: commonParent.path).filter { $0 != storeFile.path }
    }

    /// Reports the video files whose contents have changed since the last run.
    private func noteChanges(in store: Store, _ resolved: ResolvedPlan, _ observer: any RunObserver) throws {
        guard let last = try store.runsByRequest().first.map(store.run),
            try last.planHash != resolved.plan.hash
        else { return }
        let contents = Set(resolved.contents)
        let changed = try store.videos(run: last.id).compactMap(\.file).filter { file in
            let path = store.absolute(file.path)
            // The file's stored contents are no longer in the plan, but its present contents are.
            guard !contents.contains(file.sha256), let presentHash = try? FileHash.of(path) else {
                return false
            }
            return contents.contains(presentHash)
        }
        guard !changed.isEmpty else { return }
        let names = changed.prefix(3).map { ($0.path as NSString).lastPathComponent }.joined(separator: ", ")
        observer.report(
            .routine(
                "\(changed.count) video\(changed.count == 1 ? " has" : "s have") changed since the last experiment and "
                    + "\(changed.count == 1 ? "is" : "are") scored again: \(names)\(changed.count > 3 ? ", …" : "")"
            ))
    }

    /// Tells the user how to see the previous results of this report, if they had a sample or a model that the new report
    /// lacks.
    func noteOthers(
        in store: Store, than report: StoredRun, _ observer: any RunObserver
    ) throws {
        let replacesReport = FileManager.default.fileExists(atPath: context.folder.path + "/report.md")
        guard replacesReport || !context.writesReports else { return }
        func note(_ what: String, _ run: Int64) throws {
            let name = ShellText.quoted(try ExperimentName.of(run: run, in: store))
            observer.report(
                .routine(
                    "the report shows the latest experiment; for \(what), use `i2vbench report \(name) --out FOLDER`"
                ))
        }

        // Only the latest other run of the same test set is looked at.
        for other in try store.runsByRequest()
        where other != report.record.id {
            guard let earlier = try? store.run(other).decodedPlan(),
                earlier.invocation.reportFolder == report.plan.invocation.reportFolder
            else { continue }
            let shownModels = Set(report.plan.variants.map(\.id))
            let lostModels = earlier.variants.filter { !shownModels.contains($0.id) }.map(
                \.withShownTitle.title)
            if !lostModels.isEmpty {
                try note("the results of \(RunWarnings.listed(lostModels))", other)
            } else if !Set(earlier.selection).isSubset(of: report.plan.selection) {
                try note("the earlier one with \(CountText.text(earlier.selection.count, "sample"))", other)
            }
            break
        }
    }
}
