/// An image with rows of labelled frames.
package struct ContactSheet: Sendable {
    /// A label and the frames beside it.
    package struct Row: Sendable {
        package var label: String
        package var images: [RGBImage]

        package init(label: String, images: [RGBImage]) {
            (self.label, self.images) = (label, images)
        }
    }

    package var rows: [Row]
    package var columnTitles: [String]
    /// A remark on the whole sheet, such as “demo weights”. It is drawn above the labels.
    package var remark = ""

    /// Height of the frames in pixels. Small frames are enlarged by a whole factor, without interpolation.
    private static let tileHeight = 128
    private static let gap = 8
    private static let labelWidth = 238
    private static let ink = RGBColour(31, 35, 40)
    private static let muted = RGBColour(101, 109, 118)
    private static let faint = RGBColour(208, 215, 222)

    package init(rows: [Row], columnTitles: [String]) {
        (self.rows, self.columnTitles) = (rows, columnTitles)
    }

    /// Draws the sheet, with titles above the columns and labels at the left. Missing frames stay empty.
    package func render() -> RGBImage {
        let tiles = rows.map { $0.images.map(tile) }
        let columns = max(columnTitles.count, tiles.map(\.count).max() ?? 0)
        let widths = (0..<columns).map { column in
            let widest =
                tiles.compactMap { $0.count > column ? $0[column].width : nil }.max() ?? Self.tileHeight
            let title = column < columnTitles.count ? columnTitles[column] : ""
            return max(widest, LabelFont.width(of: title))
        }
        let header = LabelFont.lineHeight + Self.gap
        let width = Self.gap * (columns + 2) + Self.labelWidth + widths.reduce(0, +)
        let height = Self.gap + header + rows.count * (Self.tileHeight + Self.gap)
        var canvas = ImageCanvas(width: width, height: height)
        for line in LabelFont.wrapped(remark, width: Self.labelWidth, lines: 1) {
            canvas.text(line, x: Self.gap, y: Self.gap, Self.muted)
        }
        var x = 2 * Self.gap + Self.labelWidth
        for (column, columnWidth) in widths.enumerated() {
            if column < columnTitles.count {
                canvas.text(columnTitles[column], x: x, y: Self.gap, Self.ink)
            }
            x += columnWidth + Self.gap
        }
        for (index, row) in tiles.enumerated() {
            let y = Self.gap + header + index * (Self.tileHeight + Self.gap)
            draw(rows[index].label, row, y: y, widths, on: &canvas)
        }
        return canvas.image
    }

    private func draw(
        _ label: String, _ tiles: [RGBImage], y: Int, _ widths: [Int], on canvas: inout ImageCanvas
    ) {
        let step = LabelFont.lineHeight
        let lines = LabelFont.wrapped(label, width: Self.labelWidth, lines: Self.tileHeight / step)
        for (line, text) in lines.enumerated() {
            canvas.text(text, x: Self.gap, y: y + line * step, Self.ink)
        }
        var x = 2 * Self.gap + Self.labelWidth
        for (tile, width) in zip(tiles, widths) {
            let top = y + (Self.tileHeight - tile.height) / 2
            canvas.draw(tile, x: x, y: top)
            canvas.border(x: x - 1, y: top - 1, width: tile.width + 2, height: tile.height + 2, Self.faint)
            x += width + Self.gap
        }
    }

    /// The frame magnified by the largest whole factor that fits, or reduced to the tile's height; very wide
    /// frames are bounded by three times that height.
    private func tile(_ image: RGBImage) -> RGBImage {
        let limit = 3 * Self.tileHeight
        let factor = min(Self.tileHeight / image.height, limit / image.width)
        if factor >= 1 { return image.magnified(by: factor) }
        let ratio = min(Double(Self.tileHeight) / Double(image.height), Double(limit) / Double(image.width))
        return Resize.pilBicubic(
            image, width: max(1, Int((Double(image.width) * ratio).rounded())),
            height: max(1, Int((Double(image.height) * ratio).rounded())))
    }
}

extension RGBImage {
    /// Enlarges the image by repeating every pixel `factor` times in both directions.
    package func magnified(by factor: Int) -> RGBImage {
        guard factor > 1 else { return self }
        var result: [UInt8] = []
        result.reserveCapacity(pixels.count * factor * factor)
        for row in 0..<height {
            var line: [UInt8] = []
            for column in 0..<width {
                let start = (row * width + column) * 3
                for _ in 0..<factor { line += pixels[start..<start + 3] }
            }
            for _ in 0..<factor { result += line }
        }
        return RGBImage(width: width * factor, height: height * factor, pixels: result)
    }
}
