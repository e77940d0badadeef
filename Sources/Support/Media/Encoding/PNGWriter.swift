import CImageIO
import Files

/// Encodes RGB images as 8-bit PNG. The same image always gives the same bytes (for one version of libpng and zlib).
public enum PNGWriter {
    /// Returns the bytes of a PNG file. Precondition: the image has pixels.
    package static func encode(_ image: RGBImage) -> [UInt8] {
        var file: [UInt8] = []
        let status = withUnsafeMutablePointer(to: &file) { file in
            cimage_png_encode(image.pixels, Int32(image.width), Int32(image.height), appendToArray, file)
        }
        // Every size from 1×1 on is valid, so only memory can run out.
        precondition(status == 0, "libpng cannot encode an image of \(image.width)×\(image.height)")
        return file
    }

    /// Writes a PNG file, which appears only when it is complete.
    ///
    /// Throws: `MediaError.unwritable`; `MediaError.unencodable` for an image without pixels.
    public static func write(_ image: RGBImage, to path: String) throws {
        guard !image.pixels.isEmpty else {
            throw MediaError.unencodable(
                path: path, found: "an image of \(image.width)×\(image.height) as PNG",
                advice: "Give it at least one pixel.")
        }
        try PartialFile.translating(MediaError.init) { try PartialFile.write(encode(image), to: path) }
    }
}

private func appendToArray(_ array: UnsafeMutableRawPointer?, bytes: UnsafePointer<UInt8>?, count: Int) {
    array?.assumingMemoryBound(to: [UInt8].self).pointee += UnsafeBufferPointer(start: bytes, count: count)
}
