import Records
import Statistics

/// The kernel distance on the features of FVD, FID, KVD, KID or CMMD, without pairs of vectors from one sample.
///
/// Its expected value is the same at every N, so it stands in for that metric in a run that stops early.
/// Range: slightly below 0 … ∞, lower is better.
package struct UnpairedKernelMetric: SetMetric {
    package let descriptor: MetricDescriptor
    private let base: any SetMetric
    private let kernel: Kernel

    /// nil for a metric that is no distance to reference videos, such as Inception Score.
    package init?(for base: any Metric) {
        if let same = base as? Self {
            self = same
            return
        }
        guard let base = base as? any SetMetric, base is any FrechetMetric || base is KernelDistanceMetric
        else {
            return nil
        }
        self.base = base
        kernel = (base as? KernelDistanceMetric)?.kernel ?? .cubic
        let features = base.descriptor.features
        let isOfVideos = [.i3dTATS, .i3dStyleGANV].contains(features[0])
        // Reports multiply small distances by 1000 for display, as is usual for KID.
        let isShownUnscaled = isOfVideos || features[0] == .clipLarge336
        descriptor = MetricDescriptor(
            id: base.descriptor.id + MetricInfo.kernelSuffix, version: 1, family: .realism,
            title: "\(base.descriptor.title) kernel distance", range: -1e12...1e12, direction: .lower,
            inputs: [.referenceSet], features: features,
            source: "Gretton et al. 2012 (JMLR 13), without pairs from one sample",
            scale: isShownUnscaled ? 1 : 1000, decimals: isOfVideos ? 2 : 3
        ).withTraits(
            margin: base.descriptor.traits.margin, reads: base.descriptor.traits.reads,
            quantity: base.descriptor.traits.quantity)
    }

    package func demands(framesPerSecond: Double) -> MetricDemands {
        base.demands(framesPerSecond: framesPerSecond)
    }

    package func evaluate(_ set: any FeatureSet, against reference: ReferenceSet?) throws -> SetValue {
        let ours = try SetFeatures(set, descriptor.features[0])
        let theirs = try SetFeatures(videos(of: reference, for: set), descriptor.features[0])
        guard let blocks = ours.blocks(against: theirs),
            let values = try distance(ours.side(), theirs.side(), blocks)
        else {
            throw MetricError.leftOut(
                metric: descriptor.id,
                reason: .other("needs \(SampleBlocks.minimumSamples) samples in both sets"))
        }
        var value = SetValue(value: values.value, videos: ours.units.count, vectors: ours.rows)
        value.estimateError(from: values, over: blocks)
        value.unpairedKernel = values
        value.referenceVideos = theirs.units.count
        value.referenceVectors = theirs.rows
        return value
    }

    /// The distance for one test of a run that stops early. Its blocks follow from `samples` alone, so two models can be
    /// compared even if some videos of one have failed.
    ///
    /// - Parameter isPaired: whether the reference consists of the real videos of these samples.
    package func distance(
        of set: any FeatureSet, on samples: [String], against reference: any FeatureSet, isPaired: Bool
    ) throws -> BlockValues? {
        let ours = try SetFeatures(set, descriptor.features[0]).side(listing: samples)
        let theirs = try SetFeatures(reference, descriptor.features[0]).side(
            listing: isPaired ? samples : nil)
        var values = try SampleBlocks(ours.groups, reference: theirs.groups).flatMap {
            try distance(ours, theirs, $0)
        }
        let sizes = values?.sizes.map { _ in 1 } ?? []
        values?.sizes = sizes
        return values
    }

    private func distance(
        _ ours: UnpairedKernelDistance.Side, _ theirs: UnpairedKernelDistance.Side, _ blocks: SampleBlocks
    ) throws -> BlockValues? {
        try UnpairedKernelDistance.values(ours, theirs, kernel: kernel, blocks: blocks, onlyIfPaired: false)
    }
}
