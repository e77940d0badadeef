import Foundation
import Hashing
import Tensor

/// Identifies weights by the names, shapes and values of their tensors, whatever file holds them.
///
/// Half-precision values are compared as the Float32 values that networks compute with. Scalars and integers do not count.
package struct TensorValues: Sendable, Hashable {
    /// Only tensors whose names have this prefix count. It selects the part that the network uses from a file that holds more.
    package var prefix = ""
    /// Number of tensors that count.
    package let count: Int
    /// SHA-256 of a line for each tensor, sorted by name: `NAME [SHAPE] SHA-256 of the Float32 values`.
    package let sha256: String

    init(prefix: String = "", count: Int, sha256: String) {
        self.prefix = prefix
        self.count = count
        self.sha256 = sha256
    }

    /// The identity of a checkpoint's weights.
    ///
    /// Cost: one pass over the tensors.
    package init(of checkpoint: Checkpoint, prefix: String = "") throws {
        let tensors = Self.counted(checkpoint, prefix)
        let lines = try Parallel.map(tensors.count, lanes: Compute.current.threads) { index in
            let tensor = tensors[index]
            defer { checkpoint.release(tensor.name) }
            return "\(Self.label(of: tensor)) \(try Self.digest(of: tensor, in: checkpoint))"
        }
        self.init(
            prefix: prefix, count: tensors.count,
            sha256: SHA256.hex(of: lines.sorted().joined(separator: "\n").utf8))
    }

    /// Whether a checkpoint holds these values. The answer for an unchanged file is remembered.
    func areThose(of checkpoint: Checkpoint) -> Bool {
        guard Self.counted(checkpoint, prefix).count == count else { return false }
        func compare() -> Bool { (try? TensorValues(of: checkpoint, prefix: prefix)) == self }
        guard checkpoint.files.count == 1 else { return compare() }
        return FileDigests.current.answer("values \(sha256)", about: checkpoint.path, find: compare)
    }

    private static func counted(_ checkpoint: Checkpoint, _ prefix: String) -> [TensorDescription] {
        checkpoint.weights.filter {
            !$0.type.isInteger && !$0.type.isComplex && !$0.shape.isEmpty && $0.name.hasPrefix(prefix)
        }
    }

    /// Its name and shape. diffusers renames the attention layers of a VAE when it saves them again, and older files hold them as
    /// 1×1 convolutions.
    private static func label(of tensor: TensorDescription) -> String {
        guard tensor.name.contains("coder.mid_block.attentions.") else {
            return "\(tensor.name) \(tensor.shape)"
        }
        let newNames: [Substring: Substring] = [
            "query": "to_q", "key": "to_k", "value": "to_v", "proj_attn": "to_out.0",
        ]
        let name = tensor.name.split(separator: ".").map { newNames[$0] ?? $0 }.joined(separator: ".")
        return "\(name) \(Array(tensor.shape.prefix(2)))"
    }

    private static func digest(of tensor: TensorDescription, in checkpoint: Checkpoint) throws -> String {
        let hash = SHA256()
        if tensor.type == .float32 {
            try checkpoint.withBytes(of: tensor.name) { hash.update($0) }
        } else {
            try checkpoint.tensor(tensor.name).withElements { hash.update(UnsafeRawBufferPointer($0)) }
        }
        return hash.hexDigest()
    }
}
