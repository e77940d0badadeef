import Foundation

/// How a file keeps its pixels.
package struct Compression: Sendable, Hashable, Codable {
    package var storage: PixelStorage
    /// As libav names it.
    package var codec: String
    /// What the encoder has stated, such as `CRF 23`, `QP 33` or `25 kbit/s`. Only x264 and x265 state any.
    package var rateControl: String?
    /// Of the frames that have been read; nil if unknown.
    package var bitsPerPixel: Double?

    private static let titles = [
        "h264": "H.264", "hevc": "HEVC", "mpeg4": "MPEG-4", "mpeg2video": "MPEG-2", "mjpeg": "JPEG",
        "webp": "WebP", "prores": "ProRes",
    ]
    /// Enough for the first frame, which takes the most bits, to count little.
    private static let sampledFrames = 128

    init(_ storage: PixelStorage, codec: String) {
        self.storage = storage
        self.codec = codec
    }

    /// H.264 from x264, with its constant rate factor from 0 (best) to 51.
    package init(rateFactor: Double) {
        self.init(rateFactor == 0 ? .lossless : .compressed, codec: "h264")
        rateControl = Self.text(ofRateFactor: rateFactor)
    }

    private static func text(ofRateFactor factor: Double) -> String { String(format: "CRF %g", factor) }

    /// `lossless`, `palette`, or the codec with its rate control, such as `H.264 CRF 23`.
    package var text: String {
        guard storage == .compressed else { return storage.rawValue }
        return [Self.titles[codec] ?? codec.uppercased(), rateControl].compactMap(\.self).joined(
            separator: " ")
    }

    /// x264 and x265 write their settings in front of the first frame, or into the stream's header.
    mutating func takeSettings(from bytes: Data) {
        guard
            let start = bytes.range(of: Data("x264 - core".utf8)) ?? bytes.range(of: Data("x265 (build".utf8))
        else { return }
        let words = String(decoding: bytes[start.upperBound...].prefix { $0 != 0 }, as: UTF8.self).split(
            separator: " ")
        func number(_ key: String) -> Double? {
            words.first { $0.hasPrefix(key + "=") }.flatMap { Double($0.dropFirst(key.count + 1)) }
        }
        if words.contains("lossless") || codec == "h264" && number("qp") == 0 {
            storage = .lossless
        } else if let factor = number("crf") {
            rateControl = Self.text(ofRateFactor: factor)
        } else if let quantizer = number("qp") {
            rateControl = String(format: "QP %g", quantizer)
        } else if let bitRate = number("bitrate") {
            rateControl = String(format: "%.0f kbit/s", bitRate)
        }
    }

    /// Cost: decodes the beginning of the video.
    package static func of(_ path: String) throws -> Compression {
        let video = try VideoReader(path: path)
        let frames = MediaPath(path).canStateFrameRate ? sampledFrames : 0
        while video.frameCount < frames, try video.nextFrame() != nil {}
        return video.properties.compression
    }
}

/// The properties of a video that a conversion such as `consisti2v-256` does not equalise. The first 16 frames at two rates
/// span different times, and a lossless copy keeps the traces of a compression.
package struct OriginalFormat: Sendable, Hashable, Codable {
    /// The rate that the file or its manifest states.
    package var rate: Double?
    /// nil if the original was gone before it could be read. Its rate and compression are then unknown too.
    package var frames: Int?
    /// See `Compression.text`.
    package var compression: String
    package var bitsPerPixel: Double?

    private enum CodingKeys: String, CodingKey {
        case rate, frames, compression, bitsPerPixel = "bits_per_pixel"
    }

    package static let unknown = OriginalFormat(compression: PixelStorage.compressed.rawValue)
}

extension OriginalFormat {
    /// - Throws: `MediaError`.
    package init(of path: String) throws {
        let found = try Compression.of(path)
        self.init(
            rate: try MediaDecoder().head(of: path).properties.frameRate?.value,
            frames: try VideoReader.length(of: path, upTo: .max), compression: found.text,
            bitsPerPixel: found.bitsPerPixel)
    }
}
