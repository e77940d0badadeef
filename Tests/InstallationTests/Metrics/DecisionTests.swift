import Foundation
import Metrics
import Networks
import Records
import Tensor
import TestSupport
import Testing

/// Decisions that need no network, against the reference's.
@Suite struct DecisionTests {
    struct Moving: Decodable {
        let height, width, frames, count_num: Int
        let scores: [Double]
        let threshold: Double
        let moving: Bool
    }
    struct Logic: Decodable {
        let frame_indices_middle8: [String: [Int]]
        let sampling_interval_for_8fps: [[Double]]
        let dynamic_degree: [Moving]
    }

    func logic() throws -> Logic { try Parity.json("metrics/vbench.json", as: Logic.self) }

    @Test func storedDisplacementsTellTheMovements() {
        let parts = ["displacements": [8.0, 0, 8, 0, 8, 0, 8, 0]]
        #expect(CameraMotionMetric.movements(parts, height: 256, width: 320) == [.panLeft])
        #expect(CameraMotionMetric.movements(["per_frame": [1]], height: 256, width: 320) == nil)
    }

    @Test func framesAreChosenLikeTheReference() throws {
        for (frames, indices) in try logic().frame_indices_middle8 {
            #expect(MiddleFrames.indices(8, of: try #require(Int(frames))) == indices, "\(frames) frames")
        }
        struct Scoring: Decodable {
            struct Indices: Decodable {
                let frames, take: Int
                let indices: [Int]
            }
            let frame_indices: [Indices]
        }
        for golden in try Parity.json("metrics/frame_indices.json", as: Scoring.self).frame_indices {
            #expect(MiddleFrames.indices(golden.take, of: golden.frames) == golden.indices)
        }
    }

    @Test func motionIsDecidedLikeTheReference() throws {
        for pair in try logic().sampling_interval_for_8fps {
            #expect(DynamicDegree.interval(framesPerSecond: pair[0]) == Int(pair[1]), "\(pair)")
        }
        for golden in try logic().dynamic_degree {
            #expect(DynamicDegree.requiredPairs(frames: golden.frames) == golden.count_num)
            let threshold = DynamicDegree.threshold(width: golden.width, height: golden.height)
            #expect(abs(threshold - golden.threshold) <= 1e-12 * threshold)
            guard !golden.scores.isEmpty else { continue }
            let rows: [Float] = golden.scores.flatMap { (score: Double) -> [Float] in [Float(score), 0] }
            let clip = ClipFeatures(
                sampleID: "clip",
                metadata: VideoMetadata(
                    width: golden.width, height: golden.height, frames: golden.frames, framesPerSecond: 8),
                frames: [.raftFlow8: Tensor([golden.scores.count, 2], rows)])
            #expect(try DynamicDegree(.binary).checkedScore(clip).value == (golden.moving ? 1 : 0))
        }
    }

