import CZlib
import Foundation

/// An animated PNG with fewer than 8 bits a pixel, in colours of a palette or in grey.
///
/// libav 5 misreads the frames of such files that replace only a part of the picture. As everywhere, alpha is dropped in
/// the end.
/// Source: PNG specification, third edition, sections 9 and 11.3.6.
final class PackedPNGSource: FrameSource {
    /// A frame as its `fcTL` chunk describes it.
    private struct Frame {
        var (x, y, width, height): (Int, Int, Int, Int)
        var seconds: Double
        /// What follows it: 0 leaves the picture, 1 clears the part, 2 brings back what was there before.
        var disposal: Int
        /// Whether transparent pixels show what was there before.
        var isBlended: Bool
        var data = Data()
    }

    private(set) var properties: MediaProperties
    private let path: String
    private let depth: Int
    /// Red, green, blue and alpha of every value.
    private var colours: [SIMD4<UInt8>]
    private var frames: [Frame] = []
    private var picture: [SIMD4<UInt8>]
    private var index = 0
    private var seconds = 0.0
    private var traits = HiddenTraits()

    init(path: String) throws {
        self.path = path
        let bytes = try FileBytes.all(of: path)
        func number(_ offset: Int, _ width: Int) -> Int { Self.number(bytes, offset, width) }
        guard bytes.count > 33, number(8, 4) == 13 else {
            throw MediaError.notMedia(path: path, found: "a damaged PNG file")
        }
        let (width, height) = (number(16, 4), number(20, 4))
        try MediaError.checkSize(width: width, height: height, path: path)
        let (bits, isGrey) = (Int(bytes[24]), bytes[25] == 0)
        guard [1, 2, 4].contains(bits), isGrey || bytes[25] == 3, bytes[28] == 0 else {
            throw MediaError.unsupported(
                path: path, found: "an interlaced animation of \(bits) bits a pixel",
                advice: "Save it without interlacing.")
        }
        depth = bits
        let last = (1 << bits) - 1
        colours = (0...last).map {
            let level = isGrey ? UInt8($0 * 255 / last) : 0
            return SIMD4(level, level, level, 255)
        }
        picture = Array(repeating: SIMD4(repeating: 0), count: width * height)
        properties = MediaProperties(width: width, height: height, codec: "apng", pixelFormat: "pal8")
        try readChunks(bytes, isGrey: isGrey)
        let duration = frames.reduce(0) { $0 + $1.seconds }
        properties.declaredFrames = frames.count
        properties.duration = duration
        properties.frameRate =
            duration > Double(frames.count) / 1e5 ? FrameRate(Double(frames.count) / duration) : nil
    }

    /// A number of `width` bytes, the highest first.
    private static func number(_ bytes: [UInt8], _ offset: Int, _ width: Int) -> Int {
        bytes[offset..<offset + width].reduce(0) { $0 << 8 | Int($1) }
    }

    /// Takes the palette and the frames.
    private func readChunks(_ bytes: [UInt8], isGrey: Bool) throws {
        func number(_ offset: Int, _ width: Int) -> Int { Self.number(bytes, offset, width) }
        var (position, isWhole) = (8, false)
        while position + 12 <= bytes.count {
            let (length, start) = (number(position, 4), position + 8)
            guard length <= bytes.count - start - 4 else { break }
            let contents = bytes[start..<start + length]
            switch String(decoding: bytes[position + 4..<start], as: UTF8.self) {
            case "PLTE":
                for (entry, colour) in colours.indices.prefix(length / 3).enumerated() {
                    let place = start + 3 * entry
                    colours[colour] = SIMD4(bytes[place], bytes[place + 1], bytes[place + 2], 255)
                }
            case "tRNS" where isGrey && length >= 2: colours[number(start, 2) & (colours.count - 1)].w = 0
            case "tRNS":
                for (entry, alpha) in contents.prefix(colours.count).enumerated() { colours[entry].w = alpha }
            case "fcTL" where length == 26:
                let frame = Frame(
                    x: number(start + 12, 4), y: number(start + 16, 4), width: number(start + 4, 4),
                    height: number(start + 8, 4),
                    seconds: Double(number(start + 20, 2)) / Double(max(number(start + 22, 2), 1)),
                    disposal: Int(bytes[start + 24]), isBlended: bytes[start + 25] == 1)
                guard frame.width > 0, frame.height > 0, frame.x + frame.width <= properties.width,
                    frame.y + frame.height <= properties.height
                else {
                    throw MediaError.notMedia(
                        path: path, found: "a PNG animation with a frame beyond its picture")
                }
                frames.append(frame)
            // The picture that comes before all frames is for programs that know no animations.
            case "IDAT" where !frames.isEmpty: frames[frames.count - 1].data += contents
            case "fdAT" where !frames.isEmpty: frames[frames.count - 1].data += contents.dropFirst(4)
            case "IEND": isWhole = true
            default: break
            }
            position = start + length + 4
        }
        guard isWhole else {
            throw MediaError.truncated(path: path, framesRead: 0, reason: "the end mark is missing")
        }
    }

