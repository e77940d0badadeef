import Benchmarks
import Media
import Metrics
import Planning
import Store
import StoredWork
import Tensor

// Finds events, such as scene cuts, in videos. That normally happens in the pass that scores a video; stored scores need a pass
// of their own.
extension VideoScorer {
    /// Looks for events in videos whose scores or features came from an earlier program or another store. No network runs.
    ///
    /// A video that cannot be read keeps its scores, and the report says that events were not looked for in it.
    package func inspectMissing() throws {
        let store = run.store
        let inspected = try store.inspectedVideos()
        var missing: [RunVideo] = []
        for video in try run.videos() {
            guard let file = video.file, !file.traits.contains(.setOfImages),
                let key = inspectionKey(of: video), try !inspected.contains(key) || lacksHiddenFlicker(video)
            else { continue }
            if (try? FileHash.of(run.resolved.path(of: video, in: store))) == file.sha256 {
                missing.append(video)
            } else {
                let withoutImage = self.key(
                    of: video, sha256: file.sha256, fileRate: file.framesPerSecond, image: nil)
                try store.keepFirstVersion(of: withoutImage, for: key)
            }
        }
        missing = missing.uniqued(by: inspectionKey)
        guard !missing.isEmpty else { return }
        pipeline.share.observer.note(
            "looking for events in \(CountText.text(missing.count, "video")) whose scores are stored already")
        let steps = VideoPipeline.Steps<RunVideo, InspectionKey>(
            contents: { [$0.file?.sha256] },
            remaining: { video in
                try inspectionKey(of: video).flatMap {
                    try store.isInspected($0) && !lacksHiddenFlicker(video) ? nil : $0
                }
            },
            commit: inspect,
            fail: { video, _, reason in
                store.release(video: video.id)
                pipeline.share.tell {
                    $0.report(.routine("no events were looked for in \(run.describe(video)): \(reason)"))
                }
            })
        try pipeline.process(missing, as: .score, done: 0, total: missing.count, waits: true, steps)
    }

    private func lacksHiddenFlicker(_ video: RunVideo) throws -> Bool {
        let view = run.resolved.plan.view(of: video)
        guard view.reduction?.dropsFrames == true, let file = video.file else { return false }
        return try StoredFindings(store: run.store).picture(view.content(file.sha256))?.hiddenFlicker == nil
    }

    /// Stores what a pass has noticed in a video. Its events are stored both with and without the input image, so that a
    /// command without images need not decode it again.
    func keepFindings(of pass: FeatureReader.Pass, _ video: RunVideo, sha256: String, fileRate: Double) throws
    {
        let store = run.store
        let stored = StoredFindings(store: store)
        let withoutImage = key(of: video, sha256: sha256, fileRate: fileRate, image: nil)
        let hash = imageHash(of: video)
        let withImage = key(of: video, sha256: sha256, fileRate: fileRate, image: hash)
        var pass = pass
        // Bars (plain borders) never change, so they would hide events in the picture between them. That picture is inspected
        // separately.
        if let picture = pass.findings.insideBars,
            try !store.isInspected(withoutImage) || !store.isInspected(withImage)
        {
            pass.inspector = try pipeline.reader.inspect(
                picture, of: run.resolved.path(of: video, in: store), hash: sha256, like: pass)
        }
        try stored.keep(pass, for: withoutImage)
        guard let inspector = pass.inspector, let hash, try !store.isInspected(withImage) else { return }
        var image = try inputImage(of: video)
        if pass.findings.insideBars != nil, let whole = image {
            let findings = PictureFindings(ofImage: whole)
            try stored.keep(findings, of: hash)
            image = try whole.cropped(to: findings.insideBars.map(FrameCrop.window), of: video.sample)
        }
        try store.keep(inspector.timeline(from: image), for: withImage)
    }

    /// Returns the input image, or nil if it cannot be decoded. That must not cost the video its other events, or scores that
    /// do not read the image.
    private func inputImage(of video: RunVideo) throws -> RGBImage? {
        do {
            return try pipeline.reader.decoder.firstFrame(
                of: run.inputs.sample(of: video), in: run.resolved.testSet)
        } catch  where !error.endsRun {
            return nil
        }
    }

    private func imageHash(of video: RunVideo) -> String? {
        (video.inputs ?? run.inputs.inputs(of: video)).values.image
    }

    private func key(of video: RunVideo, sha256: String, fileRate: Double, image: String?) -> InspectionKey {
        InspectionKey(
            sha256: sha256, fileRate: fileRate, run.resolved.plan.frameSelection(of: video), image: image)
    }

    private func inspectionKey(of video: RunVideo) -> InspectionKey? {
        video.file.map {
            key(of: video, sha256: $0.sha256, fileRate: $0.framesPerSecond, image: imageHash(of: video))
        }
    }

    private func inspect(_ video: RunVideo, _ key: InspectionKey) throws {
        let path = try run.resolved.path(of: video, in: run.store)
        let pass = try pipeline.reader.read(
            path, hash: key.sha256, view: run.resolved.plan.view(of: video), known: nil, [])
        try keepFindings(
            of: pass, video, sha256: key.sha256, fileRate: video.file?.framesPerSecond ?? key.rate)
        run.store.release(video: video.id)
    }
}