    /// 16 frames of 256 pixels: more than 2 pairs above 3 pixels move, and so do ends more than 12 pixels apart.
    @Test(arguments: [
        (moving: 2, ends: [Float](repeating: 12, count: 2), isStatic: true),
        (moving: 3, ends: [0, 0], isStatic: false), (moving: 0, ends: [0, 12.1], isStatic: false),
    ])
    func staticClipsAreTold(moving: Int, ends: [Float], isStatic: Bool) throws {
        let pairs = [Float](repeating: 3.5, count: moving) + [Float](repeating: 3, count: 15 - moving)
        let clip = ClipFeatures(
            sampleID: "clip",
            metadata: VideoMetadata(width: 256, height: 300, frames: 16, framesPerSecond: 8),
            frames: [
                .raftStatic: Tensor([17, 1], pairs + ends),
                .pairMAE: Tensor([15, 1], [Float](repeating: 51, count: 15)),
            ])
        if isStatic {
            #expect(abs(try StaticTemporalFlickering().checkedScore(clip).value - 0.8) < 1e-12)
        } else {
            let error = #expect(throws: MetricError.self) {
                try StaticTemporalFlickering().checkedScore(clip)
            }
            #expect(error?.isOmission == true)
        }
    }

    @Test func labelsAreFoundInFrames() throws {
        func clip(_ key: FeatureKey, _ lines: [String], _ labels: ClipLabels) -> ClipFeatures {
            ClipFeatures(
                sampleID: "clip",
                metadata: VideoMetadata(width: 64, height: 64, frames: 16, framesPerSecond: 8),
                labels: labels,
                frames: [key: FeatureText.encode(lines)])
        }
        let seen = ["cat\nteddy bear", "a cat", "", "dog\ncat"]
        let objects = try ObjectConsistency().checkedScore(
            clip(.gritObjects, seen, ClipLabels(objects: ["cat"])))
        #expect(objects.value == 0.5 && objects.parts["success"] == [1, 0, 0, 1])
        let capitalised = try ObjectConsistency().checkedScore(
            clip(.gritObjects, seen, ClipLabels(objects: ["Teddy bear"])))
        #expect(capitalised.parts["success"] == [1, 0, 0, 0])
        let captions =
            ["a snowy forest", "a forest", "snow", "forest and snowy hills"]
            + Array(repeating: "a lake", count: 12)
        let labels = ClipLabels(scene: "snowy forest")
        let corrected = try SceneConsistency(.corrected).checkedScore(
            clip(.tag2textCaptions, captions, labels))
        #expect(corrected.parts["success"]?.prefix(5) == [1, 0, 0, 1, 0])
        // Each caption counts for three frames, so that most of them are not needed.
        for known in [6, 16] {
            let released = try SceneConsistency(.vbench).checkedScore(
                clip(.tag2textEarlyCaptions, Array(captions.prefix(known)), labels))
            #expect(released.parts["success"] == [1, 1, 1, 0, 0, 0, 0, 0, 0, 1, 1, 1, 0, 0, 0, 0])
        }
        for metric in [ObjectConsistency() as any PerVideoMetric, SceneConsistency(.vbench)] {
            let key = metric.descriptor.features[0]
            let error = #expect(throws: MetricError.self) {
                try metric.checkedScore(clip(key, [""], ClipLabels()))
            }
            #expect(error?.isOmission == true)
        }
    }

    @Test func textSurvivesAsFeatures() {
        let lines = ["", "naïve café 🐈", "teddy bear\ncat"]
        #expect(FeatureText.decode(FeatureText.encode(lines)) == lines)
    }

    /// The decisions of VBench's code.
    private struct Decisions: Decodable {
        struct Case: Decodable {
            let name: String
            let height: Int
            let width: Int
            let displacement: [[Double]]
            let labels: [String]
        }

        let cases: [Case]
        /// Names of files, and the movement that each asks for.
        let types: [[String?]]
    }

    @Test func cameraMotionIsDecidedLikeTheReference() throws {
        let golden = try GoldenFile(parity: "cotracker2/classification.safetensors")
        let decisions = try Parity.json("cotracker2/classification.json", as: Decisions.self)
        let (first, last) = (golden.tensor("first"), golden.tensor("last"))
        #expect(decisions.cases.count == first.shape[0])
        for (index, item) in decisions.cases.enumerated() {
            let motion = CameraMotion(
                from: first[index..<index + 1].reshaped([100, 2]),
                to: last[index..<index + 1].reshaped([100, 2]), height: item.height, width: item.width)
            #expect(motion.displacements == item.displacement.map { SIMD2($0[0], $0[1]) }, "\(item.name)")
            let labels = motion.movements.map(\.rawValue).sorted()
            #expect((labels.isEmpty ? ["None"] : labels) == item.labels, "\(item.name)")
        }
        for type in decisions.types {
            let name = try #require(type[0])
            #expect(CameraMovement(requestedBy: name)?.rawValue == type[1], "\(name)")
        }
    }
}
