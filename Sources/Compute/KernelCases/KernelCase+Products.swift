import Foundation
import Tensor

/// Test and benchmark cases for linear layers, convolutions and pooling.
///
/// Each case makes seeded inputs and returns a `KernelWork` with two closures. The first runs the operation on a range of the
/// batch; `given` marks its inputs, so that it can also be recorded as a graph for a GPU. The second, `reference`, computes the
/// expected output element at a flat index in double precision. `place` splits such an index into the coordinates of all axes.
extension KernelCase {
    /// `y = activation(x Wᵀ + b) + residual`, x `[M, K]`, W `[N, K]`.
    static func linear(
        _ rows: Int, _ depth: Int, _ columns: Int, activation: Activation = .none, residual: Bool = false,
        gated: Bool = false
    ) -> KernelCase {
        let suffix = (gated ? " geglu" : name(activation)) + (residual ? " + residual" : "")
        return KernelCase(
            name: "linear", shape: "\(rows)×\(depth) → \(columns)" + suffix,
            operations: 2 * Double(rows) * Double(depth) * Double(columns), tolerance: gated ? 2e-6 : 1e-6
        ) {
            let x = Values.tensor([rows, depth], seed: 1)
            let weight = Values.weight([columns, depth], seed: 2)
            let bias = Values.tensor([columns], seed: 3)
            let width = gated ? columns / 2 : columns
            let extra = residual ? Values.tensor([rows, width], seed: 4) : nil
            let layer = Linear(weight: weight, bias: bias, gated: gated)
            return KernelWork(batch: rows) { range in
                layer(given(x[range]), activation: activation, residual: extra.map { given($0[range]) })
            } reference: { index in
                let (row, column) = (index / width, index % width)
                func dot(_ column: Int) -> Double {
                    bias.at(column) + x.dot(row * depth, weight, column * depth, depth)
                }
                let value =
                    gated ? dot(column) * exact(.gelu, dot(column + width)) : exact(activation, dot(column))
                return value + (extra?.at(index) ?? 0)
            }
        }
    }

    /// 2-D convolution of `[B, H, W, C]` and what may follow it.
    ///
    /// - Parameters:
    ///   - width: of the kernel, if it is no square.
    ///   - padding: half of the kernel if nil.
    ///   - slopes: whether negative results are multiplied by the slope of their channel.
    static func convolution(
        _ shape: [Int], to outputs: Int, _ height: Int = 3, _ width: Int? = nil, stride: Int = 1,
        padding: Padding2D? = nil, activation: Activation = .none, residual: Bool = false,
        outer: Activation = .none, slopes: Bool = false, keepsTransform: Bool = false
    ) -> KernelCase {
        let width = width ?? height
        let padding = padding ?? .even(height / 2, width / 2)
        let window = VolumeWindow(
            kernel: Extent3D(1, height, width), stride: Extent3D(1, stride, stride),
            padding: .explicit(
                before: Extent3D(0, padding.top, padding.left),
                after: Extent3D(0, padding.bottom, padding.right)))
        // Winograd's algorithm has larger rounding errors.
        let winogradSizes = [[3, 3], [1, 3], [3, 1], [1, 5], [5, 1]]
        return convolution(
            "conv \(height)×\(width)" + (stride == 1 ? "" : "/\(stride)"), shape, to: outputs, window,
            ending: name(activation) + (residual ? " + residual" : "")
                + (outer == .none ? "" : ", \(outer)") + (slopes ? ", slopes" : "")
                + (keepsTransform ? ", kept" : ""),
            tolerance: stride == 1 && winogradSizes.contains([height, width]) ? 4e-6 : 1e-6,
            hasResidual: residual
        ) { weight, bias, factors in
            let layer = Convolution2D(
                weight: weight.reshaped([outputs, shape[3], height, width]), bias: bias, stride: stride,
                padding: padding, slopes: slopes ? factors : nil, keepsTransform: keepsTransform)
            return { layer($0, activation: activation, residual: $1, outer: outer) }
        } finish: { sum, residual, slope in
            let value = exact(activation, sum) + residual
            return slopes && value < 0 ? value * slope : exact(outer, value)
        }
    }

    /// 3-D convolution of `[B, T, H, W, C]`, kernel and stride in frames, height, width.
    static func volume(
        _ shape: [Int], to outputs: Int, kernel: Extent3D, stride: Extent3D = .all(1),
        padding: VolumePadding = .same, activation: Activation = .none
    ) -> KernelCase {
        let isWinograd = (3...7).contains(kernel.height) && kernel.height == kernel.width
        return convolution(
            "conv " + name(kernel, stride), shape, to: outputs,
            VolumeWindow(kernel: kernel, stride: stride, padding: padding), ending: name(activation),
            tolerance: isWinograd ? 4e-6 : 1e-6
        ) { weight, bias, _ in
            let layer = Convolution3D(weight: weight, bias: bias, stride: stride, padding: padding)
            return { x, _ in layer(x, activation: activation) }
        } finish: { sum, _, _ in
            exact(activation, sum)
        }
    }

