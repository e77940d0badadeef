import Checkpoints
import Foundation
import Media
import Metrics
import Networks
import Tensor
import Testing

/// The long variants through the demo networks, against the short metrics of clips that are really cut out.
@Suite struct LongProtocolTests {
    /// At 3.5 frames a second, clips have 6 frames: 0–5, 6–11 and 7–12.
    private static let rate = 3.5
    private static let frames = (0..<13).map { frame in
        let pixels = (0..<64 * 64 * 3).map { (place: Int) -> UInt8 in
            let x = Double(place / 3 % 64 - frame * frame / 4)
            let y = Double(place / 192 + 9 * (place % 3))
            return UInt8(128 + 60 * sin(x / 5) + 60 * sin(y / 4 + x / 9))
        }
        return RGBImage(width: 64, height: 64, pixels: pixels)
    }

    private static func extractors() -> FeatureExtractors {
        let locator = WeightLocator(
            environment: [:], home: DemoWeights.folder, demoFolder: DemoWeights.folder)
        return FeatureExtractors(.demo) { try locator.weights(for: $0, .demo) }
    }

    private static func scores(
        _ ids: [String], of frames: [RGBImage], rate: Double = rate, batch: Int = 5,
        _ extractors: FeatureExtractors = extractors()
    ) throws -> [VideoScore] {
        let metrics = try ids.map { try #require(MetricRegistry.metric($0) as? any PerVideoMetric) }
        let video = VideoMetadata(width: 64, height: 64, frames: frames.count, framesPerSecond: rate)
        let accumulator = try extractors.begin(metrics.map(\.descriptor).frameFeatures, of: video)
        for start in stride(from: 0, to: frames.count, by: batch) {
            accumulator.append(Array(frames[start...].prefix(batch)))
        }
        let texts = try Set(metrics.flatMap(\.descriptor.promptFeatures)).map {
            ($0, try extractors.feature($0, ofPrompt: "a ball"))
        }
        let clip = ClipFeatures(
            sampleID: "video", metadata: video, frames: accumulator.finish().features,
            prompt: Dictionary(uniqueKeysWithValues: texts))
        return try metrics.map { try $0.checkedScore(clip) }
    }

    @Test(arguments: [
        "subject_consistency@long", "background_consistency@long", "temporal_flickering@long",
        "motion_smoothness@long", "dynamic_degree@long", "appearance_style@long",
        "overall_consistency@long-2s",
    ])
    func everyClipIsScoredLikeAVideo(_ id: String) throws {
        let extractors = Self.extractors()
        let long = try Self.scores([id], of: Self.frames, extractors)[0]
        let expected = try [0..<6, 6..<12, 7..<13].map {
            try Self.scores(
                [String(id.prefix { $0 != "@" })], of: Array(Self.frames[$0]), rate: 3, extractors)[0].value
        }
        #expect(long.parts["within"] ?? long.parts["clips"] == expected)
        #expect(long.parts["clip_starts"] == [0, 6, 7])
    }

    /// With demo weights, the mapping table is the identity.
    @Test func theSubjectIsAlsoComparedAcrossClips() throws {
        let extractors = Self.extractors()
        let both = try Self.scores(
            ["subject_consistency@long", "subject_consistency"], of: Self.frames, extractors)
        #expect(extractors.forwardCounts == ["dino_vitb16": 13, "dinov2_vitb14": 3])
        let starts = try [0, 6, 7].map { try extractors.feature(.dinov2Frame, of: Self.frames[$0]) }
        func cosine(_ one: Int, _ other: Int) -> Double {
            max(0, Cosine.of(starts[one], 0, starts[other], 0))
        }
        let across = (2 * cosine(1, 0) + cosine(2, 1) + cosine(2, 0)) / 4
        let within = try #require(both[0].parts["within"]).reduce(0, +) / 3
        #expect(abs(both[0].value - (within + across) / 2) < 1e-12)
    }

    @Test func aSingleClipHasTheValueOfTheShortProtocol() throws {
        let scores = try Self.scores(
            ["subject_consistency@long", "subject_consistency"], of: Self.frames, rate: 8)
        #expect(scores[0].value == scores[1].value)
    }

    @Test func batchesDoNotMatter() throws {
        let ids = ["motion_smoothness@long", "motion_smoothness", "subject_consistency@long"]
        #expect(
            try Self.scores(ids, of: Self.frames, batch: 1) == Self.scores(ids, of: Self.frames, batch: 16))
    }

    @Test func everyFrameIsDetectedOnceForAllDimensionsAndClips() throws {
        let extractors = Self.extractors()
        let keys = try ["object_consistency", "multiple_objects", "color", "spatial_relationship"]
            .flatMap { [$0, $0 + "@long"] }.map { try MetricRegistry.metric($0).descriptor }.frameFeatures
        let accumulator = try extractors.begin(
            keys, of: VideoMetadata(width: 64, height: 64, frames: 13, framesPerSecond: Self.rate))
        accumulator.append(Self.frames)
        #expect(Set(accumulator.finish().features.keys) == Set(keys))
        #expect(extractors.forwardCounts == ["grit_b": Set(Self.frames).count])
    }

    @Test(arguments: [nil, 9, 20]) func aWrongNumberOfFramesIsNoticed(announced: Int?) throws {
        let key = FeatureKey.pairMAE.of(.clips(seconds: 2))
        let accumulator = try Self.extractors().begin(
            [key], of: VideoMetadata(width: 64, height: 64, frames: announced, framesPerSecond: Self.rate))
        accumulator.append(Self.frames)
        #expect((accumulator.finish().failures[key] as? UnexpectedFrameCount)?.found == 13)
    }

    @Test func earlierNamesKeepTheirMeaning() {
        #expect(
            MetricRegistry.ids(named: "scene_consistency") == [
                "scene_consistency@vbench", "scene_consistency@corrected",
            ])
        #expect(
            MetricRegistry.ids(named: "temporal") == ["temporal_flickering", "temporal_flickering@static"])
        #expect(MetricRegistry.ids(named: "subject") == ["subject_consistency"])
        #expect(!MetricRegistry.ids(named: "all").contains { $0.contains("@long") || $0 == "color" })
    }

    @Test func longVideosGetANoteUnlessTheLongProtocolIsUsed() {
        func notes(_ ids: [String], frames: Int) -> Int {
            let video = VideoMetadata(width: 64, height: 64, frames: frames, framesPerSecond: 16)
            return MetricRegistry.advice(on: ids, for: [video]).count
        }
        #expect(notes(["subject_consistency"], frames: 80) == 1)
        #expect(notes(["subject_consistency"], frames: 79) == 0)
        #expect(notes(["subject_consistency", "subject_consistency@long"], frames: 81) == 0)
        #expect(notes(["clipsim"], frames: 81) == 0)
    }

    /// The demo detector writes no captions, so this runs the same network with random weights.
    @Test func captionsComeFromAnotherBeginToken() throws {
        let detector = try ObjectDetector(network: GRiT.load(.demo, from: SyntheticWeights()))
        var captioning = GRiTConfig.demo
        captioning.beginToken = 104
        let expected = try ObjectDetector(network: GRiT.load(captioning, from: SyntheticWeights()))
            .detect(Self.frames[0]).map(\.text)
        let found = try detector.detect([Self.frames[0]], withCaptions: true)[0]
        #expect(!expected.isEmpty)
        #expect(found.map(\.caption) == expected)
        #expect(try found.map(\.text) == detector.detect(Self.frames[0]).map(\.text))
        #expect(found.map(\.text) != expected)
    }
}
