import CKernels
import Tensor

/// Resizing methods as in the reference code of metrics. Methods with the same kernel can still differ: Pillow rounds
/// between its passes, and torch's bicubic kernel changes with antialiasing.
///
/// Source: Pillow `Image.resize`, torch `interpolate` with `align_corners=False` unless noted, TensorFlow 1.
package enum Resize: String, Sendable, CaseIterable, Codable {
    case pilBicubic = "pil-bicubic"
    case pilBilinear = "pil-bilinear"
    case torchBilinear = "torch-bilinear"
    case torchBilinearAntialias = "torch-bilinear-antialias"
    case torchBicubic = "torch-bicubic"
    case torchBicubicAntialias = "torch-bicubic-antialias"
    /// `interpolate` with `align_corners=True`: the centres of the corner pixels stay in place.
    case torchBilinearAligned = "torch-bilinear-aligned"
    /// TensorFlow 1's `resize_bilinear`, without a half-pixel offset.
    case tensorFlowBilinear = "tf1-bilinear"
    /// Pillow's filter on float images, without rounding to bytes.
    case pilBicubicFloat = "pil-bicubic-float"

    /// Whether the method is one of Pillow's for 8-bit images, which support bytes only.
    package var isPillow: Bool { self == .pilBicubic || self == .pilBilinear }

    /// Resizes an image.
    ///
    /// Pillow's methods give the same bytes as Pillow. Torch's methods compute in Float32, clamp to 0…255 and round
    /// half to even, as `interpolate` did on uint8 tensors before it had an integer implementation.
    ///
    /// Differs: torch's integer implementation for antialiased uint8 tensors may differ by 1.
    /// - Precondition: the size is positive.
    package func callAsFunction(_ image: RGBImage, width: Int, height: Int) -> RGBImage {
        precondition(width > 0 && height > 0, "resize to \(width)x\(height)")
        return self(image, Extent(whole: height), Extent(whole: width))
    }

    /// The length to which an axis is resized, and the part of it that is computed.
    struct Extent {
        let length: Int
        let part: Range<Int>

        init(whole length: Int) { self.init(centre: length, of: length) }

        init(centre side: Int, of length: Int) {
            precondition(side <= length, "the central \(side) of \(length) pixels")
            let start = Framing.centreOffset(size: length, length: side)
            self.length = length
            part = start..<start + side
        }
    }

    /// Resizes and crops an image, without computing what is cropped off.
    func callAsFunction(_ image: RGBImage, _ rows: Extent, _ columns: Extent) -> RGBImage {
        let (width, height) = (columns.part.count, rows.part.count)
        if (columns.length, rows.length) == (image.width, image.height) {
            return image.window(
                x: columns.part.lowerBound, y: rows.part.lowerBound, width: width, height: height)
        }
        guard isPillow else { return RGBImage(rounding: tensor(of: image, rows, columns)) }
        let count = width * height * 3
        let pixels = [UInt8](unsafeUninitializedCapacity: count) { target, initialized in
            image.pixels.withUnsafeBufferPointer {
                resample(
                    bytes: $0.baseAddress, [image.height, image.width, 3], to: target.baseAddress!, rows,
                    columns, by: ck_resample_bytes)
            }
            initialized = count
        }
        return RGBImage(width: width, height: height, pixels: pixels)
    }

    /// Resizes an image to `[height, width, 3]` without clamping, so cubic kernels may exceed the range 0…255.
    package func tensor(of image: RGBImage, height: Int, width: Int) -> Tensor {
        tensor(of: image, Extent(whole: height), Extent(whole: width))
    }

    func tensor(of image: RGBImage, _ rows: Extent, _ columns: Extent) -> Tensor {
        if (columns.length, rows.length) == (image.width, image.height) {
            return self(image, rows, columns).tensor
        }
        let result = Tensor([rows.part.count, columns.part.count, 3])
        image.pixels.withUnsafeBufferPointer {
            resample(
                bytes: $0.baseAddress, [image.height, image.width, 3], to: result.pointer, rows, columns,
                by: ck_resample)
        }
        return result
    }

    /// Resizes frames without clamping, so cubic kernels may exceed the original range.
    ///
    /// Shapes: `[H, W, C]` or `[F, H, W, C]`, channels-last, to the same rank.
    /// - Precondition: the method is not one of Pillow's for 8-bit images.
    package func callAsFunction(_ frames: Tensor, height: Int, width: Int) -> Tensor {
        precondition(!isPillow, "\(rawValue) resizes 8-bit images only")
        precondition(frames.rank == 3 || frames.rank == 4, "frames of shape \(frames.shape)")
        precondition(width > 0 && height > 0, "resize to \(width)x\(height)")
        let shape = Array(frames.shape.suffix(3))
        if (shape[0], shape[1]) == (height, width) { return frames }
        let result = Tensor(frames.shape.dropLast(3) + [height, width, shape[2]])
        for frame in 0..<frames.shape.dropLast(3).reduce(1, *) {
            resample(
                values: frames.pointer + frame * shape.reduce(1, *), shape,
                to: result.pointer + frame * height * width * shape[2], Extent(whole: height),
                Extent(whole: width), by: ck_resample)
        }
        return withExtendedLifetime(frames) { result }
    }

    /// Computes the weights of both axes, and runs a C kernel on ranges of output rows in parallel.
    ///
    /// - Parameter shape: `[H, W, C]` of the image, which is given either as `bytes` or as `values`.
    /// - Parameter kernel: takes the instruction set, the image with its weights, the first output row, the number of rows,
    ///   scratch memory, and the address of that first row.
    private func resample<Number, Written>(
        bytes: UnsafePointer<UInt8>? = nil, values: UnsafePointer<Float>? = nil, _ shape: [Int],
        to target: UnsafeMutablePointer<Written>, _ vertical: Extent, _ horizontal: Extent,
        by kernel:
            @Sendable (
                Int32, UnsafePointer<ck_resampling>?, Int, Int, UnsafeMutablePointer<Number>?,
                UnsafeMutablePointer<Written>?
            ) -> Void
    ) {
        let across = weights(from: shape[1], to: horizontal.length)
        let down = weights(from: shape[0], to: vertical.length)
        let (width, height) = (horizontal.part.count, vertical.part.count)
        nonisolated(unsafe) let image = ck_resampling(
            bytes: bytes, values: values, width: shape[1], channels: shape[2],
            across: across[horizontal.part],
            down: down[vertical.part])
        let (target, tier) = (Samples(target), Compute.current.tier.rawValue)
        Parallel.ranges(height, grain: 8) { rows in
            withUnsafePointer(to: image) { image in
                withUnsafeTemporaryAllocation(of: Number.self, capacity: ck_resampling_scratch(image)) {
                    kernel(
                        tier, image, rows.lowerBound, rows.count, $0.baseAddress,
                        target.base + rows.lowerBound * width * image.pointee.channels)
                }
            }
        }
        withExtendedLifetime((across, down)) {}
    }

    private func weights(from input: Int, to output: Int) -> AxisWeights {
        if input == output {
            // Each output position copies one input position.
            return AxisWeights((0..<input).map { $0..<$0 + 1 }, inputSize: input, isPillow) { _, weights in
                weights[0] = 1
            }
        }
        return switch self {
        case .pilBicubic, .pilBicubicFloat:
            .antialiased(from: input, to: output, .cubic(a: -0.5), precision: Double.self, isPillow)
        case .pilBilinear: .antialiased(from: input, to: output, .triangle, precision: Double.self, true)
        case .torchBilinearAntialias: .antialiased(from: input, to: output, .triangle, precision: Float.self)
        case .torchBicubicAntialias:
            .antialiased(from: input, to: output, .cubic(a: -0.5), precision: Float.self)
        case .torchBilinear: .interpolating(from: input, to: output, .triangle)
        case .torchBilinearAligned:
            .interpolating(from: input, to: output, .triangle, offset: 0, isAligned: true)
        case .tensorFlowBilinear: .interpolating(from: input, to: output, .triangle, offset: 0)
        case .torchBicubic: .interpolating(from: input, to: output, .cubic(a: -0.75))
        }
    }
}

