import Foundation
import Tensor

/// Test and benchmark cases for normalisations and element-wise operations.
///
/// Each case makes seeded inputs and returns a `KernelWork` with two closures. The first runs the operation on a range of the
/// batch; `given` marks its inputs, so that it can also be recorded as a graph for a GPU. The second, `reference`, computes the
/// expected output element at a flat index in double precision. `bytes` is the memory traffic: 4 bytes for each element of
/// every input and of the output.
extension KernelCase {
    /// Group normalisation with an activation over `[B, pixels, C]`; values have a mean of `offset`.
    static func groupNorm(
        _ samples: Int, pixels: Int, channels: Int, groups: Int = 32, activation: Activation = .silu,
        offset: Float = 0
    ) -> KernelCase {
        KernelCase(
            name: "group norm",
            shape: "\(samples)×\(pixels)×\(channels) \(activation)" + (offset == 0 ? "" : " about \(offset)"),
            bytes: 8 * Double(samples * pixels * channels), tolerance: offset == 0 ? 5e-7 : 5e-6,
            // Other devices compute the mean in Float32, which loses digits if the mean is large.
            graphTolerance: offset == 0 ? 1e-6 : 2e-5, hasLargeMean: offset != 0
        ) {
            let x = Values.tensor([samples, pixels, channels], seed: 30, offset: offset)
            let (weight, bias) = (Values.tensor([channels], seed: 31), Values.tensor([channels], seed: 32))
            let layer = GroupNorm(groups: groups, epsilon: 1e-5, weight: weight, bias: bias)
            return KernelWork(batch: samples) {
                layer(given(x[$0]), activation: activation)
            } reference: { index in
                let channel = index % channels
                let value = normalised(x, index, channels / groups, pixels: pixels)
                return exact(activation, value * weight.at(channel) + bias.at(channel))
            }
        }
    }

    /// Instance normalisation of `[B, pixels, C]`, alone or with ReLU, a residual and ReLU again.
    static func instanceNorm(_ samples: Int, pixels: Int, channels: Int, residual: Bool = false) -> KernelCase
    {
        KernelCase(
            name: "instance norm",
            shape: "\(samples)×\(pixels)×\(channels)" + (residual ? " + residual" : ""),
            bytes: (residual ? 12 : 8) * Double(samples * pixels * channels), tolerance: 5e-7
        ) {
            let x = Values.tensor([samples, pixels, channels], seed: 56)
            let extra = Values.tensor([samples, pixels, channels], seed: 57)
            let layer = GroupNorm(instancesOf: channels, epsilon: 1e-5)
            return KernelWork(batch: samples) {
                layer(
                    given(x[$0]), activation: residual ? .relu : .none,
                    residual: residual ? given(extra[$0]) : nil)
            } reference: { index in
                let value = normalised(x, index, 1, pixels: pixels)
                return residual ? max(0, max(0, value) + extra.at(index)) : value
            }
        }
    }

    /// Layer normalisation of rows `[M, D]`.
    static func layerNorm(_ rows: Int, _ width: Int, offset: Float = 0) -> KernelCase {
        KernelCase(
            name: "layer norm", shape: "\(rows)×\(width)" + (offset == 0 ? "" : " about \(offset)"),
            bytes: 8 * Double(rows * width), tolerance: 3e-7,
            // Other devices compute the mean in Float32, which loses digits if the mean is large.
            graphTolerance: offset == 0 ? 1e-6 : 1e-5, hasLargeMean: offset != 0
        ) {
            let x = Values.tensor([rows, width], seed: 33, offset: offset)
            let (weight, bias) = (Values.tensor([width], seed: 34), Values.tensor([width], seed: 35))
            let layer = LayerNorm(epsilon: 1e-5, weight: weight, bias: bias)
            return KernelWork(batch: rows) {
                layer(given(x[$0]))
            } reference: { index in
                normalised(x, index, width, pixels: 1) * weight.at(index % width) + bias.at(index % width)
            }
        }
    }

