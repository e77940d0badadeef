/// Measures whether the frames that `--protocol common` keeps of a video flicker less than all of its frames.
///
/// They normally flicker more, because each step spans more motion. But taking every second frame hides a brightness that
/// alternates, and cutting the end hides that a video falls apart there.
package struct HiddenFlicker {
    private struct Changes {
        private var previous: RGBImage?
        private var sum = 0.0
        private var count = 0

        mutating func add(_ frame: RGBImage) {
            if let previous {
                sum += frame.meanAbsoluteDifference(to: previous)
                count += 1
            }
            previous = frame
        }

        var mean: Double { sum / Double(max(1, count)) }
    }

    private var all = Changes()
    private var kept = Changes()

    package init() {}

    /// - Parameter frame: the next one of the file, at the common size.
    package mutating func add(_ frame: RGBImage, isKept: Bool) {
        all.add(frame)
        if isKept { kept.add(frame) }
    }

    /// By how much the kept frames score better in temporal flickering, on its scale from 0 to 1.
    package var gain: Double { (all.mean - kept.mean) / 255 }
}
