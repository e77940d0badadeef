/// Parts of a video that are scored as if each were a whole video: the two ends of a drift, and the clips of VBench-Long.
package enum TimeWindows {
    /// Adjoining windows of `length` frames from frame 0. If frames remain, one more window holds the last `length` frames and
    /// overlaps its neighbour. A video shorter than `length` is one window.
    package static func covering(frames: Int, length: Int) -> [Range<Int>] {
        guard frames > 0 else { return [] }
        guard length > 0, frames > length else { return [0..<frames] }
        var windows = (0..<frames / length).map { $0 * length..<($0 + 1) * length }
        if !frames.isMultiple(of: length) { windows.append(frames - length..<frames) }
        return windows
    }
}
