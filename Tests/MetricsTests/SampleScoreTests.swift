import Foundation
import Metrics
import Statistics
import Tensor
import Testing

@Suite("Scores of single samples for distribution metrics") struct SampleScoreTests {
    private static let groups = ["s0": "a", "s1": "a", "s3": "b", "s4": "b", "s5": "b"]

    /// Seven samples with two vectors of five dimensions.
    private func set(offset: Double) -> PatternSet {
        var set = PatternSet("videos", videos: 0, rows: 0, columns: 0, shift: 0, seed: 0)
        set.samples = (0..<7).map { "s\($0)" }
        set.rows = (0..<7).map { number in
            let sample = Double(number)
            let values = (0..<10).map { index -> Float in
                let row = Double(index / 5)
                let column = Double(index % 5)
                let angle: Double = offset + 1.7 * sample * sample + 0.9 * row + 2.3 * column * (sample + 1)
                return Float(3 * sin(angle))
            }
            return Tensor([2, 5], values)
        }
        return set
    }

    private func values(_ metric: any SetMetric, _ videos: PatternSet, groups: [String: String] = groups)
        throws -> [Double]
    {
        let scores = try #require(
            try metric.sampleScores(of: videos, against: .videos(set(offset: 0)), groups: groups))
        return scores.values.sorted { $0.key < $1.key }.map(\.value)
    }

    /// The expected values come from a NumPy version that holds the whole matrices of distances.
    @Test func energyDistance() throws {
        let expected = [
            0.196828235, 0.544867202, 0.088216132, -1.071434235, -0.583434056, 0.730367038, -0.361110776,
        ]
        for (found, value) in zip(try values(FVD(.tats), set(offset: 0.5)), expected) {
            #expect(abs(found - value) < 1e-6)
        }
    }

    @Test func inceptionScore() throws {
        let expected = [
            0.80867346, 0.79909055, 0.504395231, 0.566064858, 0.60783465, 0.725355889, 0.65380528,
        ]
        let scores = try values(InceptionScoreMetric(.c3d), set(offset: 0.5))
        for (found, value) in zip(scores, expected) { #expect(abs(found - value) < 1e-6) }
    }

    @Test func theMeanOfKernelScoresIsTheKernelDistance() throws {
        let videos = set(offset: 0.5)
        let scores = try values(KernelDistanceMetric(.kvd), videos, groups: [:])
        let distance = try #require(
            try SetFeatures(videos, .i3dTATS).unpairedDistance(to: SetFeatures(set(offset: 0), .i3dTATS)))
        #expect(abs(scores.reduce(0, +) / 7 - distance.value) < 1e-9 * abs(distance.value))
    }

    @Test func theOrderOfVideosDoesNotMatter() throws {
        var reversed = set(offset: 0.5)
        reversed.rows.reverse()
        reversed.samples?.reverse()
        #expect(try values(FVD(.tats), reversed) == values(FVD(.tats), set(offset: 0.5)))
    }

    @Test func anUnpairedReferenceGivesNone() throws {
        var reference = set(offset: 0)
        reference.samples = nil
        #expect(
            try FVD(.tats).sampleScores(of: set(offset: 0.5), against: .videos(reference), groups: [:]) == nil
        )
    }
}
