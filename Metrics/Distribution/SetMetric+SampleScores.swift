import Statistics

extension SetMetric {
    /// The scores through which the metric is tested: the energy distance for a Fréchet distance, a kernel distance for itself, and
    /// the logarithm of an Inception Score.
    ///
    /// - Parameter groups: the group of each sample that is not alone.
    /// - Returns: nil for other metrics, and for a distance unless most samples have a reference video with their name.
    package func sampleScores(
        of set: any FeatureSet, against reference: ReferenceSet?, groups: [String: String]
    ) throws
        -> SampleScores?
    {
        let key = descriptor.features[0]
        let ours = set.videosBySample
        if self is InceptionScoreMetric {
            let samples = ours.keys.sorted()
            let logits = try set.side(key, videos: samples.compactMap { ours[$0] })
            return try SampleScores(inceptionScoreOf: logits, samples: samples, groups: groups)
        }

        let kernel = (self as? KernelDistanceMetric)?.kernel
        guard kernel != nil || self is any FrechetMetric, case .videos(let real) = reference else {
            return nil
        }
        let theirs = real.videosBySample
        let samples = ours.keys.filter { theirs[$0] != nil }.sorted()
        guard !samples.isEmpty, 2 * samples.count >= ours.count else { return nil }
        return try SampleScores(
            distanceOf: set.side(key, videos: samples.compactMap { ours[$0] }),
            from: real.side(key, videos: samples.compactMap { theirs[$0] }), samples: samples, groups: groups,
            kernel: kernel)
    }
}

extension FeatureSet {
    fileprivate var videosBySample: [String: [Int]] {
        var videos: [String: [Int]] = [:]
        for video in 0..<count {
            if let sample = sample(of: video) { videos[sample, default: []].append(video) }
        }
        return videos
    }

    fileprivate func side(_ key: FeatureKey, videos: [[Int]]) throws -> SampleScores.Side {
        let features = try SetFeatures(self, key)
        return SampleScores.Side(features, videos: videos.map { $0.map { features.units[$0] } })
    }
}
