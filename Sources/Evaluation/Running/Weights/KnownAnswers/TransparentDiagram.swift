import CZlib
import Foundation
import Media
import Store

/// The diagram of CLIP's README, as Pillow resizes it.
///
/// It is partly transparent, and Pillow weights colours by their alpha while it resizes. Our decoders drop alpha, so this
/// reads the file itself. Its hash is known: a PNG file with four bytes a pixel, not interlaced.
///
/// Source: PNG specification, sections 5 and 9.
enum TransparentDiagram {
    private static let width = 2162
    private static let height = 762

    /// Reads the diagram and resizes it to a height of 224, so that CLIP's preprocessing only crops it.
    static func resized(at path: String) throws -> RGBImage {
        let pixels = try rgba(at: path)
        var colours: [UInt8] = []
        var alphas: [UInt8] = []
        for start in stride(from: 0, to: pixels.count, by: 4) {
            let alpha = pixels[start + 3]
            for channel in 0..<3 {
                let weighted: Int = Int(pixels[start + channel]) * Int(alpha)
                colours.append(UInt8((weighted + 127) / 255))
                alphas.append(alpha)
            }
        }
        let small = [colours, alphas].map {
            Resize.pilBicubic(
                RGBImage(width: width, height: height, pixels: $0), width: 224 * width / height, height: 224)
        }
        let unweighted = zip(small[0].pixels, small[1].pixels).map { colour, alpha in
            alpha == 0 ? colour : UInt8(clamping: 255 * Int(colour) / Int(alpha))
        }
        return RGBImage(width: small[0].width, height: small[0].height, pixels: unweighted)
    }

    private static func rgba(at path: String) throws -> [UInt8] {
        let file = [UInt8](try Data(contentsOf: URL(fileURLWithPath: path)))
        var packed: [UInt8] = []
        var position = 8
        while position + 12 <= file.count {
            let length = file[position..<position + 4].reduce(0) { $0 << 8 | Int($1) }
            if file[position + 4..<position + 8].elementsEqual("IDAT".utf8) {
                packed += file[(position + 8)...].prefix(length)
            }
            position += length + 12
        }
        let stride = 4 * width
        var rows = [UInt8](repeating: 0, count: (stride + 1) * height)
        var count = uLongf(rows.count)
        guard uncompress(&rows, &count, packed, uLong(packed.count)) == Z_OK, count == rows.count else {
            throw Reason.other("\(path) is not the expected image")
        }
        var pixels = [UInt8](repeating: 0, count: stride * height)
        for index in pixels.indices {
            let row = index / stride
            let hasLeft = index % stride >= 4
            let prediction = predicted(
                filter: rows[row * (stride + 1)], left: hasLeft ? Int(pixels[index - 4]) : 0,
                above: row > 0 ? Int(pixels[index - stride]) : 0,
                corner: hasLeft && row > 0 ? Int(pixels[index - stride - 4]) : 0)
            pixels[index] = rows[index + row + 1] &+ UInt8(prediction)
        }
        return pixels
    }

    private static func predicted(filter: UInt8, left: Int, above: Int, corner: Int) -> Int {
        switch filter {
        case 1: return left
        case 2: return above
        case 3: return (left + above) / 2
        case 4:
            let estimate = left + above - corner
            let nearer = abs(estimate - left) <= abs(estimate - above) ? left : above
            return abs(estimate - nearer) <= abs(estimate - corner) ? nearer : corner
        default: return 0
        }
    }
}
