import Networks
import Records
import Tensor

/// Which networks a GPU runs in TF32, whose products keep 11 of the 24 significant bits of each factor.
package enum TensorCores {
    /// With trained weights, this rounding changed the scores of these networks by less than a tenth of their margins.
    /// `i2vbench-benchmark tf32` measures that; see docs/reference/gpu-checks-and-memory.md.
    private static let networks: Set = [
        CLIP.name, CLIPLarge.name, DINO.name, DINOv2.name, I3D.name, LPIPSAlex.name, LPIPSVGG.name, RAFT.name,
    ]

    private static func areUsed(by network: String, _ compute: Compute) -> Bool {
        compute.allowsTF32 && networks.contains(network)
    }

    /// Runs forward passes of a network in its arithmetic.
    static func run<Value>(_ network: String, _ body: () throws -> Value) rethrows -> Value {
        var compute = Compute.current
        compute.usesTF32 = areUsed(by: network, compute)
        return try Compute.$current.withValue(compute, operation: body)
    }

    /// Labels the networks that `run` computes in TF32, so that their features and scores are stored apart.
    package static func labelled(_ networks: [NetworkWeights], for compute: Compute) -> [NetworkWeights] {
        networks.map { network in
            var network = network
            network.arithmetic = areUsed(by: network.extractor, compute) ? "tf32-cuda" : nil
            return network
        }
    }
}
