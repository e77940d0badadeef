import Checkpoints
import Tensor

/// Synthetic weights as the goldens of CoTracker take them.
///
/// Displacements reach the transformer multiplied by up to 968.75, so these inputs are damped; raw weights would amplify
/// rounding errors to several pixels. The two tables are not synthetic: the network computes them.
package struct CoTrackerWeights: WeightSource {
    package let base: ScaledWeights

    /// - Parameter visibility: factor of the visibility's weights.
    package init(visibility: Float) {
        base = ScaledWeights { name, _ in
            if name.hasPrefix("updateformer.flow_head.") { return 0.0625 }
            return name.hasPrefix("vis_predictor.0.") ? visibility : 1
        }
    }

    package var identity: WeightIdentity { base.identity }
    package var names: Set<String>? { nil }

    package func shape(of name: String) -> [Int]? { nil }

    package func tensor(_ name: String, shape: [Int]) -> Tensor {
        let tensor = base.tensor(name, shape: shape)
        guard name == "updateformer.input_transform.weight" else { return tensor }
        return .joined([
            tensor.columns(0..<2), tensor.columns(2..<130) * 0.03125, tensor.columns(130..<shape[1]),
        ])
    }
}
