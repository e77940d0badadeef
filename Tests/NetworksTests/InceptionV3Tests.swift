import Checkpoints
import Foundation
import Media
import Networks
import SharedCases
import TestSupport
import Tensor
import Testing

@Suite(.slow) struct InceptionV3Tests {
    @Test func extractPreparesBytesAsTorchFidelityDoes() throws {
        let golden = try GoldenFile(parity: "inception_v3_fid/inc_b.safetensors")
        let image = InceptionCase.bytes("inc_b", [2, 3, 180, 240])
        let outputs = try NetworkRegistry.network("inception_v3_fid").extract(
            weights: SyntheticWeights(),
            inputs: NamedTensors([
                "input:inc_b/image": .integer(shape: image.shape, values: image.values.map { Int64($0) })
            ]))
        expectClose(
            "pool3", try #require(outputs["pool3"]), golden.tensor("torch_fidelity.pool3"), tolerance: 5e-5)
        #expect(Set(outputs.keys) == ["pool3", "logits", "logits_unbiased"])
    }

    @Test func aReducedNetworkRunsAndTheBatchDoesNotMatter() throws {
        var config = InceptionV3Config()
        (config.widthMultiplier, config.classes, config.imageSize) = (0.125, 9, 96)
        let network = try InceptionV3.load(config, from: SyntheticWeights())
        let images = SyntheticWeights.unit("input:inception_small", shape: [3, 96, 96, 3])
        let output = try network(images)
        #expect(output.pool3.shape == [3, 256] && output.logits.shape == [3, 9])
        #expect(try network.features(images[2..<3]).values == output.pool3[2..<3].values)
    }

    @Test func smallImagesAreRefused() throws {
        #expect {
            try NetworkRegistry.network("inception_v3_fid").extract(
                configJSON: Data(#"{"width_multiplier": 0.125}"#.utf8), weights: SyntheticWeights(),
                inputs: NamedTensors(["x": .real(Tensor([1, 3, 74, 80], filledWith: 0))]))
        } throws: {
            "\($0)".contains("at least 75×75") && "\($0)".contains("74")
        }
    }

    @Test func namesAreThePublishedOnes() throws {
        let table = try KeyTable(Parity.path("keys/inception_v3_fid.json"))
        _ = try InceptionV3.load(InceptionV3Config(), from: table)
        let counters = 94
        #expect(try NetworkRegistry.network("inception_v3_fid").parameters == table.parameterCount - counters)
    }
}
