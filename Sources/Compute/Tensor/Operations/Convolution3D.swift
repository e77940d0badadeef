import CKernels

/// The window of a 3-D convolution or pool: kernel size, stride and padding.
package struct VolumeWindow: Sendable, Hashable {
    package var kernel: Extent3D
    package var stride: Extent3D
    package var padding: VolumePadding

    package init(kernel: Extent3D, stride: Extent3D = .all(1), padding: VolumePadding = .none) {
        precondition(min(kernel.frames, kernel.height, kernel.width) > 0, "kernel \(kernel)")
        precondition(min(stride.frames, stride.height, stride.width) > 0, "stride \(stride)")
        (self.kernel, self.stride, self.padding) = (kernel, stride, padding)
    }

    /// A square window over single frames.
    static func square(_ kernel: Int, stride: Int, padding: Int) -> VolumeWindow {
        VolumeWindow(
            kernel: Extent3D(1, kernel, kernel), stride: Extent3D(1, stride, stride),
            padding: .even(0, padding, padding))
    }

    /// Number of outputs along each axis for a video of size `extent`; less than one if the window does not fit.
    package func outputs(_ extent: Extent3D) -> Extent3D {
        let axes = axes(extent).map(\.outputs)
        return Extent3D(axes[0], axes[1], axes[2])
    }

    /// The window over videos `x` `[B, T, H, W, C]`.
    func geometry(_ x: Tensor) -> ck_volume {
        precondition(x.rank == 5, "videos of shape \(x.shape)")
        let axes = axes(Extent3D(x.shape[1], x.shape[2], x.shape[3]))
        precondition(axes.allSatisfy { $0.outputs > 0 }, "kernel \(kernel) over videos \(x.shape)")
        return ck_volume(
            frames: x.shape[1], height: x.shape[2], width: x.shape[3], channels: x.shape[4],
            kernel_frames: kernel.frames, kernel_height: kernel.height, kernel_width: kernel.width,
            stride_frames: stride.frames, stride_height: stride.height, stride_width: stride.width,
            front: axes[0].before, top: axes[1].before, left: axes[2].before,
            output_frames: axes[0].outputs, output_height: axes[1].outputs, output_width: axes[2].outputs)
    }

    /// For time, height and width: the padding before the data, and the number of outputs.
    private func axes(_ extent: Extent3D) -> [(before: Int, outputs: Int)] {
        [\Extent3D.frames, \.height, \.width].map { axis in
            let (size, taps, step) = (extent[keyPath: axis], kernel[keyPath: axis], stride[keyPath: axis])
            switch padding {
            case .explicit(let before, let after):
                let padded = size + before[keyPath: axis] + after[keyPath: axis]
                return (before[keyPath: axis], padded < taps ? 0 : (padded - taps) / step + 1)
            case .same:
                let outputs = (size + step - 1) / step
                return (max((outputs - 1) * step + taps - size, 0) / 2, outputs)
            }
        }
    }
}

extension ck_volume {
    /// B, T', H', W' for B videos.
    func outputShape(_ videos: Int) -> [Int] { [videos, output_frames, output_height, output_width] }
}

/// Sizes along time, height and width.
package struct Extent3D: Sendable, Hashable, Codable {
    package var frames, height, width: Int

    private enum CodingKeys: String, CodingKey { case frames, height, width }

    package init(_ frames: Int, _ height: Int, _ width: Int) {
        (self.frames, self.height, self.width) = (frames, height, width)
    }

    /// The same size along all axes.
    package static func all(_ extent: Int) -> Extent3D { Extent3D(extent, extent, extent) }

    var count: Int { frames * height * width }
}

/// Padding of a video on every axis. Padded values are zero in convolutions and ignored in pools.
package enum VolumePadding: Sendable, Hashable {
    case explicit(before: Extent3D, after: Extent3D)
    /// TensorFlow's SAME: `⌈n / stride⌉` outputs along each axis. If the padding is odd, the extra position is at the
    /// end.
    case same

    /// The same padding on both sides of each axis.
    package static func even(_ frames: Int, _ height: Int, _ width: Int) -> VolumePadding {
        .explicit(before: Extent3D(frames, height, width), after: Extent3D(frames, height, width))
    }

    package static let none = VolumePadding.even(0, 0, 0)
}

