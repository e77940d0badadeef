import CKernels
import Tensor

/// An 8-bit RGB image with interleaved channels, in row-major order from the top.
public struct RGBImage: Sendable {
    public let width: Int
    public let height: Int
    /// `height * width * 3` bytes.
    public var pixels: [UInt8] {
        didSet { planes = nil }
    }
    /// What the bytes were converted from, for scalers that start there; nil for images that come from elsewhere or
    /// were changed.
    var planes: FramePlanes?

    public init(width: Int, height: Int, pixels: [UInt8]) {
        precondition(pixels.count == width * height * 3, "\(pixels.count) bytes for \(width)x\(height) RGB")
        (self.width, self.height, self.pixels) = (width, height, pixels)
    }
}

extension RGBImage: Hashable {
    public static func == (left: RGBImage, right: RGBImage) -> Bool {
        (left.width, left.height) == (right.width, right.height) && left.pixels == right.pixels
    }

    public func hash(into hasher: inout Hasher) {
        hasher.combine(width)
        hasher.combine(height)
        hasher.combine(pixels)
    }
}

extension RGBImage {
    /// The bytes as numbers 0…255, `[H, W, 3]`.
    package var tensor: Tensor { tensor(dividedBy: 1) }

    /// The bytes as numbers 0…255 / `divisor`, `[H, W, 3]`.
    package func tensor(dividedBy divisor: Float) -> Tensor {
        let result = Tensor([height, width, 3])
        let target = result.pointer
        pixels.withUnsafeBufferPointer { bytes in
            for index in bytes.indices { target[index] = Float(bytes[index]) / divisor }
        }
        return result
    }

    /// Converts `[H, W, 3]` values 0…255 to bytes: clamped, and rounded half to even. NaN becomes 0.
    package init(rounding values: Tensor) {
        precondition(values.rank == 3 && values.shape[2] == 3, "an image of shape \(values.shape)")
        let pixels = values.withElements { elements in
            elements.map { value in UInt8(value > 0 ? min(value, 255).rounded(.toNearestOrEven) : 0) }
        }
        self.init(width: values.shape[1], height: values.shape[0], pixels: pixels)
    }

    /// Converts `[H, W, 3]` values 0…1 to the bytes `⌊255 · x⌋`.
    package init(truncatingFractions values: Tensor) {
        let pixels = values.withElements { elements in elements.map { UInt8($0 * 255) } }
        self.init(width: values.shape[1], height: values.shape[0], pixels: pixels)
    }

    /// Resizes the image with linear interpolation, like FFmpeg's `scale` filter.
    ///
    /// Frames of decoded Y′CbCr video are scaled from their planes and converted to RGB in one pass. Chroma is then
    /// interpolated over two columns at a time. All other images (RGB, grey and palette formats, JPEG, arrays, and
    /// cropped or changed frames) are scaled from their RGB bytes by the same code. An image that already has the
    /// requested size is returned unchanged.
    ///
    /// Source: decord 0.6 with a given width and height. Its FFmpeg 4.1 scales linearly, whereas later versions scale
    /// cubically.
    /// - Precondition: the size is positive.
    package func scaledByFFmpeg(width: Int, height: Int) -> RGBImage {
        precondition(width > 0 && height > 0, "scale to \(width)x\(height)")
        if (width, height) == (self.width, self.height) { return self }
        return planes?.scaled(width: width, height: height)
            ?? PlaneScaler.bilinear(self, width: width, height: height)
    }

    /// Crops a window with its upper left corner at (x, y). Parts outside the image are black.
    package func window(x: Int, y: Int, width: Int, height: Int) -> RGBImage {
        if (x, y, width, height) == (0, 0, self.width, self.height) { return self }
        var canvas = ImageCanvas(width: width, height: height, background: .black)
        canvas.draw(self, x: -x, y: -y)
        return canvas.image
    }

    /// Mean of the absolute byte differences between neighbouring pixels of a row, 0…255.
    package var detail: Double {
        guard width > 1 else { return 0 }
        let (tier, line) = (Compute.current.tier.rawValue, 3 * width)
        let sum = pixels.withUnsafeBufferPointer { pixels in
            (0..<height).reduce(0) {
                let row = pixels.baseAddress! + $1 * line
                return $0 + ck_byte_differences(tier, row, row + 3, line - 3)
            }
        }
        return Double(sum) / Double((width - 1) * height * 3)
    }

    /// Mean of the absolute byte differences to an image of the same size, 0…255.
    package func meanAbsoluteDifference(to other: RGBImage) -> Double {
        Double(absoluteDifference(to: other)) / Double(max(pixels.count, 1))
    }
}

extension [RGBImage] {
    /// Frames of one size as an input of a `DeviceGraph`, `[B, H, W, 3]`.
    package var graphInput: Tensor {
        Tensor([count, self[0].height, self[0].width, 3], bytes: map(\.pixels))
    }
}
