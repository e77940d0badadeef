import Checkpoints
import Foundation
import Networks
import Tensor
import TestSupport
import Testing

/// I3D with synthetic weights and clips, and the slices that its goldens hold.
package enum I3DCase {
    /// A slice of item 0 of a stage: channels, frames, rows, columns.
    private typealias Slice = (stage: String, channels: Int, channelStep: Int, frames: Int, step: Int)

    private static let slices: [Slice] = [
        ("Conv3d_1a_7x7", 4, 1, .max, 16), ("MaxPool3d_2a_3x3", 4, 1, .max, 8),
        ("Conv3d_2c_3x3", 4, 1, .max, 8), ("MaxPool3d_3a_3x3", 8, 1, .max, 4),
        ("Mixed_3b", 256, 16, 2, 4), ("Mixed_3c", 480, 24, 2, 4), ("MaxPool3d_4a_3x3", 480, 24, 2, 4),
        ("Mixed_4b", 512, 32, 2, 4), ("Mixed_4f", 832, 26, 2, 4), ("MaxPool3d_5a_2x2", 832, 26, 2, 2),
        ("Mixed_5b", 832, 26, 2, 2), ("Mixed_5c", 1024, 32, 2, 2),
    ]

    package static func clip(_ name: String, _ shape: [Int]) -> NamedTensors.Value {
        .real(SyntheticWeights.unit("input:\(name)/x", shape: shape))
    }

    package static func extract(
        _ name: String, _ shape: [Int], config: String = "{}", trace: Bool = false
    ) throws -> [String: Tensor] {
        try NetworkRegistry.network("i3d_k400").extract(
            configJSON: Data(config.utf8), weights: SyntheticWeights(),
            inputs: NamedTensors(["x": clip(name, shape)]), trace: trace)
    }

    package static func check(_ name: String, _ actual: Tensor, _ expected: Tensor, tolerance: Float = 1e-4) {
        expectClose(name, actual, expected, tolerance: tolerance)
    }

    package static func checkStages(_ outputs: [String: Tensor], _ golden: GoldenFile) throws {
        for slice in slices {
            let stage = try #require(outputs[slice.stage], "\(slice.stage)")
            let item = stage[0..<1].reshaped(Array(stage.shape.dropFirst()))
            let actual = item.sliced([
                (0, slice.channels, slice.channelStep), (0, slice.frames, 1), (0, .max, slice.step),
                (0, .max, slice.step),
            ])
            check(slice.stage, actual, golden.tensor("mid." + slice.stage))
        }
    }
}
