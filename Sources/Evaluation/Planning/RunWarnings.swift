import Analysis
import Benchmarks
import Foundation
import Media
import Metrics

/// Everything that a plan would skip or fail on, as far as that is known before the first video.
package struct RunWarnings {
    private let resolved: ResolvedPlan
    /// Ids of the metrics whose weights are about to be downloaded.
    private let awaited: [String]
    /// Reads input images; nil where no store may record a crash.
    private let decoder: GuardedDecoder?

    private var plan: RunPlan { resolved.plan }

    package init(_ resolved: ResolvedPlan, awaiting awaited: [String] = [], decoder: GuardedDecoder?) {
        self.resolved = resolved
        self.awaited = awaited
        self.decoder = decoder
    }

    package var notes: [Note] {
        get throws {
            let inputs = try GeneratorInputs(resolved, decoder: decoder).warnings + missingVideos
            var notes = missingWeights + inputs.map(Note.warning)
            notes += resolved.questionWarnings + cutWarnings.map(Note.warning) + resolved.clipWarnings
            notes += Self.sentences(computed.flatMap { missingInputs(of: $0) + shortcomings(of: $0) })
            notes += fewSamples.map(Note.warning) + Self.sentences(smallSets)
            return notes + (unusedMargins + metricAdvice).map(Note.warning)
        }
    }

    /// The warnings about cutting the reference clips. There are none if all metrics that read the clips lack weights.
    private var cutWarnings: [String] {
        let readers = plan.metrics.filter(\.readsReferences)
        let areUnread = !readers.isEmpty && readers.allSatisfy(lacksWeights)
        // A variant of the kind `reference` has the clips as its own videos, so they matter even then.
        let areScored = plan.variants.contains { $0.kind == .reference }
        return areUnread && !areScored ? [] : resolved.cutWarnings
    }

    /// A problem of one metric, such as "will be skipped: no prompt".
    private struct Problem {
        var metric: String
        var text: String
        var topic: Note.Topic?
    }

    /// Returns one warning for each group of metrics that have the same problem.
    private static func sentences(_ problems: [Problem]) -> [Note] {
        problems.grouped(by: \.text).map { group in
            let metrics = group.map(\.metric).uniqued().joined(separator: ", ")
            return Note("\(metrics) \(group[0].text)", .warning, about: group[0].topic)
        }
    }

    /// Returns a text such as `a, b, c and 3 more`.
    package static func listed(_ names: [String]) -> String {
        names.prefix(3).joined(separator: ", ") + (names.count > 3 ? " and \(names.count - 3) more" : "")
    }

    /// The plan's metrics, except the default ones that another note already names as left out.
    private var metrics: [MetricInfo] {
        plan.metrics.filter { plan.findings.defaultMetrics?.leftOut.contains($0.id) != true }
    }

    private func lacksWeights(_ metric: MetricInfo) -> Bool {
        metric.unavailable != nil && !awaited.contains(metric.id)
    }

    private var computed: [MetricInfo] { metrics.filter { !lacksWeights($0) } }

    private var missingWeights: [Note] {
        let absent = metrics.filter(lacksWeights)
        let unusableFiles = absent.compactMap { metric -> Problem? in
            guard let gap = metric.unavailable, gap.needsAnotherFile else { return nil }
            let cause = "\(gap.reason) \(gap.remedy)"
            return Problem(metric: metric.id, text: "will not be computed: \(cause)", topic: .text(cause))
        }
        return Self.sentences(unusableFiles)
            + [Note(missingWeightsOf: absent)?.at(.warning)].compactMap(\.self)
    }

    private func missingInputs(of metric: MetricInfo) -> [Problem] {
        if let reason = resolved.missingReference(of: metric) {
            return [Problem(metric: metric.id, text: "will be skipped: \(reason)", topic: .skip(reason))]
        }
        let samples = samples(meantFor: metric)
        let lacking = samples.filter { plan.lack(of: metric, on: $0) != nil }
        return lacking.grouped { plan.lack(of: metric, on: $0) }.compactMap { withSameReason in
            guard let reason = plan.lack(of: metric, on: withSameReason[0]) else { return nil }
            let which =
                withSameReason.count == samples.count
                ? ""
                : " for \(withSameReason.count) of \(samples.count) samples (\(Self.listed(withSameReason.map(\.id))))"
            let scoresFinishedVideos = resolved.testSet.finished != nil
            let why = scoresFinishedVideos ? reason.description : reason.descriptionForTestSet
            return Problem(metric: metric.id, text: "will be skipped\(which): \(why)", topic: .skip(reason))
        }
    }

    /// Returns the samples of the categories on which the test set computes this metric.
    private func samples(meantFor metric: MetricInfo) -> [SampleRecord] {
        resolved.samples.filter { plan.testSet.omits?[$0.category]?.contains(metric.id) != true }
    }

    /// Returns the problems of generated videos that will be too short, too small or too few. Finished videos may differ from
    /// each other, so their problems are reported one by one.
    private func shortcomings(of info: MetricInfo) -> [Problem] {
        guard resolved.missingReference(of: info) == nil, let metric = try? MetricRegistry.metric(info.id)
        else {
            return []
        }
        if let found = plan.commonShortcoming(for: info) {
            let count = "\(found.samples.count) of \(plan.selection.count) samples"
            let which = found.areAll ? "" : " for \(count) (\(Self.listed(found.samples)))"
            return [Problem(metric: info.id, text: "will fail\(which): \(found.reason)")]
        }
        let demands = metric.demands(framesPerSecond: plan.testSet.settings.framesPerSecond)
        let samples = resolved.samples.count { plan.lack(of: info, on: $0) == nil }
        let texts = zip(plan.variants, resolved.sources).compactMap { variant, source -> String? in
            guard samples > 0, let size = source.size else { return nil }
            if size.frames < demands.frames {
                return "the videos have \(size.frames) frames, and at least \(demands.frames) are needed"
            }
            if info.weights != .demo, min(size.width, size.height) < demands.side {
                return "the frames are \(size.width)×\(size.height), and both sides need at least "
                    + "\(demands.side) pixels"
            }
            // A distribution metric needs some number of feature vectors. One that takes images gets a vector from each frame.
            let videos = samples * max(1, variant.seeds.count)
            let vectorsPerVideo = metric.descriptor.takesImages ? size.frames : 1
            guard videos * vectorsPerVideo < demands.vectors else { return nil }
            let needed = (demands.vectors + vectorsPerVideo - 1) / vectorsPerVideo
            return "each model has \(CountText.text(videos, "video")), and at least \(needed) are needed"
        }
        return texts.uniqued().map { Problem(metric: info.id, text: "will fail: \($0)") }
    }

    /// The models that the report will compare. Folders of finished videos are what they are, so only plans that generate
    /// videos are told to use more samples.
    private var compared: [Variant] {
        guard plan.variants.contains(where: { $0.kind == .generated }) else { return [] }
        return plan.variants.filter(\.competes)
    }

    /// The warning that there are too few samples for any comparison to be significant. Related samples, such as the clips of
    /// one video, form a group and count once.
    private var fewSamples: [String] {
        guard compared.count > 1, computed.contains(where: { $0.describesSets != true }) else { return [] }
        // Early stopping ignores the groups.
        let groupCount = plan.hashed.stopping == nil ? resolved.independentGroups : plan.selection.count
        let noun = groupCount < plan.selection.count ? "independent group" : "sample"
        let families = ComparisonFamily.all(of: plan).filter { groupCount < $0.samplesNeeded }
        guard let needed = families.first?.samplesNeeded else { return [] }
        let factors = families.flatMap(\.factors).uniqued().joined(separator: ", ")
        let subject =
            factors.isEmpty ? "difference between the models" : "contrast between the variants in \(factors)"
        return [
            "with \(CountText.text(groupCount, noun)), no \(subject) can be significant; at least "
                + "\(needed) \(noun)s are needed (more seeds do not help)"
        ]
    }

    private var smallSets: [Problem] {
        let needed = Shortfall.fewestSamplesOfSets
        guard compared.count > 1, plan.selection.count < needed, plan.findings.defaultMetrics == nil else {
            return []
        }
        let text =
            "will be computed, but not tested or ranked: distribution metrics need at least \(needed) samples, "
            + "found \(plan.selection.count)"
        return computed.filter {
            $0.describesSets == true && missingInputs(of: $0).isEmpty && shortcomings(of: $0).isEmpty
        }.map { Problem(metric: $0.id, text: text) }
    }

    /// The advice on metrics for the videos that will be generated. For finished videos, the report has the same advice.
    private var metricAdvice: [String] {
        let videos = zip(plan.variants, resolved.sources).flatMap { variant, source -> [VideoMetadata] in
            guard let size = source.size else { return [] }
            let video = VideoMetadata(
                width: size.width, height: size.height, frames: size.frames,
                framesPerSecond: source.framesPerSecond ?? plan.testSet.settings.framesPerSecond)
            return Array(repeating: video, count: plan.selection.count * max(1, variant.seeds.count))
        }
        return MetricRegistry.advice(on: plan.metrics.map(\.id), for: videos)
    }

    private var unusedMargins: [String] {
        (plan.hashed.reportSettings?.margins?.unknownNames(beside: plan.metrics) ?? []).map {
            "the margin of “\($0)” has no effect: there is no such metric"
        }
    }

    /// The warnings about samples that imported models have no video for. For scored folders, matching has already reported
    /// these.
    private var missingVideos: [String] {
        guard resolved.testSet.finished == nil else { return [] }
        return zip(plan.variants, resolved.sources).compactMap { variant, source in
            guard case .files(let videos) = source.producer else { return nil }
            let lacking = plan.selection.filter { videos.readable(of: [$0]).isEmpty }
            guard !lacking.isEmpty else { return nil }
            return "\(variant.title) has no video for \(lacking.count) of \(plan.selection.count) samples "
                + "(\(Self.listed(lacking)))"
        }
    }

    /// Reference videos that cannot be opened or are too short. Only a dry run takes the time for this.
    package static func ofReferenceVideos(_ resolved: ResolvedPlan) -> [String] {
        let rate = resolved.plan.testSet.settings.framesPerSecond
        let compared = resolved.plan.metrics.filter { $0.neededInputs.contains(.referenceSet) }
        let frames = compared.compactMap {
            try? MetricRegistry.metric($0.id).demands(framesPerSecond: rate).frames
        }
        guard resolved.makesVideos, resolved.plan.hashed.cuts == nil, let needed = frames.max(),
            case .videos(let videos) = resolved.reference
        else { return [] }
        let paths = videos.map(\.path)
        let unusable = paths.filter { path in
            let length = try? VideoReader.length(of: path, upTo: needed)
            return length ?? 0 < needed
        }
        guard !unusable.isEmpty else { return [] }
        return [
            "\(unusable.count) of \(CountText.text(paths.count, "reference video")) cannot be read or have fewer "
                + "than \(CountText.text(needed, "frame")) (\(listed(unusable.map { ($0 as NSString).lastPathComponent })))"
        ]
    }
}

/// The comparisons of some factors, and the fewest samples with which the report gives them verdicts.
package struct ComparisonFamily: Sendable {
    /// The factors in which the compared variants differ. It is empty if all pairs of models are compared.
    package var factors: [String]
    package var comparisons: Int
    package var samplesNeeded: Int

    /// The planned comparisons of a plan, or all pairs of its models if it has no factors.
    package static func all(of plan: RunPlan) -> [ComparisonFamily] {
        let design = Design(plan.variants)
        let models = design.variants.count
        let needed = Evidence.samplesNeeded(for: design, testSetCount: plan.invocation.testSetCount)
        func family(_ factors: [String], _ count: Int) -> ComparisonFamily {
            ComparisonFamily(
                factors: factors, comparisons: count, samplesNeeded: needed)
        }
        guard design.families.isEmpty else {
            return design.families.map { family($0.map(\.factor).uniqued(), $0.count) }
        }
        guard models > 1 else { return [] }
        let comparisons = design.testsAllPairs ? models * (models - 1) / 2 : models - 1
        return [family([], comparisons)]
    }
}