/// An interpolation kernel, supported on [-radius, radius].
private enum ResizeFilter: Equatable {
    /// `1 - |x|`.
    case triangle
    /// Keys' cubic convolution with parameter `a`.
    case cubic(a: Double)

    var radius: Int { self == .triangle ? 1 : 2 }

    func callAsFunction<Real: BinaryFloatingPoint>(_ position: Real) -> Real {
        let x = abs(position)
        switch self {
        case .triangle: return x < 1 ? 1 - x : 0
        case .cubic(let parameter):
            let a = Real(parameter)
            if x < 1 { return ((a + 2) * x - (a + 3)) * x * x + 1 }
            return x < 2 ? (((x - 5) * x + 8) * x - 4) * a : 0
        }
    }
}

/// For every output position along one axis, the input positions it reads and their weights, as the kernels want them.
private final class AxisWeights {
    private let axis: ck_axis

    /// The weights of a range of output positions. Each weight takes 4 bytes, as a Float or as an Int32.
    subscript(part: Range<Int>) -> ck_axis {
        ck_axis(
            count: part.count, taps: axis.taps, starts: axis.starts + part.lowerBound,
            weights: axis.weights + 4 * part.lowerBound * axis.taps)
    }

    /// - Parameters:
    ///   - windows: the input positions of each output position.
    ///   - isQuantised: whether weights are in steps of 2^-22, rounded half away from zero, as Pillow has them.
    ///   - weigh: adds an output position's weights to zeros, one for each position of its window.
    init(
        _ windows: [Range<Int>], inputSize: Int, _ isQuantised: Bool,
        weigh: (Int, UnsafeMutableBufferPointer<Double>) -> Void
    ) {
        let width = windows.reduce(0) { max($0, $1.count) }
        let starts = UnsafeMutablePointer<Int>.allocate(capacity: windows.count)
        // Shorter windows are filled up with zeros; none reaches beyond the input.
        var exact = [Double](repeating: 0, count: windows.count * width)
        exact.withUnsafeMutableBufferPointer { exact in
            for (index, window) in windows.enumerated() {
                starts[index] = min(window.lowerBound, inputSize - width)
                let first = index * width + window.lowerBound - starts[index]
                weigh(index, exact.extracting(first..<first + window.count))
            }
        }
        let weights = UnsafeMutableRawPointer.allocate(byteCount: 4 * exact.count, alignment: 4)
        for (tap, weight) in exact.enumerated() {
            if isQuantised {
                let steps = (weight * 0x1p22).rounded(.toNearestOrAwayFromZero)
                weights.storeBytes(of: Int32(steps), toByteOffset: 4 * tap, as: Int32.self)
            } else {
                weights.storeBytes(of: Float(weight), toByteOffset: 4 * tap, as: Float.self)
            }
        }
        axis = ck_axis(count: windows.count, taps: width, starts: starts, weights: weights)
    }

