/// Rows of videos under common titles, as the frames of one animation.
package struct VideoGrid {
    package struct Row {
        /// Empty for none.
        package var title: String
        /// The tiles of each video; none for a video that is missing.
        package var clips: [[RGBImage]]
        /// A text below each tile, in place of the title; empty for none.
        package var captions: [String] = []
        /// The columns that have an image in place of a video. They stay blank without one.
        package var imageColumns = 0..<0

        package init(title: String, clips: [[RGBImage]]) {
            self.title = title
            self.clips = clips
        }
    }

    package var rows: [Row] = []
    /// A remark on the whole picture, such as “demo weights”.
    package var remark = ""
    private let columnTitles: [String]
    private let tileWidth: Int
    private let tileHeight: Int

    /// Pixels of the picture: the width of a README on GitHub.
    private static let width = 830
    private static let largestTile = 192
    private static let gap = 8
    private static let ink = RGBColour(31, 35, 40)
    private static let muted = RGBColour(101, 109, 118)

    /// - Parameter aspectRatio: width over height of the videos. Others are fitted into that shape.
    package init(columnTitles: [String], aspectRatio: Double) {
        self.columnTitles = columnTitles
        tileWidth = min(Self.largestTile, (Self.width - Self.gap) / max(1, columnTitles.count) - Self.gap)
        tileHeight = max(16, min(Self.largestTile, Int((Double(tileWidth) / aspectRatio).rounded())))
    }

    /// The image at the size of a tile.
    package func tile(_ image: RGBImage) -> RGBImage {
        let ratio = min(Double(tileWidth) / Double(image.width), Double(tileHeight) / Double(image.height))
        return Resize.pilBicubic(
            image, width: max(1, Int(Double(image.width) * ratio)),
            height: max(1, Int(Double(image.height) * ratio)))
    }

    package func render() -> [RGBImage] {
        let line = LabelFont.lineHeight
        let titles = columnTitles.map { LabelFont.wrapped($0, width: tileWidth, lines: 3) }
        let width = max(
            Self.gap + columnTitles.count * (tileWidth + Self.gap), 2 * Self.gap + LabelFont.width(of: remark)
        )
        let header = Self.gap + line * (titles.map(\.count).max() ?? 0)
        // The lines below the tiles, by row and column. A row's title runs across all columns.
        let texts = rows.map { row in
            row.captions.isEmpty
                ? [LabelFont.wrapped(row.title, width: width - 2 * Self.gap, lines: 3)]
                : row.captions.map { LabelFont.wrapped($0, width: tileWidth, lines: 4) }
        }
        var tops = [header]
        for row in texts {
            let lines = row.map(\.count).max() ?? 0
            tops.append(tops[tops.count - 1] + tileHeight + Self.gap + line * lines)
        }
        let height = tops[rows.count] + (remark.isEmpty ? 0 : line)
        func x(_ column: Int) -> Int { Self.gap + column * (tileWidth + Self.gap) }
        var background = ImageCanvas(width: width, height: height)
        background.text(remark, x: Self.gap, y: height - line - 2, Self.muted)
        for (column, lines) in titles.enumerated() {
            for (index, text) in lines.enumerated() {
                background.text(text, x: x(column), y: header - (lines.count - index) * line - 2, Self.ink)
            }
        }
        for (index, row) in rows.enumerated() {
            let y = tops[index]
            for (column, lines) in texts[index].enumerated() {
                for (number, text) in lines.enumerated() {
                    background.text(text, x: x(column), y: y + tileHeight + 2 + number * line, Self.muted)
                }
            }
            for column in row.clips.indices
            where row.clips[column].isEmpty && !row.imageColumns.contains(column) {
                background.text("no video", x: x(column), y: y + (tileHeight - line) / 2, Self.muted)
            }
        }
        let count = rows.flatMap(\.clips).map(\.count).max() ?? 0
        return (0..<count).map { frame in
            var canvas = background
            for (index, row) in rows.enumerated() {
                for (column, clip) in row.clips.enumerated() where !clip.isEmpty {
                    canvas.draw(clip[min(frame, clip.count - 1)], x: x(column), y: tops[index])
                }
            }
            return canvas.image
        }
    }
}
