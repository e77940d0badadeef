import Benchmarks
import Foundation
import Hashing
import Media
import Metrics
import Planning
import Store
import StoredWork
import Tensor
import Workers

/// Scores the videos of a run whose values the store lacks.
///
/// 1. The file's hash and the video's inputs give the key of each score, which the store may have.
/// 2. At most one pass over the frames makes all features that the store lacks, one forward per frame and network.
/// 3. Every metric reads its features; one that fails does not keep the others from theirs.
/// 4. Features and scores are committed in one transaction.
///
/// A `content` is the hash that identifies a video's file. A score is withheld, which records it as failed, while it is unclear
/// which reference frames its video should be compared with; see `WithheldScores`.
package struct VideoScorer {
    package let run: RecordedRun
    package let pipeline: VideoPipeline
    package let shown: ShownFrames
    /// Where external judges keep their messages.
    package let logs: String
    private let withheld = WithheldScores()

    package init(run: RecordedRun, pipeline: VideoPipeline, shown: ShownFrames, logs: String) {
        self.run = run
        self.pipeline = pipeline
        self.shown = shown
        self.logs = logs
    }

    private var share: SharedWork { pipeline.share }
    private var reader: FeatureReader { pipeline.reader }
    private var resolved: ResolvedPlan { run.resolved }
    private var store: Store { run.store }

    /// Scores the videos that lack values. Returns those that other processes hold, unless it waits for them.
    ///
    /// - Parameters:
    ///   - isWanted: which videos to look at.
    ///   - pruned: `FrameView.content` of videos whose features are wanted again.
    @discardableResult
    package func scoreMissing(
        where isWanted: (RunVideo) -> Bool = { _ in true }, again pruned: Set<String> = [], waits: Bool = true
    ) throws -> [RunVideo] {
        let all = try run.videos()
        let videos = all.filter { $0.file != nil || run.isImported($0) }
        // The videos of a variant whose scores are newly withheld or released are looked at even if they are not wanted.
        let changedVariants = try withheld.update(with: all, of: run, pipeline)
        let completed = try store.completedMetrics(run: run.id, videos: videos.map(\.id))
        let unscored = videos.filter { missing(of: $0, completed, pruned) != nil }
        let toScore = unscored.filter { isWanted($0) || changedVariants.contains($0.variantIndex) }
        guard !toScore.isEmpty else { return [] }
        let total = all.count { $0.file != nil || $0.status == .planned || run.isImported($0) }
        let steps = VideoPipeline.Steps(
            contents: contents,
            remaining: {
                missing(of: $0, try store.completedMetrics(run: run.id, videos: [$0.id]), pruned)
            },
            commit: commit, fail: fail)
        return try pipeline.process(
            groupedBySize(toScore), as: .score, done: videos.count - unscored.count, total: total,
            waits: waits,
            steps)
    }

    /// Withholds the paired scores of models for which it is unclear which reference frames they should be compared with; see
    /// `ClipQuestion`. A merge needs this, because each shard has judged that from its own videos only.
    package func withholdScoresInQuestion() throws {
        try scoreMissing(where: { _ in false })
    }

    /// Orders videos by frame size, because a device prepares its networks for each size and keeps only the last few.
    private func groupedBySize(_ videos: [RunVideo]) -> [RunVideo] {
        guard resolved.hasNetworks, Compute.current.device != .cpu else { return videos }
        // A file that cannot be opened fails when it is scored.
        return videos.grouped { try? frameSize(of: $0) }.flatMap(\.self)
    }

    private func frameSize(of video: RunVideo) throws -> [Int] {
        if let file = video.file { return [file.width, file.height] }
        try share.interruption.check()
        let path = try resolved.path(of: video, in: store)
        let head = try reader.decoder.decode(path, content: resolved.content(of: video)) {
            try MediaDecoder().head(of: path)
        }
        return [head.properties.width, head.properties.height]
    }

    /// Returns the hashes under which a video is decoded: alone, and together with its reference clip.
    private func contents(of video: RunVideo) -> [String?] {
        resolved.content(of: video).map { [$0, pairer(of: video, content: $0)?.pair] } ?? []
    }

    private func pairer(of video: RunVideo, content: String) -> FramePairer? {
        guard let pairs = resolved.pairs else { return nil }
        let seen = resolved.plan.view(of: video).pairedContent(content)
        return FramePairer(run.inputs.video(video), content: seen, in: pairs, reader.decoder)
    }

    /// The metrics that a video lacks; nil where there is nothing to do.
    private func missing(of video: RunVideo, _ completed: [Int64: Set<String>], _ pruned: Set<String>)
        -> [any Metric]?
    {
        if !run.wasFinished, run.hasChanged(video) { return resolved.metrics }
        let isPruned =
            video.file.map { pruned.contains(resolved.plan.view(of: video).content($0.sha256)) } ?? false
        let metrics = run.missing.metrics(
            for: run.sample(video), video, completed[video.id], isPruned: isPruned)
        // An imported video without a file record has yet to be read. A generated one without a file cannot be scored.
        let needsWork = video.file == nil ? run.isImported(video) : !metrics.isEmpty
        return needsWork ? metrics : nil
    }

    private func commit(_ video: RunVideo, _ metrics: [any Metric]) throws {
        let path = try resolved.path(of: video, in: store)
        let begin = share.uptime()
        ProcessMemory.resetPeak()
        let result = try pipeline.withFile(at: path) { content in
            try score(video, metrics, at: path, content: content, since: begin)
        }
        try store.finish(scoring: video.id, result, origin: run.origin)
        for score in result.scores where score.status == .failed {
            let reason = score.reason ?? ""
            share.tell { $0.detail("failed: \(score.metric) of \(run.describe(video)): \(reason)") }
        }
    }

    /// Records an error that concerns the whole file. The video itself fails if it has never been read or its file has changed.
    private func fail(_ video: RunVideo, _ metrics: [any Metric], _ reason: Reason) throws {
        if video.file == nil || reason.isChange {
            try store.fail(video: video.id, cause: reason, origin: run.origin)
        } else {
            // The video is there; only these values of it are not.
            let scores = metrics.map {
                ScoreRecord(resolved.planned($0), status: .failed, cause: reason, engine: run.origin.engine)
            }
            try store.finish(scoring: video.id, ScoredVideo(scores: scores), origin: run.origin)
        }
        // The tables say how many videos a variant lacks.
        if !reason.isAbsence { share.tell { $0.report(.failure(of: run.describe(video), reason)) } }
    }

    /// Does steps 1 to 3 for one video, and returns what step 4 commits.
    ///
    /// - Parameter begin: the uptime at which the work on this video began.
    /// - Throws: `MediaError` when the file cannot be read, and errors for one that has changed or crashed the program.
    private func score(
        _ runVideo: RunVideo, _ metrics: [any Metric], at path: String, content: String, since begin: Double
    ) throws -> ScoredVideo {
        let sample = run.inputs.sample(of: runVideo)
        let video = run.inputs.scored(runVideo, at: path, content: content)
        var file = try file(at: path, content, recorded: runVideo.file)
        // A record with the rate or length of the header is made anew.
        if file?.corrected(by: video.frames.timing) != file { file = nil }
        let cached = try cachedScores(metrics, of: video, runVideo, at: path)
        let uncached = metrics.map(\.descriptor).filter { cached[$0.id] == nil }

        // Get the features of the frames, the input image and the prompt. Paired features also need the reference clip.
        let referencePairer =
            uncached.frameFeatures.contains(where: \.isPaired) ? pairer(of: runVideo, content: content) : nil
        let pass = try reader.read(
            path, hash: content, view: FrameView(ofVideo: video.frames), known: file.map(VideoMetadata.init),
            uncached.frameFeatures, beside: referencePairer)
        shown.keep(pass.shown, of: content, sample: runVideo.sample)
        let frames = try reader.features(uncached.frameFeatures, of: pass, at: path)
        let rate = runVideo.file?.framesPerSecond ?? pass.file.framesPerSecond
        try keepFindings(of: pass, runVideo, sha256: content, fileRate: rate)
        var features = AvailableFeatures(
            sample: sample, metadata: pass.metadata, frames: frames,
            image: try imageFeatures(uncached.flatMap(\.imageFeatures), of: sample, video, pass, at: path),
            prompt: try reader.features(uncached.flatMap(\.promptFeatures), ofTextsIn: video.inputs))
        if let pairing = resolved.pairs?.pairing(of: run.inputs.video(runVideo)),
            pairing != FramePairing() || pass.view.reduction?.start != nil
        {
            features.scoredPairs = pairing.scoredPairs(
                inVideoOf: pass.file.frames ?? 0, reducedBy: pass.view.reduction)
        }

        // Compute and time each score.
        var timings = pass.timings
        let scores = try metrics.compactMap { metric in
            let begin = share.uptime()
            let score =
                try cached[metric.descriptor.id] ?? score(metric, of: video, runVideo, at: path, features)
            timings.append(Timing(stage: "score.\(metric.descriptor.id)", seconds: share.uptime() - begin))
            return score
        }
        let total = Timing(stage: "score", seconds: share.uptime() - begin, peakMemory: ProcessMemory.peak)
        share.count { work in
            work.scored += uncached.count
            if pass.wasDecoded { work.decoded += 1 }
        }

        let fresh = features.fresh
        // An imported video gets its file record when it is first read, or read at another rate than before.
        var newFile: VideoFile?
        if runVideo.file == nil || file == nil {
            let form = pass.file
            newFile = VideoFile(
                sha256: content, path: store.recorded(path), frames: form.frames ?? 0, width: form.width,
                height: form.height, framesPerSecond: form.framesPerSecond,
                traits: pass.wasDecoded ? pass.traits : file?.traits ?? [])
        }
        return ScoredVideo(
            file: newFile,
            extractors: reader.cache.extractors(of: fresh.map(\.key)), features: fresh.map(\.record),
            scores: scores, timings: [total] + timings)
    }

    /// Returns the database's record of a file, if it has one.
    ///
    /// - Throws: `Reason.changed` if the contents differ from the recorded ones.
    private func file(at path: String, _ content: String, recorded: VideoFile?) throws -> VideoFile? {
        if let recorded {
            guard recorded.sha256 == content else {
                throw Reason.about(path, .changed(expected: recorded.sha256, found: content))
            }
            return recorded
        }
        var file = try run.storedScores.file(sha256: content)
        // An earlier run may have read the same bytes at another test set's rate.
        if !MediaPath(path).canStateFrameRate { file?.framesPerSecond = reader.framesPerSecond }
        return file
    }

    /// Scores that take no work, by metric: the store has their keys, the file is no video, or they are withheld.
    private func cachedScores(
        _ metrics: [any Metric], of video: ScoredFile, _ runVideo: RunVideo, at path: String
    )
        throws
        -> [String: ScoreRecord]
    {
        let areImages = try MediaContents.areImages(at: path)
        return try metrics.reduce(into: [:]) { found, metric in
            let info = resolved.planned(metric)
            if areImages, !metric.descriptor.takesImages {
                var score = ScoreRecord(
                    info, status: .skipped, cause: .plain(.fileOfImages), engine: run.origin.engine)
                score.key = video.keyOfSkip(for: info).digest
                found[info.id] = score
            } else if let reason = withheld.reason(for: info, of: runVideo) {
                found[info.id] = ScoreRecord(
                    info, status: .failed, cause: reason, engine: run.origin.engine)
            } else if info.describesSets != true {
                // Metrics of sets are here for their features, which may have been pruned.
                found[info.id] = try run.storedScores.score(info, of: video)
            }
        }
    }

    /// Returns the features of the part of the input image that the model saw, or nil without an image.
    ///
    /// Two things can make that part smaller than the image: the `imageWindow`, which is the model's own crop, and the
    /// `reduction`, with which `--protocol common` crops all videos to one format.
    private func imageFeatures(
        _ keys: [FeatureKey], of sample: Sample, _ video: ScoredFile, _ pass: FeatureReader.Pass,
        at path: String
    ) throws -> KnownFeatures? {
        guard let hash = video.inputs.image else { return nil }
        let mayBeCropped = video.imageWindow != nil || pass.view.reduction != nil
        guard mayBeCropped, !keys.isEmpty else {
            return try reader.cache.features(keys, of: .image(hash)) {
                try reader.networks.feature($0, of: firstFrame(of: sample, hash: hash))
            }
        }
        func startOfVideo() throws -> RGBImage {
            let first =
                try pass.shown[0]
                ?? reader.decoder.decode(path, content: video.content) { try MediaDecoder().image(at: path) }
            return try pass.view.unreduced.frames([first], from: 0, of: path)[0]
        }
        do {
            let whole = try firstFrame(of: sample, hash: hash)
            let videoFormat = pass.view.unreduced.metadata(of: pass.file)
            let size = ReferenceWindow.Size(width: videoFormat.width, height: videoFormat.height)
            var part = try video.imageWindow?.part(of: whole, for: size, firstFrame: startOfVideo)
            if let reduction = pass.view.reduction { part = (part ?? whole).part(keptBy: reduction) }
            return try reader.cache.features(keys, of: .image(part?.contentHash ?? hash)) {
                try reader.networks.feature($0, of: part ?? whole)
            }
        } catch  where !error.endsRun {
            // An image that cannot be read costs only the metrics that need it.
            return Dictionary(
                uniqueKeysWithValues: Set(keys).map { ($0, KnownFeature(tensor: .failure(error))) })
        }
    }

    private func firstFrame(of sample: Sample, hash: String) throws -> RGBImage {
        try reader.decoder.firstFrame(of: sample, in: resolved.testSet, hash: hash)
    }

    /// Computes one score. Returns nil if a custom metric's script has been stopped for good. No failure is recorded then,
    /// because the video is not at fault.
    private func score(
        _ metric: any Metric, of video: ScoredFile, _ runVideo: RunVideo, at path: String,
        _ features: AvailableFeatures
    ) throws
        -> ScoreRecord?
    {
        let planned = resolved.planned(metric)
        let key = video.key(for: planned)
        let (clip, kernels) = features.clip(for: metric.descriptor, key.inputs)
        var engine = reader.cache.engine
        // Features may have been computed elsewhere.
        if !kernels.isEmpty { engine?.kernels = kernels.sorted().joined(separator: "+") }
        var record: ScoreRecord
        do {
            let score = try value(of: metric, runVideo, at: path, features.sample, key.inputs, clip)
            record = ScoreRecord(
                planned, status: .finished, value: score.value, parts: score.parts, engine: engine)
            record.key = key.digest
        } catch let error as WorkerError where error.endsWorker {
            share.tellOnce(Note("stopped: \(error)"))
            if let code = (metric as? CustomMetric)?.code, code.hasResults { try store.save(code) }
            return nil
        } catch  where !error.endsRun {
            record = ScoreRecord(
                planned, status: error.leavesOut ? .skipped : .failed, cause: Reason(error), engine: engine)
            // A failure has no key, so it is tried again.
            if error.leavesOut { record.key = video.keyOfSkip(for: planned).digest }
        }
        return record
    }

    /// - Parameter inputs: those of the score's key.
    private func value(
        of metric: any Metric, _ video: RunVideo, at path: String, _ sample: Sample, _ inputs: VideoInputs,
        _ clip: ClipFeatures
    ) throws -> VideoScore {
        switch metric {
        case let metric as any PerVideoMetric: return try metric.checkedScore(clip)
        case let customMetric as CustomMetric:
            let score = try customMetric.score(
                video: path, image: inputs.image.map { try firstFrame(of: sample, hash: $0) },
                prompt: inputs.prompt,
                folder: logs,
                hasFailedBefore: store.hasFailed(resolved.planned(customMetric), video: video.id),
                check: share.interruption.check)
            try store.save(customMetric.code)
            return score
        default: return try membership(of: clip, in: metric.descriptor)
        }
    }

    /// Returns the number of a video's feature vectors. A distribution metric has no value for one video, so its row records
    /// this number to mark the video as a member of the set.
    private func membership(of clip: ClipFeatures, in metric: MetricDescriptor) throws -> VideoScore {
        for key in metric.promptFeatures { _ = try clip.prompt(key) }
        return VideoScore(value: Double(try metric.frameFeatures.reduce(0) { try $0 + clip.frames($1).rows }))
    }
}

