import Tensor

extension RGBImage {
    /// Resizes the image like OpenCV's `resize` with `INTER_LINEAR`: bilinear in fixed point, without antialiasing.
    ///
    /// Source: OpenCV 4.11 on x86-64, whose bytes it gives.
    /// - Precondition: the size is positive.
    package func scaledByOpenCV(width: Int, height: Int) -> RGBImage {
        precondition(width > 0 && height > 0, "scale to \(width)x\(height)")
        if (width, height) == (self.width, self.height) { return self }
        let columns = LinearTaps.all(from: self.width, to: width, flattensBorder: true)
        let rows = LinearTaps.all(from: self.height, to: height, flattensBorder: false)
        let line = 3 * self.width
        var result = [UInt8](repeating: 0, count: width * height * 3)
        var target = 0
        for row in rows {
            for column in columns {
                for channel in 0..<3 {
                    func along(_ source: Int) -> Int {
                        let start = source * line + channel
                        return column.firstWeight * Int(pixels[start + 3 * column.first])
                            + column.secondWeight * Int(pixels[start + 3 * column.second])
                    }
                    let upper = (row.firstWeight * (along(row.first) >> 4)) >> 16
                    let lower = (row.secondWeight * (along(row.second) >> 4)) >> 16
                    result[target] = UInt8(clamping: (upper + lower + 2) >> 2)
                    target += 1
                }
            }
        }
        return RGBImage(width: width, height: height, pixels: result)
    }
}

/// The two source positions of one output position, with weights in steps of 1/2048.
private struct LinearTaps {
    let first: Int
    let second: Int
    let firstWeight: Int
    let secondWeight: Int

    /// - Parameter flattensBorder: whether one position gets all the weight at the border, as it does along rows.
    static func all(from input: Int, to output: Int, flattensBorder: Bool) -> [LinearTaps] {
        (0..<output).map { position in
            let source = Float((Double(position) + 0.5) * (Double(input) / Double(output)) - 0.5)
            let base = Int(source.rounded(.down))
            let isFlat = flattensBorder && (base < 0 || base >= input - 1)
            let fraction = isFlat ? 0 : source - Float(base)
            return LinearTaps(
                first: min(max(base, 0), input - 1), second: min(max(base + 1, 0), input - 1),
                firstWeight: Int((2048 * (1 - fraction)).rounded(.toNearestOrEven)),
                secondWeight: Int((2048 * fraction).rounded(.toNearestOrEven)))
        }
    }
}

extension Preprocessing {
    /// Human action: OpenCV's bilinear resize to a short side of 8/7 of `side`, centre crop.
    package static let umt = Preprocessing("umt", .imageNet) { umtCrop($0, side: $1).tensor }

    package static func umtCrop(_ frame: RGBImage, side: Int) -> RGBImage {
        let size = Framing.shortSide(side * 8 / 7, width: frame.width, height: frame.height)
        return Framing.centreCrop(
            frame.scaledByOpenCV(width: size.width, height: size.height), width: side, height: side)
    }
}