/// 3-D convolution (cross-correlation) of channels-last videos.
///
/// Winograd's algorithm is used in space if `Compute.allowsWinograd` is set and the frames are large enough. It
/// supports 3×3×3 kernels with stride 1 and padding 1, and square kernels with stride 1 or 2 and few channels. All
/// others are computed as matrix products. Transformed weights are kept after the first use, which takes four times the
/// weights' memory.
/// Shapes: x `[B, T, H, W, C]`, weight `[O, C, kt, kh, kw]` as state dicts store it, bias `[O]`, y `[B, T', H', W', O]`.
package final class Convolution3D: @unchecked Sendable {
    package let inputChannels: Int
    package let outputChannels: Int
    package let window: VolumeWindow
    private let weights: PackedWeights

    package init(
        weight: Tensor, bias: Tensor?, stride: Extent3D = .all(1), padding: VolumePadding = .none
    ) {
        precondition(weight.rank == 5, "3-D convolution weight \(weight.shape)")
        (outputChannels, inputChannels) = (weight.shape[0], weight.shape[1])
        window = VolumeWindow(
            kernel: Extent3D(weight.shape[2], weight.shape[3], weight.shape[4]), stride: stride,
            padding: padding)
        weights = PackedWeights(weight: weight, bias: bias)
    }

    package func callAsFunction(_ x: Tensor, activation: Activation = .none) -> Tensor {
        let geometry = geometry(x)
        if let graph = x.graph { return graph.convolution(x, weights, geometry.recorded, activation) }
        let result = Tensor(geometry.outputShape(x.shape[0]) + [outputChannels])
        run(x, geometry, into: result, column: 0, activation: activation)
        return result
    }

    /// Writes the outputs as further channels of a tensor that several branches share, as in an Inception block.
    package func callAsFunction(
        _ x: Tensor, activation: Activation = .none, into branches: ConcatenatedBranches
    ) {
        let geometry = geometry(x)
        branches.add(x, shape: geometry.outputShape(x.shape[0]) + [outputChannels]) { target, column in
            run(x, geometry, into: target, column: column, activation: activation)
        } record: {
            self(x, activation: activation)
        }
    }

    private func geometry(_ x: Tensor) -> ck_volume {
        precondition(
            x.rank == 5 && x.width == inputChannels,
            "convolution of \(inputChannels) channels given \(x.shape)")
        return window.geometry(x)
    }

    private func run(
        _ x: Tensor, _ geometry: ck_volume, into result: Tensor, column: Int, activation: Activation
    ) {
        defer { withExtendedLifetime((x, result)) {} }
        let epilogue = weights.epilogue(activation, nil)
        if WinogradFrames.applies(to: geometry), weights.convolvesInInt16 {
            return Int16Winograd(
                WinogradFrames.shape(geometry), images: x.shape[0], frames: geometry.frames, weights: weights,
                x: x,
                result: result, column: column, epilogue: epilogue
            ).run()
        }
        if WinogradFrames.applies(to: geometry) {
            return WinogradFrames(
                geometry, weights: weights, x: x, result: result, column: column, epilogue: epilogue
            ).run()
        }
        // This one has no int16 form, because its sums have too few terms to gain from it.
        if StemConvolution.applies(to: geometry) {
            return StemConvolution(
                geometry, weights: weights, x: x, result: result, column: column, epilogue: epilogue
            ).run()
        }
        let xs = Elements(x.pointer)
        // Otherwise each row of a matrix product is the input window of one output, which `ck_gather_volume` copies (im2col).
        let windows = MatrixRows.produced { first, count, block, blockStride in
            var geometry = geometry
            ck_gather_volume(&geometry, xs.base, first, count, block, blockStride)
        }
        let isPointwise =
            window == VolumeWindow(kernel: .all(1), padding: .same) || window == VolumeWindow(kernel: .all(1))
        MatrixProduct(
            isPointwise ? .inMemory(xs) : windows, weights, into: result, column: column,
            activation: activation
        )
        .run(inInt16: weights.convolvesInInt16)
    }
}

