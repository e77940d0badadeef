import Networks
import Records
import Tensor

/// Decides which networks of metrics compute with fewer bits than fp32 by default: in int16 on a CPU, and in TF32 on a GPU.
///
/// A network is listed only if, with trained weights, the rounding has changed its scores by less than a tenth of their margins.
/// `i2vbench-benchmark int16` and `i2vbench-benchmark tf32` measure that.
package struct NetworkPrecision: Sendable {
    private static let int16Networks: Set = [CLIP.name, DINO.name, I3D.name, InceptionV3.name, RAFT.name]
    private static let tf32Networks: Set = [
        CLIP.name, CLIPLarge.name, DINO.name, DINOv2.name, I3D.name, InceptionV3.name, LPIPSAlex.name,
        LPIPSVGG.name, RAFT.name,
    ]

    private let network: String
    private let size: ExtractorSize

    init(of network: String, size: ExtractorSize) {
        self.network = network
        self.size = size
    }

    /// Whether the scores of a network in int16 may be compared with its scores in fp32.
    package static func toleratesInt16(_ network: NetworkWeights) -> Bool {
        int16Networks.contains(network.extractor) && network.weights.provenance != .demo
    }

    private func usesInt16(in command: Compute) -> Bool {
        command.allowsInt16InMetrics && size == .published && Self.int16Networks.contains(network)
    }

    private func usesTF32(in command: Compute) -> Bool {
        command.allowsTF32 && Self.tf32Networks.contains(network)
    }

    /// The settings that the network runs with, given those of the command.
    package func compute(in command: Compute) -> Compute {
        var compute = command.device == .cpu ? command.scoring : command
        compute.usesTF32 = usesTF32(in: command)
        if usesInt16(in: command) {
            compute.precision = .int16
            compute.releasesFloatWeights = true
        }
        return compute
    }

    /// The label under which its features are stored. It is nil if the network computes like all others of the command.
    package func ownArithmetic(in command: Compute) -> String? {
        if usesTF32(in: command) { return "tf32-cuda" }
        return usesInt16(in: command) ? compute(in: command).arithmeticLabel : nil
    }

    /// Runs forward passes on frames or images.
    func run<Value>(_ body: () throws -> Value) rethrows -> Value {
        try Compute.$current.withValue(compute(in: Compute.current), operation: body)
    }

    /// Runs a forward pass on a prompt. That is too little work to gain from TF32.
    func runOnText<Value>(_ body: () throws -> Value) rethrows -> Value {
        var compute = compute(in: Compute.current)
        compute.usesTF32 = false
        return try Compute.$current.withValue(compute, operation: body)
    }
}
