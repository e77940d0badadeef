import Foundation

/// The constant rate factor of H.264, from 0 (best) to 51.
package enum RateFactor {
    /// x264, which nearly all programs use for MP4, writes its settings in front of the first frame. nil for other encoders.
    static func stated(in packet: Data) -> Double? {
        guard let settings = packet.range(of: Data("x264 - core".utf8)),
            let key = packet.range(of: Data(" crf=".utf8), in: settings.upperBound..<packet.endIndex)
        else { return nil }
        let digits = packet[key.upperBound...].prefix { $0 != UInt8(ascii: " ") }
        return Double(String(decoding: digits, as: UTF8.self))
    }

    /// nil also for a file that cannot be read, which fails with its reason when it is scored.
    package static func of(_ path: String) -> Double? {
        guard let video = try? VideoReader(path: path), (try? video.nextFrame()) != nil else { return nil }
        return video.properties.rateFactor
    }
}