    /// - Parameters:
    ///   - make: gives the layer of a weight `[O, C, kt, kh, kw]`, a bias and slopes `[O]`.
    ///   - finish: what becomes of a sum of products with its residual and its channel's slope.
    private static func convolution(
        _ name: String, _ shape: [Int], to outputs: Int, _ window: VolumeWindow, ending: String,
        tolerance: Double, hasResidual: Bool = false,
        make:
            @escaping @Sendable (_ weight: Tensor, _ bias: Tensor, _ slopes: Tensor) ->
            @Sendable (Tensor, Tensor?) -> Tensor,
        finish: @escaping @Sendable (_ sum: Double, _ residual: Double, _ slope: Double) -> Double
    ) -> KernelCase {
        let places = Places(shape, window)
        let (channels, kernel) = (shape.last!, window.kernel)
        return KernelCase(
            name: name, shape: Self.name(shape) + " → \(outputs)" + ending,
            operations: 2 * Double(places.outputs * outputs) * Double(channels * places.taps),
            tolerance: tolerance
        ) {
            let x = Values.tensor(shape, seed: 5)
            let weight = Values.weight(
                [outputs, channels, kernel.frames, kernel.height, kernel.width], seed: 6)
            let (bias, slopes) = (Values.tensor([outputs], seed: 7), Values.tensor([outputs], seed: 9))
            let grid = places.grid
            let output =
                shape.count == 4 ? [grid.height, grid.width] : [grid.frames, grid.height, grid.width]
            let extra = hasResidual ? Values.tensor([shape[0]] + output + [outputs], seed: 8) : nil
            let layer = make(weight, bias, slopes)
            return KernelWork(batch: shape[0]) { range in
                layer(given(x[range]), extra.map { given($0[range]) })
            } reference: { index in
                let output = index % outputs
                var sum = bias.at(output)
                places.visit(index / outputs) { pixel, tap in
                    for channel in 0..<channels {
                        sum +=
                            x.at(pixel * channels + channel)
                            * weight.at((output * channels + channel) * places.taps + tap)
                    }
                }
                return finish(sum, extra?.at(index) ?? 0, slopes.at(output))
            }
        }
    }

    /// Transposed convolution 4×4, stride 2, padding 1 of `[B, H, W, C]`.
    static func transposedConvolution(_ shape: [Int], to outputs: Int) -> KernelCase {
        let (height, width, channels) = (shape[1], shape[2], shape[3])
        return KernelCase(
            name: "transposed conv 4×4/2", shape: name(shape) + " → \(outputs)",
            operations: 2 * Double(shape.reduce(1, *) * outputs * 16), tolerance: 1e-6
        ) {
            let x = Values.tensor(shape, seed: 53)
            let weight = Values.weight([channels, outputs, 4, 4], seed: 54)
            let bias = Values.tensor([outputs], seed: 55)
            let layer = TransposedConvolution2D(weight: weight, bias: bias)
            return KernelWork(batch: shape[0]) {
                layer(given(x[$0]))
            } reference: { index in
                let at = place(index, [2 * height, 2 * width, outputs])
                let (image, row, column, output) = (at[0], at[1], at[2], at[3])
                var sum = bias.at(output)
                // Input y reaches output 2y - 1 + tap.
                for pixel in 0..<height * width {
                    let (tapY, tapX) = (row + 1 - 2 * (pixel / width), column + 1 - 2 * (pixel % width))
                    guard 0..<4 ~= tapY, 0..<4 ~= tapX else { continue }
                    for channel in 0..<channels {
                        sum +=
                            x.at((image * height * width + pixel) * channels + channel)
                            * weight.at(((channel * outputs + output) * 4 + tapY) * 4 + tapX)
                    }
                }
                return sum
            }
        }
    }

    /// The largest value or the mean under a window of `[B, T, H, W, C]`.
    static func pool(
        _ pooling: Pooling, _ shape: [Int], kernel: Extent3D, stride: Extent3D = .all(1),
        padding: VolumePadding = .same
    ) -> KernelCase {
        let window = VolumeWindow(kernel: kernel, stride: stride, padding: padding)
        let (places, channels) = (Places(shape, window), shape[4])
        return KernelCase(
            name: "\(pooling) pool " + name(kernel, stride), shape: name(shape),
            bytes: 4 * Double(shape.reduce(1, *) + places.outputs * channels), tolerance: 1e-6
        ) {
            let x = Values.tensor(shape, seed: 33)
            return KernelWork(batch: shape[0]) {
                given(x[$0]).pooled(pooling, window)
            } reference: { index in
                var values: [Double] = []
                places.visit(index / channels) { pixel, _ in
                    values.append(x.at(pixel * channels + index % channels))
                }
                return pooling == .maximum
                    ? values.max() ?? .nan : values.reduce(0, +) / Double(values.count)
            }
        }
    }

