/// Describes how `--protocol common` reduces a video to the length, frame rate and size that all videos of its sample can have.
///
/// It applies after any crop, and to the reference frames of the video too. No frame is interpolated or enlarged.
package struct FrameReduction: Sendable, Hashable, Codable {
    /// The size and length of a video.
    package struct Format: Sendable, Hashable, Codable {
        package var width: Int
        package var height: Int
        package var frames: Int

        package init(width: Int, height: Int, frames: Int) {
            self.width = width
            self.height = height
            self.frames = frames
        }
    }

    /// The frames of the reference video at the times of the result, counted from the input image. One may be taken twice.
    package struct ReferenceFrames: Sendable, Hashable, Codable {
        package var first: Int
        package var step: Double
        /// The reference's last frame, if a later one would be nearer to the last time.
        package var last: Int?

        package init(first: Int, step: Double) {
            self.first = first
            self.step = step
        }

        /// Returns nil for a time before the reference begins.
        package func number(for frame: Int) -> Int? {
            let number = min(first + Int((Double(frame) * step).rounded()), last ?? .max)
            return number >= 0 ? number : nil
        }

        /// Identifies the frames in the keys of paired metrics.
        package var id: String {
            "reference from \(first) at step \(step)" + (last.map { " to \($0)" } ?? "")
        }
    }

    /// The value of the option `protocol`.
    package static let protocolName = "common"
    package static let option = "--protocol \(protocolName)"

    /// The largest `unevenness` that counts as slight. A fractional step keeps frames at uneven distances: 2.5 alternates
    /// between 3 and 2. No step of 2 or more exceeds this value. On real clips, it changes flickering by a tenth of its margin.
    package static let slightUnevenness = 0.045

    package var source: Format
    package var result: Format
    /// Frames of the source per frame of the result; at least 1. The nearest frame is taken.
    package var step: Double
    /// The frame rate of the result.
    package var rate: Double
    /// The part of the source that is scaled down to the result.
    package var window: FrameCrop.Window
    /// Whether the result is blurred slightly. Scaling smooths a video, which would favour it over one that needs no scaling.
    package var isSoftened: Bool
    /// The first time of the result, in frames of the source; nil for 0. It is later if a rival has a larger offset.
    package var start: Double?
    /// It is nil if each kept frame has the reference frame that it would have without the reduction.
    package var reference: ReferenceFrames?

    package init(
        source: Format, result: Format, step: Double, rate: Double, window: FrameCrop.Window, isSoftened: Bool
    ) {
        self.source = source
        self.result = result
        self.step = step
        self.rate = rate
        self.window = window
        self.isSoftened = isSoftened
    }

    package var changesNothing: Bool { source == result && step == 1 && !isSoftened && reference == nil }

    package var dropsFrames: Bool { result.frames < source.frames }

    /// Whether some kept frames lie beside the common times, and so beside their reference frames.
    package var missesTimes: Bool { unevenness > 0 || start?.rounded() != start }

    private var firstFrame: Int { Int(start?.rounded() ?? 0) }

    /// The number that a frame of the result has in the source.
    package func sourceFrame(of frame: Int) -> Int { firstFrame + Int((Double(frame) * step).rounded()) }

    /// Whether the result has this frame of the source.
    package func keeps(sourceFrame number: Int) -> Bool {
        let nearest = Int((Double(number - firstFrame) / step).rounded())
        return (0..<result.frames).contains(nearest) && sourceFrame(of: nearest) == number
    }

    /// The length of the source up to the last frame that is kept.
    package var spannedFrames: Int { sourceFrame(of: result.frames - 1) + 1 }

    /// Where a part of the result lies in the file.
    ///
    /// - Parameters:
    ///   - part: nil for all of the result.
    ///   - crop: the part of the file that is the source; nil for all.
    package func area(of part: FrameCrop.Window? = nil, within crop: FrameCrop.Window?) -> FrameCrop.Window {
        let part = part ?? FrameCrop.Window(x: 0, y: 0, width: result.width, height: result.height)
        let left = (crop?.x ?? 0) + window.x
        let top = (crop?.y ?? 0) + window.y
        return FrameCrop.Window(
            x: left + part.x * window.width / result.width, y: top + part.y * window.height / result.height,
            width: part.width * window.width / result.width,
            height: part.height * window.height / result.height)
    }

    package var unevenness: Double { Self.unevenness(ofStep: step) }

    /// The variance of the distances between the kept frames, relative to their squared mean. It is 0 for a whole step.
    package static func unevenness(ofStep step: Double) -> Double {
        let fraction = step - step.rounded(.down)
        return fraction * (1 - fraction) / (step * step)
    }

    /// Identifies the frames and pixels in the keys of features and scores. It begins with the number of frames, which the SQL
    /// views read from it.
    package var id: String {
        "\(result.frames) frames at step \(step) and \(rate) fps, \(window) to \(result.width)x\(result.height)"
            + (isSoftened ? ", softened" : "") + (start == nil ? "" : ", from frame \(firstFrame)")
    }
}
