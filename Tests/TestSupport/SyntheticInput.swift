import Checkpoints
import Tensor

/// The input tensor of a parity case: uniform in [-2, 2), derived from its name.
package func syntheticInput(_ name: String, _ shape: [Int]) -> Tensor {
    SyntheticWeights.unit("input:\(name)", shape: shape) * 2
}
