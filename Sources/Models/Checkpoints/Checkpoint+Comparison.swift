/// Compares weights that may have been saved in different precisions.
extension Checkpoint {
    /// How many evenly spaced values of each tensor are compared. Training changes nearly all values of a tensor.
    private static let comparedValues = 512
    /// Rounding to bfloat16, the coarsest type, changes a value by half of this fraction at most.
    private static let relativeTolerance = 0x1p-7
    /// The smallest positive value of float16.
    private static let absoluteTolerance = 0x1p-24

    /// Whether both files have the same weights, apart from rounding. Versions of diffusers name a few tensors differently, so
    /// it suffices that most names are shared.
    package func hasSameValues(as other: Checkpoint) throws -> Bool {
        var sharedCount = 0
        for own in weights {
            guard let theirs = other.description(of: own.name) else { continue }
            guard own.count == theirs.count else { return false }
            sharedCount += 1
            for (first, second) in try zip(spacedValues(of: own), other.spacedValues(of: theirs)) {
                let tolerance = max(abs(first), abs(second)) * Self.relativeTolerance + Self.absoluteTolerance
                if abs(first - second) > tolerance { return false }
            }
        }
        return 2 * sharedCount > max(weights.count, other.weights.count)
    }

    private func spacedValues(of tensor: TensorDescription) throws -> [Double] {
        let count = min(tensor.count, Self.comparedValues)
        let size = tensor.type.byteCount
        var chosen: [UInt8] = []
        try withBytes(of: tensor.name) { bytes in
            for index in 0..<count {
                let start = index * tensor.count / count * size
                chosen.append(contentsOf: bytes[start..<start + size])
            }
        }
        return RawTensor(type: tensor.type, shape: [count], bytes: chosen).doubles ?? []
    }
}
