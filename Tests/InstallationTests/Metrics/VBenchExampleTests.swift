import Checkpoints
import Foundation
import Metrics
import TestSupport
import Tensor
import Testing

/// The formulas of VBench's dimensions and of its long protocol, on made-up outputs of the networks.
@Suite struct VBenchExampleTests {
    private static func clip(
        _ frames: [FeatureKey: Tensor], _ sample: Sample, text: [FeatureKey: Tensor]? = nil
    ) -> ClipFeatures {
        ClipFeatures(
            sampleID: sample.id,
            metadata: VideoMetadata(width: 64, height: 64, frames: 16, framesPerSecond: 8),
            labels: ClipLabels(VideoInputs(SampleRecord(position: 0, sample: sample, hash: ""))),
            frames: frames,
            prompt: text)
    }

    private static func detections(_ video: VBenchExamples) -> Tensor {
        FrameDetection.encode(
            video.frames.list.flatMap { run in
                let found = run.detections.list.map {
                    FrameDetection(
                        name: $0.name.text, box: $0.box.numbers.map(Float.init), caption: $0.caption.text)
                }
                return Array(repeating: found, count: run["repeat"].integer)
            })
    }

    /// Compares the value of every video and their mean. nil stands for a video that is left out.
    private func expect(_ dimension: String, score: (VBenchExamples) throws -> Double?) throws {
        let examples = try VBenchExamples("dimensions")[dimension]
        var values: [Double] = []
        for video in examples.videos.list {
            let value = try score(video)
            #expect((value == nil) == video.expected.isNull, "\(video.shows.text)")
            guard let value else { continue }
            #expect(abs(value - video.expected.video_results.number) < 1e-12, "\(video.shows.text)")
            values.append(value)
        }
        #expect(abs(values.reduce(0, +) / Double(values.count) - examples.expected_set.number) < 1e-12)
    }

    private static func valueUnlessLeftOut(_ metric: any PerVideoMetric, _ clip: ClipFeatures) throws
        -> Double?
    {
        do {
            return try metric.checkedScore(clip).value
        } catch let error as MetricError where error.isOmission {
            return nil
        }
    }

    @Test func sixteenFramesAreChosen() throws {
        for example in try VBenchExamples("dimensions").frame_indices.list {
            #expect(MiddleFrames.indices(16, of: example.frames.integer) == example.expected.integers)
        }
    }

    @Test func multipleObjects() throws {
        try expect("multiple_objects") { video in
            let sample = Sample(id: "video", category: "", objects: [video.auxiliary_info.object.text])
            return try MultipleObjects().checkedScore(Self.clip([.gritBoxes: Self.detections(video)], sample))
                .value
        }
    }

    @Test func spatialRelationship() throws {
        try expect("spatial_relationship") { video in
            let labels = video.auxiliary_info.spatial_relationship
            var sample = Sample(
                id: "video", category: "", objects: [labels.object_a.text, labels.object_b.text])
            sample.labels = SemanticLabels(relationship: labels.relationship.text)
            let score = try SpatialRelationship().checkedScore(
                Self.clip([.gritBoxes: Self.detections(video)], sample))
            for (found, expected) in zip(
                try #require(score.parts["per_frame"]), video.expected.frame_results.numbers)
            {
                #expect(abs(found - expected) < 1e-12, "\(video.shows.text)")
            }
            return score.value
        }
    }

    private static func color(_ video: VBenchExamples) throws -> Double? {
        var sample = Sample(id: "video", category: "", prompt: video.prompt.text)
        sample.labels = SemanticLabels(color: video.auxiliary_info.color.text)
        return try valueUnlessLeftOut(ColorMetric(), clip([.gritCaptions: detections(video)], sample))
    }

    @Test func color() throws { try expect("color", score: Self.color) }

    /// VBench gives the first of them a value of 3.
    @Test func colorsAndPromptsOutsideTheTestSetHaveNoValue() throws {
        let videos = try VBenchExamples("dimensions").color_outside_the_suite.videos.list
        #expect(try videos.map(Self.color) == [nil, nil])
    }

    @Test func appearanceStyle() throws {
        let examples = try VBenchExamples("dimensions").appearance_style
        var all: [Double] = []
        for video in examples.videos.list {
            let cosines = video.cosines.numbers
            let frames = Tensor(
                [cosines.count, 2], cosines.flatMap { [Float($0), Float((1 - $0 * $0).squareRoot())] })
            let score = try AppearanceStyle().checkedScore(
                Self.clip(
                    [.clipOpenAIPIL: frames], Sample(id: "video", category: ""),
                    text: [.clipStyle77: Tensor([1, 2], [1, 0])]))
            // Features are Float32.
            #expect(abs(score.value - video.expected.video_results.number) < 1e-7)
            all += score.parts["similarity"] ?? []
        }
        #expect(abs(all.reduce(0, +) / Double(all.count) - examples.expected_set.number) < 1e-7)
    }

    /// A name without an action is skipped, where VBench counts it as wrong.
    @Test func humanAction() throws {
        let examples = try VBenchExamples("dimensions").human_action
        var successes = 0.0
        for video in examples.videos.list {
            let sample = Sample(id: String(video.file.text.dropLast(4)), category: "")
            var logits = [Float](repeating: Float(examples.other_logits.number), count: 400)
            for entry in video.logits.list { logits[entry.index.integer] = Float(entry.logit.number) }
            let label = video.logits.list.first { $0.name.text == sample.completedLabels?.action }
            let clip = Self.clip(
                [.umtLogits: Tensor([1, 400], logits)], sample,
                text: label.map { [.actionClass: Tensor([1, 1], [Float($0.index.number)])] })
            let value = try Self.valueUnlessLeftOut(HumanAction(), clip)
            #expect((value == nil) == (video.shows.text == "no label in the name"))
            #expect(value ?? 0 == video.expected.number, "\(video.shows.text)")
            successes += value ?? 0
        }
        #expect(successes / Double(examples.videos.list.count) == examples.expected_set.number)
    }

    @Test func clipsOfLongVideos() throws {
        let examples = try VBenchExamples("long").clips.list
        #expect(examples.count == 7)
        for example in examples {
            let video = VideoMetadata(
                width: 64, height: 64, frames: example.frames.integer, framesPerSecond: example.fps.number)
            let windows = FrameSubset.windows(of: video, seconds: example.seconds.integer)
            #expect(windows.map { [$0.lowerBound, $0.upperBound] } == example.expected.list.map(\.integers))
        }
    }
}
