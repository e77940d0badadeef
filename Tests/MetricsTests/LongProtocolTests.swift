import Checkpoints
import Foundation
import Media
import Metrics
import Networks
import SharedCases
import Tensor
import TestSupport
import Testing

/// The long variants through the demo networks, against the short metrics of clips that are really cut out.
@Suite struct LongProtocolTests {
    @Test func aSingleClipHasTheValueOfTheShortProtocol() throws {
        let scores = try LongVideoCase.scores(
            ["subject_consistency@long", "subject_consistency"], of: LongVideoCase.frames, rate: 8)
        #expect(scores[0].value == scores[1].value)
    }

    @Test func batchesDoNotMatter() throws {
        let ids = ["motion_smoothness@long", "motion_smoothness", "subject_consistency@long"]
        #expect(
            try LongVideoCase.scores(ids, of: LongVideoCase.frames, batch: 1)
                == LongVideoCase.scores(ids, of: LongVideoCase.frames, batch: 16))
    }

    @Test func everyFrameIsDetectedOnceForAllDimensionsAndClips() throws {
        let extractors = LongVideoCase.extractors()
        let keys = try ["object_consistency", "multiple_objects", "color", "spatial_relationship"]
            .flatMap { [$0, $0 + "@long"] }.map { try MetricRegistry.metric($0).descriptor }.frameFeatures
        let accumulator = try extractors.begin(
            keys, of: VideoMetadata(width: 64, height: 64, frames: 13, framesPerSecond: LongVideoCase.rate))
        accumulator.append(LongVideoCase.frames)
        #expect(Set(accumulator.finish().features.keys) == Set(keys))
        #expect(extractors.forwardCounts == ["grit_b": Set(LongVideoCase.frames).count])
    }

    @Test(arguments: [nil, 9, 20]) func aWrongNumberOfFramesIsNoticed(announced: Int?) throws {
        let key = FeatureKey.pairMAE.of(.clips(seconds: 2))
        let accumulator = try LongVideoCase.extractors().begin(
            [key],
            of: VideoMetadata(width: 64, height: 64, frames: announced, framesPerSecond: LongVideoCase.rate))
        accumulator.append(LongVideoCase.frames)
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
            .detect([LongVideoCase.frames[0]])[0].map(\.text)
        let found = try detector.detect([LongVideoCase.frames[0]], withCaptions: true)[0]
        #expect(!expected.isEmpty)
        #expect(found.map(\.caption) == expected)
        #expect(try found.map(\.text) == detector.detect([LongVideoCase.frames[0]])[0].map(\.text))
        #expect(found.map(\.text) != expected)
    }

    @Test(.needsThirdPartyFiles) func fusionWithinAndAcrossClips() throws {
        let locator = WeightLocator(environment: [:], home: URL(fileURLWithPath: TestHome.path))
        let examples = try VBenchExamples("long").fusion.list
        #expect(examples.count == 6)
        for example in examples {
            let id = "vbench_\(example.dimension.text.prefix { $0 != "_" })_table"
            let file = try locator.weights(for: id, .path(SharedParity.path("parity/vbench-rest")))
            #expect(file.identity.provenance == .official)
            let table = try MappingTable(try #require(file as? DataFile))
            let clips = example.videos.list.flatMap { video in
                // VBench finds no value across clips for a name with an underscore. Names play no part here.
                let hasAcross = !video.across.isNull && !video.name.text.contains("_")
                return AcrossClips.fused(
                    within: video.within.numbers, across: hasAcross ? video.across.number : nil, table: table
                ).parts["clips"] ?? []
            }
            #expect(clips.count == example.expected_clips.list.count)
            for (found, expected) in zip(clips, example.expected_clips.numbers) {
                #expect(abs(found - expected) < 1e-12, "\(example.shows.text)")
            }
            #expect(abs(clips.reduce(0, +) / Double(clips.count) - example.expected_set.number) < 1e-12)
        }
    }
}
