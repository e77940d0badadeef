import Benchmarks
import Checkpoints
import Foundation
import Generators
import HarnessTestSupport
import I2VBenchKit
import Media
import Metrics
import Store
import Testing

/// What is counted; how near it comes to the clock is the subject of `compare_estimates.py`.
@Suite("The announced time")
struct EstimateTests {
    private static func estimate(_ configuration: RunConfiguration, home: String) throws -> PlanEstimate {
        let locator = WeightLocator(environment: [:], home: URL(fileURLWithPath: home))
        let resolved = try PlanResolver(suites: TestSetRegistry(), locator: locator).resolve(configuration)
        return try PlanEstimate(resolved, store: nil)
    }

    @Test("Videos of a higher bit rate are announced to take longer")
    func bitRates() throws {
        let bench = try Bench()
        let seconds = try [0, 255].map { noise in
            let path = "\(bench.folder)/noise\(noise).mp4"
            let frames = (1...8).map { frame in
                RGBImage(
                    width: 64, height: 64,
                    pixels: (0..<12_288).map { UInt8(($0 * $0 * frame) % 65_521 & noise) })
            }
            try VideoWriter.write(frames, to: path, frameRate: FrameRate(8))
            var configuration = RunConfiguration(.score(videos: [path], prompts: nil, images: nil))
            configuration.metrics = ["temporal_flickering"]
            return try #require(try Self.estimate(configuration, home: bench.folder).scoringSeconds)
        }
        #expect(seconds[0] < seconds[1])
    }

    @Test("The autoencoder counts beside the steps", arguments: [0.5, nil])
    func stages(utilization: Double?) throws {
        var cost = GenerationCost(
            flopsPerForward: 1e9, necessaryFlopsPerForward: 1e9, forwards: 0, frames: 8, width: 16,
            height: 16,
            stages: ["decode": .init(operations: 1e9, repetitions: 8)])
        cost.smallUtilization = utilization
        #expect(try #require(try PlanEstimate.seconds(of: cost)) > 0)
    }

    @Test("The weights of the published size count for small videos, too")
    func smallVideos() throws {
        let bench = try Bench()
        let images = bench.folder + "/images"
        try FileManager.default.createDirectory(atPath: images, withIntermediateDirectories: true)
        let image = RGBImage(width: 64, height: 64, pixels: [UInt8](repeating: 9, count: 12_288))
        try PNGWriter.write(image, to: images + "/a.png")
        var configuration = RunConfiguration(.generate(testSet: "folder", files: images))
        configuration.metrics = ["temporal_flickering"]
        configuration.generatorOptions = ["width": .integer(64), "height": .integer(64)]
        let memory = try ["demo", "synthetic"].map {
            configuration.weights = $0
            return try Self.estimate(configuration, home: bench.folder).memory
        }
        #expect(memory[0] < 1 << 30 && memory[1] > 5 << 30)
    }

    @Test("Each generator's videos take the disk of their own size")
    func disk() throws {
        let bench = try Bench()
        let bytes = try [[64, 64], [64, 128], [128, 64], [128, 128]].map { widths in
            var configuration = RunConfiguration(.generate(testSet: "demo", files: nil))
            (configuration.metrics, configuration.limit) = (["temporal_flickering"], 1)
            configuration.generators = zip(["a", "b"], widths).map { name, width in
                var generator = ChosenGenerator("consisti2v")
                (generator.name, generator.options) = (name, ["width": .integer(width)])
                return generator
            }
            return try Self.estimate(configuration, home: bench.folder).disk
        }
        #expect(bytes[0] < bytes[1] && bytes[2] < bytes[3])
    }

    @Test("Earlier timings count for the same work, divided among videos that are scored at once")
    func timings() throws {
        let bench = try Bench()
        try bench.run()
        bench.seeds += [2]
        let mean = try #require(try bench.open().meanSeconds(ofStages: "extract.").values.first)
        func seconds(jobs: Int) throws -> Double? {
            try PlanEstimate(bench.plan(), store: bench.open(), jobs: jobs).networks.first?.seconds
        }
        #expect(try seconds(jobs: 1) == 8 * mean && seconds(jobs: 2) == 4 * mean)
        bench.samples.removeLast()
        #expect(try seconds(jobs: 1) != 6 * mean)
    }

    @Test("Making real clips takes time")
    func realClips() throws {
        var configuration = RunConfiguration(.generate(testSet: "demo", files: nil))
        (configuration.metrics, configuration.onlyVariants) = (["fvd"], ["real clips"])
        configuration.limit = 2
        let estimate = try Self.estimate(configuration, home: Bench().folder)
        #expect(estimate.missingVideos == 2 && estimate.untimed.isEmpty)
        #expect(try #require(estimate.generationSeconds) > 0)
    }

    @Test("GRiT selects boxes on the CPU, whatever the device")
    func workOnTheCPU() {
        let clip = VideoMetadata(width: 256, height: 256, frames: 16, framesPerSecond: 8)
        let extractors = FeatureExtractors(.published) { _ in SyntheticWeights() }
        let detection = extractors.operations(of: [.gritObjects], in: clip)
        #expect(detection.onCPU > 0)
        #expect(detection.onCPU < detection.count / 10)
        #expect(extractors.operations(of: [.dinoFloat], in: clip).onCPU == 0)
    }

    @Test("LPIPS has no smaller network for the demo, and counts the same there")
    func sameNetwork() {
        let clip = VideoMetadata(width: 256, height: 256, frames: 16, framesPerSecond: 8)
        let counts = [ExtractorSize.demo, .published].map { size in
            let extractors = FeatureExtractors(size) { _ in SyntheticWeights() }
            return [FeatureKey.pairedLPIPSAlex, .pairedLPIPSVGG].map {
                extractors.operations(of: [$0], in: clip).count
            }
        }
        #expect(counts[0] == counts[1] && 0 < counts[0][0] && counts[0][0] < counts[0][1])
    }
}
