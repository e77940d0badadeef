import Analysis
import Hashing
import Metrics
import Planning
import Statistics
import Store
import StoredWork
import Tensor

/// Connects stored runs with `SharedSets`, which makes distribution metrics comparable between models.
///
/// A distribution metric such as FVD gives one value for a “set”, which is all videos of one variant. The value depends on the
/// size of the set. So if one model lacks some videos, the metric is computed again from the cached features, on the videos that
/// all ranked models share. A note says so, or says why it was not possible.
extension ReportContent {
    /// Returns this content with distribution metrics that are comparable among its own models, as `shareSets` computes them.
    func sharingSets(of runs: [StoredRun], usesCache: Bool = true) throws -> ReportContent {
        var contents = [self]
        try contents.shareSets(of: [runs], usesCache: usesCache)
        return contents[0]
    }
}

extension [ReportContent] {
    /// Replaces the values of distribution metrics with those of `SharedSets`, which compares all of them with each other.
    ///
    /// - Parameters:
    ///   - runs: for each content, the runs that its values come from.
    ///   - usesCache: false to compute everything from the features again.
    mutating func shareSets(of runs: [[StoredRun]], usesCache: Bool = true) throws {
        let groups = RelatedSamples.groups(map(\.sampleGroups))
        let ids = Set(flatMap(\.setValues).map(\.metric))
        var remarks: [(metric: MetricDescriptor, text: String)] = []
        for metric in MetricRegistry.sets where ids.contains(metric.descriptor.id) {
            let text = try share(metric, of: runs, groups: groups, usesCache: usesCache)
            if let text { remarks.append((metric.descriptor, text)) }
        }
        let notes = remarks.grouped(by: \.text).map { equalRemarks in
            let titles = equalRemarks.map(\.metric.title).joined(separator: ", ")
            return Note.changing(
                equalRemarks.map(\.metric.id), of: [], "\(titles): \(equalRemarks[0].text)",
                brief: equalRemarks[0].text)
        }
        for index in indices { self[index].add(notes) }
    }

    /// Makes the values of one metric comparable. Returns what readers have to know about them, if anything.
    private mutating func share(
        _ metric: any SetMetric, of runs: [[StoredRun]], groups: [String: String], usesCache: Bool
    ) throws -> String? {
        let id = metric.descriptor.id
        var addresses: [(content: Int, value: Int)] = []
        var columns: [SharedSets.Column] = []
        for (index, content) in enumerated() {
            // Models of two runs are compared in pairs, whether or not their own reports rank them.
            let ranked =
                count > 1 ? content.variants.filter(\.competes).map(\.id) : content.rankedVariants.ranked
            for (position, value) in content.setValues.enumerated() where value.metric == id {
                let owner = runs[index].first { $0.hasSet(id, of: value.variantID) }
                guard
                    let column = try owner?.column(
                        of: value, metric, ranked.contains(value.variantID), usesCache)
                else { continue }
                addresses.append((index, position))
                columns.append(column)
            }
        }

        let seeds = SharedSets.sharedSeedCount(of: columns).map { CountText.text($0, "seed") }
        do {
            let values = try SharedSets(metric, groups: groups).values(of: columns)
            for (address, value) in zip(addresses, values) {
                self[address.content].setValues[address.value] = value
            }
            if let seeds {
                return "computed on \(seeds) of each sample for all models, because the value depends on N"
            }
            let reduced = zip(values, columns).first { value, column in value.videos < column.videos.count }
            return reduced.map { value, _ in
                "computed on the \(value.videos) videos that all ranked models have"
            }
        } catch let obstacle as SetRecomputation.Obstacle {
            guard let seeds else { return "tested by a weaker method, because \(obstacle.text)" }
            return "not compared at equal N, because \(obstacle.text); evaluate all models with \(seeds)"
        } catch  where !error.endsRun {
            return "not computed on the videos that all ranked models have: \(Reason(error))"
        }
    }
}

extension StoredRun {
    fileprivate func hasSet(_ metric: String, of variantID: String) -> Bool {
        sets.contains { $0.score.metric == metric && plan.variants[$0.score.variantIndex].id == variantID }
    }

    /// Returns a variant's set as `SharedSets` takes it. Returns nil for a run that stops early, and for arrays of images,
    /// which have no samples.
    fileprivate func column(
        of value: ReportContent.SetValue, _ metric: any SetMetric, _ isRanked: Bool, _ usesCache: Bool
    )
        throws -> SharedSets.Column?
    {
        guard let variantIndex = plan.variants.firstIndex(where: { $0.id == value.variantID }) else {
            return nil
        }
        // The cached features go by the run's own names of the samples.
        let source = ownNames.isEmpty ? self : try StoredRun(store: store, run: record.id, status: nil)
        let sets = source.videoSets
        let stored = source.sets.first {
            $0.score.variantIndex == variantIndex && $0.score.metric == value.metric
        }
        guard let stored, source.plan.hashed.stopping == nil, !sets.areImages(variantIndex) else {
            return nil
        }

        let names = Dictionary(ownNames.map { ($1, $0) }) { first, _ in first }
        let videos = sets.videos(of: variantIndex, value.metric, without: stored.details.omittedSamples).map {
            SharedSets.Video(sample: names[$0.sample] ?? $0.sample, seed: $0.seed)
        }
        var column = SharedSets.Column(value, isRanked: isRanked, videos: videos) {
            let inputs = try SetRecomputation(source, metrics: [metric]).inputs(
                of: value.metric, variantIndex: variantIndex)
            let real = inputs.reference?.stored?.videos ?? []
            let referenceSamples = try source.samples(
                ofReference: real, variantIndex: variantIndex, videos: inputs.videos.videos)
            return SharedSets.Features(
                videos: inputs.videos, reference: inputs.reference,
                referenceVideos: zip(real, referenceSamples).map { ($0.content, $1.map { names[$0] ?? $0 }) })
        }
        if usesCache {
            column.cached = { [store] key, compute in
                try store.setSubset(
                    key: SHA256.hex(of: "\(stored.details.inputs)\n\(key)".utf8), otherwise: compute)
            }
        }
        return column
    }

    /// The sample of each reference video. Videos that were not matched by name are matched by position, if there is one for
    /// each sample; for unrelated videos, that does no harm.
    private func samples(ofReference real: [SetVideo], variantIndex: Int, videos: [SetVideo]) throws
        -> [String?]
    {
        guard plan.hashed.cuts == nil else { return real.map(\.sample) }
        let planned = plan.inOrderOfSets(runVideos.filter { $0.variantIndex == variantIndex }).map(\.sample)
            .uniqued()
        let finished = videos.compactMap(\.sample).uniqued()
        // When the metric was computed, reference files were matched only with the samples that had a finished video. Match their
        // paths again, with all planned samples.
        let files = try store.references(run: record.id).filter {
            $0.variantIndex == nil || $0.variantIndex == variantIndex
        }
        let candidates = [files.filter { $0.status != .failed }, files.filter { $0.status == .used }]
        let paths = candidates.first { $0.count == real.count }?.map(\.path) ?? []
        if let referenceSamples = VideoSets.owners(of: paths, among: planned) { return referenceSamples }

        guard real.allSatisfy({ $0.sample == nil }) else {
            let known = Set(planned)
            return real.map { $0.sample.flatMap { known.contains($0) ? $0 : nil } }
        }
        return [planned, finished].first { $0.count == real.count } ?? real.map { _ in nil }
    }
}
