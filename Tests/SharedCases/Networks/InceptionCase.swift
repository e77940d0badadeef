import Checkpoints
import Media
import Tensor

/// The inputs of Inception's goldens.
package enum InceptionCase {
    package static let variants: [(name: String, preprocessing: Preprocessing, resizeTolerance: Float)] = [
        ("torch_fidelity", .inceptionTorchFidelity, 1e-5), ("pytorch_fid", .inceptionPyTorchFID, 5e-5),
        ("clean_fid", .inceptionCleanFID, 1e-5),
    ]

    package static func bytes(_ name: String, _ shape: [Int]) -> Tensor {
        SyntheticWeights.unit("input:\(name)/image", shape: shape).mapped { (($0 + 1) * 128).rounded(.down) }
    }
}