    deinit {
        axis.starts.deallocate()
        axis.weights.deallocate()
    }

    /// The window grows with the reduction, so that every input sample counts:
    /// centre `(d + 0.5) r`, `r = in / out`, kernel stretched by `max(r, 1)`, weights normalised to sum 1.
    ///
    /// - Parameter precision: of positions and weights, `Double` in Pillow and `Float` in torch.
    static func antialiased<Real: BinaryFloatingPoint>(
        from inputSize: Int, to outputSize: Int, _ filter: ResizeFilter, precision: Real.Type,
        _ isQuantised: Bool = false
    ) -> AxisWeights {
        let ratio = Real(inputSize) / Real(outputSize)
        let stretch = max(ratio, 1)
        let support = Real(filter.radius) * stretch
        let inverse = 1 / stretch
        let centres = (0..<outputSize).map { (Real($0) + 0.5) * ratio }
        let windows = centres.map {
            max(0, Int($0 - support + 0.5))..<min(inputSize, Int($0 + support + 0.5))
        }
        return AxisWeights(windows, inputSize: inputSize, isQuantised) { position, weights in
            var sum: Real = 0
            for (tap, input) in windows[position].enumerated() {
                let weight = filter((Real(input) - centres[position] + 0.5) * inverse)
                weights[tap] = Double(weight)
                sum += weight
            }
            for tap in weights.indices { weights[tap] = Double(Real(weights[tap]) * (1 / sum)) }
        }
    }

