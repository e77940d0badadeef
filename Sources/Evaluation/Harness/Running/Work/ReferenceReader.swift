import Benchmarks
import Hashing
import Media
import Metrics
import Store

/// Gives the reference videos of a run with their features.
///
/// A custom model need not state the length, size or window of its videos, so its reference clips become known as it generates.
final class ReferenceReader {
    private let run: RecordedRun
    private let pipeline: VideoPipeline
    /// What `latest` was read from; nil before the first reading.
    private var listed: [ReferenceVideo]?
    private(set) var latest = ReferenceFeatures()

    init(_ run: RecordedRun, _ pipeline: VideoPipeline) {
        self.run = run
        self.pipeline = pipeline
    }

    /// The references of the videos that the run has now.
    func read() throws -> ReferenceFeatures {
        guard case .videos(let planned) = run.resolved.reference else { return latest }
        let videos = try clips(of: planned) ?? run.part.references(planned)
        guard videos != listed else { return latest }

        let metrics = run.resolved.metrics.map(\.descriptor).filter { $0.inputs.contains(.referenceSet) }
        latest = try ReferenceFeatures(videos, for: metrics, pipeline)
        listed = videos
        // A shard has read only its own part; the merged run lists them all.
        if !run.part.isShard {
            try run.store.replaceReferences(of: run.id, with: latest.records(in: run.store))
        }
        return latest
    }

    /// nil for a plan without cuts.
    private func clips(of planned: [ReferenceVideo]) throws -> [ReferenceVideo]? {
        let plan = run.resolved.plan
        guard let cuts = plan.usedCuts else { return nil }
        let units = try run.units()
        let samples = Set<String?>(units.map(\.sample))
        let real = planned.uniqued(by: \.sample).filter { samples.contains($0.sample) }

        try checkFirstFrames(of: units, against: real, cuts)
        return try ClipTable(plan, units: units, store: run.store).map { real.flatMap($0.clips) }
    }

    /// Stores which windows of its real video each first frame matches.
    private func checkFirstFrames(of units: [RunUnit], against real: [ReferenceVideo], _ cuts: CutRules)
        throws
    {
        let plan = run.resolved.plan
        let findings = StoredFindings(store: run.store)
        let paths = Dictionary(uniqueKeysWithValues: real.map { ($0.sample, $0.path) })
        // Only scoring finds the bars that `--crop auto` removes.
        let scored = try run.store.completedMetrics(run: run.id, videos: units.map(\.video))
        let decoder = pipeline.reader.decoder
        for unit in units where scored[unit.video]?.isEmpty == false {
            try pipeline.share.interruption.check()
            guard let file = unit.file, let real = paths[unit.sample], !run.hasChanged(unit),
                let key = StoredFindings.key(ofFits: unit, in: plan), try findings.fits(key) == nil
            else { continue }

            let path = try run.resolved.path(of: unit, in: run.store)
            let view = try findings.completed(plan.view(of: unit), sha256: file.sha256)
            let first = cuts.firstFrame(of: unit.sample, system: unit.system)
            // A real video that cannot be read fails with its reason when its clip is cut.
            let fits = try? decoder.decode(real, content: FileHash.of(real)) {
                try view.match(of: path, to: real, at: first, crop: cuts.crop)?.fits ?? []
            }
            if let fits { try findings.keep(fits, under: key) }
        }
    }
}
