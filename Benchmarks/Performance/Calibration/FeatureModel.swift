import Foundation
import Metrics
import Tensor

/// Simulates feature vectors with independent components, of which the k-th has the variance scale²/k^decay.
///
/// `reference` draws a hidden *content* vector for each sample. `videos` mixes that content with new noise, so that a generated
/// video resembles its reference video. Both then scale the components, and `videos` shifts their mean.
struct FeatureModel {
    var dimension = 32
    /// The shift of the generated features' mean, in standard deviations of every component.
    var shift = 0.0
    /// Correlation of a generated video with the real clip of its sample.
    var resemblance = 0.0
    /// The number of generated videos for each sample.
    var seeds = 1
    /// The number of vectors per video. Any two of them have a correlation of 0.8.
    var frames = 1
    /// Whether components are exponential instead of normal.
    var isSkewed = false
    /// The number of reference videos, as a multiple of the number of samples.
    var referenceRatio = 1.0
    var decay = 1.0
    var scale = 1.0
    /// The spread of the generated features, as a fraction of the reference's.
    var spread = 1.0
    /// Samples of a group have a correlation of 0.5, in the reference and in what a model adds.
    var groupSize = 1

    private var deviations: [Double] { (1...dimension).map { scale * pow(Double($0), -decay / 2) } }

    /// The true Fréchet distance. Both populations have the same covariance, so only their means count.
    var frechetDistance: Double { deviations.reduce(0) { $0 + shift * shift * $1 * $1 } }

    func reference(samples: Int, _ draws: inout Draws) -> SimulatedSet {
        var set = SimulatedSet(name: "reference")
        let deviations = deviations
        var group: [Double] = []
        for sample in 0..<Int(Double(samples) * referenceRatio) {
            let content = vector(of: sample, in: &group, &draws)
            set.contents.append(content)
            set.add(features(content, deviations, &draws), sample: sample)
        }
        return set
    }

    func videos(samples: Int, following reference: SimulatedSet, _ draws: inout Draws) -> SimulatedSet {
        var set = SimulatedSet(name: "videos")
        let deviations = deviations
        let noiseWeight = (1 - resemblance * resemblance).squareRoot()
        var group: [Double] = []
        for sample in 0..<samples {
            for _ in 0..<seeds {
                let content = zip(reference.contents[sample], vector(of: sample, in: &group, &draws)).map {
                    spread * (resemblance * $0 + noiseWeight * $1)
                }
                set.add(features(content, deviations, shift: shift, &draws), sample: sample)
            }
        }
        return set
    }

    /// - Parameter group: what the samples of the present group share.
    private func vector(of sample: Int, in group: inout [Double], _ draws: inout Draws) -> [Double] {
        guard groupSize > 1 else { return vector(&draws) }
        if sample % groupSize == 0 { group = vector(&draws) }
        return zip(group, vector(&draws)).map { ($0 + $1) * 0.5.squareRoot() }
    }

    private func vector(_ draws: inout Draws) -> [Double] {
        (0..<dimension).map { _ in isSkewed ? draws.exponential() - 1 : draws.normal() }
    }

    /// The vectors of one video, [frames, D].
    private func features(
        _ content: [Double], _ deviations: [Double], shift: Double = 0, _ draws: inout Draws
    ) -> Tensor {
        var values: [Float] = []
        for _ in 0..<frames {
            for (component, deviation) in zip(content, deviations) {
                let value =
                    frames > 1 ? 0.8.squareRoot() * component + 0.2.squareRoot() * draws.normal() : component
                values.append(Float((value + shift) * deviation))
            }
        }
        return Tensor([frames, dimension], values)
    }
}

/// Simulated features of a set of videos, in the form that distribution metrics read.
struct SimulatedSet: FeatureSet {
    let name: String
    /// The latent content of each sample's reference video, with unit variance.
    var contents: [[Double]] = []
    var videos: [Tensor] = []
    var samples: [String] = []

    mutating func add(_ features: Tensor, sample: Int) {
        videos.append(features)
        samples.append(String(sample))
    }

    /// The videos of the first samples, if each has one.
    func prefix(_ count: Int) -> SimulatedSet {
        SimulatedSet(name: name, videos: Array(videos.prefix(count)), samples: Array(samples.prefix(count)))
    }

    /// Returns the set without the videos at some positions.
    func without(_ failed: Set<Int>) -> SimulatedSet {
        let kept = videos.indices.filter { !failed.contains($0) }
        return SimulatedSet(name: name, videos: kept.map { videos[$0] }, samples: kept.map { samples[$0] })
    }

    var count: Int { videos.count }

    func metadata(of video: Int) -> VideoMetadata {
        VideoMetadata(width: 64, height: 64, frames: 16, framesPerSecond: 8)
    }

    func weights(_ key: FeatureKey) -> String? { nil }

    func features(_ key: FeatureKey, of video: Int) -> Tensor { videos[video] }

    func prompt(_ key: FeatureKey, of video: Int) throws -> Tensor {
        throw MetricError.missingInput(sample: name, input: .prompt)
    }

    func sample(of video: Int) -> String? { samples[video] }
}
