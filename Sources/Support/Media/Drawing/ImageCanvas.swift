/// Draws rectangles, images and small text on an image. Parts outside the image are clipped.
package struct ImageCanvas: Sendable {
    package let width: Int
    package let height: Int
    private var pixels: [UInt8]

    package init(width: Int, height: Int, background: RGBColour = .white) {
        precondition(width > 0 && height > 0, "a canvas of \(width)x\(height)")
        (self.width, self.height) = (width, height)
        pixels = [UInt8](repeating: background.red, count: width * height * 3)
        if background.green != background.red || background.blue != background.red {
            fill(x: 0, y: 0, width: width, height: height, background)
        }
    }

    package var image: RGBImage { RGBImage(width: width, height: height, pixels: pixels) }

    package mutating func fill(x: Int, y: Int, width: Int, height: Int, _ colour: RGBColour) {
        let columns = max(x, 0)..<max(max(x, 0), min(x + width, self.width))
        for row in max(y, 0)..<max(max(y, 0), min(y + height, self.height)) {
            for column in columns {
                let start = (row * self.width + column) * 3
                pixels[start] = colour.red
                pixels[start + 1] = colour.green
                pixels[start + 2] = colour.blue
            }
        }
    }

    /// Draws a border of `thickness` pixels inside the rectangle.
    package mutating func border(
        x: Int, y: Int, width: Int, height: Int, thickness: Int = 1, _ colour: RGBColour
    ) {
        fill(x: x, y: y, width: width, height: thickness, colour)
        fill(x: x, y: y + height - thickness, width: width, height: thickness, colour)
        fill(x: x, y: y, width: thickness, height: height, colour)
        fill(x: x + width - thickness, y: y, width: thickness, height: height, colour)
    }

    package mutating func draw(_ image: RGBImage, x: Int, y: Int) {
        let columns = max(0, -x)..<max(max(0, -x), min(image.width, width - x))
        for row in 0..<image.height where row + y >= 0 && row + y < height {
            let source = (row * image.width + columns.lowerBound) * 3
            let target = ((row + y) * width + columns.lowerBound + x) * 3
            pixels.replaceSubrange(
                target..<target + columns.count * 3, with: image.pixels[source..<source + columns.count * 3])
        }
    }

    /// Draws a line of text in ``LabelFont``, with the upper left corner of the line at (x, y).
    package mutating func text(_ text: String, x: Int, y: Int, _ colour: RGBColour = .black) {
        var origin = x
        for glyph in LabelFont.glyphs(of: text) {
            for (index, coverage) in glyph.coverage.enumerated() where coverage > 0 {
                blend(
                    colour, opacity: Int(coverage), x: origin + glyph.left + index % glyph.width,
                    y: y + glyph.top + index / glyph.width)
            }
            origin += glyph.advance
        }
    }

    /// - Parameter opacity: 0 to 255.
    private mutating func blend(_ colour: RGBColour, opacity: Int, x: Int, y: Int) {
        guard (0..<width).contains(x), (0..<height).contains(y) else { return }
        let start = (y * width + x) * 3
        for (index, ink) in zip(start..., [colour.red, colour.green, colour.blue]) {
            let sum = Int(ink) * opacity + Int(pixels[index]) * (255 - opacity)
            pixels[index] = UInt8((sum + 127) / 255)
        }
    }
}

package struct RGBColour: Sendable, Hashable {
    package var red: UInt8
    package var green: UInt8
    package var blue: UInt8

    package init(_ red: UInt8, _ green: UInt8, _ blue: UInt8) {
        (self.red, self.green, self.blue) = (red, green, blue)
    }

    package static let white = RGBColour(255, 255, 255)
    package static let black = RGBColour(0, 0, 0)
}
