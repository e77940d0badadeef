import Foundation
import Media
import Networks
import Tensor
import TestSupport
import Testing

/// The published VAE on a photograph, there and back, against diffusers' AutoencoderKL.
@Suite(
    .enabled(if: PublishedWeights.isAvailable, PublishedWeights.reason),
    .needsThirdPartyFiles, .slow)
struct PublishedAutoencoderTests {
    /// The middle of the first frame of a gallery clip, `[1, 3, 128, 128]` in [-1, 1].
    private static func photograph() throws -> Tensor {
        let image = try MediaDecoder().image(
            at: SharedParity.path("data/consisti2v_samples/05_first_frame.jpg"))
        let middle = image.window(
            x: (image.width - 128) / 2, y: (image.height - 128) / 2, width: 128, height: 128)
        return middle.tensor(dividedBy: 127.5).mapped { $0 - 1 }.reshaped([1, 128, 128, 3])
            .transposed([0, 3, 1, 2])
    }

    private static func run(_ network: String, _ input: String, _ value: Tensor, output: String) throws
        -> Tensor
    {
        let outputs = try NetworkRegistry.network(network).extract(
            weights: PublishedWeights.weights(for: network), inputs: NamedTensors([input: .real(value)]))
        return try #require(outputs[output])
    }

    @Test func thereAndBack() throws {
        let photograph = try Self.photograph()
        let moments = try Self.run("sd_vae_encoder", "image", photograph, output: "moments")
        let area = moments.shape[2] * moments.shape[3]
        for (channel, expected) in [5.692639, 0.650207, 1.083092, 1.147722].enumerated() {
            #expect(abs(Double(moments.values[channel * area]) - expected) < 1e-3)
        }
        let latents = Tensor(
            [1, 4, moments.shape[2], moments.shape[3]], Array(moments.values.prefix(4 * area)))
        let decoded = try Self.run("sd_vae_decoder", "z", latents, output: "decoded")
        let squares = zip(photograph.values, decoded.values).map { before, after in
            let difference = ((min(max(after, -1), 1) + 1) * 127.5).rounded() - (before + 1) * 127.5
            return Double(difference * difference)
        }
        let error = squares.reduce(0, +) / Double(squares.count)
        #expect(abs(10 * log10(255 * 255 / error) - 22.9022) < 0.01)
    }
}
