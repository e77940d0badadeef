import Benchmarks
import Checkpoints
import Foundation
import Generators
import HarnessTestSupport
import I2VBenchKit
import Media
import Metrics
import Testing

@Suite("Memory")
struct MemoryTests {
    private let bench: Bench

    init() throws { bench = try Bench(samples: 2) }

    private struct RestingGenerator: VideoGenerator {
        let pattern: PatternGenerator
        let events: Log

        var identity: GeneratorIdentity { pattern.identity }

        func generate(_ request: GenerationRequest, progress: (Int, Int) throws -> Void) throws
            -> GeneratedVideo
        {
            events.add("generate")
            return try pattern.generate(request, progress: progress)
        }

        func rest() { events.add("rest") }
    }

    @Test(arguments: [
        (100, ["generate", "generate", "rest"]), (1100, ["generate", "rest", "generate", "rest"]),
    ])
    func aModelIsReleasedOnlyForLargeNetworks(mebibytes: Int, expected: [String]) throws {
        let events = Log()
        let generator = RestingGenerator(pattern: bench.generators[0], events: events)
        bench.generators.removeLast()
        bench.seeds = [0]
        bench.cost = GenerationCost(
            flopsPerForward: 1, necessaryFlopsPerForward: 1, forwards: 1, frames: 8, width: 16, height: 16)
        bench.features.memory = mebibytes << 20
        bench.replacement = generator
        #expect(try bench.run().isComplete)
        #expect(events.lines == expected)
    }

    /// The estimate for one image without a prompt or a label, with networks of the published sizes. None is loaded.
    private func estimate(_ metrics: [String], model: String = "consisti2v", chunks: Int? = nil) throws
        -> PlanEstimate
    {
        let images = bench.folder + "/images"
        try FileManager.default.createDirectory(atPath: images, withIntermediateDirectories: true)
        let image = RGBImage(width: 64, height: 64, pixels: [UInt8](repeating: 9, count: 12_288))
        try PNGWriter.write(image, to: images + "/a.png")

        var configuration = RunConfiguration(.generate(testSet: "folder", files: images))
        configuration.weights = "synthetic"
        configuration.metrics = metrics
        configuration.generators = [ChosenGenerator(model)]
        if let chunks { configuration.generatorOptions = ["chunks": .integer(chunks)] }
        let locator = WeightLocator(environment: [:], home: URL(fileURLWithPath: bench.folder))
        let resolved = try PlanResolver(suites: TestSetRegistry(), locator: locator).resolve(configuration)
        return try PlanEstimate(
            resolved, store: nil, others: [], jobs: nil, shared: .init(), triesDevice: false)
    }

    @Test func onlyNetworksThatWillRunCount() throws {
        let one = try estimate(["subject_consistency"], model: "still").memory
        #expect(try estimate(["subject_consistency", "object_consistency"], model: "still").memory == one)
        #expect(try estimate(["subject_consistency", "background_consistency"], model: "still").memory > one)
    }

    @Test func finishedWorkNeedsNoNetwork() throws {
        bench.features.memory = 1 << 29
        func memory() throws -> Int { try PlanEstimate(bench.plan(), store: bench.open()).memory }
        let before = try memory()
        try bench.run()
        #expect(try before - memory() == 1 << 29)
    }

    @Test func aCPUHoldsTheModelOrTheNetworks() throws {
        let model = try estimate(["temporal_flickering"]).memory
        #expect(try estimate(["vbench"]).memory == model)
        #expect(try estimate(["temporal_flickering"], chunks: 4).memory == model)

        // The manual states this measured peak.
        let measured = 6.9 * Double(1 << 30)
        #expect(abs(Double(model) / measured - 1) < 0.25)
    }

    @Test func tooLittleMemoryIsWarnedOf() throws {
        let estimate = try estimate(["temporal_flickering"])
        #expect(estimate.memoryWarning(usable: 4 << 30) != nil)
        #expect(estimate.memoryWarning(usable: 15 << 30) == nil)
    }
}