    func nextFrame() throws -> VideoFrame? {
        guard index < frames.count else {
            traits.end(at: seconds)
            properties.traits = traits.all(frames: index, declared: frames.count, tick: 0.001)
            return nil
        }
        let (frame, before) = (frames[index], picture)
        let values = try values(of: frame)
        for row in 0..<frame.height {
            for column in 0..<frame.width {
                let place = (frame.y + row) * properties.width + frame.x + column
                let colour = colours[Int(values[row * frame.width + column])]
                picture[place] = frame.isBlended ? Self.blended(colour, over: picture[place]) : colour
            }
        }
        let shown = picture
        let image = RGBImage(
            width: properties.width, height: properties.height, pixels: shown.flatMap { [$0.x, $0.y, $0.z] })
        if frame.disposal == 2, index > 0 {
            picture = before
        } else if frame.disposal > 0 {
            for row in frame.y..<frame.y + frame.height {
                let start = row * properties.width + frame.x
                for place in start..<start + frame.width { picture[place] = SIMD4(repeating: 0) }
            }
        }
        traits.add(seconds: seconds, isTransparent: shown.contains { $0.w < 255 })
        defer { (index, seconds) = (index + 1, seconds + frame.seconds) }
        return VideoFrame(image: image, seconds: seconds)
    }

    private static func blended(_ colour: SIMD4<UInt8>, over below: SIMD4<UInt8>) -> SIMD4<UInt8> {
        guard colour.w < 255, below.w > 0 else { return colour }
        let (own, rest) = (Double(colour.w) / 255, Double(below.w) / 255 * (1 - Double(colour.w) / 255))
        func mixed(_ channel: Int) -> UInt8 {
            UInt8(((Double(colour[channel]) * own + Double(below[channel]) * rest) / (own + rest)).rounded())
        }
        return SIMD4(mixed(0), mixed(1), mixed(2), UInt8(((own + rest) * 255).rounded()))
    }

    /// The values of a frame's pixels, row by row: inflated, without the rows' filters, a byte each.
    private func values(of frame: Frame) throws -> [UInt8] {
        let line = (frame.width * depth + 7) / 8
        var rows = [UInt8](repeating: 0, count: frame.height * (line + 1))
        var count = uLong(rows.count)
        let status = frame.data.withUnsafeBytes { data in
            uncompress(&rows, &count, data.bindMemory(to: UInt8.self).baseAddress, uLong(data.count))
        }
        guard status == Z_OK, count == rows.count else {
            throw MediaError.truncated(path: path, framesRead: index, reason: "the next frame is damaged")
        }
        var values = [UInt8](repeating: 0, count: frame.width * frame.height)
        var above = [UInt8](repeating: 0, count: line)
        for row in 0..<frame.height {
            let start = row * (line + 1)
            var (left, corner): (UInt8, UInt8) = (0, 0)
            for place in 0..<line {
                let up = above[place]
                let predicted: UInt8 =
                    switch rows[start] {
                    case 1: left
                    case 2: up
                    case 3: UInt8((Int(left) + Int(up)) / 2)
                    case 4: UInt8(PNGWriter.paeth(Int16(left), Int16(up), Int16(corner)))
                    default: 0
                    }
                left = rows[start + 1 + place] &+ predicted
                (corner, above[place]) = (up, left)
            }
            for column in 0..<frame.width {
                let bit = column * depth
                values[row * frame.width + column] =
                    above[bit / 8] >> UInt8(8 - depth - bit % 8) & UInt8(1 << depth - 1)
            }
        }
        return values
    }
}
