import Accelerator
import Checkpoints
import Foundation
import KernelCases
import Metrics
import Networks
import Synchronization
import Tensor
import TestSupport
import Testing

/// Our own kernels for GPUs, in the emulator.
@Suite(.slow, .enabled(if: GraphDevice.isAvailable, GraphDevice.reason)) struct FusedKernelTests {
    private let emulator = KernelEmulator()

    /// All cases of the operations with a kernel of their own, and one of each other, which only has values computed for it.
    private static let cases = {
        let own = ["group norm", "instance norm", "layer norm", "temporal attention"]
        var seen: Set<String> = []
        return KernelTable.all.filter { item in
            !item.isLarge && item.bytes < 1e7 && item.operations < 1e8
                && (own.contains(item.name) || seen.insert(item.name).inserted)
        }
    }()

    private func error(of item: KernelCase, _ precision: Precision) throws -> Double {
        let work = item.prepare()
        guard let recorded = try work.recorded(0..<work.batch, isFused: false) else {
            try Test.cancel("this operation always stays on the processor")
        }
        let result = try emulator.runner.prepare(recorded.graph, precision: precision)(recorded.inputs)[0]
        return work.error(of: result, samples: 2000)
    }

    @Test(arguments: cases) func operationsMatchTheirDefinition(_ item: KernelCase) throws {
        #expect(try error(of: item, .float32) <= max(item.toleranceInGraphs, 2e-6), "\(item.description)")
    }

    @Test(arguments: cases.filter { $0.name.contains("norm") || $0.name.contains("attention") })
    func inHalfPrecisionToo(_ item: KernelCase) throws {
        #expect(try error(of: item, .float16) <= (item.hasLargeMean ? 3e-2 : 2e-3), "\(item.description)")
    }

    /// The CPU's kernels are the reference. Extents that are odd, or multiples of 2, 4 or 8, give loads of every width.
    @Test(arguments: 0..<12 as Range<UInt64>) func randomChainsEqualTheCPU(seed: UInt64) throws {
        func chain(_ inputs: [Tensor]) -> [Tensor] {
            var random = MersenneTwister(seed: seed)
            func number(_ range: ClosedRange<Int>) -> Int { Int.random(in: range, using: &random) }
            var x = inputs[0]
            var results: [Tensor] = []
            for step in 1...18 {
                switch number(0...10) {
                case 0:
                    let start = number(0...x.width / 8) * [1, 2, 4].randomElement(using: &random)!
                    x = x.columns(start..<max(start + 1, x.width - 2 * number(0...1)))
                case 1 where x.width < 100: x = .joined(x, x.activated(.tanh))
                case 2 where x.shape[0] < 6: x = .stacked([x * 0.5, x])
                case 3: x = x.transposed([[1, 0, 2, 3], [2, 1, 0, 3], [0, 2, 1, 3]][number(0...2)])
                case 4: x = x.resizedNearest(height: number(1...6), width: number(2...5))
                case 5: x = x.everyEntry(2)
                case 6: x = x.addingPerSample(SyntheticWeights.unit("\(step)", shape: [x.shape[0], x.width]))
                case 7:
                    x = .mix(x, x.activated(Activation.allCases.randomElement(using: &random)!), weight: 0.25)
                case 8 where x.width.isMultiple(of: 4):
                    x = rotatedByFrame(
                        x * 1.5, frequencies: SyntheticWeights.unit("turns", shape: [x.width / 4]))
                case 9: x = x.reshaped([x.shape[1], x.shape[0], x.shape[2], x.width])
                default: x = x.multiplied(by: x.activated(.sigmoid), from: 0) - x.divided(by: 3, plus: 0.5)
                }
                if step.isMultiple(of: 6) { results.append(x) }
            }
            return results
        }
        let input = SyntheticWeights.unit("input", shape: [3, 4, 5, [24, 32, 20][Int(seed) % 3]])
        let precision: Precision = seed.isMultiple(of: 2) ? .float32 : .float16
        let found = try emulator.use(precision) { try DeviceGraph(followsPrecision: true)([input], chain) }
        for (found, expected) in zip(found, chain([input])) {
            #expect(found.relativeError(to: expected) < (precision == .float32 ? 2e-6 : 3e-3))
        }
        #expect(emulator.entries == ["pointwise"])
    }

    /// FrameInit, the third component, changes only the U-Net's input.
    @Test(arguments: [false, true], [false, true])
    func theUNetUsesEveryKernelWithAnyComponents(spatial: Bool, temporal: Bool) throws {
        func output() throws -> Tensor {
            var config = ConsistI2VConfig()
            config.blockOutChannels = [32, 64]
            config.attentionHeadDim = [2, 2]
            config.layersPerBlock = 1
            config.crossAttentionDim = 24
            config.temporalHeads = 4
            config.downBlockTypes = ["CrossAttnDownBlock2D", "DownBlock2D"]
            config.upBlockTypes = ["UpBlock2D", "CrossAttnUpBlock2D"]
            let unet = try ConsistI2VUNet.load(config, from: SyntheticWeights())
            return try unet(
                sample: SyntheticWeights.unit("sample", shape: [1, 15, 3, 4, 4]),
                firstFrame: SyntheticWeights.unit("first", shape: [1, 1, 3, 4, 4]),
                text: unet.prepare(text: SyntheticWeights.unit("text", shape: [2, 5, 24])), timestep: 250,
                frameStride: 3, conditioning: FirstFrameConditioning(spatial: spatial, temporal: temporal))
        }
        let precision: Precision = spatial == temporal ? .float16 : .float32
        let error = try emulator.use(precision, output).relativeError(to: output())
        #expect(error < (precision == .float16 ? 6e-3 : 1e-5))
        #expect(
            emulator.entries == ["group_norm", "group_sums", "layer_norm", "pointwise", "temporal_attention"])
    }

    @Test(arguments: [FeatureKey.raftFlow8, .amtMidpoints, .dinoFloat, .inceptionPool3])
    func featuresEqualThoseOfTheCPU(_ key: FeatureKey) throws {
        let expected = try #require(try DeviceScoring().features([key], frames: 3)[key])
        let found = try #require(
            try emulator.use(.float32) { try DeviceScoring().features([key], frames: 3)[key] })
        #expect(found.relativeError(to: expected) < 2e-4)
    }

    @Test func aBiasAGateAndAResidualTakeOnePass() throws {
        let gated = Linear(
            weight: SyntheticWeights.unit("weight", shape: [32, 16]),
            bias: SyntheticWeights.unit("bias", shape: [32]), gated: true)
        let graph = try Graph(inputs: [[5, 16]]) { [gated($0[0], residual: $0[0])] }
        _ = try emulator.runner.prepare(graph, precision: .float32)
        #expect(emulator.launches.withLock(\.count) == 1)
    }

    @Test func attentionThatNoKernelServesRunsAsRecorded() throws {
        let item = try #require(Self.cases.first { $0.shape.contains("17 q") })
        #expect(try error(of: item, .float32) <= item.toleranceInGraphs)
        #expect(!emulator.entries.contains("temporal_attention"))
    }
}

struct KernelCacheTests {
    @Test func codeComesBackOnlyForItsOwnSource() throws {
        let folder = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString)
        defer { try? FileManager.default.removeItem(at: folder) }
        KernelCache(folder: folder).keep(Data([0, 1, 2]), of: "first")
        #expect(KernelCache(folder: folder).code(of: "first") == Data([0, 1, 2]))
        #expect(KernelCache(folder: folder).code(of: "second") == nil)

        let file = try #require(try FileManager.default.contentsOfDirectory(atPath: folder.path).first)
        try Data("first, and more\u{0}code".utf8).write(to: folder.appending(path: file))
        #expect(KernelCache(folder: folder).code(of: "first") == nil)
    }
}
