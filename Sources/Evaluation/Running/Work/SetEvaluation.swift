import Foundation
import Hashing
import Media
import Metrics
import Planning
import Statistics
import Store
import StoredWork
import Tensor

/// Computes the distribution metrics of a run, such as FVD, from the features in the database.
///
/// A value that the store has under the same `SetScoreKey` is not computed again.
package struct SetEvaluation {

    /// A value, and the name by which its warnings call the set.
    private struct NamedValue {
        var value: SetValue
        var name: String

        func renamed(to other: String) -> SetValue {
            var result = value
            for index in result.cautions.indices where result.cautions[index].subject == name {
                result.cautions[index].subject = other
            }
            return result
        }
    }

    private let run: RecordedRun
    private let sets: VideoSets
    private let isFinal: Bool
    /// The user's real videos.
    private let references: ReferenceFeatures
    /// Values that were computed in this process and are not in the store yet, by `SetScoreKey.digest`.
    private var unsaved: [String: NamedValue]
    /// Precision and recall by name and contents of the set. They are cached because one search for neighbours gives both.
    private var precisionAndRecall: [[String]: PrecisionRecallMetric.Both] = [:]
    private var resolved: ResolvedPlan { run.resolved }

    package private(set) var values: [SetScore] = []
    package private(set) var failures: [SetFailure] = []
    /// The hashes of the videos whose features were pruned from the database. The caller computes them again and repeats the
    /// evaluation.
    package private(set) var pruned: Set<String> = []

    /// Evaluates every metric for every variant; no reference is compared with itself.
    ///
    /// - Parameters:
    ///   - earlier: an evaluation of this run that was not saved.
    ///   - isFinal: whether the run has all its videos. Each new value is then stored at once, so that an interruption loses none.
    package init(
        _ run: RecordedRun, against references: ReferenceFeatures, after earlier: SetEvaluation? = nil,
        isFinal: Bool = false, _ interruption: Interruption, _ observer: any RunObserver
    ) throws {
        self.run = run
        self.references = references
        self.isFinal = isFinal
        unsaved = earlier?.unsaved ?? [:]
        sets = try run.videoSets(interruption)
        let metrics = resolved.metrics.compactMap { $0 as? any SetMetric }
        observer.begin(.sets, total: metrics.count * resolved.plan.variants.count, done: 0)
        defer { observer.end(.sets) }
        for metric in metrics {
            for variantIndex in resolved.plan.variants.indices {
                if case .variant(variantIndex) = resolved.reference, metric.isCompared { continue }
                try interruption.check()
                do {
                    let found = try value(of: metric, variantIndex: variantIndex)
                    values.append(found)
                } catch  where !error.endsRun {
                    failures.append(
                        SetFailure(
                            variantIndex: variantIndex, metric: metric.descriptor.id,
                            isOmission: error.leavesOut, cause: Reason(error)))
                }
                observer.advance(.sets, done: values.count + failures.count)
            }
        }
    }

    private mutating func value(of metric: any SetMetric, variantIndex: Int) throws -> SetScore {
        let descriptor = metric.descriptor
        let all = sets.set(of: variantIndex, metric)
        let reference = reference(of: metric, for: variantIndex, all)
        let real = reference?.stored
        try requireVideos(all, of: variantIndex, real, metric)
        let omitted = samplesWithoutClip(in: all, real)
        let videos = sets.set(of: variantIndex, metric, without: omitted)

        // Reuse the value if these two sets have been compared before.
        let references = references.of(variantIndex: variantIndex)
        let referenceHash = sets.hash(of: real)
        let key = sets.key(resolved.planned(metric), metric, videos: videos, reference: real).digest
        let known = try unsaved[key] ?? stored(descriptor.id, key: key)
        var value = try known?.renamed(to: videos.name) ?? computed(metric, videos, against: reference)
        unsaved[key] = NamedValue(value: value, name: videos.name)
        // A run with `--until-decided` also stores the values of its interim tests, which are called looks.
        if let rule = resolved.plan.hashed.stopping, let metric = metric as? UnpairedKernelMetric {
            let looks = KernelLooks(rule, resolved, sets, references)
            value.looks = isFinal ? try looks.all(of: variantIndex, metric) : nil
        } else {
            value.looks = nil
        }

        // Add the warnings about how this run's files were read. They are not part of a reused value.
        var reading: [SetValue.Caution] = []
        if let real, resolved.plan.hashed.cuts == nil {
            reading += SetDifference.all(of: videos.videos, from: real.videos).map(\.caution)
        }
        if metric.isCompared { reading += references.cautions(for: descriptor) }
        let withoutVideo = (omitted ?? []).filter { resolved.plan.hashed.cuts?.sources[$0] == nil }
        if !withoutVideo.isEmpty {
            let subject = "\(CountText.text(withoutVideo.count, "sample")) without a real video"
            reading.append(
                .init(subject, "not compared with references (\(RunWarnings.listed(withoutVideo)))"))
        }
        value.cautions += reading
        try descriptor.check(value.value, of: videos.name)

        // Record what a report needs to test the value and to compute it again.
        let names = sets.videos(of: variantIndex, descriptor.id, without: omitted).map {
            "\($0.sample) \($0.seed)"
        }
        let hasSeparateReferenceFiles = if case .videos = resolved.reference { true } else { false }
        let unused = metric.isCompared ? references.failures(of: descriptor).map(\.path) : nil
        var details = SetDetails(inputs: key, value: value)
        details.pairing = SHA256.hex(of: (names + [referenceHash]).joined(separator: "\n").utf8)
        details.reference = hasSeparateReferenceFiles ? real?.videos : nil
        details.omittedSamples = omitted
        details.unreadReferences = unused
        details.unsuitableReferences = unused.map { Set($0).subtracting(references.unreadable).sorted() }
        details.reading = reading.map(\.description)
        details.cautions = value.cautions.map { [$0.subject, $0.matter] }
        let score = SetScore(
            variantIndex: variantIndex, metric: descriptor.id, count: max(1, value.videos),
            referenceCount: value.referenceVideos, value: value.value, standardError: value.standardError,
            biasCorrected: value.biasCorrected, details: try CanonicalJSON.text(details),
            engine: run.origin.engine)
        if isFinal, known == nil { try run.store.add(score, run: run.id) }
        return score
    }

    /// Returns the samples without a reference clip, which are skipped: scenes that only one of the two sets has would count
    /// against the model. Returns nil if there are none, and for a separate set of references.
    private func samplesWithoutClip(in videos: StoredFeatureSet, _ real: StoredFeatureSet?) -> [String]? {
        guard resolved.plan.hashed.cuts != nil, let real else { return nil }
        let withClip = Set(real.videos.map(\.sample))
        let others = videos.videos.compactMap(\.sample).uniqued().filter { !withClip.contains($0) }
        return others.isEmpty ? nil : others
    }

    /// A value of any run, without the warnings about how that run's files were read.
    private func stored(_ metric: String, key: String) throws -> NamedValue? {
        guard let found = try run.store.setDetails(key: key, metric: metric, engine: run.origin.engine) else {
            return nil
        }
        let details = try CanonicalJSON.value(SetDetails.self, found.json)
        var value = details.result
        value.cautions.removeLast(details.reading?.count ?? 0)
        return NamedValue(value: value, name: found.variantID)
    }

    private mutating func computed(
        _ metric: any SetMetric, _ videos: StoredFeatureSet, against reference: ReferenceSet?
    )
        throws -> SetValue
    {
        let features = metric.descriptor.features
        let lacking = try [videos, reference?.stored].compactMap { try $0?.lacking(features) }.joined()
        guard lacking.isEmpty else {
            pruned.formUnion(lacking.map(\.content))
            throw MetricError.missingFeature(sample: videos.name, key: features[0])
        }
        guard let metric = metric as? PrecisionRecallMetric else {
            return try metric.evaluate(videos, against: reference)
        }
        let set = [videos.name, videos.contentHash]
        let both = try precisionAndRecall[set] ?? metric.both(of: videos, against: reference)
        precisionAndRecall[set] = both
        return both(metric.form)
    }

    private func reference(of metric: any SetMetric, for compared: Int, _ videos: StoredFeatureSet)
        -> ReferenceSet?
    {
        guard metric.isCompared else { return nil }
        return switch resolved.reference {
        case .none: nil
        case .statistics(_, let statistics): .statistics(statistics)
        case .variant(let variantIndex): .videos(sets.reference(sets.set(of: variantIndex, metric).videos))
        case .videos:
            .videos(
                sets.reference(
                    references.videos(
                        for: metric.descriptor, variantIndex: compared,
                        samples: videos.videos.compactMap(\.sample).uniqued())))
        }
    }

    /// Throws `MetricError` with the reason if either set has no videos for the metric.
    private func requireVideos(
        _ videos: StoredFeatureSet, of variantIndex: Int, _ real: StoredFeatureSet?, _ metric: any SetMetric
    ) throws {
        let descriptor = metric.descriptor
        func leftOut(_ reason: Reason) -> MetricError { .leftOut(metric: descriptor.id, reason: reason) }
        if videos.videos.isEmpty, let question = sets.openQuestion(of: variantIndex, descriptor.id) {
            throw question
        }
        if !descriptor.takesImages, videos.videos.isEmpty, sets.areImages(variantIndex) {
            throw leftOut(.plain(.setOfImages))
        }
        if let real, real.videos.isEmpty {
            if !descriptor.takesImages, references.areImages {
                throw leftOut(.plain(.referenceOfImages))
            }
            if let failure = references.failures(of: descriptor).first {
                throw MetricError.noReference(reason: failure.reason.description)
            }
        }
        if let reason = sets.omission(of: variantIndex, resolved.planned(metric)) { throw leftOut(reason) }
    }

}
