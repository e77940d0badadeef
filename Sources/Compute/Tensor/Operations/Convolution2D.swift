import CKernels

/// Zero padding of an image, in pixels.
package struct Padding2D: Sendable, Hashable {
    package var top, left, bottom, right: Int

    package init(top: Int, left: Int, bottom: Int, right: Int) {
        (self.top, self.left, self.bottom, self.right) = (top, left, bottom, right)
    }

    package static func all(_ amount: Int) -> Padding2D { .even(amount, amount) }

    /// As many pixels above as below, and as many left as right.
    package static func even(_ height: Int, _ width: Int) -> Padding2D {
        Padding2D(top: height, left: width, bottom: height, right: width)
    }
}

/// 2-D convolution (cross-correlation) of channels-last images.
///
/// `y = outer(activation(conv(x) + b) + residual)`, or with slopes `y = leak(conv(x) + b + residual)`. Here leak
/// multiplies negative values by the slope of their channel (PReLU, or LeakyReLU if all slopes are equal).
///
/// 3×3 kernels and lines of 3 or 5 taps, with stride 1, use Winograd's algorithm if `Compute.allowsWinograd` is set and
/// the image is large enough. All others are computed as matrix products.
/// Shapes: x `[B, H, W, C]`, weight `[O, C, kh, kw]` as state dicts store it, bias `[O]`, y `[B, H', W', O]` with
/// `H' = (H + top + bottom - kh) / stride + 1`.
package final class Convolution2D: @unchecked Sendable {
    package let inputChannels: Int
    package let outputChannels: Int
    private let kernel: (height: Int, width: Int)
    private let stride: Int
    private let padding: Padding2D
    private let weights: PackedWeights
    private let keepsTransform: Bool

    /// - Parameter weight: `[O, C, kh, kw]`.
    /// - Parameter slopes: factors of negative values `[O]`.
    /// - Parameter keepsTransform: whether to keep the weights transformed for Winograd's algorithm. This takes four
    ///   times their memory, and is faster for many small images in sequence.
    package init(
        weight: Tensor, bias: Tensor?, stride: Int = 1, padding: Padding2D, slopes: Tensor? = nil,
        keepsTransform: Bool = false
    ) {
        precondition(weight.rank == 4, "2-D convolution weight \(weight.shape)")
        (outputChannels, inputChannels) = (weight.shape[0], weight.shape[1])
        kernel = (weight.shape[2], weight.shape[3])
        self.stride = stride
        self.padding = padding
        self.keepsTransform = keepsTransform
        weights = PackedWeights(weight: weight, bias: bias, slopes: slopes)
    }

    /// - Parameter outer: activation after the residual: none, ReLU or, if `activation` is none, sigmoid or tanh.
    package func callAsFunction(
        _ x: Tensor, activation: Activation = .none, residual: Tensor? = nil, outer: Activation = .none
    ) -> Tensor {
        if let graph = x.graph {
            let window = Graph.Window(
                kernel: [kernel.height, kernel.width], stride: [stride, stride],
                before: [padding.top, padding.left], after: [padding.bottom, padding.right])
            return graph.convolution(x, weights, window, activation, residual, outer)
        }
        let result = Tensor(outputShape(x) + [outputChannels])
        run(x, into: result, column: 0, activation: activation, residual: residual, outer: outer)
        return result
    }

    /// Adds the outputs to those of other branches.
    package func callAsFunction(
        _ x: Tensor, activation: Activation = .none, into branches: ConcatenatedBranches
    ) {
        branches.add(x, shape: outputShape(x) + [outputChannels]) { target, column in
            run(x, into: target, column: column, activation: activation, residual: nil, outer: .none)
        } record: {
            self(x, activation: activation)
        }
    }

    /// B, H', W'.
    private func outputShape(_ x: Tensor) -> [Int] {
        precondition(
            x.rank == 4 && x.width == inputChannels,
            "convolution of \(inputChannels) channels given \(x.shape)")
        return [
            x.shape[0], (x.shape[1] + padding.top + padding.bottom - kernel.height) / stride + 1,
            (x.shape[2] + padding.left + padding.right - kernel.width) / stride + 1,
        ]
    }

    private func run(
        _ x: Tensor, into result: Tensor, column: Int, activation: Activation, residual: Tensor?,
        outer: Activation
    ) {
        precondition(
            residual == nil || residual!.shape == result.shape,
            "residual \(residual!.shape) onto \(result.shape)")
        let (height, width) = (x.shape[1], x.shape[2])
        let (outputHeight, outputWidth) = (result.shape[1], result.shape[2])
        let isInt16 = weights.convolvesInInt16
        let tiles = winogradTiles(height, width, outputHeight, outputWidth)
        if let tiles, isInt16, Int16Winograd.applies(to: tiles.shape) {
            Int16Winograd(
                tiles.shape, images: x.shape[0] * tiles.parts, weights: weights, x: x, result: result,
                column: column, epilogue: weights.epilogue(activation, residual?.pointer, outer: outer)
            ).run()
            return withExtendedLifetime((x, result, residual)) {}
        }
        if let tiles, !isInt16, Winograd.applies(to: tiles.shape) {
            Winograd(
                tiles.shape, images: x.shape[0] * tiles.parts, weights: weights,
                keepsTransform: keepsTransform, x: x, result: result, column: column,
                epilogue: weights.epilogue(activation, residual?.pointer, outer: outer)
            ).run()
            return withExtendedLifetime((x, result, residual)) {}
        }
        if !isInt16, kernel.height * kernel.width > 1, outputWidth >= Self.longLine {
            let target = Target(
                base: Elements(result.pointer + column), pixel: result.width,
                line: outputWidth * result.width, image: outputHeight * outputWidth * result.width)
            runAlongLines(
                x, outputs: (outputHeight, outputWidth), into: target,
                epilogue: weights.epilogue(activation, residual?.pointer, outer: outer))
            return withExtendedLifetime((result, residual)) {}
        }
        let window = ck_window(
            height: height, width: width, channels: inputChannels, kernel_height: kernel.height,
            kernel_width: kernel.width, stride: stride, top: padding.top, left: padding.left,
            output_height: outputHeight, output_width: outputWidth)
        let (xs, tier) = (Elements(x.pointer), Compute.current.tier.rawValue)
        let windows = MatrixRows.produced { first, count, block, blockStride in
            var window = window
            ck_gather(tier, &window, xs.base, first, count, block, blockStride)
        }
        let isPointwise = kernel == (1, 1) && stride == 1 && padding == .all(0)
        MatrixProduct(
            isPointwise ? .inMemory(xs) : windows, weights, into: result, column: column,
            activation: activation,
            residual: residual, outer: outer
        ).run(inInt16: isInt16)
        withExtendedLifetime(x) {}
    }
}

