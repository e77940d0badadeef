import Checkpoints
import Foundation
import Networks
import TestSupport
import Tensor
import Testing

/// LPIPS and the image towers of CLIP ViT-L/14.
@Suite(.slow) struct LPIPSTests {
    @Test(
        .needsThirdPartyFiles,
        arguments: ["alex", "vgg"], ["pair", "odd", "smallest"])
    func distancesMatchTheReference(_ backbone: String, _ name: String) throws {
        let golden = try GoldenFile(shared: "parity/lpips/\(backbone)_\(name).safetensors")
        let images = golden.tensor("images")
        let outputs = try NetworkRegistry.network("lpips_" + backbone).extract(
            weights: SyntheticWeights(),
            inputs: NamedTensors([
                "images": .integer(shape: images.shape, values: images.values.map { Int64($0) })
            ]))
        for (name, tolerance) in [("layers", 2e-7), ("distance", 4e-7)] as [(String, Float)] {
            let expected = golden.tensor(name)
            let found = try #require(outputs[name]).reshaped(expected.shape)
            let closeness = Closeness("\(backbone) \(name)", found, expected, tolerance: tolerance)
            print(closeness)
            #expect(closeness.holds, "\(closeness)")
        }
    }
}

@Suite(.slow) struct CLIPLargeTests {
    @Test(arguments: [("clip_vit_l14", 2, 224, 5e-5 as Float), ("clip_vit_l14_336", 1, 336, 4e-5)])
    func featuresMatchTheReference(_ id: String, _ count: Int, _ side: Int, _ tolerance: Float) throws {
        let golden = try GoldenFile(parity: "\(id)/full.safetensors")
        let outputs = try NetworkRegistry.network(id).extract(
            weights: SyntheticWeights(),
            inputs: NamedTensors(["image": .real(syntheticInput("\(id)/image", [count, 3, side, side]))]))
        let found = try #require(outputs["features"])
        let closeness = Closeness(id, found, golden.tensor("features"), tolerance: tolerance)
        print(closeness)
        #expect(closeness.holds, "\(closeness)")
    }
}
