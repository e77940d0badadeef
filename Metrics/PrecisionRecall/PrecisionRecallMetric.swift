import Statistics

/// Improved precision and recall of frames: how many look real, and how much of the real set they cover.
///
/// `precision@inception-2015` = share of generated frames within the distance of a real frame to its third nearest real
/// neighbour; `recall@inception-2015` = the reverse; pool3 features.
/// Range: 0 … 1, higher is better.
/// Source: Kynkäänniemi et al. 2019 (arXiv 1904.06991); torch-fidelity's `prc`.
package struct PrecisionRecallMetric: SetMetric {
    /// Which set is looked for in the other.
    package enum Form: String, Sendable { case precision, recall }

    package let form: Form
    package let descriptor: MetricDescriptor

    package init(_ form: Form) {
        self.form = form
        descriptor = MetricDescriptor(
            id: "\(form.rawValue)@inception-2015", version: 1, family: .realism,
            title: form == .precision ? "Precision" : "Recall",
            range: 0...1, direction: .higher, inputs: [.referenceSet], features: [.inceptionPool3],
            source: "Kynkäänniemi et al. 2019 (arXiv 1904.06991); torch-fidelity"
        ).withTraits(margin: .points(2), reads: .separateFrames)
    }

    package func demands(framesPerSecond: Double) -> MetricDemands {
        // Every vector needs three neighbours.
        MetricDemands(vectors: 4)
    }

    /// Parts: `f_score`, the harmonic mean of both.
    package func evaluate(_ set: any FeatureSet, against reference: ReferenceSet?) throws -> SetValue {
        try both(of: set, against: reference)(form)
    }

    /// The same for features that are held or read.
    package func evaluate(_ ours: SetFeatures, against theirs: SetFeatures) throws -> SetValue {
        let value: Both = try both(ours, theirs)
        return value(form)
    }

    package typealias Both = (Form) -> SetValue

    package func both(of set: any FeatureSet, against reference: ReferenceSet?) throws -> Both {
        try both(
            SetFeatures(set, .inceptionPool3), SetFeatures(videos(of: reference, for: set), .inceptionPool3))
    }

    private func both(_ ours: SetFeatures, _ theirs: SetFeatures) throws -> Both {
        let blocks = ours.blocks(against: theirs)
        let values = try blocks.flatMap {
            try PrecisionRecall.values(
                generated: ours, real: theirs, blocks: $0, units: [ours.units, theirs.units])
        }
        let precision: Double
        let recall: Double
        if let values {
            precision = values.precision.value
            recall = values.recall.value
        } else {
            let found = try PrecisionRecall(generated: ours, real: theirs)
            precision = found.precision
            recall = found.recall
        }
        var shared = SetValue(value: 0, videos: ours.units.count, vectors: ours.rows)
        shared.referenceVideos = theirs.units.count
        shared.referenceVectors = theirs.rows
        shared.parts = ["f_score": PrecisionRecall.fScore(precision: precision, recall: recall)]
        shared.isShare = true
        // Neighbourhoods shrink with a power of N that depends on the data.
        shared.missingCorrection = .unknownBias
        shared.warn(
            [ours, theirs].flatMap { StatisticsWarning.about(set: $0.name, count: $0.rows, dimension: 1) })
        return { [shared] form in
            var value = shared
            value.value = form == .precision ? precision : recall
            value.estimateError(from: form == .precision ? values?.precision : values?.recall, over: blocks)
            return value
        }
    }
}
