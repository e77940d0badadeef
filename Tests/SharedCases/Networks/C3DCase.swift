import Checkpoints
import Tensor

/// The input that the tests of C3D share.
package enum C3DCase {
    package static let mean = SyntheticWeights.unit("input:c3d_a/mean", shape: [3, 16, 128, 171])
        .mapped { 96 + 24 * $0 }
}
