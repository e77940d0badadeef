import Foundation
import Tensor

/// A score for each sample of a set of videos, so that a distribution metric can be tested like a metric of single videos.
///
/// The scores are jackknife pseudo-values: their mean is a statistic of the set, and each shows how that changes without the
/// sample's group. They can be compared only between sets of the same samples, groups and reference.
package struct SampleScores: Sendable, Equatable, Codable {
    package enum Statistic: String, Sendable, Codable {
        /// 2·E|x − y| − E|x − x′| − E|y − y′|. Source: Székely and Rizzo (2013), J. Stat. Plan. Inference 143.
        case energyDistance = "energy_distance"
        /// The squared maximum mean discrepancy.
        case kernelDistance = "kernel_distance"
        /// Of one split. Unlike the distances, higher is better.
        case logInceptionScore = "log_inception_score"
    }

    package var statistic: Statistic
    /// By sample.
    package var values: [String: Double]
    /// The group of each sample that is not alone.
    package var groups: [String: String]

    private enum CodingKeys: String, CodingKey { case statistic, values, groups }

    package init(_ statistic: Statistic, values: [String: Double], groups: [String: String]) {
        self.statistic = statistic
        self.values = values
        self.groups = groups
    }

    /// The features of a set, by sample.
    package struct Side {
        var features: any FeatureSource
        /// For each sample, the rows of each of its videos.
        var videos: [[Range<Int>]]

        package init(_ features: any FeatureSource, videos: [[Range<Int>]]) {
            self.features = features
            self.videos = videos
        }
    }

    /// Without one group, a distance still needs a pair of groups.
    private static let fewestGroups = 3

    /// Numbers from 0, equal for the samples of a group; nil if the groups are too few.
    private static func clusters(of samples: [String], _ groups: [String: String]) -> [Int]? {
        var numbers: [String: Int] = [:]
        let clusters = samples.map { sample in
            let name = groups[sample] ?? sample
            let number = numbers[name] ?? numbers.count
            numbers[name] = number
            return number
        }
        return numbers.count >= fewestGroups ? clusters : nil
    }

    private static func sizes(of clusters: [Int]) -> [Double] {
        var sizes = [Double](repeating: 0, count: (clusters.max() ?? 0) + 1)
        for cluster in clusters { sizes[cluster] += 1 }
        return sizes
    }

    private init(
        _ statistic: Statistic, samples: [String], base: [Double], influence: [Double],
        groups: [String: String]
    ) {
        let mean = influence.reduce(0, +) / Double(samples.count)
        let scores = zip(base, influence).map { $0 + $1 - mean }
        self.init(statistic, values: Dictionary(uniqueKeysWithValues: zip(samples, scores)), groups: groups)
    }
}

// MARK: - Distances

extension SampleScores {
    /// Some vectors of each sample, in memory.
    private struct Rows: Sendable {
        /// [N, D].
        var values: [Double]
        var columns: Int
        /// Of each row: its sample, and one over the number of that sample's rows.
        var samples: [Int] = []
        var weights: [Double] = []

        init(_ side: Side) throws {
            let videoCount = side.videos.reduce(0) { $0 + $1.count }
            var indices: [Int] = []
            for (sample, videos) in side.videos.enumerated() {
                let own = videos.flatMap { UnpairedKernelDistance.thinned($0, amongVideos: videoCount) }
                indices += own
                samples += repeatElement(sample, count: own.count)
                weights += repeatElement(1 / Double(own.count), count: own.count)
            }
            values = try side.features.doubles(indices)
            columns = side.features.columns
        }

        func tile(from top: Int) -> ArraySlice<Double> {
            values[top * columns..<min(top + Kernel.tileRows, samples.count) * columns]
        }
    }