extension Convolution2D {
    /// Where outputs go: elements from a pixel, a line and an image to the next.
    fileprivate struct Target {
        let base: Elements
        let pixel, line, image: Int
    }

    /// Outputs in a line from which on `runAlongLines` pays.
    private static let longLine = 48
    /// Lines of outputs that a task computes, and pixels of a line that are multiplied at once: whole tiles of all kernels.
    private static let (lines, pixels) = (8, 84)

    /// Multiplies lines of the image as they lie in memory, where the taps of a kernel's row are neighbours. Only borders have to
    /// be added, while other convolutions copy every pixel once for each tap. Either way every element is the same sum.
    fileprivate func runAlongLines(
        _ x: Tensor, outputs: (height: Int, width: Int), into target: Target, epilogue: ck_epilogue? = nil
    ) {
        let (height, width, channels) = (x.shape[1], x.shape[2], inputChannels)
        let (kernel, stride, padding, weights) = (kernel, stride, padding, weights)
        let line = ((outputs.width - 1) * stride + kernel.width) * channels
        let (left, copied) = (padding.left * channels, min(line - padding.left * channels, width * channels))
        let (bands, tier) = ((outputs.height + Self.lines - 1) / Self.lines, Compute.current.tier.rawValue)
        let (xs, panels) = (Elements(x.pointer), weights.panels)
        nonisolated(unsafe) let epilogue = epilogue ?? weights.epilogue(.none, nil)
        Parallel.forEach(x.shape[0] * bands) { task in
            let (image, first) = (task / bands, task % bands * Self.lines)
            let count = min(Self.lines, outputs.height - first)
            let storage = TensorStorage(count: ((Self.lines - 1) * stride + kernel.height) * line)
            for place in 0..<(count - 1) * stride + kernel.height {
                let (row, to) = (first * stride - padding.top + place, storage.base + place * line)
                guard 0..<height ~= row else {
                    to.update(repeating: 0, count: line)
                    continue
                }
                to.update(repeating: 0, count: left)
                (to + left).update(from: xs.base + (image * height + row) * width * channels, count: copied)
                (to + left + copied).update(repeating: 0, count: line - left - copied)
            }
            for row in 0..<count {
                for start in Swift.stride(from: 0, to: outputs.width, by: Self.pixels) {
                    var epilogue = epilogue
                    let output = (image * outputs.height + first + row) * outputs.width + start
                    epilogue.residual = epilogue.residual.map { $0 + output * weights.columns }
                    var product = ck_product(
                        rows: min(Self.pixels, outputs.width - start), depth: weights.depth,
                        a: storage.base + row * stride * line + start * stride * channels,
                        a_stride: stride * channels, runs: kernel.height, a_run: line, panels: panels.pointer,
                        columns: weights.columns, first_panel: 0, last_panel: weights.panelCount,
                        y: target.base.base + image * target.image + (first + row) * target.line
                            + start * target.pixel,
                        y_stride: target.pixel, epilogue: epilogue)
                    ck_gemm(tier, &product)
                }
            }
            withExtendedLifetime(storage) {}
        }
        withExtendedLifetime((x, panels)) {}
    }

