import Checkpoints
import Foundation
import Networks
import SharedCases
import Tensor
import TestSupport
import Testing

/// The networks of the bundled models, at a small size, against their reference implementations.
@Suite(.slow) struct GeneratorNetworkTests {
    @Test(arguments: [
        ("out_full", true, true), ("out_spatial_off", false, true), ("out_temporal_off", true, false),
        ("out_both_off", false, false),
    ])
    func consistI2VMatchesItsGolden(_ name: String, spatial: Bool, temporal: Bool) throws {
        let goldens = try ConsistI2VGoldens("unet.safetensors")
        let output = try ConsistI2VCase.forward(
            ConsistI2VCase.tiny(), conditioning: FirstFrameConditioning(spatial: spatial, temporal: temporal))
        let closeness = goldens.compare(name, output)
        print(closeness)
        #expect(closeness.holds, "\(closeness)")
    }

    @Test func lookBackMatchesItsGolden() throws {
        let (goldens, trace, network) = (try LookBackCase.Goldens(), Trace(), try LookBackCase.network())
        LookBackCase.expect(goldens.compare("out", try LookBackCase.forward(network, trace: trace)))
        for (name, stage) in trace.tensors {
            LookBackCase.expect(
                goldens.compare(name, Tensor.stacked([0, 1, 6, 9].map { stage[$0..<$0 + 1] })))
        }
        #expect(trace.tensors.count == 8)
    }

    @Test func autoencoderMatchesItsGolden() throws {
        let goldens = try ConsistI2VGoldens("vae.safetensors")
        let config = try Parity.json("consisti2v/vae_tiny_config.json", as: AutoencoderConfig.self)
        func expect(_ name: String, _ actual: Tensor) {
            let closeness = goldens.compare(name, actual)
            print(closeness)
            #expect(closeness.holds, "\(closeness)")
        }
        let network = try loadWeights("vae", from: SyntheticWeights()) {
            try StableDiffusionAutoencoder(config, weights: $0)
        }
        let moments = try network.encodeMoments(
            ConsistI2VGoldens.unit("vae/image", [2, 3, 32, 48]).channelsLast)
        expect("moments", moments.channelsFirst)
        let (mean, deviation) = StableDiffusionAutoencoder.split(moments)
        expect("mean", mean.channelsFirst)
        expect("std", deviation.channelsFirst)
        let latents = ConsistI2VGoldens.draw("vae/z", [2, 4, 4, 6]).channelsLast
        let decoder = try loadWeights("vae", from: SyntheticWeights()) {
            try AutoencoderDecoder(config, weights: $0)
        }
        expect("decoded", try decoder(latents).channelsFirst)
    }

    @Test func textEncoderMatchesItsGolden() throws {
        let goldens = try ConsistI2VGoldens("text_encoder.safetensors")
        let config = try JSONDecoder().decode(
            TextEncoderConfig.self, from: ConsistI2VGoldens.json("text_tiny_config.json"))
        let network = try loadWeights("sd_text_encoder", from: SyntheticWeights()) {
            try StableDiffusionTextEncoder(config, weights: $0)
        }
        let ids = goldens.integers("input_ids")
        let rows = stride(from: 0, to: ids.count, by: 77).map { ids[$0..<$0 + 77].map { Int32($0) } }
        let closeness = try goldens.compare("last_hidden_state", network(rows))
        print(closeness)
        #expect(closeness.holds, "\(closeness)")
        #expect(throws: NetworkError.self) { try network([[1000]]) }
        #expect(throws: NetworkError.self) { try network([Array(repeating: 1, count: 78)]) }
    }

    /// The versions of diffusers and PyTorch are in `text_to_image.json`.
    @Test func imageUNetMatchesItsGolden() throws {
        struct Example: Decodable {
            var unet: StableDiffusionUNetConfig
            var tolerances: [String: Float]
        }
        let example = try JSONDecoder().decode(
            Example.self, from: Fixture.data("text_to_image.json", of: "GeneratorsTests"))
        let golden = try GoldenFile(path: Fixture.path("text_to_image.safetensors", of: "GeneratorsTests"))
        let network = try loadWeights("sd_unet", from: SyntheticWeights()) {
            try StableDiffusionUNet(example.unet, weights: $0)
        }
        func compare(_ name: String, sample: Tensor, text: Tensor, timestep: Int) throws {
            let output = try network(
                sample: sample.channelsLast, text: network.prepare(text: text), timestep: timestep)
            expectClose(
                name, output.channelsFirst, golden.tensor(name), tolerance: example.tolerances[name] ?? 0)
        }
        let draw = ConsistI2VGoldens.draw
        let text = draw("t2i/text", [2, 7, 48])
        try compare("unet.out", sample: draw("t2i/sample", [2, 4, 8, 12]), text: text, timestep: 681)
        try compare(
            "unet.out_odd_size", sample: draw("t2i/odd", [1, 4, 6, 10]), text: text[0..<1], timestep: 21)
    }
}
