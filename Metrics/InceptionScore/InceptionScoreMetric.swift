import Checkpoints
import Media
import Networks
import Statistics
import Tensor

/// Inception Score of videos or frames: classifier confidence and class diversity.
///
/// `exp(mean KL(p(y|x) ‖ p(y)))`, mean over ten splits. `inception_score@c3d-ucf101`: C3D on the first 16 frames of
/// every video, order shuffled by numpy's generator with seed 42. `inception_score@inception-v3`: Inception's logits
/// without bias on every frame, seed 2020.
/// Differs: fewer than 20 videos are one split, because a split of one video scores exactly 1.
/// Range: 1 … classes, higher is better; values at different N do not compare.
/// Source: StyleGAN-V's `isv2048_ucf` (the paper's); torch-fidelity's `isc`.
package struct InceptionScoreMetric: SetMetric {
    /// The classifier: C3D for videos, Inception for frames.
    package enum Form: Sendable { case c3d, inception }

    package let form: Form
    package let descriptor: MetricDescriptor

    package init(_ form: Form) {
        self.form = form
        let isC3D = form == .c3d
        // The score cannot exceed the number of classes that the network tells apart.
        let classCount: Double = isC3D ? 101 : 1008
        descriptor = MetricDescriptor(
            id: isC3D ? "inception_score@c3d-ucf101" : "inception_score@inception-v3", version: 1,
            family: .realism,
            title: isC3D ? "IS" : "IS (frames)", range: 1...classCount, direction: .higher,
            features: [isC3D ? .c3dLogits : .inceptionLogits],
            source: isC3D
                ? "StyleGAN-V (arXiv 2112.14683), used by ConsistI2V"
                : "Salimans et al. 2016 (arXiv 1606.03498); torch-fidelity", scale: 1
        ).withTraits(margin: .percent(2), reads: isC3D ? .video : .separateFrames, quantity: .inceptionScore)
    }

    private var scoreForm: InceptionScoreForm { form == .c3d ? .styleGANV : .torchFidelity }

    /// The score of a split cannot exceed its size. Smaller splits than this get a warning.
    private static let smallSplit = 10

    package func demands(framesPerSecond: Double) -> MetricDemands {
        MetricDemands(frames: form == .c3d ? C3DConfig().frames : 1, vectors: scoreForm.splits)
    }

    /// Parts: `split_deviation`, the spread over the splits; with one split also `ten_splits`, the score by the
    /// published protocol.
    /// - Throws: `StatisticsError.tooFewVectors` with fewer vectors than splits.
    package func evaluate(_ set: any FeatureSet, against reference: ReferenceSet?) throws -> SetValue {
        try evaluate(SetFeatures(set, descriptor.features[0]))
    }

    /// The same for features that have been collected already.
    package func evaluate(_ features: SetFeatures) throws -> SetValue {
        func score(_ form: InceptionScoreForm) throws -> InceptionScore {
            guard let matrix = features.matrix else {
                return try InceptionScore(reading: features, form: form)
            }
            return try InceptionScore(logits: matrix, form: form)
        }
        // Sums may be rounded past an end of the range, as for equal videos.
        func mean(_ score: InceptionScore) -> Double {
            min(max(score.mean, descriptor.range.lowerBound), descriptor.range.upperBound)
        }
        let published = try score(scoreForm)
        var used = scoreForm
        // A split of one video always scores 1, so a set with fewer than two videos per split is scored as a whole.
        if form == .c3d, features.rows < 2 * used.splits { used.splits = 1 }
        let whole = used == scoreForm ? published : try score(used)
        var value = SetValue(value: mean(whole), videos: features.units.count, vectors: features.rows)
        value.parts = ["split_deviation": whole.standardDeviation]
        value.warn(StatisticsWarning.about(set: features.name, count: features.rows, dimension: 1))
        let splitSize = (features.rows + used.splits - 1) / used.splits
        let hasSmallSplits = used.splits > 1 && splitSize < Self.smallSplit
        if used != scoreForm {
            value.parts?["ten_splits"] = mean(published)
            value.cautions.append(
                .init(features.name, "1 split instead of 10, because a split of one video always scores 1."))
        } else if hasSmallSplits {
            value.cautions.append(
                .init(features.name, "the score cannot exceed \(splitSize), the size of the largest split."))
        }
        let blocks = features.blocks()
        let values = try blocks.flatMap { blocks in
            // Leaving a sample out of a small split changes its score far more than drawing another sample would. The splits
            // themselves are independent if no two vectors come from one sample.
            if hasSmallSplits, blocks.samples == features.rows {
                return BlockValues(meanOf: whole.splitScores)
            }
            return try whole.values(of: features, form: used, blocks: blocks, units: features.units)
        }
        value.estimateError(from: values, over: blocks)
        // The score is defined by the size of its splits, and its bias is not proportional to 1/N.
        value.missingCorrection = .unknownBias
        return value
    }
}

extension ExtractorRegistration {
    /// Class scores of C3D for the first 16 frames of a video, prepared as TGANv2 does.
    static let c3d = ExtractorRegistration(
        C3D.name, frames: [.c3dLogits], companion: C3DMean.fileID, work: 440, operations: .video(0.025e12),
        published: C3DConfig(), demo: .demo
    ) { config, weights, mean, onForward in
        let (network, mean) = (try C3D.load(config, from: weights), try C3DMean(from: mean, config: config))
        let prepare = Preprocessing.c3dTGANv2(side: config.imageSize)
        return NetworkFeatures { _, _ in
            LeadingFramesAccumulator(config.frames, for: "C3D") { frames in
                onForward(1)
                let clip = prepare(frames)
                return [.c3dLogits: try network(mean.subtracted(from: clip.reshaped([1] + clip.shape))).fc8]
            }
        }
    }
}
