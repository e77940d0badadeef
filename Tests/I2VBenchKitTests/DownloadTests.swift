import Checkpoints
import Downloads
import Foundation
import I2VBenchKit
import Media
import TestSupport
import Testing

@Testing.Suite("Weights that an evaluation lacks")
final class DownloadTests {
    private let folder = FileManager.default.temporaryDirectory.appendingPathComponent(
        "i2vbench weights " + UUID().uuidString)
    private let mirror: LoopbackServer
    private var evaluation: Evaluation

    init() throws {
        let clip = folder.appendingPathComponent("clip.mkv").path
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        try VideoWriter.write(
            (0..<4).map { RGBImage(width: 32, height: 32, pixels: [UInt8](repeating: 9 * $0, count: 3072)) },
            to: clip, frameRate: FrameRate(8), encoding: .ffv1)

        // A mirror with the small weights under the name of the published ones.
        let locator = WeightLocator(environment: [:], home: folder)
        let small = try #require(WeightLocator.standard.demoFile(for: "amt_s"))
        let bytes = [UInt8](try Data(contentsOf: small))
        mirror = try LoopbackServer { request in
            request.target == "/amt-s.pth" ? .file(bytes, for: request) : .init(404)
        }
        evaluation = try Evaluation(
            videos: clip, metrics: [.motionSmoothness, .temporalFlickering],
            folder: folder.appendingPathComponent("results").path)
        evaluation.locator = locator
        evaluation.downloads = try DownloadSettings(
            environment: ["I2VBENCH_MIRROR": mirror.address, "HF_ENDPOINT": mirror.address], hub: locator.hub)
    }

    deinit { try? FileManager.default.removeItem(at: folder) }

    @Test func areDownloadedUnlessItIsOffline() throws {
        evaluation.isOffline = true
        let without = try evaluation.run()
        #expect(without.outcome.unavailableMetrics == ["motion_smoothness"] && mirror.requests.isEmpty)
        #expect(without.value(of: .temporalFlickering) != nil)

        evaluation.isOffline = false
        // The mirror's tensors are small ones, which is told when they are opened.
        #expect(throws: CheckpointError.self) { try self.evaluation.run() }
        #expect(mirror.requests.count { $0.method == "GET" } == 1)
        #expect(try evaluation.locator.officialFile(for: .file(for: "amt_s")) != nil)
    }

    @Test func areDownloadedForTheGenerator() throws {
        evaluation.configuration = RunConfiguration(.generate(suite: "demo", files: nil))
        evaluation.configuration.generatorWeights = "official"
        evaluation.configuration.limit = 1
        // The mirror does not have them.
        #expect(throws: CheckpointError.self) { try self.evaluation.run() }
        #expect(mirror.requests.contains { $0.target.contains("unet") })
    }

    @Test(arguments: [nil, ["vbench"], ["vbench", "overall_consistency"]] as [[String]?])
    func areNotNeededForSkippedMetrics(names: [String]?) throws {
        evaluation.configuration.metrics = names
        evaluation.isOffline = true
        let isNamed = names?.contains("overall_consistency") == true
        let command = try NeededWeights(
            of: [evaluation.configuration], suites: evaluation.suites, locator: evaluation.locator
        ).ofMetrics(in: evaluation.plan().plan.plan).command
        #expect(command.contains("motion_smoothness") && !command.contains("object_consistency"))
        #expect(command.contains("overall_consistency") == isNamed)
        let scores = try evaluation.run().report.content.scores
        func status(_ id: String) -> ReportContent.Status? { scores.first { $0.metric == id }?.status }
        #expect(status("motion_smoothness") == .unavailable && status("object_consistency") == .skipped)
        #expect(status("overall_consistency") == (isNamed ? .unavailable : .skipped))
    }
}