/// Depthwise 3-D convolution (cross-correlation) with stride 1. The output has the size of the input.
///
/// `y = residual + conv(x) + b`.
/// Shapes: x and y `[B, T, H, W, C]`, weight `[C, 1, kt, kh, kw]` (odd) as state dicts store it, bias `[C]`.
package final class DepthwiseConvolution3D: @unchecked Sendable {
    private let window: VolumeWindow
    /// `[taps, C]`.
    private let weights: Tensor
    private let bias: Tensor

    package init(weight: Tensor, bias: Tensor) {
        let shape = weight.shape
        precondition(
            shape.count == 5 && shape[1] == 1 && shape[2...].allSatisfy { $0 % 2 == 1 }
                && bias.shape == [shape[0]],
            "depth-wise weight \(shape), bias \(bias.shape)")
        window = VolumeWindow(
            kernel: Extent3D(shape[2], shape[3], shape[4]),
            padding: .even(shape[2] / 2, shape[3] / 2, shape[4] / 2))
        weights = weight.reshaped([shape[0], shape[2...].reduce(1, *)]).transposed([1, 0])
        self.bias = bias
    }

    package func callAsFunction(_ x: Tensor, residual: Tensor) -> Tensor {
        precondition(
            x.rank == 5 && x.width == bias.count && residual.shape == x.shape,
            "depth-wise convolution of \(bias.count) channels given \(x.shape) and \(residual.shape)")
        if let graph = x.graph {
            let kernel = window.kernel
            let weight = weights.transposed([1, 0])
                .reshaped([x.width, 1, kernel.frames, kernel.height, kernel.width])
            return residual
                + graph.windowed(
                    "Conv", x, [weight, bias], window.geometry(x).recorded, channels: x.width, groups: x.width
                )
        }
        let geometry = window.geometry(x)
        return .computed(x.shape, from: x, and: residual, over: x.rows, of: x.width) {
            [weights, bias] job, rows in
            // `job.x` is the input, `job.z` the residual and `job.y` the result.
            var geometry = geometry
            ck_depthwise(
                job.tier, &geometry, job.x, weights.pointer, bias.pointer, job.z, rows.lowerBound, rows.count,
                job.y)
        }
    }
}

/// Pooling operations. Padding is ignored.
package enum Pooling: Sendable {
    case maximum
    /// The mean of the values inside the input (torch's `count_include_pad=False`).
    case average
}

extension Tensor {
    /// Pools each channel over a window.
    ///
    /// Shapes: `[B, T, H, W, C]` to `[B, T', H', W', C]`.
    /// - Precondition: every window overlaps the input.
    package func pooled(_ pooling: Pooling, _ window: VolumeWindow) -> Tensor {
        if let graph { return graph.pooled(self, pooling, window.geometry(self).recorded) }
        let result = Tensor(window.geometry(self).outputShape(shape[0]) + [width])
        pool(pooling, window, into: result, column: 0)
        return result
    }

    /// Pools into columns `column ..< column + C` of `target` `[B, T', H', W', …]`.
    private func pool(_ pooling: Pooling, _ window: VolumeWindow, into target: Tensor, column: Int) {
        let geometry = window.geometry(self)
        precondition(
            Array(target.shape.dropLast()) == geometry.outputShape(shape[0])
                && column + width <= target.width,
            "a pool of \(width) channels to column \(column) of \(target.shape)")
        let (xs, ys, stride) = (Elements(pointer), Elements(target.pointer + column), target.width)
        let tier = Compute.current.tier.rawValue
        let isAverage: Int32 = pooling == .average ? 1 : 0
        Parallel.ranges(target.rows, grain: 64) { rows in
            var geometry = geometry
            ck_pool(
                tier, &geometry, xs.base, rows.lowerBound, rows.count, isAverage,
                ys.base + rows.lowerBound * stride, stride)
        }
        withExtendedLifetime((self, target)) {}
    }

    /// Pools images over a square window: `[B, H, W, C]` to `[B, H', W', C]`.
    package func pooled(_ pooling: Pooling, kernel: Int, stride: Int, padding: Int = 0) -> Tensor {
        precondition(rank == 4, "images of shape \(shape)")
        let pooled = reshaped([shape[0], 1] + shape.dropFirst())
            .pooled(pooling, .square(kernel, stride: stride, padding: padding))
        return pooled.reshaped([shape[0]] + pooled.shape.dropFirst(2))
    }

    /// Pools images over a square window and adds the result to the outputs of other branches.
    package func pool(_ pooling: Pooling, kernel: Int, stride: Int, into branches: ConcatenatedBranches) {
        let window = VolumeWindow.square(kernel, stride: stride, padding: 0)
        let images = reshaped([shape[0], 1] + shape.dropFirst())
        let outputs = window.geometry(images).outputShape(shape[0])
        branches.add(self, shape: [shape[0]] + outputs[2...] + [width]) { target, column in
            images.pool(
                pooling, window, into: target.reshaped([shape[0], 1] + target.shape.dropFirst()),
                column: column)
        } record: {
            pooled(pooling, kernel: kernel, stride: stride)
        }
    }
}
