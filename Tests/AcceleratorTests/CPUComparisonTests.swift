import Accelerator
import Media
import Metrics
import Synchronization
import Tensor
import TestSupport
import Testing

@Suite(.slow, .enabled(if: GraphDevice.isAvailable, GraphDevice.reason)) struct CPUComparisonTests {
    private final class Collector: DeviceChecking {
        let results = Mutex<[ComparedGraph: CPUComparison.Result]>([:])

        func check(_ graph: ComparedGraph, compare: () throws -> CPUComparison.Result) throws {
            try results.withLock { if $0[graph] == nil { $0[graph] = try compare() } }
        }
    }

    private let provider: any GraphRunner

    init() throws { provider = try #require(try Device(named: "onnx-cpu").runner) }

    private func results(on runner: any GraphRunner, _ body: () throws -> Void) throws -> [ComparedGraph:
        CPUComparison.Result]
    {
        let collector = Collector()
        var device = Device(name: "wrapped", runner: runner)
        device.checker = collector
        try Compute.$current.withValue(Compute(threads: 1, device: device), operation: body)
        return collector.results.withLock { $0 }
    }

    private func expectOnlyCorruptionIsFound(in body: () throws -> Void) throws {
        let healthy = CorruptingRunner(provider, output: nil)
        let passed = try results(on: healthy, body)
        #expect(!passed.isEmpty)
        for (graph, result) in passed {
            #expect(result.difference < 1e-3, "\(graph)")
            #expect(graph.network.weights != nil, "a pass of \(graph) could not be remembered")
        }
        let failed = try results(on: CorruptingRunner(provider, output: healthy.outputCount - 1), body)
        #expect(failed.values.count { $0.difference > 0.2 } == 1)
        #expect(failed.keys == passed.keys)
    }

    /// These cut their batch in a way of their own, or have several graphs.
    @Test(arguments: ["consisti2v_unet", "lookback_unet", "sd_unet", "lpips_alex", "dreamsim"])
    func networksAreCompared(_ id: String) throws {
        try expectOnlyCorruptionIsFound { try RecordingTests.run(id, .current) }
    }

    /// These take bytes, decode texts, or keep their results on the device.
    @Test(arguments: [FeatureKey.raftFlow8, .amtMidpoints, .gritObjects, .tag2textEarlyCaptions])
    func soAreTheGraphsAroundThem(_ key: FeatureKey) throws {
        // Flow is checked with a full batch, which a shorter video would not use.
        let frames = key == .raftFlow8 ? 7 : 3
        try expectOnlyCorruptionIsFound { _ = try DeviceScoring().features([key], frames: frames) }
    }

    /// RAFT's results for black frames depend on rounding.
    @Test func flowIsComparedOnATextureWhateverTheVideoShows() throws {
        func differences(grey: UInt8) throws -> [ComparedGraph: Double] {
            let frame = RGBImage(width: 64, height: 64, pixels: Array(repeating: grey, count: 64 * 64 * 3))
            let video = VideoMetadata(width: 64, height: 64, frames: 2, framesPerSecond: 8)
            return try results(on: provider) {
                let accumulator = try DeviceScoring().extractors.begin([.raftFlow8], of: video)
                accumulator.append([frame, frame])
                _ = accumulator.finish()
            }.mapValues(\.difference)
        }
        let black = try differences(grey: 0)
        #expect(black.count == 2)
        #expect(try differences(grey: 200) == black)
    }

    @Test(arguments: [0, Float.nan]) func someInputsProveNothing(_ value: Float) throws {
        let found = try results(on: provider) {
            _ = try DeviceGraph()(Tensor([4], filledWith: value)) { $0 * 2 }
        }
        #expect(found.values.map(\.isConclusive) == [false])
        #expect(found.values.map(\.difference) == [0])
    }

    @Test(arguments: [0, 1, 2]) func onlyEquallyLikelyTokensMaySwap(_ token: Int) {
        let pairs = TokenShortlist.pairs(
            table: Tensor([1, 2], [-0.7, Float(token)]), logits: Tensor([1, 3], [5, 5, 0]),
            excluded: Tensor([1, 1], [-1]))
        #expect((pairs[1].device.values == pairs[1].cpu.values) == (token < 2))
    }

    /// The first token has a log-probability of about -3e-6, which Float32 rounds by 1e-7.
    @Test(arguments: [(Float(-3.1e-6), true), (-0.1, false)])
    func roundingOfAConfidentTokenIsNoFault(score: Float, isRight: Bool) {
        let pairs = TokenShortlist.pairs(
            table: Tensor([1, 2], [score, 0]), logits: Tensor([1, 2], [12.72, 0]),
            excluded: Tensor([1, 1], [-1]))
        let difference = abs(pairs[0].device.values[0] / pairs[0].cpu.values[0] - 1)
        #expect(isRight ? difference < 1e-6 : difference > 0.05)
    }
}
