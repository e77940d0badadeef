import Foundation
import Media

/// A folder that is removed with the value; its name has a space.
package final class Workspace: Sendable {
    package let folder: String

    package init() throws {
        folder = URL(fileURLWithPath: NSTemporaryDirectory()).path + "/i2vbench cli " + UUID().uuidString
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    package func path(_ name: String) -> String { folder + "/" + name }

    package func write(_ text: String, to name: String) throws {
        try text.write(toFile: path(name), atomically: true, encoding: .utf8)
    }

    /// Writes a small clip and returns its path.
    package func clip(_ name: String, frames: Int = 6, start: Int = 0, width: Int = 64, height: Int = 48)
        throws
        -> String
    {
        let images = (0..<frames).map { frame in
            // The ramp repeats after 256 pixels, and a loop over a large frame is slow without optimisation.
            let count = width * height * 3
            var pixels = (0..<256 * 3).map { UInt8(truncatingIfNeeded: $0 / 3 + frame * 2 + start) }
            while pixels.count < count { pixels += pixels }
            return RGBImage(width: width, height: height, pixels: Array(pixels[..<count]))
        }
        try VideoWriter.write(images, to: path(name), frameRate: FrameRate(8))
        return path(name)
    }
}
