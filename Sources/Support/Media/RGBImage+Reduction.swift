extension RGBImage {
    /// The picture that a reduction keeps of this frame.
    ///
    /// - Precondition: the frame has the size of the reduction's source.
    package func reduced(by reduction: FrameReduction) -> RGBImage {
        let area = reduction.window
        let part = window(x: area.x, y: area.y, width: area.width, height: area.height)
        let scaled = Resize.pilBicubic(part, width: reduction.result.width, height: reduction.result.height)
        return reduction.isSoftened ? scaled.softened : scaled
    }

    /// The part of an input image that a reduction keeps of the video, at the image's own resolution.
    ///
    /// The image has to show what the source of the reduction shows.
    package func part(keptBy reduction: FrameReduction) -> RGBImage {
        let area = reduction.window
        let source = reduction.source
        return window(
            x: area.x * width / source.width, y: area.y * height / source.height,
            width: max(1, area.width * width / source.width),
            height: max(1, area.height * height / source.height))
    }

    /// Blurs with the kernel [1, 2, 1] / 4 along both axes, and repeats the borders.
    ///
    /// It removes the finest detail, which is where a scaled frame differs from one that was stored at this size.
    private var softened: RGBImage {
        let line = 3 * width
        var result = [UInt8](repeating: 0, count: pixels.count)
        var columnSums = [Int](repeating: 0, count: line)
        for row in 0..<height {
            let above = max(row - 1, 0) * line
            let below = min(row + 1, height - 1) * line
            let start = row * line
            for index in 0..<line {
                columnSums[index] =
                    Int(pixels[above + index]) + 2 * Int(pixels[start + index]) + Int(pixels[below + index])
            }
            for index in 0..<line {
                let left = columnSums[index >= 3 ? index - 3 : index]
                let right = columnSums[index + 3 < line ? index + 3 : index]
                result[start + index] = UInt8((left + 2 * columnSums[index] + right + 8) / 16)
            }
        }
        return RGBImage(width: width, height: height, pixels: result)
    }
}
