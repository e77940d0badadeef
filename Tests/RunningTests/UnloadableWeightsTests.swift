import Checkpoints
import Downloads
import Foundation
import I2VBenchKit
import Media
import Tensor
import TestSupport
import Testing

@Suite("Weights that do not load", .slow)
final class UnloadableWeightsTests {
    enum Fault: CaseIterable {
        case noCheckpoint, truncated, missingTensor, otherShape
    }

    private static let metric = "lpips@alex"

    private let folder = FileManager.default.temporaryDirectory.appendingPathComponent(
        "i2vbench unloadable " + UUID().uuidString)
    private let cached: URL
    private var evaluation: Evaluation

    init() throws {
        let locator = WeightLocator(environment: [:], home: folder)
        cached = locator.cache.appendingPathComponent(try OfficialFile.file(for: "lpips_alex").location)
        let clips = ["made", "real"].map { [folder] in folder.appendingPathComponent("\($0)/clip.mkv") }
        for file in clips + [cached] {
            try FileManager.default.createDirectory(
                at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
        }
        for (clip, step) in zip(clips, [UInt8(9), 20]) {
            let frames = (0..<4).map { (index: UInt8) in
                RGBImage(width: 64, height: 64, pixels: [UInt8](repeating: step * index, count: 64 * 64 * 3))
            }
            try VideoWriter.write(frames, to: clip.path, frameRate: FrameRate(8), encoding: .ffv1)
        }
        evaluation = try Evaluation(
            videos: clips[0].path, metrics: [.temporalFlickering], reference: [clips[1].path],
            folder: folder.appendingPathComponent("results").path)
        evaluation.configuration.metrics = [Self.metric, "temporal_flickering"]
        evaluation.locator = locator
        evaluation.isOffline = true
    }

    deinit { try? FileManager.default.removeItem(at: folder) }

    /// Writes a full-size AlexNet.
    private func writeNetwork(to file: URL, with fault: Fault? = nil) throws {
        let layers = [
            0: [64, 3, 11, 11], 3: [192, 64, 5, 5], 6: [384, 192, 3, 3], 8: [256, 384, 3, 3],
            10: [256, 256, 3, 3],
        ]
        var shapes: [String: [Int]] = [:]
        for (index, shape) in layers {
            shapes["features.\(index).weight"] = shape
            shapes["features.\(index).bias"] = [shape[0]]
        }
        if fault == .missingTensor { shapes["features.6.bias"] = nil }
        if fault == .otherShape { shapes["features.6.bias"] = [7] }
        let entries = shapes.map { name, shape in
            SafetensorsEntry(name, SyntheticWeights().tensor(name, shape: shape))
        }
        try SafetensorsWriter.write(entries, to: file.path)
        if fault == .truncated { try Data(contentsOf: file).dropLast(100).write(to: file) }
        if fault == .noCheckpoint { try Data("no weights".utf8).write(to: file) }
    }

    @Test(arguments: Fault.allCases) func aFileInTheCacheCostsOnlyItsMetric(_ fault: Fault) throws {
        try writeNetwork(to: cached, with: fault)
        let result = try evaluation.run()
        #expect(result.outcome.unavailableMetrics == [Self.metric])
        #expect(result.value(of: .temporalFlickering) != nil)
        let gap = try #require(result.report.content.metrics.first { $0.id == Self.metric }?.unavailable)
        #expect(gap.cause == .unloadable)
        #expect(gap.remedy.contains("`i2vbench weights fetch --again alexnet`"))
    }

    @Test func aReplacedFileIsTriedAgain() throws {
        try writeNetwork(to: cached)
        #expect(try evaluation.run().outcome.isComplete)
        try writeNetwork(to: cached, with: .otherShape)
        #expect(try evaluation.run().outcome.unavailableMetrics == [Self.metric])
        try writeNetwork(to: cached)
        #expect(try evaluation.run().outcome.isComplete)
    }

    @Test func anotherCopyBringsTheMetricBack() throws {
        try writeNetwork(to: cached, with: .noCheckpoint)
        let copy = folder.appendingPathComponent("copy.safetensors")
        try writeNetwork(to: copy)
        evaluation.configuration.weights = "\(copy.path),official"
        #expect(try evaluation.run().outcome.isComplete)
    }

    @Test func aFileOfTheUsersIsRejectedByThePlan() throws {
        let own = folder.appendingPathComponent("own.safetensors")
        try writeNetwork(to: own, with: .otherShape)
        evaluation.configuration.weights = own.path
        let error = #expect(throws: CheckpointError.self) { try self.evaluation.plan() }
        #expect(error?.exitCode == 65)
    }

    /// The hub is the only source of AMT-S, so no other is tried after it.
    @Test func aDownloadWithOtherContentsCostsOnlyItsMetric() throws {
        let size = try #require(try OfficialFile.file(for: "amt_s").size)
        let hub = try LoopbackServer { request in
            request.method == "GET" ? .init(200, body: Array(repeating: 0, count: size)) : .init(404)
        }
        evaluation.downloads = try DownloadSettings(
            environment: ["HF_ENDPOINT": hub.address], hub: evaluation.locator.hub)
        evaluation.configuration.metrics = ["motion_smoothness", "temporal_flickering"]
        evaluation.isOffline = false
        let result = try evaluation.run()
        #expect(hub.requests.contains { $0.method == "GET" && $0.target.hasSuffix("amt-s.pth") })
        #expect(result.outcome.unavailableMetrics == ["motion_smoothness"])
        #expect(result.value(of: .temporalFlickering) != nil)
    }
}
