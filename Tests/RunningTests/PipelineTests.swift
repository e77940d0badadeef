import Foundation
import HarnessTestSupport
import I2VBenchKit
import Media
import Store
import Tensor
import TestSupport
import Testing

@Suite("Generating while earlier videos are stored and scored", .slow)
struct PipelineTests {
    /// The test doubles compute on the CPU whatever the device is called.
    private struct IdleGPU: GraphRunner {
        let freeMemory: Int?
        let details: String? = nil
        let isFused = true

        func open() {}
        func prepare(_ graph: Graph, precision: Precision) throws -> any PreparedGraph {
            throw CancellationError()
        }
    }

    private static func gpu(gibibytes: Int = 24) -> Compute {
        Compute(device: Device(name: "gpu", runner: IdleGPU(freeMemory: gibibytes << 30)))
    }

    private static func wait(until condition: () -> Bool) -> Bool {
        let deadline = ContinuousClock.now + .seconds(60)
        while !condition(), ContinuousClock.now < deadline { usleep(5000) }
        return condition()
    }

    /// The last video waits for scoring to begin, and scoring waits for the last video to begin.
    @Test(arguments: [(false, 24), (true, 80)])
    func aGeneratorOnAGPUGoesOnWhileVideosAreScored(hasNetworks: Bool, gibibytes: Int) throws {
        let inTurns = try Bench()
        inTurns.hasNetworks = hasNetworks
        try inTurns.run()

        let bench = try Bench()
        bench.hasNetworks = hasNetworks
        let begun = Counter()
        let decoded = Counter()
        let timeouts = Counter()
        for index in bench.generators.indices {
            bench.generators[index].before = { _ in
                begun.add()
                if begun.value == 16, !Self.wait(until: { decoded.value > 0 }) { timeouts.add() }
            }
        }
        let decoder = MediaDecoder { _ in
            decoded.add()
            if timeouts.value == 0, !Self.wait(until: { begun.value == 16 }) { timeouts.add() }
        }
        let outcome = try Compute.$current.withValue(Self.gpu(gibibytes: gibibytes)) {
            try Runner(
                bench.plan(), store: bench.open(), videoRoot: bench.folder + "/videos",
                environment: RunEnvironment(decoder: decoder)
            ).run()
        }
        #expect(outcome.isComplete)
        #expect(timeouts.value == 0)
        #expect(try bench.contents() == inTurns.contents())
    }

    /// This GPU takes turns with scoring, and its second round has two videos. The first is held where its encoding begins, which
    /// reads the clock, until the second has begun. The second waits for that.
    @Test func aVideoIsEncodedWhileTheNextIsGenerated() throws {
        let bench = try Bench()
        let begun = bench.generators[0].calls
        let encoding = Counter()
        let timeouts = Counter()
        bench.generators[0].before = { call in
            if call == 3, !Self.wait(until: { encoding.value > 0 }) { timeouts.add() }
        }
        let generatingThread = pthread_self()
        let environment = RunEnvironment(uptime: {
            if begun.value >= 2, pthread_self() != generatingThread {
                encoding.add()
                if timeouts.value == 0, !Self.wait(until: { begun.value >= 3 }) { timeouts.add() }
            }
            return 0
        })
        let outcome = try Compute.$current.withValue(Self.gpu()) {
            try Runner(
                bench.plan(), store: bench.open(), videoRoot: bench.folder + "/videos",
                environment: environment
            ).run()
        }
        #expect(outcome.isComplete)
        #expect(timeouts.value == 0)
    }

    @Test(arguments: [true, false]) func anInterruptionOnAGPUStoresEveryGeneratedVideo(hasNetworks: Bool)
        throws
    {
        let bench = try Bench()
        bench.hasNetworks = hasNetworks
        let interruption = Interruption()
        bench.generators[0].before = { if $0 == 5 { interruption.request() } }
        try Compute.$current.withValue(Self.gpu()) {
            let outcome = try bench.run(interruption: interruption)
            #expect(outcome.isInterrupted)
            #expect(outcome.finishedVideos == bench.generators.map(\.calls.value).reduce(0, +))
            #expect(try bench.run().isComplete)
        }
        #expect(bench.generators.map(\.calls.value) == [8, 8])
    }

    /// Earlier versions counted loading and writing into `generate`, and recorded no waiting.
    @Test func timesOfEarlierVersionsAreComparable() throws {
        let bench = try Bench(samples: 1)
        bench.seeds = [0]
        let store = try bench.open()
        _ = try Runner(bench.plan(), store: store, videoRoot: bench.folder + "/videos")
        let run = try #require(try store.runs().last).id
        let overhead = [
            Timing(stage: "generate.load", seconds: 4), Timing(stage: "generate.write", seconds: 1),
        ]
        let earlier = [Timing(stage: "generate", seconds: 7)]
        let present = [Timing(stage: "generate", seconds: 2), Timing(stage: "generate.wait", seconds: 3)]
        for (video, timings) in zip(try store.videos(run: run), [earlier, present]) {
            try store.revise(timings + overhead, video: video.id, origin: Origin(run: run))
            let whole = try store.stages(run: run, variantIndex: video.variantIndex).first {
                $0.stage == "generate"
            }
            #expect(whole?.seconds == 2)
        }
    }
}
