/// The per-frame values of one part of a score, such as `cos_previous` of subject consistency.
package struct FrameSeries: Sendable, Hashable, Codable {
    /// The name of the part.
    package var part: String
    /// The frame that each value belongs to, counted from 0 and in rising order. The value of a pair belongs to its later frame.
    package var frames: [Int]
    package var values: [Double]

    /// The names under which `VideoTimeline.motion` is listed among the values of metrics.
    package static let motionMetric = "motion"
    package static let motionPart = "pixel_change"

    package init(part: String, frames: [Int], values: [Double]) {
        precondition(frames.count == values.count, "a frame for every value")
        self.part = part
        self.frames = frames
        self.values = values
    }

    /// The values of the frames in a range.
    package subscript(range: Range<Int>) -> ArraySlice<Double> {
        values[position(of: range.lowerBound)..<position(of: range.upperBound)]
    }

    /// The mean of the values in a window of frames; nil if it has none.
    ///
    /// - Parameter withoutFirst: whether the first frame is left out, unless it is the only one.
    package func mean(in window: Range<Int>, withoutFirst: Bool) -> Double? {
        let values = self[withoutFirst && window.count > 1 ? window.dropFirst() : window]
        return values.isEmpty ? nil : values.reduce(0, +) / Double(values.count)
    }

    /// The same series with only the frames in a range.
    package func restricted(to range: Range<Int>) -> FrameSeries {
        let kept = self[range]
        return FrameSeries(part: part, frames: Array(frames[kept.indices]), values: Array(kept))
    }

    /// The position of the first value at or after a frame.
    private func position(of frame: Int) -> Int {
        var low = 0
        var high = frames.count
        while low < high {
            let middle = (low + high) / 2
            if frames[middle] < frame { low = middle + 1 } else { high = middle }
        }
        return low
    }
}

extension TimeWindows {
    /// The length of the first and of the last 15 % of a video, which FramePack's start-end contrast compares.
    package static func endLength(frames: Int) -> Int { max(1, 15 * frames / 100) }
}

extension FramePairing {
    /// The number of video frames from one compared pair to the next.
    package var pairSpacing: Double { max(1, 1 / step) }

    /// Pair k belongs to the frame that is nearest to (`pairStart` + k) × `pairSpacing`.
    package var pairStart: Double {
        guard step >= 1 else { return Double(max(0, -offset)) }
        return Double((0...max(0, -offset)).first { referenceFrame(for: $0) != nil } ?? 0)
    }
}
