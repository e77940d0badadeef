import Benchmarks
import Checkpoints
import DemoClips
import Foundation
import I2VBenchKit
import Media
import Metrics
import Tensor
import Testing

/// Validation with clips that are cut from a folder of videos.
@Suite final class VideoValidationTests {
    private let folder = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString)
    private let locator = WeightLocator(
        environment: [:], home: URL(fileURLWithPath: "/nowhere"), demoFolder: DemoWeights.folder)

    init() throws { try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true) }

    deinit { try? FileManager.default.removeItem(at: folder) }

    /// Writes a lossless video whose frames are plain grey, with the given pixel values.
    private func write(_ name: String, greys: [UInt8], width: Int = 32) throws {
        let frames = greys.map {
            RGBImage(width: width, height: 16, pixels: Array(repeating: $0, count: width * 16 * 3))
        }
        try VideoWriter.write(
            frames, to: folder.appendingPathComponent(name).path, frameRate: FrameRate(24), encoding: .ffv1)
    }

    private func validation(frames: Int, stride: Int = 1, clipsPerVideo: Int = 1) throws -> MetricValidation {
        try MetricValidation(
            videos: VideoSet(paths: [folder.path]),
            cutter: ClipCutter(frames: frames, stride: stride, clipsPerVideo: clipsPerVideo), weights: .demo,
            locator: locator)
    }

    private func message(of body: () throws -> Void) throws -> String {
        let error = #expect(throws: RunnerError.self) { try body() }
        return try #require(error).description
    }

    @Test func clipsAreConsecutiveAndTakeEveryNthFrame() throws {
        try write("long.mkv", greys: Array(0..<20))
        try write("short.mkv", greys: Array(100..<109), width: 48)
        let validation = try validation(frames: 2, stride: 3, clipsPerVideo: 3)
        let greys = validation.clips.map { $0.frames.map { $0.pixels[0] } }
        #expect(greys == [[0, 3], [100, 103], [6, 9], [12, 15]])
        #expect(Set(validation.clips.map(\.metadata)).count == 1)
        #expect(validation.clips[0].metadata.framesPerSecond == 8)
        #expect(validation.clips.indices.map { validation.partner(ofClip: $0) } == [1, 2, 1, 1])
    }

    @Test func flickeringOfFrozenClipsIsAsCalculatedByHand() throws {
        try write("one.mkv", greys: [0, 10, 20])
        try write("two.mkv", greys: [0, 30, 60])
        let table = try validation(frames: 3).table(
            [ValidationClaim("temporal_flickering", .freeze, .rises)], strengths: [0.5, 1])
        #expect(table.degrees == [0, 0.5, 1])
        // Neighbouring frames differ by 20 on average. Freezing the last frame halves that.
        let differences = table.rows[0].values.map { (255 * (1 - $0)).rounded() }
        #expect(differences == [20, 10, 0])
    }

    @Test func rearrangedFramesReuseTheFeaturesThatTheNetworksWouldCompute() throws {
        try write("1.mkv", greys: [0, 50, 100])
        try write("2.mkv", greys: [150, 200, 250])
        try write("3.mkv", greys: [100, 200, 0])
        let validation = try validation(frames: 3)
        let extractors = validation.extractors
        let metrics = try [
            "background_consistency", "isim_average", "subject_consistency", "i2v_subject",
            "fid@inception-2015", "inception_score@inception-v3",
        ].map { try MetricRegistry.metric($0) }
        let mixed = validation.clips[2]
        let features = try ValidationFeatures(
            of: Array(validation.clips[..<2]), for: metrics, extractors: extractors)
        let forwards = extractors.forwardCounts
        let reused = try features.features(ofClip: 0, frames: mixed.frames, textIndex: 0, for: metrics)
        #expect(extractors.forwardCounts == forwards)

        let computed = try ValidationFeatures(of: [mixed], for: metrics, extractors: extractors).originals[0]
        for key in metrics.map(\.descriptor).frameFeatures {
            #expect(try reused.frames(key).values == computed.frames(key).values, "\(key)")
        }
    }

    @Test func aShortVideoIsNamed() throws {
        try write("long.mkv", greys: Array(0..<7))
        try write("short.mkv", greys: Array(0..<6))
        let text = try message { _ = try validation(frames: 3, stride: 3) }
        #expect(text.contains("at least 7 frames"))
        #expect(text.contains("short.mkv"))
    }

    @Test func oneVideoIsTooFew() throws {
        try write("only.mkv", greys: [0, 1])
        let text = try message { _ = try validation(frames: 2) }
        #expect(text.contains("at least 2 videos"))
    }

    @Test func aMissingPromptIsReportedBeforeAnyNetworkRuns() throws {
        try write("one.mkv", greys: [0, 1])
        try write("two.mkv", greys: [2, 3])
        let validation = try validation(frames: 2)
        let text = try message { _ = try validation.table([ValidationClaim("clipsim", .noise, .falls)]) }
        #expect(text.contains("has no prompt"))
        #expect(validation.extractors.forwardCounts.isEmpty)
    }
}
