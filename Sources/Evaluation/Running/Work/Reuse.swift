import Files
import Foundation
import Media
import Metrics
import Planning
import Store
import StoredWork

/// Brings the rows of a newly registered run up to date, before anything is generated or scored.
struct Reuse {
    private let resolved: ResolvedPlan
    private let inputs: PlannedInputs
    private let run: Int64
    private let part: RunPart
    private let store: Store

    init(_ resolved: ResolvedPlan, _ inputs: PlannedInputs, run: Int64, part: RunPart, store: Store) {
        self.resolved = resolved
        self.inputs = inputs
        self.run = run
        self.part = part
        self.store = store
    }

    /// Records the inputs and paths of the videos, and takes generated ones with the same key.
    func takeVideos() throws {
        let units = try store.units(run: run)
        let current = units.map { (unit: $0, inputs: inputs.inputs(of: $0)) }
        try store.record(current.compactMap { reading(of: $0.unit, image: $0.inputs.values.image) }, run: run)
        let changed = current.filter { $0.unit.inputs != $0.inputs }
        let moved = units.compactMap { unit in newPath(of: unit).map { (video: unit.video, path: $0) } }
        let generated = try generatedBefore(part.units(units))
        guard !changed.isEmpty || !moved.isEmpty || !generated.isEmpty else { return }
        try store.together {
            for video in changed { try store.record(video.inputs, of: video.unit, run: run) }
            for video in moved { try store.move(video: video.video, to: video.path) }
            for video in generated { try store.reuse(video.found, for: video.unit.video, run: run) }
        }
    }

    /// nil if the run reads every frame as the file has it, and has no input image to compare them with.
    private func reading(of unit: RunUnit, image: String?) -> FrameReading? {
        let pairing = resolved.pairs?.pairing(of: inputs.video(unit)) ?? FramePairing()
        guard resolved.plan.hashed.frames != nil || pairing != FramePairing() || image != nil else {
            return nil
        }
        return FrameReading(of: unit, resolved.plan.frameSelection(of: unit), pairing, image: image)
    }

    /// Where a video that came finished is now, if it was read somewhere else.
    private func newPath(of unit: RunUnit) -> String? {
        guard resolved.plan.variants[unit.variantIndex].kind == .imported, let file = unit.file,
            resolved.content(of: unit) == file.sha256, let path = try? resolved.path(of: unit, in: store)
        else { return nil }
        let recorded = store.recorded(path)
        return recorded == file.path ? nil : recorded
    }

    private func generatedBefore(_ units: [RunUnit]) throws -> [(unit: RunUnit, found: Store.GeneratedFile)] {
        let wanted = units.filter { unit in
            resolved.plan.variants[unit.variantIndex].kind != .imported
                && unit.file.map { (try? FileHash.of(store.absolute($0.path))) != $0.sha256 } ?? true
        }
        // Two variants of one run may share a row.
        return try wanted.uniqued(by: \.video).grouped(by: \.variantIndex).flatMap { units in
            let stored = try StoredVideos(store, resolved, variantIndex: units[0].variantIndex)
            return units.compactMap { unit in
                stored.video(of: inputs.member(unit.sample), seed: unit.seed).map { (unit: unit, found: $0) }
            }
        }
    }

    /// Lists in the run the stored scores of its videos. Those of videos that have not been read yet are found when they are.
    func takeScores(_ stored: StoredScores) throws {
        let units = part.units(try store.units(run: run)).filter { $0.file != nil }
        let completed = try store.completedMetrics(run: run, videos: units.map(\.video))
        let missing = MissingScores(resolved)
        var matches: [(video: Int64, metric: String, match: StoredScores.Match)] = []
        for unit in units {
            let metrics = missing.metrics(for: inputs.member(unit.sample), unit, completed[unit.video])
            guard !metrics.isEmpty, let file = unit.file else { continue }
            let video = inputs.scored(unit, at: store.absolute(file.path), content: file.sha256)
            for metric in metrics.map(resolved.planned) {
                if let match = try stored.find(metric, of: video) {
                    matches.append((unit.video, metric.id, match))
                }
            }
        }
        guard !matches.isEmpty else { return }
        try store.together {
            for found in matches {
                switch found.match {
                case .key(let key): try store.link(key, metric: found.metric, video: found.video, run: run)
                case .copy(let score): try store.show(score, video: found.video, run: run)
                }
            }
        }
    }
}
