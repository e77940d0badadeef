import Statistics
import Tensor

/// The features of a set of videos, read one video at a time to save memory.
package protocol FeatureSet: Sendable {
    /// Name of the set for messages, such as `ConsistI2V` or `reference videos`.
    var name: String { get }
    var count: Int { get }
    /// Size, length and frame rate of a video.
    func metadata(of video: Int) -> VideoMetadata
    /// SHA-256 of the weights behind a feature; nil if there are none.
    func weights(_ key: FeatureKey) -> String?
    /// The feature vectors of one video, `[N, D]`.
    func features(_ key: FeatureKey, of video: Int) throws -> Tensor
    /// The feature of one video's prompt, `[1, D]`.
    func prompt(_ key: FeatureKey, of video: Int) throws -> Tensor
    /// The sample that a video was made from; nil, the default, if it is a sample of its own. Standard errors treat the
    /// videos of one sample as dependent, such as its seeds and its real clip in the reference.
    func sample(of video: Int) -> String?
    /// Long evaluations call this every few seconds. It throws to end them; by default it never does.
    func checkInterruption() throws
}

extension FeatureSet {
    package func sample(of video: Int) -> String? { nil }

    package func checkInterruption() throws {}

    var sampleGroups: SampleGroups { SampleGroups((0..<count).map { sample(of: $0) }) }
}

/// The set that videos are compared with.
package enum ReferenceSet {
    case videos(any FeatureSet)
    /// Precomputed means and covariances. Only Fréchet distances can use them.
    case statistics([ReferenceStatistics])
}

/// A metric with one value per set of videos.
package protocol SetMetric: Metric {
    /// - Throws: `MetricError.leftOut` when the metric cannot be had from what is there, `MetricError` otherwise.
    func evaluate(_ set: any FeatureSet, against reference: ReferenceSet?) throws -> SetValue
}

extension SetMetric {
    /// The reference videos, for a metric that needs more than precomputed means and covariances.
    func videos(of reference: ReferenceSet?, for set: any FeatureSet) throws -> any FeatureSet {
        switch reference {
        case nil: throw MetricError.missingInput(sample: set.name, input: .referenceSet)
        case .videos(let videos): return videos
        case .statistics:
            throw MetricError.leftOut(metric: descriptor.id, reason: .plain(.onlyStatistics))
        }
    }
}

/// The result of a ``SetMetric``. Reports use the same type.
package typealias SetValue = Statistics.SetValue

/// The features of a set of videos, with the rows of each video: in memory where they fit a fixed amount of it, else
/// read from the cache video by video, so that memory does not grow with the set.
package struct SetFeatures: FeatureSource {
    /// The most floats of one set that are kept in memory: 32 MiB.
    package static let heldElements = 8 << 20

    /// The rows of each video.
    package let units: [Range<Int>]
    /// The length of a feature vector.
    package let columns: Int
    /// All vectors; nil if the set is too large to keep in memory.
    let matrix: FeatureMatrix?
    private let videos: any FeatureSet
    private let key: FeatureKey

    /// - Parameter heldElements: a set with more floats is read from the cache each time that it is needed.
    /// - Throws: `StatisticsError` for vectors of different lengths and for a set without any, and what reading throws.
    package init(
        _ set: any FeatureSet, _ key: FeatureKey, heldElements: Int = SetFeatures.heldElements
    ) throws {
        (videos, self.key) = (set, key)
        // The size of the set is estimated from its first video, because all videos have about as many vectors.
        let isHeld = try set.count == 0 || set.features(key, of: 0).count * set.count <= heldElements
        var (units, values): ([Range<Int>], [Float]) = ([], [])
        var (rows, columns) = (0, 0)
        for video in 0..<set.count {
            let features = try set.features(key, of: video)
            if columns == 0 { columns = features.width }
            guard features.width == columns else {
                throw StatisticsError.dimensionMismatch(
                    set: "\(set.name), video \(video + 1)", dimension: features.width, other: set.name,
                    otherDimension: columns)
            }
            if isHeld { features.withElements { values.append(contentsOf: $0) } }
            units.append(rows..<rows + features.rows)
            rows += features.rows
        }
        guard rows > 0 else {
            throw StatisticsError.tooFewVectors(
                set: set.name, purpose: "a metric of sets", needed: 1, found: 0)
        }
        (self.units, self.columns) = (units, columns)
        matrix = isHeld ? FeatureMatrix(name: set.name, rows: rows, columns: columns, values: values) : nil
    }

    package var name: String { videos.name }
    func checkInterruption() throws { try videos.checkInterruption() }
    package var rows: Int { units.last?.upperBound ?? 0 }

    package func doubles(_ indices: [Int]) throws -> [Double] {
        if let matrix { return matrix.doubles(indices) }
        var result = [Double](repeating: 0, count: indices.count * columns)
        // Every video is read once, whatever the order of the rows.
        for (video, places) in Dictionary(grouping: indices.indices, by: { video(of: indices[$0]) }) {
            let features = try videos.features(key, of: video)
            for place in places {
                let row = indices[place] - units[video].lowerBound
                result.replaceSubrange(
                    place * columns..<(place + 1) * columns, with: features[row..<row + 1].doubles)
            }
        }
        return result
    }

    /// The video that a row belongs to, found by binary search.
    private func video(of row: Int) -> Int {
        var (low, high) = (0, units.count - 1)
        while low < high {
            let middle = (low + high + 1) / 2
            if units[middle].lowerBound <= row { low = middle } else { high = middle - 1 }
        }
        // Videos without rows begin where the next one does.
        return low
    }

    /// The blocks of samples that a jackknife leaves out; nil if there are too few samples.
    func blocks(against reference: SetFeatures? = nil) -> SampleBlocks? {
        SampleBlocks(videos.sampleGroups, reference: reference?.videos.sampleGroups)
    }

    /// The distance that verdicts are based on; nil unless the samples have reference videos of their own.
    package func unpairedDistance(to reference: SetFeatures, kernel: Kernel = .cubic) throws -> BlockValues? {
        guard let blocks = blocks(against: reference) else { return nil }
        return try UnpairedKernelDistance.values(side(), reference.side(), kernel: kernel, blocks: blocks)
    }

    /// - Parameter samples: the order in which to list the samples, also those without videos; nil for their own.
    func side(listing samples: [String]? = nil) -> UnpairedKernelDistance.Side {
        let groups = videos.sampleGroups
        return UnpairedKernelDistance.Side(self, units: units, groups: samples.map(groups.aligned) ?? groups)
    }

    func moments(of members: some Sequence<Int>) throws -> FeatureMoments {
        try videos.moments(key, of: members)
    }
}

extension FeatureSet {
    /// Mean and scatter of the videos' vectors, read one video at a time.
    func moments(_ key: FeatureKey, of videos: some Sequence<Int>) throws -> FeatureMoments {
        var moments: FeatureMoments?
        for video in videos {
            let features = try features(key, of: video)
            if moments == nil { moments = FeatureMoments(name: name, dimension: features.width) }
            try moments?.add(rows: features)
        }
        guard let moments else {
            throw StatisticsError.tooFewVectors(set: name, purpose: "a covariance", needed: 2, found: 0)
        }
        return moments
    }
}

extension SetValue {
    mutating func warn(_ warnings: [StatisticsWarning]) {
        cautions += warnings.map(\.caution).filter { !cautions.contains($0) }
    }
}