    /// Convolution of every channel of `[B, T, H, W, C]` by itself, added to a residual.
    static func depthwise(_ shape: [Int], kernel: Extent3D = .all(3)) -> KernelCase {
        let places = Places(
            shape,
            VolumeWindow(
                kernel: kernel, padding: .even(kernel.frames / 2, kernel.height / 2, kernel.width / 2)))
        let (channels, count) = (shape[4], Double(shape.reduce(1, *)))
        return KernelCase(
            name: "depth-wise conv " + name(kernel), shape: name(shape),
            operations: 2 * count * Double(places.taps), bytes: 12 * count, tolerance: 1e-6
        ) {
            let (x, residual) = (Values.tensor(shape, seed: 34), Values.tensor(shape, seed: 35))
            let weight = Values.weight([channels, 1, kernel.frames, kernel.height, kernel.width], seed: 36)
            let bias = Values.tensor([channels], seed: 37)
            let layer = DepthwiseConvolution3D(weight: weight, bias: bias)
            return KernelWork(batch: shape[0]) {
                layer(given(x[$0]), residual: given(residual[$0]))
            } reference: { index in
                let channel = index % channels
                var sum = bias.at(channel) + residual.at(index)
                places.visit(index / channels) { pixel, tap in
                    sum += x.at(pixel * channels + channel) * weight.at(channel * places.taps + tap)
                }
                return sum
            }
        }
    }

    private static func name(_ activation: Activation) -> String {
        activation == .none ? "" : " \(activation)"
    }

    private static func name(_ kernel: Extent3D, _ stride: Extent3D = .all(1)) -> String {
        func text(_ extent: Extent3D) -> String { "(\(extent.frames),\(extent.height),\(extent.width))" }
        return text(kernel) + (stride == .all(1) ? "" : "/" + text(stride))
    }
}

/// What a window over `[B, T, H, W, C]` or `[B, H, W, C]` covers, by definition.
private struct Places: Sendable {
    private let shape: [Int]
    private let window: VolumeWindow
    /// Outputs of an entry.
    let grid: Extent3D

    init(_ shape: [Int], _ window: VolumeWindow) {
        let shape = shape.count == 4 ? [shape[0], 1] + shape[1...] : shape
        (self.shape, self.window) = (shape, window)
        grid = window.outputs(Extent3D(shape[1], shape[2], shape[3]))
    }

    var outputs: Int { shape[0] * grid.frames * grid.height * grid.width }
    var taps: Int { window.kernel.frames * window.kernel.height * window.kernel.width }

    /// Calls `body` with every pixel of the data under the window at output `index`, and its tap.
    func visit(_ index: Int, _ body: (_ pixel: Int, _ tap: Int) -> Void) {
        let at = place(index, [grid.frames, grid.height, grid.width])
        let (kernel, stride) = (window.kernel, window.stride)
        let start = (
            frame: at[1] * stride.frames - before(\.frames, shape[1]),
            row: at[2] * stride.height - before(\.height, shape[2]),
            column: at[3] * stride.width - before(\.width, shape[3])
        )
        for tap in 0..<taps {
            let frame = start.frame + tap / kernel.width / kernel.height
            let (row, column) = (
                start.row + tap / kernel.width % kernel.height, start.column + tap % kernel.width
            )
            guard 0..<shape[1] ~= frame, 0..<shape[2] ~= row, 0..<shape[3] ~= column else { continue }
            body(((at[0] * shape[1] + frame) * shape[2] + row) * shape[3] + column, tap)
        }
    }

    /// The padding before the data on an axis.
    private func before(_ axis: KeyPath<Extent3D, Int>, _ size: Int) -> Int {
        if case .explicit(let before, _) = window.padding { return before[keyPath: axis] }
        let (taps, step) = (window.kernel[keyPath: axis], window.stride[keyPath: axis])
        let outputs = Int((Double(size) / Double(step)).rounded(.up))
        return max(0, (outputs - 1) * step + taps - size) / 2
    }
}

/// An activation in double precision.
func exact(_ activation: Activation, _ x: Double) -> Double {
    switch activation {
    case .none: x
    case .relu: max(0, x)
    case .silu: x / (1 + exp(-x))
    case .gelu: x * 0.5 * erfc(-x / 2.squareRoot())
    case .quickGELU: x / (1 + exp(-1.702 * x))
    case .sigmoid: 1 / (1 + exp(-x))
    case .tanh: tanh(x)
    case .tanhGELU: x / (1 + exp(-2 * (2 / Double.pi).squareRoot() * (x + 0.044715 * x * x * x)))
    }
}
