import CZlib
import Files

/// Encodes RGB images as 8-bit PNG. The same image always gives the same bytes (for one version of zlib).
public enum PNGWriter {
    /// Returns the bytes of a PNG file.
    package static func encode(_ image: RGBImage) -> [UInt8] {
        var bytes: [UInt8] = [0x89, 0x50, 0x4E, 0x47, 0x0D, 0x0A, 0x1A, 0x0A]
        append("IHDR", bigEndian(image.width) + bigEndian(image.height) + [8, 2, 0, 0, 0], to: &bytes)
        // Filtered rows repeat little but runs of one byte; looking for more takes several times as long.
        append("IDAT", Deflate.runs(filtered(image)), to: &bytes)
        append("IEND", [], to: &bytes)
        return bytes
    }

    /// Writes a PNG file, which appears only when it is complete. Throws: `MediaError.unwritable`.
    public static func write(_ image: RGBImage, to path: String) throws {
        try PartialFile.translating(MediaError.init) { try PartialFile.write(encode(image), to: path) }
    }

    private static func append(_ kind: String, _ content: [UInt8], to bytes: inout [UInt8]) {
        let body = Array(kind.utf8) + content
        bytes += bigEndian(content.count) + body
        bytes += bigEndian(Int(crc32_z(0, body, body.count)))
    }

    private static func bigEndian(_ value: Int) -> [UInt8] {
        (0..<4).map { UInt8(truncatingIfNeeded: value >> (24 - 8 * $0)) }
    }

    /// Every row with the filter that leaves the smallest numbers.
    private static func filtered(_ image: RGBImage) -> [UInt8] {
        let stride = image.width * 3
        var result: [UInt8] = []
        result.reserveCapacity((stride + 1) * image.height)
        // Three bytes on the left stand for the pixel before the first.
        var above = [UInt8](repeating: 0, count: stride + 3)
        for row in 0..<image.height {
            let current = [0, 0, 0] + image.pixels[row * stride..<(row + 1) * stride]
            let candidates = [
                residues(current, above) { _, _, _ in 0 }, residues(current, above) { left, _, _ in left },
                residues(current, above) { _, up, _ in up },
                residues(current, above) { left, up, _ in (left &+ up) >> 1 },
                residues(current, above, paeth),
            ]
            let costs = candidates.map { $0.reduce(0 as Int32) { $0 &+ abs(Int32(Int8(bitPattern: $1))) } }
            let best = costs.firstIndex(of: costs.min() ?? 0) ?? 0
            result.append(UInt8(best))
            result += candidates[best]
            above = current
        }
        return result
    }

    /// What a prediction from the neighbours leaves of a row. In short numbers, of which many are computed at once.
    @inline(__always)
    private static func residues(
        _ row: [UInt8], _ above: [UInt8], _ predict: (_ left: Int16, _ up: Int16, _ corner: Int16) -> Int16
    ) -> [UInt8] {
        let size = row.count - 3
        return [UInt8](unsafeUninitializedCapacity: size) { target, count in
            row.withUnsafeBufferPointer { row in
                above.withUnsafeBufferPointer { above in
                    for index in 0..<size {
                        let prediction = predict(
                            Int16(row[index]), Int16(above[index + 3]), Int16(above[index]))
                        target[index] = row[index + 3] &- UInt8(truncatingIfNeeded: prediction)
                    }
                }
            }
            count = size
        }
    }

    /// The neighbour nearest to left + up - corner.
    @inline(__always)
    static func paeth(_ left: Int16, _ up: Int16, _ corner: Int16) -> Int16 {
        let toLeft = abs(up &- corner)
        let toUp = abs(left &- corner)
        let toCorner = abs(left &+ up &- 2 &* corner)
        return toLeft <= toUp && toLeft <= toCorner ? left : toUp <= toCorner ? up : corner
    }
}
