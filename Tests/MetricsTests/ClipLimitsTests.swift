import Checkpoints
import Foundation
import Media
import Metrics
import Tensor
import Testing
import TestSupport

/// Clips at the edge of what a metric is defined for, through the small networks.
@Suite(.serialized, .slow) struct ClipLimitsTests {
    static let extractors = FeatureExtractors(.demo, weights: { _ in SyntheticWeights() })
    /// Those of single clips. Point tracks, the long protocol and metrics with further labels have tests of their own.
    static let metrics = MetricRegistry.perVideo.filter {
        !$0.descriptor.inputs.contains(.realClip) && !$0.descriptor.features.contains(.cameraTracks)
            && !($0 is LongVariant)
            && Set($0.descriptor.inputs).isDisjoint(with: [
                .objectPair, .colorLabel, .styleLabel, .actionLabel,
            ])
    }
    static let frameKeys = (metrics.map(\.descriptor) + MetricRegistry.sets.map(\.descriptor)).frameFeatures

    /// A clip with every feature that can be had of it; the others are missing.
    static func clip(_ frames: [RGBImage], announced: Int? = nil) throws -> (
        ClipFeatures, [FeatureKey: any Error]
    ) {
        var metadata = VideoMetadata(
            width: frames[0].width, height: frames[0].height, frames: announced ?? frames.count,
            framesPerSecond: 8)
        let accumulator = try extractors.begin(frameKeys, of: metadata)
        accumulator.append(frames)
        let result = accumulator.finish()
        metadata.frames = frames.count
        let labels = ClipLabels(objects: ["cat"], scene: "sky")
        let images: [FeatureKey] = [.clipOpenAIPIL, .dinoI2VImage, .dreamSimImage]
        let prompts: [FeatureKey] = [.clipText77, .viclipText32]
        let long = String(repeating: "a very long prompt \u{1F408} ", count: 400)
        return (
            ClipFeatures(
                sampleID: "clip", metadata: metadata, labels: labels, frames: result.features,
                firstFrame: try Dictionary(
                    uniqueKeysWithValues: images.map { ($0, try extractors.feature($0, of: frames[0])) }),
                prompt: try Dictionary(
                    uniqueKeysWithValues: prompts.map { ($0, try extractors.feature($0, ofPrompt: long)) })),
            result.failures
        )
    }

    static func frames(_ count: Int, value: (Int, Int) -> UInt8) -> [RGBImage] {
        (0..<count).map { frame in
            RGBImage(width: 64, height: 64, pixels: (0..<64 * 64 * 3).map { value(frame, $0) })
        }
    }

    @Test(arguments: [0, 128, 255]) func stillVideosOfOneColourHaveTheirValues(level: UInt8) throws {
        let (clip, failures) = try Self.clip(Self.frames(16) { _, _ in level })
        #expect(failures.isEmpty)
        for metric in Self.metrics {
            let id = metric.descriptor.id
            if id == "temporal_flickering@static" { continue }
            let score = try metric.checkedScore(clip)
            #expect(score.value.isFinite, "\(id)")
            if ["temporal_flickering", "subject_consistency", "background_consistency"].contains(id) {
                #expect(abs(score.value - 1) < 1e-6, "\(id): \(score.value)")
            }
        }
    }

