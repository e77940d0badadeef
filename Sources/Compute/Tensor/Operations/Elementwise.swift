import CKernels
import Foundation

/// Activation functions that layers can apply to their output.
package enum Activation: Int32, Sendable, CaseIterable {
    case none = 0
    /// max(0, x)
    case relu = 1
    /// x · sigmoid(x)
    case silu = 2
    /// x · Φ(x), the exact erf form
    case gelu = 3
    /// x · sigmoid(1.702 x)
    case quickGELU = 4
    /// 1 / (1 + e⁻ˣ)
    case sigmoid = 5
    case tanh = 6
    /// x · (1 + tanh(√(2/π) · (x + 0.044715 x³))) / 2, an approximation of GELU
    case tanhGELU = 7

    package func callAsFunction(_ x: Float) -> Float {
        switch self {
        case .none: x
        case .relu: max(0, x)
        case .silu: x / (1 + exp(-x))
        case .gelu: 0.5 * x * (1 + erf(x * Float(0.5).squareRoot()))
        case .quickGELU: x / (1 + exp(-1.702 * x))
        case .sigmoid: 1 / (1 + exp(-x))
        case .tanh: Foundation.tanh(x)
        case .tanhGELU:
            0.5 * x * (1 + Foundation.tanh((2 / Float.pi).squareRoot() * (x + 0.044715 * x * x * x)))
        }
    }
}

/// What a thread of an operation works with: the kernels' tier, and where the elements of its operands and its result begin.
struct Operands: @unchecked Sendable {
    let tier: Int32
    let x, z, y: UnsafeMutablePointer<Float>
}

extension Tensor {
    /// A tensor that several threads compute, each a range of the rows or elements `0 ..< count`.
    ///
    /// - Parameters:
    ///   - z: a second operand.
    ///   - width: numbers that are computed for each of `count`; decides for how many a thread of its own pays.
    static func computed(
        _ shape: [Int], from x: Tensor, and z: Tensor? = nil, over count: Int, of width: Int = 1,
        _ body: @Sendable (Operands, Range<Int>) -> Void
    ) -> Tensor {
        let result = Tensor(shape)
        let operands = Operands(
            tier: Compute.current.tier.rawValue, x: x.pointer, z: (z ?? x).pointer, y: result.pointer)
        Parallel.ranges(count, grain: max(1, (1 << 14) / max(1, width))) { body(operands, $0) }
        return withExtendedLifetime((x, z)) { result }
    }

    /// Whether all elements are finite (neither infinite nor NaN).
    package var isFinite: Bool {
        withElements { elements in
            // Without an early exit, the loop is vectorised. Only an exponent of all ones carries into the sign bit.
            var carries: UInt32 = 0
            for index in elements.indices {
                carries |= (elements[index].bitPattern & 0x7F80_0000) &+ 0x0080_0000
            }
            return carries >> 31 == 0
        }
    }

    /// `left + right`, for equal shapes.
    package static func + (left: Tensor, right: Tensor) -> Tensor { left.combined(right, 1, 1) }

    /// `left - right`, for equal shapes.
    package static func - (left: Tensor, right: Tensor) -> Tensor { left.combined(right, 1, -1) }

    /// `weight · left + (1 - weight) · right`.
    package static func mix(_ left: Tensor, _ right: Tensor, weight: Float) -> Tensor {
        left.combined(right, weight, 1 - weight)
    }

    /// `a · self + b · other`.
    private func combined(_ other: Tensor, _ a: Float, _ b: Float) -> Tensor {
        precondition(shape == other.shape, "\(shape) and \(other.shape)")
        if let graph = graph ?? other.graph {
            return graph.combined("Add", graph.scaled(self, by: a), graph.scaled(other, by: b))
        }
        return .computed(shape, from: self, and: other, over: count) {
            let start = $1.lowerBound
            ck_combine($0.tier, $0.x + start, a, $0.z + start, b, $1.count, $0.y + start)
        }
    }

    /// `tensor · factor`.
    package static func * (tensor: Tensor, factor: Float) -> Tensor {
        if let graph = tensor.graph { return graph.scaled(tensor, by: factor) }
        return computed(tensor.shape, from: tensor, over: tensor.count) {
            ck_multiply($0.tier, $0.x + $1.lowerBound, factor, $1.count, $0.y + $1.lowerBound)
        }
    }

    /// `self / divisor + term`.
    package func divided(by divisor: Float, plus term: Float = 0) -> Tensor {
        if let graph {
            let quotient = graph.combined("Div", self, Tensor([1], filledWith: divisor))
            return term == 0 ? quotient : graph.combined("Add", quotient, Tensor([1], filledWith: term))
        }
        return .computed(shape, from: self, over: count) { job, range in
            for index in range { job.y[index] = job.x[index] / divisor + term }
        }
    }

