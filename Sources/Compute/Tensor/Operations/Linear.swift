import CKernels
import Foundation

/// `y = activation(x Wᵀ + b) (+ residual)`, or the gated form `u · gelu(g)` with `[u, g] = x Wᵀ + b`.
///
/// Weights are repacked once for the kernels, and the original tensor is not kept. The product is taken in the precision of
/// `Compute.current`.
/// Shapes: x `[…, K]`, W `[N, K]`, b `[N]`, y `[…, N]` (gated: `[…, N / 2]`).
package final class Linear: @unchecked Sendable {
    package let inputWidth: Int
    package let outputWidth: Int
    private let weights: PackedWeights

    /// - Parameter gated: whether the first half of the outputs is multiplied by the GELU of the second half.
    package init(weight: Tensor, bias: Tensor?, gated: Bool = false) {
        precondition(
            weight.rank == 2 && (bias == nil || bias!.count == weight.shape[0]), "linear \(weight.shape)")
        weights = PackedWeights(weight: weight, bias: bias, gated: gated)
        inputWidth = weights.depth
        outputWidth = weights.columns
    }

    /// The weight `[N, K]` in its original layout. Not available once only its int16 form is kept.
    package var weight: Tensor { weights.unpacked }

    /// The bias `[N]`, if there is one.
    package var bias: Tensor? { weights.plain.bias }

    package func callAsFunction(_ x: Tensor, activation: Activation = .none, residual: Tensor? = nil)
        -> Tensor
    {
        precondition(x.width == inputWidth, "linear of width \(inputWidth) given \(x.shape)")
        if let graph = x.graph { return graph.linear(x, weights, activation, residual) }
        return product(x, .inMemory(Elements(x.pointer)), activation, residual)
    }

    /// Applies the layer and reorders the rows, so that splitting an image into windows and joining them needs no copy.
    ///
    /// In every group of `order.count` rows, row i of the result comes from row `order[i]` of x. The residual is in the
    /// order of the result.
    package func callAsFunction(
        _ x: Tensor, order: [Int], activation: Activation = .none, residual: Tensor? = nil
    ) -> Tensor {
        let period = order.count
        precondition(
            x.width == inputWidth && period > 0 && x.rows % period == 0
                && order.allSatisfy { 0..<period ~= $0 },
            "an order of \(period) rows for \(x.shape)")
        if let graph = x.graph {
            let ordered = graph.gathered(x.reshaped([-1, period, x.width]), axis: 1, order)
            return graph.linear(ordered.reshaped(x.shape), weights, activation, residual)
        }
        let (xs, width) = (Elements(x.pointer), inputWidth)
        let reordered = MatrixRows.produced { first, count, block, stride in
            for row in first..<first + count {
                let source = row / period * period + order[row % period]
                (block + (row - first) * stride).update(from: xs.base + source * width, count: width)
            }
        }
        return product(x, reordered, activation, residual)
    }

    private func product(_ x: Tensor, _ rows: MatrixRows, _ activation: Activation, _ residual: Tensor?)
        -> Tensor
    {
        let result = Tensor(x.shape.dropLast() + [outputWidth])
        MatrixProduct(rows, weights, into: result, activation: activation, residual: residual)
            .run(inInt16: Compute.current.precision == .int16 && inputWidth > 0)
        return withExtendedLifetime(x) { result }
    }
}
