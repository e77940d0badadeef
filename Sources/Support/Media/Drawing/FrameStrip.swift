/// Two frames of a video side by side, and their difference.
package struct FrameStrip: Sendable {
    private let earlier: RGBImage
    private let later: RGBImage

    /// The factor on differences, which are otherwise hard to see.
    package static let gain = 3
    private static let longestSide = 224
    private static let gap = 6

    package init(earlier: RGBImage, later: RGBImage) {
        let ratio = Double(Self.longestSide) / Double(max(later.width, later.height))
        func tile(_ image: RGBImage) -> RGBImage {
            if ratio >= 1, image.width == later.width, image.height == later.height {
                return image.magnified(by: Int(ratio))
            }
            let scale = ratio >= 1 ? ratio.rounded(.down) : ratio
            return Resize.pilBicubic(
                image, width: max(1, Int(Double(later.width) * scale)),
                height: max(1, Int(Double(later.height) * scale)))
        }
        self.earlier = tile(earlier)
        self.later = tile(later)
    }

    /// - Parameter titles: of the two frames.
    package func render(titles: [String]) -> RGBImage {
        let pixels = zip(earlier.pixels, later.pixels).map {
            UInt8(clamping: Self.gain * abs(Int($0) - Int($1)))
        }
        let tiles = [earlier, later, RGBImage(width: later.width, height: later.height, pixels: pixels)]
        let labels = titles + ["difference ×\(Self.gain)"]
        let column = labels.map(LabelFont.width).reduce(later.width, max) + Self.gap
        let top = LabelFont.lineHeight + Self.gap
        var canvas = ImageCanvas(
            width: Self.gap + tiles.count * column, height: top + later.height + Self.gap)
        for (place, (tile, label)) in zip(tiles, labels).enumerated() {
            canvas.text(label, x: Self.gap + place * column, y: Self.gap / 2)
            canvas.draw(tile, x: Self.gap + place * column, y: top)
        }
        return canvas.image
    }
}
