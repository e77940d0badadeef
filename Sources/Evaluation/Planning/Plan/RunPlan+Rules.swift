import Analysis
import Benchmarks
import Generators
import Metrics

/// Answers questions about a plan, such as which inputs a sample lacks for a metric.
extension RunPlan {
    /// The notes from planning. The terminal shows all but the details before the first video.
    package var notes: [Note] {
        guard testSet.isSuperseded else { return findings.notes }
        let superseded =
            "This run keeps the protocol of \(testSet.title) version \(testSet.version): FVD and FID compare with the "
            + "first \(testSet.settings.frames) consecutive frames of each video, not with a clip at stride 3 from the "
            + "input frame. Its scores are not comparable with those of later versions or with published ones"
        return [Note.fact(ScoreFact(.alteredDataset, note: superseded)).at(.warning)] + findings.notes
    }

    package func noteTexts(at level: Note.Level) -> [String] { notes.filter { $0.level == level }.texts }

    /// Removes an option from the recorded command, which must not suggest a setting that no video has.
    mutating func removeFromCommand(_ option: GivenSetting) {
        guard !option.isForCustomModels, var request = invocation.request else { return }
        request.remove("--\(option.name)")
        invocation.request = request
        command = request.text
    }

    /// The name of the test set in lists of runs: its name in a sweep, the name of a custom one, or its id.
    package var testSetName: String { invocation.reportFolder ?? testSet.dataName ?? testSet.id }

    /// Total number of videos.
    package var videoCount: Int { variants.indices.map(videoCount).reduce(0, +) }

    package func videoCount(ofVariant index: Int) -> Int {
        let omittedCount = hashed.omittedVideos?.count { $0.variantIndex == index } ?? 0
        return selection.count * max(1, variants[index].seeds.count) - omittedCount
    }

    package var omittedVideos: Set<VideoAddress> { Set(hashed.omittedVideos ?? []) }

    /// The camera movement that a sample asks for.
    package func movement(of sample: Sample) -> CameraMovement? {
        inputs.movementsInPaths?[sample.id] ?? sample.requestedMovement
    }

    func key(of video: RunVideo) -> PlannedVideoKey {
        PlannedVideoKey(sample: video.sample, variantID: folderName(of: video.variantIndex), seed: video.seed)
    }

    /// The name under which a variant's videos were found. A report of several runs may have given it another id.
    func folderName(of variantIndex: Int) -> String {
        variants[variantIndex].generator?.settings[Variant.nameSetting] ?? Variant.unnamed
    }

    /// Returns the reason why a metric cannot score a sample, or nil if no reason is known without reading its files.
    ///
    /// - Parameter video: one of its videos, which may have inputs of its own.
    package func lack(of metric: MetricInfo, on sample: SampleRecord, video: RunVideo? = nil) -> Reason? {
        if testSet.omits?[sample.category]?.contains(metric.id) == true {
            return .otherSamples(testSet: testSet.title)
        }
        if let reason = lackOfCounterpart(for: metric, video: video) { return reason }
        let given = video?.inputs?.values ?? VideoInputs(sample)
        let missing = metric.neededInputs.first { input in
            switch input {
            case .realClip, .referenceSet: false
            case .cameraMovement where video?.inputs == nil: movement(of: sample.sample) == nil
            default: !given.has(input)
            }
        }
        if missing == .prompt, let issue = inputs.promptIssues?[sample.id] { return .other(issue) }
        if let missing { return .lacks(missing) }
        guard let gaps = inputs.clipGaps?[sample.id], metric.neededInputs.contains(.realClip) else {
            return nil
        }
        // The empty key has a reason that applies to all videos of the sample.
        let reasonParts = gaps[""] ?? video.flatMap { gaps[key(of: $0).video] }
        return reasonParts.flatMap { Reason(parts: $0) }
    }

    /// Returns a reason if the metric needs the sample's image or reference video, but the video starts from a generated first
    /// frame.
    ///
    /// - Parameter video: nil asks about the videos of all variants.
    private func lackOfCounterpart(for metric: MetricInfo, video: RunVideo?) -> Reason? {
        let concerned = video.map { [variants[$0.variantIndex]] } ?? variants
        guard !concerned.isEmpty, concerned.allSatisfy({ $0.generator?.generatesFirstFrame == true }) else {
            return nil
        }
        let needed = metric.neededInputs
        guard needed.contains(.firstFrame) || needed.contains(.realClip) else { return nil }
        return .other("the video starts from a generated first frame, not from the sample's image or video")
    }

    /// Clears `unavailable` for the metrics that every sample skips anyway, unless the user has named them.
    ///
    /// - Parameter asked: names of metrics and groups.
    mutating func waiveWeights(unusedBy samples: [SampleRecord], asked: [String]) {
        let named = MetricRegistry.idsOutsideGroups(in: asked)
        for (index, metric) in metrics.enumerated()
        where metric.unavailable != nil && !named.contains(metric.id) {
            if samples.allSatisfy({ lack(of: metric, on: $0) != nil }) { metrics[index].unavailable = nil }
        }
    }
}

extension MetricInfo {
    /// The inputs that the metric needs in addition to the video. They come from its descriptor if the plan does not list them.
    package var neededInputs: [MetricInput] {
        inputs ?? (try? MetricRegistry.metric(id).descriptor.inputs) ?? []
    }

    /// The inputs that its scores depend on. A custom metric always gets the prompt and the image.
    package var readInputs: [MetricInput] { program == nil ? neededInputs : [.prompt, .firstFrame] }
}

extension Sample {
    /// The camera movement that its prompt, its name or its video's path asks for.
    var requestedMovement: CameraMovement? {
        CameraMovement(requestedBy: [prompt, id, video].compactMap(\.self).joined(separator: "\n"))
    }
}
