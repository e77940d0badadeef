import Media

extension Workspace {
    /// Writes a small clip and returns its path.
    func clip(_ name: String, frames: Int = 6, start: Int = 0, width: Int = 64, height: Int = 48) throws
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
