import Media
import Store
import Synchronization

/// Keeps the frames that a report shows, so that the first videos are not decoded twice.
package final class ShownFrames: Sendable {
    private struct State {
        /// The frames by SHA-256 of the video, then by frame number.
        var frames: [String: [Int: RGBImage]] = [:]
        var bytes = 0
    }

    private let state = Mutex(State())
    private static let byteLimit = 1 << 28
    /// Rows of one contact sheet at most, and of one category in it.
    package static let rowLimit = 16
    package static let categoryLimit = 3

    /// The samples that contact sheets show unless videos fail: the first few of each of the first categories.
    private let samples: Set<String>

    package init(_ sampleRecords: [SampleRecord]) {
        let groups = Dictionary(grouping: sampleRecords, by: \.category)
        samples = Set(
            sampleRecords.map(\.category).uniqued().prefix(Self.rowLimit).flatMap { category in
                groups[category, default: []].prefix(Self.categoryLimit).map(\.id)
            })
    }

    /// Keeps the frames of a sample that is shown, while there is room.
    package func keep(_ frames: [Int: RGBImage], of video: String, sample: String) {
        guard samples.contains(sample) else { return }
        let bytes = frames.values.map(\.pixels.count).reduce(0, +)
        state.withLock { state in
            guard !frames.isEmpty, state.bytes + bytes <= Self.byteLimit else { return }
            state.bytes += bytes
            state.frames[video] = frames
        }
    }

    /// Returns the frames with these numbers, or nil if one of them was not kept.
    package func frames(_ indices: [Int], of video: String) -> [RGBImage]? {
        let kept = state.withLock { $0.frames[video] }
        let found = indices.compactMap { kept?[$0] }
        return found.count == indices.count ? found : nil
    }

    /// Returns the numbers of the four shown frames, which are evenly spaced: 0, 5, 10 and 15 of sixteen.
    package static func indices(_ frames: Int) -> [Int] { (0..<4).map { ($0 * (frames - 1) + 1) / 3 } }
}