/// The features of one video, its input image and its prompt, from which each metric gets those that it reads.
private struct AvailableFeatures {
    let sample: Sample
    let metadata: VideoMetadata
    let frames: KnownFeatures
    let image: KnownFeatures?
    let prompt: KnownFeatures?
    /// See `ClipFeatures.scoredPairs`.
    var scoredPairs: Range<Int>?

    /// Returns only the features that a metric lists, and the kernels that computed them.
    ///
    /// - Parameter inputs: those of the score's key.
    func clip(for metric: MetricDescriptor, _ inputs: VideoInputs) -> (ClipFeatures, kernels: Set<String>) {
        let frames = frames.filter { metric.features.contains($0.key) }
        let image = inputs.image == nil ? nil : image?.filter { metric.imageFeatures.contains($0.key) }
        let hasText = inputs.text(metric.textInput) != nil
        let prompt = hasText ? prompt?.filter { metric.features.contains($0.key) } : nil
        var clip = ClipFeatures(
            sampleID: sample.id, metadata: metadata,
            labels: ClipLabels(inputs),
            frames: frames.mapValues(\.tensor), firstFrame: image?.mapValues(\.tensor),
            prompt: prompt?.mapValues(\.tensor))
        clip.scoredPairs = scoredPairs
        let all = [frames, image, prompt].compactMap(\.self).joined()
        return (clip, Set(all.compactMap(\.value.kernels)))
    }

    /// The features that the database does not hold yet.
    var fresh: [(key: FeatureKey, record: FeatureRecord)] {
        [frames, image, prompt].flatMap { $0?.fresh ?? [] }
    }
}

extension Error {
    /// Whether a metric has no value for what it was given, though nothing failed.
    var leavesOut: Bool { (self as? MetricError)?.isOmission == true }
}
