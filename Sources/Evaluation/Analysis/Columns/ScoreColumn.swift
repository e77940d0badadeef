import Statistics

/// The values of one model in one metric, with all that decides how they may be tested.
struct ScoreColumn {
    @Boxed var metric: MetricInfo
    /// The scores that have a value. The list is empty for a distribution metric.
    var scores: [ReportContent.Score]
    @Boxed var set: ReportContent.SetValue?
    /// Number of samples in the test set.
    var samples: Int
    /// The order of the samples in a run that stops early, or nil if the number of samples was fixed in advance.
    var sequence: SampleSequence?
    /// The group of each related sample; see ``ReportContent/sampleGroups``.
    var groups: [String: String] = [:]
    /// The files of the model. They tell the format of the videos if there are no `scores`.
    var videos: [ReportContent.StoredVideo] = []

    /// A value that is equal for two columns that were scored in the same way.
    ///
    /// - Parameter countsBits: whether bits per pixel tell columns apart, as they do among videos of different codecs.
    func allConditions(countsBits: Bool) -> some Hashable {
        struct Entry: Hashable {
            var sample: String?
            var conditions: ScoreConditions
        }
        func entry(_ sample: String, _ conditions: ScoreConditions) -> Entry {
            var entry = Entry(sample: sample, conditions: conditions)
            if !countsBits { entry.conditions.bitsPerPixel = nil }
            return entry
        }
        guard scores.isEmpty else {
            return Set(scores.map { entry($0.video.sample, $0.conditions) })
        }
        let ofSet = set.map { [Entry(conditions: $0.conditions)] } ?? []
        return Set(ofSet + videos.map { entry($0.sample, $0.format) })
    }
}

extension ScoreColumn {
    /// Collects the column of one variant from a report's content. `metric` must be one of that content's metrics.
    init(_ variantID: String, _ metric: MetricInfo, in content: ReportContent, scores: [ReportContent.Score])
    {
        self.init(variantID, metric, in: content, scores: scores, set: content.set(variantID, metric.id))
    }

    init(
        _ variantID: String, _ metric: MetricInfo, in content: ReportContent, scores: [ReportContent.Score],
        set: ReportContent.SetValue?
    ) {
        var set = set.map(content.withReference)
        set?.hasRelatedSamples = !content.sampleGroups.isEmpty
        self.init(
            metric: metric, scores: scores, set: set,
            samples: content.testSet.samples, sequence: content.sequence(of: variantID, metric.id),
            groups: content.sampleGroups, videos: content.storedVideos[variantID] ?? [])
    }
}

extension ReportContent {
    /// Identifies the scores of one variant in one metric.
    package struct Column: Sendable, Hashable {
        var variantID: String
        var metric: String

        package init(variantID: String, metric: String) {
            self.variantID = variantID
            self.metric = metric
        }
    }

    /// Returns the order in which a column's samples were taken, or nil if it did not stop early. Content that was read from a
    /// file has only the rule of the whole run, so the order is derived from that.
    func sequence(of variantID: String, _ metric: String) -> SampleSequence? {
        guard sequences.isEmpty, let stopping else {
            return sequences[Column(variantID: variantID, metric: metric)]
        }
        let ids = variants.map(\.id)
        return ids.firstIndex(of: variantID).map { SampleSequence(stopping, position: $0, among: ids) }
    }

    /// Whether some model stopped early in a metric. Its means are then over different samples, and are not ranked.
    package func isSequential(_ metric: String) -> Bool {
        sequences.isEmpty ? stopping != nil : sequences.keys.contains { $0.metric == metric }
    }

    /// Returns the value with this content's reference hash among its conditions, if it was computed against references.
    func withReference(_ value: SetValue) -> SetValue {
        guard value.referenceVideos != nil || value.referenceVectors != nil else { return value }
        var value = value
        value.conditions.values[.reference] = value.conditions.values[.reference] ?? referenceHash
        return value
    }
}
