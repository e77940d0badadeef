import Checkpoints
import Foundation
import Hashing
import Media
import Metrics
import Store
import Tensor

extension Evaluation {
    /// Tells what a reader may not expect, and how long it will take.
    func announce(_ plan: ResolvedPlan, _ store: Store, _ observer: any RunObserver) throws {
        if let upgrade = store.upgradeNote { observer.note(upgrade) }
        if let pooling { observer.note(pooling) }
        if case .path = WeightChoice(plan.plan.weights) {
            // What the user's files hold instead; several metrics may want the same network.
            let gaps = plan.plan.metrics.compactMap(\.unavailable)
            for gap in Set(gaps.map { "\($0.reason)\n\($0.remedy)" }).sorted() { observer.note(gap) }
        }
        if plan.plan.reference != nil, !plan.metrics.contains(where: \.descriptor.comparesWithReal) {
            observer.note("note: none of these metrics uses the reference videos; add --metrics fvd,fid")
        }
        try noteChanges(in: store, plan, observer)
        observer.plan(plan.plan, try PlanEstimate(plan, store: store, jobs: jobs))
    }

    /// Lets results count that were computed when the same weights had another identity, and takes features of scored and real videos from
    /// the stores of other results beside this one.
    func takeKnownResults(for plan: ResolvedPlan, into store: Store) throws {
        for metric in plan.plan.metrics where metric.describesSets != true {
            try store.takeScores(for: metric, computedWith: plan.plan.formerIdentities(of: metric))
        }
        let others = try storesAround(for: plan, store)
        guard !others.isEmpty else { return }
        let contents = plan.contents + plan.referenceContents
        let extractors = FeatureCache(store, plan.plan).extractors(
            of: plan.metrics.map(\.descriptor).frameFeatures)
        var own = try store.features(of: contents, by: extractors)
        for other in others {
            guard
                let theirs = try? Store(path: other, access: .readOnly).features(
                    of: contents, by: extractors),
                !theirs.isSubset(of: own)
            else { continue }
            do {
                // Copying locks both stores, and the other may be in use: a few videos at a time.
                let wanted = theirs.subtracting(own).map(\.content).uniqued().sorted()
                for start in stride(from: 0, to: wanted.count, by: 256) {
                    try store.takeFeatures(
                        of: Set(wanted[start...].prefix(256)), madeBy: Compute.current.kernels, from: other)
                }
                own = try store.features(of: contents, by: extractors)
            } catch StoreError.locked {
                // Another process takes features from this store at the same time; they are computed instead.
                continue
            }
        }
    }

    /// Paths of the stores of other results beside this one's. They are asked once, before a plan is begun.
    func storesAround(for plan: ResolvedPlan, _ store: Store?) throws -> [String] {
        let hash = try plan.plan.hash
        guard !configuration.task.isGenerating, !recomputes,
            try store?.runs().contains(where: { $0.planHash == hash }) != true
        else { return [] }
        let own = URL(fileURLWithPath: storePath).standardizedFileURL
        let around = own.deletingLastPathComponent().deletingLastPathComponent()
        return Store.paths(in: around.path).filter { $0 != own.path }
    }

    /// Several folders without names are several models since version 0.2; a reader may have meant one.
    private var pooling: String? {
        guard case .score(let folders, _, _) = configuration.task, folders.count > 1 else { return nil }
        var files: [String] = []
        for folder in folders {
            let names = try? FileManager.default.contentsOfDirectory(atPath: folder)
            guard let names else { return nil }
            let endings = Set(names.filter { !$0.hasPrefix(".") }.map { ($0 as NSString).pathExtension })
            let ending = ["mp4", "webm", "mkv", "mov", "avi", "gif"].first(where: endings.contains)
            files.append(ShellText.quoted(folder) + "/*" + (ending.map { ".\($0)" } ?? ""))
        }
        return
            "note: each folder is scored as a model of its own; for one model in several folders, name the files: "
            + "i2vbench score \(files.joined(separator: " "))"
    }

    /// Says which videos are no longer those of the last run.
    private func noteChanges(in store: Store, _ plan: ResolvedPlan, _ observer: any RunObserver) throws {
        guard !configuration.task.isGenerating, let last = try store.runs().last,
            try last.planHash != plan.plan.hash
        else { return }
        let contents = Set(plan.contents)
        let changed = try store.units(run: last.id).compactMap(\.file).filter { file in
            let path = store.absolute(file.path)
            return !contents.contains(file.sha256) && (try? FileHash.of(path)).map(contents.contains) == true
        }
        guard !changed.isEmpty else { return }
        let names = changed.prefix(3).map { ($0.path as NSString).lastPathComponent }.joined(separator: ", ")
        observer.note(
            "note: \(changed.count) video\(changed.count == 1 ? " has" : "s have") changed since the last run and "
                + "\(changed.count == 1 ? "is" : "are") scored again: \(names)\(changed.count > 3 ? ", …" : "")"
        )
    }

    /// Says how to see the newest results of the store that the report has no place for: those of other videos, or of
    /// the same ones with other weights, prompts, images or reference videos.
    func noteOthers(in store: Store, than report: RunReport, _ observer: any RunObserver) throws {
        guard FileManager.default.fileExists(atPath: folder.path + "/report.md") else { return }
        let reference = store.path.hasSuffix("/store.sqlite") ? String(store.path.dropLast(13)) : store.path
        func note(_ what: String, _ run: Int64) {
            observer.note(
                "note: \(folder.path) shows the latest run; for \(what), use `i2vbench report "
                    + "\(ShellText.quoted("\(reference):\(run)")) --out FOLDER`")
        }
        let related = Set(report.others.runs)
        if let other = try store.runs().last(where: {
            $0.id != report.record.id && !related.contains($0.id)
        }),
            let plan = try? RunPlan(stored: other.plan)
        {
            let systems = plan.systems.map(\.title)
            note(
                systems == report.plan.systems.map(\.title)
                    ? "the earlier one over \(CountText.text(plan.videoCount, "video"))"
                    : "the run of \(systems.joined(separator: ", "))", other.id)
        }
        if let other = report.others.unlike.first {
            note("\(other.metrics.joined(separator: ", ")) with other weights or inputs", other.run)
        }
    }
}
