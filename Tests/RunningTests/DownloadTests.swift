import Checkpoints
import Downloads
import Foundation
import Generators
import I2VBenchKit
import Media
import Store
import TestSupport
import Testing

@Suite("Weights that an evaluation lacks")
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
        // The mirror's file is not the published one, so it is asked for and not accepted.
        #expect(try evaluation.run().outcome.unavailableMetrics == ["motion_smoothness"])
        #expect(mirror.requests.contains { $0.method == "GET" && $0.target == "/amt-s.pth" })
        #expect(try evaluation.locator.officialFile(for: .file(for: "amt_s")) == nil)
    }

    @Test func areDownloadedForTheGenerator() throws {
        evaluation.configuration = RunConfiguration(.generate(testSet: "demo", files: nil))
        evaluation.configuration.generatorWeights = "official"
        evaluation.configuration.limit = 1
        // The mirror does not have them.
        let error = #expect(throws: DownloadError.self) { try self.evaluation.run() }
        #expect(error?.exitCode == 69)
        #expect(mirror.requests.contains { $0.target.contains("unet") })
    }

    @Test(arguments: [true, false]) func aBrokenDownloadGetsAllRetries(isOfGenerator: Bool) throws {
        let broken = try LoopbackServer { request in
            guard request.method == "GET" else { return .init(404) }
            return .unanswered
        }
        evaluation.downloads?.mirrors = [broken.address]
        evaluation.downloads?.retry.firstDelay = 0.001
        if isOfGenerator {
            generate(with: "official")
            let error = #expect(throws: DownloadError.self) { try self.evaluation.run() }
            #expect(error?.description.hasSuffix(DownloadError.adviceAfterOutage) == true)
        } else {
            #expect(try evaluation.run().outcome.unavailableMetrics == ["motion_smoothness"])
        }
        #expect(broken.requests.count { $0.method == "GET" } == RetryPolicy().limit)
    }

    @Test func theRestOfARefusedModelIsNotAskedFor() throws {
        generate(with: "official,small")
        #expect(try evaluation.run().outcome.isComplete)
        let files = mirror.requests.map(\.target).filter { $0 != "/" }
        #expect(!files.isEmpty)
        #expect(files.allSatisfy { $0.hasSuffix("/unet/diffusion_pytorch_model.safetensors") }, "\(files)")
    }

    @Test(arguments: ["official", "official,demo"])
    func areNotNeededForAModelWithoutAPublishedUNet(weights: String) {
        #expect(NeededWeights(generator: "lookback", weights: weights, locator: evaluation.locator).isEmpty)
    }

    @Test func aListPlansWhatItWillDownload() throws {
        func preview(_ weights: String, isOffline: Bool = false) throws -> DryRunSummary {
            generate(with: weights)
            evaluation.configuration.weights = weights
            evaluation.configuration.metrics = ["subject_consistency"]
            evaluation.isOffline = isOffline
            return try EvaluationDriver(Plan(evaluation.configuration), context: evaluation.context)
                .preview()[0]
        }
        let list = try preview("official,small")
        #expect(list.hasStandInGenerator)
        #expect(list.estimate.memory > 5 << 30)
        #expect(try list.estimate.memory == preview("official").estimate.memory)

        let offline = try preview("official,small", isOffline: true)
        #expect(!offline.hasStandInGenerator)
        #expect(try offline.estimate.memory == preview("small,official", isOffline: true).estimate.memory)
    }

    /// Has the evaluation generate one small video, and score it without a network.
    private func generate(with weights: String) {
        evaluation.configuration = RunConfiguration(.generate(testSet: "demo", files: nil))
        evaluation.configuration.generatorWeights = weights
        evaluation.configuration.generatorOptions = ["frames": .integer(3), "steps": .integer(1)]
        evaluation.configuration.metrics = ["temporal_flickering"]
        evaluation.configuration.limit = 1
    }

    @Test(arguments: [nil, ["vbench"]] as [[String]?])
    func areNotNeededForSkippedMetrics(names: [String]?) throws {
        evaluation.configuration.metrics = names
        evaluation.isOffline = true
        let command = try NeededWeights(
            of: [evaluation.configuration], testSetRegistry: evaluation.testSetRegistry,
            locator: evaluation.locator
        ).used(by: evaluation.plan().plan).command
        #expect(command.contains("motion_smoothness") && !command.contains("object_consistency"))
        #expect(!command.contains("overall_consistency"))
        let scores = try evaluation.run().report.content.scores
        func status(_ id: String) -> ReportContent.Status? { scores.first { $0.metric == id }?.status }
        #expect(status("motion_smoothness") == .unavailable && status("object_consistency") == .skipped)
        #expect(status("clipsim") == (names == nil ? .skipped : nil))
    }

    @Test(arguments: [("a lake.mkv", false), ("a lake, camera zooms in.mkv", true)])
    func areNeededForTheCameraWhereAMovementIsAskedFor(name: String, isAsked: Bool) throws {
        try FileManager.default.moveItem(atPath: folder.path + "/clip.mkv", toPath: "\(folder.path)/\(name)")
        let manifest = folder.path + "/videos.jsonl"
        try #"{"id": "one", "prompt": "a lake", "video": "\#(name)"}"#
            .write(toFile: manifest, atomically: true, encoding: .utf8)
        evaluation.configuration.task = .score(videos: [manifest], prompts: nil, images: nil)
        evaluation.configuration.metrics = ["vbench-i2v", "temporal_flickering"]
        evaluation.isOffline = true
        let outcome = try evaluation.run().outcome
        #expect(outcome.unavailableMetrics.contains("camera_motion") == isAsked)

        let store = try Store(path: evaluation.storePath, access: .readOnly)
        let plan = try RunPlan(stored: store.run(outcome.run).plan)
        let camera = try #require(plan.metrics.first { $0.id == "camera_motion" })
        let lacks = try store.samples(run: outcome.run).map { plan.lack(of: camera, on: $0) }
        #expect(lacks == [isAsked ? nil : .lacks(.cameraMovement)])
    }
}
