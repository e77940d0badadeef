import Hashing

extension VideoReader {
    /// The number of frames that a video shows.
    ///
    /// Cost: reads the packets of a file, and decodes them only where a packet need not be one frame.
    ///
    /// - Parameter limit: decoding stops here, so a longer video may get this length.
    package static func length(of path: String, upTo limit: Int) throws -> Int {
        let media = MediaPath(path)
        if let index = try PacketIndex.of(media.file), index.arePacketsFrames,
            !index.holdsFrames || media.moment != nil
        {
            guard let moment = media.moment else { return index.packets }
            // Decoding says why a moment has no frames.
            if let count = try index.length(of: moment, in: media.file), count > 0 { return count }
        }

        let reader = try VideoReader(path: path)
        if !media.canStateFrameRate, let listed = reader.properties.declaredFrames { return listed }
        while reader.frameCount < limit, try reader.next() != nil {}
        return reader.frameCount
    }
}

/// How long a whole video is, found without decoding a file that may last hours. It can be a few frames off.
package struct VideoExtent: Sendable, Codable {
    package let frames: Int
    /// From the start of the file to the end of the last frame; nil for arrays and folders of frames.
    package let seconds: Double?

    /// - Throws: `MediaError`.
    package static func of(_ path: String) throws -> VideoExtent {
        let file = MediaPath(path).file
        if let index = try PacketIndex.of(file) {
            return VideoExtent(frames: index.packets, seconds: index.delay + index.seconds)
        }

        let stamp = FileStamp(
            path: "\(FileStamp.current(path).path)?extent", text: FileStamp.current(file).text)
        return try FileDigests.current.fact(stamp) {
            let frames = try VideoReader.length(of: path, upTo: .max)
            let rate = try MediaDecoder().head(of: path).properties.frameRate
            return VideoExtent(frames: frames, seconds: rate.map { Double(frames) / $0.value })
        }
    }
}