    /// An operation on each element of `[M, D]`, or on two of them.
    private static func pointwise(
        _ name: String, _ rows: Int, _ width: Int, operands: Int = 2, scale: Float = 1, tolerance: Double,
        _ run: @escaping @Sendable ([Tensor]) -> Tensor,
        reference: @escaping @Sendable (_ x: Double, _ z: Double) -> Double
    ) -> KernelCase {
        KernelCase(
            name: name, shape: "\(rows)×\(width)", bytes: 4 * Double((operands + 1) * rows * width),
            tolerance: tolerance
        ) {
            let tensors = (0..<operands).map {
                Values.tensor([rows, width], seed: 37 + UInt64($0), scale: scale)
            }
            return KernelWork(batch: rows) { range in
                run(tensors.map { given($0[range]) })
            } reference: {
                reference(tensors[0].at($0), tensors[operands - 1].at($0))
            }
        }
    }

    /// An activation over values in (-8, 8).
    static func activation(_ activation: Activation, _ rows: Int, _ width: Int) -> KernelCase {
        pointwise("\(activation)", rows, width, operands: 1, scale: 8, tolerance: 2e-7) {
            inputs in
            inputs[0].activated(activation)
        } reference: { x, _ in
            exact(activation, x)
        }
    }

    static func addition(_ rows: Int, _ width: Int) -> KernelCase {
        pointwise("add", rows, width, tolerance: 1e-7) {
            inputs in
            inputs[0] + inputs[1]
        } reference: { x, z in
            x + z
        }
    }

    static func mixture(_ rows: Int, _ width: Int) -> KernelCase {
        pointwise("mix", rows, width, tolerance: 2e-7) {
            inputs in
            .mix(inputs[0], inputs[1], weight: 0.3)
        } reference: { x, z in
            Double(Float(0.3)) * x + (1 - Double(Float(0.3))) * z
        }
    }

    /// The gates of a GRU: `(1 - z) x + z q` or, with `product`, `x · z`. The gate z is a range of columns of a wider tensor.
    static func gatedMixture(_ rows: Int, _ width: Int, product: Bool = false) -> KernelCase {
        KernelCase(
            name: product ? "gate product" : "gate mixture", shape: "\(rows)×\(width)",
            bytes: (product ? 12 : 16) * Double(rows * width), tolerance: 2e-7
        ) {
            let (x, q) = (Values.tensor([rows, width], seed: 58), Values.tensor([rows, width], seed: 59))
            // The mixture reads its gate from column 3 on, and the product from column `width` on.
            let mixtureColumn = 3
            let gateWidth = 2 * width + mixtureColumn
            let gate = Values.tensor([rows, gateWidth], seed: 60)
            return KernelWork(batch: rows) {
                product
                    ? given(x[$0]).multiplied(by: given(gate[$0]), from: width)
                    : given(x[$0]).mixed(with: given(q[$0]), gate: given(gate[$0]), from: mixtureColumn)
            } reference: { index in
                let column = index % width
                let rowStart = index / width * gateWidth
                if product { return x.at(index) * gate.at(rowStart + width + column) }
                let z = gate.at(rowStart + mixtureColumn + column)
                return (1 - z) * x.at(index) + z * q.at(index)
            }
        }
    }

    /// `[B, H, W, C]` to `[B, C, H, W]`.
    static func transposition(_ shape: [Int]) -> KernelCase {
        KernelCase(
            name: "transpose", shape: name(shape) + " to planes", bytes: 8 * Double(shape.reduce(1, *)),
            tolerance: 0
        ) {
            let x = Values.tensor(shape, seed: 39)
            let (channels, pixels) = (shape[3], shape[1] * shape[2])
            return KernelWork(batch: shape[0]) {
                given(x[$0]).transposed([0, 3, 1, 2])
            } reference: { index in
                let at = place(index, [channels, pixels])
                let (image, channel, pixel) = (at[0], at[1], at[2])
                return x.at((image * pixels + pixel) * channels + channel)
            }
        }
    }
}

/// `(x[index] - mean) / √(variance + 1e-5)` over the pixels and the `size` channels of a group in `[…, pixels, C]`.
private func normalised(_ x: Tensor, _ index: Int, _ size: Int, pixels: Int) -> Double {
    let channels = x.width
    // Both are rounded down, to the start of the element's image and of its group of channels.
    let firstPixel = index / channels / pixels * pixels
    let firstChannel = index % channels / size * size
    let values = (firstPixel..<firstPixel + pixels).flatMap { pixel in
        (firstChannel..<firstChannel + size).map { x.at(pixel * channels + $0) }
    }
    let mean = values.reduce(0, +) / Double(values.count)
    let variance = values.reduce(0) { $0 + ($1 - mean) * ($1 - mean) } / Double(values.count)
    return (x.at(index) - mean) / (variance + Double(Float(1e-5))).squareRoot()
}
