import Benchmarks
import Hashing
import Media
import Metrics
import Planning
import Store
import StoredWork

/// Gives the reference videos of a run with their features, for distribution metrics such as FVD.
///
/// If the plan has cuts, the references are clips that are cut from the samples' own real videos to match each model's length,
/// size and crop. A custom model need not state those, so its clips become known only as it generates, and each `read` may
/// return more.
package final class ReferenceReader {
    private let run: RecordedRun
    private let pipeline: VideoPipeline
    /// The videos from which `latest` was read, or nil before the first reading.
    private var listed: [ReferenceVideo]?
    package private(set) var latest = ReferenceFeatures()

    package init(_ run: RecordedRun, _ pipeline: VideoPipeline) {
        self.run = run
        self.pipeline = pipeline
    }

    /// The references of the videos that the run has now.
    ///
    /// - Parameter scoredOnly: whether to skip the clips of samples that have no video yet.
    package func read(scoredOnly: Bool = false) throws -> ReferenceFeatures {
        guard case .videos(let planned) = run.resolved.reference else { return latest }
        let videos = try clips(of: planned, scoredOnly: scoredOnly) ?? run.part.references(planned)
        guard videos != listed else { return latest }

        latest = try ReferenceFeatures(videos, for: metrics, pipeline)
        listed = videos
        // A shard has read only its own part; the merged run lists them all.
        if !run.part.isShard {
            try run.store.replaceReferences(of: run.id, with: latest.records(in: run.store))
        }
        return latest
    }

    private var metrics: [MetricDescriptor] {
        run.resolved.metrics.map(\.descriptor).filter { $0.inputs.contains(.referenceSet) }
    }

    /// Returns a warning if the first reference videos cannot be used, so that the user learns of it before hours of
    /// generating. It reads only as many as it takes to find a usable one.
    package func warningBeforeGenerating() throws -> String? {
        guard case .videos(let planned) = run.resolved.reference, !metrics.isEmpty else { return nil }
        let clips = try clips(of: planned, scoredOnly: false)
        let videos = clips ?? run.part.references(planned)
        // Planning has seen the headers of the samples' own videos, but not those of a separate set.
        var count = clips == nil ? 8 : 1
        while true {
            let tried = Array(videos.prefix(count))
            let unusable = try ReferenceFeatures(tried, for: metrics, pipeline).failures()
            // Planning has named the samples' own videos that are too short for their clips.
            let unexpected = unusable.filter { failure in
                guard case .tooShort = failure.reason.unnamed else { return true }
                return clips == nil || !run.resolved.hasShortReferences
            }
            guard let first = unexpected.first else { return nil }
            let example =
                "\(first.path) (\(first.reason.unnamed))"
                + (unusable.count > 1 ? ", and \(unusable.count - 1) more" : "")
            if unusable.count < Set(tried.map(\.path)).count {
                return "a reference video cannot be used: \(example)"
            }
            if tried.count == videos.count { return "no reference video can be used: \(example)" }
            count *= 4
        }
    }

    /// Returns the clips that are known so far, or nil for a plan without cuts.
    private func clips(of planned: [ReferenceVideo], scoredOnly: Bool) throws -> [ReferenceVideo]? {
        let plan = run.resolved.plan
        guard let cuts = plan.hashed.usedCuts else { return nil }
        let videos = try run.videos()
        let samples = Set<String?>(videos.filter { !scoredOnly || $0.file != nil }.map(\.sample))
        let real = planned.uniqued(by: \.sample).filter { samples.contains($0.sample) }

        try checkFirstFrames(of: videos, against: real, cuts)
        return try ClipTable(plan, videos: videos, store: run.store).map { real.flatMap($0.clips) }
    }

    /// Stores which windows of its real video each first frame matches.
    private func checkFirstFrames(of videos: [RunVideo], against real: [ReferenceVideo], _ cuts: CutRules)
        throws
    {
        let plan = run.resolved.plan
        let findings = StoredFindings(store: run.store)
        let paths = Dictionary(uniqueKeysWithValues: real.map { ($0.sample, $0.path) })
        // Only scoring finds the bars that `--crop auto` removes.
        let scored = try run.store.completedMetrics(run: run.id, videos: videos.map(\.id))
        let decoder = pipeline.reader.decoder
        for video in videos where scored[video.id]?.isEmpty == false {
            try pipeline.share.interruption.check()
            guard let file = video.file, let real = paths[video.sample], !run.hasChanged(video),
                let key = StoredFindings.key(ofFits: video, in: plan), try findings.fits(key) == nil
            else { continue }

            let path = try run.resolved.path(of: video, in: run.store)
            let view = try findings.completed(plan.view(of: video), sha256: file.sha256)
            let first = cuts.firstFrame(of: video.sample, variantIndex: video.variantIndex)
            // A real video that cannot be read fails with its reason when its clip is cut.
            let fits = try? decoder.decode(real, content: FileHash.of(real)) {
                try view.match(of: path, to: real, at: first, crop: cuts.crop)?.fits ?? []
            }
            if let fits { try findings.keep(fits, under: key) }
        }
    }
}
