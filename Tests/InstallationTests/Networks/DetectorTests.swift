import Checkpoints
import Foundation
import Networks
import SharedCases
import Tensor
import TestSupport
import Testing

/// GRiT against its reference implementation, from the image to the words.
@Suite(.slow) struct DetectorTests {
    @Test func theDetectorMatchesItsGoldens() throws {
        let golden = try GoldenFile(parity: "grit_b/grit_a.safetensors")
        let boxes: [Float] = [
            3.5, 4.25, 60, 47.5, 10, 20, 190, 140, 100.25, 30.5, 130.75, 90, 0, 0, 200, 150, 150.5, 100.5,
            152, 103,
        ]
        let prefix: [Int64] = [101, 1037, 2158, 3564, 2006]
        let outputs = try NetworkRegistry.network("grit_b").extract(
            configJSON: GRiTCase.configuration, weights: RaisedWeights(),
            inputs: NamedTensors([
                "image": GRiTCase.image("grit_a", height: 150, width: 200),
                "boxes": .real(Tensor([5, 4], boxes)), "tokens": .integer(shape: [1, 5], values: prefix),
            ]), trace: true)
        try GRiTCase.expectBackbone(outputs, golden)
        for level in 0..<5 {
            try GRiTCase.expect(outputs, golden, "prop.heatmap\(level)", steps: [1, 1, 1, 1], 7e-5)
            try GRiTCase.expect(outputs, golden, "prop.reg\(level)", steps: [1, 1, 1, 1], 9e-5)
        }
        try expectProposals(outputs, golden)
        try GRiTCase.expect(outputs, golden, "roi.pool7", steps: [1, 32, 1, 1], 5e-5)
        try GRiTCase.expect(outputs, golden, "roi.pool14", steps: [1, 64, 3, 3], 5e-5)
        for stage in 0..<3 {
            try GRiTCase.expect(outputs, golden, "roi.stage\(stage).logits", steps: [1, 1], 2e-5)
            try GRiTCase.expect(outputs, golden, "roi.stage\(stage).deltas", steps: [1, 1], 2e-5)
            try GRiTCase.expect(outputs, golden, "roi.stage\(stage).boxes", steps: [1, 1], 5e-3)
        }
        try GRiTCase.expect(outputs, golden, "text.proj", steps: [1, 40, 1], 1e-4)
        try GRiTCase.expect(outputs, golden, "text.step0", steps: [1, 7], 7e-5)
        try GRiTCase.expect(outputs, golden, "text.len5", steps: [1, 1, 61], 7e-5)
        try GRiTCase.expect(outputs, golden, "det.boxes", steps: [1, 1], 5e-3)
        try GRiTCase.expect(outputs, golden, "det.objectness", steps: [1], 2e-5)
        try GRiTCase.expect(outputs, golden, "det.mean_logprob", steps: [1], 1e-4)
        try GRiTCase.expect(outputs, golden, "det.final_scores", steps: [1], 1e-5)
        #expect(outputs["det.token_ids"]!.values.map(Int.init) == golden.integers("det.token_ids"))
    }

    /// The last proposal sits on the cut and may be missing; two neighbours are nearly equal and may be exchanged.
    private func expectProposals(_ outputs: [String: Tensor], _ golden: GoldenFile) throws {
        let (boxes, scores) = (try #require(outputs["prop.boxes"]), try #require(outputs["prop.scores"]))
        #expect([255, 256].contains(scores.count))
        var order = Array(0..<255)
        let expected = golden.tensor("prop.boxes")
        if abs(boxes.values[4 * 69] - expected.values[4 * 69]) > 1e-2 { order.swapAt(69, 70) }
        let ordered = Tensor([255, 4], order.flatMap { boxes.values[4 * $0..<4 * $0 + 4] })
        let closeness = Closeness("prop.boxes", ordered, expected[0..<255], tolerance: 5e-3)
        print(closeness)
        #expect(closeness.holds, "\(closeness)")
        let scored = Closeness(
            "prop.scores", scores[0..<255], golden.tensor("prop.scores")[0..<255], tolerance: 1e-5)
        print(scored)
        #expect(scored.holds, "\(scored)")
    }
}
