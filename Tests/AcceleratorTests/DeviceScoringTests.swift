import Checkpoints
import Foundation
import Media
import Metrics
import Synchronization
import Tensor
import TestSupport
import Testing

/// Small networks on drawn videos.
struct DeviceScoring {
    private static let locator = WeightLocator(
        environment: [:], home: URL(fileURLWithPath: "/nowhere"), demoFolder: DemoWeights.folder)
    let extractors = FeatureExtractors(.demo) { try locator.weights(for: $0, .demo) }

    /// Stripes that move, in a size that RAFT and AMT have to pad.
    func features(_ keys: [FeatureKey], frames: Int) throws -> [FeatureKey: Tensor] {
        let images = (0..<frames).map { frame in
            let pixels = (0..<61 * 63 * 3).map { index -> UInt8 in
                let column = Double(index / 3 % 63 + 2 * frame)
                let row = Double(index / 3 / 63)
                return UInt8(128 + 120 * sin(column / 5 + Double(index % 3)) * cos(row / 7))
            }
            return RGBImage(width: 63, height: 61, pixels: pixels)
        }
        let video = VideoMetadata(width: 63, height: 61, frames: frames, framesPerSecond: 8)
        let accumulator = try extractors.begin(keys, of: video)
        accumulator.append(images)
        return try accumulator.finish().found.mapValues { try $0.get() }
    }

    static let keys: [FeatureKey] = [
        .raftFlow8, .raftStatic, .amtMidpoints, .dinoFloat, .clipVBenchFloat, .inceptionPool3, .gritObjects,
        .tag2textEarlyCaptions,
    ]
}

@Suite(.slow) struct DeviceScoringTests {
    private let scoring = DeviceScoring()

    /// 11 frames leave a short last batch for every network.
    @Test(.enabled(if: GraphDevice.isAvailable, GraphDevice.reason), arguments: DeviceScoring.keys)
    func featuresEqualThoseOfTheCPU(_ key: FeatureKey) throws {
        let expected = try #require(try scoring.features([key], frames: 11)[key])
        let found = try #require(try GraphDevice.use { try scoring.features([key], frames: 11)[key] })
        try #require(found.shape == expected.shape)
        let largest = expected.values.map(abs).max() ?? 0
        let closeness = Closeness("\(key)", found, expected, tolerance: 2e-4 * largest)
        #expect(closeness.holds, "\(closeness)")
    }

    @Test func videosOfOtherLengthsNeedNoFurtherGraphs() throws {
        let recorder = Recorder()
        try Compute.$current.withValue(Compute(device: Device(name: "recorder", runner: recorder))) {
            // These need the short and the full size of calls.
            for frames in [3, 11] { _ = try scoring.features(DeviceScoring.keys, frames: frames) }
            let recorded = recorder.operations.withLock(\.count)
            for frames in [6, 17] { _ = try scoring.features(DeviceScoring.keys, frames: frames) }
            #expect(recorder.operations.withLock(\.count) == recorded)
        }
    }

    @Test(
        arguments: [
            (.dinoFloat, "cuda:0", .float16, false, true), (.amtMidpoints, "cuda:0", .float16, false, false),
            (.dinoFloat, "cuda:0", .float32, false, false), (.dinoFloat, "cuda:0", .float16, true, false),
            (.dinoFloat, "onnx-cpu", .float16, false, false),
        ] as [(FeatureKey, String, Precision, Bool, Bool)])
    func onlyTolerantNetworksUseTF32(
        _ key: FeatureKey, device: String, precision: Precision, isExact: Bool, usesTF32: Bool
    ) throws {
        let recorder = Recorder()
        let compute = Compute(
            precision: precision, allowsWinograd: !isExact, device: Device(name: device, runner: recorder))
        _ = try Compute.$current.withValue(compute) { try scoring.features([key], frames: 3) }
        #expect(recorder.allowedTF32.withLock { $0 } == [usesTF32])
    }

    @Test(.enabled(if: GraphDevice.isAvailable, GraphDevice.reason))
    func reductionsDoNotHideNaN() throws {
        let field = Tensor([1, 2, 2, 2], [0.5, .nan, 0, 1, 2, -1, 0, 0])
        func reductions(_ inputs: [Tensor]) -> [Tensor] {
            [
                inputs[0].meanLengths(ofLongest: [1]),
                inputs[0].clampedToUnitRange().byteDifferences(to: inputs[1]),
            ]
        }
        let inputs = [field, Tensor(field.shape, bytes: [[0, 0, 0, 0], [250, 1, 2, 3]])]
        let graph = DeviceGraph()
        for results in [try graph(inputs, reductions), try GraphDevice.use { try graph(inputs, reductions) }]
        {
            #expect(!results[0].isFinite)
            #expect(results[1].values[0].isNaN)
            #expect(results[1].values[1] == 11)
        }
    }
}
