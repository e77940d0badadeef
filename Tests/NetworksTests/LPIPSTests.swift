import Checkpoints
import Foundation
import Networks
import TestSupport
import Tensor
import Testing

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
