import Checkpoints
import Tensor

/// Types of numbers that the product reads and never writes.
extension SafetensorsEntry {
    package init(_ name: String, _ tensor: RawTensor) {
        self.init(name, type: tensor.type, shape: tensor.shape) { write in
            try tensor.bytes.withUnsafeBytes(write)
        }
    }

    /// 64-bit integers.
    package init(_ name: String, _ integers: [Int64], shape: [Int]) {
        self.init(name, RawTensor(integers, shape: shape))
    }

    /// Values rounded to Float16.
    package init(halves name: String, _ values: [Float]) {
        self.init(name, type: .float16, shape: [values.count]) { write in
            try values.map { Float16($0).bitPattern.littleEndian }.withUnsafeBytes(write)
        }
    }
}
