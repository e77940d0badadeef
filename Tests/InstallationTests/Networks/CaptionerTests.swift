import Checkpoints
import Foundation
import Networks
import SharedCases
import Tensor
import TestSupport
import Testing

/// Tag2Text against PyTorch, from the image to the caption.
@Suite(.slow) struct CaptionerTests {
    @Test func outputsMatchTheirGoldens() throws {
        let config = try JSONDecoder().decode(Tag2TextConfig.self, from: Data(Tag2TextCase.json.utf8))
        let network = try Tag2Text.load(config, from: SyntheticWeights())
        let image = syntheticInput("tag2text/reduced_image", [2, 3, 64, 64])
        // Made with PyTorch, by the implementation that the benchmark compares with.
        let golden = try GoldenFile(path: Fixture.path("tag2text_reduced.safetensors", of: "NetworksTests"))
        let outputs = try NetworkRegistry.network("tag2text_swinb").extract(
            configJSON: Data(Tag2TextCase.json.utf8), weights: SyntheticWeights(),
            inputs: NamedTensors([
                "image": .real(image), "tag_tokens": Tag2TextCase.integers(Tag2TextCase.tagTokens),
                "tokens": Tag2TextCase.integers([[38, 10, 11, 12, 13], [38, 20, 21, 22, 23]]),
            ]))
        for name in ["swin.embeds", "tag.logits", "enc.out", "dec.logits"] {
            let closeness = Closeness(name, try #require(outputs[name]), golden.tensor(name), tolerance: 2e-5)
            #expect(closeness.holds, "\(closeness)")
        }
        #expect(outputs["beam.ids"] == nil, "a network of other words has no published text")
        let written = try network.write(try #require(outputs["enc.out"]), prompt: [38, 10], end: 3)
        #expect(written.flatMap { $0.ids.map(Int.init) } == golden.integers("beam.ids"))
        for (caption, score) in zip(written, golden.tensor("beam.score").values) {
            #expect(abs(caption.score - score) <= 1e-5)
        }
    }
}
