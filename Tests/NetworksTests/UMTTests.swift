import Checkpoints
import Hashing
import Media
import Networks
import TestSupport
import Tensor
import Testing

@Suite struct UMTTests {
    private static func frame(_ number: Int, width: Int = 256, height: Int = 256) -> RGBImage {
        RGBImage(
            width: width, height: height,
            pixels: VBenchExamples.pattern(frame: number, width: width, height: height))
    }

    @Test func preprocessingGivesOpenCVsBytes() throws {
        let examples = try VBenchExamples("dimensions").umt_preprocessing.list
        #expect(examples.count == 6)
        for example in examples {
            let frame = Self.frame(0, width: example.width.integer, height: example.height.integer)
            #expect(
                SHA256.hex(of: Preprocessing.umtCrop(frame, side: 224).pixels) == example.crop_sha256.text)
            for (found, expected) in zip(
                Preprocessing.umt(frame).values, example.first_pixel_normalised.numbers)
            {
                #expect(abs(Double(found) - expected) < 1e-6)
            }
        }
    }

    @Test func thePositionTableIsStretchedFromEightFrames() throws {
        let table = UMT.positionTable(UMTConfig()).values
        let examples = try VBenchExamples("dimensions").umt_position_table.list
        #expect(examples.count == 9)
        for example in examples {
            let found = table[example.token.integer * 1024 + example.channel.integer]
            #expect(abs(Double(found) - example.expected.number) < 1e-6)
        }
    }

    /// The rule by which the worked example fills its network.
    private struct ExampleWeights: WeightSource {
        let identity = WeightIdentity(provenance: .synthetic, name: "example", sha256: "")
        var names: Set<String>? { nil }

        func shape(of name: String) -> [Int]? { nil }

        func tensor(_ name: String, shape: [Int]) -> Tensor {
            let start = name.utf8.enumerated().reduce(0) { $0 + ($1.offset + 1) * Int($1.element) }
            let scale = name.hasPrefix("patch_embed") ? 0.05 : 0.4
            let offset = name.contains("norm") && name.hasSuffix(".weight") ? 1.0 : 0
            let values = (start..<start + shape.reduce(1, *)).map { (index: Int) -> Float in
                let residue: Int = (31 * index * index + 17 * index) % 2003
                return Float(offset + scale * (Double(residue) / 1001 - 1))
            }
            return Tensor(shape, values)
        }
    }

    @Test func theWorkedExampleGivesVBenchsLogits() throws {
        let example = try VBenchExamples("dimensions").umt_small
        var config = UMTConfig()
        config.width = 16
        config.depth = 2
        config.heads = 2
        config.classes = 6
        let input = Preprocessing.umt((0..<16).map { Self.frame($0) })
        let trace = Trace()
        let logits = try UMT.load(config, from: ExampleWeights())(
            input.reshaped([1] + input.shape), trace: trace)
        #expect(logits.count == 6)
        for (found, expected) in zip(logits.doubles, example.expected_logits.numbers) {
            #expect(abs(found - expected) < 1e-5)
        }
        for (stage, name) in [("patch_embed", "patch_embed"), ("block0", "blocks.0"), ("block1", "blocks.1")]
        {
            let token = try #require(trace.tensors.first { $0.name == stage }).tensor.doubles[(1000 * 16)...]
            for (found, expected) in zip(token, example.token_1000_first_channels[name].numbers) {
                #expect(abs(found - expected) < 1e-5, "\(stage)")
            }
        }
    }

    /// The names and shapes in the state dict of VBench's network.
    @Test(.slow) func thePublishedNetworkHasTheTensorsOfTheReference() throws {
        let table = try KeyTable(Parity.path("keys/umt_l16.json"))
        #expect(try table.parameterCount == NetworkRegistry.network(UMT.name).parameters)
        // Loading succeeds only if every name of the table is taken in its shape and no other is asked for.
        _ = try UMT.load(UMTConfig(), from: table)
        for (name, shape) in try #require(NetworkOutline.outline(of: UMT.name)).tensors {
            #expect(table.shape(of: name) == shape)
        }
    }
}
