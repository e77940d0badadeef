import Benchmarks
import Media
import Metrics
import Planning
import Store
import StoredWork
import Tensor

// Events are found in the pass that scores a video. This is for the videos that no such pass has seen.
extension VideoScorer {
    /// Looks for events in videos whose scores or features came from an earlier program or another store. No network runs.
    ///
    /// A video that cannot be read keeps its scores, and the report says that events were not looked for in it.
    package func inspectMissing() throws {
        let store = run.store
        let inspected = try store.inspectedVideos()
        var missing: [RunUnit] = []
        for unit in try run.units() {
            guard let file = unit.file, !file.traits.contains(.setOfImages),
                let key = inspectionKey(of: unit), !inspected.contains(key)
            else { continue }
            if (try? FileHash.of(run.resolved.path(of: unit, in: store))) == file.sha256 {
                missing.append(unit)
            } else {
                let plain = self.key(
                    of: unit, sha256: file.sha256, fileRate: file.framesPerSecond, image: nil)
                try store.keepFirstVersion(of: plain, for: key)
            }
        }
        missing = missing.uniqued(by: inspectionKey)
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
                    $0.report(.routine("no events were looked for in \(run.describe(unit)): \(reason)"))
                }
            })
        try pipeline.process(missing, as: .score, done: 0, total: missing.count, waits: true, steps)
    }

    /// Stores what a pass has noticed in a video. Its events are stored both with and without the input image, so that a
    /// command without images need not decode it again.
    func keepFindings(of pass: FeatureReader.Pass, _ unit: RunUnit, sha256: String, fileRate: Double) throws {
        let store = run.store
        let stored = StoredFindings(store: store)
        let plain = key(of: unit, sha256: sha256, fileRate: fileRate, image: nil)
        let hash = imageHash(of: unit)
        let withImage = key(of: unit, sha256: sha256, fileRate: fileRate, image: hash)
        var pass = pass
        // Bars never change, so they would hide the events of the picture between them.
        if let picture = pass.findings.insideBars,
            try !store.isInspected(plain) || !store.isInspected(withImage)
        {
            pass.inspector = try pipeline.reader.inspect(
                picture, of: run.resolved.path(of: unit, in: store), hash: sha256,
                framesPerSecond: pass.metadata.framesPerSecond)
        }
        try stored.keep(pass, for: plain)
        guard let inspector = pass.inspector, let hash, try !store.isInspected(withImage) else { return }
        var image = try inputImage(of: unit)
        if pass.findings.insideBars != nil, let whole = image {
            let findings = PictureFindings(ofImage: whole)
            try stored.keep(findings, of: hash)
            image = try whole.cropped(to: findings.insideBars.map(FrameCrop.window), of: unit.sample)
        }
        try store.keep(inspector.timeline(from: image), for: withImage)
    }

    /// nil for an image that cannot be decoded. It must not cost the video its other events, or scores that do not read it.
    private func inputImage(of unit: RunUnit) throws -> RGBImage? {
        do {
            return try pipeline.reader.decoder.firstFrame(
                of: run.inputs.sample(of: unit), in: run.resolved.testSet)
        } catch  where !error.endsRun {
            return nil
        }
    }

    private func imageHash(of unit: RunUnit) -> String? {
        (unit.inputs ?? run.inputs.inputs(of: unit)).values.image
    }

    private func key(of unit: RunUnit, sha256: String, fileRate: Double, image: String?) -> InspectionKey {
        InspectionKey(
            sha256: sha256, fileRate: fileRate, run.resolved.plan.frameSelection(of: unit), image: image)
    }

    private func inspectionKey(of unit: RunUnit) -> InspectionKey? {
        unit.file.map {
            key(of: unit, sha256: $0.sha256, fileRate: $0.framesPerSecond, image: imageHash(of: unit))
        }
    }

    private func inspect(_ unit: RunUnit, _ key: InspectionKey) throws {
        let path = try run.resolved.path(of: unit, in: run.store)
        let pass = try pipeline.reader.read(
            path, hash: key.sha256, view: run.resolved.plan.view(of: unit), known: nil, [])
        try keepFindings(
            of: pass, unit, sha256: key.sha256, fileRate: unit.file?.framesPerSecond ?? key.rate)
        run.store.release(video: unit.video)
    }
}
