import Checkpoints
import Tensor

/// Synthetic weights as the goldens take them: scales about 1, and boxes that are not tiny.
package struct RaisedWeights: WeightSource {
    private let base = SyntheticWeights()

    package init() {}

    package var identity: WeightIdentity { base.identity }
    package var names: Set<String>? { nil }

    package func shape(of name: String) -> [Int]? { nil }

    package func tensor(_ name: String, shape: [Int]) -> Tensor {
        let tensor = base.tensor(name, shape: shape)
        let raise: Float =
            name.hasSuffix(".scale") ? 1 : name == "proposal_generator.centernet_head.bbox_pred.bias" ? 3 : 0
        return raise == 0 ? tensor : tensor.mapped { $0 + raise }
    }
}
