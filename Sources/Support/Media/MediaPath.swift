import Files
import Foundation

/// A path to media: a file, a folder of images, one video in an array file (`batch.npy#3`, counted from 0), or a moment of any of
/// these (`film.mp4#frames=100-149`). The path of an array may state the range of its floats (`clip.npy#signed`).
package struct MediaPath: Sendable, Hashable {
    /// The file or folder.
    package let file: String
    /// Index of a video in an array file; nil for the whole file.
    package let video: Int?
    /// nil if the array's own values decide.
    package let range: FloatRange?
    /// nil for the whole video.
    package let moment: Moment?
    /// The path without its moment.
    package let wholeVideo: String

    /// If a file with exactly this name exists, a `#` in it is part of the name.
    package init(_ path: String) {
        let momentPart = Self.split(path, reading: Moment.init(fragment:))
        moment = momentPart?.fragment
        wholeVideo = momentPart?.rest ?? path

        let rangePart = Self.split(wholeVideo) { FloatRange(rawValue: String($0)) }
        range = rangePart?.fragment
        let array = rangePart?.rest ?? wholeVideo

        let videoPart = Self.split(array) { number in
            number.allSatisfy(\.isNumber) ? Int(number) : nil
        }
        if let videoPart, FileManager.default.fileExists(atPath: videoPart.rest) {
            file = videoPart.rest
            video = videoPart.fragment
        } else {
            file = array
            video = nil
        }
    }

    private static func split<Fragment>(_ path: String, reading read: (Substring) -> Fragment?)
        -> (rest: String, fragment: Fragment)?
    {
        guard let mark = path.utf8.lastIndex(of: UInt8(ascii: "#")),
            let fragment = read(path[mark...].dropFirst()), !FileManager.default.fileExists(atPath: path)
        else { return nil }
        return (String(path[..<mark]), fragment)
    }

    /// Whether the file or folder exists. The video index and the moment are checked only when the file is read.
    package var exists: Bool { FileManager.default.fileExists(atPath: file) }

    /// False if other paths may lead to other parts of the same file.
    package var isWholeFile: Bool { video == nil && moment == nil }

    /// Whether the format can state a frame rate. Arrays and folders of frames have that of the test set. The name tells, so
    /// that files which are known are not read again.
    package var canStateFrameRate: Bool {
        PathKind(at: file) != .folder
            && !["npy", "npz"].contains((file as NSString).pathExtension.lowercased())
    }

    /// Part of what identifies a moment in time, if the picture of its file begins late; otherwise empty.
    ///
    /// Stored work without this text has counted the time from the first frame, and so has other frames.
    package var timeOrigin: String {
        guard moment?.unit == .milliseconds, let delay = (try? PacketIndex.of(file))?.delay, delay > 0 else {
            return ""
        }
        return " with the picture from \(Int((1e6 * delay).rounded())) µs"
    }

    /// The path of one video of an array file.
    package static func of(video: Int, in file: String) -> String { "\(file)#\(video)" }

    /// The same path with another range, or with none.
    package func path(withRange range: FloatRange?) -> String {
        let fragments = [video.map(String.init), range?.rawValue, moment?.fragment].compactMap(\.self)
        return ([file] + fragments).joined(separator: "#")
    }

    package static func of(_ moment: Moment, in video: String) -> String { "\(video)#\(moment.fragment)" }
}
