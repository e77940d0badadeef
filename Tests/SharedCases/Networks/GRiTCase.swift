import Checkpoints
import Foundation
import Networks
import Tensor
import TestSupport
import Testing

/// GRiT's inputs, and the slices that its goldens hold.
package enum GRiTCase {
    package static let configuration = Data(#"{"test_topk_per_image": 3, "max_steps": 12}"#.utf8)

    package static func image(_ name: String, height: Int, width: Int) -> NamedTensors.Value {
        let values = SyntheticWeights.unit("input:\(name)/image", shape: [3, height, width]).values
        return .integer(
            shape: [3, height, width], values: values.map { Int64((($0 + 1) * 128).rounded(.down)) })
    }

    package static func expect(
        _ outputs: [String: Tensor], _ golden: GoldenFile, _ name: String, steps: [Int], _ tolerance: Float
    ) throws {
        let expected = golden.tensor(name)
        let found = try #require(outputs[name]).every(steps)
        let closeness = Closeness(name, found.reshaped(expected.shape), expected, tolerance: tolerance)
        print(closeness)
        #expect(closeness.holds, "\(closeness)")
    }

    package static func expectBackbone(_ outputs: [String: Tensor], _ golden: GoldenFile) throws {
        for name in ["vit.patch_embed", "vit.block0", "vit.block2", "vit.block11"] {
            try expect(outputs, golden, name, steps: [1, 3, 3, 1], 1.5e-4)
        }
        try expect(outputs, golden, "vit.abs_pos", steps: [3, 3, 4], 1e-6)
        for (level, step) in [(3, 4), (4, 2), (5, 1), (6, 1), (7, 1)] {
            try expect(outputs, golden, "fpn.p\(level)", steps: [1, 16, step, step], 5e-5)
        }
    }
}
