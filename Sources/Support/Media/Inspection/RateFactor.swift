import Foundation

/// The constant rate factor of H.264, from 0 (best) to 51.
package enum RateFactor {
    /// Leaves room for the index of a long video, which may come first.
    private static let headBytes = 1 << 18

    /// x264, which nearly all programs use for MP4, writes its settings in front of the first frame. nil for other files.
    package static func of(_ path: String) -> Double? {
        let ending = (path as NSString).pathExtension.lowercased()
        guard ["mp4", "m4v", "mov", "mkv", "avi"].contains(ending),
            let head = try? FileHandle(forReadingFrom: URL(fileURLWithPath: path)).read(upToCount: headBytes),
            let settings = head.range(of: Data("x264 - core".utf8)),
            let key = head.range(of: Data(" crf=".utf8), in: settings.upperBound..<head.endIndex)
        else { return nil }
        return Double(
            String(decoding: head[key.upperBound...].prefix { $0 != UInt8(ascii: " ") }, as: UTF8.self))
    }
}