    /// Scores whose mean is the distance of a set from its reference, without any pair of vectors from one group. So a model gains
    /// nothing by copying its reference videos.
    ///
    /// - Parameters:
    ///   - samples: those of both sides, in their order.
    ///   - kernel: nil for the energy distance.
    package init?(
        distanceOf set: Side, from reference: Side, samples: [String], groups: [String: String],
        kernel: Kernel?
    ) throws {
        guard let clusters = Self.clusters(of: samples, groups) else { return nil }
        let ours = try Rows(set)
        let theirs = try Rows(reference)
        let parts = [(ours, theirs), (ours, ours), (theirs, theirs)]
        let sums = Parallel.map(parts.count) { index in
            let (left, right) = parts[index]
            return Self.sums(left, right, clusters, kernel)
        }
        let (between, withinSet, withinReference) = (sums[0], sums[1], sums[2])

        // For each sample: the sum of its terms with all samples of other groups, and the number of these.
        let rows = samples.indices.map { between[$0] - (withinSet[$0] + withinReference[$0]) / 2 }
        let sizes = Self.sizes(of: clusters)
        let partners = clusters.map { Double(samples.count) - sizes[$0] }
        let pairs = partners.reduce(0, +)
        let distance = rows.reduce(0, +) / pairs

        let influence = samples.indices.map { sample -> Double in
            let remaining = pairs - 2 * partners[sample] * sizes[clusters[sample]]
            return 2 * partners[sample] * (rows[sample] - distance * partners[sample]) / remaining
        }
        self.init(
            kernel == nil ? .energyDistance : .kernelDistance, samples: samples,
            base: samples.map { _ in distance }, influence: influence, groups: groups)
    }

    /// With d(i, j) the mean distance between sample i of the first set and sample j of the second: for each i, the sum of
    /// d(i, j) + d(j, i) over all j of other groups. The distance of a kernel is −k.
    private static func sums(_ first: Rows, _ second: Rows, _ clusters: [Int], _ kernel: Kernel?) -> [Double]
    {
        var sums = [Double](repeating: 0, count: clusters.count)
        let columns = first.columns
        for top in stride(from: 0, to: first.samples.count, by: Kernel.tileRows) {
            let upper = first.tile(from: top)
            for left in stride(from: 0, to: second.samples.count, by: Kernel.tileRows) {
                let lower = second.tile(from: left)
                let distances =
                    kernel.map { $0.values(upper, lower, columns: columns).map(-) }
                    ?? Kernel.squaredDistances(upper, lower, columns: columns).map { $0.squareRoot() }
                let width = lower.count / columns
                for row in 0..<upper.count / columns {
                    let own = first.samples[top + row]
                    for column in 0..<width {
                        let other = second.samples[left + column]
                        guard clusters[own] != clusters[other] else { continue }
                        let term =
                            distances[row * width + column] * first.weights[top + row]
                            * second.weights[left + column]
                        sums[own] += term
                        sums[other] += term
                    }
                }
            }
        }
        return sums
    }
}

// MARK: - Inception Score

extension SampleScores {
    /// Scores whose mean is the logarithm of the Inception Score of one split: the entropy of the mean prediction, minus the mean
    /// entropy of the predictions.
    package init?(inceptionScoreOf logits: Side, samples: [String], groups: [String: String]) throws {
        guard let clusters = Self.clusters(of: samples, groups) else { return nil }
        let sizes = Self.sizes(of: clusters)
        let classes = logits.features.columns
        var confidence = [Double](repeating: 0, count: samples.count)
        // The sums of the samples' mean predictions.
        var total = [Double](repeating: 0, count: classes)
        var byCluster = [[Double]](repeating: total, count: sizes.count)
        for (sample, videos) in logits.videos.enumerated() {
            let rows = videos.flatMap(\.self)
            let values = try logits.features.doubles(rows)
            for start in stride(from: 0, to: values.count, by: classes) {
                let prediction = Self.softmax(values[start..<start + classes])
                confidence[sample] -= Self.entropy(prediction) / Double(rows.count)
                for (label, probability) in prediction.enumerated() {
                    byCluster[clusters[sample]][label] += probability / Double(rows.count)
                    total[label] += probability / Double(rows.count)
                }
            }
        }

        let count = Double(samples.count)
        let diversity = Self.entropy(total.map { $0 / count })
        let influence = zip(byCluster, sizes).map { own, size -> Double in
            let without = Self.entropy(zip(total, own).map { ($0 - $1) / (count - size) })
            return (count - size) / size * (diversity - without)
        }
        self.init(
            .logInceptionScore, samples: samples, base: confidence.map { $0 + diversity },
            influence: clusters.map { influence[$0] }, groups: groups)
    }

    private static func softmax(_ logits: ArraySlice<Double>) -> [Double] {
        let largest = logits.max() ?? 0
        let powers = logits.map { exp($0 - largest) }
        let sum = powers.reduce(0, +)
        return powers.map { $0 / sum }
    }

    private static func entropy(_ probabilities: [Double]) -> Double {
        probabilities.reduce(0) { $1 > 0 ? $0 - $1 * log($1) : $0 }
    }
}
