import Statistics

extension SetMetric {
    /// Returns one score per sample, so that two models can be compared in a paired test although the metric has only one value
    /// per set. The scores are terms of the energy distance for a Fréchet distance, of the distance itself for a kernel distance,
    /// and of the logarithm for an Inception Score.
    ///
    /// - Parameter groups: the group of each sample that is related to others. Samples without an entry are independent.
    /// - Returns: nil for other metrics, and for a distance unless most samples have a reference video with their name.
    package func sampleScores(
        of set: any FeatureSet, against reference: ReferenceSet?, groups: [String: String]
    ) throws
        -> SampleScores?
    {
        let key = descriptor.features[0]
        let generatedVideos = set.videosBySample
        if self is InceptionScoreMetric {
            let samples = generatedVideos.keys.sorted()
            let logits = try set.side(key, videos: samples.compactMap { generatedVideos[$0] })
            return try SampleScores(inceptionScoreOf: logits, samples: samples, groups: groups)
        }

        let kernel = (self as? KernelDistanceMetric)?.kernel
        guard kernel != nil || self is any FrechetMetric, case .videos(let referenceSet) = reference else {
            return nil
        }
        let referenceVideos = referenceSet.videosBySample
        let samples = generatedVideos.keys.filter { referenceVideos[$0] != nil }.sorted()
        let isAtLeastHalfPaired = 2 * samples.count >= generatedVideos.count
        guard !samples.isEmpty, isAtLeastHalfPaired else { return nil }
        return try SampleScores(
            distanceOf: set.side(key, videos: samples.compactMap { generatedVideos[$0] }),
            from: referenceSet.side(key, videos: samples.compactMap { referenceVideos[$0] }),
            samples: samples, groups: groups,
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

    /// The features of one of the two compared sets. `videos` lists the videos of each sample.
    fileprivate func side(_ key: FeatureKey, videos: [[Int]]) throws -> SampleScores.Side {
        let features = try SetFeatures(self, key)
        return SampleScores.Side(features, videos: videos.map { $0.map { features.units[$0] } })
    }
}
