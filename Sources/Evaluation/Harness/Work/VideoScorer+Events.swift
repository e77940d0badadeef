import Media
import Store

// Events are found in the pass that scores a video. This is for the videos that no such pass has seen.
extension VideoScorer {
    /// Looks for events in videos whose scores or features came from an earlier program or another store. No network runs.
    ///
    /// A video that cannot be read keeps its scores, and the report says that events were not looked for in it.
    func inspectMissing() throws {
        let store = run.store
        let inspected = try store.inspectedVideos()
        let missing = try run.units().filter { unit in
            guard let file = unit.file, !file.traits.contains(.setOfImages),
                let key = inspectionKey(of: unit),
                !inspected.contains(key), let path = try? run.resolved.path(of: unit, in: store)
            else { return false }
            return (try? FileHash.of(path)) == file.sha256
        }.uniqued(by: inspectionKey)
        guard !missing.isEmpty else { return }
        pipeline.share.observer.note(
            "looking for events in \(CountText.text(missing.count, "video")) whose scores are stored already")
        let steps = VideoPipeline.Steps<RunUnit, InspectionKey>(
            contents: { [$0.file?.sha256] },
            remaining: { unit in try inspectionKey(of: unit).flatMap { try store.isInspected($0) ? nil : $0 }
            },
            commit: inspect,
            fail: { unit, _, reason in
                store.release(video: unit.video)
                pipeline.share.tell {
                    $0.note("note: no events were looked for in \(run.describe(unit)): \(reason)")
                }
            })
        try pipeline.process(missing, as: .score, done: 0, total: missing.count, waits: true, steps)
    }

    private func inspectionKey(of unit: RunUnit) -> InspectionKey? {
        unit.file.map {
            InspectionKey(
                sha256: $0.sha256, fileRate: $0.framesPerSecond, run.resolved.plan.frameSelection(of: unit))
        }
    }

    private func inspect(_ unit: RunUnit, _ key: InspectionKey) throws {
        let path = try run.resolved.path(of: unit, in: run.store)
        let pass = try pipeline.reader.read(
            path, hash: key.sha256, view: run.resolved.plan.view(of: unit), known: nil, [])
        try StoredFindings(store: run.store).keep(pass, for: key)
        run.store.release(video: unit.video)
    }
}
