import Files
import Foundation
import Media
import Metrics
import Planning
import Store
import StoredWork

/// Gives a newly registered run the videos and scores that the database already has, before anything is generated or scored.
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
        let videos = try store.videos(run: run)
        let current = videos.map { (video: $0, inputs: inputs.inputs(of: $0)) }
        try store.record(
            current.compactMap { reading(of: $0.video, image: $0.inputs.values.image) }, run: run)
        let changed = current.filter { $0.video.inputs != $0.inputs }
        let moved = videos.compactMap { video in newPath(of: video).map { (video: video.id, path: $0) } }
        let generated = try generatedBefore(part.videos(videos))
        guard !changed.isEmpty || !moved.isEmpty || !generated.isEmpty else { return }
        try store.together {
            for video in changed { try store.record(video.inputs, of: video.video, run: run) }
            for video in moved { try store.move(video: video.video, to: video.path) }
            for video in generated { try store.reuse(video.found, for: video.video.id, run: run) }
        }
    }

    /// Returns the record of how the run reads a video. Returns nil if it reads every frame unchanged and has no input image.
    private func reading(of video: RunVideo, image: String?) -> FrameReading? {
        let pairing = resolved.pairs?.pairing(of: inputs.video(video)) ?? FramePairing()
        guard resolved.plan.hashed.frames != nil || pairing != FramePairing() || image != nil else {
            return nil
        }
        return FrameReading(of: video, resolved.plan.frameSelection(of: video), pairing, image: image)
    }

    /// Returns the new path of an imported video that has moved since it was read.
    private func newPath(of video: RunVideo) -> String? {
        guard resolved.plan.variants[video.variantIndex].kind == .imported, let file = video.file,
            resolved.content(of: video) == file.sha256, let path = try? resolved.path(of: video, in: store)
        else { return nil }
        let recorded = store.recorded(path)
        return recorded == file.path ? nil : recorded
    }

    private func generatedBefore(_ videos: [RunVideo]) throws -> [(
        video: RunVideo, found: Store.GeneratedFile
    )] {
        let wanted = videos.filter { video in
            guard resolved.plan.variants[video.variantIndex].kind != .imported else { return false }
            guard let file = video.file else { return true }
            let isIntact = (try? FileHash.of(store.absolute(file.path))) == file.sha256
            return !isIntact
        }
        // Two variants of one run may share a row.
        return try wanted.uniqued(by: \.id).grouped(by: \.variantIndex).flatMap { videos in
            let stored = try StoredVideos(store, resolved, variantIndex: videos[0].variantIndex)
            return videos.compactMap { video in
                stored.video(of: inputs.sampleRecord(video.sample), seed: video.seed).map {
                    (video: video, found: $0)
                }
            }
        }
    }

    /// Lists in the run the stored scores of its videos. Those of videos that have not been read yet are found when they are.
    func takeScores(_ stored: StoredScores) throws {
        let videos = part.videos(try store.videos(run: run)).filter { $0.file != nil }
        let completed = try store.completedMetrics(run: run, videos: videos.map(\.id))
        let missing = MissingScores(resolved)
        var matches: [(video: Int64, metric: String, match: StoredScores.Match)] = []
        for runVideo in videos {
            let metrics = missing.metrics(
                for: inputs.sampleRecord(runVideo.sample), runVideo, completed[runVideo.id])
            guard !metrics.isEmpty, let file = runVideo.file else { continue }
            let video = inputs.scored(runVideo, at: store.absolute(file.path), content: file.sha256)
            for metric in metrics.map(resolved.planned) {
                if let match = try stored.find(metric, of: video) {
                    matches.append((runVideo.id, metric.id, match))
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
