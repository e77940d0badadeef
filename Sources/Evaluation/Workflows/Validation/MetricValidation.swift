import Benchmarks
import Checkpoints
import DemoClips
import Harness
import Media
import Statistics
import Tensor

/// Scores clips with increasing corruption, to measure how metrics respond. Per-video metrics are averaged over the clips.
///
/// A “claim” is an expectation such as “FVD rises with noise”. For each claim, the table has the metric's value on the original
/// clips and at each strength of the corruption.
package struct MetricValidation {
    /// The strengths of corruption that are compared with the uncorrupted clips.
    package static let defaultStrengths = [0.25, 0.5, 1]

    private struct Treatment {
        let corruption: ClipCorruption
        let strength: Double
    }

    package let extractors: FeatureExtractors
    package let clips: [ValidationClip]
    /// The reference of distribution metrics; nil to compare with the uncorrupted clips.
    let reference: [ValidationClip]?

    init(_ demo: DemoValidationClips, weights: WeightChoice, locator: WeightLocator) {
        extractors = FeatureExtractors(weights, locator: locator)
        clips = demo.clips.map { ValidationClip($0, settings: demo.settings) }
        reference = demo.reference.map { ValidationClip($0, settings: demo.settings) }
    }

    /// Uses clips of the demo test set. Distribution metrics compare them with twice as many others.
    package init(
        locator: WeightLocator, testSetRegistry: TestSetRegistry, clipsPerCategory: Int = 4,
        weights: WeightChoice = .demo
    ) throws {
        self.init(
            try DemoValidationClips(testSetRegistry: testSetRegistry, clipsPerCategory: clipsPerCategory),
            weights: weights,
            locator: locator)
    }

    /// Uses clips that are cut from videos. Distribution metrics compare the corrupted clips with the uncorrupted ones.
    package init(videos: VideoSet, cutter: ClipCutter, weights: WeightChoice, locator: WeightLocator) throws {
        guard videos.samples.count >= 2 else {
            throw RunnerError.option(
                "--videos", expected: "at least 2 videos", found: "\(videos.samples.count)",
                advice: "Add another: some corruptions take frames or prompts from a different video.")
        }
        extractors = FeatureExtractors(weights, locator: locator)
        clips = try cutter.clips(of: videos.samples)
        reference = nil
    }

    /// The results of `claims`, in the same order.
    ///
    /// - Parameters:
    ///   - strengths: in ascending order, above 0 and at most 1.
    ///   - progress: called with the number of finished sets of clips.
    /// - Throws: before any network runs, if a metric lacks its weights or an input such as the prompt.
    package func table(
        _ claims: [ValidationClaim] = ValidationClaim.all, strengths: [Double] = defaultStrengths,
        progress: (Int) -> Void = { _ in }
    ) throws -> ValidationTable {
        let allMetrics = try metrics(of: claims)
        for metric in allMetrics { try requireInputs(of: metric.descriptor) }
        let weightFiles = try allMetrics.flatMap { try weights(of: $0) }.uniqued()

        let features = try ValidationFeatures(of: clips, for: allMetrics, extractors: extractors)
        let referenceSet = try referenceSet(for: allMetrics, originals: features.originals)
        var valuesByClaim: [ValidationClaim: [Double]] = [:]
        func record(_ claims: [ValidationClaim], _ scored: [ClipFeatures]) throws {
            let found = try values(of: metrics(of: claims), scored, referenceSet)
            for claim in claims {
                if let value = found[claim.metric] { valuesByClaim[claim, default: []].append(value) }
            }
        }
        try record(claims, features.originals)
        progress(1)
        for (number, treatment) in Self.treatments(claims, strengths).enumerated() {
            let affected = claims.filter { $0.corruption == treatment.corruption }
            try record(affected, corrupted(features, by: treatment, for: metrics(of: affected)))
            progress(number + 2)
        }
        let rows = try claims.map { claim in
            ValidationTable.Row(
                claim: claim, values: valuesByClaim[claim] ?? [],
                weights: .worst(try weights(of: MetricRegistry.metric(claim.metric))))
        }
        return ValidationTable(
            degrees: [0] + strengths, clips: clips.count, referenceClips: referenceSet.count,
            weightFiles: weightFiles, rows: rows)
    }

    /// The number of scored sets of clips, the uncorrupted one included.
    package static func setCount(_ claims: [ValidationClaim], strengths: [Double]) -> Int {
        1 + treatments(claims, strengths).count
    }

    private static func treatments(_ claims: [ValidationClaim], _ strengths: [Double]) -> [Treatment] {
        claims.map(\.corruption).uniqued().flatMap { corruption in
            strengths.map { Treatment(corruption: corruption, strength: $0) }
        }
    }

    private func metrics(of claims: [ValidationClaim]) throws -> [any Metric] {
        try claims.map(\.metric).uniqued().map { try MetricRegistry.metric($0) }
    }

    private func requireInputs(of metric: MetricDescriptor) throws {
        for input in metric.inputs {
            guard let clip = clips.first(where: { !$0.has(input) }) else { continue }
            let remedy = input == .prompt ? "Add prompts with --prompts" : "Add labels in a manifest"
            throw RunnerError.option(
                "--metrics", expected: "metrics whose inputs all videos have", found: metric.id,
                advice: "“\(clip.videoID)” has \(input.lack). \(remedy), or choose other metrics.")
        }
    }

    func weights(of metric: any Metric) throws -> [WeightIdentity] {
        try metric.descriptor.allFeatures.compactMap { try extractors.weightIdentity(for: $0) }
    }

    /// - Parameter originals: the features of the uncorrupted clips.
    func referenceSet(for metrics: [any Metric], originals: [ClipFeatures]) throws -> ValidationSet {
        guard let reference else { return ValidationSet("uncorrupted clips", originals) }
        let comparing = metrics.filter { $0.descriptor.inputs.contains(.referenceSet) }
        let features = try ValidationFeatures(of: reference, for: comparing, extractors: extractors)
        return ValidationSet("reference clips", features.originals)
    }

    private func corrupted(_ features: ValidationFeatures, by treatment: Treatment, for metrics: [any Metric])
        throws -> [ClipFeatures]
    {
        try clips.indices.map { index in
            let partner = partner(ofClip: index)
            let frames = treatment.corruption.applied(
                to: clips[index].frames, degree: treatment.strength, other: clips[partner].frames,
                seed: UInt64(index))
            let swapsText =
                treatment.corruption == .captionSwap
                && ClipCorruption.swapsCaption(ofClip: index, of: clips.count, degree: treatment.strength)
            return try features.features(
                ofClip: index, frames: frames, textIndex: swapsText ? partner : index, for: metrics)
        }
    }

    /// The next clip that comes from a different video. The first clips of all videos come first, so there is one.
    package func partner(ofClip index: Int) -> Int {
        var partner = index
        while clips[partner].videoID == clips[index].videoID { partner = (partner + 1) % clips.count }
        return partner
    }

    /// The values of a set of clips, by metric id.
    func values(
        of metrics: [any Metric], _ scored: [ClipFeatures], _ reference: ValidationSet
    ) throws -> [String: Double] {
        let set = ValidationSet("clips", scored)
        var values: [String: Double] = [:]
        for metric in metrics {
            let id = metric.descriptor.id
            if let single = metric as? any PerVideoMetric {
                values[id] = Summary(try scored.map { try single.checkedScore($0).value })?.mean
            } else if let ofSets = metric as? any SetMetric {
                values[id] = try ofSets.evaluate(set, against: .videos(reference)).value
            }
        }
        return values
    }
}