    /// How Winograd's algorithm covers an image, and into how many parts it cuts it: rows are images of width 1 for a kernel
    /// along them. Nil for kernels that it does not serve.
    private func winogradTiles(_ height: Int, _ width: Int, _ outputHeight: Int, _ outputWidth: Int) -> (
        shape: ck_winograd, parts: Int
    )? {
        func shape(_ height: Int, _ width: Int, top: Int, left: Int, _ outputs: (Int, Int), taps: Int32)
            -> ck_winograd
        {
            ck_winograd(
                height: height, width: width, channels: inputChannels, top: top, left: left,
                output_height: outputs.0, output_width: outputs.1, line_taps: taps)
        }
        guard stride == 1 else { return nil }
        switch kernel {
        case (3, 3):
            let outputs = (outputHeight, outputWidth)
            return (shape(height, width, top: padding.top, left: padding.left, outputs, taps: 0), 1)
        case (3, 1) where outputWidth == width, (5, 1) where outputWidth == width:
            let (outputs, taps) = ((outputHeight, width), Int32(kernel.height))
            return (shape(height, width, top: padding.top, left: 0, outputs, taps: taps), 1)
        case (1, 3) where outputHeight == height, (1, 5) where outputHeight == height:
            let (outputs, taps) = ((outputWidth, 1), Int32(kernel.width))
            return (shape(width, 1, top: padding.left, left: 0, outputs, taps: taps), height)
        default: return nil
        }
    }
}

/// Transposed convolution of channels-last images with a 4×4 kernel, stride 2 and padding 1. It doubles height and
/// width.
///
/// Each output pixel depends on a 2×2 neighbourhood of the input, according to whether its row and column are even or
/// odd. The layer is therefore computed as four convolutions with 2×2 kernels.
/// Shapes: x `[B, H, W, C]`, weight `[C, O, 4, 4]` as state dicts store it, bias `[O]`, y `[B, 2H, 2W, O]`.
package final class TransposedConvolution2D: @unchecked Sendable {
    package let inputChannels: Int
    package let outputChannels: Int
    /// One for each parity, row parity first.
    private let phases: [Convolution2D]

    package init(weight: Tensor, bias: Tensor?) {
        precondition(
            weight.rank == 4 && Array(weight.shape[2...]) == [4, 4], "transposed weight \(weight.shape)")
        (inputChannels, outputChannels) = (weight.shape[0], weight.shape[1])
        phases = (0..<4).map { phase in
            let (row, column) = (phase / 2, phase % 2)
            return Convolution2D(
                weight: Self.taps(of: weight, row: row, column: column), bias: bias,
                padding: Padding2D(top: 1 - row, left: 1 - column, bottom: row, right: column))
        }
    }

    package func callAsFunction(_ x: Tensor) -> Tensor {
        let (images, height, width, channels) = (x.shape[0], x.shape[1], x.shape[2], outputChannels)
        if x.graph != nil {
            return Tensor.joined(phases.map { $0(x) }).reshaped([images, height, width, 2, 2, channels])
                .transposed([0, 1, 3, 2, 4, 5]).reshaped([images, 2 * height, 2 * width, channels])
        }
        let (result, line) = (Tensor([images, 2 * height, 2 * width, channels]), 2 * width * channels)
        for (phase, convolution) in phases.enumerated() {
            convolution.runAlongLines(
                x, outputs: (height, width),
                into: .init(
                    base: Elements(result.pointer + phase / 2 * line + phase % 2 * channels),
                    pixel: 2 * channels, line: 2 * line, image: 2 * height * line))
        }
        return result
    }

    /// The 2×2 kernel `[O, C, 2, 2]` of one parity: output 2y + a reads input y - 1 + a + i through tap 3 - a - 2i.
    private static func taps(of weight: Tensor, row: Int, column: Int) -> Tensor {
        let kernels = weight.transposed([1, 0, 2, 3]).reshaped([weight.shape[1], weight.shape[0], 16])
        let taps = (0..<4).map { (3 - row - 2 * ($0 / 2)) * 4 + 3 - column - 2 * ($0 % 2) }
        return Tensor.joined(taps.map { kernels.columns($0..<$0 + 1) })
            .reshaped([weight.shape[1], weight.shape[0], 2, 2])
    }
}