    /// Limits the elements to 0…1. Unlike with `min` and `max`, NaN stays NaN.
    package func clampedToUnitRange() -> Tensor {
        if let graph {
            let zero = Tensor([1], filledWith: 0)
            let one = Tensor([1], filledWith: 1)
            let raised = graph.replaced(self, by: zero, where: self, isBelow: zero)
            return graph.replaced(raised, by: one, where: one, isBelow: raised)
        }
        return .computed(shape, from: self, over: count) { job, range in
            for index in range {
                let raised = job.x[index] < 0 ? 0 : job.x[index]
                job.y[index] = raised > 1 ? 1 : raised
            }
        }
    }

    /// Applies a function to every element.
    package func mapped(_ function: @Sendable (Float) -> Float) -> Tensor {
        .computed(shape, from: self, over: count) { job, range in
            for index in range { job.y[index] = function(job.x[index]) }
        }
    }

    /// Combines two tensors of the same shape element by element.
    package func combined(_ other: Tensor, _ function: @Sendable (Float, Float) -> Float) -> Tensor {
        precondition(shape == other.shape, "\(shape) and \(other.shape)")
        return .computed(shape, from: self, and: other, over: count) { job, range in
            for index in range { job.y[index] = function(job.x[index], job.z[index]) }
        }
    }

    /// Applies an activation to every element.
    package func activated(_ activation: Activation) -> Tensor {
        if let graph { return graph.activated(self, activation) }
        return .computed(shape, from: self, over: count) {
            ck_activate($0.tier, $0.x + $1.lowerBound, activation.rawValue, $1.count, $0.y + $1.lowerBound)
        }
    }

    /// Adds row b of `terms` `[B, C]` to every pixel of sample b of `[B, …, C]`.
    package func addingPerSample(_ terms: Tensor) -> Tensor {
        precondition(terms.width == width && rows % terms.rows == 0, "\(terms.shape) onto \(shape)")
        if let graph = graph ?? terms.graph {
            let spread = terms.reshaped([terms.rows] + Array(repeating: 1, count: rank - 2) + [width])
            return graph.combined("Add", self, spread)
        }
        let (width, each) = (width, rows / terms.rows)
        return .computed(shape, from: self, and: terms, over: rows, of: width) { job, range in
            var row = range.lowerBound
            while row < range.upperBound {
                let end = min(range.upperBound, (row / each + 1) * each)
                ck_add_row(
                    job.tier, job.x + row * width, job.z + row / each * width, end - row, width,
                    job.y + row * width)
                row = end
            }
        }
    }

    /// `(1 - z) · self + z · other`, where z are the columns of `gate` that begin at `start`.
    ///
    /// Shapes: self and other `[…, C]`, gate `[…, D]` with D ≥ start + C.
    package func mixed(with other: Tensor, gate: Tensor, from start: Int) -> Tensor {
        precondition(
            shape == other.shape && gate.rows == rows && start + width <= gate.width,
            "\(shape) and \(other.shape) mixed by columns \(start)... of \(gate.shape)")
        if let graph = graph ?? other.graph ?? gate.graph {
            let z = graph.sliced(gate, axis: gate.rank - 1, start..<start + width)
            return graph.combined("Add", self, graph.combined("Mul", z, graph.combined("Sub", other, self)))
        }
        let (others, width, stride) = (Elements(other.pointer), width, gate.width)
        let result = Tensor.computed(shape, from: self, and: gate, over: rows, of: width) {
            let (first, place) = ($1.lowerBound, $1.lowerBound * width)
            ck_mix_rows(
                $0.tier, $0.x + place, width, others.base + place, width, $0.z + start + first * stride,
                stride,
                $1.count, width, $0.y + place, width)
        }
        return withExtendedLifetime(other) { result }
    }

    /// `self · z`, where z are the columns of `gate` that begin at `start`.
    package func multiplied(by gate: Tensor, from start: Int) -> Tensor {
        precondition(
            gate.rows == rows && start + width <= gate.width,
            "\(shape) times columns \(start)... of \(gate.shape)")
        if let graph = graph ?? gate.graph {
            return graph.combined("Mul", self, graph.sliced(gate, axis: gate.rank - 1, start..<start + width))
        }
        let (width, stride) = (width, gate.width)
        return .computed(shape, from: self, and: gate, over: rows, of: width) {
            let (first, place) = ($1.lowerBound, $1.lowerBound * width)
            ck_multiply_rows(
                $0.tier, $0.x + place, width, $0.z + start + first * stride, stride, $1.count, width,
                $0.y + place, width)
        }
    }
}
