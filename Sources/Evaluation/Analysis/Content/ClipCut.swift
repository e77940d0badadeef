import Foundation

/// How a variant's real videos were cut to reference clips. Scores against different cuts get no verdict.
///
/// Metrics such as FVD compare generated videos with real ones, so each real video is first cut to the length, size and speed
/// of the generated videos: for example, 16 frames at stride 3, cropped to 256×256. The pace is the stride or frame rate.
package struct ClipCut: Sendable, Hashable {
    /// How frames are taken from the real videos.
    package enum Pace: Sendable, Hashable {
        case stride(Double)
        /// The real videos differ in their frame rates, and are read at these rates. The list is empty while they are unknown.
        case rates([Double])
    }

    /// How a frame is fitted to the size of the clip. The raw values are those of the option `image_fit`.
    package enum Window: String, Sendable { case crop, stretch, pad, shortSide = "short-side" }

    /// The number of frames. Like the width and the height, it is nil if it is unknown or differs between samples.
    package var frames: Int?
    package var width: Int?
    package var height: Int?
    /// The pace is nil for videos that are read as they are.
    package var pace: Pace?
    /// The first frame, counted from the input image.
    package var offset = 0
    /// The window is nil until the first frames of the videos have revealed it.
    package var window: Window?

    package static let uncut = ClipCut()

    /// Whether the two cuts differ in a property that is known for both.
    package func conflicts(with other: ClipCut) -> Bool {
        let knowsPaces = ![pace, other.pace].contains(.rates([]))
        let differsInPace = knowsPaces && pace != other.pace
        let differsInTime = differsInPace || offset != other.offset || differs(from: other, in: \.frames)
        return differsInTime || hasOtherPicture(than: other)
    }

    func hasOtherPicture(than other: ClipCut) -> Bool {
        differs(from: other, in: \.width) || differs(from: other, in: \.height)
            || differs(from: other, in: \.window)
    }

    private func differs<Value: Equatable>(from other: ClipCut, in field: KeyPath<ClipCut, Value?>) -> Bool {
        guard let value = self[keyPath: field], let otherValue = other[keyPath: field] else { return false }
        return value != otherValue
    }
}

// Descriptions of a cut for messages and reports.
extension ClipCut {
    package var paceText: String {
        func text(_ number: Double) -> String { String(format: "%.4g", number) }
        switch pace ?? .stride(1) {
        case .stride(let stride): return "stride \(text(stride))"
        case .rates([]): return "a stride that is not known yet"
        case .rates(let rates): return "\(Phrase.list(rates.map(text))) fps"
        }
    }

    /// Such as `16 frames at stride 3, centre crop to 256×256`.
    package var formatText: String {
        let length = frames.map { CountText.text($0, "frame") } ?? "each video's length"
        let part =
            switch window {
            case .crop: "centre crop"
            case .stretch: "stretched"
            case .pad: "padded"
            case .shortSide: "fitted by the short side"
            case nil: "fitted like the first frames"
            }
        var size = "each video's size"
        if let width, let height { size = "\(width)×\(height)" }
        return "\(length) at \(paceText), \(part) to \(size)"
    }

    var text: String {
        guard self != .uncut else { return "uncut" }
        return offset == 0 ? formatText : "\(formatText), offset \(offset)"
    }
}
