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
/// A tensor that is being recorded for another device only adds a node to its graph. On the CPU there are three methods:
/// 1. Winograd's algorithm, for 3×3, 3×1, 1×3, 5×1 and 1×5 kernels with stride 1, if `Compute.allowsWinograd` is set and the
///    image is large enough.
/// 2. Matrix products that read whole image rows (`runRowByRow`), for wide images in floating point.
/// 3. One matrix product in which each row holds the input window of one output pixel (im2col), for everything else.
///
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

    /// Writes the outputs as further channels of a tensor that several branches share, as in an Inception block.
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

    /// Computes the convolution on the CPU, and writes it to the channels of `result` from `column` on.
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
        // An epilogue is what a C kernel applies to each sum before it stores it: bias, activations and residual.
        let tiles = winogradTiles(height, width, outputHeight, outputWidth)
        if let tiles, isInt16, Int16Winograd.applies(to: tiles.shape) {
            Int16Winograd(
                tiles.shape, images: x.shape[0] * tiles.partsPerImage, weights: weights, x: x,
                result: result,
                column: column, epilogue: weights.epilogue(activation, residual?.pointer, outer: outer)
            ).run()
            return withExtendedLifetime((x, result, residual)) {}
        }
        if let tiles, !isInt16, Winograd.applies(to: tiles.shape) {
            Winograd(
                tiles.shape, images: x.shape[0] * tiles.partsPerImage, weights: weights,
                keepsTransform: keepsTransform, x: x, result: result, column: column,
                epilogue: weights.epilogue(activation, residual?.pointer, outer: outer)
            ).run()
            return withExtendedLifetime((x, result, residual)) {}
        }
        if !isInt16, kernel.height * kernel.width > 1, outputWidth >= Self.leastWidthForRowByRow {
            let target = Target(
                base: Elements(result.pointer + column), pixelStride: result.width,
                rowStride: outputWidth * result.width, imageStride: outputHeight * outputWidth * result.width)
            runRowByRow(
                x, outputs: (outputHeight, outputWidth), into: target,
                epilogue: weights.epilogue(activation, residual?.pointer, outer: outer))
            return withExtendedLifetime((result, residual)) {}
        }
        let window = ck_window(
            height: height, width: width, channels: inputChannels, kernel_height: kernel.height,
            kernel_width: kernel.width, stride: stride, top: padding.top, left: padding.left,
            output_height: outputHeight, output_width: outputWidth)
        let (xs, tier) = (Elements(x.pointer), Compute.current.tier.rawValue)
        // The product asks for its rows block by block. `ck_gather` copies the input windows of `count` output pixels, from pixel
        // `first` on, to `block`. A 1×1 kernel needs no copy, because each window is one input pixel.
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
    /// Where outputs are written. The strides are the numbers of elements from one pixel, row or image to the next.
    fileprivate struct Target {
        let base: Elements
        let pixelStride, rowStride, imageStride: Int
    }

    /// `runRowByRow` is faster than im2col if the output is at least this many pixels wide.
    private static let leastWidthForRowByRow = 48
    /// A band is the group of output rows that one parallel task computes.
    private static let rowsPerBand = 8
    /// The output pixels of one matrix product. This is a multiple of the tile height of every C kernel.
    private static let pixelsPerProduct = 84

    /// Computes the convolution without copying each input pixel once for every window that contains it, as im2col does.
    ///
    /// In a channels-last image, the pixels under one row of the kernel are contiguous, so the matrix product can read a window
    /// as `kernel.height` pieces of image rows. Each task only copies the input rows of its band, to add the zero padding.
    /// The sums are the same as those of im2col.
    fileprivate func runRowByRow(
        _ x: Tensor, outputs: (height: Int, width: Int), into target: Target, epilogue: ck_epilogue? = nil
    ) {
        let (height, width, channels) = (x.shape[1], x.shape[2], inputChannels)
        let (kernel, stride, padding, weights) = (kernel, stride, padding, weights)
        // A padded input row consists of zeros, the image's values, and zeros again. These three lengths count floats.
        let paddedLength = ((outputs.width - 1) * stride + kernel.width) * channels
        let leftZeros = padding.left * channels
        let copiedLength = min(paddedLength - leftZeros, width * channels)
        let bandsPerImage = (outputs.height + Self.rowsPerBand - 1) / Self.rowsPerBand
        let tier = Compute.current.tier.rawValue
        let (xs, panels) = (Elements(x.pointer), weights.panels)
        nonisolated(unsafe) let epilogue = epilogue ?? weights.epilogue(.none, nil)
        Parallel.forEach(x.shape[0] * bandsPerImage) { task in
            let image = task / bandsPerImage
            let firstRow = task % bandsPerImage * Self.rowsPerBand
            let rowCount = min(Self.rowsPerBand, outputs.height - firstRow)
            let padded = TensorStorage(
                count: ((Self.rowsPerBand - 1) * stride + kernel.height) * paddedLength)
            for paddedRow in 0..<(rowCount - 1) * stride + kernel.height {
                let inputRow = firstRow * stride - padding.top + paddedRow
                let copy = padded.base + paddedRow * paddedLength
                guard 0..<height ~= inputRow else {
                    copy.update(repeating: 0, count: paddedLength)
                    continue
                }
                copy.update(repeating: 0, count: leftZeros)
                (copy + leftZeros).update(
                    from: xs.base + (image * height + inputRow) * width * channels, count: copiedLength)
                (copy + leftZeros + copiedLength).update(
                    repeating: 0, count: paddedLength - leftZeros - copiedLength)
            }
            for row in 0..<rowCount {
                for firstPixel in Swift.stride(from: 0, to: outputs.width, by: Self.pixelsPerProduct) {
                    var epilogue = epilogue
                    let outputIndex = (image * outputs.height + firstRow + row) * outputs.width + firstPixel
                    epilogue.residual = epilogue.residual.map { $0 + outputIndex * weights.columns }
                    // y = a · weights, where `panels` are the packed weights. Each row of `a` is the window of one output pixel:
                    // it begins `a_stride` floats after the previous one, and consists of `runs` pieces that are `a_run` apart.
                    var product = ck_product(
                        rows: min(Self.pixelsPerProduct, outputs.width - firstPixel), depth: weights.depth,
                        a: padded.base + row * stride * paddedLength + firstPixel * stride * channels,
                        a_stride: stride * channels, runs: kernel.height, a_run: paddedLength,
                        panels: panels.pointer,
                        columns: weights.columns, first_panel: 0, last_panel: weights.panelCount,
                        y: target.base.base + image * target.imageStride + (firstRow + row) * target.rowStride
                            + firstPixel * target.pixelStride,
                        y_stride: target.pixelStride, epilogue: epilogue)
                    ck_gemm(tier, &product)
                }
            }
            withExtendedLifetime(padded) {}
        }
        withExtendedLifetime((x, panels)) {}
    }

    /// Describes the convolution for the Winograd kernels; nil if they do not support its kernel size or stride.
    ///
    /// `taps` is 0 for a 3×3 kernel, and otherwise the length of a one-dimensional kernel. The C code runs those only down the
    /// height of an image. For a horizontal kernel, each row is therefore passed as a separate part: an image of width 1.
    private func winogradTiles(_ height: Int, _ width: Int, _ outputHeight: Int, _ outputWidth: Int) -> (
        shape: ck_winograd, partsPerImage: Int
    )? {
        func shape(
            _ height: Int, _ width: Int, top: Int, left: Int, _ outputs: (height: Int, width: Int),
            taps: Int32
        )
            -> ck_winograd
        {
            ck_winograd(
                height: height, width: width, channels: inputChannels, top: top, left: left,
                output_height: outputs.height, output_width: outputs.width, line_taps: taps)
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
    /// The convolutions for the output pixels whose (row, column) is (even, even), (even, odd), (odd, even) and (odd, odd).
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
        let result = Tensor([images, 2 * height, 2 * width, channels])
        let rowLength = 2 * width * channels
        // Each convolution writes every second pixel of every second row.
        for (phase, convolution) in phases.enumerated() {
            let (row, column) = (phase / 2, phase % 2)
            convolution.runRowByRow(
                x, outputs: (height, width),
                into: .init(
                    base: Elements(result.pointer + row * rowLength + column * channels),
                    pixelStride: 2 * channels, rowStride: 2 * rowLength, imageStride: 2 * height * rowLength))
        }
        return result
    }

    /// Selects the four weights `[O, C, 2, 2]` of the 4×4 kernel that one phase uses. `row` and `column` are 0 for even, 1 for
    /// odd.
    ///
    /// Along either axis, with parity a and i = 0 or 1, output 2y + a reads input y - 1 + a + i through kernel position 3 - a -
    /// 2i.
    private static func taps(of weight: Tensor, row: Int, column: Int) -> Tensor {
        let kernels = weight.transposed([1, 0, 2, 3]).reshaped([weight.shape[1], weight.shape[0], 16])
        let taps = (0..<4).map { (tap: Int) -> Int in
            let kernelRow = 3 - row - 2 * (tap / 2)
            let kernelColumn = 3 - column - 2 * (tap % 2)
            return kernelRow * 4 + kernelColumn
        }
        return Tensor.joined(taps.map { kernels.columns($0..<$0 + 1) })
            .reshaped([weight.shape[1], weight.shape[0], 2, 2])
    }
}