    /// The window has a fixed size whatever the reduction; the triangle's source is clamped at 0, and positions
    /// outside the input count for its border. Computed in Float as torch does: at large positions its rounding moves
    /// the result more than everything else.
    ///
    /// - Parameters:
    ///   - offset: where in a pixel its position is, 0.5 in torch and 0 in TensorFlow 1.
    ///   - isAligned: whether the positions of the corner pixels stay in place.
    static func interpolating(
        from inputSize: Int, to outputSize: Int, _ filter: ResizeFilter, offset: Float = 0.5,
        isAligned: Bool = false
    ) -> AxisWeights {
        let ratio =
            isAligned
            ? Float(inputSize - 1) / Float(max(outputSize - 1, 1)) : Float(inputSize) / Float(outputSize)
        let taps = 1 - filter.radius...filter.radius
        let sources = (0..<outputSize).map { position in
            let source = max(
                (Float(position) + offset) * ratio - offset, filter == .triangle ? 0 : -.infinity)
            let base = Int(source.rounded(.down))
            return (base: base, fraction: source - Float(base))
        }
        func inside(_ input: Int) -> Int { min(max(input, 0), inputSize - 1) }
        let windows = sources.map {
            inside($0.base + taps.lowerBound)..<inside($0.base + taps.upperBound) + 1
        }
        return AxisWeights(windows, inputSize: inputSize, false) { position, weights in
            let (base, fraction) = sources[position]
            for tap in taps {
                weights[inside(base + tap) - windows[position].lowerBound] += Double(
                    filter(Float(tap) - fraction))
            }
        }
    }
}

/// A pointer that threads may share, because they only read from it or write to separate parts.
struct Samples<Element>: @unchecked Sendable {
    let base: UnsafeMutablePointer<Element>

    init(_ base: UnsafeMutablePointer<Element>) { self.base = base }
}

/// Computes sizes and offsets for resizing and cropping, as in the reference code.
///
/// Source: torchvision `Resize(int)` and `CenterCrop`.
package enum Framing {
    /// The size after scaling the short side to `length`. The long side is scaled by the same factor and rounded down.
    package static func shortSide(_ length: Int, width: Int, height: Int) -> (width: Int, height: Int) {
        let (short, long) = (min(width, height), max(width, height))
        guard short != length else { return (width, height) }
        let scaled = length * long / short
        return width <= height ? (length, scaled) : (scaled, length)
    }

    /// The size after reducing the longer side to `length`; smaller frames keep theirs. Both sides are rounded down.
    ///
    /// Source: VBench's imaging quality. Its products are rounded before they are truncated, so some longer sides become
    /// `length - 1`.
    package static func longerSide(atMost length: Int, width: Int, height: Int) -> (width: Int, height: Int) {
        let long = max(width, height)
        guard long > length else { return (width, height) }
        let scale = Double(length) / Double(long)
        return (max(1, Int(scale * Double(width))), max(1, Int(scale * Double(height))))
    }

    /// Start of a centred window of `length` on an axis of `size`: `(size - length) / 2`, rounded half to even. It is
    /// negative if the window is larger.
    package static func centreOffset(size: Int, length: Int) -> Int {
        // Padding puts the smaller half in front, so the window starts that far before the axis.
        if size < length { return -((length - size) / 2) }
        return Int((Double(size - length) / 2).rounded(.toNearestOrEven))
    }

    /// Crops a centred window of `width`×`height`. Parts outside the frames are zero.
    ///
    /// Shapes: `[H, W, C]` or `[F, H, W, C]` to the same rank.
    package static func centreCrop(_ frames: Tensor, width: Int, height: Int) -> Tensor {
        let shape = frames.shape
        let (rows, columns, channels) = (
            shape[shape.count - 3], shape[shape.count - 2], shape[shape.count - 1]
        )
        let count = shape.dropLast(3).reduce(1, *)
        let top = centreOffset(size: rows, length: height)
        let left = centreOffset(size: columns, length: width)
        if (rows, columns) == (height, width) { return frames }
        let result = Tensor(shape.dropLast(3) + [height, width, channels], filledWith: 0)
        let firstColumn = max(0, -left)
        let copied = max(0, min(columns - max(left, 0), width - firstColumn)) * channels
        for frame in 0..<count {
            for row in 0..<height where rows > row + top && row + top >= 0 {
                let source = frames.pointer + ((frame * rows + row + top) * columns + max(left, 0)) * channels
                let target = result.pointer + ((frame * height + row) * width + firstColumn) * channels
                target.update(from: source, count: copied)
            }
        }
        return withExtendedLifetime(frames) { result }
    }

    /// Crops a centred window of `width`×`height`. Parts outside the image are black.
    package static func centreCrop(_ image: RGBImage, width: Int, height: Int) -> RGBImage {
        image.window(
            x: centreOffset(size: image.width, length: width),
            y: centreOffset(size: image.height, length: height),
            width: width, height: height)
    }
}
