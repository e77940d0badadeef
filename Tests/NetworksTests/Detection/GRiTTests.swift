import Checkpoints
import Foundation
import Networks
import SharedCases
import TestSupport
import Tensor
import Testing

@Suite(.slow) struct GRiTTests {
    @Test func theBackboneMatchesItsGoldensAtAnotherSize() throws {
        let golden = try GoldenFile(parity: "grit_b/grit_b.safetensors")
        let outputs = try NetworkRegistry.network("grit_b").extract(
            configJSON: GRiTCase.configuration, weights: RaisedWeights(),
            inputs: NamedTensors(["image": GRiTCase.image("grit_b", height: 256, width: 256)]), trace: true)
        try GRiTCase.expectBackbone(outputs, golden)
    }

    @Test func theStateDictIsThePublishedOne() throws {
        let table = try KeyTable(Parity.path("keys/grit_b.json"))
        let network = try NetworkRegistry.network("grit_b")
        #expect(network.parameters == table.parameterCount)
        let image = Tensor([1, 3, 32, 32], filledWith: 0)
        _ = try network.extract(weights: table, inputs: NamedTensors(["image": .real(image)]))
    }
}
