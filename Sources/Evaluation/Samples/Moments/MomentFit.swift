import Media
import Records

/// How the length of a video file compares with the *moment* (the start and end) that its table row gives.
///
/// For the moment from 60 s to 64 s, a file of ten minutes is `longer`, one of 4 s is `cut`, and one of 30 s is `contradicting`.
enum MomentFit {
    /// The file contains the moment, and is clearly longer.
    case longer
    /// The file is as long as the moment, and could not contain it at that start.
    case cut
    /// The file is shorter than the moment, so it cannot be the longer source video.
    case shorter
    /// The moment begins so early that the file fits both as a clip and as the longer video.
    case ambiguous
    /// The file is longer than the moment, but ends too early to contain it.
    case contradicting
    /// The moment is all of the file.
    case whole

    /// Returns nil for times in a video without a frame rate.
    init?(_ moment: Moment, in extent: VideoExtent) {
        guard let length = extent.length(in: moment.unit) else { return nil }
        let start = Double(moment.start)
        guard let stop = moment.stop.map(Double.init), stop > start else {
            if start >= length {
                self = .contradicting
            } else {
                self = start == 0 ? .whole : .longer
            }
            return
        }

        // People cut at keyframes or whole seconds, and annotate a little beyond the end.
        let span = stop - start
        // The tolerance is a tenth of the span, but at least two frames or 1000 milliseconds.
        let tolerance = max(moment.unit == .frames ? 2 : 1000, span / 10)
        let reachesStart = start < length
        let roundingOfEnd: Double = moment.unit == .frames ? 1 : 100
        let reachesEnd = stop <= length + roundingOfEnd
        if length > span + tolerance {
            let isContained = reachesStart && (stop <= length + tolerance || length >= 2 * span)
            self = isContained ? .longer : .contradicting
        } else if start == 0 {
            self = .whole
        } else if reachesEnd {
            self = .ambiguous
        } else {
            self = length < span - tolerance ? .shorter : .cut
        }
    }
}

extension VideoExtent {
    func length(in unit: Moment.Unit) -> Double? {
        unit == .frames ? Double(frames) : seconds.map { 1000 * $0 }
    }
}