    @Test func veryShortClipsSayWhatTheyLack() throws {
        let (one, oneFailures) = try Self.clip(Self.frames(1) { UInt8(truncatingIfNeeded: $1 &* 7 &+ $0) })
        let needs = [
            "temporal_flickering": 2, "subject_consistency": 2, "background_consistency": 2,
            "motion_smoothness": 3, "dynamic_degree": 2, "dynamic_degree@flow": 2, "i2v_subject": 2,
            "i2v_background": 2, "isim_decay": 2, "temporal_flickering@static": 2,
        ]
        for metric in Self.metrics {
            let id = metric.descriptor.id
            guard let needed = needs[id] else {
                #expect(try metric.checkedScore(one).value.isFinite, "\(id)")
                continue
            }
            #expect(throws: MetricError.tooFewFrames(sample: "clip", metric: id, needed: needed, found: 1)) {
                try metric.checkedScore(one)
            }
        }
        let (two, _) = try Self.clip(Self.frames(2) { UInt8(truncatingIfNeeded: $1 &* 7 &+ $0) })
        #expect(
            throws: MetricError.tooFewFrames(sample: "clip", metric: "motion_smoothness", needed: 3, found: 2)
        ) {
            try MotionSmoothness().checkedScore(two)
        }
        // Two thinned frames or fewer always count as moving.
        #expect(try DynamicDegree(.binary).checkedScore(two).value == 1)
        for failures in [
            oneFailures, try Self.clip(Self.frames(15) { UInt8(truncatingIfNeeded: $0 + $1) }).1,
        ] {
            #expect(Set(failures.keys) == [.i3dTATS, .i3dStyleGANV, .c3dLogits])
            #expect(failures.values.allSatisfy { "\($0)".contains("at least 16 frames") })
        }
    }

    @Test func framesOfSeveralSizesFailForEveryNetwork() throws {
        let mixed =
            Self.frames(8) { UInt8(truncatingIfNeeded: $0 + $1) } + [
                RGBImage(width: 32, height: 64, pixels: [UInt8](repeating: 9, count: 32 * 64 * 3))
            ] + Self.frames(8) { UInt8(truncatingIfNeeded: $0 + $1) }
        let failures = try Self.clip(mixed).1
        for key in [
            FeatureKey.pairMAE, .clipOpenAIPIL, .dinoFloat, .raftFlow8, .amtMidpoints, .i3dTATS, .c3dLogits,
            .inceptionPool3,
        ] {
            #expect("\(failures[key].map { "\($0)" } ?? "")".contains("frames of one size"), "\(key)")
        }
    }

    @Test func aWrongNumberOfFramesIsNoticed() throws {
        let failures = try Self.clip(Self.frames(16) { UInt8(truncatingIfNeeded: $0 + $1) }, announced: 20).1
        let chosen: [FeatureKey] = [
            .viclipVideo8, .gritObjects, .tag2textCaptions, .tag2textEarlyCaptions,
        ]
        #expect(Set(failures.keys) == Set(chosen))
        #expect(failures.values.allSatisfy { ($0 as? UnexpectedFrameCount)?.found == 16 })
    }

    @Test func onlyCaptionsThatCountAreWritten() throws {
        func captions(_ keys: [FeatureKey], frames: Int) throws -> ([FeatureKey: [String]], Int) {
            let extractors = FeatureExtractors(.demo, weights: { _ in SyntheticWeights() })
            let accumulator = try extractors.begin(
                keys, of: VideoMetadata(width: 64, height: 64, frames: frames, framesPerSecond: 8))
            accumulator.append(Self.frames(frames) { UInt8(truncatingIfNeeded: $0 * 37 + $1 / 5) })
            let found = accumulator.finish().features.mapValues(FeatureText.decode)
            return (found, extractors.forwardCounts["tag2text_swinb"] ?? 0)
        }
        let (all, sixteen) = try captions([.tag2textCaptions, .tag2textEarlyCaptions], frames: 20)
        let (early, six) = try captions([.tag2textEarlyCaptions], frames: 20)
        #expect(sixteen == 16 && six == 6 && all[.tag2textCaptions]?.count == 16)
        #expect(early[.tag2textEarlyCaptions] == all[.tag2textEarlyCaptions])
        #expect(early[.tag2textEarlyCaptions] == all[.tag2textCaptions]?.prefix(6).map(\.self))
        let (short, three) = try captions([.tag2textCaptions], frames: 3)
        #expect(three == 3 && short[.tag2textCaptions]?.count == 16)
        #expect(Set(short[.tag2textCaptions]?.dropFirst(2) ?? []).count == 1)
    }

    /// Flow is computed until it is certain that the video moves. A container that lies about its length is found out.
    @Test func motionTakesTheFirstPairsOfTheFlow() throws {
        func found(_ keys: [FeatureKey], announced: Int) throws -> (VideoFeatureAccumulator.Result, Int) {
            let extractors = FeatureExtractors(.demo, weights: { _ in SyntheticWeights() })
            let accumulator = try extractors.begin(
                keys, of: VideoMetadata(width: 64, height: 64, frames: announced, framesPerSecond: 8))
            // Stripes that jump further in every second frame.
            let frames = Self.frames(17) { UInt8(truncatingIfNeeded: ($1 / 3 % 64 + $0 / 2 * 9) / 4 * 40) }
            for frame in frames { accumulator.append([frame]) }
            return (accumulator.finish(), extractors.forwardCounts["raft_things"] ?? 0)
        }
        let (flow, all) = try found([.raftFlow8], announced: 17)
        let whole = try #require(flow.features[.raftFlow8])
        #expect(whole.rows == 16 && all == 16)
        let (motion, some) = try found([.raftMotion8], announced: 17)
        let first = try #require(motion.features[.raftMotion8])
        #expect(first.rows < 16 && some == first.rows)
        #expect(first.values == Array(whole.values.prefix(2 * first.rows)))
        let (both, _) = try found([.raftMotion8, .raftFlow8], announced: 17)
        #expect(both.features[.raftMotion8]?.values == whole.values)
        let lied = try found([.raftMotion8], announced: 3).0
        #expect((lied.failures[.raftMotion8] as? UnexpectedFrameCount)?.found == 17)
    }

    /// Of 17 frames, two pairs may move; the third settles it.
    @Test(arguments: [(speed: 0, pairs: 18), (speed: 3, pairs: 3)])
    func stillnessTakesTheFirstPairsOfTheFlow(speed: Int, pairs: Int) throws {
        let frames = Self.frames(17) { frame, place in
            let (x, y) = (Double(place / 3 % 64 - speed * frame), Double(place / 192))
            return UInt8(128 + 60 * sin(x / 5) + 60 * sin(y / 4 + x / 9))
        }
        func found(_ keys: [FeatureKey]) throws -> ([FeatureKey: [Float]], pairs: Int?) {
            let locator = WeightLocator(
                environment: [:], home: DemoWeights.folder, demoFolder: DemoWeights.folder)
            let extractors = FeatureExtractors(.demo) {
                try locator.weights(for: $0, .demo, isPublishedSize: true)
            }
            let accumulator = try extractors.begin(
                keys, of: VideoMetadata(width: 64, height: 64, frames: 17, framesPerSecond: 8))
            accumulator.append(frames)
            return (
                accumulator.finish().features.mapValues(\.values), extractors.forwardCounts["raft_things"]
            )
        }
        let (whole, early) = (try found([.raftStatic, .raftFlow8]).0, try found([.raftStillness]))
        #expect(
            early.pairs == pairs && early.0[.raftStillness] == whole[.raftStatic]?.prefix(pairs).map(\.self))
        let both = try found([.raftStillness, .raftFlow8]).0
        #expect(both[.raftFlow8] == whole[.raftFlow8] && both[.raftFlow8]?.count == 32)
    }

    @Test func smallVideosAreRefusedWhereTheReferenceHasNoNumber() throws {
        let published = FeatureExtractors(weights: { _ in SyntheticWeights() })
        let metadata = VideoMetadata(width: 64, height: 120, frames: 3, framesPerSecond: 8)
        let accumulator = try published.begin([.raftFlow8, .amtMidpoints, .pairMAE], of: metadata)
        accumulator.append(
            (0..<3).map { _ in
                RGBImage(width: 64, height: 120, pixels: [UInt8](repeating: 7, count: 64 * 120 * 3))
            })
        let result = accumulator.finish()
        #expect(result.features[.pairMAE] != nil)
        for key in [FeatureKey.raftFlow8, .amtMidpoints] {
            let text = "\(result.failures[key].map { "\($0)" } ?? "")"
            #expect(text.contains("at least 128 pixels") && text.contains("64×120"), "\(text)")
        }
    }
}
