import Checkpoints
import Foundation
import Networks
import Tensor
import TestSupport
import Testing

@Suite(.slow)
struct AutoencoderTests {
    let goldens: ConsistI2VGoldens
    let config: AutoencoderConfig

    init() throws {
        goldens = try ConsistI2VGoldens("vae.safetensors")
        config = try JSONDecoder().decode(
            AutoencoderConfig.self, from: ConsistI2VGoldens.json("vae_tiny_config.json"))
    }

    func expect(_ name: String, _ actual: Tensor) {
        let closeness = goldens.compare(name, actual)
        print(closeness)
        #expect(closeness.holds, "\(closeness)")
    }

    @Test func singleModules() throws {
        let encoder = try loadWeights("vae", from: SyntheticWeights()) {
            try AutoencoderEncoder(config, weights: $0)
        }
        let x = ConsistI2VGoldens.draw("vae/small/x", [2, 64, 4, 6]).channelsLast * 0.00390625
        let (resnet, attention, downsampler) = try loadWeights("module", from: SyntheticWeights()) { scope in
            let (middle, groups) = (scope("encoder")("mid_block"), config.normNumGroups)
            return (
                try ResidualBlock2D(middle("resnets")(0), input: 64, output: 64, groups: groups),
                try AutoencoderAttention(middle("attentions")(0), channels: 64, groups: groups),
                try Downsampler(
                    scope("encoder")("down_blocks")(0)("downsamplers")(0), channels: 32,
                    padding: Padding2D(top: 0, left: 0, bottom: 1, right: 1))
            )
        }
        expect("small.mid_resnet", resnet(x).channelsFirst)
        expect("small.mid_attention", attention(x).channelsFirst)
        expect("small.encoder_tail", encoder.tail(x).channelsFirst)
        let input = ConsistI2VGoldens.draw("vae/downsample/x", [1, 32, 6, 10]).channelsLast
        expect("downsample", downsampler(input).channelsFirst)
    }

    @Test func publishedConfigurationAsksForExactlyThePublishedTensors() throws {
        let keys = try KeyTable(Parity.path("keys/consisti2v_vae.json"))
        _ = try loadWeights("vae", from: keys) {
            try StableDiffusionAutoencoder(AutoencoderConfig(), weights: $0)
        }
        #expect(keys.parameterCount == 83_653_863)
    }

    @Test func namesOfOlderFilesAreRead() throws {
        let renamed = ["to_q": "query", "to_k": "key", "to_v": "value", "to_out.0": "proj_attn"]
        let keys = try KeyTable(Parity.path("keys/consisti2v_vae.json")).renaming { name, shape in
            guard name.contains("attentions.0.to_") else { return (name, shape) }
            let (newer, older) = renamed.first { name.contains($0.key + ".") }!
            return (
                name.replacingOccurrences(of: newer, with: older), shape.count == 2 ? shape + [1, 1] : shape
            )
        }
        _ = try loadWeights("vae", from: keys) {
            try StableDiffusionAutoencoder(AutoencoderConfig(), weights: $0)
        }
    }
}

@Suite(.slow)
struct StableDiffusionTextEncoderTests {
    @Test func publishedConfigurationAsksForExactlyThePublishedTensors() throws {
        let keys = try KeyTable(Parity.path("keys/consisti2v_text_encoder.json"))
        _ = try loadWeights("sd_text_encoder", from: keys) {
            try StableDiffusionTextEncoder(TextEncoderConfig(), weights: $0)
        }
    }
}
